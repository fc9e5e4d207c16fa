//! Loads a project as `docker compose config` does: its files, what they include, and what their services extend.

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use super::service::{
    Owned, folder, interpolated, join, listed, map, merge, normal, placed, scalar, short_or,
};
use super::variables::{Variables, plain};
use crate::graph::MAX_COMPONENTS;
use crate::place::Place;
use crate::source::{Document, has_variables, text_of};
use crate::urls::cited_reference;
use crate::value::Value;
use crate::{Context, limits, yaml};

/// The most files that are looked for.
const MAX_FILES: usize = 1_500;
/// The longest chain of `include` or `extends`.
const MAX_DEPTH: usize = 16;
/// The most bytes that are loaded, counting a file or a service each time that it is used.
const MAX_BYTES: usize = 32 << 20;

/// The files that others refer to.
pub struct Files<'a> {
    read: &'a dyn Fn(&str) -> Option<String>,
    texts: BTreeMap<String, Option<Rc<str>>>,
    bytes: usize,
    /// The Compose files that were included or extended.
    pub referenced: BTreeSet<String>,
    /// Those that are needed and cannot be read.
    pub missing: BTreeSet<String>,
    /// The samples that were read in place of missing files with variables.
    pub samples: BTreeSet<String>,
}

/// A merged project.
pub struct Project {
    pub name: String,
    /// The folder at which its paths start.
    pub home: String,
    /// The services by name, in their normal form.
    pub services: Owned,
    /// The texts of `configs`, by name.
    pub configs: Owned,
    /// The top-level `networks`, by key.
    pub networks: Owned,
    pub variables: Variables,
}

