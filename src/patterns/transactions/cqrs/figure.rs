//! The figure of CQRS: the event log with the position of each projection, the rows of the models, and what queries
//! have returned.

use super::shop::{Event, Rows};
use super::{Cqrs, Message, Node};
use common::steps::{self, obstacle};
use kernel::history::Key;
use kernel::vec_map::VecMap;
use pattern::figure::offsets::{Cell, Offsets, Row};
use pattern::figure::{Content, Figure, Fill, Hue, Illustrator, Step};
use pattern::prelude::*;

type All<'a> = Cluster<'a, Cqrs>;

/// With more clients than this, the last row shows the longest queue in place of single queries.
const FEW_CLIENTS: u16 = 4;

#[derive(Clone, Default)]
pub(super) struct Models {
    /// The results of the latest queries.
    results: Option<Row>,
    /// The furthest position that the rows of each read model have had.
    furthest: VecMap<NodeId, u32>,
}

impl Illustrator<Cqrs> for Models {
    fn observe(&mut self, it: &Cqrs, all: &All, step: &Step<Cqrs>) {
        match (all.node(step.node), step.received()) {
            (Some(Node::Reader(_)), _) => {
                let furthest = self.furthest.get_or_insert_with(step.node, || 0);
                *furthest = all.disk(step.node).rows.last.max(*furthest);
            }
            (Some(Node::Client(client)), Some((_, Message::Row(_, last, row)))) => {
                let shown = client.shown.filter(|it| (it.1, it.2) == (row.left, *last));
                let Some((product, left, _)) = shown else { return };
                let is_stale = all.disk(it.writer()).rows.product(product) != *row;
                let (note, hue, fill) = match client.misses() {
                    Some(_) => ("stale read|stale", Hue::Violation, Fill::Solid),
                    None if is_stale => ("stale", Hue::Trying, Fill::Dashed),
                    None => ("up to date", Hue::Good, Fill::Light),
                };
                let results = self.results.get_or_insert_with(results);
                results.node = step.node;
                results.push(Cell::new(&stock(product, left), note, hue, fill));
            }
            _ => {}
        }
    }

    fn figure(&self, it: &Cqrs, all: &All) -> Figure {
        let (writer, mut sentences) = (it.writer(), Vec::new());
        let own = &all.disk(writer).rows;
        let fresh = |_| ("", Hue::Leading, Fill::Light);
        let mut rows = vec![table(all, writer, own, own, &fresh), log(it, all)];
        rows.extend(it.readers().map(|id| self.read_model(it, all, id, &mut sentences)));
        let mut last = match it.clients {
            ..=FEW_CLIENTS => self.results.clone().unwrap_or_else(results),
            _ => queue(it, all, &mut sentences),
        };
        if let Some((offset, _)) = last.violation() {
            if offset + 1 == last.end {
                sentences.push(format!(
                    "{} does not see its own command: the read model is behind",
                    all.name(last.node)
                ));
            }
            last.say("own write not seen|stale read", Hue::Violation);
        }
        rows.push(last);
        let sentence = sentences.into_iter().next().unwrap_or_else(|| sentence(it, all));
        Figure::new(
            "Write model and read models",
            Content::Offsets(Offsets { sample: "a: 100 left", rows }),
            sentence,
        )
    }
}

impl Models {
    fn read_model(&self, it: &Cqrs, all: &All, id: NodeId, sentences: &mut Vec<String>) -> Row {
        let (name, writer, rows) = (all.name(id), all.disk(it.writer()), &all.disk(id).rows);
        let (lag, furthest) =
            (writer.log.position().saturating_sub(rows.last), self.furthest.get(&id));
        let wrong = match furthest {
            _ if rows.last > writer.log.position() => {
                Some(("ahead of the log|ahead", "has applied events that the log has lost"))
            }
            _ if rows.events > rows.last => {
                Some(("counted twice|twice", "has applied an event twice, so its rows are wrong"))
            }
            Some(furthest) if *furthest > rows.last => {
                Some(("went backwards|went back", "serves older rows than it has served before"))
            }
            _ if is_missed(it, all, rows.last) || rows.events < rows.last => {
                Some(("event lost", "has missed an event, and nobody will send it again"))
            }
            _ => None,
        };
        let style = |product| match wrong {
            _ if rows.product(product) == writer.rows.product(product) => {
                ("", Hue::Good, Fill::Light)
            }
            Some(_) => ("wrong", Hue::Violation, Fill::Solid),
            None => ("stale", Hue::Trying, Fill::Dashed),
        };
        let mut row = table(all, id, rows, &writer.rows, &style);
        match wrong {
            Some((status, sentence)) => {
                row.say(status, Hue::Violation);
                sentences.push(format!("{name} {sentence}"));
            }
            None => row.say(&format!("lag {lag}"), if lag > 0 { Hue::Trying } else { Hue::Quiet }),
        }
        row
    }
}

/// Whether the event after a position is overdue. Without following the log, it is sent once, and immediately.
fn is_missed(it: &Cqrs, all: &All, position: u32) -> bool {
    let next = all.disk(it.writer()).log.after(position).next();
    !it.follow && next.is_some_and(|next| next.event.at + it.lag < all.clock(it.writer()))
}

