//! What Compose files and Kubernetes manifests share: what a container is, and whom its settings name.

mod addresses;
mod clusters;
mod products;
mod schemes;

use crate::config::Config;
use crate::graph::Graph;
use crate::kind::{Basis, Guess, Kind};
use crate::names::{has_exact_word, is_one_of, split, stem};
use products::Product;

pub use addresses::{Address, addresses, has_host};
pub use clusters::join_clusters;
pub use products::{COORDINATION, Role, TOOL};
pub use schemes::{Reference, identify_by_schemes};

/// What tells the kind of a container.
#[derive(Clone, Copy, Default)]
pub struct Container<'a> {
    /// The name of its service or workload.
    pub name: &'a str,
    /// Its image as written, with registry and tag.
    pub image: &'a str,
    /// Whether the image is built from the project's sources.
    pub is_built: bool,
    /// The ports on which it listens.
    pub ports: &'a [u16],
    /// Its entrypoint and arguments, joined by spaces.
    pub command: &'a str,
}

/// Words that do not change what a product's name says: `redis-master` is Redis, but `redis-worker` is not.
const QUALIFIERS: &str = "master primary leader replica slave secondary follower standby main node server cluster \
                          local dev test prod broker";

/// The kind of a container: by its image, or else by its name and its ports.
pub fn guess(container: &Container) -> Guess {
    let (name, path) = (container.name, path(container.image));
    let image = path.rsplit('/').next().unwrap_or_default();
    let (words, command) = (split(name), split(container.command));
    let has = |words: &[String], any: &str| words.iter().any(|word| is_one_of(word, any));
    let ends = |any: &str| words.last().is_some_and(|word| is_one_of(word, any));
    let with = |role, why: String| match role {
        Role::Is(kind) => Guess::new(kind, why),
        Role::Aside(what) => Guess::new(Kind::Omitted, format!("it is {what}")),
    };
    if let Some((product, role)) = products::of_image(&path) {
        // The image of a server also has its tools.
        let is_server = matches!(role, Role::Is(kind) if kind.is_passive());
        if is_server
            && (has(&words, "sentinel zookeeper arbiter nsqlookupd namesrv")
                || has(&command, "sentinel"))
        {
            return with(COORDINATION, String::new());
        } else if is_server && ends("cli client backup backups dump console nsqadmin") {
            return with(TOOL, String::new());
        } else if is_server && is_setup(name) {
            return one_off();
        } else if role == Role::Is(Kind::Cache) && product != "memcached" && ends("broker queue") {
            return Guess::new(Kind::Broker, format!("it is {product}, and called {name}"));
        } else if !has(&command, "flower") {
            return match role {
                Role::Is(Kind::Service) => Guess::default(),
                _ => with(role, format!("its image is {product}")).based_on(Basis::Image),
            };
        }
    }
    let exports = |text: &str| {
        let words = split(text);
        let is_watched = |it: &String| {
            products::named(it).is_some()
                || is_one_of(it, "node blackbox jmx mysqld metrics snmp process apache")
        };
        words.iter().any(|it| it == "exporter") && words.iter().any(is_watched)
    };
    if exports(image) || exports(name) || path.contains("prom") && image.ends_with("exporter") {
        return with(products::MONITORING, String::new());
    } else if has(&command, "celery") && has(&command, "flower")
        || container.command.contains("--watch")
            && container.ports.is_empty()
            && has(&command, "build css webpack tsc")
        || path.starts_with("selenium/")
    {
        return with(TOOL, String::new());
    } else if is_setup(name) && container.ports.is_empty() {
        return one_off();
    }
    let called = format!("it is called {name}");
    let bare = words
        .iter()
        .map(|it| unnumbered(it))
        .filter(|it| !it.is_empty() && !is_one_of(it, QUALIFIERS));
    let bare = bare.collect::<Vec<_>>().join("-");
    if let Some((_, role)) = products::named(&bare) {
        return by_name(role, name);
    }
    if is_one_of(&bare, "otel-collector otelcol otel") {
        return with(products::MONITORING, String::new());
    }
    let registries =
        "configserver discoveryserver eurekaserver namingserver serviceregistry servicediscovery";
    if is_one_of(&words.concat(), registries) {
        return by_name(COORDINATION, name);
    }
    let listens = container.ports.iter().find_map(|port| Some((port, products::of_port(*port)?)));
    let serves_web =
        container.ports.iter().any(|it| [80, 443, 3000, 5000, 8000, 8080].contains(it));
    let last = bare.rsplit('-').next().unwrap_or_default();
    let by_last =
        products::named(last).filter(|_| !is_one_of(&bare.replace(last, ""), "to- from-"));
    match (listens, by_last) {
        (Some((port, (product, role))), _) if !serves_web => {
            with(role, format!("it listens on port {port}, as {product} does"))
        }
        _ if bare.contains("-to-") || bare.contains("-from-") => Guess::default(),
        (_, Some((_, Role::Is(kind))))
            if kind == Kind::Router || kind.is_passive() && !serves_web =>
        {
            Guess::new(kind, called)
        }
        _ if is_one_of(last, "db database") && !serves_web => Guess::new(Kind::Store, called),
        _ if is_one_of(last, "proxy gateway apigateway lb loadbalancer balancer ingress")
            && !has(&words, "payment payments sms") =>
        {
            Guess::new(Kind::Router, called)
        }
        _ if is_one_of(
            &bare.replace('-', ""),
            "loadgenerator loadgen loadtest loadtester trafficgenerator",
        ) =>
        {
            Guess::new(Kind::Load, called)
        }
        _ if container.is_built || !container.ports.is_empty() => Guess::default(),
        _ if last == "cache" => Guess::new(Kind::Cache, called),
        _ => Guess::default(),
    }
}

