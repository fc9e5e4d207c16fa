//! Resolves the promises of a design, and gives each its sentence.

use kernel::action::Ppm;
use kernel::time::Duration;
use pattern::diagnostic::Message;

use super::scope::Scope;
use super::{BlockId, Comparison, FactId, Kind};
use crate::limits;
use crate::promises::DEFAULT_EXACTLY_ONCE;
use crate::text::print;
use crate::text::tree::{Claim as Written, Name};

/// A promise of the design.
#[derive(Debug)]
pub struct Promise {
    pub sentence: String,
    pub claim: Claim,
}

/// What is promised.
#[derive(Clone, Debug)]
pub enum Claim {
    Facts(Facts),
    InOrder(FactId),
    Objective(Objective),
    OwnWrites(BlockId),
    NoOldLeader(BlockId),
    NoLostUpdate(BlockId),
    WritesStay(BlockId),
    Bound(BlockId, Comparison, i64),
    ConstantSum(Vec<BlockId>, Option<Duration>),
    Staleness(BlockId, Duration),
    Follows(Projection),
    /// The queue of a node, or the lag of a consumer group.
    LevelBelow(BlockId, u32),
    AgeBelow(BlockId, Duration),
}

impl Claim {
    /// How long it gives something to happen, and so how long a violation can take to show.
    pub(super) fn deadline(&self) -> Option<Duration> {
        match *self {
            Claim::Facts(
                Facts::ExactlyOnce(.., within)
                | Facts::LeadsTo(.., within)
                | Facts::Equal(.., within),
            )
            | Claim::Follows(Projection { within, .. }) => Some(within),
            Claim::ConstantSum(_, within) => within,
            // A percentile bounds a statistic, and gives no request a deadline.
            Claim::Objective(objective) => objective.within.filter(|_| objective.counts_errors),
            Claim::Facts(Facts::AtMostOnce(_) | Facts::Never(..))
            | Claim::InOrder(_)
            | Claim::OwnWrites(_)
            | Claim::NoOldLeader(_)
            | Claim::NoLostUpdate(_)
            | Claim::WritesStay(_)
            | Claim::Bound(..)
            | Claim::Staleness(..)
            | Claim::LevelBelow(..)
            | Claim::AgeBelow(..) => None,
        }
    }
}

/// A promise about the facts of each request.
#[derive(Clone, Copy, Debug)]
pub enum Facts {
    AtMostOnce(FactId),
    /// After another fact, or else after the request has succeeded.
    ExactlyOnce(Option<FactId>, FactId, Duration),
    LeadsTo(FactId, FactId, Duration),
    Equal(FactId, FactId, Duration),
    Never(FactId, FactId),
}

/// A store that has the values of another one, or the sums of an event's values.
#[derive(Clone, Copy, Debug)]
pub struct Projection {
    pub view: BlockId,
    pub source: BlockId,
    pub event: Option<u8>,
    pub within: Duration,
    /// Whether only consumers of events write to it.
    pub is_derived: bool,
}

/// A service level objective of a load.
#[derive(Clone, Copy, Debug)]
pub struct Objective {
    pub load: BlockId,
    /// The share of requests that have to be good.
    pub share: Ppm,
    /// When a request is late.
    pub within: Option<Duration>,
    /// Whether each error counts. Otherwise only timeouts do, which hide how late a request is.
    pub counts_errors: bool,
    /// The length of the window, if it is not the whole run.
    pub over: Option<Duration>,
    /// For a recovery time objective, the longest outage. Then no share has to be good.
    pub rto: Option<Duration>,
}

