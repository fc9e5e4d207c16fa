//! Guesses the kind of a node from its name, its shape, its other texts, and the groups around it.

use super::sketch::Node;
use crate::kind::{Basis, Guess, Kind};
use crate::names::{has_word_prefix, is_one_of, split};
use crate::words::{self, has_word};

/// The kind of a node in groups with these titles, the innermost first.
pub fn guess(node: &Node, groups: &[&str], is_linked: bool) -> Guess {
    const LEGENDS: &str = "legend key note notes legende leyenda legenda легенда 图例 凡例";
    let is_legend = |title: &&str| is_one_of(&split(title).concat(), LEGENDS);
    let is_note = |text: &str| {
        split(text)
            .first()
            .is_some_and(|it| is_legend(&it.trim_end_matches(char::is_numeric)) && it != "key")
    };
    if groups.iter().any(is_legend)
        && (!is_linked || groups.iter().any(|it| is_legend(it) && !has_word(it, "note key")))
        || !is_linked
            && (is_note(&node.id) || is_note(node.title()))
            && words::guess(node.title()).is_none()
    {
        return Guess::new(Kind::Omitted, "it is a legend or a note");
    }
    if !is_linked && node.label.is_empty() {
        return Guess::new(Kind::Omitted, "it has no label and no arrow");
    } else if !is_linked && has_word(node.title(), "subnet vpc vnet") {
        return Guess::new(Kind::Omitted, "it is a network");
    }
    let is_volume = has_word(node.title(), "volume") && has_word_prefix(node.title(), "persist");
    if is_volume && node.form.is_none() {
        return Guess::new(Kind::Omitted, "it is the disk of another part");
    }
    let is_planned = |it: &String| it == "planned" || it == "future";
    if split(node.title()).iter().skip(1).next_back().is_some_and(is_planned) {
        return Guess::new(Kind::Omitted, "it is only planned");
    }
    if let Some(why) = tool(node.title()) {
        return Guess::new(Kind::Omitted, why);
    }
    let named = words::guess(node.title()).map(|it| match it.kind {
        Kind::Cache if holds_queue(&node.label) => {
            Guess::new(Kind::Broker, "its label says that it holds a queue")
        }
        _ if node.title() == node.id => it.based_on(Basis::Id),
        _ => it,
    });
    let mut hinted = hints(node);
    if let Some(form) = &node.form {
        // A cylinder may be a cache or a queue as well.
        let is_finer = |it: &Guess| match form.kind {
            Kind::Store => matches!(it.kind, Kind::Cache | Kind::Broker | Kind::Omitted),
            Kind::Broker => !form.is_stated && it.kind.is_passive(),
            Kind::Service => it.kind != Kind::Load,
            Kind::External => form.is_stated && it.kind.is_passive(),
            _ => false,
        };
        let own =
            named.filter(|it| is_finer(it) || form.kind != Kind::Store).or_else(|| hinted.next());
        return own.filter(is_finer).unwrap_or_else(|| form.clone());
    }
    let own = match named {
        // `Users` with the id `usersDb` is no client, and `Mail system [External]` is external whatever it is called.
        Some(it) if it.kind == Kind::Load => {
            hinted.find(|it| it.kind.is_passive() || it.kind == Kind::Service).or(Some(it))
        }
        Some(it) if it.kind == Kind::Service => {
            hinted.find(|it| it.kind == Kind::External).or(Some(it))
        }
        None => hinted.next(),
        named => named,
    };
    let shared = groups.first().and_then(|title| {
        Some(Guess::new(of_group(title)?, format!("it is in {title}")).based_on(Basis::Group))
    });
    match (own, shared) {
        (Some(own), Some(shared))
            if own.kind == Kind::Service && matches!(shared.kind, Kind::External | Kind::Load) =>
        {
            shared
        }
        (Some(own), Some(shared)) if own.kind == Kind::Load && shared.kind.is_passive() => shared,
        (own, shared) => own.or(shared).unwrap_or_default(),
    }
}

/// Why a product takes no part in requests, if it is such a tool.
fn tool(title: &str) -> Option<&'static str> {
    const DELIVERY: &str = "githubactions githubrepository githubrepo gitrepository gitlabci gitlabcicd cicd cicdpipeline \
                            jenkins circleci argocd terraform ansible helm ghcr ecr dockerhub dockercompose";
    const OPERATION: &str = "rediscommander redisinsight pgadmin phpmyadmin adminer mongoexpress kafkaui kafdrop portainer";
    let title = title.strip_prefix("External: ").unwrap_or(title);
    if words::guess(title).is_some_and(|it| it.kind == Kind::Omitted) {
        return Some("it is a monitoring product");
    }
    let mut words = split(title);
    words.retain(|it| !has_word(it, "image registry chart value yaml"));
    let name = words.concat();
    [(DELIVERY, "it builds or deploys the system"), (OPERATION, "it is a tool for operators")]
        .into_iter()
        .find_map(|(names, why)| is_one_of(&name, names).then_some(why))
}

/// Whether the label of a product such as Redis names a queue, and no cache.
fn holds_queue(label: &str) -> bool {
    let has = |words: &str| words.split(' ').any(|it| label.to_lowercase().contains(it));
    has("queue broker pub/sub очеред брокер 队列 キュー") && !has("cach кэш кеш 缓存 キャッシュ")
}

/// What the short further lines of a label, the clues and the id suggest.
fn hints(node: &Node) -> impl Iterator<Item = Guess> {
    let lines = node.label.lines().skip(1).take(2).map(|it| ("label", it, Basis::Other));
    let clues = node.clues.iter().map(|(what, text)| (*what, text.as_str(), Basis::Other));
    let id = (node.id != node.title()).then_some(("id", node.id.as_str(), Basis::Id));
    lines.chain(clues).chain(id).filter_map(|(what, text, basis)| {
        // A list or a sentence tells what a node uses, not what it is.
        if split(text).len() > 3 || text.contains([',', '+']) || text.starts_with(['-', '•']) {
            return None;
        }
        let kind = words::guess(text)?.kind;
        let is_weak = kind == Kind::Omitted
            && !has_word(node.title(), "metric log logging trace tracing alert monitoring")
            || kind == Kind::Load && what == "label" && !has_word(text, "person browser");
        let why = if kind == Kind::Service {
            String::new()
        } else {
            format!("its {what} says {}", text.trim_matches(['[', ']', '(', ')']))
        };
        (!is_weak).then(|| Guess::new(kind, why).based_on(basis))
    })
}

/// The kind of a group's members, if its title tells.
fn of_group(title: &str) -> Option<Kind> {
    // One's own bot is drawn in the platform on which it appears.
    let kind = words::guess(title).filter(|_| !has_word(title, words::VENDORS))?.kind;
    // `Client application` and `Gateway` are wholes, and their parts are something else.
    let is_plural = title.ends_with(['s', 'S']) || has_word(title, "layer tier");
    (kind == Kind::External || kind.is_passive() || kind == Kind::Load && is_plural).then_some(kind)
}
