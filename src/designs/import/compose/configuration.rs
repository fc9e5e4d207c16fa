//! Gathers what configures a service: its variables, command and files, and how it is deployed.

use language::keys;
use language::quantity::Span;

use super::Service;
use super::project::{Files, Project};
use super::service::{LINE_BREAK, TMPFS, join, listed, short_or};
use super::variables::plain;
use crate::config::{Config, Form};
use crate::container::holds_data;
use crate::graph::{Component, Volatile};
use crate::place::Place;
use crate::source::has_ending;
use crate::units::{count, duration, is_zero};

/// The files of a build context that Spring Boot and ASP.NET load by themselves.
const BUILT_IN: [&str; 4] = [
    "src/main/resources/application.yaml",
    "src/main/resources/application.yml",
    "src/main/resources/application.properties",
    "appsettings.json",
];

impl Service<'_> {
    /// The path of a file in its build context.
    fn built_path(&self, name: &str, project: &Project) -> Option<String> {
        let context = short_or(self.value.get("build"), "context");
        (self.is_built && !context.contains(':'))
            .then(|| join(&join(&project.home, &context), name))
    }

    /// The paths of the files that may have its application's settings.
    pub fn built_settings(&self, project: &Project) -> Vec<String> {
        BUILT_IN.iter().filter_map(|name| self.built_path(name, project)).collect()
    }

    fn config(&self, project: &Project, files: &mut Files) -> Config {
        let mut config = Config::default();
        for (key, value) in self.value.get("environment").fields() {
            config.add(Form::Variable, key, &plain(value.text()), &value.place());
        }
        for line in ["entrypoint", "command"].map(|key| self.value.get(key)) {
            config.add_arguments([(&*plain(line.text()).replace(LINE_BREAK, "\n"), line.place())]);
        }

        let mounted = self.value.get("volumes").fields().iter().map(|(_, source)| source.text());
        let mounted = mounted
            .filter(|path| has_ending(path, "conf cnf cfg ini properties template toml yaml yml"));
        for path in self.built_settings(project).iter().map(String::as_str).chain(mounted) {
            config.add_file(&files.get(path).unwrap_or_default(), &Place::top_of(path));
        }
        for name in listed(self.value.get("configs")) {
            let text = project.configs.get(&short_or(name, "source"));
            config.add_file(text.text(), &text.place());
        }
        config
    }

    pub fn configure(&self, component: &mut Component, project: &Project, files: &mut Files) {
        let config = self.config(project, files);
        let product = component.product().unwrap_or_default();
        let volumes = self.value.get("volumes").fields().iter();
        let volumes = volumes.map(|(path, source)| (&**path, source, source.text() == TMPFS));
        let in_memory = listed(self.value.get("tmpfs")).iter();
        let in_memory = in_memory
            .map(|mount| (mount.text().split(':').next().unwrap_or_default(), mount, true));
        let of_data =
            volumes.chain(in_memory).filter(|(path, ..)| holds_data(product, &config, path));
        if let Some(program) = &mut component.program {
            if let Some((_, mount, true)) = of_data.max_by_key(|(path, ..)| path.len()) {
                let why = "its data is in a tmpfs";
                program.volatile = Some(Volatile { storage: "memory", why, place: mount.place() });
            }
            program.config = config;
        }

        let deploy = self.value.get("deploy");
        let replicas = deploy.get("replicas").place().or(self.value.get("scale").place());
        component.places.set(keys::REPLICAS, replicas.or(self.value.place()));
        if !component.guess.kind.is_service() {
            return;
        }

        let grace = self.value.get("stop_grace_period");
        if let Some(drain) = duration(grace).or(is_zero(grace).then(Default::default)) {
            component.state(keys::DRAIN, Span(drain), grace.place());
        }
        let update = deploy.get("update_config");
        if !update.fields().is_empty() {
            let batch = match count(update.get("parallelism")).unwrap_or(1) {
                0 => "100%".into(),
                batch => batch.min(100).to_string(),
            };
            let rollout =
                if update.get("order").text() == "start-first" { "surge" } else { "replace" };
            component.set(keys::BATCH, batch);
            component.state(keys::ROLLOUT, rollout, update.place());
        }
    }
}
