//! Checks the session guarantees of a run incrementally, for stores whose keys hold lists. A read
//! returns all writes to its key that have reached its server, in order.
//!
//! The dependencies of a write are recorded when it is invoked, and only the new suffix of a list
//! is examined. So while lists only grow, the cost of a read is proportional to what was appended.

use super::Guarantee;
use kernel::history::{Call, HistoryChecker, Key, Operation, Outcome};
use kernel::ids::{NodeId, OpId, RecordId};
use kernel::vec_map::VecMap;
use kernel::verdicts::CheckFailure;

/// An incremental checker for one session guarantee. Each client is a session.
#[derive(Clone)]
pub struct SessionChecker {
    guarantee: Guarantee,
    keys: VecMap<Key, KeyState>,
}

/// The writes to a key, and what each session has seen of them.
#[derive(Clone, Default)]
struct KeyState {
    /// The writes, in the order of their invocations.
    writes: Vec<Write>,
    /// The index of each write, by its value.
    indexes: VecMap<u32, usize>,
    /// The sessions, by client.
    sessions: VecMap<NodeId, Session>,
    /// The longest list that passed the check, as indexes of writes.
    longest: Vec<usize>,
    /// Whether a value was written twice, so that reads no longer identify writes.
    ambiguous: bool,
}

/// A write, and what its session had seen when it was invoked.
#[derive(Clone, Copy)]
struct Write {
    value: u32,
    invoked: RecordId,
    client: NodeId,
    /// The previous write of its session.
    previous: Option<usize>,
    /// How many writes its session had seen.
    seen: usize,
    /// Its position in the longest list that passed the check.
    position: Option<usize>,
    /// Its position in the last read that had it outside the common prefix with that list, and the
    /// record of that read.
    other_position: (usize, RecordId),
}

/// What a session must not miss.
#[derive(Clone, Default)]
struct Session {
    /// Its own acknowledged writes.
    own: Vec<usize>,
    /// The writes that it has seen, each with the first read that returned it.
    seen: Vec<(usize, RecordId)>,
    /// Whether it has seen a write, by the write's index.
    shown: Vec<bool>,
}

impl SessionChecker {
    /// Creates a checker for a new run.
    pub fn new(guarantee: Guarantee) -> SessionChecker {
        SessionChecker { guarantee, keys: VecMap::default() }
    }
}

impl HistoryChecker for SessionChecker {
    fn invoke(&mut self, _: OpId, operation: &Operation) {
        // Reads only count when they complete.
        let Call::Append(key, value) = operation.call else { return };
        self.keys.get_or_insert_with(key, KeyState::default).invoke_write(operation, value);
    }

    fn complete(&mut self, _: OpId, operation: &Operation) -> Result<(), CheckFailure> {
        let Some((_, outcome)) = &operation.answer else { return Ok(()) };
        let state = self.keys.get_or_insert_with(operation.call.key(), KeyState::default);
        match (&operation.call, outcome) {
            (Call::Append(_, value), Outcome::Done(_)) => state.acknowledge(operation, *value),
            (Call::Read(_), Outcome::Listed(values)) if !state.ambiguous => {
                return state.check_read(self.guarantee, operation, values);
            }
            // Failed operations and those with an unknown outcome guarantee nothing.
            _ => {}
        }
        Ok(())
    }

    fn another(&self) -> Box<dyn HistoryChecker> {
        Box::new(self.clone())
    }
}

impl KeyState {
    /// Records the invocation of a write.
    fn invoke_write(&mut self, operation: &Operation, value: u32) {
        let (client, invoked, index) = (operation.client, operation.invoked, self.writes.len());
        let session = self.sessions.get_or_insert_with(client, Session::default);
        let (previous, seen) = (session.own.last().copied(), session.seen.len());
        let (position, other_position) = (None, (0, RecordId::NONE));
        self.writes.push(Write {
            value,
            invoked,
            client,
            previous,
            seen,
            position,
            other_position,
        });
        self.ambiguous |= self.indexes.insert(value, index).is_some();
    }

    /// Records the acknowledgement of a write.
    fn acknowledge(&mut self, operation: &Operation, value: u32) {
        let session = self.sessions.get_or_insert_with(operation.client, Session::default);
        session.own.extend(self.indexes.get(&value));
    }

    /// Checks the list that a read returned.
    fn check_read(
        &mut self,
        guarantee: Guarantee,
        read: &Operation,
        values: &[u32],
    ) -> Result<(), CheckFailure> {
        // Most lists share a long prefix with the longest one, whose values need no lookup.
        let same = |(value, write): &(&u32, &usize)| self.writes[**write].value == **value;
        let known = values.iter().zip(&self.longest).take_while(same).count();
        // Session guarantees say nothing about values that were never written.
        let new = values[known..].iter().filter_map(|value| self.indexes.get(value).copied());
        let new: Vec<usize> = new.collect();
        for (position, write) in (known..).zip(&new) {
            self.writes[*write].other_position = (position, read.invoked);
        }
        let shown = List { read, values, writes: &self.writes, known, new: &new };
        match guarantee {
            Guarantee::ReadYourWrites => self.read_your_writes(&shown),
            Guarantee::MonotonicReads => self.monotonic_reads(&shown),
            Guarantee::MonotonicWrites => self.monotonic_writes(&shown),
            Guarantee::WritesFollowReads => self.writes_follow_reads(&shown),
        }?;
        if matches!(guarantee, Guarantee::MonotonicReads | Guarantee::WritesFollowReads) {
            self.note_seen(read, known, &new);
        }
        self.remember(known, &new);
        Ok(())
    }

