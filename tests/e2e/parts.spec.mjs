// The page's program has several parts: each pattern is fetched when it is opened. If a part cannot
// be fetched, there is only a message.

import { test, expect, open } from "./fixtures.mjs";
import { noteStageSizes, openPattern, RAFT, written } from "./page.mjs";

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
  expect([...new Set(asked)].sort()).toEqual(["opener", "outbox", "rest", "shared"]);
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
  await page.getByRole("tab", { name: "About" }).click();
  await expect(page.getByRole("heading", { name: "Sources" })).toBeVisible();
  expect(asked.filter((name) => !["raft", "rest", "shared", "search", "tools", "share"].includes(name))).toEqual([]);
  await page.locator(".bar .pattern").click();
  await expect.poll(() => new Set(asked).size).toBeGreaterThanOrEqual(17);
});

test("the page can be used before its tools arrive, and what was asked of them last opens then", async ({ page }) => {
  let release;
  const released = new Promise((done) => (release = done));
  await page.route("**/parts/tools-*", (route) => released.then(() => route.continue()));
  await page.goto(`./#${written(RAFT)}&t=1s`);
  await expect(page.getByText("At most one leader per term")).toBeVisible();
  await page.locator('[data-node="n0"] .body').click({ force: true });
  await page.getByRole("button", { name: "Crash" }).click();
  await expect(page.locator('[data-node="n0"]')).toHaveAttribute("data-status", "down");
  await page.keyboard.press("?");
  await page.locator(".bar .pattern").click();
  release();
  await expect(page.getByRole("heading", { name: "Patterns", exact: true })).toBeVisible();
  await expect(page.locator("dialog[open]")).toHaveCount(1);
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

for (const [width, height] of [[1440, 900], [1024, 768], [390, 844]]) {
  test(`at ${width} by ${height}, the first picture is laid out for the stage that it is on`, async ({ page }) => {
    await page.setViewportSize({ width, height });
    await page.addInitScript(noteStageSizes);
    await open(page);
    expect(await page.evaluate(() => [...window.stageSizes])).toHaveLength(1);
  });
}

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

  for (const [part, button, name, dialog] of [
    ["tools", ".bar .pattern", "Some panels and dialogs", "dialog.gallery"],
    ["share", "#share", "The dialog for sharing", "#share-dialog"],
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
