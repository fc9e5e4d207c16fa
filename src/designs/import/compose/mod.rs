//! Reads Compose files.
//!
//! `project` loads them by the specification, with `variables` and `service`. Each service becomes a component here;
//! `hints` corrects its kind, `calls` finds the arrows that the files state and `networks` allow, and `roles` corrects
//! them. `configuration` gathers what tunes a service, and `unmodelled` names the settings that remain.
//!
//! | In the file | In the design |
//! |---|---|
//! | A well-known image; else the service's name or port, or the scheme of its address | a store, cache, broker, router, external dependency or load |
//! | Monitoring, operators' tools, configuration and discovery servers, a `base` template, backups, tests, one-off jobs, 0 replicas, inactive profiles | left out; a service that waits for a job uses the job's stores |
//! | `depends_on`, `links`, an address in the environment, the command, a build argument or a config | a call |
//! | `depends_on` between services, without an address | a call, marked as a guess; only an order of starting if both share their image and a store, or if the first has the address of a service that calls the second |
//! | `required: false` in `depends_on` | an optional call, as a guess |
//! | `networks`, `network_mode` | no call without a common network or a published port; an alias holds only in its network; no call to the internet from `internal` networks |
//! | `deploy.mode` | `replicated-job` and `global-job` are left out; `global` has one replica, with a remark |
//! | `restart_policy`, or else `restart` | `supervised`, and `restart` from its `delay` |
//! | A service that mounts a proxy's configuration and waits for services, but for no store | a router |
//! | `container_name`, `hostname`, aliases, a published port on `localhost` or in a URL with an IP address | other addresses of the service |
//! | A host that no file declares | a store, cache or broker by its scheme or port, else an external dependency |
//! | Traefik and Caddy labels, `VIRTUAL_HOST`, a proxy's mounted configuration | the backends of a router; without these, its dependencies, as a guess |
//! | A Redis called `broker` or `queue` | a broker |
//! | A service without ports called `beat`, `cron`, `clock` or `scheduler` | started every 5 s, a placeholder |
//! | `kafka1` to `kafka3`, a primary and its replicas | one block |

mod calls;
mod configuration;
mod hints;
mod networks;
mod project;
mod restarts;
mod roles;
mod service;
mod unmodelled;
mod variables;

use language::assumptions::Aspect;

use crate::Context;
use crate::container::{self, Container};
use crate::gather::Gather;
use crate::graph::{Access, Build, Graph, MAX_COMPONENTS, Program};
use crate::kind::{Basis, Guess, Kind};
use crate::names::{has_exact_word, is_one_of, one_line};
use crate::roles::PERIOD;
use crate::source::Document;
use crate::value::Value;
use calls::Calls;
use project::{Files, Project};
use service::{LINE_BREAK, Owned, join, listed, short_or};
use variables::{missing, plain};

/// Whether a text looks like a Compose file, in YAML or JSON.
pub fn recognises(text: &str) -> bool {
    if text.trim_start().starts_with('{') {
        let has =
            |key: &str| text.contains(&format!("\"{key}\"")) || text.contains(&format!("{key}:"));
        return has("services")
            && (has("image") || has("build"))
            && !has("spans")
            && !has("apiVersion");
    }
    let indent = |line: &str| line.len() - line.trim_start().len();
    let lines = || {
        text.lines().filter(|it| !it.trim().is_empty() && !it.trim_start().starts_with(['#', '-']))
    };
    let margin = lines().map(indent).min().unwrap_or(0);
    let has = |is_top: bool, keys: &[&str]| {
        let mut found = lines()
            .filter(|it| (indent(it) == margin) == is_top)
            .filter_map(|it| it.split_once(':'));
        found.any(|(key, _)| keys.contains(&key.trim().trim_matches(['"', '\''])))
    };
    // Version 1 has its services at the top. The files of CI systems have images and services too.
    let is_other = has(
        true,
        &["apiVersion", "jobs", "stages", "steps", "pipelines", "language", "image", "openapi"],
    );
    !is_other
        && (has(true, &["services", "include"])
            || has(false, &["image", "build"]) && has(false, &["links", "ports", "environment"]))
}

