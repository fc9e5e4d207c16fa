//! Comparisons in links. The left scenario is the link's own; the right one is encoded like a link
//! inside it.

use crate::comparison::SecondPane;
use crate::notices::Notice;
use crate::session::Session;
use crate::share::stamp::{self, Expected};
use crate::storage::entry::{Entry, with_own_base};
use compare::Side;

use scenario::checkpoints::Fingerprint;
use scenario::link::ComparedScenario;
use scenario::{BranchId, Scenario};

/// Opens the right scenario of a link at the time of the left one, if the link has one. Also
/// returns a warning if the run differs from the one that was shared. The error says why it cannot
/// be opened.
pub fn open(
    fragment: &str,
    own: &[Entry],
    left: &Session,
) -> Result<Option<(SecondPane, Option<Notice>)>, String> {
    let Some(with) = ComparedScenario::read(fragment).map_err(|error| error.to_string())? else {
        return Ok(None);
    };
    let mut session = open_branch(&with_own_base(&with.text, own), with.branch.as_deref(), left)?;
    let expected = Fingerprint::of_second(fragment).map(|fingerprint| Expected {
        fingerprint,
        link: Some(fragment.into()),
        second: true,
    });
    let (warning, stamp) = stamp::compare(expected, &mut session);
    Ok(Some((SecondPane { session, here: Side::A, both: true, stamp }, warning)))
}

/// Opens a branch of the right scenario at the time of the left one.
pub fn open_branch(text: &str, branch: Option<&str>, left: &Session) -> Result<Session, String> {
    let scenario = Scenario::parse(text, catalogue::loaded()).map_err(|error| error.to_string())?;
    let branch = branch.map_or(Ok(BranchId::Trunk), |word| scenario.find(word))?;
    Session::open_branch(scenario, branch, left.goal().unwrap_or(left.now()))
}
