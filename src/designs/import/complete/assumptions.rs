//! Decides what each block and edge of a finished design only assumes.
//!
//! Every aspect that applies is assumed, unless a reader has recorded it as [`Stated`](crate::graph::Stated). So a new
//! rule that forgets to do that makes a review more careful, and never turns a guess into a fact.

use kernel::action::Ppm;
use language::assumptions::{Aspect, Aspects};
use language::keys;

use crate::connection::ArrowKind;
use crate::container::is_usually;
use crate::graph::{Act, Arrow, Graph, Meaning, Setting, Settings, Step, visit};
use crate::kind::{Basis, Kind};

/// What a statement assumes, and what the user has settled.
#[derive(Default)]
pub struct Marks {
    assumed: Aspects,
    confirmed: Aspects,
}

/// Notes that the steps so far come from traces and sequence diagrams, which show the calls and who waits for them.
pub fn note_read_steps(graph: &mut Graph) {
    let operations = graph.components.iter_mut().flat_map(|component| &mut component.operations);
    for operation in operations {
        visit(&mut operation.steps, &mut |step| {
            step.stated.set(Aspect::Exists, true);
            if matches!(step.act, Act::Send(_)) && step.why.is_empty() {
                step.stated.set(Aspect::Call, true);
            }
        });
    }
}

/// Whether a step states an aspect of its calls of a component, or all nested steps with such calls do.
fn states(step: &Step, to: usize, aspect: Aspect) -> bool {
    let mut nested = step.bodies().into_iter().flatten().filter(|inner| inner.uses(to)).peekable();
    step.stated.has(aspect)
        || nested.peek().is_some() && nested.all(|inner| states(inner, to, aspect))
}

/// The aspects whose conditions hold.
fn those(conditions: &[(Aspect, bool)]) -> Aspects {
    conditions.iter().filter(|(_, holds)| *holds).map(|(aspect, _)| *aspect).collect()
}

impl Marks {
    pub fn of_block(graph: &Graph, block: usize) -> Marks {
        let component = &graph.components[block];
        let (guess, kind) = (&component.guess, component.guess.kind);
        let is_open = |aspect| !component.stated.has(aspect);
        let is_load = kind == Kind::Load;
        let is_own = !is_load && kind != Kind::External;

        let has_clear_kind = guess.is_certain()
            || component.is_added
            || kind.is_service()
            || guess.product.is_some_and(|product| is_usually(product, kind));
        let replicates = matches!(kind, Kind::Store | Kind::Broker) && component.replicas > Some(1);
        let has_one_zone = graph.regions.iter().all(|(_, zones)| *zones == 1);
        let is_placed = component.setting(keys::ZONE).is_some()
            || has_one_zone
                && (graph.regions.len() <= 1 || component.setting(keys::REGION).is_some());

        let mut measured = component
            .operations
            .iter()
            .filter(|operation| !operation.is_probe())
            .map(|operation| operation.is_measured);
        // A store has operations for reads and writes, whether or not both are called.
        let is_measured = match kind.is_passive() {
            true => measured.any(|is_measured| is_measured),
            false => measured.min() == Some(true) && !component.is_invented,
        };
        // Only the files of a deployment say whether a process is restarted.
        let has_defaults = component.setting(keys::LIKE).is_some()
            || kind.is_passive()
            || kind.is_service() && component.program.is_none();

        let assumed = those(&[
            (Aspect::Exists, component.is_invented),
            (Aspect::Kind, !has_clear_kind),
            // The container of an external dependency is a mock.
            (Aspect::Replicas, kind == Kind::External || is_own && is_open(Aspect::Replicas)),
            (Aspect::Failover, replicates && is_open(Aspect::Failover)),
            (
                Aspect::Zones,
                is_own && (!is_placed || component.is_outside_regions) && is_open(Aspect::Zones),
            ),
            (Aspect::Times, !is_load && !is_measured),
            (Aspect::Workers, is_own && kind != Kind::Cache && is_open(Aspect::Workers)),
            (Aspect::Defaults, has_defaults),
            (Aspect::Liveness, component.places.is_guess(keys::LIVENESS)),
            (Aspect::Rate, is_load && is_open(Aspect::Rate)),
            (Aspect::Promise, is_load && component.period.is_none()),
        ]);
        Marks { assumed, confirmed: those(&[(Aspect::Kind, guess.basis == Basis::Correction)]) }
    }

