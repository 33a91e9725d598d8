import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { quorate } from "../run.ts";

const folder = mkdtempSync(join(tmpdir(), "quorate-unbounded-"));
const at = (name: string): string => join(folder, name);
afterAll(() => rmSync(folder, { recursive: true }));

describe("check --unbounded", () => {
  it("saves a certificate, which proves its own scope and no wider one", async () => {
    const scope = ["check", "duplication"];
    const found = await quorate([...scope, "--unbounded", "--certificate", at("a.json")]);
    expect(found.stdout).toMatch(/^Verified: .* any number of messages, .* and crashes, within/);
    expect(found.stdout).toContain("3 servers, 1 term, logs of 3 entries");
    const verify = [...scope, "--verify-certificate", at("a.json")];
    const accepted = await quorate(verify);
    expect(accepted.stdout).toMatch(/^Accepted: .*every step against tla\/Raft.tla/s);
    const wider = await quorate([...verify, "--terms", "2"]);
    expect(wider.stdout).toMatch(/^Rejected: a step of n\d in box \d+ ends in no box/);
    expect([found.code, accepted.code, wider.code]).toEqual([0, 0, 1]);
  });

  it("saves a counterexample that replays, and no certificate", async () => {
    const flags = ["--bug", "vote-twice", "--trace", at("a.trace"), "--certificate", at("no.json")];
    const { code, stdout } = await quorate(["check", "smoke", "--unbounded", "--json", ...flags]);
    const { verdict, trace } = JSON.parse(stdout);
    expect([code, verdict, existsSync(at("no.json"))]).toEqual([1, "violated", false]);
    const replayed = await quorate(["replay", at("a.trace")]);
    expect(replayed.code).toBe(1);
    expect(replayed.stdout).toContain(trace.property);
  });

  it("decides nothing at a limit", async () => {
    const flags = ["--unbounded", "--no-conform", "--max-states", "5", "--quiet"];
    const { code, stdout } = await quorate(["check", ...flags]);
    expect([code, stdout.trim().split(": ")[1]]).toEqual([3, "nothing is decided"]);
  });

  it("checks a protocol of one's own, and its certificate", async () => {
    const protocol = join(import.meta.dirname, "../../../examples/protocols/two-phase-commit.ts");
    const found = await quorate(["check", protocol, "--unbounded", "--certificate", at("p.json")]);
    expect(found.stdout).toMatch(/^Verified: .* duplicates and losses, within/);
    const verify = ["check", protocol, "--verify-certificate", at("p.json")];
    expect((await quorate(verify)).code).toBe(0);
    const certificate = JSON.parse(readFileSync(at("p.json"), "utf8"));
    writeFileSync(
      at("p.json"),
      JSON.stringify({ ...certificate, boxes: certificate.boxes.slice(0, -1) }),
    );
    expect(await quorate(verify)).toMatchObject({
      code: 1,
      stdout: expect.stringMatching(/^Rejected/),
    });
  });

  it("refuses a file that is no certificate", async () => {
    const { code, stderr } = await quorate(["check", "--verify-certificate", import.meta.filename]);
    expect([code, stderr]).toEqual([2, expect.stringContaining("is no certificate")]);
  });
});
