//! Installs Debian's packages, with the user's consent. Nothing else in this tool runs as root.
//!
//! The user sees the exact command first. Whoever offers packages checks afterwards whether they are there, and falls back
//! or fails.

use std::env;
use std::io::{self, IsTerminal};
use std::path::Path;
use std::sync::{Mutex, PoisonError};

use crate::{browser, programs, python, sh};

/// With the value `yes`, lets root install without a terminal.
const OPT_IN_VARIABLE: &str = "FAULTLINE_INSTALL";

/// The packages that each bring a service of the same name. Tests start their own instances.
const SERVERS: [&str; 6] =
    ["haproxy", "nginx", "pgbouncer", "postgresql", "rabbitmq-server", "redis-server"];

/// Denies the start of services until the script ends, unless the administrator has a policy.
const DENY_SERVICES: &str = r##"policy=/usr/sbin/policy-rc.d
if [ ! -e $policy ]; then
  trap "rm $policy" EXIT
  trap "exit 1" HUP INT TERM
  printf "#!/bin/sh\nexit 101\n" > $policy
  chmod +x $policy
fi
"##;

/// What this process has offered, so that it never asks twice.
static OFFERED: Mutex<Vec<&str>> = Mutex::new(Vec::new());

/// Offers all that the gate lacks, so that no question comes in the middle of it.
pub fn offer_for_gate(with_browser: bool) {
    let mut missing = programs::missing_packages();
    if with_browser {
        missing.extend(python::missing_packages());
        missing.extend(browser::missing_packages());
    }
    offer(missing);
}

/// Shows how these missing packages are installed, and installs them if that is permitted.
pub fn offer(missing: impl IntoIterator<Item = &'static str>) {
    let packages = not_yet_offered(missing);
    if packages.is_empty() || sh::on_path("apt-get").is_none() {
        return;
    }

    let situation = Situation::here();
    let script = script(&packages, &services(&packages));
    let program = situation.root_shell();
    eprintln!(
        "These system packages are missing: {}. This command installs them, with their dependencies:\n\n{} '\n{script}'\n",
        packages.join(", "),
        program.join(" ")
    );

    let is_permitted = match situation.decide() {
        Decision::Ask => ask(),
        Decision::Install => true,
        Decision::Decline => false,
    };
    if !is_permitted {
        return eprintln!("No system package is installed; steps that need one fall back or fail.");
    }

    sh::say("Installing the system packages");
    if sh::run(sh::command(program[0]).args(&program[1..]).arg(script)).is_err() {
        eprintln!("The installation failed; steps that need these packages fall back or fail.");
    }
}

pub fn is_installed(package: &str) -> bool {
    let query = ["--show", "--showformat=${db:Status-Status}", package];
    sh::answer(sh::command("dpkg-query").args(query)).as_deref() == Some("installed")
}

