//! What belongs below each block of a document, and the edits that put it there.

use std::ops::Range;
use std::path::Path;

use super::markers::{self, BEGIN, Damage, END, LineIndex};
use super::mkdocs::{self, escape};
use super::output::{LABEL, Output, sealed};
use super::page;
use super::splice::Edit;
use crate::document::{self, Block, Expected, Includes};
use crate::environment::{Environment, Patterns};
use crate::picture::{self, Shot};
use crate::problems::Problems;
use crate::{crash, parallel};
use run::assessment::{Assessment, PropertyResult};
use scenario::BranchId;
use view::image::svg::{DARK, LIGHT};

/// A document to render.
pub struct Manuscript<'a> {
    /// Its name in messages.
    pub name: &'a str,
    /// Its file, near which included files and the project file are.
    pub path: &'a Path,
    /// Its text, with `\n` as line ends.
    pub text: &'a str,
    /// Whether MkDocs publishes it.
    pub is_mkdocs: bool,
}

/// What readers see of a block.
pub struct Exhibit {
    pub name: String,
    /// The line of the block's opening fence, counted from 1.
    pub line: usize,
    /// In light and in dark colours.
    pub pictures: [Vec<u8>; 2],
    /// The text alternative, as plain text.
    pub alt: String,
    /// The verdict and the link, as one line of Markdown.
    verdict: String,
    /// The items of a list: broken properties, and the verdicts of branches.
    details: Vec<String>,
    /// What each line starts with, in a list or a quotation.
    prefix: String,
    /// The lines of the earlier output; without one, the empty range below the block.
    pub place: Range<usize>,
}

/// The new outputs of a document.
pub struct Draft<'a> {
    manuscript: &'a Manuscript<'a>,
    pub exhibits: Vec<Exhibit>,
    /// The lines of outputs that follow no block.
    pub orphans: Vec<Range<usize>>,
    /// All earlier outputs.
    outputs: Vec<Output>,
    /// What the author should change, although the document can be rendered.
    pub warnings: Vec<String>,
}

/// How a document becomes up to date.
#[derive(Default)]
pub struct Revision {
    /// In the order of the document.
    pub edits: Vec<Edit>,
    /// What the edits do to text that is, or may be, the author's.
    pub notes: Vec<String>,
}

impl Manuscript<'_> {
    /// A message about the line with an index.
    fn at(&self, line: usize, sentence: &str) -> String {
        format!("{}:{}: {sentence}", self.name, line + 1)
    }

    fn damaged(&self, damage: Damage) -> String {
        self.at(damage.line, damage.sentence)
    }
}

impl<'a> Draft<'a> {
    /// Runs and draws all blocks. `page` is the address that the user has given.
    pub fn of(
        manuscript: &'a Manuscript<'a>,
        page: Option<&str>,
        environment: &Environment,
    ) -> Result<Draft<'a>, Problems> {
        let Manuscript { name, path, text, is_mkdocs } = *manuscript;
        let (index, lines) = (LineIndex::of(text), text.split('\n').collect::<Vec<_>>());
        let found = document::blocks(text, Includes::beside(path));
        let warnings = found.iter().filter(|_| is_mkdocs).filter_map(|block| {
            Some(format!("{name}:{}: {}", block.line, mkdocs::warning(block)?))
        });
        let warnings = warnings.collect();

        let damaged = |damage| manuscript.damaged(damage);
        let mut orphans = markers::outputs(text, &found).map_err(damaged)?;
        let outputs = orphans.iter().map(|place| Output::read(&lines, place.clone()));
        let outputs = outputs.collect::<Result<Vec<_>, _>>().map_err(damaged)?;
        let base = page::choose(page, path, &outputs)?;

        let mut blocks = Vec::new();
        for block in found.into_iter().filter(|it| !it.attributes.ignore) {
            let below = index.line(block.range.end) + 1;
            let next = (below..lines.len()).find(|it| !markers::is_blank(lines[*it]));
            let own = orphans.iter().position(|it| Some(it.start) == next);
            let place = own.map_or(below..below, |it| orphans.remove(it));
            blocks.push((block, place));
        }

