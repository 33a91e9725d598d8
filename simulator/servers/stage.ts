/** What all parts of one run share: time, chance, the trace, the verdict, and scripts. */
import { createHash, type Hash } from "node:crypto";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Chance } from "../../lib/tables/chance.ts";
import type { Finding } from "../agreement.ts";
import { EventQueue } from "../event-queue.ts";
import { type Counts, FaultInjector } from "../fault-injector.ts";
import type { Plan } from "../plan.ts";
import type { Line } from "../result.ts";
import type { Bugs } from "../system-under-test.ts";
import type { Process } from "../world/process.ts";
import { sandbox } from "../world/sandbox.ts";

/** A procedure in virtual time. It yields the milliseconds that it waits. */
export type Script<A = void> = Generator<number, A, undefined>;

export type Rule =
  | "Replicas Agree"
  | "Nothing Acknowledged Is Lost"
  | "Commands Take Effect Once"
  | "Linearizability"
  | "Answers Are True"
  | "Assumptions Hold"
  | "Servers Run"
  | "Resources Are Bounded"
  | "Progress";

/** Once faults have ended, whatever is awaited must come within so many milliseconds. */
const TIME_TO_RECOVER = 30_000;
const POLL_MS = 20;
/** More events than this in one millisecond are a loop. */
const MOST_AT_ONCE = 200_000;
const SPARE_NAMES = 32;

function newScratchFolder(): string {
  try {
    return mkdtempSync(join(tmpdir(), "quorate-simulation-"));
  } catch (cause) {
    const advice = "set TMPDIR, or give `wholeServers: 0`";
    throw new Error(`whole servers need to write in ${tmpdir()}: ${advice}`, { cause });
  }
}

export class Stage {
  readonly plan: Plan;
  readonly bugs: Bugs;
  readonly events: EventQueue = new EventQueue();
  readonly injector: FaultInjector;
  readonly hash: Hash = createHash("sha256");
  readonly counts: Counts = {};
  readonly lines: Line[] = [];
  readonly processes: Process[] = [];
  finding: Finding | null = null;
  /** When the last of the faults ends that have begun. */
  calmAt = 0;
  longestLog = 0;
  #folder = "";
  #files = 0;

  constructor(plan: Plan, bugs: Bugs) {
    this.plan = plan;
    this.bugs = bugs;
    const ids = Array.from({ length: plan.servers + SPARE_NAMES }, (_, at) => `n${at + 1}`);
    this.injector = new FaultInjector(plan.seed, ids, (name) => this.count(name));
  }

  get now(): number {
    return this.events.now;
  }

  /** Each purpose has its own stream, so that a shrunk plan changes little else. */
  chance(purpose: string): Chance {
    return new Chance(this.injector.prng(purpose));
  }

  count(name: string): void {
    this.counts[name] = (this.counts[name] ?? 0) + 1;
  }

  trace(text: string, counter?: string): void {
    if (this.finding === null) this.lines.push({ at: this.now, text });
    if (counter !== undefined) this.count(counter);
  }

  find(rule: Rule, what: string, ...details: readonly string[]): void {
    this.finding ??= { rule, what, details };
  }

  /** Runs `script` beside the others. */
  spawn(script: Script<unknown>, delay = 0): void {
    this.events.after(delay, () => {
      const { done, value } = script.next();
      if (!done) this.spawn(script, value);
    });
  }

  /** Runs `scripts` beside each other, until all have ended. */
  *together(scripts: readonly Script[]): Script {
    let left = scripts.length;
    const counted = function* (script: Script): Script {
      yield* script;
      left--;
    };
    for (const script of scripts) this.spawn(counted(script));
    while (left > 0) yield POLL_MS;
  }

  /** Waits while a fault lasts. */
  *suffer(milliseconds: number): Script {
    this.calmAt = Math.max(this.calmAt, this.now + milliseconds);
    yield milliseconds;
  }

  /** Waits until `pendingCondition` says that nothing is missing any more. */
  *expect(
    pendingCondition: () => string | null | false | undefined,
    rule: Rule = "Progress",
  ): Script {
    const began = this.now;
    let most = TIME_TO_RECOVER;
    for (let what = pendingCondition(); what; what = pendingCondition()) {
      const waited = this.now - Math.max(began, this.calmAt);
      // The limit stops growing, or a cluster that goes on committing would never reach it.
      if (waited <= TIME_TO_RECOVER) most = TIME_TO_RECOVER + this.#timeToSendLog;
      if (waited > most)
        this.find(rule, `${what}, ${Math.round(most / 1000)} s after the last fault`);
      yield POLL_MS;
    }
  }

  /** On slow links and disks, a new server may need a round trip and an fsync for two entries. */
  get #timeToSendLog(): number {
    return this.longestLog * (this.injector.roundTripMs + this.injector.fsyncMs);
  }

  scratchFile(): string {
    return join(this.#folder, String(this.#files++));
  }

  /** Runs until `main` has ended, or something is found. */
  play(main: Script): void {
    let isOver = false;
    const whole = function* (): Script {
      yield* main;
      isOver = true;
    };
    this.spawn(whole());
    this.#folder = newScratchFolder();
    try {
      for (let atOnce = 0; !isOver && this.finding === null; atOnce++) {
        if (this.events.next > this.now) atOnce = 0;
        if (atOnce > MOST_AT_ONCE) this.find("Progress", "a server is busy without end");
        this.events.now = this.events.next;
        this.events.take()();
      }
    } finally {
      for (const process of this.processes) process.end(true);
      sandbox().shell.openStores.clear();
      rmSync(this.#folder, { recursive: true });
    }
  }
}
