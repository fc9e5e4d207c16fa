//! Gives services the life cycle of their Pods and their autoscalers.

use kernel::action::Ppm;
use kernel::time::Duration;
use language::assumptions::Aspect;
use language::keys;
use language::quantity::{Autoscale, Delay, Span, Spans, Target};

use super::Cluster;
use super::objects::{Object, at, first, is_same_namespace};
use super::workloads::{Workload, command};
use crate::graph::{Component, Policy, Setting};
use crate::units::{count, positive, seconds};
use crate::value::Value;

/// The defaults of Kubernetes.
const PROBE_PERIOD: Duration = Duration::secs(10);
pub const PROBE_FAILURES: u16 = 3;
const PROBE_TIMEOUT: Duration = Duration::secs(1);
const GRACE: Duration = Duration::secs(30);
const STABILISATION: Duration = Duration::secs(300);
const CPU_PERCENT: u16 = 80;
/// The most checks in a row that an edge can ask for.
const MAX_THRESHOLD: u16 = 100;

impl Cluster<'_> {
    /// Of several workloads in one block, the first one's life cycle counts.
    pub fn set_pods(&mut self) {
        self.set_autoscalers();
        let mut is_set = vec![false; self.graph.components.len()];
        for workload in &self.workloads {
            let component = &mut self.graph.components[workload.component];
            let is_first = !std::mem::replace(&mut is_set[workload.component], true);
            if is_first && component.guess.kind.is_service() && component.period.is_none() {
                if workload.pod("restartPolicy").text() != "Never" {
                    component.settings.push(Setting::flag(keys::SUPERVISED));
                }
                start(workload, component);
                drain(workload, component);
                rollout(workload, component);
                knative(workload, component);
            }
        }
    }

    fn set_autoscalers(&mut self) {
        let objects = self.objects;
        let mut is_scaled = vec![false; self.workloads.len()];
        for scaler in objects.of_kinds("HorizontalPodAutoscaler") {
            let target = self.workloads.iter().position(|it| {
                it.object.name == scaler.at("spec.scaleTargetRef.name").text()
                    && is_same_namespace(it.object.namespace, scaler.namespace)
                    && self.graph.kind(it.component).is_service()
            });
            match target.filter(|it| !is_scaled[*it]).zip(count(scaler.at("spec.maxReplicas"))) {
                Some((index, most)) => {
                    is_scaled[index] = true;
                    autoscale(
                        &scaler,
                        most,
                        &mut self.graph.components[self.workloads[index].component],
                    );
                }
                None => self
                    .remarks
                    .add("Left out, because they scale no service of the design", scaler.title()),
            }
        }
        // A version without an autoscaler keeps its replicas.
        for (workload, _) in self.workloads.iter().zip(is_scaled).filter(|it| !it.1) {
            let bounds = &mut self.graph.components[workload.component].autoscale;
            if let Some(it) = bounds.as_mut().filter(|_| workload.object.kind != "KnativeService") {
                it.least = it.least.saturating_add(workload.replicas);
                it.most = it.most.saturating_add(workload.replicas);
            }
        }
    }
}

pub fn period(probe: &Value) -> Duration {
    seconds(probe.get("periodSeconds")).filter(|it| it.0 > 0).unwrap_or(PROBE_PERIOD)
}

pub fn timeout(probe: &Value) -> Duration {
    seconds(probe.get("timeoutSeconds")).filter(|it| it.0 > 0).unwrap_or(PROBE_TIMEOUT)
}

pub fn delay(probe: &Value) -> Duration {
    seconds(probe.get("initialDelaySeconds")).unwrap_or_default()
}

