//! Tests of Compose files: the specification, and the guesses about containers.

use super::assert_phrases;
use super::kubernetes::remarked;
use crate::container::addresses;
use crate::{File, Kind, Options, Report, import_files};

/// Imports the first `given` files. The others can be referred to.
fn project(files: &[(&str, &str)], given: usize, options: &Options) -> Result<Report, String> {
    let read = |path: &str| files.iter().find(|it| it.0 == path).map(|it| it.1.to_string());
    let files: Vec<File> = files[..given].iter().map(|it| File::new(it.0, it.1)).collect();
    import_files(&files, options, &read)
}

pub fn with(files: &[(&str, &str)], given: usize) -> Report {
    project(files, given, &Options::default()).expect("it is a project")
}

fn services(text: &str) -> Report {
    with(&[("compose.yml", &format!("services:\n{text}"))], 1)
}

/// What a block has edges to, sorted.
fn callees(report: &Report, block: &str) -> String {
    let start = format!("edge {block} -> ");
    let lines = report.scenario.lines().filter_map(|it| it.strip_prefix(&start)?.split(' ').next());
    Vec::from_iter(lines.collect::<std::collections::BTreeSet<_>>()).join(" ")
}

fn kind(report: &Report, name: &str) -> Kind {
    report.parts.iter().find(|it| it.label == name).expect(name).kind
}

#[test]
fn variables_are_interpolated_in_all_forms() {
    for (name, title) in [
        ("${A}$A", "aa"),
        ("x${EMPTY:-b}${EMPTY-c}${UNSET-d}", "xbd"),
        ("x${A:+b}${EMPTY:+c}${EMPTY+d}${UNSET+e}", "xbd"),
        ("${UNSET:-${OTHER:-${A}}}z", "az"),
        ("${A:?needed}${UNSET:?needed}", "a"),
        ("$$A", "$A"),
        ("${B}${C}", "a b$A"),
    ] {
        let file = format!("name: '{name}'\nservices:\n  web: {{build: .}}");
        let env = "# note\nexport A=a # why\nEMPTY=\nB=\"${A} b\"\nC='$A'\n";
        let report = with(&[("compose.yml", &file), (".env", env)], 1);
        assert_phrases(&report, &[&format!("title {title}\n")]);
    }
}

#[test]
fn only_unset_variables_that_matter_are_named() {
    let report = services(
        "  web: {build: ., environment: ['URL_DB=postgres://u:${PASSWORD}@${WHERE}:${PORT}/x']}",
    );
    assert_phrases(&report, &["wrong: WHERE", "!PASSWORD"]);
}

#[test]
fn later_files_merge_reset_and_override() {
    let base = "services:\n  web: {build: ., depends_on: [a], environment: [X_HOST=b]}\n  a: {build: a}\n  b: {build: b}\n  c: {build: c}";
    for (change, expected) in [
        ("depends_on: {c: {condition: service_started}}", "a b c"),
        ("depends_on: !override [c]", "b c"),
        ("depends_on: !reset []", "b"),
        ("environment: {X_HOST: c}", "a c"),
        ("environment: {X_HOST: !reset null}", "a"),
    ] {
        let later = format!("services:\n  web:\n    {change}");
        let joined = format!("{base}\n---\n{later}");
        for files in [&[("a.yml", base), ("b.yml", &later)][..], &[("a.yml", &joined)]] {
            assert_eq!(callees(&with(files, files.len()), "web"), expected, "{change}");
        }
    }
}

#[test]
fn referenced_files_are_read_from_their_own_folders() {
    let files = [
        (
            "p/compose.yml",
            "include: [data/c.yml, gone.yml]\nservices:\n  web: {extends: {file: ../lib/c.yml, service: mid}}",
        ),
        ("p/data/c.yml", "services:\n  main: {image: '${IMAGE}'}\n  other: {image: mongo}"),
        ("p/data/.env", "IMAGE=postgres"),
        (
            "lib/c.yml",
            "services:\n  base: {build: ., env_file: web.env}\n  mid: {extends: base, depends_on: [other]}",
        ),
        ("lib/web.env", "DB_HOST=main"),
    ];
    for given in [1, 2] {
        let report = with(&files, given);
        assert_eq!(callees(&report, "web"), "main other");
        assert_eq!(kind(&report, "main"), Kind::Store);
        remarked(&report, "p/gone.yml");
    }
}

