//! Completes a graph until it can run: guesses what no file says, and cuts it to the limits of designs.
//!
//! The passes run in the order of [`complete`]. Afterwards each block's operations say everything that it does.
//!
//! | where the files do not say | the design has |
//! |---|---|
//! | what a service does | 2 to 5 ms of work, then its calls in the order of the arrows; it reads and writes a store, unless the arrow's label says which |
//! | what a router does | 1 ms of work, and a call of one backend. Backends that differ only in their number are replicas of one block. With more than seven, each is called for its share of the requests. |
//! | what a cache is for | It is asked before the store behind it, or else before its user's first read. |
//! | who uses a store | The service whose name it has, or the only service; otherwise none, and a remark. |
//! | where requests come from | A load of 10/s for each entry; more than four share one. Containers that are not exposed share a cron job instead. |
//! | how services call each other | The call that closes the cycle goes to an operation `callback`, which only works. The services are `async`, so they cannot deadlock. |
//! | workers and timeouts | Twice what the load and the longest call need, with room for bursts; timeouts are at least 1 s, except those of optional calls, of calls with a standby, and of caches before a store. |
//! | promises | For up to eight loads: 99 % are answered within their longest time, or fewer if errors are known. |
//!
//! A name keeps its letters and digits. Where it has to change, or is in another script, the original becomes the
//! block's `label`. Guessed rates are divided, with a remark, if they would cause more than 5,000 calls a second, or
//! 200,000 in the run. Once a request has caused about 150 guessed or 10,000 measured calls, further ones go to an operation
//! `lookup`, which calls nothing.

mod account;
mod arrows;
mod assumptions;
mod bursts;
mod corrections;
mod costs;
mod kinds;
mod limits;
mod loads;
mod plan;
mod regions;
mod replicas;
mod steps;

use crate::graph::{Graph, MAX_ARROWS, MAX_COMPONENTS};
use crate::previous::Previous;
use crate::{Options, roles};

pub use assumptions::Marks;
pub use plan::{Edge, Plan};
pub use regions::{NEARBY, OUTSIDE};
pub use steps::{is_dead_letter, is_write, operation_name, work};

/// Completes a graph, with the user's corrections. The error is a sentence.
pub fn complete(graph: &mut Graph, options: &Options, previous: &Previous) -> Result<Plan, String> {
    if graph.is_too_large {
        return Err(format!(
            "An import reads at most {MAX_COMPONENTS} parts and {MAX_ARROWS} arrows"
        ));
    }
    assumptions::note_read_steps(graph);
    let mut account = account::Account::open(graph);
    let mut names = kinds::name(graph);
    kinds::decide(graph, &previous.kinds, &options.kinds)?;
    corrections::resolve(graph, &previous.arrows, &options.arrows)?;
    infer_roles(graph, &mut account);

    replicas::find_roles(graph, &mut account);
    regions::place_outside(graph);
    replicas::fold(graph, &mut names);
    limits::cut_blocks(graph);
    arrows::make_calls(graph, &mut account);
    corrections::apply(graph, &mut account)?;
    roles::group_competitors(graph);
    roles::start_pollers(graph);
    roles::set_profiles(graph);
    roles::apply_configuration(graph);

    steps::fit_to_kinds(graph);
    loads::add(graph, &mut names)?;
    steps::add(graph);
    steps::fit_to_timeouts(graph);
    steps::add_probes(graph);
    limits::cut_operations(graph);
    limits::cut_replicas(graph);
    let costs = costs::Costs::resolve(graph);
    let plan = Plan::of(graph, &costs);

    let dropped = account.close(graph);
    Ok(Plan { arrows: corrections::list(graph, &dropped), ..plan })
}

/// Applies the rules that need the arrows as the files have them.
fn infer_roles(graph: &mut Graph, account: &mut account::Account) {
    for (from, to) in roles::drop_links(graph) {
        account.explain(from, to, "they seem to be links or checks for updates");
    }
    for (from, to) in roles::thin_shared_lists(graph) {
        account.explain(from, to, "only a shared list of addresses suggests them");
    }

    for (from, to) in roles::find_standbys(graph) {
        account.explain(from, to, "they show a failover, and no call");
    }

    roles::connect_workers(graph);
    roles::connect_lone_proxy(graph);
    roles::find_idle_consumers(graph);
}
