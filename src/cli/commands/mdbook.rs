//! The command `mdbook`: the same output as `render`, in a book that mdBook is building.
//!
//! The book is edited as plain JSON, so fields of other versions of mdBook pass through.

use std::path::Path;

use crate::context::{Context, Exit, Failure};
use operations::problems::Problems;
use operations::render::chapter::{awaits_blocks, render};
use operations::render::page;
use operations::{files, parallel};
use run::syntax::shown;
use serde_json::Value;

/// Adds pictures, verdicts and links to a book, as a preprocessor of mdBook
#[derive(clap::Args)]
#[command(long_about = DESCRIPTION)]
pub struct Args {
    /// mdBook's question whether a renderer is supported
    #[arg(value_name = "QUESTION", value_parser = ["supports"])]
    question: Option<String>,
    /// The name of a renderer; the exit status is 0 for html, and 1 for all others
    renderer: Option<String>,
}

const DESCRIPTION: &str = r#"
mdBook runs this command if book.toml has these lines, of which the last is optional:

    [preprocessor.faultline]
    command = "faultline mdbook"
    page = "https://example.org/faultline/"

Each faultline fence gets what `faultline render` would write, with a picture that follows the
book's theme. No file is written. An error in a fence stops the build."#;

/// The longest book that is read.
const BOOK_BYTES: u64 = 256 << 20;

pub fn mdbook(args: &Args, cx: &mut Context) -> Result<Exit, Failure> {
    if args.question.is_some() {
        let missing = || "Expected the name of a renderer, such as html".to_string();
        let renderer = args.renderer.as_ref().ok_or_else(missing)?;
        return Ok(if renderer == "html" { Exit::Passed } else { Exit::Failed });
    }
    let input = files::read_text("-", cx.input, BOOK_BYTES, "256 MiB, the limit for books")?;
    let (context, mut book): (Value, Value) = serde_json::from_str(&input).map_err(|error| {
        format!("The input is not a book from mdBook ({error}): see `faultline mdbook --help`")
    })?;
    let config = &context["config"];
    let settings = &config["preprocessor"]["faultline"];
    let key = if settings["page"].is_null() { "base" } else { "page" };
    let base = match &settings[key] {
        Value::Null => None,
        Value::String(base) => Some(page::checked(base)),
        other => Some(Err(format!("{key} is {other}, but must be an address in quotation marks"))),
    };
    let base = base.transpose().map_err(|sentence| format!("book.toml: {sentence}"))?;
    let sources = Path::new(config["book"]["src"].as_str().unwrap_or("src"));
    let root = Path::new(context["root"].as_str().unwrap_or_default());
    let environment = cx.environment(parallel::cores());
    let mut errors = Vec::new();
    let mut incomplete = Vec::new();
    for_each_chapter(&mut book, &mut |chapter| {
        let file = ["source_path", "path", "name"].iter().find_map(|key| chapter[key].as_str());
        let name = sources.join(file.unwrap_or_default()).display().to_string();
        let Some(Value::String(content)) = chapter.get_mut("content") else { return };
        let path = root.join(&name);
        if awaits_blocks(&path, content) {
            incomplete.push(shown(&name));
        }
        match render(&name, &path, content, base.as_deref(), &environment) {
            Ok(Some(rendered)) => *content = rendered,
            Ok(None) => {}
            Err(Problems(found)) => errors.extend(found),
        }
    });
    for name in incomplete {
        let advice = "add after = [\"links\"] to [preprocessor.faultline] in book.toml";
        writeln!(cx.err, "{name}: The fences of an included document get no pictures: {advice}")?;
    }
    if !errors.is_empty() {
        return Err(Problems(errors).into());
    }
    writeln!(cx.out, "{book}")?;
    Ok(Exit::Passed)
}

/// Visits the chapters in a book or a chapter, at all depths. Before mdBook 0.5, a book had `sections`.
fn for_each_chapter(parent: &mut Value, visit: &mut impl FnMut(&mut Value)) {
    for key in ["items", "sections", "sub_items"] {
        let items = parent.get_mut(key).and_then(Value::as_array_mut).into_iter().flatten();
        for chapter in items.filter_map(|it| it.get_mut("Chapter")) {
            visit(chapter);
            for_each_chapter(chapter, visit);
        }
    }
}
