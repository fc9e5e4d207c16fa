//! A diagram as it is drawn: nodes, groups of nodes, and links, which may begin and end at groups.

use std::collections::{BTreeMap, BTreeSet};

use kernel::order::by_key;
use language::assumptions::Aspect;

use super::{clues, doubts, labels, list, places};
use crate::container::data_product_in;
use crate::gather::Gather;
use crate::graph::{Arrow, Component, Graph, MAX_ARROWS, MAX_COMPONENTS, Meaning};
use crate::kind::{Basis, Guess, Kind};
use crate::names::{has_word_prefix, one_line, split};
use crate::roles::{PERIOD, says_failover};
use crate::words::{self, has_word};

/// The deepest nesting of groups that counts.
const MAX_DEPTH: usize = 16;

#[derive(Default)]
pub struct Sketch {
    pub title: String,
    pub nodes: Vec<Node>,
    links: Vec<Link>,
    ids: BTreeMap<String, usize>,
    /// The lines that were not understood.
    unread: Vec<String>,
    is_too_large: bool,
}

/// A node or a group.
#[derive(Default)]
pub struct Node {
    pub id: String,
    pub label: String,
    /// What C4 says that it does.
    pub description: String,
    /// What its shape or its type says.
    pub form: Option<Guess>,
    /// Texts that may tell its kind, each after what it is: `("icon", "aws-sqs")`.
    pub clues: Vec<(&'static str, String)>,
    pub is_group: bool,
    pub parent: Option<usize>,
}

/// A link between nodes or groups.
#[derive(Clone, Default)]
pub struct Link {
    pub from: usize,
    pub to: usize,
    pub label: String,
    pub is_dotted: bool,
    /// Whether it has a head at both ends, or at neither.
    pub is_undirected: bool,
}

impl Node {
    /// The first line of its label.
    pub fn title(&self) -> &str {
        self.label.lines().next().unwrap_or(&self.id)
    }
}

impl Sketch {
    pub fn find(&self, id: &str) -> Option<usize> {
        self.ids.get(id).copied()
    }

    /// The node with this id, which is created on first use.
    pub fn node(&mut self, id: &str) -> usize {
        self.find(id).unwrap_or_else(|| {
            if self.nodes.len() < MAX_COMPONENTS {
                self.ids.insert(id.into(), self.nodes.len());
                self.nodes.push(Node { id: id.into(), label: id.into(), ..Node::default() });
            } else {
                self.is_too_large = true;
            }
            self.nodes.len() - 1
        })
    }

    /// The group with this id, which gets a label unless that is empty.
    pub fn group(&mut self, id: &str, label: String) -> usize {
        let group = self.node(id);
        self.nodes[group].is_group = true;
        if !label.is_empty() {
            self.nodes[group].label = label;
        }
        group
    }

    /// Puts a node into a group, unless it is in one, or contains that group.
    pub fn put(&mut self, node: usize, group: usize) {
        if node != group
            && self.nodes[node].parent.is_none()
            && self.around(group).all(|it| it != node)
        {
            self.nodes[node].parent = Some(group);
        }
    }

    /// The groups around a node, from the inside.
    pub fn around(&self, node: usize) -> impl Iterator<Item = usize> {
        std::iter::successors(self.nodes[node].parent, |it| self.nodes[*it].parent).take(MAX_DEPTH)
    }

    /// Adds a link; false if there are too many.
    pub fn link(&mut self, link: Link) -> bool {
        self.is_too_large |= self.links.len() >= MAX_ARROWS;
        self.links.extend((!self.is_too_large).then_some(link));
        !self.is_too_large
    }

    pub fn links(&self) -> &[Link] {
        &self.links
    }

    /// Notes a line that was not understood.
    pub fn skip(&mut self, number: usize, line: &str) {
        let start: String = crate::urls::redacted(line).chars().take(100).collect();
        self.unread.push(format!("line {number} “{}”", one_line(&start, 60)));
    }