/// Reads the files of one project.
pub fn read(documents: &[Document], cx: Context) -> Result<Graph, String> {
    let (project, mut files) = load(documents, cx)?;
    let all = project.services.fields();
    if all.len() > MAX_COMPONENTS {
        return Err(format!("An import reads at most {MAX_COMPONENTS} parts"));
    } else if all.is_empty() {
        let missing: Vec<String> = files.missing.into_iter().collect();
        return Err(documents[0].error(match missing.is_empty() {
            true => "This Compose file has no services".into(),
            false => format!(
                "This file only includes others, which cannot be read: {}",
                one_line(&missing.join(", "), 400)
            ),
        }));
    }
    let title =
        if project.name.is_empty() { "A design from a Compose file" } else { &project.name };
    let mut graph = Graph { title: title.into(), ..Graph::default() };
    let mut services: Vec<Service> =
        all.iter().map(|(name, value)| Service::new(name, value)).collect();
    let dependencies = all.iter().flat_map(|it| it.1.get("depends_on").fields());
    for (job, _) in
        dependencies.filter(|it| it.1.get("condition").text() == "service_completed_successfully")
    {
        services.iter_mut().filter(|it| *job == it.name).for_each(|it| it.is_job = true);
    }
    services.iter_mut().for_each(|service| service.declare(&mut graph));
    for (component, service) in graph.components.iter_mut().zip(&services) {
        component.program = Some(service.program(&services));
    }
    hints::apply(&mut graph, &services);
    apply_profiles(&mut graph, &services, &project, &cx.options.profiles)?;
    let mut calls = Calls::find(&mut graph, &services, &project, &mut files);
    calls.apply_roles();
    let mut unset = calls.unset;
    let mut global = Vec::new();
    for (service, component) in
        services.iter().zip(&mut graph.components).filter(|(_, own)| own.is_block())
    {
        if service.image.is_empty() && !service.is_built {
            unset.extend(missing(service.value.get("image").text()).map(String::from));
        }
        unset.extend(missing(service.replicas()).map(String::from));
        global.extend((service.mode() == "global").then_some(service.name));
        service.configure(component, &project, &mut files);
    }
    container::join_clusters(&mut graph);
    unmodelled::remark(&mut graph, &services);
    graph.list("These run once on each machine, and no file says how many there are, so each has one replica", global);
    let head = "These files cannot be read, so their services and addresses are missing";
    graph.list(head, files.missing);
    graph.list("Read in place of missing files, so their values are a guess", files.samples);
    graph.list("These variables have no value, so calls, kinds or replicas may be wrong", unset);
    Ok(graph)
}

/// Loads the documents in their order, except those that another includes or extends.
fn load<'a>(documents: &[Document], cx: Context<'a>) -> Result<(Project, Files<'a>), String> {
    let mut roots = Vec::from_iter(documents);
    if roots.len() > 1 {
        let mut files = Files::new(cx);
        let mut referenced = Vec::new();
        for root in &roots {
            // Alone, a file may lack what another one has.
            _ = files.load(&[root], &cx.options.variables);
            let own = join("", root.file);
            referenced
                .extend(std::mem::take(&mut files.referenced).into_iter().filter(|it| *it != own));
        }
        let is_root = |it: &&Document| !referenced.contains(&join("", it.file));
        if roots.iter().any(is_root) {
            roots.retain(is_root);
        }
    }
    let mut files = Files::new(cx);
    Ok((files.load(&roots, &cx.options.variables)?, files))
}

