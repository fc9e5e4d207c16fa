//! The files of the profiles, and what designs inherit from them.

use pattern::editor::{Change, Part};

use super::*;
use crate::editor::{EDITOR, first_message};
use crate::{Reading, model};

#[test]
fn each_profile_is_complete_and_has_its_own_names() {
    for profile in all() {
        let name = profile.name;
        assert!(!profile.product.is_empty() && !profile.about.is_empty(), "{name}");
        assert!(!profile.keywords().is_empty(), "no statement can name {name}");
        assert!(profile.names().all(|alias| find(alias).is_some_and(|found| found.name == name)));
    }
}

const LOAD: &str = "load users open 1/s\n  do lb.get\nservice api\n  on get: read db";

fn read(statements: &str) -> Result<Reading, String> {
    let text = format!("{LOAD}\n{statements}");
    crate::read(&text.lines().collect::<Vec<_>>(), &[]).map_err(first_message)
}

/// The retries from the balancer to `api`, and whether there are health checks. Printing must keep both.
fn policy(balancer: &str, edge: &str) -> (u16, bool) {
    let first = read(&format!("store db\nbalancer lb to=api {balancer}\n{edge}")).unwrap();
    let lines: Vec<&str> = first.canonical.iter().map(String::as_str).collect();
    let (tree, _) = model::read(&lines, &[]).unwrap();
    let settings = tree.edge_settings("lb", "api");

    let edge = first.model.edge(first.model.edge_between(3, 1).unwrap());
    assert_eq!(settings.count("retries"), Some(edge.policy.retries));
    (edge.policy.retries, settings.find("check").is_some())
}

#[test]
fn a_design_overrides_a_profile_even_with_a_default() {
    assert_eq!(policy("", ""), (0, false));
    assert_eq!(policy("like=haproxy", ""), (3, true));
    assert_eq!(policy("like=nginx,HAProxy", ""), (3, true));
    assert_eq!(policy("like=haproxy", "edge lb -> api retries=7"), (7, true));
    assert_eq!(policy("like=haproxy", "edge lb -> api retries=0 check=off"), (0, false));
}

#[test]
fn a_form_shows_the_profile_and_can_override_it() {
    let design = read("store db\nbalancer lb to=api like=haproxy").unwrap();
    let lines: Vec<&str> = design.canonical.iter().map(String::as_str).collect();
    let part = Part::Edge("lb".into(), "api".into());
    let form = (EDITOR.form)(&lines, &part).unwrap();
    assert!(form.settings.iter().any(|shown| shown.spec.key == "retries" && shown.value == "3"));

    for (key, value, written) in
        [("retries", "0", "retries=0"), ("no-discovery", "", "no-discovery=off")]
    {
        let change = Change::Set {
            part: part.clone(),
            key: key.into(),
            value: value.into(),
            everywhere: false,
        };
        let changed = (EDITOR.change)(&lines, &change).unwrap();
        assert_eq!(changed.last(), Some(&format!("edge lb -> api {written}")));
    }
}

#[test]
fn a_wrong_product_gets_the_nearest_names() {
    for (product, expected) in [
        ("postgress", "There is no product “postgress”; did you mean “postgres”?"),
        ("oracle", "one of postgres, "),
        ("nginx", "write it after “balancer”"),
    ] {
        let error = read(&format!("store db like={product}\nbalancer lb to=api")).err().unwrap();
        assert!(error.contains(expected), "{error}");
    }
}
