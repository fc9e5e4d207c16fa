//! What is said about runs that no story has: the ledger, the verdicts and the headline.

mod episodes;
mod headlines;
mod locks;
mod losses;
mod majorities;
mod stores;
mod traffic;
mod unfinished;
mod waiting_designs;
