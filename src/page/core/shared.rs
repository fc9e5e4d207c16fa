//! Small types that many modules use.

use pattern::declare::Tone;
use std::ops::Deref;
use std::rc::Rc;
use view::text::decimal::tenths;

/// A text that is cheap to clone. Yew uses the same type for attributes.
pub type AttrValue = implicit_clone::unsync::IString;

/// Lets the whole page read a private field of a feature, as if the feature were that field. Only the feature's own
/// module can name the field, so no other can change it.
macro_rules! readable {
    ($feature:ident.$field:ident: $state:ty) => {
        impl std::ops::Deref for $feature {
            type Target = $state;
            fn deref(&self) -> &$state {
                &self.$field
            }
        }
    };
}
pub(crate) use readable;

/// Shared data that Yew compares by address. This is cheap, and different only after a change.
#[derive(Debug, Default)]
pub struct ByAddress<T: ?Sized>(pub Rc<T>);

impl<T> ByAddress<T> {
    /// Shares a value.
    pub fn new(value: T) -> ByAddress<T> {
        ByAddress(Rc::new(value))
    }
}

impl<T: ?Sized> Clone for ByAddress<T> {
    fn clone(&self) -> ByAddress<T> {
        ByAddress(Rc::clone(&self.0))
    }
}

impl<T: ?Sized> PartialEq for ByAddress<T> {
    fn eq(&self, other: &ByAddress<T>) -> bool {
        Rc::ptr_eq(&self.0, &other.0)
    }
}

impl<T: ?Sized> Deref for ByAddress<T> {
    type Target = T;
    fn deref(&self) -> &T {
        &self.0
    }
}

/// A `'static` declaration, compared by its address.
#[derive(Debug)]
pub struct Declared<T: 'static>(pub &'static T);

impl<T> Clone for Declared<T> {
    fn clone(&self) -> Declared<T> {
        *self
    }
}

impl<T> Copy for Declared<T> {}

impl<T> PartialEq for Declared<T> {
    fn eq(&self, other: &Declared<T>) -> bool {
        std::ptr::eq(self.0, other.0)
    }
}

/// The class that sets a tone's colours.
pub fn tone_class(tone: Tone) -> &'static str {
    match tone {
        Tone::Quiet => "quiet",
        Tone::Leading => "leading",
        Tone::Trying => "trying",
        Tone::Good => "good",
        Tone::Bad => "bad",
    }
}

/// A length in pixels as an attribute.
pub fn px(length: f64) -> AttrValue {
    AttrValue::from(tenths(length).to_string())
}
