//! The menu of a node group: commands for all members, and a list of them.

use crate::view::controls::{on_submit, value_of};
use crate::view::stage::menu::{Menu, act, button, row};
use kernel::action::Action;
use kernel::host::Status;
use kernel::ids::NodeId;
use page_core::command::{Command, Selection};
use pattern::labels::Labels;
use run::frame::NodeFrame;
use view::layout::DragTarget;
use view::layout::node_group::{Count, NodeGroup, examples, name_of, title};
use yew::prelude::*;

/// The maximum number of listed members.
const LISTED: usize = 24;

pub fn body(menu: &Menu, node_group: &NodeGroup, index: usize) -> Html {
    let run = menu.run;
    let role = &menu.info.roles[usize::from(node_group.role)];
    let found = found(menu, node_group);
    let rest = found.len().saturating_sub(LISTED);
    let oninput = run.reform(|event: InputEvent| Command::FindMember(value_of(&event)));
    let first = found.first().map(|it| it.id);
    let at = menu.at;
    let onsubmit = on_submit(run, move |_| Some(Command::Open(Selection::Node(first?), at)));
    html! {
        <div class="menu">
            <h2>{ title(role, node_group.members.len()) }</h2>
            { row("All", html! {
                <>
                    { failures(menu, &node_group.members, " all") }
                    { button("Isolate", Command::Isolate(DragTarget::NodeGroup(index)), run) }
                </>
            }) }
            <form class="find" {onsubmit}>
                <label for="find-member">{ "Find" }</label>
                    <input class="field mono" id="find-member" autocomplete="off" spellcheck="false" {oninput}
                        placeholder={node_group.members.first().map_or("", |id| menu.names.of(*id)).to_string()} />
            </form>
            <ul class="members" aria-label="Members">
                { for found.iter().take(LISTED).map(|node| member(menu, node)) }
            </ul>
            <p class="help" role="status">
                { match (found.len(), rest) {
                    (0, _) => "No node has this name.".into(),
                    (_, 0) => String::new(),
                    (_, rest) => format!("And {} more.", view::layout::node_group::group_digits(rest)),
                } }
            </p>
        </div>
    }
}

/// The buttons that crash, restart and resume some nodes, as far as they apply. `suffix` ends their labels.
pub fn failures(menu: &Menu, nodes: &[NodeId], suffix: &str) -> Html {
    type Failure = (&'static str, &'static [Status], fn(Vec<NodeId>) -> Action);
    const FAILURES: [Failure; 4] = [
        ("Crash", &[Status::Up, Status::Paused], Action::Crash),
        ("Restart", &[Status::Down], Action::Restart),
        ("Pause", &[Status::Up], Action::Pause),
        ("Resume", &[Status::Paused], Action::Resume),
    ];
    let button = |(verb, statuses, action): Failure| {
        let frames = nodes.iter().filter_map(|id| menu.frame.nodes.get(id.index()));
        let ids: Vec<NodeId> =
            frames.filter(|it| statuses.contains(&it.status)).map(|it| it.id).collect();
        (!ids.is_empty()).then(|| act(&format!("{verb}{suffix}"), action(ids), menu.run))
    };
    FAILURES.into_iter().filter_map(button).collect()
}

/// The first few nodes by name, and the number of the others.
pub fn some(nodes: &[NodeId], names: &Labels) -> String {
    const NAMED: usize = 3;
    let named: Vec<&str> = nodes.iter().take(NAMED).map(|id| names.of(*id)).collect();
    let rest = nodes.len() - named.len();
    let more = if rest > 0 { format!(" +{rest}") } else { String::new() };
    format!("{}{more}", named.join(", "))
}

/// The members whose names begin with the search text. Without one, members in unusual states come
/// first.
fn found<'a>(menu: &'a Menu, node_group: &NodeGroup) -> Vec<&'a NodeFrame> {
    let (frame, query) = (menu.frame, menu.model.menu.query());
    let node = |id: &NodeId| frame.nodes.get(id.index());
    if !query.is_empty() {
        let mut found: Vec<&NodeFrame> = node_group
            .members
            .iter()
            .filter_map(node)
            .filter(|it| it.name.starts_with(query))
            .collect();
        // An exact match comes first.
        if let Some(exact) = found.iter().position(|it| *it.name == *query) {
            found[..=exact].rotate_right(1);
        }
        return found;
    }
    let first = examples(frame, &[node_group.role], None);
    let first = first.iter().filter(|id| node_group.members.contains(id));
    let mut found: Vec<&NodeFrame> = first.filter_map(node).collect();
    let others = node_group.members.iter().filter_map(node);
    let known = found.len();
    let others: Vec<&NodeFrame> =
        others.filter(|it| !found[..known].iter().any(|other| other.id == it.id)).collect();
    found.extend(others);
    found
}

fn member(menu: &Menu, node: &NodeFrame) -> Html {
    let role = &menu.info.roles[usize::from(node.role)];
    let state = view::cluster::state::index(role, node);
    let count = Count { status: node.status, state, count: 1 };
    let (id, at) = (node.id, menu.at);
    let onclick = menu.run.reform(move |_| Command::Open(Selection::Node(id), at));
    html! {
        <li key={id.0.to_string()}>
            <button type="button" class="button" {onclick}>
                { &*node.name }<span class="sub">{ name_of(role, &count).0 }</span>
            </button>
        </li>
    }
}
