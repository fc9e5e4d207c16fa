//! Reads the pools, timeouts and retries that a container's configuration gives to its calls.
//!
//! Applications name these as they like, so a key is read by its form:
//!
//! ```text
//! SHOP_      ORDERS_DB_    POOL_MAX_SIZE
//! anything   the callee    only words for this quantity
//! ```
//!
//! `DB_POOL_IDLE_TIMEOUT` and `SESSION_TIMEOUT` have other words, so they are not read. What only such a name suggests is
//! a guess. A parameter in the callee's address, or a setting of the pool's own product, is stated.

use kernel::time::Duration;
use language::keys;
use language::limits::COUNT;

use super::servers::{self, MAX_RETRIES, Workers};
use crate::config::{Entry, Form};
use crate::graph::{Graph, Meaning, Policy, Program};
use crate::kind::Kind;
use crate::names::{is_one_of, split};

/// A key for it has one of `marks`, and besides them only `others` and [`FILLERS`].
struct Quantity {
    marks: &'static str,
    others: &'static str,
}

const POOL: Quantity = Quantity {
    marks: "pool conn conns connection connections active",
    others: "size open limit total",
};
const OVERFLOW: Quantity = Quantity { marks: "overflow", others: "pool" };
const TIMEOUT: Quantity = Quantity {
    marks: "timeout deadline",
    others: "read response query statement command socket ms millis milliseconds s sec secs seconds",
};
const RETRIES: Quantity = Quantity { marks: "retry retries attempts", others: "count num limit" };
const FILLERS: &str = "max maximum default app service svc api client request call";
/// Words for any callee of a kind.
const STORES: &str =
    "db database datasource sql sqlalchemy hikari jdbc r2dbc pg postgres postgresql";
const SERVICES: &str = "http grpc rpc upstream downstream backend";
/// Some of its images put this name before its settings.
const POOLER: &str = "pgbouncer";
/// A timeout without a unit is taken for seconds below this, and otherwise for milliseconds.
const LEAST_MILLISECONDS: u16 = 200;

impl Quantity {
    /// Whether a text is made of its words, as `maximumpoolsize` is.
    fn spells(&self, text: &str) -> bool {
        let mut ends = vec![0];
        for start in 0..text.len() {
            if ends.contains(&start) {
                let words =
                    [self.marks, self.others, FILLERS].into_iter().flat_map(|list| list.split(' '));
                let next = words.filter(|word| text[start..].starts_with(word));
                ends.extend(next.map(|word| start + word.len()));
            }
        }
        ends.contains(&text.len()) && self.is_marked(text)
    }

    fn is_marked(&self, text: &str) -> bool {
        self.marks.split(' ').any(|mark| text.contains(mark))
    }
}

/// Gives the blocks of containers, and their arrows, what their configuration states.
pub fn apply_configuration(graph: &mut Graph) {
    for from in graph.blocks() {
        let Some(program) = graph.components[from].program.clone() else { continue };
        servers::configure(&mut graph.components[from], &program);

        for index in 0..graph.arrows.len() {
            let arrow = &graph.arrows[index];
            if arrow.from != from || arrow.meaning == Meaning::Consumes {
                continue;
            }
            let call = Call { graph, program: &program, from, to: arrow.to };
            let mut policy = graph.policy(from, call.to).clone();
            let is_proxy =
                graph.kind(from) == Kind::Router && graph.components[from].guess.is_certain();
            call.read_pool(&mut policy);
            if is_proxy {
                servers::read_directives(&program.config, &mut policy);
            } else {
                call.read_timeout(&mut policy);
                call.read_retries(&mut policy);
            }
            // Of several arrows between two blocks, one has the policy.
            let is_first =
                graph.arrows[..index].iter().all(|other| (other.from, other.to) != (from, call.to));
            if is_first && policy != *graph.policy(from, call.to) {
                graph.arrows[index].policy = policy;
            }
        }
    }
}

