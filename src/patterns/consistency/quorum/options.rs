//! The options of quorum replication: the parameters, input and hooks that `Extensible` adds to the released pattern.

use super::client::Command;
use super::protocol::maintenance::{Kind, Maintenance, Task};
use super::*;
use kernel::action::{Action, LinkChange, LinkSettings};

choices! {
    /// When a coordinator repairs the stale replicas that a read has found.
    pub enum ReadRepair {
        /// After it has responded.
        Background = "background";
        /// Before it responds.
        Blocking = "blocking";
    }
}

choices! {
    /// What clients do by themselves.
    pub enum Mix {
        /// Each reads and writes in turn.
        Mixed = "mixed";
        /// The first writes, and the others read at random times.
        Probe = "probe";
    }
}

params! {
    /// The further parameters.
    pub struct Options {
        /// Whether a read repairs stale replicas in the background, or blocks until `W` replicas have its result.
        read_repair: ReadRepair = ReadRepair::Background, "Read repair";
        /// How often each node compares its Merkle tree with that of another replica; 0ms turns this off.
        repair_every: Duration = Duration::ZERO, "Anti-entropy interval", in Duration::ZERO..=secs(864_000);
        /// How long a replica keeps the tombstone of a deleted value; 0ms keeps it forever.
        gc_grace: Duration = Duration::ZERO, "Tombstone grace period", in Duration::ZERO..=secs(864_000);
        /// With mixed, each client reads and writes in turn. With probe, the first one only writes, and the others
        /// read at random times, ten times as often, to measure staleness.
        workload: Mix = Mix::Mixed, "Workload";
    }
    safeguards {
        /// Tombstones are dropped on schedule, even during an outage. A replica that has missed a delete then
        /// brings the value back.
        outlasts_outages = "grace-period", "Grace period outlasts every outage", breaks "stays-deleted";
    }
}

inputs! {
    pub enum Input {
        /// Deletes the values of a key that this client has read or written before.
        Delete(Key) = "delete x", for CLIENT;
    }
}

impl Extensible for Quorum {
    type Options = Options;
    type AddedMsg = Maintenance;
    type AddedTimer = Task;
    type AddedInput = Input;

    const INFO_WITH: &'static Info = &super::INFO;
    const ADDED_MESSAGES: &'static [pattern::declare::MessageKind] = Kind::ALL;
    const ADDED_TIMERS: &'static [pattern::declare::TimerKind] = Task::ALL;
    const ADDED_INPUTS: &'static [InputSpec] = Input::ALL;

    fn on_added_message(
        &self,
        node: &mut Node,
        disk: &mut Disk,
        from: NodeId,
        message: Maintenance,
        cx: &mut Cx<Quorum>,
    ) {
        if let Node::Replica(replica) = node {
            replica.on_maintenance(from, message, &mut Context::new(self, disk, cx));
        }
    }

    fn on_added_timer(&self, node: &mut Node, disk: &mut Disk, task: Task, cx: &mut Cx<Quorum>) {
        if let Node::Replica(replica) = node {
            replica.on_task(task, &mut Context::new(self, disk, cx));
        }
    }

    fn parse_added_input(&self, _: &Options, text: &str) -> Option<Result<Input, String>> {
        match text.strip_prefix("delete ").map(str::as_bytes) {
            Some([letter]) if letter.is_ascii_lowercase() => Some(Ok(Input::Delete(Key(*letter)))),
            _ if self.parse_input(text).is_ok() => None,
            _ => Some(Err(pattern::macros::unknown_input(text, super::WithOptions::INPUTS))),
        }
    }

    fn on_added_input(&self, node: &mut Node, disk: &mut Disk, input: &Input, cx: &mut Cx<Quorum>) {
        if let (Node::Client(client), Input::Delete(key)) = (node, input) {
            client.enqueue(Command::Delete(*key), &mut Context::new(self, disk, cx));
        }
    }

    fn describe_added(&self, message: &Maintenance) -> MessageView {
        view::maintenance(message)
    }

    fn validate_with(&self, options: &Options) -> Result<(), String> {
        if options.read_repair == ReadRepair::Blocking && self.quorums == Quorums::Sloppy {
            return Err("read_repair=blocking needs quorums=strict".into());
        }
        self.validate()
    }

    /// A write that is still in flight when its tombstone is dropped cannot be told from a new one.
    fn excludes_with(&self, options: &Options, fault: &Action) -> Option<String> {
        let Options { gc_grace, .. } = *options;
        let delay = match *fault {
            _ if gc_grace == Duration::ZERO => return None,
            Action::Fire(_, "next compaction") => {
                return Some("an early compaction shortens the grace period".into());
            }
            Action::Delay(_, delay) | Action::Swizzle(_, delay) => delay,
            Action::Shape(_, LinkChange { latency: Some(latency), .. }) => {
                Network::from(LinkSettings { latency, ..LinkSettings::default() }).delay()
            }
            _ => return None,
        };
        (delay * 2 > gc_grace)
            .then(|| format!("a message may be delayed for more than half of gc_grace={gc_grace}"))
    }

    /// State diagrams show each state or transition listed here only if its condition holds.
    fn allows_with(&self, options: &Options, role: u8, edge: &Edge) -> bool {
        let purges = options.gc_grace > Duration::ZERO;
        // The writes of a single client are never concurrent.
        only_if!(role, edge; super::NODE in super::replica::State {
            Siblings: self.vectors && self.clients > 1;
            Agreed -> Empty: purges;
            Siblings -> Empty: purges;
        })
    }
}
