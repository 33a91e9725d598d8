/** `quorate explore FILE.ts` in a real browser. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { fileURLToPath } from "node:url";
import { expect, it, onTestFinished } from "vitest";
import { file } from "../cli/run.ts";
import { hasChromium, launchChromium, PAGE_TIMEOUT_MS } from "../tools/chromium.ts";
import { writeProject } from "../tools/typescript-project.ts";

const pathOf = (name: string): string => fileURLToPath(new URL(`../../${name}`, import.meta.url));

/** The page of a file, after a click on its check. */
async function checkedPage(protocol: string) {
  const words = [pathOf("cli/main.ts"), "explore", "--no-open", protocol];
  const server = spawn(process.execPath, words, { stdio: ["ignore", "pipe", "inherit"] });
  onTestFinished(() => void server.kill());
  const [line] = await Promise.race([once(server.stdout, "data"), once(server, "exit")]);
  const browser = await launchChromium();
  onTestFinished(() => browser.close());
  const page = await browser.newPage();
  page.setDefaultTimeout(PAGE_TIMEOUT_MS);
  await page.goto(/http:\S+/.exec(String(line))?.[0] ?? "");
  await page.getByRole("button", { name: "Check every interleaving" }).click();
  return page;
}

it.skipIf(!hasChromium)("the page shows Sets and Maps, and plays a lost message", async () => {
  const source = `import { outbox, bounds as two } from ${JSON.stringify(pathOf("examples/protocols/outbox.ts"))};
    export const protocol = outbox({ sendsOnce: true });
    export const bounds = { ...two, inputs: { place: 1 } };`;
  const page = await checkedPage(file("once.mjs", source));
  expect(await page.getByLabel("Steps", { exact: true }).textContent()).toContain(
    "lost on the way",
  );
  expect(await page.getByLabel("billing").textContent()).toContain("handledSet {}chargesMap {}");
});

it.skipIf(!hasChromium)("the page checks a protocol of a TypeScript project", async () => {
  // This entry needs Node, so the page gets the part of it that concerns protocols.
  const more = `export { toAll } from ${JSON.stringify(pathOf("model-checker/index.ts"))};`;
  const page = await checkedPage(writeProject(file("project"), "module", more));
  expect(await page.getByText(/Every property|failed/).textContent()).toMatch(
    /^Every property holds in all 3/,
  );
});

it.skipIf(!hasChromium)('the page says "Tested" if it cannot try every order', async () => {
  const source = `const keys = [..."abcdefghi"];
    export const protocol = {
      processes: { x: {} },
      inputs: (_name, state) => keys.filter((key) => !(key in state)),
      step: (_name, state, { input }) => ({ next: { ...state, [input]: true } }),
      always: { fine: { over: "process", holds: () => true } },
    };`;
  const page = await checkedPage(file("nine-keys.mjs", source));
  expect(await page.getByText(/Tested|Every property|failed|are more/).textContent()).toMatch(
    /^Tested: no violation in 512 states.*To get "Verified"/,
  );
});
