//! The commands `link` and `unlink`: convert scenarios to links and back.

use crate::context::{Context, Exit, Failure};
use crate::flags::{self, PageUrl};
use crate::overrides::Overrides;
use crate::source;
use operations::source::Source;

use kernel::REVISION;
use kernel::time::Time;
use scenario::link::{
    ComparedScenario, Link, LinkError, LinkTarget, Stamp, View, fragment, in_view, is_presented,
    presented,
};
use scenario::salvage::salvage;
use scenario::{BranchId, Scenario};

/// Makes a link that opens the scenario on the page
#[derive(clap::Args)]
#[command(long_about = LINK_DESCRIPTION)]
pub struct LinkArgs {
    /// A scenario
    #[arg(value_name = "FILE|LINK|-")]
    scenario: String,
    #[command(flatten)]
    set: Overrides,
    /// Opens this branch, at its start if there is no --at
    #[arg(long, value_name = "NAME")]
    branch: Option<String>,
    /// Opens the run at this time, and adds the digest of the run up to there
    #[arg(long, value_name = "TIME", value_parser = flags::time)]
    at: Option<Time>,
    /// Also opens another scenario for comparison, at the same time; from a LINK, it opens the
    /// link's branch
    #[arg(long, value_name = "FILE|LINK")]
    with: Option<String>,
    #[command(flatten)]
    page: PageUrl,
}

const LINK_DESCRIPTION: &str = "
The link contains the whole scenario; nothing is stored on a server. It records the engine, and
digests of the run as this version computes it; if they differ from those in a given LINK, a
warning says so.";

/// Prints the scenario in a link
#[derive(clap::Args)]
#[command(long_about = UNLINK_DESCRIPTION)]
pub struct UnlinkArgs {
    /// A link, or an HTML, SVG or JSON Lines file that Faultline has saved
    link: String,
    /// Prints the second scenario instead
    #[arg(long)]
    with: bool,
}

const UNLINK_DESCRIPTION: &str = "
LINK is the whole address or its fragment from # on, in quotation marks. If the link opens the
run at a certain time, or has a second scenario for comparison, a comment says so.";

/// Some tools cut longer addresses when they are pasted.
const SAFE_LENGTH: usize = 2_000;

/// The warning for a link that is made from one whose run now differs.
const RESTAMPED: &str =
    "link: warning: the new link does not keep the old digest, so it opens without that warning";

pub fn link(args: &LinkArgs, cx: &mut Context) -> Result<Exit, Failure> {
    let source = args.set.read(&args.scenario, cx)?;
    let link = own_link(&source, args.branch.as_deref(), args.at, cx)?;
    let at = args.at.or(source.moment.as_ref().map(|moment| moment.at));
    let fragment = link.encode();
    let fragment = match &args.with {
        None => fragment,
        Some(other) => {
            let with = compared_scenario(source::read(other, cx)?, at, cx)?;
            fragment.and_then(|fragment| with.add_to(&fragment))
        }
    };
    let fragment = fragment.map_err(|error| error.to_string())?;
    let fragment = operations::stamp::with_checkpoints(fragment, cx.catalogue.entries());
    let base = flags::page(args.page.url.as_deref(), &args.scenario)?.unwrap_or_default();
    if base.contains('#') {
        return Err(format!("The address {base} already has a fragment").into());
    }
    let length = base.len() + fragment.len();
    if length > SAFE_LENGTH {
        writeln!(
            cx.err,
            "This link has {length} characters; some tools truncate links longer than {SAFE_LENGTH}"
        )?;
    }
    writeln!(cx.out, "{base}{fragment}")?;
    Ok(Exit::Passed)
}

/// The link to a scenario, in the branch and at the time that flags give, or else its source.
pub(super) fn own_link(
    source: &Source,
    branch: Option<&str>,
    at: Option<Time>,
    cx: &mut Context,
) -> Result<Link, Failure> {
    let branch = source::branch(source, branch, cx)?;
    let at = at.or(source.moment.as_ref().map(|moment| moment.at));
    let moment = match (at, branch) {
        (None, BranchId::Trunk) => None,
        (at, branch) => Some(link_target(source, branch, at.unwrap_or_default(), cx)?),
    };
    if source.differs {
        writeln!(cx.err, "{RESTAMPED}")?;
    }
    Ok(Link { text: source.scenario.to_text(), moment })
}

