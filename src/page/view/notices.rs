//! Notices. They float over the scene, so that it keeps its size.

use crate::view::controls::icon_button;
use page_core::command::Command;
use page_core::notices::Notice;
use page_core::share::releases::ReleaseOffer;
use view::icons;
use yew::prelude::*;

/// The notices, the oldest first.
pub fn notices(notices: &[Notice], run: &Callback<Command>) -> Html {
    let banners = notices.iter().enumerate().map(|(index, notice)| {
        let dismiss = run.reform(move |_| Command::Dismiss(index));
        let action = notice.action.clone().map(|(label, command)| {
            let onclick = run.reform(move |_| command.clone());
            html! { <button key="remedy" type="button" class="button" {onclick}>{ label }</button> }
        });
        let release = match &notice.release {
            Some(ReleaseOffer::Available { version, address }) => Some(html! {
                <a key="release" class="button" href={address.clone()}>{ format!("Open in Faultline {version}") }</a>
            }),
            Some(ReleaseOffer::Pending { .. }) | None => None,
        };
        html! {
            <div key={index.to_string()} class={classes!("banner", notice.alert.then_some("alert"))}
                role={if notice.alert { "alert" } else { "status" }}>
                <p>{ &notice.text }</p>
                <span>{ for action.or(release) }</span>
                { icon_button(icons::CLOSE, "Dismiss", dismiss) }
            </div>
        }
    });
    html! { <div class="banners">{ for banners }</div> }
}
