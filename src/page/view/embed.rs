//! The embedded page, in which the run can only be watched.
//!
//! `&embed=1` in the link asks for it, and `&present=1` also starts a presentation. An embedded
//! page changes no scenario, stores nothing in the browser, ignores keys that it does not need, and
//! has a link to the full page at the same moment.

use crate::view::controls::{icon, icon_button, value_of};
use crate::view::notices;
use crate::view::props::Page;
use compare::Side;
use kernel::time::Time;
use page_core::command::Command;
use page_core::comparison::{divergence, names};
use page_core::share::command::ShareCommand;
use view::{icons, text};
use yew::prelude::*;

impl Page<'_> {
    pub fn embedded(&self) -> Html {
        let info = self.pane().session.info();
        let title = self.pane().title();
        // If the link cannot be opened, no other run is shown, because readers would think that it
        // is the linked one.
        let failed = !self.model.sharing.is_linked();
        html! {
            <div class={classes!("app", "embed", self.model.presenting())} ref={self.refs.root.clone()}>
                <header class="bar">
                    <svg class="logo" viewBox="0 0 18 24" aria-hidden="true"><path d="M5 2l7 9-5 3 8 8" /></svg>
                    <h1>{ if failed { "Faultline" } else { title.as_str() } }</h1>
                    if !failed { <span class="of">{ info.name }</span> }
                    <span class="gap" />
                    { self.way_out() }
                </header>
                { notices::notices(&self.model.notices, &self.send.run) }
                if !failed {
                    { self.watched() }
                    if self.model.present.is_some() {
                        <div class="embedded-charts" inert=true>{ self.charts() }</div>
                        { self.deck() }
                    } else {
                        <div class="narrations">{ for Side::BOTH.map(|it| self.caption(it)) }</div>
                        { self.scrubber() }
                    }
                    <p class="visually-hidden" aria-live="polite">{ self.model.announcement() }</p>
                }
            </div>
        }
    }

    /// The stages. If there is not enough space for two, only the left one is shown, with a message
    /// about the other.
    fn watched(&self) -> Html {
        let stage = |side: Side| self.whole_stage(side, notices::notices(&[], &self.send.run));
        if self.model.comparison.pair().is_none() {
            return html! { <div class="shown" inert=true>{ stage(Side::A) }</div> };
        }
        let halves = Side::BOTH.map(|side| {
            let name = self
                .model
                .panes
                .on(side)
                .map(|pane| names::name(&pane.session, pane.overtaken.is_edited));
            html! {
                <div class="half" key={divergence::word(side)}>
                    <p class="named">{ name.unwrap_or_default() }</p>
                    { stage(side) }
                </div>
            }
        });
        html! {
            <>
                <p class="hidden-side">{ "This run is compared with another one: open it in Faultline to see both." }</p>
                <div class="shown two" inert=true>{ for halves }</div>
            </>
        }
    }

    /// The link to the full page. It opens at the time at which it is clicked.
    fn way_out(&self) -> Html {
        let onclick = self.send.run.reform(|event: MouseEvent| {
            event.prevent_default();
            Command::Sharing(ShareCommand::OpenWhole)
        });
        html! {
            <a class="button" target="_blank" rel="noopener" href={self.model.browser.address.clone()} {onclick}>
                { "Open" }<span class="long">{ "in Faultline" }</span>
            </a>
        }
    }

    fn scrubber(&self) -> Html {
        let run = &self.send.run;
        let do_it = |command: Command| run.reform(move |_: MouseEvent| command.clone());
        let playing = self.model.playback.is_playing();
        let (path, name) = if playing { (icons::PAUSE, "Pause") } else { (icons::PLAY, "Play") };
        let (now, until) = (self.pane().session.now(), self.pane().session.scenario().until);
        let seek = run.reform(|event: InputEvent| {
            let ms: u64 = value_of(&event).parse().unwrap_or_default();
            Command::Seek(Time(ms * 1_000))
        });
        html! {
            <footer class="time" aria-label="Time"><div class="transport">
                <button type="button" class="play" id="play" aria-label={name} title={name}
                    onclick={do_it(Command::TogglePlay)}>{ icon(path) }</button>
                { icon_button(icons::STEP_BACK, "Step back", do_it(Command::StepBack)) }
                { icon_button(icons::STEP, "Next event", do_it(Command::Step)) }
                <input type="range" id="scrubber" aria-label="Moment" title="Moment" min="0" step="1"
                    max={(until.0 / 1_000).to_string()} value={(now.0 / 1_000).to_string()}
                    aria-valuetext={text::clock(now)} oninput={seek} />
                <output class="readout" id="readout" aria-label="Time" />
            </div>
            if self.pane().stage().is_design() {
                <div class="embedded-charts" inert=true>{ self.charts() }</div>
            }
            </footer>
        }
    }
}
