// Makes the page work offline after the first visit. It caches the files that `index.html` names,
// and nothing else.
//
// Files with a hash in their names never change, so they come from the cache. All others come from
// the network first, so that a new version of the page is used at once, and from the cache if the
// network does not answer. The cache always has a complete version: the page itself is stored last,
// and then the files of older versions are removed.
"use strict";

const PREFIX = "faultline ";
// Several pages may share a host, and so its caches.
const CACHE = PREFIX + self.registration.scope;
/** How long to wait for the network if the file is cached, in milliseconds. */
const PATIENCE = 3_000;
/** Files that the page fetches while it runs. */
const LATER = ["docs.md", "standalone.json", "static/worker.js"];
const HASHED = /-[0-9a-f]{8,}(_bg)?\.\w+$/;

const inScope = (path) => new URL(path, self.registration.scope).href;
const PAGE = inScope("./");

self.addEventListener("install", (event) => {
  self.skipWaiting();
  event.waitUntil(fetch(PAGE, { cache: "no-cache" }).then(keep));
});

self.addEventListener("activate", (event) => {
  event.waitUntil(self.clients.claim());
});

self.addEventListener("fetch", (event) => {
  const { request } = event;
  const url = new URL(request.url);
  const ours = url.href.startsWith(PAGE) && request.method === "GET";
  // Embedded pages are not cached, and are loaded normally.
  if (!ours || request.destination === "iframe") return;
  if (request.mode === "navigate") {
    // Other releases are in folders below this one, and have service workers of their own.
    if ([PAGE, inScope("index.html")].includes(url.origin + url.pathname)) {
      event.respondWith(page(event));
    }
  } else {
    event.respondWith(HASHED.test(url.pathname) ? kept(request) : fresh(request));
  }
});

/** The page from the network, or else from the cache. */
async function page(event) {
  const before = await caches.match(PAGE, { cacheName: CACHE });
  const asked = fetch(event.request);
  event.waitUntil(asked.then((response) => renew(response.clone(), before?.clone())).catch(() => {}));
  if (!before) return asked;
  const late = new Promise((done) => setTimeout(done, PATIENCE));
  const answer = await Promise.race([asked, late]).catch(() => undefined);
  return answer?.ok ? answer : before;
}

/** A file that never changes. */
async function kept(request) {
  return (await caches.match(request.url, { cacheName: CACHE })) ?? fetch(request);
}

/** A file that may have changed. */
async function fresh(request) {
  try {
    return await fetch(request);
  } catch (error) {
    const before = await caches.match(request.url, { cacheName: CACHE });
    if (before) return before;
    throw error;
  }
}

/** Caches a version of the page, unless it is cached already. */
async function renew(response, before) {
  if (!response.ok) return;
  const [now, then] = await Promise.all([response.clone().text(), before?.text()]);
  if (now !== then) await keep(response);
}

/** Caches a version of the page with all its files. */
async function keep(response) {
  if (!response.ok) throw new Error(`The page is not there: ${response.status}.`);
  const text = await response.clone().text();
  const cache = await caches.open(CACHE);
  const named = [...text.matchAll(/(?:href|src|data-\w+)="([^"#?]+\.\w+)"/g)]
    .flatMap(([, paths]) => paths.split(" ").map(inScope));
  const files = [...new Set([...named, ...LATER.map(inScope)])].filter((file) => file.startsWith(PAGE));
  const known = new Set((await cache.keys()).map(({ url }) => url));
  const wanted = files.filter((file) => !(known.has(file) && HASHED.test(file)));
  await Promise.all(
    wanted.map(async (file) => {
      const answer = await fetch(file);
      // If a file is missing, the version is not cached.
      if (!answer.ok) throw new Error(`${file} is not there: ${answer.status}.`);
      await cache.put(file, answer);
    }),
  );
  await cache.put(PAGE, response);
  const stale = [...known].filter((url) => url !== PAGE && !files.includes(url));
  await Promise.all(stale.map((url) => cache.delete(url)));
}
