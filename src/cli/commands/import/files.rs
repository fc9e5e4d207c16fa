//! Reads the files of an import: those that are named, those of a folder, and those that they refer to.

use std::fs;
use std::io;
use std::path::{MAIN_SEPARATOR, Path, PathBuf};

use super::list::some;
use crate::context::{Context, Failure};
use ::import::{File, is_manifest, limits};
use ::run::syntax::shown;
use operations::files::read_text;

/// The names of Compose files, in the order in which Docker Compose prefers them.
const COMPOSE: [&str; 4] =
    ["compose.yaml", "compose.yml", "docker-compose.yml", "docker-compose.yaml"];
/// Folders with other people's manifests.
const SKIPPED: [&str; 3] = ["node_modules", "vendor", "target"];
/// How many levels of subfolders are searched for manifests.
const DEPTH: usize = 4;

/// The files that the arguments stand for. It prints which files of a folder these are.
pub fn read(arguments: &[String], cx: &mut Context) -> Result<Vec<File>, Failure> {
    let mut files: Vec<File> = Vec::new();
    for argument in arguments {
        let is_folder = argument != "-" && Path::new(argument).is_dir();
        let names = if is_folder { of_folder(argument, cx)? } else { vec![argument.clone()] };
        for name in names {
            let path = name.replace(MAIN_SEPARATOR, "/");
            // Beyond the limits, the import refuses what has been read.
            let bytes: usize = files.iter().map(|it| it.text.len()).sum();
            let fits = files.len() <= limits::FILES && bytes <= limits::TRACE_BYTES;
            if fits && files.iter().all(|it| it.name != path) {
                let limit = format!("{} MiB, the limit for imports", limits::TRACE_BYTES >> 20);
                let text = read_text(&name, cx.input, limits::TRACE_BYTES as u64, &limit)?;
                files.push(File::new(path, text));
            }
        }
    }
    Ok(files)
}

/// The text of a file that the user has not named. Reading a device or a pipe could take forever.
pub fn referenced(path: &str) -> Option<String> {
    let is_regular = path != "-" && fs::metadata(path).is_ok_and(|it| it.is_file());
    is_regular.then(|| read_text(path, &mut io::empty(), limits::TEXT_BYTES as u64, "").ok())?
}

/// The Compose file of a folder with its override, or else its manifests.
fn of_folder(name: &str, cx: &mut Context) -> Result<Vec<String>, Failure> {
    let folder = Path::new(name);
    let existing = |name: &str| Some(folder.join(name)).filter(|it| it.is_file());
    let mut omitted = Vec::new();
    let paths = match COMPOSE.into_iter().find_map(existing) {
        Some(main) => {
            let overriding =
                COMPOSE.iter().find_map(|it| existing(&it.replace(".y", ".override.y")));
            [main].into_iter().chain(overriding).collect()
        }
        None => manifests(folder, DEPTH, &mut omitted),
    };
    let list = |paths: &[PathBuf]| {
        let relative = |it: &PathBuf| it.strip_prefix(folder).unwrap_or(it).display().to_string();
        some(paths.iter().map(relative).collect())
    };
    let render = "import the output of `helm template` or `kubectl kustomize`";
    if paths.is_empty() && omitted.is_empty() {
        return Err(format!(
            "{name} has no Compose file and no Kubernetes manifests: name the files to import"
        )
        .into());
    } else if paths.is_empty() {
        return Err(format!(
            "{name} has to be rendered first, because of {}: {render}",
            list(&omitted)
        )
        .into());
    }
    writeln!(cx.err, "{}", shown(&format!("Read from {name}: {}", list(&paths))))?;
    if !omitted.is_empty() {
        writeln!(
            cx.err,
            "{}",
            shown(&format!("Not applied: {}; for that, {render}", list(&omitted)))
        )?;
    }
    Ok(paths.iter().map(|it| it.display().to_string()).collect())
}

/// The manifests of a folder, and of its subfolders if it has no workload itself. Charts, kustomizations and
/// overlays are added to `omitted`.
fn manifests(folder: &Path, depth: usize, omitted: &mut Vec<PathBuf>) -> Vec<PathBuf> {
    let chart = folder.join("Chart.yaml");
    if chart.is_file() {
        omitted.push(chart);
        return Vec::new();
    }
    let entries = fs::read_dir(folder).into_iter().flatten().flatten();
    let mut paths: Vec<PathBuf> = entries.map(|it| it.path()).collect();
    paths.sort();
    let (mut found, mut folders, mut has_workload) = (Vec::new(), Vec::new(), false);
    for path in paths {
        let name = path.file_name().unwrap_or_default().to_string_lossy();
        let is_data = [".yaml", ".yml", ".json"].iter().any(|it| name.ends_with(it));
        if name.starts_with("kustomization.") || name == "overlays" {
            omitted.push(path);
        } else if name.starts_with('.') || SKIPPED.contains(&&*name) {
            continue;
        } else if path.is_dir() && !path.is_symlink() {
            folders.push(path);
        } else if is_data
            && let Some(text) = path.to_str().and_then(referenced).filter(|it| is_manifest(it))
        {
            has_workload |= text.contains("containers");
            found.push(path);
        }
    }
    for folder in folders.iter().filter(|_| !has_workload && depth > 0) {
        found.append(&mut manifests(folder, depth - 1, omitted));
    }
    found
}
