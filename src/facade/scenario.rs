//! Scenarios, as the facade offers them.

use std::fmt;
use std::str::FromStr;

use super::error::lookup;
use crate::{Catalogue, Error, Simulation, Time};
use kernel::ids::Seed;
use operations::environment::Environment;
use scenario::link::{Link, fragment};
use scenario::salvage::salvage;

/// A pattern with its parameters, and the faults and inputs of a run. It determines the run completely.
///
/// It is displayed as its canonical text.
#[derive(Clone)]
pub struct Scenario {
    pub(crate) inner: scenario::Scenario,
    pub(crate) catalogue: Catalogue,
}

impl Scenario {
    /// Parses a scenario whose pattern is in a catalogue. For the built-in patterns, [`str::parse`] does the
    /// same.
    pub fn parse(text: &str, catalogue: &Catalogue) -> Result<Scenario, Error> {
        let inner = scenario::Scenario::parse(text, catalogue.entries())?;
        Ok(Scenario { inner, catalogue: catalogue.clone() })
    }

    /// The scenario in a link, which is a whole address or its fragment. The time and the branch that the
    /// link opens are not part of it.
    pub fn from_link(link: &str, catalogue: &Catalogue) -> Result<Scenario, Error> {
        let link = link.trim();
        let salvaged = salvage(fragment(link).unwrap_or(link));
        Scenario::parse(&Link::decode(&salvaged.fragment)?.text, catalogue)
    }

    /// The fragment, from `#` on, that opens the scenario on the page. It records the engine and digests of the run.
    pub fn to_link(&self) -> Result<String, Error> {
        Ok(operations::link::fragment(&self.inner, None, None)?)
    }

    /// The id of its pattern.
    pub fn pattern(&self) -> &'static str {
        self.inner.pattern.info.id
    }

    /// Its title; empty if it has none.
    pub fn title(&self) -> &str {
        &self.inner.title
    }

    /// The latest time at which its run ends.
    pub fn until(&self) -> Time {
        self.inner.until
    }

    /// The branch with this name, as a scenario of its own.
    pub fn branch(&self, name: &str) -> Result<Scenario, Error> {
        let ids: Vec<_> = self.inner.run_ids().collect();
        let names = Vec::from_iter(ids.iter().map(|id| self.inner.branch_name(*id)));
        let index = lookup("branch", name, names.iter().map(String::as_str))?;
        Ok(self.with(self.inner.branch(ids[index]).unwrap_or(&self.inner).alone()))
    }

    /// Sets the seed of all random numbers.
    pub fn set_seed(&mut self, seed: u64) {
        self.inner.setup.seed = Seed(seed);
    }

    /// Sets a parameter to a value as a scenario writes it, such as `150ms`. Returns how many actions
    /// were removed, because their nodes no longer exist. A note on such a node stays, without a node.
    pub fn set_param(&mut self, key: &str, value: &str) -> Result<usize, Error> {
        lookup("parameter", key, (self.inner.pattern.params)().iter().map(|it| it.key))?;
        self.inner.set_param(key, value).map_err(Error::Invalid)
    }

    /// Switches a safeguard on or off.
    pub fn set_safeguard(&mut self, id: &str, on: bool) -> Result<(), Error> {
        lookup("safeguard", id, (self.inner.pattern.safeguards)().iter().map(|it| it.id))?;
        self.inner.set_safeguard(id, on).map_err(Error::Invalid)
    }

    /// Adds a fault or an input as a scenario writes it, such as `crash n0`. A run that would end earlier is
    /// extended to that time.
    pub fn add_action(&mut self, at: Time, action: &str) -> Result<(), Error> {
        let read = self.inner.read_action(action).map_err(|error| Error::Invalid(error.message))?;
        self.inner.act(at, read).map_err(Error::Invalid)?;
        ::scenario::sides::note_text(&mut self.inner, at, action);
        Ok(())
    }

    /// Starts its run, with the cursor at time zero.
    pub fn start(&self) -> Result<Simulation, Error> {
        Simulation::start(self)
    }

    /// Runs it to its end.
    pub fn run(&self) -> Result<Simulation, Error> {
        let mut simulation = self.start()?;
        simulation.run_to_end()?;
        Ok(simulation)
    }

    /// Another scenario with the same catalogue.
    pub(crate) fn with(&self, inner: scenario::Scenario) -> Scenario {
        Scenario { inner, catalogue: self.catalogue.clone() }
    }

    /// The environment for an operation on it.
    pub(crate) fn environment(&self, threads: usize) -> Environment {
        Environment::quiet(self.catalogue.entries(), threads)
    }

    /// The id of a property, as the pattern declares it.
    pub(crate) fn property(&self, id: &str) -> Result<&'static str, Error> {
        let known = (self.inner.pattern.properties)(&self.inner.setup);
        Ok(known[lookup("property", id, known.iter().map(|(id, _)| *id))?].0)
    }
}

impl FromStr for Scenario {
    type Err = Error;

    fn from_str(text: &str) -> Result<Scenario, Error> {
        Scenario::parse(text, &Catalogue::builtin())
    }
}

impl fmt::Display for Scenario {
    fn fmt(&self, f: &mut fmt::Formatter) -> fmt::Result {
        fmt::Display::fmt(&self.inner, f)
    }
}

impl fmt::Debug for Scenario {
    fn fmt(&self, f: &mut fmt::Formatter) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

/// The internal form.
#[doc(hidden)]
impl AsRef<scenario::Scenario> for Scenario {
    fn as_ref(&self) -> &scenario::Scenario {
        &self.inner
    }
}
