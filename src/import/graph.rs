//! A system as components and arrows, and its conversion into a design.
//!
//! Arrows mean different things in different diagrams. Here, each becomes a call: of the component at its end, or, if
//! it comes from a database, of the database by the component that it leads to.

use design::limits;
use design::quantity::{Delay, Rate};
use kernel::action::Ppm;
use kernel::dist::Latency;
use kernel::time::Duration;

use crate::draft::{Draft, unconditional};
use crate::model::{Act, BlockKind, READ, Target, WRITE};
use crate::names::{Names, Role, has_word_prefix, name, role, split};

/// The work of a service: `work 2..5ms`.
const DEFAULT_WORK: Delay =
    Delay::Latency(Latency::Uniform(Duration::millis(2), Duration::millis(5)));
/// The latency of an external dependency: `latency=80ms~`.
const EXTERNAL_LATENCY: Delay = Delay::Latency(Latency::LongTail(Duration::millis(80)));
/// How often each load sends a request: ten times a second.
const DEFAULT_RATE: Rate = Rate(10_000);
/// Limits on the size of a diagram.
const MAX_COMPONENTS: usize = 500;
pub const MAX_ARROWS: usize = 2_000;

/// Components and arrows.
#[derive(Default)]
pub struct Graph {
    pub title: String,
    pub components: Vec<Component>,
    pub arrows: Vec<Arrow>,
    pub remarks: Vec<String>,
}

/// A component of a system.
#[derive(Default)]
pub struct Component {
    /// Its name in the text.
    pub id: String,
    /// Its label. What follows the first line explains it.
    pub label: String,
    /// Its role, if its shape or icon gives one.
    pub role: Option<Role>,
    /// The number of its nodes.
    pub replicas: u16,
    /// Whether it can be called from outside.
    pub exposed: bool,
    /// Whether it is left out.
    pub omitted: bool,
}

/// An arrow from a component to another.
#[derive(Clone, PartialEq, Eq)]
pub struct Arrow {
    pub from: usize,
    pub to: usize,
    pub label: String,
}

impl Graph {
    /// The index of the component with this id, which is created on first use.
    pub fn component(&mut self, id: &str) -> usize {
        if let Some(known) = self.components.iter().position(|component| component.id == id) {
            return known;
        }
        if self.components.len() >= MAX_COMPONENTS {
            self.remark(format!(
                "There are more than {MAX_COMPONENTS} parts, and the others are left out"
            ));
            return MAX_COMPONENTS - 1;
        }
        self.components.push(Component {
            id: id.into(),
            label: id.into(),
            replicas: 1,
            ..Component::default()
        });
        self.components.len() - 1
    }

    /// Adds an arrow, unless there is the same one.
    pub fn connect(&mut self, from: usize, to: usize, label: &str) {
        let arrow = Arrow { from, to, label: label.into() };
        if self.arrows.contains(&arrow) {
            return;
        }
        if self.arrows.len() >= MAX_ARROWS {
            return self.remark(format!(
                "There are more than {MAX_ARROWS} arrows, and the others are left out"
            ));
        }
        self.arrows.push(arrow);
    }

    /// Adds a remark, once.
    pub fn remark(&mut self, sentence: String) {
        if !self.remarks.contains(&sentence) {
            self.remarks.push(sentence);
        }
    }

    /// The name of a component in remarks.
    pub fn name(&self, component: usize) -> String {
        let label = self.components[component].label.lines().next().unwrap_or_default();
        label.chars().take(40).collect()
    }

    /// The role of a component, from its shape or else from its name.
    pub fn role(&self, component: usize) -> Role {
        let Component { id, label, role: shape, .. } = &self.components[component];
        let technology = || label.lines().skip(1).find(|line| line.starts_with('[')).and_then(role);
        let words = role(label.lines().next().unwrap_or_default());
        let words = words.or_else(technology).or_else(|| role(id));
        match (shape, words) {
            (Some(Role::Store), Some(Role::Cache | Role::Broker)) | (None, Some(_)) => {
                words.unwrap_or(Role::Service)
            }
            (Some(shape), _) => *shape,
            (None, None) => Role::Service,
        }
    }

    /// Whether a component is only called by others.
    pub fn is_passive(&self, component: usize) -> bool {
        !matches!(self.role(component), Role::Client | Role::Service | Role::Tool)
    }

    fn is(&self, component: usize, role: Role) -> bool {
        self.components[component].role == Some(role)
    }

    fn calls(&self, from: usize) -> impl Iterator<Item = &Arrow> {
        self.arrows.iter().filter(move |arrow| arrow.from == from)
    }

