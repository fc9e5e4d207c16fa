//! The four session guarantees (Terry et al. 1994) of a run while it is made, for stores whose keys
//! hold lists: every read shows all writes of its key that have reached its server, in order.
//!
//! What a write depends on is noted when it is asked for, and of a list only what is new is looked
//! through: as long as lists grow, an answer costs as much as what was added. [`super::check_history`]
//! judges the same of complete histories, and those of registers too; knows no pattern.

use super::Guarantee;
use kernel::history::{Call, HistoryChecker, Key, Operation, Outcome};
use kernel::ids::{NodeId, OpId, RecordId};
use kernel::table::Table;
use kernel::verdicts::Suspicion;

/// A judge of one guarantee. A client is a session.
#[derive(Clone)]
pub struct SessionChecker {
    guarantee: Guarantee,
    keys: Table<Key, KeyState>,
}

/// What was written to a key, and who knows of it.
#[derive(Clone, Default)]
struct KeyState {
    /// The writes, by their numbers.
    writes: Vec<Write>,
    /// Their numbers, by their values.
    indexes: Table<u32, usize>,
    /// Sessions, by their clients.
    sessions: Table<NodeId, Session>,
    /// The longest list that was found in order, as the numbers of its writes.
    longest: Vec<usize>,
    /// Whether a value was written twice: then nobody can tell who saw what.
    ambiguous: bool,
}

/// A write, and what its session knew when it asked for it.
#[derive(Clone, Copy)]
struct Write {
    value: u32,
    invoked: RecordId,
    client: NodeId,
    /// The last write of its session before it.
    previous: Option<usize>,
    /// How many writes its session had seen.
    seen: usize,
    /// Its place in the longest list that was found in order.
    position: Option<usize>,
    /// Its place behind what that list and another have in common, and the last read that showed it
    /// there.
    other_position: (usize, RecordId),
}

/// What a session must not miss.
#[derive(Clone, Default)]
struct Session {
    /// Its own writes, as far as it was told that they happened.
    own: Vec<usize>,
    /// The writes that it was shown, each with the first read that did.
    seen: Vec<(usize, RecordId)>,
    /// Whether it was shown a write, by the write's number.
    shown: Vec<bool>,
}

impl SessionChecker {
    /// A judge of a new run.
    pub fn new(guarantee: Guarantee) -> SessionChecker {
        SessionChecker { guarantee, keys: Table::default() }
    }
}

impl HistoryChecker for SessionChecker {
    fn invoke(&mut self, _: OpId, operation: &Operation) {
        // Reads have to be answered before they say anything.
        let Call::Append(key, value) = operation.call else { return };
        self.keys.get_or_insert_with(key, KeyState::default).invoke_write(operation, value);
    }

    fn complete(&mut self, _: OpId, operation: &Operation) -> Result<(), Suspicion> {
        let Some((_, outcome)) = &operation.answer else { return Ok(()) };
        let state = self.keys.get_or_insert_with(operation.call.key(), KeyState::default);
        match (&operation.call, outcome) {
            (Call::Append(_, value), Outcome::Done(_)) => state.acknowledge(operation, *value),
            (Call::Read(_), Outcome::Listed(values)) if !state.ambiguous => {
                return state.check_read(self.guarantee, operation, values);
            }
            // What did not happen, or nobody knows whether it did, binds no server.
            _ => {}
        }
        Ok(())
    }

    fn another(&self) -> Box<dyn HistoryChecker> {
        Box::new(self.clone())
    }
}

impl KeyState {
    /// A session asks for a write.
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

    /// A session is told that a write happened.
    fn acknowledge(&mut self, operation: &Operation, value: u32) {
        let session = self.sessions.get_or_insert_with(operation.client, Session::default);
        session.own.extend(self.indexes.get(&value));
    }

