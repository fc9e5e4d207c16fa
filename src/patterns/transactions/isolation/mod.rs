//! Isolation levels, as the page and the command line know them. The algorithms are in `protocol/`.

#[cfg(feature = "planted-bugs")]
mod bugs;
mod figure;
mod properties;
mod protocol;
mod testimony;
mod view;

pub use protocol::{Disk, Kind, Message, Node, Request, Timer};

use check::versioned::Key;
use pattern::prelude::*;
use properties::Audit;
use protocol::client::Session;
use protocol::statement::{Condition, Rows, Statement, Values, Verb};

type Context<'a, 'w> = pattern::context::Context<'a, 'w, Isolation>;

choices! {
    /// An isolation level.
    pub enum Level {
        /// Each statement reads from a new snapshot.
        ReadCommitted = "read-committed";
        /// A transaction reads from one snapshot, and the first updater of a row wins.
        Snapshot = "snapshot";
        /// Snapshot isolation that aborts a transaction before it can close a cycle.
        Serializable = "serializable";
        /// Reads take shared locks, and all locks are held until the transaction ends.
        Locking = "two-phase-locking";
    }
}

params! {
    /// The parameters.
    pub struct Isolation {
        /// How transactions are kept apart. PostgreSQL calls snapshot isolation repeatable read, and its
        /// serializable level is serializable snapshot isolation (SSI).
        level: Level = Level::ReadCommitted, "Isolation level";
        /// How many clients there are, each with one transaction at a time.
        clients: u16 = 3, "Clients", in 1..=8;
        /// How many rows the automatic transactions use. With fewer, they conflict more often.
        rows: u16 = 3, "Rows", in 1..=8;
        /// How long a client waits between a response and the next statement in its queue.
        think_time: Duration = ms(100), "Think time", in Duration::ZERO..=secs(10);
        /// How long the database waits for the next statement of a transaction before it aborts it.
        idle_timeout: Duration = secs(10), "Idle timeout", in ms(10)..=secs(3_600);
        /// How long a client waits for a response before it resends its statement.
        request_timeout: Duration = secs(1), "Request timeout", in ms(5)..=secs(60);
        /// How often each client starts a random transaction; with 0ms, only on request.
        every: Duration = secs(1), "Transaction interval", in Duration::ZERO..=secs(60);
    }
    safeguards {
        /// Two transactions that write the same row overwrite each other's uncommitted data.
        write_locks = "write-locks", "Write locks", breaks "no-dirty-data";
        /// A database that shows uncommitted versions (read uncommitted) returns data that is rolled back later.
        committed_reads = "committed-reads", "Committed reads", breaks "no-dirty-data";
        /// Unless one of them is aborted, transactions that wait for each other's locks wait forever.
        deadlock_detection = "deadlock-detection", "Deadlock detection", breaks "statements-finish";
    }
}

states! { enum Serving { Up: Quiet at (50, 50); } moves {} }

metrics! {
    enum Metric {
        Commits = "commits";
        /// Concurrent updates, and the aborts of SSI.
        Failures = "serialization failures";
        Deadlocks = "deadlocks";
    }
}

roles! {
    DATABASE = Role {
        name: "database",
        prefix: "d",
        outline: Outline::Hexagon,
        tier: 1,
        diagram: Serving::DIAGRAM,
        ..Role::NODE
    };
    CLIENT = Role { diagram: Session::DIAGRAM, ..Role::CLIENT };
}

/// There is one database, and it comes first.
const THE_DATABASE: NodeId = NodeId(0);

#[derive(Clone, Debug)]
pub enum Input {
    /// The first rows of the table.
    Load(Values),
    /// Statements for a client to send.
    Run(Vec<Statement>),
}

const INPUTS: &[InputSpec] = &[
    of_client(
        "get x",
        "Reads rows: by name (get x y), by value (get where value>5), or all (get all).",
    ),
    of_client("get x for update", "Reads rows and locks them until the transaction ends."),
    of_client("put x=1", "Updates a row, or inserts it."),
    of_client("add 1 to x", "Adds a number to the value of rows, in one statement."),
    of_client("delete x", "Deletes the rows, which are selected as for get."),
    of_client("begin", "Optional: as in PostgreSQL, the first statement takes the snapshot."),
    of_client("commit", "Commits the transaction, which began with its first statement."),
    of_client("rollback", "Discards the writes of the transaction."),
    of_client("get x, put y=1, commit", "Queues several statements, which are sent one at a time."),
    InputSpec {
        example: "load x=10 y=20",
        help: "Fills the table, before the first transaction.",
        roles: &[DATABASE],
    },
];

const fn of_client(example: &'static str, help: &'static str) -> InputSpec {
    InputSpec { example, help, roles: &[CLIENT] }
}

const INFO: Info = Info {
    id: "isolation",
    name: "Isolation levels",
    family: "Distributed transactions",
    summary: "Transactions interleave on one multi-version store, and the isolation level decides which \
              anomalies get through and which transactions wait or abort.",
    question: "Which anomalies does my level allow?",
    terms: "MVCC, read committed, repeatable read, snapshot isolation, serializable, SSI, two-phase locking, 2PL, \
            lost update, read skew, write skew, phantom, dirty read, deadlock, select for update, ACID, PostgreSQL, \
            Hermitage",
    doc: pattern::doc!("doc.md"),
    trial: "pattern isolation level=serializable think_time=20ms idle_timeout=1s request_timeout=200ms \
            every=250ms",
    workload: "every=0ms",
    miniature: "pattern isolation level=serializable clients=2 every=0ms\n\
                at 1s input c0 get y, put x=1, commit\nat 1s input c1 get x, put y=1, commit",
    roles: ROLES,
    messages: Kind::ALL,
    timers: Timer::ALL,
    metrics: Metric::ALL,
    charts: charts! {
        /// What does the level cost? Stricter levels abort more transactions, which the application has to retry.
        "Transactions per second": Bars, every secs(1) => {
            "committed", Good, count Metric::Commits;
            "serialization failure", Bad, count Metric::Failures;
            "deadlock", Trying, count Metric::Deadlocks;
        }
    },
    arrangement: Arrangement::Tiers,
    links: &[(CLIENT, DATABASE)],
    ..Info::EMPTY
};

