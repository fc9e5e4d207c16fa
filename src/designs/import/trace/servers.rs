//! Finds the databases that are on one server: those of one product with the same host and port.

use std::collections::{BTreeMap, BTreeSet};

use super::components::{is_telling, short};
use super::conventions::Peer;
use crate::kind::Kind;

/// The most databases of a server that are named.
const MAX_NAMED: usize = 8;

/// The names of the databases, by host, and then by port and product.
pub struct Servers<'a>(BTreeMap<&'a str, BTreeMap<[&'a str; 2], BTreeSet<&'a str>>>);

impl<'a> Servers<'a> {
    pub fn of(peers: &'a [Peer]) -> Servers<'a> {
        let mut servers = Servers(BTreeMap::new());
        for peer in
            peers.iter().filter(|peer| peer.kind == Some(Kind::Store) && !peer.name.is_empty())
        {
            // Each machine has its own localhost.
            if !matches!(&*peer.host, "" | "localhost" | "127.0.0.1" | "::1") {
                let host = servers.0.entry(&peer.host).or_default();
                host.entry([&peer.port, &peer.product]).or_default().insert(&peer.name);
            }
        }
        servers
    }

    /// If the server of a peer has several databases: a name for it, and a list of them.
    pub fn shared(&self, peer: &Peer) -> Option<(String, String)> {
        let on_host = self.0.get(&*peer.host)?;
        let mut servers =
            on_host.iter().filter(|(server, _)| **server == [&*peer.port, &*peer.product]);
        let (_, databases) = servers.find(|(_, databases)| databases.len() > 1)?;

        let name = match is_telling(&peer.host) && on_host.len() == 1 {
            true => short(&peer.host).split('.').next().unwrap_or_default().into(),
            false => format!("{} {} {}", peer.product, peer.host, peer.port).trim_end().into(),
        };
        let more = (databases.len() > MAX_NAMED).then_some("and more");
        let named: Vec<&str> = databases.iter().copied().take(MAX_NAMED).chain(more).collect();
        Some((name, named.join(", ")))
    }
}
