//! A server of a group. It passes every command through the group's Raft log, so all its servers [`execute`] the same
//! commands in the same order, and have the same shards. Raft itself is in [`common::replicated`].

use super::*;
use common::replicated::{Port, Replica};

#[derive(Clone, Debug, Hash)]
pub struct Server {
    pub(crate) replica: Replica,
    /// The state machine: what the group has of each shard, after the entries that this server has executed.
    pub(crate) shards: Vec<Holding>,
    /// The requests that it has forwarded to the leader and not executed yet: the last of each caller for each shard.
    forwarded: Vec<Entry>,
}

/// What a group has of a shard. The shard is frozen if the group has its contents, but does not serve it.
#[derive(Clone, Debug, Default, Hash)]
pub(crate) struct Holding {
    /// The configuration for which the shard was last frozen or installed.
    pub(crate) number: u32,
    pub(crate) serves: bool,
    pub(crate) contents: Option<Contents>,
}

impl Server {
    pub(super) fn boot(cx: &mut Context) -> Server {
        let params = cx.params();
        let me = NodeId(cx.index());
        let (log, peers) = &mut split(cx);
        let replica = Replica::boot(me, params.servers, params.heartbeat, log, peers);
        let shards = first_holdings(params, params.group_of(cx.me()));
        let mut server = Server { replica, shards, forwarded: Vec::new() };
        server.apply_committed(cx);
        server
    }

    pub(super) fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context) {
        let (log, peers) = &mut split(cx);
        match message {
            Message::Server(message) => {
                self.replica.on_message(log, NodeId(from.0 - peers.first), message, peers);
            }
            Message::Request(entry) if self.replica.leads() => {
                self.replica.propose(log, entry, peers)
            }
            Message::Request(entry) => self.forward(from, entry, peers),
            // These messages are for other roles.
            Message::Reply(_) | Message::Query | Message::Config(_) => {}
        }
        self.apply_committed(cx);
    }

    /// Raft's election timeout or heartbeat.
    pub(super) fn on_timer(&mut self, cx: &mut Context) {
        let (log, peers) = &mut split(cx);
        self.replica.on_due(log, peers);
        self.apply_committed(cx);
    }

    /// Passes a request on to the leader. Without a leader the request is dropped, and its caller retries.
    fn forward(&mut self, from: NodeId, entry: Entry, peers: &mut Peers) {
        let Some(leader) = self.replica.leader else { return };
        let (caller, command) = &entry;
        if from == *caller {
            self.forwarded.retain(|(other, old)| other != caller || old.shard() != command.shard());
            self.forwarded.push(entry.clone());
        }
        peers.cx.send(NodeId(peers.first + leader.0), Message::Request(entry));
    }

    fn apply_committed(&mut self, cx: &mut Context) {
        let params = cx.params();
        while let Some((_, entry, has_proposed)) = self.replica.next(&cx.disk.log) {
            // A new leader's first entry is a no-op.
            let Some(entry) = entry else { continue };
            let has_forwarded = self.forwarded.extract_if(.., |other| *other == entry).count() > 0;
            let (caller, command) = entry;
            let reply = execute(params, &mut self.shards, caller, command);
            if has_proposed && matches!(reply, Reply::Done(..)) {
                cx.measure(Metric::AtX as u8 + params.group_of(cx.me()) as u8, 1);
            }

            // The server that forwarded the request replies too, because the leader may not reach the caller.
            if has_proposed || has_forwarded {
                cx.send(caller, Message::Reply(reply));
            }
        }
    }
}

pub(crate) fn first_holdings(params: &RaftKvShards, group: Group) -> Vec<Holding> {
    let holding = |owner| {
        let serves = owner == group;
        Holding { number: 1, serves, contents: serves.then(Contents::default) }
    };
    Config::first(params).owners.into_iter().map(holding).collect()
}

/// Executes a committed command. A duplicate changes nothing, but gets a reply, because the first may have been lost.
pub(crate) fn execute(
    params: &RaftKvShards,
    shards: &mut [Holding],
    caller: NodeId,
    command: Command,
) -> Reply {
    let shard = command.shard();
    let holding = &mut shards[usize::from(shard)];

    // Without the safeguard `numbers`, a late duplicate from an earlier move is executed like a new step.
    let ignores_numbers = !params.numbers;
    match command {
        Command::Client { serial, append, .. } => {
            // Ownership is checked here and not on arrival, because a freeze may precede the request in the log.
            let Holding { serves: true, contents: Some(contents), .. } = holding else {
                return Reply::WrongGroup(serial);
            };
            let last_serial = contents.sessions.get_or_insert_with(caller, || 0);
            if serial > *last_serial {
                *last_serial = serial;
                contents.list.extend(append);
            }
            Reply::Done(serial, contents.list.clone())
        }
        Command::Freeze(number, _) => {
            if number > holding.number || ignores_numbers {
                holding.number = number;
                // Without the safeguard the group keeps accepting appends, which the copy lacks.
                if params.freezes {
                    holding.serves = false;
                }
            }
            // A restarted controller may ask after the delete. The new owner then ignores the empty copy.
            Reply::Frozen(number, shard, holding.contents.clone().unwrap_or_default())
        }
        Command::Install(number, _, mut contents) => {
            if number > holding.number || ignores_numbers {
                // Without the sessions, the group cannot recognise the retry of a request that the old owner executed.
                if !params.sessions_move {
                    contents.sessions = VecMap::default();
                }
                *holding = Holding { number, serves: true, contents: Some(contents) };
            }
            Reply::Installed(number, shard)
        }
        Command::Delete(number, _) => {
            // If the numbers differ, the shard has come back since.
            if number == holding.number || ignores_numbers {
                holding.serves = false;
                holding.contents = None;
            }
            Reply::Deleted(number, shard)
        }
    }
}

impl Command {
    fn shard(&self) -> Shard {
        let (Command::Client { shard, .. }
        | Command::Freeze(_, shard)
        | Command::Install(_, shard, _)
        | Command::Delete(_, shard)) = self;
        *shard
    }
}

/// Connects Raft, which numbers its servers from 0, with the nodes of one group.
struct Peers<'a, 'w> {
    /// The node id of the group's first server.
    first: u16,
    cx: &'a mut Cx<'w, RaftKvShards>,
}

/// The two parts of the context that Raft needs.
fn split<'a, 'w>(cx: &'a mut Context<'_, 'w>) -> (&'a mut replicated::Disk<Entry>, Peers<'a, 'w>) {
    let Context { disk, cx, .. } = cx;
    (&mut disk.log, Peers { first: cx.me().0 - cx.index(), cx })
}

impl Port<Entry> for Peers<'_, '_> {
    fn post(&mut self, to: NodeId, message: replicated::Message<Entry>) {
        self.cx.send(NodeId(self.first + to.0), Message::Server(message));
    }

    fn wait(&mut self, timeout: Timeout, heartbeat: Duration) {
        Port::<Entry>::wait(self.cx, timeout, heartbeat);
    }

    fn clock(&self) -> Time {
        self.cx.monotonic()
    }
}
