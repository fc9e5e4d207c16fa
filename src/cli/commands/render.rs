//! The command `render`: writes a picture, the verdict and a link below each block of a Markdown document.

use crate::context::{Context, Exit, Failure};
use operations::parallel;
use operations::render::{self, Document, Request, Status, page};
use run::syntax::shown;

/// Writes a picture, the verdict and a link below each scenario in Markdown
#[derive(clap::Args)]
#[command(long_about = DESCRIPTION, after_help = NOTES)]
pub struct Args {
    /// One or more Markdown documents
    #[arg(value_name = "DOCUMENT", required = true)]
    documents: Vec<String>,
    /// Writes nothing, lists what is out of date, and fails if anything is
    #[arg(long)]
    check: bool,
    /// The address of the page, for the links; default: the one in faultline.toml, else in the
    /// document's earlier links, else that of `faultline open`
    #[arg(long, value_name = "URL", visible_alias = "base")]
    page: Option<String>,
}

const DESCRIPTION: &str = "
The output of each faultline fence stands between two comments, and no other byte of the
document changes. The pictures of review.md are SVG files in the folder review-pictures, in
light and in dark colours. Outputs and pictures of deleted fences are removed. If any fence has
an error, nothing is written. A remark between the comments is moved below them.";

const NOTES: &str = "
Words after the fence's language choose its picture:

    ```faultline id=retries at=3.5s
    ```faultline animated

A violation does not make this command fail: use `faultline check` for that. The exit status is
1 if --check finds something out of date, or no fence at all.";

pub fn render(args: &Args, cx: &mut Context) -> Result<Exit, Failure> {
    let page = args.page.as_deref().map(page::checked).transpose();
    let page = page.map_err(|sentence| format!("--page (or --base): {sentence}"))?;
    let request =
        Request { documents: &args.documents, page: page.as_deref(), dry_run: args.check };
    let report = render::run(&request, &cx.environment(parallel::cores()))?;

    for Document { path, status, notes } in &report.documents {
        notes.iter().try_for_each(|note| writeln!(cx.err, "{}", shown(note)))?;
        let status = match status {
            Status::NoBlocks => "no faultline fence to render",
            Status::UpToDate => "up to date",
            Status::Updated => "updated",
            Status::Outdated(places) => {
                places.iter().try_for_each(|place| writeln!(cx.out, "{}", shown(place)))?;
                "run `faultline render` to update it"
            }
        };
        writeln!(cx.out, "{}: {status}", shown(path))?;
    }

    let has_fence =
        report.documents.iter().any(|document| !matches!(document.status, Status::NoBlocks));
    match report.write_error {
        Some(reason) => Err(reason.into()),
        None if args.check && !has_fence => Ok(Exit::Inconclusive),
        None => Ok(Exit::failed_if(report.is_outdated())),
    }
}
