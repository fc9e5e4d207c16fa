//! Tests of sequence diagrams: their branches, their responses, and their runs with and without faults.

use proptest::collection::vec;
use proptest::prelude::*;
use proptest::sample::select;

use super::guarantees::{breach, config};
use super::{assert_phrases, code, imported, sound, survives, unmarked};
use crate::{Options, Report};

/// Imports statements that are separated by `|`. The design, without comments and work, must have each phrase.
#[track_caller]
fn drawn(statements: &str, phrases: &[&str]) -> Report {
    let text = format!("sequenceDiagram\n{}", statements.replace('|', "\n"));
    let report = sound(&text, &Options::default());
    let design = unmarked(&report.scenario).replace("work 2..5ms", "").replace(';', " ");
    let code = code(&design).replace("try:", "try").replace("else:", "else");
    assert_phrases(&Report { scenario: code, ..report.clone() }, phrases);
    report
}

#[test]
fn a_client_that_gets_a_response_has_asked() {
    drawn("Shop->>DB: load|Shop-->>Client: 200", &["do shop.handle", "request is added", "!send"]);
}

/// Each line has statements that follow `User->>Shop: buy` in line 2, and then the phrases of their import.
/// `survives db` and `needs db` say what a run without that block does.
const SHAPES: &str = "\
    Shop->>Ads: get|alt ok|Shop->>DB: save|else timeout|Shop->>Spare: get|end|Shop->>Mail: greet => try ads.get failed = 0 else spare.get failed = 1 if failed = 0: write db mail.greet
    Shop->>East: get|East--xShop: timeout|Shop->>West: get|Shop-->>User: 200 => try east.get else west.get => east timeout=200ms
    Shop->>Pay: charge|Pay-->>Shop: success/failure|Shop->>DB: save => !try
    alt card|Shop->>Card: charge|Shop->>DB: save|else invoice|Shop->>Bill: post|else voucher|end => if 33%: card.charge write db else if 50%: bill.post service
    alt known|Shop-->>User: page|end|Shop->>DB: load => return if 50% read db
    Shop->>Auth: check|alt invalid token|Auth-->>Shop: 401|Shop-->>User: 401|else|Shop->>DB: save|end => on buy: auth.check write db => on check: reject if 5%
    Shop->>Auth: check|alt invalid token|Auth-->>Shop: 401|Shop->>Audit: note|Shop-->>User: 401|else|Shop->>DB: save|end => try auth.check else audit.note fail => reject if 0%
    Shop->>DB: find|alt not found|Shop-->>User: 404|end => read db reject if 5%
    Shop->>User: spinner|Shop->>API: buy|Shop->>User: receipt => on buy: api.buy
    Shop->>Queue: job|Queue->>Mail: deliver|Mail-->>Queue: 200 OK => !queue.ok
    Shop->>Pay: charge|Pay->>DB: save|Pay-->>Shop: ok|Shop->>Pay: charge (retry) => pay.charge pay.charge service => !charge-2
    Shop->>Pay: charge|Pay->>DB: save|Pay-->>Shop: ok|Shop->>Pay: charge (retry)|Pay->>Bank: book => on charge: write db on charge-2: bank.book
    loop up to 3 attempts|Shop->>Stripe: charge (timeout 200ms)|end => edge shop -> stripe timeout=200ms retries=2 => latency=25ms~ => !repeat
    Kafka->>Worker: sold|Worker->>Mail: greet|alt sent|Worker->>Kafka: ack|else failure|Worker->>Kafka: requeue|end => try mail.greet else fail
    Kafka->>Worker: sold|Worker->>Mail: greet|alt sent|Worker->>Kafka: ack|else failure|Worker->>DLQ: nack, lost|end => else publish dlq.nack => !nack fail
    Kafka->>Worker: sold|alt done|Worker->>Kafka: ack|else failure|Worker->>Kafka: nack|end => try worker-work.process else fail => added: Worker work
    Kafka->>Pay: OrderPlaced|Pay->>Kafka: PaymentMade|Kafka->>Pay: OrderCancelled => publish kafka.order-placed else publish kafka.order-cancelled
    loop every 2s|Sweeper->>DB: delete|end => cron sweeper-schedule every 2s => !repeat
    box Aqua Region 1 (Primary)|participant Shop|end|box rgb(1, 2, 3) DR site|participant Spare|end|Shop->>Spare: copy => service shop region=region-1 => service spare region=dr-site
    Queue->>Mail: job|Mail-->>Queue: throw, retry 3 times|Queue->>DLQ: lost|DLQ->>Ops: lost => try mail-work.process else publish dlq.lost => on dlq.lost => retries=3
    Shop->>Queue: job|loop 4 retries|Queue->>Mail: job|Mail->>Fax: a|end|Queue->>DLQ: lost => try fax.a else publish dlq.lost => retries=4
    Shop-->>User: 202|alt ok|Shop->>Pay: a|else timeout|Shop->>Log: b|end => send shop-background.a => try pay.a else log.b
    Shop-->>User: 202|Shop->>DB: save => send write db => !background
    Shop->>Mail: greet|Mail-->>User: welcome|Shop-->>User: 200 => on greet: send user-inbox.welcome
    Shop->>S3: put|S3->>Thumbs: trigger|Thumbs->>DB: thumbnail => write s3 send thumbs.trigger => write db => (S3 → Thumbs) in line 4
    Shop->>DB: save|DB->>Kafka: change|Kafka->>Mail: event => outbox=kafka.change => on kafka.change => !publish => !of their own
    Shop->>DB: begin|Shop->>DB: insert|alt timeout after 2s|Shop->>Loki: warn|end => try write db write db else send loki.warn => db timeout=2s
    Shop->>Pay: a|alt pay fails|Shop->>Log: undo|end|Shop-->>User: receipt => try pay.a else log.undo service
    Shop->>Pay: a|Pay->>Job: b|Job->>Fax: c|alt fax fails|Job->>Shop: report failure|end => try fax.c else shop.report-failure service
    Shop->>Redis: LPUSH mail|Shop->>Redis: HSET state|Mail->>Redis: BRPOP => broker redis like=redis => on redis.mail
    Shop->>Celery: enqueue mail|Celery->>Mail: deliver => broker celery => on celery.mail
    Shop->>DB: check stock, insert order|Shop->>DB: select for update => write db read db
    Shop->>Push: a|alt push fails|Shop->>SMS: b|end|alt SMS fails|Shop->>Fax: c|end => else try sms.b else fax.c
    Shop->>Auth: a|Auth-->>Shop: ok|alt valid|Shop->>Auth: b|else invalid|Auth-->>Shop: 401|end => on b: reject if 5%
    Shop->>Pay: a|Shop-->>User: 200|alt pay fails|Shop->>Log: b|Shop-->>User: 502|end => try pay.a else log.b fail
    Shop->>Pay: a|alt ok|Shop->>DB: b|else error|Pay-->>Shop: 500|else DB error|DB-->>Shop: no|end => error” after “b”
    Shop->>Pay: a|alt error|Shop->>Pay: 4 retries|end|alt max retries|Shop->>Log: b|end => pay.a else log.b => retries=4
    Shop->>Stripe: a|Stripe-->>Shop: ok|Stripe->>Pay: webhook|Pay->>Shop: paid => on webhook: shop.paid
    Shop->>Pay: a|Shop->>Log: b|Pay->>DB: save => earlier than they are drawn: “save” (Pay → DB)
    Shop->>Pay: a|Shop->>Log: b|alt pay fails|Shop->>Fax: c|end => its error skips them: “b”
    par|Shop->>Pay: a|Shop->>Pay: b|and|Shop->>Log: c|Shop->>Log: d|end => wait for another branch: “b”
    Shop->>Pay: a|alt card|Pay->>DB: b|Shop->>Log: c|else cash|Pay->>Fax: d|end => “card” in Shop => both: “card” and “cash”
    Shop->>Pay: a|Pay-->>User: code|Pay->>DB: save|Pay-->>Shop: ok => on a: write db
    Shop-->>User: 202|Shop->>Pay: a|alt pay fails|Shop->>Log: b|end => send shop-background.a => try pay.a else log.b
    Shop->>Pay: a|Shop-->>User: 202|Pay->>DB: save|Pay-->>Shop: ok => but it waits for them: “save”
    Till->>Broker: connect|Shop->>Broker: deliver alert|Broker-->>Till: alarm => publish broker.alert => on broker.alert
    Till->>Broker: a|Broker->>DB: save|Shop->>Broker: deliver alert|Broker-->>Till: alert => on deliver-alert: send till.alert
    Shop->>Kafka: delete topic => as they are drawn: “delete topic”
    Shop->>Queue: order placed|Pay->>Queue: review|Queue->>Log: append order evidence => on queue.review => !on queue.order
    Shop->>Queue: order placed|Pay->>Queue: review|Queue->>Log: OrderPlaced => on queue.order-placed
    Shop->>Queue: order placed|Shop->>Queue: review|Queue->>Log: append order evidence => on queue.order-placed
    Shop->>Channel: write job|Mail->>Channel: read job|Mail->>DB: save => on channel.write: write db => !of their own
    Queue->>Mail: job|Mail->>DB: save|alt error|Mail-->>Queue: nack|Queue->>DLQ: lost|end => else publish dlq.lost => !lost fail => in place of
    Shop->>SQS: audit|Splunk->>SQS: fetch new records => service splunk on sqs.audit
    loop Retry up to 5 times|Shop->>Pay: a|end => retries=5
    loop retry, at most 5 attempts|Shop->>Pay: a|end => retries=4
    loop retry 4x on conflict|Shop->>Pay: a|end => retries=4
    loop retry on 503|Shop->>Pay: a|end => retries=2
    loop 30 tries|Shop->>Pay: a|end => retries=10 => fewer retries than are drawn
    Shop->>Pay: a|alt timeout|loop retry 3 times|Shop->>Pay: retry it|end|Shop-->>User: 504|end => try pay.a else fail => retries=3 => !pay.it
    Shop->>Pay: charge card|Shop->>Pay: b|Shop->>Pay: Retry the charge => pay.charge-card pay.b pay.charge-card
    loop retry|Shop->>Pay: a|opt 500|Pay-->>Shop: error|end|end|opt all retries failed|Shop-->>User: 502|end => try pay.a else fail => !50%
    Shop->>SNS: publish sold|SNS->>SQS: fan out|SQS->>Mail: trigger|Mail->>DB: save => on sns.sold: write db => stands for: SNS, SQS => !of their own => !as they are drawn
    Shop->>SQS: sold|Mail->>SQS: poll (long)|SQS-->>Mail: batch|Mail->>DB: save => service mail on sqs.sold: write db store => !as they are drawn
    Mail->>SQS: receive|SQS-->>Mail: OrderPaid|Mail->>DB: save => service mail on sqs.order-paid: write db broker
    Shop->>Queue: render|Queue->>Pdf: render|Pdf->>Queue: completion|Queue->>Shop: render completed => on queue.completion
    Shop->>Pay: a|alt ok|Mail->>Queue: status sent|else timeout|Shop->>Queue: retry later|Queue->>Shop: ask for status|end => on queue.retry-later
    Shop->>Redis: GET price|Redis-->>Shop: 12|Shop->>Redis: enqueue mail|Mail->>Redis: fetch next job|Mail->>Redis: SET done => read redis-values publish redis.mail => on redis.mail: write redis-values => cache redis-values like=redis => fail separately
    Shop->>Cache: find|Cache->>Pay: load|Pay-->>Cache: price => service cache on find: pay.load
    Shop->>Warehouse: gRPC reserve => warehouse.grpc-reserve
    Shop->>Alertmanager: alert|Alertmanager->>Pager: page => send alertmanager.alert => on alert: pager.page
    Shop->>SNS: sold|SNS->>SQS: sold|SQS->>DB: insert => service sqs on sns.sold: write db
    Shop->>DB: find|alt found|Shop-->>User: row|else not found|Shop->>DB: insert|Shop-->>User: row|end => write db if 50% => !reject
    Shop->>Pay: a|alt limit exhausted|Shop-->>User: 429|else pay is down|Shop->>Log: b|end => try pay.a else log.b => reject if 5%
    Shop->>Redis: lock|alt locked|Shop->>DB: save|else Redis is down|Shop->>DB: insert|DB-->>Shop: conflict|end => redis else write db
    Shop->>Pay: a|alt pay failed|Shop->>Log: b|else pay timeout|Shop->>Fax: c|end => takes one by chance: “pay failed” in line 4 and “pay timeout” in line 6
    Shop->>DB: BEGIN|Shop->>DB: reset counter|Shop->>Redis: acquire lease|Shop->>DB: get lock => write db write db write redis read db
    Shop->>Bot: ask|Bot->>Shop: typing|Bot->>DB: load|Bot->>Shop: send reply => on ask: shop.typing read db => !send read
    Shop->>Stock: hold|Shop->>Pay: a|Pay-->>Shop: declined|Shop->>Stock: release => try pay.a else stock.release fail
    Shop->>Pay: a|alt ok|Shop->>DB: save|else timeout|Shop->>Log: find duplicate|end => else log.find-duplicate return
    Queue->>Mail: job|Mail-->>Queue: seen before => !queue.seen => acknowledgements: “seen before”
    Queue->>Mail: job|alt new|Mail->>DB: save|else duplicate|Mail-->>Queue: Acknowledge|end => !reject
    Shop->>Queue: enqueue OrderPaid message|Shop->>Queue: enqueue StockLow message|Mail->>Queue: dequeue OrderPaid => service mail on queue.order-paid
    Shop->>API: pay|API->>Stripe: charge|Stripe->>API: webhook|API->>User: e-mail => send api.webhook => send user-inbox.e-mail
    alt slow|Shop-->>User: 202|Shop->>Pay: later|else|Shop->>Pay: now|end => send pay.later => pay.now => !send pay.now
    Shop->>API: order|API->>Shop: token => responses: “token” (API → Shop)
    Shop->>API: order|API->>Shop: token|Shop-->>API: here => on order: shop.token
    Queue->>Mail: job|alt new|Mail->>DB: save|else duplicate|Mail-->>Queue: already done|end => return if 5% write db
    Shop->>Pay: a|Pay->>Stripe: b|Stripe->>Shop: close => responses: “close” (Stripe → Shop)
    Shop->>Pay: a|Pay->>Fax: b|Fax->>Shop: announce success => responses: “announce success”
    Mail->>Hub: listen|Shop-)Hub: post|Hub-->>Mail: news => last call to their sender: “news”
    Shop->>Pay: a|Pay->>Fax: b|alt fax fails|Pay-->>Shop: error|end|Shop-->>User: receipt => in place of these responses: “receipt” (Shop → User) in line 8 after “fax fails”
    Shop->>Pay: a|alt pay fails|Shop-->>User: sorry|Shop->>Log: undo|end|Shop-->>User: 200 => !in place of
    Shop->>Shop: start a 20s timeout|Shop->>Pay: a => shop -> pay timeout=20s => !does not use
    Shop->>Pay: a|Note over Shop: timeout 3s|Shop->>Log: b|alt pay fails|Shop-->>User: 504|end => shop -> pay timeout=3s => user -> shop timeout=10s
    Shop->>Pay: a|Note over Shop,Pay: every 5s => does not use these timeouts and periods: “every 5s” in line 4
    Shop->>Queue: sold|Mail->>Queue: get next message|Mail->>DB: save => on queue.sold: write db => !of their own
    Shop->>Stock: reserve|alt reserved|Shop->>Pay: charge|alt paid|Shop->>Ship: dispatch|else payment failed|Shop->>Stock: release|end|else stock service error|Shop-->>User: 500|end => try stock.reserve else fail try pay.charge else stock.release fail ship.dispatch => needs pay
    Shop-->>User: 202|loop until ready|Shop->>Press: status|alt done|Shop-->>User: link|else pending|Press-->>Shop: busy|end|end|alt timeout|Shop-->>User: 504|end => try repeat 3: press.status return if 50% else fail reject => can run out => !send  => needs press
    Shop->>Price: quote|Price->>Shop: 12 EUR|Shop->>DB: save => on buy: price.quote write db service price
    Shop->>+Price: quote|Price-->>-Shop: 12 EUR|Shop->>DB: save => on buy: price.quote write db service price
    Shop-)Price: quote|Price--)Shop: 12 EUR|Shop->>DB: save => on buy: price.quote write db service price
    Shop-)Price: quote|Price-->>Shop: 12 EUR|Shop->>DB: save => on buy: price.quote write db service price
    Shop->Price: quote|Price->Shop: 12 EUR|Shop->>DB: save => on buy: price.quote write db service price
    Shop->>API: buy|API-->>Shop: 202|Shop-->>User: 202|API->>DB: save|API->>Kafka: publish sold => -background.save => on save: write db publish kafka.sold => survives db => survives kafka
    Shop->>API: buy|API-->>User: 202|API->>DB: save|API->>Kafka: publish sold => -background.save => on save: write db publish kafka.sold => survives db => survives kafka
    Shop->>API: buy|API->>Pay: start|API-->>Shop: 202|Pay->>DB: save|Pay->>Kafka: publish sold => -background.save => on save: write db publish kafka.sold => survives db => survives kafka
    Shop->>Pay: a|alt still pending|Shop-->>User: 200 partial|else pay error|Shop-->>User: 503|end => tests their condition: “still pending” in line 4
    alt small|Shop-->>User: all|else large|Shop-->>User: a page|end => condition: “small” in line 3, “large” in line 5
    Queue->>Mail: job|Mail->>DB: save|alt error|Mail->>Queue: nack (requeue=false)|end => try write db else reject => dead letter themselves: “nack (requeue=false)”
    Queue->>Mail: job|alt ok|Mail->>Queue: ack|Mail->>DB: save|else error|Mail->>Queue: nack|else fatal error|Mail->>Queue: nack to DLQ|end => reject => takes one by chance => waits for them: “save”
    Queue->>Mail: job|Mail->>Pay: a|Pay->>Fax: b|alt fax fails|Pay-->>Mail: 500|Mail->>Queue: nack to DLQ|end => try pay.a else reject
    Shop->>Pay: a|Pay->>Shop: 201 Created (webhook id)|Pay->>DB: save => on a: send write db => !shop.created
    Shop->>Stripe: a|alt Stripe fails|Shop->>Queue: later|Queue->>Stripe: Retry 1|Queue->>Stripe: Retry 2|Queue->>Stripe: Retry 3|alt retries exhausted|Shop->>DB: save|end|end => else publish queue.later write db => retries=3
    loop 3 attempts|Shop->>Pay: a|alt timeout|Shop->>Pay: retry a|end|end => try pay.a else fail => retries=2
    Shop->>Pay: a|alt pay fails|Queue->>Pay: Retry 1|alt retries exhausted|Shop->>DB: save|end|end => on top of the retries of their edge: “Retry 1”
    Shop->>Pay: a|loop 3 retries|Shop->>Pay: a|end => on top of the retries of their edge: “a” (Shop → Pay) in line 5
    Shop->>Redis: PUBLISH sold|Shop->>Redis: price changed|Shop->>Redis: SET a|Redis->>Mail: price changed => on redis.price-changed => (lines: 5)
    Shop->>Queue: sold|Mail->>Queue: claim(worker)|Queue-->>Mail: id|alt done|Mail->>Queue: ack|else throttled|Mail->>Queue: nack|end => on queue.sold: fail if 5%
    Shop->>Bank: charge|alt paid|Bank-->>Shop: ok|Shop->>DB: save|Shop-->>User: 200|else timeout|Shop->>Queue: enqueue payment|Shop-->>User: 202|end => try bank.charge else publish queue.payment return write db => !if  => survives bank => needs db
    Shop->>Bank: charge|alt Bank is down|Bank->>Shop: Return 503|Shop->>Queue: enqueue payment|Shop-->>User: 202|else|Bank-->>Shop: ok|Shop->>DB: save|Shop-->>User: 200|end => try bank.charge else publish queue.payment return write db => !if  => survives bank => needs db
    Shop->>Bank: charge|alt|Bank-->>Shop: ok|Shop->>DB: save|Shop-->>User: 200|else|Bank--xShop: nothing|Shop->>Queue: enqueue payment|Shop-->>User: 202|end => try bank.charge else publish queue.payment return write db => !if  => survives bank => needs db
    Shop->>Bank: charge|break when the payment fails|Shop->>Queue: enqueue payment|Shop-->>User: 202|end|Bank-->>Shop: ok|Shop->>DB: save|Shop-->>User: 200 => try bank.charge else publish queue.payment return write db => !if  => survives bank => needs db
    Shop->>Bank: charge|opt success|Bank-->>Shop: ok|Shop->>DB: save|Shop-->>User: 200|end|opt failure|Shop->>Queue: enqueue payment|Shop-->>User: 202|end => try bank.charge else publish queue.payment return write db => !if  => survives bank => needs db
    alt good day|Shop->>Bank: charge|Bank-->>Shop: ok|Shop->>DB: save|Shop-->>User: 200|else outage|Shop->>Bank: charge|Bank-->>Shop: 504|Shop->>Queue: enqueue payment|Shop-->>User: 202|end => try bank.charge else publish queue.payment return write db => !if  => survives bank => needs db
    alt circuit closed|Shop->>Bank: charge|Bank-->>Shop: ok|Shop->>DB: save|Shop-->>User: 200|else circuit open|Shop->>Queue: enqueue payment|Shop-->>User: 202|end => try bank.charge else publish queue.payment return write db => !if  => survives bank => needs db
    critical payment|Shop->>Bank: charge|Bank-->>Shop: ok|Shop->>DB: save|Shop-->>User: 200|option no connection|Shop->>Queue: enqueue payment|Shop-->>User: 202|end => try bank.charge else publish queue.payment return write db => !if  => survives bank => needs db
    Cron->>DB: delete|DB->>User: gone => load of their own: “delete” => write db send user-inbox.gone";

