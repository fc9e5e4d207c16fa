//! The commands `list` and `show`: list the patterns, and describe a pattern or a product.

mod about;
pub mod declared;
pub mod product;
pub mod text;

use std::io::{self, Write};

use crate::context::{Context, Exit, Failure};
use crate::{flags, lookup};
use declared::values;
use export::json;
use language::profiles::{self, Profile};
use names::Resolution;
use operations::address::LOCAL_PAGE;
use run::entry::Entry;
use run::syntax::{nearest, quoted, unknown_name_error};

/// Lists the patterns
#[derive(clap::Args)]
#[command(long_about = LIST_DESCRIPTION)]
pub struct ListArgs {
    /// Prints an object per line: {"id","name","family","summary"}
    #[arg(long)]
    json: bool,
}

const LIST_DESCRIPTION: &str = "
Each line has the id for scenarios, the name, and a summary. In a terminal, the patterns are
grouped by family.";

/// Describes a pattern, or the settings of a product
#[derive(clap::Args)]
#[command(long_about = SHOW_DESCRIPTION, after_help = SHOW_NOTES)]
pub struct ShowArgs {
    /// A pattern's id or name, a keyword, a heading or a question; or a product, such as postgres
    #[arg(value_name = "ID", required = true)]
    id: Vec<String>,
    /// Prints one JSON object
    #[arg(long)]
    json: bool,
}

const SHOW_DESCRIPTION: &str = "
Words that are not a name are looked up in the texts of all patterns. If they mean several
patterns or none, the error says so.

Parameters belong to the pattern line of a scenario. Safeguards that are switched off have a
line of their own, inputs are timed lines, and conditions for the end use states and messages:

    faultline 1
    pattern raft nodes=3
    without majority
    at 1s input n0 put x=1
    until n0 is Leader or 5s

A product has the settings that `like=` gives a design, each with its source. `faultline show
products` lists them. A name that is both, such as kafka, prints both.";

const SHOW_NOTES: &str = r#"
JSON output:

    {"id","name","family","summary",
     "parameters":[{"key","default","values","help"}],
     "safeguards":[{"id","name","lesson","breaks"}],
     "properties":[{"id","name","limitation":reason or null}],
     "stories":[{"id","title"}],"survives":[names],
     "inputs":[{"example","help"}],
     "roles":[{"name","prefix","states":[names]}],"messages":[{"name","help"}]}

For a product:

    {"id","product","about","settings":[{"of","key","value","source"}],
     "controls":[{"of","key","value","freedom","name","note","example":[line],"apply","source"}],
     "differences":[text]}"#;

pub fn list(args: &ListArgs, cx: &mut Context) -> Result<Exit, Failure> {
    if args.json {
        for entry in cx.catalogue.entries() {
            json::line(cx.out, |object| write_summary(object, entry))?;
        }
    } else {
        text::list(cx.catalogue.entries(), cx.layout, cx.out)?;
    }
    Ok(Exit::Passed)
}

pub fn show(args: &ShowArgs, cx: &mut Context) -> Result<Exit, Failure> {
    let words = args.id.join(" ");
    let patterns = cx.catalogue.entries();
    if words == "products" {
        return list_products(args, cx);
    } else if let Some(profile) = profiles::find(words.trim()) {
        describe(names::named(&words, patterns), Some(profile), args, cx)?;
        return Ok(Exit::Passed);
    }

    let mut resolution = lookup::resolve(&words, patterns);
    if let Some((pattern, story)) = lookup::named_story(&words, patterns) {
        match scenario::address::expand(&story, patterns) {
            Ok(_) => resolution = Resolution::Exact(pattern),
            // A slash also occurs in keywords, and in headings such as “CQRS/ES” or “raft/paxos”.
            Err(_)
                if matches!(resolution, Resolution::Exact(_))
                    || story.contains(char::is_uppercase)
                    || words.split('/').all(|side| names::named(side, patterns).is_some()) => {}
            Err(unknown) => return Err(unknown.into()),
        }
    }
    match resolution {
        Resolution::Exact(pattern) => describe(Some(pattern), None, args, cx)?,
        Resolution::Best { pattern, story } => {
            describe(Some(pattern), None, args, cx)?;
            // Above the description, the remark would scroll out of sight.
            let flushed = cx.out.flush();
            writeln!(cx.err, "{}", lookup::best_match(&words, pattern, story))?;
            flushed?;
        }
        Resolution::Several { patterns, table } => {
            let advice =
                table.map(|table| format!("; `faultline measure {}` has a comparison", table.id));
            return Err((lookup::ambiguity(&words, &patterns) + &advice.unwrap_or_default()).into());
        }
        unknown => return Err(unknown_error(&words, &unknown, patterns).into()),
    }
    Ok(Exit::Passed)
}

