// The table of events: the whole run, synchronised with the picture, with filters and search.

import { test, expect, open } from "./fixtures.mjs";
import { each, moment, RAFT, show, written } from "./page.mjs";

test.use({ unfolded: true });

const rows = (page) => page.locator("[data-record]");
const ids = (page) => rows(page).evaluateAll((all) => all.map((it) => Number(it.dataset.record)));
const table = (page) => page.getByRole("grid", { name: "Events" });
const count = async (page) => Number((await page.locator(".event-foot span").textContent()).replace(/\D/g, ""));

async function events(page, fragment) {
  await open(page, fragment);
  await show(page, "Events");
  await expect(rows(page).first()).toBeVisible();
}

test("the table has the whole run in order, and marks the future", async ({ page }) => {
  await events(page, `${written(RAFT)}&t=1s`);
  await expect(table(page)).toHaveAttribute("aria-rowcount", String((await count(page)) + 1));
  const shown = await ids(page);
  expect(shown).toEqual([...shown].sort((a, b) => a - b));
  const { position } = await moment(page);
  for (const row of await each(rows(page))) {
    const record = Number(await row.getAttribute("data-record"));
    await expect(row).toHaveClass(record < position ? /^(?!.*ahead)/ : /ahead/);
    await expect(row.locator(".text")).not.toHaveText("…");
  }
  // It contains the end of the run too.
  await page.locator("#events-scroll").evaluate((it) => it.scrollTo(0, it.scrollHeight));
  await expect.poll(async () => rows(page).last().locator(".at").textContent()).toMatch(/^(2\.[89]|3)/);
  await page.getByRole("button", { name: "Back to 1.000 s" }).click();
  await expect(page.locator("tr.reached")).toBeInViewport();
});

test("a row goes to its time and marks its nodes, by mouse and by keys", { tag: "@main" }, async ({ page }) => {
  await events(page, `${written(RAFT)}&t=0.5s`);
  await page.getByLabel("Kind of event").selectOption("moves");
  const row = rows(page).filter({ hasText: "Candidate → Leader" }).first();
  await row.hover();
  await expect(page.locator("[data-node] .focus.marked")).toHaveCount(1);
  const at = Number(await row.locator(".at").textContent());
  await row.click();
  await expect.poll(async () => Math.floor((await moment(page)).now / 1e3) / 1e3).toBe(at);
  await expect(row).toHaveClass(/of-selected/);
  // Arrow keys select rows; the run does not move until Enter.
  const before = (await moment(page)).now;
  await row.focus();
  const active = page.locator("[data-record]:focus");
  for (let i = 0; i < 2; i += 1) {
    const from = await active.getAttribute("data-record");
    await page.keyboard.press("ArrowUp");
    await expect(active).toHaveCount(1);
    await expect(active).not.toHaveAttribute("data-record", from);
  }
  expect((await moment(page)).now).toBe(before);
  const earlier = Number(await active.locator(".at").textContent());
  await page.keyboard.press("Enter");
  await expect.poll(async () => Math.floor((await moment(page)).now / 1e3) / 1e3).toBe(earlier);
  await active.focus();
  await page.keyboard.press("End");
  await expect.poll(async () => Number(await page.locator("[data-record]:focus .at").textContent())).toBeGreaterThan(2.5);
});

test("the rows of the selected node are marked, or are the only ones", async ({ page }) => {
  await events(page, `${written(RAFT)}&t=0.5s`);
  const all = await count(page);
  await page.locator('[data-node="n1"]').focus();
  await page.keyboard.press("Enter");
  await page.keyboard.press("Escape");
  await expect(page.locator("tr.of-selected").first()).toBeVisible();
  await page.getByLabel("Whose events").selectOption("selected");
  await expect.poll(() => count(page)).toBeLessThan(all);
  for (const place of await each(page.locator("[data-record] .place"))) await expect(place).toContainText("n1");
  await page.getByLabel("Whose events").selectOption("");
  await page.getByLabel("Kind of event").selectOption("moves");
  await expect.poll(() => count(page)).toBeLessThan(all);
  for (const text of await each(page.locator("[data-record] .text"))) await expect(text).toContainText("→");
});

