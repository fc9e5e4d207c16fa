//! Writes the items of a cluster as SVG, for documents and thumbnails.

use super::{Item, Scene, ground};
use crate::architecture::svg::framed;
use crate::drawing::colours::Owners;
use crate::drawing::svg::elements;
use crate::geometry::Point;
use crate::image::svg::Palette;
use crate::layout::Layout;
use crate::stage::verdict::Verdict;
use kernel::ids::MessageId;
use run::Sim;
use run::frame::Frame;

/// A document with the cluster of a run at its cursor, of which `frame` is the frame. `lost` has the positions of recently
/// lost messages.
pub fn picture(
    sim: &dyn Sim,
    layout: &Layout,
    (frame, verdicts): (&Frame, &[Verdict]),
    lost: &[Point],
    palette: &Palette,
) -> String {
    let owners = &Owners::of(sim.figure().as_ref(), sim.info(), frame);
    let scene = Scene { info: sim.info(), layout, frame, owners, verdicts };
    document(&scene, lost, &|id| Some(sim.message(id)?.label), palette)
}

/// A document with a scene. `content` tells what a message in flight says.
pub(crate) fn document(
    scene: &Scene,
    lost: &[Point],
    content: &dyn Fn(MessageId) -> Option<String>,
    palette: &Palette,
) -> String {
    let mut all = ground(scene.layout, scene.frame, false);
    all.extend(scene.activity());
    all.extend(scene.nodes());
    all.push(scene.messages(lost, content));
    framed(&items(&all, palette), scene.layout.size, scene.layout.size, palette)
}

/// Some items, without what is invisible.
pub(crate) fn items(items: &[Item], palette: &Palette) -> String {
    let mut out = String::new();
    for item in items {
        let mut body = String::new();
        for layer in &item.layers {
            let drawn = elements(&layer.elements, palette);
            body += &match &layer.transform {
                Some(transform) => format!("<g transform=\"{transform}\">{drawn}</g>\n"),
                None => drawn,
            };
        }

        if item.at == Point::default() {
            out += &body;
        } else {
            out += &format!("<g transform=\"translate({})\">\n{body}</g>\n", item.at);
        }
    }
    match out.is_empty() {
        true => out,
        false => format!("<g stroke-linecap=\"round\" stroke-linejoin=\"round\">\n{out}</g>\n"),
    }
}
