//! SWIM: the members of a group probe each other, and gossip about failures on those same probes.
//!
//! After A. Das, I. Gupta and A. Motivala, *SWIM: Scalable Weakly-consistent Infection-style Process Group Membership
//! Protocol* (DSN 2002), with the shortest suspicion timeout of HashiCorp's memberlist.
//!
//! # How it works
//!
//! **Failure detection.** Once per **protocol period**, each member pings one other. If no ack comes in time, it asks
//! `k` relays to ping that target for it (**ping-req**). If it has no ack by the end of the period either, it
//! **suspects** the target. A member that is still suspected after the suspicion timeout is declared **dead**.
//!
//! **Dissemination.** All messages carry **updates**: who is alive, suspected or dead. A member retransmits each update
//! that is new to it a few times, so news spreads like an epidemic, without messages of its own.
//!
//! **Refutation.** A member that hears that it is suspected or dead raises its **incarnation** number, which no other
//! member may do, and gossips that it is alive. Dead members are pinged now and then, so that they can refute too.
//!
//! # What it rests on
//!
//! Opinions are ordered, so members that hear the same updates agree, in whatever order those arrive. Nothing is on
//! disk: a restarted member begins at incarnation 0, and refutes what it hears about its earlier life. A running member
//! that is silent for too long is wrongly declared dead. `doc.md` says where this differs from its sources.

use super::{Context, Metric, Swim, Target};
use kernel::rng::Rng;
use kernel::vec_map::VecMap;
use pattern::prelude::*;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Verb {
    Ping,
    /// Asks a relay to ping the target, and to forward its ack.
    PingReq,
    Ack,
}

/// A step of a probe. `asker`, `target` and `period` identify the probe, so a relay needs no state for it.
#[derive(Clone, Debug, Hash)]
pub struct Message {
    pub(super) verb: Verb,
    pub(super) asker: NodeId,
    pub(super) target: NodeId,
    /// The number of the asker's protocol period.
    period: u32,
    /// The sender's own incarnation.
    pub(super) incarnation: u16,
    pub(super) updates: Vec<Update>,
}

#[derive(Clone, Copy, Debug, Hash)]
pub(super) struct Update {
    pub(super) member: NodeId,
    pub(super) opinion: Opinion,
}

/// What is believed of a member. The greater opinion wins: the higher incarnation, or else the worse status.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Opinion {
    pub(super) incarnation: u16,
    pub(super) status: Status,
}

/// The status of a member as others see it, from the best to the worst.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Status {
    Alive,
    Suspect,
    Dead,
}

// Each message has its name, and its glyph and tone in the picture.
kinds! {
    /// The kinds of message.
    pub enum Kind of Message {
        /// A member asks another one whether it is running.
        Message { verb: Verb::Ping, updates, .. } if updates.is_empty() => Ping = "ping", Dot, Quiet;
        /// The same ping, with updates about members.
        Message { verb: Verb::Ping, .. } => NewsPing = "ping + updates", Dart, Leading;
        /// A member that got no ack asks another one to ping the silent member.
        Message { verb: Verb::PingReq, .. } => PingReq = "ping-req", Wedge, Trying;
        /// A member confirms that it is running, or relays such an ack.
        Message { verb: Verb::Ack, updates, .. } if updates.is_empty() => Ack = "ack", Ring, Quiet;
        /// The same ack, with updates about members.
        Message { verb: Verb::Ack, .. } => NewsAck = "ack + updates", Diamond, Leading;
    }
}

timers! {
    pub enum Timer {
        /// The pinged member has sent no ack.
        Ping = "ping timeout", ring;
        /// A suspected member has not refuted.
        Suspicion(NodeId) = "suspicion timeout", ring;
        /// The next protocol period begins.
        Period = "protocol period";
    }
}

// The state diagram, with tones and places. It sums up a member's opinions, and no rule depends on it.
states! {
    /// What a member knows of the others.
    pub enum MemberState {
        AllAlive = "All alive": Quiet at (15, 80);
        /// At least one member is suspected.
        Suspicion = "Suspecting": Trying at (50, 15);
        /// At least one member is dead, and none is suspected.
        Death = "Some dead": Leading at (85, 80);
    }
    moves {
        AllAlive -> Suspicion: "suspects"; Suspicion -> AllAlive: "refuted";
        Suspicion -> Death: "not refuted"; Death -> Suspicion: "suspects another";
        AllAlive -> Death: "hears of a death"; Death -> AllAlive: "alive again";
    }
}

