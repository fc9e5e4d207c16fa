//! The figure of the sharded store. One grid shows which group has which shard with which contents, and marks an append
//! that was lost or duplicated, or a duplicate that was ignored. Another shows the latest entries of each group's log.
//! In a text such as `long|short`, the first alternative that fits is drawn.

use std::collections::VecDeque;

use super::protocol::{Command, Entry, Reply, group::Holding};
use super::testimony::has_quorum;
use super::{Cluster, Group, Message, Node, RaftKvShards, Shard, THE_CONTROLLER, group_name, key};
use common::logs::talk;
use kernel::vec_map::VecMap;
use pattern::figure::grid::{Cell, Column, Grid, Row};
use pattern::figure::{Chip, Content, Figure, Fill, Hue, Illustrator, Step};
use pattern::prelude::*;

/// How many entries of each log, and how many appends, are remembered.
const WINDOW: usize = 12;
/// A finding is the caption until its group has applied this many more entries.
const RECENT_ENTRIES: u32 = 4;
/// The empty columns after the logs.
const SPARE_COLUMNS: usize = 8;

#[derive(Clone, Default)]
pub(super) struct Shards {
    groups: [Applied; 3],
    /// The latest appends, from their first execution on.
    appends: VecDeque<Append>,
    /// The serial number of each client's last executed append. A late copy of an older one is not a new append.
    serials: VecMap<NodeId, u32>,
    finding: Option<Finding>,
}

/// The state of a group, according to the server that has applied the most entries.
#[derive(Clone, Default)]
struct Applied {
    index: u32,
    shards: Vec<Holding>,
    log: VecDeque<Cell>,
}

#[derive(Clone)]
struct Append {
    /// Its client and its serial number.
    id: (NodeId, u32),
    shard: Shard,
    value: u32,
    /// How often the list had the value before.
    copies_before: usize,
    executed_by: Group,
    is_acknowledged: bool,
}

/// The last append that was lost or duplicated, or else the last retry or late install that a safeguard has stopped.
#[derive(Clone)]
struct Finding {
    group: Group,
    shard: Shard,
    label: String,
    hue: Hue,
    caption: String,
    /// How many entries the group had applied.
    index: u32,
}

impl Illustrator<RaftKvShards> for Shards {
    fn observe(&mut self, params: &RaftKvShards, cluster: &Cluster, step: &Step<RaftKvShards>) {
        match (cluster.node(step.node), step.received()) {
            (Some(Node::Server(server)), _) => {
                let group = params.group_of(step.node);
                let known = &self.groups[usize::from(group)];
                if server.replica.applied <= known.index && !known.shards.is_empty() {
                    return;
                }
                for index in known.index + 1..=server.replica.applied {
                    self.observe_entry(params, group, cluster.disk(step.node).log.command(index));
                }
                self.groups[usize::from(group)].shards.clone_from(&server.shards);
            }
            (Some(Node::Client(_)), Some((_, Message::Reply(Reply::Done(serial, _))))) => {
                let id = (step.node, *serial);
                if let Some(append) = self.appends.iter_mut().find(|append| append.id == id) {
                    append.is_acknowledged = true;
                }
            }
            _ => return,
        }
        if let Some(finding) = self.appends.iter().rev().find_map(|append| self.violation(append)) {
            self.finding = Some(finding);
        }
    }

    fn figure(&self, params: &RaftKvShards, cluster: &Cluster) -> Figure {
        let mut shards = self.shard_grid(params, cluster);
        let caption =
            self.mark(params, &mut shards).unwrap_or_else(|| self.caption(params, cluster));
        Figure::new("Shards and their contents", Content::Grid(shards), caption)
            .and("Raft log of each group", Content::Grid(self.log_grid(params)))
    }
}

