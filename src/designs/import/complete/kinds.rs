//! Decides the name and the kind of each component: the user's correction, or the reader's guess if the arrows
//! agree with it.

use super::loads::reachable;
use crate::graph::{Arrow, Graph};
use crate::kind::{Basis, Guess, Kind, NO_CLUE};
use crate::names::{Names, key, stem};
use crate::previous;

/// Names all components. That does not depend on kinds, so a correction renames nothing.
pub fn name(graph: &mut Graph) -> Names {
    let mut names = Names::default();
    for component in &mut graph.components {
        let kept = names.keep(&component.name);
        component.name = kept.unwrap_or_else(|| names.choose(&[&component.title(), &component.id]));
    }
    names
}

/// Applies the corrections, and then revises the guesses that contradict the arrows.
pub fn decide(
    graph: &mut Graph,
    earlier: &[(String, Kind)],
    corrections: &[(String, Kind)],
) -> Result<(), String> {
    let (earlier, stale): (Vec<_>, Vec<_>) =
        earlier.iter().partition(|(name, _)| named(graph, name).is_ok());
    for (name, _) in stale {
        graph.remark(previous::dropped(name, "the files no longer have it"));
    }

    let mut corrected = Vec::new();
    for (name, kind) in earlier.into_iter().chain(corrections) {
        for component in named(graph, name)? {
            let guess = &mut graph.components[component].guess;
            *guess = Guess {
                product: guess.product,
                basis: Basis::Correction,
                ..Guess::stated(*kind, "you say so")
            };
            graph.components[component].notes.retain(|note| note != NO_CLUE);
            corrected.push(component);
        }
    }
    for component in (0..graph.components.len()).filter(|it| !corrected.contains(it)) {
        if let Some(guess) = revised(graph, component) {
            graph.components[component].guess = guess;
        }
    }
    Ok(())
}

/// The component with a name in the design, or else those with it in the source, or else the replicas of that block.
pub fn named(graph: &Graph, name: &str) -> Result<Vec<usize>, String> {
    let all = &graph.components;
    let tests: [&dyn Fn(&usize) -> bool; 3] = [
        &|it| all[*it].name == name,
        &|it| all[*it].id == name || !key(name).is_empty() && key(&all[*it].title()) == key(name),
        &|it| stem(&all[*it].name) == Some(name),
    ];
    let mut found = tests.iter().map(|test| (0..all.len()).filter(test).collect::<Vec<usize>>());
    found.find(|it| !it.is_empty()).ok_or_else(|| {
        let names: Vec<&str> = all.iter().map(|it| it.name.as_str()).collect();
        let name = crate::names::one_line(name, language::limits::NAME);
        format!("There is no part “{name}”; there are {}", names.join(", "))
    })
}

fn revised(graph: &Graph, component: usize) -> Option<Guess> {
    let is_stated = graph.components[component].guess.is_stated;
    let is_kept =
        |it: &&Arrow| it.from != it.to && [it.from, it.to].iter().all(|end| graph.is_block(*end));
    let mut callers = graph.to(component).filter(is_kept).map(|it| it.from);
    let calls =
        graph.from(component).any(|it| is_kept(&it)) || !graph.used_by(component).is_empty();
    let called_by =
        |kind, caller: usize| Guess::new(kind, format!("{} calls it", graph.title(caller)));
    match graph.kind(component) {
        Kind::Load if !calls => callers.next().map(|caller| {
            // A person who is notified does no work for the system.
            let is_external = is_stated || graph.kind(caller).is_passive();
            called_by(if is_external { Kind::External } else { Kind::Service }, caller)
        }),
        // An arrow back from what it calls is a response. A browser between a person and a service does work.
        Kind::Load if !is_stated => {
            let behind = reachable(graph, &[component]);
            let is_before = |it: &usize| match graph.kind(*it) {
                Kind::Load => *it < component || !behind[*it],
                kind => kind.is_service() && !behind[*it],
            };
            callers.find(is_before).map(|caller| called_by(Kind::Service, caller))
        }
        Kind::External if calls && callers.next().is_none() => {
            let is_used =
                (0..graph.components.len()).any(|it| graph.used_by(it).contains(&component));
            (!is_used).then(|| Guess::new(Kind::Load, "it is external, and only calls"))
        }
        _ => None,
    }
}
