//! Tests of chains and of following a request.
