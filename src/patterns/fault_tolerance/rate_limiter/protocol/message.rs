//! The messages between clients, limiters, gateways and the store: who sends them, when and why.

use pattern::prelude::*;

messages! {
    /// A message. Clients number their requests from 1, and gateways their queries (`question`) to the store.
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
