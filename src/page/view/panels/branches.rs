//! The list of branches.

use crate::view::controls::{typed, value_of};
use crate::view::panels::compared;
use crate::view::search::changed;
use page_core::command::{Command, Edit};
use page_core::snapshot::Snapshot;
use scenario::BranchId;
use view::text;
use yew::prelude::*;

pub fn branches(snapshot: &Snapshot, run: &Callback<Command>) -> Html {
    let rows: Html =
        snapshot.document.branch_ids().map(|branch| row(snapshot, branch, run)).collect();
    html! {
        <>
            <ul class="branches">{ rows }</ul>
            // A counter-example, for example, has fewer nodes.
            { changed(&snapshot.document, &snapshot.scenario) }
            { for snapshot.compared.iter().map(|it| compared::compared(it, run)) }
        </>
    }
}

fn row(snapshot: &Snapshot, branch: BranchId, run: &Callback<Command>) -> Html {
    let name = snapshot.document.branch_name(branch);
    let shown = branch == snapshot.branch;
    let (key, leaves) = match branch {
        BranchId::Branch(index) => {
            let from = snapshot.document.branches[index].from;
            (index + 1, format!("from {}", text::clock(from)))
        }
        _ => (0, String::new()),
    };
    html! {
        <li {key} class={classes!(shown.then_some("shown"))}>
            <button type="button" class="course" aria-pressed={shown.to_string()}
                onclick={run.reform(move |_| Command::ShowBranch(branch))}>
                <span class="name">{ &name }</span><span class="at">{ leaves }</span>
            </button>
            if !shown {
                <button type="button" class="button plain" aria-label={format!("Compare with {name}")}
                    title="Where it differs from the one shown, and why"
                    onclick={run.reform(move |_| Command::Compare(branch))}>{ "Compare" }</button>
            }
            if let (true, BranchId::Branch(index)) = (shown, branch) {
                { tools(index, name, run) }
            }
        </li>
    }
}

/// The buttons for the shown branch.
fn tools(index: usize, name: String, run: &Callback<Command>) -> Html {
    let rename =
        run.reform(move |event: Event| Command::Edit(Edit::RenameBranch(index, value_of(&event))));
    let edit = |label: &'static str, edit: Edit| {
        let onclick = run.reform(move |_| Command::Edit(edit.clone()));
        html! { <button type="button" class="button" {onclick}>{ label }</button> }
    };
    html! {
        <div class="stacked">
            <input id="branch-name" class="field" aria-label="Name of the branch" title="Name of the branch" maxlength="60"
                value={typed("branch-name", name)}
                onchange={rename} />
            { edit("Make trunk", Edit::Promote(index)) }
            { edit("Remove", Edit::RemoveBranch(index)) }
        </div>
    }
}