/// The fragment of a link, with the comparison and the presentation of a given one. `keeps_digest` says
/// whether the comparison keeps its digest.
pub(super) fn like_given(own: &Link, given: &str, keeps_digest: bool) -> Result<String, LinkError> {
    let given = salvage(given).fragment;
    let mut fragment = own.encode()?;
    if let Some(compared) = ComparedScenario::read(&given)? {
        let digest = compared.digest.filter(|_| keeps_digest);
        fragment = ComparedScenario { digest, ..compared }.add_to(&fragment)?;
    }
    if let Some(view) = View::of_link(&given) {
        fragment = in_view(&fragment, view);
    }
    Ok(if is_presented(&given) { presented(&fragment) } else { fragment })
}

/// A time in a branch, with the digest of the run at that time.
fn link_target(
    source: &Source,
    branch: BranchId,
    at: Time,
    cx: &Context,
) -> Result<LinkTarget, Failure> {
    let (name, scenario) = source.scenario(branch);
    let mut sim = scenario.start().map_err(|reason| format!("{name}: {reason}"))?;
    let _task = cx.progress.spinner("running");
    sim.seek(at).map_err(|reason| format!("{name}: {reason}"))?;
    let branch = source.scenario.link_parameter(branch);
    let selected = source.moment.as_ref().and_then(|moment| moment.selected.clone());
    let stamp = Some(Stamp { engine: REVISION, digest: sim.digest() });
    Ok(LinkTarget { at, branch, selected, stamp })
}

/// The other scenario in a link, with the digest of its run at the link's time.
fn compared_scenario(
    source: Source,
    at: Option<Time>,
    cx: &mut Context,
) -> Result<ComparedScenario, Failure> {
    let branch = source::branch(&source, None, cx)?;
    let target = link_target(&source, branch, at.unwrap_or_default(), cx)?;
    if source.differs {
        writeln!(cx.err, "{RESTAMPED}")?;
    }
    let digest = at.and(target.stamp).map(|stamp| stamp.digest);
    Ok(ComparedScenario { text: source.scenario.to_text(), branch: target.branch, digest })
}

/// The second scenario of a received link, if it has one.
fn compared_in(address: &str) -> Result<Option<ComparedScenario>, String> {
    ComparedScenario::read(&salvage(fragment(address).unwrap_or(address)).fragment)
        .map_err(|error| format!("The scenario for comparison: {error}"))
}

pub fn unlink(args: &UnlinkArgs, cx: &mut Context) -> Result<Exit, Failure> {
    let address = &source::link_in(&args.link)?.unwrap_or_else(|| args.link.clone());
    let Source { scenario, moment, .. } = source::open(address, cx)?;
    let with = compared_in(address)?;
    if args.with {
        let none = || "This link has no scenario for comparison".to_string();
        let with = with.ok_or_else(none)?;
        let scenario =
            Scenario::parse(&with.text, cx.catalogue.entries()).map_err(|it| it.to_string())?;
        write!(cx.out, "{scenario}")?;
        return Ok(Exit::Passed);
    }
    if let Some(LinkTarget { at, branch, selected, stamp }) = moment {
        write!(cx.out, "# Opens at {at}")?;
        if let Some(branch) = branch {
            write!(cx.out, " of branch {}", branch.escape_debug())?;
        }
        if let Some(selected) = selected {
            write!(cx.out, " with {} selected", selected.escape_debug())?;
        }
        if let Some(Stamp { engine, digest }) = stamp {
            write!(cx.out, "; the digest of engine {engine} there is {digest:016x}")?;
        }
        writeln!(cx.out)?;
    }
    if let Some(ComparedScenario { branch, digest, .. }) = with {
        write!(cx.out, "# With a scenario for comparison, which --with prints")?;
        if let Some(branch) = branch {
            write!(cx.out, "; of branch {}", branch.escape_debug())?;
        }
        if let Some(digest) = digest {
            write!(cx.out, "; its digest is {digest:016x}")?;
        }
        writeln!(cx.out)?;
    }
    write!(cx.out, "{scenario}")?;
    Ok(Exit::Passed)
}
