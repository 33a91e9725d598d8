import { describe, expect, it } from "vitest";
import type { Input } from "../../../../model-checker/raft/adapter/actions.ts";
import { boundsFor, setupOf } from "../../../../model-checker/raft/adapter/bounds.ts";
import { LiveCluster } from "../../../../model-checker/raft/adapter/live-cluster.ts";
import { BLANK } from "../../../../model-checker/raft/adapter/views.ts";
import type { Outcome, Reply, View } from "../../../../model-checker/raft/adapter/wire.ts";
import { kernelAdapter } from "./in-process.ts";

const { greeting } = kernelAdapter();
const bounds = boundsFor(greeting, { network: "fifo", disconnections: 1 }, false);

/** A cluster whose servers give the replies that a test tells them to. */
function scripted() {
  let next: Reply = { view: BLANK, sent: [] };
  const received: unknown[] = [];
  const cluster = new LiveCluster(
    {
      ask({ events: [event] }) {
        if (event?.kind === "message") received.push(event.message.kind);
        return next;
      },
    },
    setupOf(bounds, greeting, false),
  );
  const input = (name: string, input: Input, reply: Partial<Outcome> | Reply = {}): void => {
    next = "panic" in reply ? reply : { view: BLANK, sent: [], ...reply };
    cluster.take({ kind: "input", name, input });
  };
  return {
    cluster,
    received,
    input,
    show: (name: string, view: Partial<View>, reply: Partial<Outcome> = {}): void =>
      input(name, { kind: "timeout" }, { view: { ...BLANK, ...view }, ...reply }),
    send: (kind: string): void =>
      input("n1", { kind: "timeout" }, { sent: [{ to: "n2", message: { kind } }] }),
    deliver(): void {
      next = { view: BLANK, sent: [] };
      for (const packet of cluster.deliverable("n1", "n2"))
        cluster.take({ kind: "deliver", ...packet });
    },
  };
}

const [a, b] = [
  { term: 1, command: "a" },
  { term: 1, command: "b" },
];
const leader = { role: "leader", term: 1 } as const;
const hasA = { term: 1, log: [a] };

describe("the properties over views", () => {
  const committed = [hasA, hasA, { ...hasA, commit: 1 }];
  it.each<[string, string, readonly Partial<View>[]]>([
    ["Election Safety", "n1 and n2 were both leaders of term 1", [leader, leader]],
    ["Leader Append-Only", "from 1:a to nothing", [{ ...leader, log: [a] }, {}, {}, leader]],
    ["Log Matching", "differ at index 1", [hasA, { log: [b] }]],
    ["Leader Completeness", "n1 leads term 2 without", [...committed, { ...leader, term: 2 }]],
    ["Durability", "in the log of n1, which", [{ ...hasA, commit: 1 }]],
    ["Durability", "in the log of n1, which", [{ term: 1, snapshot: { index: 1, term: 1 } }]],
    [
      "State Machine Safety",
      "applied a as command 1, where nothing",
      [{ ...hasA, applied: ["a"] }],
    ],
    ["State Machine Safety", "applied b as command 1", [...committed, { ...hasA, applied: ["b"] }]],
    [
      "State Machine Safety",
      "commits 2:a at index 1",
      [...committed, { log: [{ ...a, term: 2 }], commit: 1 }],
    ],
    [
      "State Machine Safety",
      "has a snapshot that ends with term 2",
      [...committed, { snapshot: { index: 1, term: 2 }, commit: 1 }],
    ],
  ])("find a violation of %s: %s", (property, explanation, views) => {
    const { cluster, show } = scripted();
    for (const [i, view] of views.entries()) {
      expect(cluster.violation).toBe(null);
      show(`n${(i % 3) + 1}`, view);
    }
    expect(cluster.violation).toEqual({
      property,
      explanation: expect.stringContaining(explanation),
    });
  });

  it("accept an entry that is compacted in the step that commits it", () => {
    const { cluster, show } = scripted();
    for (const name of ["n1", "n2"]) show(name, hasA);
    show("n1", { ...leader, snapshot: { index: 1, term: 1 }, commit: 1, applied: ["a"] });
    expect(cluster.violation).toBe(null);
  });

  it.each([
    [true, "Reads Are Linearizable"],
    [false, undefined],
  ])("judge a read by what was applied before it was asked (%s)", (isLate, property) => {
    const { cluster, show, input } = scripted();
    if (!isLate) input("n3", { kind: "read", read: "r1" });
    for (const name of ["n1", "n2"]) show(name, hasA);
    show("n1", { ...hasA, commit: 1, applied: ["a"] });
    if (isLate) input("n3", { kind: "read", read: "r1" });
    show("n3", {}, { reads: ["r1"] });
    expect(cluster.violation?.property).toBe(property);
  });

  it("report a panic of the library", () => {
    const { cluster, input } = scripted();
    input("n2", { kind: "timeout" }, { panic: "out of range" });
    expect(cluster.violation).toEqual({
      property: "No Panic",
      explanation: "n2 panics: out of range",
    });
  });

  it("only warn of a term that decreases", () => {
    const { cluster, show } = scripted();
    for (const term of [2, 1]) show("n1", { term });
    expect([cluster.violation, ...cluster.situations]).toEqual([null, "a term decreases"]);
  });
});

describe("a FIFO link that breaks", () => {
  it.each<Input>([
    { kind: "disconnect", peer: "n2" },
    { kind: "crash", at: "now" },
  ])("loses the rest of its connection, and carries the one after $kind", (reopen) => {
    const { received, input, send, deliver } = scripted();
    for (const kind of ["first", "second"]) send(kind);
    deliver();
    input("n2", { kind: "break", peer: "n1" });
    send("third");
    input("n1", reopen);
    for (const kind of ["fourth", "fifth"]) send(kind);
    for (let i = 0; i < 4; i++) deliver();
    expect(received).toEqual(["first", "fourth", "fifth"]);
  });
});
