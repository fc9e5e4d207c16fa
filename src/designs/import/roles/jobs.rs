//! Finds workers, the queues that hold their jobs, and the services that these come from.

use super::{containers, is_called};
use crate::container::job_queue;
use crate::graph::{Arrow, Graph, Meaning};
use crate::kind::{Guess, Kind};
use crate::names::{has_exact_word, is_one_of, split};
use crate::words::has_word;

/// Words for a process that runs jobs.
const WORKERS: &str = "worker workers sidekiq rqworker celeryworker";
/// Words that are also used for the clients of an API.
const CONSUMERS: &str = "consumer consumers consume subscriber horizon";
/// Words in the name of a service that offers something about workers.
const SERVERS: &str = "api web ui server dashboard admin gateway";
/// The most services that a worker takes its stores and queues from.
const MAX_SIBLINGS: usize = 20;

/// Gives each worker its queue, and the queue its producers. Doing that again changes nothing.
pub fn connect_workers(graph: &mut Graph) {
    adopt_unused(graph);
    inherit_from_siblings(graph);
    connect_libraries(graph);
    find_queues(graph);
    find_producers(graph);
    subscribe_workers(graph);
}

/// Whether the command or the name of a service says that it works on jobs or events.
pub fn is_worker(graph: &Graph, at: usize) -> bool {
    let component = &graph.components[at];
    if is_worker_command(component.command()) {
        return true;
    }

    let runs_jobs = is_called(graph, at, WORKERS)
        || is_called(graph, at, "celery") && !is_called(graph, at, "beat");
    match component.is_exposed {
        // A port that no service has the address of is for health checks or metrics.
        true => runs_jobs && !is_called(graph, at, SERVERS) && !gets_requests(graph, at),
        false => runs_jobs || is_called(graph, at, CONSUMERS),
    }
}

/// Whether a service is a worker or a scheduler.
pub fn is_background(graph: &Graph, at: usize) -> bool {
    graph.components[at].period.is_some() || is_worker(graph, at)
}

fn is_worker_command(command: &str) -> bool {
    // Web servers have an option for their number of workers.
    let is_server = has_exact_word(command, "gunicorn uvicorn hypercorn");
    let is_sign = |word: &String| is_one_of(word, WORKERS) || is_one_of(word, CONSUMERS);
    let mut arguments = command
        .split_whitespace()
        .filter(|word| !word.starts_with('-') || word.contains("consumer"));

    !is_server && arguments.any(|word| word == "queue:work" || split(word).iter().any(is_sign))
}

/// Whether something calls a service, and does not only wait for its start.
fn gets_requests(graph: &Graph, at: usize) -> bool {
    graph.to(at).any(|arrow| {
        let is_active = graph.is_block(arrow.from) && !graph.kind(arrow.from).is_passive();
        is_active && (!arrow.is_awaited || graph.has_address(arrow.from, at))
    })
}

/// The other services that seem to run the application of a worker or a scheduler.
fn siblings(graph: &Graph, at: usize) -> Vec<usize> {
    let Some(own) = &graph.components[at].program else { return Vec::new() };
    let mut found = containers(graph, Kind::Service);
    found.retain(|other| {
        let Some(program) = &graph.components[*other].program else { return false };
        // One build context may hold many applications.
        *other != at && own.shares_code(program) && (own.is_same(program) || graph.uses(at, *other))
    });
    found.truncate(MAX_SIBLINGS);
    found
}

/// Whether a setting of a service has the address of a store, cache or broker.
fn has_addresses(graph: &Graph, at: usize) -> bool {
    graph.addressed_by(at).any(|to| graph.kind(to).is_passive())
}

/// If no file says who uses anything, a worker and its application use the only store and the only queue.
fn adopt_unused(graph: &mut Graph) {
    if graph.arrows.iter().any(|arrow| graph.kind(arrow.to).is_passive()) {
        return;
    }
    let mut services = containers(graph, Kind::Service).into_iter();
    let Some(worker) = services.find(|at| is_worker(graph, *at)) else { return };

    let siblings = siblings(graph, worker);
    let queues = [containers(graph, Kind::Cache), containers(graph, Kind::Broker)].concat();
    for parts in [containers(graph, Kind::Store), queues] {
        if let ([only], false) = (&parts[..], siblings.is_empty()) {
            for from in siblings.iter().chain([&worker]) {
                graph.add_use(*from, *only, "no file says who uses this");
            }
        }
    }
}

/// Connects a service to the only component of a kind that its siblings use. False if they use none, or several.
fn share(graph: &mut Graph, at: usize, siblings: &[usize], kind: Kind) -> bool {
    let mut used = siblings
        .iter()
        .flat_map(|sibling| graph.used(*sibling, kind).into_iter().map(|to| (*sibling, to)));
    let Some((sibling, shared)) = used.next() else { return false };
    if used.any(|(_, other)| other != shared) {
        return false;
    }

    let why = format!("it shares its code with {}, which uses this", graph.title(sibling));
    graph.add_use(at, shared, &why);
    true
}

/// A worker or a scheduler whose settings are unknown uses the queue of its application, and a worker its store.
fn inherit_from_siblings(graph: &mut Graph) {
    for at in containers(graph, Kind::Service) {
        if !is_background(graph, at) || has_addresses(graph, at) {
            continue;
        }
        let siblings = siblings(graph, at);
        if is_worker(graph, at) && graph.used(at, Kind::Store).is_empty() {
            share(graph, at, &siblings, Kind::Store);
        }

        let has_queue =
            [Kind::Broker, Kind::Cache].iter().any(|kind| !graph.used(at, *kind).is_empty());
        if !has_queue && !share(graph, at, &siblings, Kind::Broker) {
            share(graph, at, &siblings, Kind::Cache);
        }
    }
}

