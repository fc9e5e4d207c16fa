//! Finds calls: the addresses in the environment, the arguments and the mounted files of each container.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};

use language::assumptions::Aspect;

use super::hosts::Host;
use super::mesh::Call;
use super::objects::{Object, at, first};
use super::routes::Backend;
use super::workloads::{Workload, arguments, command, identify};
use super::{Cluster, Remarks, hosts, operators, ports};
use crate::config::{Config, Form};
use crate::container::{self, Address, Reference};
use crate::gather::Gather;
use crate::graph::{Arrow, Meaning, Stated};
use crate::kind::Kind;
use crate::names::{has_exact_word, is_one_of, one_line, split};
use crate::place::Place;
use crate::value::Value;

/// The most bytes of settings that are searched; those of a ConfigMap count for each container that uses it.
const MAX_SEARCHED: usize = 32 << 20;
/// The longest value in bytes that replaces a `$(VARIABLE)`.
const MAX_EXPANDED: usize = 512;
/// Words in the names of variables that may hold an address.
const ADDRESS_WORDS: &str =
    "url uri host addr address dsn endpoint server servers connection brokers";
/// Words in the names of a web application's two halves.
const FRONTENDS: &str = "frontend front ui web";
const BACKENDS: &str = "backend back api";
const MISSING: &str = "In no file, so the calls to any addresses in them are missing";
const OWN_ADDRESS: &str = "Not taken for calls, because they hold the system's own public address";
const SECRET_ADDRESS: &str =
    "Calls to hosts that only a Secret names are left out, so add them by hand";

/// A variable, a command line or a file of a container.
struct Setting<'a> {
    /// Empty for a command line or a file.
    key: Cow<'a, str>,
    value: Cow<'a, str>,
    /// Whether any of it comes from a Secret.
    is_secret: bool,
    /// The ConfigMap or Secret that it comes from, if the container takes all of that.
    source: Option<Object<'a>>,
    place: Place,
}

impl<'a> Setting<'a> {
    fn new(key: &'a str, value: impl Into<Cow<'a, str>>) -> Setting<'a> {
        Setting {
            key: key.into(),
            value: value.into(),
            is_secret: false,
            source: None,
            place: Place::NOWHERE,
        }
    }

    /// Replaces each `$(VARIABLE)` by its value. The kubelet has variables for each Service, too.
    fn expanded(mut self, variables: &BTreeMap<Cow<'a, str>, Setting<'a>>) -> Setting<'a> {
        let mut pieces = self.value.split("$(");
        let mut text = pieces.next().unwrap_or_default().to_string();
        for piece in pieces {
            let (name, rest) = piece.split_once(')').unwrap_or(("", piece));
            match (variables.get(name), name.strip_suffix("_SERVICE_HOST")) {
                // A password in a URL does not make its host a secret.
                (Some(it), _) if it.is_secret && !is_address_key(name) => text += "$",
                (Some(it), _) if it.value.len() <= MAX_EXPANDED => {
                    self.is_secret |= it.is_secret;
                    text += &it.value;
                }
                (_, Some(service)) => text += &service.replace('_', "-").to_ascii_lowercase(),
                _ => text += "$",
            }
            text += rest;
        }
        self.value = text.into();
        self
    }
}

fn is_address_key(key: &str) -> bool {
    has_exact_word(key, ADDRESS_WORDS)
}

/// The options of a command line whose names say that they hold addresses. Like variables, they may name hosts that no
/// file declares.
fn options<'a>(container: &'a Value<'a>) -> Vec<Setting<'a>> {
    let words = Vec::from_iter(arguments(container).flat_map(|it| it.text().split_whitespace()));
    let option = |(index, word): (usize, &&'a str)| {
        let next = words.get(index + 1).filter(|it| !it.starts_with('-'));
        let (key, value) = word.split_once('=').or(next.map(|it| (*word, *it)))?;
        (key.starts_with('-') && is_address_key(key)).then(|| Setting::new(key, value))
    };
    words.iter().enumerate().filter_map(option).collect()
}

/// The entries of a ConfigMap or a Secret: all, or the one with a key.
fn entries<'a>(object: Object<'a>, only: Option<&str>) -> Vec<Setting<'a>> {
    let is_secret = object.kind == "Secret";
    let mut entries = Vec::new();
    for field in ["data", "stringData"] {
        for (key, value) in object.at(field).fields() {
            if only.is_none_or(|it| key == it) {
                let place = value.place();
                let value = value.text();
                let value =
                    if is_secret && field == "data" { decode(value).into() } else { value.into() };
                let source = only.is_none().then_some(object);
                entries.push(Setting { key: Cow::Borrowed(key), value, is_secret, source, place });
            }
        }
    }
    entries
}

