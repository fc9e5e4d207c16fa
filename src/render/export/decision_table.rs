//! The table of a design's options and questions, for documents and terminals.

use observer::Tone;
use review::decision_table::{DecisionTable, Opened, SEEDS, Words};
use scenario::Scenario;
use scenario::link::{self, Link, LinkTarget, View};

use crate::table::{Cell, Row, Table};

/// Its title in a design that has none.
pub const TITLE: &str = "Options compared";
pub const PROMISES_KEPT: &str = "Promises kept";

/// How its cells come about.
pub fn method() -> String {
    format!(
        "Each cell is the median of {SEEDS} simulated runs, or the worst if any damages data. ✗ marks a broken promise."
    )
}

/// `Recommended: Idempotency key.`, and the author's reason.
pub fn recommendation(document: &Scenario) -> Option<[String; 2]> {
    let recommendation = document.proposal.recommendation.as_ref()?;
    let name = document.proposal.option_name(recommendation.option).trim_end_matches('.');
    Some([format!("Recommended: {name}."), recommendation.reason.clone()])
}

/// The table in words, with one link that begins with `page`.
pub fn table(decision: &DecisionTable, page: Option<&str>) -> Table {
    let cell = |words: Option<Words>| match words {
        Some(words) => Cell { text: words.line(), tone: words.tone, link: None },
        None => Cell { text: "Not run yet".into(), tone: Tone::Neutral, link: None },
    };
    let row = |label: String, cells: Vec<Cell>| Row { label, cells, ..Row::default() };
    let detailed = |name: &str, detail: &str| match detail {
        "" => name.to_string(),
        _ => format!("{name} ({detail})"),
    };

    let width = decision.columns.len();
    let mut rows = Vec::new();
    for (head, cells) in decision.rows.iter().zip(decision.cells.chunks(width)) {
        let cells = cells.iter().map(|own| cell(own.words())).collect();
        rows.push(row(detailed(&head.name, &head.detail), cells));
    }
    let kept = (0..width).map(|column| cell(decision.promises_kept(column)));
    rows.push(row(PROMISES_KEPT.into(), kept.collect()));

    let document = &decision.document;
    let options = decision.columns.iter().map(|head| detailed(&head.name, &head.detail));
    let fragment = Link { text: document.to_text(), moment: None }.encode().ok();
    Table {
        title: if document.title.is_empty() { TITLE.into() } else { document.title.clone() },
        lead: recommendation(document).map_or(String::new(), |parts| parts.join(" ").trim().into()),
        heads: ["Question".into()].into_iter().chain(options).collect(),
        rows,
        footnote: method(),
        link: page
            .zip(fragment)
            .map(|(page, fragment)| format!("{page}{}", link::in_view(&fragment, View::Compare))),
    }
}

/// The fragment that opens the run of a cell, at the moment of its harm.
pub fn fragment(decision: &DecisionTable, index: usize) -> Option<String> {
    let Opened { document, trial, at } = decision.opened(index, &decision.document).ok()?;
    let branch = document.link_parameter(trial);
    let moment = LinkTarget { at, branch, selected: None, stamp: None };
    Link { text: document.to_text(), moment: Some(moment) }.encode().ok()
}