impl<'a> Files<'a> {
    pub fn new(cx: Context<'a>) -> Files<'a> {
        let (texts, referenced, missing, samples) = Default::default();
        Files { read: cx.read, texts, bytes: 0, referenced, missing, samples }
    }

    /// The text of a file, if it can be read within the limits.
    pub fn get(&mut self, path: &str) -> Option<Rc<str>> {
        if self.texts.len() < MAX_FILES && !self.texts.contains_key(path) {
            let text = (self.read)(path)
                .or_else(|| self.sample(path))
                .filter(|it| it.len() <= limits::TEXT_BYTES);
            let text = text.map(|text| Rc::from(&*text_of(&text)));
            self.texts.insert(path.into(), text);
        }
        let text = self.texts.get(path)?.clone()?;
        self.spend(text.len()).ok().map(|()| text)
    }

    /// A repository usually has a sample of its `.env`, and not the file itself.
    fn sample(&mut self, path: &str) -> Option<String> {
        let mut endings =
            ["example", "sample", "template", "dist"].iter().filter(|_| has_variables(path));
        endings.find_map(|ending| {
            let sample = format!("{path}.{ending}");
            (self.read)(&sample).inspect(|_| _ = self.samples.insert(sample))
        })
    }

    /// The text of a file whose absence needs a remark.
    fn need(&mut self, path: &str) -> Option<Rc<str>> {
        let text = self.get(path);
        self.missing.extend(text.is_none().then(|| cited_reference(path)));
        text
    }

    fn spend(&mut self, bytes: usize) -> Result<(), String> {
        self.bytes += bytes;
        match self.bytes > MAX_BYTES {
            true => {
                Err(format!("This Compose project expands to more than {} MiB", MAX_BYTES >> 20))
            }
            false => Ok(()),
        }
    }

    /// Loads files that are merged in order. Paths in all of them start at the folder of the first.
    pub fn load(
        &mut self,
        documents: &[&Document],
        given: &[(String, String)],
    ) -> Result<Project, String> {
        let home = documents.first().map_or("", |it| folder(it.file));
        let mut variables = Variables(given.iter().cloned().collect());
        variables.add(&self.get(&join(home, ".env")).unwrap_or_default());
        self.merged(documents, home, variables, &[])
    }

    /// `above` are the files that include these.
    fn merged(
        &mut self,
        documents: &[&Document],
        home: &str,
        variables: Variables,
        above: &[&str],
    ) -> Result<Project, String> {
        let mut project = Project {
            name: String::new(),
            home: home.into(),
            services: Value::NULL,
            configs: Value::NULL,
            networks: Value::NULL,
            variables,
        };
        for document in documents {
            let text = yaml::indent_continuations(&document.text);
            for file in yaml::documents(document.file, &text).map_err(|it| document.error(it))? {
                let name = plain(&project.variables.interpolate(file.get("name").text()));
                if !name.is_empty() {
                    project
                        .variables
                        .0
                        .entry("COMPOSE_PROJECT_NAME".into())
                        .or_insert(name.clone());
                    project.name = name;
                }
                let path = join("", document.file);
                for entry in listed(&interpolated(file.get("include"), &project.variables)) {
                    if let Some(other) =
                        self.include(entry, home, &project.variables, &[above, &[&path]].concat())?
                    {
                        project.services = merge(project.services, other.services);
                        project.configs = merge(project.configs, other.configs);
                        project.networks = merge(project.networks, other.networks);
                    }
                }
                let (all, variables) = (services(&file), &project.variables);
                if all.fields().len() + project.services.fields().len() > 2 * MAX_COMPONENTS {
                    return Err(
                        document.error(format!("An import reads at most {MAX_COMPONENTS} parts"))
                    );
                }
                let mut found = Vec::new();
                for (name, _) in all.fields().iter().filter(|it| is_service(&file, &it.0, &it.1)) {
                    let service = self
                        .extended(all, name, home, variables, 0)
                        .map_err(|it| document.error(it))?;
                    found.push((name.to_string(), service));
                }
                let configs = file.get("configs").fields().iter().map(|(name, config)| {
                    let config = interpolated(config, variables);
                    let path = Some(plain(config.get("file").text())).filter(|it| !it.is_empty());
                    let path = path.map(|path| join(home, &path));
                    let place =
                        path.as_deref().map_or(config.get("content").place(), Place::top_of);
                    let text = path.and_then(|path| self.get(&path));
                    let text = plain(text.as_deref().unwrap_or(config.get("content").text()));
                    (name.to_string(), placed(text, place))
                });
                project.configs = merge(project.configs, map(configs));
                project.networks =
                    merge(project.networks, interpolated(file.get("networks"), variables));
                project.services = merge(project.services, map(found));
            }
        }
        if let Value::Map(services) = &mut project.services {
            for (_, service) in services {
                self.add_environment_files(service, &project.variables);
            }
        }
        self.spend(size(&project.services) + size(&project.configs))?;
        Ok(project)
    }

    /// The project that an entry of `include` names. It has its own folder and its own `.env`.
    fn include(
        &mut self,
        entry: &Owned,
        home: &str,
        variables: &Variables,
        above: &[&str],
    ) -> Result<Option<Project>, String> {
        let paths = |value| {
            listed(value).iter().map(|it| join(home, &plain(it.text()))).collect::<Vec<_>>()
        };
        let files = paths(if entry.fields().is_empty() { entry } else { entry.get("path") });
        let mut documents = Vec::new();
        for path in &files {
            if above.contains(&path.as_str()) {
                return Err(format!("{path} includes itself"));
            } else if above.len() > MAX_DEPTH {
                return Err(format!("{path} is included through more than {MAX_DEPTH} files"));
            }
            self.referenced.insert(path.clone());
            let text = self.need(path);
            documents.extend(text.map(|it| Document {
                file: path,
                text: it.to_string().into(),
                ..Document::default()
            }));
        }
        let Some(first) = documents.first() else { return Ok(None) };
        let home = paths(entry.get("project_directory"))
            .pop()
            .unwrap_or_else(|| folder(first.file).into());
        self.spend(1_024 + 64 * variables.0.len())?;
        let mut variables = variables.clone();
        match &paths(entry.get("env_file"))[..] {
            [] => variables.add(&self.get(&join(&home, ".env")).unwrap_or_default()),
            paths => {
                paths.iter().rev().for_each(|it| variables.add(&self.need(it).unwrap_or_default()))
            }
        }
        self.merged(&documents.iter().collect::<Vec<_>>(), &home, variables, above).map(Some)
    }

    /// A service merged into those that it extends.
    fn extended(
        &mut self,
        all: &Value,
        name: &str,
        home: &str,
        variables: &Variables,
        depth: usize,
    ) -> Result<Owned, String> {
        let service = normal(all.get(name), variables, home);
        self.spend(size(&service))?;
        let extends = service.get("extends");
        let (base, file) = (short_or(extends, "service"), plain(extends.get("file").text()));
        if base.is_empty() {
            return Ok(service);
        } else if depth >= MAX_DEPTH {
            return Err(format!(
                "The service {name} extends itself, or more than {MAX_DEPTH} others in a row"
            ));
        }
        let inherit = |files: &mut Self, all: &Value, home: &str| {
            if all.fields().iter().all(|(own, _)| *own != base) {
                return Err(format!("The service {name} extends {base}, which is not defined"));
            }
            files.extended(all, &base, home, variables, depth + 1)
        };
        let inherited = if file.is_empty() {
            inherit(self, all, home)?
        } else {
            let path = join(home, &file);
            self.referenced.insert(path.clone());
            match self.need(&path) {
                Some(text) => {
                    let text = yaml::indent_continuations(&text);
                    let other =
                        yaml::documents(&path, &text).map_err(|it| format!("{path}: {it}"))?;
                    inherit(self, services(other.first().unwrap_or(&Value::NULL)), folder(&path))?
                }
                // The name of the missing service is the best hint at its image.
                None => map([("image".into(), scalar(base.clone()))]),
            }
        };
        Ok(merge(merge(Value::NULL, inherited), service))
    }

    /// Moves the settings of a service's `env_file` into its environment, which takes precedence.
    fn add_environment_files(&mut self, service: &mut Owned, variables: &Variables) {
        let mut settings = Vec::new();
        for (path, required) in service.get("env_file").fields() {
            let text = if required.text() == "false" { self.get(path) } else { self.need(path) };
            let sample = self
                .samples
                .iter()
                .find(|sample| sample.rsplit_once('.').is_some_and(|(own, _)| path == own));
            let top =
                Place::top_of(sample.map_or(&**path, String::as_str)).guessed_if(sample.is_some());
            for (key, value, line) in variables.parse(&text.unwrap_or_default()) {
                let mut place = top.below(line);
                place.is_verbatim = false;
                settings.push((key, placed(value, place)));
            }
        }
        if let (Value::Map(fields), false) = (&mut *service, settings.is_empty()) {
            fields.retain(|it| it.0 != "env_file");
            let base = map([("environment".into(), map(settings))]);
            *service = merge(base, std::mem::replace(service, Value::NULL));
            // A service is cited by its first field, which has to be one of its own file.
            if let Value::Map(fields) = service {
                fields.rotate_left(1);
            }
        }
    }
}

/// The services of a file. Version 1 has them at the top.
fn services<'a, 'b>(file: &'b Value<'a>) -> &'b Value<'a> {
    if file.fields().iter().any(|it| it.0 == "services") { file.get("services") } else { file }
}

fn is_service(file: &Value, name: &str, service: &Value) -> bool {
    let is_defined = ["image", "build", "extends", "links", "ports"]
        .iter()
        .any(|it| *service.get(it) != Value::NULL);
    !std::ptr::eq(services(file), file) || is_defined && !name.starts_with("x-")
}

/// Roughly how many bytes a value takes.
fn size(value: &Value) -> usize {
    let fields = value.fields().iter().map(|(key, value)| key.len() + size(value));
    32 + value.text().len() + value.items().iter().map(size).chain(fields).sum::<usize>()
}
