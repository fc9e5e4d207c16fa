//! A running member: its probes, and what it knows of the others.

use super::{MemberState, Message, Metric, Opinion, Status, Swim, Target, Timer, Update, Verb};
use kernel::rng::Rng;
use kernel::vec_map::VecMap;
use pattern::prelude::*;

/// A running member.
#[derive(Clone, Debug, Hash)]
pub struct Member {
    pub state: MemberState,
    pub incarnation: u16,
    /// Members of which it has heard something, and when. All others are alive with incarnation 0.
    pub known: VecMap<NodeId, (Opinion, Time)>,
    /// The members of which it has to tell others, and how often it has done that.
    pub news: Vec<(NodeId, u16)>,
    /// Whom it pings next.
    round: Round,
    /// The number of its protocol period.
    pub period: u32,
    /// The member that it has pinged in this period and that has not answered.
    pub awaited: Option<NodeId>,
    /// Whether it has asked others to ping that member.
    pub asks: bool,
    /// The dead member that it has pinged last.
    tried: NodeId,
    /// The member that it has just declared dead, and for how long it was suspected.
    pub verdict: Option<(NodeId, Duration)>,
}

impl Member {
    /// A member that starts takes all others for alive.
    pub fn new(it: &Swim, cx: &mut Cx<Swim>) -> Member {
        Member {
            state: MemberState::AllAlive,
            incarnation: 0,
            known: VecMap::default(),
            news: Vec::new(),
            round: Round::random(it.members - 1, cx.rng()),
            period: 0,
            awaited: None,
            asks: false,
            tried: cx.me(),
            verdict: None,
        }
    }

    /// What it thinks of another one.
    pub fn opinion(&self, of: NodeId) -> Opinion {
        let alive = Opinion { incarnation: 0, status: Status::Alive };
        self.known.get(&of).map_or(alive, |it| it.0)
    }

    /// Sends a message with the updates that are still to be passed on.
    pub fn send(
        &mut self,
        it: &Swim,
        to: NodeId,
        verb: Verb,
        (asker, target, period): (NodeId, NodeId, u32),
        cx: &mut Cx<Swim>,
    ) {
        let own = Opinion { incarnation: self.incarnation, status: Status::Alive };
        let mut updates = Vec::new();
        // A member is always told what is said of it, so that it can refute it.
        let opinion = self.opinion(to);
        if opinion.status != Status::Alive {
            updates.push(Update { member: to, opinion });
        }
        // The newest come first, and then one after the other.
        let count = self.news.len().min(it.piggyback.into());
        for index in 0..count {
            let (member, sent) = &mut self.news[index];
            *sent += 1;
            let member = *member;
            let opinion = if member == cx.me() { own } else { self.opinion(member) };
            if updates.iter().all(|it| it.member != member) {
                updates.push(Update { member, opinion });
            }
        }
        self.news.rotate_left(count);
        self.news.retain(|(_, sent)| *sent < it.retransmit_limit());
        let incarnation = self.incarnation;
        cx.send(to, Message { verb, asker, target, period, incarnation, updates });
    }

