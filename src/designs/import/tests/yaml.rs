//! Tests of what the YAML loader adds to the parser: aliases, merge keys, nulls and limits.

use crate::value::Value;
use crate::yaml;

/// The syntax that occurs in Compose files.
const TEXT: &str = r##"
---
# comment
version: '3.8'   # trailing
x-env: &env
  A: "1"
  B: it's fine
x-list:
- one
- two: 2
  three: [a, "b, c", {d: e, "f":1}]
-   - nested
    - deeper
services:
  web: &web
    image: "reg.example.com:5000/web:1.0"
    command: >
      run --one
      --two

      --three
    entrypoint: |-
      #!/bin/sh
      echo "a: b"
        indented
    environment:
      <<: [*env, {C: 3}]
      URL: http://a.b/c?d=e#f
      MULTI: first line
        second line
      EMPTY:
      QUOTED: "a\
        b\tc \u00e9 \"x\""
      SINGLE: 'it''s
        two'
    ports: ["80:80", 443:443,
      8080]
    deploy: {replicas: 3, resources: {limits: {cpus: '0.5'}}}
  api:
    <<: *web
    build: !reset null
    depends_on: &deps
      - db
      - "cache"
    healthcheck:
      test: ["CMD", "curl", "-f", "http://localhost"]
  db: {image: postgres, }
  job:
    depends_on: *deps
    "quoted key": yes
"##;

fn written(value: &Value) -> String {
    match value {
        Value::Scalar(text) => format!("{text:?}"),
        Value::List(items) => {
            format!("[{}]", items.iter().map(written).collect::<Vec<_>>().join(", "))
        }
        Value::Map(fields) => {
            let fields = fields.iter().map(|(key, it)| format!("{key:?}: {}", written(it)));
            format!("{{{}}}", fields.collect::<Vec<_>>().join(", "))
        }
    }
}

#[test]
fn aliases_merge_keys_and_nulls_are_resolved() {
    let file = yaml::read(TEXT).expect("it is valid");
    let services = file.get("services");
    let environment = services.get("api").get("environment");
    assert_eq!(["A", "C", "EMPTY"].map(|key| environment.get(key).text()), ["1", "3", ""]);
    assert_eq!(written(services.get("api").get("build")), r#"{"!reset": ""}"#);
    assert_eq!(written(services.get("job").get("depends_on")), r#"["db", "cache"]"#);
}

#[test]
fn merged_mappings_add_what_is_missing() {
    let read = yaml::read("a: &a {x: 1, y: 2}\nb: &b {z: 3}\nc:\n  <<: [*a, *b]\n  y: 4\n");
    let read = read.expect("it is valid");
    assert_eq!(written(read.get("c")), r#"{"y": "4", "x": "1", "z": "3"}"#);
}

/// YAML 1.2 wants more indentation here, but Docker Compose accepts these, and they are common.
#[test]
fn continuation_lines_need_no_indentation() {
    for value in [
        "[\n    \"x y\",\n    z\n  ]",
        "[\"x y\",\n  \"z\"]",
        "[\n  x y, # why\n  z,\n]",
        "[\"x\n  y\", 'z']",
        "['x\ny',\nz]",
    ] {
        let text = yaml::indent_continuations(&format!("a:\n  b: {value}\n  c: d\n"));
        let file = yaml::read(&text).expect(value);
        assert_eq!(written(file.get("a")), r#"{"b": ["x y", "z"], "c": "d"}"#);
    }
    let unclosed = yaml::indent_continuations("a:\n  b: [\"x\"\n  c: d\n");
    assert!(yaml::read(&unclosed).expect_err("no bracket").starts_with("Line 3 is not valid"));
}

#[test]
fn errors_name_their_line() {
    let deep = |inner: &str| format!("{}{inner}{}", "[".repeat(40), "]".repeat(40));
    let long_key = format!("a: &a {{? {} : 1}}\nb: [{}]", "k".repeat(64_000), "*a, ".repeat(100));
    for (text, start) in [
        ("a: 1\nb: *missing\n", "Line 2 is not valid YAML"),
        ("a: 1\n b: 2\n", "Line 2 is not valid YAML"),
        ("a: 1\nb: &b [*b]\n", "Line 2 has a YAML alias inside its own anchor"),
        (&format!("a:\n{}x", "- ".repeat(10_000)), "Line 2 nests YAML more than 64"),
        (&format!("a: &a {}\nb: {}", deep("x"), deep("*a")), "Line 2 nests YAML more than 64"),
        (&long_key, "Line 2 has too many values"),
    ] {
        let error = yaml::read(text).expect_err(start);
        assert!(error.starts_with(start), "{error}");
    }
}

#[test]
fn a_long_text_may_have_many_values() {
    let text = "- name: value\n".repeat(60_000);
    assert_eq!(crate::yaml::read(&text).map(|it| it.items().len()), Ok(60_000));
}
