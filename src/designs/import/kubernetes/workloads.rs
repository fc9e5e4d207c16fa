//! Makes components of workloads, and finds out which of them each Service selects.

use std::collections::{BTreeMap, BTreeSet};

use language::assumptions::Aspect;
use language::keys;

use super::Cluster;
use super::hosts::{self, Host};
use super::objects::{Object, WORKLOADS, at, first, is_same_namespace};
use crate::container::{self, Container};
use crate::graph::{Access, Arrow, MAX_COMPONENTS, Meaning, Program};
use crate::kind::{Guess, Kind};
use crate::names::{has_exact_word, is_one_of, split};
use crate::units;
use crate::value::Value;

/// Words in the names of containers that only accompany an application.
const SIDECARS: &str =
    "sidecar istio linkerd daprd cloudsql vault reloader exporter metrics logger";
/// Words that tell the versions of an application apart.
const VERSIONS: &str = "v canary stable primary baseline blue green preview active old new";
/// The number of machines, for DaemonSets.
const MACHINES: u16 = 3;

/// An object that has Pods.
pub struct Workload<'a> {
    pub object: Object<'a>,
    /// The `metadata` and `spec` of its Pods.
    pub template: &'a Value<'a>,
    /// The container that does its work.
    pub main: &'a Value<'a>,
    pub replicas: u16,
    pub component: usize,
    /// The subsets that contain its Pods, and that a route names.
    pub subsets: BTreeSet<&'a str>,
    labels: BTreeMap<&'a str, &'a str>,
    guess: Guess,
}

impl<'a> Workload<'a> {
    /// A field of its Pods' `spec`.
    pub fn pod(&self, path: &str) -> &'a Value<'a> {
        at(self.template.get("spec"), path)
    }

    /// Whether a selector of labels, which is not empty, selects its Pods.
    pub fn matches(&self, selector: &Value) -> bool {
        // Controllers add these labels to the Pods and the Service by themselves.
        let wanted = selector.fields().iter().filter(|(key, _)| {
            let is_elected = self.object.kind == "StatefulSet"
                && key.ends_with("role")
                && !self.labels.contains_key(&**key);
            !is_elected
                && !key.ends_with("pod-template-hash")
                && !key.starts_with("statefulset.kubernetes.io")
        });
        let mut fits = wanted.map(|(key, value)| self.labels.get(&**key) == Some(&value.text()));
        fits.next() == Some(true) && fits.all(|it| it)
    }

    fn declares(&self, port: &str) -> bool {
        let mut ports =
            self.pod("containers").items().iter().flat_map(|it| it.get("ports").items());
        ports.any(|it| [it.get("containerPort").text(), it.get("name").text()].contains(&port))
    }

    /// Whether two are versions of one application.
    fn is_like(&self, other: &Workload) -> bool {
        let stem = |it: &Workload| -> Vec<String> {
            let words = split(it.object.name).into_iter();
            let words = words.map(|it| it.trim_end_matches(char::is_numeric).to_string());
            words.filter(|it| !it.is_empty() && !is_one_of(it, VERSIONS)).collect()
        };
        stem(self) == stem(other)
    }
}

/// The pieces of a container's command line.
pub fn arguments<'a, 'v>(container: &'a Value<'v>) -> impl Iterator<Item = &'a Value<'v>> {
    ["command", "args"].into_iter().flat_map(|key| container.get(key).items())
}

pub fn command(container: &Value) -> String {
    arguments(container).map(Value::text).collect::<Vec<_>>().join(" ")
}

fn numbers(ports: &Value, key: &str) -> Vec<u16> {
    ports.items().iter().filter_map(|it| it.get(key).text().parse().ok()).collect()
}

/// The kind and the product of a container, under a name.
pub fn identify(name: &str, container: &Value) -> (Guess, Option<&'static str>) {
    let (ports, command) = (numbers(container.get("ports"), "containerPort"), command(container));
    let image = container.get("image").text();
    let container = Container { name, image, is_built: false, ports: &ports, command: &command };
    (container::guess(&container), container::product(&container))
}

