//! The summaries of real runs: those in `tests/fidelity/measured`, or those of a folder of the harness.

use std::path::{Path, PathBuf};
use std::{env, fs};

use super::experiment::Experiment;
use super::summary::Summary;
use super::{is_updating, path, read};

pub fn fresh_folder() -> Option<PathBuf> {
    env::var("FAULTLINE_MEASURED").ok().map(|folder| path(&folder))
}

pub fn summaries(experiment: &Experiment) -> Vec<Summary> {
    let name = &experiment.name;
    let recorded = path(&format!("tests/fidelity/measured/{name}.jsonl"));
    let Some(folder) = fresh_folder() else { return load(&recorded) };

    let entries = fs::read_dir(folder.join(name)).expect(name);
    let mut files: Vec<PathBuf> = entries.map(|entry| entry.expect(name).path()).collect();
    files.sort();
    let observed = files.iter().map(|file| serde_json::from_str(&read(file)).expect(name));
    let runs: Vec<Summary> = observed.map(|run| Summary::of(&run, experiment)).collect();
    if is_updating() {
        save(&recorded, &runs);
    } else {
        println!("{name} was measured as:\n{}", lines(&runs));
    }
    runs
}

/// What was predicted for an experiment before it was measured. A missing prediction is recorded, but only while there
/// is no measurement; none is ever replaced.
pub fn prediction(experiment: &Experiment, simulated: &[Summary]) -> Summary {
    let file = |folder| path(&format!("tests/fidelity/{folder}/{}.jsonl", experiment.name));
    let is_measured = file("measured").exists() || fresh_folder().is_some();
    if !is_measured && !file("predicted").exists() {
        let prediction = [Summary::median(simulated)];
        assert!(is_updating(), "this prediction is not recorded:\n{}", lines(&prediction));
        save(&file("predicted"), &prediction);
    }
    load(&file("predicted")).remove(0)
}

fn load(file: &Path) -> Vec<Summary> {
    read(file).lines().map(|line| serde_json::from_str(line).expect(line)).collect()
}

fn save(file: &Path, runs: &[Summary]) {
    fs::write(file, lines(runs)).expect("the file can be written");
}

fn lines(runs: &[Summary]) -> String {
    runs.iter().map(|run| serde_json::to_string(run).expect("it is plain data") + "\n").collect()
}
