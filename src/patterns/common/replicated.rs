//! A replicated log, for services that run on several servers: the shortest Raft.
//!
//! After D. Ongaro, J. Ousterhout: *In Search of an Understandable Consensus Algorithm*, 2014, sections
//! 5.1 to 5.4 and 8. The leader sends its whole log to each follower that lacks something, so nobody has
//! to find out where two logs differ. There are no snapshots and no
//! changes of members: the pattern `raft` has them.
//!
//! PreVote and CheckQuorum (Ongaro's dissertation, 9.6 and 6.2) are always on, as in etcd. With both, a
//! connected majority gets a leader and keeps it, whichever links of the other servers are cut.

use std::hash::Hash;

use super::quorum::{NodeSet, hubs, majority};
use super::shared_log::SharedLog;
use super::voting::{Candidacy, Voter};
use kernel::action::Ppm;
use kernel::ids::NodeId;
use kernel::time::{Duration, Time};
use pattern::declare::Cluster;
use pattern::macros::states;
use pattern::scope::{Network, longer};
use pattern::{Cx, Pattern};

/// The number of an election. Each term has at most one leader.
pub type Term = u32;

/// The shortest and the longest election timeout, in heartbeats.
const ELECTION_TIMEOUT: (u64, u64) = (2, 4);
/// A leader steps down after this many heartbeats in a row to which no majority has responded.
const UNANSWERED_MAX: u8 = 3;

/// How long it may take until a majority has a working leader again: the old one steps down, and several
/// elections in a row end in split votes.
pub fn failover(heartbeat: Duration) -> Duration {
    heartbeat * 20
}

/// What progress assumes of the parameter `key`: that a vote returns before the next election begins.
pub fn can_elect(
    servers: u16,
    key: &str,
    heartbeat: Duration,
    network: Network,
) -> Result<(), String> {
    match servers {
        1 => Ok(()),
        _ => longer(key, heartbeat, "the delay of a message", network.delay())
            .map_err(|short| format!("{short}, so elections time out before the votes return")),
    }
}

/// Why progress is not guaranteed, if one server could serve these clients but no majority is fully connected.
pub fn limitation<P: Pattern>(
    cluster: &Cluster<P>,
    servers: NodeSet,
    clients: &[NodeId],
) -> Option<&'static str> {
    let serves = |hub| clients.iter().all(|client| cluster.are_connected(*client, hub));
    let is_fully_connected = cluster.majority_reaches(&Vec::from_iter(servers.iter()), &[]);
    (!is_fully_connected && hubs(cluster, servers).iter().any(serves)).then_some(
        "progress needs a majority whose servers all reach each other, and one server that reaches a majority is not enough",
    )
}

/// How often in a million heartbeats the leader of a bare majority steps down because messages are lost.
pub fn step_downs(servers: u16, network: Network) -> u64 {
    let one = u64::from(Ppm::ONE.0);
    let loss = u64::from(network.settings().loss.0);
    // Chances are in millionths. A heartbeat is unanswered unless both it and its response arrive.
    let unanswered = one - (one - loss).pow(2) / one;
    let in_a_row = (0..UNANSWERED_MAX).fold(one, |chance, _| chance * unanswered / one);
    in_a_row * u64::from(majority(servers) - 1)
}

/// An entry of the log. The first one of each term has no command.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Entry<C> {
    term: Term,
    command: Option<C>,
}

/// What survives a crash of a server.
#[derive(Clone, Debug, Hash)]
pub struct Disk<C> {
    /// The latest term that it has heard of.
    pub term: Term,
    vote: Option<NodeId>,
    log: SharedLog<Entry<C>>,
}

impl<C> Default for Disk<C> {
    fn default() -> Disk<C> {
        Disk { term: 0, vote: None, log: SharedLog::default() }
    }
}

impl<C> Disk<C> {
    /// The number of entries.
    pub fn length(&self) -> u32 {
        self.log.len() as u32
    }

    fn voter(&self) -> Voter {
        let (term, length) = end(&self.log);
        Voter { term: self.term.into(), vote: self.vote, end: (term.into(), length.into()) }
    }

    /// The command at an index, counted from 1.
    pub fn command(&self, index: u32) -> Option<&C> {
        self.log.get(index.checked_sub(1)? as usize)?.command.as_ref()
    }
}

fn candidacy(candidate: NodeId, term: Term, end: (Term, u32)) -> Candidacy {
    Candidacy { candidate, term: term.into(), end: (end.0.into(), end.1.into()) }
}

