/**
 * The assumptions about reads forbid no event: a run that breaks one only loses its promise. So if
 * they were too strict, the proof would still hold, and reads would silently have no promise.
 */
import { expect, it } from "vitest";
import { type Clock, hostSettings, needsFlush } from "../../../host/index.ts";
import { kernelConfig, type Message } from "../../../kernel/index.ts";
import { randomNumbers } from "../../../lib/tables/random-numbers.ts";
import { keepsRulesOfReads } from "../../../spec/statement/system.ts";
import type { Input } from "../../../spec/statement/system-words.ts";
import { votersNamed } from "../induction/walk.ts";
import { Walk } from "./walk.ts";

const IDS = ["a", "b", "c"];
const newWalk = () => new Walk(votersNamed(...IDS), () => votersNamed(...IDS));
const LEASES = { leaseReads: true, checkQuorum: true };

/** One call: what it passed, and what the clocks of all servers showed. */
type Call = Clock & { readonly shown: Readonly<Record<string, number>> };

/** Goes on until a rule of `host/README.md` is broken, and says which. */
function firstBrokenRule(seed: number): string {
  const random = randomNumbers(seed);
  const pick = <T>(list: readonly T[]) => list[Math.floor(random() * list.length)]!;
  const walk = newWalk();
  const now: Record<string, number> = { a: 0, b: 0, c: 0 };
  const processes = new Map<string, { origin: number; wall: number; calls: Call[] }>();
  const timing = { electionTimeout: 4, heartbeatInterval: 1, leaseDuration: 3 };
  for (let move = 0; move < 40; move++) {
    const id = pick(IDS);
    const process = processes.get(id);
    if (process === undefined || random() < 0.1) {
      const origin = pick([-9, 0, 9]);
      const settings = hostSettings(kernelConfig(id, LEASES), `${move}`, timing);
      walk.demand("crash", id);
      walk.demand("start", id, settings, { now: origin + now[id]!, wall: 0, jitterMs: 0 });
      processes.set(id, { origin, wall: 0, calls: [] });
    } else if (random() < 0.5) {
      for (const it of IDS) now[it]! += pick([0, 1, 1, 1, 2]);
      for (const it of IDS) walk.demand("tick", it, now[it]!);
      process.wall += pick([-1, 0, 3]);
    } else {
      const error = random() < 0.05 ? pick([-1, 1]) : 0;
      const clock = { now: process.origin + now[id]! + error, wall: process.wall, jitterMs: 0 };
      walk.demand("call", id, { kind: "abandon" }, clock);
      const isSlow = process.calls.some(
        (it) =>
          Math.max(...IDS.map((other) => now[other]! - it.shown[other]!)) >= 4 &&
          Math.max(clock.now - it.now, clock.wall - it.wall) < 3,
      );
      process.calls.push({ ...clock, shown: { ...now } });
      expect([seed, keepsRulesOfReads(walk.system)]).toEqual([seed, !isSlow && error === 0]);
      if (isSlow || error !== 0) return isSlow ? "a slow clock" : "a wrong reading";
    }
  }
  return "none";
}

it("the rules on time are exactly those of the manual", () => {
  const broken = new Set(Array.from({ length: 150 }, (_, seed) => firstBrokenRule(seed)));
  expect([...broken].sort()).toEqual(["a slow clock", "a wrong reading", "none"]);
});

/** Three servers, of which a leads. */
class Run {
  readonly walk = newWalk();
  /** Messages to a server that is not connected. */
  readonly held: Message[] = [];

  constructor(options: object) {
    for (const id of IDS) this.start(id, "first", options);
    this.elect("abc", "a", 400, 400);
  }

