//! Parts of the page that are rendered again only if their data has changed.
//!
//! All of them use one component, because Yew compiles the life cycle of a component for each type,
//! which adds three kilobytes of WebAssembly each.

use std::any::Any;
use std::rc::Rc;
use yew::prelude::*;
use yew::virtual_dom::Key;

/// The data of a part, which is compared with the previous data, and how it is rendered.
pub trait Part: PartialEq + 'static {
    /// Renders the part.
    fn view(&self) -> Html;
}

/// Includes a part in the page.
pub fn memo(part: impl Part) -> Html {
    html! { <Memo part={Shown(Rc::new(part))} /> }
}

/// Includes a part in a list; the key identifies it.
pub fn keyed(key: impl Into<Key>, part: impl Part) -> Html {
    html! { <Memo key={key} part={Shown(Rc::new(part))} /> }
}

/// Includes what is rendered again only if `data` has changed, because it shows nothing else.
pub fn memo_of<T: PartialEq + 'static>(data: T, view: impl Fn() -> Html + 'static) -> Html {
    memo(Of(data, view))
}

/// Includes what always looks the same while it is closed, such as a dialog. Text fields in it have to
/// be [`fresh`].
pub fn closable(open: bool, html: Html) -> Html {
    memo(Closable(open, html))
}

/// Includes what has to be up to date when it is written to the page, such as a field into which the user
/// types. Yew can pause between rendering a part and the parts in it, and keys act meanwhile.
pub fn fresh(view: impl Fn() -> Html + 'static) -> Html {
    memo_of(Outdated, view)
}

/// Data that is never the same as before.
struct Outdated;

impl PartialEq for Outdated {
    fn eq(&self, _: &Outdated) -> bool {
        false
    }
}

struct Closable(bool, Html);

impl PartialEq for Closable {
    fn eq(&self, other: &Closable) -> bool {
        !self.0 && !other.0
    }
}

impl Part for Closable {
    fn view(&self) -> Html {
        self.1.clone()
    }
}

struct Of<T, F>(T, F);

impl<T: PartialEq, F> PartialEq for Of<T, F> {
    fn eq(&self, other: &Of<T, F>) -> bool {
        self.0 == other.0
    }
}

impl<T: PartialEq + 'static, F: Fn() -> Html + 'static> Part for Of<T, F> {
    fn view(&self) -> Html {
        (self.1)()
    }
}

/// A part of any type.
trait AnyPart {
    fn draw(&self) -> Html;
    fn shows_the_same_as(&self, other: &dyn AnyPart) -> bool;
    fn as_any(&self) -> &dyn Any;
}

impl<T: Part> AnyPart for T {
    fn draw(&self) -> Html {
        self.view()
    }

    fn shows_the_same_as(&self, other: &dyn AnyPart) -> bool {
        other.as_any().downcast_ref::<T>().is_some_and(|other| self == other)
    }

    fn as_any(&self) -> &dyn Any {
        self
    }
}

#[derive(Clone)]
struct Shown(Rc<dyn AnyPart>);

impl PartialEq for Shown {
    fn eq(&self, other: &Shown) -> bool {
        self.0.shows_the_same_as(&*other.0)
    }
}

#[derive(Properties, PartialEq)]
struct MemoProps {
    part: Shown,
}

#[component]
fn Memo(props: &MemoProps) -> Html {
    props.part.0.draw()
}
