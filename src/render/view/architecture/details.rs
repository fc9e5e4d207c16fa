//! What a diagram shows of a design besides its structure: products, zones, the mix of requests, policies and
//! assumptions. They are kept apart from the [`Architecture`](pattern::architecture::Architecture), because they need a
//! second parse of the text, and because the page keeps its selection while only they change.

use kernel::action::Ppm;
use kernel::prose;
use kernel::time::Duration;
use language::Toolkit;
use language::assumptions::{Aspect, Aspects};
use language::flow::Flow;
use language::model::{self, Arrivals, Balance, CallMode, Claim, Kind, Model, Policy, RetryTo};
use language::quantity::Pin;
use scenario::Scenario;

use crate::text;

/// The assumptions that change the picture of a system. Nearly every imported part also has placeholders for its
/// times and limits, so a label for those would tell nothing apart.
const STRUCTURAL: [Aspect; 5] =
    [Aspect::Exists, Aspect::Call, Aspect::Kind, Aspect::Replicas, Aspect::Failover];

/// The details of a design, in the order of its architecture. The default has none.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Details {
    pub(super) blocks: Vec<BlockDetails>,
    pub(super) edges: Vec<EdgeDetails>,
    /// The latency from each region to each other one, after their names.
    pub distances: Vec<([String; 2], Duration)>,
}

/// The details of a block.
#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct BlockDetails {
    /// The word for its kind: `balancer`, `queue`.
    pub(super) kind: &'static str,
    /// The product whose settings it has.
    pub(super) product: Option<&'static str>,
    /// Its most telling settings, for a card without metrics: `20/s`, `2 replicas`.
    pub(super) settings: Vec<String>,
    /// For a load: its kinds of request, the most frequent first, as in `95% redirect`.
    pub(super) mix: Vec<String>,
    /// For a load: what is promised of its latency.
    pub(super) targets: Vec<LatencyTarget>,
    /// Where its author has put its cards.
    pub(super) pins: Vec<Pin>,
    /// The group that its author has put it in.
    pub(super) group: Option<String>,
    /// Whether the path of no request leads to it.
    pub(super) is_unreached: bool,
    pub(super) assumed: Option<Assumption>,
}

/// A promise that a share of the requests takes no longer than some time.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct LatencyTarget {
    pub(super) share: Ppm,
    pub(super) within: Duration,
}

/// The details of an edge.
#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct EdgeDetails {
    /// Its policy, the most important term first.
    pub(super) policy: Vec<Term>,
    /// Whether its caller does not wait for responses.
    pub(super) is_async: bool,
    pub(super) assumed: Option<Assumption>,
}

/// A part of a policy.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Term {
    pub(super) text: String,
    /// The same for a narrow label.
    pub(super) short: String,
    /// Whether a reviewer would ask about it.
    pub(super) is_risk: bool,
}

/// What is only assumed of a block or an edge.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Assumption {
    /// Each assumed value, the most important first: `required`, `3 replicas`.
    pub(super) values: Vec<String>,
    /// Whether it is more than a placeholder for a figure.
    pub(super) is_structural: bool,
}

impl Details {
    /// Those of a scenario. A pattern that is no design has none.
    pub fn of(scenario: &Scenario) -> Details {
        let Some(model) = language::model_of(scenario.pattern, &scenario.setup) else {
            return Details::default();
        };
        let lines: Vec<&str> = scenario.setup.statements.iter().map(String::as_str).collect();
        let flows =
            Toolkit::of(scenario.pattern).map_or(Vec::new(), |toolkit| (toolkit.flows)(&lines));
        Details {
            blocks: model
                .declared_blocks()
                .map(|block| BlockDetails::of(&model, block, &flows))
                .collect(),
            edges: model.declared_edges().map(|edge| EdgeDetails::of(&model, edge)).collect(),
            distances: model.placement.distances(),
        }
    }

    /// Whether a block has a pin.
    pub fn is_pinned(&self, block: usize) -> bool {
        self.block(block).is_some_and(|block| !block.pins.is_empty())
    }