#[test]
fn each_shape_is_modelled_or_named_in_a_remark() {
    for parts in SHAPES.lines().map(|line| Vec::from_iter(line.trim().split(" => "))) {
        let is_run = |part: &&str| part.starts_with("survives ") || part.starts_with("needs ");
        let (runs, phrases): (Vec<_>, Vec<_>) = parts[1..].iter().copied().partition(is_run);
        let report = drawn(&format!("User->>Shop: buy|{}", parts[0]), &phrases);
        for (verb, block) in runs.iter().filter_map(|run| run.split_once(' ')) {
            assert_eq!(survives(&report, block), verb == "survives", "{block}: {}", parts[0]);
        }
    }
}

fn statement() -> impl Strategy<Value = String> {
    let words = |list: &'static str| select(Vec::from_iter(list.split('|')));
    let participant = || words("User|Web|Shop|Shop|Pay|Pay|Stripe|DB|Redis|Kafka|SQS|Grafana");
    let text =
        words("get|save|ok|error|404|503|refund|timeout 100ms|ack|consume|enqueue|retry it|");
    let message = (participant(), words("->>|->>|-->>|-)|--x"), participant(), text);
    let fragment = (
        words("alt|alt|opt|else|else|loop|par|break|critical"),
        words("ok|timeout|failed|invalid|retry|5 times|"),
    );
    prop_oneof![
        8 => message.prop_map(|(from, arrow, to, text)| format!("{from}{arrow}{to}: {text}")),
        3 => fragment.prop_map(|(keyword, label)| format!("{keyword} {label}")),
        1 => Just("end".to_string()),
    ]
}

proptest! {
    #![proptest_config(config())]

    #[test]
    fn any_sequence_keeps_its_promises(statements in vec(statement(), 0..50)) {
        let text = format!("sequenceDiagram\nUser->>Shop: buy\n{}", statements.join("\n"));
        match imported(&[&text], &Options::default()) {
            Ok(report) => prop_assert_eq!(breach(&report, &[]), None, "{}\n{}", text, report.scenario),
            Err(sentence) => prop_assert!(sentence.contains("no service"), "{text}\n{sentence}"),
        }
    }
}
