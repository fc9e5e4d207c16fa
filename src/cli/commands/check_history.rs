//! The command `check-history`: checks the history of a Jepsen workload.
//!
//! Knows the names of the models. What they promise is in `check::workloads`.

use std::collections::BTreeMap;
use std::fmt;

use serde::Serialize;

use crate::args::{Args, JSON};
use crate::{Command, Context, Failure, Outcome, source};
use check::history::Value;
use check::import::edn;
use check::import::pairing::Recorded;
use check::workloads::bank::Bank;
use check::workloads::isolation::{Analysis, ConsistencyModel, Evidence};
use check::workloads::{Anomaly, Report, bank, counter, list_append, long_fork, rw_register, set};

pub const CHECK_HISTORY: Command = Command {
    name: "check-history",
    usage: "check-history FILE|- --model MODEL [--consistency-models LIST] [--total NUMBER] \
            [--overdraft] [--json]",
    summary: "Checks transactions and other histories of Jepsen's tests.",
    help: "\
Reads Jepsen's events, in Clojure's notation or in JSON, and prints `valid` or `invalid`, how many
operations were judged, and what is wrong, with the lines where it shows. For example

    printf '%s\\n' '{:process 0 :type :invoke :f :txn :value [[:r :x nil] [:append :y 1]]}' \\
        '{:process 1 :type :invoke :f :txn :value [[:r :y nil] [:append :x 1]]}' \\
        '{:process 0 :type :ok :f :txn :value [[:r :x []] [:append :y 1]]}' \\
        '{:process 1 :type :ok :f :txn :value [[:r :y []] [:append :x 1]]}' |
        faultline check-history - --model list-append

finds that neither transaction has seen the other, so that none of them can be the first.

  --model MODEL     what the clients did:
                      list-append  transactions that append to lists and read them
                      rw-register  transactions that write registers and read them
                      bank         transfers, and reads of all accounts: one total
                      counter      additions, and reads that are not too low and not too high
                      set          additions, and a last read that has them all
                      set-full     additions, and reads that lose no element once it is known
                      long-fork    writes of single keys, and reads that see them in one order
  --consistency-models LIST
                    what the database promises of its transactions, separated by commas;
                    serializable by default. The names are those of Elle:
                      read-uncommitted    forbids G0
                      read-committed      also G1a, G1b and G1c
                      snapshot-isolation  also G-single and G-nonadjacent
                      repeatable-read     also G2-item
                      serializable        the same, as there are no predicates
                    With strong-session- before it, a model also respects the order of each
                    process; with strong-, real time. repeatable-read has no such variants, and
                    strict-serializable is strong-serializable. What only a variant forbids is
                    reported as a remark, and does not make the history invalid.
  --total NUMBER    what the accounts of a bank have together; without it, what the first read says
  --overdraft       lets the accounts of a bank be negative
  --json            prints one object:
                    {\"verdict\",\"operations\",\"anomalies\":[ANOMALY],\"notes\":[SENTENCE]}
                      ANOMALY: {\"name\",\"count\",\"why\",\"lines\"}, of each name the first one found
                    For transactions also \"consistency_models\", and which of them are \"violated\"
                    or \"unproven\"; \"violated_variants\" and their \"remarks\":[ANOMALY]; and in each
                    ANOMALY the weakest model that it \"rules_out\"

Ends with status 1 if the history is invalid, or if that is unknown.
",
    flags: &[("--model", true), CONSISTENCY, ("--total", true), ("--overdraft", false), JSON],
    run: check_history,
};

const CONSISTENCY: (&str, bool) = ("--consistency-models", true);

type Check = fn(&[Recorded], Bank) -> Result<Report, String>;

enum Checker {
    Transactions(fn(&[Recorded], &[ConsistencyModel]) -> Result<Analysis, String>),
    Other(Check),
}

const MODELS: &[(&str, Checker)] = &[
    ("list-append", Checker::Transactions(list_append::analyze)),
    ("rw-register", Checker::Transactions(rw_register::analyze)),
    ("bank", Checker::Other(|it, bank| bank::judge(bank, it))),
    ("counter", Checker::Other(|it, _| counter::judge(it))),
    ("set", Checker::Other(|it, _| set::judge_last(it))),
    ("set-full", Checker::Other(|it, _| set::judge_all(it))),
    ("long-fork", Checker::Other(|it, _| long_fork::judge(it))),
];

fn check_history(args: &Args, cx: &mut Context) -> Result<Outcome, Failure> {
    let file = args.one("a file with a history, or -")?;
    let (model, checker) = super::named(args, "--model", MODELS, |(name, _)| name)?;
    let total = args
        .value("--total")
        .map(|given| given.parse().map_err(|_| format!("--total: “{given}” is no whole number")));
    let bank = Bank { total: total.transpose()?, overdraft: args.has("--overdraft") };
    if *model != "bank" && (bank.total.is_some() || bank.overdraft) {
        return Err("--total and --overdraft are for the model bank".to_string().into());
    }
    let requested = args.value(CONSISTENCY.0).map(consistency_models).transpose()?;
    if requested.is_some() && matches!(checker, Checker::Other(_)) {
        let flag = CONSISTENCY.0;
        return Err(format!("{flag} is for the models list-append and rw-register").into());
    }
    let in_file = |reason| format!("{file}: {reason}");
    let recorded = edn::recorded(&source::read_history(file, cx)?).map_err(in_file)?;
    let answer = match checker {
        _ if recorded.is_empty() => {
            let unknown = Some("there is no operation of a client in the history".into());
            Answer::of_report(Report { unknown, ..Report::default() })
        }
        Checker::Transactions(analyze) => {
            let models = requested.unwrap_or_else(|| vec![ConsistencyModel::default()]);
            Answer::of_analysis(analyze(&recorded, &models).map_err(in_file)?, &models)
        }
        Checker::Other(check) => {
            Answer::of_report(of_all_keys(recorded, *check, bank).map_err(in_file)?)
        }
    };
    if args.has(JSON.0) {
        serde_json::to_writer(&mut *cx.out, &answer).map_err(std::io::Error::from)?;
        writeln!(cx.out)?;
    } else {
        write!(cx.out, "{answer}")?;
    }
    Ok(if answer.verdict == "valid" { Outcome::Passed } else { Outcome::Failed })
}

/// The models in a list like `read-committed,serializable`.
fn consistency_models(list: &str) -> Result<Vec<ConsistencyModel>, String> {
    let mut models = Vec::new();
    for name in list.split(',').map(|name| name.trim().trim_start_matches(':')) {
        let model = ConsistencyModel::named(name).ok_or_else(|| {
            let (flag, known) = (CONSISTENCY.0, names(ConsistencyModel::ALL).join(", "));
            format!("{flag}: there is no “{name}”; expected one of {known}")
        })?;
        if !models.contains(&model) {
            models.push(model);
        }
    }
    Ok(models)
}

fn names(models: &[ConsistencyModel]) -> Vec<&'static str> {
    models.iter().map(|it| it.name()).collect()
}

/// Checks the history of each key by itself, where a test has several.
fn of_all_keys(recorded: Vec<Recorded>, check: Check, bank: Bank) -> Result<Report, String> {
    let mut keys: BTreeMap<Value, Vec<Recorded>> = BTreeMap::new();
    for it in recorded {
        keys.entry(it.key.clone()).or_default().push(it);
    }
    let mut all = Report::default();
    for recorded in keys.into_values() {
        all.join(check(&recorded, bank)?);
    }
    Ok(all)
}

/// The result, for text and JSON.
#[derive(Serialize)]
struct Answer {
    verdict: &'static str,
    operations: usize,
    anomalies: Vec<AnomalyRow>,
    notes: Vec<String>,
    #[serde(flatten)]
    models: Option<Models>,
}

/// The results for the consistency models of transactions.
#[derive(Serialize)]
struct Models {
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

    fn of_evidence(evidence: Evidence) -> AnomalyRow {
        let rules_out = Some(evidence.rules_out.name());
        AnomalyRow { rules_out, ..AnomalyRow::of(evidence.anomaly) }
    }
}

impl Answer {
    fn of_report(report: Report) -> Answer {
        let verdict = match (report.anomalies.as_slice(), &report.unknown) {
            ([], None) => "valid",
            ([], Some(_)) => "unknown",
            _ => "invalid",
        };
        Answer {
            verdict,
            operations: report.judged,
            anomalies: report.anomalies.into_iter().map(AnomalyRow::of).collect(),
            notes: report.unknown.into_iter().chain(report.notes).collect(),
            models: None,
        }
    }

    fn of_analysis(analysis: Analysis, requested: &[ConsistencyModel]) -> Answer {
        let rows = |all: Vec<Evidence>| all.into_iter().map(AnomalyRow::of_evidence).collect();
        Answer {
            verdict: if analysis.violated.is_empty() { "valid" } else { "invalid" },
            operations: analysis.judged,
            anomalies: rows(analysis.anomalies),
            notes: analysis.notes,
            models: Some(Models {
                consistency_models: names(requested),
                violated: names(&analysis.violated),
                unproven: names(&analysis.unproven),
                violated_variants: names(&analysis.violated_variants),
                remarks: rows(analysis.remarks),
            }),
        }
    }
}

impl fmt::Display for Answer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let operations = if self.operations == 1 { "operation" } else { "operations" };
        writeln!(f, "{}: {} {operations} judged", self.verdict, self.operations)?;
        if let Some(Models { consistency_models, violated, unproven, .. }) = &self.models {
            for model in consistency_models {
                let result = match (violated.contains(model), unproven.contains(model)) {
                    (true, _) => "violated",
                    (_, true) => "no anomaly found, but the search for an order reached its limit",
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
