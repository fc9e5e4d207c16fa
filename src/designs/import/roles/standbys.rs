//! Finds the standbys of a diagram, and what each stands by for.
//!
//! | drawn | meant |
//! |---|---|
//! | `lb --> east`, `lb -.->\|failover\| west` | `lb` calls `west` only if its call of `east` fails |
//! | `lb --> east`, `east -.->\|failover\| west` | the same, for every caller of `east` |
//! | either of them with a store and its replica | one store with a failover |

use language::assumptions::Aspect;

use crate::graph::{Arrow, Graph, Meaning};
use crate::kind::Kind;
use crate::names::{is_one_of, split};
use crate::words::has_word;

/// The note of a router with several backends, which is withdrawn if it only has one and its standbys.
pub const EQUAL_SHARES: &str = "guess: each request goes to one backend, in equal shares";

/// Words for a standby. Those with a space or a hyphen in them are written as one.
const FAILOVER: &str = "failover failsover fallback fallsback standby disasterrecovery";
/// Words that mean the same only where there is a choice: a `backup` can be a job, and a `failure` an event.
const SPARE: &str =
    "backup secondary passive spare dr failure fail down unhealthy unavailable outage";
/// Words for the arrow that is followed while nothing fails.
const ACTIVE: &str = "active primary main normal";
/// Words that add nothing to all these.
const FILLERS: &str =
    "on if when is to hot warm cold auto automatic only route path traffic region site";

/// The words of a label, with `fail over` and `stand-by` as one.
fn words(label: &str) -> Vec<String> {
    let mut words: Vec<String> = Vec::new();
    for word in split(label) {
        match words.last_mut() {
            Some(last) if is_one_of(&format!("{last}{word}"), FAILOVER) => *last += &word,
            _ => words.push(word),
        }
    }
    words
}

fn says_active(label: &str) -> bool {
    words(label).first().is_some_and(|word| is_one_of(word, ACTIVE)) && !has_word(label, SPARE)
}

/// Whether the label of an arrow says that it leads to a standby, whatever the other arrows are.
pub fn says_failover(label: &str) -> bool {
    words(label).iter().any(|word| is_one_of(word, FAILOVER))
        && !says_active(label)
        && !has_word(label, "no without never")
}

/// Whether a label says when its arrow is followed, and nothing else.
fn is_only_role(label: &str) -> bool {
    let is_role =
        |word: &String| [FAILOVER, SPARE, ACTIVE, FILLERS].iter().any(|list| has_word(word, list));
    words(label).iter().all(is_role)
}

fn leads_to_standby(graph: &Graph, arrow: &Arrow) -> bool {
    let has_choice = || {
        let chooses = matches!(graph.kind(arrow.from), Kind::Router | Kind::Load);
        chooses && !graph.kind(arrow.to).is_passive()
            || graph.from(arrow.from).any(|other| says_active(&other.label))
    };
    let is_spare = has_word(&arrow.label, SPARE) && is_only_role(&arrow.label) && has_choice();
    arrow.meaning == Meaning::Unknown
        && arrow.from != arrow.to
        && (says_failover(&arrow.label) || is_spare)
}

/// Marks the arrows to standbys. Returns the pairs of those that it has dropped, because they are no calls.
pub fn find_standbys(graph: &mut Graph) -> Vec<(usize, usize)> {
    let is_labelled = |index: &usize| leads_to_standby(graph, &graph.arrows[*index]);
    let labelled: Vec<usize> = (0..graph.arrows.len()).filter(is_labelled).collect();

    let mut takeovers = Vec::new();
    for (nth, &index) in labelled.iter().enumerate() {
        let Arrow { from, to, .. } = graph.arrows[index];
        let actives = actives(graph, index, &labelled[nth..]);
        if actives == [from] && !graph.kind(from).is_passive() {
            takeovers.push(index);
            continue;
        } else if actives == [from] {
            graph.arrows[index].meaning = Meaning::Replicates;
        }
        set_standby(graph, from, to, &actives);
    }

    let drawn: Vec<Arrow> = takeovers.iter().map(|index| graph.arrows[*index].clone()).collect();
    for index in takeovers.into_iter().rev() {
        graph.arrows.remove(index);
    }
    for arrow in &drawn {
        let has_reverse =
            drawn.iter().any(|other| (other.to, other.from) == (arrow.from, arrow.to));
        take_over(graph, arrow.from, arrow.to, arrow.is_undirected || has_reverse);
        if arrow.is_undirected {
            take_over(graph, arrow.to, arrow.from, true);
        }
    }
    drawn.iter().map(|arrow| (arrow.from, arrow.to)).collect()
}

