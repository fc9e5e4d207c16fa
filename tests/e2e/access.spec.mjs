// The page is accessible: axe finds no violations, in light and dark colours, on a large screen and
// on a phone.

import AxeBuilder from "./axe.mjs";
import { test, expect, open } from "./fixtures.mjs";
import { menu, runUntil, show, turnTo, written } from "./page.mjs";

test.use({ unfolded: true });

const LOOKS = [
  { colorScheme: "light", viewport: { width: 1440, height: 900 } },
  { colorScheme: "dark", viewport: { width: 1440, height: 900 } },
  { colorScheme: "light", viewport: { width: 390, height: 844 } },
];

/** A branch in which nodes are slow, are clogged, and have wrong clocks. */
const TROUBLED = `faultline 1
pattern raft
seed k3f9
until 3s
branch Trouble from 1s
at 1s slow n1 by 5ms
at 1s clock n1 offset=+50ms drift=-200ppm
at 1s clog n1
at 1.1s slow n2 by 20ms
`;

/** The violations that axe finds in the page, or in a part of it. */
async function complaints(page, part) {
  const builder = new AxeBuilder({ page });
  const { violations } = await (part ? builder.include(part) : builder).analyze();
  const found = violations.map(({ id, help, nodes }) => {
    const where = nodes.map(({ html }) => html.slice(0, 120));
    return `${id}: ${help}\n  ${where.join("\n  ")}`;
  });
  return found.join("\n");
}

for (const look of LOOKS) {
  const { colorScheme, viewport } = look;
  // Every test run checks the whole page once; the soak does the others.
  const tag = look === LOOKS[0] ? "@main" : [];
  test.describe(`${colorScheme}, ${viewport.width} wide`, () => {
    test.use(look);

    test("axe finds nothing", { tag }, async ({ page }) => {
      await open(page);
      expect(await complaints(page)).toBe("");
    });

    test("axe finds nothing in the gallery", async ({ page }) => {
      await open(page);
      await page.locator(".bar .pattern").click();
      await expect(page.locator("[data-pattern] img").first()).toBeVisible();
      expect(await complaints(page)).toBe("");
      await page.getByLabel("Search patterns").fill("debezium");
      await expect(page.locator(".why").first()).toBeVisible();
      expect(await complaints(page)).toBe("");
    });

    test("axe finds nothing in the dialog for sharing, on none of its pages", async ({ page }) => {
      await open(page, `${written(TROUBLED)}&b=1&t=1.4s`);
      await page.keyboard.press("s");
      // The page below the dialog is inactive. There are many elements, and an animated picture.
      test.slow();
      for (const name of ["Link", "Picture", "Animation", "Export"]) {
        await page.getByRole("tab", { name, exact: true }).click();
        if (name !== "Link") await expect(page.locator(".share .shown")).toBeVisible();
        expect(await complaints(page, "#share-dialog"), name).toBe("");
      }
      await page.getByLabel("to", { exact: true }).fill("soon");
      await page.keyboard.press("Enter");
      await expect(page.locator(".share .refusal")).toBeVisible();
      expect(await complaints(page, "#share-dialog")).toBe("");
    });

    test("axe finds nothing in an embedded page", async ({ page }) => {
      await open(page, `${written(TROUBLED)}&embed=1&b=1&t=1.4s`);
      await expect(page.locator(".app.embed [data-node]").first()).toBeVisible();
      expect(await complaints(page)).toBe("");
    });

    test("axe finds nothing in a changed design with measured times", async ({ page }) => {
      const service = "service web workers=1 measured=10ms/12ms\n  on show: work 30ms\n";
      await open(page, written(`faultline 3\npattern design\nload users open 20/s\n  do web.show\n${service}until 9s\n`));
      await page.locator("#stage").press("End");
      await turnTo(page, "Design");
      await page.locator('[data-node="web"] .body').click();
      await page.locator("#set-workers").fill("2");
      await page.keyboard.press("Enter");
      expect(await complaints(page)).toBe("");
      await turnTo(page, "Break");
      await expect(page.getByRole("button", { name: /^changed from/ })).toBeVisible();
      await page.locator("#stage").press("End");
      await show(page, "Design");
      await page.locator(".services .go").click();
      await expect(page.locator(".finding")).toHaveCount(1);
      expect(await complaints(page)).toBe("");
    });

    test("axe finds nothing in the menu and the recent scenarios", async ({ page }) => {
      await open(page);
      await page.getByLabel("Title", { exact: true }).fill("A title");
      await page.keyboard.press("Enter");
      await page.locator("#more-button").click();
      await expect(page.getByRole("menuitem").first()).toBeVisible();
      expect(await complaints(page, "#more")).toBe("");
      await page.getByRole("menuitem", { name: "Recent…" }).click();
      await expect(page.locator(".recent img")).toHaveCount(1);
      expect(await complaints(page, "#recent")).toBe("");
      await page.getByRole("button", { name: "Remove A title" }).click();
      await expect(page.getByRole("button", { name: "Restore A title" })).toBeVisible();
      expect(await complaints(page, "#recent")).toBe("");
    });

    test("axe finds nothing in the documentation", async ({ page }) => {
      await open(page);
      await show(page, "About");
      await expect(page.getByRole("heading", { name: "Sources" })).toBeVisible();
      expect(await complaints(page)).toBe("");
    });

    test("axe finds nothing with every impairment, and everything open", { tag }, async ({ page }) => {
      await open(page, `${written(TROUBLED)}&b=1&t=1.4s`);
      await show(page, "Faults");
      await page.locator("summary", { hasText: "several" }).click();
      await page.getByRole("button", { name: "Compare with trunk" }).click();
      await expect(page.locator(".compared")).toBeVisible();
      expect(await complaints(page)).toBe("");
      await runUntil(page, "anything is broken or 2s");
      await expect(page.locator("#until-told")).toHaveText(/does not become true/);
      expect(await complaints(page, ".until-box")).toBe("");
      await page.keyboard.press("Escape");
      await menu(page, "n1");
      for (const group of ["Speed", "Clock", "Timers"]) {
        const summary = page.locator(".menu summary", { hasText: group });
        if (await summary.count()) await summary.click();
        expect(await complaints(page, ".menu"), group).toBe("");
      }
      expect(await complaints(page)).toBe("");
    });
  });
}

