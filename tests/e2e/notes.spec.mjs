// Notes: adding, editing, moving and removing, by mouse and by keyboard; in links, and with undo.

import { test, expect, open, running } from "./fixtures.mjs";
import { menu, moment, openPattern, openRecent, RAFT, seek, show, write, written } from "./page.mjs";

test.use({ unfolded: true });

const form = (page, name = "New note") => page.getByRole("dialog", { name });
const note = (page, words) => page.locator(".current > .sender-note").filter({ hasText: words });

test("a note is added to the selected node, edited below the headline, moved and removed", { tag: "@main" }, async ({ page }) => {
  await open(page, `${written(RAFT)}&t=0.9s`);
  await menu(page, "n2");
  await page.locator("#note").click();
  await expect(page.getByLabel("About")).toHaveValue("n2");
  await page.locator("#note-text").fill("Waits for a heartbeat");
  await form(page).getByRole("button", { name: "Save" }).click();
  await expect(form(page)).toHaveCount(0);
  await expect(note(page, "Waits for a heartbeat")).toHaveText(/^Note on n2/);

  await note(page, "Waits").click();
  await page.locator("#note-text").fill("Hears the leader");
  await page.getByLabel("at", { exact: true }).fill("1.5s");
  await page.getByLabel("About").selectOption("n3");
  await form(page, "Edit note").getByRole("button", { name: "Save" }).click();
  expect((await moment(page)).now).toBe(1_500_000);
  await expect(note(page, "Hears the leader")).toHaveText(/^Note on n3/);
  await seek(page, 1);
  await expect(note(page, "Hears the leader")).toHaveText(/^Note on n3 at 1.500 s/);

  await page.keyboard.press("Control+z");
  await expect(note(page, "Waits for a heartbeat")).toBeVisible();
  await note(page, "Waits").click();
  await form(page, "Edit note").getByRole("button", { name: "Delete" }).click();
  await expect(page.locator(".current > .sender-note")).toHaveCount(0);
  await page.keyboard.press("Control+z");
  await expect(page.locator(".current > .sender-note")).toHaveCount(1);
});

test("notes are added, listed and removed with the keyboard only, and are part of the link", async ({ page, browser }) => {
  await open(page, `${written(RAFT)}&t=1.2s`);
  await page.keyboard.press("t");
  await expect(page.locator("#note-text")).toBeFocused();
  await page.keyboard.type("Of the moment \u{1f469}\u{1f3fd}\u{200d}\u{1f692}");
  await page.keyboard.press("Enter");
  await expect(form(page)).toHaveCount(0);
  await expect(note(page, "Of the moment")).toHaveText(/^Note: Of the moment/);
  await note(page, "Of the moment").focus();
  await page.keyboard.press("Enter");
  await expect(page.locator("#note-text")).toHaveValue(/^Of the moment/);
  await page.keyboard.press("Escape");
  await expect(form(page, "Edit note")).toHaveCount(0);

  await show(page, "Faults");
  const rows = page.locator("[data-note]");
  await expect(rows).toHaveCount(1);
  await page.keyboard.press("s");
  const link = await page.locator("#link").inputValue();
  await page.keyboard.press("Escape");
  const elsewhere = await (await browser.newContext()).newPage();
  await elsewhere.goto(link);
  await expect(note(elsewhere, "Of the moment")).toBeVisible();
  await elsewhere.context().close();

  await rows.getByRole("button", { name: /^Remove note/ }).focus();
  await page.keyboard.press("Enter");
  await expect(rows).toHaveCount(0);
});

test("a refused text stays in the form, with the reason", async ({ page }) => {
  await open(page, `${written(RAFT)}&t=1s`);
  await page.keyboard.press("t");
  await expect(page.locator("#note-text")).toBeFocused();
  await page.keyboard.press("Enter");
  await expect(form(page).getByRole("alert")).toHaveText("A note cannot be empty.");
  await page.locator("#note-text").fill("Kept");
  await page.getByLabel("at", { exact: true }).fill("soon");
  await form(page).getByRole("button", { name: "Save" }).click();
  await expect(form(page).getByRole("alert")).toHaveText("“soon” is not a time such as 1.3s.");
  await expect(page.locator("#note-text")).toHaveValue("Kept");
});

