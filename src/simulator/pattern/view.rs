//! What a pattern shows of nodes and messages, as plain data: variables, badges and widgets. The
//! methods are not generic over patterns, so they are compiled once.

use std::fmt::{Display, Write};

use crate::widget::Widget;

/// What a pattern shows of a node.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct NodeView {
    /// The facts on the node's card, such as a term or a balance: at most two, the more important
    /// first. A client without any shows its latest operation of the history.
    pub badges: Vec<Badge>,
    /// All variables, for the inspector.
    pub fields: Vec<Field>,
    /// The widgets on the node's card.
    pub widgets: Vec<Widget>,
}

/// A fact on a node's card.
#[derive(Clone, Debug, PartialEq)]
pub struct Badge {
    /// Plain words of at most 16 characters, such as `held by c0`.
    pub text: String,
    /// Its meaning for screen readers, such as `the lock is held by c0`.
    pub meaning: String,
}

/// A variable and its value.
#[derive(Clone, Debug, PartialEq)]
pub struct Field {
    /// The name in the pattern's literature.
    pub name: &'static str,
    /// Its value.
    pub value: String,
}

impl Field {
    /// A variable and its value.
    pub fn new(name: &'static str, value: impl ToString) -> Field {
        Field { name, value: value.to_string() }
    }
}

/// What a pattern shows of a message.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct MessageView {
    /// A short text without the name of the kind, such as `term 2, log 2@1`.
    pub label: String,
    /// All fields.
    pub fields: Vec<Field>,
}

impl NodeView {
    /// Adds a badge with its meaning.
    pub fn badge(&mut self, text: impl Display, meaning: impl Display) {
        add_badge(&mut self.badges, &text, &meaning);
    }

    /// Adds a variable. Use `format_args!` for values with several parts.
    pub fn field(&mut self, name: &'static str, value: impl Display) {
        add(&mut self.fields, name, &value);
    }

    /// Adds a variable with several values, unless there are none.
    pub fn list(&mut self, name: &'static str, values: impl IntoIterator<Item = impl Display>) {
        add_unless_empty(&mut self.fields, name, join(values, ", "));
    }

    /// Adds a widget.
    pub fn widget(&mut self, widget: impl Into<Widget>) {
        add_widget(&mut self.widgets, widget.into());
    }
}

impl MessageView {
    /// A message with this short text.
    pub fn labelled(label: impl Display) -> MessageView {
        MessageView { label: written(&label), fields: Vec::new() }
    }

    /// The same, and every field by name.
    pub fn new(label: impl Display, fields: &[(&'static str, &dyn Display)]) -> MessageView {
        MessageView::of(&label, fields)
    }

    #[inline(never)]
    fn of(label: &dyn Display, fields: &[(&'static str, &dyn Display)]) -> MessageView {
        let mut view = MessageView::labelled(label);
        fields.iter().for_each(|(name, value)| add(&mut view.fields, name, *value));
        view
    }

    /// Adds a field.
    pub fn field(&mut self, name: &'static str, value: impl Display) {
        add(&mut self.fields, name, &value);
    }

    /// The short text alone.
    #[inline(never)]
    pub fn into_label(self) -> String {
        self.label
    }
}

/// The items as a list. It is for iterators that do not know their length, such as those with a filter: `collect` would be
/// much more code for each of them.
pub fn collect<T>(items: impl IntoIterator<Item = T>) -> Vec<T> {
    let mut list = Vec::new();
    items.into_iter().for_each(|item| list.push(item));
    list
}

/// The number of values that [`join`] names.
const NAMED: usize = 100;

/// Joins several values with a separator: `p0, p2`. Of a long list, it names the first ones only.
pub fn join(values: impl IntoIterator<Item = impl Display>, between: &str) -> String {
    let mut line = Line { text: String::new(), between, count: 0 };
    values.into_iter().for_each(|value| line.add(&value));
    line.end()
}

/// Several values in a row. Its methods are compiled once, and not for each type of values.
struct Line<'a> {
    text: String,
    between: &'a str,
    count: usize,
}

impl Line<'_> {
    #[inline(never)]
    fn add(&mut self, value: &dyn Display) {
        self.count += 1;
        if self.count <= NAMED {
            self.append(value);
        }
    }

    fn append(&mut self, value: &dyn Display) {
        if !self.text.is_empty() {
            self.text.push_str(self.between);
        }
        // Writing to a string cannot fail.
        let _ = write!(self.text, "{value}");
    }

    #[inline(never)]
    fn end(&mut self) -> String {
        if self.count > NAMED {
            self.append(&format_args!("and {} more", self.count - NAMED));
        }
        std::mem::take(&mut self.text)
    }
}

#[inline(never)]
pub(crate) fn written(value: &dyn Display) -> String {
    value.to_string()
}

#[inline(never)]
fn add_badge(badges: &mut Vec<Badge>, text: &dyn Display, meaning: &dyn Display) {
    badges.push(Badge { text: written(text), meaning: written(meaning) });
}

#[inline(never)]
fn add_widget(widgets: &mut Vec<Widget>, widget: Widget) {
    widgets.push(widget);
}

#[inline(never)]
fn add_unless_empty(fields: &mut Vec<Field>, name: &'static str, value: String) {
    if !value.is_empty() {
        fields.push(Field { name, value });
    }
}

#[inline(never)]
fn add(fields: &mut Vec<Field>, name: &'static str, value: &dyn Display) {
    fields.push(Field { name, value: written(value) });
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn views_hold_what_was_written() {
        let mut view = NodeView::default();
        view.badge("t 2", format_args!("term {}", 2));
        view.field("votes", 3);
        view.list("voters", ["n0", "n2"]);
        view.list("learners", [""; 0]);
        assert_eq!(view.badges, [Badge { text: "t 2".into(), meaning: "term 2".into() }]);
        assert_eq!(view.fields, [Field::new("votes", 3), Field::new("voters", "n0, n2")]);
        let mut message = MessageView::labelled(format_args!("call {}", 7));
        message.field("call", 7);
        assert_eq!((message.label.as_str(), message.fields.len()), ("call 7", 1));
        assert_eq!(MessageView::new("call 7", &[("call", &7)]), message);
    }

    #[test]
    fn values_are_joined_by_what_stands_between_them() {
        assert_eq!(join([1, 2, 3], ", "), "1, 2, 3");
        assert_eq!(join(["one"], ", "), "one");
        assert_eq!(join(Vec::<u8>::new(), ", "), "");
        assert!(join(0..5_000, " ").ends_with(" 98 99 and 4900 more"));
    }
}