/// The promises, the time for recovery if it is stated, and the facts that nothing states.
pub fn resolve(scope: &mut Scope) -> (Vec<Promise>, Option<Duration>, Vec<FactId>) {
    let (mut promises, mut recovery, mut unstated) = (Vec::new(), None, Vec::new());
    let stated = scope.facts.len();
    for promise in &scope.tree.promises {
        if let Written::Recovers(within) = promise.claim {
            recovery = Some(within);
        } else if promises.len() == limits::PROMISES {
            let message = format!("A design has at most {} promises", limits::PROMISES);
            scope.report(promise.position, message);
            break;
        } else {
            let claim = claim(scope, &promise.claim);
            promises
                .extend(claim.map(|claim| Promise { sentence: sentence(&promise.claim), claim }));
        }
    }
    // A fact that no step states is the event of that name, which becomes true when a broker has it.
    for (fact, name) in (0..).zip(&scope.facts).skip(stated) {
        let brokers = scope.blocks.iter_mut().filter(|it| matches!(it.kind, Kind::Broker(_)));
        let events = brokers.flat_map(|it| &mut it.operations).filter(|it| it.name == *name);
        if events.map(|event| event.fact = Some(fact)).count() == 0 {
            let unknown =
                Message::unknown("fact", name, scope.facts[..stated].iter().map(String::as_str));
            let mut uses = scope.tree.promises.iter().flat_map(|promise| promise.claim.facts());
            let position = uses.find(|used| used.text == *name).map(|used| used.position);
            let message = unknown.after("A promise cannot be exercised");
            scope.remarks.push(position.unwrap_or_default().locate(message));
            unstated.push(fact);
        }
    }
    (promises, recovery, unstated)
}

fn claim(scope: &mut Scope, claim: &Written) -> Option<Claim> {
    let objective = |scope: &mut Scope, load, share, within, counts_errors, over| {
        let load = scope.block_of(&["load", "cron"], load)?;
        Some(Claim::Objective(Objective { load, share, within, counts_errors, over, rto: None }))
    };
    let store = |scope: &mut Scope, name: &Name| watch(scope, &["store"], name);
    Some(match claim {
        Written::Recovers(_) => return None,
        Written::AtMostOnce(fact) => Claim::Facts(Facts::AtMostOnce(scope.fact(fact))),
        Written::ExactlyOnce { after, fact, within } => {
            let after = after.as_ref().map(|it| scope.fact(it));
            Claim::Facts(Facts::ExactlyOnce(
                after,
                scope.fact(fact),
                within.unwrap_or(DEFAULT_EXACTLY_ONCE),
            ))
        }
        Written::LeadsTo(a, b, within) => {
            Claim::Facts(Facts::LeadsTo(scope.fact(a), scope.fact(b), *within))
        }
        Written::Equal(a, b, within) => {
            Claim::Facts(Facts::Equal(scope.fact(a), scope.fact(b), *within))
        }
        Written::Never(a, b) => Claim::Facts(Facts::Never(scope.fact(a), scope.fact(b))),
        Written::InOrder(fact) => Claim::InOrder(scope.fact(fact)),
        Written::Answered { load, within, share, over } => {
            objective(scope, load, *share, Some(*within), true, *over)?
        }
        Written::Succeeds { load, share, over } => {
            objective(scope, load, *share, None, true, *over)?
        }
        Written::Percentile { load, share, below, over } => {
            objective(scope, load, *share, Some(*below), false, *over)?
        }
        Written::Rto(load, limit) => Claim::Objective(Objective {
            load: scope.block_of(&["load", "cron"], load)?,
            share: Ppm(0),
            within: None,
            counts_errors: true,
            over: None,
            rto: Some(*limit),
        }),
        Written::OwnWrites(name) => Claim::OwnWrites(store(scope, name)?),
        Written::NoOldLeader(name) => Claim::NoOldLeader(store(scope, name)?),
        Written::NoLostUpdate(name) => Claim::NoLostUpdate(store(scope, name)?),
        Written::WritesStay(name) => Claim::WritesStay(store(scope, name)?),
        Written::Bound(name, comparison, bound) => {
            let block = store(scope, name)?;
            let declared = scope.tree.blocks[usize::from(block)].name.position;
            if let Kind::Store(it) = &scope.at(block).kind
                && !super::compare(it.initial, *comparison, *bound)
                && !scope.damage.may_lack_settings(declared)
            {
                let problem =
                    format!("The rows of {name} begin at {}, which breaks this", it.initial);
                return scope.error(name.position, Message::with_advice(problem, "set initial="));
            }
            Claim::Bound(block, *comparison, *bound)
        }
        Written::ConstantSum(names, within) => {
            let stores: Vec<_> = names.iter().map(|name| store(scope, name)).collect();
            Claim::ConstantSum(stores.into_iter().collect::<Option<_>>()?, *within)
        }
        Written::Staleness(name, bound) => Claim::Staleness(store(scope, name)?, *bound),
        Written::Follows { view, source, event, within } => {
            let view = store(scope, view);
            let source =
                watch(scope, if event.is_some() { &["broker"] } else { &["store"] }, source)?;
            let event = match event {
                Some(name) => Some(scope.operation(source, name)?),
                None => None,
            };
            let view = view?;
            let is_derived = scope.writers(view).all(|it| it.consumer.is_some());
            Claim::Follows(Projection { view, source, event, within: *within, is_derived })
        }
        Written::LagBelow(name, bound) => {
            Claim::LevelBelow(watch(scope, &["broker"], name)?, *bound)
        }
        Written::AgeBelow(name, bound) => Claim::AgeBelow(watch(scope, &["broker"], name)?, *bound),
        Written::QueueBelow(name, bound) => Claim::LevelBelow(
            watch(scope, &["service", "store", "broker", "balancer"], name)?,
            *bound,
        ),
    })
}

