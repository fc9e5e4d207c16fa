//! What cards and the inspector show, and the words and amounts of the models. The protocol is the same for all.

use super::client::{self, Client};
use super::orchestrator::{self, OpenSaga, Orchestrator, Phase, Record};
use super::service::{self, Effect};
use super::{Disk, Message, Model, Node, Saga, SagaOrchestration};
use pattern::prelude::*;

/// How many of the latest log records or sagas the inspector lists.
const LISTED: usize = 12;

pub(super) fn state(node: &Node) -> u8 {
    match node {
        Node::Orchestrator(Orchestrator { open, .. }) => match open.len() {
            0 => orchestrator::State::Idle as u8,
            _ if open.iter().any(|(_, saga)| saga.is_compensating()) => {
                orchestrator::State::Compensating as u8
            }
            _ => orchestrator::State::Executing as u8,
        },
        Node::Service(service::Service { jobs, .. }) => match jobs.len() {
            0 => service::State::Idle as u8,
            _ if jobs.iter().any(|(_, job)| job.is_compensation) => service::State::Undoing as u8,
            _ => service::State::Working as u8,
        },
        Node::Client(client) if client.requests.is_idle() => client::State::Idle as u8,
        Node::Client(_) => client::State::Waiting as u8,
    }
}

pub(super) fn node(params: &SagaOrchestration, node: &Node, disk: &Disk) -> NodeView {
    let mut view = NodeView::default();
    match node {
        Node::Orchestrator(orchestrator) => show_orchestrator(orchestrator, disk, &mut view),
        Node::Service(service) => show_service(params, service, disk, &mut view),
        Node::Client(client) => show_client(client, disk, &mut view),
    }
    let mut view = common::facts::or(view, "knows no saga");
    if params.has_outages()
        && let Node::Orchestrator(Orchestrator { ended, .. }) = node
    {
        let completed = ended.iter().filter(|(_, completed)| *completed).count();
        view.field("sagas completed", format_args!("{completed} of {}", ended.len()));
    }
    view
}

/// A disk does not know its role, so the part that was used is shown.
pub(super) fn disk(_: &SagaOrchestration, disk: &Disk) -> NodeView {
    let mut view = NodeView::default();
    if !disk.log.is_empty() {
        show_log(disk, &mut view);
    }
    if !disk.effects.is_empty() {
        show_effects(disk, &mut view);
    }
    if disk.serial > 0 {
        view.field("sagas begun", disk.serial);
    }
    view
}

pub(super) fn message(_: &SagaOrchestration, message: &Message) -> MessageView {
    let saga = match *message {
        Message::Begin { saga, .. }
        | Message::Outcome { saga, .. }
        | Message::Execute(saga, _)
        | Message::Executed(saga)
        | Message::Refused(saga)
        | Message::Compensate(saga, _)
        | Message::Compensated(saga)
        | Message::CompensationFailed(saga)
        | Message::Look(saga)
        | Message::StepState { saga, .. } => saga,
    };
    let mut view = MessageView::labelled(saga);
    view.field("saga", saga);
    if let Message::StepState { there, .. } = message {
        view.label += if *there { ", visible" } else { ", not visible" };
        view.field("visible", there);
    }
    view
}

fn show_orchestrator(
    Orchestrator { open, ended, .. }: &Orchestrator,
    disk: &Disk,
    view: &mut NodeView,
) {
    show_log(disk, view);

    // The card names the first open saga, or else the highest that has ended.
    match (open.iter().next(), ended.iter().next_back()) {
        (Some((saga, open)), _) => match open.phase {
            Phase::Forward(step) => common::fact!(view, "{saga} at step {}", step + 1),
            Phase::Backward { .. } => common::fact!(view, "undoing {saga}"),
        },
        (_, Some((saga, true))) => common::fact!(view, "{saga} completed"),
        (_, Some((saga, false))) => common::fact!(view, "{saga} aborted"),
        _ => {}
    }

    for (saga, OpenSaga { phase, attempts, .. }) in open.iter() {
        match phase {
            Phase::Forward(step) => {
                view.field("forward", format_args!("{saga}: step {}, attempt {attempts}", step + 1))
            }
            Phase::Backward { steps, done } => view.field(
                "backward",
                format_args!("{saga}: {done} of {steps} compensated, attempt {attempts}"),
            ),
        }
    }
}

/// Shows the newest records of the saga log.
fn show_log(disk: &Disk, view: &mut NodeView) {
    let newest = &disk.log[disk.log.len().saturating_sub(LISTED)..];
    let records = newest.iter().map(|record| match *record {
        Record::Begin(saga, ..) => format!("begin {saga}"),
        Record::Executed(saga, step) => format!("T{} of {saga} executed", step + 1),
        Record::Abort(saga, _) => format!("abort {saga}"),
        Record::Compensated(saga, step) => format!("C{} of {saga} executed", step + 1),
        Record::End(saga, _) => format!("end {saga}"),
    });
    view.field("saga log", if newest.is_empty() { "empty".into() } else { join(records, "; ") });
}

