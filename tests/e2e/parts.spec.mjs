// The page's program has several parts: each pattern is fetched when it is opened. If a part cannot
// be fetched, there is only a message.

import { test, expect, open } from "./fixtures.mjs";
import { hold, openPattern, RAFT, show, written } from "./page.mjs";

test.use({ unfolded: true });

const OUTBOX = "faultline 1\ntitle An outbox\npattern outbox\nuntil 3s\n";

/** Records the names of the parts that the page fetches. */
function parts(page) {
  const asked = [];
  page.on("request", (request) => {
    const name = new URL(request.url()).pathname.match(/parts\/(\w+)-/)?.[1];
    if (name) asked.push(name);
  });
  return asked;
}

test("a link only fetches its own pattern", { tag: "@main" }, async ({ page }) => {
  const asked = parts(page);
  // An embedded page does not fetch other parts in advance.
  await open(page, `${written(OUTBOX)}&embed=1`);
  await expect(page.locator("[data-node]").first()).toBeVisible();
  expect([...new Set(asked)].sort()).toEqual(["drag", "opener", "outbox", "rest", "shared"]);
});

test.describe("for users who do not save data", () => {
  test.use({ savesData: false });

  test("when the page is idle, it fetches all patterns", async ({ page }) => {
    const asked = parts(page);
    await open(page);
    await expect.poll(() => new Set(asked).size).toBeGreaterThanOrEqual(17);
  });
});

test("for users who save data, the gallery fetches the patterns", async ({ page }) => {
  const asked = parts(page);
  await open(page);
  await show(page, "About");
  await expect(page.getByRole("heading", { name: "Sources" })).toBeVisible();
  expect(asked.filter((name) => !["drag", "raft", "rest", "shared", "search", "tools", "share"].includes(name))).toEqual([]);
  await page.locator(".bar .pattern").click();
  await expect.poll(() => new Set(asked).size).toBeGreaterThanOrEqual(17);
});

test("the page can be used before its tools arrive, and what was asked of them last opens then", async ({ page }) => {
  const release = await hold(page, "tools");
  await page.goto(`./#${written(RAFT)}&t=1s`);
  await expect(page.getByText("Election Safety: at most one leader per term")).toBeVisible();
  await page.locator('[data-node="n0"] .body').click({ force: true });
  await page.getByRole("button", { name: "Crash" }).click();
  await expect(page.locator('[data-node="n0"]')).toHaveAttribute("data-status", "down");
  await page.keyboard.press("?");
  await page.locator(".bar .pattern").click();
  release();
  await expect(page.getByRole("heading", { name: "Patterns", exact: true })).toBeVisible();
  await expect(page.locator("dialog[open]")).toHaveCount(1);
});

test("a pattern that arrives late does not open if the user has gone on", async ({ page }) => {
  const [paxos, lease] = [await hold(page, "paxos"), await hold(page, "lease")];
  const loaded = (id) => page.evaluate((id) => window.faultline.link(`faultline 1\npattern ${id}\n`), id);
  const choose = (id) => page.locator(`[data-pattern="${id}"]`).click();
  await open(page);
  await page.locator(".bar .pattern").click();
  await choose("paxos");
  await expect(page.locator(".app.waiting")).toBeAttached();
  await page.keyboard.press("Escape");
  await expect(page.locator(".app.waiting")).toHaveCount(0);
  paxos();
  await loaded("paxos");
  await page.locator(".bar .pattern").click();
  await expect(page.locator(".bar .pattern")).toHaveText("Raft");
  await choose("lease");
  await choose("bully");
  await expect(page.locator(".bar .pattern")).toHaveText("Bully election");
  lease();
  await loaded("lease");
  await page.keyboard.press("?");
  await expect(page.locator("dialog[open]")).toHaveCount(1);
  await expect(page.locator(".bar .pattern")).toHaveText("Bully election");
});

test("exports work after another scenario was opened", async ({ page }) => {
  await open(page);
  await page.locator("#share").click();
  await expect(page.locator("#share-dialog")).toBeVisible();
  await page.keyboard.press("Escape");
  await openPattern(page, "outbox");
  await expect(page.locator(".bar .pattern")).toContainText("Transactional outbox");
  await page.locator("#share").click();
  await page.getByRole("tab", { name: "Picture" }).click();
  await expect(page.getByRole("link", { name: /Save/ }).first()).toBeVisible();
});

