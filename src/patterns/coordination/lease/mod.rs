//! Leases, as the page and the command line know them. The algorithm is in `protocol.rs`.

#[cfg(feature = "planted-bugs")]
mod bugs;
mod figure;
mod properties;
mod protocol;
mod view;

pub use protocol::{Client, Granting, Holding, Kind, Message, Node, Timer};

use crate::shared::lock::Holders as Audit;
use common::truetime::beyond_uncertainty;
use kernel::action::Action;
use pattern::fault_model::drift_above;
use pattern::prelude::*;
use protocol::Disk;

type Context<'a, 'w> = pattern::context::Context<'a, 'w, Lease>;
type Cluster<'a> = pattern::declare::Cluster<'a, Lease>;

params! {
    /// The parameters.
    pub struct Lease {
        /// How many clients want the lease.
        clients: u16 = 2, "Clients", in 1..=8;
        /// How long a lease lasts by the server's clock, unless it is renewed.
        ttl: Duration = secs(2), "Time to live (TTL)", in ms(10)..=secs(60);
        /// How often a client asks for the lease, and its holder for a renewal.
        request_every: Duration = ms(100), "Request interval", in ms(5)..=secs(60);
        /// After how long a holder stops renewing its lease, so that another client can have it.
        hold: Duration = secs(2), "Renewed for", in Duration::ZERO..=secs(60);
        /// How fast or slow a clock may run. Real clocks drift by less than 0.1%.
        max_drift: Ppm = percent(20), "Maximum clock drift";
        /// Whether each side measures the TTL on its own clock, or both compare one expiry time with TrueTime.
        clock: Clock = Clock::Monotonic, "Clock";
        /// How far a clock may be from the true time, as TrueTime assumes. In Spanner it is a few milliseconds.
        uncertainty: Duration = ms(200), "TrueTime uncertainty (ε)", in ms(1)..=secs(5);
    }
    safeguards {
        /// A holder that uses the whole TTL still holds its lease by a slow clock when the server
        /// grants it to the next client.
        drift_margin = "drift-margin", "Margin for drift", breaks "leases-disjoint";
        /// A holder that counts from the arrival of the response holds its lease for too long if the
        /// response was delayed.
        counts_from_request = "count-from-request", "Counting from the request",
            breaks "leases-disjoint";
        /// If both sides treat their time of day as exact, a server with a fast clock grants the lease again
        /// while its holder still uses it.
        uses_interval = "uncertainty-interval", "Uncertainty interval", breaks "leases-disjoint";
    }
}

choices! {
    /// What decides that a lease has expired.
    pub enum Clock {
        /// A clock that is never set, but may drift.
        Monotonic = "monotonic";
        /// The time of day, as an interval that contains the true time.
        TrueTime = "truetime";
    }
}

metrics! { enum Metric { Holders = "holders"; } }

roles! {
    SERVER = Role { name: "lock server", prefix: "s", diagram: Granting::DIAGRAM, ..Role::NODE };
    CLIENT = Role { diagram: Holding::DIAGRAM, fails: true, ..Role::CLIENT };
}

/// There is one lock server, and it comes first.
const THE_SERVER: NodeId = NodeId(0);

const INFO: Info = Info {
    id: "lease",
    name: "Lease",
    family: "Leader election and coordination",
    summary: "A lock that expires by itself: the holder stops by its own clock before the server \
              grants it to the next client.",
    question: "Can two clients hold one lock?",
    terms: "TTL, lock expiry, clock skew, clock drift, Chubby, distributed lock, mutual exclusion, TrueTime, Spanner, zombie, process pause, GC pause, lease renewal",
    doc: pattern::doc!("doc.md"),
    trial: "pattern lease ttl=300ms request_every=20ms hold=300ms",
    trials: &[(
        "uncertainty-interval",
        "pattern lease ttl=300ms request_every=20ms hold=300ms clock=truetime uncertainty=50ms\n\
         at 0s clock s0 offset=+40ms",
    )],
    miniature: "pattern lease",
    roles: ROLES,
    leading: &[(CLIENT, Holding::Holder as u8)],
    messages: Kind::ALL,
    timers: Timer::ALL,
    metrics: Metric::ALL,
    telling: StoryPanel::Chart(0),
    charts: charts! {
        /// Is there one holder? Between two leases there is none for a while, and two are a violation.
        "Clients that believe they hold the lease": Lines, every ms(100) => {
            "holders", Leading, level Metric::Holders;
        }
    },
    ..Info::EMPTY
};

common::entry!(Lease);

impl Pattern for Lease {
    wiring! {
        handlers: Node,
        info: &INFO,
        properties: properties::PROPERTIES,
        figure: figure::Validity,
        state: view::state,
        view: view::node,
        view_disk: view::disk,
        describe: view::message,
        observe: properties::observe,
    }

    const UNUSED: &'static [Unused] = &[
        Unused::with("clock", &["monotonic"])
            .params(&["uncertainty"])
            .safeguards(&["uncertainty-interval"]),
        Unused::with("clock", &["truetime"]).params(&["max_drift"]).safeguards(&["drift-margin"]),
    ];

    fn excludes(&self, fault: &Action) -> Option<String> {
        match self.clock {
            Clock::Monotonic => drift_above("max_drift", self.max_drift, fault),
            Clock::TrueTime => beyond_uncertainty(self.uncertainty, fault),
        }
    }

    fn topology(&self) -> Vec<u16> {
        vec![1, self.clients]
    }
}
