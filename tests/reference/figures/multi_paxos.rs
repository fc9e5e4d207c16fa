//! The costs of Multi-Paxos, compared with the literature.

use super::sent;
use crate::common;

/// Paxos takes 4(n − 1) messages for a choice, if the proposer accepts too. A stable leader saves the half of
/// them for each command but the first.
#[test]
fn a_stable_leader_needs_half_of_the_messages() {
    for servers in 3..=9 {
        for commands in 1..=3 {
            let inputs: String = (1..=commands)
                .map(|number| format!("at {number}00ms input c0 put x={number}\n"))
                .collect();
            let run = common::run(&format!(
                "pattern multi-paxos servers={servers} clients=1 request_every=0ms\n\
                 network latency=10ms\n{inputs}until 1s"
            ));
            let phases = ["Prepare", "Promise", "Accept", "Accepted"];
            let name = |kind: u8| run.info().messages[usize::from(kind)].name;
            let sent = sent(run.as_ref()).filter(|&(_, kind)| phases.contains(&name(kind))).count();
            assert_eq!(sent, 4 * (servers - 1) + 2 * (servers - 1) * (commands - 1));
        }
    }
}
