//! Partitions and cuts survive a change of the number of nodes.

use scenario::Scenario;

use crate::common::{self, run_to};

/// The actions of a pattern after a parameter has changed.
fn after(header: &str, action: &str, (key, value): (&str, &str)) -> String {
    let text = format!("faultline 1\npattern {header}\nat 1s {action}\n");
    let mut scenario = Scenario::parse(&text, catalogue::ALL).unwrap();
    scenario.set_param(key, value).unwrap();
    let lines = scenario.write_actions(&scenario.setup.actions);
    lines.into_iter().map(|(_, line)| line).collect()
}

#[test]
fn new_servers_join_the_main_side() {
    for (action, expected) in [
        ("partition n0 | n1 n2", "partition n0 | n1..n4"),
        ("partition n0 n1 | n2 c0", "partition n0 n1 n3 n4 | n2 c0"),
        ("partition c0 | n0 n1 n2", "partition c0 | n0..n4"),
        // The author has left a server on both sides.
        ("partition n0 | n1", "partition n0 | n1"),
        ("cut n0>n1 n0>n2", "cut n0>n1 n0>n2 n0>n3 n0>n4"),
        ("cut n0-n1", "cut n0-n1"),
    ] {
        let spelled = after("raft nodes=5", expected, ("nodes", "5"));
        assert_eq!(after("raft nodes=3", action, ("nodes", "5")), spelled, "{action}");
    }
}

#[test]
fn a_side_that_was_moved_stays_cut_off_when_the_sizes_change() {
    let text = "faultline 1\npattern raft nodes=5\n# main side 2 at 1s\nat 1s partition n0 n1 n2 | n3 n4\n";
    let mut scenario = Scenario::parse(text, catalogue::ALL).unwrap();
    for nodes in ["4", "7", "5"] {
        scenario.set_param("nodes", nodes).unwrap();
        let sim = run_to(&common::scenario(&scenario.to_text()), kernel::time::Time(1_000_000));
        let said = run::faults::in_force(&*sim).unwrap();
        assert!(said.starts_with("n0, n1 and n2 are cut off from"), "{nodes}: {said}");
    }
}

#[test]
fn no_larger_cluster_bridges_the_cut_of_its_first_node() {
    let mut grown = 0;
    for entry in catalogue::ALL.iter().filter(|entry| entry.editor.is_none()) {
        let mut scenario = Scenario::new(entry);
        let nodes: Vec<_> = scenario.names().unwrap().ids().collect();
        let first = scenario.names().unwrap().of(nodes[0]).to_string();
        let sides = vec![nodes[1..].to_vec(), nodes[..1].to_vec()];
        scenario.act(kernel::time::Time::ZERO, kernel::action::Action::Partition(sides)).unwrap();

        for param in (entry.params)() {
            let pattern::value::Value::Count(count) = param.default else { continue };
            let mut larger = scenario.clone();
            let is_valid = larger.set_param(param.key, &(count + 2).to_string()).is_ok();
            let names = larger.names().unwrap();
            if !is_valid || names.0.len() <= nodes.len() {
                continue;
            }
            let sim = run_to(&larger, kernel::time::Time(1));
            let (frame, alone) = (sim.frame(), names.find(&first).unwrap());
            let reached =
                names.ids().filter(|other| *other != alone && !frame.blocks(alone, *other));
            assert_eq!(reached.count(), 0, "{}", larger.to_text());
            grown += 1;
        }
    }
    assert!(grown > 40, "{grown}");
}
