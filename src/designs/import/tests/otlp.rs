//! What OpenTelemetry's conventions say about resources, batches and databases.

use super::spans::traces;

const SERVER: &str = "1 0 shop get 2 0 20000";

/// Checks the import of thirty traces with these spans, ten a second.
#[track_caller]
fn gives(spans: &[&str], phrases: &[&str]) {
    super::gives(&traces(30, |_| spans.join("\n")), phrases);
}

#[test]
fn a_name_is_unique_only_within_its_namespace() {
    let outer = "1 0 api get 2 0 20000 @service.namespace=shop";
    let billing = "2 1 api get 2 5000 15000 @service.namespace=billing";
    gives(&[outer, billing], &["edge shop-api -> billing-api"]);
    gives(&["1 0 api get 2 0 20000", billing], &["edge api -> billing-api"]);
    gives(&[outer, "2 1 cart get 2 5000 15000 @service.namespace=shop"], &["edge api -> cart"]);
}

#[test]
fn instances_are_in_their_zones() {
    let zones = |first: &str, second: &str, phrases: &[&str]| {
        let span = |id, zone| format!("{id} 0 shop get 2 0 20000 @cloud.availability_zone={zone}");
        gives(&[&span(1, first), &span(2, second)], phrases);
    };
    let phrases =
        ["region eu-west-1 zones=3", "replicas=2", "zone=eu-west-1a,eu-west-1c", "!other names"];
    zones("eu-west-1a", "eu-west-1c", &phrases);
    let phrases = ["replicas=2", "zone=us-east1b", "us-east1-b is us-east1b"];
    zones("us-east1-b @host.name=a", "us-east1-b @host.name=b", &phrases);
    let phrases = ["zone=westeurope-a,westeurope-b"];
    zones("1 @cloud.region=westeurope", "2 @cloud.region=westeurope", &phrases);
    let phrases = ["are left out: north, south", "!zone="];
    zones("a @cloud.region=north", "b @cloud.region=south", &phrases);
    let phrases = ["one system here: live, test"];
    zones("a @deployment.environment.name=live", "a @deployment.environment.name=test", &phrases);
}

#[test]
fn every_link_of_a_batch_is_an_event() {
    let publish = |id: u64, attribute: &str| {
        let start = 2_000 * id;
        format!("{id} 1 shop get 4 {start} {} messaging.system=kafka {attribute}", start + 1_000)
    };
    let placed = |id| publish(id, "messaging.destination.name=placed");
    let mail = |parent: u64, links: &str| {
        format!("8 {parent} mail get 5 30000 54000 messaging.system=kafka {links}")
    };

    let paid = publish(3, "messaging.destination.name=paid");
    let phrases =
        ["on kafka.placed: work 12ms", "on kafka.paid: work 12ms", "process batches", "like=kafka"];
    gives(&[SERVER, &placed(2), &paid, &mail(0, "link=2 link=3")], &phrases);

    // One write for three messages.
    let write = "9 8 mail get 3 40000 43000 db.system.name=mysql db.namespace=outbox db.operation.name=INSERT";
    let batch = mail(0, "link=2 link=3 link=4 link=4");
    let one_topic = [SERVER, &placed(2), &placed(3), &placed(4), &batch, write];
    gives(&one_topic, &["write outbox if 33%", "!process only some"]);

    let single = mail(2, "link=2 link=77");
    gives(&[SERVER, &placed(2), &single], &["on kafka.placed: work 24ms", "!batches"]);
    gives(&[SERVER, &publish(2, "messaging.batch.message_count=5")], &["publish batches"]);
    gives(&[SERVER, "8 0 mail get 2 30000 54000 link=1"], &["which is no call here: mail"]);
}

#[test]
fn databases_on_one_server_are_one_store() {
    let servers = |first: &str, second: &str, phrases: &[&str]| {
        let server = "db.system.name=postgresql server.address";
        let orders = format!("2 1 shop get 3 8000 10000 db.namespace=orders {server}={first}");
        let stock = format!("3 1 shop get 3 12000 14000 db.namespace=stock {server}={second}");
        gives(&[SERVER, &orders, &stock], phrases);
    };
    let shared = ["one server for the databases orders, stock", "!store orders"];
    let apart = ["store orders", "store stock"];
    servers("pg.data.svc", "pg.data.svc", &["store pg like=postgres"]);
    servers("pg.data.svc", "pg.data.svc", &shared);
    servers("10.0.0.7 server.port=5432", "10.0.0.7 server.port=5432", &shared);
    servers("pg server.port=5432", "pg server.port=5433", &apart);
    servers("pg1", "pg2", &apart);
    servers("localhost", "localhost", &apart);
}

#[test]
fn attributes_that_may_affect_traffic_are_named() {
    let resource = "@faas.max_memory=1 @os.type=linux";
    let attributes = "acme.shard=3 db.cassandra.consistency_level=one http.route=/a";
    let named = "not modelled: db.cassandra.consistency_level, acme.shard, faas.max_memory\n";
    gives(&[&format!("{SERVER} {resource} {attributes}")], &[named]);
    gives(&[&format!("{SERVER} http.route=/a thread.id=1")], &["!not modelled"]);
}
