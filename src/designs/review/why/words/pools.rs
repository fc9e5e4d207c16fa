//! Says why requests wait for a pool or a lock.

use kernel::prose::{agree, count, duration, time};
use pattern::architecture::Kind as Block;
use pattern::telemetry::Pool;

use super::clause::{Clause, clause};
use super::figures::{during, rate};
use super::{Phrase, Writer, say};
use crate::why::evidence::{
    Detection, Edge, Flow, FullPool, Holders, Holding, LockWait, Locks, Members, Occupant, Pools,
    Saturation, Wait, percent,
};

/// From this percentage of their time on, the members of a pool are simply said to wait for something.
const NEARLY_ALL: u64 = 90;
/// Rates are worth stating if at most this percentage of what arrives is completed.
const BEHIND: u64 = 95;
/// A share of fewer completed requests than this is not stated.
const FEW: usize = 5;

impl Writer<'_> {
    pub(super) fn pools(&self, pools: &Pools) -> Phrase {
        match pools {
            Pools::Full(full) => self.full_pool(full),
            Pools::Neighbour { members, occupant, percent, window } => {
                let who = match occupant {
                    Occupant::Load(load) => clause!("requests from {}", self.block(*load)),
                    Occupant::Operation(operation) => clause!("requests for {operation}"),
                };
                let pool =
                    |owner| format!("{}s {}", self.noun(*members), self.place(*members, owner));
                let [own, shared] = [self.node(members.node), self.owner(members.node)].map(pool);
                say!(who => " take {percent}% of the time of the {own} until {}", time(window.to))
                    .cause(clause!(who => " take up the shared {shared}"))
            }
            Pools::Bystander { members, operation, callee } => {
                let pool = self.place(*members, self.owner(members.node));
                say!(
                    "the operation {operation} does not need {}, but shares the {}s {pool}",
                    self.block(*callee),
                    self.noun(*members)
                )
            }
        }
    }

    /// What a member of a pool is called.
    pub(super) fn noun(&self, Members { node, pool, .. }: Members) -> &'static str {
        match pool {
            Pool::Connections(_) => "connection",
            _ if self.system.kind(self.system.block_of(node)) == Block::Store => "connection",
            pool if pool == self.system.main_pool(node) => "worker",
            _ => "core",
        }
    }

    /// `of api`, or `from api to db`.
    pub(super) fn place(&self, members: Members, owner: &str) -> String {
        match members.pool {
            Pool::Connections(to) => format!("from {owner} to {}", self.system.role(to)),
            _ => format!("of {owner}"),
        }
    }

    /// The block of a pool, or its node if others have room.
    fn holder(&self, members: Members) -> &str {
        if members.is_whole_block { self.owner(members.node) } else { self.node(members.node) }
    }

    /// `all 16 workers of pay`.
    fn members(&self, members: Members) -> Clause {
        let (noun, place) = (self.noun(members), self.place(members, self.holder(members)));
        match members.count {
            1 => clause!("the only {noun} {place}"),
            2 => clause!("both {noun}s {place}"),
            size => clause!("all {size} {noun}s {place}"),
        }
    }

    /// The same with a verb, given in the plural and in the singular.
    fn members_that(&self, members: Members, [many, one]: [&str; 2]) -> Clause {
        clause!(self.members(members) => " {}", agree(members.count, one, many))
    }

    pub(super) fn too_small(&self, members: Members) -> Clause {
        let name = self.holder(members);
        match members.pool {
            Pool::Connections(to) => {
                clause!("{name} has too few connections to {} for its load", self.system.role(to))
            }
            _ => clause!("{name} has too few {}s for its load", self.noun(members)),
        }
    }

    fn full_pool(&self, full: &FullPool) -> Phrase {
        let FullPool { members, holders, .. } = *full;
        let (name, noun) = (self.holder(members), self.noun(members));
        let busy =
            || say!(self.members_that(members, ["are", "is"]) => " busy, and {}", self.queue(full));
        let wasted = (full.wasted.whole >= FEW && full.wasted.percent() > 50).then(|| {
            let has_rates = rates(full).is_some() || full.state == Saturation::Draining;
            let when =
                if has_rates { String::new() } else { format!(" {}", during(full.wasted.window)) };
            clause!(
                "{}% of what it completes{when} is for callers that have timed out",
                full.wasted.percent()
            )
        });

        match full.state {
            Saturation::Overloaded => {
                busy().note(rates(full)).note(wasted).cause(self.too_small(members))
            }
            Saturation::SlowWork => busy()
                .note(rates(full))
                .note(wasted)
                .cause(clause!("slow work keeps {} busy", self.members(members))),
            Saturation::Draining => {
                let Flow { arrived, completed } = full.flow;
                busy()
                    .note(clause!(Clause::new(during(arrived.window), false) => ", it completes {}, and new requests arrive at {}", rate(completed), rate(arrived)))
                    .note(wasted)
                    .cause(clause!("{name} is still working off the queue that the fault has left"))
            }
            Saturation::Deadlocked if holders.wait == Wait::Queue(members.pool) => {
                let held = self.members_that(
                    members,
                    ["are held, mostly by requests that wait", "is held by a request that waits"],
                );
                let edge = holders.edge(self.system);
                let pool = edge.and_then(|edge| self.system.policy(edge)?.pool);
                let wait = pool.map(|(_, timeout)| duration(timeout));
                say!(held => " for a second one")
                    .note(wait.map(|wait| clause!("each of them gives up only after {wait}")))
                    .cause(clause!(
                        "each request at {name} holds a {noun} and waits for a second one"
                    ))
            }
            Saturation::Deadlocked => Phrase::from(self.held(members, holders))
                .note(clause!(
                    "these calls come back to {}, and wait for the same pool",
                    self.owner(members.node)
                ))
                .cause(clause!("the {noun}s of {name} wait for calls that need another of them")),
            Saturation::Held { last, is_plain } => {
                let phrase = Phrase::from(self.held(members, holders));
                let load = rates(full).unwrap_or_else(|| self.queue(full));
                let Wait::Call(role) = holders.wait else { return phrase.note(load) };
                let timeout = self.timeout(Edge { from: holders.block, to: role.into() });
                let place = self.place(members, name);
                phrase
                    .note(timeout.filter(|_| !is_plain).unwrap_or(load))
                    .cause(clause!("calls to {} hold every {noun} {place}", self.block(last)))
            }
        }
    }

    /// What the holders of a pool wait for.
    fn held(&self, members: Members, holders: Holders) -> Clause {
        let what = match holders.wait {
            Wait::Call(role) => self.system.role(role).to_string(),
            Wait::Queue(Pool::Connections(role)) => {
                format!("a connection to {}", self.system.role(role))
            }
            Wait::Queue(Pool::Cores) => "a core".into(),
            Wait::Queue(Pool::Workers) => "a worker".into(),
            Wait::Lock => "a lock".into(),
            Wait::Replication => "other replicas".into(),
            Wait::Backoff => "a retry".into(),
            Wait::Work => "its own work".into(),
        };
        let is_own_call = matches!((members.pool, holders.wait), (Pool::Connections(to), Wait::Call(role)) if to == role);
        let is_transaction = holders.block != self.system.block_of(members.node)
            || matches!(members.pool, Pool::Connections(_)) && !is_own_call;
        let (busy, share) = (self.members_that(members, ["are", "is"]), holders.percent);

        match (is_transaction, share >= NEARLY_ALL) {
            (true, true) => {
                let held = self.members_that(
                    members,
                    ["are held by transactions", "is held by a transaction"],
                );
                clause!(held => " in which {} waits for {what}", self.block(holders.block))
            }
            (true, false) => {
                clause!(busy => " busy, {share}% of the time in transactions in which {} waits for {what}", self.block(holders.block))
            }
            (false, true) => {
                clause!(self.members_that(members, ["wait", "waits"]) => " for {what}")
            }
            (false, false) => clause!(busy => " busy, {share}% of the time waiting for {what}"),
        }
    }

    fn queue(&self, full: &FullPool) -> Clause {
        let Members { node, pool, count: size, .. } = full.members;
        let is_one_node = size == self.system.pool_size(self.system.block_of(node), pool);
        let place = if is_one_node { String::new() } else { format!(" at {}", self.node(node)) };
        match full.waiting {
            0 => clause!("a further request is turned away{place}"),
            waiting => clause!(
                "the queue{place} grows to {} by {}",
                count(waiting, "request"),
                time(full.seen)
            ),
        }
    }

    pub(super) fn locks(&self, locks: &Locks) -> Phrase {
        match *locks {
            Locks::Waits { edge, wait, holder } => {
                let ((waiter, store), (scope, waited)) = (self.ends(edge), lock(wait));
                let mode = if wait.is_exclusive { "an exclusive" } else { "a shared" };
                let timeout = match self.system.store(edge.to).and_then(|store| store.lock_timeout)
                {
                    Some(timeout) => {
                        clause!("{store} lets a statement wait {} for a lock", duration(timeout))
                    }
                    None => clause!("{store} has no lock timeout"),
                };
                say!("{waiter} waits {waited} for {mode} {scope} lock on {store}")
                    .note(timeout)
                    .cause(match holder == edge.from {
                        true => clause!(
                            "the requests of {waiter} queue for one {scope} lock on {store}"
                        ),
                        false => clause!(
                            "{} holds a {scope} lock on {store} that {waiter} needs",
                            self.block(holder)
                        ),
                    })
            }
            Locks::Behind { edge, wait, ahead } => {
                let ((waiter, store), (scope, waited), ahead) =
                    (self.ends(edge), lock(wait), self.block(ahead));
                say!("statements of {waiter} queue behind the {scope} lock that {ahead} waits for")
                    .note(clause!("{store} grants locks in order, and this one waits {waited}"))
                    .cause(clause!(
                        "statements at {store} queue behind the {scope} lock that {ahead} waits for"
                    ))
            }
            Locks::Held { edge, holding, .. } => {
                let (holder, store) = self.ends(edge);
                let holds = clause!("a transaction of {holder} holds a lock on {store}");
                match holding {
                    Holding::Write(length) => say!(
                        "a write of {holder} holds its row lock on {store} for {}",
                        duration(length)
                    ),
                    Holding::Calling(callee) => {
                        say!(holds => " while it waits for {}", self.block(callee))
                    }
                    Holding::Transaction(length) => {
                        say!(holds => " for at least {}", duration(length))
                    }
                    Holding::Orphaned { is_prepared } => {
                        let settings = self.system.store(edge.to);
                        let note = settings.map(|settings| match duration(settings.transaction_timeout) {
_ if is_prepared => clause!("it is prepared in a two-phase commit, and waits for its coordinator"),
timeout => clause!("the transaction timeout of {store} is {timeout}"),
});
                        say!(holds => " although its request has ended").note(note)
                    }
                }
            }
            Locks::Deadlock { store, is_upgrade, detection, .. } => {
                let name = self.block(store);
                let order = Clause::from(match is_upgrade {
                    true => "each has read the same row under a shared lock, and waits to write it",
                    false => {
                        "they take their locks in different orders, so each waits for one that another holds"
                    }
                });
                let timeout =
                    self.system.store(store).and_then(|store| store.deadlock_timeout).map(duration);
                match detection {
                    Detection::Immediate => say!("transactions deadlock at {name}, and one is aborted").note(order),
                    Detection::Delayed => say!("transactions deadlock at {name}")
                        .note(order)
                        .note(timeout.map(|timeout| clause!("a transaction waits {timeout} before it looks for a deadlock")))
                        .cause(clause!("deadlocked transactions keep their locks on {name} until its deadlock timeout")),
                    Detection::Never => say!("transactions deadlock across several nodes, one of them of {name}")
                        .note(order)
                        .note(clause!("no node sees the whole circle, so it lasts until a timeout"))
                        .cause(clause!("transactions at {name} are in a distributed deadlock that nothing detects")),
                }
            }
            Locks::Leased { edge, request, is_gone } => {
                let (holder, store) = self.ends(edge);
                let phrase = say!("request {request} at {holder} acquires a lease from {store}");
                match is_gone {
                    true => phrase
                        .note(clause!("its process ends without releasing it"))
                        .cause(clause!("a lease from {store} outlives its holder")),
                    false => phrase
                        .cause(clause!("requests at {holder} contend for one lease from {store}")),
                }
            }
        }
    }
}

/// What a lock is on, and how long the wait for it takes.
fn lock(wait: LockWait) -> (&'static str, String) {
    let over = if wait.is_open { "over " } else { "" };
    (if wait.is_table { "table" } else { "row" }, format!("{over}{}", duration(wait.waited)))
}

/// How many requests arrive and how many are completed, if the first are more.
fn rates(full: &FullPool) -> Option<Clause> {
    let Flow { arrived, completed } = full.flow;
    let rates = clause!(Clause::new(during(arrived.window), false) => ", requests arrive at {}, and it completes {}", rate(arrived), rate(completed));
    let is_behind =
        arrived.count > 0 && percent(completed.count as u64, arrived.count as u64) < BEHIND;
    is_behind.then(|| match full.hold.filter(|_| completed.count >= FEW) {
        Some(hold) => {
            clause!(rates => ", each of which holds a worker for {} on average", duration(hold))
        }
        None => rates,
    })
}
