//! The toolbar at the top of the page.
//!
//! Frequent commands have a button; the others are in the menu [`more`].

pub mod design;
pub mod menu;
pub mod more;
pub mod received;
pub mod welcome;
use crate::dom::{clipboard, platform};
use crate::view::bar::menu::{Group, Menu, Row, grouped_menu};
use crate::view::controls::{icon, icon_tool, typed, value_of};
use crate::view::memo::MemoView;
use page_core::command::{Command, Edit};
use page_core::gallery::story_groups;
use page_core::notes::command::NoteCommand;
use page_core::panels::command::PanelCommand;
use page_core::received::{Contribution, Summary};
use page_core::shared::ByAddress;
use page_core::storage::command::StorageCommand;
use page_core::views::View;
use scenario::Scenario;
use scenario::sandbox::Mode;
use scenario::titles;
use std::rc::Rc;
use view::icons;
use yew::prelude::*;

/// The toolbar, with the dialog that it opens.
#[derive(PartialEq)]
pub struct Bar {
    pub pattern: &'static str,
    pub title: AttrValue,
    /// The question on the card of a live run, or its fault if it was sent. It covers the title, until the user edits that.
    pub question: Option<AttrValue>,
    /// Whether the title is that of a story whose run was changed.
    pub edited: bool,
    pub has_unsaved_work: bool,
    /// What undo and redo would do.
    pub undo: Option<String>,
    pub redo: Option<String>,
    pub dark: bool,
    /// Whether the opening scenario is shown.
    pub welcomes: bool,
    pub has_legend: bool,
    /// The changes and the notes of a run that came as a link.
    pub received: Option<ByAddress<Summary>>,
    /// Whether somebody has sent the run.
    pub replies: bool,
    /// What a reply has added. It takes the place of the welcome.
    pub news: Vec<Contribution>,
    /// Whether a phone hides the tools, if it has a button for that.
    pub is_reading: Option<bool>,
    /// Whether the user has got the run to read.
    pub is_read_only: bool,
    pub design: Option<design::DesignBar>,
    /// The stories of the pattern.
    pub stories: ByAddress<Vec<Rc<Scenario>>>,
    pub run: Callback<Command>,
}

