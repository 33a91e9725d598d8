/**
 * Conformance is checked on the part of the state that a step can touch: this hides no violation.
 */
import { describe, expect, it } from "vitest";
import {
  type Entry,
  kernelConfig,
  step as kernelStep,
  type Message,
  recover,
  type State,
} from "../../../../kernel/index.ts";
import { randomNumbers } from "../../../../lib/tables/random-numbers.ts";
import { StepCheck } from "../../../../model-checker/raft/audit/conform.ts";
import { diskOf, type Host } from "../../../../model-checker/raft/audit/host.ts";
import type { Transition } from "../../../../model-checker/raft/audit/replay.ts";
import { AuditFailure } from "../../../../model-checker/raft/audit/report.ts";
import { View, windowOf } from "../../../../model-checker/raft/audit/view.ts";
import {
  CONFORMANCE,
  type Conformance,
} from "../../../../model-checker/raft/conformance/contract.ts";
import type { Up } from "../../../../model-checker/raft/model/process.ts";
import { busyWorkload, transitionsOf } from "./journals.ts";
import { mutated } from "./mutate-step.ts";
import { WORKLOADS } from "./workloads.ts";

/** Every step of a cluster. */
const { seen, load, members, key } = await transitionsOf({ servers: 3, seed: 3 }, (cluster) =>
  busyWorkload(cluster, 90),
);

/** The view for checking a step: the whole server, or only the part that the step can change. */
function looked(
  step: Transition,
  isCompleteLine: boolean,
): { readonly before: Up; readonly after: Up } {
  const { config, before, after } = step;
  const view = new View(config.id, before.state, isCompleteLine ? 0 : windowOf(step));
  return isCompleteLine ? { before: view.of(before), after: view.of(after) } : view.ofStep(step);
}

/** Whether the specification allows the step. What cannot be evaluated is not allowed. */
function isAllowed(conformance: Conformance, step: Transition, isCompleteLine: boolean): boolean {
  const { config, event, sent } = step;
  const named = event.kind === "persisted" ? ({ kind: "flush" } as const) : event;
  try {
    return (
      conformance.check({ config, event: named, sent, ...looked(step, isCompleteLine) }) === null
    );
  } catch {
    return false;
  }
}

const entriesOf = ({ state, durable }: Up): number =>
  state.log.entries.length - state.log.entries.start + durable.entries.length;

const withState = (host: Host, change: Partial<State>): Host => ({
  ...host,
  state: { ...host.state, ...change },
});

/** Mutations of a step that imitate bugs; null if the bug would not affect this step. */
const BUGS: Readonly<Record<string, (it: Transition) => Transition | null>> = {
  "sends nothing": (it) =>
    it.sent.some(({ kind }) => kind.endsWith("response") || kind.endsWith("accepted"))
      ? { ...it, sent: [] }
      : null,
  "commits one entry more": ({ after, ...it }) => {
    const { commitIndex, log } = after.state;
    if (commitIndex >= log.entries.length) return null;
    return { ...it, after: withState(after, { commitIndex: commitIndex + 1 }) };
  },
  "forgets its vote": ({ after, ...it }) =>
    after.state.votedFor === null ? null : { ...it, after: withState(after, { votedFor: null }) },
  "acknowledges what it lacks": (it) => {
    const sent = it.sent.map(
      (message): Message =>
        message.kind === "append-entries-accepted"
          ? { ...message, matchIndex: message.matchIndex + 1 }
          : message,
    );
    return sent.some((message, i) => message !== it.sent[i]) ? { ...it, sent } : null;
  },
};

