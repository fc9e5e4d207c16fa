//! What the search looks through: for each pattern, table and guide, its texts and how much each counts.
//!
//! The `Index` has a `Document` for each `Topic`. A document is a list of `Passage`s, whose `Field` says how much their
//! words count. Words are interned, and *fillers* such as “the” are dropped. `Writer` builds one document.

#![allow(clippy::disallowed_types, reason = "nothing iterates over the hash map")]

use std::collections::HashMap;

use crate::answers::{CONSISTENCY, PROBLEMS, QUESTIONS};
use crate::listing::{self, ListedStory};
use crate::phrases::{self, ALIASES, SUBJECTS, SYMPTOMS};
use crate::words::{self, Word};
use catalogue::Card;
use compare::measured::TABLES;
use run::entry::{Entry, Setup};
use scenario::stories;

/// Something that can be found.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Topic {
    /// A pattern or an incident, by its id.
    Pattern(&'static str),
    /// A page of the gallery, by its index. The first ones are the measured tables.
    Page(usize),
}

/// The kind of a passage.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Field {
    /// A title or an alias.
    Name,
    /// Unlike a name, an id can be an everyday word, such as `session`.
    Id,
    Symptom,
    Keyword,
    /// A problem that the pattern solves.
    Problem,
    /// The title of a story, or the bold words with which a paragraph begins.
    Heading,
    Summary,
    /// A note, a property or a safeguard.
    Detail,
    Prose,
}

impl Field {
    /// How much a word counts in it. The values were fitted to `problems.txt` and `headings.txt`.
    pub fn weight(self) -> f64 {
        match self {
            Field::Name | Field::Id => 10.0,
            Field::Symptom => 7.0,
            Field::Keyword | Field::Problem => 6.0,
            Field::Heading => 5.0,
            Field::Summary => 4.0,
            Field::Detail => 1.5,
            Field::Prose => 0.7,
        }
    }

    /// Whether its words say what a text is about, and are not just mentioned.
    pub fn is_prominent(self) -> bool {
        !matches!(self, Field::Detail | Field::Prose)
    }
}

/// An index into [`Index::vocabulary`].
pub type WordId = usize;

/// A phrase or a sentence.
pub struct Passage {
    pub field: Field,
    /// Its text, if that can explain a match: a card shows its name, its question and its stories anyway.
    pub quotation: Option<&'static str>,
    /// The number of the story that it is about.
    pub story: Option<usize>,
    /// Its words, without fillers.
    pub words: Vec<WordId>,
    /// Each two neighbours as one word, if it is prominent.
    pub compounds: Vec<WordId>,
}

/// All texts of a topic.
pub struct Document {
    pub topic: Topic,
    pub name: &'static str,
    /// `None` for a page, and for a pattern that is not loaded.
    pub entry: Option<&'static Entry>,
    pub stories: Vec<ListedStory>,
    pub passages: Vec<Passage>,
    has_prose: bool,
}

impl Document {
    /// Whether it is a design that uses patterns.
    pub fn is_example(&self) -> bool {
        self.entry.is_some_and(|entry| ["Combinations", "Incidents"].contains(&entry.info.family))
    }
}

/// The texts of all topics, split into words.
#[derive(Default)]
pub struct Index {
    pub(crate) documents: Vec<Document>,
    /// Each word once, so that a query is compared with it once.
    pub(crate) vocabulary: Vec<Word>,
    /// By spelling; `None` for a filler.
    ids: HashMap<String, Option<WordId>>,
}

impl Index {
    /// The index of a native program: its patterns, and the measured tables.
    pub fn of(patterns: &[&'static Entry]) -> Index {
        let mut index =
            Index::of_pages(&mut TABLES.iter().map(|table| (table.name, table.summary)));
        for entry in patterns {
            index.add_pattern(entry, Some(entry.info.doc));
        }
        index
    }

    /// An index of the names and summaries of pages, still without patterns.
    pub fn of_pages(pages: &mut dyn Iterator<Item = (&'static str, &'static str)>) -> Index {
        let mut index = Index::default();
        for (number, (name, summary)) in pages.enumerate() {
            let mut writer = index.begin(Topic::Page(number), name);
            writer.add(summary, Field::Detail);
            writer.add("guide table comparison", Field::Summary);
            writer.finish();
        }
        index
    }

    /// Adds what the page has loaded of a pattern so far, unless that is known. Its code and its text arrive separately.
    pub fn add_card<'a>(&mut self, card: &Card, text: &dyn Fn() -> Option<&'a str>) {
        let known = self.document(Topic::Pattern(card.id));
        let is_current =
            |known: &Document| known.has_prose || (known.entry.is_some() && text().is_none());
        match card.entry() {
            Some(entry) if !known.is_some_and(is_current) => self.add_pattern(entry, text()),
            None if known.is_none() => {
                let mut writer = self.begin(Topic::Pattern(card.id), card.name);
                writer.add_card(card.id, card.text().question, card.text().family);
                writer.finish();
            }
            _ => {}
        }
    }

    pub(crate) fn document(&self, topic: Topic) -> Option<&Document> {
        self.documents.iter().find(|document| document.topic == topic)
    }