/// A Pod is ready at the first probe after the initial delay, or immediately if it has no probe.
fn start(workload: &Workload, component: &mut Component) {
    let containers = workload.pod("containers").items().iter();
    let all = containers.flat_map(|it| [it.get("readinessProbe"), it.get("startupProbe")]);
    let probes = all.filter(|it| !it.fields().is_empty());
    let delays = probes.map(|it| (delay(it), period(it)));
    component.places.set(keys::READINESS, workload.main.place_of("readinessProbe"));
    match delays.max() {
        // Knative adds a probe of its own.
        None if workload.object.kind == "KnativeService" => {}
        None => component.state(keys::NO_READINESS, "", workload.main.place()),
        Some((Duration(0), _)) => {}
        Some((delay, period)) => {
            let latest = Duration(delay.0 + period.0).min(Delay::LONGEST);
            let place = at(workload.main, "readinessProbe.initialDelaySeconds").place();
            component.state(keys::START, Spans(delay, latest), place);
            component.note("start from its probes");
        }
    }
}

/// A Pod serves during its `preStop` hook, and at most for its grace period.
fn drain(workload: &Workload, component: &mut Component) {
    let grace = seconds(workload.pod("terminationGracePeriodSeconds")).unwrap_or(GRACE);
    let hook = at(workload.main, "lifecycle.preStop");
    let script = command(hook.get("exec"));
    let mut words = script.split([' ', ';', '&', '\n']).skip_while(|it| !it.ends_with("sleep"));
    let slept = words.nth(1).map(|it| Value::Scalar(it.trim_end_matches('s').into()));
    let (time, note) = match seconds(slept.as_ref().unwrap_or(at(hook, "sleep.seconds"))) {
        Some(sleep) => (sleep.min(grace), "drain from preStop"),
        None if grace != GRACE => (grace, "guess: it serves throughout its grace period"),
        None => return,
    };
    let place = workload.pod("terminationGracePeriodSeconds").place();
    component.state(keys::DRAIN, Span(time), if time < grace { hook.place() } else { place });
    component.note(note);
}

/// A deploy surges and takes replicas away as far as the strategy allows.
fn rollout(workload: &Workload, component: &mut Component) {
    let object = workload.object;
    const ALL: u32 = u32::MAX;
    let is_scaled = component.autoscale.is_some();
    let least = component.autoscale.map_or(0, |bounds| bounds.least);
    let replicas = u32::from(workload.replicas.max(least));
    let (strategy, [surge, unavailable]) = match object.kind {
        "StatefulSet" | "DaemonSet" => (object.at("spec.updateStrategy"), ["0", "1"]),
        _ => (object.at("spec.strategy"), ["25%", "25%"]),
    };
    // Kubernetes rounds a percentage up for the surge. For the unavailable Pods, only a DaemonSet does.
    const UP: u32 = 99;
    let rounding = if object.kind == "DaemonSet" { UP } else { 0 };
    let pods = |key, default, rounding: u32| {
        let text = first(&[strategy.get("rollingUpdate").get(key).text(), default]);
        let pods = match text.strip_suffix('%') {
            Some(percent) => percent
                .parse::<u8>()
                .map(|percent| (u32::from(percent) * replicas + rounding) / 100),
            None => text.parse(),
        };
        match pods.unwrap_or(1) {
            _ if is_scaled && text == "100%" => ALL,
            pods if is_scaled => pods,
            pods => pods.min(replicas),
        }
    };
    let (surge, unavailable) = match strategy.get("type").text() {
        "Recreate" => (0, ALL),
        _ => (pods("maxSurge", surge, UP), pods("maxUnavailable", unavailable, rounding)),
    };

    let portion = |pods: u32| if pods == ALL { "100%".into() } else { pods.min(100).to_string() };
    let batch = |pods: u32| Setting::new(keys::BATCH, portion(pods.max(1)));
    component.places.set(
        keys::ROLLOUT,
        at(strategy, "rollingUpdate.maxUnavailable").place().or(strategy.place()),
    );
    component.settings.extend(match surge {
        0 => [batch(unavailable), Setting::new(keys::ROLLOUT, "replace")],
        _ => [batch(surge), Setting::new(keys::UNAVAILABLE, portion(unavailable))],
    });
    if object.kind == "Rollout" {
        component.note("a deploy is rolling, without the steps of its Rollout");
    }
}

fn share(percent: u16) -> Target {
    Target::Share(Ppm(u32::from(percent.clamp(1, 100)) * 10_000))
}

