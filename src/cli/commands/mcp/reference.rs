//! The tool `reference`: the manual by page and section, and the patterns with their stories.

use pulldown_cmark::{Event, HeadingLevel, Parser, Tag};

use super::answer::{Answer, Attachment};
use super::call::Call;
use crate::commands::show;
use crate::commands::show::declared::{self, Story};
use crate::context::{Context, Failure};
use crate::layout::Layout;
use crate::lookup;
use language::profiles;
use manual::PAGES;
use names::Resolution;
use run::entry::Entry;
use run::syntax::{nearest, quoted, unknown_name_error};
use scenario::{address, stories};

/// A topic in its plain form. A link in the manual, such as `../reference/scenarios.md#links`, is a topic too.
fn resolve(topic: &str) -> String {
    let topic = topic.trim().trim_start_matches('#').to_lowercase().replace(' ', "-");
    topic.trim_start_matches("../guides/").trim_start_matches("../reference/").to_string()
}

pub fn reference(call: Call, cx: &mut Context) -> Result<Answer, Failure> {
    let topic = resolve(call.arguments.text("topic").unwrap_or_default());
    let (file, heading) = topic.split_once('#').unwrap_or((&topic, ""));
    let name = file.trim_end_matches(".md");
    let (id, story) = name.split_once('/').unwrap_or((name, ""));
    let all_sections = || PAGES.iter().flat_map(|(_, page)| sections(page));
    let is_taken =
        || cx.catalogue.get(id).is_some() || all_sections().any(|(anchor, _)| anchor == topic);
    if name == "patterns" {
        let advice = "reference with a pattern's id, for its parameters and stories.";
        let mut list = Vec::new();
        show::text::list(cx.catalogue.entries(), Layout::Plain, &mut list)?;
        return Ok(Answer::new(String::from_utf8_lossy(&list)).next(advice));
    } else if let Some(profile) =
        profiles::find(name.trim_start_matches("like=")).filter(|_| !is_taken())
    {
        let mut text = Vec::new();
        show::product::show(profile, Layout::Plain, &mut text)?;
        return Ok(Answer::new(String::from_utf8_lossy(&text)));
    } else if let Some(entry) = cx.catalogue.get(id) {
        return match (story, name == topic) {
            ("", true) => pattern(entry, call.base),
            ("", false) => part(&prose(entry), heading),
            (story, _) => self::story(entry, story),
        };
    }
    if topic.is_empty() {
        return Ok(index());
    } else if let Some((_, page)) = PAGES.iter().find(|it| it.0 == name) {
        return part(page, heading);
    }
    let sections = Vec::from_iter(all_sections());
    if let Some((_, text)) = sections.iter().find(|(anchor, _)| *anchor == topic) {
        return Ok(with_settings(text));
    }
    let patterns = cx.catalogue.entries().iter().map(|it| it.info.id);
    let known = sections.iter().map(|it| &*it.0).chain(PAGES.map(|it| it.0)).chain(patterns);
    let known: Vec<&str> = known.chain(["patterns"]).collect();
    search(call, nearest(&topic, &known), cx)
}

/// Looks a topic that the manual lacks up in the patterns. `similar` is a topic that is spelled almost the same.
fn search(call: Call, similar: Option<&str>, cx: &Context) -> Result<Answer, Failure> {
    let words = call.arguments.text("topic").unwrap_or_default().trim();
    let patterns = cx.catalogue.entries();
    // `promise` is a keyword of Paxos, but here it is meant as the section `promises`.
    let is_for_manual = !words.contains(' ')
        && (lookup::is_path(words)
            || similar.is_some_and(|topic| cx.catalogue.get(topic).is_none()))
        && names::named(words, patterns).is_none();

    match ((!is_for_manual).then(|| lookup::resolve(words, patterns)), similar) {
        (Some(Resolution::Exact(entry)), _) => pattern(entry, call.base),
        (Some(Resolution::Best { pattern: entry, story }), _) => {
            Ok(Answer::new(lookup::best_match(words, entry, story))
                .line(pattern(entry, call.base)?.report))
        }
        (Some(Resolution::Several { patterns, .. }), _) => {
            Err(lookup::ambiguity(words, &patterns).into())
        }
        (_, Some(meant)) => Err(unknown_name_error("topic", words, [meant]).into()),
        (_, None) => Err(format!("There is no topic {}. {}", quoted(words), topics()).into()),
    }
}

/// The example of the tutorial, and all topics.
fn index() -> Answer {
    let mut answer = Answer::new(
        "A scenario runs a built-in pattern or your own design, with timed faults such as `at 5s crash api1`.",
    );
    let tutorial = PAGES.iter().flat_map(|(_, page)| sections(page));
    for (_, example) in tutorial.filter(|it| it.0 == "write-it-down") {
        answer = answer.line(format!("\n{example}"));
    }
    answer
        .line(format!("\n## Topics\n\n{}", topics()))
        .next("reference with services, steps, edges or promises, or design-language and design-settings for all of them; then check.")
}

