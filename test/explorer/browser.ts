/** One browser for the tests of a file, and the explorer's page as the built command gives it. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { fileURLToPath, pathToFileURL } from "node:url";
import type { Browser, Page } from "playwright-core";
import { afterAll, beforeAll, expect, onTestFinished } from "vitest";
import { file } from "../cli/run.ts";
import { launchChromium, PAGE_TIMEOUT_MS } from "../tools/chromium.ts";

/** Playback leaves time to read each step. With this clock it plays the same steps much sooner. */
const FAST_CLOCK = `{
  const [now, request] = [performance.now.bind(performance), requestAnimationFrame];
  performance.now = () => 30 * now();
  window.requestAnimationFrame = (tick) => request((time) => tick(30 * time));
  const repeat = setInterval;
  window.setInterval = (tick, delay) => repeat(tick, delay / 30);
}`;

export function pathOf(name: string): string {
  return fileURLToPath(new URL(`../../${name}`, import.meta.url));
}

function explore(args: readonly string[]) {
  const words = [pathOf("dist/cli/main.js"), "explore", "--no-open", ...args];
  return spawn(process.execPath, words, { stdio: ["ignore", "pipe", "inherit"] });
}

/** The URL that `quorate explore ARGS` prints. The server ends with the test. */
export async function served(...args: readonly string[]): Promise<string> {
  const server = explore(args);
  onTestFinished(() => void server.kill());
  const [line] = await Promise.race([once(server.stdout, "data"), once(server, "exit")]);
  return /http:\S+/.exec(String(line))?.[0] ?? "";
}

/** The URL of the file that `quorate explore ARGS --out NAME` writes. */
export async function written(name: string, ...args: readonly string[]): Promise<string> {
  expect(await once(explore([...args, "--out", file(name)]), "exit")).toEqual([0, null]);
  return pathToFileURL(file(name)).href;
}

export async function click(page: Page, name: string): Promise<void> {
  await page.getByRole("button", { name, exact: true }).first().click();
}

/**
 * Call it in a `describe`. Its result opens a URL, or a fragment of the plain page, as another user
 * would see it. An uncaught error in that page fails the test.
 */
export function suiteBrowser(): (url: string, script?: string) => Promise<Page> {
  let browser: Browser;
  let plain: string;
  beforeAll(async () => {
    [browser, plain] = await Promise.all([launchChromium(), written("index.html")]);
  });
  afterAll(() => browser?.close());
  return async (url, script = FAST_CLOCK) => {
    const context = await browser.newContext({ viewport: { width: 1440, height: 900 } });
    const errors: string[] = [];
    onTestFinished(async () => {
      await context.close();
      expect(errors).toEqual([]);
    });
    context.setDefaultTimeout(PAGE_TIMEOUT_MS);
    await context.addInitScript(script);
    const page = await context.newPage();
    page.on("pageerror", (error) => errors.push(error.message));
    // The server answers with status 500 while a user's file does not build.
    page.on("console", (line) => {
      if (line.type() === "error" && !line.text().includes("status of 500"))
        errors.push(line.text());
    });
    await page.goto(/^(#|$)/.test(url) ? plain + url : url);
    return page;
  };
}
