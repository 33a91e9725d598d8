/**
 * Adversarial schedules: fast-check draws flat data, the adversary of the model checker turns it
 * into a run of real kernels far beyond the exhaustive bounds, and every step is evaluated.
 * fast-check is an optional peer dependency, so no package entry imports this file.
 */
import fc from "fast-check";
import { minimised } from "../../search/delta-debugging.ts";
import { type Bounds, bootstrapConfiguration, serverNames } from "../model/bounds.ts";
import { type Kernel, realKernel } from "../model/kernel.ts";
import type { Action } from "../model/world.ts";
import { formatTrace, traceOf } from "../trace/trace.ts";
import { CHOICE_RANGE, type Plan, simulate, tacticNames } from "./adversary.ts";
import { checkLiveness, LIVENESS } from "./liveness.ts";
import { act, type Simulation, scheduleOf, startSimulation } from "./simulate.ts";

/** The kernel under test, and the size of the adversarial run. */
export interface AttackOptions {
  /** The real kernel unless given. */
  readonly kernel?: Kernel;
  readonly runs: number;
  readonly seed: number;
  /** Stop after this many seconds even if fewer runs were made. */
  readonly seconds?: number;
  /** Numbers of voters to draw from. */
  readonly servers?: readonly number[];
  /** Tactics in one run, at most. */
  readonly tactics?: number;
  /** Time to shrink a failing plan, and then to leave out single actions; 10 unless given. */
  readonly shrinkSeconds?: number;
}

/** A violation with the shortest schedule found to it. */
export interface Violation {
  readonly property: string;
  readonly detail: string;
  readonly schedule: readonly string[];
  readonly bounds: Bounds;
}

/** The result of an adversarial run. */
export interface Attack {
  readonly violation: Violation | null;
  /** Runs and steps until the violation was found, or in all. */
  readonly runs: number;
  readonly steps: number;
  /** Seconds until then, before shrinking. */
  readonly seconds: number;
  /** The "sometimes" properties reached, by name. */
  readonly reached: ReadonlySet<string>;
}

/** Runs between two looks at the clock. */
const BATCH = 50;
/** Keeps the batches of one seed apart from those of the next. */
const SEED_STRIDE = 0x9e3779b1;
const UNBOUNDED = Number.POSITIVE_INFINITY;

/** Usual weights of `tacticNames`; each run leaves some out and favours others (swarm testing). */
const WEIGHTS: Readonly<Record<(typeof tacticNames)[number], number>> = {
  deliver: 8,
  duplicate: 2,
  drop: 1,
  timeout: 2,
  "minimum-timeout": 2,
  heartbeat: 3,
  propose: 4,
  flush: 6,
  crash: 2,
  restart: 2,
  snapshot: 3,
  "snapshot-sent": 2,
  "snapshot-failed": 2,
  configure: 1,
  transfer: 1,
  read: 2,
  "lease-timeout": 1,
  campaign: 2,
  disconnect: 2,
  elect: 5,
  "partial-election": 3,
  "elect-and-replicate": 8,
  sync: 8,
  "sync-twice": 6,
  burst: 4,
  "crash-restart": 2,
  partition: 1,
  heal: 1,
  stabilize: 1,
  write: 2,
  change: 8,
  "leave-behind": 4,
  install: 2,
  "transfer-and-fault": 3,
  "timeout-now": 3,
  "delay-responses": 2,
  "read-twice": 3,
  depose: 2,
};

/** Most membership changes in one run. */
const CHANGES = 12;

/** A server's role after a membership change; usually unchanged. */
const part = fc.constantFrom("same", "same", "same", "voter", "voter", "learner", "absent");
type Part = "same" | "voter" | "learner" | "absent";

/**
 * The membership changes that `edits` make of the bootstrap configuration, one after another.
 * Every second is forced.
 */
function changesOf(bounds: Bounds, edits: readonly (readonly Part[])[]): readonly string[] {
  let { voters, learners } = bootstrapConfiguration(bounds);
  return edits.map((edit, position) => {
    const isIn =
      (part: "voter" | "learner", members: readonly string[]) => (id: string, i: number) =>
        edit[i] === part || (edit[i] === "same" && members.includes(id));
    const names = serverNames(bounds);
    const next = names.filter(isIn("voter", voters));
    learners = names.filter(isIn("learner", learners));
    // A configuration needs a voter.
    if (next.length > 0) voters = next;
    else learners = learners.filter((id) => !voters.includes(id));
    const force = position % 2 === 0 ? "!" : "";
    const also = learners.length === 0 ? "" : `+${learners.join()}`;
    return `${voters.join()}${also}${force}`;
  });
}

