//! What belongs below each block of a document, and the edits that put it there.

use std::convert::Infallible;
use std::ops::{ControlFlow, Range};

use super::markers::{self, BEGIN, END, LineIndex};
use super::splice::Edit;
use crate::address::page_address;
use crate::document::{self, Block, Expected};
use crate::environment::{Environment, Patterns};
use crate::markdown::escape;
use crate::picture::{self, Shot, Theme};
use crate::problems::Problems;
use crate::{crash, parallel};
use run::assessment::{Assessment, PropertyResult};
use scenario::BranchId;
use view::image::svg;

/// The label of the link, by which the address of the page is found again.
const LABEL: &str = "Open in Faultline";

/// What readers see of a block.
pub struct Exhibit {
    pub name: String,
    /// The line of the block's opening fence, counted from 1.
    pub line: usize,
    /// In light and in dark colours.
    pub pictures: [Vec<u8>; 2],
    /// The text alternative, as the value of an attribute.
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
pub struct Draft {
    pub exhibits: Vec<Exhibit>,
    /// The lines of outputs that follow no block.
    pub orphans: Vec<Range<usize>>,
    /// The text of all earlier outputs.
    pub earlier: String,
}

impl Draft {
    /// Runs and draws all blocks of a text with `\n` as line ends. Without a `base`, links keep their address.
    pub fn of(
        name: &str,
        text: &str,
        base: Option<&str>,
        environment: &Environment,
    ) -> Result<Draft, Problems> {
        let mut orphans = markers::outputs(text)
            .map_err(|(line, sentence)| format!("{name}:{}: {sentence}", line + 1))?;
        let (index, lines) = (LineIndex::of(text), text.split('\n').collect::<Vec<_>>());
        let earlier: String = orphans.iter().map(|it| lines[it.clone()].join("\n")).collect();
        let base = page_address(base.or_else(|| linked_page(&earlier))).map_err(|_| {
            format!("{name}: The first link to Faultline is damaged: delete its line")
        })?;
        let mut blocks = Vec::new();
        for block in document::blocks(text).into_iter().filter(|it| !it.attributes.ignore) {
            let below = index.line(block.range.end - 1) + 1;
            let next = (below..lines.len()).find(|it| !markers::is_blank(lines[*it]));
            let own = orphans.iter().position(|it| Some(it.start) == next);
            let place = own.map_or(below..below, |it| orphans.remove(it));
            blocks.push((block, place));
        }
        let task = environment.progress.bar("drawing", blocks.len() as u64, "blocks");
        let draw = |index: u64| {
            let (block, place) = &blocks[index as usize];
            let position = format!("{name}:{}", block.line);
            let exhibit = crash::catch(|| {
                Exhibit::of(block, name, place.clone(), &base, environment.patterns)
            });
            task.advance();
            exhibit.unwrap_or_else(|reason| Err(crash::problem(&position, &reason)))
        };
        let (mut exhibits, mut errors) = (Vec::new(), Vec::new());
        let collect = |drawn: Result<Exhibit, Problems>| -> Result<_, Infallible> {
            match drawn {
                Ok(exhibit) => exhibits.push(exhibit),
                Err(Problems(found)) => errors.extend(found),
            }
            Ok(ControlFlow::Continue(()))
        };
        let Ok(()) = parallel::for_each(0..blocks.len() as u64, environment.threads, draw, collect);
        if errors.is_empty() {
            Ok(Draft { exhibits, orphans, earlier })
        } else {
            Err(Problems(errors))
        }
    }

    /// The edits in the order of the document. `show` makes one line of HTML for the pictures of a block.
    pub fn edits(&self, mut show: impl FnMut(&Exhibit) -> String) -> Vec<Edit> {
        let write = |it: &Exhibit| Edit { old: it.place.clone(), new: it.lines(&show(it)) };
        let remove = |it: &Range<usize>| Edit { old: it.clone(), new: Vec::new() };
        let mut edits: Vec<Edit> = self.exhibits.iter().map(write).collect();
        edits.extend(self.orphans.iter().map(remove));
        edits.sort_by_key(|it| (it.old.start, it.old.end));
        edits
    }
}

/// The address of the page in the first link of earlier outputs.
fn linked_page(outputs: &str) -> Option<&str> {
    let (_, address) = outputs.split_once(&format!(" [{LABEL}]("))?;
    Some(address.lines().next()?.split_once('#')?.0)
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
        let draw = |theme| picture::draw(scenario, theme, shot, patterns).map_err(located);
        let verdict = picture::verdict(scenario).map_err(located)?;
        let address = crate::link::to(scenario, base, shot.at).map_err(located)?;
        let mut details: Vec<String> = verdict.broken.iter().map(|it| escape(it)).collect();
        details.extend(verdict.totals.as_deref().map(escape));
        for id in scenario.branch_ids().filter(|it| *it != BranchId::Trunk) {
            let Some(branch) = scenario.branch(id) else { continue };
            let sentence = picture::verdict(branch).map_err(located)?.sentence;
            details.push(escape(&format!("Branch “{}”: {sentence}", scenario.branch_name(id))));
        }
        let title = if scenario.title.is_empty() { scenario.info().name } else { &scenario.title };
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
            pictures: [draw(Theme::Light)?.svg, draw(Theme::Dark)?.svg],
            alt: svg::escape(&alt),
            // The address needs no angle brackets, and formatters would remove them.
            verdict: format!("**{}**{expectation} [{LABEL}]({address})", escape(&verdict.sentence)),
            details,
            prefix: block.prefix.clone(),
            place,
        })
    }

    /// The output with its markers. Inside a list or a quotation it has no blank lines, which would change the
    /// spacing of the whole list.
    fn lines(&self, pictures: &str) -> Vec<String> {
        let is_tight = !self.prefix.is_empty();
        let parts = [
            vec![BEGIN.into()],
            vec![format!("{pictures}{}", if is_tight { "<br>" } else { "" })],
            vec![self.verdict.clone()],
            self.details.iter().map(|it| format!("- {it}")).collect(),
            vec![END.into()],
        ];
        let parts: Vec<_> = parts.into_iter().filter(|it| !it.is_empty()).collect();
        let lines = if is_tight { parts.concat() } else { parts.join(&String::new()) };
        lines.iter().map(|it| format!("{}{it}", self.prefix)).collect()
    }
}
