// The text editor for designs.

import AxeBuilder from "./axe.mjs";
import { test, expect, open, running } from "./fixtures.mjs";
import { show, written } from "./page.mjs";

test.use({ unfolded: true });

const SHOP = `load users open 60/s
  do web.show
service web replicas=2
  on show: work 30ms; read catalogue
store catalogue
edge users -> web timeout=1s`;

const text = (page) => page.getByRole("textbox", { name: "Design", exact: true });
const list = (page) => page.getByRole("listbox", { name: "Completions" });
const problems = (page) => page.getByRole("list", { name: "Errors and warnings" }).getByRole("button");
const node = (page, name) => page.locator(`[data-node="${name}"]`);
const selected = (page) => page.locator("#stage .selected");
const currentLine = (page) => page.locator(".code-line.current");

async function openEditor(page, rest = "") {
  await open(page, written(`faultline 3\npattern design\n${SHOP}\nseed 1\n${rest}until 20s\n`));
  await show(page, "Design");
  await expect(text(page)).toHaveValue(SHOP);
}

/** Focuses the text, with the cursor after some words. */
async function putCursor(page, words) {
  await text(page).evaluate((field, before) => {
    const at = field.value.indexOf(before) + before.length;
    field.focus();
    field.setSelectionRange(at, at);
  }, words);
}

/** Waits until what was typed has been checked. */
const settled = (page) => expect(page.locator(".editor")).not.toHaveClass(/typing/);

test("four connected blocks take at most 20 keys besides their names", { tag: "@main" }, async ({ page }) => {
  await openEditor(page);
  await page.getByRole("button", { name: "More", exact: true }).click();
  await page.getByRole("menuitem", { name: "New design" }).click();
  await expect(page.getByLabel("Title")).toHaveValue("My design");
  let count = 0;
  const press = async (...keys) => {
    for (const key of keys) await page.keyboard.press(key);
    count += keys.length;
  };
  await press("e");
  await expect(text(page)).toBeFocused();
  for (const [before, name, after] of [
    [[";"], "pay", ["Tab"]],
    [[";"], "orders", ["ArrowDown", "ArrowDown", "Enter"]],
    [[";"], "bank", ["ArrowDown", "ArrowDown", "ArrowDown", "Enter"]],
    [[";", "p", "u", "Tab"], "events", ["Tab"]],
  ]) {
    await press(...before);
    await page.keyboard.type(name);
    await press(...after);
  }
  await expect(text(page)).toHaveValue(/on update: work 5ms; pay\.ask\nservice pay\n {2}on ask: work 5ms; write orders; bank\.ask; publish events\.sent\n/);
  for (const name of ["pay", "orders", "bank", "events"]) await expect(node(page, name)).toBeAttached();
  expect(count).toBeLessThanOrEqual(20);
});

test("a design that is typed from the top is indented, and runs as it was typed", async ({ page }) => {
  await openEditor(page);
  await text(page).fill("");
  await page.keyboard.type("load jobs 5 rps\ndo api.run\nservice api\non run:\nif 5%:\nfail\n");
  await page.keyboard.press("Backspace");
  await page.keyboard.type("read rows\ndatabase rows  # größer 𝛌");
  const typed = "load jobs 5 rps\n  do api.run\nservice api\n  on run:\n    if 5%:\n      fail\n    read rows\ndatabase rows  # größer 𝛌";
  await expect(node(page, "rows")).toBeAttached();
  await expect(text(page)).toHaveValue(typed);
  await show(page, "Watch");
  await show(page, "Design");
  await expect(text(page)).toHaveValue(typed);
});

test("settings are completed with their defaults, help and choices, and that can be undone", async ({ page }) => {
  await openEditor(page);
  await putCursor(page, "store catalogue");
  await page.keyboard.type(" mo");
  await expect(list(page).getByRole("option", { selected: true })).toContainText("modedefault async");
  await expect(page.locator(".completions")).toContainText("When a write is acknowledged.");
  await page.keyboard.press("Enter");
  await list(page).getByRole("option", { name: "majority" }).click();
  await expect(text(page)).toHaveValue(/catalogue mode=majority\n/);
  await expect(text(page)).toBeFocused();
  await page.keyboard.press("ControlOrMeta+z");
  await expect(text(page)).not.toHaveValue(/majority/);
});

