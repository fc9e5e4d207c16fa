//! The rules that answer the questions of the graph.
//!
//! A rule is a function of the run and a question. It returns typed evidence and further questions, or nothing if it
//! does not apply. It neither ranks nor words what it finds, and knows nothing of what other rules have found.
//!
//! | the request | the chain continues with |
//! |---|---|
//! | waited for a call, or got its error | that call: the attempts, the node that had them, or why they reached none |
//! | waited for a worker, a connection or a lock | what the holders did meanwhile, and whose they were; a wait that leads back to itself is a deadlock |
//! | reached a block with more load than before | retries, redeliveries, cache misses, a stampede, repeated conflicts, fan-out, a rising load |
//! | reached one busy shard, partition, replica or row | the hot key, or the uneven balancing |
//! | reached a block with fewer replicas | scale-in, ejection, a crash, a deploy, an autoscaler that is late |
//! | has an event that is late or redelivered | the backlog, the long jobs of another event, the poll or visibility timeout, the failed consumer, the dead letter |
//! | had an effect twice, or lacks one | the attempt that timed out and took effect, the repeated step, the interrupted operation |
//! | read or wrote the wrong value | the concurrent write, the stale replica or cache entry, the failover, the old leader |
//! | took a branch on what it had read | the write that the read missed: not yet replicated, not yet committed, or concurrent |

mod branches;
mod calls;
mod demand;
mod effects;
mod events;
mod failures;
mod locks;
mod pools;
mod processes;
mod promises;
mod rows;
mod skew;

use super::graph::{Answer, Question};
use super::recording::Run;

/// `None` if it is not about this question, or has nothing to say.
pub type Rule = for<'a> fn(&Run<'a>, &Question<'a>) -> Option<Answer<'a>>;

/// The first rule that has an answer gives it. So of those for one question, the special cases come first.
pub const RULES: &[Rule] = &[
    // The violation
    promises::level,
    promises::facts,
    promises::updates,
    promises::sum,
    promises::projection,
    rows::durability,
    rows::stale_read,
    rows::expired_lease,
    rows::old_leader,
    rows::reordering,
    // Waits
    calls::delay,
    pools::full_pool,
    locks::lock_wait,
    calls::awaits_original,
    calls::awaits_fill,
    events::blocked_producer,
    calls::slow_work,
    calls::slow_call,
    calls::back_off,
    calls::replication,
    calls::silent_node,
    calls::slow_attempt,
    events::late_event,
    events::backlog,
    // Failures
    failures::passed_on,
    events::rejected_producer,
    locks::contention,
    failures::own_failure,
    failures::sent_call,
    processes::no_replica,
    failures::unsent_call,
    failures::failed_attempt,
    processes::stopped,
    processes::killed,
    processes::crash_step,
    processes::death_at_start,
    processes::failed_probe,
    processes::out_of_memory,
    // What adds to them
    demand::sources,
    demand::retries,
    demand::cache_misses,
    demand::repeated_conflicts,
    demand::fan_out,
    skew::busy_node,
    skew::hot_row,
    processes::supply,
    calls::routing,
    processes::startup,
    // Effects and data
    effects::twice,
    effects::missing,
    events::redelivery,
    rows::overwrite,
    branches::missed_write,
];

/// From so many calls of one block for one request on, their number is a cause.
pub const MANY: usize = 5;
/// From this percentage of a pool or a limit on, one load or operation is said to take it up.
pub const HOG: u64 = 60;

/// Whether something takes at least half as long again as it usually does.
fn is_slower(now: kernel::time::Duration, usual: kernel::time::Duration) -> bool {
    now.0 * 2 >= usual.0 * 3 && now > usual
}
