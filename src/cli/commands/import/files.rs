//! Reads the files of an import: those that are named, those of a folder, and those that they refer to.

use std::path::{MAIN_SEPARATOR, Path};

use super::disk::DEPTH;
use super::folder;
use super::render::Template;
use crate::context::{Context, Failure};
use ::import::{File, limits};
use ::run::syntax::shown;
use operations::files::read_text;

/// The files of an import.
pub struct Input {
    pub files: Vec<File>,
    /// Those of the other deployments in its folders.
    pub alternatives: Vec<File>,
}

/// The files that the arguments stand for. It prints which files of a folder these are. With `render`, a chart with its
/// `values`, or a kustomization, stands for its manifests.
pub fn read(
    arguments: &[String],
    render: bool,
    values: &[String],
    cx: &mut Context,
) -> Result<Input, Failure> {
    let mut templates = Vec::new();
    for argument in arguments {
        let may_render = render && argument != "-";
        templates.push(if may_render { Template::find(argument, DEPTH)? } else { None });
    }
    if render && templates.iter().all(Option::is_none) {
        return Err("--render needs a folder with a Chart.yaml or a kustomization.yaml".into());
    }
    let is_chart = |template: &Template| matches!(template, Template::Chart(_));
    if !values.is_empty() && !templates.iter().flatten().any(is_chart) {
        return Err("--values needs a Helm chart".into());
    }

    let mut files: Vec<File> = Vec::new();
    let mut alternatives = Vec::new();
    for (argument, template) in arguments.iter().zip(templates) {
        if let Some(template) = template {
            let (name, text) = (template.folder().display(), template.render(values)?);
            let command = template.command().join(" ");
            writeln!(cx.err, "{}", shown(&format!("Rendered {name} with `{command}`")))?;
            // The design cites this name, so it has no absolute path.
            let folder = template.folder();
            let cited = match folder.file_name() {
                Some(last) if folder.has_root() => Path::new(last).display(),
                _ => name,
            };
            files.push(File::new(format!("the output of `{command}` for {cited}"), text));
            if values.is_empty() {
                alternatives.append(&mut template.other_values());
            }
            continue;
        }

        let is_folder = argument != "-" && Path::new(argument).is_dir();
        let names = if is_folder {
            folder::paths(argument, &mut alternatives, cx)?
        } else {
            vec![argument.clone()]
        };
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
    Ok(Input { files, alternatives })
}
