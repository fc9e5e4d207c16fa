//! The parameters of tools. One declaration gives both the JSON schema and the check of a call's arguments.

use serde::{Deserialize, Serialize};
use serde_json::{Map, Value, json};

use run::syntax::unknown_name_error;

/// The most text in the arguments of a call.
const BYTES: usize = 4 << 20;

pub struct Parameter {
    pub name: &'static str,
    pub kind: Kind,
    pub is_required: bool,
    pub help: &'static str,
}

#[derive(Clone, Copy)]
pub enum Kind {
    Text,
    Switch,
    /// A whole number from 1 up to this one.
    Number(u64),
    OneOf(&'static [&'static str]),
    Texts,
    /// A list of objects with a name and a text.
    Files,
}

pub const fn optional(name: &'static str, kind: Kind, help: &'static str) -> Parameter {
    Parameter { name, kind, is_required: false, help }
}

pub const fn required(name: &'static str, kind: Kind, help: &'static str) -> Parameter {
    Parameter { name, kind, is_required: true, help }
}

impl Kind {
    /// Its schema, without the references and unions that some clients reject.
    fn schema(self) -> Value {
        let text = json!({"type": "string"});
        match self {
            Kind::Text => text,
            Kind::Switch => json!({"type": "boolean"}),
            Kind::Number(most) => json!({"type": "integer", "minimum": 1, "maximum": most}),
            Kind::OneOf(words) => json!({"type": "string", "enum": words}),
            Kind::Texts => json!({"type": "array", "items": text}),
            Kind::Files => json!({"type": "array", "items": {
                "type": "object",
                "properties": {"name": text, "text": text},
                "required": ["name", "text"],
            }}),
        }
    }

    fn accepts(self, value: &Value) -> bool {
        let all = |test: fn(&Value) -> bool| value.as_array().is_some_and(|it| it.iter().all(test));
        match self {
            Kind::Text => value.is_string(),
            Kind::Switch => value.is_boolean(),
            Kind::Number(most) => value.as_u64().is_some_and(|it| (1..=most).contains(&it)),
            Kind::OneOf(words) => value.as_str().is_some_and(|it| words.contains(&it)),
            Kind::Texts => all(Value::is_string),
            Kind::Files => all(|it| it["name"].is_string() && it["text"].is_string()),
        }
    }

    fn phrase(self) -> String {
        match self {
            Kind::Text => "a string".into(),
            Kind::Switch => "true or false".into(),
            Kind::Number(most) => format!("a whole number from 1 to {most}"),
            Kind::OneOf(words) => format!("one of {}", words.join(", ")),
            Kind::Texts => "a list of strings".into(),
            Kind::Files => "a list of objects, each with the strings name and text".into(),
        }
    }
}

/// The JSON schema of a tool's input.
pub fn schema(parameters: &[Parameter]) -> Map<String, Value> {
    let property = |it: &Parameter| {
        let mut schema = it.kind.schema();
        schema["description"] = it.help.into();
        (it.name.to_string(), schema)
    };
    let required = parameters.iter().filter(|it| it.is_required).map(|it| it.name);
    Map::from_iter([
        ("type".into(), "object".into()),
        ("properties".into(), parameters.iter().map(property).collect()),
        ("required".into(), required.collect()),
        ("additionalProperties".into(), false.into()),
    ])
}

/// Arguments that match their parameters.
#[derive(Serialize, Deserialize)]
pub struct Arguments(Map<String, Value>);

impl Arguments {
    pub fn new(parameters: &[Parameter], mut given: Map<String, Value>) -> Result<Self, String> {
        if bytes_of_object(&given) > BYTES {
            return Err(format!("The arguments of a call can have at most {} MiB", BYTES >> 20));
        }
        // Some models fill in every parameter.
        given.retain(|_, value| !value.is_null() && *value != "");
        let names = || parameters.iter().map(|it| it.name);
        if let Some(name) = given.keys().find(|name| !names().any(|it| it == *name)) {
            return Err(unknown_name_error("argument", name, names()));
        }
        for Parameter { name, kind, is_required, .. } in parameters {
            let complaint = match given.get(*name) {
                Some(value) if !kind.accepts(value) => "must be",
                None if *is_required => "is missing or empty: it must be",
                _ => continue,
            };
            return Err(format!("The argument {name} {complaint} {}", kind.phrase()));
        }
        Ok(Arguments(given))
    }

    pub fn text(&self, name: &str) -> Option<&str> {
        self.0.get(name)?.as_str()
    }

    pub fn number(&self, name: &str) -> Option<u64> {
        self.0.get(name)?.as_u64()
    }

    pub fn is_on(&self, name: &str) -> bool {
        self.0.get(name).is_some_and(|it| *it == true)
    }

    pub fn list(&self, name: &str) -> &[Value] {
        self.0.get(name).and_then(Value::as_array).map_or(&[], Vec::as_slice)
    }
}

fn bytes_of_object(object: &Map<String, Value>) -> usize {
    object.iter().map(|(key, value)| key.len() + bytes(value)).sum()
}

fn bytes(value: &Value) -> usize {
    match value {
        Value::String(text) => text.len() + 1,
        Value::Array(items) => items.iter().map(bytes).sum(),
        Value::Object(object) => bytes_of_object(object),
        _ => 1,
    }
}
