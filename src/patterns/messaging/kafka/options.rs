//! What Kafka has gained since its release: the page cache, and the epoch in each [`Packet`]. The released types are
//! frozen, so the catalogue lists [`Current`], whose handlers the released type borrows without the epochs.

use super::*;

params! {
    /// The further parameters.
    pub struct Options {
        /// How often a broker's page cache is written to its disk; a crash is then a power failure, and loses the
        /// rest. With 0ms, every write is synced.
        flush: Duration = Duration::ZERO, "Flush interval", in Duration::ZERO..=secs(60);
    }
    safeguards {}
}

impl Wire for Packet {
    fn as_released(&self) -> Option<&Message> {
        Some(&self.message)
    }
}

common::edition! {
    params [0 1 2 3 4 5 6 7 8 9 10 11 12 13 14 15], safeguards [0 1 2 3 4], options [0];

    impl Pattern for Kafka {
        const FIGURE: Option<Illustration<Self>> = Illustration::by::<figure::Topics>();

        fn parse_input(&self, text: &str) -> Result<Input, String> {
            Input::parse(text)
        }

        fn observe(&self, audit: &mut Audit, cluster: &Cluster<Self>, id: NodeId) {
            audit.observe(self, cluster, id);
        }
    }
}