    /// A session is shown a list.
    fn check_read(
        &mut self,
        guarantee: Guarantee,
        read: &Operation,
        values: &[u32],
    ) -> Result<(), Suspicion> {
        // Lists begin as others did: most values need not be looked for.
        let same = |(value, write): &(&u32, &usize)| self.writes[**write].value == **value;
        let known = values.iter().zip(&self.longest).take_while(same).count();
        // A value that nobody wrote is not a session's matter.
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

    fn read_your_writes(&self, shown: &List) -> Result<(), Suspicion> {
        let session = self.sessions.get(&shown.read.client);
        let own = session.map_or(&[][..], |session| &session.own);
        match own.iter().find(|write| shown.position(**write).is_none()) {
            None => Ok(()),
            Some(missing) => {
                let Write { value, invoked, .. } = self.writes[*missing];
                let reason = format!("{shown}, although the same session had written {value}");
                Err(Suspicion { why: reason, blame: vec![invoked, shown.read.invoked] })
            }
        }
    }

    fn monotonic_reads(&self, shown: &List) -> Result<(), Suspicion> {
        let session = self.sessions.get(&shown.read.client);
        let seen = session.map_or(&[][..], |session| &session.seen);
        match seen.iter().find(|(write, _)| shown.position(*write).is_none()) {
            None => Ok(()),
            Some((missing, by)) => {
                let Write { value, invoked, .. } = self.writes[*missing];
                let reason = format!("{shown}, although the same session had seen {value}");
                Err(Suspicion { why: reason, blame: vec![invoked, *by, shown.read.invoked] })
            }
        }
    }

    fn monotonic_writes(&self, shown: &List) -> Result<(), Suspicion> {
        for later in shown.new {
            let write = &self.writes[*later];
            // The one just before is enough: it stands in the list and is looked at in its turn.
            if let Some(earlier) = write.previous.filter(|it| !shown.has_in_order(*it, *later)) {
                let (value, Write { value: missing, invoked, .. }) =
                    (write.value, self.writes[earlier]);
                let reason = format!(
                    "{shown} without {missing} ahead of {value}, though the session that wrote \
                     {value} had written {missing} before"
                );
                let blame = vec![invoked, write.invoked, shown.read.invoked];
                return Err(Suspicion { why: reason, blame });
            }
        }
        Ok(())
    }

    fn writes_follow_reads(&self, shown: &List) -> Result<(), Suspicion> {
        for later in shown.new {
            let write = &self.writes[*later];
            let session = self.sessions.get(&write.client);
            let seen = session.map_or(&[][..], |session| &session.seen[..write.seen]);
            if let Some((earlier, by)) = seen.iter().find(|it| !shown.has_in_order(it.0, *later)) {
                let (value, Write { value: missing, invoked, .. }) =
                    (write.value, self.writes[*earlier]);
                let reason = format!(
                    "{shown} without {missing} ahead of {value}, though the session that wrote \
                     {value} had seen {missing} before"
                );
                let blame = vec![invoked, *by, write.invoked, shown.read.invoked];
                return Err(Suspicion { why: reason, blame });
            }
        }
        Ok(())
    }

    /// A session has seen the first writes of the longest list, and these.
    fn note_seen(&mut self, read: &Operation, known: usize, new: &[usize]) {
        let session = self.sessions.get_or_insert_with(read.client, Session::default);
        session.shown.resize(self.writes.len(), false);
        for write in self.longest[..known].iter().chain(new) {
            if !std::mem::replace(&mut session.shown[*write], true) {
                session.seen.push((*write, read.invoked));
            }
        }
    }

    /// A list was in order: the first writes of the longest one, and these.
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

/// What a read shows.
struct List<'a> {
    read: &'a Operation,
    values: &'a [u32],
    /// All writes, by their numbers.
    writes: &'a [Write],
    /// How many values it has in common with the longest list that was found in order.
    known: usize,
    /// The writes behind them, which are not known to be in order.
    new: &'a [usize],
}

impl List<'_> {
    /// The place of a write in the list.
    fn position(&self, write: usize) -> Option<usize> {
        let Write { position, other_position: (other, read), .. } = self.writes[write];
        if read == self.read.invoked { Some(other) } else { position.filter(|it| *it < self.known) }
    }

    /// Whether one write stands before another that is in the list.
    fn has_in_order(&self, earlier: usize, later: usize) -> bool {
        self.position(earlier).is_some_and(|position| Some(position) < self.position(later))
    }
}

/// `get t shows 1 2`, with the end of a long list only.
impl std::fmt::Display for List<'_> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{} shows", self.read.call)?;
        let hidden = self.values.len().saturating_sub(SHOWN_VALUES);
        if self.values.is_empty() {
            f.write_str(" nothing")?;
        } else if hidden > 0 {
            f.write_str(" …")?;
        }
        self.values[hidden..].iter().try_for_each(|value| write!(f, " {value}"))
    }
}

/// So many values of a list stand in a sentence.
const SHOWN_VALUES: usize = 8;
