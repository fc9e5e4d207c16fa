//! Finds the scenarios in the changed files, and pairs each with its earlier version, even if it was moved or renamed.
//!
//! A scenario is paired with its earlier version by its file and fence name, else by identical text, else if the two
//! share half of their lines, or two thirds apart from names. So it is followed when it gets another title, or is moved
//! into or between documents. A fence has the text that it includes in each revision, so it can change while its document
//! does not.
//!
//! | the scenario | the review |
//! |---|---|
//! | has changed | compares the trunk and each changed branch |
//! | has only another title, notes, place or names | says that it runs as before |
//! | is new, or its base version no longer runs | judges its promises as new ones |
//! | is deleted, or gets the attribute `ignore` | lists what it promised |
//! | has a pattern such as `raft`, and no design | compares its properties under many seeds, without single faults, metrics, chain or fix |

use std::cell::{Cell, OnceCell};
use std::collections::BTreeSet;
use std::fs;
use std::path::Path;
use std::rc::Rc;

use super::findings::place;
use super::git::{Repository, normalised};
use super::structure::{self, Structure};
use super::tree::{Bytes, Tree};
use crate::check::{self, Options, Request};
use crate::document::{self, Block, Includes};
use crate::environment::Patterns;
use crate::problems::Problems;
use crate::progress::Progress;
use crate::source::Source;
use crate::{contents, files};
use scenario::{Scenario, encoding};

/// The percentage of their lines that two versions share, at least, if nothing else says that they belong together.
const SIMILAR: usize = 50;
/// The same for lines without their names, of which unrelated designs share more.
const SIMILAR_STRUCTURE: usize = 65;

/// A scenario file or a block of a document, at one time.
pub struct Version {
    /// Its file's path in the repository.
    pub path: String,
    pub block: Option<Block>,
    /// All blocks of its document.
    fences: Rc<[Block]>,
    /// The error says why the file cannot be read.
    text: Result<String, String>,
    /// The lines of its design without their names.
    structure: OnceCell<Vec<String>>,
    /// Whether it may differ by an include that cannot be followed.
    may_hide_change: bool,
}

/// A scenario before and after the change; one of them may be missing.
pub type Pair = (Option<Version>, Option<Version>);

/// A file or folder that the user has named, and the block in `FILE#NAME`.
struct Selection<'a> {
    given: &'a str,
    path: String,
    block: Option<&'a str>,
}

/// The scenarios that have changed among these paths; without any, in the whole repository.
pub fn changed(repository: &Repository, paths: &[String]) -> Result<Vec<Pair>, String> {
    let selections = paths.iter().map(|it| Selection::of(it, repository));
    let selections = selections.collect::<Result<Vec<_>, _>>()?;
    let [before, after] = read_both(repository, &selections)?;
    let [(ignored_before, before), (mut ignored, after)]: [(Vec<_>, Vec<_>); 2] =
        [before, after].map(|it| it.into_iter().partition(Version::is_ignored));
    for selection in selections.iter().filter(|it| it.block.is_some()) {
        if !before.iter().chain(&after).any(|it| selection.has(it)) {
            return Err(format!("{}: there is no such fence, now or in the base", selection.given));
        }
    }
    let (gone, mut pairs): (Vec<Pair>, Vec<Pair>) =
        paired(before, after).into_iter().partition(|it| it.1.is_none());
    // These are paired last, so that an ignored copy never takes the place of a block that runs.
    ignored
        .retain(|new| !ignored_before.iter().any(|it| it.path == new.path && it.text == new.text));
    let gone = paired(gone.into_iter().filter_map(|it| it.0).collect(), ignored);
    pairs.extend(gone.into_iter().filter(|it| it.0.is_some()));
    pairs.retain(|(before, after)| {
        let is_selected = |it| selections.is_empty() || selections.iter().any(|one| one.has(it));
        let is_same = |(a, b): (&Version, &Version)| a.path == b.path && a.has_text_of(b);
        before.iter().chain(after).any(is_selected)
            && !before.as_ref().zip(after.as_ref()).is_some_and(is_same)
    });
    Ok(pairs)
}

