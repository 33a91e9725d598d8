import { describe, expect, it } from "vitest";
import { BLANK } from "../../model-checker/raft/adapter/views.ts";
import type { View } from "../../model-checker/raft/adapter/wire.ts";
import { kernelAdapter, sample } from "../model-checker/raft/adapter/in-process.ts";
import { file, quorateJson, refusalTable, reportOf, steady } from "./run.ts";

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
    const result = await quorateJson(["audit", "--views", ...files]);
    expect(result).toMatchObject({
      code: 0,
      violation: null,
      warnings: [],
      servers: { length: 3 },
    });
    expect(result.views).toBe([...views.values()].flat().length);
    expect(result.views).toBeGreaterThan(9);
  });

  it.each<[string, string, readonly Partial<View>[]]>([
    ["Election Safety", "two leaders", [first, {}]],
    ["Log Matching", "another command", [{ log: [b] }, {}]],
    ["Leader Completeness", "a lost entry", [{ role: "leader", term: 2 }, { term: 3 }]],
    [
      "Leader Append-Only",
      "a shorter log",
      [
        { ...first, term: 2 },
        { role: "leader", term: 2 },
      ],
    ],
    [
      "State Machine Safety",
      "an applied command",
      [{ ...first, role: "follower", applied: ["b"] }],
    ],
    ["State Machine Safety", "two snapshots", [compacted(1), compacted(2)]],
    ["Leader Completeness", "a lost snapshot", [compacted(1), { ...first, term: 3 }]],
    ["Log Matching", "another prefix", [{ log: [a, later] }, { log: [{ ...a, term: 2 }, later] }]],
  ])("finds a violation of %s by %s, in either order of the files", async (property, _, views) => {
    const files = [fileOf("n1", [first]), fileOf("n2", views)];
    const explanations = new Set<string>();
    for (const order of [files, files.toReversed()]) {
      const { code, violation } = await quorateJson(["audit", "--views", ...order]);
      expect([code, violation.property]).toEqual([1, property]);
      explanations.add(steady(`${violation.place}: ${violation.explanation}`));
    }
    expect([...explanations].join("\n")).toMatchSnapshot();
  });

  it("warns of a term that decreases", async () => {
    const files = [fileOf("n1", [first]), fileOf("n2", [{ term: 2, log: [a] }, { term: 1 }])];
    expect(await reportOf(["audit", "--views", ...files])).toMatchSnapshot();
  });

  it("lets only a restart explain a state machine beyond the commit index", async () => {
    const audit = (restarted: boolean) => {
      const view = { ...BLANK, term: 1, log: [a, b], applied: ["a", "b"] };
      const lines = [HEADER, { server: "n2", view, restarted }].map((it) => JSON.stringify(it));
      return ["audit", "--views", fileOf("n1", [first]), file("n2.jsonl", lines.join("\n"))];
    };
    expect(await quorateJson(audit(true))).toMatchObject({ code: 0, violation: null });
    expect(await reportOf(audit(false))).toMatchSnapshot();
  });

  it("does not pass the log of a single server", async () => {
    const files = [fileOf("n1", [first]), fileOf("n2", [{ term: 1, commit: 1 }])];
    expect(await reportOf(["audit", "--views", ...files, "--quiet"])).toMatchSnapshot();
  });

  it("does not pass views that show nothing", async () => {
    expect(await reportOf(["audit", "--views", fileOf("n1", [{}]), "--quiet"])).toMatchSnapshot();
  });

  it("refuses an invalid file with its line, and a file that is given twice", async () => {
    const twice = fileOf("n1", [first, { ...first, log: [a, b] }]);
    const rows = [
      [file("empty.jsonl", "")],
      [file("version.jsonl", JSON.stringify({ ...HEADER, version: 2 }))],
      [file("view.jsonl", `${JSON.stringify(HEADER)}\n\n{"server":"n1","view":{}}`)],
      [twice, twice],
    ];
    expect(await refusalTable(["audit", "--views"], rows)).toMatchSnapshot();
  });
});