/// Leaves out the services whose profiles are not active.
fn apply_profiles(
    graph: &mut Graph,
    services: &[Service],
    project: &Project,
    chosen: &[String],
) -> Result<(), String> {
    let profiles = |it: &Service| texts(it.value.get("profiles"));
    let all: std::collections::BTreeSet<String> = services.iter().flat_map(profiles).gather();
    if let Some(unknown) = chosen.iter().find(|it| *it != "*" && !all.contains(*it)) {
        let known = if all.is_empty() { "none".into() } else { Vec::from_iter(all).join(", ") };
        return Err(one_line(&format!("There is no profile “{unknown}”; there are {known}"), 400));
    }
    graph.profiles = all.into_iter().collect();
    let mut active = chosen.to_vec();
    if let (Some(names), []) = (project.variables.0.get("COMPOSE_PROFILES"), chosen) {
        active.extend(names.split(',').map(|it| it.trim().to_string()));
    }
    let runs = |service: &Service, active: &[String]| {
        let own = profiles(service);
        own.is_empty() || active.iter().any(|it| it == "*" || own.contains(it))
    };
    let own = Vec::from_iter(graph.of_kind(Kind::Service).into_iter().map(|at| &services[at]));
    if let Some(first) = own.first()
        && chosen.is_empty()
        && !own.iter().any(|it| runs(it, &active))
    {
        let profile = profiles(first).swap_remove(0);
        graph.remark(format!(
            "No service runs without a profile, so the profile {profile} is active"
        ));
        active.push(profile);
    }
    for (service, component) in
        services.iter().zip(&mut graph.components).filter(|it| !runs(it.0, &active))
    {
        let why = format!("it only runs with the profile {}", profiles(service).join(" or "));
        component.guess = Guess::stated(Kind::Omitted, why);
    }
    Ok(())
}

/// The texts in a list, without the empty ones.
fn texts(value: &Value) -> Vec<String> {
    listed(value).iter().map(|it| plain(it.text())).filter(|it| !it.is_empty()).collect()
}

/// A service of the project.
struct Service<'a> {
    name: &'a str,
    value: &'a Owned,
    image: String,
    is_built: bool,
    /// Its entrypoint and its command.
    command: String,
    /// The ports inside the container, and those on the host.
    ports: Vec<u16>,
    published: Vec<u16>,
    /// The names under which a proxy offers it.
    public_hosts: Vec<String>,
    /// Whether it runs once.
    is_job: bool,
}