    fn is_called(&self, component: usize) -> bool {
        self.arrows.iter().any(|arrow| arrow.to == component)
    }

    /// Makes a design.
    pub fn into_draft(mut self) -> Result<Draft, String> {
        self.decide_roles();
        self.arrows_to_calls();
        self.find_consumers();
        self.omit_unconnected_and_excess();
        self.decide_caches();
        self.add_loads();
        if !self.components.iter().any(|component| !component.omitted) {
            return Err("There is no service in this text that could run".into());
        }
        Ok(self.build())
    }

    fn decide_roles(&mut self) {
        for component in 0..self.components.len() {
            self.components[component].role = Some(self.role(component));
            if self.is(component, Role::Tool) && !self.components[component].omitted {
                self.components[component].omitted = true;
                let name = self.name(component);
                self.remark(format!("{name} watches or manages the others, and is left out"));
            }
        }
        let omitted: Vec<bool> =
            self.components.iter().map(|component| component.omitted).collect();
        self.arrows.retain(|it| it.from != it.to && !omitted[it.from] && !omitted[it.to]);
        for component in 0..self.components.len() {
            let calls = self.calls(component).next().is_some();
            let called = self.is_called(component);
            // A browser between a person and a service does work for the person.
            let between = |it: &Arrow| it.to == component && self.is(it.from, Role::Client);
            let role = match self.components[component].role {
                Some(Role::Client) if calls && self.arrows.iter().any(between) => Role::Service,
                Some(Role::Client) if called && !calls => Role::External,
                Some(Role::External) if calls && !called => Role::Client,
                _ => continue,
            };
            self.components[component].role = Some(role);
        }
    }

    /// Reverses arrows that show data flow, so that they are calls, and drops those that cannot be
    /// calls.
    fn arrows_to_calls(&mut self) {
        let mut turned: Vec<Arrow> = Vec::new();
        for arrow in std::mem::take(&mut self.arrows) {
            let Arrow { from, to, ref label } = arrow;
            let role = |component: usize| self.components[component].role.unwrap_or(Role::Service);
            let reason = match (role(from), role(to)) {
                (Role::Store | Role::Cache, Role::Service) => {
                    let known = |it: &Arrow| (it.from, it.to) == (to, from);
                    if !turned.iter().any(known) {
                        turned.push(Arrow { from: to, to: from, label: label.clone() });
                    }
                    continue;
                }
                (_, Role::Client) => "what sends requests is not called",
                (Role::Store, Role::Broker)
                | (Role::Service | Role::Client, _)
                | (_, Role::Service)
                    if role(from) != Role::External =>
                {
                    turned.push(arrow);
                    continue;
                }
                (Role::Broker, _) => "only services receive events",
                (Role::External, _) => "systems of others only answer",
                _ => "databases and caches only answer",
            };
            let (from, to) = (self.name(from), self.name(to));
            self.remark(format!("The arrow from {from} to {to} is left out, because {reason}"));
        }
        self.arrows = turned;
    }

    /// Decides which services with an arrow to a broker are consumers, and reverses their arrows.
    fn find_consumers(&mut self) {
        for broker in 0..self.components.len() {
            if !self.is(broker, Role::Broker) {
                continue;
            }
            let silent = self.calls(broker).next().is_none();
            let known =
                |component: usize| self.is_called(component) || self.components[component].exposed;
            let senders = || self.arrows.iter().filter(|it| it.to == broker).map(|it| it.from);
            let clear = silent && senders().any(known);
            let receives = |it: &Arrow| {
                let component = &self.components[it.from];
                it.to == broker
                    && component.role == Some(Role::Service)
                    && (has_word_prefix(&it.label, "consum subscri listen receiv poll pull")
                        || clear && !known(it.from)
                        || silent
                            && has_word_prefix(
                                &component.label,
                                "consumer worker listener processor",
                            ))
            };
            let found: Vec<usize> =
                (0..self.arrows.len()).filter(|at| receives(&self.arrows[*at])).collect();
            // If all of them look like consumers, the guess is useless.
            let sure = found.len() < senders().count() || !silent;
            for at in found.into_iter().filter(|_| sure) {
                let Arrow { from, to, .. } = self.arrows[at];
                let (name, source) = (self.name(from), self.name(to));
                self.remark(format!("{name} receives what others send to {source}"));
                (self.arrows[at].from, self.arrows[at].to) = (to, from);
                self.arrows[at].label.clear();
            }
        }
    }

