//! The weights of the servers: a parameter for all, and an input for each. They are declared apart from the others,
//! because the released types cannot gain fields or variants.

use std::convert::Infallible;

use super::{BALANCER, Balancing, Context, Disk, LoadBalancer, Node};
use pattern::macros::unknown_input;
use pattern::prelude::*;

/// The pattern with its options, as the catalogue lists it.
#[doc(hidden)]
pub type WithOptions = Extended<LoadBalancer>;

params! {
    /// The further parameters.
    pub struct Options {
        /// With weighted round robin: the weight of a normal server, where a slow one has 1; 0 means the slowdown
        /// factor.
        weight: u16 = 0, "Weight", in 0..=WEIGHT_MAX as u64;
    }
    safeguards {}
}

const WEIGHT_MAX: u16 = 100;

inputs! {
    pub enum Command {
        /// Sets the weight of a server with balancing=weighted.
        Weight(u16, u16) = "weight s0=5", for BALANCER;
    }
}

impl Extensible for LoadBalancer {
    type Options = Options;
    type AddedMsg = Infallible;
    type AddedTimer = Infallible;
    type AddedInput = Command;

    const INFO_WITH: &'static Info = &super::INFO;
    const ADDED_INPUTS: &'static [InputSpec] = Command::ALL;

    fn parse_added_input(&self, _: &Options, text: &str) -> Option<Result<Command, String>> {
        let is_weighted = self.balancing == Balancing::Weighted;
        let Some(setting) = text.strip_prefix("weight") else {
            let is_unknown = is_weighted && self.parse_input(text).is_err();
            return is_unknown.then(|| Err(unknown_input(text, WithOptions::INPUTS)));
        };
        if !is_weighted {
            return Some(Err("servers have weights only with balancing=weighted".into()));
        }
        let number = |text: &str| if text.starts_with('+') { None } else { text.parse().ok() };
        let parsed = setting.strip_prefix(" s").and_then(|rest| rest.split_once('='));
        Some(match parsed.map(|(server, weight)| (number(server), number(weight))) {
            Some((Some(server), _)) if server >= self.servers => {
                Err(format!("there is no server s{server}: the last one is s{}", self.servers - 1))
            }
            Some((Some(server), Some(weight @ 1..=WEIGHT_MAX))) => {
                Ok(Command::Weight(server, weight))
            }
            _ => Err(format!(
                "“{text}” needs a server and a weight from 1 to {WEIGHT_MAX}, such as weight s0=5"
            )),
        })
    }

    fn view_with(&self, options: &Options, node: &Node, disk: &Disk) -> NodeView {
        let mut view = self.view(node, disk);
        if matches!(node, Node::Balancer(_)) && self.balancing == Balancing::Weighted {
            let weight = |server| format!("s{server} {}", self.weight(options, disk, server));
            view.list("weights", (0..self.servers).take(8).map(weight));
        }
        view
    }

    fn on_added_input(&self, node: &mut Node, disk: &mut Disk, input: &Command, cx: &mut Cx<Self>) {
        if let (Node::Balancer(balancer), Command::Weight(server, weight)) = (node, *input) {
            balancer.set_weight(server, weight, &mut Context::new(self, disk, cx));
        }
    }
}
