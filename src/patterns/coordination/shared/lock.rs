//! Parts of the lock and election patterns, in this order: the id of an attempt to get a lock, a storage that checks
//! fencing tokens, a count of lost writes, checks of mutual exclusion, and tests of whether the clients can reach their
//! lock server.

use common::allowance::is_stopped;
use common::queue::Queue;
use common::quorum::majority;
use common::steps::stopped;
use common::tenure::silence;
use kernel::ids::{NodeId, RecordId};
use kernel::vec_map::VecMap;
use kernel::verdicts::Verdict;
use pattern::Pattern;
use pattern::clients::{Journal, Rule, Sighting, Testimony};
use pattern::declare::Cluster;
use pattern::ledger;

/// An attempt of a client to get a lock. No two are equal, so that late answers are recognised, and a
/// client releases no lock but its own.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Attempt {
    /// The client.
    pub client: NodeId,
    /// The number of the client's attempt, from 1.
    pub number: u32,
}

impl Attempt {
    /// The attempt as text: `c0#3`.
    pub fn text(self, pattern: &impl Pattern) -> String {
        format!("{}#{}", pattern.name(self.client), self.number)
    }
}

/// The fencing token: a number that comes with each grant of a lock and only grows.
pub type Fence = u32;

/// The state of a storage that checks fencing tokens. `W` is a write.
#[derive(Clone, Debug, Hash)]
pub struct Fenced<W> {
    /// The newest token that it has seen.
    pub newest: Fence,
    /// How many writes it has accepted.
    pub count: u32,
    /// The latest of these with their tokens, the newest last.
    pub latest: Queue<(Fence, W)>,
}

impl<W> Default for Fenced<W> {
    fn default() -> Fenced<W> {
        Fenced { newest: 0, count: 0, latest: Queue::default() }
    }
}

impl<W> Fenced<W> {
    /// How many writes it remembers.
    const SHOWN: usize = 4;

    /// Notes the token of a request, and returns whether to accept the request. If `checks` is on, a token is rejected
    /// once a newer one has been seen.
    pub fn admit(&mut self, token: Fence, checks: bool) -> bool {
        let stale = checks && token < self.newest;
        self.newest = self.newest.max(token);
        !stale
    }

    /// Stores a write that was accepted.
    pub fn store(&mut self, token: Fence, write: W) {
        self.count += 1;
        self.latest.push((token, write));
        if self.latest.len() > Self::SHOWN {
            self.latest.pop();
        }
    }
}

/// Counts the successful requests beyond `kept`, the most that the store can have, as lost. That can prove a loss, but
/// not rule one out. So a count of 0 is only reported if the safeguards protect the data, and no disk was wiped.
pub(crate) fn testify_losses(
    noun: &'static str,
    kept: u32,
    is_protected: bool,
    journal: &Journal,
    testimony: &mut Testimony,
) {
    let is_proven = ledger::of(testimony).outcomes().succeeded > kept.into();
    let is_wiped = || journal.entries().iter().any(|it| matches!(it.sighting, Sighting::Wiped));
    if is_proven || is_protected && !is_wiped() {
        testimony.count(noun, Rule::LostIncrements(kept), &[]);
    }
}

/// Checks mutual exclusion after an event at node `id`: it fails if `does` is true of that node and of another.
/// `what` ends the message "a and b both …", such as `believe they hold the lock`.
pub fn one_at_most<P: Pattern>(
    cluster: &Cluster<P>,
    id: NodeId,
    does: impl Fn(NodeId) -> bool,
    what: &str,
) -> Verdict {
    cluster.violation_if(cluster.another(id, does), |other| {
        format!("{} and {} both {what}", cluster.name(id), cluster.name(other))
    })
}

/// For checks: the nodes that believe they hold a lock or lead, each with the event in which it began to.
#[derive(Clone, Debug, Default, Hash)]
pub struct Holders(VecMap<NodeId, RecordId>);

impl Holders {
    /// Notes whether the node of an event is a holder now. Call it from [`Pattern::observe`].
    pub(crate) fn update<P: Pattern>(&mut self, cluster: &Cluster<P>, id: NodeId, holds: bool) {
        if holds {
            self.0.get_or_insert_with(id, || cluster.record);
        } else {
            self.0.remove(&id);
        }
    }