    pub(super) fn block(&self, index: usize) -> Option<&BlockDetails> {
        self.blocks.get(index)
    }

    /// Those of a route's only edge. The edges of a group have no policy in common.
    pub(super) fn route(&self, edges: &[usize]) -> Option<&EdgeDetails> {
        if let [edge] = edges { self.edges.get(*edge) } else { None }
    }

    /// Whether so little is assumed that each assumption can have its label.
    pub(super) fn has_few_assumptions(&self) -> bool {
        /// A review asks no more questions than these.
        const FEW: usize = 5;

        self.assumptions().nth(FEW).is_none()
    }

    /// Whether some assumptions have only a dot.
    pub(super) fn has_dots(&self) -> bool {
        !self.has_few_assumptions() && self.assumptions().any(|assumed| assumed.is_structural)
    }

    fn assumptions(&self) -> impl Iterator<Item = &Assumption> {
        let of_blocks = self.blocks.iter().map(|block| &block.assumed);
        of_blocks.chain(self.edges.iter().map(|edge| &edge.assumed)).flatten()
    }
}

impl BlockDetails {
    fn of(model: &Model, block: &model::Block, flows: &[Flow]) -> BlockDetails {
        let kind = match &block.kind {
            Kind::Store(_) => "database",
            Kind::Broker(broker) if broker.partitions.is_some() => "log",
            Kind::Broker(_) => "queue",
            _ => block.keyword,
        };
        let replicas = match &block.kind {
            Kind::Service(service) => service.replicas,
            _ => block.replicas(),
        };
        let value = |aspect| match aspect {
            Aspect::Kind => kind.into(),
            Aspect::Replicas => prose::count(replicas, "replica"),
            other => other.word().into(),
        };
        let share = |(share, name): (Ppm, String)| format!("{share} {name}");
        let targets = model.promises.iter().filter_map(|promise| match promise.claim {
            Claim::Objective(objective) if model.block(objective.load).nodes == block.nodes => {
                Some(LatencyTarget { share: objective.share, within: objective.within? })
            }
            _ => None,
        });
        let reaches = |flow: &Flow| flow.share.0 > 0 && flow.reaches(&block.name);

        BlockDetails {
            kind,
            product: block.product,
            settings: match &block.kind {
                Kind::Load(load) => vec![match load.arrivals {
                    Arrivals::Open(rate) => rate.to_string(),
                    Arrivals::Every(span) => format!("every {}", text::span(span)),
                    Arrivals::Closed(users) => prose::count(users, "user"),
                    Arrivals::Once(at) => format!("once at {}", text::span(at)),
                }],
                _ => Vec::from_iter((replicas > 1).then(|| prose::count(replicas, "replica"))),
            },
            pins: block.pins.clone(),
            group: block.group.clone(),
            // A scenario that leaves its statements to the pattern has no flows.
            is_unreached: !flows.is_empty() && !flows.iter().any(reaches),
            mix: model::mix(model, block).into_iter().map(share).collect(),
            targets: targets.collect(),
            assumed: Assumption::of(block.assumed, &value),
        }
    }

    /// Its product, or else its kind.
    pub(super) fn tag(&self) -> &'static str {
        self.product.unwrap_or(self.kind)
    }
}

impl EdgeDetails {
    fn of(model: &Model, edge: &model::Edge) -> EdgeDetails {
        let value = |aspect| match (aspect, edge.call) {
            (Aspect::Call, Some(mode)) => mode.word().into(),
            _ => aspect.word().into(),
        };
        EdgeDetails {
            policy: policy(model, edge),
            is_async: edge.call == Some(CallMode::Async),
            assumed: Assumption::of(edge.assumed, &value),
        }
    }
}

