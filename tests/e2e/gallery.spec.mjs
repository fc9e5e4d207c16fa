// The gallery: every pattern by family, with search and pictures; choosing one does not lose the
// current work.

import { test, expect, open } from "./fixtures.mjs";
import { actions, each, eachView, longestTask, moment, RAFT, show, written } from "./page.mjs";

const gallery = (page) => page.getByRole("dialog", { name: "Patterns" });
const card = (page, id) => page.locator(`[data-pattern="${id}"]`);

/** Opens the gallery from the bar. */
async function enter(page) {
  await page.locator(".bar .pattern").click();
  await expect(gallery(page)).toBeVisible();
}

test("the pattern's name opens all patterns by family, each with a thumbnail", async ({ page }) => {
  await open(page);
  await enter(page);
  const families = gallery(page).locator("section");
  expect(await families.count()).toBeGreaterThan(1);
  await expect(families.first()).toHaveAccessibleName("Leader election and coordination");
  await expect(card(page, "raft")).toBeFocused();
  await expect(card(page, "raft")).toHaveAttribute("aria-current", "true");
  for (const one of await each(page.locator("[data-pattern]"))) {
    await one.scrollIntoViewIfNeeded();
    const still = one.locator("img");
    await expect.poll(() => still.evaluateAll(([img]) => img?.naturalWidth ?? 0)).toBeGreaterThan(0);
    await expect(still).toHaveAttribute("src", /^data:image\/svg\+xml,/);
  }
});

test("Escape and the button return to the run, which was paused meanwhile", async ({ page }) => {
  await open(page, `${written(RAFT)}&t=1s`);
  await page.getByRole("button", { name: "Play" }).click();
  await expect(page.locator(".app")).toHaveAttribute("data-state", "playing");
  await page.keyboard.press("g");
  await expect(gallery(page)).toBeVisible();
  await expect(page.locator(".app")).toHaveAttribute("data-state", "paused");
  const before = await moment(page);
  // Keys of the page have no effect here: letters are part of the search.
  await page.keyboard.type("hx");
  await expect(page.getByLabel("Search patterns")).toHaveValue("hx");
  expect(await moment(page)).toEqual(before);
  await page.keyboard.press("Escape");
  await expect(gallery(page)).toBeHidden();
  await expect(page.locator(".app")).toHaveAttribute("data-state", "playing");
  await enter(page);
  await page.getByRole("button", { name: "Back to the run" }).click();
  await expect(gallery(page)).toBeHidden();
  expect(await actions(page)).toEqual([]);
});

test("a card asks a question, lists its stories, and opens the one that the search has found", async ({ page }) => {
  await open(page);
  await enter(page);
  await expect(card(page, "idempotency")).toContainText("Can this charge twice?");
  const stories = gallery(page).getByRole("list", { name: "Stories of Idempotency" }).getByRole("button");
  const title = await stories.nth(1).textContent();
  await page.getByLabel("Search patterns").fill(title);
  await card(page, "idempotency").click();
  await expect(gallery(page)).toBeHidden();
  await expect(page.getByLabel("Title")).toHaveValue(title);
  await enter(page);
  await stories.first().click();
  await expect(page.getByLabel("Title")).not.toHaveValue(title);
});

test("an open gallery shows the stories of a pattern as soon as it is loaded", async ({ page }) => {
  let arrive;
  const arrival = new Promise((resolve) => (arrive = resolve));
  await page.route("**/parts/tracing-*", async (route) => {
    await arrival;
    await route.continue();
  });
  await open(page);
  await enter(page);
  const stories = gallery(page).getByRole("list", { name: "Stories of Distributed tracing" });
  await expect(card(page, "tracing")).toBeVisible();
  await expect(stories).toBeHidden();
  arrive();
  await expect(stories.getByRole("button").first()).toBeVisible();
});

test("a table compares elections by measurements, and each value opens its run", async ({ page }) => {
  await open(page);
  await enter(page);
  await gallery(page).getByRole("button", { name: "Elections compared" }).click();
  const table = page.getByRole("region", { name: "Elections compared" });
  await expect(table.getByRole("columnheader").nth(2)).toHaveText("Next leader after a crash");
  await expect(page.locator(".measured [role=status]")).toContainText("measured in 200 runs", { timeout: 60_000 });
  const row = table.getByRole("row", { name: /^Raft/ });
  await expect(row.getByRole("button")).toHaveText(["3", /^[\d.]+s$/, /^\d+$/, ...Array(3).fill("0 of 200 runs")]);
  await expect(table.getByRole("row", { name: /^Redlock/ }).getByRole("button").last()).toHaveText("200 of 200 runs");
  await expect(page.locator(".measured .conclusion")).toContainText(/stale leader gets through in .*Redlock/);
  await row.getByRole("button").nth(1).click();
  await expect(page.getByLabel("Title")).toHaveValue("Raft: the leader crashes");
  expect(await actions(page)).toEqual([expect.stringMatching(/^crash n\d$/)]);
  // The table is still there, without another measurement.
  await enter(page);
  await gallery(page).getByRole("button", { name: "Elections compared" }).click();
  await expect(row.getByRole("button")).toHaveCount(6);
  await page.getByRole("button", { name: "Back to the patterns" }).click();
  await expect(card(page, "raft")).toBeVisible();
});