/// A model's row for each product of the write model.
fn table(
    all: &All,
    id: NodeId,
    rows: &Rows,
    known: &Rows,
    style: &dyn Fn(Key) -> (&'static str, Hue, Fill),
) -> Row {
    let mut row = Row::new(all.name(id), id);
    for (product, _) in known.products.iter() {
        let (note, hue, fill) = style(*product);
        row.push(Cell::new(&stock(*product, rows.product(*product).left), note, hue, fill));
    }
    row
}

fn log(it: &Cqrs, all: &All) -> Row {
    let log = &all.disk(it.writer()).log;
    let projected = it.readers().map(|id| all.disk(id).rows.last).min().unwrap_or(log.position());
    let cell = |at: u32| {
        let text = log.after(at).next().map(|it| match (it.event.event, it.stream) {
            (Event::Delivered(count), product) => format!("{product}: +{count}"),
            (Event::Sold(count), product) => format!("{product}: −{count}"),
        });
        let text = text.unwrap_or_default();
        if at == projected && is_missed(it, all, at) {
            return Cell::new(&text, "never arrived|lost", Hue::Violation, Fill::Dashed);
        }
        let fill = if at < projected { Fill::Light } else { Fill::Outline };
        Cell::new(&text, &format!("event {}", at + 1), Hue::Leading, fill)
    };
    let mut row = Row::new("event log|log", it.writer()).around(projected, log.position(), &cell);
    if it.read_models > 0 {
        let how = if it.follow {
            "read models pull events|pulled"
        } else {
            "each event is pushed once|pushed once"
        };
        row.say(how, Hue::Quiet);
    }
    for id in it.readers() {
        let (name, disk) = (all.name(id), all.disk(id));
        row.point(disk.rows.last, id, format!("{name} at {}|{name}", disk.rows.last));
        if let Some(Rows { last, .. }) = &disk.rebuilt {
            row.say(
                &format!(
                    "{name} is rebuilding: {last} of {}|rebuild: {last} of {0}|rebuilding",
                    row.end
                ),
                Hue::Trying,
            );
        }
    }
    row
}

fn results() -> Row {
    Row::new("query results|queries", NodeId(0))
}

/// The longest queue of requests.
fn queue(it: &Cqrs, all: &All, sentences: &mut Vec<String>) -> Row {
    let waiting = |id| match all.node(id) {
        Some(Node::Writer(server) | Node::Reader(server)) => server.requests.waiting(),
        _ => &[],
    };
    let id = it
        .readers()
        .chain([it.writer()])
        .max_by_key(|id| waiting(*id).len())
        .unwrap_or(it.writer());
    let (requests, name) = (waiting(id), all.name(id));
    let cell = |at: u32| {
        let (client, request) = requests[at as usize];
        let (kind, hue) = if request.event.is_some() {
            ("command", Hue::Leading)
        } else {
            ("query", Hue::Trying)
        };
        Cell::new(kind, all.name(client), hue, Fill::Light)
    };
    let (count, mut row) = (
        requests.len(),
        Row::new("request queue|queue", id).around(0, requests.len() as u32, &cell),
    );
    match count {
        0 => row.say("empty", Hue::Good),
        1..=2 => row.say(&format!("{count} waiting at {name}|{count} waiting"), Hue::Quiet),
        _ => {
            row.say(&format!("{count} waiting at {name}|{count} waiting"), Hue::Bad);
            sentences.push(format!("{name} is saturated: {count} requests wait in its queue"));
        }
    }
    row
}

fn sentence(it: &Cqrs, all: &All) -> String {
    let end = all.disk(it.writer()).log.position();
    let cut = it
        .readers()
        .filter(|id| all.node(*id).is_some() && !all.is_paused(*id))
        .find_map(|id| Some((id, obstacle(all, id, it.writer())?)));
    let stopped = it.readers().find_map(|id| obstacle(all, id, id)).filter(|_| it.follow);
    let behind = it.readers().find(|id| all.disk(*id).rows.last < end);
    let clients = (0..it.clients).map(NodeId).filter(|id| steps::stopped(all, *id).is_none());
    let is_alone =
        |id: &NodeId| it.readers().chain([it.writer()]).all(|model| all.is_cut(*id, model));
    if let Some(client) = clients.clone().find(is_alone) {
        return format!("{} reaches neither model", all.name(client));
    } else if let Some(obstacle) = { clients }.find_map(|id| obstacle(all, id, it.writer()))
        && cut.is_none()
    {
        let is_serving = it.readers().any(|id| steps::stopped(all, id).is_none());
        let queries = if is_serving { ", but read models still serve queries" } else { "" };
        return format!("Commands wait while {obstacle}{queries}");
    }
    match (cut, it.readers().find(|id| all.disk(*id).rebuilt.is_some()), behind) {
        (Some((id, obstacle)), ..) => {
            let who = if obstacle.starts_with(all.name(id)) { "it" } else { all.name(id) };
            match all.disk(id).rows.last < end {
                true if is_reachable(it, all, id) => {
                    format!("{obstacle}, so {who} falls behind and serves stale rows")
                }
                true => format!("{obstacle}, so {who} falls behind, but no client can query it"),
                false => format!(
                    "{obstacle}, so {who} gets no new events, but its rows are still up to date"
                ),
            }
        }
        _ if stopped.is_some() => format!(
            "{}, and will catch up from its position in the log",
            stopped.unwrap_or_default()
        ),
        (_, Some(id), _) if !it.beside => {
            format!("{} replays the log into the rows that it serves", all.name(id))
        }
        (_, Some(id), _) => format!(
            "{} replays the log into new rows, and serves queries from the old ones",
            all.name(id)
        ),
        (.., Some(id)) => format!(
            "{} has not applied the latest events yet, so its responses can be stale",
            all.name(id)
        ),
        _ if it.read_models == 0 => "One model handles both commands and queries".into(),
        _ => "Every read model has caught up with the event log".into(),
    }
}

/// Whether some running client can query a read model.
fn is_reachable(rules: &Cqrs, all: &All, reader: NodeId) -> bool {
    (0..rules.clients).any(|client| obstacle(all, NodeId(client), reader).is_none())
}

fn stock(product: Key, left: i64) -> String {
    format!("{product}: {left} left|{product}: {left}")
}
