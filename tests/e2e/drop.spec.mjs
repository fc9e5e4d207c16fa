// A dropped node stays where it is put, and nothing else moves.

import { test, expect, open, running } from "./fixtures.mjs";
import { drag, middle } from "./page.mjs";

test.use({ viewport: { width: 1440, height: 900 } });

/** @param {import("@playwright/test").Page} page */
async function heightOnStage(page) {
  const { y, height } = await page.locator(".canvas").first().evaluate((stage) => stage.getBoundingClientRect().toJSON());
  return ((await middle(page, "b0")).y - y) / height;
}

test("a dropped broker stays until it is dragged back", async ({ page, context }) => {
  await open(page, "kafka/sandbox");
  const others = () => Promise.all(["b1", "b2", "p0"].map((name) => page.locator(`[data-node="${name}"] .body`).boundingBox()));
  /** @param {{ x: number, y: number }} spot */
  const expectAt = (spot) => expect.poll(() => middle(page, "b0").then(({ x, y }) => Math.hypot(x - spot.x, y - spot.y))).toBeLessThan(2);
  const before = await others();
  const home = await middle(page, "b0");
  const away = { x: home.x - 12, y: home.y + 76 };

  await drag(page, "b0", away);
  await expect(page.locator(".fault-pill")).toContainText("heal");
  await expectAt(away);
  expect(await others()).toEqual(before);

  await page.getByRole("button", { name: "Share this moment" }).click();
  const recipient = await context.newPage();
  await recipient.goto(await page.locator("#link").inputValue());
  await running(recipient);
  await expect(recipient.locator(".fault-pill")).toBeVisible();
  await expect.poll(() => heightOnStage(recipient)).toBeCloseTo(await heightOnStage(page), 1);
  await recipient.close();
  await page.keyboard.press("Escape");

  await page.keyboard.press("Control+z");
  await expectAt(home);
  await page.keyboard.press("Control+Shift+z");
  await expectAt(away);
  await page.keyboard.press("Home");
  await expectAt(home);
  await page.keyboard.press("End");
  await expectAt(away);
  await page.reload();
  await running(page);
  await expect(page.locator(".fault-pill")).toBeVisible();
  await expectAt(away);

  await drag(page, "b0", home);
  await expect(page.locator(".fault-line")).toHaveCount(0);
  await expectAt(home);
});