impl<'a> Service<'a> {
    fn new(name: &'a str, value: &'a Owned) -> Service<'a> {
        let (mut ports, mut published) = (Vec::new(), Vec::new());
        let number = |text: &str| text.split(['/', '-']).next()?.parse::<u16>().ok();
        for port in ["ports", "expose"].iter().flat_map(|it| listed(value.get(it))) {
            let text = short_or(port, "target");
            let mut parts = text.rsplit(':');
            ports.extend(parts.next().and_then(number));
            published.extend(number(parts.next().unwrap_or(port.get("published").text())));
        }
        let mut service = Service {
            name,
            value,
            image: plain(value.get("image").text()),
            is_built: *value.get("build") != Value::NULL,
            command: format!("{} {}", value.get("entrypoint").text(), value.get("command").text())
                .replace(LINE_BREAK, ""),
            ports,
            published,
            public_hosts: Vec::new(),
            is_job: false,
        };
        let rules = service
            .tags()
            .filter(|it| it.0.ends_with(".rule") || is_one_of(it.0, "VIRTUAL_HOST DOMAIN caddy"));
        service.public_hosts =
            rules.flat_map(|it| it.1.split(['`', ',', ':', ' '])).map(plain).collect();
        service
    }

    /// Adds its component.
    fn declare(&mut self, graph: &mut Graph) {
        let command = plain(&self.command);
        let Service { name, is_built, .. } = *self;
        let container =
            Container { name, image: &self.image, is_built, ports: &self.ports, command: &command };
        let at = graph.component(name);
        let component = &mut graph.components[at];
        let replicas = plain(self.replicas()).parse::<u64>().ok();
        component.replicas =
            replicas.map(|it| u16::try_from(it).unwrap_or(u16::MAX)).filter(|it| *it > 0);
        let is_default = self.replicas().is_empty() && self.mode() != "global";
        component.stated.set(Aspect::Replicas, replicas.is_some() || is_default);
        component.is_exposed = !listed(self.value.get("ports")).is_empty();
        component.guess = match replicas {
            Some(0) => Guess::stated(Kind::Omitted, "it has 0 replicas"),
            _ if self.mode().ends_with("-job") => {
                Guess::stated(Kind::Omitted, "its deploy.mode is that of a job")
                    .based_on(Basis::RunsOnce)
            }
            _ if self.is_job => Guess::stated(Kind::Omitted, "it runs once at the start"),
            _ => container::guess(&container),
        };
        let is_own = component.guess == Guess::default();
        let is_base = is_one_of(name, "base app-base common") && command.trim().is_empty();
        if is_own && is_base && self.ports.is_empty() && self.dependencies().is_empty() {
            component.guess =
                Guess::new(Kind::Omitted, "it looks like a template for other services");
        }
        self.set_restarts(component);
        component.aliases.extend(container::product(&container).map(String::from));
        component.aliases.extend(self.hosts());
        self.is_job |= component.guess.basis == Basis::RunsOnce
            || component.guess.kind == Kind::Omitted && container::is_setup(name);
        let is_scheduler = has_exact_word(name, "beat celerybeat cron scheduler clock clockwork");
        if is_scheduler && component.guess.kind == Kind::Service && self.ports.is_empty() {
            component.period = Some(PERIOD);
            component.note("guess: its name is that of a scheduler");
        }
    }

    /// What it runs, among all services of its project.
    fn program(&self, all: &[Service]) -> Program {
        let build = self.value.get("build");
        let build = self.is_built.then(|| Build {
            context: short_or(build, "context"),
            recipe: all.iter().position(|other| other.value.get("build") == build).unwrap_or(0),
        });
        let access = match self.ports[..] {
            _ if self.tags().any(|(key, _)| key.ends_with(".rule") || key == "VIRTUAL_HOST") => {
                Access::Public
            }
            _ if self.value.get("network_mode").text() == "host" => Access::Public,
            [] => Access::NoPort,
            _ => Access::Internal,
        };
        Program { build, access, ..Program::new(&self.image, plain(&self.command)) }
    }

    fn mode(&self) -> &str {
        self.value.get("deploy").get("mode").text()
    }

    fn replicas(&self) -> &str {
        if self.mode() == "global" {
            return "";
        }
        let deploy = self.value.get("deploy").get("replicas").text();
        if deploy.is_empty() { self.value.get("scale").text() } else { deploy }
    }

    /// Its host names besides its own name.
    fn hosts(&self) -> Vec<String> {
        let aliases = self.value.get("networks").fields().iter().map(|it| it.1.get("aliases"));
        ["container_name", "hostname"]
            .map(|it| self.value.get(it))
            .into_iter()
            .chain(aliases)
            .flat_map(texts)
            .collect()
    }

    /// The names of the services that it depends on or links to.
    fn dependencies(&self) -> Vec<String> {
        let mut names: Vec<String> =
            self.value.get("depends_on").fields().iter().map(|it| it.0.to_string()).collect();
        let links = texts(self.value.get("links"));
        names.extend(links.iter().filter_map(|it| it.split(':').next()).map(String::from));
        names
    }

    /// Whether it links to the other, which gives it an address.
    fn links_to(&self, other: &Service) -> bool {
        texts(self.value.get("links")).iter().any(|it| it.split(':').next() == Some(other.name))
    }

    /// Its labels and its environment.
    fn tags(&self) -> impl Iterator<Item = (&'a str, &'a str)> + use<'a> {
        let maps = [
            self.value.get("labels"),
            self.value.get("deploy").get("labels"),
            self.value.get("environment"),
        ];
        maps.into_iter().flat_map(Value::fields).map(|(key, value)| (&**key, value.text()))
    }

    /// The name of the service whose network stack it uses.
    fn network_owner(&self) -> Option<&'a str> {
        self.value.get("network_mode").text().strip_prefix("service:")
    }

    fn is_in(&self, network: &str) -> bool {
        let networks = self.value.get("networks").fields();
        networks.iter().any(|it| it.0 == network) || networks.is_empty() && network == "default"
    }
}