/// Whether a Pod reads its machine's files and offers no port, as a collector of logs does.
fn is_agent(template: &Value) -> bool {
    let [volumes, containers] =
        ["spec.volumes", "spec.containers"].map(|it| at(template, it).items());
    volumes.iter().any(|it| *it.get("hostPath") != Value::NULL)
        && containers.iter().all(|it| it.get("ports").items().is_empty())
}

/// The container that does the work of a Pod.
fn main_container<'a>(name: &str, template: &'a Value<'a>) -> &'a Value<'a> {
    let default =
        at(template, "metadata.annotations").get("kubectl.kubernetes.io/default-container").text();
    let rank = |container: &&Value| {
        let own = container.get("name").text();
        match identify(own, container).0.kind {
            _ if !own.is_empty() && own == default => 0,
            Kind::Router => 3,
            _ if own == name => 1,
            _ if has_exact_word(own, SIDECARS) => 5,
            Kind::Omitted => 4,
            _ => 2,
        }
    };
    at(template, "spec.containers").items().iter().min_by_key(rank).unwrap_or(&Value::NULL)
}

impl<'a> Cluster<'a> {
    /// Adds a component for each workload, or for all behind one Service, and a host for each Service.
    pub fn add_workloads(&mut self) -> Result<(), String> {
        self.find_workloads()?;
        let objects = self.objects;
        let services: Vec<(Object, Vec<usize>)> =
            objects.of_kinds("Service").map(|it| (it, self.selected(&it))).collect();
        self.mark_subsets(&services);
        let groups = self.groups(&services);
        for (index, (head, name)) in groups.into_iter().enumerate() {
            self.add_workload(index, head, name);
        }
        self.add_operated();
        for (service, selected) in &services {
            self.add_service(*service, selected);
        }
        for index in 0..self.workloads.len() {
            let Workload { object, component, .. } = self.workloads[index];
            // People leave the Service out of an excerpt, and Knative makes it.
            if self.hosts.find(object.name, object.namespace).is_none() {
                self.hosts.add(object.name, Host::new(object.namespace, component));
            }
            self.add_sidecars(index);
        }
        Ok(())
    }

