//! Leader election with a row in a database: the instance that owns the row leads, until its lease expires.
//!
//! Leases are after C. Gray and D. Cheriton, *Leases* (SOSP 1989), and fencing tokens after M. Kleppmann, *How to do
//! distributed locking* (2016).
//!
//! # How it works
//!
//! The **database** has one row with the leader, its *term* and the end of its lease. Each **instance** of a service
//! that does not lead keeps asking for the row, which it only gets after that lease has expired:
//!
//! ```sql
//! INSERT INTO leader (id, owner, term, expires_at) VALUES (1, :me, 1, now() + :lease)
//! ON CONFLICT (id) DO UPDATE SET owner = :me, term = leader.term + 1, expires_at = now() + :lease
//! WHERE leader.expires_at < now()
//! ```
//!
//! The leader renews its lease instead, and steps down if that changes no row:
//!
//! ```sql
//! UPDATE leader SET expires_at = now() + :lease
//! WHERE id = 1 AND owner = :me AND term = :term AND expires_at > now()
//! ```
//!
//! The leader runs a periodic **job**, and writes its result to the database. The write carries the term as a fencing
//! token, so that the database can reject a leader that has been replaced.
//!
//! If there are **workers**, the leader also assigns partitions to those whose heartbeats it receives. It repeats the
//! assignment with each renewal, again with its term, and a worker rejects a term below the highest that it has seen.
//!
//! # What it rests on
//!
//! Leases expire by the database's clock alone, and its tables survive a crash. A leader only learns from a response
//! that it has lost the row. So one that is paused or cut off goes on beside its successor, and both may run a job,
//! although only one result is stored. `doc.md` says where this differs from real services.

use std::hash::{Hash, Hasher};

use super::{Context, DATABASE, INSTANCE, Metric, THE_DATABASE, WORKER, testimony};
use common::lease::Lease;
use kernel::lists::PushNew;
use pattern::clients::{Sighting, witness};
use pattern::prelude::*;

/// Counts the owners of the row, from 1.
pub(super) type Term = u32;
pub(super) const NO_TERM: Term = 0;

/// Job `n` is due at the time `n * job_every`, from 1.
pub(super) type Job = u32;

messages! {
    /// A statement of an instance, the answer of the database, or a message between an instance and a worker.
    #[derive(Clone, Copy, Debug)]
    pub enum Message as Kind {
        /// An instance that does not lead asks the database for the row.
        Insert = "INSERT", Wedge, Trying;
        /// The row belongs to the instance now. The response has the term, and the last job that was run.
        Inserted(Term, Job) = "Inserted", Diamond, Good;
        /// The leader renews its lease at the database.
        Update(Term) = "UPDATE", Wedge, Leading;
        /// The lease was renewed.
        Updated(Term) = "Updated", Ring, Good;
        /// The statement has changed no row, because the lease is not the sender's to take or to renew.
        NoRow(Term) = "0 rows", BarredRing, Bad;
        /// The leader writes the result of a job to the database.
        Result(Term, Job) = "Job result", Dart, Leading;
        /// The database has stored the result.
        Stored(Job) = "Stored", Ring, Good;
        /// A worker tells every instance that it is running.
        Heartbeat = "Heartbeat", Dot, Quiet;
        /// The leader tells a worker which partitions to process, and names its term.
        Assign(Term, Partitions) = "Assign", Dart, Leading;
    }
}

/// Stored links hold digests of exactly these words. A derived hash would number the variants differently.
impl Hash for Message {
    fn hash<H: Hasher>(&self, state: &mut H) {
        match self {
            Message::Insert => 0u8.hash(state),
            Message::Inserted(term, job) => (1u8, term, job).hash(state),
            Message::Update(term) => (2u8, term).hash(state),
            Message::Updated(term) => (3u8, term).hash(state),
            Message::NoRow(term) => (4u8, term).hash(state),
            Message::Result(term, job) => (5u8, term, job).hash(state),
            Message::Stored(job) => (6u8, job).hash(state),
            Message::Heartbeat => (u8::MAX, 0u8).hash(state),
            Message::Assign(term, partitions) => (u8::MAX, 1u8, term, partitions).hash(state),
        }
    }
}

