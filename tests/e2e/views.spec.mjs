// The three views of a design have few controls and labels that can be read. The menu More has the rest.

import { test, expect, open } from "./fixtures.mjs";
import { turnTo, written } from "./page.mjs";
import { CHECKOUT } from "./scenarios.mjs";

test.use({ viewport: { width: 1366, height: 650 } });

const VIEWS = ["Design", "Break", "Compare"];

const SHOP = `faultline 8
title Shop
pattern design
load users open 20/s
  do gateway.buy
balancer gateway to=storefront
service storefront replicas=2
  on buy: catalog.price; checkout.buy
service catalog
  on price: read orders via prices
service checkout replicas=2
  on buy: payments.charge; write orders; publish events.placed
service shipping
  on events.placed: work 10ms
cache prices ttl=30s
store orders replicas=3
broker events
external payments
  on charge: fact charged; work 40ms
edge users -> gateway timeout=3s
edge checkout -> payments timeout=500ms retries=1
promise charged at most once
until 5s
`;

/** The names of the controls around the picture and the open form. A palette, tabs, the player or a row of chips is one. */
function controls() {
  const all = document.querySelectorAll("button, a[href], input:not([readonly]), select, textarea, summary, [role=slider]");
  const isSeen = (control) => !control.disabled && control.checkVisibility({ visibilityProperty: true }) && control.getBoundingClientRect().width > 1;
  const around = [...all].filter((control) => isSeen(control) && !control.closest("svg, figure, .mechanism, .machine, .explanation, td, .popover"));
  const rows = ".palette, [role=tablist], footer.time, .fault-chips, .promises, .requests";
  const units = new Set(around.map((control) => control.closest(rows) ?? control));
  return [...units].map((unit) => unit.ariaLabel ?? unit.textContent);
}

async function expectControls(page, most, name) {
  const names = await page.evaluate(controls);
  expect(names).toContain("More");
  expect.soft(names.length, `${name}: ${names.join(" | ")}`).toBeLessThanOrEqual(most);
}

/** Checks each view, with a fault in the run, once the table is filled. */
async function expectControlsOfViews(page, most) {
  await expect(page.locator("section.compare")).toHaveAttribute("data-status", "done", { timeout: 60_000 });
  await expectControls(page, most, "Compare");
  await page.locator("td button").first().click();
  await expect(page.locator(".fault-chips")).toBeVisible();
  await expectControls(page, most, "Break");
  await turnTo(page, "Design");
  await expect(page.locator(".promises li")).toBeVisible();
  await expectControls(page, most, "Design");
}

/** Opens the link of the share dialog in another page. */
async function recipientOf(page) {
  await page.locator("#share").click();
  await expect(page.locator("#link")).toHaveValue(/#/);
  const recipient = await page.context().newPage();
  await open(recipient, new URL(await page.locator("#link").inputValue()).hash.slice(1));
  await expect(recipient.getByRole("button", { name: "Reply" })).toBeVisible();
  return recipient;
}

test("no view has more than 20 controls", async ({ page }) => {
  await open(page, written(CHECKOUT));
  await expectControlsOfViews(page, 20);
  await page.locator('[data-node="bank"] .body').click();
  await expect(page.locator(".popover")).toBeVisible();
  await expectControls(page, 20, "Design with the form");
});

test("no view of a new design has more than 20 controls, also with its review", async ({ page }) => {
  await open(page);
  await page.getByRole("button", { name: "Design a system" }).click();
  await expect(page.getByRole("group", { name: "Start from" })).toBeVisible();
  for (const view of VIEWS) {
    await turnTo(page, view);
    if (view === "Compare") await expect(page.locator(".suggestions")).toHaveAttribute("data-status", "done", { timeout: 60_000 });
    await expectControls(page, 20, view);
  }
});

test("the recipient of a design has at most 8 controls in each view", async ({ page }) => {
  await open(page, written(CHECKOUT));
  await expectControlsOfViews(await recipientOf(page), 8);
});

test("the recipient of a pattern's run has at most 8 controls", async ({ page }) => {
  await open(page, `${written("faultline 1\npattern raft\nat 1s crash n0\nat 1s note n1 Watch this one\nuntil 3s\n")}&t=2s`);
  await expectControls(await recipientOf(page), 8, "Raft");
});

for (const view of ["Design", "Break"]) {
  test(`no label of ten blocks is under 12 px in ${view}`, async ({ page }) => {
    await open(page, `${written(SHOP)}&t=2s`);
    await turnTo(page, view);
    await expect(page.locator("#stage .block")).toHaveCount(10);
    const smallest = (labels) => {
      const shown = labels.filter((label) => label.textContent.trim() && label.getClientRects().length > 0);
      const sizes = shown.map((label) => Number.parseFloat(getComputedStyle(label).fontSize) * label.getScreenCTM().d);
      return sizes.length < 10 ? 0 : Math.min(...sizes);
    };
    await expect.poll(() => page.locator("#stage text").evaluateAll(smallest)).toBeGreaterThan(11.99);
  });
}

for (const view of VIEWS) {
  test(`keys reach capacity, charts and the inspector from ${view}`, async ({ page }) => {
    await open(page, written(CHECKOUT));
    for (const [entry, panel] of [
      ["Capacity and search", page.getByRole("button", { name: "Find the capacity" })],
      ["Charts", page.getByRole("radio", { name: "Charts", checked: true })],
      ["Inspector", page.getByRole("tab", { name: "Inspect", selected: true })],
    ]) {
      await turnTo(page, view);
      await page.getByRole("button", { name: "More", exact: true }).press("ArrowDown");
      await expect(page.getByRole("menuitem").first()).toBeFocused();
      for (const name of await page.getByRole("menuitem").allInnerTexts()) {
        if (name.trim() === entry) break;
        await page.keyboard.press("ArrowDown");
      }
      await expect(page.getByRole("menuitem", { name: entry })).toBeFocused();
      await page.keyboard.press("Enter");
      await expect(panel).toBeInViewport();
      await expect(page.locator(":focus")).toBeVisible();
    }
  });
}
