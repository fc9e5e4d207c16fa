//! Faults that are never repaired. They affect a minority of each role, so a protocol that needs
//! only a majority must still make progress.

use super::schedule::{Targets, pick};
use kernel::action::{Action, Link};
use kernel::ids::NodeId;
use kernel::rng::Rng;
use pattern::fault::Fault;

/// The maximum number of affected nodes in a role, and of cut links for each of them.
const VICTIMS: usize = 3;
const LINKS: usize = 24;

/// A lasting fault of one node.
#[derive(Clone, Copy)]
enum Impairment {
    Crashed,
    Paused,
    /// It receives nothing, and still sends.
    Deaf,
    /// It receives, and sends nothing.
    Mute,
    Isolated,
    /// It is connected with a single node of its role.
    Dangling,
}

impl Impairment {
    const ALL: [Impairment; 6] = [
        Impairment::Crashed,
        Impairment::Paused,
        Impairment::Deaf,
        Impairment::Mute,
        Impairment::Isolated,
        Impairment::Dangling,
    ];

    fn is_among(self, faults: &[Fault]) -> bool {
        faults.contains(&match self {
            Impairment::Crashed => Fault::Crash,
            Impairment::Paused => Fault::Pause,
            _ => Fault::Cut,
        })
    }
}

/// Draws lasting faults for a healthy cluster. `roles` has the role of each node.
pub(crate) fn lasting_faults(rng: &mut Rng, targets: &Targets, roles: &[u8]) -> Vec<Action> {
    let kinds = Impairment::ALL.into_iter().filter(|it| it.is_among(&targets.faults));
    let kinds: Vec<Impairment> = kinds.collect();
    let mut faults = Vec::new();
    for peers in targets.failing.chunk_by(|a, b| roles[a.index()] == roles[b.index()]) {
        let minority = ((peers.len() - 1) / 2).min(VICTIMS);
        let mut spared = peers.to_vec();
        // A role may get no victim, so that faults in the other roles also occur alone.
        for _ in 0..rng.below(2 * minority as u64 + 1).div_ceil(2) {
            let victim = spared.remove(rng.below(spared.len() as u64) as usize);
            let kind = pick(rng, &kinds).copied();
            faults.extend(kind.and_then(|kind| impair(rng, targets, (victim, &spared), kind)));
        }
    }
    faults
}

/// The action that impairs a node with these peers.
fn impair(
    rng: &mut Rng,
    targets: &Targets,
    (victim, peers): (NodeId, &[NodeId]),
    kind: Impairment,
) -> Option<Action> {
    // A server that its clients still reach can do the most harm.
    let everybody = rng.below(2) == 1;
    let others = if everybody { &targets.all } else { peers };
    let adjacent = |it: &&NodeId| **it != victim && targets.adjacency.adjacent(victim, **it);
    let mut others: Vec<NodeId> = others.iter().filter(adjacent).take(LINKS).copied().collect();
    let link: fn(NodeId, NodeId) -> Link = match kind {
        Impairment::Crashed => return Some(Action::Crash(vec![victim])),
        Impairment::Paused => return Some(Action::Pause(vec![victim])),
        Impairment::Deaf => |to, from| Link { from, to, both: false },
        Impairment::Mute => |from, to| Link { from, to, both: false },
        Impairment::Isolated | Impairment::Dangling => |from, to| Link { from, to, both: true },
    };
    if let Impairment::Dangling = kind {
        let bridge = *pick(rng, peers)?;
        others.retain(|it| *it != bridge);
    }
    let links: Vec<Link> = others.into_iter().map(|other| link(victim, other)).collect();
    (!links.is_empty()).then_some(Action::Cut(links))
}