/// The term of the last entry, and the length.
fn end<C>(log: &SharedLog<Entry<C>>) -> (Term, u32) {
    (log.last().map_or(0, |entry| entry.term), log.len() as u32)
}

/// A message between servers. Each has the sender's term.
#[derive(Clone, Debug, Hash)]
pub enum Message<C> {
    /// A candidate asks for a vote, and says how its log ends.
    RequestVote { term: Term, end: (Term, u32) },
    /// A server votes for a candidate.
    Vote { term: Term },
    /// The leader sends its log, or nothing if the follower has it all.
    Append { term: Term, log: SharedLog<Entry<C>>, commit: u32, round: u32 },
    /// A follower has this much of the leader's log.
    Appended { term: Term, length: u32, round: u32 },
    /// A server that hears no leader asks whether it could win the next term, and says how its log ends.
    PreVote { term: Term, end: (Term, u32) },
    /// A server would vote for it in the next term.
    PreVoteGranted { term: Term },
}

impl<C> Message<C> {
    /// The sender's term.
    pub fn term(&self) -> Term {
        match self {
            Message::RequestVote { term, .. }
            | Message::Vote { term }
            | Message::Append { term, .. }
            | Message::Appended { term, .. }
            | Message::PreVote { term, .. }
            | Message::PreVoteGranted { term } => *term,
        }
    }
}

/// The timeout that a server has set.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Timeout {
    /// The leader has to send a heartbeat.
    Heartbeat,
    /// The others have heard nothing from a leader for some heartbeats.
    Election,
}

/// What a server needs of its surroundings.
pub trait Port<C> {
    /// Sends a message to another server.
    fn post(&mut self, to: NodeId, message: Message<C>);
    /// Waits for this from now on, and for nothing else.
    fn wait(&mut self, due: Timeout, heartbeat: Duration);
    /// The server's monotonic clock. If it stands still, a follower grants no pre-vote before its own election
    /// timeout has expired.
    fn clock(&self) -> Time {
        Time::ZERO
    }
}

impl<C, P: Pattern<Msg: From<Message<C>>, Timer: From<Timeout>>> Port<C> for Cx<'_, P> {
    fn post(&mut self, to: NodeId, message: Message<C>) {
        self.send(to, message.into());
    }

    fn wait(&mut self, due: Timeout, heartbeat: Duration) {
        let (shortest, longest) = (heartbeat * ELECTION_TIMEOUT.0, heartbeat * ELECTION_TIMEOUT.1);
        let (other, after) = match due {
            Timeout::Heartbeat => (Timeout::Election, heartbeat),
            Timeout::Election => (Timeout::Heartbeat, self.rng().between(shortest, longest)),
        };
        self.cancel_timer(other.into());
        self.set_timer(due.into(), after);
    }

    fn clock(&self) -> Time {
        self.monotonic()
    }
}

states! {
    /// The role of a server.
    pub enum Role {
        Follower: Quiet at (15, 65);
        Candidate: Trying at (50, 15);
        Leader: Leading at (85, 65);
    }
    moves {
        Follower -> Candidate: "pre-vote won";
        Candidate -> Leader: "majority"; Candidate -> Follower: "not elected";
        Leader -> Follower: "later term, no quorum";
    }
}

/// A running server. The servers are the first nodes of their pattern.
#[derive(Clone, Debug, Hash)]
pub struct Replica {
    me: NodeId,
    heartbeat: Duration,
    /// What it is at present.
    pub role: Role,
    /// The leader of its term, if it has heard from it.
    pub leader: Option<NodeId>,
    /// Follower: when it has last heard from that leader.
    leader_seen: Time,
    /// Candidate: its votes. Follower: its pre-votes, if it has asked for them.
    votes: NodeSet,
    /// Leader: who has responded since the last time that a majority had, and how many heartbeats ago that was.
    active: (NodeSet, u8),
    /// Leader: how much of its log each server has, and the last round that the server has answered.
    confirmed: Vec<(u32, u32)>,
    /// Leader: how often it has sent its log to all.
    round: u32,
    commit: u32,
    /// The number of entries that [`Replica::next`] has returned.
    pub applied: u32,
}

impl Replica {
    /// A server boots. The first server starts an election immediately at the very first start, and a
    /// single one always.
    pub fn boot<C: Clone + Hash>(
        me: NodeId,
        servers: u16,
        heartbeat: Duration,
        disk: &mut Disk<C>,
        port: &mut impl Port<C>,
    ) -> Replica {
        let mut replica = Replica {
            me,
            heartbeat,
            role: Role::Follower,
            leader: None,
            leader_seen: Time::ZERO,
            votes: NodeSet::default(),
            active: (NodeSet::default(), 0),
            confirmed: vec![(0, 0); servers.into()],
            round: 0,
            commit: 0,
            applied: 0,
        };
        port.wait(Timeout::Election, heartbeat);
        if me == NodeId(0) && (disk.term == 0 || servers == 1) {
            replica.become_candidate(disk, port);
        }
        replica
    }

