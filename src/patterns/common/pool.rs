//! Workers with a queue: threads, connections or processes.
//!
//! The pool only knows which worker does what and what is waiting. Its owner decides how long work
//! takes, and what happens to rejected jobs.

use super::queue::Queue;
use pattern::view::collect;
use pattern::widget::{Cell, PoolView, QueueView};

/// Workers and a queue.
#[derive(Clone, Debug, Hash)]
pub struct Pool<J> {
    /// The job of each worker.
    workers: Vec<Option<J>>,
    /// The waiting jobs, the next first.
    queue: Queue<J>,
    /// How many jobs can wait.
    room: u16,
}

/// The result of offering a job to a pool.
#[derive(Debug, PartialEq, Eq)]
pub enum Admission<J> {
    /// This worker is free: give it the job.
    Free(u16, J),
    /// It waits.
    Queued,
    /// All workers are busy, and the queue is full.
    Full(J),
}

impl<J> Pool<J> {
    /// A pool of this many idle workers, with room for this many jobs to wait.
    pub fn new(workers: u16, room: u16) -> Pool<J> {
        let workers = (0..workers).map(|_| None).collect();
        Pool { workers, queue: Queue::default(), room }
    }

    /// Finds a worker or a place in the queue for a job.
    pub fn admit(&mut self, job: J) -> Admission<J> {
        if let Some(free) = self.workers.iter().position(Option::is_none) {
            Admission::Free(free as u16, job)
        } else if self.queue.len() < usize::from(self.room) {
            self.queue.push(job);
            Admission::Queued
        } else {
            Admission::Full(job)
        }
    }

    /// A worker begins with a job.
    pub fn start(&mut self, worker: u16, job: J) {
        if let Some(index) = self.workers.get_mut(usize::from(worker)) {
            *index = Some(job);
        }
    }

    /// A worker has finished; returns its job.
    pub fn finish(&mut self, worker: u16) -> Option<J> {
        self.workers.get_mut(usize::from(worker))?.take()
    }

    /// Removes the job that has waited longest.
    pub fn dequeue(&mut self) -> Option<J> {
        self.queue.pop()
    }

    /// Removes the job at this place in the queue.
    pub fn take(&mut self, index: usize) -> Option<J> {
        self.queue.remove(index)
    }

    /// Removes a matching job that waits.
    pub fn withdraw(&mut self, wanted: impl Fn(&J) -> bool) -> Option<J> {
        let index = self.queue.iter().position(wanted)?;
        self.queue.remove(index)
    }

    /// All jobs, to be changed: those of the workers, and those that wait.
    pub fn jobs_mut(&mut self) -> impl Iterator<Item = &mut J> {
        self.workers.iter_mut().flatten().chain(self.queue.iter_mut())
    }

    /// Whether every worker is busy.
    pub fn is_exhausted(&self) -> bool {
        self.workers.iter().all(Option::is_some)
    }

    /// Whether a worker has nothing to do.
    pub fn is_free(&self, worker: u16) -> bool {
        self.workers.get(usize::from(worker)).is_some_and(Option::is_none)
    }

    /// The worker with a matching job.
    pub fn find(&self, wanted: impl Fn(&J) -> bool) -> Option<u16> {
        let found = self.workers.iter().position(|job| job.as_ref().is_some_and(&wanted));
        found.map(|worker| worker as u16)
    }

    /// What the busy workers do, each with its worker.
    pub fn busy(&self) -> impl Iterator<Item = (u16, &J)> {
        (0..).zip(&self.workers).filter_map(|(worker, job)| Some((worker, job.as_ref()?)))
    }

    /// What waits.
    pub fn waiting(&self) -> &[J] {
        &self.queue
    }

    /// Whether no more than half of the queue's room is taken.
    pub fn is_half_empty(&self) -> bool {
        self.queue.len() * 2 <= usize::from(self.room)
    }

    /// How many jobs can wait.
    pub fn room(&self) -> u16 {
        self.room
    }

    /// The pool as a widget, with a cell for each job.
    pub fn view(&self, name: &'static str, cell: impl Fn(&J) -> Cell) -> PoolView {
        PoolView {
            name,
            size: self.workers.len() as u32,
            busy: self.busy().count() as u32,
            cells: collect(self.busy().take(8).map(|(_, job)| cell(job))),
            waiting: self.queue.len() as u32,
        }
    }

    /// The queue as a widget, with a cell for each job.
    pub fn view_queue(&self, name: &'static str, cell: impl Fn(&J) -> Cell) -> QueueView {
        let cells = self.queue.iter().take(8).map(cell);
        let capacity = Some(self.room.into());
        QueueView { capacity, ..QueueView::new(name, cells, self.queue.len()) }
    }

    /// How many workers there are.
    pub fn size(&self) -> u16 {
        self.workers.len() as u16
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn jobs_find_a_worker_then_a_place_in_the_queue_then_none() {
        let mut pool = Pool::new(1, 1);
        assert_eq!(pool.admit('a'), Admission::Free(0, 'a'));
        pool.start(0, 'a');
        assert_eq!(pool.admit('b'), Admission::Queued);
        assert_eq!(pool.admit('c'), Admission::Full('c'));
        assert!(!pool.is_half_empty());
        assert_eq!(pool.find(|job| *job == 'a'), Some(0));
        assert!(pool.is_exhausted());
        assert_eq!(
            (pool.withdraw(|job| *job == 'a'), pool.withdraw(|job| *job == 'b')),
            (None, Some('b'))
        );
        assert_eq!(pool.admit('c'), Admission::Queued);
        pool.jobs_mut().filter(|job| **job == 'c').for_each(|job| *job = 'b');
        assert_eq!(pool.finish(0), Some('a'));
        assert_eq!((pool.dequeue(), pool.dequeue()), (Some('b'), None));
        assert!(pool.is_free(0) && pool.is_half_empty() && pool.busy().next().is_none());
    }
}