/// What the figure remembers.
impl Shards {
    /// Notes the next entry that a group has applied. The group's shards are still as they were before the event.
    fn observe_entry(&mut self, params: &RaftKvShards, group: Group, entry: Option<&Entry>) {
        self.groups[usize::from(group)].index += 1;
        let cell = match entry {
            None => Cell::new("no-op|nop", Hue::Quiet, Fill::Light),
            Some((_, Command::Client { shard, append: None, .. })) => {
                Cell::new(format!("get {0}|{0}?", key(*shard)), hue(group), Fill::Light)
            }
            Some(&(client, Command::Client { serial, shard, append: Some(value) })) => {
                // Unless sessions move with the shard, the new owner executes a retry again.
                let is_retry = self.observe_append(group, (client, serial), shard, value);
                let is_repeated = is_retry && !params.sessions_move;
                let (text, hue) =
                    if is_repeated { ("again", Hue::Violation) } else { ("append", hue(group)) };
                let mut cell = Cell::new(format!("{text}|+{value}"), hue, Fill::Light);
                if is_retry && params.sessions_move {
                    let what = "retry, because the session moved with the shard";
                    self.ignored(&mut cell, group, shard, "retry deduplicated|deduplicated", what);
                }
                cell.with(format!("{value} to {}", key(shard)))
            }
            Some((_, Command::Freeze(_, shard))) => step_cell("freeze", *shard),
            Some((_, Command::Delete(_, shard))) => step_cell("delete", *shard),
            Some(&(_, Command::Install(number, shard, _))) => {
                let mut cell = step_cell("install", shard);
                if params.numbers
                    && self.holding(group, shard).is_some_and(|old| old.number >= number)
                {
                    let what = "late install, because its configuration number is not new";
                    self.ignored(
                        &mut cell,
                        group,
                        shard,
                        "late install ignored|install ignored",
                        what,
                    );
                }
                cell
            }
        };
        push_recent(&mut self.groups[usize::from(group)].log, cell);
    }

    /// Remembers a new append. Returns whether the group has accepted the retry of one that another has executed.
    fn observe_append(
        &mut self,
        group: Group,
        id: (NodeId, u32),
        shard: Shard,
        value: u32,
    ) -> bool {
        let Some(list) = self.served_list(group, shard) else { return false };
        if let Some(first) = self.appends.iter().find(|append| append.id == id) {
            return first.executed_by != group;
        }
        let (client, serial) = id;
        if self.serials.get(&client) < Some(&serial) {
            let copies_before = copies(list, value);
            let append = Append {
                id,
                shard,
                value,
                copies_before,
                executed_by: group,
                is_acknowledged: false,
            };
            push_recent(&mut self.appends, append);
            self.serials.insert(client, serial);
        }
        false
    }

    /// Marks an entry that a safeguard has made harmless. That is the finding, unless there was a violation.
    fn ignored(&mut self, cell: &mut Cell, group: Group, shard: Shard, label: &str, what: &str) {
        cell.chip.fill = Fill::Dashed;
        if self.finding.as_ref().is_none_or(|finding| finding.hue != Hue::Violation) {
            let caption = format!("Group {} has ignored a {what}", group_name(group));
            let index = self.groups[usize::from(group)].index;
            let label = label.into();
            self.finding = Some(Finding { group, shard, label, hue: Hue::Good, caption, index });
        }
    }

    /// Finds that an append is duplicated or lost. That can only be judged while its shard has exactly one owner.
    fn violation(&self, append: &Append) -> Option<Finding> {
        let Append { shard, value, copies_before, .. } = *append;
        let [group] = self.owners(shard)[..] else { return None };
        let copies = copies(self.served_list(group, shard)?, value);
        let appended =
            self.appends.iter().filter(|other| (other.shard, other.value) == (shard, value));
        let (label, fate) = if copies > copies_before + appended.count() {
            (format!("{value} appended twice|applied twice"), "was executed twice")
        } else if copies <= copies_before && append.is_acknowledged {
            (format!("acknowledged {value} lost|{value} lost"), "was acknowledged, but is lost")
        } else {
            return None;
        };
        let caption = format!("The append of {value} to {} {fate}", key(shard));
        let index = self.groups[usize::from(group)].index;
        Some(Finding { group, shard, label, hue: Hue::Violation, caption, index })
    }

