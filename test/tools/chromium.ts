/** The browser of this machine, for tests of pages. */
import { existsSync } from "node:fs";
import { delimiter, join } from "node:path";
import { type Browser, type BrowserContext, chromium } from "playwright-core";

/** Far beyond what a page takes, in milliseconds: a busy machine fails no test. */
export const PAGE_TIMEOUT_MS = 300_000;

const NAMES = ["chromium", "chromium-browser", "google-chrome"];
const executablePath = (process.env["PATH"] ?? "")
  .split(delimiter)
  .flatMap((folder) => NAMES.map((name) => join(folder, name)))
  .find((path) => existsSync(path));

/** False: pages are not tested. */
export const hasChromium = executablePath !== undefined;
if (!hasChromium) {
  console.warn("No page is tested: no chromium is in PATH. Install it to test them.");
}

const LAUNCH = {
  executablePath: executablePath as string,
  args: ["--no-sandbox"],
  timeout: PAGE_TIMEOUT_MS,
};

export function launchChromium(): Promise<Browser> {
  return chromium.launch(LAUNCH);
}

/** A browser that keeps its data in `folder`. */
export async function launchProfile(folder: string): Promise<BrowserContext> {
  const context = await chromium.launchPersistentContext(folder, LAUNCH);
  context.setDefaultTimeout(PAGE_TIMEOUT_MS);
  return context;
}