/// A block whose nodes report what a promise is about.
fn watch(scope: &mut Scope, keywords: &[&str], name: &Name) -> Option<BlockId> {
    let block = scope.block_of(keywords, name)?;
    scope.at_mut(block).is_watched = true;
    Some(block)
}

fn sentence(claim: &Written) -> String {
    let window = |over: &Option<Duration>| {
        over.map(|it| format!(" in each window of {it}")).unwrap_or_default()
    };
    match claim {
        Written::AtMostOnce(fact) => format!("A request is {fact} at most once"),
        Written::ExactlyOnce { after, fact, within } => {
            let which = after.as_ref().map_or("succeeds".into(), |it| format!("is {it}"));
            let within = within.unwrap_or(DEFAULT_EXACTLY_ONCE);
            format!("A request that {which} is {fact} exactly once, within {within}")
        }
        Written::LeadsTo(a, b, within) => {
            format!("A request that is {a} is {b} within {within}")
        }
        Written::Equal(a, b, within) => {
            format!("For each request, {a} and {b} are equal within {within}")
        }
        Written::Never(a, b) if a.text == b.text => format!("No request is {a}"),
        Written::Never(a, b) => format!("No request is both {a} and {b}"),
        Written::InOrder(fact) => format!("The requests of each key are {fact} in order"),
        Written::Answered { load, within, share, over } => {
            format!(
                "Of the requests from {load}, {share} are answered within {within}{}",
                window(over)
            )
        }
        Written::Succeeds { load, share, over } => {
            format!("Of the requests from {load}, {share} succeed{}", window(over))
        }
        Written::Rto(load, limit) => {
            format!(
                "Requests from {load} succeed again within {limit} of the start of an outage (RTO)"
            )
        }
        Written::OwnWrites(store) => {
            format!("Each request reads its own writes from {store}")
        }
        Written::NoOldLeader(store) => {
            format!("No old leader overwrites what a newer one has written to {store}")
        }
        Written::Bound(..) => format!("Every row of {}", print::claim(claim)),
        Written::Follows { .. } => format!("For each key, {}", print::claim(claim)),
        Written::Percentile { .. }
        | Written::ConstantSum(..)
        | Written::LagBelow(..)
        | Written::AgeBelow(..)
        | Written::QueueBelow(..) => {
            format!("The {}", print::claim(claim))
        }
        // These begin with a word of the language.
        Written::Recovers(_)
        | Written::NoLostUpdate(_)
        | Written::WritesStay(_)
        | Written::Staleness(..) => kernel::prose::capital(&print::claim(claim)),
    }
}
