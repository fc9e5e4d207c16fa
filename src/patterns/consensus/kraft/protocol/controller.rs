//! A KRaft controller: it votes, fetches the metadata log, or leads.
//!
//! A follower whose fetches time out asks for pre-votes. With a majority of them it becomes a candidate in the next
//! epoch, and with a majority of votes the leader. The leader responds to fetches, and commits what a majority has
//! fetched. It also appends the records that register, fence and unfence brokers, whose fetches are their heartbeats.

use super::replica::end;
use super::*;
use common::quorum::majority;

states! {
    pub enum State {
        /// Fetches from the leader, or looks for it and asks for pre-votes.
        Follower: Quiet at (14, 50);
        /// Asks the others for their votes.
        Candidate: Trying at (50, 14);
        /// Writes the metadata log.
        Leader: Leading at (86, 50);
    }
    moves {
        Follower -> Candidate: "pre-votes";
        Candidate -> Leader: "votes";
        Candidate -> Follower: "not elected";
        Leader -> Follower: "deposed, or alone";
    }
}

/// The volatile state of a controller. Its epoch, its vote and its log are on disk.
#[derive(Clone, Debug, Hash)]
pub struct Controller {
    pub(crate) state: State,
    pub(crate) replica: Replica,
    /// A candidate's voters; at a leader, the controllers that have fetched since its last timeout. Includes itself.
    supporters: NodeSet,
    /// At a leader: the length of each follower's log, according to its last fetch.
    log_lengths: VecMap<NodeId, Offset>,
    /// At a follower: whether a fetch has succeeded since its last timeout.
    has_fetched: bool,
    /// At a follower: who would vote for it, including itself. Empty unless it is holding a pre-vote.
    pub(crate) pre_votes: NodeSet,
}

impl Controller {
    pub(super) fn boot(cx: &mut Context) -> Controller {
        let mut controller = Controller {
            state: State::Follower,
            replica: Replica::default(),
            supporters: NodeSet::default(),
            log_lengths: VecMap::default(),
            has_fetched: false,
            pre_votes: NodeSet::default(),
        };
        controller.become_follower(cx);

        // A new cluster has no leader to wait for, so its first controller starts an election immediately.
        if cx.disk.epoch == 0 && cx.index() == 0 {
            cx.set_timer(Timer::Timeout, Duration::ZERO);
        }
        controller
    }

