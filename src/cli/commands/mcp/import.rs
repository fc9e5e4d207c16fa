//! The tool `import`: a design from the contents of files.

use serde_json::Value;

use super::answer::{Answer, Attachment};
use super::call::Call;
use crate::commands::import::{arrow, kind, some, variable};
use crate::context::{Context, Failure};
use import::{File, Options, import_files};
use run::syntax::shown;

pub fn import(call: Call, _: &mut Context) -> Result<Answer, Failure> {
    let arguments = call.arguments;
    let field = |file: &Value, key: &str| file[key].as_str().unwrap_or_default().to_string();
    let file = |it: &Value| File::new(field(it, "name").replace('\\', "/"), field(it, "text"));
    let files: Vec<File> = arguments.list("files").iter().map(file).collect();
    let texts = |name| arguments.list(name).iter().filter_map(Value::as_str);
    let mut options = Options::default();
    options.kinds =
        texts("kinds").map(kind).collect::<Result<_, _>>().map_err(|it| format!("kinds: {it}"))?;
    options.arrows = texts("arrows")
        .map(arrow)
        .collect::<Result<_, _>>()
        .map_err(|error| format!("arrows: {error}"))?;
    options.variables =
        texts("env").map(variable).collect::<Result<_, _>>().map_err(|it| format!("env: {it}"))?;
    options.profiles = texts("profiles").map(String::from).collect();
    options.diagram = arguments.number("diagram").map(|it| it as usize - 1);
    // A file that another one refers to is among the given ones, or it is missing.
    let report = import_files(&files, &options, &|_| None)?;
    if options.diagram > Some(0) && report.diagrams.is_empty() {
        return Err("diagram: there is no document with several diagrams".into());
    }
    let parts = report.parts.iter().map(|it| format!("{} ({})", it.name, it.kind.word()));
    let mut lines = vec![format!("Imported {}.", some(parts.collect()))];
    lines.extend(report.remarks);
    if report.diagrams.len() > 1 && options.diagram.is_none() {
        lines.push(format!("The argument diagram chooses one of {}.", report.diagrams.len()));
    }
    if !report.profiles.is_empty() && options.profiles.is_empty() {
        lines.push(format!("The argument profiles can activate: {}.", some(report.profiles)));
    }
    let lines: Vec<String> = lines.iter().map(|it| shown(it)).collect();
    let advice = "review, with the design below as the scenario. First correct its guesses, rates, timeouts \
        and promises where you know better, and tell the user which ones remain guesses.";
    Ok(Answer::new(lines.join("\n")).next(advice).attach(Attachment::Text(report.scenario)))
}
