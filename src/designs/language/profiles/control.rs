//! What a product lets its operator set, what it calls each setting, and the few lines of configuration that were tried.
//!
//! Names and lines are templates, in which one of these stands for the value:
//!
//! | placeholder | meaning |
//! |---|---|
//! | `{}`, `{+1}` | the value as a design writes it; a number plus one |
//! | `{ms}`, `{s}` | a duration in whole milliseconds or seconds; `{s}` makes fractions impossible |
//! | `{s/3}` | a third of a duration in whole seconds, rounded down |
//! | `{r}` | a rate as nginx writes it: whole requests per second, or else per minute |
//! | `{standbys}`, `{half}` | the block's replicas less one; half of them, rounded down |

use kernel::time::Duration;

use super::{Profile, Scope, named_by};
use crate::text::settings::{Setting, Settings, Spec, Syntax, Value};
use crate::text::tree::{Block, Kind, Operation, Position, Tree};

const MILLISECOND: u64 = 1_000;
const SECOND: u64 = 1_000_000;

/// What a product allows for one setting.
#[derive(Debug)]
pub struct Control {
    pub scope: Scope,
    pub spec: &'static Spec,
    /// The only value that it is about, if there is one.
    pub value: Option<&'static str>,
    pub freedom: Freedom,
    /// The least and the greatest value. Either end can be open.
    pub bounds: Option<[Option<Value>; 2]>,
    /// Why a value is impossible, and who has to do it instead. Like the next three, it can be empty.
    pub refusal: &'static str,
    /// Why no repair may retry more through this setting if the callee writes.
    pub(crate) refusal_for_writes: &'static str,
    /// What follows “set”: the product's name for the setting, and perhaps its value.
    pub name: &'static str,
    /// What decides whether the setting works as simulated.
    pub caveat: &'static str,
    pub recipe: Option<Recipe>,
    pub source: &'static str,
}

/// Lines of configuration that have a trial on the real server, in `tests/fidelity/harness/configuration.py`.
#[derive(Debug, PartialEq)]
pub struct Recipe {
    pub(super) lines: Vec<&'static str>,
    /// Where the lines go and how they take effect. It continues their sentence.
    pub apply: &'static str,
}

pattern::macros::choices! {
    /// Whether an operator can change a setting.
    pub enum Freedom {
        /// To any value within the bounds.
        Adjustable = "adjustable";
        /// The product decides. With bounds, a design may state what was observed.
        Fixed = "fixed";
        /// The product has no such mechanism.
        Absent = "absent";
    }
}

impl Control {
    /// Whether the product can have this setting, in a statement with these inherited ones.
    pub(crate) fn admits(&self, setting: &Setting, settings: &Settings) -> bool {
        if self.freedom == Freedom::Adjustable || self.bounds.is_some() {
            return magnitude(&self.nearest(&setting.value)) == magnitude(&setting.value);
        }
        is_product_default(setting, settings)
    }

    /// A value, rounded up to the product's unit and moved within the bounds.
    pub(crate) fn nearest(&self, value: &Value) -> Value {
        let value = match value {
            Value::Span(span) if self.name.contains("{s}") => {
                Value::Span(Duration(span.0.next_multiple_of(SECOND)))
            }
            Value::Span(_) | Value::Number(_) => value.clone(),
            _ => return value.clone(),
        };
        match &self.bounds {
            Some([Some(least), _]) if magnitude(&value) < magnitude(least) => least.clone(),
            Some([_, Some(most)]) if magnitude(&value) > magnitude(most) => most.clone(),
            _ => value,
        }
    }

    /// The name with its value, for a block with this many replicas. A value such as `off` is left out.
    pub(crate) fn name_for(&self, setting: &Setting, replicas: u16) -> String {
        fill(self.name, setting, replicas).unwrap_or_else(|| self.bare_name().into())
    }

    /// The name without a value.
    pub fn bare_name(&self) -> &'static str {
        let Some((head, _)) = self.name.split_once('{') else { return self.name };
        head.rsplit_once(" to ").map_or(head, |(name, _)| name).trim_end_matches([' ', ','])
    }

    /// The recipe's lines. There are none if one of them cannot express the setting.
    pub(crate) fn lines(&self, setting: &Setting) -> Vec<String> {
        let templates = self.recipe.iter().flat_map(|recipe| &recipe.lines);
        templates.map(|line| fill(line, setting, 1)).collect::<Option<_>>().unwrap_or_default()
    }

    /// A possible setting with the recipe's lines, which are those of its trial.
    pub fn example(&self) -> Option<(Setting, Vec<String>)> {
        let text = self.value.unwrap_or(match self.spec.syntax {
            Syntax::Span => "1500ms",
            Syntax::Number(..) => "10",
            _ => self.spec.about.default,
        });
        let value = self.nearest(&self.spec.parse(text).ok()?);
        let setting = Setting { spec: self.spec, value, position: Position::default() };
        let lines = self.lines(&setting);
        (!lines.is_empty()).then_some((setting, lines))
    }
}

/// Whether the products behave like this without being configured.
fn is_product_default(setting: &Setting, settings: &Settings) -> bool {
    match settings.of_profile(setting.spec.about.key) {
        Some(figure) => figure.printed() == setting.printed(),
        None => setting.is_default(),
    }
}

fn magnitude(value: &Value) -> Option<u64> {
    match value {
        Value::Number(number) => u64::try_from(*number).ok(),
        Value::Span(span) => Some(span.0),
        _ => None,
    }
}

