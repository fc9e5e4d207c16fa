//! The branches that are not shown, as thin lanes that leave the shown one.
//!
//! They follow from the actions alone, so the branches do not have to be run.

use kernel::time::Time;
use scenario::{BranchId, Scenario, shared_until};

/// A branch that is not shown.
#[derive(Clone, Debug, PartialEq)]
pub struct BranchLane {
    /// The branch.
    pub branch: BranchId,
    /// Its name.
    pub name: String,
    /// The time at which it leaves the shown branch.
    pub from: Time,
    /// Its end.
    pub to: Time,
    /// The times of its actions that the shown branch does not have.
    pub acts: Vec<Time>,
}

/// The branches of a scenario that are not shown, in order.
pub fn branch_lanes(document: &Scenario, shown: BranchId) -> Vec<BranchLane> {
    // A trial is a run of its own, which has not left any other.
    let is_branch = matches!(shown, BranchId::Trunk | BranchId::Branch(_));
    let Some(here) = document.branch(shown).filter(|_| is_branch) else { return Vec::new() };
    let ghost = |branch: BranchId| {
        let other = document.branch(branch).filter(|_| branch != shown)?;
        let from = shared_until(here, other).min(here.until).min(other.until);
        let shared = &here.setup.actions;
        let own = other.setup.actions.iter().filter(|it| it.at >= from && !shared.contains(it));
        let acts = own.map(|timed| timed.at).collect();
        let name = document.branch_name(branch);
        Some(BranchLane { branch, name, from, to: other.until, acts })
    };
    document.branch_ids().filter_map(ghost).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    const TEXT: &str = "faultline 1\npattern raft\nseed 1\nat 1s crash n0\nat 3s restart n0\n\
                        until 6s\nbranch A from 2s\nat 2s crash n1\nat 3s restart n0\nuntil 5s\n\
                        branch B from 0s\nseed 2\nuntil 4s\n";

    fn lanes(shown: BranchId) -> Vec<(String, u64, u64, usize)> {
        let scenario = Scenario::parse(TEXT, catalogue::ALL).expect("a scenario");
        let second = |at: Time| at.0 / 1_000_000;
        let ghosts = branch_lanes(&scenario, shown).into_iter();
        ghosts.map(|it| (it.name, second(it.from), second(it.to), it.acts.len())).collect()
    }

    #[test]
    fn each_branch_leaves_the_shown_one_at_its_first_difference() {
        assert_eq!(lanes(BranchId::Trunk), [("A".into(), 2, 5, 1), ("B".into(), 0, 4, 0)]);
        let trunk = lanes(BranchId::Branch(0));
        assert_eq!(trunk[0].0, "trunk");
        // Just before the first action that only the branch has.
        assert_eq!((trunk[0].1, trunk[0].2, trunk[0].3), (1, 6, 0));
    }

    #[test]
    fn without_branches_there_is_nothing_beside_the_trunk() {
        assert!(branch_lanes(&Scenario::new(catalogue::ALL[0]), BranchId::Trunk).is_empty());
        assert!(lanes(BranchId::Branch(7)).is_empty());
    }
}
