import { describe, expect, it } from "vitest";
import type { Input } from "../../../../model-checker/raft/adapter/actions.ts";
import {
  type AdapterBounds,
  boundsFor,
  setupOf,
} from "../../../../model-checker/raft/adapter/bounds.ts";
import { endRun } from "../../../../model-checker/raft/adapter/ending.ts";
import { LiveCluster } from "../../../../model-checker/raft/adapter/live-cluster.ts";
import type { LiveRun } from "../../../../model-checker/raft/adapter/live-run.ts";
import {
  adapterTraceText,
  parseAdapterTrace,
  replayExactly,
} from "../../../../model-checker/raft/adapter/trace-file.ts";
import { lastIndexOf } from "../../../../model-checker/raft/adapter/views.ts";
import type { Adapter, Outcome, WireEvent } from "../../../../model-checker/raft/adapter/wire.ts";
import { adapterWithBug, changed, ignoring, kernelAdapter, sample, sticky } from "./in-process.ts";

const FIXED: Partial<AdapterBounds> = { changes: [] };

/** Only every tenth heartbeat of a server has an effect. */
function sluggish(): Adapter {
  const beats = new Map<string, number>();
  const { greeting, ask } = kernelAdapter();
  return {
    greeting,
    ask(request) {
      const { server, start, events } = request;
      const isBeat = events[0]?.kind === "heartbeat";
      const count = start === undefined ? (beats.get(server) ?? 0) + Number(isBeat) : 0;
      beats.set(server, count);
      return ask(isBeat && count % 10 !== 0 ? { ...request, events: [] } : request);
    },
  };
}

/** A leader refuses commands until it has had so many heartbeats in its term. */
function slowToStart(heartbeats: number): Adapter {
  const beats = new Map<string, number>();
  const { greeting, ask } = kernelAdapter();
  return {
    greeting,
    ask(request) {
      const { server, events } = request;
      const [count, kind] = [beats.get(server) ?? 0, events[0]?.kind];
      beats.set(server, kind === "timeout" ? 0 : count + Number(kind === "heartbeat"));
      return ask(kind === "propose" && count < heartbeats ? { ...request, events: [] } : request);
    },
  };
}

/** A timeout also begins an exchange that never ends. */
function chatty(): Adapter {
  const { greeting, ask } = kernelAdapter();
  return {
    greeting,
    ask(request) {
      const [event] = request.events;
      const isPing = event?.kind === "message" && event.message.kind === "ping";
      const outcome = ask(isPing ? { ...request, events: [] } : request) as Outcome;
      if (!isPing && event?.kind !== "timeout") return outcome;
      const ping = { to: isPing ? event.from : "n1", message: { kind: "ping" } };
      return { ...outcome, sent: [...outcome.sent, ping] };
    },
  };
}

/** A follower refuses a snapshot that ends within the uncommitted part of its log. */
function keepingLongLogs(): Adapter {
  const { greeting, ask } = kernelAdapter();
  return {
    greeting,
    ask(request) {
      const [event] = request.events;
      if (event?.kind !== "message" || !("snapshot" in event.message)) return ask(request);
      const { lastIndex } = event.message["snapshot"] as { lastIndex: number };
      const idle = ask({ ...request, events: [] }) as Outcome;
      const isWithin = idle.view.commit < lastIndex && lastIndex <= lastIndexOf(idle.view);
      return isWithin ? idle : ask(request);
    },
  };
}

const isOfKind = (event: WireEvent, kind: string): boolean =>
  event.kind === "message" && event.message.kind === kind;

const configure = (...voters: string[]): Input => ({ kind: "configure", voters, learners: [] });

/** Three servers and one that joins. After `give`, only the messages within `group` arrive. */
function scripted(adapter: Adapter, given: Partial<AdapterBounds> = {}) {
  const bounds = boundsFor(adapter.greeting, { joining: 1, changes: ["n4"], ...given }, true);
  const cluster = new LiveCluster(adapter, setupOf(bounds, adapter.greeting, false));
  const give = (name: string, input: Input, group: string): void => {
    cluster.take({ kind: "input", name, input });
    for (let [it] = cluster.packets; it !== undefined; [it] = cluster.packets) {
      const isOpen = group.includes(it.from) && group.includes(it.to);
      cluster.take({ kind: isOpen ? "deliver" : "lose", ...it });
    }
  };
  return { cluster, give };
}

