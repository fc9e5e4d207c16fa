// Saving: every change is saved at once, whatever is opened later, in two tabs at a time, and in a
// browser that refuses; and files with any content can be opened in every way.

import { execFileSync } from "node:child_process";
import { readFile, writeFile } from "node:fs/promises";
import { downloaded } from "./downloads.mjs";
import { test, expect, open, running } from "./fixtures.mjs";
import { actions, moment, openPattern, openRecent, RAFT, seek, write, written } from "./page.mjs";

test.use({ unfolded: true });

const banner = (page) => page.locator(".banner p");
const title = (page) => page.getByLabel("Title", { exact: true });
const list = (page) => page.getByRole("dialog", { name: "Recent scenarios" });
const rows = (page) => list(page).locator("li .name");

/** Gives the scenario a title, which is a change like any other. */
async function name(page, words) {
  await write(title(page), words);
  await title(page).press("Enter");
  await page.evaluate(() => document.activeElement.blur());
}

/** Chooses from the menu. */
async function choose(page, entry) {
  await page.getByRole("button", { name: "More", exact: true }).click();
  await page.getByRole("menuitem", { name: entry }).click();
}

/** The saved values by their keys, in the current format. */
async function saved(page) {
  const values = await page.evaluate(() => ({ ...localStorage }));
  const ours = Object.entries(values).filter(([key]) => key.startsWith("faultline.work."));
  return Object.fromEntries(ours.map(([key, value]) => [key, JSON.parse(value)]));
}

/** The titles of the saved scenarios. */
async function kept(page) {
  const titles = Object.values(await saved(page)).map((it) => /^title (.*)$/m.exec(it.panes[0].scenario)?.[1]);
  return titles.sort();
}

/** A value in the format of an earlier version of the page: the text of a file. */
const old = (name) => readFile(new URL(`../../src/page/core/storage/corpus/${name}.faultline`, import.meta.url), "utf8");

/** Writes values to the browser's storage before the page is loaded for the first time. */
const prefill = (page, values) =>
  page.addInitScript((values) => {
    if (!location.protocol.startsWith("http") || localStorage.prefilled) return;
    Object.assign(localStorage, values, { prefilled: "yes" });
  }, values);

/** Drops a file on the page, after dragging it over the page for a while. */
async function drop(page, file, bytes) {
  const data = await page.evaluateHandle(
    ([file, bytes]) => {
      const data = new DataTransfer();
      data.items.add(new File([Uint8Array.from(bytes, (it) => it.charCodeAt(0))], file));
      return data;
    },
    [file, bytes.toString("latin1")],
  );
  await page.dispatchEvent("#stage", "dragover", { dataTransfer: data });
  await expect(page.getByText("Drop the scenario to open it")).toBeVisible();
  await page.dispatchEvent("#stage", "drop", { dataTransfer: data });
  await expect(page.getByText("Drop the scenario to open it")).toBeHidden();
}

/** Pastes text onto the page. */
async function paste(page, text) {
  await page.evaluate((text) => {
    const field = document.body.appendChild(document.createElement("textarea"));
    field.value = text;
    field.select();
  }, text);
  await page.keyboard.press("ControlOrMeta+c");
  await page.evaluate(() => document.querySelector("body > textarea").remove());
  await page.keyboard.press("ControlOrMeta+v");
}

test("changes are saved at once, and opening a pattern, a link or a file does not remove them", { tag: "@main" }, async ({ page }) => {
  await open(page);
  expect(await kept(page)).toEqual([]);
  await name(page, "First work");
  expect(await kept(page)).toEqual(["First work"]);

  await openPattern(page, "saga-orchestration");
  await expect(page.locator(".bar .pattern")).toHaveText("Saga, orchestrated");
  // An unchanged story is not saved.
  await openPattern(page, "two-phase-commit");
  expect(await kept(page)).toEqual(["First work"]);
  await page.getByRole("button", { name: "Undo: open “Live run” again" }).click();
  await page.getByRole("button", { name: "Undo: open “First work” again" }).click();
  await expect(title(page)).toHaveValue("First work");
  await expect(banner(page)).toHaveCount(0);

  await page.evaluate((fragment) => (location.hash = fragment), written(RAFT));
  await expect(title(page)).toHaveValue("A test");
  await name(page, "Second work");
  await drop(page, "third.faultline", Buffer.from(RAFT.replace("A test", "From a file")));
  await expect(title(page)).toHaveValue("From a file");
  expect(await kept(page)).toEqual(["First work", "Second work"]);
});