function boundsArbitrary(servers: readonly number[]): fc.Arbitrary<Bounds> {
  const budget = fc.constantFrom(0, UNBOUNDED, UNBOUNDED);
  const edit = fc.tuple(part, part, part, part, part, part, part, part, part);
  const drawn = fc.record({
    servers: fc.constantFrom(...servers),
    learners: fc.constantFrom(0, 0, 1),
    joining: fc.constantFrom(0, 1, 1),
    terms: fc.constant(UNBOUNDED),
    log: fc.constant(UNBOUNDED),
    // So that logs grow and shrink where their vector begins another leaf.
    stored: fc.constantFrom(0, 0, 0, 0, 30, 62),
    proposals: fc.constant(UNBOUNDED),
    sessions: fc.constantFrom(false, false, true),
    messages: fc.constant(UNBOUNDED),
    crashes: budget,
    snapshots: budget,
    changes: fc.array(edit, { maxLength: CHANGES, size: "max" }),
    transfers: budget,
    reads: budget,
    campaigns: budget,
    disconnections: budget,
    duplications: budget,
    loss: fc.boolean(),
    heartbeats: fc.constant(true),
    network: fc.constantFrom("unordered", "unordered", "fifo"),
    storage: fc.constantFrom("synchronous", "asynchronous"),
    preVote: fc.boolean(),
    checkQuorum: fc.boolean(),
    leaseReads: fc.boolean(),
    clocks: fc.constant("bounded"),
    uncommitted: fc.constantFrom(UNBOUNDED, UNBOUNDED, 3),
    chars: fc.constantFrom(UNBOUNDED, UNBOUNDED, 2),
    pending: fc.constantFrom(UNBOUNDED, 16, 1),
    window: fc.constantFrom(1, 2, 4),
    batch: fc.constantFrom(1, 2, 4),
  });
  return drawn.map(({ changes, ...rest }): Bounds => {
    // Leases rest on servers that refuse votes while they hear a leader.
    const checkQuorum = rest.checkQuorum || rest.leaseReads;
    const bounds: Bounds = { ...rest, checkQuorum, changes: [] };
    return { ...bounds, changes: changesOf(bounds, changes) };
  });
}

/** Plans as flat data: each part shrinks by itself. */
function planArbitrary({ servers = [3, 5, 7], tactics = 150 }: AttackOptions): fc.Arbitrary<Plan> {
  const factors = tacticNames.map(() => fc.constantFrom(1, 0, 1, 4));
  const number = fc.nat(CHOICE_RANGE - 1);
  return fc.record({
    bounds: boundsArbitrary(servers),
    weights: fc
      .tuple(...factors)
      .map((drawn) => tacticNames.map((kind, i) => WEIGHTS[kind] * (drawn[i] ?? 1))),
    choices: fc.array(fc.tuple(number, number), { maxLength: tactics, size: "max" }),
    core: fc.nat(6),
  });
}

interface Failure {
  readonly plan: Plan;
  readonly run: Simulation;
}

/** Attacks the kernel until it breaks or the options are used up. */
export function attack(options: AttackOptions): Attack {
  const start = performance.now();
  const { kernel = realKernel, shrinkSeconds = 10 } = options;
  const elapsed = (): number => (performance.now() - start) / 1000;
  const reached = new Set<string>();
  let [runs, steps, seconds] = [0, 0, 0];
  let failure: Failure | null = null;
  /** Whether `plan` does not fail, or, once one failed, not in the same way. */
  const passes = (plan: Plan): boolean => {
    if (failure !== null && elapsed() > seconds + shrinkSeconds) return true;
    const run = simulate(plan, reached, kernel);
    if (failure === null) {
      runs += 1;
      steps += run.actions.length;
      seconds = elapsed();
    }
    const expected = failure?.run.violation ?? run.violation;
    if (run.violation === null || run.violation !== expected) return true;
    failure = { plan, run };
    return false;
  };
  const property = fc.property(planArbitrary(options), passes);
  // By batches, so that time limits new runs only: a failure found in time is still shrunk.
  const { seconds: limit = UNBOUNDED } = options;
  for (let batch = 0; failure === null && runs < options.runs && elapsed() < limit; batch++) {
    const numRuns = Math.min(BATCH, options.runs - runs);
    fc.check(property, { seed: Math.imul(options.seed, SEED_STRIDE) + batch, numRuns });
  }
  return {
    violation: failure && shortened(failure, kernel, shrinkSeconds),
    runs,
    steps,
    seconds,
    reached,
  };
}

/** Shrinks the violation, within a time limit. */
function shortened({ plan, run }: Failure, kernel: Kernel, seconds: number): Violation {
  const { bounds, core } = plan;
  let best = run;
  const rerun = (actions: readonly Action[]): readonly Action[] | null => {
    const again = startSimulation(bounds, undefined, kernel);
    for (const action of actions) act(again, action);
    const kept = [...again.actions];
    if (run.violation === LIVENESS) checkLiveness(again, core);
    if (again.violation !== run.violation) return null;
    if (again.actions.length <= best.actions.length) best = again;
    return kept;
  };
  const chaos = run.violation === LIVENESS ? run.actions.slice(0, run.faultsEnd) : run.actions;
  const deadline = performance.now() + seconds * 1000;
  minimised(chaos, rerun, () => performance.now() > deadline);
  const { violation, detail, actions } = best;
  return {
    property: violation ?? "",
    detail,
    schedule: scheduleOf(bounds, actions, kernel),
    bounds,
  };
}

/** The text of a violation as a trace file; liveness is no property of a state. */
export function traceText(violation: Violation & { readonly bug?: string }): string {
  const { property, detail } = violation;
  const trace = traceOf(violation);
  const about = detail === "" ? "" : `# ${property}: ${detail}\n`;
  return formatTrace(property === LIVENESS ? { ...trace, property: null } : trace) + about;
}
