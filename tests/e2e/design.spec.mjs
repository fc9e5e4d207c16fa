// Your own design: its text, its promises and its settings. canvas.spec.mjs draws one.

import { readFileSync } from "node:fs";
import { test, expect, open } from "./fixtures.mjs";
import { advanced, choose, moment, openPattern, show, turnTo } from "./page.mjs";

test.use({ unfolded: true });

const SHOP = `load users open 60/s
  do web.show
service web workers=4
  on show: work 30ms; read catalogue
store catalogue
`;

/** Opens a design of two blocks, and its tab. */
async function openDesign(page, text = SHOP) {
  await open(page, encodeURIComponent(`faultline 3\ntitle A shop\npattern design\n${text}seed 1\nuntil 20s\n`));
  await turnTo(page, "Design");
  await show(page, "Design");
}

const text = (page) => page.getByRole("textbox", { name: "Design", exact: true });

test("the moves of a slider are undone together @main", async ({ page }) => {
  await openDesign(page);
  await advanced(page, "web");
  await page.getByRole("slider", { name: "workers" }).focus();
  await page.keyboard.press("ArrowRight");
  await page.keyboard.press("ArrowRight");
  await expect(text(page)).toHaveValue(/service web workers=6/);
  await page.locator(".bar").getByRole("button", { name: /^Undo/ }).click();
  await expect(text(page)).toHaveValue(/service web workers=4/);
});

test("promises are chosen, and a broken one is told", async ({ page }) => {
  await openDesign(page, SHOP.replace("work 30ms", "work 300ms; fact shown"));
  await page.getByRole("button", { name: "Add Promise" }).click();
  await page.getByRole("menuitem", { name: "users answered within 1s for 99%" }).click();
  await expect(text(page)).toHaveValue(/promise users answered within 1s for 99%/);
  await page.locator("#stage").focus();
  await page.keyboard.press("End");
  await expect(page.locator(".stage .strip").getByText(/promise broken at/)).toBeVisible();
  await turnTo(page, "Design");
  await page.getByRole("button", { name: "Remove this promise" }).click();
  await show(page, "Design");
  await expect(text(page)).not.toHaveValue(/promise/);
});

test("a design is edited as text: a mistake is told with its line, and changes nothing", async ({ page }) => {
  await openDesign(page);
  const wrong = SHOP.replace("read catalogue", "read catalog");
  await text(page).fill(wrong);
  await expect(page.getByText("Line 4: There is no block “catalog”; did you mean “catalogue”?")).toBeVisible();
  await page.keyboard.press("Control+Enter");
  await expect(text(page)).toHaveValue(wrong);
  await expect(page.locator("[data-node]")).toHaveCount(3);

  await text(page).fill(SHOP.replace("web workers=4", "web replicas=2"));
  await page.keyboard.press("Control+Enter");
  await expect(page.locator('[data-node="web"]')).toContainText("×2");
  await page.locator(".bar").getByRole("button", { name: /^Undo/ }).click();
  await expect(page.locator('[data-node="web"]')).not.toContainText("×2");
  await expect(text(page)).toHaveValue(SHOP.trim());
});

test("an incident opens from the gallery as its first story, and can be edited", async ({ page }) => {
  await openDesign(page);
  await choose(page, "More", "New from a pattern");
  await expect(page.getByRole("region", { name: "Combinations" }).locator("[data-pattern]")).toHaveCount(6);
  await expect(page.getByRole("region", { name: "Incidents" }).locator("[data-pattern]")).toHaveCount(12);
  const stories = page.getByRole("list", { name: "Stories of GitHub, 2018" }).getByRole("button");
  const title = (await stories.first().textContent()).replace(/^Breaks /, "");
  await page.keyboard.press("Escape");
  await openPattern(page, "github-2018");
  await expect(page.getByLabel("Title")).toHaveValue(title);
  await expect(page.getByRole("tab", { name: "Watch" })).toHaveAttribute("aria-selected", "true");
  await show(page, "Design");
  await expect(text(page)).toHaveValue(/^promise /m);
});

