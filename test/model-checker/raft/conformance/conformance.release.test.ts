/**
 * The kernel against `tla/Raft.tla`: what conforms, and that what does not is found and explained.
 */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import type { Message, State } from "../../../../kernel/index.ts";
import { check } from "../../../../model-checker/raft/check/check.ts";
import { loadConformance } from "../../../../model-checker/raft/conformance/conformance.ts";
import {
  CONFORMANCE,
  firstNonconformance,
  isExercisable,
  nonconformanceLines,
} from "../../../../model-checker/raft/conformance/contract.ts";
import { type Bounds, defaultBounds } from "../../../../model-checker/raft/model/bounds.ts";
import type { Up } from "../../../../model-checker/raft/model/process.ts";
import type { ServerStep } from "../../../../model-checker/raft/model/step-process.ts";
import {
  enabledActions,
  initialWorld,
  perform,
} from "../../../../model-checker/raft/model/world.ts";
import { parseAction } from "../../../../model-checker/raft/trace/schedule.ts";
import { emptyLog } from "../../../kernel/build.ts";
import { runScript } from "../../../tools/script.ts";

const SCRIPTS = join(import.meta.dirname, "../../../scripts");
const scripts = readdirSync(SCRIPTS).filter((name) => name.endsWith(".txt"));
const WIDE: Bounds = {
  ...defaultBounds,
  terms: 9,
  log: 9,
  messages: 40,
  crashes: 9,
  proposals: 9,
  duplications: 9,
  window: 3,
};

/** The steps of a schedule. */
function stepsOf(bounds: Bounds, schedule: readonly string[]): readonly ServerStep[] {
  let world = initialWorld(bounds);
  return schedule.flatMap((line) => {
    const action = parseAction(world, line);
    if ("fault" in action) throw new Error(action.fault);
    const outcome = perform(world, action);
    if ("refused" in outcome) throw new Error(`${line}: ${outcome.refused}`);
    world = outcome.world;
    return outcome.serverSteps;
  });
}

/** Lets what `choices` point at happen; calls `visit` for every step. */
function randomWalk(
  bounds: Bounds,
  choices: readonly number[],
  visit: (step: ServerStep) => void,
): void {
  let world = initialWorld(bounds);
  for (const choice of choices) {
    const actions = enabledActions(world);
    const action = actions[choice % actions.length];
    if (action === undefined) return;
    const outcome = perform(world, action);
    if ("refused" in outcome) continue;
    outcome.serverSteps.forEach(visit);
    world = outcome.world;
  }
}

describe("every kernel transition is a step of the specification", () => {
  it.each(scripts)("in the script %s", async (name) => {
    const text = readFileSync(join(SCRIPTS, name), "utf8");
    const steps: ServerStep[] = [];
    let bounds: Bounds | null = null;
    runScript(text, ({ world, serverSteps: made }) => {
      bounds = world.bounds;
      steps.push(...made);
    });
    if (bounds === null) throw new Error("a script that does nothing");
    const conformance = await loadConformance(bounds);
    const fault = firstNonconformance(conformance, steps);
    expect(fault === null ? [] : nonconformanceLines(fault)).toEqual([]);
    expect(steps.length).toBeGreaterThan(0);
  });

  it.each<[string, Partial<Bounds>]>([
    ["five servers", { servers: 5 }],
    ["a learner, and writes that complete late", { learners: 1, storage: "asynchronous" }],
    ["neither PreVote nor CheckQuorum", { preVote: false, checkQuorum: false }],
    ["PreVote alone", { checkQuorum: false }],
    ["CheckQuorum alone", { preVote: false, storage: "asynchronous" }],
    ["a server by itself", { servers: 1, storage: "asynchronous" }],
    ["a server with a learner", { servers: 1, learners: 1 }],
    ["reads, handing over, snapshots", { learners: 1, reads: 9, transfers: 3, snapshots: 3 }],
    ["leases", { reads: 9, leaseReads: true, preVote: false, transfers: 2 }],
    [
      "batches, leases and other settings",
      { commands: 3, reads: 9, leaseReads: true, settings: "mixed", storage: "asynchronous" },
    ],
    ["a learner without PreVote", { servers: 2, learners: 1, preVote: false }],
    ["leases of a server with a learner", { servers: 1, learners: 1, reads: 9, leaseReads: true }],
    [
      "members that change, reads, and writes that complete late",
      {
        servers: 1,
        joining: 3,
        changes: ["n1+n2", "n1,n2", "n2,n3+n1!", "n3,n4!"],
        reads: 5,
        leaseReads: true,
        snapshots: 3,
        storage: "asynchronous",
      },
    ],
  ])("under random schedules: %s", async (_name, changes) => {
    const bounds = { ...WIDE, ...changes };
    const conformance = await loadConformance(bounds);
    const choices = fc.array(fc.nat({ max: 1 << 16 }), { size: "max", maxLength: 150 });
    await fc.assert(
      fc.property(choices, (drawn) => {
        randomWalk(bounds, drawn, (step) => {
          const fault = conformance.check(step);
          if (fault !== null) throw new Error(nonconformanceLines(fault).join("\n"));
        });
      }),
      { numRuns: 60 },
    );
    const { transitions, conforming, stutters, actionsExercised } = conformance.figures;
    expect(conforming).toBe(transitions);
    expect(stutters).toBeLessThan(transitions / 2);
    const isChanged = actionsExercised.includes("ProposeConfiguration");
    expect(isChanged).toBe(bounds.changes.length > 0);
  });

  it("in an exhaustive check, which counts them and the actions they take", async () => {
    const bounds: Bounds = { ...defaultBounds, servers: 2, messages: 2, crashes: 0, log: 2 };
    const { verdict, conformance, properties } = await check({ bounds, conform: true });
    expect(verdict).toBe("exhausted");
    expect(conformance?.conforming).toBe(conformance?.transitions);
    const never = conformance?.actionsNeverExercised ?? [];
    expect(never).toEqual(expect.arrayContaining(["Timeout", "Crash", "Restart"]));
    const missing = never.filter((name) => isExercisable(name, bounds));
    const unreached = properties.filter(({ result }) => result === "unreached");
    expect(unreached.map(({ name }) => name)).toEqual(
      expect.arrayContaining(missing.map((name) => `action ${name} of tla/Raft.tla`)),
    );
    expect(properties).toContainEqual({ name: CONFORMANCE, kind: "always", result: "holds" });
  });
});

