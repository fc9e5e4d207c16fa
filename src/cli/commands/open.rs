//! The command `open`: shows a scenario on the page. The crate `open` serves it.

use std::hash::{Hash, Hasher};
use std::io;
use std::path::Path;

use super::link::{like_given, own_link};
use crate::context::{Context, Exit, Failure};
use crate::overrides::Overrides;
use crate::{flags, source};
use catalogue::Catalogue;
use open::{Content, Options};
use operations::contents;
use operations::problems::Problems;
use scenario::salvage::salvage;

/// Opens the page in the browser, with a scenario if you name one
#[derive(clap::Args)]
#[command(long_about = DESCRIPTION)]
pub struct Args {
    /// A scenario to show
    #[arg(value_name = "FILE|LINK|-")]
    scenario: Option<String>,
    #[command(flatten)]
    set: Overrides,
    /// The port, or 0 for any free one; default: 8357, or the next one that is free
    #[arg(long, value_name = "N", value_parser = flags::number_in(0..=u16::MAX.into()))]
    port: Option<u32>,
    /// Only prints the address
    #[arg(long)]
    no_browser: bool,
}

const DESCRIPTION: &str = "
Serves the page to this machine only, prints its address, and runs until Ctrl+C. With a FILE,
the page reloads the scenario whenever the file changes; an error in it is printed and shown on
the page, which keeps the last valid scenario. The page never writes the file.
If a file faultline.toml names your team's page, the links that you share lead there.

A program that was built without the page builds it at first use, which takes minutes and needs
Cargo. The variable FAULTLINE_PAGE names the directory of a built page to serve instead.";

pub fn open(args: &Args, cx: &mut Context) -> Result<Exit, Failure> {
    let port = args.port.and_then(|port| u16::try_from(port).ok());
    let hosted = flags::page(None, args.scenario.as_deref().unwrap_or("."))?;
    let options = Options { port, browser: !args.no_browser, hosted };
    let catalogue = cx.catalogue;
    let serve = |content: Content, cx: &mut Context| {
        let Err(error) = open::serve(content, &options, cx.out, cx.err);
        Err(error.to_string().into())
    };
    match args.scenario.as_deref() {
        None if !args.set.is_empty() => Err("--set needs a scenario".into()),
        None => serve(Content::Start, cx),
        Some(argument) if !args.set.is_empty() && !is_watched(argument)? => {
            serve(Content::Link(&changed_link(argument, &args.set, cx)?), cx)
        }
        Some("-") => serve(Content::Link(&link_of("-", &args.set, cx.input, catalogue)?), cx),
        Some(argument) if let Some(link) = source::link_in(argument)? => {
            source::open(&link, cx)?;
            serve(Content::Link(&salvage(&link).fragment), cx)
        }
        Some(argument) if let Some(story) = source::story_in(argument, cx)? => {
            source::open(&story, cx)?;
            serve(Content::Link(&salvage(&story).fragment), cx)
        }
        Some(file) => {
            let id = file_id(file);
            let link = &mut || match link_of(file, &args.set, &mut io::empty(), catalogue) {
                Ok(fragment) => Ok(format!("{fragment}&file={id:016x}")),
                Err(problems) => Err(problems.to_string()),
            };
            serve(Content::File { path: Path::new(contents::split(file).0), link }, cx)
        }
    }
}

/// Whether the argument is a file with text, which the page follows as it changes.
fn is_watched(argument: &str) -> Result<bool, String> {
    Ok(Path::new(contents::split(argument).0).is_file() && source::link_in(argument)?.is_none())
}

/// The fragment of the link to a changed scenario. The second scenario of a comparison stays as it is.
fn changed_link(argument: &str, set: &Overrides, cx: &mut Context) -> Result<String, Failure> {
    let own = own_link(&set.read(argument, cx)?, None, None, cx)?;
    let given = source::link_in(argument)?.unwrap_or_default();
    // The comparison's digest has just been verified, and may be from another engine than the new link's.
    let keeps_digest = false;
    Ok(like_given(&own, &given, keeps_digest).map_err(|error| error.to_string())?)
}

/// The fragment of the link to the scenario in a file, or in `input` if the name is `-`.
fn link_of(
    name: &str,
    set: &Overrides,
    input: &mut dyn io::Read,
    catalogue: &Catalogue,
) -> Result<String, Problems> {
    let scenario = set.on(source::read_file(name, input, catalogue)?)?.scenario;
    operations::link::to(&scenario, "", None).map_err(|error| format!("{name}: {error}").into())
}

/// What all versions of a watched `FILE#NAME` have in common, so that the page keeps a draft from one to the next. It
/// is a hash, because users copy the address.
#[allow(clippy::disallowed_types, reason = "after another hash, the page still lists the draft")]
fn file_id(argument: &str) -> u64 {
    let (file, block) = contents::split(argument);
    let mut hasher = std::hash::DefaultHasher::new();
    (Path::new(file).canonicalize().ok(), block).hash(&mut hasher);
    hasher.finish()
}
