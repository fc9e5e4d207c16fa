//! The component at the root of the page. It passes messages to the [`App`], and renders it.
//!
//! Animation frames go to the app directly. Most of them render nothing, and their way through Yew's scheduler
//! would be an eighth of their cost. A frame cannot overtake a message, because Yew handles those in a microtask.

use std::cell::RefCell;
use std::rc::{Rc, Weak};

use yew::prelude::*;

use crate::app::{App, Msg, Start};
use crate::dom::browser::Frames;
use page_core::command::Command;

pub struct Root {
    app: Rc<RefCell<App>>,
}

impl Component for Root {
    type Message = Msg;
    type Properties = Start;

    fn create(ctx: &Context<Self>) -> Root {
        let inbox = ctx.link().callback(|msg: Msg| msg);
        let app = Rc::new_cyclic(|app| {
            let frames = frames(app.clone(), inbox.clone());
            RefCell::new(App::new(ctx.props(), inbox, frames))
        });
        Root { app }
    }

    fn update(&mut self, _ctx: &Context<Self>, msg: Msg) -> bool {
        self.app.borrow_mut().update(msg)
    }

    fn rendered(&mut self, _ctx: &Context<Self>, first: bool) {
        self.app.borrow_mut().rendered(first);
    }

    fn view(&self, _ctx: &Context<Self>) -> Html {
        self.app.borrow().view()
    }
}

fn frames(app: Weak<RefCell<App>>, inbox: Callback<Msg>) -> Frames {
    Frames::new(move |stamp| {
        let frame = Msg::Do(Command::Frame(stamp));
        if app.upgrade().is_some_and(|app| app.borrow_mut().update(frame)) {
            inbox.emit(Msg::Changed);
        }
    })
}
