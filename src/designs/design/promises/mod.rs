//! Checks what a design promises, from what its nodes observe.
//!
//! The first property is `recovery`. Each of the others stands for one promise of the scenario, and has a
//! [`Monitor`]: of `facts`, of a load's `objective` or `downtime`, of the `rows` or the `reads` of stores, of a projection that `follows` its source, or of
//! `levels`. Those that are about data also count the `damage`, and `integrity` counts the gravest kinds without any promise.

mod damage;
mod downtime;
mod durability;
mod facts;
mod follows;
mod integrity;
mod ledger;
mod levels;
mod marks;
mod objective;
mod reads;
pub mod recovery;
mod rows;
pub mod subjects;

use std::cell::{Cell, RefCell};
use std::collections::BTreeSet;
use std::hash::{Hash, Hasher};

use common::unhashed::Unhashed;
use kernel::config::PropertyInfo;
use kernel::ids::NodeId;
use kernel::time::Time;
use kernel::verdicts::Verdict;
use pattern::declare::{Check, Cluster, Property};
use pattern::scope::Scope;
use pattern::statistics::{self, Counted, Damage, Statistics, Victim};
use pattern::telemetry::{Event, Tracer, Witness};

use crate::Design;
use crate::model::{Block, BlockId, Claim, FactId, Key, Model, Objective};
use crate::runtime::observation::{Fact, Observation};

/// Declares recovery, and a property for each of the promises that a design can have.
macro_rules! properties {
    ($($number:literal)+) => {
        /// The properties. Their names depend on the design.
        pub const PROPERTIES: &[Property<Design>] =
            &[recovery::PROPERTY, $(property::<$number>(concat!("promise-", $number))),+];
        /// Their scopes.
        pub const SCOPES: &[Scope<Design>] = &[recovery::SCOPE, $(scope::<$number>()),+];
    };
}

properties!(
    1 2 3 4 5 6 7 8 9 10 11 12 13 14 15 16 17 18 19 20 21 22 23 24 25 26 27 28 29 30 31 32 33 34 35 36 37 38 39 40
    41 42 43 44 45 46 47 48 49 50 51 52 53 54 55 56 57 58 59 60 61 62 63 64
);

const fn property<const NUMBER: usize>(id: &'static str) -> Property<Design> {
    Property {
        heading: PropertyInfo {
            id,
            name: "A promise of the design",
            source: "The design",
            limit: None,
        },
        until: None,
        check: Check::<Design>::Always(|design, audit, cluster, id| {
            audit.check(NUMBER - 1, design, cluster, id)
        }),
    }
}

const fn scope<const NUMBER: usize>() -> Scope<Design> {
    Scope::<Design>::ALL
        .exercised_when(|_, audit, _, _| {
            audit.monitors.get(NUMBER - 1).is_some_and(|it| it.is_exercised)
        })
        .until_then("what it is about has not happened in this run")
        .undecided(|design, audit, cluster| audit.doubt(NUMBER - 1, &design.model, cluster))
        .owes(|design, audit, _| audit.owes(NUMBER - 1, &design.model))
        .after_crashes()
}

/// What the checks remember.
#[derive(Clone, Debug, Default)]
pub struct Audit {
    monitors: Vec<Watch>,
    /// What the event that is being checked has done, without repetitions.
    news: Vec<Observation>,
    heard: durability::Heard,
    integrity: integrity::Integrity,
    /// The nodes that an input makes slower or less reliable than declared.
    impaired: BTreeSet<NodeId>,
    /// The nodes whose process a deploy is replacing.
    deploying: BTreeSet<NodeId>,
    /// The nodes whose process was killed, and has yet to be started.
    killed: BTreeSet<NodeId>,
    /// The promises about data that are violated.
    broken: Vec<Broken>,
}

/// A monitor that only counts damage.
#[derive(Clone, Debug)]
struct Broken {
    index: usize,
    /// The node of the event that violated its promise.
    node: NodeId,
    /// The rest of that event's news. They wait for the next event, or the violation would concern their nodes too.
    unread: Vec<Observation>,
}

impl Hash for Audit {
    fn hash<H: Hasher>(&self, state: &mut H) {
        (&self.monitors, &self.heard).hash(state);
    }
}

