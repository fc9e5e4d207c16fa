//! Describes the first difference between two runs. Runs of one pattern are compared record by
//! record. Runs of two patterns are compared by what users see: violated properties and answers to
//! clients.

use compare::{Comparison, Side, VisibleDifference};
use kernel::narrate::Line;
use kernel::time::Time;
use std::rc::Rc;
use view::text;

/// The result of comparing two runs.
#[derive(Clone, Debug, PartialEq)]
pub struct Divergence {
    /// The editions of the left and the right run that were compared.
    pub editions: [u32; 2],
    /// The time up to which they were compared.
    pub until: Time,
    /// The result.
    pub found: DivergenceKind,
}

/// The first difference between two runs.
#[derive(Clone, Debug, PartialEq)]
pub enum DivergenceKind {
    /// Both run the same pattern.
    Alike(Rc<Comparison>),
    /// They run different patterns; `None` if users see no difference.
    Apart(Option<VisibleDifference>),
    /// The comparison failed, with the reason.
    Failed(String),
}

impl Divergence {
    /// The time of the first difference.
    pub fn at(&self) -> Option<Time> {
        match &self.found {
            DivergenceKind::Alike(comparison) => comparison.first.as_ref().map(|first| first.at),
            DivergenceKind::Apart(apart) => apart.as_ref().map(VisibleDifference::at),
            DivergenceKind::Failed(_) => None,
        }
    }

    /// What differs. Runs of two patterns are only compared by their outcomes.
    pub fn kind(&self) -> &'static str {
        match self.found {
            DivergenceKind::Apart(_) => "First different outcome",
            DivergenceKind::Alike(_) | DivergenceKind::Failed(_) => "First difference",
        }
    }

    /// Describes the difference in a sentence.
    pub fn sentence(&self) -> String {
        let until = text::clock(self.until);
        match &self.found {
            DivergenceKind::Failed(sentence) => sentence.clone(),
            DivergenceKind::Alike(comparison) => match &comparison.first {
                None => format!("Both runs are the same up to {until}"),
                Some(first) => {
                    let [left, right] = first.lines.each_ref().map(|line| describe(line.as_ref()));
                    format!("left: {left}; right: {right}")
                }
            },
            DivergenceKind::Apart(None) => {
                format!(
                    "Both runs have the same violations and the same client responses up to {until}"
                )
            }
            DivergenceKind::Apart(Some(VisibleDifference::Violated {
                side, name, limit, ..
            })) => {
                let what = if *limit { "known limitation reached" } else { "broken" };
                format!("{what} on the {}: {name}", word(*side))
            }
            DivergenceKind::Apart(Some(VisibleDifference::Answered {
                client,
                number,
                sides: [left, right],
                ..
            })) => {
                format!("{client}’s request {number}: {left} on the left, {right} on the right")
            }
        }
    }
}

/// The name of a side.
pub fn word(side: Side) -> &'static str {
    match side {
        Side::A => "left",
        Side::B => "right",
    }
}

/// A record as text, with its node. Actions of the scenario have no node.
pub fn describe(line: Option<&Line>) -> String {
    match line {
        None => "nothing".into(),
        Some(line) if line.place == "action" => line.text.clone(),
        Some(line) => format!("{} {}", line.place, line.text),
    }
}
