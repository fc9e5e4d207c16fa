//! What one scenario changes of another, in the words of their texts.

use language::keys::key_name::{ASSUMED, CONFIRMED, NOT_CALLED_BY, PIN};
use run::{Sim, syntax};
use scenario::{Difference, Scenario, differences};

/// The settings that never change a run.
const INERT: [&str; 4] = [PIN, ASSUMED, CONFIRMED, NOT_CALLED_BY];

/// A clause for each change from the first scenario to the second: of the design, the settings and the actions.
pub fn changes([before, after]: [&Scenario; 2], sims: [&dyn Sim; 2]) -> Vec<String> {
    let are_designs = before.pattern.language().is_some() && after.pattern.language().is_some();
    let mut clauses =
        if are_designs { of_design(&statements(before), &statements(after)) } else { Vec::new() };

    for Difference { what, sides } in differences(before, after) {
        let [old, new] = [(before, &sides[0]), (after, &sides[1])].map(|(scenario, value)| {
            let is_off = value.is_empty() || scenario.switches_off(&format!("{what}={value}"));
            if is_off { "off" } else { value }
        });
        if what != "design" {
            clauses.push(format!("{what} {new} instead of {old}"));
        }
    }

    let [old, new] = sims.map(actions);
    clauses.extend(lacking(&new, &old).iter().map(|action| format!("with {action}")));
    clauses.extend(lacking(&old, &new).iter().map(|action| format!("without {action}")));
    if clauses.is_empty() {
        clauses.push("no setting, step or action differs".into());
    }
    clauses
}

fn actions(sim: &dyn Sim) -> Vec<String> {
    let written = sim.actions().iter().map(|timed| {
        let action = syntax::write(&timed.action, sim.names());
        format!("“{}” at {}", sim.labels().substitute(&action), timed.at)
    });
    written.collect()
}

/// A statement of a design.
#[derive(Default)]
struct Statement {
    /// What it declares: `service api`, `edge api → db`, or a whole promise.
    subject: String,
    is_edge: bool,
    settings: Vec<String>,
    steps: Vec<String>,
    /// The lines of the steps, whose order and indentation matter too.
    body: String,
}

fn statements(scenario: &Scenario) -> Vec<Statement> {
    let lines = match &scenario.setup.statements[..] {
        [] => &(scenario.pattern.read)(&[]).unwrap_or_default(),
        stated => stated,
    };

    let mut statements: Vec<Statement> = Vec::new();
    for line in lines.iter().filter(|line| !matches!(line.trim().chars().next(), None | Some('#')))
    {
        // In the canonical form, two spaces precede a comment.
        let line = line.split_once("  #").map_or(&**line, |(code, _)| code);
        match statements.last_mut().filter(|_| line.starts_with(' ')) {
            Some(statement) => {
                let steps = line.split_inclusive([';', ':']);
                statement.steps.extend(steps.map(|step| step.trim_matches([' ', ';', ':']).into()));
                statement.body += line;
            }
            None => statements.push(Statement::of(line)),
        }
    }
    statements
}

impl Statement {
    fn of(line: &str) -> Statement {
        let words: Vec<&str> = line.split_whitespace().collect();
        let length = match words[0] {
            "edge" => 4,
            "distance" => 3,
            "promise" | "require" => words.len(),
            _ => 2,
        };
        let (subject, settings) = words.split_at(length.min(words.len()));
        let settings = settings
            .iter()
            .filter(|word| word.split_once('=').is_none_or(|(key, _)| !INERT.contains(&key)));
        Statement {
            subject: subject.join(" ").replace("->", "→"),
            is_edge: words[0] == "edge",
            settings: settings.map(|word| word.to_string()).collect(),
            ..Statement::default()
        }
    }

    /// How it differs from an earlier one about the same subject.
    fn since(&self, old: &Statement) -> Vec<String> {
        let settings = replacement(&old.settings, &self.settings, |words| words.join(" "));
        let steps = replacement(&old.steps, &self.steps, |steps| format!("“{}”", steps.join("; ")));
        let steps = steps.or((self.body != old.body).then(|| "with its steps rearranged".into()));
        settings
            .into_iter()
            .chain(steps)
            .map(|change| format!("{} {change}", self.subject))
            .collect()
    }
}

fn of_design(before: &[Statement], after: &[Statement]) -> Vec<String> {
    let mut clauses = Vec::new();
    // An edge without a statement has the default settings.
    for new in after {
        match before.iter().find(|old| old.subject == new.subject) {
            Some(old) => clauses.extend(new.since(old)),
            None if new.is_edge => clauses.extend(new.since(&Statement::default())),
            None => clauses.push(format!("with {}", new.subject)),
        }
    }
    for old in before.iter().filter(|old| after.iter().all(|new| new.subject != old.subject)) {
        let bare = Statement { subject: old.subject.clone(), ..Statement::default() };
        match old.is_edge {
            true => clauses.extend(bare.since(old)),
            false => clauses.push(format!("without {}", old.subject)),
        }
    }
    clauses
}

/// `with b instead of a`, unless two lists have the same items.
fn replacement(old: &[String], new: &[String], write: fn(&[&str]) -> String) -> Option<String> {
    match (&lacking(new, old)[..], &lacking(old, new)[..]) {
        ([], []) => None,
        (added, []) => Some(format!("with {}", write(added))),
        ([], removed) => Some(format!("without {}", write(removed))),
        (added, removed) => Some(format!("with {} instead of {}", write(added), write(removed))),
    }
}

/// The items that another list lacks, or has less often.
pub(crate) fn lacking<'a>(items: &'a [String], others: &[String]) -> Vec<&'a str> {
    let mut unmatched: Vec<&String> = others.iter().collect();
    let is_alone = |item: &&String| {
        let twin = unmatched.iter().position(|other| other == item);
        twin.map(|index| unmatched.remove(index)).is_none()
    };
    items.iter().filter(is_alone).map(String::as_str).collect()
}