for (const colorScheme of ["light", "dark"]) {
  test.describe(`in forced colours, ${colorScheme}`, () => {
    test.use({ colorScheme, contextOptions: { forcedColors: "active", reducedMotion: "reduce" } });

    test("axe finds nothing, and filled shapes and switches are visible", async ({ page }) => {
      await open(page, `${written(TROUBLED)}&b=1&t=1.4s`);
      expect(await complaints(page)).toBe("");
      await show(page, "Setup");
      for (const part of ["#share", ".switch input:checked", '[role="tab"][aria-selected="true"]']) {
        expect(await contrastIn(page.locator(`${part}:visible`).first()), part).toBeGreaterThan(4.5);
      }
    });
  });
}

/**
 * The contrast between the lightest and the darkest pixel of an element without its edge, as
 * defined by WCAG.
 */
async function contrastIn(locator) {
  const png = await locator.screenshot();
  return locator.page().evaluate(async (bytes) => {
    const picture = await createImageBitmap(new Blob([Uint8Array.from(bytes)], { type: "image/png" }));
    const edge = 4;
    const canvas = new OffscreenCanvas(picture.width - 2 * edge, picture.height - 2 * edge);
    const pen = canvas.getContext("2d");
    pen.drawImage(picture, -edge, -edge);
    const { data } = pen.getImageData(0, 0, canvas.width, canvas.height);
    const linear = (part) => (part <= 10 ? part / 3294 : ((part / 255 + 0.055) / 1.055) ** 2.4);
    const lights = [];
    for (let i = 0; i < data.length; i += 4) {
      lights.push(0.2126 * linear(data[i]) + 0.7152 * linear(data[i + 1]) + 0.0722 * linear(data[i + 2]));
    }
    return (Math.max(...lights) + 0.05) / (Math.min(...lights) + 0.05);
  }, [...png]);
}
