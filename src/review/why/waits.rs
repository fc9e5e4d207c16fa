//! Where the time of a span goes: its critical path, one level deep.

use kernel::time::Time;
use pattern::tracing::{Activity, Pool};

use super::traces::{Attempt, Kind, SpanRef};

/// What time is spent on.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Wait {
    Queue(Pool),
    Lock,
    /// The node's own work, or a step `wait`.
    Work,
    /// A call of the block with this role.
    Call(u8),
    Backoff,
    Replication,
}

/// A stretch of time, with the span that waits in it: for a call and for its connection, that of the call.
#[derive(Clone, Copy)]
pub struct Piece<'a> {
    pub wait: Wait,
    pub span: SpanRef<'a>,
    pub from: Time,
    pub to: Time,
}

/// The wait that takes most of some time.
pub struct Dominant<'a> {
    /// Its pieces, the longest first.
    pub pieces: Vec<Piece<'a>>,
    /// Its share of the time in percent.
    pub share: u64,
}

impl Piece<'_> {
    fn micros(&self) -> u64 {
        self.to.since(self.from).0
    }
}

/// What a span waits for between two times.
pub fn pieces(span: SpanRef<'_>, from: Time, to: Time) -> Vec<Piece<'_>> {
    let mut all = Vec::new();
    // Caches and brokers report no activities.
    let whole = span.activities.is_empty().then_some((Activity::Working, span.start, span.end));
    for (activity, start, end) in span.phases().chain(whole) {
        let (from, to) = (start.max(from), end.min(to));
        let wait = match (activity, span.callee()) {
            _ if from >= to => continue,
            (Activity::Queued(pool), _) => Wait::Queue(pool),
            (_, Some(callee)) => Wait::Call(callee),
            (Activity::Calling, None) => {
                all.extend(awaited(span, start).into_iter().flat_map(|it| pieces(it, from, to)));
                continue;
            }
            (Activity::Locked { .. }, _) => Wait::Lock,
            (Activity::Working | Activity::Sleeping, _) => Wait::Work,
            (Activity::BackingOff, _) => Wait::Backoff,
            (Activity::Replicating, _) => Wait::Replication,
        };
        match all.last_mut() {
            // The attempts of a call and the pauses between them are one wait.
            Some(last) if span.callee().is_some() && last.wait == wait => last.to = to,
            _ => all.push(Piece { wait, span, from, to }),
        }
    }
    all
}

/// Of the calls that a span has begun at a time, the one that ends last.
fn awaited(span: SpanRef<'_>, at: Time) -> Option<SpanRef<'_>> {
    let (spans, children) = (&span.trace.spans, &span.trace.spans[span.index].children);
    let first = children.partition_point(|it| spans[*it].start < at);
    let begun = children[first..].iter().map(|it| span.trace.at(*it));
    let begun = begun.take_while(|it| it.start == at);
    begun
        .filter(|it| matches!(it.kind, Kind::Call { is_awaited: true, .. }))
        .max_by_key(|it| it.end)
}

/// The wait to which most of the time of some pieces goes.
pub fn dominant(mut pieces: Vec<Piece<'_>>) -> Option<Dominant<'_>> {
    let mut sums: Vec<(Wait, u64)> = Vec::new();
    for piece in &pieces {
        match sums.iter_mut().find(|it| it.0 == piece.wait) {
            Some((_, sum)) => *sum += piece.micros(),
            None => sums.push((piece.wait, piece.micros())),
        }
    }
    let (wait, most) = sums.iter().copied().max_by_key(|it| it.1)?;
    pieces.retain(|it| it.wait == wait);
    kernel::order::by_key(&mut pieces, |it| u64::MAX - it.micros());
    Some(Dominant { pieces, share: most * 100 / sums.iter().map(|it| it.1).sum::<u64>().max(1) })
}

/// One of some pieces of the same wait. Of calls, it is one that waits in a queue at its callee, if many do: the others
/// only show what the holders there do, and following that queue shows it as well.
pub fn typical<'a>(pieces: &[Piece<'a>]) -> Piece<'a> {
    let is_queued = |it: &&Piece| {
        let attempts = it.span.attempts.iter().enumerate();
        let overlap = |at: &Attempt| at.end.min(it.to).since(at.start.max(it.from));
        let served =
            attempts.max_by_key(|it| overlap(it.1)).and_then(|(nth, _)| it.span.served(nth));
        let most = served.and_then(|span| dominant(self::pieces(span, it.from, it.to)));
        most.is_some_and(|it| matches!(it.pieces[0].wait, Wait::Queue(_) | Wait::Lock))
    };
    let sample: Vec<&Piece> = pieces.iter().step_by(pieces.len().div_ceil(64)).collect();
    let queued: Vec<&Piece> = sample.iter().copied().filter(is_queued).collect();
    let time = |pieces: &[&Piece]| pieces.iter().map(|it| it.micros()).sum::<u64>();
    if time(&queued) * 10 >= time(&sample) { *queued[0] } else { pieces[0] }
}
