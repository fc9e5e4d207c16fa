//! The loads of a design as one quantity, and the design at another level of it.

use std::sync::Arc;

use kernel::action::Action;
use kernel::ids::NodeId;
use kernel::time::Duration;
use language::editor::derived;
use language::input::Input;
use language::keys::key_name;
use language::limits;
use language::model::{self, Arrivals, Block, BlockId, Kind, Model};
use language::promises::PromiseId;
use language::quantity::{Burst, Rate};
use pattern::editor::{Change, Part};
use scenario::Scenario;
use serde::{Deserialize, Serialize};

use crate::faults;

/// Rates and users are counted in thousandths.
pub(super) const ONE: u64 = 1_000;
/// The highest rate of a load with `every`, whose interval is at least 0.1 ms.
const REGULAR_MAX: u64 = 10_000 * ONE;

/// How much load there is: the sum of all rates, or of all users if there are only closed loads. In thousandths.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(super) struct Level(pub u64);

/// All loads of a design, without its cron jobs and single requests.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Load {
    /// The requests of open and regular loads in 1,000 s; `None` if there are none.
    pub rate: Option<u64>,
    /// The users of closed loads; `None` if there are none.
    pub users: Option<u64>,
    /// The same as a share of today's load, in thousandths.
    pub permille: u64,
}

/// A design with the loads that are scaled.
#[derive(Clone)]
pub(super) struct Workload {
    /// The design without its faults.
    pub scenario: Scenario,
    pub model: Arc<Model>,
    pub streams: Vec<Stream>,
    pub today: Level,
}

/// A load that is scaled.
#[derive(Clone, Copy)]
pub(super) struct Stream {
    pub block: BlockId,
    pub kind: StreamKind,
    /// Its rate or its users today.
    amount: u64,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum StreamKind {
    Open,
    Regular,
    Closed,
}

impl Load {
    /// The one number that orders loads, in thousandths: the rate, or the users if there is none.
    pub fn amount(self) -> u64 {
        self.rate.or(self.users.map(|users| users * ONE)).unwrap_or(0)
    }
}

impl Level {
    pub fn percent(self, percent: u64) -> Level {
        self.times(percent, 100)
    }

    pub fn times(self, numerator: u64, denominator: u64) -> Level {
        Level(scale(self.0, numerator, denominator))
    }
}

/// A number times a fraction, without overflow in between.
pub(super) fn scale(number: u64, numerator: u64, denominator: u64) -> u64 {
    let scaled = u128::from(number) * u128::from(numerator) / u128::from(denominator.max(1));
    scaled.try_into().unwrap_or(u64::MAX)
}

/// Rounds down to two or three digits, in steps of 1 to 2.5 %.
pub(super) fn rounded(number: u64) -> u64 {
    let unit = 10_u64.pow(number.max(1).ilog10().saturating_sub(2));
    let step = match number / unit {
        0..100 => 1,
        100..200 => 2,
        200..500 => 5,
        _ => 10,
    };
    number - number % (step * unit)
}

impl Workload {
    pub fn of(scenario: &Scenario) -> Result<Workload, String> {
        let model = language::model_of(scenario.pattern, &scenario.setup).ok_or_else(|| {
            let id = scenario.pattern.info.id;
            format!("Only a design has a capacity, and this scenario has the pattern {id}")
        })?;
        let mut scenario = faults::workload(scenario);

        // A service that an import has made up must not set the limit.
        for block in
            model.blocks.iter().filter(|block| block.is_invented() && block.keyword == "service")
        {
            set(&mut scenario, block, key_name::WORKERS, language::limits::COUNT.to_string())?;
        }
        let model = language::model_of(scenario.pattern, &scenario.setup).unwrap_or(model);

        let stream = |id: &BlockId| Stream::of(*id, model.block(*id), &scenario);
        let streams: Vec<Stream> = model.loads.iter().filter_map(stream).collect();
        if streams.is_empty() {
            return Err("Capacity needs a load to scale, such as “load users open 20/s”, and \
                cron jobs and single requests are not scaled"
                .into());
        }

        let mut workload = Workload { scenario, model, streams, today: Level(0) };
        let counts_users = workload.counts_users();
        let counted = workload.streams.iter().filter(|stream| counts_users || stream.has_rate());
        workload.today = Level(counted.map(|stream| stream.amount).sum());
        Ok(workload)
    }

    /// Whether a level is a number of users.
    pub fn counts_users(&self) -> bool {
        !self.streams.iter().any(|stream| stream.has_rate())
    }

    pub fn has(&self, kind: StreamKind) -> bool {
        self.streams.iter().any(|stream| stream.kind == kind)
    }

    /// The nearest level below that is worth printing, and that the language can say.
    pub fn round(&self, level: Level) -> Level {
        let most = |stream: &Stream| match stream.kind {
            StreamKind::Open => Rate::MAX.0,
            StreamKind::Regular => REGULAR_MAX,
            StreamKind::Closed => u64::from(limits::COUNT) * ONE,
        };
        let bounds =
            self.streams.iter().map(|stream| self.today.times(most(stream), stream.amount));
        let level = rounded(bounds.fold(level, Level::min).0);

        let count = self.streams.len() as u64;
        Level(if self.counts_users() { (level / ONE).max(count) * ONE } else { level.max(count) })
    }

