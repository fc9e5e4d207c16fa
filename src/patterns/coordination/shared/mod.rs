//! Parts that only the patterns of this family share.

pub mod connection;
pub mod detector;
pub mod lock;
pub mod service;

#[cfg(test)]
mod service_tests;
