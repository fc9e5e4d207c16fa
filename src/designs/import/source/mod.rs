//! Finds the documents in files, and hands each to the reader of its format.

mod companions;
pub mod fences;
mod foreign;
mod kustomize;
mod pasted;

use std::borrow::Cow;

use crate::graph::Graph;
use crate::names::is_one_of;
use crate::{Context, compose, kubernetes, limits, mermaid, trace};
use fences::Block;

pub use companions::has_variables;
pub use kustomize::{Reference, kustomize_references};

/// A file to import.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct File {
    /// Its path, with `/`. It may be empty.
    pub name: String,
    /// Its content.
    pub text: String,
}

impl File {
    /// A file with this path and content.
    pub fn new(name: impl Into<String>, text: impl Into<String>) -> File {
        File { name: name.into(), text: text.into() }
    }
}

/// A text of one format: a file, or a fenced block in one.
#[derive(Clone, Debug, Default)]
pub struct Document<'a> {
    /// The path of its file.
    pub file: &'a str,
    /// The heading above a fenced block.
    pub heading: String,
    /// Its text, with `\n` as line ends. A fenced block begins with an empty line for each line above it, so
    /// that line numbers are those of the file.
    pub text: Cow<'a, str>,
}

impl Document<'_> {
    /// An error in this document.
    pub fn error(&self, sentence: String) -> String {
        located(self.file, sentence)
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Format {
    Kubernetes,
    Compose,
    Mermaid,
    Trace,
}

impl Format {
    /// In the order in which they count where files disagree.
    const ALL: [Format; 4] = [Format::Kubernetes, Format::Compose, Format::Mermaid, Format::Trace];

    /// The format of a bare text.
    fn of(text: &str) -> Option<Format> {
        // Spans can quote anything in their attributes, and only traces can be this long.
        if text.len() > limits::TEXT_BYTES {
            return trace::recognises(text).then_some(Format::Trace);
        }
        let tests =
            [kubernetes::recognises, compose::recognises, mermaid::recognises, trace::recognises];
        Format::ALL.into_iter().zip(tests).find(|(_, test)| test(text)).map(|(format, _)| format)
    }

    /// The format of a block in a document.
    fn of_block(block: &Block) -> Option<Format> {
        const NEUTRAL: &str =
            " text txt plain plaintext yaml yml json jsonl compose docker-compose docker k8s";
        if matches!(&*block.language, "mermaid" | "mermaidjs" | "mermaid-example" | "mmd") {
            return Some(Format::Mermaid);
        }
        let is_neutral = is_one_of(&block.language, NEUTRAL);
        (is_neutral && foreign::certain(&block.text).is_none()).then(|| Format::of(&block.text))?
    }

    fn read(self, documents: &[Document], cx: Context) -> Result<Graph, String> {
        match self {
            Format::Kubernetes => kubernetes::read(documents, cx),
            Format::Compose => compose::read(documents, cx),
            Format::Mermaid => mermaid::read(documents, cx),
            Format::Trace => trace::read(documents, cx),
        }
    }

    fn name(self) -> &'static str {
        match self {
            Format::Kubernetes => "Kubernetes",
            Format::Compose => "Compose",
            Format::Mermaid => "Mermaid",
            Format::Trace => "trace",
        }
    }
}

/// Whether a text has Kubernetes objects, and nothing around them.
pub fn is_manifest(text: &str) -> bool {
    foreign::certain(text).is_none() && kubernetes::recognises(text)
}

/// Whether a text has traces, and nothing around them.
pub fn is_trace(text: &str) -> bool {
    let text = &*text_of(text);
    foreign::certain(text).is_none() && Format::of(text) == Some(Format::Trace)
}

