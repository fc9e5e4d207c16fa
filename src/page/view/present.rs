//! The presentation: a large text below a large stage, a title over the whole page, and a row of
//! buttons.

use crate::dom::standalone;
use crate::view::controls::{icon, icon_button, icon_tool};
use crate::view::props::Page;
use compare::Side;
use page_core::command::Command;
use page_core::comparison::divergence::word;
use page_core::present::command::PresentCommand;
use page_core::present::slides::Slide;
use page_core::present::{DECK, DECK_CURRENT, Present};
use view::{icons, text};
use yew::prelude::*;

impl Page<'_> {
    /// The presentation over the page.
    pub fn deck(&self) -> Html {
        let Some(present) = self.model.present.as_ref() else { return html! {} };
        let sides = || Side::BOTH.into_iter().filter_map(|it| Some((it, self.model.panes.on(it)?)));
        let aside =
            sides().find(|(side, pane)| pane.session.branch() != present.branch_ids[side.index()]);
        let branch = aside.map(|(_, pane)| pane.session.document().run_name(pane.session.branch()));
        let mut patterns: Vec<_> = sides().map(|(_, pane)| pane.session.info()).collect();
        patterns.dedup_by_key(|it| it.id);
        let session = &self.pane().session;
        let about = match patterns[..] {
            [one] if one.name == present.slides[0].words => one.summary.into(),
            // The slides show one run, whose option and question have to be known.
            [_] if session.document().proposal.has_table() => {
                let proposal = &session.document().proposal;
                let option = format!("Option: {}", proposal.option_name(session.option()));
                [option.as_str(), session.question()].join(" · ").trim_end_matches(" · ").into()
            }
            [one] => one.name.into(),
            [left, right, ..] => format!("{} | {}", left.name, right.name),
            [] => String::new(),
        };
        let before = present.slides[1..present.at.max(1)].last();
        let told = before.and_then(|it| self.model.panes.on(it.side?)).unwrap_or(self.pane());
        let caption = &aside.map_or(told, |it| it.1).narration.caption();
        let is_story = caption.progress.is_some();
        let passing = before.filter(|_| !is_story && aside.is_none()).map(|it| &it.words);
        let deck = Deck {
            present,
            branch: branch.unwrap_or_default(),
            about,
            passing: passing.unwrap_or(&caption.text),
            has_left: is_story && self.pane().session.now() > present.slide().at,
            embedded: self.model.browser.embedded,
        };
        deck.view(self.model.playback.is_playing(), &self.send.run)
    }
}

/// Notes of up to this many characters get the largest and the second largest font.
const LARGE: [usize; 2] = [70, 150];

/// The presentation, and what its slides show of the page.
struct Deck<'a> {
    present: &'a Present,
    /// The name of the shown branch, if it is a what-if branch.
    branch: String,
    /// The text below the title.
    about: String,
    /// The text between two slides and in a what-if branch: the pane's caption, or else that of the slide before.
    passing: &'a str,
    /// Whether a story has run on beyond the slide, whose text may no longer be true.
    has_left: bool,
    embedded: bool,
}

