// Run until: conditions that are typed or selected, reached or not, without blocking the page.

import { test, expect, open } from "./fixtures.mjs";
import { menu, moment, RAFT, runUntil, servers, written } from "./page.mjs";

test.use({ unfolded: true });

const box = (page) => page.getByRole("dialog", { name: "Run until" });

test("by keyboard: runs until there is a leader, and the focus returns", { tag: "@main" }, async ({ page }) => {
  await open(page, written(RAFT));
  await runUntil(page, "any is leader");
  await expect(box(page)).toHaveCount(0);
  await expect.poll(async () => (await servers(page, "Leader")).length).toBe(1);
  const { now } = await moment(page);
  expect(now).toBeGreaterThan(150_000);
  await expect(page.locator("#run-until")).toBeFocused();
  await page.keyboard.press(",");
  expect(await servers(page, "Leader")).toEqual([]);
});

test("by mouse: a state of the selected node is chosen from a list", async ({ page }) => {
  await open(page, `${written(RAFT)}&t=1s`);
  const [leader] = await servers(page, "Leader");
  await menu(page, leader);
  await page.getByRole("button", { name: "Crash", exact: true }).click();
  const other = (await servers(page, "Follower")).find((name) => name !== leader);
  await menu(page, other);
  await page.keyboard.press("Escape");
  await page.locator("#run-until").click();
  await box(page).getByRole("combobox").selectOption("anyone is answered");
  await box(page).getByRole("button", { name: "Run", exact: true }).click();
  await expect(box(page)).toHaveCount(0);
  await expect.poll(async () => (await moment(page)).now).toBeGreaterThan(1_000_000);
});

test("a time can be entered, and a scenario's own ending is shown and offered", async ({ page }) => {
  await open(page, written(RAFT.replace("until 3s", "until any is Leader or 4s")));
  await expect(page.locator(".ends")).toHaveText("until any is Leader or 4s");
  await page.locator("#run-until").click();
  await expect(box(page).getByRole("textbox")).toHaveValue("any is Leader or 4s");
  await box(page).getByRole("textbox").fill("1.5s");
  await page.keyboard.press("Enter");
  await expect.poll(async () => (await moment(page)).now).toBe(1_500_000);
});

test("a long run can be stopped", async ({ page }) => {
  await open(page, written(RAFT.replace("raft", "raft clients=4 request_every=2ms")));
  await page.keyboard.press("u");
  await expect(box(page).getByRole("textbox")).toBeFocused();
  await page.keyboard.type("anything is broken or 600s");
  await page.keyboard.press("Enter");
  await expect(box(page).getByRole("status")).toHaveText(/Looking/);
  await box(page).getByRole("button", { name: "Stop" }).click();
  await expect(box(page).getByRole("button", { name: "Run", exact: true })).toBeVisible();
});