#[test]
fn cycles_and_empty_projects_are_refused() {
    for (text, words) in [
        ("include: [a.yml]", "includes itself"),
        ("include: [b.yml]", "only includes others"),
        ("services:\n  a: {extends: b}\n  b: {extends: a}", "extends itself"),
        ("services:\n  a: {extends: b}", "not defined"),
    ] {
        let error = project(&[("a.yml", text)], 1, &Options::default()).expect_err(words);
        assert!(error.contains(words), "{error}");
    }
}

#[test]
fn profiles_and_replicas_decide_what_runs() {
    let text = "services:\n  web: {build: .}\n  old: {build: ., scale: 0}\n  beta: {build: ., profiles: [new]}";
    let files = [("a.yml", text)];
    let report = with(&files, 1);
    assert_eq!(["old", "beta"].map(|it| kind(&report, it)), [Kind::Omitted; 2]);
    assert_eq!(report.profiles, ["new"]);
    let options = Options { profiles: vec!["new".into()], ..Options::default() };
    assert_eq!(kind(&project(&files, 1, &options).expect("it has it"), "beta"), Kind::Service);
}

#[test]
fn all_names_of_a_service_lead_to_it() {
    let report = services(
        "  web: {build: ., links: ['c:third'], environment: [A_HOST=first, 'B=http://second', 'C=third:80', 'D=http://localhost:81', 'E=https://api.stripe.com']}
  a: {build: a, container_name: first}
  b: {build: b, networks: {default: {aliases: [second]}}}
  c: {build: c}
  d: {build: d, ports: ['81:80']}",
    );
    assert_eq!(callees(&report, "web"), "a api-stripe-com b c d");
    let version_1 =
        with(&[("a.yml", "web:\n  build: .\n  links: [db]\ndb:\n  image: postgres")], 1);
    assert_eq!(callees(&version_1, "web"), "db");
}

#[test]
fn addresses_are_hosts_and_nothing_else() {
    for (key, value, hosts) in [
        // A password is no host.
        ("DATABASE_URL", "postgres://app:se,cret@db/shop", "db"),
        ("DATABASE_URL", "postgres://clerk:change(me)@db:5432/shop", "db"),
        ("DATABASE_URL", "postgres://clerk:a;b=c'd!$&*+,@db/shop", "db"),
        ("DATABASE_URL", "amqp://clerk:[1]{2}@a:5672/;amqp://clerk:(3)@b:5672/", "a b"),
        ("DATABASE_URL", "jdbc:sqlserver://db:1433;user=sa;password=p@ss", "db"),
        // Lists, drivers and options.
        ("URL_MONGO", "mongodb://a:27017,b:27017/shop?replicaSet=rs", "a b"),
        ("SPRING_DATASOURCE_URL", "jdbc:mysql://db:3306/shop", "db"),
        ("ConnectionStrings__Main", "Server=db;Database=shop;User Id=app", "db"),
        ("BROKERS", "k1:9092,k2:9092", "k1 k2"),
        ("", "serve --db-host db --name shop", "db"),
        // Settings that name nothing to call.
        ("POSTGRES_USER", "app", ""),
        ("DB_PASSWORD", "web:8080", ""),
        ("CORS_ORIGIN", "http://web:3000", ""),
        ("OAUTH_REDIRECT_URL", "http://web/back", ""),
    ] {
        let found: Vec<String> = addresses(key, value).into_iter().map(|it| it.host).collect();
        assert_eq!(found.join(" "), hosts, "{key}={value}");
    }
}

