// Files that the page saves. Firefox's driver does not report the download of a blob, so there the tests read the blob.

import { readFile } from "node:fs/promises";
import { test } from "@playwright/test";

/** Runs in Firefox before the page: passes each blob that a link would save to `window.reportDownload`. */
export function interceptDownloads() {
  const blobs = new Map();
  const { createObjectURL } = URL;
  URL.createObjectURL = (blob) => {
    const address = createObjectURL(blob);
    blobs.set(address, blob);
    return address;
  };

  const intercept = (event) => {
    const link = event.target.closest?.("a[download]");
    if (!blobs.has(link?.href)) return;
    event.preventDefault();
    const reader = new FileReader();
    reader.onload = () => window.reportDownload?.({ name: link.download, base64: reader.result.split(",")[1] });
    reader.readAsDataURL(blobs.get(link.href));
  };
  addEventListener("click", intercept);

  // The click of a link outside the document does not reach the window.
  HTMLAnchorElement.prototype.click = function () {
    if (!this.isConnected) this.addEventListener("click", intercept);
    HTMLElement.prototype.click.call(this);
  };
}

/** The name and the bytes of the file that `press` saves. */
export async function downloaded(page, press) {
  if (test.info().project.name !== "firefox") {
    const [download] = await Promise.all([page.waitForEvent("download"), press()]);
    return { name: download.suggestedFilename(), bytes: await readFile(await download.path()) };
  }

  await page.evaluate(() => {
    window.nextDownload = new Promise((resolve) => {
      window.reportDownload = resolve;
    });
  });
  await press();
  const { name, base64 } = await page.evaluate(() => window.nextDownload);
  return { name, bytes: Buffer.from(base64, "base64") };
}
