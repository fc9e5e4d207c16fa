//! Tests the names that users give to nodes.

use super::*;
use pattern::labels::Labels;

const TREE: &str = "\
faultline 1
pattern echo
seed 1
name n1 payments
until 6s
branch A from 2s
at 2.5s crash n0
until 6s
";

/// What the nodes of a branch are called.
fn labels(scenario: &Scenario, branch: BranchId) -> Vec<String> {
    assert_eq!(&read(&scenario.to_text()), scenario, "it can be printed and read back");
    let branch = scenario.branch(branch).expect("a branch");
    let names = branch.names().expect("the setup is in order");
    let labels = Labels::new(branch.pattern.info.roles, &names, &branch.given_names);
    names.ids().map(|id| labels.of(id).to_string()).collect()
}

#[test]
fn all_branches_have_the_names_and_an_empty_one_takes_a_name_away() {
    let mut scenario = read(TREE);
    let a = BranchId::Branch(0);
    assert_eq!(labels(&scenario, a), ["n0", "payments", "n2", "client"]);
    scenario.name_node(a, "c0", "  web   shop ").expect("a valid name");
    scenario.name_node(a, "n1", "").expect("it has a name");
    for branch in [BranchId::Trunk, a] {
        assert_eq!(labels(&scenario, branch), ["n0", "n1", "n2", "web shop"]);
    }
}

#[test]
fn two_nodes_cannot_have_one_name() {
    let mut scenario = read(TREE);
    let name =
        |scenario: &mut Scenario, node| scenario.name_node(BranchId::Trunk, node, "payments");
    assert_eq!(name(&mut scenario, "n0"), Err("n1 already has this name".into()));
    assert_eq!(name(&mut scenario, "n1"), Ok(()));
    assert_eq!(name(&mut scenario, "n9"), Err("The trunk has no node n9".into()));
}

#[test]
fn a_name_leaves_with_its_node_and_does_not_change_the_run() {
    let mut scenario = read(TREE);
    let before = scenario.setup.clone();
    scenario.name_node(BranchId::Trunk, "n2", "stock").expect("a valid name");
    assert_eq!(scenario.setup, before);
    scenario.edit(BranchId::Trunk, |it| it.set_param("nodes", "2")).expect("two nodes are enough");
    assert_eq!(labels(&scenario, BranchId::Trunk), ["n0", "payments", "client"]);
}

#[test]
fn a_branch_with_the_same_pattern_names_no_nodes() {
    let text = format!("{TREE}name n0 orders\n");
    let error = Scenario::parse(&text, &CATALOG).expect_err("the trunk names the nodes");
    assert_eq!((error.line, &*error.message), (9, "Nodes are named before the first branch"));
}