describe("a window of the log", () => {
  it("is small, and still a step of the specification", async () => {
    const conformance = await load();
    let narrower = 0;
    for (const it of seen) {
      const [part, whole] = [false, true].map((isCompleteLine) =>
        entriesOf(looked(it, isCompleteLine).before),
      );
      if ((part ?? 0) < (whole ?? 0)) narrower++;
      expect(isAllowed(conformance, it, false)).toBe(true);
    }
    expect(narrower).toBeGreaterThan(seen.length / 2);
  });

  it.each(Object.entries(BUGS))("gives the verdict of the whole log: %s", async (_name, bug) => {
    const conformance = await load();
    let wrong = 0;
    for (const it of seen.filter((_, i) => i % 7 === 0)) {
      const buggy = bug(it);
      if (buggy === null) continue;
      const verdict = isAllowed(conformance, buggy, true);
      expect(isAllowed(conformance, buggy, false)).toBe(verdict);
      if (!verdict) wrong++;
    }
    expect(wrong).toBeGreaterThan(0);
  });

  it("moves on after a compaction that another thread has checked", async () => {
    const check = new StepCheck(new Map([[key, await load()]]), members);
    const { config, place } = seen[0] as Transition;
    const configuration = { voters: [...members], outgoingVoters: [], learners: [] };
    // At first the disk has less, which keeps the window back.
    for (const [lastIndex, stored] of [
      [1, 2],
      [4, 5],
    ] as const) {
      const snapshot = { lastIndex, lastTerm: 1, configuration };
      const entries = [1, 2, 3, 4, 5]
        .slice(lastIndex)
        .map((index): Entry => ({ index, term: 1, payload: { kind: "no-op" } }));
      const durable = { currentTerm: 2, votedFor: null, snapshot, entries };
      const state = { ...recover(config, durable).state, commitIndex: 5 };
      const disk = diskOf({ ...durable, entries: entries.slice(0, stored - lastIndex) });
      const host = { state, disk, writes: [] };
      const event = { kind: "peer-unreachable", peer: "n2" } as const;
      const { effects } = kernelStep(config, state, event);
      check.stepped({ place, config, event, before: host, after: host, effects, sent: [] });
    }
    expect(check.tally.conforming).toBe(2);
  });

  it("begins before what a late message has, be that before the log", async () => {
    const conformance = await load();
    const configuration = { voters: ["n1", "n2", "n3"], outgoingVoters: [], learners: [] };
    const entry = (index: number, term = 1) =>
      ({ index, term, payload: { kind: "no-op" } }) as const;
    const durable = {
      currentTerm: 2,
      votedFor: null,
      snapshot: { lastIndex: 3, lastTerm: 1, configuration },
      entries: [entry(4), entry(5), entry(6)],
    };
    const config = seen[0]?.config ?? kernelConfig("n1");
    const before = { state: recover(config, durable).state, disk: diskOf(durable), writes: [] };
    const to = { from: "n2", to: config.id, term: 2 } as const;
    const heard = withState(before, { commitIndex: 6, leaderContact: true, leaderId: "n2" });
    const answer = { kind: "append-entries-accepted", ...to, from: to.to, to: "n2" } as const;
    const late = (entries: readonly Entry[]): Transition => ({
      place: { server: config.id, run: 1, file: "f", line: 2, step: 1 },
      config,
      event: {
        kind: "message",
        message: {
          ...{ kind: "append-entries-request", ...to, prevLogIndex: 2, prevLogTerm: 1 },
          ...{ entries, leaderCommit: 0 },
        },
      },
      before: heard,
      after: heard,
      effects: [],
      sent: [{ ...answer, matchIndex: 5 }],
    });
    const [same, other] = [1, 2].map((term) => late([entry(3), entry(4), entry(5, term)]));
    for (const whole of [true, false]) {
      expect(isAllowed(conformance, same as Transition, whole)).toBe(true);
      expect(isAllowed(conformance, other as Transition, whole)).toBe(false);
    }
  });

  it("shows two of the writes that wait, however many do", async () => {
    const steps = (await WORKLOADS["bursty"]?.())?.seen ?? [];
    const waiting = steps.filter(({ before }) => before.writes.length > 2);
    expect(waiting.length).toBeGreaterThan(20);
    for (const it of waiting) {
      const { stream } = looked(it, false).before;
      expect(stream.filter(({ kind }) => kind === "persist").length).toBe(2);
    }
  });

  it("ends the audit where a step is none of the specification", async () => {
    const check = new StepCheck(new Map([[key, await load()]]), members);
    const it = seen.find(({ sent }) => sent.some(({ kind }) => kind === "append-entries-accepted"));
    if (it === undefined) throw new Error("nobody acknowledges");
    check.stepped(it);
    const buggy = BUGS["acknowledges what it lacks"]?.(it) ?? it;
    const failure = (() => {
      try {
        return check.stepped(buggy);
      } catch (error) {
        return error;
      }
    })();
    expect(failure).toBeInstanceOf(AuditFailure);
    const { violation } = failure as AuditFailure;
    expect(violation.rule).toBe(CONFORMANCE);
    expect(violation.place).toBe(it.place);
    expect(violation.what).toContain("Raft.tla");
  });
});

describe("a check of the part that a step can touch gives the verdict of a check of all", () => {
  it.each(Object.keys(WORKLOADS))(
    "where the step was mutated at random: the %s workload",
    async (name) => {
      const workload = await WORKLOADS[name]?.();
      if (workload === undefined) throw new Error("no such life");
      const conformance = await workload.load();
      const random = randomNumbers(7);
      const counts = { allowed: 0, forbidden: 0 };
      for (const [i, step] of workload.seen.entries()) {
        expect([i, isAllowed(conformance, step, false)]).toEqual([i, true]);
        const other = i % 2 === 0 ? mutated(step, random) : null;
        if (other === null || isHidden(step, other)) continue;
        const verdict = isAllowed(conformance, other, true);
        if (verdict && repeatsHeld(step)) continue;
        const expected = verdict && !changesInnerWrite(other) && !commitsBeforeItsLog(other);
        expect([i, isAllowed(conformance, other, false)]).toEqual([i, expected]);
        counts[verdict ? "allowed" : "forbidden"]++;
      }
      // Much of what is mutated is nothing that the specification knows of.
      expect(counts.forbidden).toBeGreaterThan(50);
      expect(counts.allowed).toBeGreaterThan(10);
    },
  );
});

/**
 * Whether the step holds back a message that waits for the same write already. In a set that is a
 * stuttering step, which any event allows. The part lacks the first message, and so is stricter.
 */
function repeatsHeld({ before, after }: Transition): boolean {
  const [old = [], all = []] = [before, after].map(({ writes }) =>
    writes.at(-1)?.held.map((message) => JSON.stringify(message)),
  );
  return all.length > old.length && all.slice(old.length).every((it) => old.includes(it));
}

/**
 * Whether a write between the oldest and the newest is not left alone. The part refuses that, also
 * if the specification cannot see the change, such as another length of a lease.
 */
function changesInnerWrite({ before, after }: Transition): boolean {
  return before.writes.slice(1, -1).some((write) => !after.writes.includes(write));
}

/** No kernel has such a state, and the part refuses it: it knows no members at its commit index. */
function commitsBeforeItsLog({ before: { state } }: Transition): boolean {
  return state.configurations.every(({ index }) => index > state.commitIndex);
}

/** Whether the change is to committed entries that the step does not name: an audit says so. */
function isHidden(step: Transition, other: Transition): boolean {
  const view = new View(step.config.id, step.before.state, windowOf(step));
  const text = (it: Transition): string => JSON.stringify([view.ofStep(it), it.event, it.sent]);
  try {
    return text(step) === text(other);
  } catch {
    // What is no log any more cannot be looked at, and so is not hidden either.
    return false;
  }
}
