//! Jepsen histories: the operations of clients, with one map in Clojure's syntax per line, for
//! Knossos and other checkers.
//!
//! In Jepsen, a client is a process with one operation at a time. If a client sends several
//! requests at once, or continues after a request without an answer, it gets another process
//! number; this is how such histories express that the outcome is unknown. Actions of the scenario
//! are operations of the nemesis. Keys have their own field. A read without a result returns
//! `:absent`, because checkers accept any value for nil.
//!
//! A lock that can expire is released at a time that no client knows. Jepsen's form for that is an operation of unknown
//! outcome.
//!
//! Transactions are written as in Elle's rw-register workload, where nil is a row that does not exist. Their steps, and
//! what consumers have processed, come from the journal of the run, since they have no records.

use std::collections::{BTreeMap, BTreeSet};
use std::io::{self, Write};

use super::{Excerpt, plain};
use kernel::history::{Call, Key, Operation, Outcome};
use kernel::ids::{NodeId, OpId, RecordId};
use kernel::record::{EventKind, Record};
use kernel::time::Time;
use kernel::vec_map::VecMap;
use pattern::clients::{Access, Entry, Sighting};
use run::Sim;
use run::syntax;

/// The value of a key that was never written.
pub const ABSENT: &str = ":absent";

/// Writes the history. Answers to requests before the excerpt are left out.
pub fn write(excerpt: &mut Excerpt, out: &mut dyn Write) -> io::Result<()> {
    let range = excerpt.range();
    let testimony = excerpt.sim.testimony();
    let transactions = testimony.exports_transactions.then(|| testimony.journal.transactions());
    let subtractions: BTreeSet<OpId> = testimony
        .journal
        .entries()
        .iter()
        .filter_map(|entry| match entry.sighting {
            Sighting::Subtracts(op) => Some(op),
            _ => None,
        })
        .collect();
    let needs_journal =
        transactions.is_some() || testimony.consumed_queue.is_some() || !subtractions.is_empty();
    if testimony.journal.is_full() && needs_journal {
        excerpt.omit(
            "The run is too long for the details of its later operations to be recorded".into(),
        );
    }

    let sim = &*excerpt.sim;
    let mut history = History {
        out,
        index: 0,
        processes: Processes::default(),
        transactions,
        subtractions,
        locks_expire: testimony.locks_expire,
    };
    let mut entries =
        testimony.journal.entries().iter().skip_while(|entry| entry.at < excerpt.from).peekable();
    for id in range.clone() {
        let record = &sim.records()[id as usize];
        while let Some(entry) = entries.next_if(|entry| entry.at < record.at) {
            history.unrecorded(entry, testimony.consumed_queue)?;
        }
        match record.what {
            EventKind::Invoked(op) => {
                let operation = &sim.history()[op as usize];
                let process = history.processes.begin(operation.client, OpId(op));
                match history.steps(OpId(op), false) {
                    Some(steps) => history.transaction(record.at, process, "invoke", &steps)?,
                    None => {
                        let amount = history.negative_amount(OpId(op), &operation.call);
                        history.event(record.at, process, "invoke", &operation.call, amount)?;
                    }
                }
            }
            EventKind::Completed(op) => {
                let operation = &sim.history()[op as usize];
                history.complete(RecordId(id), record.at, OpId(op), operation)?;
            }
            EventKind::Acted(action) => history.fault(sim, record, action)?,
            // Other records do not concern clients.
            _ => {}
        }
    }
    entries.try_for_each(|entry| history.unrecorded(entry, testimony.consumed_queue))
}

struct History<'a> {
    out: &'a mut dyn Write,
    index: u32,
    processes: Processes,
    /// The steps of each operation, if operations are transactions.
    transactions: Option<VecMap<OpId, Vec<Access>>>,
    subtractions: BTreeSet<OpId>,
    locks_expire: bool,
}

/// An operation that the run has no record of.
const UNRECORDED: OpId = OpId(u32::MAX);

