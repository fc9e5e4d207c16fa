//! The popover of a card or an edge: its usual settings, and all the others.

use crate::view::canvas::advanced::Advanced;
use crate::view::canvas::fields::{Fields, keep_deletion};
use crate::view::canvas::settings;
use crate::view::memo::{MemoView, memo};
use crate::view::props::Page;
use page_core::command::{Command, Selection};
use page_core::design::command::{CanvasCommand, Section};
use page_core::design::flow::Flow;
use page_core::design::{Toolkit, statements};
use page_core::shared::ByAddress;
use page_core::stage::command::{CardsCommand, StageCommand};
use pattern::editor::{Change, Part};
use scenario::Scenario;
use std::rc::Rc;
use yew::prelude::*;

const SECTIONS: [(Section, &str); 2] =
    [(Section::Settings, "Settings"), (Section::Advanced, "Advanced")];

/// What the popover contains.
pub fn popover(page: &Page, part: Part) -> Html {
    let (canvas, pane, run) = (&page.model.canvas, page.pane(), &page.send.run);
    let Some(diagram) = pane.diagram.as_ref() else { return html! {} };
    let button = |(section, label): (Section, &'static str)| {
        html! {
            <button type="button" aria-pressed={(section == canvas.section()).to_string()}
                onclick={run.reform(move |_| Command::Canvas(CanvasCommand::Show(section)))}>{ label }</button>
        }
    };

    let name = |block: usize| diagram.architecture.blocks[block].name.clone();
    let outgoing =
        diagram.architecture.edges.iter().filter(|edge| Part::Block(name(edge.from)) == part);
    let form = PartForm {
        called: outgoing.map(|edge| name(edge.to)).collect(),
        unpin: match page.model.menu.target() {
            Some((Selection::NodeGroup(card), _)) => diagram.unpin(card),
            _ => None,
        },
        part,
        is_advanced: canvas.section() == Section::Advanced,
        scenario: ByAddress(Rc::clone(pane.session.scenario())),
        flows: canvas.flows().cloned(),
        refusal: canvas.refusal().cloned(),
        run: run.clone(),
    };

    html! {
        <div class="popover" onkeydown={keep_deletion}>
            <div class="sections">{ for SECTIONS.map(button) }</div>
            { memo(form) }
            if let Some(sentence) = canvas.refusal() {
                <p class="error" role="alert">{ sentence.as_str() }</p>
            }
        </div>
    }
}

/// The settings of a part. They are read again when the design changes, and not while its run plays.
#[derive(PartialEq)]
struct PartForm {
    part: Part,
    is_advanced: bool,
    scenario: ByAddress<Scenario>,
    /// The blocks that it has an edge to.
    called: Vec<String>,
    flows: Option<ByAddress<Vec<Flow>>>,
    unpin: Option<Change>,
    /// After a refusal, the fields return to their values.
    refusal: Option<ByAddress<String>>,
    run: Callback<Command>,
}

impl MemoView for PartForm {
    fn view(&self) -> Html {
        let (part, run) = (&self.part, &self.run);
        let lines = statements(&self.scenario);
        let Some(editor) = self.scenario.pattern.editor else { return html! {} };
        let Some(form) = (editor.form)(&lines, part) else { return html! {} };
        if self.is_advanced {
            return html! { <Advanced part={part.clone()} {form} run={run.clone()} /> };
        }

        let fields = Fields { part, form: &form, run };
        let (rows, connect) = match part {
            Part::Block(name) => {
                let mut callable = (editor.callable)(&lines, name);
                callable.retain(|block| !self.called.contains(block));
                let toolkit = Toolkit::of(self.scenario.pattern);
                let controls =
                    toolkit.map_or(Vec::new(), |toolkit| (toolkit.block_controls)(&lines, name));
                (settings::block(&fields, name, &controls), settings::connect(name, callable, run))
            }
            Part::Edge(from, to) => (settings::edge(&fields, from, to), html! {}),
        };
        html! {
            <>
                { rows }
                if let Some(flows) = &self.flows { { settings::requests(&fields, flows) } }
                <div class="row end">
                    { connect }
                    if let Some(unpin) = self.unpin.clone() {
                        <button type="button" class="button" onclick={run.reform(move |_| Command::Design(unpin.clone()))}>{ "Unpin" }</button>
                    }
                    if matches!(part, Part::Block(_)) {
                        <button type="button" class="button" onclick={run.reform(|_| Command::Stage(StageCommand::Cards(CardsCommand::Duplicate)))}>{ "Duplicate" }</button>
                    }
                    <button type="button" class="button" onclick={run.reform(|_| Command::Canvas(CanvasCommand::Delete(None)))}>{ "Delete" }</button>
                </div>
            </>
        }
    }
}
