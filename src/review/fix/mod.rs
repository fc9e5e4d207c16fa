//! What fixes a design: small changes with which its promises hold, and their price.
