//! Decides which clients of a broker consume, and which consumers compete for the same jobs.

use language::assumptions::Aspect;

use super::{PERIOD, containers, has_caller, is_called, is_worker};
use crate::container::job_queue;
use crate::graph::{Arrow, Graph, Meaning, Operation};
use crate::kind::Kind;
use crate::names::{has_word_prefix, is_one_of, stem};

/// The products that give each job to one worker, however the workers are configured.
const JOB_QUEUES: &str = "redis valkey keydb dragonfly sqs beanstalkd gearmand faktory";

/// A container that is the client of a broker, and that nothing else gives work, consumes if a producer remains.
/// But if a scheduler is the only producer, a worker consumes, and nothing is exposed, it is the application.
/// The other clients publish, which is marked as a guess unless there is only one.
pub fn find_idle_consumers(graph: &mut Graph) {
    let services = containers(graph, Kind::Service);
    let has_entry = services.iter().any(|service| graph.components[*service].is_exposed);
    for broker in graph.of_kind(Kind::Broker) {
        let is_client = |arrow: &Arrow| {
            arrow.to == broker && arrow.meaning == Meaning::Uses && services.contains(&arrow.from)
        };
        let clients = graph.arrows.iter().filter(|arrow| is_client(arrow)).map(|arrow| arrow.from);
        let (idle, busy): (Vec<usize>, Vec<usize>) =
            clients.partition(|client| is_idle(graph, *client, broker));
        let is_scheduled = |client: &usize| graph.components[*client].period.is_some();
        let has_producer = match has_entry || !has_consumer(graph, broker) {
            true => !busy.is_empty(),
            false => !busy.iter().all(is_scheduled),
        };
        for arrow in graph.arrows.iter_mut().filter(|arrow| is_client(arrow)) {
            if has_producer && idle.contains(&arrow.from) {
                (arrow.meaning, arrow.why) =
                    (Meaning::Consumes, "nothing else gives it work".into());
            }
        }

        let mut unclear = if has_producer { busy } else { idle };
        unclear.retain(|client| graph.components[*client].period.is_none());
        if unclear.len() == 1 && has_consumer(graph, broker) {
            continue;
        }
        for arrow in graph.arrows.iter_mut().filter(|arrow| is_client(arrow)) {
            if arrow.why.is_empty() && unclear.contains(&arrow.from) {
                arrow.why = "no file says whether it publishes or consumes".into();
            }
        }
    }
}

fn has_consumer(graph: &Graph, broker: usize) -> bool {
    graph.to(broker).any(|arrow| arrow.meaning == Meaning::Consumes)
}

/// Whether only a broker can give its client work.
fn is_idle(graph: &Graph, client: usize, broker: usize) -> bool {
    let component = &graph.components[client];
    // It would give itself work through the producer that it calls.
    let calls_producer = graph
        .addressed_by(client)
        .any(|to| to != client && graph.kind(to) == Kind::Service && graph.uses(to, broker));
    let is_upstream = calls_producer && has_consumer(graph, broker);

    !has_caller(graph, client)
        && !is_upstream
        && !component.is_exposed
        && component.period.is_none()
        && !is_called(graph, client, "api frontend web")
}

/// If a broker has no consumer, guesses which of its clients are.
pub fn find_consumers(graph: &mut Graph, broker: usize) {
    let consumes = |it: &Operation| it.event.is_some_and(|it| it.component == broker);
    if has_consumer(graph, broker)
        || graph.components.iter().flat_map(|it| &it.operations).any(consumes)
    {
        return;
    }
    let is_worker = |it: usize| {
        has_word_prefix(
            &graph.components[it].label,
            "consumer worker listener processor subscriber",
        )
    };
    let is_idle = |it: usize| {
        let component = &graph.components[it];
        let is_started = component.is_exposed || component.period.is_some();
        !is_started && component.operations.is_empty() && graph.to(it).next().is_none()
    };
    let notifies = |it: usize| has_word_prefix(&graph.components[it].label, "notif mailer");
    let clues: [(&dyn Fn(usize) -> bool, &str); 3] = [
        (&is_worker, "its name is that of a consumer"),
        (&is_idle, "nothing else gives it work"),
        (&notifies, "notifications usually follow events"),
    ];
    let found = clues.iter().find_map(|(clue, why)| {
        let fits = |it: &Arrow| {
            it.meaning == Meaning::Uses && graph.kind(it.from) == Kind::Service && clue(it.from)
        };
        let found: Vec<usize> = graph.to(broker).filter(|it| fits(it)).map(|it| it.from).collect();
        // If all clients look like consumers, the clue is useless.
        (!found.is_empty() && graph.to(broker).any(|it| !fits(it))).then_some((found, *why))
    });
    let Some((consumers, why)) = found else {
        if graph.to(broker).any(|arrow| graph.components[arrow.from].program.is_some()) {
            let title = graph.title(broker);
            graph.remark(format!("No file says which clients of {title} consume its events"));
        }
        return;
    };
    for arrow in
        graph.arrows.iter_mut().filter(|it| it.to == broker && consumers.contains(&it.from))
    {
        (arrow.meaning, arrow.why) = (Meaning::Consumes, why.into());
        arrow.stated.set(Aspect::Exists, false);
    }
}

/// Puts the consumers of a broker that take turns into one consumer group, so that each job runs once.
pub fn group_competitors(graph: &mut Graph) {
    let is_consumer = |at: &usize| graph.arrows[*at].meaning == Meaning::Consumes;
    let consumers: Vec<usize> = (0..graph.arrows.len()).filter(is_consumer).collect();
    let groups: Vec<Option<String>> =
        consumers.iter().map(|at| group(graph, &graph.arrows[*at])).collect();

    for (at, group) in consumers.iter().zip(&groups).filter(|(_, group)| group.is_some()) {
        let Arrow { from, to, .. } = graph.arrows[*at];
        let has_rival = consumers.iter().zip(&groups).any(|(other, its_group)| {
            let other = &graph.arrows[*other];
            its_group == group && other.to == to && other.from != from
        });
        if has_rival {
            graph.arrows[*at].group.clone_from(group);
        }
    }
}

/// The group that a consumer shares with any others like it: the workers of a job queue, or numbered copies.
fn group(graph: &Graph, arrow: &Arrow) -> Option<String> {
    let (consumer, broker) = (&graph.components[arrow.from], &graph.components[arrow.to]);
    let mut keys = graph.keys(arrow.from, arrow.to).iter();
    let holds_jobs = broker.product().is_some_and(|product| is_one_of(product, JOB_QUEUES))
        || is_called(graph, arrow.to, "queue jobs tasks")
        || keys.any(|key| job_queue(key).is_some())
        || job_queue(consumer.command()).or(job_queue(&consumer.label)).is_some();
    let is_worker = is_worker(graph, arrow.from);
    if holds_jobs && is_worker {
        return Some("workers".into());
    }

    // Service A and Service B are different ones.
    stem(&consumer.name).filter(|_| is_worker).map(String::from)
}

/// A worker that has neither a queue nor a caller looks for its work itself.
pub fn start_pollers(graph: &mut Graph) {
    for worker in graph.of_kind(Kind::Service) {
        let component = &graph.components[worker];
        let is_started = component.is_exposed
            || component.period.is_some()
            || !component.operations.is_empty()
            || has_caller(graph, worker)
            || !graph.used(worker, Kind::Broker).is_empty();
        if !is_started && is_worker(graph, worker) {
            let component = &mut graph.components[worker];
            component.period = Some(PERIOD);
            component.note("guess: it is a worker without a queue, so it polls");
        }
    }
}