/// Adds the bounds of a HorizontalPodAutoscaler to those that a block has.
fn autoscale(scaler: &Object, most: u16, component: &mut Component) {
    let least = count(scaler.at("spec.minReplicas")).unwrap_or(1).max(1);
    let most = most.max(least);
    if let Some(known) = &mut component.autoscale {
        known.least = known.least.saturating_add(least);
        known.most = known.most.saturating_add(most);
        return;
    }
    let metrics = scaler.at("spec.metrics").items();
    let resources = metrics.iter().flat_map(|it| [it.get("resource"), it.get("containerResource")]);
    let cpu = resources.filter(|it| it.get("name").text() == "cpu").find_map(|it| {
        count(at(it, "target.averageUtilization")).or(count(it.get("targetAverageUtilization")))
    });
    let percent = cpu.or(count(scaler.at("spec.targetCPUUtilizationPercentage")));
    component.autoscale =
        Some(Autoscale { least, most, target: share(percent.unwrap_or(CPU_PERCENT)) });
    component.places.set(keys::AUTOSCALE, scaler.at("spec.maxReplicas").place());
    if component.replicas <= Some(least) {
        component.places.set(
            keys::REPLICAS,
            scaler.at("spec.minReplicas").place().or(scaler.at("kind").place()),
        );
    }
    // Only with a `behavior` may it always add four pods. Without one it doubles them, or grows to four.
    if scaler.at("spec.behavior").fields().is_empty() && least < 4 && most > 4 {
        component.set(keys::SCALE_UP_MIN, 0);
        component.set(keys::SCALE_UP_TO, 4);
    }
    let window = seconds(scaler.at("spec.behavior.scaleDown.stabilizationWindowSeconds"));
    component.set(keys::COOLDOWN, Span(window.unwrap_or(STABILISATION).max(Duration::secs(1))));
    let notes = [
        (
            percent.is_none() && !metrics.is_empty(),
            "guess: it scales by CPU, in place of its metrics",
        ),
        (cpu.is_some() && metrics.len() > 1, "it scales by CPU only"),
        (percent > Some(100), "its target is above 100% of the CPU request"),
    ];
    component.notes.extend(notes.iter().filter(|it| it.0).map(|it| it.1.to_string()));
}

/// Knative scales by the number of requests in progress.
fn knative(workload: &Workload, component: &mut Component) {
    if workload.object.kind != "KnativeService" {
        return;
    }
    let annotations = at(workload.template, "metadata.annotations");
    let number = |key| positive(annotations.get(&format!("autoscaling.knative.dev/{key}")));
    let least = number("min-scale").or(number("minScale")).unwrap_or(1);
    let most = number("max-scale").or(number("maxScale")).unwrap_or(10).max(least);
    component.replicas = Some(least);
    component.stated.set(Aspect::Replicas, false);
    component.autoscale = Some(Autoscale { least, most, target: share(70) });
    component.set(keys::SIGNAL, "workers");
    let workers = positive(workload.pod("containerConcurrency"));
    component.settings.extend(workers.map(|it| Setting::new(keys::WORKERS, it)));
    component.note("guess: this autoscaler stands for Knative's, and never scales to zero");
    let visibility = workload.object.at("metadata.labels").get("networking.knative.dev/visibility");
    component.is_exposed = visibility.text() != "cluster-local";
}

/// The health check that stands for a readiness probe.
pub fn readiness(workload: &Workload) -> Policy {
    let probe = workload.main.get("readinessProbe");
    if probe.fields().is_empty() {
        return Policy::default();
    }
    let threshold = |key, default| positive(probe.get(key)).unwrap_or(default).min(MAX_THRESHOLD);
    Policy {
        settings: vec![
            Setting::new(keys::CHECK, Span(period(probe))),
            Setting::new(keys::CHECK_TIMEOUT, Span(timeout(probe))),
            Setting::new(keys::FALL, threshold("failureThreshold", PROBE_FAILURES)),
            Setting::new(keys::RISE, threshold("successThreshold", 1)),
            Setting::new(keys::ALL_UNHEALTHY, "fail"),
        ],
        why: "the readiness probe".into(),
        ..Policy::default()
    }
}
