//! Generates the texts of designs that look like a company's: a gateway, domains with services and stores of their
//! own, calls between domains, events, and third parties.

use crate::geometry::noise;

const DOMAINS: [&str; 24] = [
    "orders", "cart", "search", "pay", "users", "stock", "ship", "price", "review", "mail",
    "fraud", "tax", "ads", "media", "chat", "promo", "ledger", "geo", "feed", "auth", "refund",
    "seller", "audit", "help",
];

/// A design with this many blocks, at least three, and 2,000 requests a second. With the same seed, it has the blocks
/// and edges of all smaller ones.
pub fn design(blocks: usize, regions: usize, seed: u64) -> String {
    let draw = |block: usize, what: u64, count: usize| {
        ((noise(seed * 8 + what, block as u64) + 1.0) / 2.0 * count as f64) as usize
    };
    let names: Vec<String> = (1..=regions).map(|it| format!("eu-west-{it}")).collect();
    let spread = if regions > 1 {
        format!(" replicas={regions} region={}", names.join(","))
    } else {
        String::new()
    };
    // The name, the settings and the steps of each service.
    let mut services = vec![("gateway".to_owned(), spread.clone(), Vec::new())];
    let mut rest = String::new();
    // The index of the present domain's first service, and of the first services of all domains.
    let (mut head, mut heads, mut has_broker) = (0, Vec::new(), false);
    for block in 2..blocks {
        let is_new = heads.is_empty() || draw(block, 0, if block < 40 { 5 } else { 13 }) == 0;
        if is_new && heads.len() < DOMAINS.len() {
            let name = DOMAINS[heads.len()];
            let caller = if heads.len() < 3 || draw(block, 1, 2) == 0 {
                0
            } else {
                heads[draw(block, 2, heads.len())]
            };
            services[caller].2.push(format!("{name}.get if 30%"));
            head = services.len();
            heads.push(head);
            services.push((
                name.to_owned(),
                if heads.len() == 1 { spread.clone() } else { " replicas=3".into() },
                Vec::new(),
            ));
            continue;
        }
        let (domain, caller) =
            (DOMAINS[heads.len() - 1], head + draw(block, 1, services.len() - head));
        let named = |word: &str| {
            let name = format!("{domain}-{word}");
            let is_taken =
                rest.contains(&format!(" {name} ")) || services.iter().any(|it| it.0 == name);
            if is_taken { format!("{name}{block}") } else { name }
        };
        let step = match draw(block, 2, 10) {
            0..3 => {
                let name = named("db");
                rest += &format!(
                    "store {name} workers=200{}\n",
                    if heads.len() == 1 { &spread } else { "" }
                );
                format!("read {name}")
            }
            3 => {
                let name = named("api");
                rest += &format!("external {name} latency=20ms\n");
                format!("{name}.get")
            }
            4 if !has_broker => {
                has_broker = true;
                rest += "broker events partitions=4\n";
                "publish events.changed".to_owned()
            }
            kind => {
                let name = named(["rules", "index", "sync"][draw(block, 3, 3)]);
                // Some services also use one of an earlier domain that calls no other domain.
                let shared =
                    services[..head].iter().rfind(|it| it.2.is_empty()).map(|it| it.0.clone());
                let steps = match kind {
                    4 => Some("publish events.changed if 10%".to_owned()),
                    5 | 6 => shared.map(|it| format!("{it}.get if 30%")),
                    _ => None,
                };
                services.push((name.clone(), String::new(), Vec::from_iter(steps)));
                format!("{name}.get if 50%")
            }
        };
        services[caller].2.push(step);
    }
    let mut text = "faultline 3\npattern design\n".to_owned();
    text.extend(names.iter().map(|it| format!("region {it} zones=3\n")));
    text += "load visitors open 2000/s\n  do gateway.get\n";
    for (name, settings, steps) in &services {
        let steps: String = steps.iter().map(|it| format!("; {it}")).collect();
        text += &format!("service {name} workers=256{settings}\n  on get: work 1..3ms{steps}\n");
    }
    text + &rest + "promise p99 of visitors < 1s\nuntil 30s\n"
}

/// A design of 60 blocks like that of an error tracker: dozens of consumers around a few stores.
pub fn pipeline() -> String {
    let mut text = "faultline 3
pattern design
load users open 5/s
  do nginx.get; nginx.ingest
balancer nginx to=web,relay like=nginx
service web
  on get: read postgres via memcached; read redis; query-api.get; smtp.send; symbols.get
service relay
  on ingest: read redis; web.get; publish kafka.event
service query-api
  on get: read clickhouse; read redis
service symbols
  on get: read files
store postgres like=postgres
store redis
store clickhouse
store files
cache memcached
broker kafka like=kafka
external smtp
"
    .to_owned();
    for domain in DOMAINS {
        text += &format!(
            "service {domain}-consumer\n  on kafka.event: read postgres via memcached; write redis; query-api.get\n"
        );
    }
    for domain in &DOMAINS[1..] {
        text += &format!(
            "service query-{domain}-writer\n  on kafka.event: write clickhouse; read redis\n"
        );
    }
    text + "until 3s\n"
}
