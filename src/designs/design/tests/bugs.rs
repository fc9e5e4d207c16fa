//! The planted bugs.

use pattern::bugs::Planted;
use run::assessment::PropertyResult::{Holds, Stuck, Violated};
use run::entry::configure;
use run::{Run, Sim};
use scenario::drain;

use super::outcome::parse;
use crate::Design;

#[test]
fn each_planted_bug_breaks_a_property_that_holds_without_it() {
    let mut missed = Vec::new();
    for bug in Design::BUGS {
        let scenario = parse(bug.scenario).expect(bug.what);
        let design = || configure::<Design>(&scenario.setup).expect("it is valid");
        let runs = [
            Run::start(design(), &scenario.setup),
            Run::start_mutated(design(), &scenario.setup, &bug.mutation),
        ];
        let results = runs.map(|run| {
            let mut run = run.expect("it starts");
            run.seek(scenario.until).expect("it ends");
            drain::obligations(&scenario, &run)
                .into_iter()
                .find(|it| it.property.id == bug.property)
                .map(|it| it.result)
        });
        if !matches!(results, [Some(Holds), Some(Stuck | Violated)]) {
            missed.push((bug.what, results));
        }
    }
    assert_eq!(missed, []);
}