fn not_yet_offered(missing: impl IntoIterator<Item = &'static str>) -> Vec<&'static str> {
    let mut offered = OFFERED.lock().unwrap_or_else(PoisonError::into_inner);
    let earlier = offered.len();
    for package in missing {
        if !offered.contains(&package) {
            offered.push(package);
        }
    }
    offered[earlier..].to_vec()
}

/// The services of these packages that systemd would start at the next boot.
fn services(packages: &[&'static str]) -> Vec<&'static str> {
    if !Path::new("/run/systemd/system").exists() {
        return Vec::new();
    }
    let mut services: Vec<&str> =
        packages.iter().copied().filter(|name| SERVERS.contains(name)).collect();
    // Erlang's port mapper comes with RabbitMQ.
    if packages.contains(&"rabbitmq-server") && !is_installed("erlang-base") {
        services.extend(["epmd.socket", "epmd"]);
    }
    services
}

/// The script for root. It has no single quotes, so that it can be shown between two.
fn script(packages: &[&str], services: &[&str]) -> String {
    let mut script = String::new();
    if packages.iter().any(|name| SERVERS.contains(name)) {
        script += DENY_SERVICES;
    }

    // One at a time, because apt installs nothing if it does not know one name, and Ubuntu lacks some of Debian's.
    script += &format!(
        "export DEBIAN_FRONTEND=noninteractive\n\
         apt-get update --quiet\n\
         for package in {}; do\n  \
           apt-get install --quiet --yes --no-install-recommends $package || echo \"$package is not installed.\"\n\
         done\n",
        packages.join(" ")
    );
    for service in services {
        script += &format!("systemctl disable {service} || true\n");
    }
    script
}

fn ask() -> bool {
    eprint!("Run it? [y/N] ");
    let mut answer = String::new();
    io::stdin().read_line(&mut answer).is_ok() && is_yes(&answer)
}

fn is_yes(answer: &str) -> bool {
    matches!(answer.trim().to_lowercase().as_str(), "y" | "yes")
}

#[derive(Clone, Copy, Default)]
struct Situation {
    has_terminal: bool,
    is_ci: bool,
    is_root: bool,
    has_opted_in: bool,
}

#[derive(Debug, PartialEq, Eq)]
enum Decision {
    Ask,
    Install,
    Decline,
}

impl Situation {
    fn here() -> Situation {
        let is_set = |name, value| env::var(name).is_ok_and(|actual| actual == value);
        Situation {
            has_terminal: io::stdin().is_terminal() && io::stderr().is_terminal(),
            is_ci: is_set("CI", "true"),
            is_root: sh::answer(sh::command("id").arg("-u")).as_deref() == Some("0"),
            has_opted_in: is_set(OPT_IN_VARIABLE, "yes"),
        }
    }

    fn decide(self) -> Decision {
        if self.has_terminal {
            Decision::Ask
        } else if self.is_ci || (self.is_root && self.has_opted_in) {
            Decision::Install
        } else {
            Decision::Decline
        }
    }

    /// The program and the arguments that run a script as root.
    fn root_shell(self) -> &'static [&'static str] {
        match (self.is_root, self.decide()) {
            (true, _) => &["sh", "-ec"],
            // Nobody is there to type a password.
            (false, Decision::Install) => &["sudo", "--non-interactive", "sh", "-ec"],
            (false, Decision::Ask | Decision::Decline) => &["sudo", "sh", "-ec"],
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_terminal_is_always_asked_and_the_default_is_no() {
        let permitted =
            Situation { has_terminal: true, is_ci: true, is_root: true, has_opted_in: true };
        assert_eq!(permitted.decide(), Decision::Ask);
        assert_eq!(
            Situation { has_terminal: true, ..Situation::default() }.decide(),
            Decision::Ask
        );

        assert!(["y\n", "Yes\r\n"].into_iter().all(is_yes));
        assert!(!["", "\n", "n\n", "yes?\n"].into_iter().any(is_yes));
    }

    #[test]
    fn without_a_terminal_only_ci_or_root_that_has_opted_in_installs() {
        let user = Situation::default();
        for (situation, decision) in [
            (user, Decision::Decline),
            (Situation { is_root: true, ..user }, Decision::Decline),
            (Situation { has_opted_in: true, ..user }, Decision::Decline),
            (Situation { is_root: true, has_opted_in: true, ..user }, Decision::Install),
            (Situation { is_ci: true, ..user }, Decision::Install),
        ] {
            assert_eq!(situation.decide(), decision);
        }
    }

    #[test]
    fn sudo_waits_for_a_password_only_on_a_terminal() {
        let user = Situation::default();
        assert_eq!(Situation { has_terminal: true, ..user }.root_shell(), ["sudo", "sh", "-ec"]);
        assert!(Situation { is_ci: true, ..user }.root_shell().contains(&"--non-interactive"));
        assert!(!Situation { is_root: true, ..user }.root_shell().contains(&"sudo"));
    }

    #[test]
    fn a_package_is_offered_once() {
        assert_eq!(not_yet_offered(["a", "b", "a"]), ["a", "b"]);
        assert_eq!(not_yet_offered(["b", "c"]), ["c"]);
    }

    #[test]
    fn servers_are_installed_without_starting_them() {
        let servers = script(&["jq", "nginx"], &["nginx"]);
        assert!(servers.starts_with(DENY_SERVICES) && servers.contains("systemctl disable nginx"));
        assert!(servers.contains(" in jq nginx;") && !servers.contains('\''), "{servers}");
        assert!(!script(&["jq"], &[]).contains("policy"));
    }
}
