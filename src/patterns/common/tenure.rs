//! For figures of locks and elections: the leases that servers grant and the times during which clients believe
//! they hold them, on one time axis.

use super::quorum::majority;
use kernel::vec_map::VecMap;
use pattern::figure::timeline::{Lane, Timeline};
use pattern::figure::{Chip, Content, Fill, Hue};
use pattern::prelude::*;

/// Who has held a lock, as servers and clients see it.
#[derive(Clone, Default)]
pub struct Tenures {
    /// The periods, as they are drawn.
    pub timeline: Timeline,
    /// The clients that believe they hold it, in the order in which they began to.
    pub holders: Vec<NodeId>,
    /// To whom each server has granted it.
    grants: VecMap<NodeId, NodeId>,
}

/// What the figure of a pattern calls things.
#[derive(Clone, Copy)]
pub struct Terms {
    /// What a server grants, such as `lease`.
    pub grant: &'static str,
    /// The clients that have it, such as `holders`.
    pub holders: &'static str,
    /// The number of the first client.
    pub first_client: u16,
}

impl Terms {
    /// A text in the colour of a client.
    pub fn chip(self, client: NodeId, text: impl Into<String>) -> Chip {
        Chip::new(text, Hue::Series(client.0.saturating_sub(self.first_client).into()), Fill::Solid)
    }
}

impl Tenures {
    /// Says to whom a server has granted the lock now, by id and name, and when that is due to end. If this ends
    /// another grant, returns its holder.
    pub fn grant(
        &mut self,
        terms: Terms,
        (server, now): (NodeId, Time),
        holder: Option<(NodeId, &str)>,
        due: Option<Time>,
    ) -> Option<NodeId> {
        let chip =
            holder.map(|(id, name)| terms.chip(id, format!("{} of {name}|{name}", terms.grant)));
        self.timeline.hold(server.into(), now, chip, due);
        let before = match holder {
            Some((id, _)) => self.grants.insert(server, id),
            None => self.grants.remove(&server),
        };
        before.filter(|before| Some(*before) != holder.map(|it| it.0))
    }

    /// Says whether a client believes it holds the lock now, with the text of its bar, and until when.
    pub fn believe(
        &mut self,
        terms: Terms,
        (client, now): (NodeId, Time),
        text: Option<String>,
        due: Option<Time>,
    ) {
        if text.is_none() {
            self.holders.retain(|it| *it != client);
        } else if !self.holders.contains(&client) {
            self.holders.push(client);
        }
        self.timeline.hold(client.into(), now, text.map(|it| terms.chip(client, it)), due);
        let overlap = match self.holders.len() {
            0 | 1 => None,
            2 => Some(format!("two {}", terms.holders)),
            many => Some(format!("{many} {}", terms.holders)),
        };
        self.timeline.band(now, overlap.as_deref().map(|it| (it, Hue::Violation)));
    }

    /// Marks something that happens to a node.
    pub fn mark(&mut self, (node, now): (NodeId, Time), text: &str, hue: Hue) {
        self.timeline.mark(node.into(), now, Chip::new(text, hue, Fill::Solid));
    }

    /// Adds a message that has arrived now.
    pub fn arrow(&mut self, from: (NodeId, Time), to: (NodeId, Time), text: &str, hue: Hue) {
        let chip = Chip::new(text, hue, Fill::Solid);
        self.timeline.arrow((from.0.into(), from.1), (to.0.into(), to.1), chip);
    }

    /// The first client that believes it holds the lock, although this one has it.
    pub fn zombie(&self, owner: Option<NodeId>) -> Option<NodeId> {
        self.holders.iter().copied().find(|it| Some(*it) != owner)
    }

    /// The lanes of these nodes, on an axis of this length.
    pub fn show<P: Pattern>(
        &self,
        cluster: &Cluster<P>,
        nodes: impl Iterator<Item = NodeId>,
        span: Duration,
    ) -> Content {
        self.timeline.show(collect(nodes.map(|id| Lane::new(id, cluster.name(id)))), span)
    }
}

/// Why a client does not talk to a server, as the end of a sentence about the client.
pub fn silence<P: Pattern>(cluster: &Cluster<P>, client: NodeId, server: NodeId) -> Option<String> {
    let is_cut = cluster.is_cut(client, server) || cluster.is_cut(server, client);
    let cut = || is_cut.then(|| format!("is cut off from {}", cluster.name(server)));
    super::steps::stopped(cluster, client).map(String::from).or_else(cut)
}

/// What the only server of a lock cannot do, if it is down or paused.
pub fn outage<P: Pattern>(cluster: &Cluster<P>, server: NodeId) -> Option<String> {
    let state = silence(cluster, server, server)?;
    Some(format!("{} {state}, so nothing is granted, renewed or released", cluster.name(server)))
}

/// The title of a panel, and how many of the first `servers` nodes are up unless all are.
pub fn title<P: Pattern>(cluster: &Cluster<P>, servers: u16, title: &str) -> String {
    match (0..servers).filter(|id| cluster.node(NodeId(*id)).is_some()).count() {
        up if up < servers.into() => format!("{title} ({up} of {servers} servers up)|{title}"),
        _ => title.into(),
    }
}

