//! Conditions accept the released names of states. `states.txt` has those of each role of each pattern, in order.

use catalogue::ALL;
use run::condition::Condition;
use scenario::Scenario;

fn state(scenario: &str, name: &str) -> &'static str {
    let text = format!("{scenario}\nuntil any is {name} or 1s\n");
    match Scenario::parse(&text, ALL).map(|it| it.goal) {
        Ok(Some(Condition::Enters(_, state))) => state,
        other => panic!("{text}{other:?}"),
    }
}

#[test]
fn every_released_name_still_means_its_state() {
    for (id, roles) in include_str!("states.txt").lines().map(|it| it.split_once(": ").unwrap()) {
        let info = ALL.iter().find(|it| it.info.id == id).unwrap().info;
        for (role, names) in info.roles.iter().zip(roles.split(" | ")) {
            for (present, name) in role.diagram.states.iter().zip(names.split(' ')) {
                assert_eq!(
                    state(&format!("faultline 1\npattern {id}"), name),
                    present.name,
                    "{id}"
                );
            }
        }
    }
}

#[test]
fn so_do_those_of_designs() {
    let states =
        ["steady", "behind", "refusing"].map(|it| state("faultline 2\npattern design", it));
    assert_eq!(states, ["Healthy", "Saturated", "Rejecting"]);
}
