//! The figure of CQRS. From the top: the stock in the write model, the event log with each read model's position, the
//! stock in each read model, and the results of recent queries. In a label, `|` separates ever shorter forms.

use super::properties::queue;
use super::protocol::shop::{Event, Rows};
use super::{Cluster, Cqrs, Message, Node};
use common::allowance::is_stopped;
use common::steps::obstacle;
use kernel::history::Key;
use kernel::vec_map::VecMap;
use pattern::figure::offsets::{Cell, Offsets, Row};
use pattern::figure::{Content, Figure, Fill, Hue, Illustrator, Step};
use pattern::prelude::*;

/// With more clients than this, the last row shows the longest request queue in place of single queries.
const FEW_CLIENTS: u16 = 4;
/// A server counts as saturated when this many requests wait.
const SATURATED: usize = 3;

#[derive(Clone, Default)]
pub(super) struct Models {
    /// The results of the latest queries.
    results: Option<Row>,
    /// The furthest position that the rows of each read model have had.
    furthest: VecMap<NodeId, u32>,
}

impl Illustrator<Cqrs> for Models {
    fn observe(&mut self, params: &Cqrs, cluster: &Cluster, step: &Step<Cqrs>) {
        match (cluster.node(step.node), step.received()) {
            (Some(Node::Reader(_)), _) => {
                let furthest = self.furthest.get_or_insert_with(step.node, || 0);
                *furthest = cluster.disk(step.node).rows.last.max(*furthest);
            }
            (Some(Node::Client(client)), Some((_, Message::Row(_, position, row)))) => {
                // A response that differs from what the client shows came too late, and was ignored.
                let Some(shown) = client.shown else { return };
                if shown.left != row.left || shown.position != *position {
                    return;
                }
                let is_stale = cluster.disk(params.writer()).rows.product(shown.product) != *row;
                let (note, hue, fill) = match client.unseen_write() {
                    Some(_) => ("stale read|stale", Hue::Violation, Fill::Solid),
                    None if is_stale => ("stale", Hue::Trying, Fill::Dashed),
                    None => ("up to date", Hue::Good, Fill::Light),
                };
                let results = self.results.get_or_insert_with(no_results);
                results.node = step.node;
                results.push(Cell::new(&stock(shown.product, shown.left), note, hue, fill));
            }
            _ => {}
        }
    }

    fn figure(&self, params: &Cqrs, cluster: &Cluster) -> Figure {
        // The topmost row that shows a problem provides the caption.
        let mut problems = Vec::new();
        let mut rows = vec![write_model_row(params, cluster), log_row(params, cluster)];
        rows.extend(
            params.readers().map(|id| self.read_model_row(params, cluster, id, &mut problems)),
        );
        rows.push(match params.clients {
            ..=FEW_CLIENTS => self.results_row(cluster, &mut problems),
            _ => queue_row(params, cluster, &mut problems),
        });

        let caption = problems.into_iter().next().or_else(|| outage(params, cluster));
        Figure::new(
            "Write model and read models",
            Content::Offsets(Offsets { sample: "a: 100 left", rows }),
            caption.unwrap_or_else(|| progress(params, cluster)),
        )
    }
}

