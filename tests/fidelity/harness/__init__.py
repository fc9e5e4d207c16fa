"""Experiments on real servers, with which designs are compared (docs/reference/fidelity.md).

An experiment starts its servers in a `lab.Lab`, sends requests with `load.run`, and returns
every request with its outcome. It computes no statistics: `src/designs/design/tests/fidelity`
summarizes real and simulated requests with the same code.
"""