    fn read_your_writes(&self, shown: &List) -> Result<(), CheckFailure> {
        let session = self.sessions.get(&shown.read.client);
        let own = session.map_or(&[][..], |session| &session.own);
        let Some(missing) = own.iter().find(|write| shown.position(**write).is_none()) else {
            return Ok(());
        };
        let Write { value, invoked, .. } = self.writes[*missing];
        let reason = format!("{shown}, although the same session had written {value}");
        Err(CheckFailure { why: reason, blame: vec![invoked, shown.read.invoked] })
    }

    fn monotonic_reads(&self, shown: &List) -> Result<(), CheckFailure> {
        let session = self.sessions.get(&shown.read.client);
        let seen = session.map_or(&[][..], |session| &session.seen);
        let Some((missing, by)) = seen.iter().find(|(write, _)| shown.position(*write).is_none())
        else {
            return Ok(());
        };
        let Write { value, invoked, .. } = self.writes[*missing];
        let reason = format!("{shown}, although the same session had seen {value}");
        Err(CheckFailure { why: reason, blame: vec![invoked, *by, shown.read.invoked] })
    }

    fn monotonic_writes(&self, shown: &List) -> Result<(), CheckFailure> {
        for later in shown.new {
            let write = &self.writes[*later];
            // Checking the previous write is enough: it is in the list, so it is checked in turn.
            if let Some(earlier) = write.previous.filter(|it| !shown.has_in_order(*it, *later)) {
                return Err(shown.misordered(earlier, *later, None));
            }
        }
        Ok(())
    }

    fn writes_follow_reads(&self, shown: &List) -> Result<(), CheckFailure> {
        for later in shown.new {
            let write = &self.writes[*later];
            let session = self.sessions.get(&write.client);
            let seen = session.map_or(&[][..], |session| &session.seen[..write.seen]);
            if let Some((earlier, by)) = seen.iter().find(|it| !shown.has_in_order(it.0, *later)) {
                return Err(shown.misordered(*earlier, *later, Some(*by)));
            }
        }
        Ok(())
    }

    /// Records that a session has seen the first `known` writes of the longest list, and `new`.
    fn note_seen(&mut self, read: &Operation, known: usize, new: &[usize]) {
        let session = self.sessions.get_or_insert_with(read.client, Session::default);
        session.shown.resize(self.writes.len(), false);
        for write in self.longest[..known].iter().chain(new) {
            if !std::mem::replace(&mut session.shown[*write], true) {
                session.seen.push((*write, read.invoked));
            }
        }
    }

    /// Records a list that passed the check: the first `known` writes of the longest one, and
    /// `new`.
    fn remember(&mut self, known: usize, new: &[usize]) {
        if known + new.len() > self.longest.len() {
            self.longest.drain(known..).for_each(|write| self.writes[write].position = None);
            self.longest.extend(new);
            for (position, write) in (known..).zip(new) {
                self.writes[*write].position.get_or_insert(position);
            }
        }
    }
}

/// The list that a read returned.
struct List<'a> {
    read: &'a Operation,
    values: &'a [u32],
    /// All writes to the key.
    writes: &'a [Write],
    /// The length of its common prefix with the longest list that passed the check.
    known: usize,
    /// The writes after that prefix, whose order is not checked yet.
    new: &'a [usize],
}

impl List<'_> {
    /// The position of a write in the list.
    fn position(&self, write: usize) -> Option<usize> {
        let Write { position, other_position: (other, read), .. } = self.writes[write];
        if read == self.read.invoked { Some(other) } else { position.filter(|it| *it < self.known) }
    }

    /// Whether `earlier` precedes `later`, which must be in the list.
    fn has_in_order(&self, earlier: usize, later: usize) -> bool {
        self.position(earlier).is_some_and(|position| Some(position) < self.position(later))
    }

    /// The failure if it lacks a write ahead of a later one, whose session had written the first, or seen it in a read.
    fn misordered(&self, earlier: usize, later: usize, seen_in: Option<RecordId>) -> CheckFailure {
        let Write { value: missing, invoked: first, .. } = self.writes[earlier];
        let Write { value, invoked, .. } = self.writes[later];
        let verb = if seen_in.is_some() { "seen" } else { "written" };
        let why = format!(
            "{self} without {missing} ahead of {value}, though the session that wrote \
             {value} had {verb} {missing} before"
        );
        let blame = [first].into_iter().chain(seen_in).chain([invoked, self.read.invoked]);
        CheckFailure { why, blame: blame.collect() }
    }
}

/// Formats it as `a read of t shows [1, 2]`. Of a long list, only the end is shown.
impl std::fmt::Display for List<'_> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "a read of {} shows ", self.read.call.key())?;
        let hidden = self.values.len().saturating_sub(SHOWN_VALUES);
        let shown =
            Vec::from_iter(self.values[hidden..].iter().map(ToString::to_string)).join(", ");
        match hidden {
            _ if shown.is_empty() => f.write_str("nothing"),
            0 => write!(f, "[{shown}]"),
            _ => write!(f, "[…, {shown}]"),
        }
    }
}

/// The maximum number of a list's values in a message.
const SHOWN_VALUES: usize = 8;
