// On a slow device, the page finishes with one key before it takes the next.

import { test, expect, open } from "./fixtures.mjs";
import { moment, RAFT, written } from "./page.mjs";

test.beforeEach(async ({ page }) => {
  await open(page, `${written(RAFT)}&t=1s`);
  // All work seems to take long. Browsers prefer input to timers; here, timers never get their turn.
  await page.evaluate(() => {
    let now = Date.now();
    Date.now = () => (now += 100);
    window.setTimeout = () => 0;
  });
});

test("each step is shown before the next key", async ({ page }) => {
  for (let step = 0; step < 3; step += 1) {
    const before = await moment(page);
    await page.keyboard.press(".");
    expect((await moment(page)).position).toBeGreaterThan(before.position);
  }
});

test("a field that has just opened gets every key", async ({ page }) => {
  const node = page.locator('#stage [data-node="n1"]');
  await node.press("F2");
  await page.keyboard.type("orders db");
  await page.keyboard.press("Enter");
  await expect(node.locator(".called")).toHaveText("orders db");
});
