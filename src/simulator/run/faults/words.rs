//! Puts episodes into words, in the present or the past tense. A clause stays short however many nodes it is about.

use kernel::action::{Action, LinkChange, Timed};
use kernel::dist::Latency;
use kernel::ids::{Names, NodeId};
use kernel::order::by_key;
use kernel::prose::{agree, count, exact_duration, list};
use kernel::time::Time;
use pattern::sides::Sides;

use super::{Episode, Kind, Target};

/// More nodes than this are counted instead of named.
const NAMED_MAX: usize = 3;

#[derive(Clone, Copy)]
pub(crate) enum Tense {
    Present,
    Past,
}

pub(crate) struct Words<'a> {
    pub(crate) names: &'a Names,
    pub(crate) sides: &'a Sides,
    pub(crate) actions: &'a [Timed],
    pub(crate) tense: Tense,
}

/// Groups episodes that have the same words, if `belong_together` agrees.
pub(crate) fn grouped(
    episodes: impl Iterator<Item = Episode>,
    belong_together: fn(&Episode, &Episode) -> bool,
) -> Vec<Vec<Episode>> {
    let are_alike = |a: &Episode, b: &Episode| match a.kind {
        Kind::Momentary | Kind::Partition { .. } => a.kind == b.kind && a.action == b.action,
        kind => kind == b.kind || kind.is_of_clock() && b.kind.is_of_clock(),
    };

    let mut groups: Vec<Vec<Episode>> = Vec::new();
    for episode in episodes {
        let fits = |first: &Episode| are_alike(first, &episode) && belong_together(first, &episode);
        match groups.iter_mut().rfind(|group| fits(&group[0])) {
            Some(group) => group.push(episode),
            None => groups.push(vec![episode]),
        }
    }
    groups
}

/// `150 ms`, `10 ms to 20 ms` or `about 50 ms`.
pub fn latency_in_words(latency: Latency) -> String {
    match latency {
        Latency::Fixed(length) => exact_duration(length),
        Latency::Uniform(low, high) => {
            format!("{} to {}", exact_duration(low), exact_duration(high))
        }
        Latency::LongTail(median) => format!("about {}", exact_duration(median)),
    }
}