impl Deck<'_> {
    /// The slide, over and below the stage.
    fn view(&self, playing: bool, run: &Callback<Command>) -> Html {
        let act =
            |act: PresentCommand| run.reform(move |_: MouseEvent| Command::Present(act.clone()));
        let last = self.present.slides.len() - 1;
        let caption = format!("{} / {}", self.present.at + 1, last + 1);
        let playing = playing && self.present.playing_to.is_none();
        let (path, name) =
            if playing { (icons::PAUSE, "Pause (P)") } else { (icons::PLAY, "Let it run (P)") };
        html! {
            <section class="deck" id={DECK} tabindex="-1" aria-label="Presentation">
                if !self.present.is_title() {
                    <h1 class="visually-hidden">{ &self.present.slides[0].words }</h1>
                }
                { self.words(run) }
                if self.present.overview {
                    { self.list(run) }
                }
                <div class="deck-bar">
                    <progress max={last.to_string()} value={self.present.at.to_string()} aria-label="Progress" />
                    <div class="row">
                        { icon_tool(icons::BACK, "Previous slide (←)".into(), self.present.at == 0 && !self.present.is_aside(), act(PresentCommand::Previous)) }
                        <span class="count" aria-label={format!("Slide {} of {}", self.present.at + 1, last + 1)}>{ caption }</span>
                        { icon_tool(icons::FORTH, "Next slide (→)".into(), self.present.at == last && !self.present.is_aside(), act(PresentCommand::Next)) }
                        <span class="range" title="The part of the run that leads to this slide">{ self.range() }</span>
                        <span class="gap" />
                        { icon_button(path, name, act(PresentCommand::Play)) }
                        if !self.embedded {
                            { icon_button(icons::GRID, "All slides (O)", act(PresentCommand::Overview)) }
                            { icon_button(icons::FULL, "Full screen (F)", act(PresentCommand::FullScreen)) }
                        }
                        { icon_button(icons::CLOSE, "End the presentation (Esc)", act(PresentCommand::Leave)) }
                    </div>
                </div>
            </section>
        }
    }

    /// The time range from the previous slide to this one.
    fn range(&self) -> String {
        let Present { slides, at, .. } = self.present;
        let Some(before) = at.checked_sub(1) else { return String::new() };
        let [from, to] = [before, *at].map(|it| text::clock(slides[it].at));
        format!("{} – {to}", from.trim_end_matches(" s"))
    }

    /// The text of the slide. A click goes to the next slide, a swipe in either direction.
    fn words(&self, run: &Callback<Command>) -> Html {
        let point = |act: fn(f64) -> PresentCommand| {
            run.reform(move |event: PointerEvent| {
                Command::Present(act(f64::from(event.client_x())))
            })
        };
        let slide = self.present.slide();
        let body = if self.present.is_aside() {
            html! {
                <div class="aside">
                    <p class="small">{ &self.branch }</p>
                    <p class="passing" aria-hidden="true">{ self.passing }</p>
                    <button type="button" class="button primary"
                        onclick={run.reform(|_| Command::Present(PresentCommand::Return))}>{ "Back to the slide" }</button>
                </div>
            }
        } else if self.present.is_title() {
            html! { <><h1>{ &slide.words }</h1><p>{ &self.about }</p></> }
        } else if self.present.playing_to.is_some() || self.has_left {
            // The slide's text appears when the run has reached its time.
            html! { <p class={classes!(size(self.passing), "passing")} aria-hidden="true">{ self.passing }</p> }
        } else {
            html! {
                <p class={size(&slide.words)}>
                    if let Some(side) = slide.side {
                        <b class="of-side">{ word(side) }</b>
                    }
                    if let Some(who) = &slide.who {
                        <b class="mono">{ who }{ ":" }</b>
                    }
                    { &slide.words }
                </p>
            }
        };
        // Buttons within the text have their own commands.
        let (down, up) = match self.present.is_aside() {
            true => (Callback::noop(), Callback::noop()),
            false => (point(PresentCommand::Press), point(PresentCommand::Release)),
        };
        html! {
            <div class="words" aria-live="polite" onpointerdown={down} onpointerup={up}>{ body }</div>
        }
    }

    /// The picture of a slide, if it is finished.
    fn picture(&self, index: usize) -> Option<AttrValue> {
        self.present.pictures.as_ref()?.finished.get(index).cloned()
    }

    /// The overview of all slides.
    fn list(&self, run: &Callback<Command>) -> Html {
        let copied = match self.present.copied {
            Some(true) => "Copied",
            Some(false) => "The browser blocked copying",
            None => "Copy a link to these slides",
        };
        let rows = self.present.slides.iter().enumerate().map(|(index, slide)| {
            let current = index == self.present.at;
            let onclick = run.reform(move |_| Command::Present(PresentCommand::Go(index)));
            html! {
                <li key={index}>
                    <button type="button" {onclick} id={current.then_some(DECK_CURRENT)}
                        aria-current={current.then_some("step")}>
                        { card(index, slide, self.picture(index)) }
                    </button>
                </li>
            }
        });
        html! {
            <div class="overview" role="dialog" aria-label="All slides">
                <ol>{ for rows }</ol>
                if standalone::has_links() {
                    <button type="button" class="button" onclick={run.reform(|_| Command::Present(PresentCommand::CopyLink))}>
                        { icon(icons::LINK) }{ copied }
                    </button>
                }
            </div>
        }
    }
}

/// The class for the size of a text's font.
fn size(words: &str) -> &'static str {
    match words.chars().count() {
        count if count <= LARGE[0] => "large",
        count if count <= LARGE[1] => "middling",
        _ => "small",
    }
}

fn card(index: usize, slide: &Slide, picture: Option<AttrValue>) -> Html {
    let mut caption = text::clock(slide.at);
    for words in slide.side.map(word).into_iter().chain(slide.who.as_deref()) {
        caption = caption + " " + words;
    }
    html! {
        <>
            <span class="number">{ index + 1 }</span>
            <span class="mono">{ caption }</span>
            <span class="still">{ for picture.map(|src| html! { <img alt="" {src} /> }) }</span>
            <span class="said">{ &slide.words }</span>
        </>
    }
}