#[derive(Clone, Debug, Hash)]
struct Watch {
    monitor: Monitor,
    /// Whether something has happened on which it could have failed.
    is_exercised: bool,
    tally: Unhashed<damage::Tally>,
}

impl Watch {
    /// Its checks, and an event of a node for them.
    fn at<'a>(
        &'a mut self,
        design: &'a Design,
        property: usize,
        cluster: &'a Cluster<Design>,
        node: NodeId,
    ) -> (&'a mut dyn Checks, Occasion<'a>) {
        let Watch { monitor, is_exercised, tally } = self;
        let tally = RefCell::new(&mut tally.0);
        (
            monitor.checks(),
            Occasion {
                model: &design.model,
                tracer: design.tracer.as_ref(),
                property,
                cluster,
                node,
                is_exercised,
                witness: Cell::default(),
                tally,
            },
        )
    }
}

/// The event that is being checked.
pub struct Occasion<'a> {
    model: &'a Model,
    tracer: Option<&'a Tracer>,
    property: usize,
    cluster: &'a Cluster<'a, Design>,
    node: NodeId,
    is_exercised: &'a mut bool,
    /// What a violation is about, for the tracer of a replay.
    witness: Cell<Witness>,
    tally: RefCell<&'a mut damage::Tally>,
}

impl Occasion<'_> {
    fn block_id(&self) -> BlockId {
        self.model.node_blocks[self.node.index()]
    }

    fn block(&self) -> &Block {
        self.model.block_of(self.node)
    }

    fn exercise(&mut self) {
        *self.is_exercised = true;
    }

    /// The name of its node, which a violation then concerns.
    fn name(&self) -> &str {
        self.cluster.name(self.node)
    }

    /// Notes the request that a violation is about. A second one is its rival.
    fn blame_request(&self, request: u32) {
        self.witness.update(|known| match known.request {
            None => Witness { request: Some(request), ..known },
            Some(_) => Witness { rival: Some(request), ..known },
        });
    }

    /// Notes the key that a violation is about.
    fn blame_key(&self, key: Key) {
        self.witness.update(|known| Witness { key: Some(key), ..known });
    }

    /// Counts one case of damage at its node.
    fn damage(&self, kind: &'static Damage) {
        self.damage_at(self.node, kind, 1);
    }

    fn damage_at(&self, node: NodeId, kind: &'static Damage, cases: u64) {
        self.count(node, kind, cases, None);
    }

    /// Counts one case of damage that a request has suffered.
    fn damage_to(&self, request: u32, node: NodeId, kind: &'static Damage) {
        self.count(node, kind, 1, Some(request));
    }

    /// The metrics of a run and the size of a finding both come from here, so they agree.
    fn count(&self, node: NodeId, kind: &'static Damage, cases: u64, request: Option<u32>) {
        let mut tally = self.tally.borrow_mut();
        tally.add(kind, node, cases, self.model);
        request.into_iter().for_each(|request| tally.blame(kind, node, request, None));
        self.trace(node, cases, request);
    }

    /// Counts that a request has had a fact again at its node.
    fn repeat(&self, request: u32, fact: FactId) {
        self.tally.borrow_mut().add_repeat(request, Some(fact), self.node, self.model);
        self.trace(self.node, 1, Some(request));
    }

    fn trace(&self, node: NodeId, cases: u64, request: Option<u32>) {
        if let Some(tracer) = self.tracer.filter(|_| cases > 0) {
            let event = Event::Damaged { property: self.property, request, cases };
            tracer.report(self.cluster.now, node, event);
        }
    }

    /// Whether a deadline is missed. It comes after all events of its time.
    fn is_past(&self, deadline: Time) -> bool {
        deadline < self.cluster.now || deadline == self.cluster.now && self.cluster.is_deadline()
    }

    fn violation(&self, reason: String) -> Verdict {
        self.cluster.violation(reason)
    }
}

