// What nodes are called: by their role, or as in the user's own system.

import { test, expect, open } from "./fixtures.mjs";
import { menu, moment, show, written } from "./page.mjs";

test.use({ unfolded: true });

const COMMIT = "faultline 1\ntitle A payment\npattern two-phase-commit clients=1 coordinators=1\nseed 1\nuntil 1s\n";

/** The label of a node on the stage. */
const label = (page, node) => page.locator(`#stage [data-node="${node}"] .called`);

const field = (page) => page.locator("#node-name");

// Firefox's driver sends a double click as two single ones.
test("a double click names a node, and an empty name restores its role", { tag: "@chromium" }, async ({ page }) => {
  await open(page, `${written(COMMIT)}&t=0.5s`);
  await expect(label(page, "k0")).toHaveText("coordinator");
  await expect(label(page, "p1")).toHaveText("participant 1");
  const { digest } = await moment(page);

  await label(page, "p1").dblclick();
  await expect(field(page)).toBeFocused();
  await page.keyboard.type("orders db");
  await page.keyboard.press("Enter");
  await expect(label(page, "p1")).toHaveText("orders db");
  await expect(page.locator("#timeline")).toContainText("orders db");
  expect((await moment(page)).digest).toBe(digest);

  await page.keyboard.press("ControlOrMeta+z");
  await expect(label(page, "p1")).toHaveText("participant 1");
  await page.keyboard.press("ControlOrMeta+Shift+z");
  await expect(label(page, "p1")).toHaveText("orders db");

  await page.locator('#stage [data-node="p1"]').focus();
  await page.keyboard.press("F2");
  await expect(field(page)).toHaveValue("orders db");
  await page.keyboard.press("Delete");
  await page.keyboard.press("Enter");
  await expect(label(page, "p1")).toHaveText("participant 1");
});

test("Escape keeps the name, and the menu opens the field too", async ({ page }) => {
  await open(page, `${written(COMMIT.replace("until", "name k0 checkout\nuntil"))}&t=0.5s`);
  await expect(label(page, "k0")).toHaveText("checkout");
  await menu(page, "k0");
  await page.getByRole("button", { name: "Rename" }).click();
  await expect(field(page)).toBeFocused();
  await page.keyboard.type("another");
  await page.keyboard.press("Escape");
  await expect(field(page)).toHaveCount(0);
  await expect(label(page, "k0")).toHaveText("checkout");
});

test("a changed story marks its title and loses its captions", async ({ page }) => {
  await open(page);
  await page.getByRole("button", { name: "Stories" }).click();
  await page.getByRole("menuitem", { name: "Leader election" }).click();
  await expect(page.locator(".bar .origin")).toBeHidden();
  await show(page, "Setup");
  // Firefox reports no change of a field that a script has filled.
  await page.locator("#seed").pressSequentially("z");
  await page.keyboard.press("Enter");
  await expect(page.locator(".bar .origin")).toHaveText("from:");
  await expect(page).toHaveTitle(/^from: Leader election/);
  await show(page, "Faults");
  await expect(page.getByText("Explain what happens")).toBeVisible();
  await expect(page.locator("[data-note]")).toHaveCount(0);
});