/// The state of a running member, which a crash erases.
#[derive(Clone, Debug, Hash)]
pub struct Member {
    pub state: MemberState,
    pub incarnation: u16,
    /// Its opinions of other members, and since when it has held each. All others count as alive with incarnation 0.
    pub known: VecMap<NodeId, (Opinion, Time)>,
    /// The queue of members about which it has an update to gossip, and how often it has sent each.
    pub news: Vec<(NodeId, u16)>,
    /// The members that it has yet to ping in this round.
    round: Round,
    /// The number of its protocol period.
    pub period: u32,
    /// The target of this period's probe, until that has sent an ack.
    pub awaited: Option<NodeId>,
    /// Whether it has sent ping-reqs in this period.
    pub asks: bool,
    last_pinged_dead: NodeId,
    /// For the checks: the member that it declared dead in its latest event, and for how long that was suspected.
    pub verdict: Option<(NodeId, Duration)>,
}

impl Member {
    /// A member starts with the whole group in its list, and considers everyone alive.
    pub(super) fn boot(cx: &mut Context) -> Member {
        let params = cx.params();
        cx.set_staggered(Timer::Period, params.period);
        Member {
            state: MemberState::AllAlive,
            incarnation: 0,
            known: VecMap::default(),
            news: Vec::new(),
            round: Round::random(params.members - 1, cx.rng()),
            period: 0,
            awaited: None,
            asks: false,
            last_pinged_dead: cx.me(),
            verdict: None,
        }
    }

    pub(super) fn on_timer(&mut self, timer: Timer, cx: &mut Context) {
        let params = cx.params();
        self.verdict = None;
        match timer {
            Timer::Period => {
                cx.set_timer(Timer::Period, params.period);
                self.end_period(params, cx);
                self.begin_period(params, cx);
            }
            Timer::Ping => self.ask_others(params, cx),
            Timer::Suspicion(about) => self.confirm(params, about, cx),
        }
    }

    pub(super) fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context) {
        let params = cx.params();
        let Message { verb, asker, target, period, incarnation, updates } = message;
        self.verdict = None;

        // Any message shows that its sender is alive. The gossip comes first, so that the reply can carry a refutation.
        self.learn(params, from, Opinion { incarnation, status: Status::Alive }, cx);
        for Update { member, opinion } in updates {
            self.learn(params, member, opinion, cx);
        }

        let probe = (asker, target, period);
        match verb {
            Verb::Ping => self.send(params, from, Verb::Ack, probe, cx),
            // As a relay, this member pings the target and forwards its ack.
            Verb::PingReq => self.send(params, target, Verb::Ping, probe, cx),
            Verb::Ack if asker != cx.me() => self.send(params, asker, Verb::Ack, probe, cx),
            Verb::Ack if self.awaited == Some(target) && self.period == period => {
                self.awaited = None;
                cx.cancel_timer(Timer::Ping);
            }
            // A late or duplicate ack, or one from a member that was considered dead.
            Verb::Ack => {}
        }
    }
}

/// Failure detection.
impl Member {
    pub fn begin_period(&mut self, params: &Swim, cx: &mut Cx<Swim>) {
        self.period += 1;
        self.asks = false;
        self.awaited = self.next_target(params, cx);
        if let Some(target) = self.awaited {
            cx.set_timer(Timer::Ping, params.ping_timeout);
            self.send(params, target, Verb::Ping, (cx.me(), target, self.period), cx);
        }

        // Every few periods, one of the dead is pinged too, each in turn. Without this safeguard, the two sides of a
        // partition declare each other dead, and never talk again after it heals.
        if params.reconnects && self.period.is_multiple_of(params.reconnect.into()) {
            let dead = || self.members_with(Status::Dead);
            let next = dead().find(|id| *id > self.last_pinged_dead).or_else(|| dead().next());
            if let Some(target) = next {
                self.last_pinged_dead = target;
                self.send(params, target, Verb::Ping, (cx.me(), target, self.period), cx);
            }
        }
    }

