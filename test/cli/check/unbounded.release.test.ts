import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { file, quorate, quorateJson, reportOf } from "../run.ts";

describe("check --unbounded", () => {
  it("saves a certificate, which proves its own scope and no wider one", async () => {
    const scope = ["check", "duplication"];
    const search = [...scope, "--unbounded", "--certificate", file("a.json")];
    expect(await reportOf(search)).toMatchSnapshot();
    const verify = [...scope, "--verify-certificate", file("a.json")];
    expect(await reportOf(verify)).toMatchSnapshot();
    const wider = await quorateJson([...verify, "--terms", "2"]);
    expect(wider).toMatchObject({
      code: 1,
      verdict: "rejected",
      reason: expect.stringContaining("ends in no box"),
    });
  });

  it("saves a counterexample that replays, and no certificate", async () => {
    const flags = [
      "--bug",
      "vote-twice",
      "--trace",
      file("a.trace"),
      "--certificate",
      file("no.json"),
    ];
    const { code, stdout } = await quorate(["check", "smoke", "--unbounded", "--json", ...flags]);
    const { verdict, trace } = JSON.parse(stdout);
    expect([code, verdict, existsSync(file("no.json"))]).toEqual([1, "violated", false]);
    const replayed = await quorateJson(["replay", file("a.trace")]);
    expect(replayed).toMatchObject({ code: 1, violation: trace.property });
  });

  it("decides nothing at a limit", async () => {
    const flags = ["--unbounded", "--no-conform", "--max-states", "5", "--quiet"];
    expect(await reportOf(["check", ...flags])).toMatchSnapshot();
  });

  it("checks a protocol of one's own, and its certificate", async () => {
    const protocol = join(import.meta.dirname, "../../../examples/protocols/two-phase-commit.ts");
    const search = ["check", protocol, "--unbounded", "--certificate", file("p.json")];
    expect(await reportOf(search)).toMatchSnapshot();
    const verify = ["check", protocol, "--verify-certificate", file("p.json")];
    expect((await quorate(verify)).code).toBe(0);
    const certificate = JSON.parse(readFileSync(file("p.json"), "utf8"));
    writeFileSync(
      file("p.json"),
      JSON.stringify({ ...certificate, boxes: certificate.boxes.slice(0, -1) }),
    );
    expect(await quorateJson(verify)).toMatchObject({ code: 1, verdict: "rejected" });
  });

  describe("where writes queue without end", () => {
    const search = ["check", "features-faults", "--unbounded", "--properties", "end-to-end"];

    it("still comes to a bug", async () => {
      const bug = ["--bug", "restart-loads-no-snapshot", "--max-states", "100000"];
      expect(await quorateJson([...search, ...bug])).toMatchObject({ verdict: "violated" });
    });

    it("stops before the heap is full", async () => {
      const env = { NODE_OPTIONS: "--max-old-space-size=128" };
      expect(await quorateJson(search, { env })).toMatchObject({ code: 3, stoppedBy: "memory" });
    });
  });

  it("refuses a file that is no certificate", async () => {
    const { code, stderr } = await quorate(["check", "--verify-certificate", import.meta.filename]);
    expect([code, stderr]).toEqual([2, expect.stringContaining("is no certificate")]);
  });
});
