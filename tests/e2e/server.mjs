// Serves the built page like a strict host: under a deep path, with the headers that the page has for
// static hosts, and with an error for every missing file.
//
// `node server.mjs [port]` serves it for viewing.

import { createServer } from "node:http";
import { readFile } from "node:fs/promises";
import { extname, join, normalize } from "node:path";
import { fileURLToPath } from "node:url";

/** The built page. */
export const DIST = fileURLToPath(new URL("../../dist/", import.meta.url));

/** An unusual path, so that links that are not relative to the page fail. */
const BELOW = "/deep/sub/faultline/";

const TYPES = {
  ".css": "text/css; charset=utf-8",
  ".html": "text/html; charset=utf-8",
  ".js": "text/javascript; charset=utf-8",
  ".json": "application/json",
  ".md": "text/markdown; charset=utf-8",
  ".svg": "image/svg+xml",
  ".wasm": "application/wasm",
  ".webmanifest": "application/manifest+json",
};

/** Starts the server; returns the address of the page and a function that stops the server. */
export async function start(port = 0, folder = DIST) {
  const [, lines] = (await readFile(join(folder, "_headers"), "utf8")).split(/^\/.*\n/m);
  const headers = lines.trim().split("\n").map((line) => /^ *([\w-]+): (.*)$/.exec(line).slice(1));
  const server = createServer(async (request, response) => {
    const file = fileFor(new URL(request.url, "http://localhost").pathname, folder);
    const body = file && (await readFile(file).catch(() => null));
    if (!body) {
      response.writeHead(404, { "Content-Type": "text/plain" }).end("There is no such file.\n");
      return;
    }
    const brotli = acceptsBrotli(request) && (await readFile(`${file}.br`).catch(() => null));
    response.writeHead(200, {
      "Content-Type": TYPES[extname(file)] ?? "application/octet-stream",
      ...Object.fromEntries(headers),
      "Cache-Control": "no-store",
      Vary: "Accept-Encoding",
      ...(brotli && { "Content-Encoding": "br" }),
    });
    response.end(brotli || body);
  });
  // On a busy machine, an idle connection could time out just as a client reuses it.
  server.keepAliveTimeout = 0;
  await new Promise((ready, failed) => {
    server.once("error", failed).listen(port, "127.0.0.1", ready);
  });
  return {
    url: `http://127.0.0.1:${server.address().port}${BELOW}`,
    stop: () => {
      server.closeAllConnections();
      return new Promise((stopped) => server.close(stopped));
    },
  };
}

/** Whether a request lists Brotli among its encodings, with a weight other than zero. */
function acceptsBrotli(request) {
  const encodings = (request.headers["accept-encoding"] ?? "").replaceAll(" ", "").split(",");
  return encodings.some((encoding) => /^br(;q=[\d.]*[1-9][\d.]*)?$/i.test(encoding));
}

/** The file for an address, or nothing if the address is outside the page. */
function fileFor(path, folder) {
  if (!path.startsWith(BELOW)) return null;
  const inside = normalize(decodeURIComponent(path.slice(BELOW.length)).replace(/(^|\/)$/, "$1index.html"));
  return inside.startsWith("..") ? null : join(folder, inside);
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const { url } = await start(Number(process.argv[2] ?? 8090));
  console.log(`The built page is at ${url}`);
}
