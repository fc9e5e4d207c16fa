// The download size of the page without a cache, in kB after gzip. Each part has a limit, which is
// a little more than its size; when a part becomes smaller, its limit is lowered.

import { readdir, readFile } from "node:fs/promises";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { test, expect } from "./fixtures.mjs";
import { DIST } from "./server.mjs";

/** All files that are fetched before a Raft cluster runs. */
const FIRST = 320;

/**
 * The parts of the program, each fetched when it is needed. A pattern that is not listed has the
 * limit `pattern`.
 */
const PARTS = { raft: 41, shared: 74, rest: 354, tools: 87, share: 59, search: 31, design: 79, import: 48, pattern: 22 };

const kilobytes = async (file) => gzipSync(await readFile(join(DIST, file)), { level: 9 }).length / 1000;

/** The files of the page by purpose. */
async function files() {
  const names = await readdir(DIST, { recursive: true });
  const program = names.filter((name) => /^parts\/.*\.wasm$/.test(name));
  const parts = new Map(program.map((name) => [name.match(/parts\/(\w+)-/)[1], name]));
  const main = names.filter((name) => /^(index\.html|web-.*|styles-.*\.css|icon-.*|static\/boot\.js)$/.test(name));
  return { main, parts };
}

test("little is fetched before a cluster runs", async () => {
  const { main, parts } = await files();
  const weights = [];
  for (const name of [...main, parts.get("raft")]) weights.push([name.replace(/-[0-9a-f]{8,}/, ""), await kilobytes(name)]);
  const total = weights.reduce((sum, [, weight]) => sum + weight, 0);
  const each = weights.map(([name, weight]) => `${name} ${weight.toFixed(1)}`).join(", ");
  test.info().annotations.push({ type: "measured", description: `${total.toFixed(0)} kB of ${FIRST}: ${each}` });
  expect(weights.length).toBe(7);
  expect(total).toBeLessThanOrEqual(FIRST);
});

test("each part is within its limit", async () => {
  const { parts } = await files();
  expect(parts.size).toBeGreaterThan(16);
  const heavy = [];
  for (const [name, file] of parts) {
    const [weight, budget] = [await kilobytes(file), PARTS[name] ?? PARTS.pattern];
    test.info().annotations.push({ type: "measured", description: `${name}: ${weight.toFixed(1)} kB of ${budget}` });
    if (weight > budget) heavy.push(`${name} weighs ${weight.toFixed(1)} kB, more than ${budget}`);
  }
  expect(heavy).toEqual([]);
});

test("the program contains the stories, but no documentation that can be fetched later", async () => {
  const { main, parts } = await files();
  const wasm = [...main, ...parts.values()].filter((name) => name.endsWith(".wasm"));
  const program = Buffer.concat(await Promise.all(wasm.map((name) => readFile(join(DIST, name)))));
  const docs = await readFile(join(DIST, "docs.md"), "utf8");
  const texts = docs.split(/^```.*$/m);
  const prose = texts.filter((_, index) => index % 2 === 0).join("\n").split("\n");
  const long = prose.filter((line) => line.length > 60);
  expect(long.length, "lines of prose").toBeGreaterThan(50);
  expect(long.filter((line) => program.includes(line))).toEqual([]);
  const titles = texts.flatMap((part) => part.match(/^title .+$/gm) ?? []);
  expect(titles.length, "stories").toBeGreaterThan(50);
  expect(titles.filter((title) => !program.includes(title))).toEqual([]);
});
