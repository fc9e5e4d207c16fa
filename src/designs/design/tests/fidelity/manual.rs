//! The generated parts of docs/reference/fidelity.md: the scores, and each product's table and plot.

use std::fs;

use super::summary::{Recovery, Summary};
use super::verdict::Verdict;
use super::{Comparison, is_updating, path, plot, read};

const PAGE: &str = "docs/reference/fidelity.md";

/// Fails if the page or a plot is out of date.
pub fn check(comparisons: &[Comparison]) {
    let mut page = read(&path(PAGE));
    fill(&mut page, "scores", &scores(comparisons));
    for group in comparisons.chunk_by(|a, b| a.experiment.product == b.experiment.product) {
        let first = &group[0].experiment;
        let picture = format!("fidelity/{}.svg", first.product);
        compare(&format!("docs/reference/{picture}"), &plot::draw(group));
        let image = format!(
            "![{}: real and simulated success and latency over time]({picture})",
            first.title
        );
        fill(&mut page, first.product, &format!("{image}\n\n{}", table(group)));
    }
    compare(PAGE, &page);
    assert!(read(&path("README.md")).contains(&format!("[{} experiments]", comparisons.len())));
}

fn compare(file: &str, expected: &str) {
    if is_updating() {
        fs::write(path(file), expected).expect("the file can be written");
    }
    let update = "UPDATE_GOLDEN=1 cargo test --lib fidelity::";
    assert!(read(&path(file)) == expected, "{file} is out of date: run `{update}`");
}

fn fill(page: &mut String, section: &str, content: &str) {
    let marker = format!("<!-- generated: {section} -->");
    let start = page.find(&marker).expect(&marker) + marker.len();
    let end = start + page[start..].find("<!-- end -->").expect(&marker);
    page.replace_range(start..end, &format!("\n\n{content}\n"));
}

fn scores(comparisons: &[Comparison]) -> String {
    let today = |is_held_out| {
        let set = comparisons.iter().filter(|entry| entry.experiment.is_held_out == is_held_out);
        Vec::from_iter(set.map(Comparison::verdict))
    };
    let predictions = |is_first| {
        let set =
            comparisons.iter().filter(|entry| entry.experiment.is_committed_first == is_first);
        set.filter_map(|entry| Some(Verdict::of(entry.predicted.as_ref()?, &entry.real))).collect()
    };

    let mut table = "| experiments | number | same conclusion | agree, within noise | agree strictly |\n|---|--:|--:|--:|--:|\n".to_string();
    for (set, verdicts) in [
        ("known while the engine was written", today(false)),
        ("predictions committed together with their measurements", predictions(false)),
        ("predictions committed before their measurements", predictions(true)),
        ("both sets of predictions, with today's engine", today(true)),
    ] {
        let [same, agreeing, strict] =
            [Verdict::SameConclusion, Verdict::WithinNoise, Verdict::Agrees]
                .map(|least| verdicts.iter().filter(|verdict| **verdict >= least).count());
        table += &format!("| {set} | {} | {same} | {agreeing} | {strict} |\n", verdicts.len());
    }
    table
}

pub fn table(comparisons: &[Comparison]) -> String {
    let mut table = "| experiment | | success, % | p99, ms | recovery, s | lost writes | verdict |\n|---|---|--:|--:|--:|---|---|\n".to_string();
    for Comparison { experiment, real, simulated, predicted } in comparisons {
        table += &format!("| `{}` | real | {} | |\n", experiment.name, cells(real));
        let result = |run: &Summary| {
            let verdict = match Verdict::of(run, real) {
                Verdict::OtherConclusion => "**other conclusion**",
                Verdict::SameConclusion => "**other numbers**",
                Verdict::WithinNoise => "within noise",
                Verdict::Agrees => "agrees",
            };
            format!("{} | {verdict}", cells(std::slice::from_ref(run)))
        };
        let today = result(&Summary::median(simulated));
        table += &match predicted.as_ref().map(result) {
            None => format!("| | simulated | {today} |\n"),
            Some(predicted) if predicted == today => format!("| | predicted | {today} |\n"),
            Some(predicted) => {
                format!("| | predicted | {predicted} |\n| | simulated | {today} |\n")
            }
        };
    }
    table
}

fn cells(runs: &[Summary]) -> String {
    let recovery = |recovery| match recovery {
        Recovery::NoFault => "no fault".into(),
        Recovery::AfterMs(millis) => format!("{:.1}", f64::from(millis) / 1e3),
        Recovery::Never => "never".into(),
    };
    [
        cell(runs, |run| run.success_permille, |rate| format!("{:.1}", f64::from(rate) / 10.0)),
        cell(runs, |run| run.p99_ms, |millis| millis.to_string()),
        cell(runs, |run| run.recovery, recovery),
        cell(runs, |run| run.loses_writes, |loses| if loses { "yes" } else { "no" }.into()),
    ]
    .join(" | ")
}

/// The median of a statistic, with its range if the runs differ.
fn cell<T: Ord + Copy>(
    runs: &[Summary],
    statistic: fn(&Summary) -> T,
    show: fn(T) -> String,
) -> String {
    let mut values: Vec<T> = runs.iter().map(statistic).collect();
    values.sort();
    let [least, median, most] = [0, runs.len() / 2, runs.len() - 1].map(|rank| show(values[rank]));
    if least == most { median } else { format!("{median} ({least}–{most})") }
}