    /// The next member to probe that is not dead. Round-robin finishes a round before it starts another, which bounds
    /// the time until a crash is noticed. Random selection starts a new round each time.
    fn next_target(&mut self, params: &Swim, cx: &mut Cx<Swim>) -> Option<NodeId> {
        let rest = if params.target == Target::RoundRobin { self.round } else { Round::default() };
        let fresh = Round::random(params.members - 1, cx.rng());
        [rest, fresh].into_iter().find_map(|mut round| {
            let mut others = round.by_ref().map(|index| nth_other(params, cx.me(), index));
            let target = others.find(|id| self.opinion(*id).status != Status::Dead);
            self.round = round;
            target
        })
    }

    /// The ping has timed out. Only the direct link may be at fault, so random relays are asked to try.
    pub fn ask_others(&mut self, params: &Swim, cx: &mut Cx<Swim>) {
        let Some(target) = self.awaited else { return };
        let me = cx.me();
        let round = Round::random(params.members - 1, cx.rng());
        let others = round.map(|index| nth_other(params, me, index));
        let can_relay = |id: &NodeId| *id != target && self.opinion(*id).status == Status::Alive;
        let relays = collect(others.filter(can_relay).take(params.relays.into()));

        self.asks = !relays.is_empty();
        for relay in relays {
            self.send(params, relay, Verb::PingReq, (me, target, self.period), cx);
        }
    }

    /// The probe has failed if the target has sent no ack, directly or through a relay.
    pub fn end_period(&mut self, params: &Swim, cx: &mut Cx<Swim>) {
        let Some(silent) = self.awaited.take() else { return };
        let Opinion { incarnation, status } = self.opinion(silent);
        if status != Status::Alive {
            return;
        }

        // Without this safeguard, a member that is only slow has no time to refute.
        if params.suspects {
            cx.note(format_args!("suspects {}", cx.name(silent)));
            self.learn(params, silent, Opinion { incarnation, status: Status::Suspect }, cx);
        } else {
            self.declare_dead(params, silent, Duration::ZERO, cx);
        }
    }

    /// A suspicion has timed out without a refutation. The timeout grows with the logarithm of the group's size, as
    /// does the time that gossip takes.
    pub fn confirm(&mut self, params: &Swim, about: NodeId, cx: &mut Cx<Swim>) {
        let Some((Opinion { status: Status::Suspect, .. }, since)) = self.known.get(&about) else {
            return;
        };
        let suspected_for = cx.monotonic().since(*since);
        let timeout = params.suspicion_timeout();
        if suspected_for < timeout {
            // The timer has fired early by this member's clock, and the suspect is owed the rest.
            cx.set_timer(Timer::Suspicion(about), Duration(timeout.0 - suspected_for.0));
        } else {
            self.declare_dead(params, about, suspected_for, cx);
        }
    }

    fn declare_dead(&mut self, params: &Swim, about: NodeId, after: Duration, cx: &mut Cx<Swim>) {
        cx.note(format_args!("declares {} dead", cx.name(about)));
        self.verdict = Some((about, after));
        self.learn(params, about, Opinion { status: Status::Dead, ..self.opinion(about) }, cx);
    }
}

/// Dissemination and refutation.
impl Member {
    /// Merges an opinion, this member's own or one from gossip, and passes it on if it is new.
    pub fn learn(&mut self, params: &Swim, about: NodeId, opinion: Opinion, cx: &mut Cx<Swim>) {
        if about == cx.me() {
            // Only a higher incarnation overrides a rumour. One about an earlier incarnation is refuted already.
            if opinion.status != Status::Alive && opinion.incarnation >= self.incarnation {
                self.incarnation = opinion.incarnation.saturating_add(1);
                cx.note(format_args!("refutes that it is {}", opinion.status.word()));
                self.disseminate(about);
            }
            return;
        }

        let before = self.opinion(about);
        if opinion <= before {
            return;
        }
        self.known.insert(about, (opinion, cx.monotonic()));
        self.disseminate(about);

        // Each member that learns of a suspicion times it itself, so any of them may declare the death.
        if before.status == Status::Suspect {
            cx.cancel_timer(Timer::Suspicion(about));
        }
        if opinion.status == Status::Suspect {
            cx.set_timer(Timer::Suspicion(about), params.suspicion_timeout());
        }
        self.update_state(cx);
    }