/// The memory of one promise.
trait Checks {
    /// Takes in something that has happened.
    fn observe(&mut self, news: &Observation, at: &mut Occasion) -> Verdict;
    /// Looks at the end of an event, a crash, or a deadline, and asks for the next deadline.
    fn conclude(&mut self, _at: &mut Occasion) -> Verdict {
        Ok(())
    }
    /// Counts all damage of the kind that `conclude` reports, once the promise is violated.
    fn count_missing(&mut self, _at: &Occasion) {}
    /// When its oldest open obligation arose, and what is missing. Each monitor with a deadline has to say so, or a
    /// run that ends before that deadline would count as keeping the promise.
    fn owes(&self, _model: &Model) -> Option<(Time, String)> {
        None
    }
    /// About how many bytes it takes.
    fn size(&self) -> u64;
}

/// Declares the kinds of monitor.
macro_rules! monitors {
    ($($variant:ident($type:ty),)+) => {
        #[derive(Clone, Debug, Hash)]
        enum Monitor {
            $($variant($type),)+
        }

        impl Monitor {
            fn checks(&mut self) -> &mut dyn Checks {
                match self { $(Monitor::$variant(it) => it,)+ }
            }

            fn owes(&self, model: &Model) -> Option<(Time, String)> {
                match self { $(Monitor::$variant(checks) => checks.owes(model),)+ }
            }

            fn size(&self) -> u64 {
                match self { $(Monitor::$variant(it) => it.size(),)+ }
            }
        }
    };
}

monitors! {
    Facts(facts::Amounts),
    Order(facts::Order),
    Objective(objective::ErrorBudget),
    Downtime(downtime::Downtime),
    Writes(rows::Writes),
    Durability(rows::Durability),
    Sum(rows::Sum),
    Follows(follows::Follows),
    OwnWrites(reads::OwnWrites),
    Staleness(reads::Staleness),
    Level(levels::Level),
}

impl Monitor {
    fn new(claim: &Claim) -> Monitor {
        match claim.clone() {
            Claim::Facts(it) => Monitor::Facts(facts::Amounts::new(it)),
            Claim::InOrder(fact) => Monitor::Order(facts::Order::new(fact)),
            Claim::Objective(Objective { load, rto: Some(limit), .. }) => {
                Monitor::Downtime(downtime::Downtime::new(load, limit))
            }
            Claim::Objective(it) => Monitor::Objective(objective::ErrorBudget::new(it)),
            Claim::NoOldLeader(store) => {
                Monitor::Writes(rows::Writes::new(store, rows::Rule::NoOldLeader))
            }
            Claim::NoLostUpdate(store) => {
                Monitor::Writes(rows::Writes::new(store, rows::Rule::NoLostUpdate))
            }
            Claim::Bound(store, comparison, bound) => {
                Monitor::Writes(rows::Writes::new(store, rows::Rule::Bound(comparison, bound)))
            }
            Claim::WritesStay(store) => Monitor::Durability(rows::Durability::new(store)),
            Claim::ConstantSum(stores, within) => Monitor::Sum(rows::Sum::new(stores, within)),
            Claim::Follows(it) => Monitor::Follows(follows::Follows::new(it)),
            Claim::OwnWrites(store) => Monitor::OwnWrites(reads::OwnWrites::new(store)),
            Claim::Staleness(store, bound) => {
                Monitor::Staleness(reads::Staleness::new(store, bound))
            }
            Claim::LevelBelow(block, bound) => Monitor::Level(levels::Level::Count(block, bound)),
            Claim::AgeBelow(block, bound) => Monitor::Level(levels::Level::Age(block, bound, None)),
        }
    }
}

impl Audit {
    /// Takes in an event, before the promises that still hold are checked.
    pub fn observe(&mut self, design: &Design, cluster: &Cluster<Design>, id: NodeId) {
        self.collect_news(&design.model, cluster, id);
        self.integrity.observe(&design.model, cluster, id);

        for Broken { index, node, unread } in &mut self.broken {
            let (checks, mut at) = self.monitors[*index].at(design, *index + 1, cluster, *node);
            unread.drain(..).for_each(|news| _ = checks.observe(&news, &mut at));

            at.node = id;
            checks.count_missing(&at);
            self.news.iter().for_each(|news| _ = checks.observe(news, &mut at));
        }
    }

