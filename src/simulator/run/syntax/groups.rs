//! Parses actions that name groups of nodes: `crash zone a`, `cut api -> db`, `deploy api`.
//!
//! Actions have only nodes, so groups are expanded here, and `fold` finds them again for printing.

use super::spelling::misspelled_node;
use super::{
    Declarations, INPUT_CHARS, NO_SETTING, SyntaxError, Token, Tokens, VERBS, node, nodes,
    parse_change, parse_with, plain, quoted, unknown, write_link,
};
use kernel::action::{Action, Link};
use kernel::ids::{Names, NodeId};
use kernel::order::by_key;
use pattern::language::Group;

/// The maximum number of links in one action, because two short names can stand for very many.
const LINKS: usize = 20_000;

/// What can be between the ends of a link, and whether it includes both directions. An arrow comes before
/// those that are part of it.
const ARROWS: [(&str, bool); 6] =
    [("<->", true), ("↔", true), ("->", false), ("→", false), (">", false), ("-", true)];

/// The nodes of a scenario, with the groups and the commands of its pattern's language.
pub struct Groups<'a> {
    pub(super) names: &'a Names,
    pub(super) all: Vec<Group>,
    pub(super) commands: &'static [&'static str],
}

impl<'a> Groups<'a> {
    /// Leaves out groups that could be mistaken for something else: a word is a node if it can be one, then a
    /// role, and only then a kind of group.
    pub fn new(names: &'a Names, mut all: Vec<Group>, commands: &'static [&'static str]) -> Self {
        let roles = all.iter().filter(|group| group.kind.is_empty());
        let roles: Vec<String> = roles.map(|group| group.name.clone()).collect();
        all.retain(|group| {
            let first_word = if group.kind.is_empty() { &group.name } else { group.kind };
            let exists = group.nodes.last().is_some_and(|id| id.index() < names.0.len());
            exists && names.find(first_word).is_none() && !roles.iter().any(|it| it == group.kind)
        });
        Groups { names, all, commands }
    }

    /// Nodes without groups.
    pub(super) fn none(names: &'a Names) -> Self {
        Groups { names, all: Vec::new(), commands: &[] }
    }

    /// The first words of all actions, with these commands.
    pub fn verbs(commands: &'static [&'static str]) -> impl Iterator<Item = &'static str> {
        VERBS.into_iter().chain(["isolate"]).chain(commands.iter().copied())
    }

    /// Parses an action up to the end of the line. Inputs and settings of links give one for each node or link.
    pub fn parse(
        &self,
        words: &mut Tokens,
        lexicon: &Declarations,
    ) -> Result<Vec<Action>, SyntaxError> {
        let start = words.clone();
        let verb = words.word("an action, like crash or partition")?;
        let action = match verb.text {
            "isolate" => self.isolate(words, verb)?,
            "cut" if self.skip_off(words) => self.isolate(words, verb)?,
            "cut" => Action::Cut(self.links(words)?),
            "heal" if !words.is_empty() => Action::Heal(self.links(words)?),
            "link" => {
                let (_, links) = self.pairs(words)?;
                if words.is_empty() {
                    return Err(words.mistake(NO_SETTING));
                }
                let change = parse_change(words)?;
                return Ok(links.into_iter().map(|link| Action::Shape(link, change)).collect());
            }
            "input" => return self.inputs(words, lexicon, None),
            known if VERBS.contains(&known) => {
                *words = start;
                parse_with(words, lexicon, self)?
            }
            known if self.commands.contains(&known) => {
                return self.inputs(words, lexicon, Some(verb));
            }
            _ => return Err(unknown(verb, "action", Groups::verbs(self.commands))),
        };
        Ok(vec![action])
    }

    /// The nodes of the node or group that begins with `word`, at least one. The name after a kind such as
    /// `zone` is taken from `words`.
    pub fn resolve(&self, word: Token, words: &mut Tokens) -> Result<Vec<NodeId>, SyntaxError> {
        if !self.is_kind(word.text) {
            return self.named("", word);
        }
        self.named(word.text, words.word(&format!("the name of a {}", word.text))?)
    }

    /// Whether a word names a node or the nodes of a role.
    pub(super) fn knows(&self, name: &str) -> bool {
        self.find("", name).is_some() || self.names.find(name).is_some()
    }

    fn is_kind(&self, word: &str) -> bool {
        self.all.iter().any(|group| group.kind == word)
    }

    pub(super) fn find(&self, kind: &str, name: &str) -> Option<&Group> {
        self.all.iter().find(|group| group.kind == kind && group.name == name)
    }

    /// The nodes of a group of this kind. Without a kind, it may be a single node.
    fn named(&self, kind: &str, name: Token) -> Result<Vec<NodeId>, SyntaxError> {
        if let Some(group) = self.find(kind, name.text) {
            return Ok(group.nodes.clone());
        }
        let known = self.all.iter().filter(|it| it.kind == kind).map(|it| it.name.as_str());
        if !kind.is_empty() {
            return Err(unknown(name, kind, known));
        }
        if !self.all.is_empty() && self.names.find(name.text).is_none() {
            let known = known.chain(self.names.0.iter().map(|name| &**name));
            misspelled_node(name, known).map_or(Ok(()), Err)?;
        }
        Ok(vec![node(name, self.names)?])
    }

    /// Skips the second word of `cut off`, unless a link begins with a node of that name.
    fn skip_off(&self, words: &mut Tokens) -> bool {
        let mut ahead = words.clone();
        let is_off = ahead.word("").is_ok_and(|word| word.text == "off");
        let skips = is_off && arrow(&mut ahead.clone()).is_none();
        if skips {
            *words = ahead;
        }
        skips
    }

    fn isolate(&self, words: &mut Tokens, verb: Token) -> Result<Action, SyntaxError> {
        let isolated = nodes(words, self)?;
        words.end()?;
        let others = self.others(&isolated);
        if others.is_empty() {
            return Err(
                verb.mistake("This lists every node, so there is nothing to isolate them from")
            );
        }
        Ok(Action::Partition(vec![others, isolated]))
    }

    /// All nodes but these.
    pub(super) fn others(&self, nodes: &[NodeId]) -> Vec<NodeId> {
        self.names.ids().filter(|id| !nodes.contains(id)).collect()
    }

    /// Parses the receivers and the text of an input, which begins with the command if there is one.
    fn inputs(
        &self,
        words: &mut Tokens,
        lexicon: &Declarations,
        command: Option<Token>,
    ) -> Result<Vec<Action>, SyntaxError> {
        let nodes = self.resolve(words.word("a node, like n0")?, words)?;
        let (at, text) = match command {
            Some(command) if words.is_empty() => (command.at, command.text.to_string()),
            Some(command) => {
                let (at, rest) = words.text("more", INPUT_CHARS)?;
                let text = plain(&format!("{} {rest}", command.text), INPUT_CHARS);
                (at, text.map_err(|message| SyntaxError { at, message })?)
            }
            None => words.text("an input for the node", INPUT_CHARS)?,
        };
        let input = |node| {
            (lexicon.check_input)(node, &text).map_err(|message| SyntaxError { at, message })?;
            Ok(Action::Input(node, text.clone()))
        };
        nodes.into_iter().map(input).collect()
    }

    /// Parses at least one link, up to the end of the line.
    fn links(&self, words: &mut Tokens) -> Result<Vec<Link>, SyntaxError> {
        let mut listed: Vec<(Link, usize)> = Vec::new();
        while listed.is_empty() || !words.is_empty() {
            let (at, links) = self.pairs(words)?;
            listed.extend(links.into_iter().map(|link| (link, at)));
            if listed.len() > LINKS {
                return Err(too_many_links(at));
            }
        }
        let links = listed.iter().map(|(link, _)| *link).collect();
        by_key(&mut listed, |(Link { from, to, both }, _)| {
            u64::from(from.0) << 17 | u64::from(to.0) << 1 | u64::from(*both)
        });
        if let Some(&[_, (link, at)]) = listed.windows(2).find(|pair| pair[0].0 == pair[1].0) {
            let message = format!("{} is listed twice", quoted(&write_link(link, self.names)));
            return Err(SyntaxError { at, message });
        }
        Ok(links)
    }

    /// Parses the links between two nodes or groups, and returns them after their position.
    fn pairs(&self, words: &mut Tokens) -> Result<(usize, Vec<Link>), SyntaxError> {
        let word = words.word("a link like n0-n1 or n0>n1")?;
        let not_a_link =
            || word.mistake(format!("{} is not a link: write n0-n1 or n0>n1", word.quoted()));
        let (from, to, both) = if self.is_kind(word.text) || arrow(&mut words.clone()).is_some() {
            let from = self.resolve(word, words)?;
            let both = arrow(words).ok_or_else(|| words.mistake("Expected -> or <-> here"))?;
            (from, self.resolve(words.word("the other end of the link")?, words)?, both)
        } else {
            let (from, to, both) = self.split(word).ok_or_else(not_a_link)?;
            (self.named("", from)?, self.named("", to)?, both)
        };
        let links: Vec<Link> = between(&from, &to, both).take(LINKS + 1).collect();
        match links.len() {
            0 => Err(word.mistake("A link joins two different nodes")),
            1..=LINKS => Ok((word.at, links)),
            _ => Err(too_many_links(word.at)),
        }
    }

    /// The ends of a link in one word, and whether it includes both directions. Names can have hyphens too, so
    /// the word is split where both ends are known, or else where most of it is.
    pub(super) fn split<'w>(&self, word: Token<'w>) -> Option<(Token<'w>, Token<'w>, bool)> {
        let (mark, both) = ARROWS.into_iter().find(|(mark, _)| word.text.contains(mark))?;
        let ends = word.text.match_indices(mark).map(|(at, _)| {
            let (text, after) = (word.text, at + mark.len());
            (
                Token { text: &text[..at], ..word },
                Token { text: &text[after..], at: word.at + after },
                both,
            )
        });
        let unknown = |end: &Token| if self.knows(end.text) { 0 } else { 1 + end.text.len() };
        ends.min_by_key(|(from, to, _)| unknown(from) + unknown(to))
    }
}

/// Takes the next word if it is an arrow, and says whether that includes both directions.
fn arrow(words: &mut Tokens) -> Option<bool> {
    let mut ahead = words.clone();
    let word = ahead.word("").ok()?;
    let (_, both) = ARROWS.into_iter().find(|(mark, _)| *mark == word.text)?;
    *words = ahead;
    Some(both)
}

/// The links from each of some nodes to each of others, which may overlap. Both lists are in ascending order.
pub(super) fn between(from: &[NodeId], to: &[NodeId], both: bool) -> impl Iterator<Item = Link> {
    let has = |nodes: &[NodeId], id| nodes.binary_search(&id).is_ok();
    let is_repeated =
        move |it: &Link| both && it.to < it.from && has(from, it.to) && has(to, it.from);
    let all = from.iter().flat_map(move |&from| to.iter().map(move |&to| Link { from, to, both }));
    all.filter(move |link| link.from != link.to && !is_repeated(link))
}

fn too_many_links(at: usize) -> SyntaxError {
    let message =
        format!("An action has at most {LINKS} links; a partition separates any number of nodes");
    SyntaxError { at, message }
}
