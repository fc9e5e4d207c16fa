//! Runs the experiments of `tests/fidelity` on real servers, and compares the designs with them.
//!
//! The servers and their client libraries are Debian's packages. The harness starts its own instances.

use std::fs;
use std::process::Command;

use crate::packages;
use crate::sh::{self, Result};

const PACKAGES: [&str; 14] = [
    "haproxy",
    "iproute2",
    "nftables",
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

/// The Python that finds Debian's libraries.
const PYTHON: &str = "/usr/bin/python3";

/// Measures and compares. With `UPDATE_GOLDEN` set, the test also records the summaries.
pub fn check() -> Result<()> {
    // After an interruption, the harness continues with the runs that this folder lacks.
    let runs = sh::target().join("fidelity");
    sh::run(python("harness")?.arg(&runs))?;

    let test = ["test", "--lib", "--", "fidelity::", "--nocapture"];
    let compared = sh::run(sh::cargo().args(test).env("FAULTLINE_MEASURED", &runs));
    fs::remove_dir_all(&runs).map_err(sh::error_at(&runs))?;
    compared
}

/// Applies each line of configuration that a profile prints to its real server.
pub fn try_configuration() -> Result<()> {
    sh::run(&mut python("harness.configuration")?)
}

fn python(module: &str) -> Result<Command> {
    let missing = missing_packages();
    if !missing.is_empty() {
        return Err(format!("The experiments need these packages: {}.", missing.join(", ")));
    }
    let mut python = sh::command(PYTHON);
    python.current_dir(sh::root().join("tests/fidelity")).args(["-B", "-m", module]);
    Ok(python)
}

pub fn missing_packages() -> Vec<&'static str> {
    PACKAGES.into_iter().filter(|package| !packages::is_installed(package)).collect()
}
