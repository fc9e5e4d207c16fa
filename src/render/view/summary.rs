//! Describes a moment in sentences: states, partitions, messages and properties. Screen readers
//! read them, and the page announces changes while a run plays.

use super::cluster::state;
use super::text;
use super::timeline::{Moment, MomentKind};
use kernel::host::Status;
use kernel::ids::{Names, NodeId};
use kernel::prose;
use kernel::time::Time;
use pattern::declare::Info;
use run::assessment::{Assessment, PropertyResult};
use run::frame::{Frame, NodeFrame};

/// The maximum number of nodes that are named individually.
const NAMED: usize = 9;
/// The maximum number of cuts that are named individually.
const CUTS: usize = 4;
/// The maximum number of groups of a partition that are described.
const GROUPS: usize = 9;

/// Describes a moment, with the most important sentence first.
pub fn describe(
    info: &Info,
    names: &Names,
    (frame, assessments): (&Frame, &[Assessment]),
    now: Time,
) -> Vec<String> {
    let mut text = vec![format!("{} at {}.", info.name, text::clock(now))];
    text.extend(network(names, frame));
    for (role, kind) in info.roles.iter().enumerate() {
        let members = frame.nodes.iter().filter(|it| usize::from(it.role) == role);
        let members: Vec<&NodeFrame> = members.collect();
        let states = state::all(kind).zip(0..).filter_map(|((name, _), index)| {
            let is = |node: &&&NodeFrame| {
                state::index(kind, node) == index && node.status != Status::Down
            };
            let those: Vec<NodeId> = members.iter().filter(is).map(|node| node.id).collect();
            (!those.is_empty()).then(|| format!("{name}: {}", list(names, &those, kind.name)))
        });
        let states: Vec<String> = states.collect();
        if !states.is_empty() {
            text.push(format!("{}.", states.join("; ")));
        }
    }
    text.extend(impaired_nodes(info, names, frame));
    text.push(flights(info, frame));
    text.extend(properties(assessments, names));
    text
}

/// Whether an interesting moment is announced. State changes of clients are not, because they are
/// too frequent.
pub fn is_announced(moment: &Moment, frame: &Frame) -> bool {
    let role = frame.nodes.get(moment.node.index()).map_or(0, |node| node.role);
    role == 0 || !matches!(moment.kind, MomentKind::Moved(..))
}

/// Describes partitions and cuts.
fn network(names: &Names, frame: &Frame) -> Vec<String> {
    let mut text = Vec::new();
    if !frame.partition.is_empty() {
        let mut groups: Vec<String> =
            frame.partition.iter().take(GROUPS).map(|group| list(names, group, "node")).collect();
        if frame.partition.len() > GROUPS {
            groups.push(format!("{} more groups", frame.partition.len() - GROUPS));
        }
        let since = text::clock(frame.partitioned_at);
        text.push(format!("Partitioned since {since}: {}.", groups.join(", from ")));
    }
    let cuts = frame.cuts.iter().map(|(from, to, _)| (*from, *to)).collect();
    for (what, links) in [("Healed since then", frame.healed.clone()), ("Cut", cuts)] {
        let told = links.iter().take(CUTS);
        let told = told.map(|(from, to)| format!("{} to {}", names.of(*from), names.of(*to)));
        let told: Vec<String> = told.collect();
        let more = match links.len().saturating_sub(CUTS) {
            0 => String::new(),
            more => format!(" and {more} more"),
        };
        if !told.is_empty() {
            text.push(format!("{what}: {}{more}.", told.join(", ")));
        }
    }
    if !frame.clogged.is_empty() {
        text.push(format!("Messages are held for: {}.", list(names, &frame.clogged, "node")));
    }
    if text.is_empty() {
        text.push("All nodes can reach each other.".into());
    }
    text
}

/// Describes nodes that are down or impaired.
fn impaired_nodes(info: &Info, names: &Names, frame: &Frame) -> Vec<String> {
    let who = |is: &dyn Fn(&NodeFrame) -> bool| -> Vec<NodeId> {
        frame.nodes.iter().filter(|it| is(it)).map(|it| it.id).collect()
    };
    let role = |those: &[NodeId]| {
        let node = those.first().and_then(|id| frame.nodes.get(id.index()));
        node.and_then(|it| info.roles.get(usize::from(it.role))).map_or("node", |it| it.name)
    };
    let impaired_nodes = [
        ("Down", who(&|it| it.status == Status::Down)),
        ("Paused", who(&|it| it.status == Status::Paused)),
        ("Slow", who(&|it| it.slow.0 > 0)),
        ("Clock skew", who(&|it| it.clock.is_some())),
    ];
    let impaired_nodes = impaired_nodes.into_iter().filter(|(_, those)| !those.is_empty());
    impaired_nodes
        .map(|(what, those)| format!("{what}: {}.", list(names, &those, role(&those))))
        .collect()
}

