//! The consistency models of transactions, under Elle's names, and the analysis of a history by
//! them.
//!
//! A model is an isolation level of Adya (1999), and how much of the order that clients observed the
//! database has to respect: none, that of each process (*strong session*), or real time (*strong*,
//! *strict*). Histories have no predicates, so repeatable read forbids what serializable forbids.

use std::collections::BTreeMap;
use std::fmt;

use super::dependencies::Dependencies;
use super::transactions::{self, End, Transaction};
use super::{Anomaly, Report, cycles, only, version_order};
use crate::graph::Kind;
use crate::history::{NEVER, Value};
use crate::import::pairing::{Recorded, UNNUMBERED};
use kernel::lists::PushNew;

/// An isolation level. Each forbids what those before it forbid.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Isolation {
    ReadUncommitted,
    ReadCommitted,
    Snapshot,
    Serializable,
}

/// The order of clients that a model respects. Each includes those before it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum ClientOrder {
    None,
    Process,
    Realtime,
}

impl Kind {
    /// Whether such edges are part of the cycles that a model forbids.
    pub(super) fn counts(self, isolation: Isolation, order: ClientOrder) -> bool {
        match self {
            Kind::Joint | Kind::Ww => true,
            Kind::Wr => isolation >= Isolation::ReadCommitted,
            Kind::Rw => isolation >= Isolation::Snapshot,
            Kind::Process => order >= ClientOrder::Process,
            Kind::Realtime => order == ClientOrder::Realtime,
        }
    }
}

/// What a database promises of its transactions. The default is strict serializability, as in Elle.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ConsistencyModel {
    name: &'static str,
    pub(super) isolation: Isolation,
    pub(super) order: ClientOrder,
}

impl ConsistencyModel {
    /// All models, each after those that it implies.
    pub const ALL: &[ConsistencyModel] = {
        use ClientOrder::{None, Process, Realtime};
        use Isolation::{ReadCommitted, ReadUncommitted, Serializable, Snapshot};
        &[
            Self::new("read-uncommitted", ReadUncommitted, None),
            Self::new("read-committed", ReadCommitted, None),
            Self::new("snapshot-isolation", Snapshot, None),
            Self::new("repeatable-read", Serializable, None),
            Self::new("serializable", Serializable, None),
            Self::new("strong-session-read-uncommitted", ReadUncommitted, Process),
            Self::new("strong-session-read-committed", ReadCommitted, Process),
            Self::new("strong-session-snapshot-isolation", Snapshot, Process),
            Self::new("strong-session-serializable", Serializable, Process),
            Self::new("strong-read-uncommitted", ReadUncommitted, Realtime),
            Self::new("strong-read-committed", ReadCommitted, Realtime),
            Self::new("strong-snapshot-isolation", Snapshot, Realtime),
            Self::STRICT_SERIALIZABLE,
            Self::new("strong-serializable", Serializable, Realtime),
        ]
    };

    const STRICT_SERIALIZABLE: Self =
        Self::new("strict-serializable", Isolation::Serializable, ClientOrder::Realtime);

    const fn new(name: &'static str, isolation: Isolation, order: ClientOrder) -> Self {
        ConsistencyModel { name, isolation, order }
    }

    /// The model with this name.
    pub fn named(name: &str) -> Option<ConsistencyModel> {
        Self::ALL.iter().copied().find(|it| it.name == name)
    }

    /// Its name in Elle.
    pub fn name(self) -> &'static str {
        self.name
    }

    pub(super) fn of(isolation: Isolation, order: ClientOrder) -> ConsistencyModel {
        let found = Self::ALL.iter().find(|it| (it.isolation, it.order) == (isolation, order));
        *found.expect("every combination has a name")
    }
}

impl Default for ConsistencyModel {
    fn default() -> Self {
        Self::STRICT_SERIALIZABLE
    }
}

impl fmt::Display for ConsistencyModel {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name)
    }
}

/// An anomaly, and what follows from it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Evidence {
    /// What happened.
    pub anomaly: Anomaly,
    /// The weakest model that it is known to rule out. It rules out all stronger ones too.
    pub rules_out: ConsistencyModel,
}