timers! {
    pub enum Timer {
        /// The next INSERT or UPDATE is due.
        Renew = "renewal";
        /// A job is due.
        Job = "next job";
        /// The job has done its work.
        Work = "job", ring;
        /// A worker's next heartbeat is due.
        Heartbeat = "heartbeat";
    }
}

states! { pub(super) enum Storing { Up: Quiet at (50, 50); } moves {} }

states! {
    /// The state of an instance.
    pub enum Leading {
        Standby: Quiet at (20, 50);
        /// Believes it owns the row.
        Leader: Leading at (80, 50);
    }
    moves {
        Standby -> Leader: "inserted";
        Leader -> Standby: "0 rows";
    }
}

/// What a running node keeps in memory.
#[derive(Clone, Debug, Hash)]
pub enum Node {
    /// The database, which has everything on disk.
    Database,
    /// An instance of the service, or a worker.
    Instance(Instance),
}

/// An instance of the service. A worker is one that never asks for the row, and only uses `duty`.
#[derive(Clone, Debug, Hash)]
pub struct Instance {
    pub(super) state: Leading,
    /// The term in which it leads, or last led.
    pub(super) term: Term,
    /// The last job that was run, as far as it knows.
    last_job: Job,
    pub(super) running: Option<RunningJob>,
    pub(super) duty: Duty,
}

/// A job whose result is not stored yet.
#[derive(Clone, Copy, Debug, PartialEq, Hash)]
pub(super) struct RunningJob {
    pub(super) job: Job,
    has_result: bool,
}

/// What survives a crash: the tables of the database, and a worker's highest term. An instance keeps nothing.
#[derive(Clone, Debug, Default, Hash)]
pub struct Disk {
    /// The row's owner, and the end of its lease.
    pub(super) row: Option<Lease<NodeId>>,
    pub(super) term: Term,
    pub(super) results: Vec<JobResult>,
    /// At a worker: the highest term of any assignment, so that a restart does not let an old leader back in.
    pub(super) highest_term: Term,
}

#[derive(Clone, Copy, Debug, PartialEq, Hash)]
pub(super) struct JobResult {
    pub(super) job: Job,
    term: Term,
    pub(super) by: NodeId,
}

impl Node {
    pub(super) fn boot(cx: &mut Context) -> Node {
        if cx.role() == DATABASE {
            return Node::Database;
        }
        // The instances begin one after the other, so that the first one gets the row.
        if cx.role() == INSTANCE {
            cx.set_timer(Timer::Renew, ms(50) * cx.index().into());
        }
        let duty = Duty::boot(cx);
        let state = Leading::Standby;
        Node::Instance(Instance { state, term: NO_TERM, last_job: 0, running: None, duty })
    }

    pub(super) fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context) {
        match (self, message) {
            (Node::Database, _) => execute(from, message, cx),
            (Node::Instance(instance), Message::Heartbeat) => instance.duty.on_heartbeat(from, cx),
            (Node::Instance(instance), Message::Assign(term, partitions)) => {
                if let Duty::Worker(worker) = &mut instance.duty {
                    worker.on_assign(Leader { id: from, term }, partitions, cx);
                }
            }
            (Node::Instance(instance), _) => instance.on_response(message, cx),
        }
    }

    pub(super) fn on_timer(&mut self, timer: Timer, cx: &mut Context) {
        let Node::Instance(instance) = self else {
            return cx.bug("a timer of another role expired");
        };
        match timer {
            Timer::Renew => instance.acquire_or_renew(cx),
            Timer::Job => instance.start_due_job(cx),
            Timer::Work => instance.finish_job(cx),
            Timer::Heartbeat => send_heartbeat(cx),
        }
    }
}

