//! What is guessed from arrows and names, whatever their format.

use super::assert_phrases;
use crate::{Kind, Options, Report};

fn corrected(arrows: &str, kinds: &[(&str, Kind)]) -> Result<Report, String> {
    let kinds = kinds.iter().map(|(name, kind)| (name.to_string(), *kind)).collect();
    super::imported(&[&format!("flowchart LR\n{arrows}")], &Options { kinds, ..Options::default() })
}

#[track_caller]
fn has(arrows: &str, phrases: &[&str]) {
    assert_phrases(&corrected(arrows, &[]).expect("a flowchart"), phrases);
}

#[test]
fn a_load_balancer_chooses_one_server() {
    let servers =
        "user --> lb[Load Balancer] --> a[App Server 1] & b[App Server 2]\na & b --> db[(Orders)]";
    has(servers, &["service app-server replicas=2", "edge app-server -> orders"]);
    let different = "user --> gw[API Gateway] --> a[Service A] & b[Service B] & c[Service C]";
    has(different, &["if 33%", "else if 50%", "!replicas="]);
}

#[test]
fn a_store_belongs_to_the_service_whose_name_it_has() {
    let parts = "carts\norder-service\norders-db[(orders-db)]\nmain[(main)]";
    has(parts, &["edge order-service -> orders-db", "who uses main", "!edge carts ->"]);
}

#[test]
fn services_can_call_each_other() {
    has("shop --> pay\npay --> shop", &["edge shop -> pay", "edge pay -> shop", "shop.callback"]);
    has("shop --> pay\npay -->|response| shop", &["!edge pay -> shop"]);
}

#[test]
fn names_stay_recognisable() {
    has(
        "a[EC2] --> b[Café Müller] --> c[3scale] --> D[Заказы]",
        &["service ec2", "service cafe-muller", "n3scale label=3scale", "d label=Заказы"],
    );
}

#[test]
fn a_correction_changes_the_kind_and_no_name() {
    let arrows = "api --> ledger\napi --> Grafana";
    let report = corrected(arrows, &[("ledger", Kind::Cache), ("Grafana", Kind::External)])
        .expect("known names");
    assert_phrases(&report, &["cache ledger", "external grafana"]);
    let error = corrected(arrows, &[("leger", Kind::Cache)]).expect_err("an unknown name");
    assert_eq!(error, "There is no part “leger”; there are api, ledger, grafana");
}