    /// Hears something of a member, and passes it on if it is new.
    pub fn learn(&mut self, it: &Swim, about: NodeId, opinion: Opinion, cx: &mut Cx<Swim>) {
        let Opinion { incarnation, status } = opinion;
        if about == cx.me() {
            if status != Status::Alive && incarnation >= self.incarnation {
                self.incarnation = incarnation.saturating_add(1);
                cx.note(format_args!("refutes that it is {}", status.word()));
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
        if before.status == Status::Suspect {
            cx.cancel_timer(Timer::Suspicion(about));
        }
        if status == Status::Suspect {
            cx.set_timer(Timer::Suspicion(about), it.suspicion_timeout());
        }
        self.update_state(cx);
    }

    fn disseminate(&mut self, about: NodeId) {
        self.news.retain(|(it, _)| *it != about);
        self.news.insert(0, (about, 0));
    }

    fn update_state(&mut self, cx: &mut Cx<Swim>) {
        let knows = |status| self.known.iter().any(|(_, (it, _))| it.status == status);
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

    /// The protocol period ends: the pinged member has failed if nobody got an answer.
    pub fn end_period(&mut self, it: &Swim, cx: &mut Cx<Swim>) {
        let Some(silent) = self.awaited.take() else { return };
        let Opinion { incarnation, status } = self.opinion(silent);
        if status != Status::Alive {
            return;
        }
        if it.suspects {
            cx.note(format_args!("suspects {}", cx.name(silent)));
            self.learn(it, silent, Opinion { incarnation, status: Status::Suspect }, cx);
        } else {
            self.declare_dead(it, silent, Duration::ZERO, cx);
        }
    }

    /// A suspected member has not refuted in time.
    pub fn confirm(&mut self, it: &Swim, about: NodeId, cx: &mut Cx<Swim>) {
        let Some((Opinion { status: Status::Suspect, .. }, since)) = self.known.get(&about) else {
            return;
        };
        let suspected = cx.monotonic().since(*since);
        match it.suspicion_timeout().0.checked_sub(suspected.0) {
            // The timer has expired too early.
            Some(left @ 1..) => cx.set_timer(Timer::Suspicion(about), Duration(left)),
            Some(0) | None => self.declare_dead(it, about, suspected, cx),
        }
    }

    fn declare_dead(&mut self, it: &Swim, about: NodeId, suspected: Duration, cx: &mut Cx<Swim>) {
        cx.note(format_args!("declares {} dead", cx.name(about)));
        self.verdict = Some((about, suspected));
        let Opinion { incarnation, .. } = self.opinion(about);
        self.learn(it, about, Opinion { incarnation, status: Status::Dead }, cx);
    }

    pub fn begin_period(&mut self, it: &Swim, cx: &mut Cx<Swim>) {
        self.period += 1;
        self.asks = false;
        let me = cx.me();
        self.awaited = self.next_target(it, cx);
        if let Some(target) = self.awaited {
            cx.set_timer(Timer::Ping, it.ping_timeout);
            self.send(it, target, Verb::Ping, (me, target, self.period), cx);
        }
        if it.reconnects && self.period.is_multiple_of(it.reconnect.into()) {
            let dead = || self.known.iter().filter(|(_, (it, _))| it.status == Status::Dead);
            let next = dead().find(|(id, _)| *id > self.tried).or_else(|| dead().next());
            if let Some((target, _)) = next.copied() {
                self.tried = target;
                self.send(it, target, Verb::Ping, (me, target, self.period), cx);
            }
        }
    }

    /// The next member to ping, which is not known to be dead.
    fn next_target(&mut self, it: &Swim, cx: &mut Cx<Swim>) -> Option<NodeId> {
        let rest = if it.target == Target::Random { Round::default() } else { self.round };
        let fresh = Round::random(it.members - 1, cx.rng());
        [rest, fresh].into_iter().find_map(|mut round| {
            let mut others = round.by_ref().map(|index| it.other(cx.me(), index));
            let target = others.find(|id| self.opinion(*id).status != Status::Dead);
            self.round = round;
            target
        })
    }

    /// The pinged member has not answered: others may reach it.
    pub fn ask_others(&mut self, it: &Swim, cx: &mut Cx<Swim>) {
        let Some(target) = self.awaited else { return };
        let (me, period) = (cx.me(), self.period);
        let others = Round::random(it.members - 1, cx.rng()).map(|index| it.other(me, index));
        let able = |id: &NodeId| *id != target && self.opinion(*id).status == Status::Alive;
        let relays = collect(others.filter(able).take(it.relays.into()));
        self.asks = !relays.is_empty();
        for relay in relays {
            self.send(it, relay, Verb::PingReq, (me, target, period), cx);
        }
    }
}

/// The other members in a random order: from a random one on, in steps of a random length that reach all
/// of them. A thousand members would need much more memory for a thousand lists.
#[derive(Clone, Copy, Debug, Default, Hash)]
struct Round {
    others: u16,
    next: u16,
    step: u16,
    left: u16,
}

impl Round {
    fn random(others: u16, rng: &mut Rng) -> Round {
        let next = rng.below(others.into()) as u16;
        let step = 1 + rng.below(others.into()) as u16;
        // A step reaches all if it has no divisor in common with their number. The number itself plus
        // one is such a step.
        let step = (step..).find(|step| divisor(*step, others) == 1).unwrap_or(1);
        Round { others, next, step, left: others }
    }
}

impl Iterator for Round {
    type Item = u16;

    fn next(&mut self) -> Option<u16> {
        self.left = self.left.checked_sub(1)?;
        let next = (self.next + self.step) % self.others;
        Some(std::mem::replace(&mut self.next, next))
    }
}

/// The greatest common divisor.
fn divisor(a: u16, b: u16) -> u16 {
    if b == 0 { a } else { divisor(b, a % b) }
}

impl Swim {
    /// The member at a place in a round.
    fn other(&self, me: NodeId, index: u16) -> NodeId {
        NodeId((me.0 + 1 + index) % self.members)
    }
}
