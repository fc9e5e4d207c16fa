// The table "What if" of a design: it is filled on the canvas, and travels.

import AxeBuilder from "./axe.mjs";
import { test, expect, open, running } from "./fixtures.mjs";
import { drag, middle, written } from "./page.mjs";
import { Person } from "./person.mjs";
import { CHECKOUT } from "./scenarios.mjs";

test.use({ actionTimeout: 30_000, viewport: { width: 1366, height: 650 } });

const table = (page) => page.getByRole("region", { name: "What if" });
const cells = (page) => table(page).locator("tbody td");
const names = (page, noun) => table(page).getByRole("textbox", { name: `Name of the ${noun}` });

async function filled(page, count) {
  await expect(cells(page)).toHaveCount(count);
  await expect(table(page)).toHaveAttribute("data-status", "done", { timeout: 60_000 });
}

test("three questions and two options of eight blocks become Markdown @chromium", async ({ page, context }) => {
  await context.grantPermissions(["clipboard-read", "clipboard-write"]);
  await open(page);
  const person = new Person(page);
  await person.press("Design a system");
  await person.only("buy");
  const blocks = [["Database", "PostgreSQL"], ["Cache", "Redis"], ["External"], ["Queue", "Kafka"], ["Service"], ["Balancer", "nginx"]];
  for (const block of blocks) await person.add(...block);
  await person.press("all");
  await expect(page.locator("#stage .block")).toHaveCount(8);
  await expect(table(page)).toHaveCount(0);
  await person.press("What if");

  /** Presses a button of the table, and types over the name that it has made up. */
  const add = async (noun, name) => {
    const count = await names(page, noun.toLowerCase()).count();
    await person.press(`+ ${noun}`);
    await expect(names(page, noun.toLowerCase()).nth(count)).toBeFocused();
    await person.type(`${name}\n`);
  };
  const db = await middle(page, "db");
  await drag(page, "db", { x: 120, y: db.y + 40 });
  await add("Question", "The database is cut off");
  for (const [block, fault, name] of [["partner", "Latency 3 s", "The bank | <b>is slow</b>"], ["api", "Crash", "A server dies"]]) {
    await person.select(block);
    await page.getByRole("dialog").getByRole("button", { name: "Faults" }).click();
    await person.press(fault);
    await add("Question", name);
  }

  await add("Option", "Two servers");
  await person.select("api");
  await person.press("Settings");
  await person.press("More replicas");
  await person.press("Close");
  await add("Option", "No bank");
  await person.select("partner");
  await person.press("Delete");
  await filled(page, 12);

  await person.press("Copy as Markdown");
  await expect(page.getByText("The table is copied")).toBeVisible();
  const markdown = await page.evaluate(() => navigator.clipboard.readText());
  const rows = markdown.split("\n").filter((line) => line.startsWith("|")).map((line) => line.slice(2, -2).split(" | "));
  const questions = ["The database is cut off", String.raw`The bank \| \<b>is slow\</b>`, "A server dies"];
  expect(rows[0]).toEqual(["Option", ...questions, "No fault (p99)"]);
  expect(rows.slice(2).map(([option]) => option)).toEqual(["As drawn", "Two servers", "No bank"]);
  expect(rows[4][2]).toBe("Lacks the target of this fault");
  test.info().annotations.push({ type: "measured", description: `${person}` });

  // A reader of the document gets the run of a cell, with the same headline and the same table.
  const [, words, address] = /^\[\**(.*?)\**\]\(<(.*)>\)$/.exec(rows[3][3]);
  const reader = await context.newPage();
  await reader.goto(address);
  await running(reader);
  for (const part of words.split(" · ")) await expect(reader.locator(".strip .verdict")).toContainText(part);
  await filled(reader, 12);
  await expect(table(reader).locator("[aria-current]")).toHaveText(words);
});

test("the keyboard opens, renames and removes, and a reload keeps the table", async ({ page }) => {
  await open(page, written(CHECKOUT));
  await filled(page, 12);
  const cell = cells(page).nth(1).getByRole("button");
  await cell.press("Enter");
  await expect(cell).toHaveAttribute("aria-current", "true");
  await expect(cell).toBeFocused();

  await names(page, "question").first().press("ControlOrMeta+A");
  await page.keyboard.type("Renamed");
  await page.keyboard.press("Tab");
  await expect(page.locator(":focus")).toHaveAccessibleName("Remove Renamed");
  await page.keyboard.press("Enter");
  await expect(cells(page)).toHaveCount(9);
  await page.keyboard.press("ControlOrMeta+Z");
  await page.reload();
  await filled(page, 12);
  await expect(names(page, "question").first()).toHaveValue("Renamed");
});

test("a presentation has the table, and its cells open", async ({ page }) => {
  await open(page, `${written(CHECKOUT)}&present=1`);
  await filled(page, 12);
  await expect(table(page).getByRole("textbox")).toHaveCount(0);
  await cells(page).first().click();
  await expect(cells(page).first().getByRole("button")).toHaveAttribute("aria-current", "true");
  await expect(page.getByRole("region", { name: "Presentation" })).toBeVisible();
});

for (const [width, height, colorScheme] of [[1366, 650, "light"], [390, 664, "dark"]]) {
  test(`the table leaves the design its room at ${width} px, and is accessible`, async ({ page }) => {
    await page.setViewportSize({ width, height });
    await page.emulateMedia({ colorScheme });
    await open(page, written(CHECKOUT));
    await filled(page, 12);
    expect((await page.locator("#stage").boundingBox()).height).toBeGreaterThan(200);
    expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBe(width);
    const { violations } = await new AxeBuilder({ page }).include(".decision").analyze();
    expect(violations.map(({ id, nodes }) => `${id}: ${nodes[0].html}`)).toEqual([]);
  });
}

test("a phone scrolls to the table when it is opened", async ({ page }) => {
  await page.setViewportSize({ width: 390, height: 664 });
  await open(page);
  const person = new Person(page);
  await person.press("Design a system");
  await person.press("What if");
  await expect(table(page)).toBeInViewport({ ratio: 1 });
});
