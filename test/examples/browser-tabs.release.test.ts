/** The example of three tabs in Chromium, by the command of its page. */
import { spawn } from "node:child_process";
import { join } from "node:path";
import type { BrowserContext, Page } from "playwright-core";
import { expect, it, onTestFinished } from "vitest";
import { hasChromium, launchProfile } from "../tools/chromium.ts";
import { freePort } from "../tools/free-port.ts";
import { until } from "../tools/until.ts";
import { ESBUILD, NAMES, projectOf, startClients, wordsAfter } from "./list-clients.ts";

/** Gives kill -9 to all processes of this browser. */
async function kill(context: BrowserContext): Promise<void> {
  const session = await context.browser()?.newBrowserCDPSession();
  const closed = context.waitForEvent("close");
  const { processInfo = [] } = (await session?.send("SystemInfo.getProcessInfo")) ?? {};
  const browser = processInfo.find(({ type }) => type === "browser");
  process.kill(-(browser?.id as number), "SIGKILL");
  await closed;
  await context.close();
}

it.skipIf(!hasChromium)("its history is linearizable when a tab or the browser dies", async () => {
  const cwd = projectOf("browser-tabs");
  const port = `${await freePort()}`;
  const words = wordsAfter("npx esbuild main.ts").map((it) => it.replace("8000", port));
  const site = spawn(ESBUILD, words, { cwd, stdio: ["pipe", "ignore", "ignore"] });
  onTestFinished(() => void site.kill());
  const url = `http://127.0.0.1:${port}/`;
  await until(() => fetch(url).catch(() => false));

  let context = await launchProfile(join(cwd, "profile"));
  onTestFinished(() => context.close());
  const tabs = new Map<string, Page>();
  const tab = (id: string) => tabs.get(id) as Page;
  async function open(id: string, text = `This tab is ${id}.`): Promise<void> {
    const page = await context.newPage();
    await page.goto(url);
    await page.getByText(text).waitFor();
    tabs.set(id, page);
  }

  for (const id of NAMES) await open(id);
  await open("fourth", "Three tabs are open already");
  const clients = startClients(async (id, command) => {
    const call = command === null ? "read()" : `propose(${JSON.stringify(command)})`;
    return tab(id).evaluate(
      `import("./main.js").then(({ server }) => server.${call}.catch(({ name }) => ({ name })))`,
    );
  });
  await clients.progress();

  const victim = clients.leader();
  const crashed = tab(victim).waitForEvent("crash");
  (await context.newCDPSession(tab(victim))).send("Page.crash").catch(() => {});
  await crashed;
  await clients.progress(NAMES.filter((id) => id !== victim));
  await open(victim);
  await clients.progress();

  // If tabs write at the same time, only some kills make Chromium delete the database.
  for (let kills = 0; kills < 6; kills++) {
    await kill(context);
    context = await launchProfile(join(cwd, "profile"));
    for (const id of NAMES) await open(id);
    await clients.progress();
  }
  const notes = await clients.check();

  const leader = clients.leader();
  await tab(leader).getByLabel("Note").fill("<b>typed</b>");
  await tab(leader).getByRole("button").click();
  for (const id of NAMES) {
    await tab(id).getByText("<b>typed</b>").waitFor();
    await tab(id).getByText(`The leader is ${leader}.`).waitFor();
    expect(await tab(id).locator("li").allTextContents()).toEqual([...notes, "<b>typed</b>"]);
  }
});
