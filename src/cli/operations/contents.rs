//! The texts of the scenarios in a file: the file itself, the blocks of a document, or the sections of a batch.

use std::fs;
use std::io::Read;
use std::path::Path;

use crate::document::{self, Block, Includes};
use crate::environment::Patterns;
use crate::exported;
use crate::files;
use crate::problems::Problems;
use crate::source::{self, Source};
use run::syntax::shown;
use scenario::{Scenario, encoding, limits};

/// The longest batch that is read: some hundred thousand scenarios.
const BATCH_BYTES: u64 = 64 << 20;

/// The most names of blocks that an error lists.
const NAMES_LISTED: usize = 30;

/// What a file holds, and its name in messages.
pub struct Contents {
    file: String,
    parts: Vec<Part>,
}

/// The text of one scenario, and the name of its file.
pub struct Section {
    file: String,
    part: Part,
}

#[derive(Clone)]
enum Part {
    /// Lines of a file, and how many precede them.
    Lines {
        text: String,
        offset: u32,
    },
    Block(Box<Block>),
}

/// The file in an argument, and the block's name in `FILE#NAME`. A file whose own name has a `#` comes first.
pub fn split(argument: &str) -> (&str, Option<&str>) {
    let exists = |path| fs::metadata(path).is_ok();
    match argument.rsplit_once('#') {
        Some((file, name))
            if !exists(argument)
                && (file == "-" || exists(file) || document::has_extension(file)) =>
        {
            (file, Some(name))
        }
        _ => (argument, None),
    }
}

/// The names of blocks, for an error.
pub fn names<'a>(blocks: impl Iterator<Item = &'a Block>) -> String {
    let names: Vec<&str> = blocks.map(|block| block.name.as_str()).collect();
    match names.split_at_checked(NAMES_LISTED) {
        Some((listed, rest @ [_, ..])) => format!("{} and {} more", listed.join(", "), rest.len()),
        _ => names.join(", "),
    }
}

impl Contents {
    /// Reads a file or `FILE#NAME`, or `input` for `-`.
    pub fn read(argument: &str, input: &mut dyn Read) -> Result<Contents, Problems> {
        let (file, name) = split(argument);
        let bytes = files::read_bytes(file, input, document::BYTES)?;
        if let Some(text) = exported::scenario_in(file, &bytes)? {
            return Contents::of(file, &text, name);
        }
        let text = encoding::decode(&bytes).unwrap_or_default();
        let (limit, words) = if document::is_document(file, &text) {
            (document::BYTES, document::LIMIT)
        } else {
            (limits::TEXT_BYTES as u64, "256 KiB, the limit for scenarios")
        };
        Contents::of_file(file, &files::decode(file, &bytes, limit, words)?, name)
    }

    /// Reads several scenarios with lines `---` between them, or those of a document.
    pub fn read_batch(argument: &str, input: &mut dyn Read) -> Result<Vec<Section>, Problems> {
        let (file, name) = split(argument);
        let text = files::read_text(file, input, BATCH_BYTES, "64 MiB, the limit for batches")?;
        let contents = if name.is_some() || document::is_document(file, &text) {
            Contents::of_file(file, &text, name)?
        } else {
            Contents { file: shown(file), parts: between_rules(&text) }
        };
        contents.absence().map_or_else(|| Ok(contents.sections().collect()), |it| Err(it.into()))
    }

    /// The contents of a text with `\n` as line ends; with a `name`, only that block of it. It opens no file.
    pub fn of(file: &str, text: &str, name: Option<&str>) -> Result<Contents, Problems> {
        Contents::including(Includes::forbidden(), file, text, name)
    }

    /// Like [`Contents::of`], with the files that its blocks include.
    fn of_file(file: &str, text: &str, name: Option<&str>) -> Result<Contents, Problems> {
        if file == "-" {
            return Contents::of(file, text, name);
        }
        Contents::including(Includes::beside(&files::followed(Path::new(file))), file, text, name)
    }

    fn including(
        includes: Includes,
        file: &str,
        text: &str,
        name: Option<&str>,
    ) -> Result<Contents, Problems> {
        let (is_document, file) = (document::is_document(file, text), shown(file));
        if !is_document {
            if let Some(name) = name {
                return Err(format!("{file} is not a Markdown document: remove #{name}").into());
            }
            // Golden files have the scenario above the line ---, and the expected output below.
            return Ok(Contents { file, parts: vec![between_rules(text).swap_remove(0)] });
        }
        if text.len() as u64 > document::BYTES {
            return Err(format!("{file} is longer than {}", document::LIMIT).into());
        }
        let mut blocks = document::blocks(text, includes);
        if let Some(name) = name.filter(|_| !blocks.is_empty()) {
            blocks = vec![select(&file, &blocks, name)?];
        }
        Ok(Contents { file, parts: blocks.into_iter().map(|it| Part::Block(it.into())).collect() })
    }