/// The guess for a container that only its name gives a role. The names of monitoring products and tools are also
/// ordinary words, so the reason says so.
pub fn by_name(role: Role, name: &str) -> Guess {
    match role {
        Role::Is(Kind::Service) => Guess::default(),
        Role::Is(kind) => Guess::new(kind, format!("it is called {name}")),
        Role::Aside(what) => Guess::new(Kind::Omitted, format!("its name says that it is {what}")),
    }
}

/// The guess for a job that runs once, which is left out.
fn one_off() -> Guess {
    Guess::new(Kind::Omitted, "it looks like a job that runs once").based_on(Basis::RunsOnce)
}

/// Whether a name is that of a job that prepares the system.
pub fn is_setup(name: &str) -> bool {
    const JOBS: &str = "init initdb initializer setup migrate migration migrations migrator seed seeder bootstrap createbuckets";
    let last = split(name).pop().unwrap_or_default();
    has_exact_word(name, JOBS) && !is_one_of(&last, "service svc api server app ui web worker")
}

/// The name of a container's product, if its image or else its name tells it.
pub fn product(container: &Container) -> Option<&'static str> {
    let named = || products::named(stem(container.name).unwrap_or(container.name));
    products::of_image(&path(container.image)).or_else(named).map(|it| it.0)
}

