//! What restarts a Pod, and what is lost with it: liveness probes and volumes.

use kernel::dist::Latency;
use kernel::time::Duration;
use language::keys;
use language::quantity::{Delay, Span};

use super::Cluster;
use super::objects::at;
use super::pods::{PROBE_FAILURES, delay, period, timeout};
use super::workloads::{Workload, command};
use crate::container::{addresses, holds_data};
use crate::graph::{Act, Operation, Probe, Setting, Volatile};
use crate::kind::Kind;
use crate::names::{is_one_of, split};
use crate::units::positive;
use crate::value::Value;

impl Cluster<'_> {
    /// Needs the calls and the configuration. Of several workloads in one block, the first counts.
    pub fn read_probes_and_volumes(&mut self) {
        for workload in self.workloads.iter().rev() {
            let probe = self.liveness(workload);
            let component = &mut self.graph.components[workload.component];
            let has_probe = !workload.main.get("livenessProbe").fields().is_empty();
            if has_probe && probe.is_none() && component.is_block() {
                self.remarks.add(
                    "Not modelled, because they probe only a port, or a block without steps",
                    format!("livenessProbe in {}", workload.object.title()),
                );
            }
            for sidecar in
                workload.pod("containers").items().iter().filter(|_| component.is_block())
            {
                if sidecar != workload.main && *sidecar.get("livenessProbe") != Value::NULL {
                    self.remarks.unmodelled("a sidecar's livenessProbe", &workload.object);
                }
            }

            let product = component.product().unwrap_or_default();
            if let Some(program) = &mut component.program {
                program.volatile =
                    volatile(workload, &|path| holds_data(product, &program.config, path));
                program.liveness = probe;
            }
        }
    }

    fn liveness(&self, workload: &Workload) -> Option<Probe> {
        let [probe, readiness, startup] =
            ["livenessProbe", "readinessProbe", "startupProbe"].map(|key| workload.main.get(key));
        if probe.fields().is_empty() || !self.graph.kind(workload.component).is_service() {
            return None;
        }
        let failures = positive(probe.get("failureThreshold")).unwrap_or(PROBE_FAILURES);
        let mut settings = vec![
            Setting::flag(keys::LIVENESS),
            Setting::new(keys::PROBE_PERIOD, Span(period(probe))),
            Setting::new(keys::PROBE_TIMEOUT, Span(timeout(probe))),
            Setting::new(keys::PROBE_FAILURES, failures),
        ];

        // Otherwise probes begin when the process is ready, so that a guessed start causes no crash loop.
        let restart = delay(probe) + period(probe) * u64::from(failures - 1);
        let is_early = startup.fields().is_empty() && restart < delay(readiness);
        settings.extend(is_early.then(|| Setting::new(keys::PROBE_DELAY, Span(delay(probe)))));

        let script = command(probe.get("exec"));
        let texts = [at(probe, "httpGet.host").text(), at(probe, "tcpSocket.host").text(), &script];
        let hosts = texts.into_iter().flat_map(|text| addresses("host", text));
        let known = hosts.filter_map(|it| self.hosts.find(&it.host, workload.object.namespace));
        let mut callees: Vec<usize> = known.map(|host| host.component).collect();
        callees.retain(|callee| *callee != workload.component);
        let has_address = !callees.is_empty();
        if !has_address {
            // As in `/health/db`, or `pg_isready -h $DB_HOST`.
            let last = split(at(probe, "httpGet.path").text()).pop().unwrap_or_default();
            let is_named = |to: &usize| {
                let keys = self.graph.keys(workload.component, *to);
                self.graph.components[*to].label == last
                    || self.graph.kind(*to) == Kind::Store && is_one_of(&last, "db database")
                    || keys.iter().any(|key| !key.is_empty() && script.contains(key))
            };
            callees.extend(self.graph.from(workload.component).map(|it| it.to).filter(is_named));
        }
        // The kernel accepts a connection while all workers are busy, and a design's probe needs one.
        if *probe.get("tcpSocket") != Value::NULL && !is_early && callees.is_empty() {
            return None;
        }

        let steps = vec![Act::Work(Delay::Latency(Latency::Fixed(Duration::millis(1)))).into()];
        let is_guess = !has_address && !callees.is_empty();
        Some(Probe {
            place: workload.main.place_of("livenessProbe").guessed_if(is_guess),
            operation: Operation { name: "alive".into(), settings, steps, ..Operation::default() },
            callees: callees.iter().map(|it| self.graph.components[*it].id.clone()).collect(),
        })
    }
}

/// Why the files of a workload go with its Pod, if they do. `holds_data` says whether a path is known to contain them.
fn volatile(workload: &Workload, holds_data: &dyn Fn(&str) -> bool) -> Option<Volatile> {
    let volume = |mount: &Value| {
        let is_meant = |name: &Value| name == mount.get("name");
        let mut claims = workload.object.at("spec.volumeClaimTemplates").items().iter();
        let is_claimed = claims.any(|claim| is_meant(at(claim, "metadata.name")));
        let mut volumes = workload.pod("volumes").items().iter();
        volumes.find(|volume| !is_claimed && is_meant(volume.get("name")))
    };
    // A volume without a source is an emptyDir.
    let has_source = |mount: &Value, sources| {
        volume(mount).is_some_and(|volume| {
            volume.fields().iter().all(|(key, _)| key == "name" || is_one_of(key, sources))
        })
    };
    let path = |mount: &Value| mount.get("mountPath").text().to_string();
    let is_scratch = |mount: &&Value| has_source(mount, "emptyDir ephemeral");

    let mut mounts = Vec::from_iter(workload.main.get("volumeMounts").items());
    mounts.retain(|mount| {
        is_scratch(mount) || !has_source(mount, "configMap secret projected downwardAPI")
    });
    let of_data = mounts.iter().filter(|mount| holds_data(&path(mount)));
    let (why, mount) = match of_data.max_by_key(|mount| path(mount).len()) {
        Some(mount) if is_scratch(mount) => {
            ("its data is in an emptyDir or ephemeral volume", Some(mount))
        }
        None if mounts.iter().all(is_scratch) => ("it has no persistent volume", mounts.last()),
        _ => return None,
    };
    let place = match mount.and_then(|mount| volume(mount)) {
        Some(volume) => volume.place_of("emptyDir").or(volume.place()),
        None => workload.main.place_of("image"),
    };
    Some(Volatile { storage: "ephemeral", why, place })
}