    /// The next such level, if there is one.
    pub fn above(&self, level: Level) -> Level {
        let least = if self.counts_users() { ONE } else { 1 };
        self.round(Level(level.0 + (level.0 / 40).max(least)))
    }

    /// The rate or the users of a load at a level.
    pub fn amount(&self, stream: &Stream, level: Level) -> u64 {
        let amount = scale(stream.amount, level.0, self.today.0);
        if stream.has_rate() { amount.max(1) } else { ((amount + ONE / 2) / ONE).max(1) * ONE }
    }

    pub fn load(&self, level: Level) -> Load {
        let closed = self.streams.iter().filter(|stream| !stream.has_rate());
        let users: u64 = closed.map(|stream| self.amount(stream, level) / ONE).sum();
        Load {
            rate: (!self.counts_users()).then_some(level.0),
            users: (users > 0).then_some(users),
            permille: scale(level.0, 1_000, self.today.0),
        }
    }

    pub fn declared(&self, stream: &Stream) -> &model::Load {
        match &self.model.block(stream.block).kind {
            Kind::Load(load) => load,
            _ => unreachable!("a stream is a load"),
        }
    }

    /// What commands call a promise.
    pub fn property(&self, id: PromiseId) -> &'static str {
        (self.scenario.pattern.properties)(&self.scenario.setup)[id.0].0
    }

    pub fn node(&self, stream: &Stream) -> NodeId {
        self.model.block(stream.block).node(0)
    }

    /// The design at a level. Ramps and days are held at their peak, and bursts are scaled.
    pub fn at(&self, level: Level) -> Result<Scenario, String> {
        let mut scenario = self.scenario.clone();
        let is_rate = |action: &Action| rate_set_by(action, &self.scenario).is_some();
        scenario.setup.actions.retain(|timed| !is_rate(&timed.action));

        for stream in &self.streams {
            let (declared, amount) = (self.declared(stream), self.amount(stream, level));
            let mut settings = vec![match stream.kind {
                StreamKind::Open => (derived::OPEN, Rate(amount).to_string()),
                StreamKind::Regular => {
                    (derived::EVERY, Duration(1_000_000_000 / amount).to_string())
                }
                StreamKind::Closed => (derived::CLOSED, (amount / ONE).to_string()),
            }];
            settings.extend(declared.ramp.map(|_| (key_name::RAMP, String::new())));
            settings.extend(declared.daily.map(|_| (key_name::DAILY, String::new())));
            settings.extend(declared.burst.map(|Burst { rate, length, every }| {
                let rate = Rate(scale(rate.0, level.0, self.today.0).clamp(1, Rate::MAX.0));
                (key_name::BURST, format!("{rate} for {length} every {every}"))
            }));

            for (key, value) in settings {
                set(&mut scenario, self.model.block(stream.block), key, value)?;
            }
        }
        Ok(scenario)
    }
}

impl Stream {
    fn of(id: BlockId, block: &Block, scenario: &Scenario) -> Option<Stream> {
        let Kind::Load(load) = &block.kind else { return None };
        let (kind, amount) = match load.arrivals {
            _ if block.keyword == "cron" => return None,
            Arrivals::Once(_) => return None,
            Arrivals::Closed(users) => (StreamKind::Closed, u64::from(users) * ONE),
            Arrivals::Every(interval) => (StreamKind::Regular, 1_000_000_000 / interval.0.max(1)),
            Arrivals::Open(base) => {
                let peaks = load.ramp.into_iter().chain(load.daily);
                let peak = peaks.fold(base.0, |peak, (rate, _)| peak.max(rate.0));
                let mut inputs = scenario.setup.actions.iter().rev();
                let input = inputs.find_map(|timed| {
                    rate_set_by(&timed.action, scenario).filter(|(node, _)| *node == block.node(0))
                });
                (StreamKind::Open, input.map_or(peak, |(_, rate)| rate.0))
            }
        };
        Some(Stream { block: id, kind, amount: amount.max(1) })
    }

    fn has_rate(&self) -> bool {
        self.kind != StreamKind::Closed
    }
}

fn rate_set_by(action: &Action, scenario: &Scenario) -> Option<(NodeId, Rate)> {
    let Action::Input(node, text) = action else { return None };
    match language::input_of(scenario.pattern, text)? {
        Input::Rate(rate) => Some((*node, rate)),
        _ => None,
    }
}

/// Changes a setting of a block. An empty value switches it off.
pub(super) fn set(
    scenario: &mut Scenario,
    block: &Block,
    key: &str,
    value: String,
) -> Result<(), String> {
    let part = Part::Block(block.name.clone());
    scenario.change_design(&Change::Set { part, key: key.into(), value, everywhere: false })
}
