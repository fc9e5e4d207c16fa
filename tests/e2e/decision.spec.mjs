// The view Compare: its table of options and questions is filled on the canvas, and travels.

import AxeBuilder from "./axe.mjs";
import { test, expect, open, running } from "./fixtures.mjs";
import { drag, each, middle, moment, turnTo, written } from "./page.mjs";
import { Person } from "./person.mjs";
import { CHECKOUT } from "./scenarios.mjs";

test.use({ actionTimeout: 30_000, viewport: { width: 1366, height: 650 } });

const RECOMMENDED = `${CHECKOUT}recommend Wait longer for the bank\n  because Nobody is charged twice.\n`;

const table = (page) => page.locator("section.compare");
const cells = (page) => table(page).locator("tbody td");
const names = (page, noun) => table(page).getByRole("textbox", { name: `Name of the ${noun}` });
const shownView = (page) => page.getByRole("tablist", { name: "Views" }).getByRole("tab", { selected: true });

/** Waits for a table of this size. Its last two rows are “No fault” and “Promises kept”. */
async function filled(page, questions = 3, columns = 3) {
  await expect(cells(page)).toHaveCount((questions + 2) * columns);
  await expect(table(page)).toHaveAttribute("data-status", "done", { timeout: 60_000 });
}

test("three questions and two options of eight blocks become Markdown @chromium", async ({ page, context }) => {
  test.slow();
  await context.grantPermissions(["clipboard-read", "clipboard-write"]);
  await open(page);
  const person = new Person(page);
  await person.press("Design a system");
  await person.only("buy");
  for (const kind of ["Database", "Cache", "External", "Queue", "Service", "Balancer"]) await person.press(`Add ${kind}`);
  await person.press("all");
  await expect(page.locator("#stage .block")).toHaveCount(8);

  await turnTo(page, "Break");
  const db = await middle(page, "db");
  await drag(page, "db", { x: 20, y: db.y + 40 });
  await person.press("Keep as a question");
  for (const [block, fault] of [["partner", "Latency 3 s"], ["api", "Crash"]]) {
    await page.locator(`[data-node="${block}"] .body`).click();
    await person.press(fault);
    await person.press("Keep as a question");
  }

  /** Adds an option, and types over the name that the page has made up. */
  const addOption = async (name) => {
    await turnTo(page, "Compare");
    await person.press("+ Option");
    await expect(page.getByLabel("Name of the option")).toBeFocused();
    await person.type(`${name}\n`);
  };
  await addOption("Two servers");
  await person.select("api");
  await person.press("More replicas");
  await addOption("No bank");
  await person.select("partner");
  await person.press("Delete");

  await turnTo(page, "Compare");
  await person.press("Recommend an option");
  await table(page).getByRole("combobox").selectOption("Two servers");
  await person.write("Reason", "One may die.");
  await names(page, "question").nth(1).fill("The bank | <b>is slow</b>");
  await person.press("Done");
  await filled(page);

  await person.press("Copy as Markdown");
  await expect(page.getByText("The table is copied")).toBeVisible();
  const markdown = await page.evaluate(() => navigator.clipboard.readText());
  const [heads, , ...rows] = markdown.split("\n").filter((line) => line.startsWith("|")).map((line) => line.slice(2, -2).split(" | "));
  const name = (head) => head.replace(/ \(.*/, "");
  expect(markdown).toContain("Recommended: Two servers. One may die.");
  expect(heads.map(name)).toEqual(["Question", "As drawn", "Two servers", "No bank"]);
  expect(rows.map(([head]) => name(head))).toEqual([
    expect.stringMatching(/db.* cut off/i),
    String.raw`The bank \| \<b>is slow\</b>`,
    expect.stringMatching(/api.* (crash|down)/i),
    "No fault",
    "Promises kept",
  ]);
  expect(rows[1][3]).toContain("Does not apply");
  test.info().annotations.push({ type: "measured", description: `${person}` });

  // A reader of the document gets the same table.
  const reader = await context.newPage();
  await reader.goto(/\]\(<(.*)>\)/.exec(markdown)[1]);
  await running(reader);
  await filled(reader);
  await expect(cells(reader)).toHaveText(await cells(page).allTextContents());
});