#[derive(Clone, Copy)]
struct Call<'a> {
    graph: &'a Graph,
    program: &'a Program,
    from: usize,
    to: usize,
}

impl<'a> Call<'a> {
    /// Whether the callee is a database, or a pooler before one.
    fn is_to_store(self) -> bool {
        let is_store = |block| self.graph.kind(block) == Kind::Store;
        is_store(self.to)
            || self.graph.kind(self.to) == Kind::Router
                && self.graph.from(self.to).map(|arrow| is_store(arrow.to)).min() == Some(true)
    }

    /// How strongly a word points to the callee: not at all, by its kind, or by its name.
    fn weight(self, word: &str) -> usize {
        let callee = &self.graph.components[self.to];
        let product = callee.product().unwrap_or_default();
        let keys = self.graph.keys(self.from, self.to).iter().map(String::as_str);
        let mut names = keys.chain([&*callee.name, product]).flat_map(split);
        let is_named = names.any(|name| name.trim_end_matches('s') == word.trim_end_matches('s'));

        let is_of_kind = match self.is_to_store() {
            true => is_one_of(word, STORES),
            false => !callee.guess.kind.is_passive() && is_one_of(word, SERVICES),
        };
        let is_plain = is_one_of(word, FILLERS) && word != callee.name || POOL.spells(word);
        usize::from(is_of_kind) + 2 * usize::from(is_named && !is_plain)
    }

    /// How well an entry fits as a quantity of this call; 0 if it names no callee.
    fn fit(self, entry: &Entry, quantity: &Quantity) -> Option<usize> {
        let weights = |words: &[String]| words.iter().map(|word| self.weight(word)).sum::<usize>();
        if entry.form == Form::Parameter {
            let is_own = self.graph.keys(self.from, self.to).contains(&entry.owner);
            let fit = if is_own { usize::MAX } else { weights(&split(&entry.owner)) };
            return (fit > 0 && quantity.spells(&entry.words.concat())).then_some(fit);
        }

        let start = entry.words.iter().position(|word| self.weight(word) > 0).unwrap_or(0);
        let (prefix, rest) = entry.words.split_at(start);
        let rest = rest.iter().filter(|word| self.weight(word) == 0 && *word != POOLER);
        let is_other = prefix.iter().any(|word| is_one_of(word, "min idle test development dev"));
        (!is_other && quantity.spells(&String::from_iter(rest.cloned())))
            .then(|| weights(&entry.words))
    }

