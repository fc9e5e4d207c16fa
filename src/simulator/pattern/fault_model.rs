//! The fault model of a pattern with its parameters: which faults its properties are meant to survive, and
//! how a search takes back the inputs that it injects.

use std::sync::Arc;

use kernel::action::{Action, LinkChange, LinkSettings, Ppm, Timed};
use kernel::clock::ClockChange;
use kernel::ids::NodeId;

use crate::declare::Check;
use crate::fault::Fault;
use crate::scope::Scope;
use crate::{InputKind, Pattern};

/// The fault model of a pattern with its parameters.
#[derive(Clone)]
pub struct FaultModel {
    tolerates: &'static [Fault],
    /// The settings of a link without a fault.
    network: LinkSettings,
    rules: Option<Arc<dyn Rules>>,
}

/// The part of a fault model that depends on parameters, without the types of the pattern.
trait Rules: Send + Sync {
    fn excludes(&self, fault: &Action) -> Option<String>;
    fn excludes_after(&self, earlier: &[Timed], fault: &Action) -> Option<String>;
    fn undo(&self, node: NodeId, input: &str) -> Option<String>;
    fn input_kind(&self, node: NodeId, input: &str) -> Option<InputKind>;
    fn promises_progress_under_faults(&self) -> bool;
}

impl<P: Pattern> Rules for P {
    fn excludes(&self, fault: &Action) -> Option<String> {
        Pattern::excludes(self, fault)
    }

    fn excludes_after(&self, earlier: &[Timed], fault: &Action) -> Option<String> {
        Pattern::excludes_after(self, earlier, fault)
    }

    fn undo(&self, node: NodeId, input: &str) -> Option<String> {
        Pattern::undo(self, node, &self.parse_input(input).ok()?)
    }

    fn input_kind(&self, node: NodeId, input: &str) -> Option<InputKind> {
        Some(Pattern::input_kind(self, node, &self.parse_input(input).ok()?))
    }

    fn promises_progress_under_faults(&self) -> bool {
        let lasting =
            |scope: &Scope<P>| scope.despite.is_some() && scope.inapplicable(self).is_none();
        let mut properties = P::PROPERTIES.iter().zip(P::SCOPES);
        properties.any(|(it, scope)| matches!(it.check, Check::Eventually { .. }) && lasting(scope))
    }
}

impl FaultModel {
    /// The fault model of a pattern.
    pub fn of<P: Pattern>(pattern: &P) -> FaultModel {
        let rules: Arc<dyn Rules> = Arc::new(pattern.clone());
        FaultModel { rules: Some(rules), ..FaultModel::tolerating(pattern.info().tolerates) }
    }

    /// A fault model with all faults of these kinds.
    pub fn tolerating(tolerates: &'static [Fault]) -> FaultModel {
        FaultModel { tolerates, network: LinkSettings::default(), rules: None }
    }

    /// After how many of these actions a run is outside the fault model, and why; `None` if it never is.
    /// The network may be outside from the start.
    pub fn first_outside(&self, network: LinkSettings, actions: &[Timed]) -> Option<(u32, String)> {
        let untolerated = |faults: Vec<Fault>| {
            let fault = faults.into_iter().find(|fault| !self.tolerates.contains(fault))?;
            Some(format!("the pattern does not tolerate {}", fault.description()))
        };
        let outside = |(timed, count): (&Timed, u32)| {
            let reason = untolerated(Fault::of(&timed.action));
            let earlier = &actions[..count as usize - 1];
            Some((count, reason.or_else(|| self.excludes_after(earlier, &timed.action))?))
        };
        let from_the_start = untolerated(Fault::of_link(network.into())).map(|reason| (0, reason));
        from_the_start.or_else(|| actions.iter().zip(1..).find_map(outside))
    }

    /// Why a fault is beyond a bound that the pattern declares, if it is.
    pub fn excludes(&self, fault: &Action) -> Option<String> {
        self.rules.as_ref()?.excludes(fault)
    }

    /// The same for a fault that follows these actions.
    pub fn excludes_after(&self, earlier: &[Timed], fault: &Action) -> Option<String> {
        self.excludes(fault).or_else(|| self.rules.as_ref()?.excludes_after(earlier, fault))
    }

    /// The input that takes back an input to a node, if that has a lasting effect.
    pub fn undo(&self, node: NodeId, input: &str) -> Option<String> {
        self.rules.as_ref()?.undo(node, input)
    }

    /// Whether a liveness property has to be met while some faults last.
    pub fn promises_progress_under_faults(&self) -> bool {
        self.rules.as_ref().is_some_and(|rules| rules.promises_progress_under_faults())
    }

    /// The same fault model for a run whose links have these settings.
    pub fn in_network(self, network: LinkSettings) -> FaultModel {
        FaultModel { network, ..self }
    }

    /// The settings of a link without a fault.
    pub fn usual_link(&self) -> LinkSettings {
        self.network
    }

    /// What the pattern declares of an input to a node. A text that it cannot parse counts as a request.
    pub fn input_kind(&self, node: NodeId, input: &str) -> InputKind {
        self.rules
            .as_ref()
            .and_then(|rules| rules.input_kind(node, input))
            .unwrap_or(InputKind::REQUEST)
    }

    /// These actions without what is outside the fault model.
    pub fn actions_within(&self, actions: &[Timed], treatment: Treatment) -> Vec<Timed> {
        let mut kept: Vec<Timed> = Vec::new();
        for timed in actions {
            let is_inside = |action: &Action| {
                Fault::of(action).iter().all(|fault| self.tolerates.contains(fault))
                    && self.excludes_after(&kept, action).is_none()
            };
            let weakened = || match &timed.action {
                _ if treatment == Treatment::Remove => None,
                Action::Wipe(nodes) => Some(Action::Crash(nodes.clone())),
                Action::Clock(node, change) => {
                    Some(Action::Clock(*node, ClockChange { drift: None, ..*change }))
                }
                Action::Shape(link, change) => {
                    Some(Action::Shape(*link, self.link_within(*change)))
                }
                _ => None,
            };
            let action = Some(timed.action.clone())
                .filter(is_inside)
                .or_else(|| weakened().filter(is_inside));
            kept.extend(action.map(|action| Timed { at: timed.at, action }));
        }
        kept
    }

    /// A network without what is outside the fault model.
    pub fn network_within(&self, network: LinkSettings) -> LinkSettings {
        LinkSettings::default().with(self.link_within(network.into()))
    }

    fn link_within(&self, change: LinkChange) -> LinkChange {
        let tolerates = |fault| self.tolerates.contains(&fault);
        LinkChange {
            latency: change.latency.filter(|_| tolerates(Fault::Delay)),
            loss: change.loss.filter(|_| tolerates(Fault::Loss)),
            duplication: change.duplication.filter(|_| tolerates(Fault::Duplication)),
            order: change.order,
        }
    }
}

/// What becomes of a fault that is outside a fault model.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Treatment {
    /// It is left out.
    Remove,
    /// The part of it stays that is inside: a node that lost its disk only crashes.
    Weaken,
}

/// For [`Pattern::excludes`]: why a fault is a drift above the bound in a parameter, if it is.
pub fn drift_above(key: &str, bound: Ppm, fault: &Action) -> Option<String> {
    let Action::Clock(_, change) = fault else { return None };
    let drift = Ppm(change.drift?.0.unsigned_abs());
    (drift > bound).then(|| format!("a drift of {drift} is above {key}={bound}"))
}