test("all cards are in one grid, and only its last row has gaps", async ({ page }) => {
  await open(page);
  await enter(page);
  const boxes = await page.locator(".gallery .card").evaluateAll((cards) => cards.map((it) => it.getBoundingClientRect().toJSON()));
  const rows = [...new Set(boxes.map(({ y }) => y))].map((y) => boxes.filter((it) => it.y === y));
  expect(rows.length).toBeGreaterThan(2);
  for (const row of rows.slice(0, -1)) expect(row.length).toBe(rows[0].length);
  for (const row of rows) expect(new Set(row.map(({ height }) => height)).size).toBe(1);
});

test("the search finds patterns by their properties, and says where the words are", async ({ page }) => {
  await open(page);
  await enter(page);
  await page.getByLabel("Search patterns").fill("forgets its vote");
  await expect(page.locator("[data-pattern]")).toHaveCount(1);
  await expect(card(page, "raft").locator(".why")).toHaveText(/its term and its vote/);
  await page.getByLabel("Search patterns").fill("qqqq");
  await expect(page.locator("[data-pattern]")).toHaveCount(0);
  await expect(gallery(page).getByRole("status")).toHaveText("No pattern matches “qqqq”.");
  await page.getByLabel("Search patterns").fill("raft");
  await expect(card(page, "raft")).toBeVisible();
  await page.keyboard.press("Enter");
  await expect(gallery(page)).toBeHidden();
  await expect(page.locator(".bar .pattern")).toHaveText("Raft");
});

test("another pattern is chosen with keys only, and undo restores the work", { tag: "@main" }, async ({ page }) => {
  await open(page);
  await page.keyboard.press("n");
  await page.locator('[data-node="n1"]').focus();
  await page.keyboard.press("Enter");
  await page.getByRole("button", { name: "Crash", exact: true }).press("Enter");
  await page.keyboard.press("Escape");
  const work = await moment(page);
  await page.keyboard.press("g");
  await expect(card(page, "raft")).toBeFocused();
  await page.keyboard.press("ArrowLeft");
  await expect(card(page, "raft")).not.toBeFocused();
  const name = await page.locator("[data-pattern]:focus .name").textContent();
  await page.keyboard.press("Enter");
  await expect(gallery(page)).toBeHidden();
  await expect(page.locator(".bar .pattern")).toHaveText(name);
  expect((await moment(page)).now).toBe(0);
  const title = page.getByLabel("Title");
  await expect(title).not.toHaveValue("Drag the cluster apart");
  // Its stories are offered, and the first one is open.
  const stories = await page.locator("#stories [role=menuitem]").allTextContents();
  expect(stories[0]).toBe(await title.inputValue());
  for await (const name of eachView(page)) await expect(page.getByRole("tabpanel"), name).toBeVisible();
  await show(page, "Watch");

  await page.getByRole("button", { name: "Undo" }).click();
  await expect(page.locator(".bar .pattern")).toHaveText("Raft");
  expect(await actions(page)).toEqual(["crash n1"]);
  await page.getByRole("button", { name: "Redo" }).click();
  await expect(page.locator(".bar .pattern")).toHaveText(name);
  await page.getByRole("button", { name: "Undo" }).click();
  await page.locator("#timeline").focus();
  await expect.poll(async () => {
    const { now } = await moment(page);
    if (now < work.now) await page.keyboard.press("PageUp");
    return now;
  }).toBeGreaterThanOrEqual(work.now);
});

test("thumbnails are made in portions and follow the colours of the page", { tag: "@chromium" }, async ({ page }) => {
  await open(page);
  const longest = longestTask(page, 1_500);
  await page.keyboard.press("g");
  const stills = page.locator("[data-pattern] img");
  await expect.poll(() => stills.count()).toBeGreaterThan(1);
  // A picture that is made at once takes several times that.
  expect(await longest).toBeLessThan(100);
  const ground = async () => (await stills.first().getAttribute("src")).match(/fill="%23(\w+)"\/>/)[1];
  const light = await ground();
  await page.keyboard.press("Escape");
  await page.getByRole("button", { name: "More", exact: true }).click();
  await page.getByRole("menuitem", { name: "Dark theme" }).click();
  await page.keyboard.press("g");
  await expect.poll(() => stills.count()).toBeGreaterThan(1);
  expect(await ground()).not.toBe(light);
});
