//! What the words of a message or a condition say: its outcome, its operation, its event, its repetitions.

use kernel::time::Duration;

use crate::complete::{is_dead_letter, is_write};
use crate::mermaid::labels;
use crate::names::{has_word_prefix, is_one_of, name, split};
use crate::words::has_word;

/// How a branch or a call ends.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum Outcome {
    #[default]
    Success,
    /// The request itself is refused, as with a 4xx status.
    Rejection,
    Error,
    /// An error that can only be that of a call, such as a timeout.
    Outage,
}

const SUCCESSES: &str = "ok met satisfied success successful successfully succeed succeeded valid found available accepted approved \
                         confirmed granted acquired replay existing authorized authenticated allowed healthy hit miss cached fallback stale degraded queued ack acknowledge";
const OUTAGES: &str = "timeout timedout timesout down unavailable unreachable unresponsive unhealthy outage offline crash dberror \
                       crashes crashed noresponse noreply noanswer notrespond notresponding notreachable nothealthy databaseerror \
                       deadlineexceeded connectionrefused connectionlost networkerror circuitopen breakeropen nack";
const REJECTIONS: &str = "invalid unauthori unauthenti forbid denie deny reject declin refus insufficient expir duplicate \
                          already conflict cancel missing wrong incorrect mismatch malformed throttl blocked exceed exhaust \
                          outofstock soldout toomany ratelimited badrequest";
const ERRORS: &str =
    "fail error exception unsuccess abort erro falh fallo falla echec erreur fehl ошибк сбой";
/// What follows an error, unless it is the very thing that succeeds.
const REVERSALS: &str = "rollback compensat revert undo";
const FOREIGN_OUTAGES: &str = "超时 不可用 タイムアウト таймаут недоступ indisponi";
const FOREIGN_ERRORS: &str = "失败 失敗 错误 异常 エラー 실패 오류";
/// What fails because of the request, and not because of a call.
const CHECKS: &str = "valid verif auth login credential password signature";
/// What is unavailable because it is taken, and not because it is down.
const GOODS: &str =
    "stock item seat room slot product ticket book fund driver car vehicle table spot inventory";
const TIMEOUTS: [&str; 5] = ["timeout", "timed out", "times out", "no response", "no reply"];
const JOBS: &str = "job task message event stream";
const CONFIRMATIONS: &str = "200 ok ack acknowledged success successfully confirm confirmed sub subscribe subscribed subscription partition assigned";
const NEGATIONS: &str = "no not non without before within t";
/// Words that say only how an event travels.
const TRANSPORT: &str = "publish emit send produce enqueue push consume deliver receive dequeue poll pull subscribe \
                         message event job task queue queued topic to from the a add lpush rpush xadd brpop blpop xread xreadgroup";

/// What an HTTP status in a text says.
pub fn status(text: &str) -> Option<Outcome> {
    let is_comparison = text.contains(['<', '>']) && !has_word(text, "status code");
    let words = split(text);
    let mut numbers = words.iter().enumerate().filter(|(at, _)| {
        !is_comparison
            && !words.get(at + 1).is_some_and(|unit| has_word(unit, "ms item row record user"))
    });
    numbers.find_map(|(_, word)| match word.replace("xx", "00").parse::<u16>().ok()? {
        200..=204 | 301..=304 => Some(Outcome::Success),
        408 | 500..=504 => Some(Outcome::Outage),
        400..=429 => Some(Outcome::Rejection),
        _ => None,
    })
}

/// What each alternative in a text says, as in `declined or timed out`.
fn outcomes(text: &str) -> impl Iterator<Item = Option<Outcome>> {
    let parts = text
        .split(['/', '|'])
        .flat_map(|part| part.split(" or "))
        .flat_map(|part| part.split("(or "));
    // What is in brackets only explains, unless it is a status.
    let is_data = is_timeout_data(text);
    let said = move |phrase| outcome_of_phrase(phrase, is_data);
    parts.map(move |part| status(part).or_else(|| part.split('(').find_map(said)))
}

/// Whether the timeout in a text is not the end of a call, but a setting, a field, or the limit of a session.
fn is_timeout_data(text: &str) -> bool {
    let is_named = split(text).array_windows().any(|[first, second]| {
        second == "timeout" && has_word(first, "set get default custom has visibility status state")
            || first == "timeout"
                && has_word_prefix(second, "value setting config param set specifi")
    });
    let fields = text.split_once(['{', '(']).filter(|(_, rest)| rest.contains([',', '}', '=']));
    let is_field = |field: &str| begins_with(field, "timeout");
    is_named || is_lapse(text) || fields.is_some_and(|(_, rest)| rest.split(',').any(is_field))
}

