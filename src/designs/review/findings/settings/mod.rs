//! Findings that follow from the settings of a design, without a run.
//!
//! No run at today's rate fills twelve pools of 20 connections. That they exceed a limit of 100 is true at any rate.
//! `blocks` has the rules about one block, and `calls` those about edges. They decide by the settings alone, and never by a
//! placeholder. The comments of an import only add where a file states a setting.

mod blocks;
mod calls;
#[cfg(test)]
mod tests;

use kernel::lists::distinct;
use kernel::prose::{self, list_at_most};
use language::assumptions::{Aspect, Aspects};
use language::decisions::FindingId;
use language::editor::assumptions;
use language::keys::key_name;
use language::model::{Block, BlockId, Edge, Kind, Model};

use super::cause::{Cause, CellSymptom};
use super::{Basis, Harm, Weakness, identity};

/// The most subjects that a title names.
const MAX_NAMED: usize = 4;

struct Rule {
    id: &'static str,
    harm: Harm,
    /// The names of its subjects replace `{}`.
    title: &'static str,
    advice: &'static str,
    /// Notes what it has read about a block, and returns a sentence if that block has the flaw.
    test: fn(&mut Evidence) -> Option<String>,
}

/// What a rule has read about one block.
struct Evidence<'a> {
    model: &'a Model,
    id: BlockId,
    block: &'a Block,
    sources: Vec<String>,
    /// The ends of the edges that it has cited.
    calls: Vec<[usize; 2]>,
    /// Clauses that follow "that".
    guesses: Vec<String>,
}

impl<'a> Evidence<'a> {
    /// An id for each cited edge, or else that of the block.
    fn ids(&self, rule: &Rule) -> Vec<FindingId> {
        let at = |place: &[usize]| identity::id(self.model, rule.id, place, None);
        match self.calls.is_empty() {
            true => vec![at(&[self.id.into()])],
            false => self.calls.iter().map(|&[from, to]| at(&[self.id.into(), from, to])).collect(),
        }
    }

    fn states(&self, block: &Block, key: &str) -> bool {
        self.model.written.block_has(&block.name, key)
    }

    fn edge_states(&self, edge: &Edge, key: &str) -> bool {
        self.model.written.edge_has(self.name(edge.from), self.name(edge.to), key)
    }

    fn name(&self, block: BlockId) -> &'a str {
        &self.model.block(block).name
    }

    fn edge_name(&self, edge: &Edge) -> String {
        prose::edge(&format!("{} -> {}", self.name(edge.from), self.name(edge.to)))
    }

    fn edges(&self, ids: &'a [u16]) -> impl Iterator<Item = &'a Edge> + use<'a> {
        let model = self.model;
        ids.iter().map(move |edge| model.edge(*edge)).filter(|edge| edge.call.is_some())
    }

    fn cite(&mut self, block: &Block, keys: &[&str]) {
        for key in keys {
            let origin = self.model.origins.of_block(&block.name, key);
            self.sources.extend(origin.map(|origin| origin.place.clone()));
            if self.states(block, key) {
                self.note_guess(block.assumed, key, &block.name);
            }
        }
    }

    fn cite_edge(&mut self, edge: &Edge, keys: &[&str]) {
        let (from, to) = (self.name(edge.from), self.name(edge.to));
        self.calls.push([edge.from.into(), edge.to.into()]);
        for key in keys {
            let origin = self.model.origins.of_edge(from, to, key);
            self.sources.extend(origin.map(|origin| origin.place.clone()));
            let is_placeholder = *key == key_name::RETRIES && !self.knows(edge, Aspect::Retries);
            if self.edge_states(edge, key) && !is_placeholder {
                self.note_guess(edge.assumed, key, &self.edge_name(edge));
            }
        }
        if edge.assumed.has(Aspect::Exists) {
            self.guesses.push(format!("{from} calls {to}"));
        }
    }

    /// Notes that a written value is a guess, if its statement says so. An import writes such a value where only the
    /// name of a variable suggests it.
    fn note_guess(&mut self, assumed: Aspects, key: &str, subject: &str) {
        let is_guessed = |aspect| assumed.has(aspect) && assumptions::keys(aspect).contains(&key);
        if [Aspect::Workers, Aspect::Retries, Aspect::Pool].into_iter().any(is_guessed) {
            self.guesses.push(format!("“{key}” of {subject} is as assumed"));
        }
    }

    /// Whether a block gets requests, and not only jobs and events, which can wait.
    fn is_awaited(&self, block: &'a Block) -> bool {
        let is_job =
            |caller| matches!(&self.model.block(caller).kind, Kind::Load(load) if load.is_job);
        self.edges(&block.callers).any(|edge| !is_job(edge.from))
    }

    /// Whether a file or an answer gives the block's workers, connections or partitions.
    fn knows_workers(&self, key: &str) -> bool {
        !self.block.assumed.has(Aspect::Workers) || self.states(self.block, key)
    }
}