/// The result of checking a history against consistency models.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Analysis {
    /// The number of transactions.
    pub judged: usize,
    /// The requested models that the history violates.
    pub violated: Vec<ConsistencyModel>,
    /// The anomalies that violate them, one of each name.
    pub anomalies: Vec<Evidence>,
    /// The requested models that are neither violated nor shown to hold.
    pub unproven: Vec<ConsistencyModel>,
    /// Why they are unproven, if any is.
    pub unknown: Option<String>,
    /// The session and real-time variants that are violated, although their requested model holds.
    pub violated_variants: Vec<ConsistencyModel>,
    /// The anomalies that violate these variants.
    pub remarks: Vec<Evidence>,
    /// Caveats about the result.
    pub notes: Vec<String>,
}

impl From<Analysis> for Report {
    fn from(analysis: Analysis) -> Report {
        let Analysis { judged, anomalies, unknown, notes, .. } = analysis;
        let anomalies = anomalies.into_iter().map(|it| it.anomaly).collect();
        Report { judged, anomalies, unknown, notes }
    }
}

/// Anomalies, one of each name, with the number of their occurrences.
#[derive(Clone, Default)]
pub(super) struct Anomalies(Vec<Evidence>);

impl Anomalies {
    /// Counts an anomaly that an isolation level forbids regardless of client order.
    pub fn add(
        &mut self,
        name: &'static str,
        isolation: Isolation,
        involved: &[&Transaction],
        reason: impl FnOnce() -> String,
    ) {
        let rules_out = ConsistencyModel::of(isolation, ClientOrder::None);
        self.add_many(name, rules_out, involved, 1, reason);
    }

    /// Counts occurrences of an anomaly. The first of those that rule out the weakest model is
    /// explained.
    pub fn add_many(
        &mut self,
        name: &'static str,
        rules_out: ConsistencyModel,
        involved: &[&Transaction],
        count: usize,
        reason: impl FnOnce() -> String,
    ) {
        let evidence = |count| {
            let lines = involved.iter().map(|it| it.line).collect();
            Evidence { anomaly: Anomaly { name, why: reason(), lines, count }, rules_out }
        };
        match self.0.iter_mut().find(|it| it.anomaly.name == name) {
            None => self.0.push(evidence(count)),
            Some(known) if rules_out.isolation < known.rules_out.isolation => {
                *known = evidence(known.anomaly.count + count);
            }
            Some(known) => known.anomaly.count += count,
        }
    }

    /// Merges other anomalies into these. `count` combines the counts of those with the same name.
    fn merge(&mut self, other: Anomalies, count: fn(usize, usize) -> usize) {
        for evidence in other.0 {
            match self.0.iter_mut().find(|it| it.anomaly.name == evidence.anomaly.name) {
                None => self.0.push(evidence),
                Some(known) => {
                    let count = count(known.anomaly.count, evidence.anomaly.count);
                    if evidence.rules_out.isolation < known.rules_out.isolation {
                        *known = evidence;
                    }
                    known.anomaly.count = count;
                }
            }
        }
    }
}

/// What the reads and writes of a workload show, at one isolation level.
pub(super) struct Inference<'a> {
    pub dependencies: Dependencies<'a>,
    /// The anomalies that are visible without a graph.
    pub anomalies: Anomalies,
    /// The weakest level at which these conclusions hold.
    pub holds_from: Isolation,
    pub notes: Vec<String>,
}