test("a new design begins small, and other loads and faults are tried on it", { tag: "@soak" }, async ({ page }) => {
  test.slow();
  await openDesign(page);
  await page.getByRole("button", { name: "More", exact: true }).click();
  await page.getByRole("menuitem", { name: "New design" }).click();
  await expect(page.getByLabel("Title")).toHaveValue("My design");
  await expect(page.locator("[data-node]")).toHaveCount(2);

  const storm = `load users open 70/s
  do server.ask
service server workers=1
  on ask: work 10ms
edge users -> server timeout=500ms retries=3 backoff=fixed(1ms)
promise users answered within 1s for 99%
`;
  const actions = "at 4s pause server\nat 5s resume server\n";
  await open(page, encodeURIComponent(`faultline 3\npattern design\n${storm}seed 1\n${actions}until 9s\n`));
  await show(page, "Test");
  const lost = page.getByRole("region", { name: "When did it become inevitable?" });
  await expect(lost.getByRole("button", { name: "Find out" })).toBeDisabled();
  await page.locator("#stage").focus();
  await page.keyboard.press("End");
  await lost.getByRole("button", { name: "Find out" }).click();
  await expect(lost.getByRole("status")).toHaveText(/decided between|actions cause it/, { timeout: 60_000 });

  const map = page.getByRole("region", { name: "What does it survive?" });
  await map.getByRole("button", { name: "Find out" }).click();
  await expect(map.getByRole("button", { name: "holds" }).first()).toBeVisible({ timeout: 60_000 });
  await expect(map.getByRole("button", { name: "Find out again" })).toBeVisible({ timeout: 60_000 });
  await map.getByRole("button", { name: "stays down" }).last().click();
  await expect(page.locator('[data-node="users"]')).toContainText(/1[2-6]\d\/s/);
});

const CHECKOUT = new URL("../../src/designs/import/tests/examples/checkout.otlp.json", import.meta.url);

test("the times of a trace stay beside those of the run, and say where the design lacks something", async ({ page }) => {
  await open(page);
  await page.locator("#open-file").setInputFiles({ name: "trace.json", mimeType: "", buffer: readFileSync(CHECKOUT) });
  await page.getByRole("button", { name: "Open", exact: true }).click();
  await show(page, "Design");
  const times = page.getByRole("region", { name: "Measured in production" });
  const here = (name) => times.getByRole("row", { name }).getByRole("cell").nth(1);
  await expect(times.getByRole("row", { name: "checkout" })).toContainText("160 ms");
  // It follows the run.
  await page.locator("#stage").focus();
  await page.keyboard.press("End");
  await expect(here("checkout")).toHaveText(/^16\d ms$/);
  await expect(times).toContainText("Latencies in this run are close to those measured in production.");

  // With keys only: a service is chosen in the table, and changed.
  await times.getByRole("button", { name: "payment" }).focus();
  await page.keyboard.press("Enter");
  await expect(page.locator('.selected[data-node="payment"]')).toBeAttached();
  await text(page).fill((await text(page).inputValue()).replace(/on charge:.*/, "on charge: work 400ms; api-cards-example.call"));
  await expect(times).toContainText("payment takes longer in this run: the design lacks something that saves time");
  await expect(here("payment")).toHaveClass("differs");

  // The times are a part of the design.
  await page.reload();
  await show(page, "Design");
  await expect(times.getByRole("row", { name: "payment" })).toContainText("150 ms");
});

test("after a change of a setting, the timeline shows from when on the run differs", async ({ page }) => {
  await openDesign(page);
  const moveWorkers = async (key, times, workers) => {
    await turnTo(page, "Design");
    await show(page, "Design");
    await advanced(page, "web");
    await page.getByRole("slider", { name: "workers" }).focus();
    for (let time = 0; time < times; time++) await page.keyboard.press(key);
    await expect(text(page)).toHaveValue(new RegExp(`web workers=${workers}`));
    await turnTo(page, "Break");
    await page.locator("#stage").press("End");
  };
  await moveWorkers("ArrowRight", 2, 6);
  const effect = page.getByRole("group", { name: "Effect of the last change" });
  const differs = effect.getByRole("button", { name: /^changed from \d+\.\d{3} s on$/ });
  await expect(differs).toBeVisible();
  await expect(page.locator("#timeline .parting")).toHaveCount(1);
  const at = Number((await differs.textContent()).match(/[\d.]+/)[0]);
  await differs.focus();
  await page.keyboard.press("Enter");
  expect(Math.floor((await moment(page)).now / 1000)).toBe(Math.round(at * 1000));
  // Until then, four workers were enough.
  expect(at).toBeGreaterThan(0.05);

  await effect.getByRole("button", { name: /^Hide/ }).click();
  await expect(effect).toHaveCount(0);
  await expect(page.locator("#timeline .parting")).toHaveCount(0);

  // Moving a slider several times is one change, and undo removes what it showed.
  await moveWorkers("ArrowLeft", 3, 3);
  await expect(differs).toBeVisible();
  await page.locator(".bar").getByRole("button", { name: /^Undo/ }).click();
  await expect(effect).toHaveCount(0);
});