describe("a transition that is no step of the specification", () => {
  const bounds: Bounds = { ...WIDE, preVote: false, checkQuorum: false };
  const steps = stepsOf(bounds, [
    "timeout n1",
    "deliver n1 n2 request-vote#1",
    "deliver n2 n1 request-vote-response#1",
    "deliver n1 n2 append-entries#1",
    "deliver n2 n1 append-entries-accepted#1",
    "heartbeat n1",
    "crash n3",
    "restart n3",
  ]);
  const withState = (step: ServerStep, change: Partial<State>): ServerStep => {
    const after = step.after as Up;
    return { ...step, after: { ...after, state: { ...after.state, ...change } } };
  };
  const withSent = (step: ServerStep, change: Partial<Message>): ServerStep => {
    return { ...step, sent: step.sent.map((it) => ({ ...it, ...change }) as Message) };
  };
  /** The first step that `wanted` picks. */
  const pick = (wanted: (step: ServerStep) => boolean): ServerStep => {
    const found = steps.find(wanted);
    if (found === undefined) throw new Error("the schedule has no such step");
    return found;
  };
  const receives = (kind: Message["kind"]): ServerStep =>
    pick(({ event }) => event.kind === "message" && event.message.kind === kind);

  it.each<[string, () => ServerStep, string, RegExp]>([
    [
      "a vote that is told and not kept",
      () => withState(receives("request-vote-request"), { votedFor: null }),
      "HandleRequestVoteRequest",
      /^votedFor' = \[votedFor EXCEPT/,
    ],
    [
      "a term that is not adopted",
      () => withState(receives("request-vote-request"), { currentTerm: 0 }),
      "HandleRequestVoteRequest",
      /^currentTerm' = /,
    ],
    [
      "a commit index beyond what a quorum acknowledged",
      () => withState(receives("append-entries-accepted"), { commitIndex: 0 }),
      "HandleAppendEntriesAccepted",
      /^commitIndex' = /,
    ],
    [
      "a follower that keeps no entry",
      () => withState(receives("append-entries-request"), { log: emptyLog }),
      "HandleAppendEntriesRequest",
      /^log' = /,
    ],
    [
      "a heartbeat that commits more than the peer acknowledged",
      () =>
        withSent(
          pick(({ event }) => event.kind === "heartbeat-timeout"),
          { leaderCommit: 5 },
        ),
      "Heartbeat",
      /^messages' = /,
    ],
    [
      "a server that forgets its term when it restarts",
      () =>
        withState(
          pick(({ event }) => event.kind === "restart"),
          { currentTerm: 7 },
        ),
      "Restart",
      /^/,
    ],
  ])("%s", async (_name, make, action, part) => {
    const conformance = await loadConformance(bounds);
    const fault = conformance.check(make());
    expect(fault?.action).toBe(action);
    expect(fault?.falsePart).toMatch(part);
    expect(fault?.falsePart).toMatch(/\(tla\/Raft\.tla:\d+:\d+\)$/);
    const [event = "", output] = fault === null ? [] : nonconformanceLines(fault);
    expect(event).toMatch(/^n\d/);
    expect(output).toContain(`no step of ${action}`);
    expect(conformance.figures).toMatchObject({ transitions: 1, conforming: 0 });
  });

  it("is not hidden by other servers' steps, which conform", async () => {
    const conformance = await loadConformance(bounds);
    expect(steps.map((step) => conformance.check(step))).toEqual(steps.map(() => null));
    const never = conformance.figures.actionsNeverExercised;
    expect(never).not.toContain("HandleAppendEntriesAccepted");
    expect(never).toContain("ClientRequest");
  });

  it("a message too many is no stutter", async () => {
    const conformance = await loadConformance(bounds);
    const crash = pick(({ event }) => event.kind === "crash");
    const { sent } = pick((step) => step.event.kind === "flush" && step.sent.length > 0);
    expect(conformance.check({ ...crash, sent })?.action).toBe("Crash");
  });

  it("a leader that ignores a command is idle, unless it holds as much as it may", async () => {
    const limited: Bounds = { ...bounds, servers: 2, terms: 1, uncommitted: 1 };
    const lead = ["timeout n1", "deliver n1 n2 request-vote#1"];
    const led = [...lead, "deliver n2 n1 request-vote-response#1"];
    const proposals = (schedule: readonly string[]): readonly ServerStep[] =>
      stepsOf(limited, schedule).filter(({ event }) => event.kind === "propose");
    const [taken] = proposals([...led, "propose n1 a"]) as [ServerStep];
    const [, refused] = proposals([...led, "propose n1 a", "propose n1 b"]) as [
      ServerStep,
      ServerStep,
    ];
    const conformance = await loadConformance(limited);
    expect(conformance.check({ ...taken, after: taken.before, sent: [] })).not.toBeNull();
    expect(conformance.check(refused)).toBeNull();
    const config = { ...refused.config, maxUncommittedChars: 9 };
    expect(conformance.check({ ...refused, config })).not.toBeNull();
  });
});