common::entry!(Isolation);

impl Pattern for Isolation {
    wiring! {
        handlers: Node,
        info: &INFO,
        properties: properties::PROPERTIES,
        input: Input = INPUTS,
        figure: figure::Dependencies,
        state: view::state,
        view: view::node,
        view_disk: view::disk,
        describe: view::message,
        observe: Audit::observe,
        testify: testimony::give,
    }

    const UNUSED: &'static [Unused] = &[Unused::with_zero("every").params(&["rows"])];

    fn topology(&self) -> Vec<u16> {
        vec![1, self.clients]
    }

    fn parse_input(&self, text: &str) -> Result<Input, String> {
        if let Some(rows) = text.strip_prefix("load ") {
            let rows = rows.split_whitespace().map(parse_assignment).collect::<Option<_>>();
            return rows.map(Values).map(Input::Load).ok_or_else(|| syntax_error(text));
        }

        // `begin` takes neither a snapshot nor a lock, so the database need not hear of it.
        let sent = text.split(',').filter(|part| part.trim() != "begin");
        let statements = sent.map(|part| parse_statement(part).ok_or_else(|| syntax_error(part)));
        statements.collect::<Result<_, _>>().map(Input::Run)
    }

    fn accepts(&self, node: NodeId, input: &Input) -> Result<(), String> {
        match (node == THE_DATABASE, input) {
            (true, Input::Run(_)) => Err("statements are for clients, such as c0".into()),
            (false, Input::Load(_)) => Err("rows are loaded into the database, d0".into()),
            _ => Ok(()),
        }
    }
}

/// The words with which a client's statements begin. No row has such a name, so a missing comma is noticed.
const KEYWORDS: [&str; 6] = ["get", "put", "add", "delete", "commit", "rollback"];

fn parse_statement(text: &str) -> Option<Statement> {
    let (rows, verb) = match &collect(text.split_whitespace())[..] {
        ["commit"] => return Some(Statement::Commit),
        ["rollback"] => return Some(Statement::Rollback),
        ["put", row] => {
            let (key, value) = parse_assignment(row)?;
            (Rows::Named(vec![key]), Verb::Put(value))
        }
        ["get", rows @ .., "for", "update"] => (parse_rows(rows)?, Verb::GetForUpdate),
        ["get", rows @ ..] => (parse_rows(rows)?, Verb::Get),
        ["add", amount, "to", rows @ ..] => (parse_rows(rows)?, Verb::Add(amount.parse().ok()?)),
        ["delete", rows @ ..] => (parse_rows(rows)?, Verb::Delete),
        _ => return None,
    };
    Some(Statement::On(rows, verb))
}

fn parse_rows(words: &[&str]) -> Option<Rows> {
    match words {
        [] => None,
        ["all"] => Some(Rows::Where(Condition::All)),
        ["where", condition @ ..] => {
            let condition = condition.concat();
            let (sign, number) = condition.strip_prefix("value")?.split_at_checked(1)?;
            let compare = match sign {
                "<" => Condition::Below,
                "=" => Condition::Equal,
                ">" => Condition::Above,
                _ => return None,
            };
            Some(Rows::Where(compare(number.parse().ok()?)))
        }
        names => {
            let mut keys: Vec<Key> =
                names.iter().map(|name| parse_key(name)).collect::<Option<_>>()?;
            kernel::order::by_key(&mut keys, |key| *key);
            keys.dedup();
            Some(Rows::Named(keys))
        }
    }
}

fn parse_assignment(text: &str) -> Option<(Key, i32)> {
    let (name, value) = text.split_once('=')?;
    Some((parse_key(name)?, value.parse().ok()?))
}

/// A row's key is the bytes of its name, padded with zeros, so that keys sort alphabetically.
fn parse_key(name: &str) -> Option<Key> {
    let mut letters = [0; 8];
    letters.get_mut(..name.len())?.copy_from_slice(name.as_bytes());
    let is_reserved = KEYWORDS.contains(&name) || ["", "all", "where", "for"].contains(&name);
    let is_lowercase = name.bytes().all(|letter| letter.is_ascii_lowercase());
    (is_lowercase && !is_reserved).then_some(Key::from_be_bytes(letters))
}

fn syntax_error(text: &str) -> String {
    let mut words = text.split([' ', '=']).filter(|word| !word.is_empty()).skip(1);
    let text = text.trim();
    match words.find(|word| KEYWORDS.contains(word)) {
        Some(word) => format!(
            "“{text}” is not a statement, because “{word}” cannot name a row: separate statements with \
             commas, as in “get x, commit”"
        ),
        None => format!(
            "“{text}” is not a statement: write get ROWS, get ROWS for update, put x=1, add 1 to ROWS, delete \
             ROWS, begin, commit, rollback or load x=1, where ROWS is all, where value>5, or names of up to 8 \
             lower-case letters"
        ),
    }
}
