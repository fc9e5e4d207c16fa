//! Draws the figure of a pattern, at any size from a thumbnail to half of the stage.
//!
//! Each kind has a file with a function `draw`, which fills a canvas and returns the height that it has used.
//! Nothing is scaled, since text would become too small: a kind leaves out what has no room, and says so.

mod canvas;
mod causality;
mod cause;
mod chart;
pub mod defects;
mod graph;
mod grid;
mod hash_trees;
mod histogram;
mod ledger;
mod legend;
pub(crate) mod need;
mod offsets;
mod plot;
mod pools;
mod quorums;
mod ring;
pub mod scales;
pub mod sequence;
mod steps;
mod timeline;
mod tree;
pub mod waterfall;

use crate::drawing::{Colour, Font};
use crate::geometry::{Rect, point};
use canvas::Canvas;
use pattern::figure::{Content, Figure};
use run::frame::Frame;

pub use crate::drawing::Item;
pub use crate::drawing::svg::items as to_svg;

/// The height of a panel's title.
const TITLE: f64 = 24.0;
/// The space between two panels.
const GAP: f64 = 18.0;
/// The smallest panel, with its title.
pub const SMALLEST: (f64, f64) = (306.0, 140.0);

/// The items of a figure, within a rectangle of this size.
pub fn draw(figure: &Figure, frame: &Frame, size: (f64, f64)) -> Vec<Item> {
    draw_panels(figure, frame, size, &|content, canvas| match content {
        Content::Grid(it) => grid::draw(it, canvas),
        Content::Tree(it) => tree::draw(it, canvas),
        Content::Pools(it) => pools::draw(it, canvas),
        Content::Histogram(it) => histogram::draw(it, canvas),
        Content::Waterfall(it) => waterfall::draw(it, canvas),
        Content::Causality(it) => causality::draw(it, canvas),
        Content::Graph(it) => graph::draw(it, canvas),
        Content::Ledger(it) => ledger::draw(it, canvas),
        Content::Quorums(it) => quorums::draw(it, canvas),
        Content::HashTrees(it) => hash_trees::draw(it, canvas),
        Content::Plot(it) => plot::draw(it, canvas),
        Content::Ring(it) => ring::draw(it, canvas),
        Content::Timeline(it) => timeline::draw(it, &figure.outages, canvas),
        Content::Steps(it) => steps::draw(it, canvas),
        Content::Offsets(it) => offsets::draw(it, canvas),
    })
}

/// The same for grids alone, so that the page's first picture needs no code of other kinds.
pub fn draw_grids(figure: &Figure, frame: &Frame, size: (f64, f64)) -> Vec<Item> {
    draw_panels(figure, frame, size, &|content, canvas| match content {
        Content::Grid(it) => grid::draw(it, canvas),
        _ => 0.0,
    })
}

fn draw_panels(
    figure: &Figure,
    frame: &Frame,
    size: (f64, f64),
    draw_kind: &dyn Fn(&Content, &mut Canvas) -> f64,
) -> Vec<Item> {
    let mut items = Vec::new();
    let (cause, size) = cause::draw(figure, frame, size);
    let areas = areas(figure.panels.len(), size);
    for (index, (panel, area)) in figure.panels.iter().zip(areas).enumerate() {
        let mut canvas = Canvas::new(frame, area.width(), area.height() - TITLE);
        let used = draw_kind(&panel.content, &mut canvas);
        let (font, corner) = (Font::bold(13.0), point(area.left, area.top));
        let fitted = canvas.fit_or_cut(font, &panel.title, area.width());
        let title = vec![font.write(&fitted, point(0.0, 13.0), Colour::Ink).into()];
        let heading =
            Item { at: corner, ..Item::new(&index.to_string(), canvas.words(&panel.title), title) };
        let offset = corner + point(0.0, TITLE + ((canvas.height - used) / 2.0).max(0.0));
        let placed =
            |it: Item| Item { key: format!("{index} {}", it.key), at: it.at + offset, ..it };
        items.extend([heading].into_iter().chain(canvas.items.into_iter().map(placed)));
    }
    items.extend(cause);
    items
}

/// The areas of as many panels as have room: above each other, or else side by side.
pub(crate) fn areas(count: usize, (width, height): (f64, f64)) -> Vec<Rect> {
    let whole = Rect { left: 0.0, top: 0.0, right: width, bottom: height };
    let half = point((width - GAP) / 2.0, (height - GAP) / 2.0);
    match count {
        2.. if half.y >= SMALLEST.1 && width < 2.4 * height => {
            vec![Rect { bottom: half.y, ..whole }, Rect { top: half.y + GAP, ..whole }]
        }
        2.. if half.x >= SMALLEST.0 => {
            vec![Rect { right: half.x, ..whole }, Rect { left: half.x + GAP, ..whole }]
        }
        _ => vec![whole],
    }
}

/// The text equivalent of a figure: a line for each item that says something.
pub fn describe(items: &[Item]) -> impl Iterator<Item = &str> {
    items.iter().map(|it| it.description.as_str()).filter(|it| !it.is_empty())
}
