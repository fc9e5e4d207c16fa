//! What breaks a design: single faults and pairs against its promises.
