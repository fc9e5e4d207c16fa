// The download size of the page without a cache, in kB after gzip. A ceiling is at most about a third above
// its figure: raise one if a feature needs it, and never bend code to stay below.

import { readdir, readFile } from "node:fs/promises";
import { join } from "node:path";
import { brotliDecompressSync, gzipSync } from "node:zlib";
import { test, expect, open } from "./fixtures.mjs";
import { DIST } from "./server.mjs";

/** All files that are fetched before a Raft cluster runs. */
const FIRST = 560;

/** All files that are fetched before the cluster can be dragged. */
const DRAG = 700;

/** All files that are fetched before the page has all its buttons. */
const INTERACTIVE = 1_820;

/**
 * The parts of the program, each fetched when it is needed. A pattern that is not listed has the
 * limit `pattern`, which fits the largest one; `drag`, `shared` and `rest` count toward `INTERACTIVE`.
 */
const PARTS = { tools: 480, share: 160, search: 520, design: 800, import: 580, decoder: 170, editor: 25, pattern: 90 };
const UNTIL_INTERACTIVE = ["drag", "shared", "rest"];

const kilobytes = async (file) => gzipSync(await readFile(join(DIST, file)), { level: 9 }).length / 1000;

/** What a host that serves the Brotli copies sends for these files, as text. */
async function withBrotli(names) {
  const sent = names.map((name) => readFile(join(DIST, `${name}.br`)).catch(() => readFile(join(DIST, name))));
  return `${(Buffer.concat(await Promise.all(sent)).length / 1000).toFixed(0)} kB with Brotli`;
}

/** The files of the page by purpose. */
async function files() {
  const names = (await readdir(DIST, { recursive: true })).filter((name) => !name.endsWith(".br"));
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
  const brotli = await withBrotli([...main, parts.get("raft")]);
  test.info().annotations.push({ type: "measured", description: `${total.toFixed(0)} kB of ${FIRST} (${brotli}): ${each}` });
  expect(weights.length).toBe(7);
  expect(total).toBeLessThanOrEqual(FIRST);
});

for (const [moment, needed, ceiling] of [
  ["the cluster can be dragged", ["drag"], DRAG],
  ["the page has all its buttons", UNTIL_INTERACTIVE, INTERACTIVE],
]) {
  test(`little is fetched before ${moment}`, async () => {
    const { main, parts } = await files();
    let total = 0;
    const names = [...main, ...["raft", ...needed].map((part) => parts.get(part))];
    for (const name of names) total += await kilobytes(name);
    test.info().annotations.push({ type: "measured", description: `${total.toFixed(0)} kB of ${ceiling} (${await withBrotli(names)})` });
    expect(total).toBeLessThanOrEqual(ceiling);
  });
}

test("each part is within its limit", async () => {
  const { parts } = await files();
  expect(parts.size).toBeGreaterThan(16);
  const heavy = [];
  for (const [name, file] of parts) {
    if (UNTIL_INTERACTIVE.includes(name)) continue;
    const [weight, budget] = [await kilobytes(file), PARTS[name] ?? PARTS.pattern];
    test.info().annotations.push({ type: "measured", description: `${name}: ${weight.toFixed(1)} kB of ${budget}` });
    if (weight > budget) heavy.push(`${name} weighs ${weight.toFixed(1)} kB, more than ${budget}`);
  }
  expect(heavy).toEqual([]);
});

test("the program, its scripts and its styles have Brotli copies with the same content", async () => {
  const { main, parts } = await files();
  for (const name of [...main, ...parts.values()].filter((name) => /\.(wasm|js|css)$/.test(name))) {
    const copy = brotliDecompressSync(await readFile(join(DIST, `${name}.br`)));
    expect(copy.equals(await readFile(join(DIST, name))), name).toBe(true);
  }
});

test("browsers get the Brotli copies, and clients without Brotli the plain files", async ({ page, request }) => {
  const fetched = page.waitForResponse(/_bg\.wasm$/);
  await open(page);
  const program = await fetched;
  expect(await program.headerValue("content-encoding")).toBe("br");
  for (const encodings of ["gzip", "gzip, br;q=0"]) {
    const plain = await request.get(program.url(), { headers: { "Accept-Encoding": encodings } });
    expect(plain.headers()["content-encoding"], encodings).toBeUndefined();
    expect(WebAssembly.validate(await plain.body()), encodings).toBe(true);
  }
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
