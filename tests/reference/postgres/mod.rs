//! The pattern `isolation` compared with a real PostgreSQL: after each statement of an interleaving, all clients
//! have the same rows, wait, or have had a serialization failure.
//!
//! `cargo xtask soak` runs these tests. Each starts its own server, in a temporary folder and on 127.0.0.1.
//!
//! ```sh
//! cargo test --test reference -- --ignored postgres::
//! ```
#![cfg(unix)]

mod server;

use kernel::action::Action;
use kernel::ids::{NodeId, Seed};
use kernel::rng::{Purpose, Rng};
use kernel::time::Time;
use scenario::Scenario;

use crate::common::{pattern, scenario, seeds, story};
use crate::isolation::table;
use server::{Server, Session};

/// The levels that both have, under their two names.
const LEVELS: [(&str, &str); 3] = [
    ("read-committed", "read committed"),
    ("snapshot", "repeatable read"),
    ("serializable", "serializable"),
];

const CLIENTS: usize = 3;

/// A concurrent update or a dangerous structure. They have one error code, and a statement can meet both.
const FAILURE: &str = "serialization failure";

/// The latest response of each client.
type Responses = [String; CLIENTS];

/// The first rows, such as `x=10 y=20`, and statements with their clients.
#[derive(Clone, Debug, Default)]
struct Interleaving {
    rows: String,
    steps: Vec<(usize, String)>,
}

impl Interleaving {
    /// The inputs of a scenario, and then a query that shows what they have committed.
    fn of(scenario: &Scenario) -> Interleaving {
        let mut it = Interleaving::default();
        for timed in &scenario.setup.actions {
            let Action::Input(node, text) = &timed.action else { panic!("a fault in\n{scenario}") };
            match text.strip_prefix("load ") {
                Some(rows) => it.rows = rows.into(),
                None => it.steps.extend(text.split(", ").map(|it| (node.index() - 1, it.into()))),
            }
        }
        it.steps.push((0, "get all".into()));
        it
    }

    /// The responses in Faultline after each step.
    fn simulate(&self, level: &str) -> Vec<Responses> {
        let mut lines = format!("pattern isolation level={level} idle_timeout=3600s every=0ms\n");
        lines += &format!("at 0s input d0 load {}\n", self.rows);
        for ((client, statement), second) in self.steps.iter().zip(1..) {
            lines += &format!("at {second}s input c{client} {statement}\n");
        }
        lines += &format!("until {}s", self.steps.len() + 1);
        let mut sim = scenario(&lines).start().expect("it starts");
        let after = |second: u64| {
            sim.seek(Time(second * 1_000_000 + 900_000)).expect("it runs");
            std::array::from_fn(|client| {
                let fields = sim.node(NodeId(client as u16 + 1)).view.fields;
                let response = fields.iter().find(|it| it.name == "response");
                match response.map_or("", |it| &it.value) {
                    "concurrent update" | "rw dependencies" => FAILURE.into(),
                    other => other.into(),
                }
            })
        };
        (1..=self.steps.len() as u64).map(after).collect()
    }

    /// Random statements, and then commits. At most one client waits at a time, and there is no
    /// deadlock: in PostgreSQL, timing decides which of two waiters goes on.
    fn random(level: &str, seed: u64) -> Interleaving {
        let rng = &mut Rng::stream(Seed(seed), Purpose::Faults);
        let mut it = Interleaving { rows: "x=10 y=20 z=30".into(), steps: Vec::new() };
        let mut latest = Responses::default();
        for step in 0..14 + 3 * CLIENTS {
            let (client, statement) = match step {
                ..14 => (rng.below(CLIENTS as u64) as usize, random_statement(rng, seed % 2 == 1)),
                _ => (step % CLIENTS, "commit".into()),
            };
            if latest[client] != "blocked" {
                it.steps.push((client, statement));
                let after = it.simulate(level).pop().expect("there is a step");
                let count = |response: &str| after.iter().filter(|it| *it == response).count();
                match count("blocked") > 1 || count("deadlock") > 0 {
                    true => drop(it.steps.pop()),
                    false => latest = after,
                }
            }
        }
        it.steps.push((0, "get all".into()));
        it
    }
}

/// Rows are either deleted or put, because to PostgreSQL a row that is inserted again is another one.
fn random_statement(rng: &mut Rng, deletes: bool) -> String {
    let (row, value) = (["x", "y", "z"][rng.below(3) as usize], 5 + rng.below(30));
    let rows = match rng.below(8) {
        0 => format!("where value>{value}"),
        1 => format!("where value<{value}"),
        2 => "x y".into(),
        _ => row.into(),
    };
    match rng.below(16) {
        0..5 => format!("get {rows}"),
        5 => format!("get {rows} for update"),
        6..8 => format!("add 7 to {rows}"),
        8..10 if deletes => format!("delete {rows}"),
        8..12 if deletes => format!("add -7 to {rows}"),
        8..12 => format!("put {row}={value}"),
        12 => "rollback".into(),
        _ => "commit".into(),
    }
}

