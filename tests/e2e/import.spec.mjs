// Files of other tools become a design, after a dialog in which each guess can be corrected.

import AxeBuilder from "./axe.mjs";
import { readFileSync } from "node:fs";
import { test, expect, open } from "./fixtures.mjs";
import { RAFT, show, written } from "./page.mjs";

const SHOP = "flowchart LR\n  web --> pay\n  web --> db[(Orders)]\n";
const COMPOSE = `services:
  web:
    build: .
    depends_on: [data]
  data:
    image: postgres
  reports:
    build: .
    profiles: [extra]
    depends_on: [data]
`;
const TRACE = readFileSync(new URL("../../src/designs/import/tests/examples/checkout.otlp.json", import.meta.url));

const dialog = (page) => page.getByRole("dialog", { name: "Import a system" });
const button = (page, name) => dialog(page).getByRole("button", { name, exact: true });
const kind = (page, name) => dialog(page).getByRole("combobox", { name: `Kind of ${name}`, exact: true });
const chosen = (list) => list.locator("option:checked");
const design = (page) => page.getByRole("textbox", { name: "Design", exact: true });

/** Files for a file dialog, from an object with their contents by name. */
const files = (contents) =>
  Object.entries(contents).map(([name, content]) => ({ name, mimeType: "", buffer: Buffer.from(content) }));

const give = (page, contents) => page.locator("#open-file").setInputFiles(files(contents));

/** Presses a button of the dialog, and answers the file dialog that it opens. */
async function choose(page, name, contents) {
  const chooser = page.waitForEvent("filechooser");
  await button(page, name).click();
  await (await chooser).setFiles(files(contents));
}

/** Sends the event of a paste to an element. */
const paste = (target, text) =>
  target.evaluate((element, pasted) => {
    const clipboardData = new DataTransfer();
    clipboardData.setData("text/plain", pasted);
    // Firefox ignores the data that the constructor gets.
    const event = new ClipboardEvent("paste", { bubbles: true, cancelable: true });
    element.dispatchEvent(Object.defineProperty(event, "clipboardData", { value: clipboardData }));
  }, text);

test("a guess is corrected with keys, and Enter opens the design", { tag: "@main" }, async ({ page }) => {
  await open(page);
  await give(page, { "shop.mmd": SHOP });
  await expect(button(page, "Open")).toBeFocused();
  await expect(chosen(kind(page, "pay"))).toHaveText("service");
  await kind(page, "pay").focus();
  await page.keyboard.press("e");
  await expect(kind(page, "pay")).toHaveAccessibleDescription("you chose it");
  await expect(kind(page, "pay")).toBeFocused();
  await page.keyboard.press("Enter");
  await expect(dialog(page)).toBeHidden();
  await expect(page.getByRole("tab", { name: "Design" })).toHaveAttribute("aria-selected", "true");
  await show(page, "Design");
  await expect(design(page)).toHaveValue(/external pay/);

  // Pasted into the text of a design, a diagram is imported too.
  await paste(design(page), "graph TD\n  app --> mail\n");
  await button(page, "Open").click();
  await show(page, "Design");
  await expect(design(page)).toHaveValue(/service app/);
});

test("an arrow is corrected, and a missing one is added", async ({ page }) => {
  await open(page);
  await give(page, { "shop.mmd": SHOP });
  const list = (name) => dialog(page).getByRole("combobox", { name, exact: true });
  await list("Arrow from web to pay").selectOption("optional");
  await expect(list("Arrow from web to pay")).toHaveAccessibleDescription("you chose it");
  await list("Caller").selectOption("pay");
  await list("Callee").selectOption("orders");
  await button(page, "Add arrow").click();
  await expect(chosen(list("Arrow from pay to orders"))).toHaveText("required");
});

test("Cancel and Escape leave the scenario as it was", async ({ page }) => {
  await open(page, written(RAFT));
  const address = page.url();
  for (const cancel of [() => button(page, "Cancel").click(), () => page.keyboard.press("Escape")]) {
    await paste(page.locator("#stage"), SHOP);
    await expect(dialog(page).getByRole("list", { name: "Files" })).toHaveText("Pasted text");
    await cancel();
    await expect(dialog(page)).toBeHidden();
    await expect(page).toHaveURL(address);
  }
});

