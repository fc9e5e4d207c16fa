//! Designs compared with real servers (docs/reference/fidelity.md).
//!
//! ```text
//! tests/fidelity/harness ──► real requests ──► Summary ──► tests/fidelity/measured ─┐
//! tests/fidelity/designs ──► simulated requests ──► Summary ────────────────────────┴─► Verdict
//! ```
//!
//! These tests need no server. `EXPERIMENT=nginx` selects experiments by a part of their names, and prints their
//! scenarios. `FAULTLINE_MEASURED` names a folder of the harness, whose runs replace the recorded ones; with
//! `UPDATE_GOLDEN`, they are recorded.
//!
//! # Adding an experiment
//!
//! Servers listen on 127.0.0.1 only, have a temporary folder, and end with their run.
//!
//! ```sh
//! UPDATE_GOLDEN=1 cargo test --lib fidelity::   # after a change to the engine: writes the page and its plots
//! UPDATE_GOLDEN=1 cargo xtask soak fidelity                 # records new measurements, on a quiet machine
//! ```
//!
//! If a design differs from reality, correct the mechanism or document the difference. Never fit a design or a profile
//! to one experiment. To add an experiment:
//!
//! 1. Write it in the harness and in its product's designs, with `held_out = true` and `committed_first = true`.
//! 2. Run the first command above. It records the prediction, and then fails for lack of a measurement. Commit the
//!    prediction by itself, before any server runs: only the history can show that it came first.
//! 3. Measure: in `tests/fidelity`, run `/usr/bin/python3 -B -m harness /tmp/runs NAME`.
//! 4. Run the first command with `EXPERIMENT=NAME FAULTLINE_MEASURED=/tmp/runs`, and once more without.

mod experiment;
mod manual;
mod measured;
mod plot;
mod simulate;
mod summary;
mod verdict;

use std::path::{Path, PathBuf};
use std::{env, fs};

use experiment::Experiment;
use summary::Summary;
use verdict::Verdict;

/// The seeds of each design. An odd number has a median.
const SEEDS: u64 = 21;

/// The experiments that reach the same conclusion as the real servers, but with other numbers. All others must agree.
const OTHER_NUMBERS: [&str; 1] = ["sentinel-freeze"];

/// The real and the simulated runs of an experiment.
struct Comparison {
    experiment: Experiment,
    real: Vec<Summary>,
    simulated: Vec<Summary>,
    predicted: Option<Summary>,
}

impl Comparison {
    fn of(experiment: Experiment) -> Comparison {
        let simulated: Vec<Summary> = (1..=SEEDS)
            .map(|seed| Summary::of(&simulate::run(&experiment, seed), &experiment))
            .collect();
        let predicted =
            experiment.is_held_out.then(|| measured::prediction(&experiment, &simulated));
        let real = measured::summaries(&experiment);

        let requests = |runs| Summary::median(runs).requests;
        let (sent, expected) = (requests(&simulated), requests(&real));
        let name = &experiment.name;
        assert!(sent.abs_diff(expected) * 10 <= expected, "{name}: the harness has another load");
        Comparison { experiment, real, simulated, predicted }
    }

    fn verdict(&self) -> Verdict {
        Verdict::of(&Summary::median(&self.simulated), &self.real)
    }
}

fn path(relative: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../../..").join(relative)
}

fn read(file: &Path) -> String {
    fs::read_to_string(file).unwrap_or_else(|error| panic!("{}: {error}", file.display()))
}

fn is_updating() -> bool {
    env::var_os("UPDATE_GOLDEN").is_some()
}

#[test]
fn designs_behave_like_real_servers() {
    let filter = env::var("EXPERIMENT").ok();
    let mut experiments = experiment::all();
    if let Some(filter) = &filter {
        experiments.retain(|experiment| experiment.name.contains(filter));
        assert!(!experiments.is_empty(), "no experiment has `{filter}` in its name");
        experiments.iter().for_each(|experiment| println!("{}", experiment.scenario(1)));
    }
    let comparisons: Vec<Comparison> = experiments.into_iter().map(Comparison::of).collect();
    println!("{}", manual::table(&comparisons));
    if filter.is_some() {
        return;
    }

    // Fresh measurements never have exactly the manual's figures.
    if is_updating() || measured::fresh_folder().is_none() {
        manual::check(&comparisons);
    }
    let is_too_far = |comparison: &&Comparison| {
        // A machine that is measured anew has its own noise.
        let may_differ = OTHER_NUMBERS.contains(&&*comparison.experiment.name)
            || measured::fresh_folder().is_some();
        let least = if may_differ { Verdict::SameConclusion } else { Verdict::WithinNoise };
        comparison.verdict() < least
    };
    let far = comparisons.iter().filter(is_too_far);
    assert_eq!(Vec::from_iter(far.map(|comparison| &*comparison.experiment.name)), [""; 0]);
}
