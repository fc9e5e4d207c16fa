//! How to cause a fault of a review on a real system. Faultline only describes it.
//!
//! Faults that look alike in a diagram differ for callers: a killed process refuses connections at once, whereas a machine
//! that is off, frozen or cut off lets them time out.

use kernel::prose::{duration, list_at_most};
use kernel::time::Duration;
use language::model::Fails;
use language::quantity::Multiplier;

use super::fault::{Fault, LOSS, Length, Mode, SLOW_LINK, Scope};
use super::plan::Plan;

/// The most nodes of one side of a partition that are named.
const NAMED_MAX: usize = 12;

/// Two sentences for an operator.
pub(crate) struct Injection {
    pub inject: String,
    pub undo: String,
}

impl Plan {
    /// `watched` is the length of the run whose harm the operator is to see.
    pub(crate) fn injection(&self, fault: &Fault, watched: Duration) -> Injection {
        let target = &self.targets[fault.target];
        let name = match target.scope {
            Scope::Block => format!("every node of {}", target.name),
            Scope::Zone | Scope::Region => format!("every node in {}", target.name),
            _ => target.label(),
        };
        let between = || {
            let ends = Vec::from_iter(target.blocks.iter().map(|block| self.block_name(*block)));
            format!("between {}", ends.join(" and "))
        };
        let side = |index: usize| {
            let names = Vec::from_iter(target.sides[index].iter().map(|node| self.names.of(*node)));
            list_at_most(&names, NAMED_MAX)
        };
        let traffic = Multiplier(fault.traffic).number();

        const REMOVE_RULE: &str = "remove the firewall rule";
        let (inject, undo) = match (fault.mode, target.scope) {
            (Mode::Slow, Scope::Edge) => (
                format!(
                    "Delay all traffic {} by {} in each direction",
                    between(),
                    duration(SLOW_LINK)
                ),
                "remove the delay",
            ),
            // TCP would send lost packets again, so a firewall cannot cause this.
            (Mode::Failing, Scope::Edge) => (
                format!(
                    "In a proxy {}, discard {LOSS} of the requests and {LOSS} of the responses",
                    between()
                ),
                "let the proxy forward everything",
            ),
            (Mode::CutOff, Scope::Edge) => {
                (format!("Drop all packets {} (DROP, not REJECT)", between()), REMOVE_RULE)
            }
            (Mode::CutOff, _) => {
                (format!("Drop all packets to and from {name} (DROP, not REJECT)"), REMOVE_RULE)
            }
            (Mode::Split, _) => (
                format!(
                    "Drop all packets between one side ({}) and the other ({})",
                    side(0),
                    side(1)
                ),
                REMOVE_RULE,
            ),
            (Mode::Down | Mode::Restarted, _) => (
                format!(
                    "Drop all packets to and from {name}, then kill each process (SIGKILL), so that callers time out as after a power loss"
                ),
                "start each process again, and remove the firewall rule",
            ),
            (Mode::Killed, _) => (
                format!(
                    "Kill the process of {name} (SIGKILL) and leave its machine up, so that connections are refused"
                ),
                "start the process again, unless a supervisor has",
            ),
            (Mode::Paused, _) => {
                (format!("Freeze the process of {name} (SIGSTOP)"), "resume it (SIGCONT)")
            }
            (Mode::Slow, _) => (
                format!(
                    "Delay each query or step of work in {name} by {}, and let it complete",
                    duration(target.slow_work)
                ),
                "remove the delay",
            ),
            (Mode::Failing, _) => {
                let effect = match self.model.blocks[target.blocks[0]].reliability().fails {
                    Fails::Before => "without carrying them out",
                    Fails::After => "after carrying them out",
                };
                (
                    format!("Make {name} return an error for half of its requests, {effect}"),
                    "stop the errors",
                )
            }
            (Mode::Surging, _) => (
                format!("Raise the traffic from {name} to {traffic} times its rate, all at once"),
                "return to the usual rate",
            ),
            (Mode::Growing, _) => (
                format!(
                    "Raise the traffic from {name} to {traffic} times its rate, in even steps of a quarter"
                ),
                "return to the usual rate",
            ),
            (Mode::Deployed, _) => (format!("Deploy {} as you usually do", target.name), ""),
            (Mode::Flushed, _) => (format!("Flush all entries of {}", target.name), ""),
            (Mode::Story, _) => {
                ("Carry out the actions in the design's text, at their times".into(), "")
            }
        };

        let length = duration(fault.duration());
        let watched = duration(Duration::secs(watched.0.div_ceil(1_000_000)));
        let undo = match fault.length {
            _ if undo.is_empty() => "Nothing further.".into(),
            Length::ForGood => format!("Watch for at least {watched}; then {undo}."),
            Length::Brief | Length::Outlasting(_) => format!("After {length}, {undo}."),
        };
        Injection { inject: inject + ".", undo }
    }
}
