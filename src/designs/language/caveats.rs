//! Says when a result touches a point where a profile differs from its product, or rests on separate queues.
//!
//! The model has the differences that the design's settings make relevant. A run keeps those whose [`Sign`] it shows.
//! Nothing simulates the product's own behaviour, so a caveat means that the result can differ, not that it does.

use kernel::action::Action;
use kernel::ids::NodeId;
use kernel::prose;
use kernel::time::Duration;
use pattern::statistics::Statistics;
use run::Sim;
use run::entry::Entry;
use run::faults::{self, Episode, Kind, Target};

use crate::input::Input;
use crate::input_of;
use crate::model::{self, Block, Caveat, Claim, Consumer, Model};
use crate::profiles::Sign;

/// How many blocks or edges a caveat names.
const NAMED_MAX: usize = 3;
/// From this wait on, it matters which queue an event is in. Promises about events have deadlines of seconds.
const LONG_WAIT: Duration = Duration::secs(1);

/// The caveats of a run up to its cursor. Like its remarks, they have no final full stop.
pub fn of_run(model: &Model, pattern: &Entry, sim: &dyn Sim) -> Vec<String> {
    [of_products(model, pattern, sim), separate_queues(model, sim)].concat()
}

/// Names the events that a block takes from separate queues of a broker, if a backlog has formed there. Had the author
/// meant one queue, the others would have waited behind it.
fn separate_queues(model: &Model, sim: &dyn Sim) -> Vec<String> {
    let mut parts: Option<Vec<Statistics>> = None;
    let mut sentences = Vec::new();
    for (id, edge) in model.declared_edges().enumerate() {
        let (broker, service) = (model.block(edge.from), model.block(edge.to));
        let model::Kind::Broker(declared) = &broker.kind else { continue };
        let name = |consumer: &Consumer| &*broker.operations[usize::from(consumer.event)].name;
        let consumers = service.operations.iter().filter_map(|operation| operation.consumer);
        // Dead letters always have a queue of their own, and a design that states a shared one has made its choice.
        let consumers: Vec<Consumer> = consumers
            .filter(|consumer| usize::from(consumer.edge) == id && name(consumer) != "dead")
            .collect();
        let group =
            |consumer: &Consumer| &declared.subscriptions[usize::from(consumer.subscription)].group;
        let [first, _, ..] = &consumers[..] else { continue };
        if !declared.shared.is_empty() || consumers.iter().any(|other| group(other) != group(first))
        {
            continue;
        }

        let parts = parts.get_or_insert_with(|| sim.statistics());
        let lag = parts.get(usize::from(edge.from)).and_then(|part| part.lag.as_ref());
        let workers = match &service.kind {
            model::Kind::Service(declared) if declared.workers().workers > 0 => {
                declared.workers().workers
            }
            _ => u16::MAX,
        };
        let at_a_time = u64::from(first.prefetch.min(workers)) * u64::from(service.node_count());
        let deliveries = parts.get(model.declared_blocks().count() + id);
        if lag.is_some_and(|lag| lag.max > at_a_time)
            && deliveries.is_some_and(|part| part.latency.max() >= LONG_WAIT)
        {
            let names: Vec<&str> = consumers.iter().map(name).collect();
            let events: Vec<String> =
                names.iter().map(|event| format!("{}.{event}", broker.name)).collect();
            sentences.push(format!(
                "{} each have their own {}, so {} takes one without waiting for the backlog of another. If they share one, write shared-queue={} on {}",
                prose::list_at_most(&events, NAMED_MAX),
                if declared.partitions.is_some() { "topic" } else { "queue" },
                service.name,
                names.join(","),
                broker.name
            ));
        }
    }
    sentences
}

fn of_products(model: &Model, pattern: &Entry, sim: &dyn Sim) -> Vec<String> {
    if model.caveats.is_empty() {
        return Vec::new();
    }
    let parts = sim.statistics();
    let episodes = faults::of(sim);
    let action = |episode: &Episode| &sim.actions()[episode.action].action;
    let is_kill = |episode: &Episode| match action(episode) {
        Action::Input(_, text) => matches!(input_of(pattern, text), Some(Input::Kill)),
        _ => false,
    };

    sentences(model, &|caveat| {
        let Some(part) = parts.get(caveat.part) else { return false };
        let block = model.block(caveat.block);
        let mut faults = episodes.iter().filter(|episode| strikes(episode, sim, block));
        match caveat.trigger.sign {
            Sign::Used => part.requests > 0,
            Sign::Retried => part.attempts > Some(part.requests),
            Sign::Failed(reason) => part.errors.iter().any(|(word, _)| *word == reason.word()),
            Sign::Unreachable => faults
                .any(|fault| matches!(fault.kind, Kind::Down | Kind::Cut | Kind::Partition { .. })),
            Sign::Stopped => faults.any(|fault| fault.kind == Kind::Down || is_kill(fault)),
            Sign::Faulty => faults.next().is_some(),
            Sign::Ordered => promises_order(model),
        }
    })
}

/// The caveats of a review, which tries every fault. One that only waits for an error is left to the run that has it.
pub fn of_review(model: &Model) -> impl Iterator<Item = String> + use<> {
    let applies = |Caveat { trigger, .. }: &Caveat| match trigger.sign {
        Sign::Failed(_) => !trigger.settings.is_empty(),
        Sign::Ordered => promises_order(model),
        _ => true,
    };
    sentences(model, &applies).into_iter().map(|sentence| sentence + ".")
}

fn promises_order(model: &Model) -> bool {
    model.promises.iter().any(|promise| matches!(promise.claim, Claim::InOrder(_)))
}

fn strikes(episode: &Episode, sim: &dyn Sim, block: &Block) -> bool {
    let is_own = |node: &NodeId| block.nodes.contains(&node.0);
    match episode.target {
        Target::Node(node) | Target::Link(_, node) => is_own(&node),
        Target::Network => episode.cut_off(sim).iter().any(is_own),
    }
}

/// Words each difference once, with all the parts for which it applies.
fn sentences(model: &Model, applies: &dyn Fn(&Caveat) -> bool) -> Vec<String> {
    let name = |caveat: &Caveat| {
        let block = &model.block(caveat.block).name;
        caveat
            .caller
            .map_or(block.clone(), |caller| format!("{} → {block}", model.block(caller).name))
    };

    let mut left: Vec<&Caveat> = model.caveats.iter().filter(|caveat| applies(caveat)).collect();
    let mut sentences = Vec::new();
    while let Some(&&Caveat { product, trigger, .. }) = left.first() {
        let alike = left.extract_if(.., |other| {
            other.product == product && other.trigger.difference == trigger.difference
        });
        let mut names: Vec<String> = alike.map(name).collect();
        names.dedup();
        sentences.push(format!(
            "For {}, the profile differs from {product}. {}",
            prose::list_at_most(&names, NAMED_MAX),
            trigger.difference.trim_end_matches('.')
        ));
    }
    sentences
}