/// Describes the messages in flight.
fn flights(info: &Info, frame: &Frame) -> String {
    let mut counts = vec![0_usize; info.messages.len()];
    for flight in &frame.flights {
        if let Some(count) = counts.get_mut(usize::from(flight.kind)) {
            *count += 1;
        }
    }
    let kinds = info.messages.iter().zip(&counts).filter(|(_, count)| **count > 0);
    let kinds: Vec<String> = kinds.map(|(kind, count)| format!("{count} {}", kind.name)).collect();
    let doomed = frame.flights.iter().filter(|it| it.doom.is_some()).count();
    let lost = if doomed > 0 { format!("; {doomed} of them will be lost") } else { String::new() };
    match kinds.len() {
        0 => "No messages are in flight.".into(),
        _ => format!("In flight: {}{lost}.", kinds.join(", ")),
    }
}

/// Describes the properties that do not hold, with reasons.
fn properties(assessments: &[Assessment], names: &Names) -> Vec<String> {
    let mut text = Vec::new();
    for it in assessments {
        let what = match it.result {
            PropertyResult::Holds | PropertyResult::NotApplicable => continue,
            PropertyResult::Limitation if it.property.over => "Known limitation, now over,".into(),
            _ => text::capital(run::assessment::label(it)),
        };
        let preposition = if it.is_stuck() { "since" } else { "at" };
        let when = it.broken_at().map(|at| format!(" {preposition} {}", text::clock(at)));
        let reason = it.violation.as_ref().map(|it| &it.message).or(it.reason.as_ref());
        let reason = reason.map_or("", |reason| reason.trim_end_matches('.'));
        let (when, reason) = (when.unwrap_or_default(), prose::sentence_case(reason, names));
        text.push(format!("{what}{when}: {}. {reason}.", it.property.name));
    }
    text
}

/// Lists nodes by name, or gives their number if there are many.
fn list(names: &Names, nodes: &[NodeId], kind: &str) -> String {
    if nodes.len() > NAMED {
        return prose::count(nodes.len(), kind);
    }
    let names: Vec<&str> = nodes.iter().map(|id| names.of(*id)).collect();
    prose::list(&names)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::test_cluster::run_to;

    fn at(text: &str, ms: u64) -> Vec<String> {
        let sim = run_to(text, Time(ms * 1_000));
        describe(sim.info(), sim.names(), (&sim.frame(), &sim.assess()), sim.now())
    }

    const SPLIT: &str = "faultline 1\npattern raft clients=0 election_timeout=5..6s\nseed 7\n\
                         without majority\nat 0.05s partition n0 n1 | n2 n3 n4\n\
                         at 0.1s input n0 timeout\nat 0.1s input n2 timeout\n\
                         at 0.4s input n0 put x=1\nat 0.5s input n2 put x=2\n\
                         at 0.9s crash n4\nat 1s pause n3\nuntil 2s\n";

    #[test]
    fn a_split_brain_is_described() {
        let text = SPLIT.replace("seed 7\nwithout majority", "without majority\nseed 7");
        let text = at(&text, 1_500);
        let all = text.join("\n");
        assert_eq!(text[0], "Raft at 1.500 s.");
        assert_eq!(text[1], "Partitioned since 0.050 s: n0 and n1, from n2, n3 and n4.");
        assert!(all.contains("Leader: n0 and n2"), "{all}");
        assert!(all.contains("Down: n4.") && all.contains("Paused: n3."), "{all}");
        assert!(all.contains("Violated at 0."), "{all}");
    }

    #[test]
    fn a_quiet_cluster_needs_few_sentences() {
        let text = at("faultline 1\npattern raft clients=0\nseed k3f9\nuntil 3s\n", 0);
        let all = text.join("\n");
        assert!(all.contains("All nodes can reach each other."), "{all}");
        assert!(all.contains("Follower: n0, n1, n2, n3 and n4."), "{all}");
        assert!(all.contains("No messages are in flight."), "{all}");
        assert!(all.contains("Pending: A leader is elected. There is no candidate"), "{all}");
    }

    #[test]
    fn members_of_a_node_group_are_counted() {
        let text = "faultline 1\npattern retry clients=200\nseed 1\nuntil 1s\n";
        let all = at(text, 0).join("\n");
        assert!(all.contains(": 200 clients"), "{all}");
    }
}
