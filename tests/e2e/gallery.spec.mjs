// The gallery: every pattern by family, with search and pictures; choosing one does not lose the
// current work.

import { test, expect, open } from "./fixtures.mjs";
import { actions, each, eachView, moment, RAFT, show, unfoldGuides, written } from "./page.mjs";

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
  const families = gallery(page).locator("section.family");
  expect(await families.count()).toBeGreaterThan(1);
  await expect(families.first()).toHaveAccessibleName("Leader election and coordination");
  await expect(page.getByLabel("Search patterns")).toBeFocused();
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

test("the first screen says what Faultline is, and leads to the patterns and to a design", async ({ page }) => {
  await open(page);
  await expect(page.getByText("Simulate a distributed system")).toBeInViewport();
  await page.getByRole("button", { name: "Browse all patterns" }).click();
  await expect(gallery(page)).toBeVisible();
  await page.keyboard.press("Escape");
  await page.getByRole("button", { name: "Design a system" }).click();
  await expect(page.getByRole("group", { name: "Palette" })).toBeVisible();
  await expect(page.getByText("Simulate a distributed system")).toHaveCount(0);
});

test("the gallery begins with whole pictures", async ({ page }) => {
  await page.setViewportSize({ width: 1366, height: 650 });
  await open(page);
  await enter(page);
  await expect(page.locator("[data-pattern] img").nth(2)).toBeInViewport({ ratio: 1 });
});

