/** `quorate explore`: its usage errors, and the URL that it gives a run. */
import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { parseAddress } from "../../../explorer/model/address.ts";
import { file, quorate } from "../run.ts";

describe("quorate explore", () => {
  const trace = file("vote.trace");

  it("is how a counterexample ends, with or without a file", async () => {
    const saved = await quorate(["check", "--bug", "vote-twice", "--trace", trace]);
    expect(saved.stdout).toMatch(/ npx quorate explore \S+vote\.trace\n$/);

    const { stdout } = await quorate(["check", "--bug", "vote-twice"]);
    const [, link = ""] = / npx quorate explore '([^']+)'\n$/.exec(stdout) ?? [];
    expect(parseAddress(link).run.frames.at(-1)?.broken[0]?.name).toBe("One Vote Per Term");
  });

  it("serves the page at the run of a trace, until a signal ends it", async () => {
    const args = ["explore", "--no-open", trace];
    const { code, stdout } = await quorate(args, { signal: "SIGTERM" });
    expect(code).toBe(0);
    const [, link = ""] = /http:\/\/localhost:\d+\/#(\S+)\n$/.exec(stdout) ?? [];
    expect(parseAddress(link).run.frames.at(-1)?.broken[0]?.name).toBe("One Vote Per Term");
  });

  it("writes the page to a file", async () => {
    const page = file("explorer.html");
    expect(await quorate(["explore", "--out", page])).toMatchObject({ code: 0 });
    expect(readFileSync(page, "utf8")).toMatch(/^<!doctype html>/);
  });

  it.each([
    [["no-such-file.trace"], "cannot read no-such-file.trace"],
    [[file("bad.trace", "quorate trace 1\nproperty none\nbound servers x\n")], "bad.trace:3: "],
    [[file("a.txt", "# A script.\n\ntimeout n1\n----\n")], "open it in the page"],
    [["--port", "99999"], "from 0 to 65535"],
  ])("refuses %j", async (args, part) => {
    const { code, stderr } = await quorate(["explore", "--no-open", ...args]);
    expect(code).toBe(2);
    expect(stderr).toContain(part);
  });
});