/// All topics, with a line for each page.
fn topics() -> String {
    let mut lines = vec!["Ask for a PAGE, a SECTION, or PAGE#SECTION:".to_string()];
    for (name, page) in PAGES {
        let anchors: Vec<String> = sections(page).into_iter().map(|(anchor, _)| anchor).collect();
        lines.push(format!("- {name}: {}", anchors.join(", ")));
    }
    lines.push("- like=PRODUCT: the settings of one of the products, such as like=postgres".into());
    lines.push("- patterns: the built-in patterns, combinations and incidents".into());
    lines.join("\n")
}

/// A page, or its section with this anchor.
fn part(page: &str, anchor: &str) -> Result<Answer, Failure> {
    let sections = sections(page);
    match sections.iter().find(|it| it.0 == anchor) {
        _ if anchor.is_empty() => Ok(Answer::new(page)),
        Some((_, text)) => Ok(with_settings(text)),
        None => Err(unknown_name_error("section", anchor, sections.iter().map(|it| &*it.0)).into()),
    }
}

/// A section, followed by the tables of settings that it links to, which saves the assistant a call.
fn with_settings(section: &str) -> Answer {
    let is_needed = |anchor: &str| match anchor {
        "settings-of-every-block" => section.contains("(design-settings.md#"),
        _ => section.contains(&format!("(design-settings.md#{anchor})")),
    };
    let page = PAGES.iter().filter(|(name, _)| *name == "design-settings");
    page.flat_map(|(_, text)| sections(text))
        .filter(|(anchor, _)| is_needed(anchor))
        .fold(Answer::new(section), |answer, (_, table)| answer.line(format!("\n{table}")))
}

/// The sections below the title of a page, each with the anchor that GitHub gives it and with its subsections.
fn sections(page: &str) -> Vec<(String, &str)> {
    let headings = Parser::new(page).into_offset_iter().filter_map(|(event, range)| match event {
        Event::Start(Tag::Heading { level, .. }) => Some((level, range)),
        _ => None,
    });
    let mut headings: Vec<_> = headings.collect();
    // The documentation of a pattern has no title, and several headings of the first level.
    if headings.iter().filter(|it| it.0 == HeadingLevel::H1).count() == 1 {
        headings.retain(|it| it.0 != HeadingLevel::H1);
    }
    let section = |(index, (level, range)): (usize, &(HeadingLevel, std::ops::Range<usize>))| {
        let next = headings[index + 1..].iter().find(|it| it.0 <= *level);
        let words = page[range.clone()].trim_start_matches('#').trim().to_lowercase();
        let anchor =
            words.replace(' ', "-").replace(|c: char| !c.is_alphanumeric() && c != '-', "");
        (anchor, &page[range.start..next.map_or(page.len(), |it| it.1.start)])
    };
    headings.iter().enumerate().map(section).collect()
}

fn pattern(entry: &Entry, page: &str) -> Result<Answer, Failure> {
    let id = entry.info.id;
    let mut declaration = Vec::new();
    show::text::show(entry, page, Layout::Plain, &mut declaration)?;

    let answer = Answer::new(String::from_utf8_lossy(&declaration));
    Ok(answer.next(format!(
        "reference with {id}.md for how it works, or with a story for its text; check or picture with a story."
    )))
}

/// The documentation of a pattern, with addresses in place of its stories.
fn prose(entry: &Entry) -> String {
    let mut ids = address::ids(entry.info.doc).into_iter();
    let text = |piece: stories::Piece| match piece.language {
        None => piece.text,
        Some(_) if piece.is_story() => {
            let story = Story { id: ids.next().unwrap_or_default(), text: piece.text };
            format!("Story {}/{}: {}\n", entry.info.id, story.id, story.title())
        }
        Some(scenario::sandbox::ID) => String::new(),
        Some(language) => format!("```{language}\n{}```\n", piece.text),
    };
    stories::pieces(entry.info.doc).into_iter().map(text).collect()
}

fn story(entry: &Entry, id: &str) -> Result<Answer, Failure> {
    let all = declared::stories(entry);
    let Some(story) = all.iter().find(|story| story.id == id) else {
        return Err(unknown_name_error("story", id, all.iter().map(|story| &*story.id)).into());
    };
    Ok(Answer::new(story.title())
        .line(stories::lesson(entry.info.doc, story.title()).unwrap_or_default())
        .next("check or picture, with this address or an edited copy of the text below.")
        .attach(Attachment::Text(story.text.clone())))
}