    /// The entry for a quantity, unless it fits another callee better. `is_general` admits one that names no callee.
    fn entry(self, quantity: &Quantity, is_general: impl Fn(&Entry) -> bool) -> Option<&'a Entry> {
        let numbers = self.program.config.all().filter(|entry| {
            entry.value.starts_with(|c: char| c.is_ascii_digit())
                && quantity.is_marked(&entry.words.concat())
        });
        let fitting = numbers.filter_map(|entry| {
            let fit = self.fit(entry, quantity).filter(|fit| *fit > 0 || is_general(entry))?;
            let mut others = self.graph.from(self.from).map(|arrow| Call { to: arrow.to, ..self });
            others.all(|other| other.fit(entry, quantity) <= Some(fit)).then_some((fit, entry))
        });
        fitting.max_by_key(|(fit, entry)| (*fit > 0, entry.form, *fit)).map(|(_, entry)| entry)
    }

    fn read_pool(self, policy: &mut Policy) {
        if self.program.has_unmodelled_pooler && self.is_to_store() {
            return;
        }
        let callee = &self.graph.components[self.to];
        let is_general = |entry: &Entry| {
            let key = entry.words.concat();
            self.is_to_store() && (key.contains("pool") || key.contains("open"))
        };
        // A shared file gives the server's own limit to its clients too.
        let limit = callee.program.as_ref().and_then(|own| servers::connection_limit(&own.config));
        let is_limit = |entry: &Entry| {
            limit.as_ref().is_some_and(|(most, _)| entry.number() == Some(*most))
                && entry.words.concat().ends_with("maxconnections")
        };
        let stated = self.entry(&POOL, is_general).filter(|entry| !is_limit(entry));
        let is_relational = matches!(callee.product(), Some("postgres" | "mysql" | "mariadb"));

        let (size, place) = match (stated, Workers::of(&self.program.config)) {
            (Some(entry), workers) => {
                let Some(size) = entry.positive() else { return };
                let overflow =
                    self.entry(&OVERFLOW, |_| self.is_to_store()).and_then(Entry::number);
                let size = size + overflow.unwrap_or(0);
                let processes = workers.map_or(1, |workers| workers.processes);
                if processes > 1 {
                    policy.explain(&format!("a pool of {size} in each of {processes} processes"));
                }
                let is_stated = entry.form == Form::Parameter
                    || entry.words.iter().any(|word| word == "hikari")
                    || self.program.image.contains(POOLER);
                (size.saturating_mul(processes), entry.place.guessed_if(!is_stated))
            }
            (None, Some(workers)) if workers.hold_connections && is_relational => {
                policy.explain("guess: a connection for each worker");
                (workers.total, workers.place.guessed_if(true))
            }
            _ => return,
        };
        if policy.number(keys::POOL).is_none_or(|of_proxy| size < of_proxy) {
            policy.state(keys::POOL, size.min(COUNT), place);
        }
    }

    /// The bare `--timeout` of a server is about its own workers.
    fn is_for_services(self, entry: &Entry) -> bool {
        entry.form == Form::Variable
            && !self.is_to_store()
            && !self.graph.kind(self.to).is_passive()
    }

    fn read_timeout(self, policy: &mut Policy) {
        // `CACHE_TIMEOUT` is as likely to be the lifetime of entries, so the name of a variable is no evidence.
        let entry = self.entry(&TIMEOUT, |_| false).filter(|entry| entry.form != Form::Variable);
        let Some(entry) = entry else { return };
        let Some(timeout) = timeout(entry) else { return };

        // The application's timeout includes the retries of its proxy.
        let (key, limit) = match policy.timeout.is_some() && policy.number(keys::RETRIES) > Some(0)
        {
            true => (keys::DEADLINE, &mut policy.deadline),
            false => (keys::TIMEOUT, &mut policy.timeout),
        };
        if limit.is_none_or(|of_proxy| timeout < of_proxy) {
            *limit = Some(timeout);
            policy.places.set(key, entry.place.guessed_if(true));
        }
    }

    fn read_retries(self, policy: &mut Policy) {
        // Those of a store or a broker are mostly for the first connection.
        let entry = self.entry(&RETRIES, |entry| self.is_for_services(entry));
        let Some(entry) = entry.filter(|_| !self.graph.kind(self.to).is_passive()) else { return };
        let Some(number) = entry.positive() else { return };

        let attempts = number + u16::from(!entry.words.concat().ends_with("maxattempts"));
        let of_proxy = policy.number(keys::RETRIES).filter(|_| policy.states_retries).unwrap_or(0);
        if of_proxy > 0 {
            policy.explain(&format!("its proxy repeats each of its {attempts} attempts"));
        }
        let retries = attempts.saturating_mul(of_proxy + 1) - 1;
        policy.settings.retain(|setting| !setting.is(keys::RETRY_ON));
        policy.state(keys::RETRIES, retries.min(MAX_RETRIES), entry.place.guessed_if(true));
    }
}

fn timeout(entry: &Entry) -> Option<Duration> {
    let key = entry.words.concat();
    let is_in_milliseconds = key.ends_with("ms")
        || key.contains("milli")
        || !key.ends_with('s')
            && !key.ends_with("sec")
            && entry.number() >= Some(LEAST_MILLISECONDS);
    servers::time(&entry.value, if is_in_milliseconds { "ms" } else { "s" })
}
