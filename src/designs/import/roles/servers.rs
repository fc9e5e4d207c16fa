//! Reads what the configuration of a server states: its workers, connections, partitions and storage, and the timeouts
//! and retries of a proxy.

use kernel::time::Duration;
use language::assumptions::Aspect;
use language::keys;
use language::limits::COUNT;

use crate::config::{Config, Entry, Form};
use crate::graph::{Component, Policy, Program, Setting};
use crate::kind::Kind;
use crate::names::{has_word_prefix, is_one_of};
use crate::place::Place;
use crate::units::duration;
use crate::value::Value;

/// The most retries of an edge, and the most partitions of a broker.
pub const MAX_RETRIES: u16 = 100;
pub const MAX_PARTITIONS: u16 = 1_000;

/// How many requests or jobs a container handles at a time.
pub struct Workers {
    /// Each has pools of its own.
    pub processes: u16,
    pub total: u16,
    pub is_async: bool,
    /// Whether each usually holds a connection to a database. The threads of a JVM share a small pool.
    pub hold_connections: bool,
    pub place: Place,
}

impl Workers {
    pub fn of(config: &Config) -> Option<Workers> {
        let runs = |servers| config.mentions(servers);
        let positive = |keys| {
            let entry = config.get(keys)?;
            // Puma has the least and the most: `-t 1:5`, `threads 1, 5`.
            let most: u16 = entry.value.rsplit([':', ' ']).next()?.parse().ok()?;
            (most > 0).then_some((most, entry))
        };
        let option = |servers, keys| positive(keys).filter(|_| runs(servers));

        let processes = option("gunicorn puma hypercorn", "w")
            .or(option("celery", "c concurrency celeryworkerconcurrency celeryconcurrency"))
            .or(positive(
                "workers processes webconcurrency webworkers gunicornworkers uvicornworkers pumaworkers \
                 uwsgiprocesses uwsgiworkers pmmaxchildren phpfpmpmmaxchildren phpfpmmaxchildren",
            ));
        let of_jvm =
            positive("servertomcatthreadsmax servertomcatmaxthreads serverjettythreadsmax");
        let threads = of_jvm.or(option("puma", "t")).or(option("sidekiq", "c")).or(positive(
            "threads maxthreads workerthreads gunicornthreads uwsgithreads railsmaxthreads pumamaxthreads \
             concurrency workerconcurrency sidekiqconcurrency",
        )
        .filter(|_| !runs("celery") || processes.is_none()));
        let (_, entry) = processes.or(threads)?;

        let class = config.get("k workerclass gunicornworkerclass pool p");
        let is_async = runs("uvicorn hypercorn node npm")
            || class.is_some_and(|class| {
                has_word_prefix(&class.value, "gevent eventlet uvicorn tornado aiohttp")
            });
        // These run one thread in a process unless they are told otherwise. Any other variable is an application's own.
        let is_complete = runs("gunicorn uwsgi uvicorn hypercorn celery pm")
            || threads.is_some() && runs("puma rails sidekiq tomcat jetty");
        let is_read = entry.form != Form::Variable
            || of_jvm.is_some()
            || is_one_of(&entry.words.concat(), "webconcurrency railsmaxthreads");

        let [processes, threads] =
            [processes, threads].map(|stated| stated.map_or(1, |(number, _)| number));
        Some(Workers {
            // Celery counts green threads with the same option.
            processes: if is_async && runs("celery") && !runs("gunicorn uvicorn") {
                1
            } else {
                processes
            },
            total: processes.saturating_mul(threads).min(COUNT),
            is_async,
            hold_connections: is_complete && !is_async && of_jvm.is_none(),
            place: entry.place.guessed_if(!is_complete || !is_read),
        })
    }
}

