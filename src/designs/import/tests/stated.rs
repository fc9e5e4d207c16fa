//! What files state reaches the design, and who gets users. The review's tests have the spellings of each setting.

use super::assumptions::assert_assumed;
use super::compose::with;
use super::kubernetes::{app, expect, object, read};
use super::{assert_phrases, gives};

#[test]
fn only_exposed_entries_get_users() {
    for port in ["ports: [80]", "expose: [80]", "environment: [VIRTUAL_HOST=shop.test]"] {
        let text = format!("services:\n  web: {{image: a, {port}}}\n  feeds: {{image: b}}");
        gives(&text, &["edge users -> web", "edge background -> feeds", "!users -> feeds"]);
    }
    let job = |nth| object("CronJob", &format!("dump{nth}"), "spec: {schedule: '@daily'}");
    gives(&(app("web", "", "") + &String::from_iter((0..12).map(job))), &["!users -> dump"]);
}

#[test]
fn a_placeholder_rate_fits_the_stated_workers() {
    let web = "image: a, command: gunicorn -w 1, environment: [PAY_URL=https://pay.com]";
    gives(&format!("services:\n  web: {{{web}}}"), &["workers=1", "!open 10/s"]);
}

#[test]
fn only_ingress_nginx_has_its_defaults() {
    for (class, words) in [("nginx", "timeout=60s retries=2"), ("alb", "timeout=1s !retries=")] {
        let spec = format!("spec: {{ingressClassName: {class}, backend: {{serviceName: web}}}}");
        let design = read(&[&app("web", "", ""), &object("Ingress", "web", &spec)]);
        expect(&design, "edge ingress -> web", words);
    }
}

#[test]
fn addresses_in_a_build_context_or_in_the_variables_of_a_proxy_are_guesses() {
    let text = "services:\n  web: {build: web}\n  stock: {image: a}\n  apm: {image: b}
  front: {image: nginx, depends_on: [web, apm], environment: [AGENT_HOST=apm]}";
    let settings = ("shop/web/src/main/resources/application.properties", "stock.url=http://stock");
    let design = with(&[("shop/compose.yaml", text), settings], 1).scenario;
    assert_assumed(&design, &[("edge web -> stock", "exists"), ("edge front -> apm", "exists")]);
}

#[test]
fn calls_pass_a_chain_of_junctions() {
    let text = "architecture-beta\nservice web\nservice a(database)\nservice b(database)\njunction j\njunction k
        web:R -- L:j\nj:R -- L:k\nj:T --> B:a\nk:T --> B:b";
    gives(text, &["edge web -> a", "edge web -> b"]);
}

#[test]
fn a_sample_of_an_environment_file_does_not_hide_a_tmpfs() {
    let text = "services:\n  db: {image: redis, env_file: db.env, tmpfs: /data}
  web: {image: a, environment: [CELERY_BROKER_URL=redis://db]}
  worker: {image: a, command: celery worker, environment: [CELERY_BROKER_URL=redis://db]}";
    let report = with(&[("compose.yaml", text), ("db.env.example", "REDIS_ARGS=--save \"\"")], 1);
    assert_phrases(&report, &["storage=memory", "in a tmpfs"]);
}