test("problems and a path for beginners unfold, and open their stories", async ({ page }) => {
  await open(page);
  await enter(page);
  await unfoldGuides(page);
  await gallery(page).getByRole("button", { name: /^Customers are charged twice/ }).click();
  await expect(page).toHaveURL(/#idempotency\//);
  await enter(page);
  await unfoldGuides(page);
  await page.getByRole("region", { name: "New to distributed systems?" }).getByRole("button").last().click();
  await expect(page).toHaveURL(/#raft\//);
  await enter(page);
  await unfoldGuides(page);
  await page.getByRole("navigation", { name: "Families" }).getByRole("button", { name: "Incidents" }).click();
  await expect(card(page, "dynamodb-2015")).toBeInViewport();
  await page.getByRole("button", { name: "All problems" }).click();
  await page.getByRole("button", { name: /^Redlock/ }).click();
  await expect(page).toHaveURL(/#redlock\//);
});

test("a card has three stories, and the others are one press away", async ({ page }) => {
  await open(page);
  await enter(page);
  const whole = page.locator(".card", { has: card(page, "design") });
  await expect(whole.locator("ol button:visible .kind")).toHaveText(["Works", "Breaks", "Fixed"]);
  await whole.getByText(/^\d+ more stories$/).click();
  await whole.getByRole("button", { name: /Cache stampede/ }).click();
  await expect(page).toHaveURL(/#design\/cache-stampede$/);
});

for (const width of [1440, 1024, 390]) {
  test(`no text of a card is cut, and pictures have their real size, at ${width} pixels`, async ({ page }) => {
    await page.setViewportSize({ width, height: 800 });
    await open(page);
    await enter(page);
    await expect(page.locator(".card .awaited")).toHaveCount(0);
    const cut = await page.locator(".gallery").evaluate((dialog) => {
      for (const details of dialog.querySelectorAll("details")) details.open = true;
      const parts = [...dialog.querySelectorAll(".families, .card, .card button, .card span")];
      return parts.filter((it) => it.scrollWidth > it.clientWidth + 1).map((it) => it.textContent);
    });
    expect(cut).toEqual([]);
    await card(page, "fencing").scrollIntoViewIfNeeded();
    const spare = ([img]) => img && Math.floor(img.getBoundingClientRect().width) - img.naturalWidth;
    await expect.poll(() => card(page, "fencing").locator("img").evaluateAll(spare)).toBe(0);
  });
}

test("Space plays a run that was opened from the gallery", async ({ page }) => {
  await open(page);
  await page.locator(".bar .pattern").press("Enter");
  await card(page, "fencing").press("Enter");
  await expect(page.locator("#stage")).toBeFocused();
  await page.keyboard.press("Space");
  await expect(page.locator(".app")).toHaveAttribute("data-state", "playing");
  await expect(gallery(page)).toBeHidden();
});

test("Enter opens the best match of what was typed, even before it is shown or loaded", async ({ page }) => {
  let arrive;
  const arrival = new Promise((resolve) => (arrive = resolve));
  await page.route("**/parts/outbox-*", async (route) => {
    await arrival;
    await route.continue();
  });
  await open(page);
  await enter(page);
  await page.getByLabel("Search patterns").evaluate((field) => {
    field.value = "debezium";
    field.dispatchEvent(new InputEvent("input", { bubbles: true }));
    field.dispatchEvent(new KeyboardEvent("keydown", { key: "Enter", bubbles: true }));
  });
  await expect(page.locator(".app.waiting")).toBeAttached();
  arrive();
  await expect(page).toHaveURL(/#outbox\//);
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
  await expect(card(page, "tracing")).toContainText("Loading");
  await expect(stories.getByRole("button")).toHaveCount(0);
  arrive();
  await expect(stories.getByRole("button").first()).toBeVisible();
});

test("a table compares elections by measurements, and each value opens its run", async ({ page }) => {
  await open(page);
  await enter(page);
  await unfoldGuides(page);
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
  await unfoldGuides(page);
  await gallery(page).getByRole("button", { name: "Elections compared" }).click();
  await expect(row.getByRole("button")).toHaveCount(6);
  await page.getByRole("button", { name: "Back to the patterns" }).click();
  await expect(card(page, "raft")).toBeVisible();
});

test("a table has a grid for the measures that depend on the number of services", async ({ page }) => {
  await open(page);
  await enter(page);
  await unfoldGuides(page);
  await gallery(page).getByRole("button", { name: "Sagas compared" }).click();
  const row = page.getByRole("row", { name: /^Services that the hub knows: Saga, orchestrated/ });
  await expect(row.getByRole("button")).toHaveText(["2", "3", "4", "5", "6"], { timeout: 60_000 });
  await row.getByRole("button").last().click();
  await expect(page.locator("[data-node]")).toHaveCount(1 + 6 + 1);
});

test("the consistency advisor follows the answers, and opens the story of its advice", async ({ page }) => {
  await open(page);
  await enter(page);
  await unfoldGuides(page);
  await gallery(page).getByRole("button", { name: "Which consistency?" }).click();
  const advice = page.getByRole("region", { name: "Advice" });
  const answer = (name, label) => page.getByRole("radiogroup", { name }).getByLabel(label);
  await expect(advice.getByRole("heading")).toHaveText("Eventual consistency");
  await answer(/order/, "Yes").check();
  await expect(advice.getByRole("heading")).toHaveText("Causal consistency");
  await answer(/availability/, "Yes").check();
  await answer(/financial/, "No").press("ArrowLeft");
  await expect(advice.getByRole("heading")).toHaveText("Strong consistency");
  await expect(advice).toContainText("CAP theorem");
  await advice.getByRole("button").click();
  await expect(page).toHaveURL(/#strong\/lost-update$/);
});

test("the listings that circulate have a section, and each opens its story", async ({ page }) => {
  await open(page);
  await enter(page);
  const listings = page.getByRole("region", { name: "Code that circulates, and what it does" });
  await expect(listings.getByRole("heading", { level: 4 })).toHaveCount(19);
  const paxos = listings.getByRole("listitem").filter({ has: page.getByRole("heading", { name: "Paxos" }) });
  await paxos.getByRole("button").click();
  await expect(page).toHaveURL(/#paxos\//);
  await expect(gallery(page)).toBeHidden();
});

test("the search ranks patterns, stories and guides, and says what it has found", async ({ page }) => {
  await open(page);
  await enter(page);
  const field = page.getByLabel("Search patterns");
  const first = page.locator(".card").first();
  await field.fill("debezium");
  await expect(first.locator(".why")).toHaveText("Debezium");
  await field.fill("which consistency");
  await expect(first.locator(".name")).toHaveText("Which consistency?");
  await field.fill("qqqq");
  await expect(gallery(page).getByRole("status")).toHaveText("Nothing matches “qqqq”.");
  await field.fill("cache stampeed");
  await expect(first.locator(".story").first()).toHaveText(/^Stampede/);
  await page.keyboard.press("ArrowDown");
  await page.keyboard.press("Enter");
  await expect(page).toHaveURL(/#cache-invalidation\/stampede$/);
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
  await expect(page.getByLabel("Search patterns")).toBeFocused();
  await page.keyboard.press("ArrowDown");
  await page.keyboard.press("ArrowRight");
  await expect(card(page, "heartbeat")).toBeFocused();
  const name = await page.locator("[data-pattern]:focus .name").textContent();
  await page.keyboard.press("Enter");
  await expect(gallery(page)).toBeHidden();
  await expect(page.locator(".bar .pattern")).toHaveText(name);
  expect((await moment(page)).now).toBe(0);
  const title = page.getByLabel("Title");
  await expect(title).not.toHaveValue("Drag the cluster apart");
  // Its live run is open, and its stories are offered.
  const stories = await page.locator("#stories [role=menuitem]").allTextContents();
  expect(stories[0]).toBe(await title.inputValue());
  expect(stories.length).toBeGreaterThan(1);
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

test("thumbnails follow the colours of the page", { tag: "@chromium" }, async ({ page }) => {
  await open(page);
  await page.keyboard.press("g");
  const stills = page.locator("[data-pattern] img");
  await expect.poll(() => stills.count()).toBeGreaterThan(1);
  const ground = async () => (await stills.first().getAttribute("src")).match(/fill="%23(\w+)"\/>/)[1];
  const light = await ground();
  await page.keyboard.press("Escape");
  await page.getByRole("button", { name: "More", exact: true }).click();
  await page.getByRole("menuitem", { name: "Dark theme" }).click();
  await page.keyboard.press("g");
  await expect.poll(() => stills.count()).toBeGreaterThan(1);
  expect(await ground()).not.toBe(light);
});

test("Back returns to the gallery where it was left", async ({ page }) => {
  await open(page, "gallery");
  await card(page, "outbox").scrollIntoViewIfNeeded();
  const before = await card(page, "outbox").boundingBox();
  await card(page, "outbox").click();
  await expect(gallery(page)).toBeHidden();
  await page.goBack();
  // Within 50 px, because a card above it can gain a line of text while its run is computed.
  await expect.poll(async () => (await card(page, "outbox").boundingBox())?.y).toBeCloseTo(before.y, -2);
});
