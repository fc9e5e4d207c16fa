//! What the card of a node says: at most two facts in plain words, and the tail of a log.

use std::fmt::Arguments;
use std::ops::Range;

use crate::pool::Pool;
use pattern::view::{Badge, NodeView};
use pattern::widget::{LogCell, LogView};

/// The number of characters that fit on a line of a card.
const LINE: usize = 16;

/// Adds a fact to a view, unless it has two: `fact!(view, "term {term}")`, or a count,
/// `fact!(view, keys.len() => "key")`. Either can follow a condition: `fact!(view, if cold, "cold")`.
#[macro_export]
macro_rules! fact {
    ($view:ident, if $condition:expr, $($fact:tt)+) => {
        if $condition { $crate::fact!($view, $($fact)+) }
    };
    ($view:ident, $count:expr => $noun:literal) => {
        $crate::fact!($view, "{}", ::kernel::prose::count($count, $noun))
    };
    ($view:ident, $($format:tt)+) => {
        $crate::facts::add(&mut $view.badges, format_args!($($format)+))
    };
}

/// Does the work of [`fact!`]. A long fact is cut between words, since half a number is another number.
#[inline(never)]
pub fn add(badges: &mut Vec<Badge>, fact: Arguments) {
    let meaning = fact.to_string();
    let mut text = meaning.clone();
    while text.chars().count() > LINE {
        text.truncate(text.rfind([' ', '|']).unwrap_or(0));
        text.push('…');
    }
    if badges.len() < 2 {
        badges.push(Badge { text, meaning });
    }
}

/// The view, with this fact if it has no other.
#[inline(never)]
pub fn or(mut view: NodeView, fact: &str) -> NodeView {
    fact!(view, if view.badges.is_empty(), "{fact}");
    view
}

/// Names nodes after a verb, or counts them if their names do not fit.
pub fn nodes(view: &mut NodeView, verb: &str, names: &[String]) {
    let named = format!("{verb} {}", names.join(" "));
    match named.chars().count() {
        ..=LINE => fact!(view, if !names.is_empty(), "{named}"),
        _ => fact!(view, "{verb} {}", names.len()),
    }
}

/// Says how long the queue of a pool is, or else how many of its workers are busy.
pub fn pool<J>(view: &mut NodeView, pool: &Pool<J>) {
    match pool.waiting().len() {
        0 => fact!(view, "{} of {} busy", pool.busy().count(), pool.size()),
        queued => fact!(view, "{queued} queued"),
    }
}

/// Shows the newest entries of a log that has these offsets, from 0. `entry` gives the term and the text of one.
pub fn log_tail(
    view: &mut NodeView,
    offsets: Range<usize>,
    committed: usize,
    entry: &dyn Fn(usize) -> (u64, String),
) {
    let first = offsets.end.saturating_sub(8).max(offsets.start);
    let cell = |offset| {
        let (term, text) = entry(offset);
        LogCell { term, full: text.clone(), text, committed: offset < committed }
    };
    if !offsets.is_empty() {
        view.widget(LogView::new(first as u64 + 1, (first..offsets.end).map(cell)));
    }
}
