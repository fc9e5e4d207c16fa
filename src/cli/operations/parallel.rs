//! Parallel work on a range of indices, such as seeds, or on the trials of a review. Each thread takes the next free index,
//! but results are reported in order.

use std::collections::BTreeMap;
use std::convert::Infallible;
use std::ops::{ControlFlow, Range};
use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use std::sync::mpsc;
use std::thread;

use review::Work;

/// Performs trials on up to `threads` threads until the work is done, and calls `watch` after each outcome.
///
/// All trials that can run form a round, whose outcomes are accepted in order. So `watch` sees the same states, and the
/// same error comes first, on any number of threads.
pub fn drive<W: Work<Order: Sync, Outcome: Send, Error: Send>>(
    work: &mut W,
    threads: usize,
    mut watch: impl FnMut(&W),
) -> Result<(), W::Error> {
    while !work.is_done() {
        let round: Vec<_> = std::iter::from_fn(|| work.next()).collect();
        assert!(!round.is_empty(), "work that is not done has a trial");

        let perform = |index: u64| {
            let trial = &round[index as usize];
            (trial.id, W::perform(&trial.order, &trial.scenario))
        };
        for_each(0..round.len() as u64, threads, perform, |(id, outcome)| {
            work.accept(id, outcome?)?;
            watch(work);
            Ok(if work.is_done() { ControlFlow::Break(()) } else { ControlFlow::Continue(()) })
        })?;
    }
    Ok(())
}

/// The results of the work for all indices, in order; or the first error.
pub fn collect<T: Send, E: Send>(
    indices: Range<u64>,
    threads: usize,
    work: impl Fn(u64) -> Result<T, E> + Sync,
) -> Result<Vec<T>, E> {
    let mut results = Vec::new();
    for_each(indices, threads, work, |result| {
        results.push(result?);
        Ok(ControlFlow::Continue(()))
    })?;
    Ok(results)
}

/// The results of the work for all items, in order.
pub fn map<I: Sync, T: Send>(items: &[I], threads: usize, work: impl Fn(&I) -> T + Sync) -> Vec<T> {
    let work = |index: u64| Ok::<_, Infallible>(work(&items[index as usize]));
    let Ok(results) = collect(0..items.len() as u64, threads, work);
    results
}

/// Does the work for each index on up to `threads` threads. Calls `report` with each result, in order, until it
/// breaks. If the work panics, the panic resumes on the calling thread after all earlier results were reported.
pub fn for_each<T: Send, E>(
    indices: Range<u64>,
    threads: usize,
    work: impl Fn(u64) -> T + Sync,
    mut report: impl FnMut(T) -> Result<ControlFlow<()>, E>,
) -> Result<(), E> {
    let count = indices.end.saturating_sub(indices.start);
    let threads = (threads.max(1) as u64).min(count);

    let next = AtomicU64::new(indices.start);
    let (sender, results) = mpsc::channel();
    thread::scope(|scope| {
        for _ in 0..threads {
            let (sender, next, work) = (sender.clone(), &next, &work);
            scope.spawn(move || {
                loop {
                    let index = next.fetch_add(1, Relaxed);
                    let result = || catch_unwind(AssertUnwindSafe(|| work(index)));
                    // The receiver is closed once there are enough results.
                    if index >= indices.end || sender.send((index, result())).is_err() {
                        return;
                    }
                }
            });
        }
        drop(sender);
        // Results that have to wait for those of earlier indices.
        let mut pending = BTreeMap::new();
        let mut expected = indices.start;
        for (index, result) in results {
            pending.insert(index, result);
            while let Some(result) = pending.remove(&expected) {
                expected += 1;
                if report(result.unwrap_or_else(|panic| resume_unwind(panic)))?.is_break() {
                    return Ok(());
                }
            }
        }
        Ok(())
    })
}

/// The number of threads that run at the same time on this machine.
pub fn cores() -> usize {
    thread::available_parallelism().map_or(1, usize::from)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_panic_of_a_thread_reaches_the_caller_after_the_earlier_results() {
        let mut reported = Vec::new();
        // `panic!` may print a backtrace, and the other threads would pile up results meanwhile.
        let work = |number| if number == 5 { resume_unwind(Box::new("at 5")) } else { number };
        let reason = crate::crash::catch(|| {
            for_each(0..u64::MAX, 3, work, |number| {
                reported.push(number);
                Ok::<_, ()>(ControlFlow::Continue(()))
            })
        });
        assert_eq!((reason.err().as_deref(), reported), (Some("at 5"), vec![0, 1, 2, 3, 4]));
    }
}
