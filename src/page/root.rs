//! The component at the root of the page. It passes messages to the [`App`], and renders it.
//!
//! Animation frames go to the app directly. Most of them render nothing, and their way through Yew's scheduler
//! would be an eighth of their cost.

use std::cell::{Cell, RefCell};
use std::rc::{Rc, Weak};

use yew::prelude::*;

use crate::app::{App, Msg, Start};
use crate::dom::browser::Frames;
use page_core::command::Command;

pub struct Root {
    app: Rc<RefCell<App>>,
    backlog: Rc<Backlog>,
}

/// What Yew has still to do. It pauses when it has worked for long, and no frame may overtake that work.
#[derive(Default)]
struct Backlog {
    messages: Cell<usize>,
    rendering: Cell<bool>,
}

impl Component for Root {
    type Message = Msg;
    type Properties = Start;

    fn create(ctx: &Context<Self>) -> Root {
        let backlog = Rc::new(Backlog::default());
        let counted = Rc::clone(&backlog);
        let inbox = ctx.link().callback(move |msg: Msg| {
            counted.messages.update(|count| count + 1);
            msg
        });
        let app = Rc::new_cyclic(|app| {
            let frames = frames(app.clone(), Rc::clone(&backlog), inbox.clone());
            RefCell::new(App::new(ctx.props(), inbox, frames))
        });
        Root { app, backlog }
    }

    fn update(&mut self, _ctx: &Context<Self>, msg: Msg) -> bool {
        self.backlog.messages.update(|count| count - 1);
        let render = self.app.borrow_mut().update(msg);
        self.backlog.rendering.update(|before| before || render);
        render
    }

    fn rendered(&mut self, _ctx: &Context<Self>, first: bool) {
        self.backlog.rendering.set(false);
        self.app.borrow_mut().rendered(first);
    }

    fn view(&self, _ctx: &Context<Self>) -> Html {
        self.app.borrow().view()
    }
}

fn frames(app: Weak<RefCell<App>>, backlog: Rc<Backlog>, inbox: Callback<Msg>) -> Frames {
    Frames::new(move |stamp| {
        let frame = Msg::Do(Command::Frame(stamp));
        if backlog.messages.get() > 0 || backlog.rendering.get() {
            inbox.emit(frame);
        } else if app.upgrade().is_some_and(|app| app.borrow_mut().update(frame)) {
            inbox.emit(Msg::Changed);
        }
    })
}
