// Several cards on the canvas: the marquee, the keys and the clipboard.

import { expect, open, test } from "./fixtures.mjs";
import { draw, middle } from "./page.mjs";

test("a marquee selects cards, which keys move, copy, paste and delete @chromium", async ({ page }) => {
  await page.context().grantPermissions(["clipboard-read", "clipboard-write"]);
  await open(page);
  await page.getByRole("button", { name: "Design a system" }).click();
  await page.getByRole("button", { name: "Web application" }).click();
  const [cards, selected] = [page.locator(".block"), page.locator(".block.selected")];
  await expect(cards).toHaveCount(5);

  const { x, y } = await middle(page, "lb");
  await draw(page, { x, y: y + 90 }, await middle(page, "web"));
  await expect(selected).toHaveCount(2);
  await page.locator('.block[data-node="db"]').press("Shift+Enter");
  await expect(selected).toHaveCount(3);
  await page.keyboard.press("Shift+ArrowRight");
  await expect.poll(async () => (await middle(page, "lb")).x).not.toBe(x);
  // A fault would have turned to Break.
  await expect(page.getByRole("tab", { name: "Design" })).toHaveAttribute("aria-selected", "true");

  await page.keyboard.press("Control+c");
  await expect.poll(() => page.evaluate(() => navigator.clipboard.readText())).toContain("lb web db");
  await page.keyboard.press("Control+v");
  await expect(cards).toHaveCount(8);
  await expect(selected.first()).toBeFocused();
  await page.keyboard.press("Delete");
  await expect(cards).toHaveCount(5);
  await expect(page.locator("#stage")).toBeFocused();
  await page.keyboard.press("Control+a");
  await expect(selected).toHaveCount(5);
});
