//! The command `check-history`: checks the history of a Jepsen workload.
//!
//! The checkers of the models are in `check::workloads`.

use std::collections::BTreeMap;
use std::fmt;

use kernel::lists::PushNew;
use kernel::prose;
use serde::Serialize;

use crate::context::{Context, Exit, Failure};
use crate::{flags, json, source};
use ::run::syntax::unknown_name_error;
use check::history::Value;
use check::import::edn;
use check::import::pairing::Recorded;
use check::workloads::bank::Bank;
use check::workloads::isolation::{Analysis, ConsistencyModel, Evidence};
use check::workloads::{Anomaly, Report, bank, counter, list_append, long_fork, rw_register, set};

/// Checks transactional and other Jepsen histories
#[derive(clap::Args)]
#[command(long_about = DESCRIPTION, after_help = NOTES)]
pub struct Args {
    /// A file with a history, or -
    #[arg(value_name = "FILE|-")]
    file: String,
    /// The workload: one of the models below
    #[arg(long, hide_possible_values = true, value_parser = flags::one_of(MODELS, |it| it.0))]
    model: &'static (&'static str, Checker),
    /// The consistency models to check, separated by commas; default: strict-serializable
    #[arg(long, value_name = "LIST", value_parser = consistency_models)]
    consistency_models: Option<ConsistencyModels>,
    /// The sum of all accounts of a bank; default: that of the first read
    #[arg(long, value_name = "NUMBER", value_parser = total)]
    total: Option<i64>,
    /// Allows negative balances in a bank
    #[arg(long)]
    overdraft: bool,
    /// Prints one JSON object
    #[arg(long)]
    json: bool,
}

const DESCRIPTION: &str = r"
Reads Jepsen's events, in Clojure's notation or in JSON, and prints `valid`, `invalid` or
`unknown`, how many operations were checked, and what is wrong, with the lines that show it.
For example

    printf '%s\n' '{:process 0 :type :invoke :f :txn :value [[:r :x nil] [:append :y 1]]}' \
        '{:process 1 :type :invoke :f :txn :value [[:r :y nil] [:append :x 1]]}' \
        '{:process 0 :type :ok :f :txn :value [[:r :x []] [:append :y 1]]}' \
        '{:process 1 :type :ok :f :txn :value [[:r :y []] [:append :x 1]]}' |
        faultline check-history - --model list-append

finds that neither transaction has seen the other, so that neither can be the first.";

const NOTES: &str = r#"
Models:

    list-append  transactions that append to lists and read them
    rw-register  transactions that write registers and read them
    bank         transfers, and reads of all accounts: one total
    counter      additions, and reads that are not too low and not too high
    set          additions, and a last read that has them all
    set-full     additions, and reads that lose no element once it is known
    long-fork    writes of single keys, and reads that see them in one order

Consistency models, with the names that Elle uses:

    read-uncommitted    forbids G0
    read-committed      also G1a, G1b and G1c
    snapshot-isolation  also G-single and G-nonadjacent
    repeatable-read     also G2-item
    serializable        the same, as there are no predicates

With strong-session- before it, a model also respects the order of each process; with strong-,
real time. repeatable-read has no such variants, and strict-serializable is strong-serializable.
What only a variant forbids is reported as a remark, and does not make the history invalid.

The exit status is 1 if the history is invalid, or if that is unknown: no read succeeded, or the
search for an order of the writes reached its limit.

JSON output:

    {"verdict","operations","anomalies":[ANOMALY],"notes":[SENTENCE]}
    ANOMALY: {"name","count","why","lines"}, of each name the first one found

For transactions there are also "consistency_models", and which of them are "violated" or
"unproven"; "violated_variants" and their "remarks":[ANOMALY]; and in each ANOMALY the weakest
model that it "rules_out"."#;

/// An alias, because clap would read a `Vec` as a flag that is repeated.
type ConsistencyModels = Vec<ConsistencyModel>;