/// The text that Base64 stands for.
fn decode(text: &str) -> String {
    const DIGITS: &[u8] = b"ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
    let (mut bytes, mut buffer, mut bits) = (Vec::new(), 0_usize, 0);
    for digit in text.bytes().filter_map(|c| DIGITS.iter().position(|it| *it == c)) {
        (buffer, bits) = ((buffer << 6 | digit) & 0xffff, bits + 6);
        if bits >= 8 {
            bits -= 8;
            bytes.push((buffer >> bits) as u8);
        }
    }
    String::from_utf8(bytes).unwrap_or_default()
}

/// Reads the settings of a workload's containers.
struct Reader<'a, 'r> {
    objects: &'a super::Objects<'a>,
    workload: &'r Workload<'a>,
    remarks: &'r mut Remarks,
    searched: &'r mut usize,
    config: Config,
}

impl<'a> Reader<'a, '_> {
    /// The entries of what a reference names. One that is missing is remarked on if it may hold addresses.
    fn entries(
        &mut self,
        kind: &'static str,
        reference: &'a Value<'a>,
        only: Option<&str>,
        matters: bool,
    ) -> Vec<Setting<'a>> {
        let name = first(&[reference.get("name").text(), reference.get("secretName").text()]);
        if name.is_empty() || *self.searched > MAX_SEARCHED {
            return Vec::new();
        }
        let namespace = self.workload.object.namespace;
        let Some(object) = self.objects.find(kind, name, namespace) else {
            let generated =
                operators::generated_address(self.objects, name, namespace, only.unwrap_or("uri"));
            if let Some(address) = generated.filter(|_| kind == "Secret") {
                return vec![Setting::new("uri", address)];
            }
            if matters && name != "kube-root-ca.crt" {
                self.remarks.add(MISSING, format!("{kind} {name}"));
            }
            return Vec::new();
        };
        let entries = entries(object, only);
        *self.searched += entries.iter().map(|it| it.value.len() + 32).sum::<usize>();
        entries
    }

    /// The variables of a container in their order, then its command line and its files.
    fn settings(&mut self, container: &'a Value<'a>, matters: bool) -> Vec<Setting<'a>> {
        let (mut variables, mut order) = (BTreeMap::new(), Vec::new());
        for from in container.get("envFrom").items() {
            for (kind, key) in [("ConfigMap", "configMapRef"), ("Secret", "secretRef")] {
                for mut entry in self.entries(kind, from.get(key), None, matters) {
                    entry.key = format!("{}{}", from.get("prefix").text(), entry.key).into();
                    order.push(entry.key.clone());
                    variables.insert(entry.key.clone(), entry);
                }
            }
        }
        for variable in container.get("env").items() {
            let key = variable.get("name").text();
            let mut setting = Setting::new(key, variable.get("value").text()).expanded(&variables);
            setting.place = variable.get("value").place();
            for (kind, path) in
                [("ConfigMap", "valueFrom.configMapKeyRef"), ("Secret", "valueFrom.secretKeyRef")]
            {
                let reference = at(variable, path);
                let only = Some(reference.get("key").text());
                if let Some(entry) =
                    self.entries(kind, reference, only, matters && is_address_key(key)).pop()
                {
                    setting = Setting { key: key.into(), ..entry };
                }
            }
            order.push(key.into());
            variables.insert(key.into(), setting);
        }
        for variable in order.iter().filter_map(|key| variables.get(key)) {
            self.config.add(Form::Variable, &variable.key, &variable.value, &variable.place);
        }
        let expanded = |piece: &'a Value| Setting::new("", piece.text()).expanded(&variables);
        let pieces = Vec::from_iter(arguments(container).map(|piece| (expanded(piece), piece)));
        self.config.add_arguments(pieces.iter().map(|(text, piece)| (&*text.value, piece.place())));

        let line = Setting::new("", command(container)).expanded(&variables);
        let options = options(container).into_iter().map(|it| it.expanded(&variables));
        let arguments: Vec<Setting> = [line].into_iter().chain(options).collect();
        let mut settings: Vec<Setting> =
            order.iter().filter_map(|key| variables.remove(key)).collect();
        settings.extend(arguments);
        let mounts = container.get("volumeMounts").items().iter();
        let mounted: BTreeSet<&str> = mounts.map(|it| it.get("name").text()).gather();
        let volumes = self.workload.pod("volumes").items().iter();
        for volume in volumes.filter(|it| mounted.contains(it.get("name").text())) {
            for source in [volume].into_iter().chain(at(volume, "projected.sources").items()) {
                for (kind, key) in [("ConfigMap", "configMap"), ("Secret", "secret")] {
                    let files =
                        self.entries(kind, source.get(key), None, matters && kind == "ConfigMap");
                    files.iter().for_each(|file| self.config.add_file(&file.value, &file.place));
                    let is_variable =
                        |it: &Setting| !it.value.trim().contains('\n') && !it.key.contains('.');
                    settings.extend(files.into_iter().map(|it| match is_variable(&it) {
                        true => it,
                        false => Setting { key: "".into(), ..it },
                    }));
                }
            }
        }
        settings
    }
}