    /// Whether it believes it is the leader. [`Replica::ask_all`] confirms that.
    pub fn leads(&self) -> bool {
        self.role == Role::Leader
    }

    /// The server's timer has expired: the leader sends a heartbeat or steps down, and the others ask for
    /// pre-votes.
    pub fn on_due<C: Clone + Hash>(&mut self, disk: &mut Disk<C>, port: &mut impl Port<C>) {
        if !self.leads() {
            self.follow(None, port);
            self.votes = NodeSet::of(self.me);
            let (term, end) = (disk.term, end(&disk.log));
            self.others().for_each(|peer| port.post(peer, Message::PreVote { term, end }));
        } else if self.active.1 < UNANSWERED_MAX {
            self.active.1 += 1;
            port.wait(Timeout::Heartbeat, self.heartbeat);
            self.ask_all(disk, port);
        } else {
            // It can commit nothing, and its heartbeats would keep the others from electing one that can.
            self.follow(None, port);
        }
    }

    /// A message of another server arrives.
    pub fn on_message<C: Clone + Hash>(
        &mut self,
        disk: &mut Disk<C>,
        from: NodeId,
        message: Message<C>,
        port: &mut impl Port<C>,
    ) {
        let term = message.term();
        if term < disk.term {
            // The response tells a leader of an earlier term to step down: this server could never follow it.
            if matches!(message, Message::Append { .. }) {
                port.post(from, Message::Appended { term: disk.term, length: 0, round: 0 });
            }
            return;
        }
        if term > disk.term {
            (disk.term, disk.vote) = (term, None);
            self.follow(None, port);
        }
        match message {
            Message::PreVote { end, .. } => {
                let asked = candidacy(from, term + 1, end);
                if disk.voter().grants_pre_vote(asked, self.has_live_leader(port)) {
                    port.post(from, Message::PreVoteGranted { term });
                }
            }
            Message::PreVoteGranted { .. } => {
                if self.role == Role::Follower && !self.votes.is_empty() {
                    self.votes.insert(from);
                    if self.is_majority(self.votes) {
                        self.become_candidate(disk, port);
                    }
                }
            }
            Message::RequestVote { end, .. } => {
                if disk.voter().grants_vote(candidacy(from, term, end)) {
                    disk.vote = Some(from);
                    self.follow(None, port);
                    port.post(from, Message::Vote { term });
                }
            }
            Message::Vote { .. } => {
                if self.role == Role::Candidate {
                    self.votes.insert(from);
                    self.lead_if_elected(disk, port);
                }
            }
            Message::Append { log, commit, round, .. } => {
                self.follow(Some(from), port);
                self.leader_seen = port.clock();
                // Messages may overtake each other: a shorter log of the same term is older.
                if end(&log) > end(&disk.log) {
                    disk.log = log;
                }
                // Now its log is the beginning of the leader's.
                let length = disk.length();
                self.commit = self.commit.max(commit.min(length));
                port.post(from, Message::Appended { term, length, round });
            }
            Message::Appended { length, round, .. } => {
                if self.leads() && round > self.confirmed[from.index()].1 {
                    self.confirm(from, length, round);
                }
            }
        }
    }

    /// The leader appends a command. It is committed when [`Replica::next`] returns it.
    pub fn propose<C: Clone + Hash>(
        &mut self,
        disk: &mut Disk<C>,
        command: C,
        port: &mut impl Port<C>,
    ) {
        disk.log.push(Entry { term: disk.term, command: Some(command) });
        self.ask_all(disk, port);
    }

    /// The leader sends its followers what they lack. When a majority has answered this round, which
    /// is returned, it is certain that it still led when this was called, and knows all that was
    /// committed before (section 8).
    pub fn ask_all<C: Clone>(&mut self, disk: &Disk<C>, port: &mut impl Port<C>) -> u32 {
        self.round += 1;
        let (term, commit, round) = (disk.term, self.commit, self.round);
        for peer in self.others() {
            let (length, _) = self.confirmed[peer.index()];
            let has_all = length == disk.length();
            let log = if has_all { SharedLog::default() } else { disk.log.clone() };
            port.post(peer, Message::Append { term, log, commit, round });
        }
        self.confirm(self.me, disk.length(), round);
        round
    }