impl History<'_> {
    fn complete(&mut self, id: RecordId, at: Time, op: OpId, asked: &Operation) -> io::Result<()> {
        let Some((answered, outcome)) = &asked.answer else { return Ok(()) };
        let known = *outcome != Outcome::Unknown;
        // Duplicate and late answers are ignored.
        let Some(process) = self.processes.end(op, known).filter(|_| *answered == id) else {
            return Ok(());
        };
        let (kind, seen) = match outcome {
            Outcome::Done(Some(value)) => ("ok", Some(value.to_string())),
            Outcome::Done(None) => ("ok", None),
            Outcome::Listed(values) => {
                let values: Vec<String> = values.iter().map(u32::to_string).collect();
                ("ok", Some(format!("[{}]", values.join(" "))))
            }
            // A refused operation did not take effect. The format has no field for the reason.
            Outcome::Failed | Outcome::Refused => ("fail", None),
            Outcome::Unknown => ("info", None),
        };
        if let Some(steps) = self.steps(op, true) {
            return self.transaction(at, process, kind, &steps);
        }
        let absent = kind == "ok" && matches!(asked.call, Call::Read(_));
        let seen = seen.or(absent.then(|| ABSENT.into()));
        let seen = if matches!(asked.call, Call::Add(..)) {
            self.negative_amount(op, &asked.call)
        } else {
            seen
        };
        self.event(at, process, kind, &asked.call, seen)?;

        if let Call::Acquire(key) = asked.call
            && self.locks_expire
            && kind == "ok"
        {
            let process = self.processes.begin(asked.client, UNRECORDED);
            self.event(at, process, "invoke", &Call::Release(key), None)?;
            self.event(at, process, "info", &Call::Release(key), None)?;
            self.processes.end(UNRECORDED, false);
        }
        Ok(())
    }

    fn negative_amount(&self, op: OpId, call: &Call) -> Option<String> {
        match call {
            Call::Add(_, amount) if self.subtractions.contains(&op) => Some(format!("-{amount}")),
            _ => None,
        }
    }

    /// `[:r :x 1] [:w :y 2]`, if the operation is a transaction.
    fn steps(&self, op: OpId, has_results: bool) -> Option<String> {
        let steps = self.transactions.as_ref()?.get(&op).into_iter().flatten();
        Some(steps.map(|step| access(step, has_results)).collect::<Vec<_>>().join(" "))
    }

    fn transaction(&mut self, at: Time, process: u32, kind: &str, steps: &str) -> io::Result<()> {
        self.open(at)?;
        writeln!(self.out, ":process {process}, :type :{kind}, :f :txn, :value [{steps}]}}")
    }

    /// Writes an operation that takes no time, if the entry says that a row got its initial value, or that an item of the
    /// queue was processed.
    fn unrecorded(&mut self, entry: &Entry, queue: Option<Key>) -> io::Result<()> {
        if let Sighting::Loaded(row) = entry.sighting {
            // Checkers take every row to be nil at first.
            let process = self.processes.begin(entry.node, UNRECORDED);
            for kind in ["invoke", "ok"] {
                self.transaction(entry.at, process, kind, &access(&Access::Write(row), true))?;
            }
            self.processes.end(UNRECORDED, true);
        } else if let Sighting::Effect(key, value) = entry.sighting
            && Some(key) == queue
        {
            let process = self.processes.begin(entry.node, UNRECORDED);
            self.event(entry.at, process, "invoke", &Call::Dequeue(key), None)?;
            self.event(entry.at, process, "ok", &Call::Dequeue(key), Some(value.to_string()))?;
            self.processes.end(UNRECORDED, true);
        }
        Ok(())
    }

    /// `seen` is the result of a read or a dequeue, or replaces the amount of an addition.
    fn event(
        &mut self,
        at: Time,
        process: u32,
        kind: &str,
        call: &Call,
        seen: Option<String>,
    ) -> io::Result<()> {
        let (name, key, value) = match call {
            Call::Read(key) => ("read", key, seen),
            Call::Write(key, value) => ("write", key, Some(value.to_string())),
            Call::CompareAndSet(key, old, new) => ("cas", key, Some(format!("[{old} {new}]"))),
            Call::Append(key, value) => ("append", key, Some(value.to_string())),
            Call::Acquire(key) => ("acquire", key, None),
            Call::Release(key) => ("release", key, None),
            Call::Enqueue(key, value) => ("enqueue", key, Some(value.to_string())),
            Call::Dequeue(key) => ("dequeue", key, seen),
            Call::Add(key, amount) => ("add", key, seen.or(Some(amount.to_string()))),
        };
        let value = value.as_deref().unwrap_or("nil");
        self.open(at)?;
        writeln!(
            self.out,
            ":process {process}, :type :{kind}, :f :{name}, :key :{key}, :value {value}}}"
        )
    }

    /// Writes an action of the scenario as an operation of the nemesis.
    fn fault(&mut self, sim: &dyn Sim, record: &Record, action: u32) -> io::Result<()> {
        let Some(timed) = sim.actions().get(action as usize) else { return Ok(()) };
        let text = syntax::write(&timed.action, sim.names());
        let (verb, rest) = text.split_once(' ').unwrap_or((&text, ""));
        self.open(record.at)?;
        write!(self.out, ":process :nemesis, :type :info, :f :{verb}, :value ")?;
        if rest.is_empty() {
            return writeln!(self.out, "nil}}");
        }
        self.out.write_all(b"\"")?;
        for c in plain(rest) {
            let escaped = if matches!(c, '"' | '\\') { "\\" } else { "" };
            write!(self.out, "{escaped}{c}")?;
        }
        writeln!(self.out, "\"}}")
    }

    fn open(&mut self, at: Time) -> io::Result<()> {
        let nanoseconds = u128::from(at.0) * 1_000;
        write!(self.out, "{{:index {}, :time {nanoseconds}, ", self.index)?;
        self.index += 1;
        Ok(())
    }
}

/// `[:r :x 1]` or `[:w :y 2]`.
fn access(step: &Access, has_result: bool) -> String {
    let (function, row, value) = match step {
        Access::Read(row) if !has_result => ("r", row, None),
        Access::Read(row) => ("r", row, row.value),
        Access::Write(row) => ("w", row, row.value),
    };
    let name = String::from_utf8_lossy(&row.name);
    let value = value.map_or("nil".into(), |value| value.to_string());
    format!("[:{function} :{} {value}]", name.trim_end_matches('\0'))
}

/// The process numbers of clients.
#[derive(Default)]
struct Processes {
    /// The number of processes so far.
    count: u32,
    /// The idle processes of each client.
    idle: BTreeMap<NodeId, Vec<u32>>,
    busy: BTreeMap<OpId, (NodeId, u32)>,
}

impl Processes {
    fn begin(&mut self, client: NodeId, op: OpId) -> u32 {
        let process = self.idle.get_mut(&client).and_then(Vec::pop).unwrap_or_else(|| {
            self.count += 1;
            self.count - 1
        });
        self.busy.insert(op, (client, process));
        process
    }

    /// Ends an operation. If its outcome is unknown, its process is not used again.
    fn end(&mut self, op: OpId, known: bool) -> Option<u32> {
        let (client, process) = self.busy.remove(&op)?;
        if known {
            self.idle.entry(client).or_default().push(process);
        }
        Some(process)
    }
}