    /// Puts an update at the front of the gossip queue, in place of any older one about the same member.
    fn disseminate(&mut self, about: NodeId) {
        self.news.retain(|(member, _)| *member != about);
        self.news.insert(0, (about, 0));
    }

    /// Sends a step of a probe, and piggybacks updates on it.
    pub fn send(
        &mut self,
        params: &Swim,
        to: NodeId,
        verb: Verb,
        (asker, target, period): (NodeId, NodeId, u32),
        cx: &mut Cx<Swim>,
    ) {
        // A receiver that is suspected or dead is always told, so that it can refute even after the gossip has ended.
        let mut updates = Vec::new();
        let opinion = self.opinion(to);
        if opinion.status != Status::Alive {
            updates.push(Update { member: to, opinion });
        }

        // A few updates from the front of the queue fit into the message.
        let incarnation = self.incarnation;
        let own = Opinion { incarnation, status: Status::Alive };
        let count = self.news.len().min(params.piggyback.into());
        for index in 0..count {
            let (member, sent) = self.news[index];
            self.news[index] = (member, sent + 1);
            let opinion = if member == cx.me() { own } else { self.opinion(member) };
            if updates.iter().all(|update| update.member != member) {
                updates.push(Update { member, opinion });
            }
        }

        // They go to the back, and are dropped after a number of sends that is logarithmic in the group's size.
        self.news.rotate_left(count);
        self.news.retain(|(_, sent)| *sent < params.retransmit_limit());
        cx.send(to, Message { verb, asker, target, period, incarnation, updates });
    }

    pub fn opinion(&self, of: NodeId) -> Opinion {
        let initial = Opinion { incarnation: 0, status: Status::Alive };
        self.known.get(&of).map_or(initial, |(opinion, _)| *opinion)
    }

    /// The members in `known` that have this status.
    pub(super) fn members_with(&self, status: Status) -> impl Iterator<Item = NodeId> {
        self.known.iter().filter(move |(_, (known, _))| known.status == status).map(|(id, _)| *id)
    }

    fn update_state(&mut self, cx: &mut Cx<Swim>) {
        let knows = |status| self.members_with(status).next().is_some();
        let state = match (knows(Status::Suspect), knows(Status::Dead)) {
            (true, _) => MemberState::Suspicion,
            (false, true) => MemberState::Death,
            (false, false) => MemberState::AllAlive,
        };
        if state != self.state {
            self.state = state;
            cx.measure(Metric::Suspicion, (state == MemberState::Suspicion).into());
            cx.measure(Metric::Death, (state == MemberState::Death).into());
        }
    }
}

/// The indexes of the other members in a random order: from a random start, with a random stride. The paper shuffles a
/// list, which would take too much memory for a thousand simulated members.
#[derive(Clone, Copy, Debug, Default, Hash)]
struct Round {
    others: u16,
    next: u16,
    stride: u16,
    left: u16,
}

impl Round {
    fn random(others: u16, rng: &mut Rng) -> Round {
        let next = rng.below(others.into()) as u16;
        let stride = 1 + rng.below(others.into()) as u16;
        // A stride visits all members if it is coprime to their number.
        let stride = (stride..).find(|stride| gcd(*stride, others) == 1).unwrap_or(1);
        Round { others, next, stride, left: others }
    }
}

impl Iterator for Round {
    type Item = u16;

    fn next(&mut self) -> Option<u16> {
        self.left = self.left.checked_sub(1)?;
        let next = (self.next + self.stride) % self.others;
        Some(std::mem::replace(&mut self.next, next))
    }
}

fn gcd(a: u16, b: u16) -> u16 {
    if b == 0 { a } else { gcd(b, a % b) }
}

fn nth_other(params: &Swim, me: NodeId, index: u16) -> NodeId {
    NodeId((me.0 + 1 + index) % params.members)
}
