//! The numbers with which the proposers of Paxos outbid each other. Each proposer has its own: of two, one
//! uses 1, 3, 5 and so on, and the other 2, 4, 6.

/// The number of a proposal, or of a leadership. 0 is below all of them.
pub type Ballot = u32;

/// The lowest ballot of a proposer that is higher than `last`. Proposers are numbered from 0.
pub fn next(last: Ballot, proposer: u16, proposers: u16) -> Ballot {
    // A proposer's ballots are `first`, `first + step`, and so on. It skips those that are not above `last`.
    let first = u32::from(proposer) + 1;
    let step = u32::from(proposers);
    let skipped = (last + step - first) / step;
    first + skipped * step
}

/// The proposer whose ballot it is.
pub fn owner(ballot: Ballot, proposers: u16) -> u16 {
    (ballot.saturating_sub(1) % u32::from(proposers)) as u16
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_proposer_outbids_with_its_own_ballots() {
        for proposers in 1..=5 {
            for (last, proposer) in
                (0..20).flat_map(|last| (0..proposers).map(move |it| (last, it)))
            {
                let ballot = next(last, proposer, proposers);
                assert!(last < ballot && ballot <= last + u32::from(proposers));
                assert_eq!(owner(ballot, proposers), proposer);
            }
        }
    }
}
