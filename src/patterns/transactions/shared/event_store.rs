//! An event store: streams of events that are only ever appended to.
//!
//! Each stream has a version, the number of its events. Each client that appends says which version it
//! expects, so that an event which was decided on an old version is refused (optimistic concurrency).
//! All events are also in one common order, in which projections follow them by their positions.

use kernel::blocks::Blocks;
use kernel::vec_map::VecMap;

/// The events of all streams; `S` names a stream.
#[derive(Clone, Debug, Hash)]
pub struct EventStore<S, E> {
    events: Blocks<Recorded<S, E>>,
    /// The indexes of each stream's events.
    streams: VecMap<S, Blocks<u32>>,
}

/// An event in the store.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Recorded<S, E> {
    /// Its stream.
    pub stream: S,
    /// The version of the stream with this event; the first one is 1.
    pub version: u32,
    /// What happened.
    pub event: E,
}

impl<S, E> Default for EventStore<S, E> {
    fn default() -> EventStore<S, E> {
        EventStore { events: Blocks::default(), streams: VecMap::default() }
    }
}

impl<S: Ord + Copy, E> EventStore<S, E> {
    /// Appends an event, and returns the new version of its stream. If another version was expected,
    /// nothing is appended, and the error is the present version.
    pub fn append(&mut self, stream: S, expected: Option<u32>, event: E) -> Result<u32, u32> {
        let version = self.version(stream);
        if expected.is_some_and(|expected| expected != version) {
            return Err(version);
        }
        let index = self.position();
        self.streams.get_or_insert_with(stream, Blocks::default).push(index);
        let version = version + 1;
        self.events.push(Recorded { stream, version, event });
        Ok(version)
    }

    /// The version of a stream; 0 if it has no events.
    pub fn version(&self, stream: S) -> u32 {
        self.streams.get(&stream).map_or(0, |events| events.len() as u32)
    }

    /// The events of a stream after a version.
    pub fn stream(&self, stream: S, after: u32) -> impl Iterator<Item = &Recorded<S, E>> {
        let events = self.streams.get(&stream).into_iter();
        let events = events.flat_map(move |events| events.range(after as usize..events.len()));
        events.map(|index| &self.events[*index as usize])
    }

    /// The events of all streams after a position.
    pub fn after(&self, position: u32) -> impl DoubleEndedIterator<Item = &Recorded<S, E>> {
        self.events.range(position as usize..self.events.len())
    }

    /// The position of the last event, which is the number of all events.
    pub fn position(&self) -> u32 {
        self.events.len() as u32
    }

    /// The number of streams.
    pub fn streams(&self) -> u32 {
        self.streams.len() as u32
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_event_that_was_decided_on_an_old_version_is_refused() {
        let mut store = EventStore::default();
        assert_eq!(store.append('a', Some(0), "opened"), Ok(1));
        assert_eq!(store.append('a', Some(1), "paid"), Ok(2));
        assert_eq!(store.append('a', Some(1), "closed"), Err(2));
        // Who expects nothing is never refused, and other streams have versions of their own.
        assert_eq!(store.append('a', None, "closed"), Ok(3));
        assert_eq!(store.append('b', Some(0), "opened"), Ok(1));
        assert_eq!(store.append('c', Some(1), "paid"), Err(0));
        assert_eq!((store.version('a'), store.version('b'), store.version('c')), (3, 1, 0));
        assert_eq!((store.position(), store.streams()), (4, 2));
    }

    #[test]
    fn streams_and_positions_give_the_same_events_in_the_same_order() {
        let mut store = EventStore::default();
        for (stream, event) in [('a', 1), ('b', 2), ('a', 3), ('a', 4)] {
            assert!(store.append(stream, None, event).is_ok());
        }
        let of = |stream, after| store.stream(stream, after).map(|it| it.event).collect::<Vec<_>>();
        assert_eq!((of('a', 0), of('a', 2), of('c', 0)), (vec![1, 3, 4], vec![4], vec![]));
        let after = |position| store.after(position).map(|it| it.event).collect::<Vec<_>>();
        assert_eq!((after(0), after(3), after(9)), (vec![1, 2, 3, 4], vec![4], vec![]));
    }
}