    fn holding(&self, group: Group, shard: Shard) -> Option<&Holding> {
        self.groups[usize::from(group)].shards.get(usize::from(shard))
    }

    fn served_list(&self, group: Group, shard: Shard) -> Option<&[u32]> {
        let holding = self.holding(group, shard).filter(|holding| holding.serves)?;
        Some(&holding.contents.as_ref()?.list)
    }

    fn owners(&self, shard: Shard) -> Vec<Group> {
        let groups = 0..self.groups.len() as Group;
        collect(groups.filter(|group| self.served_list(*group, shard).is_some()))
    }
}

/// The drawing, and its caption.
impl Shards {
    /// A column for each shard. The first row is the controller's configuration, and each group has a row below.
    fn shard_grid(&self, params: &RaftKvShards, cluster: &Cluster) -> Grid {
        let disk = cluster.disk(THE_CONTROLLER);
        let owners = disk.config.owners.iter().zip(&disk.next);
        let owners = collect(owners.map(|(old, new)| Some(owner_cell(*old, *new))));
        let status = Some((format!("config {0}|#{0}", disk.config.number), Hue::Quiet));
        let mut rows =
            vec![Row { status, ..Row::of(THE_CONTROLLER, cluster.name(THE_CONTROLLER), owners) }];

        for (group, applied) in (0..params.groups).zip(&self.groups) {
            let cells = collect(applied.shards.iter().map(|holding| contents_cell(group, holding)));
            let status =
                (!has_quorum(params, cluster, group)).then(|| ("no quorum".into(), Hue::Bad));
            rows.push(Row { status, ..group_row(group, cells) });
        }
        Grid {
            heading: "shard".into(),
            columns: collect((0..params.shards).map(|shard| Column::new(shard.into(), key(shard)))),
            rows,
            legend: vec![
                Chip::new("serving", Hue::Quiet, Fill::Light),
                Chip::new("frozen", Hue::Trying, Fill::Dashed),
            ],
            ..Grid::default()
        }
    }

    /// Outlines shards with two owners, and the finding. Returns a caption for them, unless the finding is old.
    fn mark(&self, params: &RaftKvShards, grid: &mut Grid) -> Option<String> {
        let row = |group: Group| usize::from(group) + 1;
        let mut caption = None;
        for shard in 0..params.shards {
            let rows = collect(self.owners(shard).into_iter().map(row));
            if rows.len() > 1 {
                grid.outline(shard.into(), rows, "two owners", Hue::Violation);
                caption = Some(format!("Two groups serve shard {} at the same time", key(shard)));
            }
        }

        let Some(finding) = &self.finding else { return caption };
        let is_recent =
            finding.index + RECENT_ENTRIES > self.groups[usize::from(finding.group)].index;
        if is_recent || finding.hue == Hue::Violation {
            let rows = vec![row(finding.group)];
            grid.outline(finding.shard.into(), rows, &finding.label, finding.hue);
        }
        caption.or(is_recent.then(|| finding.caption.clone()))
    }

    /// The logs are independent of each other, so they are aligned at their ends.
    fn log_grid(&self, params: &RaftKvShards) -> Grid {
        let length = self.groups.iter().map(|applied| applied.log.len()).max().unwrap_or(0);
        let row = |(group, applied): (Group, &Applied)| {
            let mut cells = vec![None; length - applied.log.len()];
            cells.extend(applied.log.iter().cloned().map(Some));
            let status = Some((format!("index {0}|{0}", applied.index), Hue::Quiet));
            Row { status, ..group_row(group, cells) }
        };
        let column =
            |index| Column::new(index as u64, if index + 1 == length { "latest" } else { "" });
        Grid {
            columns: collect((0..length + SPARE_COLUMNS).map(column)),
            is_sequence: true,
            letters: 6,
            rows: collect((0..params.groups).zip(&self.groups).map(row)),
            ..Grid::default()
        }
    }