    /// Its scenarios, without the blocks that are to be ignored.
    pub fn sections(&self) -> impl Iterator<Item = Section> {
        let parts = self.parts.iter().filter(|part| !part.is_ignored());
        parts.map(|part| Section { file: self.file.clone(), part: part.clone() })
    }

    /// A sentence that says why it has no scenario, if it has none.
    pub fn absence(&self) -> Option<String> {
        let file = &self.file;
        match self.parts.first() {
            None => Some(format!("{file}:1: This document has no faultline fence")),
            Some(Part::Block(first)) if self.parts.iter().all(Part::is_ignored) => Some(format!(
                "{file}:{}: Every fence of this document has the attribute ignore",
                first.line
            )),
            Some(_) => None,
        }
    }

    /// Its scenario, if it has exactly one.
    pub fn only(self) -> Result<Section, Problems> {
        // A template is ignored so that `check` passes, and is still what `map` is meant to read.
        let mut sections: Vec<Section> = match &self.parts[..] {
            [part] => vec![Section { file: self.file.clone(), part: part.clone() }],
            _ => self.sections().collect(),
        };
        if sections.len() == 1 {
            return Ok(sections.remove(0));
        }
        let (file, blocks) = (&self.file, || self.parts.iter().filter_map(Part::block));
        // The names are of no use if two are the same, or if a fence hides some.
        blocks().try_for_each(|block| block.check_fence(file))?;
        let (count, names) = (self.parts.len(), names(blocks()));
        let several = format!("{file} has {count} fences, so name one as {file}#NAME: {names}");
        Err(self.absence().filter(|_| count == 0).unwrap_or(several).into())
    }

    /// Reads all its scenarios: at least one. It fails with the errors of all.
    pub fn parse_all(&self, patterns: Patterns) -> Result<Vec<Source>, Problems> {
        match self.absence() {
            Some(sentence) => Err(sentence.into()),
            None => Problems::gather(self.sections().map(|section| section.parse(patterns))),
        }
    }
}

/// The block with a name, even if it is to be ignored otherwise.
fn select(file: &str, blocks: &[Block], name: &str) -> Result<Block, Problems> {
    let named = || blocks.iter().filter(|block| block.name == name);
    named().try_for_each(|block| block.check_fence(file))?;
    let Some(block) = named().min_by_key(|block| block.attributes.ignore) else {
        // An error in a fence may be the reason.
        blocks.iter().try_for_each(|block| block.check_fence(file))?;
        return Err(format!("{file} has no fence “{name}”, only: {}", names(blocks.iter())).into());
    };
    let mut block = block.clone();
    block.attributes.ignore = false;
    Ok(block)
}

/// The parts of a text between lines `---`; at least one.
fn between_rules(text: &str) -> Vec<Part> {
    let mut parts = vec![Part::Lines { text: String::new(), offset: 0 }];
    for (line, number) in scenario::lines(text).zip(1..) {
        if line.trim_end() == "---" {
            parts.push(Part::Lines { text: String::new(), offset: number });
        } else if let Some(Part::Lines { text, .. }) = parts.last_mut() {
            text.extend([line, "\n"]);
        }
    }
    parts
}

impl Part {
    fn block(&self) -> Option<&Block> {
        match self {
            Part::Lines { .. } => None,
            Part::Block(block) => Some(block),
        }
    }

    fn is_ignored(&self) -> bool {
        self.block().is_some_and(|block| block.attributes.ignore)
    }
}

impl Section {
    /// Its name in messages.
    pub fn name(&self) -> String {
        let file = &self.file;
        self.part.block().map_or_else(|| file.clone(), |block| format!("{file}:{}", block.line))
    }

    /// The text of the scenario.
    pub fn text(&self) -> &str {
        match &self.part {
            Part::Lines { text, .. } => text,
            Part::Block(block) => &block.text,
        }
    }

    /// Reads the scenario.
    pub fn parse(&self, patterns: Patterns) -> Result<Source, Problems> {
        let scenario = self.parse_text(self.text(), patterns)?;
        let (name, file, block) = (self.name(), self.file.clone(), self.part.block().cloned());
        Ok(Source { name, file, block, scenario, moment: None, differs: false })
    }

    /// Reads a text that is made from its own and has the same lines, such as a template with its values.
    pub fn parse_text(&self, text: &str, patterns: Patterns) -> Result<Scenario, Problems> {
        match &self.part {
            Part::Lines { offset, .. } => source::parse(text, &self.file, *offset, patterns),
            Part::Block(block) => block.parse_text(text, &self.file, patterns),
        }
    }
}