test("the gallery leads to the import, which names its formats and takes further files", async ({ page, browserName }) => {
  await open(page);
  await page.locator(".bar .pattern").click();
  await page.getByRole("button", { name: "Import your own" }).click();
  await expect(dialog(page).getByRole("term")).toHaveText(["Compose", "Kubernetes", "Mermaid", "Traces"]);
  await expect(button(page, "Open")).toBeDisabled();
  await choose(page, "Choose files…", { "compose.yaml": COMPOSE });
  await expect(chosen(kind(page, "data"))).toHaveText("store");
  await expect(kind(page, "data")).toHaveAccessibleDescription(/postgres/);
  await dialog(page).getByRole("checkbox", { name: "extra" }).check();
  await expect(chosen(kind(page, "reports"))).toHaveText("service");
  // Firefox's driver reports only the first file dialog of a page.
  if (browserName === "firefox") await give(page, { "trace.json": TRACE });
  else await choose(page, "Add files…", { "trace.json": TRACE });
  await expect(kind(page, "checkout")).toBeVisible();
  await button(page, "Open").click();
  await show(page, "Design");
  await expect(design(page)).toHaveValue(/service reports/);
  await expect(design(page)).toHaveValue(/service checkout/);
  await expect(page.getByRole("dialog")).toHaveCount(0);
});

test("files that are dropped together find each other", async ({ page }) => {
  await open(page);
  const dataTransfer = await page.evaluateHandle(
    (contents) => {
      const data = new DataTransfer();
      for (const [name, text] of Object.entries(contents)) data.items.add(new File([text], name));
      return data;
    },
    { ".env": "ENGINE=redis\n", "compose.yaml": COMPOSE.replace("postgres", "$ENGINE") },
  );
  await page.dispatchEvent("#stage", "drop", { dataTransfer });
  await expect(kind(page, "data")).toHaveAccessibleDescription(/redis/);
});

test("one of several diagrams is chosen, in a document saved as UTF-16", async ({ page }) => {
  const text = `# Shop\n\`\`\`mermaid\n${SHOP}\`\`\`\n# Mail\n\`\`\`mermaid\ngraph TD\n  app --> mail\n\`\`\`\n`;
  await open(page);
  await give(page, { "README.md": Buffer.from(`\ufeff${text.replaceAll("\n", "\r\n")}`, "utf16le") });
  await expect(kind(page, "pay")).toBeVisible();
  await dialog(page).getByLabel("Diagram").selectOption({ index: 1 });
  await expect(kind(page, "mail")).toBeVisible();
  await expect(kind(page, "pay")).toHaveCount(0);
});

test("after an error, the choice or the file that caused it can be taken back", async ({ page }) => {
  const alert = dialog(page).getByRole("alert");
  await open(page);
  await give(page, { "shop.mmd": "graph TD\n  app --> mail\n", "<b>a</b>.png": Buffer.from("\x89PNG\r\n\x1a\n\0\0\0\rIHDR", "latin1") });
  await expect(alert).toHaveText("<b>a</b>.png is not text but a PNG image.");
  await expect(button(page, "Open")).toBeDisabled();
  await button(page, "Remove <b>a</b>.png").click();
  await expect(button(page, "Open")).toBeFocused();
  await kind(page, "app").selectOption("omitted");
  await kind(page, "mail").selectOption("omitted");
  await expect(alert).not.toBeEmpty();
  await expect(button(page, "Open")).toBeDisabled();
  await kind(page, "app").selectOption("service");
  await button(page, "Open").click();
  await show(page, "Design");
  await expect(design(page)).toHaveValue(/service app/);
});

for (const colorScheme of ["light", "dark"]) {
  test(`200 parts fit a phone, and axe finds nothing, in ${colorScheme} colours`, async ({ page }) => {
    const arrows = Array.from({ length: 199 }, (_, index) => `  web --> inventory_reservations_${index}\n`);
    await page.setViewportSize({ width: 390, height: 844 });
    await page.emulateMedia({ colorScheme });
    await open(page);
    await give(page, { "large.mmd": `flowchart LR\n${arrows.join("")}` });
    await expect(dialog(page).locator("table:not(.arrows) tbody tr")).toHaveCount(200);
    await dialog(page).getByRole("combobox").last().focus();
    await expect(dialog(page).getByRole("combobox").last()).toBeInViewport();
    await expect(dialog(page).getByRole("columnheader", { name: "Kind" }).last()).toBeInViewport();
    await expect(button(page, "Open")).toBeInViewport({ ratio: 1 });
    expect(await dialog(page).locator(".content").evaluate((it) => it.scrollWidth - it.clientWidth)).toBe(0);
    await button(page, "Remove large.mmd").click();
    expect((await new AxeBuilder({ page }).include("#import").analyze()).violations).toEqual([]);
    await give(page, { "compose.yaml": COMPOSE });
    await kind(page, "data").selectOption("omitted");
    expect((await new AxeBuilder({ page }).include("#import").analyze()).violations).toEqual([]);
  });
}