test("a cell opens its run at the moment of harm, and the run ends as the cell says", async ({ page }) => {
  await open(page, written(CHECKOUT));
  await filled(page);
  const cell = cells(page).nth(5).getByRole("button");
  const [, lost] = /(\d+) acknowledged writes lost/.exec(await cell.textContent());
  await cell.press("Enter");
  await expect(shownView(page)).toHaveText("Break");
  await expect(page.locator("#scene")).toBeFocused();
  await expect(page.locator(".bar .subject")).toContainText(/Option: A standby, and no mail.*The primary is cut off/);
  await expect(page.locator(".strip .verdict")).toContainText("lost");
  expect((await moment(page)).now).toBeGreaterThan(2e6);

  await page.locator("#timeline").press("End");
  await expect(page.locator(".strip .verdict")).toContainText(new RegExp(`^${lost} acknowledged writes were lost`));
});

test("the keyboard renames and removes, and a reload keeps the table", async ({ page }) => {
  await open(page, written(CHECKOUT));
  await filled(page);
  const edit = table(page).getByRole("button", { name: "Edit" });
  await edit.press("Enter");
  await names(page, "question").first().press("ControlOrMeta+A");
  await page.keyboard.type("Renamed");
  await page.keyboard.press("Tab");
  await expect(page.locator(":focus")).toHaveAccessibleName("Remove this question");
  await page.keyboard.press("Enter");
  await filled(page, 2);
  await expect(table(page).getByRole("heading", { name: "Ticket checkout" })).toBeFocused();
  await page.keyboard.press("ControlOrMeta+Z");
  await page.reload();
  await filled(page);
  await expect(table(page).getByRole("rowheader").first()).toContainText("Renamed");
});

test("a shared link opens on the recommendation and the table, without the author's tools", async ({ page, context }) => {
  await open(page, written(RECOMMENDED));
  await filled(page);
  await page.locator("#share").click();
  await expect(page.locator("#link")).toHaveValue(/#/);

  const reader = await context.newPage();
  await reader.goto(await page.locator("#link").inputValue());
  await filled(reader);
  await expect(reader.getByText("Recommended: Wait longer for the bank. Nobody is charged twice.")).toBeInViewport();
  await expect(cells(reader)).toHaveText(await cells(page).allTextContents());
  await expect(reader.getByRole("button", { name: "+ Option" })).toHaveCount(0);
  await cells(reader).first().getByRole("button").click();
  await expect(reader.locator(".strip .verdict")).toContainText("charged twice");
});

test("the title slide of a presentation has the recommendation and the whole table", async ({ page }) => {
  await open(page, `${written(RECOMMENDED.replace("until", "at 1s note - All is calm\nuntil"))}&present=1`);
  await filled(page);
  await expect(table(page).getByText("Nobody is charged twice.")).toBeInViewport({ ratio: 1 });
  await expect(table(page).getByRole("table")).toBeInViewport({ ratio: 0.99 });
  await expect(table(page).locator("button, input")).toHaveCount(0);
  await page.getByRole("button", { name: /^Next slide/ }).click();
  await expect(table(page)).toHaveCount(0);
});

test("on a phone each question is a card, and nothing is cut off", async ({ page }) => {
  await page.setViewportSize({ width: 390, height: 664 });
  await open(page, `${written(RECOMMENDED)}&view=compare`);
  await filled(page);
  await expect(cells(page).nth(1).getByText("Wait longer for the bank")).toBeVisible();
  const cut = await table(page).evaluate((section) => {
    const isCut = (part) => {
      const { left, right } = part.getBoundingClientRect();
      const overflows = part.scrollWidth > part.clientWidth + 1 || part.scrollHeight > part.clientHeight + 1;
      // An inline element has no client box, but Firefox gives it a scroll width.
      return left < 0 || right > innerWidth || (overflows && getComputedStyle(part).display !== "inline");
    };
    return [...section.querySelectorAll("h2, p, .rows, tbody *, .actions *")].filter(isCut).map((part) => part.textContent);
  });
  expect(cut).toEqual([]);
  for (const part of await each(table(page).locator("tbody td, .action"))) {
    await part.scrollIntoViewIfNeeded();
    await expect(part).toBeInViewport({ ratio: 0.99 });
  }
});

for (const [width, height, colorScheme] of [[1366, 650, "light"], [390, 664, "dark"]]) {
  test(`the table fits ${width} px, and is accessible, also while it is edited`, async ({ page }) => {
    await page.setViewportSize({ width, height });
    await page.emulateMedia({ colorScheme });
    await open(page, written(RECOMMENDED));
    await filled(page);
    for (const next of ["Edit", "Done"]) {
      const button = table(page).getByRole("button", { name: next, exact: true });
      await button.waitFor();
      expect.soft(await page.evaluate(() => document.documentElement.scrollWidth)).toBe(width);
      const { violations } = await new AxeBuilder({ page }).analyze();
      expect.soft(violations.map(({ id, nodes }) => `${id}: ${nodes[0].html}`)).toEqual([]);
      await button.click();
    }
  });
}
