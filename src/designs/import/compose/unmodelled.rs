//! Names the settings of services that the design lacks. A setting is named unless it is known to be modelled, or to
//! have no effect on traffic, so one that the specification adds later is named too.

use super::Service;
use crate::graph::Graph;
use crate::names::{is_one_of, one_line};

/// The fields of a service that a design depends on.
pub const READ: &str = "image build command entrypoint environment env_file labels deploy scale depends_on links \
                        networks network_mode container_name hostname ports expose profiles extends volumes configs \
                        restart tmpfs stop_grace_period";
/// The same for the fields of `deploy`.
pub const READ_IN_DEPLOY: &str = "replicas labels mode update_config restart_policy";
/// The fields about files, rights, terminals and development.
const HARMLESS: &str = "annotations attach cap_add cap_drop credential_spec develop devices device_cgroup_rules \
                        group_add init ipc isolation logging pid platform privileged pull_policy read_only runtime \
                        secrets security_opt stdin_open tty user userns_mode uts volume_driver volumes_from \
                        working_dir";
/// The most services that are named for one setting, and the most settings.
const MAX_SERVICES: usize = 3;
const MAX_SETTINGS: usize = 40;

/// Adds one remark for the settings of all services that run.
pub fn remark(graph: &mut Graph, services: &[Service]) {
    let mut settings: Vec<(String, Vec<&str>)> = Vec::new();
    for (service, component) in
        services.iter().zip(&graph.components).filter(|(_, component)| component.is_block())
    {
        for key in [keys(service), service.unmodelled_restarts(component.guess.kind)].concat() {
            match settings.iter().position(|(known, _)| *known == key) {
                Some(known) => settings[known].1.push(service.name),
                None if settings.len() < MAX_SETTINGS => settings.push((key, vec![service.name])),
                None => {}
            }
        }
    }

    let described = settings.iter().map(|(key, names)| match names.len() {
        ..=MAX_SERVICES => format!("{key} ({})", names.join(", ")),
        count => format!("{key} ({count} services)"),
    });
    graph.list("These settings may affect traffic, but are not modelled", described);
}

fn keys(service: &Service) -> Vec<String> {
    let deploy = service.value.get("deploy");
    let own = service.value.fields().iter().map(|(key, _)| &**key);
    let own = own.filter(|key| !is_one_of(key, READ) && !is_one_of(key, HARMLESS));
    let inner =
        deploy.fields().iter().map(|(key, _)| &**key).filter(|key| !is_one_of(key, READ_IN_DEPLOY));

    let all = own.map(|key| ("", key)).chain(inner.map(|key| ("deploy.", key)));
    let all = all.filter(|(_, key)| !key.starts_with("x-"));
    all.map(|(prefix, key)| format!("{prefix}{}", one_line(key, language::limits::NAME))).collect()
}
