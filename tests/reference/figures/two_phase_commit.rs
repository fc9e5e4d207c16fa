//! The costs of two-phase commit, compared with the literature: messages without failures, and how
//! long rows stay locked with one.

use super::{measured, sent};
use crate::common::run;
use transactions::two_phase_commit::Metric;
use transactions::two_phase_commit::message::Kind;

/// A transaction that writes a row at each of `n` participants.
fn transaction(n: u8) -> String {
    let rows: Vec<String> = (0..n).map(|row| char::from(b'a' + row).to_string()).collect();
    format!(
        "pattern two-phase-commit participants={n} coordinators=1 clients=1 request_every=0ms\n\
         at 0.1s input c0 begin {}",
        rows.join(" ")
    )
}

/// Four messages per participant, and two of the client.
#[test]
fn a_commit_without_failures_takes_four_messages_a_participant() {
    for n in 2..=8_u8 {
        let sim = run(&format!("{}\nuntil 1s", transaction(n)));
        let of_each = [Kind::Prepare, Kind::VoteYes, Kind::Commit, Kind::Ack];
        let count =
            |wanted: Kind| sent(sim.as_ref()).filter(|&(_, kind)| kind == wanted as u8).count();
        assert_eq!(of_each.map(count), [usize::from(n); 4], "{n} participants");
        let all = sent(sim.as_ref()).count();
        assert_eq!(all, 4 * usize::from(n) + 2, "{n} participants");
    }
}

/// Presumed abort saves the acknowledgements and the message to the participant that voted No. All
/// messages take the same time, and the No comes last: after an earlier No, late votes would have
/// to be answered too.
#[test]
fn an_abort_takes_a_message_less_than_three_a_participant() {
    for n in 2..=8_u8 {
        let refusal = format!("network latency=10ms\nat 0.05s input p{} refuse", n - 1);
        let lines = format!("{}\n{refusal}\nuntil 1s", transaction(n));
        let all = sent(run(&lines).as_ref()).count();
        assert_eq!(all, 3 * usize::from(n) - 1 + 2, "{n} participants");
    }
}

/// The longest time that a row was locked, in milliseconds.
fn longest_hold(lines: &str) -> u32 {
    measured(run(lines).as_ref(), Metric::Held).into_iter().max().expect("rows were locked")
}

/// With messages of 10 ms, rows are locked from the prepared record to the commit: for a vote and a
/// decision. If the coordinator is down for two seconds, they are locked that much longer, until
/// the participant asks again.
#[test]
fn rows_are_locked_for_two_messages_or_for_as_long_as_the_coordinator_is_away() {
    let fixed = "network latency=10ms";
    assert_eq!(longest_hold(&format!("{}\n{fixed}\nuntil 4s", transaction(3))), 20);
    let crash = "at 0.115s crash k0\nat 2.115s restart k0";
    let held = longest_hold(&format!("{}\n{fixed}\n{crash}\nuntil 4s", transaction(3)));
    assert!((2_000..=2_270).contains(&held), "{held} ms");
}