pub fn configure(component: &mut Component, program: &Program) {
    let config = &program.config;
    let limit = match component.guess.kind {
        Kind::Service => {
            // An application's own variable may count anything.
            let workers = Workers::of(config).filter(|own| !own.place.is_guess);
            workers.map(|workers| {
                component.settings.extend(workers.is_async.then(|| Setting::flag(keys::ASYNC)));
                (keys::WORKERS, (workers.total, workers.place))
            })
        }
        // PgBouncer refuses further clients.
        Kind::Router => config.ending("maxclientconn").map(|most| {
            component.set(keys::QUEUE, "0");
            (keys::WORKERS, most)
        }),
        Kind::Store => connection_limit(config).map(|most| (keys::MAX_CONNECTIONS, most)),
        Kind::Broker => config
            .ending("numpartitions")
            .map(|(number, place)| (keys::PARTITIONS, (number.min(MAX_PARTITIONS), place))),
        _ => None,
    };
    if let Some((key, (number, place))) = limit {
        component.stated.set(Aspect::Workers, !place.is_guess);
        component.state(key, number, place);
    }

    let has_no_log = config.get("appendonly").is_none_or(|entry| entry.value == "no");
    // A sample of an environment file does not say how the data is kept.
    let snapshots = config.get("save").filter(|entry| !entry.place.is_guess);
    let no_snapshots = snapshots.filter(|entry| entry.value.is_empty() && has_no_log);
    let (storage, note, place) = match (&program.volatile, no_snapshots) {
        (_, Some(entry)) => ("memory", "it saves nothing to disk", &entry.place),
        (Some(volatile), _) => (volatile.storage, volatile.why, &volatile.place),
        _ => return,
    };
    let is_meant_to_last = match component.guess.kind {
        Kind::Cache => false,
        Kind::Broker if component.product() == Some("nats") => config.mentions("js jetstream"),
        kind => kind.is_passive(),
    };
    if is_meant_to_last {
        component.note(note);
        component.state(keys::STORAGE, storage, place.clone());
    }
}

/// A server's own limit. A variable such as `POOL_MAX_CONNECTIONS` may come from a file that it shares with its clients.
pub fn connection_limit(config: &Config) -> Option<(u16, Place)> {
    let entry = config.get(
        "maxconnections maxconns netmaxincomingconnections postgresqlmaxconnections \
         postgresmaxconnections mysqlmaxconnections mariadbmaxconnections",
    );
    let entry = entry.or(config.get("n").filter(|_| config.get("postgres").is_some()))?;
    // Only some images read these variables.
    Some((entry.positive()?, entry.place.guessed_if(entry.form == Form::Variable)))
}

/// A time, in this unit if it has none.
pub fn time(text: &str, unit: &str) -> Option<Duration> {
    let unit = if text.ends_with(char::is_alphabetic) { "" } else { unit };
    duration(&Value::Scalar(format!("{}{unit}", text.replace("min", "m")).into()))
}

/// Overrides a policy with the directives of nginx or HAProxy. Sections are not told apart, so a directive with several
/// values is a guess.
pub fn read_directives(config: &Config, policy: &mut Policy) {
    let directive = |key: &str, start: &str| {
        let fits = |entry: &Entry| entry.words.concat() == key && entry.value.starts_with(start);
        let last = config.find(fits)?;
        let differs = |other: &Entry| other.form == last.form && other.value != last.value;
        let has_rival = config.all().any(|other| fits(other) && differs(other));
        Some((last.value[start.len()..].trim(), last.place.guessed_if(has_rival)))
    };

    for (key, start, unit) in [("proxyreadtimeout", "", "s"), ("timeout", "server ", "ms")] {
        if let Some((text, place)) = directive(key, start)
            && let Some(timeout) = time(text, unit)
        {
            policy.timeout = Some(timeout);
            policy.places.set(keys::TIMEOUT, place);
        }
    }
    for (key, first_attempts) in [("proxynextupstreamtries", 1), ("retries", 0)] {
        if let Some((text, place)) = directive(key, "")
            && let Ok(number) = text.parse::<u16>()
        {
            // With 0, nginx has no limit.
            let retries = number.checked_sub(first_attempts).unwrap_or(MAX_RETRIES);
            policy.state(keys::RETRIES, retries.min(MAX_RETRIES), place);
        }
    }
    if let Some((conditions, place)) = directive("proxynextupstream", "") {
        let classes = [
            ("error", "refused,reset"),
            ("timeout", "timeout"),
            ("http_503 http_429", "overload"),
            ("http_500 http_502 http_504", "error"),
        ];
        let is_listed = |names| conditions.split(' ').any(|name| is_one_of(name, names));
        let listed = classes.into_iter().filter(|(names, _)| is_listed(*names));
        match Vec::from_iter(listed.map(|(_, class)| class)).join(",").as_str() {
            "" => policy.state(keys::RETRIES, 0, place),
            classes => policy.state(keys::RETRY_ON, classes, place),
        }
    }
}