impl Assumption {
    fn of(aspects: Aspects, value: &dyn Fn(Aspect) -> String) -> Option<Assumption> {
        // Whether a call is required is the guess that most findings depend on.
        let call = aspects.iter().filter(|aspect| *aspect == Aspect::Call);
        let others = aspects.iter().filter(|aspect| *aspect != Aspect::Call);
        (!aspects.is_empty()).then(|| Assumption {
            values: call.chain(others).map(value).collect(),
            is_structural: STRUCTURAL.iter().any(|aspect| aspects.has(*aspect)),
        })
    }

    /// The same in fewer and fewer characters.
    pub(super) fn texts(&self) -> Vec<String> {
        let first = |count| format!("assumed: {}", self.values[..count].join(", "));
        (1..=self.values.len()).rev().map(first).chain(["assumed".into()]).collect()
    }
}

/// What an edge's label says about its calls. Whatever is only assumed is left out, since it would read as a fact.
fn policy(model: &Model, edge: &model::Edge) -> Vec<Term> {
    let (caller, callee) = (model.block(edge.from), model.block(edge.to));
    let policy = &edge.policy;
    let is_stated = |aspect| !edge.assumed.has(aspect);
    match caller.kind {
        Kind::Store(_) => return vec![term("outbox")],
        // The timeout and the retries of a delivery mean something else than those of a call.
        Kind::Broker(_) => return Vec::new(),
        _ => {}
    }

    let mode = edge.call.filter(|mode| *mode != CallMode::Required && is_stated(Aspect::Call));
    let holds_worker = edge.call != Some(CallMode::Async) && !matches!(caller.kind, Kind::Load(_));
    let is_balanced = matches!(callee.kind, Kind::Service(_))
        && callee.node_count() > 1
        && (caller.keyword == "balancer" || policy.balance != Balance::RoundRobin);

    let terms = [
        mode.map(|mode| term(mode.word())),
        is_balanced.then(|| term(balancing(policy.balance))),
        Some(timeout(policy))
            .filter(|term| is_stated(Aspect::Timeout) && (holds_worker || !term.is_risk)),
        retries(policy, callee.replicas()).filter(|_| is_stated(Aspect::Retries)),
        policy.breaker.map(|_| term("breaker")),
        policy.hedge.map(|_| term("hedged")),
        policy.pool.map(|(size, _)| term(&format!("pool {size}"))),
        policy.bulkhead.map(|size| term(&format!("bulkhead {size}"))),
        policy.key_ttl.map(|_| term("idempotent")),
    ];
    terms.into_iter().flatten().collect()
}

fn term(text: &str) -> Term {
    Term { text: text.into(), short: text.into(), is_risk: false }
}

fn timeout(policy: &Policy) -> Term {
    /// The timeout that stands for none.
    const ENDLESS: Duration = Duration::secs(24 * 3_600);

    let length = text::span(policy.timeout);
    let is_set = !policy.has_default_timeout && policy.timeout < ENDLESS;
    match policy.deadline {
        _ if is_set => Term { text: format!("timeout {length}"), ..term(&length) },
        Some(deadline) => term(&format!("deadline {}", text::span(deadline))),
        None if policy.timeout >= ENDLESS => Term { is_risk: true, ..term("no timeout") },
        None => Term {
            text: format!("default timeout {length}"),
            short: format!("default {length}"),
            is_risk: true,
        },
    }
}

/// Products without a limit on retries have a high number, which is not what ends them.
fn retries(policy: &Policy, replicas: u16) -> Option<Term> {
    match policy.retries {
        0 => None,
        most if policy.retry_to == RetryTo::Untried && most >= replicas => {
            (replicas > 1).then(|| Term { short: "retries".into(), ..term("tries each replica") })
        }
        _ if !policy.states_retries && policy.deadline.is_some() => Some(term("retries")),
        most => Some(term(&prose::count(most, "retry"))),
    }
}

fn balancing(balance: Balance) -> &'static str {
    match balance {
        Balance::RoundRobin => "round robin",
        Balance::Random => "random",
        Balance::Least => "least busy",
        Balance::TwoChoices => "two choices",
        Balance::Hash => "hash dot",
        Balance::Modulo => "hash modulo",
        Balance::Sticky => "sticky",
    }
}