/// The database executes a statement atomically, and responds.
fn execute(from: NodeId, statement: Message, cx: &mut Context) {
    let params = cx.params();
    let now = cx.now();
    let new_lease = Some(Lease::new(from, now, Some(params.lease)));
    let disk = &mut *cx.disk;
    let has_expired = disk.row.is_none_or(|row| row.is_over(now));
    let is_from_owner = disk.row.is_some_and(|row| row.holder == from);

    let response = match statement {
        // Without the safeguard `conditional`, the WHERE clause is missing, and every INSERT takes the row.
        Message::Insert if has_expired || !params.conditional => {
            disk.term += 1;
            disk.row = new_lease;
            // The new leader must not repeat a job whose result is stored.
            let last_job = disk.results.iter().map(|result| result.job).max();
            Message::Inserted(disk.term, last_job.unwrap_or(0))
        }
        // The owner has asked again before it heard of its success. With its term, the response would look like a
        // failed renewal.
        Message::Insert if is_from_owner => Message::NoRow(NO_TERM),
        Message::Insert => Message::NoRow(disk.term),

        // A term has only one owner, so it identifies the sender.
        Message::Update(term) if term == disk.term && !has_expired => {
            disk.row = new_lease;
            Message::Updated(term)
        }
        Message::Update(term) => Message::NoRow(term),

        // The sender has been replaced, and its successor may have run the same job.
        Message::Result(term, _) if params.fencing && term != disk.term => Message::NoRow(term),
        Message::Result(term, job) => {
            // A leader resends its result until it is acknowledged.
            disk.results.push_new(JobResult { job, term, by: from });
            Message::Stored(job)
        }

        // These messages are for instances and workers.
        _ => return,
    };
    cx.send(from, response);
}

impl Instance {
    fn acquire_or_renew(&mut self, cx: &mut Context) {
        cx.set_timer(Timer::Renew, cx.params().renew);
        if self.state == Leading::Leader {
            cx.send(THE_DATABASE, Message::Update(self.term));
            self.duty.assign(self.term, cx);
        } else {
            cx.send(THE_DATABASE, Message::Insert);
        }

        // The last result, or its acknowledgement, may have been lost.
        if let Some(RunningJob { job, has_result: true }) = self.running {
            cx.send(THE_DATABASE, Message::Result(self.term, job));
        }
    }

    fn on_response(&mut self, response: Message, cx: &mut Context) {
        let leads = self.state == Leading::Leader;
        match response {
            // A duplicate must not revive a term in which this instance has stepped down.
            Message::Inserted(term, last_job) if !leads && term > self.term => {
                self.become_leader(term, last_job, cx);
            }
            // A statement that changes no row is not an error. Without the safeguard, the leader overlooks it.
            Message::NoRow(term) if leads && term == self.term && cx.params().checks_rows => {
                self.step_down(cx)
            }
            Message::Stored(job) if self.running == Some(RunningJob { job, has_result: true }) => {
                self.running = None;
            }
            // A successful renewal, a failed INSERT or a late response changes nothing.
            _ => {}
        }
    }

    fn become_leader(&mut self, term: Term, last_job: Job, cx: &mut Context) {
        self.state = Leading::Leader;
        self.term = term;
        self.last_job = last_job;
        self.running = None;
        cx.measure(Metric::Leaders, 1);

        self.start_due_job(cx);
        self.duty.assign(term, cx);
    }

    fn step_down(&mut self, cx: &mut Context) {
        self.state = Leading::Standby;
        self.running = None;
        cx.measure(Metric::Leaders, 0);
        cx.cancel_timer(Timer::Job);
        cx.cancel_timer(Timer::Work);
    }

    /// Starts the job that was due last, unless it has run or another is still running. Missed jobs are skipped.
    fn start_due_job(&mut self, cx: &mut Context) {
        let now = cx.now().0;
        let every = cx.params().job_every.0;
        let job = (now / every) as Job;
        if job > self.last_job && self.running.is_none() {
            self.last_job = job;
            self.running = Some(RunningJob { job, has_result: false });
            witness(cx, Sighting::Effect(testimony::STARTED, job));
            cx.set_timer(Timer::Work, cx.params().job_time);
        }
        cx.set_timer(Timer::Job, Duration(every - now % every));
    }

    fn finish_job(&mut self, cx: &mut Context) {
        let Some(running) = &mut self.running else { return };
        running.has_result = true;
        witness(cx, Sighting::Effect(testimony::FINISHED, running.job));
        cx.send(THE_DATABASE, Message::Result(self.term, running.job));
    }
}