    /// The last round that a majority has answered.
    pub fn answered(&self) -> u32 {
        self.reached(|&(_, round)| round)
    }

    /// The next committed entry: its index, from 1, its command, and whether this server has appended
    /// it as the present leader. A server that boots gets all entries again.
    pub fn next<C: Clone>(&mut self, disk: &Disk<C>) -> Option<(u32, Option<C>, bool)> {
        let next =
            if self.applied < self.commit { disk.log.get(self.applied as usize) } else { None };
        let Entry { term, command } = next?;
        self.applied += 1;
        Some((self.applied, command.clone(), self.leads() && *term == disk.term))
    }

    fn others(&self) -> impl Iterator<Item = NodeId> + use<> {
        let me = self.me;
        (0..self.confirmed.len() as u16).map(NodeId).filter(move |other| *other != me)
    }

    fn is_majority(&self, servers: NodeSet) -> bool {
        servers.len() >= majority(self.confirmed.len() as u16)
    }

    /// Whether it leads, or has heard from the leader within the minimum election timeout.
    fn has_live_leader<C>(&self, port: &impl Port<C>) -> bool {
        let lease = self.heartbeat * ELECTION_TIMEOUT.0;
        self.leads() || self.leader.is_some() && port.clock().since(self.leader_seen) < lease
    }

    fn follow<C>(&mut self, leader: Option<NodeId>, port: &mut impl Port<C>) {
        (self.role, self.leader, self.votes) = (Role::Follower, leader, NodeSet::default());
        port.wait(Timeout::Election, self.heartbeat);
    }

    fn become_candidate<C: Clone + Hash>(&mut self, disk: &mut Disk<C>, port: &mut impl Port<C>) {
        disk.term += 1;
        disk.vote = Some(self.me);
        (self.role, self.leader, self.votes) = (Role::Candidate, None, NodeSet::of(self.me));
        port.wait(Timeout::Election, self.heartbeat);
        let (term, end) = (disk.term, end(&disk.log));
        self.others().for_each(|peer| port.post(peer, Message::RequestVote { term, end }));
        self.lead_if_elected(disk, port);
    }

    /// A candidate with the votes of a majority leads. Its first entry has no command: with it, the
    /// entries of earlier terms are committed.
    fn lead_if_elected<C: Clone + Hash>(&mut self, disk: &mut Disk<C>, port: &mut impl Port<C>) {
        if self.is_majority(self.votes) {
            (self.role, self.leader) = (Role::Leader, Some(self.me));
            self.confirmed.fill((0, 0));
            self.active = (NodeSet::default(), 0);
            disk.log.push(Entry { term: disk.term, command: None });
            port.wait(Timeout::Heartbeat, self.heartbeat);
            self.ask_all(disk, port);
        }
    }

    /// Leader: a server has this many of its entries. Those that a majority has are committed. An entry of
    /// this term is always among them, because a server gets the whole log at once (5.4.2).
    fn confirm(&mut self, server: NodeId, length: u32, round: u32) {
        self.confirmed[server.index()] = (length, round);
        self.commit = self.commit.max(self.reached(|&(length, _)| length));
        self.active.0.insert(server);
        if self.is_majority(self.active.0) {
            self.active = (NodeSet::of(self.me), 0);
        }
    }

