//! What a document has added, changed or removed, compared with an earlier one.

use kernel::time::Time;
use scenario::{BranchId, Difference, Note, OptionId, Scenario, differences};
use view::narration;

use super::{Contribution, Place};
use crate::panels::tab::Tab;

/// All that a reply has changed. `shown` is the run that it opens with.
pub(super) fn of_reply(earlier: &Scenario, reply: &Scenario, shown: BranchId) -> Vec<Contribution> {
    let mut news = Vec::new();
    if earlier.title != reply.title {
        let text = format!("title: {}", reply.title);
        news.push(Contribution { text, place: Place::Moment(Time::ZERO) });
    }
    for (node, name) in reply.given_names.iter().filter(|pair| !earlier.given_names.contains(pair))
    {
        news.push(Contribution {
            text: format!("{node} is now {name}"),
            place: Place::Moment(Time::ZERO),
        });
    }
    news.extend(of_proposal(earlier, reply));

    let place = |id, at| if id == shown { Place::Moment(at) } else { Place::OtherBranch(id, at) };
    for id in reply.run_ids() {
        let (Some(run), Some(origin)) = (reply.branch(id), origin(earlier, reply, id)) else {
            continue;
        };
        // The design of a trial is that of its option, whose changes are listed already.
        let mut changes = match id {
            BranchId::Trial(_) => Vec::new(),
            _ => changed_settings(origin, run),
        };
        // A trial without actions has only cleared the stage, and the earlier faults are still in the document.
        let is_blank = matches!(id, BranchId::Trial(_)) && run.setup.actions.is_empty();
        let actions = changed_actions(origin, run).into_iter().filter(|_| !is_blank);
        changes.extend(actions.map(|(at, text)| Contribution { text, place: place(id, at) }));
        // Branches share their settings and their first actions.
        changes.retain(|change| news.iter().all(|known| known.text != change.text));
        news.extend(changes);
    }

    let names = |document: &Scenario| {
        Vec::from_iter(document.branches.iter().map(|branch| branch.name.clone()))
    };
    for name in names(earlier).iter().filter(|name| !names(reply).contains(name)) {
        let text = format!("removed: the branch “{name}”");
        news.push(Contribution { text, place: Place::Panel(Tab::Faults) });
    }

    let (before, after) = (notes(earlier, BranchId::Trunk), notes(reply, shown));
    let is_in = |all: &[(BranchId, &Note)], note: &Note| {
        all.iter().any(|(_, other)| (other.at, &other.text) == (note.at, &note.text))
    };
    for (id, note) in after.iter().filter(|(_, note)| !is_in(&before, note)) {
        news.push(Contribution {
            text: format!("Note: {}", note.text),
            place: place(*id, note.at),
        });
    }
    // A story's captions go by themselves when its run is changed.
    let mut captioned = Scenario { notes: earlier.notes.clone(), ..reply.alone() };
    scenario::captions::remove_overtaken(&mut captioned);
    for (_, note) in before.iter().filter(|(_, note)| !is_in(&after, note)) {
        if captioned.notes.contains(note) || !earlier.notes.contains(note) {
            let text = format!("removed: the note “{}”", note.text);
            news.push(Contribution { text, place: Place::Moment(note.at) });
        }
    }
    news
}

/// The run of the earlier document that one of the reply began as. A cell that was only opened has none.
fn origin<'a>(earlier: &'a Scenario, reply: &Scenario, id: BranchId) -> Option<&'a Scenario> {
    let namesake = earlier.find(&reply.branch_name(id)).ok().and_then(|id| earlier.branch(id));
    let is_own = match id {
        BranchId::Option(_) | BranchId::Question(_) => false,
        _ => reply.proposal.question(id).is_none_or(|trial| trial.name.is_empty()),
    };
    let origin = namesake.unwrap_or(earlier);
    (is_own && std::ptr::eq(origin.pattern, reply.branch(id)?.pattern)).then_some(origin)
}

