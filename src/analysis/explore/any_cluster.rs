//! Clusters without the types of their patterns. The search through their states is compiled for
//! these, and so only once: compiled for each pattern, it would be a third of the native program.

use std::any::Any;
use std::hash::{Hash, Hasher};
use std::sync::Arc;

use super::cluster::{ClusterModel, Step};
use super::configuration::Configuration;
use super::fingerprint::fingerprint;
use super::model::Model;
use kernel::action::Action;
use pattern::Pattern;

/// The model of any pattern's cluster.
pub struct AnyCluster(Box<dyn DynCluster>);

/// A configuration of such a cluster.
pub struct AnyConfiguration {
    print: u64,
    /// The violated property, with the reason.
    pub broken: Option<Arc<(&'static str, String)>>,
    typed: Box<dyn Any + Send + Sync>,
}

/// The methods of a [`ClusterModel`] without the types of its pattern.
trait DynCluster: Sync {
    fn initial(&self) -> Vec<AnyConfiguration>;
    fn successors(&self, now: &dyn Any, each: &mut dyn FnMut(Step, AnyConfiguration));
    fn action(&self, step: Step) -> Action;
}

impl AnyCluster {
    /// The cluster without its types.
    pub fn of<P: Pattern>(cluster: ClusterModel<P>) -> AnyCluster {
        AnyCluster(Box::new(cluster))
    }

    /// The action that has the same effect in a run.
    pub fn action(&self, step: Step) -> Action {
        self.0.action(step)
    }
}

impl AnyConfiguration {
    fn of<P: Pattern>(typed: Configuration<P>) -> AnyConfiguration {
        let (print, broken) = (fingerprint(&typed), typed.broken.clone());
        AnyConfiguration { print, broken, typed: Box::new(typed) }
    }
}

impl Hash for AnyConfiguration {
    fn hash<H: Hasher>(&self, state: &mut H) {
        state.write_u64(self.print);
    }
}

impl Model for AnyCluster {
    type State = AnyConfiguration;
    type Step = Step;

    fn initial(&self) -> Vec<AnyConfiguration> {
        self.0.initial()
    }

    fn successors(&self, now: &AnyConfiguration, mut each: impl FnMut(Step, AnyConfiguration)) {
        self.0.successors(now.typed.as_ref(), &mut each);
    }

    fn broken(&self, state: &AnyConfiguration) -> Option<&'static str> {
        state.broken.as_ref().map(|broken| broken.0)
    }
}

impl<P: Pattern> DynCluster for ClusterModel<P> {
    fn initial(&self) -> Vec<AnyConfiguration> {
        Model::initial(self).into_iter().map(AnyConfiguration::of).collect()
    }

    fn successors(&self, now: &dyn Any, each: &mut dyn FnMut(Step, AnyConfiguration)) {
        let now: &Configuration<P> = now.downcast_ref().expect("a configuration of this cluster");
        Model::successors(self, now, |step, next| each(step, AnyConfiguration::of(next)));
    }

    fn action(&self, step: Step) -> Action {
        ClusterModel::action(self, step)
    }
}