    /// The patterns that are loaded.
    pub(crate) fn patterns(&self) -> Vec<&'static Entry> {
        self.documents.iter().filter_map(|document| document.entry).collect()
    }

    fn add_pattern(&mut self, entry: &'static Entry, text: Option<&str>) {
        let Entry { info, .. } = entry;
        let mut writer = self.begin(Topic::Pattern(info.id), info.name);
        writer.add_stories(listing::read(info.id, info.doc));
        writer.add_card(info.id, info.question, info.family);
        writer.add_declarations(entry);
        if let Some(text) = text {
            writer.add_prose(text);
        }
        writer.finish();
    }

    fn begin(&mut self, topic: Topic, name: &'static str) -> Writer<'_> {
        let document = Document {
            topic,
            name,
            entry: None,
            stories: Vec::new(),
            passages: Vec::new(),
            has_prose: false,
        };
        let mut writer = Writer { index: self, document };
        writer.add(name, Field::Name);
        writer
    }

    /// The id of a word, which is added to the vocabulary if it is new; `None` for a filler.
    fn intern(&mut self, spelling: &str) -> Option<WordId> {
        if let Some(id) = self.ids.get(spelling) {
            return *id;
        }
        let word = Word::new(spelling);
        let mut id = None;
        if !word.is_filler() {
            id = Some(self.vocabulary.len());
            self.vocabulary.push(word);
        }
        self.ids.insert(spelling.into(), id);
        id
    }
}

/// Collects the passages of one document.
struct Writer<'a> {
    index: &'a mut Index,
    document: Document,
}

impl Writer<'_> {
    fn add(&mut self, text: &str, field: Field) -> &mut Passage {
        let text = text.to_ascii_lowercase();
        let all: Vec<&str> = words::split(&text).collect();
        let words = all.iter().filter_map(|word| self.index.intern(word)).collect();
        let mut compounds = Vec::new();
        if field.is_prominent() {
            compounds.extend(all.windows(2).filter_map(|pair| self.index.intern(&pair.concat())));
        }
        self.document.passages.push_mut(Passage {
            field,
            quotation: None,
            story: None,
            words,
            compounds,
        })
    }

    /// Adds a text that a hit can quote. `story` is an id, or empty.
    fn add_quoted(&mut self, text: &'static str, field: Field, story: &str) {
        let number = self.document.stories.iter().position(|listed| listed.id == story);
        let passage = self.add(text, field);
        passage.quotation = Some(text);
        passage.story = if story.is_empty() { None } else { number };
    }

    /// Adds what is known of a pattern without its code.
    fn add_card(&mut self, id: &str, question: &str, family: &str) {
        self.add(id, Field::Id);
        self.add(question, Field::Summary);
        self.add(family, Field::Summary);
        let answers = PROBLEMS.iter().chain(CONSISTENCY).chain(&QUESTIONS);
        for answer in answers.filter(|answer| answer.pattern == id) {
            self.add_quoted(answer.question, Field::Problem, answer.story);
            self.add_quoted(answer.answer, Field::Summary, answer.story);
        }
        for (list, field) in
            [(ALIASES, Field::Name), (SUBJECTS, Field::Keyword), (SYMPTOMS, Field::Symptom)]
        {
            for phrase in phrases::of(list, id) {
                self.add_quoted(phrase.text, field, phrase.story);
            }
        }
    }

    fn add_stories(&mut self, stories: Vec<ListedStory>) {
        for (number, story) in stories.iter().enumerate() {
            let mut add = |text: &str, field| self.add(text, field).story = Some(number);
            for note in &story.notes {
                add(note, Field::Detail);
            }
            add(&story.title, Field::Heading);
            if story.is_race {
                add("race condition", Field::Problem);
            }
            if story.is_listing {
                add("listing: code that circulates", Field::Problem);
            }
        }
        self.document.stories = stories;
    }

    fn add_declarations(&mut self, entry: &'static Entry) {
        self.document.entry = Some(entry);
        self.add_quoted(entry.info.summary, Field::Summary, "");
        for keyword in entry.info.terms.split(", ") {
            self.add_quoted(keyword, Field::Keyword, "");
        }
        let properties =
            (entry.properties)(&Setup::default()).into_iter().map(|(_, sentence)| sentence);
        let safeguards = (entry.safeguards)()
            .into_iter()
            .flat_map(|safeguard| [safeguard.name, safeguard.lesson]);
        for text in properties.chain(safeguards) {
            self.add_quoted(text, Field::Detail, "");
        }
    }

    fn add_prose(&mut self, text: &str) {
        self.document.has_prose = true;
        let pieces = stories::pieces(text);
        let prose = pieces.iter().filter(|piece| piece.language.is_none());
        let paragraphs = prose.flat_map(|piece| piece.text.split("\n\n")).map(str::trim);
        // All patterns have the same section headings.
        for paragraph in paragraphs.filter(|paragraph| !paragraph.starts_with('#')) {
            if let Some((lead, _)) =
                paragraph.strip_prefix("**").and_then(|rest| rest.split_once("**"))
            {
                self.add(lead, Field::Heading);
            }
            for sentence in paragraph.split_terminator('.') {
                self.add(sentence, Field::Prose);
            }
        }
    }

    /// Stores the document, in place of an earlier one of the same topic.
    fn finish(self) {
        let documents = &mut self.index.documents;
        match documents.iter_mut().find(|known| known.topic == self.document.topic) {
            Some(known) => *known = self.document,
            None => documents.push(self.document),
        }
    }
}
