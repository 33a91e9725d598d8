/** The bundled kernel computes the same states and effects on Node and in Chromium. */
import { execFileSync } from "node:child_process";
import { expect, it, onTestFinished } from "vitest";
import { hasChromium, launchChromium, PAGE_TIMEOUT_MS } from "../../tools/chromium.ts";
import { bundle, expectedLine, SEED } from "./bundle.ts";
import { workload } from "./workload.ts";

it("the workload commits, reads, reconfigures and installs snapshots, and its seed matters", () => {
  const { digest, seen } = workload(SEED);
  const wanted = ["command", "configuration", "read-ready", "send-snapshot", "install-snapshot"];
  expect(seen).toEqual(expect.arrayContaining(wanted));
  expect(workload(SEED + 1).digest).not.toBe(digest);
});

it("the bundle gives the digest of the sources on Node", () => {
  const printed = execFileSync(process.execPath, [], { input: bundle(), encoding: "utf8" });
  expect(printed.trim()).toBe(expectedLine());
});

it.skipIf(!hasChromium)("the bundle gives the same digest in Chromium", async () => {
  const browser = await launchChromium();
  onTestFinished(() => browser.close());
  const page = await browser.newPage();
  const [printed] = await Promise.all([
    page.waitForEvent("console", { timeout: PAGE_TIMEOUT_MS }),
    page.evaluate(bundle()),
  ]);
  expect(printed.text()).toBe(expectedLine());
});