impl Models {
    fn read_model_row(
        &self,
        params: &Cqrs,
        cluster: &Cluster,
        id: NodeId,
        problems: &mut Vec<String>,
    ) -> Row {
        let writer = cluster.disk(params.writer());
        let rows = &cluster.disk(id).rows;
        // `last` is the highest log position applied, and `events` counts the events applied, so they should be equal.
        // A defect has a label for the row, and a clause for the caption.
        let defect = if rows.last > writer.log.position() {
            Some(("ahead of the log|ahead", "has applied events that the log has lost"))
        } else if rows.events > rows.last {
            Some(("counted twice|twice", "has applied an event twice, so its rows are wrong"))
        } else if self.furthest.get(&id).is_some_and(|furthest| *furthest > rows.last) {
            Some(("went backwards|went back", "serves older rows than it has served before"))
        } else if is_next_lost(params, cluster, rows.last) || rows.events < rows.last {
            Some(("event lost", "has missed an event, and nobody will send it again"))
        } else {
            None
        };

        let mut row = Row::new(cluster.name(id), id);
        for &(product, current) in writer.rows.products.iter() {
            let (note, hue, fill) = match defect {
                _ if rows.product(product) == current => ("", Hue::Good, Fill::Light),
                Some(_) => ("wrong", Hue::Violation, Fill::Solid),
                None => ("stale", Hue::Trying, Fill::Dashed),
            };
            row.push(Cell::new(&stock(product, rows.product(product).left), note, hue, fill));
        }
        if let Some((status, problem)) = defect {
            row.say(status, Hue::Violation);
            problems.push(format!("{} {problem}", cluster.name(id)));
        } else {
            let lag = writer.log.position() - rows.last;
            row.say(&format!("lag {lag}"), if lag > 0 { Hue::Trying } else { Hue::Quiet });
        }
        row
    }

    fn results_row(&self, cluster: &Cluster, problems: &mut Vec<String>) -> Row {
        let mut row = self.results.clone().unwrap_or_else(no_results);
        if let Some((offset, _)) = row.violation() {
            // Only the latest query is worth a caption.
            if offset + 1 == row.end {
                let name = cluster.name(row.node);
                problems
                    .push(format!("{name} does not see its own command: the read model is behind"));
            }
            row.say("own write not seen|stale read", Hue::Violation);
        }
        row
    }
}

fn no_results() -> Row {
    Row::new("query results|queries", NodeId(0))
}

fn stock(product: Key, left: i64) -> String {
    format!("{product}: {left} left|{product}: {left}")
}

/// Whether the event after a position is overdue in a dual write, which never sends it again.
fn is_next_lost(params: &Cqrs, cluster: &Cluster, position: u32) -> bool {
    let writer = params.writer();
    let next = cluster.disk(writer).log.after(position).next();
    !params.follow && next.is_some_and(|next| next.event.at + params.lag < cluster.clock(writer))
}

fn write_model_row(params: &Cqrs, cluster: &Cluster) -> Row {
    let mut row = Row::new(cluster.name(params.writer()), params.writer());
    for (product, current) in cluster.disk(params.writer()).rows.products.iter() {
        row.push(Cell::new(&stock(*product, current.left), "", Hue::Leading, Fill::Light));
    }
    row
}

/// The events around the slowest read model's position. Those that all read models have applied are filled.
fn log_row(params: &Cqrs, cluster: &Cluster) -> Row {
    let log = &cluster.disk(params.writer()).log;
    let end = log.position();
    let slowest = params.readers().map(|id| cluster.disk(id).rows.last).min().unwrap_or(end);
    let cell = |offset: u32| {
        let text = log.after(offset).next().map_or_else(String::new, |recorded| {
            match recorded.event.event {
                Event::Delivered(count) => format!("{}: +{count}", recorded.stream),
                Event::Sold(count) => format!("{}: −{count}", recorded.stream),
            }
        });
        if offset == slowest && is_next_lost(params, cluster, offset) {
            return Cell::new(&text, "never arrived|lost", Hue::Violation, Fill::Dashed);
        }
        let fill = if offset < slowest { Fill::Light } else { Fill::Outline };
        Cell::new(&text, &format!("event {}", offset + 1), Hue::Leading, fill)
    };

    let mut row = Row::new("event log|log", params.writer()).around(slowest, end, &cell);
    match params.read_models {
        0 => {}
        _ if params.follow => row.say("read models pull events|pulled", Hue::Quiet),
        _ => row.say("each event is pushed once|pushed once", Hue::Quiet),
    }
    for id in params.readers() {
        let name = cluster.name(id);
        let disk = cluster.disk(id);
        row.point(disk.rows.last, id, format!("{name} at {}|{name}", disk.rows.last));
        if let Some(Rows { last, .. }) = &disk.rebuilt {
            let status = format!(
                "{name} is rebuilding: {last} of {end}|rebuild: {last} of {end}|rebuilding"
            );
            row.say(&status, Hue::Trying);
        }
    }
    row
}