    /// Omits unconnected components, and those beyond the limit of blocks.
    fn omit_unconnected_and_excess(&mut self) {
        let mut left = Vec::new();
        let mut count = 0;
        for component in 0..self.components.len() {
            let alone = self.calls(component).next().is_none() && !self.is_called(component);
            let idle =
                if self.arrows.is_empty() { !self.is(component, Role::Service) } else { alone };
            if self.components[component].omitted {
                continue;
            }
            // One load is needed besides.
            if idle || count + 1 >= limits::BLOCKS {
                self.components[component].omitted = true;
                left.push((idle, self.name(component)));
            } else {
                count += 1;
            }
        }
        for (alone, reason) in [
            (true, "it is connected with nothing".into()),
            (false, format!("a design has at most {} blocks", limits::BLOCKS)),
        ] {
            for (_, name) in left.iter().filter(|(it, _)| *it == alone) {
                self.remark(format!("{name} is left out, because {reason}"));
            }
        }
        let omitted: Vec<bool> =
            self.components.iter().map(|component| component.omitted).collect();
        self.arrows.retain(|it| !omitted[it.from] && !omitted[it.to]);
    }

    /// A cache needs something behind it. If one of its callers calls nothing else, it is treated
    /// as a store.
    fn decide_caches(&mut self) {
        for component in 0..self.components.len() {
            if !self.is(component, Role::Cache) {
                continue;
            }
            let fits = |user: usize| {
                let (caches, others): (Vec<&Arrow>, Vec<&Arrow>) =
                    self.calls(user).partition(|it| self.is(it.to, Role::Cache));
                let others = others.iter().filter(|it| !self.is(it.to, Role::Broker));
                others.count() >= caches.len()
            };
            if !self.arrows.iter().filter(|it| it.to == component).all(|it| fits(it.from)) {
                self.components[component].role = Some(Role::Store);
            }
        }
    }

    /// Adds a load for each service or broker that has no caller.
    fn add_loads(&mut self) {
        let alive =
            |graph: &Graph| graph.components.iter().filter(|component| !component.omitted).count();
        for component in 0..self.components.len() {
            let active = self.is(component, Role::Service) || self.is(component, Role::Broker);
            if self.components[component].omitted || !active || self.is_called(component) {
                continue;
            }
            let loads =
                self.components.iter().rposition(|it| !it.omitted && it.role == Some(Role::Client));
            let from = match loads {
                Some(last) if alive(self) >= limits::BLOCKS => last,
                _ => {
                    let label = if loads.is_none() {
                        "users".into()
                    } else {
                        format!("{} users", self.name(component))
                    };
                    let id = format!("users of {}", self.components[component].id);
                    let role = Some(Role::Client);
                    self.components.push(Component {
                        id,
                        label,
                        role,
                        replicas: 1,
                        ..Component::default()
                    });
                    self.components.len() - 1
                }
            };
            self.arrows.push(Arrow { from, to: component, label: String::new() });
            let name = self.name(component);
            self.remark(format!("Nobody calls {name}, so it gets requests from a load"));
        }
    }

    fn build(mut self) -> Draft {
        let mut draft = Draft::new(std::mem::take(&mut self.title));
        let cached = (0..self.components.len())
            .any(|it| !self.components[it].omitted && self.is(it, Role::Cache));
        let mut names = Names::default();
        let mut blocks = vec![0; self.components.len()];
        for clients in [true, false] {
            for (component, block) in blocks.iter_mut().enumerate() {
                if self.components[component].omitted || self.is(component, Role::Client) != clients
                {
                    continue;
                }
                let kind = match self.components[component].role {
                    Some(Role::Client) => BlockKind::Load(DEFAULT_RATE),
                    Some(Role::External) => BlockKind::External(EXTERNAL_LATENCY, Ppm(0)),
                    Some(Role::Store) => BlockKind::Store(READ, WRITE),
                    Some(Role::Cache) => BlockKind::Cache,
                    Some(Role::Broker) => BlockKind::Broker(READ),
                    _ => BlockKind::Service,
                };
                let Component { id, replicas, .. } = &self.components[component];
                *block = draft.add(names.choose(&[&self.name(component), id]), kind);
                let added = &mut draft.design.blocks[usize::from(*block)];
                (added.replicas, added.skewed) = (*replicas, clients && cached);
            }
        }
        self.add_operations(&mut draft, &blocks);
        for component in
            (0..self.components.len()).filter(|component| !self.components[*component].omitted)
        {
            self.add_steps(&mut draft, &blocks, component);
        }
        draft.remarks = self.remarks;
        draft
    }