test("errors stand at their words, and an invalid text is kept while the last valid one runs", { tag: "@main" }, async ({ page }) => {
  await openEditor(page, "at 1s crash web1\n");
  const wrong = SHOP.replace("60/s", "often").replace("read catalogue", "read catalog");
  await text(page).fill(wrong);
  await expect(page.locator(".code-line span.is-error")).toHaveText(["often", "catalog"]);
  await expect(problems(page)).toHaveText([/^Line 1: /, "Line 4: There is no block “catalog”; did you mean “catalogue”?"]);
  await problems(page).last().click();
  await expect(page.locator(".code-message")).toContainText("did you mean");
  await expect(node(page, "catalogue")).toBeAttached();

  await page.reload();
  await running(page);
  await show(page, "Design");
  await expect(text(page)).toHaveValue(wrong);
  await page.getByRole("button", { name: "Revert" }).click();
  await expect(text(page)).toHaveValue(SHOP);
  await expect(problems(page)).toHaveCount(0);

  await text(page).fill(`${SHOP}\npromise paid at most once`);
  await expect(page.locator(".code-line span.is-warning")).toHaveText("paid");
  await text(page).fill(`${SHOP} # \u202e`);
  await expect(page.locator("#design-status")).toContainText("U+202E is not allowed");
  await text(page).fill(SHOP.replace("replicas=2", "replicas=1"));
  await expect(page.locator("#design-status")).toContainText("was removed with its node");
});

test("the cursor selects its block or edge, and the stage moves the cursor", async ({ page }) => {
  await openEditor(page);
  await putCursor(page, "work 3");
  await expect(selected(page)).toHaveAttribute("data-node", "web");
  await page.keyboard.press(process.platform === "darwin" ? "Meta+ArrowDown" : "Control+End");
  await expect(selected(page)).toHaveAttribute("data-link", "users-web");
  await node(page, "catalogue").click();
  await expect(currentLine(page)).toHaveText("store catalogue");
  await expect(selected(page)).toHaveAttribute("data-node", "catalogue");
});

test("Tab passes through the text, indents once it is edited, and leaves after Escape", async ({ page }) => {
  await openEditor(page);
  await putCursor(page, "show\n");
  await page.keyboard.press("Tab");
  await expect(text(page)).not.toBeFocused();
  await putCursor(page, "store catalogue");
  await page.keyboard.press("Enter");
  await page.keyboard.press("Tab");
  await expect(text(page)).toHaveValue(/catalogue\n {2}\n/);
  await page.keyboard.press("Escape");
  await page.keyboard.press("Tab");
  await expect(text(page)).not.toBeFocused();
});

test("an input method composes undisturbed", { tag: "@chromium" }, async ({ page }) => {
  await openEditor(page);
  await putCursor(page, "store catalogue");
  await page.keyboard.type(" # ");
  const session = await page.context().newCDPSession(page);
  await session.send("Input.imeSetComposition", { text: "しょう", selectionStart: 3, selectionEnd: 3 });
  await expect(currentLine(page)).toHaveText("store catalogue # しょう");
  await settled(page);
  await session.send("Input.insertText", { text: "商品" });
  await expect(text(page)).toHaveValue(/store catalogue # 商品\n/);
});

test("the field and its highlighted copy wrap alike", async ({ page }) => {
  await openEditor(page);
  const long = "edge web -> catalogue timeout=100ms retries=3 backoff=full(50ms..1s) breaker=50%/20/5s balance=round-robin";
  await text(page).fill(`${SHOP}\n${long}\n#\t${"x".repeat(150)}\n${`# ${long}    \n`.repeat(20)}`);
  for (const width of [1440, 1024, 390]) {
    await page.setViewportSize({ width, height: 800 });
    const difference = () =>
      text(page).evaluate((field) => {
        field.style.height = "0";
        const bottom = field.getBoundingClientRect().top + field.scrollHeight;
        field.style.height = "";
        return Math.abs(bottom - document.querySelector(".code-line:last-child").getBoundingClientRect().bottom);
      });
    await expect.poll(difference, `at ${width}`).toBeLessThan(2);
  }
});

test("the editor is fetched when it is opened", async ({ page }) => {
  const fetched = () => page.evaluate(() => performance.getEntriesByType("resource").some((it) => it.name.includes("/parts/editor-")));
  await open(page, written(`faultline 3\npattern design\n${SHOP}\n`));
  await show(page, "About");
  await expect(page.getByRole("article")).toBeVisible();
  expect(await fetched()).toBe(false);
  await page.keyboard.press("e");
  await expect(text(page)).toBeFocused();
  expect(await fetched()).toBe(true);
});

for (const colorScheme of ["light", "dark"]) {
  test(`axe finds nothing in the editor with an error and completions, ${colorScheme}`, async ({ page }) => {
    await page.emulateMedia({ colorScheme });
    await openEditor(page);
    await putCursor(page, "store catalogue");
    await page.keyboard.type(" re");
    await expect(problems(page)).toHaveCount(1);
    await expect(list(page)).toBeVisible();
    const { violations } = await new AxeBuilder({ page }).include(".side").analyze();
    expect(violations.map(({ id, nodes }) => `${id}: ${nodes[0].html}`)).toEqual([]);
  });
}
