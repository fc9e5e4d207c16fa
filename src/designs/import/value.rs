//! The tree that JSON and YAML are read into. Numbers and booleans are kept as text.

use std::borrow::Cow;

/// A value of JSON or YAML.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Value<'a> {
    /// A string, a number or a boolean. Null is the empty string.
    Scalar(Cow<'a, str>),
    /// A list.
    List(Vec<Value<'a>>),
    /// An object or mapping, with its fields in the order of the input.
    Map(Vec<(Cow<'a, str>, Value<'a>)>),
}

impl<'a> Value<'a> {
    /// Null, or a missing value.
    pub const NULL: Value<'static> = Value::Scalar(Cow::Borrowed(""));

    /// The value of a field; null if there is no such field.
    pub fn get(&self, key: &str) -> &Value<'a> {
        let found = self.fields().iter().find(|(name, _)| name == key);
        found.map_or(&Value::NULL, |(_, value)| value)
    }

    /// The text of a scalar; empty for lists and maps.
    pub fn text(&self) -> &str {
        if let Value::Scalar(text) = self { text } else { "" }
    }

    /// The items of a list; empty for anything else.
    pub fn items(&self) -> &[Value<'a>] {
        if let Value::List(items) = self { items } else { &[] }
    }

    /// The fields of a map; empty for anything else.
    pub fn fields(&self) -> &[(Cow<'a, str>, Value<'a>)] {
        if let Value::Map(fields) = self { fields } else { &[] }
    }

    /// The number of levels below this value.
    pub fn depth(&self) -> usize {
        let children = self.items().iter().chain(self.fields().iter().map(|(_, value)| value));
        children.map(|child| child.depth() + 1).max().unwrap_or(0)
    }
}
