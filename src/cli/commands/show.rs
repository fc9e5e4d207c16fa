//! The commands `list` and `show`: list the patterns, and describe one.

use std::io::{self, Write};

use crate::context::{Context, Exit, Failure};
use export::json;

use pattern::value::ParamKind;
use run::entry::{Entry, Setup};
use run::syntax::unknown_name_error;

/// Lists the patterns
#[derive(clap::Args)]
#[command(long_about = LIST_DESCRIPTION)]
pub struct ListArgs {
    /// Prints an object per line: {"id","name","family","summary"}
    #[arg(long)]
    json: bool,
}

const LIST_DESCRIPTION: &str = "
Each line has the id for scenarios, the name, and a summary.";

/// Prints a pattern's parameters, safeguards, properties and keywords
#[derive(clap::Args)]
#[command(long_about = SHOW_DESCRIPTION, after_help = SHOW_NOTES)]
pub struct ShowArgs {
    /// The id of a pattern; `faultline list` lists them
    id: String,
    /// Prints one JSON object
    #[arg(long)]
    json: bool,
}

const SHOW_DESCRIPTION: &str = "
Parameters belong to the pattern line of a scenario. Safeguards that are switched off have a
line of their own, inputs are timed lines, and conditions for the end use states and messages:

    faultline 1
    pattern raft nodes=3
    without majority
    at 1s input n0 put x=1
    until n0 is Leader or 5s";

const SHOW_NOTES: &str = r#"
JSON output:

    {"id","name","family","summary",
     "parameters":[{"key","default","values","help"}],
     "safeguards":[{"id","name","lesson","breaks"}],
     "properties":[{"id","name"}],"survives":[names],
     "inputs":[{"example","help"}],
     "roles":[{"name","prefix","states":[names]}],"messages":[{"name","help"}]}"#;

pub fn list(args: &ListArgs, cx: &mut Context) -> Result<Exit, Failure> {
    for entry in cx.catalogue.entries() {
        if args.json {
            json::object(cx.out, |it| write_summary(it, entry))?;
            writeln!(cx.out)?;
        } else {
            writeln!(cx.out, "{}", summary(entry))?;
        }
    }
    Ok(Exit::Passed)
}

pub fn show(args: &ShowArgs, cx: &mut Context) -> Result<Exit, Failure> {
    let id = &args.id;
    let Some(entry) = cx.catalogue.get(id) else {
        let ids = cx.catalogue.entries().iter().map(|entry| entry.info.id);
        return Err(unknown_name_error("pattern", id, ids).into());
    };
    if args.json {
        json::object(cx.out, |it| write_details(it, entry))?;
        writeln!(cx.out)?;
    } else {
        print(entry, cx.out)?;
    }
    Ok(Exit::Passed)
}

/// The line of a pattern in the list.
pub fn summary(Entry { info, .. }: &Entry) -> String {
    format!("{:<12} {}: {}", info.id, info.name, info.summary)
}

/// Prints all that a pattern declares.
pub fn print(entry: &Entry, out: &mut dyn Write) -> io::Result<()> {
    let Entry { info, .. } = entry;
    let row = |out: &mut dyn Write, word: &str, help: &str| writeln!(out, "  {word:<34} {help}");
    writeln!(out, "{}: {}", info.name, info.summary)?;
    writeln!(out, "\nParameters")?;
    for param in (entry.params)() {
        row(out, &format!("{}={}", param.key, param.default), param.help)?;
        row(out, "", &values(param.kind))?;
    }
    writeln!(out, "\nSafeguards")?;
    for safeguard in (entry.safeguards)() {
        row(out, safeguard.id, safeguard.lesson)?;
    }
    writeln!(out, "\nProperties")?;
    for (id, sentence) in (entry.properties)(&Setup::default()) {
        row(out, id, sentence)?;
    }
    if !entry.statements.is_empty() {
        writeln!(out, "\nStatements")?;
    }
    for statement in entry.statements {
        writeln!(out, "  {}", statement.example)?;
        writeln!(out, "    {}", statement.help)?;
    }
    let fault_model: Vec<_> = info.tolerates.iter().map(|fault| fault.name()).collect();
    writeln!(out, "\nFault model\n  {}", fault_model.join(", "))?;
    writeln!(out, "\nInputs")?;
    for input in entry.inputs {
        row(out, input.example, input.help)?;
    }
    if !info.roles.is_empty() {
        writeln!(out, "\nStates")?;
    }
    for role in info.roles {
        let states: Vec<_> = role.diagram.states.iter().map(|state| state.name).collect();
        row(out, &format!("{} ({}0)", role.name, role.prefix), &states.join(", "))?;
    }
    writeln!(out, "\nMessages")?;
    info.messages.iter().try_for_each(|kind| row(out, kind.name, kind.help))
}

fn write_summary(pattern: &mut json::Object, entry: &Entry) -> io::Result<()> {
    pattern.text("id", entry.info.id)?;
    pattern.text("name", entry.info.name)?;
    pattern.text("family", entry.info.family)?;
    pattern.text("summary", entry.info.summary)
}

fn write_details(pattern: &mut json::Object, entry: &Entry) -> io::Result<()> {
    write_summary(pattern, entry)?;
    pattern.array("parameters", (entry.params)(), |out, param| {
        json::object(out, |it| {
            it.text("key", param.key)?;
            it.text("default", &param.default.to_string())?;
            it.text("values", &values(param.kind))?;
            it.text("help", param.help)
        })
    })?;
    pattern.array("safeguards", (entry.safeguards)(), |out, safeguard| {
        json::object(out, |it| {
            it.text("id", safeguard.id)?;
            it.text("name", safeguard.name)?;
            it.text("lesson", safeguard.lesson)?;
            it.text("breaks", safeguard.breaks)
        })
    })?;
    pattern.array("properties", (entry.properties)(&Setup::default()), |out, (id, name)| {
        pair(out, ("id", id), ("name", name))
    })?;
    pattern.array("survives", entry.info.tolerates, |out, fault| json::text(out, fault.name()))?;
    pattern.array("inputs", entry.inputs, |out, input| {
        pair(out, ("example", input.example), ("help", input.help))
    })?;
    pattern.array("roles", entry.info.roles, |out, role| {
        json::object(out, |it| {
            it.text("name", role.name)?;
            it.text("prefix", role.prefix)?;
            it.array("states", role.diagram.states, |out, state| json::text(out, state.name))
        })
    })?;
    pattern.array("messages", entry.info.messages, |out, kind| {
        pair(out, ("name", kind.name), ("help", kind.help))
    })
}

fn pair(out: &mut dyn Write, first: (&str, &str), second: (&str, &str)) -> io::Result<()> {
    json::object(out, |it| {
        it.text(first.0, first.1)?;
        it.text(second.0, second.1)
    })
}

/// The values that a parameter accepts, as a sentence.
fn values(kind: ParamKind) -> String {
    match kind {
        ParamKind::Count(low, high) => format!("A number from {low} to {high}."),
        ParamKind::Span(low, high) => format!("A time from {low} to {high}."),
        ParamKind::Range(low, high) => format!("A range of times from {low} to {high}."),
        ParamKind::Share => "A percentage from 0% to 100%.".into(),
        ParamKind::Choice(words) => format!("One of {}.", words.join(", ")),
    }
}
