//! The rows of a review in JSON.

use language::decisions::FindingId;
use review::faults::{Cell, Fault, Length, Size, Table};
use review::findings::{Finding, Findings, Folded, Ruling, Weakness};
use review::guesses::{Choice, Question};
use scenario::Scenario;
use serde::{Serialize, Serializer};
use serde_json::{Value, json};

/// The runs without any fault, with one, or with a pair.
#[derive(Serialize)]
pub struct Experiment {
    #[serde(rename = "type")]
    kind: &'static str,
    name: String,
    /// Its faults.
    pub faults: Vec<InjectedFault>,
    /// The number of runs.
    pub runs: usize,
    /// A promise that breaks without any fault is listed only for the baseline.
    pub promises: Vec<PromiseResult>,
    /// In the baseline, the aspects that the design assumes.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    assumed: Vec<&'static str>,
}

/// A part of the design, and how it fails.
#[derive(Serialize)]
pub struct InjectedFault {
    /// Both in words: `db down`.
    #[serde(skip)]
    pub name: String,
    target: String,
    scope: &'static str,
    mode: &'static str,
    /// In microseconds; `None` if it is never repaired.
    duration: Option<u64>,
}

/// How a promise fared in an experiment.
#[derive(Serialize)]
pub struct PromiseResult {
    /// Its id.
    pub property: &'static str,
    name: &'static str,
    /// Whether it is judged under these faults. If not, no run counts as breaking it.
    judged: bool,
    /// The number of runs that broke it.
    pub broken: usize,
    /// The number of runs that ended before it was decided.
    pub undecided: usize,
    /// The requests that suffer in the first of them, if they were counted.
    size: Option<SizeRow>,
    /// One of those runs; `None` if it held in all.
    #[serde(serialize_with = "scenario_text")]
    pub scenario: Option<Scenario>,
}

#[derive(Serialize)]
struct SizeRow {
    requests: u64,
    /// In microseconds.
    duration: Option<u64>,
}

/// A finding, with the experiment that stands for it and the promise that it is about.
#[derive(Serialize)]
pub struct FindingRow<'a> {
    #[serde(flatten)]
    experiment: Experiment,
    #[serde(flatten)]
    decision: DecisionRow,
    number: usize,
    harm: &'static str,
    basis: &'static str,
    guesses: &'a [String],
    title: &'a str,
    extent: &'a str,
    why: Option<&'a str>,
    blocks: Vec<&'a str>,
    also: Vec<String>,
}

/// A finding without a run. It is a type of its own, since readers of a `finding` rely on its faults and its promise.
#[derive(Serialize)]
#[serde(tag = "type", rename = "weakness")]
pub struct WeaknessRow<'a> {
    #[serde(flatten)]
    decision: DecisionRow,
    rule: &'static str,
    remark: bool,
    harm: &'static str,
    basis: &'static str,
    title: &'a str,
    text: &'a [String],
    sources: &'a [String],
    blocks: Vec<&'a str>,
}

/// The ids of a finding, and what was decided about it.
#[derive(Serialize)]
struct DecisionRow {
    ids: Vec<String>,
    open_ids: Vec<String>,
    accepted: bool,
    reasons: Vec<String>,
    notes: Vec<String>,
}

impl DecisionRow {
    fn of(findings: &Findings, ids: &[FindingId]) -> DecisionRow {
        let Ruling { is_accepted: accepted, reasons, open, notes, .. } = findings.ruling(ids);
        let [ids, open_ids] = [ids, &open].map(|ids| ids.iter().map(ToString::to_string).collect());
        DecisionRow { ids, open_ids, accepted, reasons, notes }
    }
}

/// What a review says besides its findings.
#[derive(Serialize)]
pub struct Summary<'a> {
    #[serde(rename = "type")]
    kind: &'static str,
    headline: &'a str,
    nothing_ran: bool,
    caveat: Option<&'a str>,
    findings: usize,
    weaknesses: usize,
    open: usize,
    unmatched: Vec<String>,
    questions: Vec<Value>,
    survives: &'a [String],
    rides_out: &'a [String],
    unchecked: &'a [String],
    expected: Vec<String>,
    unpromised: Vec<String>,
    undecided: Vec<String>,
}

/// A question, with answers as `--answer` takes them.
fn question_row(Question { text, effect, choices }: &Question) -> Value {
    let row = |choice: &Choice| json!({"label": choice.label, "answer": choice.answer.to_string()});
    json!({"text": text, "effect": effect, "choices": choices.iter().map(row).collect::<Value>()})
}