impl<'a> Cluster<'a> {
    /// Settles the kinds of unknown images, on which the settings of their Pods depend.
    pub fn identify_by_schemes(&mut self) {
        let mut references = Vec::new();
        let mut searched = 0;
        for workload in &self.workloads {
            // `add_calls` reads these settings again, and makes the remarks.
            let mut reader = Reader {
                objects: self.objects,
                workload,
                remarks: &mut Remarks::default(),
                searched: &mut searched,
                config: Config::default(),
            };
            for setting in reader.settings(workload.main, false) {
                for address in container::addresses(&setting.key, &setting.value) {
                    let host = self.hosts.find(&address.host, workload.object.namespace);
                    references.extend(
                        host.map(|host| {
                            Reference::new(workload.component, host.component, &address)
                        }),
                    );
                }
            }
        }
        container::identify_by_schemes(&mut self.graph, &references);
    }

    /// Adds an arrow for each address that a workload is given.
    pub fn add_calls(&mut self) -> Result<(), String> {
        let mut searched = 0;
        let mut users: BTreeMap<(&str, String), BTreeSet<usize>> = BTreeMap::new();
        for index in 0..self.workloads.len() {
            let workload = &self.workloads[index];
            let Workload { object, main, component: from, .. } = *workload;
            let is_active =
                !self.graph.kind(from).is_passive() && self.graph.kind(from) != Kind::Omitted;
            let [containers, init] =
                ["containers", "initContainers"].map(|it| workload.pod(it).items());
            let containers = containers.iter().map(|it| (it, false));
            for (container, is_init) in containers.chain(init.iter().map(|it| (it, true))) {
                let is_aside =
                    identify(container.get("name").text(), container).0.kind == Kind::Omitted;
                if is_aside && !is_init && !std::ptr::eq(container, main) {
                    continue;
                }
                let (workload, remarks) = (&self.workloads[index], &mut self.remarks);
                let mut reader = Reader {
                    objects: self.objects,
                    workload,
                    remarks,
                    searched: &mut searched,
                    config: Config::default(),
                };
                let settings = reader.settings(container, is_active && !is_init);
                if let Some(program) = &mut self.graph.components[from].program {
                    if !std::ptr::eq(container, main) {
                        program.has_unmodelled_pooler |=
                            identify("", container).1 == Some("pgbouncer");
                    } else if program.config.all().next().is_none() {
                        program.config = reader.config;
                    }
                }
                for setting in settings {
                    if is_one_of(&setting.key, "OTEL_SERVICE_NAME DD_SERVICE") && !setting.is_secret
                    {
                        self.graph.components[from].aliases.push(setting.value.to_string());
                    }
                    container::note_link(&mut self.graph, from, &setting.key, &setting.value);
                    for address in container::addresses(&setting.key, &setting.value) {
                        let Some(host) =
                            self.callee(&setting, &address, object, is_active && !is_init)
                        else {
                            continue;
                        };
                        let to = host.component;
                        let backend = Backend::new(host, ports::of_address(&host, &address));
                        self.calls
                            .extend((to != from).then_some(Call { workload: index, backend }));
                        self.graph.mention(from, to, &setting.key);
                        if to == from || self.graph.uses(from, to) {
                            continue;
                        }
                        let why = match setting.source {
                            _ if is_init => "an init container has its address".into(),
                            Some(source) => {
                                users
                                    .entry((source.namespace, source.title()))
                                    .or_default()
                                    .extend(is_active.then_some(from));
                                format!("{} has its address", source.title())
                            }
                            None if setting.key.is_empty() => {
                                "an argument or a mounted file has its address".into()
                            }
                            None => format!("{} has its address", one_line(&setting.key, 60)),
                        };
                        // A whole ConfigMap may have addresses for others, unless it configures a proxy.
                        let is_own = setting.source.is_none()
                            || setting.key.is_empty() && self.graph.kind(from) == Kind::Router;
                        let stated = Stated::default().and(Aspect::Exists, is_own && !is_init);
                        self.graph.connect(Arrow {
                            why,
                            stated,
                            ..Arrow::new(from, to, Meaning::Uses)
                        });
                    }
                }
            }
        }
        for ((_, source), _) in users.into_iter().filter(|(_, users)| users.len() > 1) {
            let head = "Several workloads share these, so some calls to the addresses in them may never happen";
            self.remarks.add(head, source);
        }
        if searched > MAX_SEARCHED {
            let most = MAX_SEARCHED >> 20;
            return Err(format!("The containers have more than {most} MiB of settings"));
        }
        Ok(())
    }

