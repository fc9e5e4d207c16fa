//! The experiments in `tests/fidelity/designs`.
//!
//! A product has a file, with a `[[design]]` for each real configuration. The `text` of each of its experiments adds
//! the workload and the faults. The load that is measured is called `users`.

use kernel::time::Duration;
use toml::de::{DeTable, DeValue};

use super::{path, read};

const PRODUCTS: [&str; 11] = [
    "tcp",
    "nginx",
    "haproxy",
    "gunicorn",
    "grpc",
    "postgres",
    "pgbouncer",
    "sentinel",
    "rabbitmq",
    "shop",
    "repairs",
];

/// How long a run goes on after its load, in seconds: past the longest timeout of a client.
const DRAIN: u64 = 31;

#[derive(Default)]
pub struct Experiment {
    /// The name of its file.
    pub product: &'static str,
    /// `title`: the product's name for readers.
    pub title: String,
    /// `name`: the same as in the harness.
    pub name: String,
    /// `about`: what happens.
    pub about: String,
    /// `seconds`: how long the load lasts.
    pub seconds: u64,
    /// `slow_ms`: the latency above which a request counts as slow.
    pub slow: Duration,
    /// `steady`: it has no fault, and so no time to recover.
    pub is_steady: bool,
    /// `held_out`: its first simulated result is kept as a prediction.
    pub is_held_out: bool,
    /// `committed_first`: that prediction has an earlier commit than the measurement.
    pub is_committed_first: bool,
    /// The `text` of its design, and its own.
    pub statements: String,
}

impl Experiment {
    pub fn scenario(&self, seed: u64) -> String {
        let Experiment { name, statements, seconds, .. } = self;
        format!(
            "faultline 3\ntitle {name}\npattern design\n{}\nat {seconds}s input users stop\n\
             network latency=0.05..0.15ms\nseed {seed}\nuntil {}s\n",
            statements.trim(),
            seconds + DRAIN
        )
    }
}

pub fn all() -> Vec<Experiment> {
    let mut experiments = Vec::new();
    for product in PRODUCTS {
        let source = read(&path(&format!("tests/fidelity/designs/{product}.toml")));
        let file = DeValue::Table(DeTable::parse(&source).expect(product).into_inner());
        for design in tables(&file, "design") {
            experiments.extend(tables(design, "experiment").map(|entry| Experiment {
                product,
                title: text(&file, "title"),
                name: text(entry, "name"),
                about: text(entry, "about"),
                seconds: number(entry, "seconds"),
                slow: Duration::millis(number(entry, "slow_ms")),
                is_steady: flag(entry, "steady"),
                is_held_out: flag(entry, "held_out"),
                is_committed_first: flag(entry, "committed_first"),
                statements: text(design, "text") + &text(entry, "text"),
            }));
        }
    }
    experiments
}

fn tables<'a>(table: &'a DeValue<'a>, key: &str) -> impl Iterator<Item = &'a DeValue<'a>> {
    let array = table.get(key).and_then(|value| value.get_ref().as_array()).expect(key);
    array.iter().map(|entry| entry.get_ref())
}

fn text(table: &DeValue, key: &str) -> String {
    table.get(key).and_then(|value| value.get_ref().as_str()).expect(key).into()
}

fn number(table: &DeValue, key: &str) -> u64 {
    table.get(key).and_then(|value| value.get_ref().as_integer()?.as_str().parse().ok()).expect(key)
}

fn flag(table: &DeValue, key: &str) -> bool {
    table.get(key).is_some_and(|value| value.get_ref().as_bool().expect(key))
}
