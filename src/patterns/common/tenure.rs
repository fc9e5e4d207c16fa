//! For figures of locks and elections: the leases that servers grant and the times during which clients believe
//! they hold them, on one time axis.
//!
//! Each node has a lane, and a bar has the colour of the client that holds the lock. A band across all lanes marks
//! where two clients believe they hold it. The free functions write titles and captions.

use super::steps::stopped;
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
    /// Records to whom a server has granted the lock, by id and name, and when the grant is due to end. If this ends
    /// another client's grant, returns that client.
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

        let holder = holder.map(|(id, _)| id);
        let before = match holder {
            Some(id) => self.grants.insert(server, id),
            None => self.grants.remove(&server),
        };
        if before == holder { None } else { before }
    }

    /// Records that a client believes it holds the lock until `due`. `text` labels its bar, and `None` ends the belief.
    pub fn believe(
        &mut self,
        terms: Terms,
        (client, now): (NodeId, Time),
        text: Option<String>,
        due: Option<Time>,
    ) {
        if text.is_none() {
            self.holders.retain(|holder| *holder != client);
        } else if !self.holders.contains(&client) {
            self.holders.push(client);
        }
        self.timeline.hold(client.into(), now, text.map(|text| terms.chip(client, text)), due);

        let overlap = match self.holders.len() {
            0 | 1 => None,
            2 => Some(format!("two {}", terms.holders)),
            many => Some(format!("{many} {}", terms.holders)),
        };
        self.timeline.band(now, overlap.as_deref().map(|text| (text, Hue::Violation)));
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

    /// The first client that believes it holds the lock, although it is not the lock's `owner`.
    pub fn zombie(&self, owner: Option<NodeId>) -> Option<NodeId> {
        self.holders.iter().copied().find(|holder| Some(*holder) != owner)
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

/// Why a client does not talk to a server, as the end of a sentence about the client: `is paused`.
pub fn silence<P: Pattern>(cluster: &Cluster<P>, client: NodeId, server: NodeId) -> Option<String> {
    let is_cut = cluster.is_cut(client, server) || cluster.is_cut(server, client);
    let cut = || is_cut.then(|| format!("is cut off from {}", cluster.name(server)));
    stopped(cluster, client).map(String::from).or_else(cut)
}

/// The title of a panel, and how many of the first `servers` nodes are up unless all are.
pub fn title<P: Pattern>(cluster: &Cluster<P>, servers: u16, title: &str) -> String {
    match (0..servers).filter(|id| cluster.node(NodeId(*id)).is_some()).count() {
        up if up < servers.into() => format!("{title} ({up} of {servers} servers up)|{title}"),
        _ => title.into(),
    }
}

/// Who holds a lock that expires, as a sentence. `owner` has it according to its server, and `what` names it.
pub fn sentence<P: Pattern>(
    tenures: &Tenures,
    cluster: &Cluster<P>,
    (server, owner): (NodeId, Option<NodeId>),
    what: &str,
) -> String {
    let server_name = cluster.name(server);
    // Two holders are a violation, which matters more than an outage.
    if tenures.holders.len() < 2
        && let Some(state) = stopped(cluster, server)
    {
        return format!("{server_name} {state}, so nothing is granted, renewed or released");
    }
    if let Some(zombie) = tenures.zombie(owner) {
        let name = cluster.name(zombie);
        let belief = format!("still believes it holds the {what}");
        return match (owner, silence(cluster, zombie, server)) {
            (Some(owner), _) => format!("{name} {belief}, but {} has it now", cluster.name(owner)),
            (None, Some(why)) => format!("{name} {why}, and {belief} that it has lost"),
            (None, None) => format!("{name} {belief} that it has lost"),
        };
    }

    // The search runs backwards to find a client first: clients come after servers and storages.
    let cut = cluster.ids().rfind(|id| cluster.node(*id).is_some() && cluster.is_cut(*id, server));
    let Some(owner) = owner else {
        return match cut {
            Some(cut) => {
                format!("The {what} is free, but {} cannot reach {server_name}", cluster.name(cut))
            }
            None => format!("The {what} is free"),
        };
    };

    let name = cluster.name(owner);
    if let Some(why) = silence(cluster, owner, server) {
        format!("{name} {why}, and the others must wait until its {what} expires")
    } else if tenures.holders.is_empty() {
        format!(
            "{name} is not using the {what}, but {server_name} keeps the others waiting until it ends"
        )
    } else if let Some(cut) = cut {
        format!("{name} holds the {what}; {} cannot reach {server_name}", cluster.name(cut))
    } else {
        format!("{name} holds the {what}")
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
        let band =
            tenures.timeline.ended.iter().find(|period| period.shape == Shape::Band).unwrap();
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
            let holder = holder.map(|id| (NodeId(id), ""));
            tenures.grant(TERMS, (NodeId(0), Time(at)), holder, Some(Time(at + 5)))
        };
        assert_eq!([grant(1, Some(1)), grant(2, Some(1))], [None, None]);
        assert_eq!(grant(3, None), Some(NodeId(1)));
    }
}
