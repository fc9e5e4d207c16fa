//! Reads whether and when a container is restarted. `deploy.restart_policy` takes precedence over `restart`.

use language::authoring::has_setting;
use language::keys;
use language::quantity::Spans;

use super::Service;
use super::service::Owned;
use crate::graph::{Component, Setting};
use crate::kind::Kind;
use crate::units::{count, duration};

impl Service<'_> {
    fn restart_policy(&self) -> &Owned {
        self.value.get("deploy").get("restart_policy")
    }

    fn is_restarted(&self) -> bool {
        let policy = self.restart_policy();
        if !policy.fields().is_empty() {
            return policy.get("condition").text() != "none";
        }
        let condition = self.value.get("restart").text().split(':').next().unwrap_or_default();
        matches!(condition, "always" | "unless-stopped" | "on-failure")
    }

    pub fn set_restarts(&self, component: &mut Component) {
        if !self.is_restarted() {
            return;
        }
        component.settings.push(Setting::flag(keys::SUPERVISED));
        let delay = self.restart_policy().get("delay");
        if let Some(wait) = duration(delay) {
            component.state(keys::RESTART, Spans(wait, wait), delay.place());
        }
    }

    /// The keys of the restart settings that a block of this kind lacks.
    pub fn unmodelled_restarts(&self, kind: Kind) -> Vec<String> {
        let policy = self.restart_policy();
        if !self.is_restarted() {
            return Vec::new();
        } else if policy.fields().is_empty() {
            let has_limit = self.value.get("restart").text().contains(':');
            return Vec::from_iter(has_limit.then(|| "the limit in restart".into()));
        }

        let has_back_off = kind.is_service() || has_setting(kind.word(), keys::RESTART.name);
        let is_modelled = |key: &str, value: &Owned| match key {
            "condition" => true,
            "delay" => has_back_off && duration(value).is_some(),
            // Zero means no limit.
            _ => count(value) == Some(0),
        };
        let lacking = policy.fields().iter().filter(|(key, value)| !is_modelled(key, value));
        lacking.map(|(key, _)| format!("restart_policy.{key}")).collect()
    }
}
