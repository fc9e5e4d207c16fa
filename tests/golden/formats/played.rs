//! Runs to export: from a text, or with random faults.

use export::{Excerpt, FORMATS};
use kernel::time::Time;
use run::Sim;
use scenario::Scenario;
use search::random::{Options, RandomSearch};

use crate::common::{finished, run_to, scenario};

/// A scenario and its run to the scenario's end.
pub struct Played {
    pub scenario: Scenario,
    pub sim: Box<dyn Sim>,
}

impl Played {
    pub fn of(text: &str) -> Played {
        let scenario = scenario(text);
        Played { sim: finished(&scenario), scenario }
    }

    /// A schedule of faults drawn from a seed, with clients at work; its first seconds.
    pub fn with_faults(seed: u64, seconds: u64) -> Played {
        let base = scenario("pattern raft nodes=3 clients=2 request_every=100ms\n");
        let search = RandomSearch::new(base, 0..1, Options::default()).expect("valid options");
        let scenario = search.scenario(seed);
        Played { sim: run_to(&scenario, Time(seconds * 1_000_000)), scenario }
    }

    pub fn excerpt(&mut self, from: Time) -> Excerpt<'_> {
        Excerpt::new(self.sim.as_mut(), &self.scenario, from)
    }

    /// Exports the run in a format.
    pub fn export(&mut self, format: &str, from: Time) -> String {
        let format = FORMATS.iter().find(|it| it.id == format).expect("a format");
        let mut out = Vec::new();
        (format.write)(&mut self.excerpt(from), &mut out).expect("memory can be written");
        String::from_utf8(out).expect("text")
    }
}