    /// The operation that an arrow calls.
    fn target(&self, draft: &mut Draft, blocks: &[u8], arrow: &Arrow) -> Target {
        let default = match self.components[arrow.to].role {
            Some(Role::Broker) => "message",
            Some(Role::External) => "call",
            _ => "handle",
        };
        draft.operation(blocks[arrow.to], &operation_name(&arrow.label, default))
    }

    fn add_operations(&self, draft: &mut Draft, blocks: &[u8]) {
        let stores_data =
            |component| self.is(component, Role::Store) || self.is(component, Role::Cache);
        let calls =
            self.arrows.iter().filter(|it| !self.is(it.from, Role::Broker) && !stores_data(it.to));
        for arrow in calls {
            self.target(draft, blocks, arrow);
        }
        for arrow in self.arrows.iter().filter(|it| self.is(it.from, Role::Broker)) {
            let (broker, to) = (blocks[arrow.from], blocks[arrow.to]);
            let Draft { design, .. } = draft;
            let block = &design.blocks[usize::from(broker)];
            let mut events: Vec<String> =
                block.operations.iter().map(|it| it.name.clone()).collect();
            let label = operation_name(&arrow.label, "");
            if events.contains(&label) {
                events = vec![label];
            }
            for event in events {
                let event = draft.operation(broker, &event);
                let name = draft.design.qualified_name((broker, event.operation));
                let receiver = draft.operation(to, &name);
                draft.subscribe(event, receiver);
            }
        }
    }

    /// Adds what a component does: some work, then its calls, in the order of the arrows.
    fn add_steps(&self, draft: &mut Draft, blocks: &[u8], component: usize) {
        if self.is(component, Role::Broker) {
            return;
        }
        let mut steps = Vec::new();
        let mut caches = Vec::new();
        for arrow in self.calls(component) {
            let block = blocks[arrow.to];
            match self.components[arrow.to].role {
                Some(Role::Cache) => caches.push(block),
                Some(Role::Store) => {
                    let reads = has_word_prefix(
                        &arrow.label,
                        "read quer get fetch load search select look",
                    );
                    let writes = has_word_prefix(
                        &arrow.label,
                        "writ save stor insert updat persist put record append",
                    );
                    for (operation, wanted) in [(0, reads || !writes), (1, writes || !reads)] {
                        if wanted {
                            steps.push(unconditional(Act::Call(vec![Target { block, operation }])));
                        }
                    }
                }
                _ => {
                    let target = self.target(draft, blocks, arrow);
                    steps.push(unconditional(Act::Call(vec![target])));
                }
            }
        }
        // A cache is asked before the first call that it can save.
        let broker = |target: &Target| {
            matches!(draft.design.blocks[usize::from(target.block)].kind, BlockKind::Broker(_))
        };
        let saved = steps
            .iter_mut()
            .filter(|step| matches!(&step.act, Act::Call(targets) if !targets.iter().any(broker)));
        for (step, cache) in saved.zip(caches) {
            step.cache = Some(cache);
        }
        let block = usize::from(blocks[component]);
        match self.components[component].role {
            Some(Role::Client) => {
                draft.operation(blocks[component], "");
                draft.design.blocks[block].operations[0].steps = steps;
            }
            Some(Role::Service) => {
                steps.insert(0, unconditional(Act::Work(DEFAULT_WORK)));
                for operation in &mut draft.design.blocks[block].operations {
                    operation.steps = steps.clone();
                }
            }
            // What a database sends to a broker, it sends after each write.
            Some(Role::Store) => {
                let events = steps.into_iter().filter_map(|step| match step.act {
                    Act::Call(targets) => Some(unconditional(Act::Post(targets))),
                    _ => None,
                });
                draft.design.blocks[block].operations[1].steps.extend(events.take(1));
            }
            _ => {}
        }
    }
}

/// The name of an operation, if the label of an arrow is one: one or two words that say what is done.
fn operation_name(label: &str, default: &str) -> String {
    const VAGUE: &str = "use call request response http grpc rest json api tcp sql graphql websocket yes no sync async \
                         amqp event message read write publish send";
    let text = label.split(['[', '(', '\n']).next().unwrap_or_default();
    let words = split(text.trim_start_matches(|c: char| !c.is_alphabetic()));
    let vague = VAGUE.split(' ').any(|it| words.first().is_some_and(|word| word.starts_with(it)));
    let short = (1..=2).contains(&words.len()) && !vague;
    short.then(|| name(text)).flatten().unwrap_or_else(|| default.into())
}
