//! The database's transactions, from the first statement to commit or abort. Each client has at most one.
//!
//! A statement runs until it finishes, fails, or has to wait for a lock. Locks are held until their transaction ends,
//! and then the waiting statements resume. What a statement reads and locks at each level is in `execution.rs`.

use super::execution::{Execution, Progress};
use super::table::INITIAL;
use super::*;
use kernel::lists::PushNew;
use pattern::clients::{Sighting, witness};

#[derive(Clone, Debug, Default, Hash)]
pub struct Database {
    /// The open transactions. Those that wait are in the order in which they began to wait.
    pub(crate) active: Vec<Transaction>,
    /// SSI: the committed transactions that are concurrent with an active one, in the order of their commits.
    pub(crate) committed: Vec<Transaction>,
    /// What the latest handler did, for the checks and the figure.
    pub(crate) journal: Unhashed<Vec<Entry>>,
}

#[derive(Clone, Debug, Hash)]
pub(crate) struct Transaction {
    pub(crate) id: TxId,
    pub(crate) client: NodeId,
    /// The latest statement's id, its state until it has finished, and then its result, in case it is resent.
    pub(crate) request: Request,
    pub(super) execution: Option<Execution>,
    pub(super) result: Values,
    pub(super) snapshot: Timestamp,
    pub(super) commit: Timestamp,
    /// What it has read: the shared locks of two-phase locking, or the SIREAD locks of SSI, which block nobody.
    pub(crate) reads: Vec<Rows>,
    /// Its exclusive locks.
    pub(crate) locks: Vec<Key>,
    pub(super) writes: Vec<Key>,
    /// SSI: whether it must not commit. It then fails with its current or next statement.
    pub(super) is_doomed: bool,
    /// SSI: whether it has missed a write of a transaction that committed before it.
    pub(super) has_missed: bool,
}

/// An edge of the wait-for graph.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Wait {
    pub(crate) from: TxId,
    pub(crate) to: TxId,
    pub(crate) key: Key,
}

/// An entry of the journal.
#[derive(Clone, Debug)]
pub(crate) enum Entry {
    /// A statement of this client has begun.
    Began(TxId, NodeId, Statement),
    Read(TxId, Read<Condition>),
    /// A new version, and the value that it replaces.
    Wrote(Version, Option<i32>),
    Returned(TxId, Values),
    Deadlock(Vec<Wait>),
    /// A transaction has committed, or was aborted for this reason.
    Ended(TxId, Option<Reason>),
}

impl Database {
    pub(super) fn boot(cx: &mut Context) -> Database {
        cx.disk.table.recover();
        cx.disk.latest.resize(usize::from(cx.params().clients) + 1, Latest::default());
        Database::default()
    }

    /// Fills the table with rows that every snapshot sees.
    pub(super) fn load(&mut self, rows: &Values, cx: &mut Context) {
        self.journal.0.clear();
        if cx.disk.begun > 0 {
            return cx.note("loads no rows, because transactions have begun: use put");
        }
        for &(key, value) in &rows.0 {
            cx.disk.table.write(Version { key, writer: INITIAL, value: Some(value) }, 0);
            witness(cx, Sighting::Loaded(testimony::row(key, Some(value))));
        }
    }

    /// Runs a statement at most once, however often it is resent. Those of a client's earlier transactions are ignored.
    pub(super) fn on_message(&mut self, client: NodeId, message: Message, cx: &mut Context) {
        self.journal.0.clear();
        let Message::Execute(request, statement) = message else { return };
        let latest = cx.disk.latest[client.index()];
        if request.transaction > latest.transaction {
            self.begin(client, request, statement, cx);
        } else if request.transaction == latest.transaction {
            match self.index_of(client).map(|index| (index, &self.active[index])) {
                // The transaction has ended, and the client does not know yet.
                None => cx.send(client, outcome(request, latest.abort)),
                // The statement still waits for a lock, or the request is a late duplicate of an earlier one.
                Some((_, own)) if own.execution.is_some() || request.index < own.request.index => {}
                Some((_, own)) if request == own.request => {
                    cx.send(client, Message::Rows(request, own.result.clone()));
                }
                Some((index, _)) => self.start(index, request, statement, cx),
            }
        }
        self.resume(cx);
    }

    fn begin(&mut self, client: NodeId, request: Request, statement: Statement, cx: &mut Context) {
        // A client that has restarted has forgotten its previous transaction.
        if let Some(index) = self.index_of(client) {
            self.end(index, Some(Reason::Crash), cx);
        }
        cx.disk.latest[client.index()] =
            Latest { transaction: request.transaction, abort: Some(Reason::Crash) };

        // The earlier statements were lost with the disk, and the rest must not commit without them.
        if request.index > 0 {
            return cx.send(client, Message::Aborted(request, Reason::Crash));
        }

        cx.disk.begun += 1;
        self.active.push(Transaction {
            id: cx.disk.begun,
            client,
            request,
            execution: None,
            result: Values::default(),
            snapshot: cx.disk.table.now,
            commit: UNCOMMITTED,
            reads: Vec::new(),
            locks: Vec::new(),
            writes: Vec::new(),
            is_doomed: false,
            has_missed: false,
        });
        self.start(self.active.len() - 1, request, statement, cx);
    }

    fn start(&mut self, index: usize, request: Request, statement: Statement, cx: &mut Context) {
        let own = &mut self.active[index];
        own.request = request;
        cx.cancel_timer(Timer::Idle(own.client));
        self.journal.0.push(Entry::Began(own.id, own.client, statement.clone()));
        match statement {
            Statement::Rollback => self.end_and_respond(index, Some(Reason::Rollback), cx),
            _ if own.is_doomed => self.end_and_respond(index, Some(Reason::Dependencies), cx),
            Statement::Commit => self.end_and_respond(index, None, cx),
            Statement::On(rows, verb) => {
                own.execution = Some(Execution::new(rows, verb));
                self.run(index, cx);
            }
        }
    }

