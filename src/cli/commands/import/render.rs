//! Renders a Helm chart or a kustomization with the program that the user has installed, for `--render`.
//!
//! The program is started without a shell, and with no option that fetches anything or asks a cluster. Kustomize has no
//! option against fetching, so a kustomization with a remote reference is refused before it runs.

use std::collections::BTreeSet;
use std::io::ErrorKind;
use std::path::{self, Path, PathBuf};
use std::process::{Command, Stdio};

use super::disk::{entries, referenced, subfolders};
use super::list::some;
use ::import::repository::chart_name;
use ::import::{File, Reference, kustomize_references};

const CHART: &str = "Chart.yaml";
const KUSTOMIZATIONS: [&str; 3] = ["kustomization.yaml", "kustomization.yml", "Kustomization"];
/// The longest name of a release that Helm takes.
const MAX_RELEASE: usize = 53;
/// How many characters of a program's error are repeated.
const MAX_ERROR: usize = 400;

/// A folder that a program turns into manifests.
pub enum Template {
    Chart(PathBuf),
    Kustomization(PathBuf),
}

impl Template {
    /// The template that an argument stands for: its folder, its main file, or a folder with only one below it.
    pub fn find(argument: &str, depth: usize) -> Result<Option<Template>, String> {
        let path = Path::new(argument);
        if path.is_file() {
            let is_main = KUSTOMIZATIONS.iter().chain([&CHART]).any(|name| path.ends_with(name));
            let folder =
                path.parent().filter(|folder| *folder != Path::new("")).unwrap_or(Path::new("."));
            return Ok(Template::of(folder).filter(|_| is_main));
        }

        let mut found = Template::below(path, depth);
        if found.len() > 1 {
            let folders = some(
                found.iter().map(|template| template.folder().display().to_string()).collect(),
            );
            return Err(format!(
                "{argument} has several charts or kustomizations, so name one: {folders}"
            ));
        }
        Ok(found.pop())
    }

    fn of(folder: &Path) -> Option<Template> {
        match folder.join(CHART).is_file() {
            true => Some(Template::Chart(folder.into())),
            false => kustomization(folder).map(|_| Template::Kustomization(folder.into())),
        }
    }

    fn below(folder: &Path, depth: usize) -> Vec<Template> {
        match Template::of(folder) {
            Some(template) => vec![template],
            None if depth == 0 => Vec::new(),
            None => subfolders(folder)
                .iter()
                .flat_map(|inner| Template::below(inner, depth - 1))
                .collect(),
        }
    }

    pub fn folder(&self) -> &Path {
        let (Template::Chart(folder) | Template::Kustomization(folder)) = self;
        folder
    }

    /// The files beside a chart with values for other environments.
    pub fn other_values(&self) -> Vec<File> {
        let read = |path: &PathBuf| {
            let name = path
                .file_name()?
                .to_str()
                .filter(|name| name.contains("values") && *name != "values.yaml")?;
            Some(File::new(name, referenced(path.to_str()?)?))
        };
        entries(self.folder()).iter().filter_map(read).collect()
    }

    /// The program and its command.
    pub fn command(&self) -> [&'static str; 2] {
        match self {
            Template::Chart(_) => ["helm", "template"],
            Template::Kustomization(_) => ["kubectl", "kustomize"],
        }
    }

