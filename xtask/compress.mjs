// Writes a Brotli copy (`.br`) beside each of the page's larger files, and prints their sizes.
// `cargo xtask build` runs it as `node compress.mjs FOLDER`.

import { readdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { brotliCompress, constants, gzipSync } from "node:zlib";

/** `index.html` is left out: it is small, and a copy would go stale when a host edits it. */
const COMPRESSED = /\.(wasm|js|css|md)$/;

const BROTLI = { params: { [constants.BROTLI_PARAM_QUALITY]: constants.BROTLI_MAX_QUALITY } };

/**
 * Writes the Brotli copy of a file, and returns the file's sizes in bytes.
 * @param {string} folder
 * @param {string} name
 * @returns {Promise<{ name: string, raw: number, gzip: number, brotli: number }>}
 */
async function compress(folder, name) {
  const raw = await readFile(join(folder, name));
  const brotli = await promisify(brotliCompress)(raw, BROTLI);
  await writeFile(join(folder, `${name}.br`), brotli);
  return { name, raw: raw.length, gzip: gzipSync(raw, { level: 9 }).length, brotli: brotli.length };
}

const folder = process.argv[2];
const names = (await readdir(folder, { recursive: true })).filter((name) => COMPRESSED.test(name));
const files = await Promise.all(names.map((name) => compress(folder, name)));

console.log("\n        raw    gzip  Brotli  kB");
for (const { name, raw, gzip, brotli } of files.sort((a, b) => b.gzip - a.gzip)) {
  const columns = [raw, gzip, brotli].map((bytes) => (bytes / 1000).toFixed(1).padStart(8));
  console.log(`   ${columns.join("")}  ${name}`);
}
console.log();
