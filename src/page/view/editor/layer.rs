//! The highlighted text, with line numbers and marked errors. The field lies over it, wraps its lines at the same
//! places, and has transparent letters.

use crate::view::editor::controller::State;
use crate::view::memo::{MemoView, keyed};
use pattern::assist::Diagnostic;
use pattern::language::Language;
use scenario::limits::TEXT_BYTES;
use std::collections::BTreeMap;
use yew::prelude::*;

/// The class of the empty element at the start of the cursor's word.
pub const ANCHOR: &str = "anchor";

/// The class for an error or a warning.
pub fn severity(diagnostic: &Diagnostic) -> &'static str {
    if diagnostic.is_error { "is-error" } else { "is-warning" }
}

/// All lines.
pub fn layer(state: &State, language: &'static dyn Language) -> Html {
    if state.text.len() > TEXT_BYTES {
        return html! { <div class="code-line">{ &state.text }</div> };
    }
    let (mut next, mut seen) = (0, BTreeMap::new());
    let line = |text: &str| {
        let start = next;
        next += text.len() + 1;
        let own = state.diagnostics.iter().filter(|it| (start..next).contains(&it.range.start));
        let moved = |it: &Diagnostic| Diagnostic {
            range: it.range.start - start..it.range.end - start,
            ..it.clone()
        };
        let word = |at| {
            text.get(..at).map_or(0, |it| it.trim_end_matches(|c: char| !" =;".contains(c)).len())
        };
        let anchor = (start..next).contains(&state.cursor).then(|| word(state.cursor - start));
        // A line keeps its key when others are added above it.
        let count: &mut usize = seen.entry(text.to_string()).or_default();
        *count += 1;
        let line =
            Line { text: text.into(), diagnostics: own.map(moved).collect(), anchor, language };
        keyed(format!("{count} {text}"), line)
    };
    state.text.split('\n').map(line).collect()
}

struct Line {
    text: String,
    diagnostics: Vec<Diagnostic>,
    /// The start of the cursor's word, if the cursor is here.
    anchor: Option<usize>,
    language: &'static dyn Language,
}

impl PartialEq for Line {
    fn eq(&self, other: &Line) -> bool {
        (&self.text, &self.diagnostics, self.anchor)
            == (&other.text, &other.diagnostics, other.anchor)
    }
}

impl MemoView for Line {
    fn view(&self) -> Html {
        let Line { text, diagnostics, anchor, language } = self;
        let tokens = language.tokens(text);
        let ranges =
            tokens.iter().map(|it| &it.range).chain(diagnostics.iter().map(|it| &it.range));
        let mut cuts: Vec<usize> = ranges
            .flat_map(|it| [it.start, it.end])
            .chain([0, text.len()])
            .chain(*anchor)
            .collect();
        kernel::order::by_key(&mut cuts, |it| *it as u64);
        cuts.dedup();
        let piece = |(index, &start): (usize, &usize)| {
            let words =
                text.get(start..cuts.get(index + 1).copied().unwrap_or(start)).unwrap_or_default();
            let token = tokens.iter().find(|it| it.range.contains(&start)).map(|it| it.class);
            let mark = diagnostics
                .iter()
                .find(|it| it.range.contains(&start) || it.range == (start..start));
            let class = classes!(token.map(|it| format!("t-{it}")), mark.map(severity));
            html! {
                <>
                    if *anchor == Some(start) { <span class={ANCHOR} /> }
                    if class.is_empty() { { words } } else { <span {class}>{ words }</span> }
                </>
            }
        };
        let sentences = diagnostics.iter().map(|it| format!("{}.", it.message).replace("?.", "?"));
        let sentences = sentences.collect::<Vec<_>>().join("\n");
        html! {
            <div class={classes!("code-line", anchor.map(|_| "current"), diagnostics.first().map(severity))}
                title={(!sentences.is_empty()).then(|| sentences.clone())}>
                { for cuts.iter().enumerate().map(piece) }
                if anchor.is_some() && !sentences.is_empty() { <span class="code-message">{ sentences }</span> }
            </div>
        }
    }
}