    /// The graph, whose components have the ids of the nodes. A group is one only if it is empty and has links.
    pub fn finish(self) -> Graph {
        let mut graph = Graph {
            title: self.title.clone(),
            is_too_large: self.is_too_large,
            ..Graph::default()
        };
        let parents: BTreeSet<usize> = self.nodes.iter().filter_map(|it| it.parent).gather();
        let linked: BTreeSet<usize> = self.links.iter().flat_map(|it| [it.from, it.to]).gather();
        // The components that each node stands for.
        let mut members = vec![Vec::new(); self.nodes.len()];
        let mut titles: BTreeMap<&str, usize> = BTreeMap::new();
        for node in self.nodes.iter().filter(|it| !it.is_group) {
            *titles.entry(node.title()).or_default() += 1;
        }
        for (at, node) in self.nodes.iter().enumerate() {
            if parents.contains(&at) || node.is_group && !linked.contains(&at) {
                continue;
            }
            self.around(at).chain([at]).for_each(|it| members[it].push(graph.components.len()));
            let groups: Vec<&str> = self.around(at).map(|it| self.nodes[it].title()).collect();
            let mut component = Component::new(&node.id);
            component.label = labels::name(node, titles.get(node.title()) > Some(&1));
            component.guess = clues::guess(node, &groups, linked.contains(&at));
            // Beside `s2`, the id `s3` is no bucket.
            let is_counted = node.id.eq_ignore_ascii_case("s3")
                && self.find(&node.id.replace('3', "2")).is_some();
            if is_counted && component.guess.basis == Basis::Id {
                component.guess = Default::default();
            }
            if let Some(guess) = self.revised(at, &component.guess) {
                component.guess = guess;
            }
            if component.guess.kind.is_passive() {
                let mut texts =
                    [&node.label].into_iter().chain(node.clues.iter().map(|(_, text)| text));
                component.guess.product = texts.find_map(|text| data_product_in(text));
            }
            if let Some((count, text)) = labels::replicas(node)
                && !matches!(component.guess.kind, Kind::Load | Kind::External)
            {
                if component.guess.kind == Kind::Cache && has_word(text, "replica") {
                    component.keep_replicas();
                }
                component.replicas = Some(count);
                component.stated.set(Aspect::Replicas, true);
                component.note(format!("{count} nodes, from “{}”", one_line(text, 40)));
            }
            if component.guess.kind == Kind::Broker && node.label.contains('→') {
                graph.remark(format!(
                    "The routes that the label of {} lists are not read; only arrows are",
                    component.title()
                ));
            }
            if component.guess.kind == Kind::Service {
                self.schedule(at, &mut component);
            }
            let scales = |text: &&str| has_word(text, "hpa autoscaling autoscaled asg");
            if component.guess.kind.is_service()
                && (scales(&&*node.label) || groups.iter().any(scales))
            {
                component.note("guess: no autoscaling, though the diagram names it");
            }
            let group = groups.first().map(|it| format!("in {it}"));
            component.notes.extend(group.filter(|_| component.guess.basis != Basis::Group));
            component.settings = places::settings(&groups, &mut graph.regions);
            graph.components.push(component);
        }
        places::mark_outside(&mut graph);
        self.connect(&mut graph, &members);
        doubts::link_replicas(&mut graph);
        doubts::note(&mut graph);
        if !self.unread.is_empty() {
            graph.remark(format!("Not understood: {}", list(self.unread)));
        }
        graph
    }

    /// Gives a period to a service that nothing calls, if its texts or those of its links say that it has one.
    fn schedule(&self, at: usize, component: &mut Component) {
        let node = &self.nodes[at];
        if self.links.iter().any(|it| it.to == at) {
            return;
        }
        let links = self.links.iter().filter(|it| it.from == at).map(|it| &it.label);
        let mut texts = [&node.label, &node.description].into_iter().chain(links);
        component.period = texts.find_map(|it| labels::period(it));
        component.stated.set(Aspect::Rate, component.period.is_some());
        if component.period.is_none() && has_word(node.title(), "scheduler scheduled cron cronjob")
        {
            component.period = Some(PERIOD);
            component.note("guess: it runs on a schedule, whose period is a placeholder");
        }
    }

