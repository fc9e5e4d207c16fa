//! KRaft, as the page and the command line know it. The algorithm is in `protocol/`.

#[cfg(feature = "planted-bugs")]
mod bugs;
mod figure;
mod properties;
mod protocol;
mod view;

pub use properties::Audit;
pub use protocol::{Disk, Epoch, Kind, Message, Node, Offset, Timer};
pub use protocol::{broker, consumer, controller, metadata, replica};

use pattern::prelude::*;

type Context<'a, 'w> = pattern::context::Context<'a, 'w, Kraft>;
type Cluster<'a> = pattern::declare::Cluster<'a, Kraft>;

params! {
    /// The parameters.
    pub struct Kraft {
        /// How many controllers there are; a majority of them has to be up.
        controllers: u16 = 3, "Controllers", in 3..=5;
        /// How many brokers there are. All of them keep the partition.
        brokers: u16 = 3, "Brokers", in 1..=5;
        /// How often controllers and brokers fetch the metadata log from the leader.
        fetch_every: Duration = ms(50), "Fetch interval", in ms(1)..=secs(60);
        /// How long a controller goes without a successful fetch before it asks for pre-votes; picked at
        /// random from this range each time. Brokers look for another leader after the shortest time.
        fetch_timeout: (Duration, Duration) = (ms(300), ms(600)), "Fetch timeout", in ms(5)..=secs(60);
        /// How long a broker may go without fetching before it is fenced.
        session_timeout: Duration = ms(900), "Session timeout", in ms(5)..=secs(600);
        /// How often the consumer asks for new records of the partition.
        read_every: Duration = ms(150), "Read interval", in ms(1)..=secs(60);
    }
    safeguards {
        /// A deposed leader commits records that the new leader does not have.
        epoch_check = "epoch-check", "Controller epoch check", breaks "committed-kept";
        /// A fenced broker that is cut off serves consumers that have already seen the next leader.
        consumer_epochs = "consumer-epoch", "Leader epoch in reads", breaks "newest-leader";
    }
}

roles! {
    CONTROLLER = Role {
        name: "controller",
        prefix: "c",
        outline: Outline::Hexagon,
        tier: 2,
        diagram: controller::State::DIAGRAM,
        ..Role::NODE
    };
    BROKER = Role { name: "broker", prefix: "b", tier: 1, diagram: broker::State::DIAGRAM, ..Role::NODE };
    CONSUMER = Role { name: "consumer", prefix: "r", diagram: consumer::Reading::DIAGRAM, ..Role::CLIENT };
}

const INFO: Info = Info {
    id: "kraft",
    name: "KRaft",
    family: "Consensus",
    summary: "Kafka's controllers agree on the metadata, and brokers fetch it from their leader.",
    question: "Does a fenced broker still serve?",
    terms: "Kafka, controller, broker, metadata quorum, Raft, pull, ISR, high watermark, ZooKeeper, \
            pre-vote, check quorum, zombie broker, leader epoch, fenced broker, KIP-500",
    doc: pattern::doc!("doc.md"),
    trial: "pattern kraft",
    miniature: "pattern kraft brokers=1",
    arrangement: Arrangement::Tiers,
    links: &[(CONSUMER, BROKER), (BROKER, CONTROLLER), (CONTROLLER, CONTROLLER)],
    roles: ROLES,
    leading: &[(CONTROLLER, controller::State::Leader as u8)],
    messages: Kind::ALL,
    timers: Timer::ALL,
    ..Info::EMPTY
};

common::entry!(Kraft);

impl Pattern for Kraft {
    wiring! {
        handlers: Node,
        info: &INFO,
        properties: properties::ALL,
        figure: figure::MetadataLogs,
        state: view::state,
        view: view::node,
        view_disk: view::disk,
        describe: view::message,
    }

    fn topology(&self) -> Vec<u16> {
        vec![self.controllers, self.brokers, 1]
    }
}

/// Nodes are numbered in the order of the topology.
impl Kraft {
    fn broker_ids(&self) -> impl Iterator<Item = NodeId> {
        (self.controllers..self.consumer_id().0).map(NodeId)
    }

    fn consumer_id(&self) -> NodeId {
        NodeId(self.controllers + self.brokers)
    }
}
