/** In a real browser: the explorer shows the run that was asked for, or says why it cannot. */
import { readFileSync } from "node:fs";
import type { Locator, Page } from "playwright-core";
import { describe, expect, it } from "vitest";
import { withChecksum } from "../../explorer/model/checksum.ts";
import { file, quorate, refusalOf } from "../cli/run.ts";
import { hasChromium } from "../tools/chromium.ts";
import { click, pathOf, served, suiteBrowser, written } from "./browser.ts";

const CHECK = "Check every interleaving";
/** A violation of "Two-phase commit that forgets a promise", as 0.10.0 wrote it. */
const FORGOTTEN = "#two-phase-commit-forgets~2.0.4.1.6.2.3.7.7";

/** The process `a` takes one of `inputs`, and then throws in line 5. */
const ownProtocol = (inputs: string): string => `export const protocol = {
  processes: { a: "idle" as string },
  inputs: (_: string, state: string) => (state === "idle" ? ${inputs} : ["fail"]),
  step(_: string, state: string, { input }: { input: string }) {
    if (state !== "idle") throw new Error("it is too late");
    return { next: input };
  },
  always: { fine: { over: "process", holds: (state: string) => state !== "lost" } },
};`;

/** Holds back the result of a search until `release()` is called, as if the search were slow. */
const SLOW_SEARCH = `{
  const post = Worker.prototype.postMessage;
  Worker.prototype.postMessage = function (request) {
    if ("from" in request) return post.call(this, request);
    window.release = () => post.call(this, request);
    this.terminate = () => { window.isEnded = true; };
  };
}`;

const alertOf = (page: Page): Promise<string | null> =>
  page.getByRole("alert").first().textContent();
const positionOf = (page: Page): Promise<string | null> => page.locator("output").textContent();

async function press(page: Page, ...keys: readonly string[]): Promise<void> {
  await page.locator("output").waitFor();
  for (const key of keys) await page.keyboard.press(key);
}

async function openFile(page: Page, buffer: Buffer): Promise<void> {
  const given = { name: "run.trace", mimeType: "text/plain", buffer };
  await page.locator("input[type=file]").setInputFiles(given);
}

async function boxOf(locator: Locator) {
  const { x, y, width, height } = (await locator.boundingBox())!;
  return { left: x, right: x + width, top: y, bottom: y + height };
}

