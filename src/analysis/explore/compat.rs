//! Superseded methods of released types. Rust keeps them in the crate of their type; other superseded items are in
//! `src/facade/released`.

use std::any::Any;
use std::sync::Arc;

use crate::any_cluster::{booted, steps};
use crate::any_configuration::{AnyConfiguration, AnyFlight};
use crate::cluster::{ClusterModel, Step};
use crate::configuration::{Configuration, Flight, Machine};
use crate::model::Model;
use pattern::Pattern;

impl<P: Pattern> Machine<P> {
    /// Renamed to `update_fingerprint`.
    #[deprecated(note = "use `update_fingerprint`")]
    pub fn sign(&mut self) {
        self.update_fingerprint();
    }
}

/// The steps of [`AnyCluster`](crate::any_cluster::AnyCluster), for programs that look into the states.
impl<P: Pattern> Model for ClusterModel<P> {
    type State = Configuration<P>;
    type Step = Step;

    fn initial(&self) -> Vec<Configuration<P>> {
        vec![Configuration::with_types(booted(self))]
    }

    fn successors(&self, now: &Configuration<P>, mut each: impl FnMut(Step, Configuration<P>)) {
        steps(self, &now.erased(), &mut |step, next| each(step, Configuration::with_types(next)));
    }

    fn broken(&self, state: &Configuration<P>) -> Option<&'static str> {
        state.broken.as_ref().map(|broken| broken.0)
    }
}

impl<P: Pattern> Configuration<P> {
    pub(crate) fn erased(&self) -> AnyConfiguration {
        let Configuration { machines, flights, left, memory, numbers, broken } = self.clone();
        let flight = |Flight::<P> { id, copies, msg, print }| AnyFlight { id, copies, msg, print };
        let flights = flights.into_iter().map(flight).collect();
        let machines = machines.into_iter().map(|machine| machine as _).collect();
        AnyConfiguration { machines, flights, left, memory, numbers, broken }
    }

    fn with_types(erased: AnyConfiguration) -> Configuration<P> {
        let AnyConfiguration { machines, flights, left, memory, numbers, broken } = erased;
        let flight =
            |AnyFlight { id, copies, msg, print }| Flight { id, copies, msg: downcast(msg), print };
        let flights = flights.into_iter().map(flight).collect();
        let machines = machines.into_iter().map(|machine| downcast(machine)).collect();
        Configuration { machines, flights, left, memory: downcast(memory), numbers, broken }
    }
}

fn downcast<T: Any + Send + Sync>(part: Arc<dyn Any + Send + Sync>) -> Arc<T> {
    part.downcast().expect("a configuration of this cluster")
}