#[test]
fn kinds_come_from_whole_images_then_names_and_ports() {
    for (name, fields, expected) in [
        ("x", "image: 'reg.io:5000/bitnami/postgresql:16'", Kind::Store),
        ("x", "image: mcr.microsoft.com/mssql/server", Kind::Store),
        ("x", "image: confluentinc/cp-server", Kind::Broker),
        ("x", "image: oliver006/redis_exporter", Kind::Omitted),
        ("x", "image: mongo-express", Kind::Omitted),
        ("x", "image: shop/orders-express", Kind::Service),
        ("admin-ui", "image: shop/admin-ui", Kind::Service),
        ("user-db", "image: shop/user-db", Kind::Store),
        ("x", "build: x, expose: [6379]", Kind::Cache),
    ] {
        let report =
            services(&format!("  web: {{build: ., depends_on: [{name}]}}\n  {name}: {{{fields}}}"));
        assert_eq!(kind(&report, name), expected, "{fields}");
    }
}

#[test]
fn workers_jobs_proxies_and_clusters_have_their_roles() {
    let report = services(
        "  edge: {image: traefik, ports: ['80:80']}
  web: {build: ., labels: [traefik.enable=true], depends_on: [edge, migrate, redis, kafka1]}
  jobs: {build: ., command: celery worker, depends_on: [redis, web]}
  migrate: {build: ., depends_on: [db]}
  db: {image: postgres}
  redis: {image: redis}
  kafka1: {image: apache/kafka}
  kafka2: {image: apache/kafka}",
    );
    assert_eq!(["edge", "web"].map(|it| callees(&report, it)), ["web", "db kafka1 redis"]);
    assert_phrases(&report, &["on redis.message", "stands for: kafka1, kafka2"]);
    remarked(&report, "order the start: web → edge, jobs → web");
}

#[test]
fn a_file_without_services_is_refused_with_what_it_has() {
    let file =
        [("compose.yml", "services:\n  db: {image: postgres}\n  charts: {image: grafana/grafana}")];
    let error = project(&file, 1, &Options::default()).expect_err("nothing runs");
    assert!(error.ends_with("only db (store), charts (omitted)"), "{error}");
}

#[test]
fn proxies_find_their_backends_in_configurations_and_labels() {
    let apps = "  shop: {build: ./a}\n  other: {build: ./b}\n";
    let config = "server { location / { proxy_pass http://shop:8080; } }";
    let mounted = format!(
        "services:\n{apps}  front: {{image: nginx, volumes: ['./site.conf:/etc/nginx/conf.d/site.conf']}}"
    );
    let inline = format!(
        "services:\n{apps}  front: {{image: nginx, configs: [site]}}\nconfigs:\n  site: {{content: '{config}'}}"
    );
    let labelled = |image: &str, tag: &str| {
        format!(
            "services:\n  shop: {{build: ./a, {tag}}}\n  other: {{build: ./b}}\n  front: {{image: {image}}}"
        )
    };
    for file in [
        mounted,
        inline,
        labelled("nginxproxy/nginx-proxy", "environment: {VIRTUAL_HOST: shop.example.org}"),
        labelled("lucaslorentz/caddy-docker-proxy", "labels: {caddy: shop.example.org}"),
    ] {
        let report = with(&[("compose.yml", &file), ("site.conf", config)], 1);
        assert_eq!(callees(&report, "front"), "shop", "{file}");
    }
}

#[test]
fn replicas_schedulers_and_shared_networks_are_recognised() {
    let report = services(
        "  web: {build: ., depends_on: [main], environment: {API_URL: 'http://vpn:9000'}}
  main: {image: redis}
  spare: {image: redis, command: 'redis-server --replicaof main 6379'}
  vpn: {image: qmcgaw/gluetun}
  api: {build: ./api, network_mode: 'service:vpn', expose: [9000]}
  beat: {build: ., depends_on: [main]}",
    );
    remarked(&report, "The block main stands for: main, spare");
    assert_phrases(&report, &["cron beat-schedule every", " -> api ", "!api-users"]);
}