    fn find_workloads(&mut self) -> Result<(), String> {
        let objects = self.objects;
        let referred = |rollout: &Object<'a>| {
            objects.find(
                "Deployment",
                rollout.at("spec.workloadRef.name").text(),
                rollout.namespace,
            )
        };
        let replaced: Vec<Object> =
            objects.of_kinds("Rollout").filter_map(|it| referred(&it)).collect();
        let mut orphans: BTreeMap<(&str, &str), usize> = BTreeMap::new();
        for mut object in objects.of_kinds(WORKLOADS) {
            let owner = object.at("metadata.ownerReferences").items().first();
            let [kind, name] =
                ["kind", "name"].map(|key| owner.map_or("", |it| it.get(key).text()));
            let hash = object.at("metadata.labels.pod-template-hash").text();
            let stem = name.strip_suffix(hash).map_or(name, |it| it.trim_end_matches('-'));
            let is_owned = is_one_of(kind, WORKLOADS)
                && [(kind, name), ("Deployment", stem)]
                    .iter()
                    .any(|(kind, name)| objects.find(kind, name, object.namespace).is_some());
            let is_operated = kind == "Cluster"
                && objects.find("CnpgCluster", name, object.namespace).is_some()
                || kind == "StrimziPodSet" && objects.of_kinds("StrimziKafka").next().is_some();
            if is_owned
                || is_operated
                || replaced.iter().any(|it| std::ptr::eq(it.value, object.value))
            {
                continue;
            }
            // The Pods of an owner that is in no file stand for it.
            if object.kind == "Pod" && !name.is_empty() && kind != "Node" {
                let index =
                    *orphans.entry((object.namespace, stem)).or_insert(self.workloads.len());
                if let Some(known) = self.workloads.get_mut(index) {
                    known.replicas += 1;
                    continue;
                }
                object.name = stem;
            }
            let template = match object.kind {
                "Pod" => object.value,
                "CronJob" => object.at("spec.jobTemplate.spec.template"),
                _ => referred(&object).unwrap_or(object).at("spec.template"),
            };
            let main = main_container(object.name, template);
            let replicas = match object.kind {
                "DaemonSet" => {
                    units::count(object.at("status.desiredNumberScheduled")).or(Some(MACHINES))
                }
                _ => units::count(object.at("spec.replicas")),
            };
            let hook = object.at("metadata.annotations").get("helm.sh/hook").text();
            let guess = match object.kind {
                _ if object.kind == "Job" || kind == "Job" => {
                    Guess::stated(Kind::Omitted, "it is a Job, which runs once")
                }
                _ if hook.contains("test") => {
                    Guess::stated(Kind::Omitted, "it is a test of a Helm chart")
                }
                "CronJob" if object.at("spec.suspend").text() == "true" => {
                    Guess::stated(Kind::Omitted, "its schedule is suspended")
                }
                // It may use the image of a database for its tools.
                "CronJob" => Guess::stated(Kind::Service, "a CronJob"),
                _ if replicas == Some(0) && !self.is_scaled_by_keda(&object) => {
                    Guess::stated(Kind::Omitted, "it has no replicas")
                }
                "DaemonSet" if is_agent(template) => {
                    Guess::new(Kind::Omitted, "it is an agent on each machine, without a port")
                }
                _ => identify(object.name, main).0,
            };
            let labels = at(template, "metadata.labels").fields().iter();
            let labels = labels.map(|(key, value)| (&**key, value.text())).collect();
            let replicas = replicas.unwrap_or(1);
            self.workloads.push(Workload {
                object,
                template,
                main,
                replicas,
                component: 0,
                subsets: BTreeSet::new(),
                labels,
                guess,
            });
            if self.workloads.len() > MAX_COMPONENTS {
                return Err(format!("An import reads at most {MAX_COMPONENTS} workloads"));
            }
        }
        Ok(())
    }

    /// The index of the first workload of a component.
    pub fn workload_of(&self, component: usize) -> Option<usize> {
        self.workloads.iter().position(|workload| workload.component == component)
    }

    /// The workloads that get the requests of a Service.
    pub fn selected(&self, service: &Object) -> Vec<usize> {
        let all = &self.workloads;
        let fits = |it: &usize| {
            is_same_namespace(all[*it].object.namespace, service.namespace)
                && all[*it].matches(service.at("spec.selector"))
        };
        let mut selected: Vec<usize> = (0..all.len()).filter(fits).collect();
        let ports = service.at("spec.ports").items().iter();
        let ports: Vec<&str> =
            ports.map(|it| first(&[it.get("targetPort").text(), it.get("port").text()])).collect();
        // Selectors are often wider than they are meant to be.
        let preferences: [&dyn Fn(&Workload) -> bool; 3] = [
            &|it| it.object.namespace == service.namespace,
            &|it| it.guess.kind != Kind::Omitted && it.object.kind != "CronJob",
            &|it| ports.iter().take(8).any(|port| it.declares(port)),
        ];
        for is_preferred in preferences {
            if let Some(best) = selected.iter().map(|it| &all[*it]).find(|it| is_preferred(it)) {
                let is_version = |it: &Workload| {
                    it.is_like(best)
                        && it.guess.kind == best.guess.kind
                        && it.object.namespace == best.object.namespace
                };
                selected.retain(|it| is_preferred(&all[*it]) || is_version(&all[*it]));
            }
        }
        selected
    }

    /// For each workload, the first one of its block, and the name of that block.
    fn groups(&self, services: &[(Object<'a>, Vec<usize>)]) -> Vec<(usize, &'a str)> {
        let all = &self.workloads;
        let mut groups: Vec<(usize, &str)> =
            all.iter().map(|it| it.object.name).enumerate().collect();
        let mut fewest = vec![usize::MAX; all.len()];
        for (_, selected) in services {
            selected.iter().for_each(|it| fewest[*it] = fewest[*it].min(selected.len()));
        }
        for (service, selected) in services.iter().filter(|it| it.1.len() > 1) {
            let head = &all[selected[0]];
            // A Service for metrics may select applications that each have their own.
            let is_alike = |it: &usize| {
                all[*it].guess.kind == head.guess.kind
                    && (all[*it].is_like(head)
                        || fewest[*it] == selected.len() && fewest[selected[0]] == selected.len())
            };
            if selected.iter().all(is_alike) && selected.iter().all(|it| groups[*it].0 == *it) {
                let is_split = selected.iter().any(|index| all[*index].subsets != head.subsets);
                for index in selected {
                    let peer =
                        selected.iter().find(|peer| all[**peer].subsets == all[*index].subsets);
                    let peer = *peer.unwrap_or(index);
                    groups[*index] =
                        (peer, if is_split { all[peer].object.name } else { service.name });
                }
            }
        }
        groups
    }

    /// KEDA's objects are not read, and take over the number of replicas.
    fn is_scaled_by_keda(&self, workload: &Object) -> bool {
        let mut scalers = self.objects.of_kinds("ScaledObject");
        scalers.any(|scaler| scaler.at("spec.scaleTargetRef.name").text() == workload.name)
    }

    fn add_workload(&mut self, index: usize, head: usize, name: &str) {
        let Workload { object, main, replicas, ref guess, .. } = self.workloads[index];
        let is_scaled = self.is_scaled_by_keda(&object);
        let at = match head == index {
            true => self.add(name, object.namespace, guess.clone()),
            false => self.workloads[head].component,
        };
        self.workloads[index].component = at;
        let component = &mut self.graph.components[at];
        component.replicas = Some(component.replicas.unwrap_or(0).saturating_add(replicas));
        component.aliases.extend(identify(object.name, main).1.map(String::from));
        if head == index {
            let ports = main.get("ports");
            let access = match ports.items() {
                [] => Access::NoPort,
                _ if numbers(ports, "hostPort").is_empty() => Access::Internal,
                _ => Access::Public,
            };
            component.program =
                Some(Program { access, ..Program::new(main.get("image").text(), command(main)) });
            component.places.set(
                keys::REPLICAS,
                object.at("spec.replicas").place().or(object.at("kind").place()),
            );
        }
        let labels = &self.workloads[index].labels;
        let names = ["app", "app.kubernetes.io/name"].into_iter().filter_map(|key| labels.get(key));
        component.aliases.extend([&object.name].into_iter().chain(names).map(|it| it.to_string()));
        if head != index {
            let head_name = self.workloads[head].object.name;
            let remark = "Behind one Service, so one block has the replicas and the calls of all";
            self.remarks.add(remark, head_name);
            self.remarks.add(remark, object.name);
        }

        let is_daemon = object.kind == "DaemonSet";
        let stated =
            object.at(if is_daemon { "status.desiredNumberScheduled" } else { "spec.replicas" });
        let is_known = units::count(stated).is_some() || *stated == Value::NULL && !is_daemon;
        let are_others_known = head == index || component.stated.has(Aspect::Replicas);
        component.stated.set(Aspect::Replicas, is_known && are_others_known && !is_scaled);

        let note = match object.kind {
            "CronJob" => {
                let schedule = object.at("spec.schedule").text();
                let period = units::period(schedule);
                component.period = period.or(units::period("@hourly"));
                component.stated.set(Aspect::Rate, period.is_some());
                match period {
                    Some(_) => format!("its schedule is {schedule}"),
                    None => "guess: hourly, because its schedule cannot be read".into(),
                }
            }
            _ if is_known => return,
            "DaemonSet" => format!("guess: a DaemonSet on {MACHINES} machines"),
            _ => "guess: one replica, because its number cannot be read".into(),
        };
        component.note(note);
    }

    fn add_service(&mut self, service: Object<'a>, selected: &[usize]) {
        // A listing of a cluster has the Services that an operator has made.
        let namesake = self.hosts.find(service.name, service.namespace).map(|host| host.component);
        if self.operated.iter().any(|operated| Some(operated.component) == namesake) {
            return;
        }

        let ports = numbers(service.at("spec.ports"), "port");
        let target = service.at("spec.externalName").text();
        let known = self.hosts.find(target, service.namespace).map(|it| it.component);
        // The Service that it is another name for may come later.
        let later = || {
            let (name, space) = target.split_once('.').filter(|_| hosts::is_internal(target))?;
            let other = self.objects.find("Service", name, space.split('.').next()?)?;
            self.selected(&other).first().map(|it| self.workloads[*it].component)
        };
        let found =
            selected.first().map(|it| self.workloads[*it].component).or(known).or_else(later);
        let namesake = self.workloads.iter().find(|it| {
            it.object.name == service.name
                && is_same_namespace(it.object.namespace, service.namespace)
        });
        let has_selector = !service.at("spec.selector").fields().is_empty();
        let component = match (found, namesake) {
            (Some(component), _) => component,
            (None, Some(namesake)) if has_selector => {
                let head = "The selector matches no Pod, so the workload of the same name is taken";
                self.remarks.add(head, service.title());
                namesake.component
            }
            // An agent in the Pods, such as Patroni, points it to the primary.
            (None, Some(namesake)) if target.is_empty() => namesake.component,
            // Nothing can call it.
            _ if !has_selector && target.is_empty() && ports.is_empty() => return,
            // Every cluster has it.
            _ if service.name == "kubernetes" => return,
            _ if has_selector => {
                self.add(service.name, service.namespace, hosts::missing(service.name, &ports))
            }
            _ => self.add(
                service.name,
                service.namespace,
                hosts::outside(target, ports.first().copied(), &service),
            ),
        };
        let has_versions = selected.iter().any(|index| !self.workloads[*index].subsets.is_empty());
        if !has_versions && selected.iter().any(|it| self.workloads[*it].component != component) {
            let head = "Selects different applications, and only the first gets its calls";
            self.remarks.add(head, service.title());
        }
        let block = &mut self.graph.components[component];
        block.aliases.extend(
            [service.name, target].into_iter().filter(|it| !it.is_empty()).map(String::from),
        );
        // Istio's proxies have this name in traces.
        block.aliases.push(format!("{}.{}", service.name, first(&[service.namespace, "default"])));
        let is_exposed = is_one_of(service.at("spec.type").text(), "LoadBalancer NodePort");
        block.is_exposed |= is_exposed;
        if let Some(program) = &mut block.program {
            program.access = program.access.max(Access::Internal);
        }
        for version in selected.iter().filter(|_| has_versions) {
            self.graph.components[self.workloads[*version].component].is_exposed |= is_exposed;
        }
        let host = Host { service: Some(service), ..Host::new(service.namespace, component) };
        self.hosts.add(service.name, host);
        if !target.is_empty() && known.is_none() && !hosts::is_internal(target) {
            self.hosts.add(target, Host { namespace: "", service: None, ..host });
        }
    }

    /// Adds the stores, caches and brokers that run in an application's Pod, and names its other containers.
    fn add_sidecars(&mut self, index: usize) {
        let workload = &self.workloads[index];
        let Workload { object, main, component, .. } = *workload;
        let lasting = workload.pod("initContainers").items().iter();
        let lasting = lasting.filter(|it| it.get("restartPolicy").text() == "Always");
        let containers = workload.pod("containers").items().iter().chain(lasting);
        for sidecar in containers.filter(|it| !std::ptr::eq(*it, main)) {
            let name = sidecar.get("name").text();
            let guess = identify(name, sidecar).0;
            let is_proxy = has_exact_word(name, SIDECARS) || has_exact_word(name, "proxy");
            match self.graph.kind(component) {
                Kind::Omitted => {}
                Kind::Service if guess.kind.is_passive() && !is_proxy => {
                    let id = format!("{}-{name}", self.graph.components[component].label);
                    let to = self.graph.component(&id);
                    self.graph.components[to].guess = guess;
                    self.graph.components[to].is_invented = true;
                    self.graph.components[to].notes =
                        vec!["one node stands for that of each Pod".into()];
                    let why = "it runs in the same Pod".into();
                    self.graph.connect(Arrow { why, ..Arrow::new(component, to, Meaning::Uses) });
                }
                _ => self.remarks.add(
                    "Sidecars are part of their Pod's block",
                    format!("{name} in {}", object.name),
                ),
            }
        }
    }
}
