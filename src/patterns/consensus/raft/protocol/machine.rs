//! The replicated state machine: a key-value store, its commands, and the client sessions that make a command
//! take effect once however often it is retried (section 8; dissertation 6.3).

use super::quorum::Config;
use common::digest::digest_of;
use common::unhashed::Unhashed;
use kernel::history::{Call, Key};
use kernel::vec_map::VecMap;
use pattern::prelude::*;

/// A command, as it is stored in the log.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Command {
    /// The session that has issued it.
    pub session: Session,
    /// Its number within the session, counted from 1. A retry keeps it.
    pub serial: u32,
    /// What it does.
    pub op: Op,
}

/// A sequence of commands, of which the next is only sent when the last has its response.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Session {
    /// The node that issues the commands, and gets the responses.
    pub client: NodeId,
    /// A client has one session, number 0. A server opens a new one for each proposal.
    pub number: u32,
}

/// An operation on the store, or one that Raft itself needs in the log.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Op {
    /// Sets a key.
    Put(Key, u32),
    /// Reads a key. By default, a read goes through the log like a write.
    Get(Key),
    /// A no-op: the first entry of a leader that must find out what is committed.
    Blank,
    /// A new configuration. The state machine ignores it.
    Reconfigure(Config),
}

/// The result of a command: for a read, the value if there is one.
pub type Answer = Option<u32>;

/// The state that every server computes from the committed entries.
#[derive(Clone, Debug, Default, Hash)]
pub struct Machine {
    pub(crate) store: VecMap<Key, u32>,
    sessions: VecMap<Session, LastApplied>,
    /// A fingerprint of all commands that it has applied. Only the properties read it.
    pub(crate) history: Unhashed<u64>,
}

/// The latest command of a session.
#[derive(Clone, Copy, Debug, Hash)]
struct LastApplied {
    serial: u32,
    answer: Answer,
}

/// How far a session has come with a command.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Progress {
    /// The command has not been applied yet.
    New,
    /// It is the latest that the session has applied, with this answer.
    Applied(Answer),
    /// The session has gone on to a later command, so nobody waits for this one.
    Past,
}

impl Machine {
    /// Applies a committed command, and returns its answer if a client may be waiting for one.
    pub fn apply(&mut self, command: &Command) -> Option<Answer> {
        self.history.0 = command.extend_history(self.history.0);
        let answer = match (self.progress(command), command.op) {
            (_, Op::Blank | Op::Reconfigure(_)) | (Progress::Past, _) => return None,
            // A retry can put a command into the log twice. The second copy only repeats the answer.
            (Progress::Applied(answer), _) => return Some(answer),
            (Progress::New, Op::Put(key, value)) => {
                self.store.insert(key, value);
                None
            }
            (Progress::New, Op::Get(key)) => self.get(key),
        };
        self.sessions.insert(command.session, LastApplied { serial: command.serial, answer });
        Some(answer)
    }

    /// Tells a new command from a retry, by its serial number.
    pub fn progress(&self, command: &Command) -> Progress {
        match self.sessions.get(&command.session) {
            Some(last) if last.serial == command.serial => Progress::Applied(last.answer),
            Some(last) if last.serial > command.serial => Progress::Past,
            Some(_) | None => Progress::New,
        }
    }

    /// The value of a key, if it has one.
    pub fn get(&self, key: Key) -> Option<u32> {
        self.store.get(&key).copied()
    }
}

impl Command {
    /// A no-op or a configuration, for which no client waits.
    pub(super) fn of_server(server: NodeId, op: Op) -> Command {
        Command { session: Session { client: server, number: 0 }, serial: 0, op }
    }

    /// Adds this command to the fingerprint of a sequence of commands.
    pub(crate) fn extend_history(&self, history: u64) -> u64 {
        digest_of((history, self))
    }
}

impl Op {
    /// The operation as a client's history records it; none if it is not a client's.
    pub fn call(self) -> Option<Call> {
        match self {
            Op::Put(key, value) => Some(Call::Write(key, value)),
            Op::Get(key) => Some(Call::Read(key)),
            Op::Blank | Op::Reconfigure(_) => None,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const X: Key = Key(b'x');

    fn command(serial: u32, op: Op) -> Command {
        Command { session: Session { client: NodeId(5), number: 0 }, serial, op }
    }

    #[test]
    fn a_retried_command_takes_effect_once_and_gets_its_first_answer() {
        let mut machine = Machine::default();
        let read = command(2, Op::Get(X));
        assert_eq!(machine.apply(&command(1, Op::Put(X, 1))), Some(None));
        assert_eq!(machine.apply(&read), Some(Some(1)));
        let other = Session { client: NodeId(6), number: 0 };
        machine.apply(&Command { session: other, serial: 1, op: Op::Put(X, 7) });
        assert_eq!(machine.apply(&read), Some(Some(1)), "the answer is remembered, not read again");
        assert_eq!(machine.apply(&command(1, Op::Put(X, 1))), None, "the session has gone past it");
        assert_eq!(machine.get(X), Some(7));
    }
}
