//! Runs the experiments of `tests/fidelity` on real servers, and compares the designs with them.
//!
//! The servers and their client libraries are Debian's packages. The harness starts instances of
//! its own, so their installation must not start system services.

use std::fs;
use std::path::Path;

use crate::sh::{self, Result};

const PACKAGES: [&str; 12] = [
    "haproxy",
    "nginx",
    "pgbouncer",
    "postgresql",
    "python3-grpcio",
    "python3-gunicorn",
    "python3-pika",
    "python3-psycopg",
    "python3-redis",
    "python3-urllib3",
    "rabbitmq-server",
    "redis-server",
];

/// The packages that each bring a service of the same name.
const SERVICES: [&str; 6] =
    ["haproxy", "nginx", "pgbouncer", "postgresql", "rabbitmq-server", "redis-server"];

/// Installs its arguments under a policy that denies the start of services, unless the
/// administrator has a policy.
const INSTALL: &str = r#"
policy=/usr/sbin/policy-rc.d
if [ ! -e $policy ]; then
    trap 'rm $policy' EXIT
    trap 'exit 1' HUP INT TERM
    printf '#!/bin/sh\nexit 101\n' > $policy
    chmod +x $policy
fi
apt-get update --quiet
DEBIAN_FRONTEND=noninteractive apt-get install --quiet --yes --no-install-recommends "$@"
"#;

/// The Python that finds Debian's libraries.
const PYTHON: &str = "/usr/bin/python3";

/// Measures and compares. With `UPDATE_GOLDEN` set, the test also records the summaries.
pub fn check() -> Result<()> {
    install_missing()?;

    // After an interruption, the harness continues with the runs that this folder lacks.
    let runs = sh::target().join("fidelity");
    let mut harness = sh::command(PYTHON);
    harness.current_dir(sh::root().join("tests/fidelity"));
    sh::run(harness.args(["-B", "-m", "harness"]).arg(&runs))?;

    let test = ["test", "--workspace", "--lib", "--", "fidelity::", "--nocapture"];
    let compared = sh::run(sh::cargo().args(test).env("FAULTLINE_MEASURED", &runs));
    fs::remove_dir_all(&runs).map_err(|error| format!("{}: {error}.", runs.display()))?;
    compared
}

fn install_missing() -> Result<()> {
    let missing: Vec<&str> =
        PACKAGES.into_iter().filter(|package| !is_installed(package)).collect();
    if missing.is_empty() {
        return Ok(());
    }
    // Erlang's port mapper comes with RabbitMQ.
    let mut services: Vec<&str> =
        SERVICES.into_iter().filter(|name| missing.contains(name)).collect();
    if !is_installed("erlang-base") {
        services.extend(["epmd.socket", "epmd"]);
    }

    sh::say(&format!("Installing {} from the system's packages", missing.join(", ")));
    sh::run(sh::as_root("sh").args(["-ec", INSTALL, "sh"]).args(missing))?;
    // Otherwise they would start with the next boot.
    if !services.is_empty() && Path::new("/run/systemd/system").exists() {
        sh::run(sh::as_root("systemctl").arg("disable").args(services))?;
    }
    Ok(())
}

fn is_installed(package: &str) -> bool {
    let query = ["--show", "--showformat=${db:Status-Status}", package];
    sh::answer(sh::command("dpkg-query").args(query)).as_deref() == Some("installed")
}