    /// The kind that a node's links and its group suggest, where its own texts say little.
    fn revised(&self, at: usize, guess: &Guess) -> Option<Guess> {
        let title = self.nodes[at].title();
        let mut own = self.links.iter().filter(|it| it.from == at || it.to == at).peekable();
        if own.peek().is_some()
            && own.all(|it| it.to == at && it.label == "imports")
            && guess.kind == Kind::Service
        {
            return Some(Guess::new(Kind::Omitted, "it is a library"));
        } else if guess.kind == Kind::Cache && !guess.is_stated {
            let mut links = self.links.iter().filter(|it| it.from == at || it.to == at);
            let link = links.find(|it| has_word(&it.label, "consume dequeue"))?;
            let why = format!("an arrow says “{}”", one_line(&link.label, 40));
            return Some(Guess::new(Kind::Broker, why));
        } else if *guess != Guess::default() {
            return None;
        }
        let is_leaf = self.links.iter().all(|it| it.from != at);
        if is_leaf && title.ends_with("APIs") {
            return Some(Guess::new(
                Kind::External,
                "it stands for several APIs, and calls nothing",
            ));
        } else if is_leaf && title.ends_with("API") && words::starts_with_vendor(title) {
            return Some(Guess::new(Kind::External, "it is a vendor's API, and calls nothing"));
        }
        let parent = self.nodes[at].parent?;
        let group = self.nodes[parent].title();
        let is_router = !is_leaf
            && words::guess(group)?.kind == Kind::Router
            && self.nodes.iter().filter(|it| it.parent == Some(parent)).count() == 1;
        is_router.then(|| {
            Guess::new(Kind::Router, format!("it is alone in {group}")).based_on(Basis::Group)
        })
    }

