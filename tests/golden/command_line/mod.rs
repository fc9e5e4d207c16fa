//! The command line as users, scripts and build servers use it.

#[cfg(unix)]
mod action;
mod arguments;
mod check;
mod check_history;
mod commands;
mod compare;
mod designs;
mod documents;
mod example;
mod explore;
mod fix;
mod help;
mod hosting;
mod idle;
mod import;
mod linearizable;
mod many_runs;
mod mcp;
mod mdbook;
mod names;
mod open;
mod output;
mod own_pattern;
mod pipes;
mod pull_requests;
mod renaming;
mod render;
mod repository;
mod review;
mod shared_documents;
mod stamps;
mod standalone;
mod tutorial;
mod why;