    /// Continues a statement until it finishes, fails or has to wait.
    fn run(&mut self, index: usize, cx: &mut Context) {
        let params = cx.params();
        let progress = self.advance(index, cx);

        // The statement's reads and writes may have added rw edges.
        if params.level == Level::Serializable {
            self.doom();
        }

        let own = &mut self.active[index];
        let Transaction { id, client, request, .. } = *own;
        match progress {
            Progress::Failed(reason) => self.end_and_respond(index, Some(reason), cx),
            Progress::Finished(_) if own.is_doomed => {
                self.end_and_respond(index, Some(Reason::Dependencies), cx);
            }
            Progress::Finished(rows) => {
                own.result = rows.clone();
                self.journal.0.push(Entry::Returned(id, rows.clone()));
                cx.send(client, Message::Rows(request, rows));
                cx.set_timer(Timer::Idle(client), params.idle_timeout);
            }
            // The transaction that closes a cycle is the victim. Without the safeguard, all on the cycle wait forever.
            Progress::Waits => match self.cycle(params, &cx.disk.table, id) {
                Some(cycle) if params.deadlock_detection => {
                    self.journal.0.push(Entry::Deadlock(cycle));
                    self.end_and_respond(index, Some(Reason::Deadlock), cx);
                }
                // The waiter moves to the end of the list, so that earlier ones resume first.
                _ => {
                    self.active[index..].rotate_left(1);
                    cx.send(client, Message::Blocked(request));
                }
            },
        }
    }

    /// Continues the statements whose locks have become free.
    fn resume(&mut self, cx: &mut Context) {
        while let Some(index) = self.active.iter().position(|own| {
            own.execution.is_some() && self.waits(cx.params(), &cx.disk.table, own).is_empty()
        }) {
            self.run(index, cx);
        }
    }

    /// The client may have crashed, and must not keep its locks. If it has not, its next statement learns of the abort.
    pub(super) fn on_idle_timeout(&mut self, client: NodeId, cx: &mut Context) {
        self.journal.0.clear();
        let Some(index) = self.index_of(client) else {
            return cx.bug("the idle timer outlived its transaction");
        };
        self.end(index, Some(Reason::IdleTimeout), cx);
        self.resume(cx);
    }

    fn end_and_respond(&mut self, index: usize, abort: Option<Reason>, cx: &mut Context) {
        let Transaction { client, request, .. } = self.active[index];
        self.end(index, abort, cx);
        cx.send(client, outcome(request, abort));
    }

    /// Commits a transaction, or aborts it if there is a reason. Either releases its locks.
    fn end(&mut self, index: usize, abort: Option<Reason>, cx: &mut Context) {
        let own = self.active.remove(index);
        cx.cancel_timer(Timer::Idle(own.client));
        cx.disk.latest[own.client.index()].abort = abort;
        self.journal.0.push(Entry::Ended(own.id, abort));
        let Some(reason) = abort else { return self.commit(own, cx) };

        cx.disk.table.abort(own.id);
        cx.note(format_args!("aborts T{}: {}", own.id, reason.text()));
        match reason {
            Reason::ConcurrentUpdate | Reason::Dependencies => cx.measure(Metric::Failures, 1),
            Reason::Deadlock => cx.measure(Metric::Deadlocks, 1),
            Reason::Rollback | Reason::IdleTimeout | Reason::Crash | Reason::OutOfRange => {}
        }
    }

    fn commit(&mut self, mut own: Transaction, cx: &mut Context) {
        cx.disk.table.commit(own.id);
        own.commit = cx.disk.table.now;
        witness(cx, testimony::commit(own.client, own.request));

        // Old versions, and the records of SSI, are only needed while a snapshot from before this commit is in use.
        let oldest = self.active.iter().map(|other| other.snapshot).min().unwrap_or(own.commit);
        own.writes.iter().for_each(|key| cx.disk.table.vacuum(*key, oldest));
        if cx.params().level == Level::Serializable {
            self.remember(own, oldest);
        }
        cx.measure(Metric::Commits, 1);
    }

    pub(crate) fn index_of(&self, client: NodeId) -> Option<usize> {
        self.active.iter().position(|own| own.client == client)
    }

    pub(crate) fn transaction(&self, id: TxId) -> Option<&Transaction> {
        self.active.iter().find(|own| own.id == id)
    }

    /// The edges of the wait-for graph that can be reached from a transaction, in breadth-first order.
    pub(crate) fn waits_from(&self, params: &Isolation, table: &Table, start: TxId) -> Vec<Wait> {
        let mut reached = vec![start];
        let mut edges = Vec::new();
        for index in 0.. {
            let Some(&id) = reached.get(index) else { break };
            let Some(waiter) = self.transaction(id) else { continue };
            for wait in self.waits(params, table, waiter) {
                reached.push_new(wait.to);
                edges.push(wait);
            }
        }
        edges
    }

    /// A deadlock: a shortest cycle of the wait-for graph through a transaction, traced backwards from it.
    pub(crate) fn cycle(&self, params: &Isolation, table: &Table, id: TxId) -> Option<Vec<Wait>> {
        let edges = self.waits_from(params, table, id);
        let edge_into = |id| edges.iter().copied().find(|wait| wait.to == id);
        let mut cycle = vec![edge_into(id)?];
        while cycle[0].from != id {
            cycle.insert(0, edge_into(cycle[0].from)?);
        }
        Some(cycle)
    }
}

fn outcome(request: Request, abort: Option<Reason>) -> Message {
    abort.map_or(Message::Committed(request), |reason| Message::Aborted(request, reason))
}