/// Whether a text is about the time that a client may be idle.
fn is_lapse(text: &str) -> bool {
    split(text).array_windows().any(|[owner, word]| {
        has_word(owner, "session idle inactivity") && has_word(word, "timeout timed times")
    })
}

/// The gravest thing that a condition says, if anything. A name such as `invoice.payment_failed` or `offline mode` is data.
pub fn outcome(text: &str) -> Option<Outcome> {
    let is_name = text.trim_end_matches('.').contains('.') && !text.contains(' ');
    let is_mode = split(text).last().is_some_and(|word| word == "mode");
    text.split(',').flat_map(outcomes).max().flatten().filter(|_| !is_name && !is_mode)
}

fn outcome_of_phrase(text: &str, is_timeout_data: bool) -> Option<Outcome> {
    let mut words = split(text);
    words.retain(|word| !is_timeout_data || !has_word(word, "timeout timed times"));
    // Phrases are written as one word.
    let phrases = (1..=3).flat_map(|length| words.windows(length).map(<[String]>::concat));
    let phrases = Vec::from_iter(phrases).join(" ");
    let has_any = |parts: &str| parts.split(' ').any(|part| text.to_lowercase().contains(part));
    let is_negated = |is_meant: &dyn Fn(&str) -> bool| {
        words.windows(2).any(|pair| {
            is_one_of(&pair[0], NEGATIONS) && is_meant(&pair[1])
                || is_meant(&pair[0]) && is_one_of(&pair[1], "false null nil none")
        })
    };
    let is_outage = |text: &str| has_word(text, OUTAGES);
    let is_rejection = |text: &str| has_word_prefix(text, REJECTIONS);
    let is_error = |text: &str| {
        has_word_prefix(text, ERRORS)
            || has_word_prefix(text, REVERSALS) && !has_word(text, SUCCESSES)
    };

    if is_exhaustion(text) {
        Some(Outcome::Error)
    } else if is_negated(&|word| is_outage(word) || is_rejection(word) || is_error(word)) {
        Some(Outcome::Success)
    } else if has_word(&phrases, "unavailable notavailable") && has_word(text, GOODS) {
        Some(Outcome::Rejection)
    } else if is_outage(&phrases) || has_any(FOREIGN_OUTAGES) {
        Some(Outcome::Outage)
    } else if has_word(text, "miss") || has_word(text, "cache") && !is_error(text) {
        Some(Outcome::Success)
    } else if is_negated(&|word| has_word(word, "ok success successful succeed")) {
        Some(Outcome::Error)
    } else if is_rejection(&phrases)
        || is_lapse(text)
        || is_negated(&|word| has_word(word, SUCCESSES) || has_word(word, "exist enough"))
        || begins_with(text, "no") && has_word(text, "available found")
        || is_error(text) && has_word_prefix(text, CHECKS)
    {
        Some(Outcome::Rejection)
    } else if is_error(text) || has_any(FOREIGN_ERRORS) {
        Some(Outcome::Error)
    } else {
        (has_word(text, SUCCESSES) || has_any("成功 성공 успе sucesso exito"))
            .then_some(Outcome::Success)
    }
}

/// What a response says. One such as `result or error` says nothing, and neither does `rollback done`.
pub fn outcome_of_response(text: &str) -> Option<Outcome> {
    if begins_with(text, "ack acknowledge") {
        return Some(Outcome::Success);
    } else if begins_with_status(text) {
        return status(text);
    } else if let Some((result, _)) = text.split_once(" but ")
        && outcome(result).map_or(is_receipt(result), |it| it == Outcome::Success)
    {
        // `Saved but mail failed` is a degraded success.
        return Some(Outcome::Success);
    }
    let said = Vec::from_iter(outcomes(text));
    let gravest = said.iter().copied().max()??;
    let is_either = said[0].is_none() || said.contains(&Some(Outcome::Success));
    let is_undone = gravest == Outcome::Error
        && has_word_prefix(text, REVERSALS)
        && !has_word_prefix(text, ERRORS);
    (gravest == Outcome::Success || !is_either && !is_undone).then_some(gravest)
}

/// Whether a response is beyond doubt a refusal or an error.
pub fn is_complaint(text: &str) -> bool {
    (begins_with_status(text) || split(text).iter().take(2).any(|word| word == "error"))
        && outcome_of_response(text) > Some(Outcome::Success)
}

/// Whether a condition says that something does not exist.
pub fn is_absence(text: &str) -> bool {
    has_word(text, "missing") || has_word(text, NEGATIONS) && has_word(text, "found exist")
}

/// Whether a condition says only that something has failed, as `job fails` does.
pub fn is_vague(text: &str) -> bool {
    let is_filler = |word: &str| has_word(word, "job task processing execution any step on");
    split(text).iter().all(|word| is_filler(word) || has_word_prefix(word, ERRORS))
}