/// The longest queue of requests.
fn queue_row(params: &Cqrs, cluster: &Cluster, problems: &mut Vec<String>) -> Row {
    let busiest = params.servers().max_by_key(|id| queue(cluster, *id).len());
    let id = busiest.unwrap_or(params.writer());
    let requests = queue(cluster, id);
    let cell = |offset: u32| {
        let (client, request) = requests[offset as usize];
        match request.event {
            Some(_) => Cell::new("command", cluster.name(client), Hue::Leading, Fill::Light),
            None => Cell::new("query", cluster.name(client), Hue::Trying, Fill::Light),
        }
    };

    let name = cluster.name(id);
    let count = requests.len();
    let status = format!("{count} waiting at {name}|{count} waiting");
    let mut row = Row::new("request queue|queue", id).around(0, count as u32, &cell);
    match count {
        0 => row.say("empty", Hue::Good),
        1..SATURATED => row.say(&status, Hue::Quiet),
        SATURATED.. => {
            row.say(&status, Hue::Bad);
            problems.push(format!("{name} is saturated: {count} requests wait in its queue"));
        }
    }
    row
}

/// The caption while a node is stopped or cut off.
fn outage(params: &Cqrs, cluster: &Cluster) -> Option<String> {
    let running_clients = || params.client_ids().filter(|id| !is_stopped(cluster, *id));
    let running_readers = || params.readers().filter(|id| !is_stopped(cluster, *id));
    let cut_from_writer = |id| Some((id, obstacle(cluster, id, params.writer())?));

    let is_isolated = |id: &NodeId| params.servers().all(|server| cluster.is_cut(*id, server));
    if let Some(client) = running_clients().find(is_isolated) {
        return Some(format!("{} reaches neither model", cluster.name(client)));
    }
    if let Some((reader, obstacle)) = running_readers().find_map(cut_from_writer) {
        return Some(stalled_reader(params, cluster, reader, &obstacle));
    }
    if let Some((_, obstacle)) = running_clients().find_map(cut_from_writer) {
        let is_serving = running_readers().next().is_some();
        let queries = if is_serving { ", but read models still serve queries" } else { "" };
        return Some(format!("Commands wait while {obstacle}{queries}"));
    }
    let stopped = params.readers().find_map(|id| obstacle(cluster, id, id))?;
    params.follow.then(|| format!("{stopped}, and will catch up from its position in the log"))
}

/// The caption for a running read model that an obstacle keeps from the write model.
fn stalled_reader(params: &Cqrs, cluster: &Cluster, reader: NodeId, cause: &str) -> String {
    let name = cluster.name(reader);
    let who = if cause.starts_with(name) { "it" } else { name };
    if !is_behind(params, cluster, reader) {
        format!("{cause}, so {who} gets no new events, but its rows are still up to date")
    } else if params.client_ids().any(|client| obstacle(cluster, client, reader).is_none()) {
        format!("{cause}, so {who} falls behind and serves stale rows")
    } else {
        format!("{cause}, so {who} falls behind, but no client can query it")
    }
}

/// The caption in normal operation.
fn progress(params: &Cqrs, cluster: &Cluster) -> String {
    if let Some(id) = params.readers().find(|id| cluster.disk(*id).rebuilt.is_some()) {
        let name = cluster.name(id);
        if params.beside {
            format!("{name} replays the log into new rows, and serves queries from the old ones")
        } else {
            format!("{name} replays the log into the rows that it serves")
        }
    } else if let Some(id) = params.readers().find(|id| is_behind(params, cluster, *id)) {
        let name = cluster.name(id);
        format!("{name} has not applied the latest events yet, so its responses can be stale")
    } else if params.read_models == 0 {
        "One model handles both commands and queries".into()
    } else {
        "Every read model has caught up with the event log".into()
    }
}

fn is_behind(params: &Cqrs, cluster: &Cluster, reader: NodeId) -> bool {
    cluster.disk(reader).rows.last < cluster.disk(params.writer()).log.position()
}