/// The scenarios that the change may have affected, as they were and as they are.
fn read_both(
    repository: &Repository,
    selections: &[Selection],
) -> Result<[Vec<Version>; 2], String> {
    let mut paths: BTreeSet<&String> = repository.changed.iter().collect();
    paths.retain(|path| path.ends_with(".faultline") || document::has_extension(path));
    // A file that is named can have any extension, and can be one that git ignores.
    paths.extend(selections.iter().map(|selection| &selection.path));
    for path in repository.files.keys().filter(|path| document::has_extension(path)) {
        if !paths.contains(path) && has_fence_with_include(repository, path)? {
            paths.insert(path);
        }
    }

    let read = |tree: Tree| -> Result<Vec<Version>, String> {
        let mut versions = Vec::new();
        for path in &paths {
            let Some(bytes) = tree.read(repository, path)? else { continue };
            let is_named = selections.iter().any(|selection| selection.path == **path);
            if is_named || !is_unrelated(path, &bytes) {
                versions.extend(Version::all(repository, tree, path, bytes));
            }
        }
        let is_part = |file: &Version| versions.iter().any(|fence| fence.stands_for(file));
        let parts: BTreeSet<String> =
            versions.iter().filter(|file| is_part(file)).map(|file| file.path.clone()).collect();
        versions.retain(|version| !parts.contains(&version.path));
        Ok(versions)
    };
    Ok([read(Tree::Base)?, read(Tree::Working)?])
}

/// Whether a document that has not changed may take the text of a fence from another file.
fn has_fence_with_include(repository: &Repository, path: &str) -> Result<bool, String> {
    let Some(Ok(bytes)) = Tree::Working.read(repository, path)? else { return Ok(false) };
    let text = files::decode(path, &bytes, document::BYTES, document::LIMIT).unwrap_or_default();
    Ok(text.contains("#include") && document::has_blocks(&text))
}

/// Whether a file is Markdown that cannot be read, and shows no sign of a block: it is too long, say, or in Shift JIS.
fn is_unrelated(path: &str, bytes: &Bytes) -> bool {
    let is_foreign = |bytes: &Vec<u8>| {
        files::decode(path, bytes, document::BYTES, document::LIMIT).is_err()
            && !document::has_blocks(&encoding::decode_lossy(bytes))
    };
    document::has_extension(path) && bytes.as_ref().map_or(true, is_foreign)
}

impl<'a> Selection<'a> {
    fn of(given: &'a str, repository: &Repository) -> Result<Selection<'a>, String> {
        let (file, block) = contents::split(given);
        let path = repository.path_of(file);
        let path = path.ok_or_else(|| format!("{file} is outside this git repository"))?;
        let selection = Selection { given, path, block };
        if fs::metadata(file).is_err() && !repository.files.keys().any(|it| selection.contains(it))
        {
            return Err(format!("{file} does not exist, now or in the base"));
        }
        Ok(selection)
    }

    fn contains(&self, path: &str) -> bool {
        let rest = path.strip_prefix(&self.path);
        self.path.is_empty() || rest.is_some_and(|it| it.is_empty() || it.starts_with('/'))
    }

    fn has(&self, version: &Version) -> bool {
        match self.block {
            Some(name) => self.contains(&version.path) && version.name() == Some(name),
            None => self.contains(&version.path) || version.includes(|path| self.contains(path)),
        }
    }
}

impl Version {
    /// A scenario that is in no file.
    pub fn of_text(text: &str) -> Version {
        Version::new("", None, Ok(text.into()))
    }

    fn new(path: &str, block: Option<Block>, text: Result<String, String>) -> Version {
        Version {
            path: path.into(),
            block,
            fences: Rc::default(),
            text,
            structure: OnceCell::new(),
            may_hide_change: false,
        }
    }

