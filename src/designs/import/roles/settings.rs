//! Drops the arrows that stand for an address, but for no call. Each function returns the pairs that it has dropped.

use kernel::order::by_key;

use super::{is_background, is_called};
use crate::graph::{Arrow, Graph};
use crate::kind::{Basis, Guess, Kind};
use crate::names::{is_one_of, split};
use crate::words::has_word;

/// Words for pages that people open.
const PAGES: &str = "help docs documentation manual guide faq support terms tos privacy imprint legal about contact \
                     link logo icon favicon blog forum community changelog feedback website donate";
/// Words that may follow these in a key, and add nothing.
const FILLERS: &str = "url uri page site center policy us of use conditions and";
/// Words that make an address that of a program.
const INTERFACES: &str = "api endpoint grpc webhook host addr";

/// Drops the arrows to pages that a service only links to, and to checks for updates, which no request waits for.
pub fn drop_links(graph: &mut Graph) -> Vec<(usize, usize)> {
    let links = graph.arrows.iter().filter(|arrow| is_link(graph, arrow));
    let mut dropped: Vec<(usize, usize)> = links.map(|arrow| (arrow.from, arrow.to)).collect();
    // A second arrow between the same two may be a call.
    dropped.retain(|(from, to)| {
        graph.from(*from).all(|arrow| arrow.to != *to || is_link(graph, arrow))
    });
    graph.arrows.retain(|arrow| !dropped.contains(&(arrow.from, arrow.to)));

    for (_, to) in &dropped {
        let is_unused = graph.at(*to).next().is_none()
            && graph.corrections.iter().all(|correction| correction.to != *to);
        let component = &mut graph.components[*to];
        let is_guessed = component.guess.kind == Kind::External && !component.guess.is_stated;
        if is_unused && is_guessed && component.operations.is_empty() {
            component.guess =
                Guess::new(Kind::Omitted, "its address seems to be a link or a check for updates")
                    .based_on(Basis::Link);
        }
    }

    let keys = std::mem::take(&mut graph.ignored_settings);
    graph.list(
        "Not taken for calls, because they seem to hold links, own addresses or telemetry",
        keys,
    );
    dropped
}

fn is_link(graph: &Graph, arrow: &Arrow) -> bool {
    let keys = graph.keys(arrow.from, arrow.to);
    if keys.is_empty() {
        return matches!(&*split(&arrow.label).join(" "), "links to" | "link to" | "hyperlink");
    }

    let host = &graph.components[arrow.to].id;
    let is_site = has_word(host.split('.').next().unwrap_or_default(), "help doc blog");
    let is_page = |key: &String| {
        // `CONTACT_URL` is a page, but `CONTACT_SYNC_URL` is none.
        let words = split(&key.to_lowercase().replace("of_service", ""));
        let subject = words.iter().rfind(|word| !is_one_of(word, FILLERS));
        (is_site || subject.is_some_and(|word| has_word(word, PAGES))) && !has_word(key, INTERFACES)
    };
    let is_update_check =
        |key: &String| has_word(key, "update version release") && has_word(key, "check latest");
    graph.kind(arrow.to) == Kind::External
        && graph.components[arrow.to].program.is_none()
        && keys.iter().all(|key| is_page(key) || is_update_check(key))
}

/// Services that all have the same list of addresses, each its own included, need not call each other. Only the one
/// at which requests enter keeps its arrows.
pub fn thin_shared_lists(graph: &mut Graph) -> Vec<(usize, usize)> {
    let is_listed = |from: usize, to: usize| {
        let own = graph.keys(to, to);
        graph.kind(to).is_service()
            && graph.keys(from, to).iter().any(|key| !key.is_empty() && own.contains(key))
    };
    let is_doubtful = |arrow: &Arrow| {
        !arrow.is_awaited && is_listed(arrow.from, arrow.to) && is_listed(arrow.to, arrow.from)
    };
    let (doubtful, sure): (Vec<&Arrow>, Vec<&Arrow>) =
        graph.arrows.iter().partition(|arrow| is_doubtful(arrow));
    let mut dropped: Vec<(usize, usize)> =
        doubtful.iter().map(|arrow| (arrow.from, arrow.to)).collect();
    if dropped.is_empty() {
        return dropped;
    }

    let mut is_reached = vec![false; graph.components.len()];
    for arrow in sure {
        is_reached[arrow.to] |= graph.is_block(arrow.from) && !is_background(graph, arrow.from);
    }
    let mut members = graph.blocks();
    members.retain(|at| dropped.iter().any(|(from, to)| from == at || to == at));
    let names: Vec<String> = members.iter().map(|at| graph.title(*at)).collect();

    // The likeliest entry calls all that nothing else reaches.
    by_key(&mut members, |at| {
        let signs = [
            !is_background(graph, *at),
            is_reached[*at],
            graph.kind(*at) == Kind::Router,
            is_called(graph, *at, "frontend front web ui gateway bff"),
            graph.components[*at].is_exposed,
        ];
        signs.iter().fold(0, |rank, sign| 2 * rank + u64::from(!sign))
    });
    for entry in members {
        is_reached[entry] = true;
        dropped
            .retain(|(from, to)| *from != entry || std::mem::replace(&mut is_reached[*to], true));
    }

    let is_shared: Vec<bool> = graph
        .arrows
        .iter()
        .map(|arrow| !arrow.is_awaited && is_listed(arrow.from, arrow.to))
        .collect();
    for (arrow, _) in graph.arrows.iter_mut().zip(is_shared).filter(|(_, is_shared)| *is_shared) {
        arrow.why = "its address is in a list that several services share".into();
    }
    graph.arrows.retain(|arrow| !dropped.contains(&(arrow.from, arrow.to)));
    graph.list(
        "These share a list of their addresses, so who calls whom among them is a guess",
        names,
    );
    dropped
}
