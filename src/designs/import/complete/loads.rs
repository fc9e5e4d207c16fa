//! Adds loads, so that every service gets requests or events. Of containers, only the exposed ones get users.

use kernel::order::by_key;
use kernel::time::Duration;
use language::assumptions::Aspect;

use crate::graph::{Access, Arrow, Component, Graph, Meaning, Stated};
use crate::kind::{Guess, Kind};
use crate::names::{Names, one_line};
use crate::roles::is_worker;

/// The most entries that get a load of their own.
const OWN_LOADS: usize = 4;
/// The most entries that share a load.
const SHARED: usize = 50;
/// A schedule with a longer period starts hardly anything during a run.
const RARE: Duration = Duration::secs(10);
/// How often one of the containers without users or a schedule gets work.
const BACKGROUND: Duration = Duration::secs(1);
/// The most loads that are added, which `limits` leaves room for.
pub const MAX_ADDED: usize = 8;

/// Adds a load for each service or broker that no load reaches.
pub fn add(graph: &mut Graph, names: &mut Names) -> Result<(), String> {
    for load in graph.of_kind(Kind::Load) {
        if graph.from(load).next().is_none() && graph.used_by(load).is_empty() {
            graph.components[load].guess =
                Guess::new(Kind::Omitted, "it is a client that calls nothing");
        }
    }
    let blocks = graph.blocks();
    let mut starts = graph.of_kind(Kind::Load);
    let mut successors = successors(graph);
    // A job that calls a service now and then does not replace its users.
    for (job, next) in successors.iter_mut().enumerate() {
        let Some(period) = graph.components[job].period else { continue };
        next.retain(|to| {
            let is_server = graph.kind(*to).is_service() && !is_worker(graph, *to);
            let has_users =
                graph.components[*to].program.is_some() || period > RARE && starts.is_empty();
            !(is_server && has_users)
        });
    }
    let can_enter = |it: &usize| match graph.kind(*it) {
        Kind::Broker | Kind::External => !successors[*it].is_empty(),
        kind => kind.is_service(),
    };
    let has_entry = |block: &usize| graph.targets(*block).any(|target| graph[target].is_entry);
    // Of services that call each other, the entry is the first one that is exposed.
    let mut candidates: Vec<usize> = blocks.iter().copied().filter(can_enter).collect();
    by_key(&mut candidates, |it| {
        let is_called = successors.iter().any(|next| next.contains(it));
        let (kind, is_exposed) = (graph.kind(*it), graph.components[*it].is_exposed);
        match (is_called, is_exposed) {
            (false, true) => 0,
            (false, false) if kind == Kind::Router => 1,
            // It has users even if a helper that is not exposed calls it too.
            (true, true) if kind.is_service() => 2,
            (false, false) => 3,
            (true, true) => 4,
            // A broker whose first event a diagram draws comes before the consumer that also publishes there.
            (true, false) => 5 + u64::from(!has_entry(it)),
        }
    });
    let loads = starts.len();
    let mut reached = spread(&successors, &starts);
    for candidate in candidates {
        if !reached[candidate]
            || has_entry(&candidate)
                && graph.to(candidate).all(|arrow| graph.used_by(arrow.from).contains(&candidate))
        {
            starts.push(candidate);
            reached = spread(&successors, &starts);
        }
    }
    if starts.is_empty() {
        return Err(no_service(graph));
    }
    let (mut jobs, others): (Vec<usize>, Vec<usize>) =
        starts[loads..].iter().partition(|it| graph.components[**it].period.is_some());
    // If the files expose nothing, the entries are guessed among the containers that come closest.
    let services = blocks.iter().filter(|block| graph.kind(**block).is_service());
    let public =
        services.filter_map(|block| access(graph, *block)).find(|own| *own == Access::Public);
    let widest = public.or(others.iter().filter_map(|block| access(graph, *block)).max());
    let (entries, mut background): (Vec<usize>, Vec<usize>) = others
        .iter()
        .partition(|block| access(graph, **block).is_none_or(|own| Some(own) == widest));

    let size = if entries.len() <= OWN_LOADS { 1 } else { SHARED };
    let mut groups = Vec::from_iter(entries.chunks(size));
    while groups.len() + jobs.len() + background.len().div_ceil(SHARED) > MAX_ADDED {
        let Some(job) = jobs.pop() else { break };
        background.push(job);
    }
    groups.extend(jobs.chunks(1).chain(background.chunks(SHARED)));
    for group in groups {
        let first = &graph.components[group[0]];
        let is_background = background.contains(&group[0]);
        let period = if is_background { Some(BACKGROUND) } else { first.period };
        let name = match (period, group) {
            _ if is_background => "background".into(),
            (Some(_), _) => format!("{}-schedule", first.name),
            (_, [_]) if loads > 0 || entries.len() > 1 => format!("{}-users", first.name),
            _ => "users".into(),
        };
        let is_open = |it: &usize| {
            graph.components[*it].is_exposed && successors.iter().any(|next| next.contains(it))
        };
        let is_scheduled = |entry: &usize| {
            let mut callers = graph.to(*entry).map(|arrow| &graph.components[arrow.from]);
            callers.any(|caller| caller.period.is_some())
        };
        let why = match (period, group) {
            _ if is_background => "work for what is not exposed, and has no known caller".into(),
            (Some(_), _) => String::new(),
            (_, [only]) if is_open(only) => format!("{} is exposed", first.title()),
            (_, [only]) if is_scheduled(only) => {
                format!("only a scheduled job calls {}", first.title())
            }
            (_, [_]) => format!("nothing else calls {}", first.title()),
            _ if group.iter().any(is_scheduled) => "no other requests reach these".into(),
            _ if group.iter().any(is_open) => {
                "these are exposed, or nothing else calls them".into()
            }
            _ => "nothing else calls these".into(),
        };
        let name = names.choose(&[&name]);
        let load = graph.components.len();
        let guess = Guess::new(Kind::Load, why);
        let has_schedule = period.is_some() && !is_background && first.stated.has(Aspect::Rate);
        let stated = Stated::default().and(Aspect::Rate, has_schedule);
        graph.components.push(Component {
            guess,
            period,
            stated,
            is_invented: !has_schedule,
            is_added: true,
            ..Component::new(&name)
        });
        graph.components[load].name = name;

        for entry in group {
            let is_public = graph.components[*entry].is_exposed && graph.kind(*entry).is_service();
            let stated = Stated::default().and(Aspect::Exists, is_public || has_schedule);
            graph.arrows.push(Arrow { stated, ..Arrow::new(load, *entry, Meaning::Uses) });
        }
    }
    Ok(())
}

