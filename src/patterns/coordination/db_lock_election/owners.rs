//! The checks of partition assignment, and its part of the figure: which workers process each partition.

use super::assignment::{Duty, Worker};
use super::properties::{Audit, instance, leader};
use super::{DbLockElection, THE_DATABASE, Term};
use common::steps::stopped;
use pattern::figure::grid::{Cell, Column, Grid, Row};
use pattern::figure::{Content, Fill, Hue};
use pattern::prelude::*;

type Cluster<'a> = pattern::declare::Cluster<'a, DbLockElection>;

pub(super) fn worker<'a>(cluster: &'a Cluster, id: NodeId) -> Option<&'a Worker> {
    match &instance(cluster, id)?.duty {
        Duty::Worker(worker) => Some(worker),
        Duty::Assigner(_) => None,
    }
}

/// The workers, which come last.
fn workers(cluster: &Cluster) -> impl Iterator<Item = NodeId> + use<> {
    let count = cluster.ids().count() as u16;
    (count - cluster.options().workers..count).map(NodeId)
}

/// The workers that believe a partition is theirs.
fn owners(cluster: &Cluster, partition: u16) -> Vec<NodeId> {
    let owns =
        |id: &NodeId| worker(cluster, *id).is_some_and(|it| it.partitions.contains(partition));
    collect(workers(cluster).filter(owns))
}

/// The first partition whose number of workers is wrong in this way, with those workers.
fn first(cluster: &Cluster, is_wrong: fn(usize) -> bool) -> Option<(u16, Vec<NodeId>)> {
    let mut all = (0..cluster.options().partitions).map(|it| (it, owners(cluster, it)));
    all.find(|it| is_wrong(it.1.len()))
}

/// The first partition that does not have exactly one worker.
pub(super) fn misassigned(
    _: &DbLockElection,
    _: &Audit,
    cluster: &Cluster,
) -> Option<(u16, Vec<NodeId>)> {
    first(cluster, |count| count != 1)
}

pub(super) fn describe(
    _: &DbLockElection,
    cluster: &Cluster,
    (partition, owners): (u16, Vec<NodeId>),
) -> String {
    match owners[..] {
        [a, b, ..] => {
            format!(
                "{} and {} both process partition {partition}",
                cluster.name(a),
                cluster.name(b)
            )
        }
        _ => {
            workers(cluster).for_each(|id| cluster.blame(id));
            format!("no worker processes partition {partition}")
        }
    }
}

/// Whether only crashes are in the way, and they have spared the database, an instance and a worker.
pub(super) fn can_assign(it: &DbLockElection, _: &Audit, cluster: &Cluster) -> bool {
    let is_up = |id| cluster.node(id).is_some();
    cluster.has_only_crashes()
        && is_up(THE_DATABASE)
        && it.instance_ids().any(is_up)
        && workers(cluster).any(is_up)
}

pub(super) fn one_worker(
    it: &DbLockElection,
    _: &mut Audit,
    cluster: &Cluster,
    _: NodeId,
) -> Verdict {
    cluster.violation_if(first(cluster, |count| count > 1), |shared| describe(it, cluster, shared))
}

pub(super) fn is_assigned(_: &DbLockElection, _: &Audit, cluster: &Cluster, id: NodeId) -> bool {
    followed(cluster, id).is_some()
}

/// The leader whose assignment a worker follows, and its term.
fn followed(cluster: &Cluster, id: NodeId) -> Option<(NodeId, Term)> {
    worker(cluster, id)?.leader
}

pub(super) fn is_fenced(
    _: &DbLockElection,
    audit: &mut Audit,
    cluster: &Cluster,
    id: NodeId,
) -> Verdict {
    let Some((from, term)) = followed(cluster, id) else { return Ok(()) };
    let newest = audit.followed.get_or_insert_with(id, || (term, cluster.record));
    if term > newest.0 {
        *newest = (term, cluster.record);
    }
    if term == newest.0 {
        return Ok(());
    }
    let (name, from, later) = (cluster.name(id), cluster.name(from), newest.0);
    let reason = format!(
        "{name} has accepted an assignment of term {term} from {from} after one of term {later}"
    );
    cluster.violation_since(reason, Some(newest.1))
}

/// A row for each worker, with the leader that has assigned each of its partitions.
pub(super) fn grid(cluster: &Cluster, hue: fn(NodeId) -> Hue) -> Content {
    let partitions = 0..cluster.options().partitions;
    let row = |id| {
        let (worker, followed) = (worker(cluster, id), followed(cluster, id));
        let cell = |partition| {
            let (from, _) =
                followed.filter(|_| worker.is_some_and(|it| it.partitions.contains(partition)))?;
            Some(Cell::new(cluster.name(from), hue(from), Fill::Light))
        };
        let status = followed.map(|(_, term)| match term < cluster.disk(id).newest {
            true => (format!("stale term {term}|stale"), Hue::Violation),
            false => (format!("term {term}"), Hue::Quiet),
        });
        let rejected = worker.and_then(|it| it.rejected);
        let note = rejected.map(|(_, term)| (format!("term {term} rejected|rejected"), Hue::Good));
        Row { status, note, ..Row::of(id, cluster.name(id), collect(partitions.clone().map(cell))) }
    };
    let mut grid = Grid {
        columns: collect(
            partitions.clone().map(|it| Column::new(it.into(), format_args!("p{it}"))),
        ),
        letters: 2,
        rows: collect(workers(cluster).map(row)),
        ..Grid::default()
    };
    for partition in partitions {
        let owners = owners(cluster, partition);
        let rows =
            workers(cluster).enumerate().filter(|it| owners.is_empty() || owners.contains(&it.1));
        let (text, hue) = match owners.len() {
            0 => ("no worker|none", Hue::Bad),
            1 => continue,
            _ => ("processed twice|twice", Hue::Violation),
        };
        grid.outline(partition.into(), collect(rows.map(|it| it.0)), text, hue);
    }
    Content::Grid(grid)
}

/// What is wrong with the assignment, if anything is.
pub(super) fn sentence(it: &DbLockElection, cluster: &Cluster) -> Option<String> {
    let name = |id| cluster.name(id);
    if let Some((partition, owners)) = first(cluster, |count| count > 1) {
        let (a, b) = (followed(cluster, owners[0])?.0, followed(cluster, owners[1])?.0);
        let shared = describe(it, cluster, (partition, owners));
        return Some(match a == b {
            true => format!("{shared}: one of them has not received the new assignment"),
            false => {
                format!("{shared}: {} assigned it to one, and {} to the other", name(a), name(b))
            }
        });
    }
    workers(cluster).find_map(|id| {
        let worker = worker(cluster, id);
        if let Some((from, term)) = worker.and_then(|it| it.rejected)
            && leader(cluster, from) == Some(term)
        {
            let (from, id) = (name(from), name(id));
            return Some(format!(
                "{from} still believes it is the leader, but {id} rejects its term {term}"
            ));
        }
        let owner = cluster.disk(THE_DATABASE).row.map(|row| row.holder);
        let cut =
            owner.filter(|to| cluster.is_cut(id, *to) && cluster.are_connected(*to, THE_DATABASE));
        let why = stopped(cluster, id).map(String::from);
        let why = why.or_else(|| Some(format!("cannot reach {}", name(cut?))))?;
        let waits = worker.map_or_else(
            || first(cluster, |count| count == 0).is_some(),
            |it| it.partitions.0 != 0,
        );
        let outcome = "its partitions will move after a lease without heartbeats";
        waits.then(|| format!("{} {why}, so {outcome}", name(id)))
    })
}