test("a reload shows the same scenario at the same time", { tag: "@main" }, async ({ page }) => {
  await open(page);
  await openPattern(page, "saga-orchestration");
  await seek(page, 0.8);
  const before = await moment(page);
  await page.reload();
  await running(page);
  await expect(page.locator(".bar .pattern")).toHaveText("Saga, orchestrated");
  expect((await moment(page)).now).toBe(before.now);
  expect(await kept(page)).toEqual([]);
});

test("recent scenarios are opened, removed and restored, by mouse", { tag: "@main" }, async ({ page }) => {
  await open(page);
  await choose(page, "Recent…");
  await expect(list(page)).toContainText("Every change is saved in this browser");
  await page.keyboard.press("Escape");
  await expect(list(page)).toBeHidden();
  await name(page, "One");
  await openPattern(page, "two-phase-commit");
  await name(page, "Two");
  await choose(page, "Recent…");
  await expect(rows(page)).toHaveText(["Two", "One"]);
  await expect(list(page).locator("img")).toHaveCount(2);
  await expect(list(page).locator("[aria-current]")).toContainText("on the page now");
  await expect(list(page).locator("li").nth(1)).toContainText("Raft · just now");

  await list(page).getByRole("button", { name: "Remove One" }).click();
  expect(await kept(page)).toEqual(["Two"]);
  await list(page).getByRole("button", { name: "Restore One" }).click();
  expect(await kept(page)).toEqual(["One", "Two"]);
  await list(page).getByRole("button", { name: /^One/ }).click();
  await expect(list(page)).toBeHidden();
  await expect(title(page)).toHaveValue("One");
  // It is saved under the same key.
  await name(page, "One and more");
  expect(await kept(page)).toEqual(["One and more", "Two"]);
});

test("recent scenarios are opened, removed and restored, by keys", async ({ page }) => {
  await open(page);
  await name(page, "One");
  await openPattern(page, "two-phase-commit");
  await name(page, "Two");
  await openRecent(page);
  await list(page).getByRole("button", { name: /^Two/ }).focus();
  await page.keyboard.press("ArrowDown");
  await expect(list(page).getByRole("button", { name: /^One/ })).toBeFocused();
  await page.keyboard.press("Tab");
  await expect(list(page).getByRole("button", { name: "Rename One" })).toBeFocused();
  await page.keyboard.press("Tab");
  await page.keyboard.press("Enter");
  await expect(list(page).getByRole("button", { name: "Restore One" })).toBeFocused();
  await page.keyboard.press("Enter");
  await expect(list(page).getByRole("button", { name: "Remove One" })).toBeFocused();
  await page.keyboard.press("Escape");
  await expect(list(page)).toBeHidden();
  await expect(page.getByRole("button", { name: "More", exact: true })).toBeFocused();
});

test("two tabs that change one scenario save two", async ({ page, context }) => {
  await open(page);
  await name(page, "Shared");
  const other = await context.newPage();
  await open(other);
  await expect(title(other)).toHaveValue("Shared");
  await name(page, "Here");
  await choose(page, "Recent…");
  await name(other, "There");
  await expect(rows(page)).toHaveText(["There", "Here"]);
  await expect.poll(() => kept(page)).toEqual(["Here", "There"]);
  await page.keyboard.press("Escape");
  await name(page, "Here again");
  await name(other, "There again");
  // Changes of another tab appear here a little later.
  await expect.poll(() => kept(page)).toEqual(["Here again", "There again"]);
});

