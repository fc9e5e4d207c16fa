//! The commands `link` and `unlink`: convert scenarios to links and back.

use super::run;
use crate::args::Args;
use crate::source::{self, Source};
use crate::{Command, Failure, Io, Outcome};

use kernel::REVISION;
use kernel::time::Time;
use scenario::link::{ComparedScenario, Link, LinkTarget, Stamp, fragment};
use scenario::{BranchId, Scenario};

pub const LINK: Command = Command {
    name: "link",
    usage: "link FILE|LINK|- [--branch NAME] [--at TIME] [--with FILE|LINK] [--base URL]",
    summary: "Makes a link that opens the scenario on the page.",
    help: "\
The link contains the whole scenario; nothing is stored on a server. A link with a time records the
digest of the run as this version computes it; if that differs from the digest in a given LINK, a
warning says so.

  --branch NAME  opens this branch, at its start if there is no --at
  --at TIME      opens the run at this time, and adds the digest of the run up to there
  --with FILE    also opens another scenario for comparison, at the same time; from a LINK, it opens
                 the link's branch
  --base URL     the address of the page; without it, this only prints the fragment from # on
",
    flags: &[source::BRANCH, ("--at", true), ("--with", true), ("--base", true)],
    run: link,
};

pub const UNLINK: Command = Command {
    name: "unlink",
    usage: "unlink LINK [--with]",
    summary: "Prints the scenario in a link.",
    help: "\
LINK is the whole address or its fragment from # on, in quotation marks. If the link opens the run
at a certain time, or has a second scenario for comparison, a comment says so.

  --with  prints the second scenario instead
",
    flags: &[("--with", false)],
    run: unlink,
};

/// Some tools cut longer addresses when they are pasted.
const SAFE_CHARS: usize = 2_000;

/// The warning for a link that is made of one whose run differs.
const RESTAMPED: &str =
    "link: warning: the new link does not keep the old digest, so it opens without that warning";

fn link(args: &Args, io: &mut Io) -> Result<Outcome, Failure> {
    let source = source::read(args.one("a scenario")?, io)?;
    let branch = source.branch(args, io)?;
    let at = run::time(args, "--at")?.or(source.moment.as_ref().map(|moment| moment.at));
    let moment = match (at, branch) {
        (None, BranchId::Trunk) => None,
        (at, branch) => Some(moment(&source, branch, at.unwrap_or_default())?),
    };
    if source.differs {
        writeln!(io.err, "{RESTAMPED}")?;
    }
    let fragment = Link { text: source.scenario.to_text(), moment }.encode();
    let fragment = match args.value("--with") {
        None => fragment,
        Some(other) => {
            let with = beside(source::read(other, io)?, at, io)?;
            fragment.and_then(|fragment| with.add_to(&fragment))
        }
    };
    let fragment = crate::stamp::with_checkpoints(fragment.map_err(|error| error.to_string())?);
    let base = args.value("--base").unwrap_or_default();
    if base.contains('#') {
        return Err(format!("The address {base} has a fragment already").into());
    }
    let length = base.len() + fragment.len();
    if length > SAFE_CHARS {
        writeln!(
            io.err,
            "This link has {length} characters; some tools cut what is longer than {SAFE_CHARS}"
        )?;
    }
    writeln!(io.out, "{base}{fragment}")?;
    Ok(Outcome::Passed)
}

/// A time in a branch, with the digest of the run at that time.
fn moment(source: &Source, branch: BranchId, at: Time) -> Result<LinkTarget, Failure> {
    let (name, scenario) = source.scenario(branch);
    let mut sim = scenario.start().map_err(|reason| format!("{name}: {reason}"))?;
    sim.seek(at).map_err(|reason| format!("{name}: {reason}"))?;
    let branch = match branch {
        BranchId::Trunk => None,
        BranchId::Branch(number) => Some((number + 1).to_string()),
    };
    let selected = source.moment.as_ref().and_then(|moment| moment.selected.clone());
    let stamp = Some(Stamp { engine: REVISION, digest: sim.digest() });
    Ok(LinkTarget { at, branch, selected, stamp })
}

/// The other scenario in a link, with the digest of its run at the link's time.
fn beside(source: Source, at: Option<Time>, io: &mut Io) -> Result<ComparedScenario, Failure> {
    let linked = source.moment.as_ref().and_then(|moment| moment.branch.as_deref());
    let branch = match linked.map(|word| source.scenario.find(word)) {
        Some(Err(sentence)) => {
            writeln!(io.err, "{}: {sentence}", source.name)?;
            BranchId::Trunk
        }
        Some(Ok(branch)) => branch,
        None => BranchId::Trunk,
    };
    let own = moment(&source, branch, at.unwrap_or_default())?;
    if source.differs {
        writeln!(io.err, "{RESTAMPED}")?;
    }
    let digest = at.and(own.stamp).map(|stamp| stamp.digest);
    Ok(ComparedScenario { text: source.scenario.to_text(), branch: own.branch, digest })
}

fn unlink(args: &Args, io: &mut Io) -> Result<Outcome, Failure> {
    let address = args.one("a link")?;
    let Source { scenario, moment, .. } = source::open(address, io)?;
    let with = ComparedScenario::read(fragment(address).unwrap_or(address));
    let with = with.map_err(|error| format!("The scenario for comparison: {error}"))?;
    if args.has("--with") {
        let none = || "This link has no scenario for comparison".to_string();
        let with = with.ok_or_else(none)?;
        let scenario = Scenario::parse(&with.text, catalogue::ALL).map_err(|it| it.to_string())?;
        write!(io.out, "{scenario}")?;
        return Ok(Outcome::Passed);
    }
    if let Some(LinkTarget { at, branch, selected, stamp }) = moment {
        write!(io.out, "# Opens at {at}")?;
        if let Some(branch) = branch {
            write!(io.out, " of branch {}", branch.escape_debug())?;
        }
        if let Some(selected) = selected {
            write!(io.out, " with {} selected", selected.escape_debug())?;
        }
        if let Some(Stamp { engine, digest }) = stamp {
            write!(io.out, "; the digest of engine {engine} there is {digest:016x}")?;
        }
        writeln!(io.out)?;
    }
    if let Some(ComparedScenario { branch, digest, .. }) = with {
        write!(io.out, "# With a scenario for comparison, which --with prints")?;
        if let Some(branch) = branch {
            write!(io.out, "; of branch {}", branch.escape_debug())?;
        }
        if let Some(digest) = digest {
            write!(io.out, "; its digest is {digest:016x}")?;
        }
        writeln!(io.out)?;
    }
    write!(io.out, "{scenario}")?;
    Ok(Outcome::Passed)
}