fn describe(
    entry: Option<&Entry>,
    profile: Option<&Profile>,
    args: &ShowArgs,
    cx: &mut Context,
) -> io::Result<()> {
    if args.json {
        return write_json(entry, profile, cx.out);
    }
    if let Some(entry) = entry {
        // A mistake in the project file is no reason to withhold a description.
        let page = flags::page(None, ".").ok().flatten();
        text::show(entry, page.as_deref().unwrap_or(LOCAL_PAGE), cx.layout, cx.out)?;
    }
    if let Some(profile) = profile {
        if entry.is_some() {
            writeln!(cx.out)?;
        }
        product::show(profile, cx.layout, cx.out)?;
    }
    Ok(())
}

fn list_products(args: &ShowArgs, cx: &mut Context) -> Result<Exit, Failure> {
    if args.json {
        profiles::all().iter().try_for_each(|profile| write_json(None, Some(profile), cx.out))?;
    } else {
        product::list(cx.layout, cx.out)?;
    }
    Ok(Exit::Passed)
}

fn write_json(
    entry: Option<&Entry>,
    profile: Option<&Profile>,
    out: &mut dyn Write,
) -> io::Result<()> {
    json::line(out, |object| {
        match (entry, profile) {
            (Some(entry), _) => write_details(object, entry)?,
            (None, Some(profile)) => object.text("id", profile.name)?,
            (None, None) => {}
        }
        profile.map_or(Ok(()), |profile| product::write_fields(object, profile))
    })
}

/// The error for words that no pattern is about. It prefers a misspelled id or product to a related pattern.
fn unknown_error(words: &str, resolution: &Resolution, patterns: &[&Entry]) -> String {
    let ids: Vec<&str> = patterns.iter().map(|entry| entry.info.id).collect();
    let products: Vec<&str> = profiles::all().iter().map(|profile| profile.name).collect();
    let start = format!("There is no pattern or product {}", quoted(words));
    match (nearest(words, &ids), nearest(words, &products), lookup::suggestion(resolution)) {
        (Some(_), ..) => unknown_name_error("pattern", words, ids),
        (_, Some(_), _) => unknown_name_error("product", words, products),
        (.., suggestion) if !suggestion.is_empty() => start + &suggestion,
        _ => start + "; `faultline list` and `faultline show products` name all that there are",
    }
}

fn write_summary(pattern: &mut json::Object, entry: &Entry) -> io::Result<()> {
    pattern.text("id", entry.info.id)?;
    pattern.text("name", entry.info.name)?;
    pattern.text("family", entry.info.family)?;
    pattern.text("summary", entry.info.summary)
}

fn write_details(pattern: &mut json::Object, entry: &Entry) -> io::Result<()> {
    write_summary(pattern, entry)?;
    pattern.objects("parameters", (entry.params)(), |fields, param| {
        fields.text("key", param.key)?;
        fields.text("default", &param.default.to_string())?;
        fields.text("values", &values(param.kind))?;
        fields.text("help", param.help)
    })?;
    pattern.objects("safeguards", (entry.safeguards)(), |fields, safeguard| {
        fields.text("id", safeguard.id)?;
        fields.text("name", safeguard.name)?;
        fields.text("lesson", safeguard.lesson)?;
        fields.text("breaks", safeguard.breaks)
    })?;
    pattern.value("properties", declared::properties(entry))?;
    pattern.objects("stories", declared::stories(entry), |fields, story| {
        fields.text("id", &story.id)?;
        fields.text("title", story.title())
    })?;
    pattern.array("survives", entry.info.tolerates, |out, fault| json::value(out, fault.name()))?;
    pattern.objects("inputs", entry.inputs, |fields, input| {
        fields.text("example", input.example)?;
        fields.text("help", input.help)
    })?;
    pattern.objects("roles", entry.info.roles, |fields, role| {
        fields.text("name", role.name)?;
        fields.text("prefix", role.prefix)?;
        fields.array("states", role.diagram.states, |out, state| json::value(out, state.name))
    })?;
    pattern.objects("messages", entry.info.messages, |fields, kind| {
        fields.text("name", kind.name)?;
        fields.text("help", kind.help)
    })
}