test("unreadable values are reported, shown and kept", async ({ page }) => {
  await page.addInitScript(() => {
    if (!location.protocol.startsWith("http")) return;
    localStorage["faultline.work.1-1"] = "\u0000 nonsense\n# kept 99";
    localStorage["faultline.work.2-2"] = "faultline 1\ntitle Older\npattern raft\nuntil 3s\n# kept 98\n";
    localStorage["faultline.work"] = "faultline 1\ntitle Of old\npattern raft\nuntil 3s\n# at 1.5s\n";
    localStorage["faultline.work.8-8"] = '{"faultline_saved":5,"edited_ms":99999999999998,"panes":{"grid":[]}}';
    localStorage["faultline.work.9-9"] = "faultline 9 from the future\n# kept 99999999999999";
  });
  await open(page);
  await expect(banner(page)).toHaveCount(1);
  await expect(banner(page)).toHaveText(/cannot be read/);
  // The next readable one is opened: a value from before there was a list.
  await expect(title(page)).toHaveValue("Of old");
  expect((await moment(page)).now).toBe(1_500_000);
  await page.getByRole("button", { name: "Show", exact: true }).click();
  await expect(rows(page)).toHaveText([
    "A scenario that cannot be read", "A scenario that cannot be read", "Of old", "A scenario that cannot be read", "Older",
  ]);
  await expect(list(page)).toContainText("It was saved by a newer version of this page, in format 5");
  // It is not lost: it can be downloaded and opened by a version that can read it.
  const { bytes } = await downloaded(page, () => list(page).locator("li").first().getByTitle("Download").click());
  const file = String(bytes);
  expect(file).toBe("faultline 9 from the future\n# kept 99999999999999");
  expect(await page.evaluate(() => localStorage["faultline.work.9-9"])).toBe(file);
});