const STORY = `${RAFT.replace("until 3s\n", "")}at 1.2s partition n0 n1 | n2 n3 n4
at 1.3s note n0 Pneumonoultramicroscopicsilicovolcanoconiosis and other words that are long
at 1.3s note n2 Hears nothing of it
at 1.3s note - Two islands
until 3s
`;

for (const viewport of [{ width: 1366, height: 650 }, { width: 390, height: 664 }]) {
  test(`notes stand between the headline and the cluster, ${viewport.width} wide`, async ({ page }) => {
    await page.setViewportSize(viewport);
    await open(page, `${written(STORY)}&t=1.32s`);
    await expect(note(page, "")).toHaveCount(3);
    const [headline, row, stage] = await Promise.all(
      [".verdict", ".sender-notes", "#stage"].map((part) => page.locator(part).boundingBox()),
    );
    expect(row.y).toBeGreaterThanOrEqual(headline.y + headline.height);
    expect(row.y + row.height).toBeLessThanOrEqual(stage.y);
  });
}

test("Share has a field for a note, which becomes a part of the link", async ({ page, context }) => {
  await open(page, `${written(RAFT)}&t=1.2s`);
  await page.keyboard.press("s");
  const before = await page.locator("#link").inputValue();
  await page.locator("#share-note").pressSequentially("Can checkout live with this?");
  await page.keyboard.press("Enter");
  await expect(page.locator("#link")).not.toHaveValue(before);

  const recipient = await context.newPage();
  await recipient.goto(await page.locator("#link").inputValue());
  await expect(note(recipient, "")).toHaveText("Note: Can checkout live with this?");

  await page.bringToFront();
  for (const key of ["ControlOrMeta+A", "Backspace", "Enter"]) await page.locator("#share-note").press(key);
  await expect(page.locator("#link")).toHaveValue(before);
});

const TWO = `${written(RAFT.replace("until", "at 1s note - One\nat 1s note - Two\nuntil"))}&t=1s`;

async function reload(page) {
  await page.reload();
  await running(page);
}

const LEAVING = {
  Escape: (page) => page.keyboard.press("Escape"),
  "the button Close": (page) => page.getByRole("dialog").getByRole("button", { name: "Close" }).click(),
  "a reload": reload,
};

for (const [way, leave] of Object.entries(LEAVING)) {
  test(`a typed note survives ${way}, in the form and in Share`, async ({ page }) => {
    await open(page, `${written(RAFT)}&t=1s`);
    for (const text of ["One", "Two"]) {
      await page.locator("#note").click();
      await page.locator("#note-text").pressSequentially(text);
      await leave(page);
    }
    await expect(note(page, "")).toHaveText([/One$/, /Two$/]);

    await page.locator("#share").click();
    for (const text of ["Uno", "Eins"]) {
      await write(page.locator("#share-note"), text);
      await page.keyboard.press("Enter");
      await expect(page.locator("#link")).toBeFocused();
    }
    await write(page.locator("#share-note"), "Un");
    await leave(page);
    await expect(page.getByRole("dialog")).toHaveCount(0);
    await expect(note(page, "")).toHaveText([/Un$/, /Two$/]);
  });
}

test("a typed note stays with its scenario when another one is opened", async ({ page }) => {
  await open(page, TWO);
  await page.keyboard.press("t");
  await page.locator("#note-text").pressSequentially("Three");
  await openPattern(page, "two-phase-commit");
  await expect(form(page)).toHaveCount(0);
  await openRecent(page);
  await page.getByRole("button", { name: /^A test/ }).click();
  await expect(note(page, "")).toHaveText([/One$/, /Two$/, /Three$/]);
});

test("a typed title survives a reload", async ({ page }) => {
  await open(page, TWO);
  await write(page.locator("#title"), "Mine");
  await reload(page);
  await expect(page.locator("#title")).toHaveValue("Mine");
  await write(page.locator("#title"), "Ours");
  await reload(page);
  await expect(page.locator("#title")).toHaveValue("Ours");
});