#[test]
fn a_worker_finds_the_only_redis_and_build_tools_are_left_out() {
    let report = services(
        "  web: {build: ., ports: ['80:80'], depends_on: [redis]}
  jobs: {build: ., command: bundle exec sidekiq}
  css: {build: ., command: 'yarn build:css --watch'}
  chrome: {image: selenium/standalone-chrome}
  redis: {image: redis}",
    );
    assert_phrases(&report, &["service jobs\n  on redis.message"]);
    assert_eq!([kind(&report, "css"), kind(&report, "chrome")], [Kind::Omitted; 2]);
}

#[test]
fn workers_without_settings_share_the_queue_and_store_of_their_application() {
    let report = services(
        "  site: {image: shop, ports: [80], depends_on: [db, redis]}
  worker: {image: shop, depends_on: [site]}
  beat: {image: shop, depends_on: [worker]}
  db: {image: postgres}
  redis: {image: redis}",
    );
    assert_eq!(kind(&report, "redis"), Kind::Broker);
    assert_eq!(callees(&report, "worker"), "db");
    assert_eq!(callees(&report, "beat"), "redis");
    assert_phrases(&report, &["on redis.message"]);
}

#[test]
fn jobs_come_from_the_service_that_shares_the_code_of_the_worker() {
    let report = services(
        "  site: {build: ., ports: [80]}
  other: {build: other, ports: [81]}
  worker: {build: ., depends_on: [queue]}
  queue: {image: redis}",
    );
    assert_eq!(callees(&report, "site"), "queue");
    assert_eq!(callees(&report, "other"), "");
}

#[test]
fn an_application_does_not_call_its_own_public_address() {
    let report = services(
        "  site: {build: a, ports: ['81:80'], environment: {SHOP_HOST: 'http://localhost:81'}}
  helper: {build: b, environment: {SHOP_HOST: 'http://localhost:81'}}",
    );
    assert_eq!(callees(&report, "helper"), "");
}

#[test]
fn build_arguments_name_services_but_no_downloads() {
    let report = services(
        "  api: {build: a, ports: ['9000:80'], environment: {DASHBOARD_URL: 'http://192.0.2.1:9001'}}
  page: {build: {args: {API_URI: 'http://192.0.2.1:9000/q', MIRROR_URL: 'https://example.org'}}}
  panel: {build: {args: ['API_URL=http://api']}, ports: ['9001:80']}",
    );
    assert_eq!(["api", "page", "panel"].map(|it| callees(&report, it)), ["", "api", "api"]);
}

#[test]
fn registries_templates_classes_and_telemetry_take_no_part_in_requests() {
    let report = services(
        "  base: {build: .}
  config-server: {build: c, ports: [8888]}
  gateway: {build: g, ports: [80], depends_on: [config-server]}
  order-service:
    build: o
    ports: [81]
    depends_on: [config-server]
    environment: {EMAIL_BACKEND: app.mail.Smtp, APP_OPENTELEMETRY_URL: 'http://spans:4000'}",
    );
    assert_eq!(kind(&report, "base"), Kind::Omitted);
    assert_eq!(callees(&report, "gateway"), "order-service");
    assert_eq!(callees(&report, "order-service"), "");
}

#[test]
fn what_a_dependency_leaves_open_is_marked_as_a_guess() {
    let report = services(
        "  proxy: {image: nginx, ports: [80], depends_on: [site]}
  site: {build: a, depends_on: [bus]}
  api: {build: b, depends_on: [bus]}
  worker: {build: c, depends_on: [bus]}
  bus: {image: nats}",
    );
    let count = |words| report.scenario.matches(words).count();
    assert_eq!(count("whether it publishes or consumes"), 2, "{}", report.scenario);
    assert_eq!(count("its backends are the services that it waits for"), 1);
}

