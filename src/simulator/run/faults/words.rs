//! Puts episodes into words, as a clause or as the label of a chip. Either stays short however many nodes it is about.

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

#[derive(Clone, Copy, PartialEq)]
pub(crate) enum Form {
    /// `the link from n0 to n1 is cut`.
    Present,
    /// `the link from n0 to n1 was cut`.
    Past,
    /// `link from n0 to n1 cut`. It has no verb that would have to agree with a user's name, such as `orders`.
    Label,
}

pub(crate) struct Words<'a> {
    pub(crate) names: &'a Names,
    pub(crate) sides: &'a Sides,
    pub(crate) actions: &'a [Timed],
    pub(crate) form: Form,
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
        let (the, is, are) = (self.the(), self.be(number), self.be(2));
        match group[0].kind {
            Kind::Down => format!("{who}{is} down"),
            Kind::Paused => format!("{who}{is} paused"),
            Kind::Slow => format!("{who}{is} slow"),
            Kind::Condition(condition) => format!("{who}{is} {condition}"),
            Kind::ClockOffset | Kind::ClockDrift => {
                let state = if group[0].kind == Kind::ClockDrift { "drifting" } else { "skewed" };
                format!("{the}{} of {who}{is} {state}", agree(number, "clock", "clocks"))
            }
            Kind::Clogged => format!("{the}messages of {who}{are} held"),
            Kind::Swizzled => format!("{the}messages of {who}{are} held at random"),
            Kind::Partition { is_partial } => self.partition(action, group[0].from, is_partial),
            Kind::Cut => format!("{who}{is} cut"),
            Kind::Loss => format!("{who}{is} losing messages"),
            Kind::Duplication => format!("{who}{is} duplicating messages"),
            Kind::Reordering => format!("{who}{is} reordering messages"),
            Kind::Latency => {
                let latency_of = |episode: &Episode| match self.actions[episode.action].action {
                    Action::Shape(_, LinkChange { latency, .. }) => latency,
                    _ => None,
                };
                let first = latency_of(&group[0]);
                let shared = first.filter(|_| group.iter().all(|other| latency_of(other) == first));
                let latency = shared.map_or("changed".into(), latency_in_words);
                match self.form {
                    Form::Label => format!("{latency} latency on {who}"),
                    Form::Past => format!("the latency of {who} was {latency}"),
                    Form::Present => format!("the latency of {who} is {latency}"),
                }
            }
            // These are over as soon as they happen, so they have no present tense.
            Kind::Momentary => match action {
                Action::Wipe(_) => {
                    format!("{the}{} of {who}{is} lost", agree(number, "disk", "disks"))
                }
                Action::Fire(_, timer) => format!("{the}timer “{timer}” of {who} expired early"),
                Action::Input(_, text) => format!("{who}{is} told to {text}"),
                Action::Drop(_) => format!("{who}{is} dropped"),
                Action::Delay(..) => format!("{who}{is} delayed"),
                Action::Duplicate(_) => format!("{who}{is} duplicated"),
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
                let named = self.between_blocks(group).or_else(|| self.fan_out(group, &distinct));
                named.unwrap_or_else(|| count(distinct.len(), "link"))
            }
            Target::Link(from, to) => {
                let (from, to) = (self.names.of(from), self.names.of(to));
                if first.kind == Kind::Momentary {
                    let a = if self.form == Form::Label { "" } else { "a " };
                    format!("{a}message from {from} to {to}")
                } else if group.iter().all(|episode| episode.target == first.target) {
                    format!("{}link from {from} to {to}", self.the())
                } else {
                    format!("{}link between {from} and {to}", self.the())
                }
            }
            Target::Node(_) | Target::Network => {
                return self.side(&Vec::from_iter(distinct.iter().map(|(node, _)| *node)));
            }
        };
        (text, distinct.len())
    }

    /// `the links from api to db`, if those are all links from one block to another, or both ways.
    fn between_blocks(&self, group: &[Episode]) -> Option<String> {
        let Target::Link(first_from, first_to) = group[0].target else { return None };
        let block = |node: NodeId| {
            let mut blocks = self.sides.groups.iter().filter(|group| group.kind.is_empty());
            blocks
                .rfind(|block| block.nodes.contains(&node))
                .map_or(vec![node], |it| it.nodes.clone())
        };
        let (senders, receivers) = (block(first_from), block(first_to));
        let are_struck = |senders: &[NodeId], receivers: &[NodeId]| {
            let is_struck = |link| group.iter().any(|episode| episode.target == link);
            senders
                .iter()
                .all(|from| receivers.iter().all(|to| is_struck(Target::Link(*from, *to))))
        };
        if !are_struck(&senders, &receivers) {
            return None;
        }

        let (from, to) = (self.side(&senders).0, self.side(&receivers).0);
        let (the, one_way) = (self.the(), senders.len() * receivers.len());
        if group.len() == one_way {
            return Some(format!("{the}links from {from} to {to}"));
        }
        let is_two_way = group.len() == 2 * one_way && are_struck(&receivers, &senders);
        is_two_way.then(|| format!("{the}links between {from} and {to}"))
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
            Some(format!(
                "{}links from {} to {}",
                self.the(),
                self.names.of(hub),
                self.side(&peers?).0
            ))
        })
    }

    fn partition(&self, action: &Action, at: Time, is_partial: bool) -> String {
        let sides = if let Action::Partition(sides) = action { &sides[..] } else { &[] };
        let partly = if is_partial { "partly " } else { "" };
        if sides.len() != 2 && !self.sides.is_clear(at, sides) {
            let groups = count(sides.len(), "group");
            return format!("{}network{} {partly}split into {groups}", self.the(), self.be(1));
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
        format!("{who}{} {}cut off", self.be(number), if is_partial { "partly " } else { "" })
    }

    /// The names of the nodes or groups on a side, and how many they are.
    fn side(&self, nodes: &[NodeId]) -> (String, usize) {
        let terms = self.sides.terms(nodes, self.names);
        let text = if terms.len() > NAMED_MAX { count(nodes.len(), "node") } else { list(&terms) };
        (text, terms.len())
    }

    /// The verb with a space before it, if there is one.
    fn be(&self, number: usize) -> &'static str {
        match self.form {
            Form::Present => agree(number, " is", " are"),
            Form::Past => agree(number, " was", " were"),
            Form::Label => "",
        }
    }

    fn the(&self) -> &'static str {
        if self.form == Form::Label { "" } else { "the " }
    }
}
