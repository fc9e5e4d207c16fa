//! The kinds of fault that there are, by name: what a pattern tolerates, and what a search
//! may try. How often and on whom is for the search to decide.

use std::fmt;
use std::str::FromStr;

use kernel::action::{Action, LinkChange, LinkSettings, Ppm, Timed};
use kernel::clock::ClockChange;
use kernel::time::Duration;

/// A kind of fault.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Fault {
    /// Nodes crash, and boot again with their disks.
    Crash,
    /// Nodes are paused, and resume with the accumulated events.
    Pause,
    /// The network is partitioned.
    Partition,
    /// Single links lose all messages, often in one direction only.
    Cut,
    /// Single links lose some messages.
    Loss,
    /// Single links duplicate messages.
    Duplication,
    /// Single links are slow, and messages overtake each other.
    Delay,
    /// An input of the pattern at a bad moment, which is not a fault by itself.
    Input,
    /// Nodes need much time for each event.
    Slow,
    /// Clocks have an offset and a drift.
    Clock,
    /// Messages from and to some nodes are held, and delivered later all at once.
    Clog,
    /// Timers expire early, like after a clock jump or a pause.
    Timer,
    /// Nodes lose their disks.
    Wipe,
}

impl Fault {
    /// All kinds.
    pub const ALL: &[Fault] = &[
        Fault::Crash,
        Fault::Pause,
        Fault::Partition,
        Fault::Cut,
        Fault::Loss,
        Fault::Duplication,
        Fault::Delay,
        Fault::Input,
        Fault::Slow,
        Fault::Clock,
        Fault::Clog,
        Fault::Timer,
        Fault::Wipe,
    ];

    /// All kinds except the loss of disks. Protocols for the crash-recovery model tolerate these.
    pub const SPARING_DISKS: &[Fault] = match Fault::ALL {
        [sparing @ .., Fault::Wipe] => sparing,
        _ => panic!("the loss of disks is the last kind"),
    };

    /// The kinds of fault that an action is. Repairs and inputs are none.
    pub fn of(action: &Action) -> Vec<Fault> {
        let fault = match action {
            Action::Crash(_) => Fault::Crash,
            Action::Pause(_) => Fault::Pause,
            Action::Partition(_) => Fault::Partition,
            Action::Cut(_) => Fault::Cut,
            Action::Shape(_, change) => return Fault::of_link(*change),
            Action::Drop(_) => Fault::Loss,
            Action::Delay(..) | Action::Deliver(_) => Fault::Delay,
            Action::Duplicate(_) => Fault::Duplication,
            Action::Slow(_, by) if *by > Duration::ZERO => Fault::Slow,
            Action::Clock(_, change) if *change != ClockChange::default() => Fault::Clock,
            Action::Wipe(_) => Fault::Wipe,
            Action::Fire(..) => Fault::Timer,
            Action::Clog(_) | Action::Swizzle(..) => Fault::Clog,
            Action::Restart(_)
            | Action::Resume(_)
            | Action::Heal(_)
            | Action::Unclog(_)
            | Action::Input(..)
            | Action::Slow(..)
            | Action::Clock(..) => return Vec::new(),
        };
        vec![fault]
    }

    /// The kinds of fault that the settings of a link are.
    pub(crate) fn of_link(change: LinkChange) -> Vec<Fault> {
        let some = |share: Option<Ppm>| share.is_some_and(|share| share.0 > 0);
        let usual = LinkSettings::default().latency;
        let kinds = [
            (some(change.loss), Fault::Loss),
            (some(change.duplication), Fault::Duplication),
            (change.latency.is_some_and(|latency| latency != usual), Fault::Delay),
        ];
        kinds.into_iter().filter(|(is, _)| *is).map(|(_, kind)| kind).collect()
    }

    /// After how many of these actions a fault has struck that is none of those claimed to be survived;
    /// none if that never happens. The network may be such a fault from the start.
    pub fn beyond(claimed: &[Fault], network: LinkSettings, actions: &[Timed]) -> Option<u32> {
        let beyond = |faults: Vec<Fault>| faults.iter().any(|fault| !claimed.contains(fault));
        if beyond(Fault::of_link(network.into())) {
            return Some(0);
        }
        let first = actions.iter().position(|timed| beyond(Fault::of(&timed.action)));
        first.map(|first| first as u32 + 1)
    }

    /// Faults of this kind, in a sentence.
    pub(crate) fn description(self) -> &'static str {
        match self {
            Fault::Crash => "crashes",
            Fault::Pause => "pauses",
            Fault::Partition => "partitions",
            Fault::Cut => "cut links",
            Fault::Loss => "lost messages",
            Fault::Duplication => "duplicated messages",
            Fault::Delay => "delayed messages",
            Fault::Input => "inputs",
            Fault::Slow => "slow nodes",
            Fault::Clock => "wrong clocks",
            Fault::Clog => "held messages",
            Fault::Timer => "timers that expire early",
            Fault::Wipe => "lost disks",
        }
    }

    /// Its name on the command line.
    pub fn name(self) -> &'static str {
        match self {
            Fault::Crash => "crash",
            Fault::Pause => "pause",
            Fault::Partition => "partition",
            Fault::Cut => "cut",
            Fault::Loss => "loss",
            Fault::Duplication => "duplication",
            Fault::Delay => "delay",
            Fault::Input => "input",
            Fault::Slow => "slow",
            Fault::Clock => "clock",
            Fault::Clog => "clog",
            Fault::Timer => "timer",
            Fault::Wipe => "wipe",
        }
    }
}

impl fmt::Display for Fault {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())
    }
}

impl FromStr for Fault {
    type Err = String;
    fn from_str(text: &str) -> Result<Fault, String> {
        let found = Fault::ALL.iter().copied().find(|fault| fault.name() == text);
        found.ok_or_else(|| {
            let names: Vec<_> = Fault::ALL.iter().map(|fault| fault.name()).collect();
            format!("“{text}” is not a kind of fault; there are {}", names.join(", "))
        })
    }
}
