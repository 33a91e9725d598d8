/** `quorate explore FILE.ts` in a real browser. */
import { describe, expect, it } from "vitest";
import { RING } from "../cli/check/ring.ts";
import { file, quorate } from "../cli/run.ts";
import { hasChromium } from "../tools/chromium.ts";
import { writeProject } from "../tools/typescript-project.ts";
import { pathOf, served, suiteBrowser } from "./browser.ts";

/** The client asks again and again, and the server always says that it is busy. */
const busyServer = (more = "") => `export const protocol = {
  processes: { client: "idle", server: "up" },
  inputs: (_name, state) => (state === "idle" ? ["ask"] : []),
  step: (name, state) =>
    name === "server"
      ? { next: state, sent: [{ to: "client", message: "busy" }] }
      : { next: "waiting", sent: [{ to: "server", message: "request" }] },
  always: { "the server is up": { over: "process", holds: (state) => state !== "down" } },
  eventually: { "it is answered": { over: "process", holds: (state) => state !== "waiting" } },
};
${more}`;

describe.skipIf(!hasChromium)("a user's protocol", () => {
  const visit = suiteBrowser();
  const pageOf = async (...args: string[]) => visit(await served(...args), "");

  /** The page of a file, after a click on its check. */
  async function checkedPage(protocol: string) {
    const page = await pageOf(protocol);
    await page.getByRole("button", { name: "Check every interleaving" }).click();
    return page;
  }

  it("the page shows Sets and Maps, and plays a lost message", async () => {
    const source = `import { outbox, bounds as two } from ${JSON.stringify(pathOf("examples/protocols/outbox.ts"))};
    export const protocol = outbox({ sendsOnce: true });
    export const bounds = { ...two, inputs: { place: 1 } };`;
    const page = await checkedPage(file("once.mjs", source));
    expect(await page.getByLabel("Steps", { exact: true }).textContent()).toContain(
      "lost on the way",
    );
    expect(await page.getByLabel("billing").textContent()).toContain("handledSet {}chargesMap {}");
  });

  it("the current step of a deep run is on the screen, beside its arrow", async () => {
    const page = await checkedPage(file("ring.mjs", RING));
    await page.setViewportSize({ width: 1440, height: 900 });
    await page.getByText("34 steps violate").waitFor();
    await page.getByLabel("Pause").click();
    await page.getByLabel("Time").fill("34");
    await page.getByText("Violated: quiet").waitFor();
    const current = page.locator(".steps [aria-current]");
    expect(await current.textContent()).toContain("34. a: shout");
    const [step, dot] = [
      await current.boundingBox(),
      await page.locator(".run .dot").last().boundingBox(),
    ];
    const footer = await page.locator("footer").boundingBox();
    expect(step!.y + step!.height).toBeLessThanOrEqual(footer!.y);
    expect(Math.abs(dot!.y + dot!.height / 2 - step!.y - step!.height / 2)).toBeLessThan(3);
    expect(await page.locator(".run .arrow").count()).toBe(32);
  });

  it("the page checks a protocol of a TypeScript project", async () => {
    // This entry needs Node, so the page gets the part of it that concerns protocols.
    const more = `export { toAll } from ${JSON.stringify(pathOf("model-checker/index.ts"))};`;
    const page = await checkedPage(writeProject(file("project"), "module", more));
    expect(await page.getByText(/Every property|failed/).textContent()).toMatch(
      /^Every property holds in all 3/,
    );
  });

  it('the page says "Tested" if it cannot try every order', async () => {
    const source = `const keys = [..."abcdefghi"];
    export const protocol = {
      processes: { x: {} },
      inputs: (_name, state) => keys.filter((key) => !(key in state)),
      step: (_name, state, { input }) => ({ next: { ...state, [input]: true } }),
      always: { fine: { over: "process", holds: (state) => !("z" in state) } },
    };`;
    const page = await checkedPage(file("nine-keys.mjs", source));
    expect(await page.getByText(/Tested|Every property|failed|are more/).textContent()).toMatch(
      /^Tested: no violation in 512 states.*To get "Verified"/,
    );
  });

  it("the page marks the steps that repeat, until the user branches", async () => {
    const page = await checkedPage(
      file("busy.mjs", busyServer("export const bounds = { loss: false };")),
    );
    expect(await page.getByRole("alert").textContent()).toContain("Steps 2 to 3 repeat for ever");
    expect(await page.locator(".steps .is-cycle").count()).toBe(2);
    expect(await page.locator(".properties .is-broken").textContent()).toContain("it is answered");

    await page.waitForURL(/\+0\.1/);
    await page.reload();
    await page.getByRole("button", { name: /^3\. / }).click();
    expect(await page.getByRole("alert").textContent()).toContain("Steps 2 to 3 repeat for ever");

    await page.getByLabel("server").getByRole("button").click();
    expect(await page.locator(".properties .is-open").textContent()).toContain("it is answered");
    expect(await page.getByRole("alert").count()).toBe(0);
  });

  it("the page plays a saved dead end, and notices its fix", async () => {
    const silent = busyServer(
      'export const bounds = { network: "unordered-duplicating" };',
    ).replace('[{ to: "client", message: "busy" }]', "[]");
    const [protocol, trace] = [file("lossy.mjs", silent), file("lossy.json")];
    await quorate(["check", protocol, "--trace", trace]);
    const page = await pageOf(protocol, "--replay", trace);
    expect(await page.getByRole("alert").textContent()).toMatch(/The run ends after step \d/);
    expect(await page.locator(".steps .lasso").textContent()).toBe("Nothing more has to happen.");

    file("lossy.mjs", silent.replace('state !== "waiting"', "true"));
    await page.waitForURL(/\+0\./);
    await page.reload();
    await page.locator(".properties .is-open").waitFor();
  });

  it("the page plays a random run within its saved bounds", async () => {
    const source = `import { protocol as durable } from ${JSON.stringify(pathOf("examples/protocols/two-phase-commit.ts"))};
    const { restart, ...forgetful } = durable;
    export const protocol = forgetful;`;
    const [protocol, trace] = [file("forgets.mjs", source), file("forgets.json")];
    const flags = ["--random", "--seed", "1", "--crashes", "1", "--trace", trace];
    const { stdout } = await quorate(["check", protocol, ...flags]);
    const words = /quorate explore (.*)/.exec(stdout)?.[1]?.split(" ") ?? [];
    expect(words).toEqual([protocol, "--replay", trace]);

    const page = await pageOf(...words);
    expect(await page.getByRole("alert").textContent()).toContain("Violated: all decide alike");
    expect(await page.getByLabel("Steps", { exact: true }).textContent()).toContain("crashes");
  });
});
