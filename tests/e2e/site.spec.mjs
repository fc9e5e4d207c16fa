// The published site has older releases in folders below the newest one. Each has its own service
// worker and cache.

import { cp, mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test, expect, running } from "./fixtures.mjs";
import { DIST, start } from "./server.mjs";

// The test's own host counts as another one, and is stopped half-way.
test.use({ serviceWorkers: "allow", tolerant: true });

test("releases on one site keep their own pages offline @chromium", async ({ page }) => {
  const folder = await mkdtemp(join(tmpdir(), "faultline-"));
  const releases = { newest: "", older: "engine/2/" };
  const html = await readFile(join(DIST, "index.html"), "utf8");
  for (const [name, path] of Object.entries(releases)) {
    await cp(DIST, join(folder, path), { recursive: true });
    await writeFile(join(folder, path, "index.html"), html.replace("<html", `<html data-release="${name}"`));
    // The host would prefer a compressed copy of the unchanged file.
    await rm(join(folder, path, "index.html.br"), { force: true });
  }
  const host = await start(0, folder);
  const visit = async (name, path) => {
    await page.goto(`${host.url}${path}index.html`);
    await expect(page.locator("html")).toHaveAttribute("data-release", name);
    await running(page);
  };
  try {
    for (const [name, path] of Object.entries(releases)) {
      await visit(name, path);
      await expect(page.locator("html")).toHaveAttribute("data-offline", "ready");
    }
    await host.stop();
    for (const [name, path] of Object.entries(releases)) await visit(name, path);
  } finally {
    await host.stop().catch(() => {});
    await rm(folder, { recursive: true });
  }
});