describe("the ending accuses no healthy library", () => {
  it.each<[string, () => Adapter | Promise<Adapter>, Partial<AdapterBounds>]>([
    ["with drawn clusters", kernelAdapter, {}],
    ["on FIFO links that break and lose", kernelAdapter, { network: "fifo", loss: true }],
    ["with one server", kernelAdapter, { ...FIXED, servers: 1 }],
    ["with two servers", kernelAdapter, { ...FIXED, servers: 2 }],
    ["that appends no no-op", () => adapterWithBug("new-leader-appends-nothing"), FIXED],
    ["that refuses votes until its own timeout", sticky, FIXED],
    ["that retries seldom", sluggish, FIXED],
    ["whose messages never end", chatty, FIXED],
  ])("%s", async (_, adapter, given) => {
    const { counterexample, properties } = await sample(await adapter(), given, { runs: 25 });
    expect(counterexample?.violation).toBeUndefined();
    expect(properties).toContain("Progress");
  });

  it("whose only possible leader misses the terms of a rival", () => {
    const { cluster, give } = scripted(kernelAdapter());
    give("n1", { kind: "timeout" }, "n1 n2");
    give("n1", configure("n4"), "n1 n2 n4");
    give("n4", configure("n2", "n3"), "");
    give("n4", { kind: "crash", at: "now" }, "");
    // n4 needs the vote of n3, which knows nothing of n4, and times out just before it.
    expect(cluster.views.get("n4")).toMatchObject({ role: "follower", log: { length: 5 } });
    endRun(cluster);
    expect(cluster.violation).toBe(null);
  });

  it("that needs the pre-vote of a server which heard a leader, and may not campaign", () => {
    const { cluster, give } = scripted(kernelAdapter(), { preVote: true });
    give("n1", { kind: "timeout" }, "n1 n2 n3");
    give("n1", { kind: "configure", voters: ["n1", "n2", "n3"], learners: ["n4"] }, "n1 n2 n3 n4");
    give("n1", configure("n4"), "n1 n2 n3");
    give("n1", { kind: "crash", at: "now" }, "");
    // Each quorum includes n4, which takes itself for a learner.
    expect(cluster.views.get("n4")).toMatchObject({ role: "follower", log: { length: 2 } });
    endRun(cluster);
    expect(cluster.violation).toBe(null);
  });

  it("whose leaders start slowly, while a removed server deposes each leader", () => {
    const { cluster, give } = scripted(slowToStart(90));
    give("n1", { kind: "timeout" }, "n1 n2 n3");
    give("n1", configure("n1", "n2"), "n1 n2");
    endRun(cluster);
    expect(cluster.violation).toBe(null);
    expect(cluster.views.get("n1")?.term).toBeGreaterThan(5);
  });

  it("and is left out without heartbeats, on which a library retries", async () => {
    const result = await sample(kernelAdapter(), { heartbeats: false }, { runs: 5 });
    expect(result.verdict).toBe("sampled");
    expect(result.properties).not.toContain("Progress");
  });
});

describe("a cluster that does not recover violates Progress", () => {
  it.each<[string, () => Adapter | Promise<Adapter>, RegExp]>([
    [
      "a follower refuses snapshots",
      () => ignoring((it) => isOfKind(it, "install-snapshot-request")),
      /^(n\d) does not catch up .* These repeat: .*install-snapshot-request from n\d to \1/,
    ],
    [
      "a lost probe is not sent again",
      () => adapterWithBug("lost-probe-not-resent"),
      /These repeat: .*heartbeat-request/,
    ],
    [
      "nobody is elected",
      () => ignoring((it) => isOfKind(it, "request-vote-response")),
      /^no leader lasts, after \d+ timeouts .* These repeat: .*vote-request/,
    ],
    [
      "nothing is applied",
      () => changed((it) => ({ ...it, reads: [], view: { ...it.view, applied: [] } })),
      /^the leader n\d applies no new command/,
    ],
  ])("if %s", async (_, adapter, explanation) => {
    const { counterexample } = await sample(await adapter(), { ...FIXED, servers: 3 });
    expect(counterexample?.violation).toEqual({
      property: "Progress",
      explanation: expect.stringMatching(explanation),
    });
    expect(counterexample?.endingAt).toBeLessThan(30);
  });

  it("if only a follower with a long, stale log refuses snapshots", async () => {
    const { counterexample } = await sample(keepingLongLogs(), FIXED, { shrinks: false });
    expect(counterexample?.violation?.explanation).toMatch(/repeat: .*install-snapshot-request/);
  });

  it("and its trace replays, but only whole", async () => {
    const adapter = await adapterWithBug("lost-probe-not-resent");
    const run = (await sample(adapter, FIXED, { shrinks: false })).counterexample as LiveRun;
    const text = adapterTraceText({ library: "stuck", run });
    expect(text).toMatch(/^{"format":"quorate-adapter-trace","version":2,/);
    const recorded = parseAdapterTrace(text, "file").run;
    expect(replayExactly(adapter, recorded, "file").violation).toEqual(run.violation);
    expect(() => replayExactly(kernelAdapter(), recorded, "file")).toThrow("does not replay");
    const short = text.trimEnd().split("\n").slice(0, -1).join("\n");
    expect(() => parseAdapterTrace(short, "file")).toThrow("ends before its violation");
    const older = text.replace('"version":2', '"version":1');
    expect(() => parseAdapterTrace(older, "file")).toThrow('version 2 has an "ending"');
  });
});