/// The graphs of some files. Those of structure come before that of the traces.
pub fn read(files: &[File], cx: Context) -> Result<Vec<Graph>, String> {
    if files.len() > limits::FILES {
        return Err(format!("At most {} files can be imported together", limits::FILES));
    } else if files.iter().map(|it| it.text.len()).sum::<usize>() > limits::TRACE_BYTES {
        let most = limits::TRACE_BYTES >> 20;
        return Err(format!("The files of an import can have at most {most} MiB together"));
    }
    let is_compose = |it: &File| Format::of(&text_of(&it.text)) == Some(Format::Compose);
    let (files, companions) = companions::separate(files, is_compose);
    if files.is_empty() {
        return Err(match companions.first() {
            Some(it) if companions::has_variables(&it.file.name) => located(
                &it.file.name,
                "This file has only variables: import it with its Compose file".into(),
            ),
            Some(_) => "These files refer to each other: import only the main one".into(),
            None => "There is no file to import".into(),
        });
    }
    let read = |path: &str| companions::read(&companions, path).or_else(|| (cx.read)(path));
    let cx = Context { read: &read, ..cx };

    let (mut documents, mut remarks) = (Format::ALL.map(|_| Vec::new()), Vec::new());
    for file in files {
        let (format, mut found) = documents_of(file, cx, &mut remarks)?;
        documents[format as usize].append(&mut found);
    }
    let used = Format::ALL.iter().zip(&documents).filter(|(_, documents)| !documents.is_empty());
    let mut graphs = used.map(|(format, it)| format.read(it, cx)).collect::<Result<Vec<_>, _>>()?;
    let unused = companions.iter().filter(|it| !it.is_read.get()).map(|it| &*it.file.name);
    let unused = unused.collect::<Vec<_>>().join(", ");
    if !unused.is_empty() {
        remarks.push(format!("Not read, because nothing in the design needs it: {unused}"));
    }
    remarks.into_iter().for_each(|remark| graphs[0].remark(remark));
    Ok(graphs)
}

/// The documents that are read of a file, which are all of one format.
fn documents_of<'a>(
    file: &'a File,
    cx: Context,
    remarks: &mut Vec<String>,
) -> Result<(Format, Vec<Document<'a>>), String> {
    let (name, text) = (&*file.name, without_json_comments(text_of(&file.text)));
    let refuse = |sentence| Err(located(name, sentence));
    let is_document = has_ending(name, "md markdown mdx qmd rmd adoc asciidoc rst org html htm");
    let is_data = is_json(&text) || has_ending(name, "yaml yml");
    if let Some(sentence) = foreign::certain(&text).filter(|_| !is_document) {
        return refuse(sentence);
    }
    let format = Format::of(&text);
    if text.len() > limits::TEXT_BYTES && format.is_none() {
        let most = limits::TEXT_BYTES >> 20;
        return refuse(format!("A file that is not a trace can have at most {most} MiB"));
    }
    let blocks = if is_json(&text) { Vec::new() } else { fences::blocks(&text) };
    // YAML can quote a document, as a ConfigMap does, but only with indentation.
    let is_bare = |format| {
        let is_quoted = blocks.iter().all(|it| it.is_indented) && !is_document;
        is_quoted && (is_data || Format::of(&outside(&text, &blocks)) == Some(format))
    };
    let known = blocks.iter().filter_map(|it| Some((Format::of_block(it)?, it)));
    let known: Vec<(Format, &Block)> = known.collect();
    match format {
        Some(format) if blocks.is_empty() || is_bare(format) => {
            Ok((format, vec![Document { file: name, heading: String::new(), text }]))
        }
        _ if known.is_empty() => {
            let languages: Vec<&str> = blocks.iter().map(|it| &*it.language).collect();
            refuse(foreign::refusal(name, &text, &languages))
        }
        _ => choose(name, &known, cx, remarks),
    }
}