    /// Adds the damage so far to the metrics of the blocks.
    pub fn report_damage(
        &self,
        model: &Model,
        cluster: &Cluster<Design>,
        parts: &mut [Statistics],
    ) {
        let promised = self.broken.iter().map(|broken| &self.monitors[broken.index].tally.0);
        let unpromised = self.integrity.tally(model, cluster);
        damage::report(&Vec::from_iter(promised), &unpromised, model, parts);
        for Broken { index, .. } in &self.broken {
            let tally = &self.monitors[*index].tally.0;
            // The first property is the recovery, which no monitor checks.
            statistics::count(&mut parts[0], Counted::Violations(index + 1), tally.total());
            let breaking = |victim: &Victim| Victim { property: Some(index + 1), ..*victim };
            parts[0].victims.extend(tally.victims.iter().map(breaking));
        }
        parts[0].victims.extend(unpromised.victims);
    }

    /// Collects what an event has done. The facts of a commit become facts like any other.
    fn collect_news(&mut self, model: &Model, cluster: &Cluster<Design>, id: NodeId) {
        self.news.clear();
        if self.monitors.len() < model.promises.len() {
            let watch = |it: &crate::model::Promise| Watch {
                monitor: Monitor::new(&it.claim),
                is_exercised: false,
                tally: Unhashed::default(),
            };
            self.monitors = model.promises.iter().map(watch).collect();
        }
        let Some(node) = cluster.node(id) else {
            self.impaired.remove(&id);
            self.deploying.remove(&id);
            self.killed.remove(&id);
            return;
        };
        for observation in &node.observations.0 {
            match observation {
                Observation::Impaired(true) => _ = self.impaired.insert(id),
                Observation::Impaired(false) => _ = self.impaired.remove(&id),
                Observation::Deploying(true) => _ = self.deploying.insert(id),
                Observation::Deploying(false) => _ = self.deploying.remove(&id),
                Observation::Killed(true) => _ = self.killed.insert(id),
                Observation::Killed(false) => _ = self.killed.remove(&id),
                _ if !self.heard.is_new(observation) => continue,
                Observation::Replicated { news, .. } => {
                    self.news.extend_from_slice(news);
                    continue;
                }
                Observation::Committed { commit, .. } => {
                    let (request, key, order) = (commit.request, commit.key, commit.order);
                    for &(fact, amount) in &commit.facts {
                        let fact = Fact { fact, amount, request, key, order };
                        self.news.push(Observation::Fact(fact));
                    }
                }
                _ => {}
            }
            self.news.push(observation.clone());
        }
    }

    #[inline(never)]
    fn check(
        &mut self,
        index: usize,
        design: &Design,
        cluster: &Cluster<Design>,
        node: NodeId,
    ) -> Verdict {
        let Some(watch) = self.monitors.get_mut(index) else { return Ok(()) };
        let is_about_data = !matches!(
            watch.monitor,
            Monitor::Objective(_) | Monitor::Downtime(_) | Monitor::Level(_)
        );
        let (checks, mut at) = watch.at(design, index + 1, cluster, node);

        let mut news = if cluster.is_deadline() { [].iter() } else { self.news.iter() };
        let observed = news.try_for_each(|news| checks.observe(news, &mut at));
        let verdict = observed.and_then(|()| checks.conclude(&mut at));

        if verdict.is_err() && is_about_data {
            checks.count_missing(&at);
            if let Witness { request: Some(request), rival, .. } = at.witness.get() {
                at.tally.borrow_mut().blame_first(node, request, rival);
            }
            self.broken.push(Broken { index, node, unread: news.cloned().collect() });
        }
        if let (Err(_), Some(tracer)) = (&verdict, &design.tracer) {
            let event = Event::Violated { property: index + 1, witness: at.witness.get() };
            tracer.report(cluster.now, node, event);
        }
        verdict
    }

    #[inline(never)]
    fn doubt(&self, index: usize, model: &Model, cluster: &Cluster<Design>) -> Option<String> {
        let Monitor::Objective(it) = &self.monitors.get(index)?.monitor else { return None };
        it.doubt(model, cluster)
    }

    #[inline(never)]
    fn owes(&self, index: usize, model: &Model) -> Option<(Time, String)> {
        self.monitors.get(index)?.monitor.owes(model)
    }

    /// About how many bytes it takes.
    pub fn size(&self) -> u64 {
        self.monitors.iter().map(|it| it.monitor.size()).sum::<u64>() + self.integrity.size()
    }
}