test("words are found in events, notes and properties, forwards and backwards", async ({ page }) => {
  const text = `${RAFT}at 1s note n0 A leader was found\n`;
  await events(page, `${written(text)}&t=0.1s`);
  await show(page, "Watch");
  await page.keyboard.press("/");
  await expect(page.locator("#event-search")).toBeFocused();
  await page.keyboard.type("leader");
  await expect(page.locator(".event-search .count")).toHaveText(/^\d/);
  await expect(page.getByRole("list", { name: "Notes and properties" })).toContainText("Note at 1.000 s: A leader was found");
  await expect(page.getByRole("list", { name: "Notes and properties" })).toContainText("Election Safety: at most one leader per term");
  await page.keyboard.press("Enter");
  const first = page.locator("tr.found").first();
  await expect(first).toBeVisible();
  await expect(page.locator(".event-search .count")).toHaveText(/^\d+ of \d+$/);
  const { now } = await moment(page);
  expect(now).toBeGreaterThan(100_000);
  await page.getByLabel("only these").check();
  await expect.poll(async () => (await page.locator("[data-record]:not(.found)").count())).toBe(0);
  await page.locator("#event-search").fill("no such words");
  await expect(page.locator(".event-search .count")).toHaveText("none");
});

test("a long run is searched to its end, and few of its rows are rendered", { tag: "@chromium" }, async ({ page }) => {
  const busy = "faultline 1\npattern raft clients=4 request_every=20ms\nseed k3f9\nuntil 60s\n";
  await events(page, written(busy));
  await page.locator("#timeline").focus();
  await page.keyboard.press("End");
  await expect.poll(async () => (await moment(page)).now, { timeout: 20_000 }).toBe(60e6);
  await page.locator("#event-search").fill("put");
  await expect(page.locator(".event-search .count")).not.toContainText("%", { timeout: 20_000 });
  await expect(page.locator(".event-search .count")).toHaveText(/^[\d,]+( of [\d,]+)?$/);
  // However many rows there are, only a few are rendered.
  expect(await count(page)).toBeGreaterThan(10_000);
  expect(await rows(page).count()).toBeLessThan(90);
});

test("the table follows the cursor without making the browser lay out the page once more", { tag: "@chromium" }, async ({ page }) => {
  await events(page, written("faultline 1\npattern raft clients=4 request_every=20ms\nseed k3f9\nuntil 60s\n"));
  await page.getByLabel("Speed").selectOption("1×");
  await page.locator("#play").click();
  const first = async () => (await ids(page))[0];
  const before = await first();
  const browser = page.context().browser();
  await browser.startTracing(page, { categories: ["devtools.timeline"] });
  await expect.poll(first).toBeGreaterThan(before + 1_000);
  const { traceEvents } = JSON.parse((await browser.stopTracing()).toString());
  const all = (name) => traceEvents.filter((event) => event.name === name && event.ph === "X");
  const scripts = all("FunctionCall");
  const forced = all("Layout").filter(({ tid, ts }) =>
    scripts.some((script) => script.tid === tid && script.ts <= ts && ts < script.ts + script.dur),
  );
  expect(scripts.length, "calls of scripts").toBeGreaterThan(10);
  expect(forced.length, "layouts within them").toBeLessThan(3);
});

test("a table that is scrolled off the screen waits, and follows the run again when it is seen", async ({ page }) => {
  await page.setViewportSize({ width: 1440, height: 700 });
  await open(page, written(RAFT));
  await expect(table(page)).not.toBeInViewport();
  const reached = () => page.evaluate(() => Number(document.querySelector("tr.reached .at")?.textContent ?? 0));
  await page.getByLabel("Speed").selectOption("1×");
  await page.locator(".transport .auto").click();
  await page.locator("#play").click();
  await page.waitForFunction(() => document.querySelector(".app").dataset.nowUs > 1_500_000);
  expect(await reached()).toBeLessThan(1);
  await page.locator("#events-scroll").scrollIntoViewIfNeeded();
  await expect.poll(reached).toBeGreaterThan(1.5);
});

test("the table follows the cursor until the user scrolls it, and then keeps its place in another tab", async ({ page }) => {
  await open(page, `${written("faultline 1\npattern outbox\nuntil 3s\n")}&t=1s`);
  await page.locator("#events-scroll").scrollIntoViewIfNeeded();
  await expect(page.locator("tr.reached")).toBeInViewport();
  const back = page.getByRole("button", { name: "Back to 1.000 s" });
  await expect(back).toHaveCount(0);
  await page.locator("#events-scroll").evaluate((it) => it.scrollTo(0, 3_000));
  await expect(back).toHaveCount(1);
  await show(page, "Events");
  await expect(page.locator('tr[aria-rowindex="130"]')).toBeInViewport();
});