test("values of an earlier version are opened, and saved in the current format", async ({ page }) => {
  const [plain, branches, comparison] = await Promise.all(["plain", "branches", "comparison"].map(old));
  await prefill(page, {
    "faultline.work.1-1": plain,
    "faultline.work.2-2": branches,
    "faultline.work.3-3": comparison,
  });
  await open(page);
  // The latest of them opens in its last state.
  await expect(page.locator("#stage-2 [data-node]").first()).toBeVisible();
  await expect(banner(page)).toHaveCount(0);
  const before = await saved(page);
  expect(Object.keys(before).sort()).toEqual(["faultline.work.1-1", "faultline.work.2-2", "faultline.work.3-3"]);
  for (const [key, text] of [["1-1", plain], ["2-2", branches], ["3-3", comparison]]) {
    const value = before[`faultline.work.${key}`];
    expect(value.faultline_saved).toBe(2);
    const [, at, branch] = /^# at ([0-9.]+)s in (.*)$/m.exec(text);
    expect(value.at_us).toBe(Math.round(Number(at) * 1e6));
    expect(value.edited_ms).toBe(Number(/^# kept ([0-9]+)$/m.exec(text)[1]));
    expect(value.panes[0]).toEqual({ scenario: text.slice(0, text.indexOf("# at ")), branch });
    expect(value.panes.length).toBe(key === "3-3" ? 2 : 1);
  }
  // A change replaces only this value. The right pane is the active one.
  await expect(page.getByRole("switch", { name: "Faults to both" })).not.toBeChecked();
  await name(page, "Years later");
  const after = await saved(page);
  expect(Object.keys(after).sort()).toEqual(Object.keys(before).sort());
  expect(after["faultline.work.3-3"].panes[1].scenario).toContain("title Years later\n");
  expect(after["faultline.work.1-1"]).toEqual(before["faultline.work.1-1"]);
  expect(after["faultline.work.2-2"]).toEqual(before["faultline.work.2-2"]);
  expect(after["faultline.work.3-3"].panes[0]).toEqual({
    ...before["faultline.work.3-3"].panes[0],
    stamp: { engine: expect.any(Number), digest: expect.any(Number) },
  });
  // The others open at their last time and branch.
  await choose(page, "Recent…");
  await rows(page).filter({ hasText: /branches/ }).click();
  expect((await moment(page)).now).toBe(before["faultline.work.2-2"].at_us);
  expect(await actions(page)).toContain("crash n0");
});

test("a browser without storage is reported once, and the page works", async ({ page }) => {
  await page.addInitScript(() => {
    Storage.prototype.setItem = () => {
      throw new DOMException("full", "QuotaExceededError");
    };
  });
  await open(page);
  await name(page, "In vain");
  await expect(banner(page)).toHaveText(/does not save your work.* download/);
  const file = await downloaded(page, () => page.locator(".banner").getByRole("button", { name: "Download" }).click());
  expect(file.name).toBe("in-vain.faultline");
  expect(String(file.bytes)).toMatch(/^faultline 1\ntitle In vain\n/);
  await page.getByRole("button", { name: "Dismiss" }).click();
  await name(page, "Again");
  await expect(banner(page)).toHaveCount(0);

  // The page asks before unsaved work is lost.
  const asked = page.waitForEvent("dialog");
  await page.close({ runBeforeUnload: true });
  const question = await asked;
  expect(question.type()).toBe("beforeunload");
  await question.dismiss();
  await expect(title(page)).toHaveValue("Again");
});

test("work that a full storage refuses stays within reach until there is room", async ({ page }) => {
  const unsaved = page.getByRole("button", { name: "Not saved", exact: true });
  await open(page, "raft/election");
  await name(page, `Old work ${"x".repeat(100)}`);
  await page.evaluate(() => {
    for (let size = 1 << 22, key = 0; size >= 1; key += 1) {
      try {
        localStorage.setItem(key, "x".repeat(size));
      } catch {
        size >>= 1;
      }
    }
  });
  await page.evaluate(() => (location.hash = "raft/split-brain"));
  await expect(title(page)).toHaveValue(/Split brain/);
  await name(page, "New work");
  await unsaved.click();
  await expect(list(page).locator("li", { hasText: "Not saved" })).toContainText("New work");
  await rows(page).filter({ hasText: "Old work" }).click();
  await name(page, "Old");
  expect(await kept(page)).toEqual(["Old"]);

  await page.evaluate(() => localStorage.removeItem(0));
  await unsaved.click();
  await expect(unsaved).toBeHidden();
  expect(await kept(page)).toEqual(["New work", "Old"]);
});

for (const isGranted of [false, true]) {
  test(`Recent offers all work as an archive, with persistent storage ${isGranted ? "granted" : "denied"}`, async ({ page }) => {
    await page.addInitScript((answer) => {
      if (isSecureContext) navigator.storage.persist = navigator.storage.persisted = async () => answer;
    }, isGranted);
    await open(page);
    await name(page, "Mine");
    await openPattern(page, "saga-orchestration");
    await name(page, "Mine");
    await page.reload();
    await running(page);
    await choose(page, "Recent…");
    await expect(list(page).locator("footer")).toContainText(isGranted ? "only in this browser" : "not persistent");

    const file = await downloaded(page, () => page.getByRole("button", { name: "Download all" }).click());
    const path = test.info().outputPath(file.name);
    await writeFile(path, file.bytes);
    const unzip = "import sys, zipfile; z = zipfile.ZipFile(sys.argv[1]); [print(n, z.read(n).split(b'\\n')[1].decode()) for n in z.namelist()]";
    expect(String(execFileSync("python3", ["-c", unzip, path]))).toBe("mine.faultline title Mine\nmine-2.faultline title Mine\n");
  });
}

test("a downloaded file opens again with its branches and at its time", { tag: "@main" }, async ({ page }) => {
  await open(page, `${written(`${RAFT}branch What if from 1s\nat 1s crash n0\n`)}&b=1&t=1.5s`);
  const before = await moment(page);
  const file = await downloaded(page, () => choose(page, "Download .faultline"));
  const path = test.info().outputPath(file.name);
  await writeFile(path, file.bytes);
  const chosen = page.waitForEvent("filechooser");
  await openPattern(page, "saga-orchestration");
  await choose(page, "Open file…");
  await (await chosen).setFiles(path);
  await expect(title(page)).toHaveValue("A test");
  const { now, digest } = await moment(page);
  expect({ now, digest }).toEqual({ now: before.now, digest: before.digest });
  expect(await actions(page)).toEqual(["crash n0"]);
});

test("a file that is not text or is too large gives one message and replaces nothing", async ({ page }) => {
  await open(page);
  await name(page, "Mine");
  for (const [bytes, says] of [
    [Buffer.from([0x89, 0x50, 0x4e, 0x47, 0, 255, 254, 0xc3]), /it is not text/],
    [Buffer.from(RAFT + "# more\n".repeat(50_000)), /256 kB/],
  ]) {
    await drop(page, "<b>bad</b>.faultline", bytes);
    await expect(banner(page)).toHaveCount(1);
    await expect(banner(page)).toHaveText(says);
    await expect(banner(page)).toHaveText(/^“<b>bad<\/b>\.faultline” cannot be opened: .{10,200}[.?]$/s);
    await expect(title(page)).toHaveValue("Mine");
  }
});

test("a scenario, a link or a document is opened by pasting it onto the page", async ({ page }) => {
  await open(page);
  const link = await page.evaluate(async (text) => `${location.href}${await window.faultline.link(text)}`, RAFT);
  const called = (words) => RAFT.replace("A test", words);
  await paste(page, called("Bare"));
  await expect(title(page)).toHaveValue("Bare");
  await paste(page, `Look at this:\n\n\`\`\`faultline\n${called("Fenced")}\`\`\`\n`);
  await expect(title(page)).toHaveValue("Fenced");
  await paste(page, `${link}&t=1s`);
  await expect(title(page)).toHaveValue("A test");
  expect((await moment(page)).now).toBe(1_000_000);
  await paste(page, "a shopping list");
  await expect(banner(page)).toHaveText(/^The pasted text cannot be opened\. .*Mermaid/);
  await expect(title(page)).toHaveValue("A test");
});

test("text that is pasted into a field stays there", async ({ page, context }) => {
  await context.grantPermissions(["clipboard-read", "clipboard-write"]).catch(() => {});
  await open(page);
  await page.evaluate((text) => navigator.clipboard.writeText(text), RAFT.replace("A test", "Pasted"));
  await title(page).focus();
  await page.keyboard.press("ControlOrMeta+a");
  await page.keyboard.press("ControlOrMeta+v");
  await expect(title(page)).toHaveValue(/faultline 1.*title Pasted/);
  await page.keyboard.press("Escape");
  await page.evaluate(() => document.activeElement.blur());
  await page.keyboard.press("ControlOrMeta+v");
  await expect(title(page)).toHaveValue("Pasted");
});

test("a saved scenario is renamed in the list, by mouse, and the current one as in the bar", async ({ page }) => {
  await open(page);
  await name(page, "One");
  await openPattern(page, "two-phase-commit");
  await name(page, "Two");
  await choose(page, "Recent…");
  const field = list(page).getByLabel("New title");
  await list(page).getByRole("button", { name: "Rename One" }).click();
  await expect(field).toBeFocused();
  await expect(field).toHaveValue("One");
  await field.fill("Uno");
  // A click elsewhere leaves the field.
  await list(page).getByRole("heading").click();
  await expect(rows(page)).toHaveText(["Two", "Uno"]);
  expect(await kept(page)).toEqual(["Two", "Uno"]);
  await expect(title(page)).toHaveValue("Two");
  // Renaming the current scenario is a change like any other.
  await list(page).getByRole("button", { name: "Rename Two" }).click();
  await field.fill("Due");
  await field.press("Enter");
  await expect(rows(page)).toHaveText(["Due", "Uno"]);
  await page.keyboard.press("Escape");
  await expect(title(page)).toHaveValue("Due");
  await page.keyboard.press("Control+z");
  await expect(title(page)).toHaveValue("Two");
  expect(await kept(page)).toEqual(["Two", "Uno"]);
});

test("a saved scenario is renamed by keys, also by Escape, and an invalid name is refused", async ({ page }) => {
  await open(page);
  await name(page, "One");
  await openPattern(page, "two-phase-commit");
  await name(page, "Two");
  await choose(page, "Recent…");
  const field = list(page).getByLabel("New title");
  await list(page).getByRole("button", { name: /^One/ }).focus();
  await page.keyboard.press("F2");
  await expect(field).toBeFocused();
  await page.keyboard.type("Eins");
  await page.keyboard.press("Escape");
  await expect(list(page)).toBeVisible();
  await expect(field).toHaveCount(0);
  await expect(list(page).getByRole("button", { name: "Rename Eins" })).toBeFocused();
  await expect(rows(page)).toHaveText(["Two", "Eins"]);
  await page.keyboard.press("Enter");
  await expect(field).toBeFocused();
  await page.keyboard.type("<b>Uno</b>");
  await page.keyboard.press("Enter");
  await expect(rows(page)).toHaveText(["Two", "<b>Uno</b>"]);
  await expect(list(page).getByRole("button", { name: "Rename <b>Uno</b>" })).toBeFocused();
  await page.keyboard.press("Enter");
  await field.fill("turned \u202e around");
  await page.keyboard.press("Enter");
  await expect(list(page).getByRole("alert")).toHaveText(/invisible|character/i);
  expect(await kept(page)).toEqual(["<b>Uno</b>", "Two"]);
});
