/** Servers survive a short run of every kind of fault, and a seeded bug does not. */
import { spawnSync } from "node:child_process";
import { fileURLToPath } from "node:url";
import { beforeAll, describe, expect, it } from "vitest";
import { UNSHARE } from "../e2e/partitions/namespaces.ts";
import { SEED } from "../tools/seed.ts";

const RUN = fileURLToPath(new URL("run.ts", import.meta.url));
const isAble =
  process.getuid?.() === 0 &&
  spawnSync(UNSHARE[0] ?? "", [...UNSHARE.slice(1), "true"]).status === 0;
if (!isAble) console.warn("No nemesis: it needs Linux, root, network namespaces and loop devices");

function attack(...words: readonly string[]): {
  readonly code: number | null;
  readonly said: string;
} {
  const env = { ...process.env, NODE_V8_COVERAGE: undefined };
  const given = [RUN, "--seed", String(SEED), ...words];
  const { status, stdout, stderr } = spawnSync(process.execPath, given, { env, encoding: "utf8" });
  return { code: status, said: stdout + stderr };
}

describe.skipIf(!isAble)("the nemesis", () => {
  beforeAll(() => {
    if (process.env["QUORATE_BUILT"]) return;
    expect(spawnSync("npm", ["run", "build"], { stdio: "inherit" }).status).toBe(0);
  });

  it("finds no violation on real servers", () => {
    const { code, said: output } = attack("--minutes", "8");
    expect(output).toContain("Everything held");
    expect(code).toBe(0);
  });

  it("finds no violation while the machine is upgraded and rolled back", () => {
    const { code, said: output } = attack(
      "--minutes",
      "3",
      "--releases",
      "--earlier",
      "--only",
      "release:",
    );
    expect(output).toMatch(/mended [1-9]\d* replicas that stopped at a command, and [1-9]/);
    expect(output).toContain("Everything held");
    expect(code).toBe(0);
  });

  it.each([
    ["--earlier --in-place", "quorate"],
    ["--earlier --stored", "quorate"],
    ["--in-place", "kill -9"],
  ])("finds no violation with %s", (flags, only) => {
    const { code, said: output } = attack("--minutes", "1", ...flags.split(" "), "--only", only);
    expect(output).toMatch(/ [1-9][\d,]* failed in the machine/);
    expect(output).toContain("Everything held");
    expect(code).toBe(0);
  });

  it.each(["--earlier", "--earlier --stored"])(
    "finds none in embedded servers with %s",
    (flags) => {
      const { code, said: output } = attack("--minutes", "3", "--embedded", ...flags.split(" "));
      expect(output).toContain("Everything held");
      expect(code).toBe(0);
    },
  );

  it("finds that a retry without a session counts twice", () => {
    const flags = ["--embedded", "--plant", "blind-retries", "--only", "kill -9 of a server"];
    const { code, said: output } = attack("--minutes", "3", ...flags);
    expect(output).toContain("counts twice");
    expect(code).toBe(1);
  });

  it("finds that an early `apply` is unsafe for a machine that changes in place", () => {
    const flags = ["--in-place", "--plant", "early-apply", "--only", "kill -9 of all"];
    const { code, said: output } = attack("--minutes", "2", ...flags);
    expect(output).toMatch(/was acknowledged as|more than once|different states|stops, although/);
    expect(code).toBe(1);
  });

  it.each([
    ["failures-settled", /stops, although release \d+ should do/],
    ["failures-unrecorded", /was told MachineFailed|was acknowledged as/],
    ["version-ignored", /was acknowledged as|not all members had|stops, although/],
  ])("finds %s in the ledger", (plant, found) => {
    const { code, said: output } = attack("--releases", "--plant", plant, "--only", "release:");
    expect(output).toMatch(found);
    expect(code).toBe(1);
  });

  it.each([
    ["no-sync", "power failure of all", /Violated|does not start again/],
    ["lost-writes", "kill -9 of a server", /client history: Violated/],
    ["stale-reads", "a server is isolated", /client history: Violated/],
  ])("finds %s, which is put in", (plant, only, found) => {
    const { code, said: output } = attack("--minutes", "1", "--plant", plant, "--only", only);
    expect(output).toMatch(found);
    expect(code).toBe(1);
  });
});
