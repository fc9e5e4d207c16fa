//! Comparisons in links. The left scenario is the link's own; the right one is encoded like a link
//! inside it.

use crate::comparison::SecondPane;
use crate::session::Session;
use crate::share::stamp::{self, Expected};
use compare::Side;

use scenario::link::{ComparedScenario, Stamp};
use scenario::{BranchId, Scenario};

/// Opens the right scenario of a link at the time of the left one, if the link has one. Also
/// returns a warning if the run differs from the one that was shared. The error says why it cannot
/// be opened.
pub fn open(
    fragment: &str,
    stamp: Option<Stamp>,
    left: &Session,
) -> Result<Option<(SecondPane, Option<String>)>, String> {
    let Some(with) = ComparedScenario::read(fragment).map_err(|error| error.to_string())? else {
        return Ok(None);
    };
    let mut session = open_branch(&with.text, with.branch.as_deref(), left)?;
    let stamp = stamp.zip(with.digest).map(|(stamp, digest)| Stamp { digest, ..stamp });
    let (warning, stamp) = stamp::compare(stamp.map(Expected::Link), &mut session);
    Ok(Some((SecondPane { session, here: Side::A, both: true, stamp }, warning)))
}

/// Opens a branch of the right scenario at the time of the left one.
pub fn open_branch(text: &str, branch: Option<&str>, left: &Session) -> Result<Session, String> {
    let scenario = Scenario::parse(text, catalogue::loaded()).map_err(|error| error.to_string())?;
    let branch = branch.map_or(Ok(BranchId::Trunk), |word| scenario.find(word))?;
    Session::open_branch(scenario, branch, left.goal().unwrap_or(left.now()))
}