    /// The scenarios in a file.
    fn all(repository: &Repository, tree: Tree, path: &str, bytes: Bytes) -> Vec<Version> {
        let decode = |bytes: Vec<u8>| files::decode(path, &bytes, document::BYTES, document::LIMIT);
        let text = match bytes.and_then(decode) {
            Ok(text) if document::is_document(path, &text) => text,
            text => return vec![Version::new(path, None, text)],
        };

        let has_missed_change = Cell::new(false);
        let read = &|file: &Path| {
            let text = tree.included(repository, file);
            if text.is_err() && repository.has_touched(file) {
                has_missed_change.set(true);
            }
            text
        };
        let fences: Rc<[Block]> =
            document::blocks(&text, Includes { document: Path::new(path), read }).into();
        let version = |block: &Block| {
            let version = Version::new(path, Some(block.clone()), Ok(block.text.clone()));
            let may_hide_change = has_missed_change.get() && !version.is_sound();
            Version { may_hide_change, fences: Rc::clone(&fences), ..version }
        };
        fences.iter().map(version).collect()
    }

    pub fn parse(&self, patterns: Patterns) -> Result<Scenario, Problems> {
        if let Some(block) = &self.block {
            return block.parse(&self.path, patterns);
        }
        let contents = contents::Contents::of(&self.path, &self.text.clone()?, None)?;
        Ok(contents.only()?.parse(patterns)?.scenario)
    }

    /// Why `check` fails it although no promise is broken: it shows nothing, or needs an old default.
    pub fn objections(&self, patterns: Patterns) -> Vec<String> {
        let source = |block: Option<&Block>, scenario: Scenario| Source {
            name: place(&self.path, block.map(|block| block.name.as_str())),
            block: block.cloned(),
            ..Source::named(&self.path, scenario)
        };
        let Ok(scenario) = self.parse(patterns) else { return Vec::new() };
        let own = source(self.block.as_ref(), scenario);
        let fences = self.fences.iter().filter(|block| !block.attributes.ignore);
        let others: Vec<Source> = fences
            .filter_map(|block| Some(source(Some(block), block.parse(&self.path, patterns).ok()?)))
            .collect();

        let task = Progress::default().spinner("checking");
        let requests = Request::for_branches(&own, &others, None, Options::default());
        let mut objections = requests.iter().flatten().map(|run| check::objections(run, &task));
        objections.find(|sentences| !sentences.is_empty()).unwrap_or_default()
    }

    /// The name of its block.
    pub fn name(&self) -> Option<&str> {
        self.block.as_ref().map(|it| it.name.as_str())
    }

    /// Whether its block has the attribute `ignore`.
    pub fn is_ignored(&self) -> bool {
        self.block.as_ref().is_some_and(|it| it.attributes.ignore)
    }

    /// The line of its opening fence, or the first of its file.
    pub fn line(&self) -> u32 {
        self.block.as_ref().map_or(1, |it| it.line)
    }

    /// The line in its file of each promise; none for a block with includes.
    pub fn lines_of_promises(&self) -> Vec<u32> {
        if self.block.as_ref().is_some_and(Block::has_includes) {
            return Vec::new();
        }
        let first = self.block.as_ref().map_or(1, |block| block.line + 1);
        let lines: Vec<&str> = self.lines().collect();
        language::promises::lines(&lines).into_iter().map(|index| first + index as u32).collect()
    }

    /// The words after `expect=`.
    pub fn expected(&self) -> Vec<&str> {
        let expected = self.block.as_ref().and_then(|it| it.attributes.expected.as_ref());
        expected.map(|it| it.words()).unwrap_or_default()
    }

    fn lines(&self) -> impl Iterator<Item = &str> {
        self.text.iter().flat_map(|it| it.lines()).map(str::trim)
    }

    fn structure(&self) -> &[String] {
        let lines = self.text.iter().flat_map(|text| text.lines());
        self.structure.get_or_init(|| Structure::of(lines).lines())
    }