/// At most two findings for each rule: what the files state, and what rests on guesses.
pub fn weaknesses(model: &Model) -> Vec<Weakness> {
    let mut all = Vec::new();
    // Whether a pool is too small depends on the load, so with real figures the runs judge that.
    let applies = |rule: &&Rule| {
        model.has_assumptions() || !["few-workers", "narrow-pool"].contains(&rule.id)
    };
    for rule in blocks::RULES.iter().chain(calls::RULES).filter(applies) {
        let flaws = (0..).zip(model.declared_blocks()).filter_map(|(id, block)| {
            let mut evidence = Evidence {
                model,
                id,
                block,
                sources: Vec::new(),
                calls: Vec::new(),
                guesses: Vec::new(),
            };
            let sentence = (rule.test)(&mut evidence)?;
            // Only an import guesses.
            evidence.guesses.retain(|_| model.has_assumptions());
            Some((sentence, evidence))
        });
        let (stated, guessed): (Vec<_>, Vec<_>) =
            flaws.partition(|(_, read)| read.guesses.is_empty());
        all.extend(
            [stated, guessed]
                .iter()
                .filter(|flaws| !flaws.is_empty())
                .map(|flaws| fold(rule, flaws)),
        );
    }
    all
}

/// Whether a run only shows what a weakness already states as a fact.
pub fn explains(weakness: &Weakness, symptom: &CellSymptom) -> bool {
    weakness.basis.is_certain()
        && symptom.block.is_some_and(|block| weakness.blocks.contains(&block))
        && matches!(
            (symptom.cause, weakness.rule),
            (Cause::OneZone, "one-zone")
                | (Cause::Deploy, "deploy-stops-all" | "no-readiness" | "no-drain")
        )
}

/// Whether a weakness states the reason for a loss of data, which then needs no finding of its own.
pub fn predicts(weakness: &Weakness, loss: &Weakness) -> bool {
    weakness.rule == "volatile-data" && loss.blocks.iter().all(|it| weakness.blocks.contains(it))
}

/// Whether a run shows what a weakness would only predict.
pub fn is_shown(weakness: &Weakness, symptom: &CellSymptom) -> bool {
    let is_at_its_block = symptom.block.is_some_and(|block| weakness.blocks.contains(&block));
    explains(weakness, symptom)
        || is_at_its_block
            && matches!((symptom.cause, weakness.rule), (Cause::Data(..), "volatile-data"))
}

fn fold(rule: &Rule, flaws: &[(String, Evidence)]) -> Weakness {
    let evidence = || flaws.iter().map(|(_, evidence)| evidence);
    let names = Vec::from_iter(evidence().map(|read| &read.block.name));
    let guesses = distinct(evidence().flat_map(|read| &read.guesses).cloned());

    let mut sentences = distinct(flaws.iter().map(|(sentence, _)| sentence.clone()));
    if !guesses.is_empty() {
        let noun = prose::agree(guesses.len(), "a guess", "guesses");
        sentences.push(format!("Depends on {noun}: that {}.", guesses.join("; that ")));
    }
    sentences.push(rule.advice.into());
    Weakness {
        rule: rule.id,
        ids: identity::essential(Vec::from_iter(evidence().flat_map(|read| read.ids(rule))).iter()),
        harm: rule.harm,
        basis: match guesses.is_empty() {
            true if flaws[0].1.model.has_assumptions() => Basis::Follows,
            true => Basis::Stated,
            false => Basis::Depends,
        },
        title: rule.title.replace("{}", &list_at_most(&names, MAX_NAMED)),
        sentences,
        sources: distinct(evidence().flat_map(|read| &read.sources).cloned()),
        blocks: evidence().map(|read| read.id.into()).collect(),
    }
}