type Check = fn(&[Recorded], Bank) -> Result<Report, String>;

enum Checker {
    Transactions(fn(&[Recorded], &[ConsistencyModel]) -> Result<Analysis, String>),
    Other(Check),
}

const MODELS: &[(&str, Checker)] = &[
    ("list-append", Checker::Transactions(list_append::analyze)),
    ("rw-register", Checker::Transactions(rw_register::analyze)),
    ("bank", Checker::Other(|it, bank| bank::check(bank, it))),
    ("counter", Checker::Other(|it, _| counter::check(it))),
    ("set", Checker::Other(|it, _| set::check_final_read(it))),
    ("set-full", Checker::Other(|it, _| set::check_all_reads(it))),
    ("long-fork", Checker::Other(|it, _| long_fork::check(it))),
];

pub fn check_history(args: &Args, cx: &mut Context) -> Result<Exit, Failure> {
    let Args { ref file, model: (model, checker), total, overdraft, .. } = *args;
    let bank = Bank { total, overdraft };
    if *model != "bank" && (bank.total.is_some() || bank.overdraft) {
        return Err("--total and --overdraft are for the model bank".into());
    }
    let requested = args.consistency_models.clone();
    if requested.is_some() && matches!(checker, Checker::Other(_)) {
        return Err("--consistency-models is for the models list-append and rw-register".into());
    }
    let in_file = |reason| format!("{file}: {reason}");
    let text = source::read_history(file, cx)?;
    let task = cx.progress.spinner("checking");
    let recorded = edn::recorded(&text).map_err(in_file)?;
    drop(text);
    task.detail(|| format!("{} operations", prose::number(recorded.len())));
    let summary = match checker {
        _ if recorded.is_empty() => {
            let unknown = Some("there is no operation of a client in the history".into());
            CheckSummary::from_report(Report { unknown, ..Report::default() })
        }
        Checker::Transactions(analyze) => {
            let models = requested.unwrap_or_else(|| vec![ConsistencyModel::default()]);
            CheckSummary::from_analysis(analyze(&recorded, &models).map_err(in_file)?, &models)
        }
        Checker::Other(check) => {
            CheckSummary::from_report(check_each_key(recorded, *check, bank).map_err(in_file)?)
        }
    };
    if args.json {
        json::line(cx.out, &summary)?;
    } else {
        write!(cx.out, "{summary}")?;
    }
    Ok(Exit::failed_if(summary.verdict != "valid"))
}

fn total(text: &str) -> Result<i64, String> {
    text.parse().map_err(|_| format!("“{text}” is not a whole number"))
}

/// The models in a list like `read-committed,serializable`.
fn consistency_models(list: &str) -> Result<Vec<ConsistencyModel>, String> {
    let mut models = Vec::new();
    for name in list.split(',').map(|name| name.trim().trim_start_matches(':')) {
        let model = ConsistencyModel::named(name).ok_or_else(|| {
            unknown_name_error("consistency model", name, names(ConsistencyModel::ALL))
        })?;
        models.push_new(model);
    }
    Ok(models)
}

fn names(models: &[ConsistencyModel]) -> Vec<&'static str> {
    models.iter().map(|it| it.name()).collect()
}

/// Checks the history of each key by itself, where a test has several.
fn check_each_key(recorded: Vec<Recorded>, check: Check, bank: Bank) -> Result<Report, String> {
    let mut keys: BTreeMap<Value, Vec<Recorded>> = BTreeMap::new();
    for it in recorded {
        keys.entry(it.key.clone()).or_default().push(it);
    }
    let mut all = Report::default();
    for (key, recorded) in keys {
        let mut report = check(&recorded, bank)?;
        if key != Value::Nil {
            report.unknown = report.unknown.map(|reason| format!("key {key}: {reason}"));
        }
        all.join(report);
    }
    Ok(all)
}