    /// Adds the arrows of all links. Those within a group come first, since they tell where it begins and ends.
    fn connect(&self, graph: &mut Graph, members: &[Vec<usize>]) {
        let mut links: Vec<(u64, &Link)> = (0..).zip(&self.links).collect();
        by_key(&mut links, |(_, it)| members[it.from].len().max(members[it.to].len()) as u64);
        let solid: BTreeSet<_> =
            self.links.iter().filter(|it| !it.is_dotted).map(|it| (it.from, it.to)).gather();
        let mut arrows: Vec<(u64, Arrow)> = Vec::new();
        for (nth, link) in links {
            // If a group fails over to another, the entries of the second take the place of those of the first.
            let is_takeover = members[link.from].len() > 1 && says_failover(&link.label);
            let starts = ends(graph, &members[link.from], &arrows, !is_takeover);
            let targets = ends(graph, &members[link.to], &arrows, false);
            if arrows.len() + starts.len() * targets.len() > MAX_ARROWS {
                graph.is_too_large = true;
                return;
            }
            let group = [link.to, link.from].into_iter().find(|it| members[*it].len() > 1);
            let why =
                group.map(|it| format!("the arrow is drawn for all of {}", self.nodes[it].title()));
            for (from, to) in
                starts.iter().flat_map(|from| targets.iter().map(move |to| (*from, *to)))
            {
                if from == to && group.is_some()
                    || is_takeover && graph.kind(from) != graph.kind(to)
                {
                    continue;
                }
                let mut arrow = Arrow::new(from, to, Meaning::Unknown);
                (arrow.label, arrow.why) = (link.label.clone(), why.clone().unwrap_or_default());
                interpret(graph, &mut arrow, link, &solid);
                let (sender, receiver) = (graph.kind(arrow.from), graph.kind(arrow.to));
                let uses_broker = (sender, receiver) == (Kind::Service, Kind::Broker);
                let events = if uses_broker { labels::events(&link.label) } else { Vec::new() };
                if !events.is_empty() {
                    let each = |(meaning, label)| (nth, Arrow { meaning, label, ..arrow.clone() });
                    arrows.extend(events.into_iter().map(each));
                    continue;
                }
                if !sender.is_passive() && receiver != Kind::Broker {
                    arrow.policy = labels::policy(&link.label);
                }
                if sender.is_service()
                    && receiver == Kind::Load
                    && solid.contains(&(link.to, link.from))
                {
                    let client = graph.title(to);
                    graph.components[from]
                        .note(format!("guess: its arrow to {client} is a response"));
                }
                if uses_broker
                    && has_word_prefix(&link.label, "pub produc")
                    && has_word_prefix(&link.label, "subscri consum")
                {
                    arrows.push((nth, Arrow { meaning: Meaning::Consumes, ..arrow.clone() }));
                    arrow.meaning = Meaning::Sends;
                }
                arrows.push((nth, arrow));
            }
        }
        by_key(&mut arrows, |it| it.0);
        for (_, arrow) in arrows {
            if arrow.from == arrow.to {
                let title = graph.title(arrow.from);
                graph.components[arrow.from]
                    .note(format!("the arrow from {title} to itself is left out"));
            }
            graph.connect(arrow);
        }
    }
}

/// The members of a group at which its arrows start, which call no other service in it; or those at which they end,
/// which nothing in it calls.
fn ends(graph: &Graph, members: &[usize], arrows: &[(u64, Arrow)], is_start: bool) -> Vec<usize> {
    if members.len() < 2 {
        return members.to_vec();
    }
    let is_active = |it: usize| !graph.kind(it).is_passive() && graph.kind(it) != Kind::Omitted;
    let inner = arrows
        .iter()
        .map(|it| &it.1)
        .filter(|it| [it.from, it.to].iter().all(|end| members.binary_search(end).is_ok()));
    let passed: BTreeSet<usize> = match is_start {
        true => inner.filter(|it| is_active(it.to)).map(|it| it.from).collect(),
        false => inner.map(|it| it.to).collect(),
    };
    let mut ends: Vec<usize> = members.iter().copied().filter(|it| !passed.contains(it)).collect();
    if is_start && ends.iter().any(|it| is_active(*it)) {
        ends.retain(|it| is_active(*it));
    }
    // In a cycle, the first stands for all.
    if ends.is_empty() { members[..1].to_vec() } else { ends }
}

/// Decides the direction of a link that has none, and whether anyone waits for it.
fn interpret(graph: &Graph, arrow: &mut Arrow, link: &Link, solid: &BTreeSet<(usize, usize)>) {
    let (from, to) = (graph.kind(arrow.from), graph.kind(arrow.to));
    arrow.stated.set(Aspect::Exists, arrow.why.is_empty());
    arrow.is_undirected = link.is_undirected;
    if link.is_undirected {
        if to == Kind::Load && from != Kind::Load
            || to.is_service() && (from.is_passive() || from == Kind::External)
        {
            (arrow.from, arrow.to) = (arrow.to, arrow.from);
        }
        if [from, to].iter().all(|it| it.is_service() || *it == Kind::External)
            && arrow.why.is_empty()
        {
            arrow.why = "the line does not say which end calls the other".into();
            arrow.stated.set(Aspect::Exists, false);
        }
    } else if from == Kind::Service && matches!(to, Kind::Service | Kind::External) {
        let is_async = has_word_prefix(&link.label, "async")
            || has_word(&link.label, "event webhook forget background enqueue broker")
            || words::guess(&link.label).is_some_and(|it| it.kind == Kind::Broker)
                && !has_word(&link.label, "stream topic queue bus")
            || is_telemetry(&link.label)
            || has_word(&link.label, "schedule") && has_word(&link.label, "job task");
        if link.is_dotted && !is_async && solid.contains(&(link.to, link.from)) {
            arrow.label.insert_str(0, "response ");
        } else if is_async || link.is_dotted && !solid.is_empty() && link.label.is_empty() {
            arrow
                .stated
                .set(Aspect::Call, has_word(&link.label, "async asynchronous asynchronously"));
            let clue =
                if is_async { format!("says “{}”", link.label) } else { "is dotted".into() };
            (arrow.meaning, arrow.why) =
                (Meaning::Sends, format!("nobody waits, since the arrow {clue}"));
        }
    }
}

/// Whether a label names nothing but metrics, logs and traces.
fn is_telemetry(label: &str) -> bool {
    const SIGNALS: &str = "metric log trace telemetry otlp";
    let line = label.lines().next().unwrap_or_default();
    has_word(line, SIGNALS)
        && split(line)
            .iter()
            .all(|it| has_word(it, SIGNALS) || has_word(it, "and export expose send"))
}
