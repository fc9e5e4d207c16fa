//! The costs of Paxos, compared with the literature.

use super::sent;
use crate::common;

/// Four messages for each acceptor; the literature's 4(n − 1) has a proposer that is an acceptor too.
#[test]
fn a_choice_takes_four_messages_an_acceptor() {
    for acceptors in 1..=9 {
        let run =
            common::run(&format!("pattern paxos proposers=1 acceptors={acceptors}\nuntil 1s"));
        assert_eq!(sent(run.as_ref()).count(), 4 * acceptors);
    }
}
