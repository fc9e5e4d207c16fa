//! Which files of a repository are imported.

use super::assumptions::assert_assumed;
use super::kubernetes::{app, object};
use super::sound;
use crate::repository::{Choice, choose};
use crate::{File, Options};

const SHOP: &str = "services:\n  api: {image: a}\n  web: {image: b}";
const DATABASE: &str = "services:\n  db: {image: postgres}";

/// Checks the paths that are chosen, in alphabetical order.
#[track_caller]
fn reads(files: &[(&str, &str)], expected: &str) -> Choice {
    let files: Vec<File> = files.iter().map(|(name, text)| File::new(*name, *text)).collect();
    let mut choice = choose(&files, &|_| None);
    choice.paths.sort();
    assert_eq!(choice.paths.join(" "), expected);
    choice
}

fn apps(names: &str) -> String {
    names.split(' ').map(|name| app(name, "", "image: a")).collect()
}

#[test]
fn the_folders_own_compose_file_counts_unless_nothing_in_it_can_run() {
    let manifests = ("k8s/all.yaml", &*apps("api web"));
    assert_eq!(reads(&[("compose.yaml", SHOP), manifests], "compose.yaml").others, ["k8s"]);
    reads(&[("compose.yaml", DATABASE), manifests], "k8s/all.yaml");
    reads(&[("compose.yaml", "services: ["), manifests], "compose.yaml");
    reads(&[("docker/compose.yaml", SHOP), manifests], "k8s/all.yaml");
}

#[test]
fn production_is_preferred_and_variants_are_not_mixed() {
    let scaled = "services:\n  api: {scale: 3}";
    reads(
        &[("d/compose.yml", SHOP), ("d/compose.prod.yml", scaled), ("d/compose.dev.yml", scaled)],
        "d/compose.prod.yml d/compose.yml",
    );

    let (api, both) = (&*apps("api"), &*apps("api web"));
    let choice = reads(
        &[("k8s/dev/a.yaml", &apps("api mock fake")), ("k8s/prod/a.yaml", api)],
        "k8s/prod/a.yaml",
    );
    assert_eq!(choice.others, ["k8s/dev"]);
    reads(&[("a-prod.yaml", api), ("a-staging.yaml", api)], "a-prod.yaml");

    let settings = &*object("ConfigMap", "c", "");
    reads(
        &[("aws/a.yaml", both), ("gcp/a.yaml", api), ("gcp/more/c.yaml", settings)],
        "aws/a.yaml",
    );
    reads(
        &[("a.yaml", api), ("config/c.yaml", settings), ("docs-service/k8s/a.yaml", &apps("docs"))],
        "a.yaml config/c.yaml docs-service/k8s/a.yaml",
    );
}

#[test]
fn unrelated_files_are_passed_over() {
    let other = &*apps("x y z");
    let files = [
        ("k8s/base/a.yaml", &*apps("api")),
        ("k8s/live/kustomization.yaml", "resources: [../base]"),
        ("k8s/live/a.yaml", other),
        ("chart/Chart.yaml", "name: shop"),
        ("chart/templates/a.yaml", other),
        ("test/a.yaml", other),
        ("examples/compose.yaml", SHOP),
        ("ansible/a.yaml", "apiVersion: v1\nkind: Pod\nmetadata:\n  name: {{ name }}"),
        ("skaffold.yaml", "apiVersion: skaffold/v4\nkind: Config\nmetadata: {name: a}"),
        ("config/services.yaml", "services:\n  mailer: {class: Mailer}"),
    ];
    let choice = reads(&files, "k8s/base/a.yaml");
    assert_eq!(choice.others, ["examples/compose.yaml", "test"]);
    assert_eq!(choice.templates, ["k8s/live", "chart"]);
    assert_eq!(choice.unreadable, ["ansible/a.yaml"]);
}

#[test]
fn a_diagram_of_a_system_is_the_last_resort() {
    let system = ("README.md", "```mermaid\ngraph LR\n api --> db[(Orders)]\n```");
    let process = ("release.mmd", "graph LR\n build --> tag --> publish");
    assert!(reads(&[process, system], "README.md").is_last_resort);
    reads(&[process], "");
    reads(&[system, ("deploy/stack.yml", SHOP)], "deploy/stack.yml");
}

#[test]
fn replicas_are_assumed_if_another_deployment_has_more() {
    for text in [
        &*app("api-deployment", "replicas: 3", ""),
        "services: {api: {deploy: {replicas: 3}}, web: {scale: 1}}",
        "api: {replicaCount: 3}",
        "replicas: [{name: api, count: 3}]",
        "patches: [{target: {name: api}, patch: '[{op: replace, path: /spec/replicas, value: 3}]'}]",
    ] {
        let options =
            Options { alternatives: vec![File::new("other.yaml", text)], ..Options::default() };
        let design = sound(SHOP, &options).scenario;
        assert_assumed(&design, &[("service api", "replicas"), ("service web", "!replicas")]);
    }
}