    pub(super) fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context) {
        let previous_epoch = cx.disk.epoch;
        if !self.replica.is_current(cx, from, &message) {
            return;
        }
        // A newer epoch ends a candidacy or a leadership.
        if cx.disk.epoch != previous_epoch {
            self.become_follower(cx);
        }

        match (message, self.state) {
            (Message::PreVote { end, .. }, State::Follower | State::Candidate) => {
                self.on_pre_vote(from, end, cx);
            }
            (Message::PreVoteGranted(_), State::Follower) if !self.pre_votes.is_empty() => {
                self.pre_votes.insert(from);
                if is_majority(self.pre_votes, cx) {
                    self.become_candidate(cx);
                }
            }
            (Message::Vote { end, .. }, State::Follower) => self.on_vote(from, end, cx),
            (Message::VoteGranted(_), State::Candidate) => {
                self.supporters.insert(from);
                if is_majority(self.supporters, cx) {
                    self.become_leader(cx);
                }
            }
            (Message::Fetch { end, start, .. }, State::Leader) => {
                self.on_fetch(from, end, start, cx);
            }
            (Message::Fetch { .. }, _) => self.replica.name_leader(cx, from),
            (response, State::Follower) => self.on_fetch_response(from, response, cx),
            // A late response, or a request for a vote that this candidate or leader will not give.
            _ => {}
        }
    }

    pub(super) fn on_timer(&mut self, timer: Timer, cx: &mut Context) {
        match timer {
            Timer::Fetch => self.replica.fetch(cx),
            Timer::Session(broker) => self.on_session_timeout(broker, cx),
            _ => self.on_timeout(cx),
        }
    }

    fn become_follower(&mut self, cx: &mut Context) {
        self.state = State::Follower;
        self.has_fetched = false;
        self.pre_votes = NodeSet::default();
        cx.set_timer(Timer::Fetch, cx.params().fetch_every);
        reset_timeout(cx);
    }

    /// A successful fetch is the leader's heartbeat, so it also calls off a pre-vote.
    fn on_fetch_response(&mut self, from: NodeId, response: Message, cx: &mut Context) {
        if self.replica.on_answer(cx, from, response) {
            self.has_fetched = true;
            self.pre_votes = NodeSet::default();
            reset_timeout(cx);
        }
    }

    /// A follower has lost its leader, a candidate was not elected, or a leader must check its quorum.
    fn on_timeout(&mut self, cx: &mut Context) {
        let only_me = NodeSet::of(cx.me());
        let supporters = std::mem::replace(&mut self.supporters, only_me);

        // A leader without a majority can commit nothing, so it resigns, and brokers look for another.
        if self.state == State::Leader && is_majority(supporters, cx) {
            return reset_timeout(cx);
        }
        // Before the first epoch there is no leader to disturb.
        if cx.disk.epoch == 0 {
            return self.become_candidate(cx);
        }

        // A pre-vote leaves the epoch unchanged, so a controller that cannot win deposes nobody.
        self.become_follower(cx);
        self.replica.leader = None;
        self.pre_votes = only_me;
        broadcast(&Message::PreVote { epoch: cx.disk.epoch, end: end(&cx.disk.log) }, cx);
    }

    /// A pre-vote promises nothing, so a controller without a leader grants one to everybody that it could vote for.
    fn on_pre_vote(&self, from: NodeId, candidate_end: End, cx: &mut Context) {
        let has_leader = self.has_fetched && self.replica.leader.is_some();
        if !has_leader && candidate_end >= end(&cx.disk.log) {
            cx.send(from, Message::PreVoteGranted(cx.disk.epoch));
        }
    }

    fn become_candidate(&mut self, cx: &mut Context) {
        reset_timeout(cx);
        cx.cancel_timer(Timer::Fetch);
        self.state = State::Candidate;
        self.replica.leader = None;
        self.pre_votes = NodeSet::default();

        cx.disk.epoch += 1;
        cx.disk.vote = Some(cx.me());
        self.supporters = NodeSet::of(cx.me());
        broadcast(&Message::Vote { epoch: cx.disk.epoch, end: end(&cx.disk.log) }, cx);
    }

    /// One vote per epoch allows at most one leader. Comparing the logs ensures that it has all committed records.
    fn on_vote(&mut self, from: NodeId, candidate_end: End, cx: &mut Context) {
        if cx.disk.vote.is_none_or(|vote| vote == from) && candidate_end >= end(&cx.disk.log) {
            cx.disk.vote = Some(from);
            self.pre_votes = NodeSet::default();
            reset_timeout(cx);
            cx.send(from, Message::VoteGranted(cx.disk.epoch));
        }
    }

    fn become_leader(&mut self, cx: &mut Context) {
        self.state = State::Leader;
        self.log_lengths = VecMap::default();
        self.replica.leader = Some(cx.me());
        let epoch = cx.disk.epoch;
        cx.note(format_args!("leads epoch {epoch}"));
        reset_timeout(cx);

        // Sessions are not in the log, so each broker gets a full one in which to find the new leader.
        for broker in cx.nodes(BROKER) {
            cx.set_timer(Timer::Session(broker), cx.params().session_timeout);
        }
        // Records of earlier epochs can only be committed together with one of this epoch.
        append(Record::LeaderChange, cx);
    }

    /// The leader sends what follows the end of a replica's log, if that log is a prefix of its own.
    fn on_fetch(&mut self, from: NodeId, after: End, incarnation: u32, cx: &mut Context) {
        let (last_epoch, length) = after;
        let Disk { epoch, ref log, .. } = *cx.disk;

        // Logs that share a record share all earlier ones, so it is enough to compare the replica's last record.
        if log.get(..length as usize).is_none_or(|prefix| end(prefix) != after) {
            // The replica drops at least that record, and all that lies where the leader has later epochs.
            let epoch_end = log.partition_point(|entry| entry.epoch <= last_epoch) as Offset;
            let keep = epoch_end.min(length - 1);
            return cx.send(from, Message::DivergingEpoch { epoch, after, keep });
        }

        // Only brokers have an incarnation, and they do not count towards a majority.
        if incarnation > 0 {
            on_broker_heartbeat(from, incarnation, length, cx);
        } else {
            self.supporters.insert(from);
            self.log_lengths.insert(from, length);
            self.advance_high_watermark(cx);
        }

        let records = cx.disk.log[length as usize..].to_vec();
        let high_watermark = self.replica.high_watermark;
        cx.send(from, Message::FetchResponse { epoch, after, records, high_watermark });
    }

    /// Commits the longest prefix of the log that a majority has stored.
    fn advance_high_watermark(&mut self, cx: &Context) {
        let log = &cx.disk.log;
        let mut lengths = collect(self.log_lengths.iter().map(|(_, length)| *length));
        lengths.push(log.len() as Offset);
        lengths.sort_unstable_by(|a, b| b.cmp(a));
        let quorum = usize::from(majority(cx.params().controllers));
        let Some(&stored) = lengths.get(quorum - 1) else { return };

        // A later leader could still overwrite a record of an earlier epoch, even if a majority has it.
        if stored > self.replica.high_watermark && log[stored as usize - 1].epoch == cx.disk.epoch {
            self.replica.high_watermark = stored;
        }
    }

    /// The leader fences a broker that has stopped fetching, so that another can take over the partition.
    fn on_session_timeout(&self, broker: NodeId, cx: &mut Context) {
        let metadata = Metadata::of(&cx.disk.log);
        let is_unfenced = metadata.broker(broker).is_some_and(|known| known.fenced.is_none());
        if self.state == State::Leader && is_unfenced {
            append(Record::Fence(broker), cx);
        }
    }
}

/// The leader renews a broker's session. It consults uncommitted records too, so that it appends none twice.
fn on_broker_heartbeat(broker: NodeId, incarnation: u32, log_length: Offset, cx: &mut Context) {
    cx.set_timer(Timer::Session(broker), cx.params().session_timeout);
    match Metadata::of(&cx.disk.log).broker(broker) {
        Some(registration) if registration.start >= incarnation => {
            // A broker may only serve again once it has caught up with the record that fenced it.
            if registration.fenced.is_some_and(|offset| log_length > offset) {
                append(Record::Unfence(broker), cx);
            }
        }
        // The broker is new, or has restarted.
        _ => append(Record::Register(broker, incarnation), cx),
    }
}

/// The timeout is random, so that controllers rarely start elections at the same time and split the vote.
fn reset_timeout(cx: &mut Context) {
    let (shortest, longest) = cx.params().fetch_timeout;
    let timeout = cx.rng().between(shortest, longest);
    cx.set_timer(Timer::Timeout, timeout);
}

fn is_majority(controllers: NodeSet, cx: &Context) -> bool {
    controllers.len() >= majority(cx.params().controllers)
}

fn broadcast(message: &Message, cx: &mut Context) {
    for controller in cx.peers() {
        cx.send(controller, message.clone());
    }
}

fn append(record: Record, cx: &mut Context) {
    cx.disk.log.push(Entry { epoch: cx.disk.epoch, record });
}