impl Words<'_> {
    /// One group of [`grouped`] as a clause: `n0 and n1 are down`.
    pub(crate) fn clause(&self, group: &[Episode]) -> String {
        let action = &self.actions[group[0].action].action;
        let (who, number) = self.subject(group);
        let is = self.be(number);
        let verb = |singular, plural, past| match self.tense {
            Tense::Present => agree(number, singular, plural),
            Tense::Past => past,
        };

        match group[0].kind {
            Kind::Down => format!("{who} {is} down"),
            Kind::Paused => format!("{who} {is} paused"),
            Kind::Slow => format!("{who} {is} slow"),
            Kind::Condition(condition) => format!("{who} {is} {condition}"),
            Kind::ClockOffset | Kind::ClockDrift => {
                format!("the {} of {who} {is} wrong", agree(number, "clock", "clocks"))
            }
            Kind::Clogged => format!("the messages of {who} {} held", self.be(2)),
            Kind::Swizzled => format!("the messages of {who} {} held at random", self.be(2)),
            Kind::Partition { is_partial } => self.partition(action, group[0].from, is_partial),
            Kind::Cut => format!("{who} {is} cut"),
            Kind::Loss => format!("{who} {} messages", verb("loses", "lose", "lost")),
            Kind::Duplication => {
                format!("{who} {} messages", verb("duplicates", "duplicate", "duplicated"))
            }
            Kind::Latency => {
                let latency = match action {
                    Action::Shape(_, LinkChange { latency: Some(latency), .. })
                        if group.iter().all(|episode| episode.action == group[0].action) =>
                    {
                        format!("a latency of {}", latency_in_words(*latency))
                    }
                    _ => "a different latency".into(),
                };
                format!("{who} {} {latency}", verb("has", "have", "had"))
            }
            Kind::Reordering => {
                format!("{who} {} messages", verb("reorders", "reorder", "reordered"))
            }
            // These are over as soon as they happen, so they have no present tense.
            Kind::Momentary => match action {
                Action::Wipe(_) => {
                    format!("the {} of {who} {is} lost", agree(number, "disk", "disks"))
                }
                Action::Fire(_, timer) => format!("the timer “{timer}” of {who} expired early"),
                Action::Input(_, text) => format!("{who} was told to {text}"),
                Action::Drop(_) => format!("{who} was dropped"),
                Action::Delay(..) => format!("{who} was delayed"),
                Action::Duplicate(_) => format!("{who} was duplicated"),
                _ => format!("{who} arrived early"),
            },
        }
    }

    /// The nodes, the links or the message of a group, and how many they are.
    fn subject(&self, group: &[Episode]) -> (String, usize) {
        // The two directions of a link count once, as do two faults of one node.
        let ends = |episode: &Episode| match episode.target {
            Target::Node(node) => Some((node, node)),
            Target::Link(from, to) => Some((from.min(to), from.max(to))),
            Target::Network => None,
        };
        let mut distinct: Vec<(NodeId, NodeId)> = group.iter().filter_map(ends).collect();
        by_key(&mut distinct, |(low, high)| (u64::from(low.0) << 16) + u64::from(high.0));
        distinct.dedup();

        let first = group[0];
        let text = match first.target {
            Target::Link(..) if distinct.len() > 1 => {
                self.fan_out(group, &distinct).unwrap_or_else(|| count(distinct.len(), "link"))
            }
            Target::Link(from, to) => {
                let (from, to) = (self.names.of(from), self.names.of(to));
                if first.kind == Kind::Momentary {
                    format!("a message from {from} to {to}")
                } else if group.iter().all(|episode| episode.target == first.target) {
                    format!("the link from {from} to {to}")
                } else {
                    format!("the link between {from} and {to}")
                }
            }
            Target::Node(_) | Target::Network => {
                self.nodes(&distinct.iter().map(|(node, _)| *node).collect::<Vec<_>>())
            }
        };
        (text, distinct.len())
    }

    /// `the links from n0 to n1 and n2`, if a few links are all struck on their way from one node.
    fn fan_out(&self, group: &[Episode], links: &[(NodeId, NodeId)]) -> Option<String> {
        let peer = |hub: NodeId, &(low, high): &(NodeId, NodeId)| {
            let peer = if low == hub { high } else { low };
            let is_struck = group.iter().any(|episode| episode.target == Target::Link(hub, peer));
            (is_struck && [low, high].contains(&hub)).then_some(peer)
        };
        let (low, high) = *links.first().filter(|_| links.len() <= NAMED_MAX)?;
        [low, high].into_iter().find_map(|hub| {
            let peers: Option<Vec<NodeId>> = links.iter().map(|link| peer(hub, link)).collect();
            Some(format!("the links from {} to {}", self.names.of(hub), self.nodes(&peers?)))
        })
    }

    fn partition(&self, action: &Action, at: Time, is_partial: bool) -> String {
        let sides = if let Action::Partition(sides) = action { &sides[..] } else { &[] };
        let partly = if is_partial { "partly " } else { "" };
        if sides.len() != 2 && !self.sides.is_clear(at, sides) {
            let groups = count(sides.len(), "group");
            return format!("the network {} {partly}split into {groups}", self.be(1));
        }

        let cut_off = self.cut_off(&self.sides.cut_off(at, sides), is_partial);
        // A node on no side reaches all of them.
        if action.named() < self.names.0.len() {
            format!("{cut_off} from {}", self.side(&sides[self.sides.main(at, sides)]).0)
        } else {
            cut_off
        }
    }

    pub(crate) fn cut_off(&self, nodes: &[NodeId], is_partial: bool) -> String {
        let (who, number) = self.side(nodes);
        format!("{who} {} {}cut off", self.be(number), if is_partial { "partly " } else { "" })
    }

    /// The names of the nodes or groups on a side, and how many they are.
    fn side(&self, nodes: &[NodeId]) -> (String, usize) {
        let terms = self.sides.terms(nodes, self.names);
        let text = if terms.len() > NAMED_MAX { count(nodes.len(), "node") } else { list(&terms) };
        (text, terms.len())
    }

    fn nodes(&self, nodes: &[NodeId]) -> String {
        if nodes.len() > NAMED_MAX {
            return count(nodes.len(), "node");
        }
        list(&nodes.iter().map(|node| self.names.of(*node)).collect::<Vec<_>>())
    }

    fn be(&self, number: usize) -> &'static str {
        match self.tense {
            Tense::Present => agree(number, "is", "are"),
            Tense::Past => agree(number, "was", "were"),
        }
    }
}
