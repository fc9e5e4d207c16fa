//! Tells the observer, which counts the harm to clients, how to find jobs that were skipped or started twice.
//!
//! The run's journal lists *effects*, which are pairs of a key below and a job. Each `count` names what is counted, the
//! rule that finds the harm, and the properties that deny it.

use super::DbLockElection;
use super::properties::running_job;
use super::protocol::Job;
use kernel::history::Key;
use pattern::clients::{Evidence, Rule, Testimony};
use pattern::view::collect;

/// The effect of starting a job.
pub(super) const STARTED: Key = Key(b's');
/// The effect of finishing its work, whether or not the result is stored.
pub(super) const FINISHED: Key = Key(b'f');

pub(super) fn give(
    params: &DbLockElection,
    evidence: &Evidence<DbLockElection>,
    testimony: &mut Testimony,
) {
    let Evidence { cluster, journal, .. } = evidence;

    // A job is skipped only when the next one is due by all clocks, since an instance that is behind may still run it.
    let now = params.instance_ids().map(|id| cluster.clock(id)).fold(cluster.now, Ord::min);
    let current_job = (now.0 / params.job_every.0) as Job;
    let due = collect((1..current_job).map(|job| (FINISHED, job)));

    let running = params.instance_ids().filter_map(|id| running_job(cluster, id));
    let mut done = journal.effects(FINISHED);
    done.extend(running.map(|job| (FINISHED, job)));
    testimony.count("job", Rule::Skipped { due, done }, &[]);

    let started = Rule::Duplicated(vec![journal.effects(STARTED)]);
    testimony.count("job", started, &["job-runs-once"]).verb("started more than once");
}
