/** The live page of a cluster, in a real browser. */
import * as Effect from "effect/Effect";
import type { Browser } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { Service } from "../../../service/service.ts";
import { hasChromium, launchChromium, PAGE_TIMEOUT_MS } from "../../tools/chromium.ts";
import { cleanUp, cluster, inOrder } from "../in-process.ts";

describe.runIf(hasChromium)("the page of a cluster", () => {
  let browser: Browser;
  let services: readonly Service[];
  beforeAll(async () => {
    services = await cluster();
    browser = await launchChromium();
  }, PAGE_TIMEOUT_MS);
  afterAll(async () => {
    await browser?.close();
    await cleanUp();
  });

  it("asks for a token, shows all servers, and keeps nothing", {
    timeout: PAGE_TIMEOUT_MS,
  }, async () => {
    const [leader, follower] = await inOrder(services);
    const page = await browser.newPage();
    page.setDefaultTimeout(PAGE_TIMEOUT_MS);
    const faults: string[] = [];
    page.on("console", (it) => it.type() === "error" && faults.push(it.text()));
    page.on("pageerror", (error) => faults.push(error.message));
    const asked = new Set<string>();
    page.on("request", (request) => asked.add(new URL(request.url()).origin));
    await page.goto(follower.api.url);
    await page.getByLabel("Token").fill("wrong");
    await page.getByRole("button").click();
    await page.getByText("This token is unknown.").waitFor();
    await page.getByLabel("Token").fill("read");
    await page.getByRole("button").click();
    const { term } = await Effect.runPromise(leader.server.status);
    const { id } = leader.server;
    await page.getByText(`${id} leads term ${term}, and all servers answer.`).waitFor();
    const rows = await page.locator("tbody tr").allInnerTexts();
    expect(rows.map((row) => row.slice(0, 2))).toEqual(["n1", "n2", "n3"]);
    expect(rows.find((row) => row.startsWith(id))).toContain("leader");
    await page.getByText(`${id} leads term ${term}`, { exact: true }).waitFor();

    const kept = await page.evaluate(
      "[localStorage.length, sessionStorage.length, document.cookie]",
    );
    expect(kept).toEqual([0, 0, ""]);
    expect([...asked]).toEqual([follower.api.url]);
    // The refusals for want of a token are all that the browser complains of.
    expect(faults.filter((it) => !it.includes("401"))).toEqual([]);
    const shots = process.env["QUORATE_SCREENSHOTS"];
    for (const colorScheme of shots === undefined ? [] : (["light", "dark"] as const)) {
      await page.emulateMedia({ colorScheme });
      await page.screenshot({ path: `${shots}/cluster-${colorScheme}.png` });
    }
  });

  it("runs no script but its own", { timeout: PAGE_TIMEOUT_MS }, async () => {
    const [server] = await inOrder(services);
    const page = await browser.newPage();
    await page.goto(`${server.api.url}/docs`);
    const blocked = page.waitForEvent("console", (it) => it.text().includes("Security Policy"));
    await page.evaluate(`{
      const script = document.createElement("img");
      script.src = "http://127.0.0.1:1/x.png";
      document.body.append(script);
    }`);
    await blocked;
  });
});
