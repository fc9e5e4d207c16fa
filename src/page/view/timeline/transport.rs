//! The controls for time: buttons that move the cursor, and the timeline.

use crate::view::controls::{icon, icon_button, option, value_of};
use crate::view::memo::{MemoView, memo, memo_of};
use crate::view::props::Page;
use crate::view::timeline::spacetime;
use crate::view::timeline::tools::{fold, tools};
use compare::Side;
use kernel::prose;
use kernel::time::Time;
use page_core::command::Command;
use page_core::playback::{Pace, SPEEDS};
use page_core::shared::ByAddress;
use page_core::stage::Stage;
use page_core::timeline::steps::RunStep;
use scenario::{BranchId, Scenario};
use std::rc::Rc;
use view::{icons, text};
use yew::prelude::*;

/// The footer. `until` is the button “Run until”, with its form.
pub fn timing(page: &Page, transport: Transport, until: Html) -> Html {
    let timeline_state = &page.pane().timeline;
    let run = &page.send.run;
    let fold = fold(timeline_state, Stage::of(transport.scenario.pattern), run);
    let transport = Rc::new(transport);
    html! {
        <footer class={classes!("time", timeline_state.is_line().then_some("folded"))} aria-label="Time">
            <div>{ spacetime::edge(timeline_state, run) }</div>
            <div class="transport">
                { memo(Buttons(Rc::clone(&transport))) }
                { until }
                { memo(Choices(transport)) }
                { fold }
            </div>
            { page.charts() }
            <div class="strip">{ page.tool(|tools| tools.spacetime) }</div>
        </footer>
    }
}

/// What the buttons for time depend on.
#[derive(PartialEq)]
pub struct Transport {
    pub playing: bool,
    /// The index of the speed.
    pub speed: usize,
    /// Whether time slows down around interesting moments.
    pub auto: bool,
    /// How automatic slow motion changes the speed.
    pub pace: Pace,
    /// The steps before and after the cursor.
    pub moments: [Option<RunStep>; 2],
    /// The number of notes, and the time of the next one.
    pub notes: Option<(usize, Time)>,
    /// The scenario with all its branches.
    pub document: ByAddress<Scenario>,
    /// The shown branch.
    pub branch: BranchId,
    /// The scenario of the shown branch.
    pub scenario: ByAddress<Scenario>,
    /// Whether the space-time diagram is shown.
    pub diagram: bool,
    /// The active pane, if there are two.
    pub here: Option<Side>,
    pub run: Callback<Command>,
}

/// The buttons that move the cursor, and the speed.
#[derive(PartialEq)]
struct Buttons(Rc<Transport>);

impl MemoView for Buttons {
    fn view(&self) -> Html {
        let props = &self.0;
        let run = &props.run;
        let do_it = |command: Command| run.reform(move |_: MouseEvent| command.clone());
        let auto = props.auto;
        let [before, after] = [&props.moments[0], &props.moments[1]].map(Option::as_ref);
        let pace = match props.pace {
            Pace::Even => "",
            Pace::Slow => "slower",
            Pace::Quick => "faster",
        };
        let (path, name) =
            if props.playing { (icons::PAUSE, "Pause") } else { (icons::PLAY, "Play") };
        html! {
            <>
                { moment(icons::MOMENT_BEFORE, "Previous moment", "P", before, do_it(Command::PreviousMoment)) }
                { icon_button(icons::STEP_BACK, "Step back (,)", do_it(Command::StepBack)) }
                <button type="button" class="play" id="play" aria-label={name} title={format!("{name} (Space)")}
                    onclick={do_it(Command::TogglePlay)}>{ icon(path) }</button>
                { icon_button(icons::STEP, "Next event (.)", do_it(Command::Step)) }
                { moment(icons::MOMENT_AFTER, "Next moment", "N", after, do_it(Command::NextMoment)) }
                <output class="readout" id="readout" aria-label="Time" />
                { speeds(props.speed, run) }
                <button type="button" class={classes!("button", "plain", "auto", auto.then_some("chosen"))}
                    aria-pressed={auto.to_string()} title="Slow down around elections, faults and violations, and speed up between them"
                    onclick={do_it(Command::Auto(!auto))}>
                    { icon(icons::PACE) }<span class="pace">{ if auto && !pace.is_empty() { pace } else { "auto" } }</span>
                </button>
            </>
        }
    }
}

/// The list of speeds, with the index of the chosen one.
fn speeds(chosen: usize, run: &Callback<Command>) -> Html {
    let run = run.clone();
    memo_of((chosen, run.clone()), move || {
        let speed =
            run.reform(|event: Event| Command::Speed(value_of(&event).parse().unwrap_or(0)));
        html! {
            <select class="quiet-field" aria-label="Speed" title="How fast the run plays" onchange={speed}>
                { for SPEEDS.iter().enumerate().map(|(index, (_, name))| option(&index.to_string(), name, index == chosen)) }
            </select>
        }
    })
}

/// The branch, the next moment, the end, and the view of the timeline.
#[derive(PartialEq)]
struct Choices(Rc<Transport>);

impl MemoView for Choices {
    fn view(&self) -> Html {
        let props = &self.0;
        let next = props.run.reform(|_: MouseEvent| Command::NextMoment);
        html! {
            <>
                { branch_ids(props) }
                <span class="next">
                    if let Some(after) = &props.moments[1] {
                        <button type="button" class="quiet-field" title={format!("To {} (N)", text::clock(after.at))}
                            onclick={next}>{ format!("next: {}", after.words) }</button>
                    }
                </span>
                if props.scenario.goal.is_some() {
                    <span class="ends">
                        { format!("until {}", props.scenario.end_in_words(&props.scenario.end())) }
                    </span>
                }
                if let Some((count, at)) = props.notes {
                    <button type="button" class="button to-note" title={format!("To the note at {}", text::clock(at))}
                        onclick={props.run.reform(move |_| Command::Seek(at))}>{ prose::count(count, "note") }</button>
                }
                { tools(props.diagram, Stage::of(props.scenario.pattern), props.here, &props.run) }
            </>
        }
    }
}

/// A button that goes to an interesting moment, with its description.
fn moment(
    path: &'static str,
    name: &'static str,
    key: &'static str,
    moment: Option<&RunStep>,
    onclick: Callback<MouseEvent>,
) -> Html {
    let title = match moment {
        Some(it) => format!("{name}: {}, at {} ({key})", it.words, text::clock(it.at)),
        None => format!("{name} ({key}): there is none"),
    };
    html! {
        <button type="button" class="button plain moment" aria-label={title.clone()} {title}
            disabled={moment.is_none()} {onclick}>{ icon(path) }</button>
    }
}

/// The list of branches.
fn branch_ids(props: &Transport) -> Html {
    let document = &props.document;
    if document.branches.is_empty() || matches!(props.branch, BranchId::Trial(_)) {
        return html! {};
    }
    let branch_ids: Vec<BranchId> = document.branch_ids().collect();
    let options = branch_ids.iter().enumerate().map(|(index, branch)| {
        option(&index.to_string(), &document.branch_name(*branch), *branch == props.branch)
    });
    let options: Html = options.collect();
    let onchange = props.run.reform(move |event: Event| {
        let chosen =
            value_of(&event).parse().ok().and_then(|it: usize| branch_ids.get(it).copied());
        Command::ShowBranch(chosen.unwrap_or_default())
    });
    html! {
        <label class="course">
            { icon(icons::BRANCH) }
            <select class="quiet-field" aria-label="Branch" title="Show another branch" {onchange}>{ options }</select>
        </label>
    }
}
