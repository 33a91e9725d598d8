/** The windowed view of a server still detects a step that changes state outside the window. */
import { describe, expect, it } from "vitest";
import type { Effect } from "../../../../kernel/index.ts";
import { StepCheck } from "../../../../model-checker/raft/audit/conform.ts";
import type { Transition } from "../../../../model-checker/raft/audit/replay.ts";
import { AuditFailure } from "../../../../model-checker/raft/audit/report.ts";
import type { Cluster } from "../../../shell/driver/cluster.ts";
import { transitionsOf } from "./journals.ts";

/** Passes time, of which all that is asked for comes about at once. */
function pass(c: Cluster, rounds: number): void {
  for (let round = 0; round < rounds; round++) {
    const arriving = c.network;
    c.network = [];
    for (const flight of arriving) c.deliver(flight);
    for (const server of c.servers) c.completeWrite(server);
    c.pass(10);
  }
}

/** A server is removed while it is away, comes back long after, and asks for votes. */
function removedWhileAway(c: Cluster): void {
  pass(c, 100);
  const leader = c.leader();
  const away = c.servers.find((it) => it !== leader);
  if (leader === undefined || away === undefined) throw new Error("nobody leads");
  c.isolated = away.id;
  const voters = c.servers.filter((it) => it !== away).map(({ id }) => id);
  const ask = { kind: "propose-configuration", voters, learners: [], answer: () => {} } as const;
  c.input(leader, { kind: "request", request: ask });
  for (let i = 0; i < 10; i++) {
    pass(c, 5);
    c.ask(leader, "write");
  }
  c.isolated = null;
  pass(c, 100);
}

/** A leader is cut off with entries that only it has. Two others lead before it is back. */
function overtakenTwice(c: Cluster): void {
  const leads = (): Cluster["servers"][number] => {
    pass(c, 100);
    const leader = c.servers.find(
      (it) => it.id !== c.isolated && it.driver?.status.role === "leader",
    );
    if (leader === undefined) throw new Error("nobody leads");
    return leader;
  };
  const first = leads();
  const write = (server: Cluster["servers"][number], times: number): void => {
    for (let i = 0; i < times; i++) c.ask(server, "write");
  };
  write(first, 10);
  pass(c, 10);
  c.isolated = first.id;
  write(first, 5);
  const second = leads();
  write(second, 2);
  pass(c, 10);
  const to = c.servers.find((it) => it !== first && it !== second)?.id ?? "";
  c.input(second, {
    kind: "request",
    request: { kind: "transfer-leadership", to, answer: () => {} },
  });
  leads();
  c.isolated = null;
  pass(c, 100);
}

const { seen, load, members, key } = await transitionsOf({ servers: 3, seed: 1 }, removedWhileAway);
const conformances = new Map([[key, await load()]]);

/** The rule that a step breaks, if any. */
function brokenBy(step: Transition): string | null {
  try {
    new StepCheck(conformances, members).stepped(step);
    return null;
  } catch (error) {
    if (error instanceof AuditFailure) return error.violation.rule;
    throw error;
  }
}

const telling = seen.filter(({ sent }) => sent.some((message) => "removedAt" in message));

describe("a server that was removed while it was away", () => {
  it("is told so, and learns it, by the rules", () => {
    const learning = seen.filter(({ effects }) => effects.some(({ kind }) => kind === "removed"));
    expect(learning.length).toBeGreaterThan(0);
    const broken = [...telling, ...learning].map(brokenBy).filter((rule) => rule !== null);
    expect(broken).toEqual([]);
  });

  it("is not told of another index", () => {
    const later = (effect: Effect): Effect =>
      effect.kind === "send" && "removedAt" in effect.message
        ? { ...effect, message: { ...effect.message, removedAt: effect.message.removedAt + 1 } }
        : effect;
    expect(telling.length).toBeGreaterThan(0);
    for (const step of telling) {
      const mutated = { ...step, effects: step.effects.map(later) };
      expect(brokenBy(mutated)).toBe("A Removed Server Is Told");
    }
  });
});

it("a late report on a snapshot leaves the state alone, also where entries are left out", () => {
  const last = seen.at(-1) as Transition;
  const event = { kind: "snapshot-sent", peer: "n2", term: 0, lastIndex: 1 } as const;
  const effects = [{ kind: "ignored", reason: "no-snapshot-transfer", detail: "n2" }] as const;
  const late = { ...last, event, effects, sent: [], before: last.after, after: { ...last.after } };
  expect(brokenBy(late)).toBeNull();
});

it("a rejection names where its term begins, also where that was committed long ago", async () => {
  const { seen: all } = await transitionsOf({ servers: 3, seed: 1 }, overtakenTwice);
  const rejecting = all.filter(({ effects }) =>
    effects.some((it) => it.kind === "send" && it.message.kind === "append-entries-rejected"),
  );
  const rejected = all.filter(
    ({ event }) => event.kind === "message" && event.message.kind === "append-entries-rejected",
  );
  expect([rejecting.length, rejected.length]).toEqual([1, 1]);
  expect([...rejecting, ...rejected].map(brokenBy)).toEqual([null, null]);
});
