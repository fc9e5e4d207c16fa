//! Finds the spans in JSON, however it wraps them, without keeping more than one as a tree.
//!
//! OTLP and Jaeger name the service beside a list of spans, before or after it. So an object gives its service to
//! the spans that were read inside it when it ends.

use std::fmt;

use serde::de::{DeserializeSeed, Deserializer, IgnoredAny, MapAccess, SeqAccess, Visitor};

use super::spans::Spans;
use crate::json;
use crate::names::is_one_of;
use crate::value::Value;

/// The fields that may hold spans.
const WRAPPERS: &str = "resourceSpans resource_spans scopeSpans scope_spans instrumentationLibrarySpans \
                        instrumentation_library_spans batches trace traces result data spans hits _source";

/// Adds the spans of a text with one or more JSON values. Returns the line of a last value that is cut off.
pub fn read(text: &str, spans: &mut Spans) -> Result<Option<usize>, String> {
    // Only this iterator finds the end of a value without counting the lines before it.
    let mut values = serde_json::Deserializer::from_str(text).into_iter::<IgnoredAny>();
    let (first, mut start) = (spans.all.len(), 0);
    while let Some(value) = values.next() {
        let complete = spans.all.len();
        match value {
            Ok(_) => {}
            Err(error) if complete > first && is_cut(text, &error) => {
                return Ok(Some(error.line().min(text.trim_end().lines().count())));
            }
            Err(error) => return Err(json::sentence(&error, 0)),
        }
        let mut reader = serde_json::Deserializer::from_str(&text[start..values.byte_offset()]);
        let read = Sieve(spans).deserialize(&mut reader);
        read.map_err(|error| json::sentence(&error, text[..start].matches('\n').count()))?;
        spans.close(complete, &Value::NULL, true);
        start = values.byte_offset();
    }
    Ok(None)
}

/// Whether the text ends within a value, which a line end may follow.
fn is_cut(text: &str, error: &serde_json::Error) -> bool {
    let (lines, is_line_end) = (text.trim_end().lines().count(), text.ends_with('\n'));
    let is_in_string = error.to_string().starts_with("control character");
    error.is_eof() || is_line_end && is_in_string && error.line() >= lines
}

struct Sieve<'a>(&'a mut Spans);

impl<'de> DeserializeSeed<'de> for Sieve<'_> {
    type Value = ();

    fn deserialize<D: Deserializer<'de>>(self, deserializer: D) -> Result<(), D::Error> {
        deserializer.deserialize_any(self)
    }
}

macro_rules! ignore {
    ($($method:ident($($kind:ty)?))*) => {
        $(fn $method<E>(self $(, _: $kind)?) -> Result<(), E> {
            Ok(())
        })*
    };
}

impl<'de> Visitor<'de> for Sieve<'_> {
    type Value = ();

    fn expecting(&self, formatter: &mut fmt::Formatter) -> fmt::Result {
        formatter.write_str("any JSON value")
    }

    ignore!(visit_unit() visit_bool(bool) visit_u64(u64) visit_i64(i64) visit_f64(f64) visit_str(&str));

    fn visit_seq<A: SeqAccess<'de>>(self, mut access: A) -> Result<(), A::Error> {
        while access.next_element_seed(Sieve(self.0))?.is_some() {}
        Ok(())
    }

    fn visit_map<A: MapAccess<'de>>(self, mut access: A) -> Result<(), A::Error> {
        let (first, mut fields) = (self.0.all.len(), Vec::new());
        while let Some(Value::Scalar(key)) = access.next_key()? {
            match &*key {
                "events" | "logs" => _ = access.next_value::<IgnoredAny>()?,
                _ if is_one_of(&key, WRAPPERS) => {
                    access.next_value_seed(Sieve(self.0))?;
                }
                _ => fields.push((key, access.next_value()?)),
            }
        }
        let object = Value::Map(fields);
        if self.0.all.len() == first {
            self.0.add(&object);
        }
        self.0.close(first, &object, false);
        Ok(())
    }
}
