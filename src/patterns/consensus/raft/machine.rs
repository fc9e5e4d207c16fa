//! What is replicated: commands, the store they act on, and the sessions that make a command
//! take effect once however often it is sent. Knows nothing of terms, logs or servers.

use std::fmt;
use std::hash::{Hash, Hasher};

use super::quorum::Config;
use common::unhashed::Unhashed;
use kernel::digest::Digest;
use kernel::history::{Call, Key};
use kernel::vec_map::VecMap;
use pattern::prelude::*;

/// A client's command, as it is stored in the log.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Command {
    /// Whose it is.
    pub session: Session,
    /// Its number within the session, counted from 1; a retry keeps it.
    pub serial: u32,
    /// What it does.
    pub op: Op,
}

impl Command {
    /// What a server puts into the log itself: nobody waits for an answer.
    pub(super) fn of_server(server: NodeId, op: Op) -> Command {
        Command { session: Session { client: server, number: 0 }, serial: 0, op }
    }

    /// The fingerprint of a sequence of commands with this one at its end.
    pub(super) fn after(&self, history: u64) -> u64 {
        let mut digest = Digest::EMPTY;
        (history, self).hash(&mut digest);
        digest.finish()
    }
}

/// A sequence of commands of which the next is sent only when the last is answered.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Session {
    /// The machine that asks, and gets the answer.
    pub client: NodeId,
    /// 0 for a client, which has one session for all its life. A command that is given to a
    /// server opens a session of its own, so that several may be under way at once.
    pub number: u32,
}

/// An operation on the store.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Op {
    /// Sets a key.
    Put(Key, u32),
    /// Reads a key, either through the log like a write, or by read index or lease.
    Get(Key),
    /// A no-op: the first entry of a leader that must know what is committed.
    Blank,
    /// A new configuration. The state machine ignores it.
    Reconfigure(Config),
}

/// What a command answers: for a read, the value if there is one.
pub type Answer = Option<u32>;

/// The replicated state machine: a store of a few keys, and the sessions' last answers.
#[derive(Clone, Debug, Default, Hash)]
pub struct Machine {
    store: VecMap<Key, u32>,
    sessions: VecMap<Session, (u32, Answer)>,
    /// A fingerprint of all commands that it has applied. Only the properties look at it.
    pub(super) history: Unhashed<u64>,
}

impl Machine {
    /// Applies a committed command and gives its answer. A command that was applied before gives
    /// the answer it gave then; one that its session has already gone past gives none.
    pub fn apply(&mut self, command: &Command) -> Option<Answer> {
        self.history.0 = command.after(self.history.0);
        let answer = match (self.progress(command), command.op) {
            (_, Op::Blank | Op::Reconfigure(_)) | (Progress::Past, _) => return None,
            (Progress::Applied(answer), _) => return Some(answer),
            (Progress::New, Op::Put(key, value)) => {
                self.store.insert(key, value);
                None
            }
            (Progress::New, Op::Get(key)) => self.get(key),
        };
        self.sessions.insert(command.session, (command.serial, answer));
        Some(answer)
    }

    /// How a command relates to those already applied.
    pub fn progress(&self, command: &Command) -> Progress {
        match self.sessions.get(&command.session) {
            Some((serial, answer)) if *serial == command.serial => Progress::Applied(*answer),
            Some((serial, _)) if *serial > command.serial => Progress::Past,
            Some(_) | None => Progress::New,
        }
    }

    /// The value of a key, if it has one.
    pub fn get(&self, key: Key) -> Option<u32> {
        self.store.get(&key).copied()
    }
}

/// What it holds: `x=1 y=2`.
impl fmt::Display for Machine {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.store.is_empty() {
            return f.write_str("empty");
        }
        f.write_str(&join(self.store.iter().map(|(key, value)| format!("{key}={value}")), " "))
    }
}

/// How far a session has come with a command.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Progress {
    /// It was not applied yet.
    New,
    /// It was the last of its session to be applied, with this answer.
    Applied(Answer),
    /// Its session has gone past it; nobody waits for its answer.
    Past,
}

impl Op {
    /// The operation in a client's history; none if no client asks for it.
    pub fn call(self) -> Option<Call> {
        match self {
            Op::Put(key, value) => Some(Call::Write(key, value)),
            Op::Get(key) => Some(Call::Read(key)),
            Op::Blank | Op::Reconfigure(_) => None,
        }
    }

    /// The operation in at most three characters, for a cell of the log: `x1`, `?x`.
    pub fn short(self) -> String {
        match self {
            Op::Put(key, value) if value < 100 => format!("{key}{value}"),
            Op::Put(key, _) => format!("{key}"),
            Op::Get(key) => format!("?{key}"),
            Op::Blank => "·".into(),
            Op::Reconfigure(config) if config.is_joint() => "C→".into(),
            Op::Reconfigure(_) => "C".into(),
        }
    }
}

/// The operation for messages: `x=1`, `x?`.
impl fmt::Display for Op {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Op::Put(key, value) => write!(f, "{key}={value}"),
            Op::Get(key) => write!(f, "{key}?"),
            Op::Blank => f.write_str("blank"),
            Op::Reconfigure(config) => config.fmt(f),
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
