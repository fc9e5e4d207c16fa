//! The settings of each kind of statement. The parser, the printer, the editor, the model and the reference in
//! `docs/reference/design-settings.md` all take keys and defaults from here.

mod assumptions;
mod balancer;
mod broker;
mod cache;
mod edge;
mod load;
mod operation;
mod service;
mod store;

pub use balancer::Traffic;
pub use broker::*;
pub use cache::*;
pub use edge::*;
pub use load::*;
pub use operation::*;
pub use service::*;
pub use store::*;

use pattern::editor::{SettingKind, SettingSpec};
use pattern::macros::choices;

use super::settings::{HasSyntax, Spec, Syntax};
use super::tree::Kind;
use super::version::Since;
use crate::keys::{self, Key};
use crate::limits;
use crate::quantity::Portion;
use assumptions::{NOT_CALLED_BY, OF_BLOCKS, OF_EDGES, OF_LOADS, assumed, confirmed};

choices! {
    /// Which of several waiting requests is next.
    pub enum Order {
        /// The one that has waited longest.
        Fifo = "fifo";
        /// The one that came last.
        Lifo = "lifo";
        /// Controlled delay with adaptive LIFO.
        Adaptive = "adaptive";
        /// The first one of high priority. Those of low priority are also rejected first.
        Priority = "priority";
    }
}

choices! {
    /// When an error happens.
    pub enum Fails {
        /// The request is carried out, and the caller gets an error all the same.
        After = "after";
        /// The request has no effect.
        Before = "before";
    }
}

/// The settings of a kind of block.
pub fn of(kind: Kind) -> &'static [Spec] {
    match kind {
        Kind::Load | Kind::Cron => LOAD,
        Kind::Service => SERVICE,
        Kind::External => EXTERNAL,
        Kind::Balancer => balancer::BALANCER,
        Kind::Store => STORE,
        Kind::Cache => CACHE,
        Kind::Broker => BROKER,
    }
}

type Text = &'static str;

/// A setting whose type determines its syntax.
const fn spec<T: HasSyntax>(key: Key<T>, default: Text, help: Text) -> Spec {
    with_syntax(key.name, default, T::SYNTAX, help)
}

const fn with_syntax(key: Text, default: Text, syntax: Syntax, help: Text) -> Spec {
    let kind = match syntax {
        Syntax::Flag => SettingKind::Flag,
        Syntax::Choice(words) => SettingKind::Choice(words),
        _ => SettingKind::Text,
    };
    Spec { about: SettingSpec { key, default, kind, help }, aliases: &[], syntax, since: None }
}

impl Spec {
    /// The editor has a slider for it.
    const fn slider(mut self, low: Text, high: Text) -> Spec {
        self.about.kind = SettingKind::Number(low, high);
        self
    }

    /// The version of the scenario language that has added it.
    const fn since(self, version: u32) -> Spec {
        self.words_since(version, &[])
    }

    const fn words_since(self, version: u32, words: &'static [Text]) -> Spec {
        Spec { since: Some(Since { version, words }), ..self }
    }

    const fn or(self, aliases: &'static [Text]) -> Spec {
        Spec { aliases, ..self }
    }
}

const fn flag(key: Key<bool>, help: Text) -> Spec {
    spec(key, "", help)
}

const fn count(key: Key<u16>, default: Text, least: u16, most: u16, help: Text) -> Spec {
    with_syntax(key.name, default, Syntax::Number(least as i64, most as i64), help)
}

/// A count that is off unless it is written.
const fn bound(key: Key<u16>, help: Text) -> Spec {
    count(key, "", 1, limits::COUNT, help)
}

const fn number(key: Key<i64>, default: Text, least: i64, most: i64, help: Text) -> Spec {
    with_syntax(key.name, default, Syntax::Number(least, most), help)
}

const fn portion(key: Key<Portion>, default: Text, least: u16, help: Text) -> Spec {
    with_syntax(key.name, default, Syntax::Portion(least), help)
}

/// The first word is the default.
const fn choice<T: HasSyntax>(key: Key<T>, help: Text) -> Spec {
    let Syntax::Choice(words) = T::SYNTAX else { panic!("the key has no choices") };
    spec(key, words[0], help)
}

/// The products of a statement with this keyword.
const fn like(keyword: Text) -> Spec {
    with_syntax(
        keys::LIKE.name,
        "",
        Syntax::Products(keyword),
        "The product whose settings are its defaults.",
    )
}

const fn replicas(most: u16, help: Text) -> Spec {
    count(keys::REPLICAS, "1", 1, most, help).or(&["instances", "nodes", "pods"])
}

const fn workers(default: Text, help: Text) -> Spec {
    let workers = count(keys::WORKERS, default, 1, limits::COUNT, help).slider("1", "200");
    workers.or(&["threads", "pool", "connections"])
}

const NODES: u16 = limits::NODES as u16;

/// The settings of a kind of block that runs in zones: its own, and then those that all such blocks have.
macro_rules! of_block {
    ($($own:expr,)+) => {
        &[
            $($own,)+
            REGIONS, ZONE, LABEL, GROUP,
            assumed(OF_BLOCKS), confirmed(OF_BLOCKS), NOT_CALLED_BY, PIN,
        ]
    };
}
use of_block;

const LABEL: Spec = spec(keys::LABEL, "", "Its label in pictures, in any script.");
const GROUP: Spec =
    spec(keys::GROUP, "", "The group that it folds into in a large diagram.").since(4);
const PIN: Spec = spec(
    keys::PIN,
    "",
    "The centre of its card in pictures: 480,-120. In several regions: 480,0/480,200.",
);
const REGIONS: Spec =
    spec(keys::REGION, "", "The regions of its nodes, if not the first.").or(&["regions"]);
const ZONE: Spec = spec(keys::ZONE, "", "The zones of its nodes, if not all.").or(&["zones"]);
const QUEUE: Spec =
    count(keys::QUEUE, "1000", 0, limits::COUNT, "How many requests can wait for a worker.")
        .slider("1", "10000");
const ORDER: Spec = choice(keys::ORDER, "Which waiting request is next.");
const ERRORS: Spec =
    spec(keys::ERRORS, "0%", "The share of requests that fail.").slider("0.1%", "100%");
const FAILS: Spec =
    choice(keys::FAILS, "Whether these errors come after the request's effect, or before it.");
const LIMIT: Spec = spec(keys::LIMIT, "", "The rate limit of each node.")
    .slider("1/s", "1000/s")
    .or(&["rate-limit"]);

pub const REGION: &[Spec] =
    &[count(keys::ZONES, "1", 1, limits::ZONES, "The number of its zones, named with a, b, c.")];
