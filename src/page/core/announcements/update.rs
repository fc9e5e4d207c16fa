//! Announces interesting moments to screen readers while the run plays.

use crate::model::Model;
use observer::Tone;
use view::narration::Narrator;
use view::summary::is_announced;
use view::{text, timeline};

/// The minimum wall time between two announcements, because a sentence takes about that long to
/// read out.
const MIN_INTERVAL_MS: f64 = 2_500.0;

/// If more events than this happen at once, only their number is announced.
const AT_ONCE: usize = 2;

impl Model {
    /// Announces what has happened since the last announcement; true if there is anything.
    pub fn announce(&mut self, stamp_ms: f64) -> bool {
        let (position, edition) =
            (self.panes.active().session.frame().records, self.panes.active().session.edition());
        let announced = &mut self.announced;
        // After a jump, only events from there on are announced.
        let from = announced.position;
        if announced.edition != edition || position < from || self.panels.layout.silent {
            (announced.edition, announced.position) = (edition, position);
            return false;
        }
        if stamp_ms - announced.at_ms < MIN_INTERVAL_MS {
            return false;
        }
        announced.position = position;
        if self.announce_result(stamp_ms) {
            return true;
        }
        let moments = self.panes.active().timeline.moments();
        let since = moments.partition_point(|it| it.record < from);
        let until = moments.partition_point(|it| it.record < position);
        let session = &self.panes.active().session;
        let frame = session.frame();
        let roles: Vec<u8> = frame.nodes.iter().map(|node| node.role).collect();
        let moments = moments.get(since..until).unwrap_or_default();
        let worth: Vec<_> = moments.iter().filter(|it| is_announced(it, frame)).collect();
        let Some(last) = worth.last() else { return false };
        let sentence = |moment: &&timeline::Moment| {
            let actions = &session.scenario().setup.actions;
            let (info, names) = (session.info(), self.panes.active().names());
            let acted = match moment.kind {
                timeline::MomentKind::Acted(index) => actions.get(index as usize),
                _ => None,
            };
            let sentence = match acted {
                Some(timed) => Narrator::of(session.scenario(), names).action(timed),
                None => timeline::sentence(moment, info, &roles, names, actions, &frame.properties),
            };
            frame.labels.substitute(&sentence)
        };
        let texts = worth.iter().skip(worth.len().saturating_sub(AT_ONCE)).map(sentence);
        let texts: Vec<String> = texts.collect();
        let before = match worth.len().saturating_sub(AT_ONCE) {
            0 => String::new(),
            before => format!("{before} more, then "),
        };
        self.announced.words = format!("{}: {before}{}", text::clock(last.at), texts.join("; "));
        self.announced.at_ms = stamp_ms;
        true
    }

    /// Reads out the headline when a fault has given the run a new result, but not when only its numbers change.
    fn announce_result(&mut self, stamp_ms: f64) -> bool {
        let (account, announced) = (&self.panes.active().account, &mut self.announced);
        let Some((story, headline)) = account.story.as_ref().zip(account.headline.as_ref()) else {
            return false;
        };
        let has_news = !story.attribution.faults.is_empty()
            && (story.result.is_some() || story.tone < Tone::Neutral)
            && announced.story.as_ref().is_none_or(|known| !known.is_like(story));
        if has_news {
            announced.story = Some(story.clone());
            announced.words = format!("{}: {}", text::clock(story.now), headline.lead);
            announced.at_ms = stamp_ms;
        }
        has_news
    }
}
