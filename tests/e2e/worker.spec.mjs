// A search runs in workers with the page's own program: they start on a strict host, and fetch
// nothing that the page has. If they fail or do not answer, the page says so, or searches by
// itself.

import { test, expect, open } from "./fixtures.mjs";
import { begin, ended, state, BREAKABLE } from "./search.mjs";
import { RAFT, written } from "./page.mjs";

test.use({ unfolded: true });

const WORKER = "**/static/worker.js";
const SAY_READY = 'self.postMessage(JSON.stringify({ Response: "Ready" }))';

/** Counts the running workers of a page. */
const workers = (page) => page.workers().length;

test("a search runs in workers, and each part of the program is fetched once", { tag: "@main" }, async ({ page }) => {
  const asked = [];
  page.on("request", (request) => asked.push(new URL(request.url()).pathname));
  await open(page, written(RAFT));
  const own = asked.find((path) => path.endsWith(".wasm")).replace("_bg.wasm", ".js");
  let most = 0;
  page.on("worker", () => (most = Math.max(most, workers(page))));
  await begin(page, { schedules: 60, lasts: "3s" });
  await ended(page, "clear");

  const cores = await page.evaluate(() => navigator.hardwareConcurrency);
  expect(most).toBe(Math.min(cores, 8, 2));
  const binaries = asked.filter((path) => path.endsWith(".wasm"));
  expect(binaries).toEqual([...new Set(binaries)]);
  // A worker loads the same files as the page, so they come from the cache.
  const loaded = new Set(asked.filter((path) => path.endsWith(".js")));
  expect([...loaded].filter((path) => !/boot\.js$|worker\.js$/.test(path))).toEqual([own]);
});

test("when a search ends, its workers are stopped", async ({ page }) => {
  await open(page, written(BREAKABLE));
  await begin(page, { schedules: 200 });
  await ended(page, "broken");
  await expect.poll(() => workers(page)).toBe(0);
});

test("Stop ends the workers at once", async ({ page }) => {
  await open(page, written(RAFT));
  await begin(page, { schedules: 1_000_000 });
  await expect.poll(() => workers(page)).toBeGreaterThan(0);
  await expect(page.locator("#search-figures")).not.toContainText("0 schedules tried, ");
  await page.getByRole("button", { name: "Stop" }).click();
  await ended(page, "stopped");
  await expect.poll(() => workers(page)).toBe(0);
  // Another search can begin.
  await begin(page, { schedules: 10, lasts: "2s" });
  await ended(page, "clear");
});

test("without workers, the page searches by itself, finds the same, and says so", { tag: "@main" }, async ({ page }) => {
  await open(page, written(BREAKABLE));
  await begin(page, { schedules: 200 });
  await ended(page, "broken");
  const found = page.getByRole("region", { name: "Counter-example" });
  const inWorkers = await found.innerText();

  // For example because of a host's policy.
  await page.evaluate(() => {
    window.Worker = class {
      constructor() {
        throw new DOMException("not here", "SecurityError");
      }
    };
  });
  await begin(page, { schedules: 200 });
  await expect(page.locator("#search-figures")).toContainText("on the page itself");
  await ended(page, "broken");
  expect(await found.innerText()).toBe(inWorkers);
});

test.describe("if workers fail", () => {
  test.use({ tolerant: true });

  test("the search does not need a worker that cannot be loaded", async ({ page }) => {
    await page.route(WORKER, (route) => route.abort());
    await open(page, written(RAFT));
    await begin(page, { schedules: 10, lasts: "2s" });
    await ended(page, "clear");
    await expect(page.locator("#search-figures")).toContainText("on the page itself");
  });

  test("the search does not need a worker whose program cannot be loaded", async ({ page }) => {
    await open(page, written(RAFT));
    await page.route("**/web-*.js", (route) => route.abort());
    await begin(page, { schedules: 10, lasts: "2s" });
    await ended(page, "clear");
    await expect(page.locator("#search-figures")).toContainText("on the page itself");
  });

  test("a search needs no network after the page was loaded", async ({ page, context }) => {
    await open(page, written(BREAKABLE));
    await context.setOffline(true);
    await begin(page, { schedules: 200 });
    await ended(page, "broken");
  });

  test("a worker that does not answer is stopped, and the page says so", async ({ page }) => {
    // It starts, but never answers.
    const silent = `self.onmessage = () => { self.onmessage = null; ${SAY_READY}; for (;;); };`;
    await page.route(WORKER, (route) =>
      route.fulfill({ contentType: "text/javascript", body: silent }),
    );
    await open(page, written(RAFT));
    await begin(page, { schedules: 10 });
    await ended(page, "failed");
    await expect(state(page)).toContainText(
      "The search stopped: a worker did not respond for 5 seconds between seeds 0 and 9.",
    );
    await expect.poll(() => workers(page)).toBe(0);
  });

  test("a panic in a worker ends the search with its reason", async ({ page }) => {
    const panics = `self.onmessage = () => {
      self.onmessage = () => self.postMessage(JSON.stringify({ Panicked: "index out of bounds" }));
      ${SAY_READY};
    };`;
    await page.route(WORKER, (route) => route.fulfill({ contentType: "text/javascript", body: panics }));
    await open(page, written(RAFT));
    await begin(page, { schedules: 10 });
    await ended(page, "failed");
    await expect(state(page)).toContainText("hit a bug in Faultline (index out of bounds) between seeds 0 and 9");
  });

  test("a worker that fails ends the search with a message", async ({ page }) => {
    const broken = `self.onmessage = () => {
      self.onmessage = () => { throw new Error("broken"); };
      ${SAY_READY};
    };`;
    await page.route(WORKER, (route) =>
      route.fulfill({ contentType: "text/javascript", body: broken }),
    );
    await open(page, written(RAFT));
    await begin(page, { schedules: 10 });
    await expect(state(page)).toContainText(/a worker has crashed between seeds 0 and 9/);
  });
});