fn show_service(
    params: &SagaOrchestration,
    service: &service::Service,
    disk: &Disk,
    view: &mut NodeView,
) {
    let words = params.words(service.step);
    view.field("step", words.step);
    view.field("compensation", words.undo);
    let net_steps: i64 = disk.ledger.iter().map(|(_, undoes)| if *undoes { -1 } else { 1 }).sum();
    let balance = words.start + net_steps * words.amount;
    view.field(words.ledger, format_args!("{}{balance}{}", words.before, words.after));

    for (_, job) in service.jobs.iter() {
        let action = words.action(job.is_compensation);
        common::fact!(view, if view.badges.is_empty(), "works on {}", job.saga);
        view.field("working on", format_args!("{}: {action}", job.saga));
    }
    common::fact!(view, if service.rejects_next_step, "will reject");
    common::fact!(view, if service.fails_next_compensation, "undo will fail");
    show_effects(disk, view);
}

/// Shows what a service has done in its latest sagas. On its card, a step that ran twice takes precedence.
fn show_effects(disk: &Disk, view: &mut NodeView) {
    let describe = |(saga, effect): &(Saga, Effect)| match effect {
        _ if effect.is_visible() => format!("{saga} done"),
        Effect { done: 1.., .. } => format!("{saga} undone"),
        Effect { refused: true, .. } => format!("{saga} rejected"),
        _ => format!("{saga} closed"),
    };
    if let Some((saga, effect)) = disk.effects.iter().rfind(|(_, effect)| effect.done > 1) {
        common::fact!(view, "{saga} ran {}", kernel::prose::times(effect.done));
    } else if let Some(latest) = disk.effects.iter().next_back() {
        common::fact!(view, "{}", describe(latest));
    }
    let sagas = disk.effects.iter().skip(disk.effects.len().saturating_sub(LISTED)).map(describe);
    view.field("sagas", if disk.effects.is_empty() { "none".into() } else { join(sagas, ", ") });
}

fn show_client(Client { requests, .. }: &Client, disk: &Disk, view: &mut NodeView) {
    match requests.waiting() {
        Some((saga, _)) => common::fact!(view, "waits for {saga}"),
        None => common::fact!(view, disk.serial => "saga"),
    }
    view.field("sagas begun", disk.serial);
    if !requests.queue().is_empty() {
        view.field("queued", requests.queue().len());
    }
}

impl std::fmt::Display for Saga {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "S{}", self.0)
    }
}

/// `flight, hotel`, for a set that has one bit for each step.
pub fn in_words(params: &SagaOrchestration, steps: u8) -> String {
    let members = (0..params.length()).filter(|step| steps & (1 << step) != 0);
    let names = members.map(|step| params.words(step).word);
    if steps == 0 { "nothing".into() } else { join(names, ", ") }
}

impl SagaOrchestration {
    pub(super) fn words(&self, step: u8) -> &'static Service {
        let services = match self.model {
            Model::Trip => TRIP,
            Model::Order => ORDER,
            Model::StockFirst => STOCK_FIRST,
        };
        &services[usize::from(step)]
    }
}

impl Model {
    /// The set that clients' sagas are added to in the history.
    pub fn key(self) -> u8 {
        match self {
            Model::Trip => b't',
            Model::Order | Model::StockFirst => b'o',
        }
    }
}

/// The words for a service, and how its balance is shown.
#[derive(Debug)]
pub struct Service {
    /// The names of the service, of its step and of its compensation.
    pub word: &'static str,
    pub step: &'static str,
    pub undo: &'static str,
    /// What its balance counts.
    pub ledger: &'static str,
    /// What a step adds to the balance, and its compensation subtracts.
    pub amount: i64,
    /// The initial balance.
    pub start: i64,
    /// The text before and after the balance.
    pub before: &'static str,
    pub after: &'static str,
}

impl Service {
    pub(super) fn action(&self, is_compensation: bool) -> &'static str {
        if is_compensation { self.undo } else { self.step }
    }
}

/// A service whose step takes one item from a stock.
const fn stock([word, step, undo, ledger]: [&'static str; 4]) -> Service {
    Service { word, step, undo, ledger, amount: -1, start: 50, before: "", after: " left" }
}

/// A service whose step adds one item to a count.
const fn tally([word, step, undo, ledger]: [&'static str; 4], after: &'static str) -> Service {
    Service { word, step, undo, ledger, amount: 1, start: 0, before: "", after }
}

const TRIP: &[Service] = &[
    stock(["flight", "book a flight", "cancel the flight", "seats"]),
    stock(["hotel", "book a room", "cancel the room", "rooms"]),
    stock(["car", "book a car", "cancel the car", "cars"]),
    stock(["tour", "book a tour", "cancel the tour", "tickets"]),
    tally(["insurer", "insure the trip", "cancel the policy", "policies"], " valid"),
    stock(["taxi", "book a taxi", "cancel the taxi", "taxis"]),
];
const ORDER: &[Service] = &[CREATE, CHARGE, RESERVE, NOTIFY, SHIP, BONUS];
const STOCK_FIRST: &[Service] = &[CREATE, RESERVE, CHARGE, SHIP, NOTIFY, BONUS];

const CREATE: Service = tally(["order", "create the order", "cancel the order", "orders"], " open");
const RESERVE: Service = stock(["stock", "reserve an item", "release the item", "items"]);
const NOTIFY: Service = tally(["notify", "confirm by mail", "revoke by mail", "emails"], " valid");
const SHIP: Service =
    tally(["ship", "send the parcel", "call the parcel back", "parcels"], " sent");
const BONUS: Service = Service {
    amount: 10,
    ..tally(["bonus", "add 10 points", "remove 10 points", "points"], " earned")
};
const CHARGE: Service = Service {
    word: "pay",
    step: "charge $100",
    undo: "refund $100",
    ledger: "account",
    amount: -100,
    start: 5_000,
    before: "$ ",
    after: "",
};