    /// Those of the edge from a client to what it calls.
    pub fn of_calls(graph: &Graph, from: usize, to: usize) -> Marks {
        let mut arrows: Vec<&Arrow> = graph.from(from).collect();
        arrows.retain(|arrow| arrow.to == to && arrow.meaning != Meaning::Consumes);
        let (steps, others): (Vec<&Step>, Vec<&Step>) = graph.components[from]
            .steps()
            .filter(|step| !step.calls().is_empty())
            .partition(|step| {
                step.calls().iter().any(|call| call.target.component == to || call.via == Some(to))
            });
        let is_stated = |aspect| {
            arrows.iter().any(|arrow| arrow.stated.has(aspect))
                || steps.iter().all(|step| states(step, to, aspect))
        };

        let (caller, callee) = (graph.kind(from), graph.kind(to));
        let is_corrected = [ArrowKind::Required, ArrowKind::Optional, ArrowKind::Async]
            .iter()
            .any(|kind| graph.is_corrected(from, to, *kind));
        let is_seen = steps.iter().any(|step| step.stated.has(Aspect::Exists));
        let exists = is_corrected || is_seen || arrows.iter().any(|arrow| shows_use(graph, arrow));

        let is_partial = |step: &Step| {
            step.share != Ppm::ONE
                || matches!(&step.act, Act::Choose(branches) if branches.len() > 1)
        };
        let is_divided = steps.iter().flat_map(|step| step.all()).any(is_partial);
        // An application that is only called a gateway may as well combine what its backends return.
        let component = &graph.components[from];
        let may_combine =
            is_divided && component.program.is_some() && !component.guess.is_certain();
        // A request that is passed on needs its backend. A router's other calls are like those of any service.
        let is_passed_on = caller == Kind::Router
            && !may_combine
            && !callee.is_passive()
            && !graph.is_optional(from, to)
            && (is_divided || others.iter().all(|step| is_authorization(graph, from, step)));
        let has_mode = caller != Kind::Load && !caller.is_passive() && !is_passed_on;
        // Arrows do not say that each request of a client goes to all their ends.
        let is_one_of_several = caller == Kind::Load && !is_seen && !others.is_empty();

        let policy = graph.policy(from, to);
        let has_doubtful_limit = policy.has_rival
            || policy.places.is_guess(keys::TIMEOUT)
            || policy.places.is_guess(keys::DEADLINE);
        let assumed = those(&[
            (Aspect::Exists, !exists),
            (Aspect::Call, has_mode && !is_corrected && !is_stated(Aspect::Call)),
            (Aspect::Timeout, policy.timeout.is_none() || has_doubtful_limit),
            (
                Aspect::Retries,
                !policy.states_retries || policy.has_rival || policy.places.is_guess(keys::RETRIES),
            ),
            (Aspect::Share, (is_divided || is_one_of_several) && !is_stated(Aspect::Share)),
            (Aspect::Pool, policy.places.is_guess(keys::POOL)),
        ]);
        Marks { assumed, confirmed: those(&[(Aspect::Call, is_corrected)]) }
    }

    /// Those of the edge from a broker to a consumer.
    pub fn of_delivery(graph: &Graph, broker: usize, consumer: usize) -> Marks {
        let mut arrows: Vec<&Arrow> = graph.from(consumer).collect();
        arrows.retain(|arrow| arrow.to == broker && arrow.meaning == Meaning::Consumes);
        let is_seen = graph.components[consumer].operations.iter().any(|operation| {
            operation.is_measured && operation.event.is_some_and(|event| event.component == broker)
        });

        // Without an arrow, a reader has made the subscription.
        let exists =
            is_seen || arrows.is_empty() || arrows.iter().any(|arrow| shows_use(graph, arrow));
        let is_corrected = graph.is_corrected(consumer, broker, ArrowKind::Consumes);
        Marks {
            assumed: those(&[(Aspect::Exists, !exists && !is_corrected)]),
            confirmed: those(&[(Aspect::Exists, is_corrected)]),
        }
    }

    pub fn is_empty(&self) -> bool {
        self.assumed.is_empty() && self.confirmed.is_empty()
    }

    pub fn settings(&self) -> Settings {
        let all = [(keys::ASSUMED, self.assumed), (keys::CONFIRMED, self.confirmed)].into_iter();
        all.filter(|(_, aspects)| !aspects.is_empty())
            .map(|(key, aspects)| Setting::new(key, aspects))
            .collect()
    }
}

/// Whether a file shows what an arrow is taken for. The address of a broker does not tell producers from consumers, and
/// one in a domain for examples is a placeholder.
fn shows_use(graph: &Graph, arrow: &Arrow) -> bool {
    let mut domain = graph.components[arrow.to].label.rsplit('.').take(2);
    // Only the name of a variable says whether a proxy sends requests there, or its telemetry.
    let is_one_of_proxy = graph.kind(arrow.from) == Kind::Router
        && graph.components[arrow.from].guess.basis == Basis::Image
        && graph.from(arrow.from).any(|other| other.to != arrow.to)
        && graph.keys(arrow.from, arrow.to).iter().all(|key| !key.is_empty());
    let says_little = is_one_of_proxy
        || graph.kind(arrow.to) == Kind::Broker
        || domain.any(|label| label == "example");
    arrow.stated.has(Aspect::Exists) && !(says_little && graph.has_address(arrow.from, arrow.to))
}

fn is_authorization(graph: &Graph, router: usize, step: &Step) -> bool {
    let mut servers = graph.from(router).filter(|arrow| arrow.check.is_some());
    servers.any(|arrow| step.calls().iter().all(|call| call.target.component == arrow.to))
}