    /// The highest log length or round that a majority has confirmed. `number` selects which of the two.
    fn reached(&self, number: fn(&(u32, u32)) -> u32) -> u32 {
        let numbers = || self.confirmed.iter().map(number);
        let servers_at = |least: u32| numbers().filter(|other| *other >= least).count() as u16;
        let needed = majority(self.confirmed.len() as u16);
        numbers().filter(|least| servers_at(*least) >= needed).max().unwrap_or(0)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use kernel::ids::Seed;
    use kernel::rng::{Purpose, Rng};

    type Sent = Vec<(NodeId, Message<u32>)>;

    impl Port<u32> for Sent {
        fn post(&mut self, to: NodeId, message: Message<u32>) {
            self.push((to, message));
        }

        fn wait(&mut self, _: Timeout, _: Duration) {}
    }

    /// Servers whose timers expire at any time, and whose messages arrive in any order or never.
    struct World {
        servers: Vec<(Replica, Disk<u32>)>,
        flying: Vec<(NodeId, NodeId, Message<u32>)>,
        /// What any server has applied, in order.
        chosen: Vec<Option<u32>>,
        /// Questions to leaders: term, round, and how much had been chosen.
        asked: Vec<(NodeId, Term, u32, u32)>,
    }

    impl World {
        fn new(count: u16) -> World {
            let mut world =
                World { servers: vec![], flying: vec![], chosen: vec![], asked: vec![] };
            for me in (0..count).map(NodeId) {
                let (mut disk, mut sent) = (Disk::default(), Sent::new());
                let replica = Replica::boot(me, count, Duration::ZERO, &mut disk, &mut sent);
                world.servers.push((replica, disk));
                world.after(me, sent);
            }
            world
        }

        fn act(&mut self, at: NodeId, act: impl FnOnce(&mut Replica, &mut Disk<u32>, &mut Sent)) {
            let (replica, disk) = &mut self.servers[at.index()];
            let mut sent = Sent::new();
            act(replica, disk, &mut sent);
            self.after(at, sent);
        }

        /// Checks what the server applies and answers after an event.
        fn after(&mut self, at: NodeId, sent: Sent) {
            self.flying.extend(sent.into_iter().map(|(to, message)| (at, to, message)));
            let (replica, disk) = &mut self.servers[at.index()];
            while let Some((index, command, _)) = replica.next(disk) {
                match self.chosen.get(index as usize - 1) {
                    Some(chosen) => assert_eq!(*chosen, command, "entry {index} of {at:?}"),
                    None => self.chosen.push(command),
                }
            }
            self.asked.retain(|(leader, term, round, chosen)| {
                let mine = *leader == at && replica.leads() && *term == disk.term;
                let answered = mine && replica.answered() >= *round;
                assert!(!answered || replica.applied >= *chosen, "{at:?} answers with old data");
                !answered
            });
        }

        fn step(&mut self, rng: &mut Rng, number: u32) {
            let at = NodeId(rng.below(self.servers.len() as u64) as u16);
            let leads = self.servers[at.index()].0.leads();
            match rng.below(100) {
                0..3 => self.act(at, Replica::on_due),
                3..4 => self.act(at, |replica, disk, sent| {
                    let count = replica.confirmed.len() as u16;
                    *replica = Replica::boot(at, count, Duration::ZERO, disk, sent);
                }),
                4..10 if leads => self.act(at, |it, disk, sent| it.propose(disk, number, sent)),
                10..14 if leads => {
                    let chosen = self.chosen.len() as u32;
                    let mut question = (at, 0, 0, chosen);
                    self.act(at, |it, disk, sent| {
                        (question.1, question.2) = (disk.term, it.ask_all(disk, sent));
                    });
                    self.asked.push(question);
                }
                chance if !self.flying.is_empty() => {
                    let index = rng.below(self.flying.len() as u64) as usize;
                    let (from, to, message) = match chance {
                        ..30 => self.flying[index].clone(),
                        _ => self.flying.swap_remove(index),
                    };
                    if chance < 70 {
                        self.act(to, |it, disk, sent| it.on_message(disk, from, message, sent));
                    }
                }
                _ => {}
            }
        }
    }

    #[test]
    fn servers_apply_the_same_commands_and_answer_with_all_that_was_committed() {
        let (mut chosen, mut terms) = (0, 0);
        for (seed, count) in (0..3_000).zip([3, 5, 4].into_iter().cycle()) {
            let mut rng = Rng::stream(Seed(seed), Purpose::Faults);
            let mut world = World::new(count);
            (0..3_000).for_each(|number| world.step(&mut rng, number));
            chosen += world.chosen.iter().flatten().count();
            terms += world.servers[0].1.term;
        }
        // Much was committed, under many leaders.
        assert!(chosen > 10_000 && terms > 30_000, "{chosen} commands in {terms} terms");
    }

    #[test]
    fn a_command_is_committed_as_soon_as_a_majority_has_it() {
        let mut world = World::new(3);
        let deliver = |world: &mut World, to: fn(NodeId) -> bool| {
            while let Some(index) = world.flying.iter().position(|it| to(it.1)) {
                let (from, to, message) = world.flying.remove(index);
                world.act(to, |it, disk, sent| it.on_message(disk, from, message, sent));
            }
        };
        // The first server leads, and the last one is cut off.
        deliver(&mut world, |to| to.0 < 2);
        world.act(NodeId(0), |it, disk, sent| it.propose(disk, 7, sent));
        assert_eq!(world.chosen, [None]);
        deliver(&mut world, |to| to.0 < 2);
        assert_eq!(world.chosen, [None, Some(7)]);
        // It gets everything later.
        deliver(&mut world, |_| true);
        world.act(NodeId(0), Replica::on_due);
        deliver(&mut world, |_| true);
        assert_eq!(world.servers[2].0.applied, 2);
    }
}