describe.skipIf(!hasChromium)("the explorer", () => {
  const visit = suiteBrowser();

  describe("shows no other run than that of a link", () => {
    it.each([
      ["3~t1%", "This link is damaged"],
      ["3~t1.d12v.", "This link is damaged"],
      ["3~t1.d23v", "This link is damaged: step 2 cannot happen."],
      ["no-such-story", 'there is no story "no-such-story"'],
      [withChecksum("3~t1.t2").slice(0, -3), "This link is damaged"],
      ["paxos~1.2.2.2)", "This link is damaged"],
      ["own~1.2", "a run of your own protocol"],
    ])("says what is wrong with %s, and keeps it in the URL", async (link, why) => {
      const page = await visit(`#${link}`);
      expect(await alertOf(page)).toContain(why);
      expect(await page.locator("main").count()).toBe(0);
      expect(new URL(page.url()).hash).toBe(`#${link}`);
    });

    it("does the same with links that are pasted into an open page", async () => {
      const page = await visit("");
      await page.locator("output").waitFor();
      await page.evaluate("location.hash = '3~t1%'");
      await page.getByText("This link is damaged").waitFor();
      await page.evaluate("location.hash = '3~t1'");
      await page.getByText("n1 runs for term 1.").waitFor();
      expect(await positionOf(page)).toBe("1 / 1");
    });

    it("says how far a whole link gets that no longer replays", async () => {
      const page = await visit(`#${withChecksum("3~c1.t1.t2")}`);
      expect(await alertOf(page)).toMatch(/no longer replays.*n1 is down/);
      expect(await positionOf(page)).toBe("1 / 1");
    });

    it.each([
      ["#3pc!vote-twice@3=ef85~t1.partition_n1_|_n2_n3.p1x*3d*1.heal&4_goal*3a*_One_more", "3 / 4"],
      ["#figure-8-overwritten!figure-8@4=bf29+3~t2", "4 / 4"],
      [`${FORGOTTEN}@2`, "2 / 9"],
    ])("opens %s, a link of 0.10.0", async (link, position) => {
      const page = await visit(link);
      expect(await positionOf(page)).toBe(position);
      expect(await page.locator(".notice").count()).toBe(0);
    });

    it("keeps a run of the user's protocol through edits of its file", async () => {
      const edit = (text: string): string => file("edited.ts", text);
      const url = await served(edit(ownProtocol('["prepare", "abort"]')));
      const page = await visit(url);
      const reloadWith = async (text: string): Promise<void> => {
        edit(text);
        await page.reload();
        await page.locator("output, .unopened").waitFor();
      };
      await click(page, "prepare");
      await page.waitForURL(/~/);

      await reloadWith("export const protocol = {\n  processes: ;");
      expect(await alertOf(page)).toMatch(/edited\.ts:2:\d+: ERROR/);
      await reloadWith('const a: number = 1;\n\nthrow new Error("not yet");');
      expect(await alertOf(page)).toMatch(/edited\.ts:3: not yet/);
      await reloadWith(ownProtocol('["abort"]'));
      expect(await alertOf(page)).toContain("step 1 of this link can no longer happen");
      await reloadWith(ownProtocol('["prepare"]').replace("next: input", 'next: "other"'));
      expect(await alertOf(page)).toContain("the same steps now lead to something else");
      await reloadWith(ownProtocol('["abort", "prepare"]'));
      expect(await page.locator(".current-step h2").textContent()).toBe("Step 1. a: prepare");
      expect(await page.getByRole("alert").count()).toBe(0);

      // A check is about the code that the page shows, and it locates a step that throws.
      edit(ownProtocol('["lost"]'));
      await click(page, CHECK);
      expect(await alertOf(page)).toMatch(/a step throws: it is too late.*edited\.ts:5: it is/s);

      expect(await alertOf(await visit(`${url}~0`))).toContain("this may be another run");
    });
  });

  describe("shows no other run than that of a file", () => {
    const saved = async (...flags: readonly string[]): Promise<string> => {
      await quorate(["check", ...flags, "--trace", file("run.trace")]);
      return readFileSync(file("run.trace"), "utf8");
    };

    it("refuses what replay refuses, and writes a page with any other run", async () => {
      const text = await saved("--bug", "vote-twice");
      const page = await visit("#3~t1");
      for (const [damaged, why] of [
        [text.replace(/.*\n$/, ""), "but nothing is violated"],
        [text.replace(/= \w{12}/, "= 000000000000"), "not 000000000000"],
        ["crash n1\ntimeout n1\ntimeout n2\n", "n1 is down"],
        ["", "found nothing"],
      ] as const) {
        const path = file("damaged.trace", damaged);
        const refusal = await refusalOf(["replay", path]);
        expect(await refusalOf(["explore", path])).toBe(refusal.replace("replay", "explore"));
        await openFile(page, Buffer.from(damaged));
        await page.getByRole("alert").getByText(why).waitFor();
        expect(await positionOf(page)).toBe("1 / 1");
      }
      await openFile(page, Buffer.from("timeout n2 = 000000000000"));
      await page.getByRole("alert").getByText("The recorded states were not checked").waitFor();
      const whole = await visit(await written("run.html", file("run.trace")));
      expect(await alertOf(whole)).toContain("Violated: ");
    });

    it("runs a list of actions on the cluster on which replay runs it", async () => {
      const text = "timeout n1\ndeliver n1 n2 request-vote\ndeliver n2 n1 request-vote-response\n";
      const [linked, opened] = [await visit(await served(file("a.txt", text))), await visit("#5")];
      await openFile(opened, Buffer.from(text));
      for (const page of [linked, opened]) {
        await page.getByText(/n1 leads term 1/).waitFor();
        expect(await page.getByLabel("CheckQuorum").isChecked()).toBe(true);
      }
    });

    it("turns the kernel's assertions off if the check did", async () => {
      const text = `quorate trace 2
        property none
        properties end-to-end
        bug leader-ignores-higher-term
        bound pre-vote false
        bound check-quorum false
        bound messages 9
        timeout n1
        deliver n1 n2 request-vote
        deliver n2 n1 request-vote-response
        timeout n2
        deliver n2 n1 request-vote`;
      const stepOf = async (link: string) => (await visit(link)).locator(".step").textContent();
      const url = await served(file("end-to-end.trace", text));
      expect(await stepOf(url)).not.toContain("contradicts itself");
      expect(await stepOf(url.replace(/v2:\w+:(.*)!~/, "$1~"))).toContain("contradicts itself");
    });

    it("marks a livelock, which no single step shows", async () => {
      await saved("--bug", "pre-vote-blocks-vote");
      const page = await visit(await served(file("run.trace")));
      expect(await alertOf(page)).toContain("Violated: Progress In Every Fair Run");
    });
  });

  describe("says nothing false", () => {
    it("names the bounds of a check as the command does", async () => {
      const source = `export { protocol } from ${JSON.stringify(pathOf("examples/protocols/outbox.ts"))};
        export const bounds = { network: "unordered-duplicating", inputs: { place: 1 } };`;
      const page = await visit(await served(file("outbox.mjs", source)));
      await click(page, CHECK);
      const status = await page.getByText("Bounds:").textContent();
      expect(status).toContain("messages may be duplicated or lost; 0 crashes; place: 1");
    });

    it("calls a check incomplete if the command does", async () => {
      const source = `export const protocol = {
        processes: { a: 0 },
        inputs: () => ["go"],
        step: () => ({ next: 1 }),
        always: { fine: { over: "process", holds: (count) => count < 2 } },
        sometimes: { two: { over: "process", holds: (count) => count === 2 } },
      };`;
      const page = await visit(await served(file("unreached.mjs", source)));
      await click(page, CHECK);
      expect(await page.getByText("Bounds:").textContent()).toMatch(/^Incomplete: .*two/);
    });

    it("cuts off and reconnects only the server that the user names", async () => {
      const page = await visit("#3");
      const off = () => page.locator(".is-off .face").allTextContents();
      await click(page, "Cut n1 off");
      await click(page, "Cut n2 off");
      expect(await off()).toEqual(["n1", "n2"]);
      await press(page, "1", "t");
      expect(await page.locator(".chip").count()).toBe(0);
      await click(page, "Cut n3 off");
      await page.getByText("n3 reaches nobody anyway").waitFor();
      await click(page, "Reconnect n1");
      expect(await off()).toEqual(["n2"]);
    });

    it("keeps a run marked as broken after its violation", async () => {
      const page = await visit(FORGOTTEN);
      const why = await alertOf(page);
      await page.getByLabel("a", { exact: true }).getByText("manager: committed").click();
      await page.getByRole("button", { name: "the violation" }).waitFor();
      expect(await alertOf(page)).toBe(`${why}Go to step 9, the violation`);
      expect(await page.locator(".properties .is-broken").textContent()).toBe("all decide alike");
    });

    it("counts the votes of voters, and states no rule for a rejected request", async () => {
      const page = await visit("#3");
      await page.getByLabel("One is a spare").check();
      await press(page, "t");
      expect(await page.locator(".vote").first().textContent()).toBe("1 of 2 votes");
      await press(page, "2", "s");
      const step = await page.locator(".step").textContent();
      expect(step).toContain("n2 rejects it");
      expect(step).not.toContain("The leader appends");
    });
  });

  describe("leaves the user her run", () => {
    it("ends a search when she changes the run", async () => {
      const page = await visit("#3!vote-twice", SLOW_SEARCH);
      await click(page, "Show me what it breaks");
      await page.getByLabel("Size").selectOption("5");
      expect(await page.evaluate("window.isEnded")).toBe(true);
    });

    it("only offers a counterexample if she has taken steps meanwhile, and undoes it", async () => {
      const page = await visit("#two-phase-commit-forgets", SLOW_SEARCH);
      await click(page, CHECK);
      for (const _ of [1, 2]) await page.locator(".choices .input").first().click();
      await page.evaluate("release()");
      await page.getByText("The shortest run").waitFor();
      expect(await positionOf(page)).toBe("2 / 2");
      await click(page, "Show that run");
      await page.locator("output").getByText("/ 9").waitFor();
      await press(page, "Control+z");
      expect(await positionOf(page)).toBe("2 / 2");
      await press(page, "Control+z");
      expect(await positionOf(page)).toBe("1 / 1");
    });

    it("stops playback when she goes to the last step, and free play when she undoes", async () => {
      const page = await visit("#3@0~t1.t2.t3", "");
      await press(page, " ", "End");
      await page.getByLabel("Play", { exact: true }).waitFor();
      expect(await positionOf(page)).toBe("3 / 3");
      await press(page, " ");
      await page.locator(".event").nth(4).waitFor();
      await press(page, "Control+z");
      expect(await page.getByLabel("Pause").count()).toBe(0);
    });

    it("takes the keys although a control has the focus", async () => {
      const page = await visit("#3", "");
      await page.getByLabel("PreVote").click();
      await press(page, "t", "ArrowLeft", " ");
      await page.getByText("n1 asks for pre-votes").waitFor();
      expect(await page.getByLabel("PreVote").isChecked()).toBe(true);
      const story = page.getByLabel("Story", { exact: true });
      await story.focus();
      await story.selectOption("first-election");
      await press(page, "ArrowRight", "End");
      expect(await story.inputValue()).toBe("first-election");
      expect(await positionOf(page)).toMatch(/^(\d+) \/ \1$/);
    });
  });

  describe("has what matters on the screen", () => {
    it("shows the current step beside long names, and a loss in its row", async () => {
      const source = `const names = [..."abcdef"].map((it) => "notification-service-" + it);
        export const protocol = {
          processes: Object.fromEntries(names.map((name) => [name, 0])),
          inputs: (name) => (name === names[0] ? ["send"] : []),
          step: (_, count) => ({ next: count + 1, sent: [{ to: names[5], message: count }] }),
          always: { fine: { over: "process", holds: (count) => count < 9 } },
        };`;
      const page = await visit(await served(file("long.mjs", source)));
      for (const _ of [1, 2, 3]) await click(page, "send");
      await page.getByRole("button", { name: "lose 0" }).click();
      const step = await boxOf(page.locator(".steps [aria-current]"));
      const cross = await boxOf(page.locator(".run .arrow path").last());
      expect(step.right).toBeLessThanOrEqual((await boxOf(page.locator("main"))).right);
      expect(step.right - step.left).toBeGreaterThan(400);
      expect(cross.top).toBeGreaterThan(step.top);
    });

    it("draws the loss of a message of Raft in its row", async () => {
      const page = await visit("#3~t1.t2.t3.x12v");
      const row = await boxOf(page.locator(".event.drop .row"));
      expect((await boxOf(page.locator(".lost"))).bottom).toBeGreaterThan(row.top);
    });

    it("scrolls the sidebar to a violation", async () => {
      const page = await visit("#3!vote-twice");
      await page.getByText("more, which hold").click();
      await page.locator(".sidebar").evaluate((it) => it.scrollTo(0, 300));
      await page.getByText("Check everything that can follow").dispatchEvent("click");
      const { top } = await boxOf(page.getByRole("alert"));
      expect(top).toBeGreaterThanOrEqual((await boxOf(page.locator(".sidebar"))).top);
    });

    it("takes no new term only if there is an old one, and then searches it", async () => {
      const page = await visit("#3");
      const terms = page.getByLabel("new terms");
      await page.getByText("Bounds", { exact: true }).click();
      const askForNone = async () => {
        await terms.fill("0");
        await terms.blur();
        return terms.inputValue();
      };
      expect(await askForNone()).toBe("1");
      // Only once: on busy cores, the search after two timeouts reaches the page's limit of time.
      await press(page, "t");
      expect(await askForNone()).toBe("0");
      await click(page, "Check everything that can follow");
      const status = page.locator(".search").getByText(/every property|no violation|failed/);
      expect(await status.textContent()).toContain("new terms 0");
    });
  });
});