/// A statement in SQL. It returns one line for each row, and visits rows in the order of their keys.
fn sql(statement: &str, loaded: &str) -> String {
    const ROW: &str = "key || '=' || value";
    let filter = |rows: &[&str]| match rows {
        ["all"] => "key > ''".into(),
        ["where", condition] => format!("key > '' and {condition}"),
        keys => format!("key in ('{}')", keys.join("', '")),
    };
    match &Vec::from_iter(statement.split(' '))[..] {
        ["get", rows @ .., "for", "update"] => {
            format!("select {ROW} from test where {} order by key for update", filter(rows))
        }
        ["get", rows @ ..] => format!("select {ROW} from test where {} order by key", filter(rows)),
        ["add", amount, "to", rows @ ..] => {
            format!(
                "update test set value = value + {amount} where {} returning {ROW}",
                filter(rows)
            )
        }
        ["delete", rows @ ..] => format!("delete from test where {} returning {ROW}", filter(rows)),
        ["put", row] => {
            let (key, value) = row.split_once('=').expect("a row has a value");
            match loaded.split(' ').any(|it| it.starts_with(&format!("{key}="))) {
                true => {
                    format!("update test set value = {value} where key = '{key}' returning {ROW}")
                }
                false => format!("insert into test values ('{key}', {value}) returning {ROW}"),
            }
        }
        ["commit"] => "commit; select 'committed'".into(),
        ["rollback"] => "rollback; select 'rolled back'".into(),
        _ => panic!("no SQL for “{statement}”"),
    }
}

/// A server, a session for each client, and one that watches them.
struct Postgres {
    clients: [Session; CLIENTS],
    monitor: Session,
    _server: Server,
}

impl Postgres {
    fn start() -> Postgres {
        let server = Server::start();
        let mut monitor = server.connect();
        println!("PostgreSQL {}", monitor.query("show server_version"));
        monitor.query("create table test (key text collate \"C\" primary key, value int)");
        Postgres { clients: std::array::from_fn(|_| server.connect()), monitor, _server: server }
    }

    /// Runs an interleaving in both, and returns the responses after each step, which have to be the same.
    fn compare(&mut self, it: &Interleaving, (ours, level): (&str, &str)) -> Vec<Responses> {
        let rows = it.rows.replace(' ', "), ('").replace('=', "', ");
        self.monitor.query(&format!("truncate test; insert into test values ('{rows})"));
        let (mut responses, simulated) = (Responses::default(), it.simulate(ours));
        let (mut is_open, mut has_failed) = ([false; CLIENTS], [false; CLIENTS]);
        // Statements stay here while their client waits.
        let mut queue: Vec<&(usize, String)> = Vec::new();
        for (step, next) in it.steps.iter().enumerate() {
            queue.push(next);
            while let Some(index) = queue.iter().position(|it| !self.clients[it.0].is_busy()) {
                let &(client, ref statement) = queue.remove(index);
                let is_end = ["commit", "rollback"].contains(&statement.as_str());
                let session = &mut self.clients[client];
                if !is_open[client] {
                    session.query(&format!("begin isolation level {level}"));
                    has_failed[client] = false;
                }
                is_open[client] = !is_end;
                if !has_failed[client] {
                    session.send(&sql(statement, &it.rows));
                } else if is_end {
                    session.query("rollback");
                }
                self.settle(&mut responses, &mut has_failed);
            }
            let steps = &it.steps[..=step];
            assert_eq!(
                simulated[step], responses,
                "Faultline and PostgreSQL at {level}: {steps:?}"
            );
        }
        self.clients.iter_mut().for_each(|it| drop(it.query("rollback")));
        simulated
    }

    /// Waits until every statement has finished or is blocked by a lock.
    fn settle(&mut self, responses: &mut Responses, has_failed: &mut [bool; CLIENTS]) {
        loop {
            for (client, session) in self.clients.iter_mut().enumerate() {
                let Some(result) = session.poll() else { continue };
                has_failed[client] = result.is_err();
                responses[client] = match result {
                    Ok(rows) if rows.is_empty() => "no rows".into(),
                    Ok(rows) => rows,
                    Err(it) if it.starts_with("could not serialize") => FAILURE.into(),
                    Err(it) => it,
                };
            }
            let busy = Vec::from_iter((0..CLIENTS).filter(|it| self.clients[*it].is_busy()));
            let blocked = |it: &usize| {
                format!(" and cardinality(pg_blocking_pids({})) > 0", self.clients[*it].pid)
            };
            let question = format!("select true{}", String::from_iter(busy.iter().map(blocked)));
            if self.monitor.query(&question) == "t" {
                return busy.into_iter().for_each(|it| responses[it] = "blocked".into());
            }
        }
    }
}

#[test]
#[ignore = "needs PostgreSQL"]
fn the_interleavings_of_the_table_have_the_same_results() {
    let (mut postgres, mut compared) = (Postgres::start(), 0);
    for level in LEVELS {
        for column in table().columns.iter().filter(|it| it.name.ends_with(level.0)) {
            let cell = column.cell(pattern("isolation")).expect("it is measured");
            postgres.compare(&Interleaving::of(&cell.scenario), level);
            compared += 1;
        }
    }
    assert_eq!(compared, 30);
}

#[test]
#[ignore = "needs PostgreSQL"]
fn so_do_the_stories_of_anomalies_at_every_level() {
    let mut postgres = Postgres::start();
    for title in ["Write skew", "Lost update", "Read skew", "Phantom", "Read-only anomaly"] {
        let interleaving = Interleaving::of(&story("isolation", title));
        for level in LEVELS {
            postgres.compare(&interleaving, level);
        }
    }
}

#[test]
#[ignore = "needs PostgreSQL"]
fn so_do_random_interleavings() {
    let mut postgres = Postgres::start();
    for level in LEVELS {
        let run = |seed| postgres.compare(&Interleaving::random(level.0, seed), level);
        let responses: Vec<String> = (0..seeds(50)).flat_map(run).flatten().collect();
        let has = |response: &str| responses.iter().any(|it| it == response);
        assert!(has("blocked") && has("committed"), "{}", level.0);
        assert_eq!(has(FAILURE), level.0 != "read-committed");
    }
}
