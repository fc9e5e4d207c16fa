//! What cards and the inspector show of services, users and messages.

use super::*;

pub(crate) fn node<P>(_: &P, node: &Node, _: &Disk) -> NodeView {
    let mut view = NodeView::default();
    match node {
        Node::Service(service) => show_service(service, &mut view),
        Node::User(user) => show_user(user, &mut view),
    }
    view
}

pub(crate) fn message<P>(_: &P, message: &Message) -> MessageView {
    let (Message::Request(Request { id, .. })
    | Message::Response(id)
    | Message::Error(id)
    | Message::Cancel(id)) = message;
    MessageView::labelled(format_args!("request {id}"))
}

impl Node {
    /// Its place in the diagram of its role.
    pub fn state(&self) -> u8 {
        match self {
            Node::Service(service) if service.pools.iter().all(Pool::is_exhausted) => {
                Threads::Exhausted as u8
            }
            Node::Service(_) => Threads::Available as u8,
            Node::User(user) if user.is_failing => Outcome::Failed as u8,
            Node::User(_) => Outcome::Served as u8,
        }
    }
}

fn show_service(service: &Service, view: &mut NodeView) {
    if service.is_slow {
        view.badge("hangs", "hangs: every request takes its slow service time");
    }
    match &service.pools[..] {
        [pool] => common::facts::pool(view, pool),
        pools => {
            let full = pools.iter().filter(|pool| pool.is_exhausted()).count();
            common::fact!(view, "{full}/{} pools full", pools.len());
        }
    }
    if let Some(breaker) = &service.breaker {
        view.field("circuit", breaker.last_state().in_words());
    }
    for (name, pool) in service.pool_names.iter().zip(&service.pools) {
        let [busy, waiting] = [pool.busy().count(), pool.waiting().len()];
        view.field(name, format_args!("{busy} of {} busy, {waiting} queued", pool.size()));
    }
}

fn show_user(user: &User, view: &mut NodeView) {
    common::fact!(view, if user.failed > 0, "{} failed", user.failed);
    common::fact!(view, if user.open.len() > 1, "{} unanswered", user.open.len());
    common::fact!(view, if view.badges.is_empty(), user.served => "success");
    view.field("served", user.served);
    view.field("failed", user.failed);
    view.field("open requests", user.open.len());
}
