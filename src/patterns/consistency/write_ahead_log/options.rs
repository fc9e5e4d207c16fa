//! What the write-ahead log has gained since its release: reads. The released types are frozen, so the catalogue lists
//! [`Current`], whose handlers the released type borrows. The queue in the released [`Node`] has no room for a read,
//! which is why a client queues its requests in [`Disk`].

pub(super) use reads::{Packet::Released as Plain, Request::Released as Command};

use super::*;

params! {
    /// The further parameters.
    pub struct Options {
        /// The share of a client's automatic requests that are reads.
        reads: Ppm = percent(0), "Reads";
    }
    safeguards {}
}

const GET: InputSpec = InputSpec {
    example: "get x",
    help: "Reads a key, and retries until the store responds.",
    roles: &[CLIENT],
};

pub(super) const INPUTS: &[InputSpec] = &reads::inputs::<{ Input::ALL.len() + 1 }>(Input::ALL, GET);

/// An [`Input`], or a read.
pub(super) type Request = reads::Request<Input>;
/// A [`Message`], a read, or the response to a read.
pub(super) type Packet = reads::Packet<Message, { Kind::ALL.len() }>;

impl From<Input> for Request {
    fn from(input: Input) -> Request {
        Request::Released(input)
    }
}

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
    params [0 1 2 3 4 5 6 7 8], safeguards [0 1 2], options [0];

    impl Pattern for WriteAheadLog {
        const FIGURE: Option<Illustration<Self>> = Illustration::by::<figure::Layers>();

        fn parse_input(&self, text: &str) -> Result<Input, String> {
            parse_input(text, Input::ALL)
        }

        fn observe(&self, audit: &mut Audit, cluster: &Cluster<Self>, id: NodeId) {
            audit.observe(self, cluster, id);
        }
    }
}
