//! SWIM, as the page and the command line know it. The algorithm is in `protocol.rs`.

#[cfg(feature = "planted-bugs")]
mod bugs;
mod figure;
mod properties;
mod protocol;
mod view;

pub use protocol::{Kind, MemberState, Message, Opinion, Status, Timer, Verb};

use pattern::prelude::*;
use properties::Audit;
use protocol::Member as Node;

type Context<'a, 'w> = pattern::context::Context<'a, 'w, Swim>;
type Cluster<'a> = pattern::declare::Cluster<'a, Swim>;
type Disk = ();

params! {
    /// The parameters.
    pub struct Swim {
        /// How many members the group has.
        members: u16 = 20, "Members", in 2..=1_000;
        /// How often a member pings another one.
        period: Duration = secs(1), "Protocol period", in ms(10)..=secs(60);
        /// How long a member waits for an ack before it asks others to ping.
        ping_timeout: Duration = ms(300), "Ping timeout", in ms(1)..=secs(60);
        /// How many others it asks then, if it knows that many to be alive.
        relays: u16 = 3, "Indirect pings (k)", in 0..=10;
        /// Whom a member pings next: each of the others once per round, or a random one.
        target: Target = Target::RoundRobin, "Target";
        /// A suspicion lasts this many periods, times the decimal logarithm of the members if that is above 1.
        suspicion_mult: u16 = 4, "Suspicion multiplier", in 1..=20;
        /// A member retransmits an update this many times for each digit of the number of members.
        retransmit_mult: u16 = 4, "Retransmit multiplier", in 1..=20;
        /// How many updates fit into a message, besides what is said of its receiver.
        piggyback: u16 = 6, "Updates per message", in 1..=100;
        /// How many periods pass between pings to a member that is considered dead.
        reconnect: u16 = 5, "Reconnect every (periods)", in 1..=100;
    }
    safeguards {
        /// A member that is briefly slow is declared dead immediately.
        suspects = "suspicion", "Suspicion", breaks "time-to-refute";
        /// If nobody pings the dead, the two sides of a healed partition stay apart.
        reconnects = "reconnect", "Pings to the dead", breaks "agreement";
    }
}

choices! {
    /// Whom a member pings next.
    pub enum Target {
        RoundRobin = "round-robin";
        Random = "random";
    }
}

metrics! {
    enum Metric {
        Suspicion = "know a suspicion";
        Death = "know a death";
    }
}

roles! {
    MEMBER = Role { name: "member", diagram: MemberState::DIAGRAM, ..Role::NODE };
}

const INFO: Info = Info {
    id: "swim",
    name: "SWIM membership",
    family: "Leader election and coordination",
    summary: "Members of a group ping each other, and gossip about failures by piggybacking on their pings.",
    question: "Is a silent member dead, or only slow?",
    terms: "gossip, failure detector, epidemic, memberlist, Serf, Consul, Nomad, infection, cluster membership, ping-req, incarnation number",
    doc: pattern::doc!("doc.md"),
    trial: "pattern swim members=4 period=100ms ping_timeout=40ms relays=1 reconnect=2",
    miniature: "pattern swim members=2 relays=0",
    roles: ROLES,
    messages: Kind::ALL,
    timers: Timer::ALL,
    metrics: Metric::ALL,
    telling: StoryPanel::Chart(0),
    charts: charts! {
        /// How far has the news spread? It is slow at first, and then reaches almost everyone at once.
        "Members that have heard the news": Lines, every ms(100) => {
            "a suspicion", Trying, level Metric::Suspicion;
            "a death", Leading, level Metric::Death;
        }
        /// What does it cost? A few messages per member and period, however many members there are.
        "Messages per second": Bars, every secs(1) => {
            "ping", Quiet, sent Kind::Ping;
            "ping + updates", Leading, sent Kind::NewsPing;
            "ping-req", Trying, sent Kind::PingReq;
        }
    },
    ..Info::EMPTY
};

common::entry!(Swim);

impl Pattern for Swim {
    wiring! {
        handlers: Node,
        info: &INFO,
        properties: properties::PROPERTIES,
        figure: figure::Gossip,
        state: view::state,
        view: view::node,
        describe: view::message,
        observe: Audit::observe,
        testify: properties::testify,
    }

    fn validate(&self) -> Result<(), String> {
        let Swim { ping_timeout, period, .. } = self;
        if ping_timeout < period {
            return Ok(());
        }
        Err(format!("ping_timeout={ping_timeout} is not shorter than period={period}"))
    }

    fn topology(&self) -> Vec<u16> {
        vec![self.members]
    }

    fn allows(&self, role: u8, edge: &Edge) -> bool {
        only_if!(role, edge; MEMBER in MemberState {
            Suspicion: self.suspects;
        })
    }
}

impl Swim {
    /// How long a suspected member can refute. In memberlist this is the minimum, to which a suspicion shrinks
    /// when other members confirm it.
    pub fn suspicion_timeout(&self) -> Duration {
        let scale = log10(self.members.max(10)) * u64::from(self.suspicion_mult);
        Duration(self.period.0 * scale / 1_000)
    }

    /// How often a member passes on an update, as in memberlist.
    pub fn retransmit_limit(&self) -> u16 {
        self.retransmit_mult * (self.members.ilog10() as u16 + 1)
    }
}

/// The decimal logarithm of a number in thousandths, rounded down. Patterns may not use floats.
fn log10(n: u16) -> u64 {
    const ONE: u128 = 1_000_000_000;
    let (mut rest, mut log) = (u128::from(n) * ONE, 0);
    for _ in 0..4 {
        let digit = (rest / ONE).ilog10();
        log = log * 10 + u64::from(digit);
        rest /= 10_u128.pow(digit);
        // The tenth power has ten times the logarithm, so its whole part is the next digit.
        rest = (1..10).fold(rest, |power, _| power * rest / ONE);
    }
    log
}
