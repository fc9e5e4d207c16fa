//! How people edit the statements of a pattern without writing them: they add parts, connect them, and move
//! sliders.
//!
//! The page knows none of these statements. A pattern with an [`Editor`] says what can be added and set, and
//! carries out each [`Change`].

use std::fmt;

use kernel::order::{by_key, quantile};
use kernel::time::Duration;

/// Edits the statements of a pattern. Its functions take the statements of a scenario, one a line.
#[derive(Debug)]
pub struct Editor {
    /// What can be added: the keyword, and what it is in a few words.
    pub kinds: &'static [(&'static str, &'static str)],
    /// What can be changed at a part; `None` if there is no such part.
    pub form: fn(&[&str], &Part) -> Option<Form>,
    /// The blocks that a block could call, by its name.
    pub callable: fn(&[&str], &str) -> Vec<String>,
    /// The promises that a design makes, and some that it could make, without the keyword.
    pub promises: fn(&[&str]) -> Promises,
    /// How long blocks took to answer where that was measured, each with its name.
    pub measured: fn(&[&str]) -> Vec<(String, AnswerTimes)>,
    /// Carries out a change, and returns all statements. The error says why it is impossible.
    pub change: fn(&[&str], &Change) -> Result<Vec<String>, String>,
}

/// How long a block takes to answer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct AnswerTimes {
    /// The median.
    pub median: Duration,
    /// The time that 95 of 100 answers do not exceed; `None` if there are too few to know.
    pub high: Option<Duration>,
}

impl AnswerTimes {
    /// The least number of answers of which a few slow ones show something.
    const ENOUGH: usize = 20;

    /// Sums up the times of answers, in microseconds; `None` if there are none.
    pub fn of(mut times: Vec<u64>) -> Option<AnswerTimes> {
        by_key(&mut times, |time| *time);
        let high = quantile(&times, 950).filter(|_| times.len() >= AnswerTimes::ENOUGH);
        Some(AnswerTimes { median: Duration(quantile(&times, 500)?), high: high.map(Duration) })
    }
}

impl fmt::Display for AnswerTimes {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", self.median)?;
        self.high.map_or(Ok(()), |high| write!(f, "/{high}"))
    }
}

/// A part of a design.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Part {
    /// A block, by its name.
    Block(String),
    /// The calls from the first block to the second.
    Edge(String, String),
}

/// What can be changed at a part.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Form {
    /// What it is, such as `service`.
    pub kind: &'static str,
    /// Its settings.
    pub settings: Vec<Setting>,
    /// What it does, one operation a line, if it has operations.
    pub operations: Option<String>,
}

/// A setting of a part.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Setting {
    /// What it is.
    pub spec: &'static SettingSpec,
    /// Its value, as it would be written.
    pub value: String,
}

/// A kind of setting.
#[derive(Debug, PartialEq, Eq)]
pub struct SettingSpec {
    /// Its key, as in `timeout=1s`.
    pub key: &'static str,
    /// Its value if it is not written.
    pub default: &'static str,
    /// The values that it can have.
    pub kind: SettingKind,
    /// What it does, in one sentence.
    pub help: &'static str,
}

/// The values of a setting.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SettingKind {
    /// It is written without a value, or not at all.
    Flag,
    /// One of several words.
    Choice(&'static [&'static str]),
    /// A number with its unit. A slider goes from the first to the second.
    Number(&'static str, &'static str),
    /// Something else, which is typed.
    Text,
}

/// The promises of a design.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Promises {
    /// Those that it makes.
    pub made: Vec<String>,
    /// Some that it could make.
    pub offered: Vec<String>,
}

/// A change of the statements.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Change {
    /// Adds a part of this kind, which another one calls.
    Add(String, Option<String>),
    /// A block calls another from now on.
    ///
    /// In a design, one step is added at the end of the caller's operation in the first request that reaches it, or else
    /// of its first operation. A store is written, and a cache goes in front of a read or a call. A service that nothing
    /// calls yet can have its only operation renamed after an event. An arrow that only has a meaning in the other
    /// direction is turned around.
    Connect(String, String),
    /// A block no longer calls another.
    Disconnect(String, String),
    /// Removes a block, and all calls to it.
    Remove(String),
    /// Gives a block another name.
    Rename(String, String),
    /// Sets the value of a key: `on` or nothing for a flag. Nothing restores the default.
    Set {
        /// The part.
        part: Part,
        /// The key.
        key: String,
        /// The value.
        value: String,
        /// Whether all parts of this kind get the value.
        everywhere: bool,
    },
    /// Multiplies all loads by so many per cent.
    Load(u32),
    /// Replaces what a block does, one operation a line.
    Operations(String, String),
    /// Replaces a promise by another one. Either can be empty, to add or to remove one.
    Promise(String, String),
}
