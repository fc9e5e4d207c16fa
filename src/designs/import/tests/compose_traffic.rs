//! What the Compose specification says about traffic: networks, optional dependencies, modes, and all the rest.

use super::{services_give as gives, sound, survives};
use crate::Options;

#[test]
fn only_services_with_a_common_network_call_each_other() {
    let (call, none) = (
        ["edge shop -> stock", "!networks do not"],
        ["!edge shop ->", "not allow them: shop → stock"],
    );
    for (shop, stock, top, phrases) in [
        ("networks: [front]", "networks: [back]", "", &none),
        ("restart: 'no'", "networks: [back]", "", &none),
        ("network_mode: none", "restart: always", "", &none),
        ("networks: [front, back]", "networks: {back: }", "", &call),
        ("networks: [a]", "networks: [a]", "networks: {a: {external: true, name: none}}", &none),
        ("networks: [a]", "networks: [b]", "networks: {a: {external: true, name: host}}", &call),
        ("networks: [default]", "restart: always", "", &call),
        ("network_mode: 'service:vpn'", "networks: [back]", "", &call),
        (
            "networks: [front]",
            "networks: [back]",
            "networks: {front: {name: one}, back: {name: one}}",
            &call,
        ),
    ] {
        for link in ["depends_on: [stock]", "environment: [A_URL=http://stock]"] {
            let vpn = "vpn: {image: c, networks: [back]}";
            gives(
                &format!(
                    "  shop: {{image: a, ports: [80], {shop}, {link}}}\n  stock: {{image: b, {stock}}}\n  {vpn}\n{top}"
                ),
                phrases,
            );
        }
    }
}

#[test]
fn aliases_published_ports_and_internal_networks_have_their_scopes() {
    let shop = |address: &str| {
        format!("  shop: {{image: a, networks: [front], environment: [A_URL=http://{address}]}}\n")
    };
    let stock = "  stock: {image: b, networks: {front: , back: {aliases: [goods]}}}";
    gives(&(shop("goods") + stock), &["!edge shop ->", "shop → goods"]);
    gives(&(shop("stock") + stock), &["edge shop -> stock"]);

    let published = "  stock: {image: b, networks: [back], ports: ['81:80']}";
    gives(
        &(shop("host.docker.internal:81") + published),
        &["edge shop -> stock", "!networks do not"],
    );

    let far = shop("far.example.org");
    gives(
        &format!("{far}networks: {{front: {{internal: true}}}}"),
        &["!external far", "shop → far.example.org"],
    );
    gives(&format!("{far}networks: {{front: }}"), &["external far"]);
}

#[test]
fn a_dependency_that_is_not_required_may_be_down() {
    for (required, is_survived) in [("false", true), ("False", true), ("true", false)] {
        let text = format!(
            "services:\n  shop: {{image: a, depends_on: {{ads: {{condition: service_started, required: {required}}}}}}}\n  ads: {{image: b}}"
        );
        let report = sound(&text, &Options::default());
        assert_eq!(survives(&report, "ads"), is_survived, "{}", report.scenario);
        assert_eq!(report.scenario.contains("guess: optional"), is_survived);
    }
}

#[test]
fn the_mode_says_what_keeps_running() {
    let with = |deploy: &str| {
        format!("  shop: {{image: a}}\n  other: {{image: b, ports: [81], deploy: {{{deploy}}}}}")
    };
    for job in ["mode: replicated-job, replicas: 4", "mode: global-job"] {
        gives(&with(job), &["!service other", "that of a job: other"]);
    }
    gives(&with("mode: global"), &["service other", "once on each machine"]);
    gives(
        &with("mode: replicated, replicas: 4"),
        &["service other replicas=4", "!machine", "!not modelled"],
    );
}

#[test]
fn any_setting_that_is_not_modelled_is_named() {
    let shop = "  shop: {image: a, restart: always, tty: true, x-note: 1, healthcheck: {test: a}, next_year: 1, deploy: {endpoint_mode: dnsrr}}";
    let named = "not modelled: healthcheck (shop), next_year (shop), deploy.endpoint_mode (shop)\n";
    gives(shop, &[named, "service shop supervised"]);
    gives(
        &format!("{shop}\n---\nservices:\n  shop:\n    healthcheck: !reset null"),
        &["!healthcheck"],
    );
    gives("  shop: {image: a}\n  charts: {image: grafana/grafana, cpus: 1}", &["!cpus"]);
}

#[test]
fn a_broker_without_a_known_consumer_gets_a_remark() {
    let clients = |name: &str| {
        format!(
            "  shop: &a {{image: a, ports: [80], depends_on: [bus]}}\n  {name}: *a\n  bus: {{image: kafka}}"
        )
    };
    gives(&clients("stock"), &["which clients of bus consume"]);
    gives(&clients("worker"), &["!which clients"]);
}