        let task = environment.progress.bar("drawing", blocks.len() as u64, "fences");
        let drawn = parallel::map(&blocks, environment.threads, |(block, place)| {
            let draw = || Exhibit::of(block, name, place.clone(), &base, environment.patterns);
            let exhibit = crash::guard(|| format!("{name}:{}", block.line), draw);
            task.advance();
            exhibit
        });
        Ok(Draft { manuscript, exhibits: Problems::gather(drawn)?, orphans, outputs, warnings })
    }

    /// Whether an earlier output shows the picture with this address.
    pub fn showed(&self, address: &str) -> bool {
        let mut pieces = self.outputs.iter().flat_map(|output| &output.pieces);
        pieces.any(|piece| piece.markup.contains(address))
    }

    /// The edits for all outputs that are out of date. `show` makes one line for the pictures of a block.
    pub fn revise(&self, mut show: impl FnMut(&Exhibit) -> String) -> Result<Revision, String> {
        let manuscript = self.manuscript;
        let write = |exhibit: &Exhibit| Edit {
            old: exhibit.place.clone(),
            new: exhibit.lines(&show(exhibit), manuscript.is_mkdocs),
        };
        let mut edits: Vec<Edit> = self.exhibits.iter().map(write).collect();
        edits.extend(self.orphans.iter().map(|place| Edit { old: place.clone(), new: Vec::new() }));
        edits.sort_by_key(|edit| (edit.old.start, edit.old.end));

        let lines: Vec<&str> = manuscript.text.split('\n').collect();
        let mut revision = Revision::default();
        for mut edit in edits {
            if let Some(old) = self.outputs.iter().find(|output| output.place == edit.old) {
                let new = Output::generated(&edit.new);
                if !edit.new.is_empty() && old.reads_like(&new) {
                    continue;
                }
                revision.notes.extend(self.notes(old, &new)?);
                edit.new.extend(old.remark_lines(&lines));
            }
            revision.edits.push(edit);
        }
        Ok(revision)
    }

    /// What the author has to know when an output is replaced. It fails if that would lose words.
    fn notes(&self, old: &Output, new: &Output) -> Result<Vec<String>, String> {
        let sentences =
            || new.pieces.iter().map(|piece| &piece.text).filter(|text| !text.is_empty());
        let mut notes = Vec::new();
        for (&line, item) in &old.unsealed {
            if sentences().any(|sentence| sentence == item) {
                continue;
            }
            if sentences().any(|sentence| item.starts_with(sentence)) {
                return Err(self.manuscript.damaged(Damage::edited(line)));
            }
            notes.push(self.manuscript.at(line, &format!("removed the earlier result “{item}”")));
        }

        let moved = "kept the text that was typed between the markers, and moved it out of them";
        notes.extend(old.remarks.keys().next().map(|line| self.manuscript.at(*line, moved)));
        Ok(notes)
    }
}

/// Whether a run has the expected violations, and no others.
fn is_as_expected(expected: &Expected, results: &[Assessment]) -> bool {
    let mut violated = results.iter().filter(|it| it.result == PropertyResult::Violated);
    expected.unmet(results).is_empty() && violated.all(|it| expected.covers(it))
}

impl Exhibit {
    fn of(
        block: &Block,
        file: &str,
        place: Range<usize>,
        base: &str,
        patterns: Patterns,
    ) -> Result<Exhibit, Problems> {
        let scenario = &block.parse(file, patterns)?;
        let located = |sentence: String| format!("{file}:{}: {sentence}", block.line);
        let shot = Shot { at: block.attributes.at, animated: block.attributes.animated };
        let draw = |palette| picture::draw(scenario, palette, shot, patterns).map_err(located);
        let verdict = picture::verdict(scenario).map_err(located)?;
        let address = crate::link::to(scenario, base, shot.at).map_err(located)?;
        let mut details: Vec<String> = verdict.broken.iter().map(|it| escape(it)).collect();
        for id in scenario.run_ids().filter(|it| *it != BranchId::Trunk) {
            let Some(branch) = scenario.branch(id) else { continue };
            let sentence = picture::verdict(branch).map_err(located)?.sentence;
            details.push(escape(&format!("Branch “{}”: {sentence}", scenario.branch_name(id))));
        }
        let title = scenario::titles::of(scenario);
        let kind = if shot.animated { "Animation" } else { "Picture" };
        let alt = match shot.at {
            None => format!("{kind} of “{title}”. {}", verdict.sentence),
            Some(at) => format!("{kind} of “{title}” at {at}."),
        };
        let expectation = match &block.attributes.expected {
            None => "",
            Some(expected) if is_as_expected(expected, &verdict.assessments) => {
                " This is expected."
            }
            Some(_) => " This is not what the document expects.",
        };
        Ok(Exhibit {
            name: block.name.clone(),
            line: block.line as usize,
            pictures: [draw(LIGHT)?.svg, draw(DARK)?.svg],
            alt,
            // The address needs no angle brackets, and formatters would remove them.
            verdict: format!("**{}**{expectation} [{LABEL}]({address})", escape(&verdict.sentence)),
            details,
            prefix: block.prefix.clone(),
            place,
        })
    }

    /// The output with its markers. Inside a list or a quotation it has no blank lines, which would change the
    /// spacing of the whole list; but MkDocs needs them.
    fn lines(&self, pictures: &str, is_mkdocs: bool) -> Vec<String> {
        let is_tight = !self.prefix.is_empty() && !is_mkdocs;
        let parts = [
            vec![BEGIN.into()],
            vec![format!("{pictures}{}", if is_tight { "<br>" } else { "" })],
            vec![sealed(&self.verdict)],
            self.details.iter().map(|detail| sealed(&format!("- {detail}"))).collect(),
            vec![END.into()],
        ];
        let parts: Vec<_> = parts.into_iter().filter(|it| !it.is_empty()).collect();
        let lines = if is_tight { parts.concat() } else { parts.join(&String::new()) };
        lines.iter().map(|line| format!("{}{line}", self.prefix).trim_end().into()).collect()
    }
}
