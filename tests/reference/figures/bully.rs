//! How many messages an election of Bully takes, compared with the numbers in its paper: the leader
//! of `n` nodes has failed, and only one node notices and starts an election.

use super::sent;
use crate::common;
use kernel::time::Time;

/// The number of election messages after the leader has crashed and this node starts an election.
fn messages(nodes: u16, notices: u16) -> usize {
    let highest = nodes - 1;
    let text = format!(
        "faultline 1\npattern bully nodes={nodes} leader_timeout=20s coordinator_timeout=20s\n\
         at 0.5s crash n{highest}\nat 1s input n{notices} stand\nuntil 2s\n"
    );
    let sim = common::run(&text);
    let heartbeat = 3;
    sent(sim.as_ref()).filter(|&(at, kind)| at >= Time(1_000_000) && kind != heartbeat).count()
}

/// The lowest node notices, and each node above it starts an election too.
#[test]
fn the_lowest_node_costs_the_most() {
    for nodes in 3..=12_u16 {
        let n = usize::from(nodes);
        assert_eq!(messages(nodes, 0), n * n - n - 1, "{nodes} nodes");
    }
}

/// The next highest node notices: one message to the failed leader, and the announcements.
#[test]
fn the_next_highest_costs_the_least() {
    for nodes in 3..=12_u16 {
        assert_eq!(messages(nodes, nodes - 2), usize::from(nodes) - 1, "{nodes} nodes");
    }
}