/// Who can call a block, if a deployment has it. A diagram or a trace does not say.
fn access(graph: &Graph, block: usize) -> Option<Access> {
    let component = &graph.components[block];
    match &component.program {
        None if !component.is_in_cluster => None,
        _ if !component.guess.kind.is_service() => Some(Access::NoPort),
        _ if component.is_exposed => Some(Access::Public),
        program => Some(program.as_ref().map_or(Access::Internal, |program| program.access)),
    }
}

/// Says that nothing can run, and what the parts were taken for instead.
fn no_service(graph: &Graph) -> String {
    let parts =
        graph.components.iter().map(|it| format!("{} ({})", it.title(), it.guess.kind.word()));
    match one_line(&parts.collect::<Vec<_>>().join(", "), 300).as_str() {
        "" => "There is no service here that could run".into(),
        parts => format!("There is no service here that could run, only {parts}"),
    }
}

/// For each component, whether requests or events get there from one of these.
pub fn reachable(graph: &Graph, starts: &[usize]) -> Vec<bool> {
    spread(&successors(graph), starts)
}

/// For each component, where its requests and events go.
fn successors(graph: &Graph) -> Vec<Vec<usize>> {
    let mut successors = vec![Vec::new(); graph.components.len()];
    for Arrow { from, to, meaning, .. } in &graph.arrows {
        match meaning {
            Meaning::Consumes => successors[*to].push(*from),
            _ => successors[*from].push(*to),
        }
    }
    for (from, component) in graph.components.iter().enumerate() {
        for operation in &component.operations {
            operation.event.iter().for_each(|event| successors[event.component].push(from));
            let calls = operation.steps.iter().flat_map(|step| step.calls());
            successors[from].extend(calls.map(|call| call.target.component));
        }
    }
    successors
}

/// For each component, whether it is one of `starts` or a successor of one, however far.
pub fn spread(successors: &[Vec<usize>], starts: &[usize]) -> Vec<bool> {
    let (mut reached, mut open) = (vec![false; successors.len()], starts.to_vec());
    while let Some(next) = open.pop() {
        if !std::mem::replace(&mut reached[next], true) {
            open.extend(&successors[next]);
        }
    }
    reached
}
