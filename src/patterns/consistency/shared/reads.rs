//! Reads for the patterns that were released with writes only: their messages and inputs, and their share of a workload.
//!
//! A released enum cannot gain variants, so [`Packet`] and [`Request`] wrap the *released* messages and inputs.

use std::hash::{Hash, Hasher};

use common::client::parse_call;
use kernel::history::{Call, Key, Outcome};
use kernel::rng::Rng;
use pattern::HasKind;
use pattern::declare::{Glyph, MessageKind};
use pattern::prelude::*;

/// A released message, or one of a read. The released kinds are numbered below `KINDS`, and the two of reads follow.
#[derive(Clone, Debug)]
pub enum Packet<M, const KINDS: usize> {
    /// A released message.
    Released(M),
    /// A read, with its client's number for it.
    Get(u32, Key),
    /// The response to the read with this number.
    Value(u32, Outcome),
}

impl<M, const KINDS: usize> Packet<M, KINDS> {
    pub(crate) fn of(message: M) -> Self {
        Packet::Released(message)
    }

    pub(crate) fn released(&self) -> Option<&M> {
        if let Packet::Released(message) = self { Some(message) } else { None }
    }

    pub(crate) fn view(&self, of_released: impl FnOnce(&M) -> MessageView) -> MessageView {
        let (serial, label) = match self {
            Packet::Released(message) => return of_released(message),
            Packet::Get(serial, key) => (serial, key.to_string()),
            Packet::Value(serial, Outcome::Done(Some(value))) => (serial, value.to_string()),
            Packet::Value(serial, Outcome::Listed(list)) => {
                (serial, list.last().map_or("none".into(), |last| format!("up to #{last}")))
            }
            Packet::Value(serial, _) => (serial, "none".into()),
        };
        MessageView::new(label, &[("request", serial)])
    }
}

impl<M: HasKind, const KINDS: usize> HasKind for Packet<M, KINDS> {
    fn kind(&self) -> u8 {
        match self {
            Packet::Released(message) => message.kind(),
            Packet::Get(..) => KINDS as u8,
            Packet::Value(..) => KINDS as u8 + 1,
        }
    }
}

/// A released message hashes as it does by itself, so that digests stay.
impl<M: Hash, const KINDS: usize> Hash for Packet<M, KINDS> {
    fn hash<H: Hasher>(&self, state: &mut H) {
        match self {
            Packet::Released(message) => message.hash(state),
            Packet::Get(serial, key) => (KINDS as u8, serial, key).hash(state),
            Packet::Value(serial, outcome) => (KINDS as u8 + 1, serial, outcome).hash(state),
        }
    }
}

const GET: MessageKind = MessageKind {
    name: "Get",
    glyph: Glyph::Diamond,
    tone: Tone::Trying,
    help: "A client reads a key, and retries until it has a response.",
};

const VALUE: MessageKind = MessageKind {
    name: "Value",
    glyph: Glyph::Diamond,
    tone: Tone::Good,
    help: "A server responds to a read with what it has stored.",
};

/// The released kinds of message, and then the two of reads. `ALL` counts them all, so the last stays `VALUE`.
pub(crate) const fn kinds<const ALL: usize>(released: &[MessageKind]) -> [MessageKind; ALL] {
    let mut all = [VALUE; ALL];
    let mut index = 0;
    while index < released.len() {
        all[index] = MessageKind { ..released[index] };
        index += 1;
    }
    all[index] = GET;
    all
}

/// A released input, or a read.
#[derive(Clone, Copy, Debug, Hash)]
pub enum Request<I> {
    /// A released input.
    Released(I),
    /// `get x`.
    Get(Key),
}

/// The released inputs, and then the read. `ALL` counts them all.
pub(crate) const fn inputs<const ALL: usize>(
    released: &[InputSpec],
    get: InputSpec,
) -> [InputSpec; ALL] {
    let mut all = [const { InputSpec { example: "", help: "", roles: &[] } }; ALL];
    let mut index = 0;
    while index < released.len() {
        all[index] = InputSpec { ..released[index] };
        index += 1;
    }
    all[index] = get;
    all
}

/// The key of `get x`.
pub(crate) fn parse_get(text: &str) -> Option<Key> {
    if let Call::Read(key) = parse_call(text)? { Some(key) } else { None }
}

/// Whether a workload's next request is a read. Without reads it draws nothing, so that such runs stay as they were.
pub(crate) fn is_read(share: Ppm, rng: &mut Rng) -> bool {
    share.0 > 0 && rng.chance(share)
}