    /// Whether it is a fence that includes a file whose path in the repository fits.
    fn includes(&self, fits: impl Fn(&str) -> bool) -> bool {
        let fits = |file: &Path| normalised(file).is_some_and(|path| fits(&path));
        self.block.as_ref().is_some_and(|block| block.includes(fits))
    }

    /// Whether this fence leaves nothing to review in a file that it includes: a fragment, or its whole scenario.
    fn stands_for(&self, file: &Version) -> bool {
        let (None, Ok(text)) = (&file.block, &file.text) else { return false };
        !self.is_ignored()
            && self.includes(|path| path == file.path)
            && (!document::is_scenario(text) || self.lines().eq(file.lines()))
    }

    fn is_sound(&self) -> bool {
        self.block.iter().all(|block| block.check_fence("").is_ok())
    }

    fn has_text_of(&self, other: &Version) -> bool {
        self.text == other.text
            && self.expected() == other.expected()
            && self.is_ignored() == other.is_ignored()
            && self.is_sound() == other.is_sound()
            && !other.may_hide_change
    }

    /// The percentage of their lines that two versions share, apart from those that every design has.
    fn similarity(&self, other: &Version) -> usize {
        let is_telling =
            |it: &&str| !["", "pattern design"].contains(it) && !it.starts_with("faultline ");
        let [a, b] = [self, other].map(|it| it.lines().filter(is_telling).collect::<BTreeSet<_>>());
        200 * a.intersection(&b).count() / (a.len() + b.len()).max(1)
    }
}

/// Pairs versions by the surest evidence first. The number of a block says little, since blocks can be inserted.
fn paired(before: Vec<Version>, after: Vec<Version>) -> Vec<Pair> {
    let has_place_of = |a: &Version, b: &Version| a.path == b.path && a.name() == b.name();
    let is_numbered = |it: &Version| {
        it.block
            .as_ref()
            .is_some_and(|it| it.attributes.id.is_none() && it.name.parse::<u32>().is_ok())
    };
    let similarity = |a: &Version, b: &Version| Some(a.similarity(b)).filter(|it| *it >= SIMILAR);
    type Rule<'a> = &'a dyn Fn(&Version, &Version) -> Option<usize>;
    let rules: [Rule; 8] = [
        &|a, b| (has_place_of(a, b) && !is_numbered(a)).then_some(0),
        &|a, b| (a.path == b.path && a.text == b.text).then_some(0),
        &|a, b| (a.text == b.text).then_some(0),
        &|a, b| {
            (a.name() == b.name() && a.name().is_some() && !is_numbered(a))
                .then(|| similarity(a, b))?
        },
        &|a, b| (a.path == b.path).then(|| similarity(a, b))?,
        &similarity,
        &|a, b| {
            let shared = structure::similarity(a.structure(), b.structure());
            (shared >= SIMILAR_STRUCTURE).then_some(shared)
        },
        &|a, b| has_place_of(a, b).then_some(0),
    ];
    let mut pairs: Vec<Pair> = after.into_iter().map(|it| (None, Some(it))).collect();
    let mut before: Vec<Option<Version>> = before.into_iter().map(Some).collect();
    for rule in rules {
        let mut candidates = Vec::new();
        for (new, pair) in pairs.iter().enumerate() {
            let (None, Some(after)) = pair else { continue };
            let score =
                |(old, it): (usize, &Option<Version>)| Some((rule(it.as_ref()?, after)?, old, new));
            candidates.extend(before.iter().enumerate().filter_map(score));
        }
        candidates.sort_by_key(|it| std::cmp::Reverse(it.0));
        for (_, old, new) in candidates {
            if pairs[new].0.is_none() {
                pairs[new].0 = before[old].take();
            }
        }
    }
    pairs.extend(before.into_iter().flatten().map(|it| (Some(it), None)));
    pairs
}