// Partition assignment.

states! {
    /// The state of a worker.
    pub enum Processing {
        /// Has no partition.
        Idle: Quiet at (20, 50);
        /// Processes the partitions of the last assignment that it has accepted.
        Working: Good at (80, 50);
    }
    moves {
        Idle -> Working: "assigned";
        Working -> Idle: "revoked";
    }
}

/// A set of partitions, with one bit for each.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Partitions(u16);

impl Partitions {
    fn insert(&mut self, partition: u16) {
        self.0 |= 1 << partition;
    }

    pub(super) fn contains(self, partition: u16) -> bool {
        self.0 & (1 << partition) != 0
    }

    pub(super) fn count(self) -> u32 {
        self.0.count_ones()
    }
}

/// A node's part in the assignment.
#[derive(Clone, Debug, Hash)]
pub(super) enum Duty {
    /// An instance, with the time at which it last heard from each worker, by its monotonic clock.
    Assigner(Vec<Time>),
    Worker(Worker),
}

#[derive(Clone, Debug, Default, Hash)]
pub(super) struct Worker {
    pub(super) partitions: Partitions,
    /// Who assigned those partitions.
    pub(super) leader: Option<Leader>,
    /// For display: whose assignment it last rejected while it has followed that term.
    pub(super) rejected: Option<Leader>,
}

#[derive(Clone, Copy, Debug, Hash)]
pub(super) struct Leader {
    pub(super) id: NodeId,
    pub(super) term: Term,
}

impl Duty {
    fn boot(cx: &mut Context) -> Duty {
        if cx.role() == WORKER {
            send_heartbeat(cx);
            return Duty::Worker(Worker::default());
        }
        // An instance assumes that all workers are running, until one has been silent for a lease.
        Duty::Assigner(collect(cx.nodes(WORKER).map(|_| cx.monotonic())))
    }

    fn on_heartbeat(&mut self, from: NodeId, cx: &mut Context) {
        if let Duty::Assigner(last_heard) = self
            && let Some(index) = cx.nodes(WORKER).position(|worker| worker == from)
        {
            last_heard[index] = cx.monotonic();
        }
    }

    /// The leader sends each worker its share. One that has been silent for a whole lease gets nothing.
    fn assign(&self, term: Term, cx: &mut Context) {
        let Duty::Assigner(last_heard) = self else { return };
        let workers = 0..last_heard.len();
        let silence = |worker: usize| cx.monotonic().since(last_heard[worker]);
        let live = collect(workers.clone().filter(|worker| silence(*worker) < cx.params().lease));

        // Each partition has a home worker, so a live worker never loses its own partitions.
        let mut shares = vec![Partitions::default(); workers.len()];
        let mut substitutes = live.iter().copied().cycle();
        for (partition, home) in (0..cx.params().partitions).zip(workers.cycle()) {
            let worker = if live.contains(&home) { Some(home) } else { substitutes.next() };
            if let Some(worker) = worker {
                shares[worker].insert(partition);
            }
        }

        for (worker, share) in cx.nodes(WORKER).zip(shares) {
            cx.send(worker, Message::Assign(term, share));
        }
    }
}

impl Worker {
    fn on_assign(&mut self, leader: Leader, partitions: Partitions, cx: &mut Context) {
        // Without the safeguard, the worker follows a replaced leader and the current one by turns.
        if leader.term < cx.disk.highest_term && cx.params().checks_term {
            self.rejected = Some(leader);
            return;
        }
        if leader.term != cx.disk.highest_term {
            self.rejected = None;
        }
        cx.disk.highest_term = cx.disk.highest_term.max(leader.term);
        self.partitions = partitions;
        self.leader = Some(leader);
    }
}

/// A worker does not know who leads, so it reports to every instance.
fn send_heartbeat(cx: &mut Context) {
    let interval = cx.params().renew;
    cx.set_timer(Timer::Heartbeat, interval);
    for instance in cx.nodes(INSTANCE) {
        cx.send(instance, Message::Heartbeat);
    }
}
