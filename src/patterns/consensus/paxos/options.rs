//! The two editions of Paxos. The released [`Input`] cannot gain the variant `learn`, so the catalogue lists
//! [`Current`], whose handlers the released type borrows.

use super::*;
use pattern::clients::{Evidence, Testimony};

params! {
    /// Paxos has gained no parameter.
    pub struct Options {}
    safeguards {}
}

inputs! {
    pub enum Input {
        /// Makes a waiting proposer start a new ballot immediately.
        Propose = "propose", for PROPOSER;
    }
}

impl From<Input> for Request {
    fn from(Input::Propose: Input) -> Request {
        Request::Propose
    }
}

// Declares `Current` and `Edition`. The numbers are the indexes of all parameters, safeguards and options.
common::edition! {
    params [0 1 2 3 4], safeguards [0 1 2 3 4], options [];

    impl Pattern for Paxos {
        const FIGURE: Option<Illustration<Self>> = Illustration::by::<figure::Ballots>();

        fn parse_input(&self, text: &str) -> Result<Input, String> {
            Input::parse(text)
        }

        fn testify(&self, evidence: &Evidence<Self>, testimony: &mut Testimony) {
            testimony::give(self, evidence, testimony);
        }
    }
}
