//! Reports transactions to the simulator, so that it can count lost updates and lost commits, and export the run.
//!
//! `give` hands the final state to the *observer*, which does the counting. During the run, each client's [`Recorder`]
//! writes to the *history* (each transaction with its reads, writes and outcome) and to the *ledger* (the latency and
//! outcome of requests).

use std::collections::VecDeque;

use super::protocol::Reason;
use super::*;
use check::versioned;
use kernel::history::{Call, Key, Outcome};
use kernel::ids::OpId;
use pattern::clients::{Access, Evidence, Row, Rule, Sighting, Testimony, witness};
use pattern::ledger::{self, Class};

/// In the history, a transaction is an operation that adds its number to this set.
const TRANSACTIONS: Key = Key(b't');
/// The ledger's key for a client's current *batch*: the statements of one transaction that a user has entered together.
/// The ledger counts batches, so that an open transaction does not count as waiting while its user thinks.
const BATCH: u32 = 0;

pub(super) fn give(params: &Isolation, evidence: &Evidence<Isolation>, testimony: &mut Testimony) {
    testimony.exports_transactions = true;
    // These properties forbid lost updates, which are expected only at read committed.
    let properties = &["no-dirty-data", "snapshot-isolation", "serializable", "serial-order"];
    testimony
        .count("update", Rule::LostUpdates, properties)
        .allowed_by((params.level == Level::ReadCommitted).then_some("level=read-committed"));

    // An acknowledged commit is lost if the disk was wiped after it. The table's timestamp counts the commits since the
    // disk was last empty, so that many of the latest ones survive.
    let commits = evidence.journal.effects(TRANSACTIONS);
    let commits_on_disk = evidence.cluster.disk(THE_DATABASE).table.now as usize;
    let surviving = collect(commits.into_iter().rev().take(commits_on_disk));
    testimony.count("commit", Rule::LostItems(Some(surviving)), &[]).verb("missing from the disk");
}

/// The number of a transaction in the history: 21 is the second one of c1.
fn number(client: NodeId, request: Request) -> u32 {
    // The database is node 0, and at most 8 clients follow it, so the index fits in the last digit.
    let client_index = u32::from(client.0 - 1);
    request.transaction * 10 + client_index
}

pub(super) fn row(key: versioned::Key, value: Option<i32>) -> Row {
    Row { name: key.to_be_bytes(), value }
}

/// The database reports this when it commits, and `give` reads it back from the run's journal.
pub(super) fn commit(client: NodeId, request: Request) -> Sighting {
    Sighting::Effect(TRANSACTIONS, number(client, request))
}

/// Follows a client's statements, and reports them to the history and the ledger.
#[derive(Clone, Debug, Default)]
pub(super) struct Recorder {
    /// The open transaction in the history.
    operation: Option<OpId>,
    /// The number of statements in each queued batch.
    batches: VecDeque<usize>,
    /// How many statements of the current batch are still queued.
    unsent: usize,
}

impl Recorder {
    pub(super) fn enqueued(&mut self, statements: &[Statement], cx: &mut Context) {
        for batch in statements.split_inclusive(Statement::is_end) {
            self.batches.push_back(batch.len());
            ledger::enqueue(cx, Class::Request);
        }
    }

    /// A statement leaves the queue. If it is skipped because of an abort, its batch shares that outcome.
    pub(super) fn dequeued(&mut self, abort: Option<&Message>, cx: &mut Context) {
        if self.unsent == 0 {
            self.unsent = self.batches.pop_front().unwrap_or(1);
            ledger::open(cx, BATCH, Class::Request);
        }
        self.unsent -= 1;
        if let Some(abort) = abort {
            self.end_batch(abort, cx);
        }
    }

    pub(super) fn began(&mut self, request: Request, cx: &mut Context) {
        let call = Call::Add(TRANSACTIONS, number(cx.me(), request));
        self.operation = Some(ledger::internal(cx, call));
    }

    /// Records the writes of a put. What other statements read or write is known only from their responses.
    pub(super) fn sent(&self, statement: &Statement, cx: &mut Context) {
        if let Statement::On(Rows::Named(keys), Verb::Put(value)) = statement {
            keys.iter().for_each(|key| self.record(Access::Write(row(*key, Some(*value))), cx));
        }
    }

    pub(super) fn received(&mut self, statement: &Statement, response: &Message, cx: &mut Context) {
        match response {
            Message::Rows(_, rows) => {
                revealed(statement, rows).into_iter().for_each(|access| self.record(access, cx));
            }
            Message::Committed(_) => self.complete(Outcome::Done(None), cx),
            Message::Aborted(_, Reason::Crash) => self.complete(Outcome::Failed, cx),
            Message::Aborted(..) => self.complete(Outcome::Refused, cx),
            Message::Execute(..) | Message::Blocked(_) => {}
        }
        self.end_batch(response, cx);
    }

    fn record(&self, access: Access, cx: &mut Context) {
        if let Some(operation) = self.operation {
            witness(cx, Sighting::Accessed(operation, access));
        }
    }

    fn complete(&mut self, outcome: Outcome, cx: &mut Context) {
        if let Some(operation) = self.operation.take() {
            cx.complete(operation, outcome);
        }
    }

    /// Ends the current batch, if this response is its last.
    fn end_batch(&self, response: &Message, cx: &mut Context) {
        let outcome = match response {
            Message::Rows(..) if self.unsent > 0 => return,
            Message::Execute(..) | Message::Blocked(_) => return,
            Message::Rows(..) | Message::Committed(_) | Message::Aborted(_, Reason::Rollback) => {
                ledger::Outcome::Succeeded
            }
            Message::Aborted(_, Reason::Crash | Reason::IdleTimeout) => ledger::Outcome::Failed,
            // Aborting one of two conflicting transactions is the database's job.
            Message::Aborted(..) => ledger::Outcome::Declined,
        };
        ledger::close(cx, BATCH, outcome);
    }
}

/// The reads and writes that a statement's response reveals. A named row that is not returned was read as absent.
fn revealed(statement: &Statement, Values(returned): &Values) -> Vec<Access> {
    let Statement::On(rows, verb) = statement else { return Vec::new() };
    let mut accesses = Vec::new();
    for &(key, value) in returned {
        let read = |value| Access::Read(row(key, Some(value)));
        let write = |value| Access::Write(row(key, value));
        match *verb {
            Verb::Put(_) => {}
            Verb::Get | Verb::GetForUpdate => accesses.push(read(value)),
            // The response has the new value, from which the old one follows.
            Verb::Add(amount) => {
                accesses.extend([read(value.wrapping_sub(amount)), write(Some(value))])
            }
            Verb::Delete => accesses.extend([read(value), write(None)]),
        }
    }

    if let Rows::Named(keys) = rows {
        let absent = keys.iter().filter(|key| returned.iter().all(|(other, _)| other != *key));
        accesses.extend(absent.map(|key| Access::Read(row(*key, None))));
    }
    accesses
}