    /// Without a finding, the caption reports the gravest fault, or the move that is under way.
    fn caption(&self, params: &RaftKvShards, cluster: &Cluster) -> String {
        let groups = || 0..params.groups;
        if let Some(group) = groups().find(|group| !has_quorum(params, cluster, *group)) {
            let group = group_name(group);
            return format!(
                "Group {group} has no connected majority, so its shards are unavailable"
            );
        }

        let disk = cluster.disk(THE_CONTROLLER);
        if let Some(shard) = disk.moving_shards().next() {
            let [old, new] =
                [disk.config.owner(shard), disk.next[usize::from(shard)]].map(group_name);
            let is_served = !self.owners(shard).is_empty();
            let gap = if is_served { "" } else { ", and no group serves it meanwhile" };
            return format!("Shard {} is moving from group {old} to group {new}{gap}", key(shard));
        }

        for id in cluster.ids().filter(|id| matches!(cluster.node(*id), Some(Node::Client(_)))) {
            let is_cut_off = |group: &Group| {
                params.members(*group).iter().all(|server| cluster.is_cut(id, server))
            };
            if let Some(group) = groups().find(is_cut_off) {
                let (client, group) = (cluster.name(id), group_name(group));
                return format!(
                    "{client} cannot reach group {group}, so its requests for that group's shards wait"
                );
            }
        }

        let is_split = |group: &Group| {
            let members = params.members(*group);
            members.iter().any(|a| members.iter().any(|b| !talk(cluster, a, b)))
        };
        if let Some(group) = groups().find(is_split).map(group_name) {
            return format!(
                "Group {group} still has a connected majority, which can keep serving its shards"
            );
        }
        format!(
            "Configuration {} is in force: each shard is served by one group",
            disk.config.number
        )
    }
}

fn owner_cell(old: Group, new: Group) -> Cell {
    let (from, to) = (group_name(old), group_name(new));
    let text = if old == new { format!("group {to}|{to}") } else { format!("{from}→{to}") };
    Cell::new(text, hue(new), Fill::Outline)
}

/// The last two values of a shard's list, if the group has the shard.
fn contents_cell(group: Group, holding: &Holding) -> Option<Cell> {
    let list = &holding.contents.as_ref()?.list;
    let [two, one] = [2, 1].map(|count| join(&list[list.len().saturating_sub(count)..], " "));
    let text = match list.len() {
        0..=2 => format!("[{two}]|{two}|{one}"),
        _ => format!("[.. {two}]|[.. {one}]|{one}"),
    };
    Some(if holding.serves {
        Cell::new(text, hue(group), Fill::Light)
    } else {
        Cell::new(text, Hue::Trying, Fill::Dashed).with("frozen")
    })
}

/// A step of a move in a log. Its short form is its first three letters.
fn step_cell(step: &str, shard: Shard) -> Cell {
    let text = format!("{step}|{}.", &step[..3]);
    Cell::new(text, Hue::Trying, Fill::Light).with(key(shard).to_string())
}

/// The first colour is left out, because the picture of the cluster uses it for the leaders of all groups.
fn hue(group: Group) -> Hue {
    Hue::Series(u32::from(group) + 1)
}

fn group_row(group: Group, cells: Vec<Option<Cell>>) -> Row {
    Row { label: format!("group {0}|{0}", group_name(group)), cells, ..Row::default() }
}

fn copies(list: &[u32], value: u32) -> usize {
    list.iter().filter(|other| **other == value).count()
}

fn push_recent<T>(recent: &mut VecDeque<T>, item: T) {
    recent.push_back(item);
    recent.drain(..recent.len().saturating_sub(WINDOW));
}