pub fn is_request(text: &str) -> bool {
    let (method, rest) = text.split_once(' ').unwrap_or_default();
    is_one_of(method, "POST PUT PATCH") || is_one_of(method, "GET DELETE") && rest.starts_with('/')
}

pub fn is_webhook(text: &str) -> bool {
    has_word(text, "webhook ipn")
}

/// Whether a call tells of a failure, or undoes an earlier step.
pub fn undoes(text: &str) -> bool {
    outcome(text) >= Some(Outcome::Error)
        || has_word_prefix(text, "cancel reject declin restor refund release")
}

/// Whether a message is worded as a response.
pub fn is_response(text: &str) -> bool {
    !is_request(text)
        && (has_word(text, "response respond return result reply ack ok success")
            || begins_with(text, "error timeout nack")
            || begins_with_status(text))
}

/// Whether a message to a broker is a consumer's response, and no event.
pub fn is_acknowledgement(text: &str) -> bool {
    has_word(text, "ack acknowledge nack offset xack")
        || begins_with(text, "commit delete mark")
        || begins_with_status(text)
        || split(text).len() == 1 && is_response(text)
}

pub fn begins_with_status(text: &str) -> bool {
    split(text).iter().find(|word| *word != "http").is_some_and(|word| status(word).is_some())
}

pub fn is_retry(text: &str) -> bool {
    has_word_prefix(text, "retry retrie tries attempt backoff reintent tentativ повтор")
        || text.contains("重试")
}

pub fn begins_with(text: &str, words: &str) -> bool {
    split(text).first().is_some_and(|word| has_word(word, words))
}

/// Whether a message begins by saying that it repeats an earlier one.
pub fn is_repetition(text: &str) -> bool {
    begins_with(text, "retry resend")
}

/// Whether a condition says that no retry is left.
pub fn is_exhaustion(text: &str) -> bool {
    let is_limit = has_word(text, "max maximum limit exhausted exceeded all final after more");
    let is_below =
        text.contains(['<', '≤']) || has_word(text, "not within up under below succeed success");
    is_retry(text) && !is_below && (is_limit || text.contains(['>', '≥']))
}

/// The timeout of a call that a text states, as `timeout 2s` and `no response in 30 s` do.
pub fn timeout(text: &str) -> Option<Duration> {
    let text = text.to_lowercase();
    let is_timeout = TIMEOUTS.iter().any(|phrase| text.contains(phrase));
    if !is_timeout || has_word(&text, "session idle visibility") || text.contains('{') {
        return None;
    }
    // Beside a retry, a time that stands apart is the pause before that.
    let mut parts = text.split(['(', '>', ',', '≥']).filter(|_| !is_retry(&text));
    let time_in = |part: &str| labels::time(&part[part.find(|c: char| c.is_ascii_digit())?..]);
    labels::timeout(&text).or_else(|| parts.find_map(time_in))
}

/// Whether a text says that something is tried again.
pub fn asks_for_retry(text: &str) -> bool {
    has_word(text, "retry retries retrying retryable requeue nack backoff")
        && !has_word(text, "no non permanent display show succeed succeeded success successful")
}

/// Whether a consumer's response refuses its event for good, as `nack (requeue=false)` does.
pub fn discards(text: &str) -> bool {
    let joined = split(text).concat().replace("without", "no").replace("dont", "not");
    let phrases = ["requeuefalse", "norequeue", "notrequeue", "noretry", "discard"];
    let is_final = is_dead_letter(text) || phrases.iter().any(|phrase| joined.contains(phrase));
    is_final && has_word(text, "nack reject")
}

/// Whether a message puts something into a queue.
pub fn is_publication(text: &str) -> bool {
    has_word(text, "enqueue requeue lpush rpush xadd publish produce")
        || has_word(text, "add push queue dispatch submit send emit") && has_word(text, JOBS)
        || begins_with(text, "add push") && has_word(text, "queue")
}

/// Whether a message takes something from a queue.
pub fn is_consumption(text: &str) -> bool {
    let verb = essence(text).into_iter().next().unwrap_or_default();
    has_word_prefix(&verb, "consum subscrib listen poll pull dequeu receiv deliver")
        || has_word_prefix(text, "dequeue brpop blpop rpop lpop blmove bzpop xread")
        || has_word(&verb, "pop pick take claim lease process") && has_word(text, JOBS)
        || has_word(&verb, "get fetch")
            && split(text).last().is_some_and(|it| has_word(it, "job task"))
}

/// Whether a message to a broker asks for events. One that says `deliver` hands an event over.
pub fn is_fetch(text: &str) -> bool {
    let verb = essence(text).into_iter().next().unwrap_or_default();
    // `GetPrice message` and `ClaimPaid` name events, and `get pending orders` does not.
    let first = text.split([' ', '_', '(']).next().unwrap_or_default().to_lowercase();
    let is_name = first.ends_with("event") || first.ends_with("ed");
    is_consumption(text) && verb != "deliver" && !is_name
        || text.split('(').next().is_some_and(|name| is_one_of(name.trim(), "claim lease"))
        || is_one_of(&first, "get fetch read wait take pop") && !has_word(text, "request command")
}

