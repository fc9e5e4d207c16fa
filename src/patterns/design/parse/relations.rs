//! Reads what is said about blocks and facts: edges and promises.

use super::{Read, Reader};
use crate::blueprint::{Balance, BlockKind, Promise};
use crate::language::limits;
use crate::parse::values::{
    is_on, read_backoff, read_choice, read_count, read_share, read_span, read_trip,
};
use crate::settings::keys;
use kernel::time::Duration;
use run::syntax::{Token, Tokens, unknown};

impl Reader {
    /// Reads edges and promises.
    pub fn relate(&mut self, line: &str) -> Read<()> {
        let mut words = Tokens::of(line);
        match words.word("a statement")?.text {
            "edge" => self.read_edge(&mut words),
            "promise" => self.read_promise(&mut words),
            _ => Ok(()),
        }
    }

    fn read_edge(&mut self, words: &mut Tokens) -> Read<()> {
        let word = words.word("two blocks, like api>pay")?;
        let wrong = || word.mistake(format!("{} is no edge: write api>pay", word.quoted()));
        let (from, to) = word.split('>').ok_or_else(wrong)?;
        let ends = (self.find_block(from)? as u8, self.find_block(to)? as u8);
        let edge = self.design.edges.iter_mut().find(|edge| (edge.from, edge.to) == ends);
        let edge =
            edge.ok_or_else(|| word.mistake(format!("{} does not call {}", from.text, to.text)))?;
        while !words.is_empty() {
            let word = words.word("a setting")?;
            let (key, value) = word.split('=').unwrap_or((word, Token { text: "", ..word }));
            let policy = &mut edge.policy;
            match key.text {
                "timeout" => policy.timeout = read_span(value)?,
                "retry" => policy.retries = read_count(value, 0..=20)? as u8,
                "backoff" => policy.backoff = read_backoff(value)?,
                "budget" => policy.budget = Some(read_share(value)?),
                "breaker" => policy.breaker = Some(read_trip(value)?),
                "hedge" => policy.hedge = Some(read_span(value)?),
                "balance" => {
                    policy.balance = read_choice(value, "balance", Balance::ALL, Balance::WORDS)?;
                }
                "check" => policy.check = Some(read_span(value)?),
                "slow-start" => policy.slow_start = Some(read_span(value)?),
                "throttle" => policy.throttle = Some(read_count(value, 1..=100)? as u8),
                "idempotent" => policy.idempotent = is_on(value),
                _ => return Err(unknown(key, "setting", keys("edge"))),
            }
        }
        if edge.policy.slow_start.is_some() {
            // Only health checks tell that a node was down.
            edge.policy.check.get_or_insert(Duration::secs(1));
        }
        Ok(())
    }

    fn find_store(&self, word: Token) -> Read<u8> {
        let store = self.find_block(word)?;
        match self.design.blocks[store].kind {
            BlockKind::Store(..) => Ok(store as u8),
            _ => Err(word.mistake(format!("{} is no store", word.text))),
        }
    }

    fn read_promise(&mut self, words: &mut Tokens) -> Read<()> {
        let mut all = vec![words.word("a promise")?];
        while !words.is_empty() {
            all.push(words.word("a word")?);
        }
        let texts: Vec<&str> = all.iter().map(|word| word.text).collect();
        let fact = |index: usize| {
            let facts = &self.design.facts;
            let found = facts.iter().position(|fact| fact == texts[index]);
            found
                .map(|fact| fact as u8)
                .ok_or_else(|| unknown(all[index], "fact", facts.iter().map(String::as_str)))
        };
        let promise = match texts[..] {
            ["recovers", "within", _] => {
                self.design.recovery = read_span(all[2])?;
                return Ok(());
            }
            [_, "at", "most", "once"] => Promise::Once(fact(0)?),
            [_, "=>", _, "within", _] => Promise::Leads(fact(0)?, fact(2)?, read_span(all[4])?),
            [_, "=", _, "within", _] => Promise::Equal(fact(0)?, fact(2)?, read_span(all[4])?),
            ["never", _, "and", _] => Promise::Never(fact(1)?, fact(3)?),
            [_, "answered", "within", _, "for", _] => {
                let load = self.find_block(all[0])?;
                if !self.design.blocks[load].is_load() {
                    return Err(all[0].mistake(format!("{} is no load", all[0].text)));
                }
                Promise::Answered(load as u8, read_span(all[3])?, read_share(all[5])?)
            }
            ["own", "writes", "are", "read", "from", _] => {
                Promise::OwnWrites(self.find_store(all[5])?)
            }
            ["no", "old", "leader", "overwrites", _] => {
                Promise::NoOldLeader(self.find_store(all[4])?)
            }
            _ => {
                return Err(all[0].mistake(
                    "Write a promise like paid at most once, placed => paid within 5s, paid = booked within \
                     5s, never paid and cancelled, users answered within 2s for 99%, own writes are read from \
                     orders, no old leader overwrites orders, or recovers within 10s",
                ));
            }
        };
        if self.design.promises.len() >= limits::PROMISES {
            return Err(
                all[0].mistake(format!("A design has at most {} promises", limits::PROMISES))
            );
        }
        self.design.promises.push(promise);
        Ok(())
    }
}
