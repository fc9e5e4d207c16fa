//! The numbered list that readers see, in which findings with and without a run look alike.

use kernel::prose::list;
use language::decisions::{FindingId, spell};

use super::{Basis, Finding, Findings, Harm, Ruling, Weakness, identity};
use crate::faults::Table;

/// An item of that list.
pub struct Entry<'a> {
    /// Its number, from 1.
    pub number: usize,
    /// One for each of its places and harms.
    pub ids: Vec<FindingId>,
    pub ruling: Ruling,
    /// What stands above it, if its basis is not that of the entry before.
    pub heading: Option<&'static str>,
    pub harm: Harm,
    /// Whether it rests on guesses.
    pub basis: Basis,
    /// What is wrong.
    pub title: &'a str,
    /// The sentences below the title.
    pub summary: Vec<String>,
    /// The indices of the blocks that it is about.
    pub blocks: &'a [usize],
    /// The finding, if a run shows it.
    pub finding: Option<&'a Finding>,
}

impl Findings {
    /// Facts come before doubts. The capacity is last, so that no number changes when it has been measured.
    pub fn entries(&self) -> Vec<Entry<'_>> {
        let runs = |is_certain: bool| {
            let own = self.list.iter().filter(move |found| found.basis.is_certain() == is_certain);
            own.map(Entry::of_finding)
        };
        let [settings, losses, capacity] = [&self.settings, &self.losses, &self.capacity]
            .map(|found| found.iter().map(Entry::of_weakness));

        let mut before = Basis::Stated;
        let all = runs(true).chain(settings).chain(runs(false)).chain(losses).chain(capacity);
        let numbered = all.zip(1..).map(|(entry, number)| {
            let is_first = std::mem::replace(&mut before, entry.basis) != entry.basis;
            let ruling = self.ruling(&entry.ids);
            Entry { number, ruling, heading: entry.basis.heading().filter(|_| is_first), ..entry }
        });
        numbered.collect()
    }

    /// The same with the remarks behind them. Those have ids too, so decisions and changes can be about them.
    pub fn entries_and_remarks(&self) -> Vec<Entry<'_>> {
        let mut entries = self.entries();
        for remark in self.remarks.iter().chain(&self.repeats) {
            let (number, ruling) = (entries.len() + 1, self.ruling(&remark.ids));
            entries.push(Entry { number, ruling, ..Entry::of_weakness(remark) });
        }
        entries
    }
}

impl<'a> Entry<'a> {
    /// An entry with no more than its headline. The list gives it its number, its ruling and its heading.
    fn new(harm: Harm, basis: Basis, title: &'a str, blocks: &'a [usize]) -> Entry<'a> {
        Entry {
            number: 0,
            ids: Vec::new(),
            ruling: Ruling::default(),
            heading: None,
            harm,
            basis,
            title,
            summary: Vec::new(),
            blocks,
            finding: None,
        }
    }

    fn of_finding(found: &'a Finding) -> Entry<'a> {
        let ids = identity::essential(found.folded.iter().chain([found]).flat_map(|own| &own.ids));
        let entry = Entry::new(found.harm, found.basis, &found.title, &found.blocks);
        Entry { ids, summary: found.summary(), finding: Some(found), ..entry }
    }

    fn of_weakness(found: &'a Weakness) -> Entry<'a> {
        let Weakness { harm, basis, ref title, ref blocks, ref sources, .. } = *found;
        let mut summary = found.sentences.clone();
        summary.extend((!sources.is_empty()).then(|| format!("See {}.", list(sources))));
        Entry { ids: found.ids.clone(), summary, ..Entry::new(harm, basis, title, blocks) }
    }

    /// All that plain text has below its title. An accepted finding folds to its decisions and ids.
    pub fn text(&self, table: &Table) -> Vec<String> {
        let mut lines = if self.ruling.is_accepted { Vec::new() } else { self.lines(table) };
        lines.extend(self.ruling.sentence());
        lines.extend(self.ruling.notes.iter().map(|note| format!("Note: {note}")));
        lines.push(format!("Id: {}", spell(&self.ids)));
        lines
    }

    /// Its summary, and then the evidence of its runs.
    pub fn lines(&self, table: &Table) -> Vec<String> {
        let evidence = self.finding.iter().flat_map(|finding| finding.evidence(table));
        self.summary.iter().cloned().chain(evidence).collect()
    }
}