    /// The manifests. `values` are files for a chart.
    pub fn render(&self, values: &[String]) -> Result<String, String> {
        let [program, verb] = self.command();
        let name = self.folder().display();
        // Neither program can take an absolute path for an option, a repository or a URL.
        let absolute = |path: &Path| {
            path::absolute(path).map_err(|error| format!("{}: {error}", path.display()))
        };
        let folder = absolute(self.folder())?;

        let mut command = Command::new(program);
        command.arg(verb).stdin(Stdio::null());
        if let Template::Chart(_) = self {
            command.arg(release(&folder)).arg(&folder).arg("--skip-tests");
            for file in values {
                if !Path::new(file).is_file() {
                    return Err(format!("--values needs a local file, and {file} is none"));
                }
                // Helm reads the value as a line of CSV.
                let path = absolute(Path::new(file))?.display().to_string();
                command.arg("--values").arg(format!("\"{}\"", path.replace('"', "\"\"")));
            }
        } else {
            check_local(self.folder(), false, &mut BTreeSet::new())?;
            command.arg(&folder);
        }

        let output = command.output().map_err(|error| match error.kind() {
            ErrorKind::NotFound => format!(
                "{name} needs `{program} {verb}`, but {program} is not installed or not on the PATH"
            ),
            _ => {
                format!("{name} needs `{program} {verb}`, but {program} cannot be started: {error}")
            }
        })?;
        if !output.status.success() {
            let error = String::from_utf8_lossy(&output.stderr);
            let error: String = error
                .lines()
                .filter(|line| !line.trim_start_matches("# ").to_lowercase().starts_with("warning"))
                .flat_map(str::split_whitespace)
                .collect::<Vec<_>>()
                .join(" ")
                .chars()
                .take(MAX_ERROR)
                .collect();
            let reason = if error.is_empty() { output.status.to_string() } else { error };
            return Err(format!("`{program} {verb}` failed for {name}: {reason}"));
        } else if output.stdout.trim_ascii().is_empty() {
            return Err(format!("`{program} {verb}` printed no manifests for {name}"));
        }
        Ok(String::from_utf8_lossy(&output.stdout).into_owned())
    }
}

/// The name of a release. Most charts put it before the names of their objects, unless it is their own name.
fn release(folder: &Path) -> String {
    let chart = referenced(&folder.join(CHART).to_string_lossy()).unwrap_or_default();
    let name = chart_name(&chart).to_lowercase();
    let is_valid = name.len() <= MAX_RELEASE
        && name
            .split('-')
            .all(|word| !word.is_empty() && word.bytes().all(|c| c.is_ascii_alphanumeric()));
    if is_valid { name } else { "release".into() }
}

fn kustomization(folder: &Path) -> Option<PathBuf> {
    KUSTOMIZATIONS.iter().map(|name| folder.join(name)).find(|file| file.is_file())
}

/// Checks that a kustomization, and all that it loads, refers only to what is on this machine. Below a plugin, the
/// resources are the configurations of plugins.
fn check_local(
    folder: &Path,
    is_plugin: bool,
    seen: &mut BTreeSet<(PathBuf, bool)>,
) -> Result<(), String> {
    let Some(file) = kustomization(folder) else { return Ok(()) };
    check_file(&file, folder, is_plugin, seen)
}

/// The same for one file, whose paths begin at `folder`.
fn check_file(
    file: &Path,
    folder: &Path,
    is_plugin: bool,
    seen: &mut BTreeSet<(PathBuf, bool)>,
) -> Result<(), String> {
    let name = file.display().to_string();
    if !seen.insert((file.canonicalize().map_err(|error| format!("{name}: {error}"))?, is_plugin)) {
        return Ok(());
    }
    let text = referenced(&name).ok_or_else(|| format!("{name} cannot be read"))?;

    for reference in kustomize_references(&text).map_err(|error| format!("{name}: {error}"))? {
        let (target, must_exist, is_plugin) = match &reference {
            Reference::Resource(target) => (target, true, is_plugin),
            Reference::Plugin(target) => (target, true, true),
            Reference::File(target) => (target, false, false),
        };
        let path = folder.join(target);
        if is_remote(target) || must_exist && (is_repository(target) || !path.exists()) {
            return Err(format!(
                "{name} refers to {}, which is no local path, and --render fetches nothing",
                ::import::cited_reference(target)
            ));
        } else if must_exist && path.is_dir() {
            check_local(&path, is_plugin, seen)?;
        } else if is_plugin {
            check_file(&path, folder, true, seen)?;
        }
    }
    Ok(())
}

fn is_remote(target: &str) -> bool {
    target.contains("://")
}

/// Whether Kustomize may take a path for a Git repository, even if a folder has that name.
fn is_repository(target: &str) -> bool {
    let first = target.split('/').next().unwrap_or_default().to_lowercase();
    first.contains(['@', ':']) || first == "github.com"
}