/// A command that starts a library for jobs needs the only Redis, if there is no broker.
fn connect_libraries(graph: &mut Graph) {
    let (caches, brokers) = (containers(graph, Kind::Cache), graph.of_kind(Kind::Broker));
    let ([only], []) = (&caches[..], &brokers[..]) else { return };
    for worker in containers(graph, Kind::Service) {
        if let Some(library) = job_queue(graph.components[worker].command()) {
            graph.add_use(
                worker,
                *only,
                &format!("{library} needs a queue, and there is no other"),
            );
        }
    }
}

/// Whether a component is taken for a cache, and may as well hold jobs.
fn may_hold_jobs(graph: &Graph, at: usize) -> bool {
    let component = &graph.components[at];
    component.guess.kind == Kind::Cache
        && !component.guess.is_stated
        && component.operations.is_empty()
        && component.product() != Some("memcached")
}

fn make_queue(graph: &mut Graph, cache: usize, why: String) {
    let guess = &mut graph.components[cache].guess;
    *guess = Guess { product: guess.product, ..Guess::new(Kind::Broker, why) };
}

/// Redis is a broker if a setting says that it holds jobs, or if a worker has no other source of them.
fn find_queues(graph: &mut Graph) {
    let named = graph.mentions.iter().filter(|((_, to), _)| may_hold_jobs(graph, *to));
    let named: Vec<(usize, &str)> = named
        .filter_map(|((_, to), keys)| Some((*to, keys.iter().find_map(|key| job_queue(key))?)))
        .collect();
    for (cache, library) in named {
        make_queue(graph, cache, format!("{library} keeps its jobs there"));
    }

    for worker in graph.of_kind(Kind::Service) {
        let Some(cache) = only_source(graph, worker) else { continue };
        let component = &graph.components[worker];
        let why = match job_queue(component.command()).or(job_queue(&component.label)) {
            Some(library) => format!("{library} keeps its jobs there"),
            None => format!("{} has no other source of jobs", component.title()),
        };
        make_queue(graph, cache, why);
    }
}

/// The cache from which a worker must get its jobs, because nothing else gives it any.
fn only_source(graph: &Graph, worker: usize) -> Option<usize> {
    let component = &graph.components[worker];
    if !is_worker(graph, worker) || !component.operations.is_empty() {
        return None;
    }
    let before = graph.to(worker).filter(|arrow| arrow.meaning == Meaning::Unknown);
    let before: Vec<usize> = before.map(|arrow| arrow.from).collect();
    let mut neighbours: Vec<usize> = graph.from(worker).map(|arrow| arrow.to).collect();
    neighbours.extend(&before);
    if neighbours.iter().any(|at| graph.kind(*at) == Kind::Broker) {
        return None;
    }

    neighbours.retain(|at| may_hold_jobs(graph, *at));
    if component.program.is_none() {
        // A diagram shows what starts a worker, and says what its parts are for.
        let is_started = component.period.is_some() || gets_requests(graph, worker);
        neighbours.retain(|cache| {
            let own = &graph.components[*cache];
            let is_queue = has_word(&own.label, "queue job task broker")
                || own.product().is_some() && !has_word(&own.label, "cache")
                || own.product().is_some() && before.contains(cache);
            !is_started && is_queue && graph.to(*cache).any(|arrow| !is_worker(graph, arrow.from))
        });
    }
    neighbours.into_iter().min_by_key(|cache| is_called(graph, *cache, "cache"))
}

/// If only workers and schedulers use a broker, its jobs come from the rest of their application.
fn find_producers(graph: &mut Graph) {
    for broker in graph.of_kind(Kind::Broker) {
        let mut clients: Vec<usize> = graph.to(broker).map(|arrow| arrow.from).collect();
        clients.retain(|client| graph.kind(*client) == Kind::Service);
        let Some(worker) = clients.iter().find(|client| is_worker(graph, **client)) else {
            continue;
        };
        if !clients.iter().all(|client| is_background(graph, *client)) {
            continue;
        }

        let why = format!("it shares its code with {}, which needs jobs", graph.title(*worker));
        for sibling in siblings(graph, *worker) {
            if !is_background(graph, sibling) && !has_addresses(graph, sibling) {
                graph.add_use(sibling, broker, &why);
            }
        }
    }
}

/// A worker consumes from the brokers whose client it is, and has no users.
fn subscribe_workers(graph: &mut Graph) {
    for worker in containers(graph, Kind::Service) {
        if !is_worker(graph, worker) {
            continue;
        }
        let brokers = graph.used(worker, Kind::Broker);
        let is_client = |arrow: &&mut Arrow| {
            arrow.from == worker && arrow.meaning == Meaning::Uses && brokers.contains(&arrow.to)
        };
        for arrow in graph.arrows.iter_mut().filter(is_client) {
            (arrow.meaning, arrow.why) =
                (Meaning::Consumes, "its name or command is that of a worker".into());
        }

        if !brokers.is_empty()
            && graph.components[worker].is_exposed
            && !gets_requests(graph, worker)
        {
            let component = &mut graph.components[worker];
            component.is_exposed = false;
            component.note("guess: its port is for health checks or metrics");
        }
    }
}
