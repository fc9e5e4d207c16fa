//! The serialized form of a search for repairs; the help of `faultline fix` documents it.

use language::edit::Edit;
use review::fix::{Figures, Load, Report};
use serde::Serialize;

#[derive(Serialize)]
#[serde(tag = "type", rename_all = "lowercase")]
pub enum Row<'a> {
    Violation {
        name: &'a str,
        at: u64,
        why: &'a str,
        as_written: bool,
        scenario: String,
        not_checked: &'a [String],
        cause: Option<&'a str>,
        cure: Option<CureRow<'a>>,
        also_broken: Vec<&'a str>,
        with_faults: Option<Metrics<'a>>,
        without_faults: Metrics<'a>,
    },
    Repair {
        rank: usize,
        tactics: &'a [String],
        edits: Vec<EditRow<'a>>,
        runs: u64,
        undecided: u64,
        warning: Option<String>,
        price: Vec<String>,
        range: Option<String>,
        limits: Vec<String>,
        other_faults: u64,
        assumptions: &'a [String],
        real_settings: &'a [String],
        scenario: String,
        with_faults: Option<Metrics<'a>>,
        without_faults: Metrics<'a>,
        title: &'a str,
        cost: Option<String>,
        trade_offs: &'a [String],
        still_broken: &'a [String],
        stories: &'a [String],
    },
    Attempt {
        changes: &'a [String],
        why: &'a str,
    },
    Advice {
        text: String,
    },
    Question {
        text: &'a str,
    },
    Summary {
        repairs: usize,
        changes: u64,
        runs: u64,
        records: u64,
    },
}

#[derive(Serialize)]
pub struct CureRow<'a> {
    title: &'a str,
    trade_off: &'a str,
    story: &'a str,
    obstacle: Option<&'a str>,
}

#[derive(Serialize)]
pub struct EditRow<'a> {
    subject: String,
    key: &'a str,
    value: String,
    text: &'a str,
}

#[derive(Serialize)]
pub struct Metrics<'a> {
    loads: &'a [Load],
    replicas: u64,
    dead_letters: u64,
}

pub fn of(report: &Report) -> Vec<Row<'_>> {
    let violation = report.broken.iter().map(|broken| Row::Violation {
        name: &broken.name,
        at: broken.at.0,
        why: &broken.reason,
        as_written: broken.is_as_written,
        scenario: broken.scenario.to_shared_text(),
        not_checked: &report.unjudged,
        cause: report.cause.as_deref(),
        cure: report.cure.as_ref().map(|cure| CureRow {
            title: &cure.words,
            trade_off: &cure.trade_off,
            story: &cure.story,
            obstacle: cure.obstacle.as_deref(),
        }),
        also_broken: report.also_broken.iter().map(|(id, _)| id.as_str()).collect(),
        with_faults: report.faulty.as_ref().map(metrics),
        without_faults: metrics(&report.calm),
    });
    let repairs = (1..).zip(&report.repairs).map(|(rank, repair)| Row::Repair {
        rank,
        tactics: std::slice::from_ref(&repair.tactic),
        edits: repair.edits.iter().map(edit).collect(),
        runs: repair.runs,
        undecided: repair.undecided,
        warning: repair.warning(),
        price: repair.resources.clone(),
        range: repair.range(),
        limits: repair.limits(),
        other_faults: repair.other_faults_tried(),
        assumptions: repair.assumption.as_slice(),
        real_settings: &repair.real_settings,
        scenario: repair.scenario.to_text(),
        with_faults: repair.faulty.as_ref().map(metrics),
        without_faults: metrics(&repair.calm),
        title: &repair.title,
        cost: repair.cost(),
        trade_offs: repair.trade_off.as_slice(),
        still_broken: &repair.still_broken,
        stories: repair.story.as_slice(),
    });
    let attempts = report
        .unhelpful
        .iter()
        .map(|attempt| Row::Attempt { changes: &attempt.lines, why: &attempt.reason });
    let advice = report.advice().into_iter().map(|text| Row::Advice { text });
    let questions = report.questions.iter().map(|text| Row::Question { text });

    let Report { changes, runs, records, .. } = *report;
    let summary = Row::Summary { repairs: report.repairs.len(), changes, runs, records };
    violation
        .chain(repairs)
        .chain(attempts)
        .chain(advice)
        .chain(questions)
        .chain([summary])
        .collect()
}

fn edit(edit: &Edit) -> EditRow<'_> {
    let (key, value) = edit.key_and_value();
    EditRow { subject: edit.subject().trim_end_matches(':').into(), key, value, text: &edit.text }
}

fn metrics(figures: &Figures) -> Metrics<'_> {
    Metrics {
        loads: &figures.loads,
        replicas: figures.replicas,
        dead_letters: figures.dead_letters,
    }
}
