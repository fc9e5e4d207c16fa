//! The findings as workflow commands, which GitHub Actions shows beside the lines of a pull request.

use std::io::{self, Write};

use operations::change::findings::{Design, Level};
use run::syntax::shown;

/// Prints a command for each error and each finding of a design.
pub fn print(design: &Design, out: &mut dyn Write) -> io::Result<()> {
    let mut annotate = |level: Level, line: u32, title: &str, message: &str| {
        let level = ["error", "warning", "notice"][level as usize];
        let (file, title) = (property(&design.file), property(&format!("Faultline: {title}")));
        writeln!(out, "::{level} file={file},line={line},title={title}::{}", data(&shown(message)))
    };
    for error in &design.errors {
        let line = error.line().or(design.line).unwrap_or(1);
        annotate(Level::Error, line, "Not reviewed", &error.to_string())?;
    }
    if !design.objections.is_empty() {
        annotate(
            Level::Error,
            design.line.unwrap_or(1),
            "Unproven",
            &design.objections.join("; "),
        )?;
    }
    for finding in design.findings() {
        let mut message =
            design.branch.iter().map(|it| format!("Branch {it}: ")).collect::<String>();
        message += &finding.sentence;
        let chain = design.chains.first().filter(|it| it.property == finding.property);
        if let Some(chain) = chain.filter(|_| finding.level == Level::Error) {
            message += &format!(" Cause: {}.", chain.cause);
            message.extend(design.fix.iter().map(|fix| {
                format!(" Suggested fix: {} ({})", fix.headline, fix.changes.join("; "))
            }));
        }
        annotate(finding.level, finding.line, finding.label.word(), &message)?;
    }
    Ok(())
}

/// The command for a notice that belongs to no line.
pub fn notice(text: &str) -> String {
    format!("::notice title=Faultline::{}", data(text))
}

/// The message of a command, which a line break would end.
fn data(text: &str) -> String {
    text.replace('%', "%25").replace('\r', "%0D").replace('\n', "%0A")
}

/// The value of a command's property, which a comma or two colons would end as well.
fn property(text: &str) -> String {
    data(text).replace(':', "%3A").replace(',', "%2C")
}
