//! What a design only assumes, and the answers that settle it.
//!
//! An import has to guess what no file says. It marks each guess on its block or edge, and an answer moves the mark:
//!
//! ```text
//! edge api -> clicks timeout=1s assumed=call,timeout
//!                        │  api:clicks.call=optional
//!                        ▼
//! edge api -> clicks timeout=1s fallback assumed=timeout confirmed=call
//! ```
//!
//! Neither setting changes a run. This module has the types, and does not link the parser;
//! [`editor::assumptions`](crate::editor::assumptions) applies answers.

use std::fmt;
use std::str::FromStr;

use pattern::editor::Part;
use pattern::view::join;
use run::syntax::unknown_name_error;

use crate::text::settings::{Setting, Settings, Syntax, Value};

pub use crate::keys::key_name::{ASSUMED, CONFIRMED, NOT_CALLED_BY};

pattern::macros::choices! {
    /// Something about a block or an edge that can be a guess.
    pub enum Aspect {
        /// That there is such a block or call.
        Exists = "exists";
        /// The kind of a block.
        Kind = "kind";
        /// The number of its nodes.
        Replicas = "replicas";
        /// How it replicates, and whether a replica takes over.
        Failover = "failover";
        /// Where its nodes are.
        Zones = "zones";
        /// How long its work takes.
        Times = "times";
        /// Its workers, connections or partitions.
        Workers = "workers";
        /// That it runs with the defaults of its product.
        Defaults = "defaults";
        /// What its liveness probe calls.
        Liveness = "liveness";
        /// How many requests a load sends.
        Rate = "rate";
        /// The objectives of a load.
        Promise = "promise";
        /// Whether a call is required, optional or asynchronous.
        Call = "call";
        /// How long its caller waits.
        Timeout = "timeout";
        /// How often it is retried.
        Retries = "retries";
        /// Which share of the requests makes it.
        Share = "share";
        /// The size of its connection pool.
        Pool = "pool";
    }
}

impl Aspect {
    fn named(word: &str) -> Option<Aspect> {
        Aspect::ALL.iter().copied().find(|aspect| aspect.word() == word)
    }

    /// Whether only edges have it.
    pub fn is_of_calls(self) -> bool {
        use Aspect::*;
        matches!(self, Call | Timeout | Retries | Share | Pool)
    }
}

/// A set of aspects.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Aspects(u16);

impl Aspects {
    /// Those that a statement lists under [`ASSUMED`] or [`CONFIRMED`].
    pub fn of(settings: &Settings, key: &str) -> Aspects {
        let Some(Setting { spec, value: Value::Choices(chosen), .. }) = settings.written(key)
        else {
            return Aspects::default();
        };
        let Syntax::Choices(words) = spec.syntax else { return Aspects::default() };
        chosen.iter().filter_map(|index| Aspect::named(words[*index])).collect()
    }

    pub fn has(self, aspect: Aspect) -> bool {
        self.with(aspect) == self
    }

    pub fn with(self, aspect: Aspect) -> Aspects {
        Aspects(self.0 | 1 << aspect as u16)
    }

    pub fn without(self, aspect: Aspect) -> Aspects {
        Aspects(self.0 & !(1 << aspect as u16))
    }

    pub fn is_empty(self) -> bool {
        self.0 == 0
    }

    pub fn iter(self) -> impl Iterator<Item = Aspect> {
        Aspect::ALL.iter().copied().filter(move |aspect| self.has(*aspect))
    }
}

impl FromIterator<Aspect> for Aspects {
    fn from_iter<I: IntoIterator<Item = Aspect>>(aspects: I) -> Aspects {
        aspects.into_iter().fold(Aspects::default(), Aspects::with)
    }
}

impl fmt::Display for Aspects {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&join(self.iter().map(Aspect::word), ","))
    }
}

/// What a person says about an aspect: `db.replicas=3`, `api:clicks.call=optional`. Its text needs no quotes in a shell.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Answer {
    /// For an aspect of calls, a block stands for all edges to it that assume the aspect.
    pub part: Part,
    pub aspect: Aspect,
    /// [`Answer::YES`], or the true value.
    pub value: String,
}

impl Answer {
    /// The value that confirms a guess as it is.
    pub const YES: &str = "yes";
}

impl fmt::Display for Answer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.part {
            Part::Block(name) => f.write_str(name)?,
            Part::Edge(from, to) => write!(f, "{from}:{to}")?,
        }
        write!(f, ".{}={}", self.aspect.word(), self.value)
    }
}

impl FromStr for Answer {
    type Err = String;

    fn from_str(text: &str) -> Result<Answer, String> {
        const FORM: &str = "Write an answer like db.replicas=3 or api:clicks.call=optional";
        let (subject, value) = text.split_once('=').ok_or(FORM)?;
        let (part, word) = subject.trim().rsplit_once('.').ok_or(FORM)?;
        if value.trim().is_empty() || text.contains(char::is_control) {
            return Err(FORM.into());
        }

        let aspect = Aspect::named(word)
            .ok_or_else(|| unknown_name_error("aspect", word, Aspect::WORDS.iter().copied()))?;
        let part = match part.split_once(':').or(part.split_once("->")) {
            Some((from, to)) => Part::Edge(from.trim().into(), to.trim().into()),
            None => Part::Block(part.into()),
        };
        Ok(Answer { part, aspect, value: value.trim().into() })
    }
}
