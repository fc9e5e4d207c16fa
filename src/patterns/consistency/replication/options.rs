//! What replication has gained since its release: reads. The released types are frozen, so the catalogue lists
//! [`Current`], whose handlers the released type borrows.

pub(super) use reads::Packet::Released as Plain;

use super::*;

choices! {
    /// Which database serves reads.
    pub enum ReadFrom {
        Primary = "primary";
        Replica = "replica";
    }
}

params! {
    /// The further parameters.
    pub struct Options {
        /// The share of a client's automatic requests that are reads.
        reads: Ppm = percent(0), "Reads";
        /// Where a client sends a read first. It retries at the primary.
        read_from: ReadFrom = ReadFrom::Primary, "Read from";
    }
    safeguards {}
}

inputs! {
    pub enum Input {
        /// Makes the client's next write, once its earlier ones are acknowledged.
        Write = "write", for CLIENT;
    }
}

const GET: InputSpec = InputSpec {
    example: "get a",
    help: "Reads the writes of a client: a stands for the first, b for the second.",
    roles: &[CLIENT],
};

pub(super) const INPUTS: &[InputSpec] = &reads::inputs::<{ Input::ALL.len() + 1 }>(Input::ALL, GET);

impl From<Input> for Request {
    fn from(Input::Write: Input) -> Request {
        Request::Write
    }
}

/// A [`Message`], a read, or the response to a read.
pub(super) type Packet = reads::Packet<Message, { Kind::ALL.len() }>;

impl From<Message> for Packet {
    fn from(message: Message) -> Packet {
        Packet::of(message)
    }
}

impl Wire for Packet {
    fn as_released(&self) -> Option<&Message> {
        self.released()
    }
}

common::edition! {
    params [0 1 2 3 4 5 6 7 8], safeguards [0 1 2], options [0 1];

    impl Pattern for Replication {
        const FIGURE: Option<Illustration<Self>> = Illustration::by::<figure::Logs>();

        fn parse_input(&self, text: &str) -> Result<Input, String> {
            Input::parse(text)
        }

        fn observe(&self, audit: &mut Audit, cluster: &Cluster<Self>, id: NodeId) {
            audit.observe(self, cluster, id);
        }

        fn memory(&self, audit: &Audit, cluster: &Cluster<Self>) -> u64 {
            audit.memory(self, cluster)
        }
    }
}