impl Experiment {
    /// The experiment with an index, or the baseline, once it has run.
    pub fn of(table: &Table, index: Option<usize>) -> Option<Experiment> {
        let plan = &table.plan;
        let faults = table.faults(index);

        let injected = |fault: &Fault| InjectedFault {
            name: plan.describe(&[*fault]),
            target: plan.targets[fault.target].name.clone(),
            scope: plan.targets[fault.target].scope.name(),
            mode: fault.mode.name(),
            duration: (fault.length != Length::ForGood).then_some(fault.micros),
        };
        let result = |property: usize| {
            let (id, name) = plan.properties[property];
            let cell = table.cell(index, Some(property))?;
            let example = if cell.holds() { None } else { table.example(&cell) };
            Some(PromiseResult {
                property: id,
                name,
                judged: index.is_none() || plan.judges(faults, property),
                broken: cell.broken,
                undecided: cell.undecided,
                size: table.size_of(&cell).map(SizeRow::from),
                scenario: example.map(|(scenario, _)| scenario),
            })
        };
        let counted =
            (0..plan.properties.len()).filter(|property| index.is_none() || plan.counts(*property));

        Some(Experiment {
            runs: table.cell(index, None)?.runs,
            kind: ["baseline", "fault", "pair"][faults.len()],
            name: plan.describe(faults),
            faults: faults.iter().map(injected).collect(),
            assumed: plan
                .assumed()
                .iter()
                .filter(|_| index.is_none())
                .map(|aspect| aspect.word())
                .collect(),
            promises: counted.filter_map(result).collect(),
        })
    }
}

impl From<Size> for SizeRow {
    fn from(size: Size) -> SizeRow {
        SizeRow { requests: size.requests, duration: size.duration.map(|duration| duration.0) }
    }
}

impl<'a> FindingRow<'a> {
    /// The row of a finding of a table.
    pub fn of(table: &'a Table, all: &Findings, finding: &'a Finding) -> Option<FindingRow<'a>> {
        let plan = &table.plan;
        let (id, _) = plan.properties[finding.property];
        let mut experiment = Experiment::of(table, finding.cell.experiment)?;
        experiment.kind = "finding";
        experiment.promises.retain(|promise| promise.property == id);

        Some(FindingRow {
            experiment,
            decision: DecisionRow::of(all, &finding.ids),
            number: finding.number,
            harm: finding.harm.name(),
            basis: finding.basis.name(),
            guesses: &finding.guesses,
            title: &finding.title,
            extent: &finding.extent,
            // Programs expect a text here.
            why: finding
                .why
                .as_deref()
                .or(Some("No experiment has confirmed a cause beyond the fault.")),
            blocks: finding.blocks.iter().map(|block| plan.block_name(*block)).collect(),
            also: fault_names(table, &finding.others),
        })
    }
}

impl<'a> WeaknessRow<'a> {
    /// The row of a weakness of a table's design.
    pub fn of(table: &'a Table, all: &Findings, weakness: &'a Weakness) -> WeaknessRow<'a> {
        WeaknessRow {
            decision: DecisionRow::of(all, &weakness.ids),
            rule: weakness.rule,
            remark: all.remarks.contains(weakness),
            harm: weakness.harm.name(),
            basis: weakness.basis.name(),
            title: &weakness.title,
            text: &weakness.sentences,
            sources: &weakness.sources,
            blocks: weakness.blocks.iter().map(|block| table.plan.block_name(*block)).collect(),
        }
    }
}

impl<'a> Summary<'a> {
    /// The row after the findings of a table.
    pub fn of(table: &Table, findings: &'a Findings) -> Summary<'a> {
        let names = |folded: &Option<Folded>| {
            folded.as_ref().map_or(Vec::new(), |folded| fault_names(table, &folded.cells))
        };
        Summary {
            kind: "summary",
            headline: &findings.headline,
            findings: findings.unfolded().len(),
            weaknesses: findings.weaknesses().count(),
            open: findings.open(),
            unmatched: findings.unmatched(),
            nothing_ran: findings.nothing_ran,
            caveat: findings.caveat.as_deref(),
            questions: findings.questions.iter().map(question_row).collect(),
            survives: &findings.survives,
            rides_out: &findings.rides_out,
            unchecked: &findings.unchecked,
            expected: names(&findings.expected),
            unpromised: names(&findings.unpromised),
            undecided: names(&findings.undecided),
        }
    }
}

/// The faults of some cells, in words.
pub fn fault_names(table: &Table, cells: &[Cell]) -> Vec<String> {
    cells.iter().map(|cell| table.plan.describe(table.faults(cell.experiment))).collect()
}

fn scenario_text<S: Serializer>(
    scenario: &Option<Scenario>,
    serializer: S,
) -> Result<S::Ok, S::Error> {
    scenario.as_ref().map(Scenario::to_shared_text).serialize(serializer)
}