  start(id: string, run: string, options = {}): void {
    this.walk.demand("crash", id);
    this.walk.demand("start", id, hostSettings(kernelConfig(id, options), run), this.#clock(id));
  }

  /** Passes an input, and all that follow from it among the `connected` servers. */
  settle(connected: string, id: string, input: Input): void {
    const { walk } = this;
    walk.demand("call", id, input, this.#clock(id));
    walk.finish(id);
    for (const action of walk.system.server(id).result.actions) {
      if (action.kind !== "send") continue;
      const { message } = action;
      if (!connected.includes(message.to)) this.held.push(message);
      else
        this.settle(connected, message.to, { kind: "event", event: { kind: "message", message } });
    }
    if (walk.attempt("write", id)) this.settle(connected, id, { kind: "written" });
    if (needsFlush(walk.system.server(id).host)) this.settle(connected, id, { kind: "flush" });
  }

  /** The clock of a advances by `ofA`, and the others by `ms`. Then `leader` campaigns. */
  elect(connected: string, leader: string, ofA: number, ms: number): void {
    for (const id of IDS)
      this.walk.demand("tick", id, this.walk.system.time.now(id) + (id === "a" ? ofA : ms));
    for (const id of connected.replace(leader, ""))
      this.settle(connected, id, { kind: "tick", mayCampaign: false });
    this.settle(connected, leader, { kind: "tick" });
  }

  ask(connected: string, id: string): void {
    this.settle(connected, id, { kind: "read", tickets: [this.walk.system.asked] });
  }

  /** Serves the last read, and says what would be false if nothing were assumed of reads. */
  serve(id: string) {
    const { walk } = this;
    this.settle(id, id, { kind: "serve-reads", appliedIndex: walk.system.server(id).machine });
    walk.judgeLog();
    const [{ kind }, keepsRules] = [
      walk.system.outcome(walk.system.asked - 1),
      keepsRulesOfReads(walk.system),
    ];
    const time = { ...walk.system.time, areRulesKept: true };
    walk.system = { ...walk.system, areReadNamesNew: true, time };
    return { kind, keepsRules };
  }

  #clock(id: string): Clock {
    return { now: this.walk.system.time.now(id), wall: 0, jitterMs: 0 };
  }
}

/** a gets a lease. Then b is elected, while the clock of a advances by `ms`. */
function readAtOldLeader(ms: number): Run {
  const run = new Run(LEASES);
  run.ask("abc", "a");
  run.elect("bc", "b", ms, 401);
  expect(run.walk.system.committed).toBe(2);
  run.ask("a", "a");
  return run;
}

it("a lease ends in time on the slowest clock that the statement allows", () => {
  expect(readAtOldLeader(300).serve("a")).toEqual({ kind: "none", keepsRules: true });
});

it("a read is stale on a clock that is one millisecond slower", () => {
  const run = readAtOldLeader(299);
  expect(run.serve("a")).toEqual({ kind: "readable", keepsRules: false });
  expect(() => run.walk.judgeLog()).toThrow("readIsFresh is false");
});

/** c asks for a read and restarts. The answer reaches its next read, after a later commit. */
function readAfterRestart(name: string): Run {
  const run = new Run({});
  run.ask("ab", "c");
  run.start("c", name);
  const late = run.held.splice(0);
  run.settle("abc", "a", { kind: "event", event: { kind: "heartbeat-timeout" } });
  run.settle("ab", "a", { kind: "event", event: { kind: "propose", command: "x" } });
  run.ask("c", "c");
  for (const message of late)
    run.settle("c", "c", { kind: "event", event: { kind: "message", message } });
  return run;
}

it("a late answer reaches no read of a start with a new name", () => {
  expect(readAfterRestart("second").serve("c")).toEqual({ kind: "none", keepsRules: true });
});

it("a read is stale if a start repeats the name of an earlier one", () => {
  const run = readAfterRestart("first");
  expect(run.serve("c")).toEqual({ kind: "readable", keepsRules: false });
  expect(() => run.walk.judgeLog()).toThrow("readIsFresh is false");
});

it("without leases, no clock ends the promise, but a read with a name of its own does", () => {
  const { walk } = new Run({});
  const clock = { now: -7, wall: 0, jitterMs: 0 };
  walk.demand("call", "a", { kind: "tick" }, clock);
  expect(keepsRulesOfReads(walk.system)).toBe(true);
  walk.demand("call", "a", { kind: "event", event: { kind: "read", read: "own" } }, clock);
  expect(keepsRulesOfReads(walk.system)).toBe(false);
});