/// The kind of a host that no file declares, from the address and the key of its setting. `None` if nothing
/// suggests that it is a host at all, or one that requests go to.
pub fn undeclared(key: &str, address: &Address) -> Option<Guess> {
    let words = split(key);
    let by_key =
        || words.iter().find_map(|it| products::of_scheme(it).or_else(|| products::named(it)));
    let known: Option<Product> = products::of_scheme(&address.scheme)
        .or_else(|| products::of_port(address.port?))
        .or_else(by_key);
    let has = |any: &str| words.iter().any(|it| is_one_of(it, any));
    let is_telemetry = has(
        "otel otlp opentelemetry sentry apm tracing trace metrics log logs statsd telemetry dd",
    );
    let kind = match known {
        _ if is_telemetry || address.is_doubtful => return None,
        // `EMAIL_BACKEND=app.mail.Smtp` names a class.
        _ if address.scheme.is_empty()
            && address.port.is_none()
            && words.last().is_some_and(|it| it == "backend") =>
        {
            return None;
        }
        Some((_, Role::Aside(_))) => return None,
        Some((_, Role::Is(kind))) if kind.is_passive() => kind,
        _ if has("db database datasource") => Kind::Store,
        _ if address.scheme.is_empty() && address.port.is_none() && !has("smtp mail email api") => {
            return None;
        }
        _ => Kind::External,
    };
    let why = match known.filter(|_| kind.is_passive()) {
        Some((product, _)) => {
            format!("no file declares it, and its address looks like that of {product}")
        }
        None => "a setting has its address, but no file declares it".into(),
    };
    let product = known.filter(|(_, role)| *role == Role::Is(kind)).map(|(product, _)| product);
    Some(Guess { product, ..Guess::new(kind, why) })
}

/// The store, cache or broker with exactly this name.
pub fn data_product(name: &str) -> Option<&'static str> {
    let (product, role) = products::named(name)?;
    matches!(role, Role::Is(kind) if kind.is_passive()).then_some(product)
}

/// Whether a product is usually of this kind.
pub fn is_usually(product: &str, kind: Kind) -> bool {
    products::named(product).is_some_and(|(_, role)| role == Role::Is(kind))
}

/// The store, cache or broker that a text names, unless it names several.
pub fn data_product_in(text: &str) -> Option<&'static str> {
    let text = text.to_lowercase();
    let mut named = text.split(|c: char| !c.is_alphanumeric()).filter_map(data_product);
    named.next().filter(|first| named.all(|other| other == *first))
}

/// Notes a setting that has an address, but whose key says that nothing calls it.
pub fn note_link(graph: &mut Graph, from: usize, key: &str, value: &str) {
    if addresses::is_link(key, value) {
        graph.ignore_setting(from, key);
    }
}

/// Whether a mount at this path has the data of a product: where its configuration says, or else its official image.
pub fn holds_data(product: &str, config: &Config, path: &str) -> bool {
    let folder = match (config.get("pgdata datadir dbpath kafkalogdirs"), product) {
        (Some(stated), _) => stated.value.clone(),
        (_, "postgres") => "/var/lib/postgresql/data".into(),
        (_, "mariadb") => "/var/lib/mysql".into(),
        (_, "mongodb" | "redis" | "valkey") => "/data/db".into(),
        _ => format!("/var/lib/{product}/data"),
    };
    !path.is_empty()
        && format!("{folder}/").starts_with(&format!("{}/", path.trim_end_matches('/')))
}

/// The library that keeps its job queue in Redis, if a setting's key or a command names one.
pub fn job_queue(text: &str) -> Option<&'static str> {
    let words = split(text);
    let has = |word: &str| words.iter().any(|it| it.eq_ignore_ascii_case(word));
    let libraries = [
        "Celery", "Sidekiq", "Bull", "BullMQ", "RQ", "rqworker", "Resque", "Dramatiq", "Huey",
        "arq",
    ];
    libraries.into_iter().find(|it| has(it)).filter(|_| !has("result") && !has("cache"))
}

/// An image's name in lower case, without its tag and digest.
fn path(image: &str) -> String {
    let image = image.split('@').next().unwrap_or_default();
    let tag = image.rfind(':').filter(|at| !image[*at..].contains('/'));
    image[..tag.unwrap_or(image.len())].trim().to_ascii_lowercase()
}

/// A word without the digits at its end, unless they belong to a product's name.
fn unnumbered(word: &str) -> &str {
    if products::named(word).is_some() {
        word
    } else {
        word.trim_end_matches(|c: char| c.is_ascii_digit())
    }
}
