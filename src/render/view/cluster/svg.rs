//! Writes the items of a cluster as SVG, for documents and thumbnails.

use super::ground::CUT_OFF;
use super::{Item, Scene, Subject, arrows, ground};
use crate::architecture::svg::framed;
use crate::arrows::place;
use crate::drawing::colours::Owners;
use crate::drawing::svg::elements;
use crate::explanation::Explanation;
use crate::geometry::{Point, Rect, point};
use crate::image::svg::Palette;
use crate::layout::Layout;
use crate::stage::verdict::Verdict;
use kernel::ids::NodeId;
use run::Sim;
use run::frame::Frame;

/// The opacity of a node that had no part in what the arrows show. The page's style sheet has the same.
const BYSTANDER_OPACITY: &str = ".55";
/// The opacity of the tint behind a crack. The style sheet has this one too.
const CUT_OFF_OPACITY: &str = ".35";

/// A document with the cluster of a run at its cursor, of which `frame` is the frame.
pub fn picture(
    sim: &dyn Sim,
    layout: &Layout,
    (frame, verdicts): (&Frame, &[Verdict]),
    explanation: &Explanation,
    palette: &Palette,
) -> String {
    let owners = &Owners::of(sim.figure().as_ref(), sim.info(), frame).with_past_faults(sim);
    let scene = Scene { info: sim.info(), layout, frame, owners, verdicts };
    let reserved = arrows::reserved(layout, frame, owners);
    let marks = place(layout, &explanation.events, &reserved);

    // Beside numbered arrows, the name of a message would read as a part of the explanation.
    let whole_stage = [Rect::spanned(Point::default(), point(layout.size.0, layout.size.1))];
    let has_arrows = marks.iter().any(|mark| mark.arrow.is_some());
    let unlabelled = if has_arrows { &whole_stage[..] } else { &reserved };
    let messages =
        [scene.messages(unlabelled, &|id| Some(sim.message(id)?.label)), arrows::item(&marks)];
    document(&scene, &explanation.bystanders, &messages, palette)
}

fn document(scene: &Scene, bystanders: &[NodeId], messages: &[Item], palette: &Palette) -> String {
    let recedes =
        |item: &Item| matches!(item.subject, Subject::Node(id) if bystanders.contains(&id));
    let (receding, nodes): (Vec<Item>, Vec<Item>) = scene.nodes().into_iter().partition(recedes);

    let mut body = items(
        &[ground(scene.layout, scene.frame, false), scene.activity(), nodes].concat(),
        palette,
    );
    if !receding.is_empty() {
        body +=
            &format!("<g opacity=\"{BYSTANDER_OPACITY}\">\n{}</g>\n", items(&receding, palette));
    }
    body += &items(&[&scene.dials(), messages].concat(), palette);
    framed(&body, scene.layout.size, scene.layout.size, palette)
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
                None if layer.name == CUT_OFF => {
                    format!("<g opacity=\"{CUT_OFF_OPACITY}\">{drawn}</g>\n")
                }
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
