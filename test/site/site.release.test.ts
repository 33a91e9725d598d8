/** The site as `npm run site` builds it: every link leads somewhere, and it needs no other host. */
import { execFileSync } from "node:child_process";
import { existsSync, globSync, readFileSync, statSync } from "node:fs";
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { extname, join } from "node:path";
import type { Browser, Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { hasChromium, launchChromium, PAGE_TIMEOUT_MS } from "../tools/chromium.ts";
import { linkErrors } from "./links.ts";

const ROOT = join(import.meta.dirname, "../..");
const DIST = join(ROOT, "docs/site/dist");
const texts = new Map<string, string | null>();

/** The text of a file of the site, or null. */
function read(path: string): string | null {
  const file = join(DIST, path);
  if (!texts.has(path)) {
    const isFile = existsSync(file) && statSync(file).isFile();
    texts.set(path, isFile ? readFileSync(file, "utf8") : null);
  }
  return texts.get(path) ?? null;
}

const lockTime = (): number => statSync(join(ROOT, "docs/site/package-lock.json")).mtimeMs;
const lockTimeBefore = lockTime();

beforeAll(() => {
  execFileSync(process.execPath, ["docs/site/build.ts"], { cwd: ROOT, stdio: "pipe" });
});

it("the build does not write its lock file, which would make a release check void", () => {
  expect(lockTime()).toBe(lockTimeBefore);
});

describe("the pages of the site", () => {
  it("have no dead link, and load nothing from elsewhere", () => {
    const pages = globSync("**/*.html", { cwd: DIST });
    expect(pages.length).toBeGreaterThan(100);
    expect(pages.flatMap((page) => linkErrors(page, read))).toEqual([]);
  });
});

const TYPES: Readonly<Record<string, string>> = {
  ".html": "text/html",
  ".js": "text/javascript",
  ".css": "text/css",
};

describe.skipIf(!hasChromium)("in a browser, below any path, the site", () => {
  const base = "/some/path/";
  const errors: string[] = [];
  let server: Server;
  let browser: Browser;
  let origin = "";

  beforeAll(async () => {
    server = createServer(({ url = "" }, response) => {
      const path = new URL(url, origin).pathname
        .replace(base, "")
        .replace(/(^|\/)$/, "$1index.html");
      const text = url.startsWith(base) ? read(path) : null;
      const type = TYPES[extname(path)] ?? "application/octet-stream";
      response.writeHead(text === null ? 404 : 200, { "content-type": type }).end(text);
    });
    await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
    origin = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    browser = await launchChromium();
  });
  afterAll(async () => {
    await browser?.close();
    server?.close();
    expect(errors).toEqual([]);
  });

  async function visit(path: string, javaScriptEnabled = true): Promise<Page> {
    const context = await browser.newContext({ javaScriptEnabled });
    context.setDefaultTimeout(PAGE_TIMEOUT_MS);
    const page = await context.newPage();
    page.on("pageerror", (error) => errors.push(error.message));
    page.on("console", (line) => line.type() === "error" && errors.push(line.text()));
    page.on("request", (request) => {
      const url = request.url();
      if (!url.startsWith(origin) && !/^(?:data|blob):/.test(url)) errors.push(url);
    });
    await page.goto(origin + base + path);
    return page;
  }

  it("starts with a stale read that plays by itself", async () => {
    const page = await visit("");
    const alert = page.getByRole("alert");
    expect(await alert.textContent()).toContain("Reads Are Linearizable");
  });

  it("is one click away from a shared run", async () => {
    const page = await visit("#3~t1");
    await page.getByRole("link", { name: "Documentation" }).click();
    await page.waitForURL(/overview/);
  });

  it("leads from its pages to the explorer, which is as dark as they are", async () => {
    const page = await visit("docs/kernel.html");
    await page.getByRole("switch").first().click();
    await page.getByRole("link", { name: "Explorer" }).first().click();
    await page.getByRole("button", { name: "Copy link" }).waitFor();
    const colours = await page.locator("html").getAttribute("style");
    expect(colours).toContain("color-scheme: dark");
  });

  it("finds pages by their words", async () => {
    const page = await visit("docs/kernel.html");
    await page
      .getByRole("button", { name: /search/i })
      .first()
      .click();
    await page.getByRole("searchbox").fill("tls");
    const first = page.getByRole("option").first().getByRole("link");
    expect(await first.getAttribute("href")).toMatch(/docs\/(?!command-line|lists)/);
    await page.getByRole("searchbox").fill("circuit breaker");
    await page
      .getByRole("option", { name: /When to use what/ })
      .first()
      .click();
    await page.waitForURL(/examples\//);
  });

  it("has no page of the manual that is wider than a phone or a desktop", async () => {
    // The pages are laid out without their scripts, and load sooner.
    const page = await visit("overview.html", false);
    const wide: string[] = [];
    for (const name of globSync(["docs/*.md", "docs/lists/*.md"], { cwd: ROOT }).sort()) {
      await page.goto(origin + base + name.replace("README", "index").replace(/md$/, "html"));
      for (const width of [390, 1366]) {
        await page.setViewportSize({ width, height: 800 });
        const used = Number(await page.evaluate("document.documentElement.scrollWidth"));
        if (used > width) wide.push(`${name} at ${width}`);
      }
    }
    expect(wide).toEqual([]);
  });
});