/// What the end of an arrow stands by for: other callees of its start, or its start itself. `undecided` are the
/// indexes of the arrows that may lead to standbys too.
fn actives(graph: &Graph, index: usize, undecided: &[usize]) -> Vec<usize> {
    let Arrow { from, to, .. } = graph.arrows[index];
    let (caller, standby) = (graph.kind(from), graph.kind(to));
    // A router or a client needs one backend of any kind, whereas a service needs all that it calls.
    let chooses = matches!(caller, Kind::Router | Kind::Load);
    let is_rival = |(at, other): &(usize, &Arrow)| {
        let callee = graph.kind(other.to);
        let can_replace = callee == standby
            || (chooses || says_active(&other.label))
                && !callee.is_passive()
                && !standby.is_passive();
        other.from == from
            && other.to != to
            && other.standby_for.is_empty()
            && !undecided.contains(at)
            && !caller.is_passive()
            && graph.is_block(other.to)
            && can_replace
    };
    let mut rivals = Vec::from_iter(graph.arrows.iter().enumerate().filter(is_rival));

    // The labels decide, and then the names: `Orders west` stands by for `Orders east`.
    let name = split(&graph.title(to));
    let likeness =
        |other: usize| split(&graph.title(other)).iter().filter(|word| name.contains(word)).count();
    let rank = |rival: &Arrow| (says_active(&rival.label), likeness(rival.to));
    let best = rivals.iter().map(|(_, rival)| rank(rival)).max();
    // A router without another backend only passes requests on.
    let can_be_replaced = caller == standby && caller != Kind::Load && (best.is_some() || !chooses);
    if can_be_replaced && best < Some((false, likeness(from))) {
        return vec![from];
    }

    rivals.retain(|(_, rival)| Some(rank(rival)) == best);
    if !chooses {
        // A standby is mostly drawn right after what it replaces.
        let nearest = rivals.iter().min_by_key(|(at, _)| (*at > index, at.abs_diff(index)));
        return Vec::from_iter(nearest.map(|(_, rival)| rival.to));
    }
    rivals.iter().map(|(_, rival)| rival.to).collect()
}

/// Lets the callers of a component go on to its standby. If the two stand by for each other, both keep their requests.
fn take_over(graph: &mut Graph, active: usize, standby: usize, is_mutual: bool) {
    let is_call = |arrow: &&Arrow| arrow.from != standby && !graph.kind(arrow.from).is_passive();
    for call in Vec::from_iter(graph.to(active).filter(is_call).cloned()) {
        // The standby of a standby comes last in the same chain.
        let actives =
            if call.standby_for.is_empty() { vec![active] } else { call.standby_for.clone() };
        if actives.contains(&standby) {
            // This is the way back from a standby to what it has replaced.
            continue;
        }
        if is_mutual || !graph.uses(call.from, standby) {
            graph.connect(Arrow { to: standby, standby_for: actives.clone(), ..call });
        }
        if !is_mutual {
            set_standby(graph, call.from, standby, &actives);
        }
    }
}

/// Makes the arrows from a component to a standby wait for a failure of those to some others.
fn set_standby(graph: &mut Graph, from: usize, standby: usize, actives: &[usize]) {
    let is_concerned = |arrow: &&mut Arrow| {
        arrow.from == from
            && !actives.is_empty()
            && (arrow.to == standby || actives.contains(&arrow.to))
    };
    for arrow in graph.arrows.iter_mut().filter(is_concerned) {
        if arrow.to == standby {
            arrow.standby_for.extend(actives);
        }
        // The diagram says what follows a failure, so a review need not ask.
        arrow.stated.set(Aspect::Call, true);
        // `active` is no name for an operation.
        if is_only_role(&arrow.label) {
            arrow.label.clear();
        }
    }

    let is_backend =
        |arrow: &&Arrow| arrow.standby_for.is_empty() && graph.kind(arrow.to).is_service();
    if graph.from(from).filter(is_backend).count() < 2 {
        graph.components[from].notes.retain(|note| note != EQUAL_SHARES);
    }
}