/// What faults mean for a service on the first `servers` nodes, and for the `owner` of its lock, who has to renew
/// a `session`.
pub fn quorum_trouble<P: Pattern>(
    cluster: &Cluster<P>,
    servers: u16,
    owner: Option<NodeId>,
    session: &str,
) -> Option<String> {
    let all = || (0..servers).map(NodeId);
    let reached = |from| all().filter(|id| silence(cluster, *id, from).is_none()).count();
    let quorate = || {
        all().filter(|id| cluster.node(*id).is_some() && reached(*id) >= majority(servers).into())
    };
    if quorate().next().is_none() {
        return Some(format!(
            "The servers have no majority, so no {session} is renewed and nobody can take over"
        ));
    }
    if let Some((id, why)) = owner.and_then(|id| Some((id, silence(cluster, id, id)?))) {
        let name = cluster.name(id);
        return Some(format!("{name} {why}, and nobody can take over until its {session} expires"));
    }
    let clients =
        cluster.ids().skip(servers.into()).filter(|id| silence(cluster, *id, *id).is_none());
    let is_cut = |client: &NodeId| quorate().all(|id| silence(cluster, *client, id).is_some());
    let cut = owner.into_iter().chain(clients).find(is_cut)?;
    let result = match owner {
        Some(owner) if owner == cut => format!("its {session} will expire"),
        Some(_) | None => "it cannot become the leader".into(),
    };
    Some(format!("{} is cut off from the majority of the servers, so {result}", cluster.name(cut)))
}

/// Who holds a lock that expires, as a sentence. `owner` has it according to its server.
pub fn sentence<P: Pattern>(
    tenures: &Tenures,
    cluster: &Cluster<P>,
    (server, owner): (NodeId, Option<NodeId>),
    what: &str,
) -> String {
    let name = |id| cluster.name(id);
    // Clients come after servers and storages.
    let others = || cluster.ids().rev().filter(|it| cluster.node(*it).is_some());
    match (tenures.zombie(owner), owner, outage(cluster, server)) {
        (.., Some(outage)) if tenures.holders.len() < 2 => outage,
        (Some(zombie), Some(owner), _) => {
            format!(
                "{} still believes it holds the {what}, but {} has it now",
                name(zombie),
                name(owner)
            )
        }
        (Some(zombie), None, _) => {
            let why =
                silence(cluster, zombie, server).map_or(String::new(), |it| format!(" {it}, and"));
            format!("{}{why} still believes it holds the {what} that it has lost", name(zombie))
        }
        (None, Some(owner), _) => {
            let cut = others().find(|it| cluster.is_cut(*it, server));
            match (silence(cluster, owner, server), cut) {
                (Some(why), _) => {
                    format!(
                        "{} {why}, and the others must wait until its {what} expires",
                        name(owner)
                    )
                }
                _ if tenures.holders.is_empty() => format!(
                    "{} is not using the {what}, but {} keeps the others waiting until it ends",
                    name(owner),
                    name(server)
                ),
                (None, Some(cut)) => {
                    format!(
                        "{} holds the {what}; {} cannot reach {}",
                        name(owner),
                        name(cut),
                        name(server)
                    )
                }
                (None, None) => format!("{} holds the {what}", name(owner)),
            }
        }
        (None, None, _) => match others().find(|it| cluster.is_cut(*it, server)) {
            Some(cut) => {
                format!("The {what} is free, but {} cannot reach {}", name(cut), name(server))
            }
            None => format!("The {what} is free"),
        },
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use pattern::figure::timeline::Shape;

    const TERMS: Terms = Terms { grant: "lease", holders: "holders", first_client: 1 };

    #[test]
    fn the_overlap_of_two_holders_is_a_violation() {
        let mut tenures = Tenures::default();
        for (client, at, holds) in [(1, 1, true), (2, 3, true), (1, 5, false)] {
            tenures.believe(TERMS, (NodeId(client), Time(at)), holds.then(String::new), None);
        }
        let band = tenures.timeline.ended.iter().find(|it| it.shape == Shape::Band).unwrap();
        assert_eq!((band.from, band.to, band.chip.hue), (Time(3), Time(5), Hue::Violation));
        assert_eq!(
            (tenures.zombie(Some(NodeId(2))), tenures.zombie(None)),
            (None, Some(NodeId(2)))
        );
    }

    #[test]
    fn a_renewal_ends_no_grant() {
        let mut tenures = Tenures::default();
        let mut grant = |at, holder: Option<u16>| {
            let holder = holder.map(|it| (NodeId(it), ""));
            tenures.grant(TERMS, (NodeId(0), Time(at)), holder, Some(Time(at + 5)))
        };
        assert_eq!([grant(1, Some(1)), grant(2, Some(1))], [None, None]);
        assert_eq!(grant(3, None), Some(NodeId(1)));
    }
}