/// The words of a message, without its number, its headers, and those that mark a repetition.
pub fn essence(text: &str) -> Vec<String> {
    let text = if is_request(text) { text.lines().next().unwrap_or(text) } else { text };
    let mut words = split(text.trim_start_matches(|c: char| !c.is_alphabetic()));
    if let Some(at) = words.iter().position(|word| word == "attempt").filter(|at| *at > 0) {
        words.truncate(at);
    }
    words.retain(|word| !is_one_of(word, "retry again"));
    words
}

/// The name of an operation: the first words of a message, without its arguments.
pub fn operation_name(text: &str, default: &str) -> String {
    let text = text.trim_start_matches(|c: char| !c.is_alphabetic());
    let mut words = essence(text.split(['(', '{', '[', '\n', '?', ',']).next().unwrap_or_default());
    words.retain(|word| word.is_ascii());
    words.truncate(4);
    name(&words.join("-")).unwrap_or(default.into())
}

/// The words of a message to or from a broker that may name its event.
pub fn event_words(text: &str) -> Vec<String> {
    let mut words = split(text.trim_start_matches(|c: char| !c.is_alphabetic()));
    words.retain(|word| !has_word(word, TRANSPORT));
    words
}

/// The name of the event in `publish OrderPaid(id)` or `publish(OrderPaid)`, if there is one.
pub fn event_name(text: &str) -> Option<String> {
    let text = text.replace(".\n", ".");
    let mut parts = text.split(['(', '{', '[', '\n', '?', ',']).map(event_words);
    let words = parts.find(|words| !words.is_empty())?;
    name(&words[..words.len().min(4)].join("-"))
}

/// Whether two words are forms of one, as `complete` and `completion` are.
pub fn is_akin(a: &str, b: &str) -> bool {
    a == b || a.get(..7).is_some_and(|stem| b.starts_with(stem))
}

/// How many words of a condition a text has, counting `payment` and `pay` as one.
pub fn likeness(condition: &str, text: &str) -> usize {
    let words = split(text);
    let is_telling = |word: &String| {
        outcome(word).is_none() && !has_word(word, "service api server request call the and for")
    };
    let is_shared = |word: &String| {
        words.iter().any(|other| {
            let shared = word.chars().zip(other.chars()).take_while(|(a, b)| a == b).count();
            word == other || shared >= word.len().min(other.len()).clamp(3, 5)
        })
    };
    split(condition).into_iter().filter(is_shared).filter(is_telling).count()
}

/// Whether a response only confirms, as that to a write does.
pub fn is_receipt(text: &str) -> bool {
    has_word(
        text,
        "ok ack success successful done complete completed confirmed created saved stored",
    )
}

/// Whether a broker's response only confirms a subscription. `OrderConfirmed` is an event.
pub fn confirms(response: &str, request: &str) -> bool {
    let is_bare = split(response).iter().all(|word| has_word(word, CONFIRMATIONS));
    has_word(request, "subscribe") && (is_bare || begins_with(response, "ok ack suback subscribed"))
}

/// Whether a message to a store or a cache writes, if it tells. A noun like `record` counts only before any verb.
pub fn writes(text: &str) -> Option<bool> {
    const READS: &str = "read quer get fetch load download list search select look find check recheck poll retriev verif validat";
    const WRITES: &str = "insert update upsert delete del save write create mark set hset setex setnx hsetnx increment decrement";
    const STEMS: &str =
        "commit upsert remov invalidat incr decr deduct reserv rollback restor copy link";
    const VERBS: &str = "add assign cache log mark begin reset acquire release lock unlock \
                         expire evict revoke refresh register apply claim exec zincrby hincrby sadd";
    let words = split(&text.replace("for update", "").replace("FOR UPDATE", ""));
    let is_named = words.iter().any(|word| is_one_of(word, WRITES)).then_some(true);
    let verbs = split(&text.replace("cache.", "")).into_iter().find_map(|word| {
        let writes = is_write(&word) || has_word_prefix(&word, STEMS) || has_word(&word, VERBS);
        (writes || has_word_prefix(&word, READS)).then_some(writes)
    });
    let has = |words: &str| words.split(' ').any(|it| text.to_lowercase().contains(it));
    let assigns = || ["=", "→", "->"].iter().any(|sign| text.contains(sign)).then_some(true);
    is_named.or(verbs).or_else(assigns).or_else(|| has("保存 写 更新 插入 删除 创建 登録 削除 сохран запис обнов guardar salvar speicher enregistr").then_some(true))
}