/// The notes of all runs, each once, and in the first of the runs that share it.
pub(super) fn notes(document: &Scenario, first: BranchId) -> Vec<(BranchId, &Note)> {
    let mut all: Vec<(BranchId, &Note)> = Vec::new();
    for id in [first].into_iter().chain(document.run_ids()) {
        for note in document.branch(id).map_or(&[][..], |run| &run.notes) {
            if all.iter().all(|(_, known)| *known != note) {
                all.push((id, note));
            }
        }
    }
    all
}

fn of_proposal(earlier: &Scenario, reply: &Scenario) -> Vec<Contribution> {
    type Part<'a> = (BranchId, &'static str, &'a String, &'a Vec<String>);
    fn parts(document: &Scenario) -> Vec<Part<'_>> {
        let options = document.proposal.options.iter().enumerate();
        let options =
            options.map(|(at, own)| (BranchId::Option(at), "option", &own.name, &own.lines));
        let questions = document.proposal.questions.iter().enumerate();
        let questions =
            questions.map(|(at, own)| (BranchId::Question(at), "question", &own.name, &own.lines));
        options.chain(questions).collect()
    }

    let mut news = Vec::new();
    let (before, after) = (parts(earlier), parts(reply));
    for (id, noun, name, lines) in &after {
        let text = match before.iter().find(|old| (old.1, old.2) == (noun, name)) {
            None => format!("New {noun}: {name}"),
            Some(old) if old.3 != *lines => format!("Changed {noun}: {name}"),
            Some(_) => continue,
        };
        news.push(Contribution { text, place: Place::Table(Some(*id)) });
    }
    for (_, noun, name, _) in &before {
        if after.iter().all(|new| (new.1, new.2) != (noun, name)) {
            let text = format!("removed: the {noun} “{name}”");
            news.push(Contribution { text, place: Place::Table(None) });
        }
    }

    let [old, new] = [earlier, reply].map(|own| own.proposal.option_name(OptionId::AsDrawn));
    if old != new {
        let place = Place::Table(Some(BranchId::Trunk));
        news.push(Contribution { text: format!("{old} is now {new}"), place });
    }

    let [old, new] = [earlier, reply].map(|document| {
        let name = |option: OptionId| document.proposal.option_name(option);
        document.proposal.recommendation.as_ref().map(|own| (name(own.option), &own.reason))
    });
    if old != new {
        let text = new.map_or("removed: the recommendation".into(), |(name, _)| {
            format!("Now recommended: {name}")
        });
        news.push(Contribution { text, place: Place::Table(None) });
    }
    news
}

pub(super) fn changed_settings(origin: &Scenario, shown: &Scenario) -> Vec<Contribution> {
    let describe = |Difference { what, sides: [before, after] }| {
        let (text, place) = match what.as_str() {
            "design" => (changed_design(origin, shown), Place::Design),
            "require" => ("other requirements".into(), Place::Panel(Tab::Watch)),
            _ => (format!("{what}: {before} → {after}"), Place::Panel(Tab::Setup)),
        };
        Contribution { text, place }
    };
    differences(origin, shown).into_iter().map(describe).collect()
}

/// The lines that only one of two designs has, the new ones first.
fn changed_design(origin: &Scenario, shown: &Scenario) -> String {
    let (before, after) = (scenario::places::without(origin), scenario::places::without(shown));
    let mut text = String::from("design");
    for (sign, lines, others) in [('+', after, before), ('−', before, after)] {
        for line in lines
            .iter()
            .filter(|line| !others.contains(line) && !scenario::import_base::is_line(line))
        {
            text += &format!("\n{sign} {}", line.trim());
        }
    }
    text
}

/// The added and the removed actions, in order of time.
pub(super) fn changed_actions(origin: &Scenario, shown: &Scenario) -> Vec<(Time, String)> {
    // Clauses name their nodes, whereas the ids in actions shift with the size of the cluster.
    let mut changes = narration::clauses(shown);
    let mut removed = Vec::new();
    for original in narration::clauses(origin) {
        match changes.iter().position(|clause| *clause == original) {
            Some(index) => drop(changes.remove(index)),
            None => removed.push(original),
        }
    }

    for (at, clause) in removed {
        let index = changes.partition_point(|(other, _)| *other <= at);
        changes.insert(index, (at, format!("removed: {clause}")));
    }
    changes
}