test("a host that does not know the type of WebAssembly works too", async ({ page }) => {
  await page.route("**/*.wasm", async (route) => {
    await route.fulfill({ response: await route.fetch(), contentType: "application/octet-stream" });
  });
  await open(page, written(OUTBOX));
  await expect(page.locator(".bar .pattern")).toContainText("Transactional outbox");
  await page.unrouteAll({ behavior: "ignoreErrors" });
});

test.describe("without its host", () => {
  test.use({ tolerant: true });

  test("a pattern that cannot be fetched gives a message, and can be tried again", async ({ page }) => {
    await page.route("**/parts/outbox-*", (route) => route.abort());
    await open(page);
    await openPattern(page, "outbox");
    await expect(page.getByRole("alert")).toContainText("Transactional outbox could not be loaded");
    await page.unroute("**/parts/outbox-*");
    await openPattern(page, "outbox");
    await expect(page.locator(".bar .pattern")).toContainText("Transactional outbox");
  });

  test("the gallery works without a pattern that cannot be fetched", async ({ page }) => {
    await page.route("**/parts/bully-*", (route) => route.abort());
    await open(page);
    await page.locator(".bar .pattern").click();
    const picture = (id) => page.locator(".card", { has: page.locator(`[data-pattern="${id}"]`) }).locator("img[src]");
    await page.locator('[data-pattern="heartbeat"]').scrollIntoViewIfNeeded();
    await expect(picture("heartbeat")).toBeVisible();
    await expect(picture("bully")).toHaveCount(0);
    await page.locator('[data-pattern="lease"]').click();
    await expect(page.locator(".bar .pattern")).toHaveText("Lease");
    await expect(page.getByText("could not be loaded")).toHaveCount(0);
    await page.unroute("**/parts/bully-*");
    await page.locator(".bar .pattern").click();
    await page.locator('[data-pattern="bully"]').scrollIntoViewIfNeeded();
    await expect(picture("bully")).toBeVisible();
  });

  test("a card opens although its picture arrives during the click @main", async ({ page }) => {
    let deliver;
    const delivery = new Promise((resolve) => (deliver = resolve));
    await page.route("**/parts/bully-*", (route) => delivery.then(() => route.continue()));
    await open(page);
    await page.locator(".bar .pattern").click();
    const card = page.locator('[data-pattern="bully"]');
    await card.locator(".still svg").scrollIntoViewIfNeeded();
    const { x, y, width, height } = await card.locator(".still svg").boundingBox();
    await page.mouse.move(x + width / 2, y + height / 2);
    await page.mouse.down();
    deliver();
    await expect(card.locator("img")).toBeVisible();
    await page.mouse.up();
    await expect(page.locator(".bar .pattern")).toContainText("Bully");
  });

  test("styles that cannot be fetched give a message, until another attempt succeeds", async ({ page }) => {
    await page.route("**/later-*", (route) => route.abort());
    await page.goto("./");
    await expect(page.locator("#boot-message")).toContainText("Some styles could not be loaded");
    await page.unroute("**/later-*");
    await expect(page.locator("#boot-message")).toBeHidden();
    await page.locator(".bar .pattern").click();
    await expect(page.locator(".card").first()).toHaveCSS("overflow", "hidden");
  });

  for (const [part, button, name, dialog] of [
    ["tools", ".bar .pattern", "Some panels and dialogs", "dialog.gallery"],
    ["share", "#share", "The share dialog", "#share-dialog"],
  ]) {
    test(`if the part “${part}” cannot be fetched, there is one message, and it can be tried again`, async ({ page }) => {
      await page.route(`**/parts/${part}-*`, (route) => route.abort());
      await page.goto("./");
      await page.locator(button).click();
      await expect(page.getByText(`${name} could not be loaded`)).toHaveCount(1);
      await page.unroute(`**/parts/${part}-*`);
      await page.locator(button).click();
      await expect(page.locator(dialog)).toBeVisible();
      await expect(page.getByText("could not be loaded")).toHaveCount(0);
    });
  }

  test("a link whose pattern cannot be fetched gives a message", async ({ page }) => {
    await page.route("**/parts/outbox-*", (route) => route.abort());
    await page.goto(`./#${written(OUTBOX)}`);
    await expect(page.locator("#boot-message")).toContainText("Transactional outbox could not be loaded");
  });

  test("if the rest of the page cannot be fetched, the run still plays", async ({ page }) => {
    await page.route("**/parts/rest-*", (route) => route.abort());
    await page.goto("./");
    for (const node of ["n0", "n3", "c0"]) await expect(page.locator(`[data-node="${node}"]`)).toBeInViewport();
    await expect(page.locator("#boot-message")).toContainText("the rest of the page could not be loaded");
  });
});
