//! A review as one document: Markdown, or an HTML file.

use export::report::comment;
use open::Page;
use operations::capacity;
use operations::review::Report;
use operations::review_document;
use review::report::ReportEntry;
use scenario::Scenario;

use super::args::Args;
use super::findings::fix_command;
use crate::commands::standalone;
use crate::context::{Context, Failure};

const NO_ENGINE: &str = "This program was compiled without the page, so the document cannot play its runs. \
    To include the engine, set FAULTLINE_PAGE to a built page.";

/// The page that goes into the HTML file, if any. It is never built for this, which would take minutes.
pub fn engine(args: &Args, cx: &mut Context) -> Result<Option<Page>, Failure> {
    if !args.html || args.no_engine {
        return Ok(None);
    }
    let page = Page::built().map_err(|error| error.to_string())?;
    if page.is_none() {
        writeln!(cx.err, "{NO_ENGINE}").ok();
    }
    Ok(page)
}

pub fn print(
    design: &Scenario,
    reviewed: &Report,
    measured: Option<&Result<capacity::Report, String>>,
    engine: Option<&Page>,
    args: &Args,
    cx: &mut Context,
) -> Result<(), Failure> {
    let capacity = match measured {
        Some(Ok(measured)) => Ok(measured),
        Some(Err(reason)) => Err(reason.as_str()),
        None => Err("This review skipped it"),
    };
    let environment = cx.environment(args.threads.count());
    let request = review_document::Request { design, capacity, repairs: args.repairs };
    let report = review_document::run(reviewed, &request, &environment);
    let site = args.address()?;

    let text = if args.html {
        let document = review_document::illustrate(&report, site.as_deref(), &environment);
        match engine {
            Some(page) => standalone::pack(page, |shell| document.with_engine(shell))?,
            None => document.without_engine()?,
        }
    } else {
        let entries = reviewed.findings.entries();
        let command = |wanted: &ReportEntry| {
            let finding = entries.iter().find(|entry| entry.number == wanted.number)?.finding?;
            Some(fix_command(reviewed, finding, args))
        };
        comment(&report, site.as_deref(), &command)
    };
    Ok(cx.out.write_all(text.as_bytes())?)
}
