//! `review --base REV`: prints the review of a change as a `comment` or as JSON, and as `annotations`.

mod annotations;
mod comment;

use super::args::Args;
use super::forecast;
use crate::context::{Context, Exit, Failure};
use crate::{json, source};
use operations::address::page_address;
use operations::change::git::{Error, Repository};
use operations::change::{self, Request, base_page};
use operations::problems::Problems;
use run::syntax::quoted;

/// What to do about a shallow clone, which by default also fetches only one branch.
const DEEPEN: &str = "run `git remote set-branches origin \"*\"` and `git fetch --unshallow`, \
                      or give actions/checkout `fetch-depth: 0`";

pub fn review(revision: &str, args: &Args, cx: &mut Context) -> Result<Exit, Failure> {
    let repository = &Repository::open(revision).map_err(|error| sentence(error, revision))?;
    if args.paths.iter().any(|path| path == "-" || source::is_link(path)) {
        let sentence = "--base compares files with a revision, so it takes no link and no -; \
                        the address of the page goes after --page";
        return Err(sentence.into());
    }

    let environment = cx.environment(args.threads.count());
    let mut announce = |text: String| {
        let line = if args.annotations { annotations::notice(&text) } else { text };
        writeln!(cx.err, "{line}").ok();
    };
    let near = args.paths.first().map_or(".", String::as_str);
    let hosted = args.page.clone().or_else(|| {
        // An error here would also fail the change that mends the file.
        base_page(repository, near).unwrap_or_else(|reason| {
            announce(format!(
                "The links are local, since the base has no usable address: {reason}"
            ));
            None
        })
    });
    let page = &page_address(hosted.as_deref())?;

    let request = Request { repository, paths: &args.paths, options: args.options(), page };
    let report = change::run(&request, &environment, &mut |name, work| {
        announce(forecast::notice(name, work, args));
    })?;
    let errors = report.errors();

    if args.json {
        report.designs.iter().try_for_each(|design| json::line(cx.out, design))?;
        let summary = serde_json::json!({
            "type": "summary", "base": report.base, "designs": report.designs.len(),
            "regressions": report.regressions(), "errors": errors.len(),
        });
        json::line(cx.out, &summary)?;
    } else {
        write!(cx.out, "{}", comment::of(&report.designs, &report.base, hosted.is_none()))?;
    }
    if args.annotations {
        report.designs.iter().try_for_each(|design| annotations::print(design, cx.err))?;
    }

    if errors.is_empty() {
        Ok(Exit::failed_if(report.regressions() > 0))
    } else if args.annotations {
        // Unescaped, an error could be taken for a workflow command.
        Err(Failure::Reported)
    } else {
        Err(Problems(errors).into())
    }
}

/// Why `--base` cannot be used with a revision.
fn sentence(error: Error, revision: &str) -> String {
    let name = quoted(revision);
    match error {
        Error::NotARevision => {
            format!("--base: {name} is not a revision; name a branch, tag or commit")
        }
        Error::NoGit(error) => {
            format!("--base needs the program git, which cannot be started: {error}")
        }
        Error::NoRepository => {
            "--base compares with a revision, but this folder is not in a git repository".into()
        }
        Error::UnknownRevision => format!("--base: git knows no branch, tag or commit {name}"),
        Error::Unrelated => format!("--base: {name} and HEAD have no commit in common"),
        Error::ShallowWithoutRevision => {
            format!("--base: this shallow clone lacks {name}; {DEEPEN}")
        }
        Error::ShallowWithoutMergeBase => {
            format!("--base: this shallow clone lacks the merge base of HEAD and {name}; {DEEPEN}")
        }
        Error::Failed(sentence) => sentence,
    }
}