fn fill(template: &str, setting: &Setting, replicas: u16) -> Option<String> {
    let Some((head, rest)) = template.split_once('{') else { return Some(template.into()) };
    let (placeholder, tail) = rest.split_once('}')?;
    let value = match (placeholder, &setting.value) {
        (_, Value::Flag(_)) => return None,
        ("", _) => setting.printed(),
        ("+1", Value::Number(number)) => (number + 1).to_string(),
        ("ms", Value::Span(span)) => span.0.div_ceil(MILLISECOND).to_string(),
        ("s", Value::Span(span)) => span.0.div_ceil(SECOND).to_string(),
        ("s/3", Value::Span(span)) => (span.0 / SECOND / 3).to_string(),
        // A rate counts thousandths of a request per second.
        ("r", Value::Rate(rate)) if rate.0.is_multiple_of(1_000) => {
            format!("{}r/s", rate.0 / 1_000)
        }
        ("r", Value::Rate(rate)) => format!("{}r/m", ((rate.0 * 60 + 500) / 1_000).max(1)),
        ("standbys", _) if replicas > 1 => (replicas - 1).to_string(),
        ("half", _) if replicas > 1 => (replicas / 2).to_string(),
        _ => return None,
    };
    Some(format!("{head}{value}{tail}"))
}

/// The settings that the deployment or the application provides, whatever the product.
fn provided_by_others(scope: Scope) -> [&'static str; 2] {
    const DEPLOYMENT: &str = "replicas shards region zone cores memory supervised restart \
        restart-jitter fast-restart max-replicas autoscale signal period scaling cooldown scale-up \
        scale-up-min scale-up-to scale-down cpu-request start drain discovery no-readiness rollout batch unavailable";
    const IDEMPOTENCY: &str = "idempotent key-ttl";
    match scope {
        Scope::Block(Kind::Store) => [DEPLOYMENT, "reads unique fencing outbox"],
        Scope::Block(Kind::Cache) => [DEPLOYMENT, "ttl early single-flight sliding stale-on-error"],
        Scope::Block(Kind::Broker) => [DEPLOYMENT, "shared-queue"],
        Scope::Block(_) => [DEPLOYMENT, ""],
        // An application can wrap the calls of its library, but not those of a proxy or a broker.
        Scope::Edge => [IDEMPOTENCY, "fallback breaker bulkhead limit throttle budget pool"],
        _ => [IDEMPOTENCY, ""],
    }
}

/// A block, an operation or an edge, with the products that carry out its settings.
pub(crate) struct Subject {
    pub settings: Settings,
    products: Vec<(&'static Profile, Scope)>,
}

impl Subject {
    pub fn block(block: &Block) -> Subject {
        Subject::new(&block.settings, &[(Some(block), Scope::Block(block.kind))])
    }

    pub fn operation(tree: &Tree, block: &Block, operation: &Operation) -> Subject {
        let broker = operation.broker.as_ref().and_then(|broker| tree.block(&broker.text));
        Subject::new(&operation.settings, &[broker, Some(block)].map(|of| (of, Scope::Operation)))
    }

    pub fn edge(tree: &Tree, from: &str, to: &str) -> Subject {
        let settings = tree.edge_settings(from, to);
        let caller = tree.block(from);
        // The delivery of an event is not a call of its consumer.
        let callee = tree.block(to).filter(|_| caller.is_some_and(|of| of.kind != Kind::Broker));

        let mut edge =
            Subject::new(&settings, &[(callee, Scope::EdgeIn), (caller, Scope::EdgeOut)]);
        edge.products.extend(named_by(&settings).iter().map(|&profile| (profile, Scope::Edge)));
        edge
    }

    fn new(settings: &Settings, blocks: &[(Option<&Block>, Scope)]) -> Subject {
        let mut products = Vec::new();
        for &(block, scope) in blocks {
            let profiles = block.into_iter().flat_map(|block| named_by(&block.settings));
            products.extend(profiles.map(|&profile| (profile, scope)));
        }
        Subject { settings: settings.clone(), products }
    }

    /// The last product that admits a setting, since one is enough; or else the last that lists it.
    pub fn control(&self, setting: &Setting) -> Option<(&'static Profile, &'static Control)> {
        let listing = self.products.iter().filter_map(|&(profile, scope)| {
            let applies = |control: &&Control| {
                control.scope == scope
                    && control.spec.about.key == setting.spec.about.key
                    && control.value.is_none_or(|only| only == setting.printed())
            };
            Some((profile, profile.controls.iter().find(applies)?))
        });
        listing.max_by_key(|(_, control)| control.admits(setting, &self.settings))
    }

    /// The product that would have to be configured for a setting, if that is not up to someone else.
    pub fn responsible_for(&self, setting: &Setting) -> Option<&'static Profile> {
        let is_responsible = |&&(profile, scope): &&(&Profile, Scope)| {
            let is_its_part = match scope {
                // A platform only runs the service.
                Scope::Block(_) => profile.keywords() != ["service"],
                // A store's edge is its outbox relay, for which its profile has no section.
                Scope::EdgeOut => profile.sections.iter().any(|section| section.scope == scope),
                Scope::Edge => true,
                Scope::EdgeIn | Scope::Operation => false,
            };
            let mut others = provided_by_others(scope).into_iter().flat_map(str::split_whitespace);
            is_its_part && others.all(|key| key != setting.spec.about.key)
        };
        let &(profile, _) = self.products.iter().rfind(is_responsible)?;
        (!is_product_default(setting, &self.settings)).then_some(profile)
    }
}