/// Infers the dependencies and anomalies of a workload.
pub(super) type Infer =
    for<'a> fn(&'a [Transaction<'a>], Isolation) -> Result<Inference<'a>, String>;

/// Checks transactions whose writes have one of the names `writes`.
pub(super) fn analyze(
    recorded: &[Recorded],
    models: &[ConsistencyModel],
    writes: &[&str],
    infer: Infer,
) -> Result<Analysis, String> {
    // As in Elle, an operation whose value is a transaction may have any name.
    for it in recorded.iter().filter(|it| !matches!(it.asked, Value::List(_))) {
        only(std::slice::from_ref(it), &["txn", ""])?;
    }
    let mut objects: BTreeMap<&Value, Vec<Transaction>> = BTreeMap::new();
    for (it, transaction) in recorded.iter().zip(transactions::all(recorded, writes)?) {
        objects.entry(&it.key).or_default().push(transaction);
    }
    let mut analysis = Analysis { judged: recorded.len(), ..Analysis::default() };
    let has_read = objects.values().flatten().any(|transaction| {
        transaction.end == End::Committed
            && transaction.accesses.iter().any(|access| !access.writes)
    });
    let (mut anomalies, mut remarks) = (Anomalies::default(), Anomalies::default());
    for model in models {
        let mut all = Checked::default();
        for transactions in objects.values() {
            let mut inference = infer(transactions, model.isolation)?;
            for note in std::mem::take(&mut inference.notes) {
                analysis.notes.push_new(note);
            }
            let checked = inference.check_with_variants(*model);
            all.anomalies.merge(checked.anomalies, |a, b| a + b);
            all.remarks.merge(checked.remarks, |a, b| a + b);
            all.unproven |= checked.unproven;
        }
        if !all.anomalies.0.is_empty() {
            analysis.violated.push_new(*model);
            anomalies.merge(all.anomalies, usize::max);
            continue;
        }
        if all.unproven || !has_read {
            analysis.unproven.push_new(*model);
            let reason = match has_read {
                true => "the search for an order of the writes reached its limit",
                false => "no committed transaction read anything, so there was nothing to check",
            };
            analysis.unknown = Some(reason.into());
        }
        for order in [ClientOrder::Process, ClientOrder::Realtime] {
            if all.remarks.0.iter().any(|it| it.rules_out.order <= order) {
                let variant = ConsistencyModel::of(model.isolation, order);
                analysis.violated_variants.push_new(variant);
            }
        }
        remarks.merge(all.remarks, usize::max);
    }
    remarks.0.retain(|remark| anomalies.0.iter().all(|it| it.anomaly.name != remark.anomaly.name));
    (analysis.anomalies, analysis.remarks) = (anomalies.0, remarks.0);
    analysis.notes.extend(caveats(objects.values().flatten(), models));
    Ok(analysis)
}

/// The reasons why a history cannot test these models in full.
fn caveats<'a>(
    transactions: impl Iterator<Item = &'a Transaction<'a>> + Clone,
    models: &[ConsistencyModel],
) -> Vec<String> {
    let committed = transactions.filter(|it| it.end == End::Committed);
    let any = |test: fn(&Transaction) -> bool| committed.clone().any(test);
    let asks = |order| models.iter().any(|it| it.order == order);
    let caveats = [
        (
            asks(ClientOrder::Process) && any(|it| it.process == UNNUMBERED),
            "transactions without a :process belong to no session",
        ),
        (
            asks(ClientOrder::Realtime) && any(|it| it.invoked == NEVER),
            "transactions without an invocation may have begun at any time",
        ),
    ];
    caveats.into_iter().filter(|(applies, _)| *applies).map(|(_, note)| note.into()).collect()
}

/// The result for one model.
#[derive(Default)]
struct Checked {
    anomalies: Anomalies,
    remarks: Anomalies,
    unproven: bool,
}

impl Inference<'_> {
    /// Checks a model and, if it holds, its variants that respect more of the clients' order.
    fn check_with_variants(&self, model: ConsistencyModel) -> Checked {
        let variant = |order| self.check(ConsistencyModel::of(model.isolation, order));
        if model.order == ClientOrder::Realtime || !self.anomalies.0.is_empty() {
            return self.check(model);
        }
        // Real time leaves the search the fewest choices, and an order that respects it fits all
        // variants.
        let strict = variant(ClientOrder::Realtime);
        if strict.anomalies.0.is_empty() && !strict.unproven {
            return strict;
        }
        let mut checked = self.check(model);
        if checked.anomalies.0.is_empty() {
            if model.order == ClientOrder::None {
                checked.remarks = variant(ClientOrder::Process).anomalies;
            }
            if checked.remarks.0.is_empty() {
                checked.remarks = strict.anomalies;
            }
        }
        checked
    }

    fn check(&self, model: ConsistencyModel) -> Checked {
        let mut checked = Checked { anomalies: self.anomalies.clone(), ..Checked::default() };
        cycles::find(&self.dependencies, model, &mut checked.anomalies);
        if checked.anomalies.0.is_empty() {
            let result = version_order::search(&self.dependencies, model, &mut checked.anomalies);
            checked.unproven = result.is_err();
        }
        for Evidence { rules_out, .. } in &mut checked.anomalies.0 {
            let isolation = rules_out.isolation.max(self.holds_from);
            *rules_out = ConsistencyModel::of(isolation, rules_out.order);
        }
        checked
    }
}
