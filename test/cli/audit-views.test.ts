import { describe, expect, it } from "vitest";
import { BLANK } from "../../model-checker/raft/adapter/views.ts";
import type { View } from "../../model-checker/raft/adapter/wire.ts";
import { kernelAdapter, sample } from "../model-checker/raft/adapter/in-process.ts";
import { file, quorate, quorateJson, reportOf } from "./run.ts";

const HEADER = { format: "quorate-views", version: 1 };
const [a, b] = [
  { term: 1, command: "a" },
  { term: 1, command: "b" },
];
const first = { role: "leader", term: 1, log: [a], commit: 1 } as const;
const later = { term: 3, command: null };

function compacted(term: number): Partial<View> {
  return { term: 2, snapshot: { index: 5, term }, commit: 5 };
}

function fileOf(server: string, views: readonly Partial<View>[]): string {
  const lines = [HEADER, ...views.map((view) => ({ server, view: { ...BLANK, ...view } }))];
  return file(`${server}.jsonl`, lines.map((it) => `${JSON.stringify(it)}\n`).join(""));
}

describe("quorate audit --views", () => {
  it("passes sparse samples of a correct cluster, a file for each server", async () => {
    const { greeting, ask } = kernelAdapter();
    const views = new Map<string, View[]>();
    let [starts, requests] = [0, 0];
    const recording: typeof ask = (request) => {
      const reply = ask(request);
      if (request.start !== undefined) starts++;
      if (starts <= 3 && "view" in reply && requests++ % 3 === 0) {
        views.set(request.server, [...(views.get(request.server) ?? []), reply.view]);
      }
      return reply;
    };
    await sample({ greeting, ask: recording }, { crashes: 0 }, { runs: 1, seed: 2 });
    const files = [...views].map(([server, all]) => fileOf(server, all));
    const { code, stdout } = await quorate(["audit", "--views", ...files, "--quiet"]);
    expect(stdout).toMatch(/^Passed: no violation in \d\d views of 3 servers\n$/);
    expect(code).toBe(0);
  });

  it.each<[string, readonly Partial<View>[], string]>([
    ["Election Safety", [first, {}], "both leaders of term 1"],
    ["Log Matching", [{ log: [b] }, {}], "has another command at"],
    ["Leader Completeness", [{ role: "leader", term: 2 }, { term: 3 }], "n2.jsonl:2: n2 leads"],
    [
      "Leader Append-Only",
      [
        { ...first, term: 2 },
        { role: "leader", term: 2 },
      ],
      "n2.jsonl:3",
    ],
    ["State Machine Safety", [{ ...first, role: "follower", applied: ["b"] }], "has applied b"],
    ["State Machine Safety", [compacted(1), compacted(2)], "a snapshot ended with term 1"],
    ["Leader Completeness", [compacted(1), { ...first, term: 3 }], "which a snapshot had"],
    ["Log Matching", [{ log: [a, later] }, { log: [{ ...a, term: 2 }, later] }], "term before it"],
  ])("finds a violation of %s in either order of the files", async (property, views, text) => {
    const files = [fileOf("n1", [first]), fileOf("n2", views)];
    for (const order of [files, files.toReversed()]) {
      const { code, violation } = await quorateJson(["audit", "--views", ...order]);
      expect([code, violation.property]).toEqual([1, property]);
      expect(`${violation.place}: ${violation.explanation}`).toContain(text);
    }
  });

  it("warns of a term that decreases", async () => {
    const files = [fileOf("n1", [first]), fileOf("n2", [{ term: 2, log: [a] }, { term: 1 }])];
    expect(await reportOf(["audit", "--views", ...files])).toMatchSnapshot();
  });

  it.each([
    [true, "Passed"],
    [false, "Violated: State Machine Safety"],
  ])(
    "lets only a restart (%s) explain a state machine beyond the commit index",
    async (restarted, verdict) => {
      const view = { ...BLANK, term: 1, log: [a, b], applied: ["a", "b"] };
      const lines = [HEADER, { server: "n2", view, restarted }].map((it) => JSON.stringify(it));
      const files = [fileOf("n1", [first]), file("n2.jsonl", lines.join("\n"))];
      expect((await quorate(["audit", "--views", ...files])).stdout).toContain(verdict);
    },
  );

  it("does not pass the log of a single server", async () => {
    const files = [fileOf("n1", [first]), fileOf("n2", [{ term: 1, commit: 1 }])];
    const { stdout } = await quorate(["audit", "--views", ...files]);
    expect(stdout).toMatch(/^Incomplete: .*fewer than two servers show a log/);
  });

  it("refuses a file that is given twice", async () => {
    const path = fileOf("n1", [first, { ...first, log: [a, b] }]);
    const { code, stderr } = await quorate(["audit", "--views", path, path]);
    expect([code, stderr]).toEqual([2, expect.stringContaining("is given twice")]);
  });

  it("does not pass views that show nothing", async () => {
    expect(await reportOf(["audit", "--views", fileOf("n1", [{}]), "--quiet"])).toMatchSnapshot();
  });

  it.each([
    ["", "is not a JSON object"],
    [JSON.stringify({ ...HEADER, version: 2 }), "bad.jsonl:1, the header, is invalid"],
    [`${JSON.stringify(HEADER)}\n\n{"server":"n1","view":{}}`, "bad.jsonl:3 is invalid"],
  ])("refuses the file %j", async (text, message) => {
    const { code, stderr } = await quorate(["audit", "--views", file("bad.jsonl", text)]);
    expect(stderr).toContain(message);
    expect(code).toBe(2);
  });
});