/// Chooses among the blocks of a document: its diagrams, or else its longest Compose block, or else its manifests,
/// or else its traces. Examples in one document are more often alternatives than parts of one system.
fn choose<'a>(
    file: &'a str,
    blocks: &[(Format, &Block)],
    cx: Context,
    remarks: &mut Vec<String>,
) -> Result<(Format, Vec<Document<'a>>), String> {
    // Each document is padded with the lines above it.
    if blocks.iter().map(|(_, it)| it.lines_above as u64).sum::<u64>() > limits::TRACE_BYTES as u64
    {
        return Err(located(file, "This document has too many blocks: import a part of it".into()));
    }
    let candidate = |format| {
        let mut chosen: Vec<&Block> =
            blocks.iter().filter(|it| it.0 == format).map(|it| it.1).collect();
        if format == Format::Compose {
            chosen = chosen.into_iter().rev().max_by_key(|it| it.text.len()).into_iter().collect();
        }
        let document = |it: &&Block| Document {
            file,
            heading: it.heading.into(),
            text: ("\n".repeat(it.lines_above) + &it.text).into(),
        };
        let documents: Vec<Document> = chosen.iter().map(document).collect();
        Some((format, chosen.first()?.lines_above, documents))
    };
    let order = [Format::Mermaid, Format::Compose, Format::Kubernetes, Format::Trace];
    let mut candidates: Vec<_> = order.into_iter().filter_map(candidate).collect();
    let has_choice = candidates.len() > 1 && cx.options.diagram.is_none();
    let readable = candidates.iter().position(|it| !has_choice || it.0.read(&it.2, cx).is_ok());
    let (format, first, documents) = candidates.swap_remove(readable.unwrap_or(0));

    let is_skipped = |(other, it): &&(Format, &Block)| {
        *other != format || format == Format::Compose && it.lines_above != first
    };
    let described =
        |(format, it): &(Format, &Block)| format!("{} ({})", it.lines_above, format.name());
    let mut skipped: Vec<String> = blocks.iter().filter(is_skipped).map(described).collect();
    if skipped.len() > 8 {
        let more = skipped.split_off(7).len();
        skipped.push(format!("and {more} more"));
    }
    let (skipped, advice) = match &skipped[..] {
        [] => return Ok((format, documents)),
        [one] => (format!("block in line {one} is"), "it"),
        many => (format!("blocks in lines {} are", many.join(", ")), "one"),
    };
    remarks.push(located(
        file,
        format!("The {skipped} not read; to import {advice}, give it on its own"),
    ));
    Ok((format, documents))
}

/// A document without the contents of its blocks.
fn outside(text: &str, blocks: &[Block]) -> String {
    let starts = [0].into_iter().chain(blocks.iter().map(|it| it.range.end));
    let ends = blocks.iter().map(|it| it.range.start).chain([text.len()]);
    starts.zip(ends).map(|(start, end)| &text[start..end]).collect()
}

/// A text as it was typed, with `\n` as line ends.
pub fn text_of(text: &str) -> Cow<'_, str> {
    pasted::restored(scenario::encoding::normalise(text))
}

/// Empties the lines of `//` comments above JSON, such as the name of its file.
fn without_json_comments(text: Cow<'_, str>) -> Cow<'_, str> {
    let comments = || text.split_inclusive('\n').take_while(|line| line.starts_with("//"));
    let rest = &text[comments().map(str::len).sum()..];
    if rest.len() == text.len() || !is_json(rest) {
        return text;
    }
    ("\n".repeat(comments().count()) + rest).into()
}

/// Whether a text begins like JSON, and not like a link in Markdown or a template.
fn is_json(text: &str) -> bool {
    let mut marks = text.chars().filter(|c| !c.is_whitespace());
    matches!(
        (marks.next(), marks.next()),
        (Some('{'), Some('"' | '}')) | (Some('['), Some('{' | '[' | ']' | '"'))
    )
}

pub fn base_name(path: &str) -> &str {
    path.rsplit('/').next().unwrap_or_default()
}

pub fn has_ending(path: &str, endings: &str) -> bool {
    let ending = path.rsplit_once('.').map_or("", |(_, ending)| ending);
    endings.split(' ').any(|it| it.eq_ignore_ascii_case(ending))
}

/// A sentence after the name of its file, if that has one.
fn located(file: &str, sentence: String) -> String {
    if file.is_empty() { sentence } else { format!("{file}: {sentence}") }
}
