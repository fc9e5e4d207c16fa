//! The line below the headline: the faults, a sentence, the place in the story, and what follows the story.

use crate::dom::standalone;
use crate::view::controls::icon;
use crate::view::memo::{MemoView, memo};
use crate::view::props::Page;
use crate::view::stage::chips::chips;
use compare::Side;
use kernel::time::Time;
use page_core::account::Chip;
use page_core::command::Command;
use page_core::comparison::command::ComparisonCommand;
use page_core::gallery::address::{self, PROBLEMS_PAGE};
use page_core::gallery::advice::FIRST_STEPS;
use page_core::narration::{Caption, Progress, Source};
use page_core::tables::command::TablesCommand;
use scenario::facts;
use view::icons;
use yew::prelude::*;

impl Page<'_> {
    /// The caption line of a pane.
    pub fn caption(&self, side: Side) -> Html {
        let Some(pane) = self.model.panes.on(side) else { return html! {} };
        let (caption, labels) = (pane.narration.caption().clone(), &pane.session.frame().labels);
        let has_path = side == Side::A && !self.model.browser.embedded && !standalone::is_on();
        memo(Line {
            // A story's captions tell its faults themselves.
            chips: if caption.source == Source::Live {
                pane.account.chips.clone()
            } else {
                Vec::new()
            },
            edit: self.run_on(side).clone(),
            finished_step: caption.finished_step.filter(|_| has_path),
            subject: caption.node.map(|it| labels.of(it).into()),
            caption,
            offer: self.tool(|tools| tools.offer),
            leads_on: !self.model.panes.are_two() && !self.model.browser.embedded,
            is_announced: !self.model.panels.layout.silent,
            run: self.send.run.clone(),
        })
    }
}

#[derive(PartialEq)]
struct Line {
    caption: Caption,
    chips: Vec<Chip>,
    /// Sends a command to its own pane.
    edit: Callback<Command>,
    /// The label of the node that the caption is about.
    subject: Option<String>,
    /// The next step after a fault of the user's.
    offer: Html,
    /// Whether the remedy and the next story can be opened here.
    leads_on: bool,
    /// The step of the path for beginners that has ended. The path also leads on from a comparison with its fix.
    finished_step: Option<usize>,
    /// Whether screen readers say the story's captions. They never say the live sentence, which changes too often.
    is_announced: bool,
    run: Callback<Command>,
}

impl MemoView for Line {
    fn view(&self) -> Html {
        let Caption { source, progress, has_remedy, next_story, .. } = &self.caption;
        let class = match source {
            Source::Live => "live",
            Source::Note => "told",
            Source::Lesson => "told moral",
        };
        let press = |command: Command| self.run.reform(move |_: MouseEvent| command.clone());
        // At the end of the path, its last pattern has more to tell.
        let is_on_path = self.finished_step.is_some_and(|step| step + 1 < FIRST_STEPS.len());
        let is_spoken = self.is_announced && *source != Source::Live;
        html! {
            <div class="narration">
                <div class="line" role="group" aria-label="Caption">
                    <div class="said">
                        { chips(&self.chips, &self.edit) }
                        <p {class} role="log" aria-live={(!is_spoken).then_some("off")} aria-atomic="true">{ self.words() }</p>
                    </div>
                    <div class="onward">
                        if self.leads_on && *has_remedy {
                            <button type="button" class="button primary" title="Run this story beside the same trouble with its remedy"
                                onclick={press(Command::Comparison(ComparisonCommand::Remedy))}>
                                { icon(icons::BESIDE) }{ "Run the fix" }
                            </button>
                        }
                        if let Some(story) = next_story.as_ref().filter(|_| self.leads_on && !is_on_path) {
                            <button type="button" class="button" title={format!("Next story: {}", story.title)}
                                onclick={press(Command::OpenStory(story.0.clone()))}>{ "Next story" }</button>
                        }
                        { self.offer.clone() }
                        { for self.finished_step.map(|step| self.after_step(step)) }
                    </div>
                    { for progress.map(|it| self.beats(it)) }
                </div>
            </div>
        }
    }
}

impl Line {
    /// The sentence. The node that is marked on the stage has the colour of its mark.
    fn words(&self) -> Html {
        let text = &self.caption.text;
        let found = self.subject.as_ref().and_then(|label| {
            let at = facts::find(&text.to_ascii_lowercase(), &label.to_ascii_lowercase())?;
            Some(at..at + label.len())
        });
        let Some(label) = found else { return html! { text } };
        html! { <>{ &text[..label.start] }<b>{ &text[label.clone()] }</b>{ &text[label.end..] }</> }
    }

    /// The button that leads on from a step of the path for beginners.
    fn after_step(&self, finished: usize) -> Html {
        let (next, count) = (finished + 1, FIRST_STEPS.len());
        let (label, title, command) = match FIRST_STEPS.get(next) {
            Some(step) => (
                format!("Next step: {} of {count}", next + 1),
                format!("New to distributed systems? {}", step.question),
                Command::OpenFirstStep(next),
            ),
            None => (
                "Find your problem".into(),
                format!(
                    "That was the last of {count} steps for beginners. Continue with “{}”",
                    address::title(Some(PROBLEMS_PAGE))
                ),
                Command::Tables(TablesCommand::Open(PROBLEMS_PAGE)),
            ),
        };
        let onclick = self.run.reform(move |_: MouseEvent| command.clone());
        html! { <button type="button" class="button" {title} {onclick}>{ label }</button> }
    }

    fn beats(&self, progress: Progress) -> Html {
        let Progress { begun, count, previous, next } = progress;
        // A disabled button would lose the focus.
        let button = |path: &'static str, name: &'static str, to: Option<Time>| {
            let onclick = to.map(|at| self.run.reform(move |_: MouseEvent| Command::Seek(at)));
            html! {
                <button type="button" class="button plain" aria-label={name} title={name}
                    aria-disabled={to.is_none().then_some("true")} {onclick}>{ icon(path) }</button>
            }
        };
        html! {
            <div class="beats">
                { button(icons::BACK, "Previous caption", previous) }
                <span class="beat">{ format!("{begun} of {count}") }</span>
                { button(icons::FORTH, "Next caption", next) }
            </div>
        }
    }
}
