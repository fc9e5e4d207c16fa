// Scenarios with many faults, made from a number: the same number always gives the same text; and
// the stories in the patterns' documentation. Also their native digests.

import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { readFile, readdir } from "node:fs/promises";
import { join } from "node:path";

const NODES = 5;
const SOURCES = join(import.meta.dirname, "../../src");

/** All stories of all patterns. */
export async function stories() {
  const documents = (await readdir(SOURCES, { recursive: true })).filter((it) => it.endsWith("doc.md"));
  const texts = await Promise.all(documents.sort().map((it) => readFile(join(SOURCES, it), "utf8")));
  return texts.flatMap((text) => [...text.matchAll(/^```faultline[^\n]*\n(.*?)^```/gms)].map((it) => it[1]));
}

/** The digests of these scenarios from the native program. */
export function digestsNatively(scenarios) {
  const program = process.env.FAULTLINE ?? "../../target/debug/faultline";
  const run = spawnSync(program, ["digest", "--batch", "-"], {
    cwd: import.meta.dirname,
    input: scenarios.join("---\n"),
    encoding: "utf8",
  });
  assert.ifError(run.error);
  assert.equal(run.stderr, "");
  return run.stdout.trimEnd().split("\n");
}

/** A cluster with random crashes, pauses, cuts and repairs, on a lossy network. */
export function troubled(number) {
  const random = stream(number);
  const below = (limit) => Math.floor(random() * limit);
  const node = () => `n${below(NODES)}`;
  const lines = [
    "faultline 1",
    `pattern raft nodes=${NODES}`,
    `network latency=${1 + below(10)}..${20 + below(30)}ms loss=${below(50) / 10}% duplication=${below(20) / 10}%`,
    `seed s${number}`,
  ];
  // Whole milliseconds between actions keep them in order.
  let at = 300;
  for (let count = 0; count < 16; count += 1) {
    at += 50 + below(400);
    lines.push(`at ${at}ms ${trouble(below, node, count)}`);
  }
  lines.push("until 5s");
  return `${lines.join("\n")}\n`;
}

function trouble(below, node, count) {
  const link = () => {
    const from = below(NODES);
    const to = (from + 1 + below(NODES - 1)) % NODES;
    return `n${from}${below(2) ? ">" : "-"}n${to}`;
  };
  const troubles = [
    () => `input ${node()} put ${"xyz"[below(3)]}=${count}`,
    () => `input ${node()} get ${"xyz"[below(3)]}`,
    () => `crash ${node()}`,
    () => `restart ${node()}`,
    () => `pause ${node()}`,
    () => `resume ${node()}`,
    () => `partition ${islands(below)}`,
    () => `cut ${link()}`,
    () => `link ${link()} latency=${10 + below(90)}ms loss=${below(30)}%`,
    () => "heal",
  ];
  return troubles[below(troubles.length)]();
}

/** Every node in one of two groups, neither of which is empty. */
function islands(below) {
  const split = 1 + below(2 ** NODES - 2);
  const names = Array.from({ length: NODES }, (_, index) => index);
  const island = (side) => names.filter((it) => ((split >> it) & 1) === side).map((it) => `n${it}`);
  return `${island(0).join(" ")} | ${island(1).join(" ")}`;
}

/**
 * Numbers from 0 to below 1: the generator mulberry32, written here because it must never change.
 */
function stream(seed) {
  let state = seed >>> 0;
  return () => {
    state = (state + 0x6d2b79f5) >>> 0;
    let mixed = Math.imul(state ^ (state >>> 15), state | 1);
    mixed ^= mixed + Math.imul(mixed ^ (mixed >>> 7), mixed | 61);
    return ((mixed ^ (mixed >>> 14)) >>> 0) / 2 ** 32;
  };
}

/** A design with three questions and two options. */
export const CHECKOUT = `faultline 8
title Ticket checkout
pattern design
load buyers open 40/s
  do checkout.buy
service checkout replicas=2
  on buy: bank.charge; write orders; mail.send
external bank
  on charge: fact charged; work 40ms
store orders
external mail
edge buyers -> checkout timeout=3s
edge checkout -> bank timeout=500ms retries=1
edge checkout -> orders timeout=500ms
edge checkout -> mail timeout=500ms
promise charged at most once
until 10s
option Wait longer for the bank
  remove retries from edge checkout -> bank
  edge checkout -> bank timeout=2s
option A standby, and no mail
  remove external mail
  service checkout
    on buy: bank.charge; write orders
  store orders replicas=2 election=arbiter
question The bank is slow
  at 2s input bank latency 600ms for 3s
  until 10s
question The primary is cut off
  at 2s isolate orders
  until 10s
question Mail is down
  at 2s crash mail
  until 10s
`;
