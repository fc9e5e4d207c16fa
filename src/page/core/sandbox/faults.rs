//! The buttons for the faults that a pattern's lesson needs, and that a drag cannot cause.
//!
//! ```text
//! fault Hang inventory: input d1 slow; Recover: input d1 recover
//! fault Pause the holder: await w Working then pause @ then 3s resume @
//! fault Crash the leader: await n sends Response then crash @
//! ```
//!
//! A press adds ordinary actions to the scenario. `await` lets it hit a phase that is too short for a user's hand.

use crate::command::Edit;
use crate::model::Model;
use crate::notices::Notice;
use kernel::ids::NodeId;
use kernel::record::EventKind;
use kernel::time::{Duration, Time};
use run::Sim;
use scenario::Scenario;
use scenario::sandbox::Declaration;

/// How far a press may skip ahead: longer than the pause between any two requests of a live run.
const LONGEST_WAIT: Duration = Duration::secs(3);

/// A button that injects a fault, and repairs it while it lasts.
#[derive(Clone, Debug, PartialEq)]
pub struct FaultButton {
    pub label: String,
    /// What follows the label in its declaration, for [`crate::command::Command::Inject`].
    pub script: String,
    pub is_repair: bool,
}

/// The buttons at a time, without those whose nodes the scenario lacks.
pub fn buttons(scenario: &Scenario, declaration: &Declaration, now: Time) -> Vec<FaultButton> {
    // A button, with its first action.
    let read = |text: &str, is_repair| {
        let (label, script) = text.split_once(": ")?;
        let any_node = awaited(script).map(|(prefix, _)| format!("{prefix}0")).unwrap_or_default();
        let steps = steps(script, scenario, now, &any_node);
        let actions = steps.iter().map(|(_, action)| scenario.read_action(action).ok());
        let first = actions.collect::<Option<Vec<_>>>()?.into_iter().next()?;
        Some((FaultButton { label: label.into(), script: script.into(), is_repair }, first))
    };
    let button = |line: &str| {
        let Some((fault, repair)) = line.split_once("; ") else {
            return Some(read(line, false)?.0);
        };
        let ((fault, injects), (repair, repairs)) = (read(fault, false)?, read(repair, true)?);
        let past = scenario.setup.actions.iter().take_while(|timed| timed.at <= now);
        let latest = past.filter(|timed| [&injects, &repairs].contains(&&timed.action)).last();
        Some(if latest.is_some_and(|timed| timed.action == injects) { repair } else { fault })
    };
    declaration.lines("fault").filter_map(button).collect()
}

/// The label and the script of each declared fault, without its repair.
pub fn labels(declaration: &Declaration) -> Vec<(String, String)> {
    let faults =
        declaration.lines("fault").filter_map(|line| line.split("; ").next()?.split_once(": "));
    faults.map(|(label, script)| (label.into(), script.into())).collect()
}

/// The prefix of the nodes, and the state or the message that a script waits for.
fn awaited(script: &str) -> Option<(&str, &str)> {
    script.strip_prefix("await ")?.split_once(" then ")?.0.split_once(' ')
}

/// The actions of a script that begins at `at`, with their times. `node` takes the place of `@`.
fn steps(script: &str, scenario: &Scenario, mut at: Time, node: &str) -> Vec<(Time, String)> {
    let mut steps = Vec::new();
    for mut step in script.replace('@', node).split(" then ") {
        let (word, rest) = step.split_once(' ').unwrap_or((step, ""));
        if word == "await" {
            continue;
        }
        if let Ok(delay) = word.parse::<Duration>() {
            at += delay;
            step = rest;
        }

        // Only designs have this action. Which nodes are the others depends on the settings.
        let Some(isolated) = step.strip_prefix("isolate ") else {
            steps.push((at, step.into()));
            continue;
        };
        let names = scenario.names().unwrap_or_default();
        let all = names.ids().map(|id| names.of(id));
        let others = Vec::from_iter(all.filter(|name| isolated.split(' ').all(|own| own != *name)));
        steps.push((at, format!("partition {} | {isolated}", others.join(" "))));
    }
    steps
}

/// The next node with a prefix to enter a state or to send a message, with the time; or else one that is in that state now.
fn next_to_act(sim: &dyn Sim, prefix: &str, act: &str) -> Option<(Time, NodeId)> {
    let sends = |node: NodeId, kind: u8| {
        let name = sim.info().messages[usize::from(kind)].name;
        sim.names().of(node).starts_with(prefix) && act.strip_prefix("sends ") == Some(name)
    };
    let is_meant = |node: NodeId, index: u8| {
        let states = sim.info().roles[usize::from(sim.roles()[node.index()])].diagram.states;
        sim.names().of(node).starts_with(prefix) && states[usize::from(index)].name == act
    };

    // If the copy reaches a limit, its records are still valid up to there.
    let mut ahead = sim.fork();
    let _ = ahead.seek_bounded(sim.now() + LONGEST_WAIT, super::update::RECORDS_AHEAD);
    let mut coming = ahead.records().range(sim.position() as usize..ahead.position() as usize);
    let entry = coming.find(|record| match record.what {
        EventKind::Moved { to, .. } => is_meant(record.node, to),
        EventKind::Sent { kind, .. } => sends(record.node, kind),
        _ => false,
    });
    entry.map(|record| (record.at, record.node)).or_else(|| {
        let node = sim.names().ids().find(|node| is_meant(*node, sim.node(*node).state))?;
        Some((sim.now(), node))
    })
}

impl Model {
    /// Carries out the script of a button. The cursor skips to the moment that it waits for.
    pub(crate) fn inject(&mut self, script: &str) {
        let session = &self.panes.active().session;
        let sim = session.run();
        let (mut at, mut node) = (sim.now(), "");
        if let Some((prefix, act)) = awaited(script) {
            let Some((entered, id)) = next_to_act(sim, prefix, act) else {
                let sentence = "This fault needs a moment that the run no longer reaches. Repair the others first";
                return self.notify(Notice::alert(sentence));
            };
            (at, node) = (entered, sim.names().of(id));
        }
        let steps = steps(script, session.scenario(), at, node);

        if at > session.now() {
            let was_playing = self.playback.is_playing();
            self.seek(at);
            self.set_playing(was_playing);
        }
        self.edit_and_play(Edit::Schedule(steps), Model::edit);
    }
}
