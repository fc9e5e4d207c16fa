//! Parts of the page that are rendered again only if their data has changed.
//!
//! All of them use one component, because Yew compiles the life cycle of a component for each type,
//! which adds three kilobytes of WebAssembly each. Views of different types still share no elements: Yew would
//! patch one into the other, and leave in them whatever it has not rendered itself, such as a transform or typed text.

use std::any::Any;
use std::rc::Rc;
use yew::prelude::*;
use yew::virtual_dom::{Key, VList};

/// A view whose data is compared with the previous data before it is rendered.
pub trait MemoView: PartialEq + 'static {
    /// Renders the view.
    fn view(&self) -> Html;
}

/// Includes a view in the page.
pub fn memo(view: impl MemoView) -> Html {
    html! { <Memo view={SharedView(Rc::new(view))} /> }
}

/// Includes a view in a list; the key identifies it.
pub fn keyed(key: impl Into<Key>, view: impl MemoView) -> Html {
    html! { <Memo key={key} view={SharedView(Rc::new(view))} /> }
}

/// Includes a view that depends only on `data`, and is rendered again when that changes.
pub fn memo_of<T: PartialEq + 'static>(data: T, view: impl Fn() -> Html + 'static) -> Html {
    memo(Of(data, view))
}

/// Includes a view that is not updated while closed, such as a dialog.
pub fn closable(open: bool, html: Html) -> Html {
    memo(Closable(open, html))
}

struct Closable(bool, Html);

impl PartialEq for Closable {
    fn eq(&self, other: &Closable) -> bool {
        !self.0 && !other.0
    }
}

impl MemoView for Closable {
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

impl<T: PartialEq + 'static, F: Fn() -> Html + 'static> MemoView for Of<T, F> {
    fn view(&self) -> Html {
        (self.1)()
    }
}

/// A type-erased [`MemoView`].
trait AnyView: Any {
    fn draw(&self) -> Html;
    fn shows_the_same_as(&self, other: &dyn Any) -> bool;
}

impl<T: MemoView> AnyView for T {
    fn draw(&self) -> Html {
        self.view()
    }

    fn shows_the_same_as(&self, other: &dyn Any) -> bool {
        other.downcast_ref::<T>().is_some_and(|other| self == other)
    }
}

#[derive(Clone)]
struct SharedView(Rc<dyn AnyView>);

impl PartialEq for SharedView {
    fn eq(&self, other: &SharedView) -> bool {
        self.0.shows_the_same_as(&*other.0)
    }
}

#[derive(Properties, PartialEq)]
struct MemoProps {
    view: SharedView,
}

struct Memo {
    /// How often the type of the view has changed.
    generation: u32,
}

impl Component for Memo {
    type Message = ();
    type Properties = MemoProps;

    fn create(_: &Context<Memo>) -> Memo {
        Memo { generation: 0 }
    }

    fn changed(&mut self, ctx: &Context<Memo>, before: &MemoProps) -> bool {
        let type_of = |props: &MemoProps| (&*props.view.0 as &dyn Any).type_id();
        self.generation += u32::from(type_of(ctx.props()) != type_of(before));
        true
    }

    fn view(&self, ctx: &Context<Memo>) -> Html {
        let keyed =
            VList::with_children(vec![ctx.props().view.0.draw()], Some(self.generation.into()));
        // The key of a list counts only within another list.
        VList::with_children(vec![keyed.into()], None).into()
    }
}