impl MemoView for Bar {
    fn view(&self) -> Html {
        let run = &self.run.reform(reserving_clipboard);
        let title = run.reform(|event: Event| Command::Edit(Edit::Title(value_of(&event))));
        let do_it = |command: Command| run.reform(move |_: MouseEvent| command.clone());
        let is_own_design = self.design.as_ref().is_some_and(|design| design.is_own);
        let shows_run = self.design.as_ref().is_none_or(|design| design.view == View::Break);
        html! {
            <header class={classes!("bar", is_own_design.then_some("own"))}>
                <svg class="logo" viewBox="0 0 18 24" aria-hidden="true"><path d="M5 2l7 9-5 3 8 8" /></svg>
                <h1>{ "Faultline" }</h1>
                <button type="button" class="pattern quiet-field" title="All patterns (G)"
                    aria-haspopup="dialog" disabled={self.is_read_only} onclick={do_it(Command::Gallery(true))}>
                    <span>{ self.pattern }</span>{ icon(icons::MORE) }
                </button>
                <span class="slash" aria-hidden="true">{ "/" }</span>
                // Always there, so that the field keeps its place among its siblings, and with it the focus.
                <span class="origin" id="origin" title="This run began as that story, and has been edited">
                    { for self.edited.then_some(titles::ORIGIN) }
                </span>
                <input id="title" aria-describedby={self.edited.then_some("origin")} class="title quiet-field" aria-label="Title" placeholder="Untitled" title={&self.title}
                    readonly={self.is_read_only} tabindex={self.is_read_only.then_some("-1")} maxlength="120" value={typed("title", self.title.clone())} onchange={title} />
                if let Some(question) = &self.question { <label for="title" class="question">{ question }</label> }
                { stories(self) }
                { for self.design.as_ref().map(|design| design.subject(self.is_read_only, run)) }
                <span class="gap" />
                { for self.design.as_ref().map(|design| design.tabs(run)) }
                <button type="button" class="button plain unsaved" hidden={!self.has_unsaved_work}
                    title="This browser has not stored all your work"
                    onclick={do_it(Command::Storage(StorageCommand::Recent(true)))}>{ "Not saved" }</button>
                if self.undo.is_some() || self.redo.is_some() {
                    { tool(icons::UNDO, ["Undo", "Z"], self.undo.as_ref(), do_it(Command::Undo)) }
                }
                if self.redo.is_some() {
                    { tool(icons::REDO, ["Redo", "Shift+Z"], self.redo.as_ref(), do_it(Command::Redo)) }
                }
                <span class="sent">{ for self.received.as_ref().map(|summary| received::contents(summary, run)) }</span>
                <button type="button" class="button plain" id="note" hidden={!shows_run} title="Add a note at this moment"
                    onclick={do_it(Command::Notes(NoteCommand::Write(None)))}>{ "Note" }</button>
                if let Some(is_reading) = self.is_reading {
                    <button type="button" class="button plain" id="edit" title="Show or hide the tools"
                        onclick={do_it(Command::Panels(PanelCommand::Read(!is_reading)))}>
                        { if is_reading { "Edit" } else { "View" } }
                    </button>
                }
                { more::more(self, run) }
                <button type="button" class={classes!("button", "primary", self.replies.then_some("reply"))} id="share"
                    aria-label={if self.replies { "Reply" } else { "Share this moment" }} title="Make a link to this moment (S)"
                    onclick={do_it(Command::Share)}>
                    { if self.replies { "Reply" } else { "Share" } }
                </button>
                if !self.news.is_empty() {
                    { received::news(&self.news, run) }
                } else if self.welcomes {
                    { welcome::welcome(run) }
                }
            </header>
        }
    }
}

/// Runs during the click, unlike the command itself.
fn reserving_clipboard(command: Command) -> Command {
    if matches!(command, Command::Share) {
        clipboard::reserve();
    }
    command
}

/// A button with its name, and the key that goes with Ctrl or ⌘. `does` says what it would do now, if anything.
fn tool(
    path: &'static str,
    [name, key]: [&str; 2],
    does: Option<&String>,
    onclick: Callback<MouseEvent>,
) -> Html {
    let key = format!("{}+{key}", platform::command_key());
    let title = match does {
        Some(does) => format!("{name}: {does} ({key})"),
        None => format!("{name} ({key})"),
    };
    icon_tool(path, title.into(), does.is_none(), onclick)
}

/// The menu of the pattern's stories. The open one has a mark.
fn stories(props: &Bar) -> Html {
    let row = |story: &Rc<Scenario>| {
        let icon = if *story.title == *props.title { icons::CHECK } else { icons::PLAY };
        Row::new(icon, &story.title, Command::OpenStory(Rc::clone(story)))
    };
    let pattern = props.stories.first().map(|story| story.pattern);
    let live = pattern.filter(|pattern| Mode::Live.text(pattern).is_some()).map(|pattern| {
        let icon = if Mode::Live.title() == &*props.title { icons::CHECK } else { icons::INPUT };
        Row::new(icon, Mode::Live.title(), Command::OpenStoryById(pattern.info.id, Mode::Live.id()))
    });
    let mut groups = story_groups::of(&props.stories).into_iter().map(|group| Group {
        heading: group.heading,
        rows: group.stories.iter().map(row).collect(),
    });
    let ungrouped = groups.next().map(|group| group.rows).unwrap_or_default();
    let rows = live.into_iter().chain(ungrouped).collect();
    let button = html! { <>{ "Stories" }{ icon(icons::MORE) }</> };
    let menu = Menu { id: "stories", name: "Stories".into(), button, rows, foot: html! {} };
    grouped_menu(menu, groups.collect(), &props.run)
}
