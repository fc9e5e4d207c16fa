//! The place of a trouble in a design, and the lists of edits that cures make there.

use kernel::prose::list;
use language::edit::{Edit, OperationPath, Problem, Rewrite, Trouble};
use language::keys;

use super::correctness::stranded_external;
use super::sequence::{self, Event};
use super::survey::{Handler, Link, Part, Survey};
use crate::editor::graph;
use crate::text::tree::Kind;

/// A cure and then its safeguards. An edit is `None` if it would change nothing; if the first is, the cure does not apply.
pub type Edits = Vec<Option<Edit>>;
/// Alternatives, the mildest first.
pub type Sizes = Vec<Edits>;

/// Edits that apply if any of them changes something.
pub fn any(edits: impl IntoIterator<Item = Option<Edit>>) -> Edits {
    let changes: Edits = edits.into_iter().filter(Option::is_some).collect();
    if changes.is_empty() { vec![None] } else { changes }
}

/// The same with safeguards, which do not count.
pub fn guarded(
    edits: impl IntoIterator<Item = Option<Edit>>,
    safeguards: impl IntoIterator<Item = Option<Edit>>,
) -> Edits {
    any(edits).into_iter().chain(safeguards).collect()
}

pub fn when(applies: bool, sizes: impl IntoIterator<Item = Edits>) -> Sizes {
    if applies { sizes.into_iter().collect() } else { Vec::new() }
}

pub struct Site<'a> {
    pub survey: &'a Survey<'a>,
    pub trouble: &'a Trouble,
    pub to: Part<'a>,
}

impl<'a> Site<'a> {
    /// Where a trouble is cured: at its block, but for a stale cache at the stores behind that.
    pub fn all(survey: &'a Survey<'a>, trouble: &'a Trouble) -> impl Iterator<Item = Site<'a>> {
        survey.parts.iter().map(move |&to| Site { survey, trouble, to }).filter(move |site| {
            let is_named = |part: Part| part.name() == trouble.block;
            let is_source = trouble.problem == Problem::Stale && site.to.is(Kind::Store);
            is_named(site.to) || is_source && site.caches().any(is_named)
        })
    }

    pub fn has(&self, problem: Problem) -> bool {
        self.trouble.problem == problem
    }

    /// The caches in front of the block, or of a service that calls it.
    pub fn caches(&self) -> impl Iterator<Item = Part<'a>> {
        self.path().flat_map(|link| self.survey.caches(link.to.name()))
    }

    /// The edges to the block that the trouble is about.
    pub fn links(&self) -> impl Iterator<Item = &'a Link<'a>> {
        let callers = self.survey.callers(self.to.name()).into_iter();
        callers
            .filter(|link| self.trouble.caller.as_ref().is_none_or(|name| name == link.from.name()))
    }

    /// The site's links that carry calls, and not deliveries.
    pub fn calls(&self) -> impl Iterator<Item = &'a Link<'a>> {
        self.links().filter(|link| !link.is_delivery())
    }

    /// Those that carry events.
    pub fn deliveries(&self) -> impl Iterator<Item = &'a Link<'a>> {
        self.links().filter(|link| link.is_delivery())
    }

    /// The keys that make the consumers of these events idempotent.
    pub fn consumer_keys(&self) -> Edits {
        self.deliveries().flat_map(|link| self.survey.keys(link)).collect()
    }

    /// The edges of all calls that lead to the block, the nearest first.
    pub fn path(&self) -> impl Iterator<Item = &'a Link<'a>> {
        self.survey.upstream(self.to.name()).into_iter().filter(|link| !link.is_delivery())
    }

    /// Whether the calls end up where there is room for more, so that they may be retried, hedged or sent elsewhere.
    pub fn has_room(&self) -> bool {
        !self.calls().any(|link| self.survey.meets_exhaustion(link))
    }

    /// The sequences of the operations that ask the block.
    pub fn sequences(&self) -> impl Iterator<Item = Vec<Event<'a>>> {
        self.users().map(|handler| sequence::of(self.survey, handler))
    }

    /// The operations of the block that the trouble is about.
    pub fn handlers(&self) -> impl Iterator<Item = Handler<'a>> {
        let block = self.to.block;
        self.to.handlers().filter(move |handler| {
            self.trouble.operation.as_ref().is_none_or(|name| {
                OperationPath::named(block.kind, &block.name.text, name)
                    == OperationPath::of(block, handler.operation)
            })
        })
    }

    /// The operations that ask the block along those edges.
    pub fn users(&self) -> impl Iterator<Item = Handler<'a>> {
        self.calls()
            .flat_map(|link| link.from.handlers())
            .filter(|handler| handler.uses(self.to.name()))
    }

    /// A rewrite of all these operations.
    pub fn rewrite(&self, rewrite: &Rewrite) -> Edits {
        any(self.users().map(|handler| handler.rewrite(rewrite)))
    }

    /// The block's name, for a rewrite.
    pub fn name(&self) -> String {
        self.to.name().into()
    }

    /// The loads whose requests reach the block.
    pub fn loads(&self) -> impl Iterator<Item = Part<'a>> {
        self.path().map(|link| link.from).filter(|part| part.block.kind.is_load())
    }

    /// The load that crowds out others: the diagnosed one, or else one that surges while the promised ones do not.
    pub fn noisy(&self) -> Option<Part<'a>> {
        let promised = self.survey.promised();
        let is_promised = |load: &Part| promised.iter().any(|part| part.name() == load.name());
        let surges = |load: &Part| load.is_faulty || load.has(keys::BURST) || load.has(keys::RAMP);
        match &self.trouble.neighbour {
            Some(name) => self.survey.part(name),
            None if self.to.block.kind.is_load() => Some(self.to),
            None if self.loads().any(|load| surges(&load) && is_promised(&load)) => None,
            None if !self.loads().any(|load| load.is(Kind::Load) && !surges(&load)) => None,
            None => self.loads().find(surges),
        }
    }

    /// Whether an operation works for that load, and for no other.
    pub fn is_noisy(&self, handler: Handler) -> bool {
        let Some(noisy) = self.noisy() else { return false };
        let own = handler.names();
        let waiting = graph::waiting_for(self.survey.tree, own).into_iter().chain([own]);
        let blocks = waiting.filter_map(|(block, _)| self.survey.part(block));
        blocks.filter(|part| part.block.kind.is_load()).map(Part::name).eq([noisy.name()])
    }

    /// A sentence of the table with the names of this place.
    pub fn spell_out(&self, sentence: &str) -> String {
        let callers: Vec<&str> = self.links().map(|link| link.from.name()).collect();
        let noisy = self.noisy().map_or("", Part::name);
        let check = if self.has(Problem::Liveness) { "liveness probe" } else { "health check" };
        let timeout = match self.deliveries().next() {
            _ if !self.has(Problem::Overdue) => "timeout",
            Some(link) if link.from.has(keys::PARTITIONS) => "poll timeout",
            Some(link) if !link.from.has(keys::PUSH) => "visibility timeout",
            _ => "timeout",
        };
        let mut sentence = sentence.to_string();
        if sentence.contains("{external}") {
            sentence =
                sentence.replace("{external}", stranded_external(self).map_or("", Part::name));
        }
        sentence
            .replace("{timeout}", timeout)
            .replace("{check}", check)
            .replace("{to}", self.to.name())
            .replace("{from}", &list(&callers))
            .replace("{noisy}", noisy)
    }
}