    /// The host that an address names. One that no file declares is added if it may be.
    fn callee(
        &mut self,
        setting: &Setting,
        address: &Address,
        caller: Object,
        may_add: bool,
    ) -> Option<Host<'a>> {
        if let Some(host) = self.hosts.find(&address.host, caller.namespace) {
            return Some(host);
        }
        if !may_add || address.host.split('.').next() == Some("kubernetes") {
            return None;
        }
        let is_host_key = split(&setting.key)
            .last()
            .is_some_and(|word| is_one_of(word, "host hostname addr address"));
        let is_bare_host =
            !address.host.contains('.') && (!address.scheme.is_empty() || is_host_key);
        let is_sure = hosts::is_internal(&address.host)
            && address.is_host
            && (address.host.contains(".svc") || is_bare_host);
        let port = address.port.or(is_sure.then_some(80));
        let address =
            Address { is_doubtful: address.is_doubtful && !is_sure, port, ..address.clone() };
        let guess = container::undeclared(&setting.key, &address)?;
        let is_own = guess.kind == Kind::External && self.is_own_address(&address);
        if is_own || setting.is_secret {
            let head = if is_own { OWN_ADDRESS } else { SECRET_ADDRESS };
            self.remarks
                .add(head, format!("{} of {}", first(&[&setting.key, "a file"]), caller.name));
            return None;
        }
        Some(match address.is_host {
            true => self.add_host(&address.host, caller.namespace, guess),
            false => self.unnamed_host(&address, &setting.key, guess),
        })
    }

    /// The services that only the cluster can call, and that nothing in it is known to.
    fn uncalled(&self) -> Vec<usize> {
        let graph = &self.graph;
        let called: BTreeSet<usize> = graph.arrows.iter().map(|it| it.to).gather();
        let is_uncalled = |it: &usize| {
            graph.kind(*it) == Kind::Service
                && !graph.components[*it].is_exposed
                && !called.contains(it)
        };
        self.hosts.with_services().into_iter().filter(is_uncalled).collect()
    }

    /// Lets the only frontend call the backends that nothing else can reach. Their address is usually in its image.
    pub fn connect_frontend(&mut self) {
        let graph = &self.graph;
        let is_named = |index: usize, words| has_exact_word(&graph.components[index].label, words);
        let is_front = |it: &usize| graph.kind(*it).is_service() && is_named(*it, FRONTENDS);
        let fronts: Vec<usize> = graph.blocks().into_iter().filter(is_front).collect();
        let [front] = fronts[..] else { return };
        if graph.from(front).next().is_some() {
            return;
        }
        let mut backs = self.uncalled();
        backs.retain(|it| *it != front && is_named(*it, BACKENDS));
        for back in backs {
            self.graph.add_use(front, back, "their names suggest it, and no manifest has a caller");
        }
    }

    /// Names the services whose callers are unknown. One that calls others may be the entry, unless another is exposed.
    pub fn remark_on_uncalled(&mut self) {
        let graph = &self.graph;
        let mut services = graph.blocks();
        services.retain(|it| graph.kind(*it).is_service());
        let has_entry = services.iter().any(|it| graph.components[*it].is_exposed);
        for index in self.uncalled().into_iter().filter(|_| services.len() > 1) {
            let uses = |test: fn(Kind) -> bool| graph.from(index).any(|it| test(graph.kind(it.to)));
            // A client of a broker may get its work from there.
            if !uses(|it| it == Kind::Broker) && (has_entry || !uses(Kind::is_service)) {
                let head =
                    "No manifest has the address of these, so only a trace can show who calls them";
                self.remarks.add(head, graph.title(index));
            }
        }
    }
}