    pub(crate) fn contains(&self, id: NodeId) -> bool {
        self.0.get(&id).is_some()
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Checks that the node of an event is not a holder beside another. `what` says what both do: `believe
    /// they hold the lock`.
    pub(crate) fn at_most_one<P: Pattern>(
        &self,
        cluster: &Cluster<P>,
        id: NodeId,
        what: &str,
    ) -> Verdict {
        self.at_most_one_of(cluster, id, &|_| true, what)
    }

    /// Like [`Self::at_most_one`], but ignores the holders for which `counts` is false.
    pub(crate) fn at_most_one_of<P: Pattern>(
        &self,
        cluster: &Cluster<P>,
        id: NodeId,
        counts: &dyn Fn(NodeId) -> bool,
        what: &str,
    ) -> Verdict {
        match self.0.iter().find(|(other, _)| *other != id && counts(*other)) {
            Some((other, since)) if self.contains(id) && counts(id) => {
                let (name, other) = (cluster.name(id), cluster.name(*other));
                cluster.violation_since(format!("{name} and {other} both {what}"), Some(*since))
            }
            _ => Ok(()),
        }
    }
}

/// Whether nothing that one node sends can reach another, because it is down, paused or cut off.
pub(crate) fn is_silent<P: Pattern>(cluster: &Cluster<P>, from: NodeId, to: NodeId) -> bool {
    is_stopped(cluster, from) || cluster.is_cut(from, to)
}

/// Whether a lock server is connected with some others of the first `nodes` nodes, and hears nothing from the rest. A
/// client that is heard but hears no response can keep a lock that it does not use.
pub(crate) fn serves_those_it_hears<P: Pattern>(
    cluster: &Cluster<P>,
    server: NodeId,
    nodes: u16,
) -> bool {
    let heard =
        || (0..nodes).map(NodeId).filter(|id| *id != server && !is_silent(cluster, *id, server));
    heard().next().is_some() && heard().all(|client| cluster.are_connected(server, client))
}

/// The caption of a figure if a fault hinders a lock service on the first `servers` nodes, or its clients. `owner` has
/// the lock, and `session` is the pattern's word for what it has to renew.
pub(crate) fn service_trouble<P: Pattern>(
    cluster: &Cluster<P>,
    servers: u16,
    owner: Option<NodeId>,
    session: &str,
) -> Option<String> {
    let server_ids = || (0..servers).map(NodeId);
    let has_quorum = |server: &NodeId| {
        let reached = server_ids().filter(|peer| silence(cluster, *peer, *server).is_none());
        !is_stopped(cluster, *server) && reached.count() >= majority(servers).into()
    };
    let serving: Vec<NodeId> = server_ids().filter(has_quorum).collect();
    let first = cluster.name(NodeId(0));
    if serving.is_empty() {
        let outage = match stopped(cluster, NodeId(0)) {
            Some(state) if servers == 1 => format!("{first} {state}"),
            _ => "The servers have no majority".into(),
        };
        return Some(format!("{outage}, so no {session} is renewed and nobody can take over"));
    }

    if let Some(owner) = owner
        && let Some(why) = stopped(cluster, owner)
    {
        let name = cluster.name(owner);
        return Some(format!("{name} {why}, and nobody can take over until its {session} expires"));
    }

    let clients = cluster.ids().skip(servers.into()).filter(|id| !is_stopped(cluster, *id));
    let is_cut =
        |client: &NodeId| serving.iter().all(|id| silence(cluster, *client, *id).is_some());
    let cut = owner.into_iter().chain(clients).find(is_cut)?;
    let service = if servers == 1 { first } else { "the majority of the servers" };
    let result = if owner == Some(cut) {
        format!("its {session} will expire")
    } else {
        "it cannot become the leader".into()
    };
    Some(format!("{} is cut off from {service}, so {result}", cluster.name(cut)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_storage_refuses_a_token_after_a_newer_one() {
        let mut storage: Fenced<char> = Fenced::default();
        let mut admitted = |token| storage.admit(token, true);
        assert_eq!(
            [1, 1, 3, 2, 3, 1, 4].map(&mut admitted),
            [true, true, true, false, true, false, true]
        );
        assert!(storage.admit(1, false));
        assert!(!storage.admit(3, true));
    }

    #[test]
    fn a_storage_remembers_the_latest_writes_and_counts_all() {
        let mut storage = Fenced::default();
        ('a'..='f').for_each(|write| storage.store(1, write));
        let writes: String = storage.latest.iter().map(|(_, write)| write).collect();
        assert_eq!((storage.count, writes.as_str()), (6, "cdef"));
    }
}
