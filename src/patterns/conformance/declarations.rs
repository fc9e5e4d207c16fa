//! The declarations of patterns: ids, sentences, positions in diagrams, and references between
//! declarations.

use std::collections::BTreeSet;

use crate::{Conformance, Failures};
use kernel::ids::NodeId;
use pattern::declare::{Info, InputSpec, Source, StoryPanel};
use run::entry::{Entry, Setup};

/// The headings of a pattern's documentation, in this order.
const SECTIONS: [&str; 5] = [
    "# What it is\n",
    "# When to use it\n",
    "# What can go wrong\n",
    "# What to watch for\n",
    "# Sources\n",
];

pub(crate) fn complete(suite: &Conformance, failures: &mut Failures) {
    let entry = suite.entry;
    let info = entry.info;
    let mut check = |fine, wrong: String| failures.require(fine, || wrong);
    check(is_kebab(info.id), format!("the id {} is not in kebab-case", info.id));
    check(!info.family.is_empty(), "it has no family".into());
    check(is_sentence(info.summary), format!("no sentence: {}", info.summary));
    check(info.question.ends_with('?'), format!("no question: {}", info.question));
    check(info.question.chars().count() <= 45, format!("too long for a card: {}", info.question));
    check(!info.terms.is_empty(), "no terms to search for".into());
    let properties: BTreeSet<&str> =
        (entry.properties)(&Setup::default()).iter().map(|it| it.0).collect();
    check(!properties.is_empty(), "it promises nothing".into());
    for guard in (entry.safeguards)() {
        check(properties.contains(guard.breaks), format!("nothing is {}", guard.breaks));
        check(is_kebab(guard.id), format!("the safeguard {} is not kebab-case", guard.id));
        check(is_sentence(guard.lesson), format!("no sentence: {}", guard.lesson));
    }
    for param in (entry.params)() {
        check(is_sentence(param.help), format!("no sentence: {}", param.help));
        let more = says_more(param.help, param.key);
        check(more, format!("“{}” says no more than {}", param.help, param.key));
        let key = param.key.bytes().all(|it| it.is_ascii_lowercase() || it == b'_');
        check(key, format!("the parameter {} is not in snake_case", param.key));
    }
    for kind in info.messages {
        check(is_sentence(kind.help), format!("{}: no sentence: {}", kind.name, kind.help));
        let more = says_more(kind.help, kind.name);
        check(more, format!("“{}” says no more than {}", kind.help, kind.name));
    }
    // The roles and charts of a design depend on its statements.
    let declared = suite.scenario(info.trial).info();
    diagrams(declared, &mut check);
    charts(declared, &mut check);
    sections(entry, &mut check);
}

fn diagrams(info: &Info, check: &mut dyn FnMut(bool, String)) {
    let prefixes: BTreeSet<&str> = info.roles.iter().map(|role| role.prefix).collect();
    check(prefixes.len() == info.roles.len(), "two roles share a letter".into());
    for role in info.roles {
        let states = role.diagram.states;
        check(!states.is_empty(), format!("{} has no states", role.name));
        for (number, state) in states.iter().enumerate() {
            let apart = states[..number].iter().all(|other| other.place != state.place);
            check(apart, format!("{} lies on another state", state.name));
            let inside = state.place.0 <= 100 && state.place.1 <= 100;
            check(inside, format!("{} lies outside of its diagram", state.name));
        }
        for edge in role.diagram.edges {
            let known = [edge.from, edge.to].iter().all(|at| usize::from(*at) < states.len());
            check(known && edge.from != edge.to, format!("“{}” joins no two states", edge.label));
        }
    }
}

fn charts(info: &Info, check: &mut dyn FnMut(bool, String)) {
    let told = match info.telling {
        StoryPanel::Chart(index) => usize::from(index) < info.charts.len(),
        _ => true,
    };
    check(told, "it has no such chart to tell its stories".into());
    let (messages, metrics) = (info.messages.len(), info.metrics.len());
    for chart in info.charts {
        check(is_sentence(chart.help), format!("no sentence: {}", chart.help));
        check(!chart.series.is_empty(), format!("“{}” plots nothing", chart.title));
        for series in chart.series {
            let known = match series.source {
                Source::Sent(kind) | Source::Delivered(kind) => usize::from(kind) < messages,
                Source::Level(metric) | Source::Count(metric) => usize::from(metric) < metrics,
                Source::Quantile(metric, mille) => usize::from(metric) < metrics && mille <= 1_000,
            };
            check(known, format!("“{}” plots what there is not", series.name));
        }
    }
}

fn sections(entry: &Entry, check: &mut dyn FnMut(bool, String)) {
    let document = entry.info.doc.replace("\r\n", "\n");
    let mut rest = document.as_str();
    for heading in SECTIONS {
        match rest.split_once(heading) {
            Some((_, after)) => rest = after,
            None => check(false, format!("its documentation lacks “{}”", heading.trim())),
        }
    }
}

pub(crate) fn inputs(suite: &Conformance, failures: &mut Failures) {
    let entry = suite.entry;
    let setup = suite.scenario(entry.info.trial).setup;
    // An input may need parameters that only the trial of a safeguard has.
    let trials = entry.info.trials.iter().map(|(_, lines)| suite.scenario(lines).setup);
    let setups: Vec<_> = trials.chain([setup.clone()]).collect();
    for spec in entry.inputs {
        let mut refused = Vec::new();
        for setup in &setups {
            let nodes = (entry.names)(setup).expect("the trial is valid");
            refused.extend(nodes.ids().map(|node| (entry.check_input)(setup, node, spec.example)));
        }
        failures.require(refused.contains(&Ok(())), || format!("{refused:?}"));
        failures.require(is_sentence(spec.help), || format!("no sentence: {}", spec.help));
    }
    for nonsense in ["", "!", "put put put", "\u{202e}x", "9999999999999999999999"] {
        if let Err(sentence) = (entry.check_input)(&setup, NodeId(0), nonsense) {
            // The error quotes the input, and names a valid one, if there is any.
            let first = |it: &InputSpec| it.example.split(' ').next().unwrap_or(it.example);
            let names = entry.inputs.iter().any(|it| sentence.contains(first(it)));
            let helps = names || entry.inputs.is_empty();
            let quoted = sentence.contains(&format!("“{nonsense}”"));
            let fine = helps && quoted && !sentence.contains('\n');
            failures.require(fine, || format!("“{nonsense}”: {sentence}"));
        } else {
            failures.add(format!("it understands “{nonsense}”"));
        }
    }
}

fn is_kebab(id: &str) -> bool {
    let plain = |it: u8| it.is_ascii_lowercase() || it.is_ascii_digit() || it == b'-';
    !id.is_empty() && id.bytes().all(plain)
}

/// At least three words, the first one capitalized, and a full stop.
fn is_sentence(text: &str) -> bool {
    let closed = text.ends_with('.') && !text.ends_with("..");
    let words = text.split(' ').filter(|word| word.chars().any(char::is_alphanumeric)).count();
    closed && words >= 3 && text.starts_with(char::is_uppercase) && !text.contains(['\n', '\t'])
}

/// Whether a sentence says more than a name: it has words that the name lacks.
fn says_more(text: &str, name: &str) -> bool {
    let words = |text: &str| -> BTreeSet<String> {
        let words = text.split(|it: char| !it.is_alphanumeric()).map(str::to_lowercase);
        words.filter(|word| word.len() > 3).collect()
    };
    words(text).difference(&words(name)).next().is_some()
}