/// The result, for text and JSON.
#[derive(Serialize)]
struct CheckSummary {
    verdict: &'static str,
    operations: usize,
    anomalies: Vec<AnomalyRow>,
    notes: Vec<String>,
    #[serde(flatten)]
    models: Option<ModelResults>,
}

/// The results for the consistency models of transactions.
#[derive(Serialize)]
struct ModelResults {
    consistency_models: Vec<&'static str>,
    violated: Vec<&'static str>,
    unproven: Vec<&'static str>,
    violated_variants: Vec<&'static str>,
    remarks: Vec<AnomalyRow>,
}

#[derive(Serialize)]
struct AnomalyRow {
    name: &'static str,
    count: usize,
    why: String,
    lines: Vec<usize>,
    #[serde(skip_serializing_if = "Option::is_none")]
    rules_out: Option<&'static str>,
}

impl AnomalyRow {
    fn of(Anomaly { name, why, lines, count }: Anomaly) -> AnomalyRow {
        AnomalyRow { name, count, why, lines, rules_out: None }
    }

    fn from_evidence(evidence: Evidence) -> AnomalyRow {
        let rules_out = Some(evidence.rules_out.name());
        AnomalyRow { rules_out, ..AnomalyRow::of(evidence.anomaly) }
    }
}

fn verdict(has_anomaly: bool, is_inconclusive: bool) -> &'static str {
    match (has_anomaly, is_inconclusive) {
        (true, _) => "invalid",
        (false, true) => "unknown",
        (false, false) => "valid",
    }
}

impl CheckSummary {
    fn from_report(report: Report) -> CheckSummary {
        CheckSummary {
            verdict: verdict(!report.anomalies.is_empty(), report.unknown.is_some()),
            operations: report.judged,
            anomalies: report.anomalies.into_iter().map(AnomalyRow::of).collect(),
            notes: report.unknown.into_iter().chain(report.notes).collect(),
            models: None,
        }
    }

    fn from_analysis(analysis: Analysis, requested: &[ConsistencyModel]) -> CheckSummary {
        let rows = |all: Vec<Evidence>| all.into_iter().map(AnomalyRow::from_evidence).collect();
        CheckSummary {
            verdict: verdict(!analysis.violated.is_empty(), analysis.unknown.is_some()),
            operations: analysis.judged,
            anomalies: rows(analysis.anomalies),
            notes: analysis.unknown.into_iter().chain(analysis.notes).collect(),
            models: Some(ModelResults {
                consistency_models: names(requested),
                violated: names(&analysis.violated),
                unproven: names(&analysis.unproven),
                violated_variants: names(&analysis.violated_variants),
                remarks: rows(analysis.remarks),
            }),
        }
    }
}

impl fmt::Display for CheckSummary {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let operations = prose::noun(self.operations, "operation");
        writeln!(f, "{}: {} {operations} checked", self.verdict, self.operations)?;
        if let Some(ModelResults { consistency_models, violated, unproven, .. }) = &self.models {
            for model in consistency_models {
                let result = match (violated.contains(model), unproven.contains(model)) {
                    (true, _) => "violated",
                    (_, true) => "unproven",
                    _ => "holds",
                };
                writeln!(f, "consistency model {model}: {result}")?;
            }
        }
        for anomaly in &self.anomalies {
            writeln!(f, "{anomaly}")?;
            if let Some(model) = anomaly.rules_out {
                writeln!(f, "  this rules out {model} and every stronger model")?;
            }
        }
        if let Some(models) = self.models.as_ref().filter(|it| !it.violated_variants.is_empty()) {
            writeln!(f, "remark: the history is not {}", models.violated_variants.join(" or "))?;
            models.remarks.iter().try_for_each(|remark| writeln!(f, "  {remark}"))?;
        }
        self.notes.iter().try_for_each(|note| writeln!(f, "note: {note}"))
    }
}

impl fmt::Display for AnomalyRow {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.count {
            1 => write!(f, "{}: {}", self.name, self.why),
            count => write!(f, "{} ({count} times): {}", self.name, self.why),
        }
    }
}
