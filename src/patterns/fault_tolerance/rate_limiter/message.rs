//! The messages between clients, limiters, gateways and the store; [`Kind`] says who sends them, when and
//! why.

use pattern::prelude::*;

messages! {
    /// A message. Clients number their requests from 1, and gateways their questions to the store.
    #[derive(Clone, Debug, Hash)]
    pub enum Message as Kind {
        /// A client sends a request: a copy goes to every limiter, and one to a
        /// gateway.
        Request { number: u32, sent: Time } = "Request", Square, Quiet;
        /// The limiter admits the request.
        Admitted(u32) = "Admitted", HollowSquare, Good;
        /// The limiter rejects the request: too many requests (429).
        Rejected(u32) = "Rejected", BarredRing, Bad;
        /// A gateway counts a request in the shared store, atomically.
        Increment(u32) = "Increment", Diamond, Leading;
        /// A gateway reads the count in the shared store, to write it back later.
        Get(u32) = "Get", Wedge, Trying;
        /// A gateway writes the count that it has read, plus one.
        Set { window: u64, count: u32 } = "Set", Dart, Trying;
        /// The store tells a gateway the count of the current window.
        Count { question: u32, window: u64, count: u32 } = "Count", Ring, Leading;
    }
}

impl Message {
    /// The message in words.
    pub fn describe(&self) -> MessageView {
        match self {
            Message::Request { number, .. }
            | Message::Admitted(number)
            | Message::Rejected(number)
            | Message::Increment(number)
            | Message::Get(number) => {
                let mut view = MessageView::labelled(format_args!("number {number}"));
                view.field("number", number);
                if let Message::Request { sent, .. } = self {
                    view.field("sent", sent);
                }
                view
            }
            Message::Set { window, count } | Message::Count { window, count, .. } => {
                let mut view = MessageView::labelled(format_args!("{count} in window {window}"));
                view.field("window", window);
                view.field("count", count);
                view
            }
        }
    }
}