#[test]
fn a_dependency_without_an_address_is_a_guess_or_only_an_order() {
    let report = services(
        "  shop: {build: s, ports: [80], depends_on: [login, people, stock], environment: {A_URL: 'http://login'}}
  login: {build: l, environment: {B_URL: 'http://people'}}
  people: {build: p}
  stock: {image: acme/stock, depends_on: [db]}
  live: {image: acme/stock, ports: [81], depends_on: [stock, db]}
  lonely: {build: x}
  db: {image: postgres}",
    );
    assert_eq!(callees(&report, "shop"), "login stock");
    assert_eq!(callees(&report, "live"), "db");
    remarked(&report, "order the start: shop → people, live → stock");
    let count = |words| report.scenario.matches(words).count();
    assert_eq!(count("depends_on may only order the start"), 1, "{}", report.scenario);
    assert_eq!(count("no file names a call to or from it"), 1);
}

#[test]
fn the_place_of_a_service_tells_proxies_registries_and_tools() {
    let report = services(
        "  front: {image: acme/front, ports: [80], volumes: ['./a:/etc/nginx/a'], depends_on: [site]}
  site: {build: a, volumes: ['./b:/etc/nginx/b'], depends_on: [db, discovery-service]}
  edge-service: {build: e, ports: [81], depends_on: [discovery-service]}
  discovery-service: {build: d}
  config-service: {build: c, depends_on: [db]}
  nightly-backup: {build: b, depends_on: [db]}
  speed-test: {build: t, ports: ['82:80']}
  db: {image: postgres}",
    );
    for (names, expected) in [
        (["front", "edge-service"], Kind::Router),
        (["discovery-service", "nightly-backup"], Kind::Omitted),
        (["site", "speed-test"], Kind::Service),
    ] {
        assert_eq!(names.map(|it| kind(&report, it)), [expected; 2], "{names:?}");
    }
    assert_eq!(callees(&report, "edge-service"), "config-service");
}

#[test]
fn a_worker_gets_the_only_queue_or_else_polls() {
    let text = "  api: {image: acme/app, ports: [80]}
  worker: {image: acme/app}
  db: {image: postgres}";
    let report = services(text);
    assert_eq!(callees(&report, "worker"), "db");
    assert_phrases(&report, &["cron worker-schedule"]);
    let report = services(&format!("{text}\n  redis: {{image: redis}}"));
    assert_eq!(callees(&report, "api"), "db redis");
    assert_phrases(&report, &["on redis.message"]);
}

#[test]
fn an_exposed_service_has_users_although_a_helper_calls_it() {
    let report = services(
        "  api: {build: a, ports: [80], depends_on: [bus]}
  bot: {build: b, depends_on: [bus], environment: {API_URL: 'http://api'}}
  worker: {build: c, depends_on: [bus]}
  bus: {image: nats, ports: [4222]}",
    );
    assert_eq!(callees(&report, "users"), "api", "{}", report.scenario);
    assert_eq!(callees(&report, "background"), "bot");
}

#[test]
fn a_sample_stands_in_for_missing_variables() {
    let main =
        ("compose.yml", "services:\n  shop: {image: a, env_file: .env}\n  stock: {image: b}");
    let sample = (".env.example", "STOCK_URL=http://stock");
    let report = with(&[main, sample], 1);
    assert_eq!(callees(&report, "shop"), "stock");
    remarked(&report, "a guess: .env.example");
    assert_eq!(callees(&with(&[main, sample, (".env", "")], 1), "shop"), "");
}

#[test]
fn an_application_calls_what_its_mounted_settings_name() {
    let main = "services:\n  shop: {image: a, volumes: [./app.conf:/app.conf]}\n  ads: {image: b}\n  pg: {image: postgres}";
    let report = with(&[("compose.yml", main), ("app.conf", "# ADS_HOST=ads\nSQL_HOST=pg\n")], 1);
    assert_eq!(callees(&report, "shop"), "pg");
}

#[test]
fn a_mounted_configuration_can_be_given_with_its_compose_file() {
    let main = "services:\n  lb: {image: nginx, volumes: [./lb/site.conf:/etc/nginx/nginx.conf]}\n  shop: {image: a}\n  ads: {image: b}";
    let report = with(&[("compose.yml", main), ("site.conf", "proxy_pass http://shop:80;")], 2);
    assert_eq!(callees(&report, "lb"), "shop");
}
