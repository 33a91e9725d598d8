/** Arbitraries of fast-check that draw random schedules as flat data. */
import * as fc from "fast-check";
import {
  type Bounds,
  bootstrapConfiguration,
  serverNames,
  serverSettings,
} from "../../model/bounds.ts";
import { CHOICE_RANGE, type Plan, type TacticName, tacticNames } from "../adversary/adversary.ts";
import { refuseUnknown, requireCount } from "./options.ts";

/** The size of random schedules. */
export interface ScheduleOptions {
  /** Numbers of voters to draw from, each from 1 to 7. Default: `[3, 3, 5, 7]`. */
  readonly servers?: readonly number[];
  /** Most actions or tactics in one run, before faults stop. Default: 150. */
  readonly tactics?: number;
}

const UNBOUNDED = Number.POSITIVE_INFINITY;

/** Usual weights of `tacticNames`; each run leaves some out and favours others (swarm testing). */
const WEIGHTS: Readonly<Record<TacticName, number>> = {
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
  "propose-batch": 2,
  "restart-other": 2,
  "alternate-leaders": 1,
  "lose-write": 4,
  "overtake-answers": 3,
  "install-twice": 2,
  "diverge-and-repair": 3,
  "request-during-transfer": 2,
  "interrupt-election": 3,
  "snapshot-of-known": 8,
  "snapshot-of-inherited": 2,
  "snapshot-over-stale": 3,
  "miss-change": 2,
  "forward-read": 5,
  "overtake-write": 3,
};

/** Most membership changes in one run. */
const CHANGES = 12;

/** A server's role after a membership change. "next": a stranger learns, and a member votes. */
const part = fc.constantFrom("same", "next", "next", "voter", "voter", "learner", "absent");
type Part = "same" | "next" | "voter" | "learner" | "absent";

/** A part for each server. A number replaces that voter by the first server that does not vote. */
type Edit = readonly Part[] | number;

function replacement(
  names: readonly string[],
  voters: readonly string[],
  at: number,
): readonly Part[] {
  const added = names.find((id) => !voters.includes(id));
  const removed = voters[at % voters.length];
  return names.map((id) => (id === added ? "voter" : id === removed ? "absent" : "same"));
}

/**
 * The membership changes that `edits` make of the bootstrap configuration, one after another.
 * Every second is forced.
 */
function changesOf(bounds: Bounds, edits: readonly Edit[]): readonly string[] {
  let { voters, learners } = bootstrapConfiguration(bounds);
  return edits.map((drawn, position) => {
    const names = serverNames(bounds);
    const edit = typeof drawn === "number" ? replacement(names, voters, drawn) : drawn;
    const parts = names.map((id, i) => {
      const now = voters.includes(id) ? "voter" : learners.includes(id) ? "learner" : "absent";
      if (edit[i] === "next") return now === "absent" ? "learner" : "voter";
      return edit[i] === "same" ? now : edit[i];
    });
    const next = names.filter((_, i) => parts[i] === "voter");
    learners = names.filter((_, i) => parts[i] === "learner");
    // A configuration needs a voter.
    if (next.length > 0) voters = next;
    else learners = learners.filter((id) => !voters.includes(id));
    const force = position % 2 === 0 ? "!" : "";
    const also = learners.length === 0 ? "" : `+${learners.join()}`;
    return `${voters.join()}${also}${force}`;
  });
}

/** Bounds, once a focus has chosen some of them: the changes depend on the first members. */
type BoundsFor = (chosen?: Partial<Bounds>) => Bounds;

/** Every bound is required, also an optional one. So a new bound must be drawn to compile. */
type DrawnBounds = Omit<Required<Bounds>, "changes"> & { readonly changes: readonly Edit[] };

/** Draws a bound that is one of a few words. Every word needs a weight to compile. */
function wordOf<Name extends "network" | "storage" | "clocks" | "settings">(
  weights: Readonly<Record<DrawnBounds[Name], number>>,
): fc.Arbitrary<DrawnBounds[Name]> {
  const entries = Object.entries(weights) as [DrawnBounds[Name], number][];
  return fc.constantFrom(...entries.flatMap(([word, weight]) => Array(weight).fill(word)));
}

function boundsArbitrary(servers: readonly number[]): fc.Arbitrary<BoundsFor> {
  const budget = fc.constantFrom(0, UNBOUNDED, UNBOUNDED);
  const edit = fc.oneof(fc.tuple(part, part, part, part, part, part, part, part, part), fc.nat(8));
  const drawn = fc.record<DrawnBounds>({
    servers: fc.constantFrom(...servers),
    learners: fc.constantFrom(0, 0, 1),
    joining: fc.constantFrom(0, 1, 1),
    terms: fc.constant(UNBOUNDED),
    log: fc.constant(UNBOUNDED),
    // So that logs grow and shrink where their vector begins another leaf.
    stored: fc.constantFrom(0, 0, 0, 0, 0, 0, 0, 0, 30, 62),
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
    network: wordOf<"network">({ unordered: 2, fifo: 1 }),
    storage: wordOf<"storage">({ synchronous: 2, asynchronous: 1, overtaking: 1 }),
    preVote: fc.boolean(),
    checkQuorum: fc.boolean(),
    leaseReads: fc.boolean(),
    // With free clocks, leases are not safe even in a correct kernel.
    clocks: wordOf<"clocks">({ bounded: 1, free: 0 }),
    uncommitted: fc.constantFrom(UNBOUNDED, UNBOUNDED, 3),
    chars: fc.constantFrom(UNBOUNDED, UNBOUNDED, 2),
    pending: fc.constantFrom(UNBOUNDED, 16, 1),
    window: fc.constantFrom(1, 2, 4),
    batch: fc.constantFrom(1, 2, 4),
    commands: fc.constantFrom(1, 3),
    pairReads: fc.boolean(),
    settings: wordOf<"settings">({ same: 1, mixed: 1 }),
  });
  // Independent draws would seldom give all the settings of our servers at once.
  const preset = fc.constantFrom<Partial<Bounds>>({}, {}, {}, serverSettings);
  return fc.tuple(drawn, preset).map(([{ changes, ...rest }, settings]) => (chosen) => {
    // Leases rest on servers that refuse votes while they hear a leader.
    const checkQuorum = rest.checkQuorum || rest.leaseReads;
    const bounds: Bounds = { ...rest, checkQuorum, changes: [], ...settings, ...chosen };
    return { ...bounds, changes: changesOf(bounds, changes) };
  });
}

/** A group of related tactics, and the settings under which they matter. */
interface Focus {
  readonly tactics: readonly TacticName[];
  readonly bounds: Partial<Bounds>;
}

/** Half of the runs have one focus, so that long sequences of related tactics occur. */
const FOCUSES: readonly Focus[] = [
  // Leaders replace each other, and replicate entry by entry (thesis §3.6.2).
  {
    tactics: ["elect-and-replicate", "sync", "alternate-leaders"],
    bounds: { batch: 1, stored: 0, sessions: false },
  },
  {
    tactics: [
      "elect-and-replicate",
      "sync",
      "propose",
      "propose-batch",
      "flush",
      "crash-restart",
      "lose-write",
      "overtake-answers",
      "diverge-and-repair",
      "overtake-write",
    ],
    bounds: { commands: 3, crashes: UNBOUNDED, storage: "overtaking" },
  },
  {
    tactics: ["elect-and-replicate", "sync", "change", "configure", "restart", "heal"],
    bounds: {},
  },
  // Leaders are lost in the middle of changes, and nothing repairs what they leave (§4.3).
  { tactics: ["elect-and-replicate", "change"], bounds: { learners: 1 } },
  // Servers return to members that they do not know, and a stale leader does not step down.
  {
    tactics: ["elect", "miss-change"],
    bounds: { learners: 0, joining: 1, preVote: true, checkQuorum: false, leaseReads: false },
  },
  {
    tactics: [
      "elect-and-replicate",
      "sync",
      "burst",
      "snapshot",
      "leave-behind",
      "change",
      "install-twice",
      "diverge-and-repair",
      "lose-write",
    ],
    bounds: { snapshots: UNBOUNDED },
  },
  // A snapshot meets a log that goes on behind it (§5.1).
  {
    tactics: ["elect", "snapshot-of-known", "snapshot-of-inherited", "snapshot-over-stale"],
    bounds: {
      snapshots: UNBOUNDED,
      disconnections: UNBOUNDED,
      transfers: UNBOUNDED,
      uncommitted: UNBOUNDED,
      chars: UNBOUNDED,
      window: 4,
      batch: 4,
    },
  },
  {
    tactics: ["elect", "read-twice", "depose", "delay-responses", "change", "forward-read"],
    bounds: { reads: UNBOUNDED },
  },
  {
    tactics: [
      "elect",
      "sync",
      "read-twice",
      "depose",
      "delay-responses",
      "restart-other",
      "request-during-transfer",
      "interrupt-election",
    ],
    bounds: {
      reads: UNBOUNDED,
      crashes: UNBOUNDED,
      transfers: UNBOUNDED,
      leaseReads: true,
      checkQuorum: true,
    },
  },
  // Pair reads and overtaken writes meet new leaders, changes, transfers and snapshots.
  {
    tactics: [
      "elect-and-replicate",
      "forward-read",
      "overtake-write",
      "change",
      "transfer-and-fault",
      "leave-behind",
    ],
    bounds: {
      ...serverSettings,
      reads: UNBOUNDED,
      crashes: UNBOUNDED,
      snapshots: UNBOUNDED,
      transfers: UNBOUNDED,
    },
  },
];

/**
 * Plans of random runs, for `runSchedule`. Each draws a cluster, its settings, its faults and the
 * order of events. Any plan is valid for any kernel, and each of its parts shrinks by itself.
 * @throws RangeError for an impossible option.
 */
export function schedules(options: ScheduleOptions = {}): fc.Arbitrary<Plan> {
  refuseUnknown(options, ["servers", "tactics"]);
  const { servers = [3, 3, 5, 7], tactics = 150 } = options;
  const isSize = (it: number): boolean => Number.isInteger(it) && it >= 1 && it <= 7;
  if (!Array.isArray(servers) || servers.length === 0 || !servers.every(isSize)) {
    throw new RangeError(`servers must be a list of numbers from 1 to 7, not ${servers}`);
  }
  requireCount("tactics", tactics);
  const number = fc.nat(CHOICE_RANGE - 1);
  const choices = (maxLength: number) =>
    fc.array(fc.tuple(number, number), { maxLength, size: "max" });
  const short = choices(Math.ceil(tactics / 4));
  const plans = fc
    .record({
      bounds: boundsArbitrary(servers),
      focus: fc.oneof(fc.constant(null), fc.constantFrom(...FOCUSES)),
      factors: fc.tuple(...tacticNames.map(() => fc.constantFrom(1, 0, 1, 4))),
      // Most runs are short: a step costs more as logs grow.
      choices: fc.oneof(
        { arbitrary: short, weight: 4 },
        { arbitrary: choices(tactics), weight: 1 },
      ),
      core: fc.nat(6),
    })
    .map(({ bounds, focus, factors, ...rest }): Plan => {
      const factorOf = (kind: TacticName, i: number): number =>
        focus === null ? (factors[i] ?? 1) : Number(focus.tactics.includes(kind));
      const weights = tacticNames.map((kind, i) => WEIGHTS[kind] * factorOf(kind, i));
      return { ...rest, bounds: bounds(focus?.bounds), weights };
    });
  // A bias towards small numbers would draw the first tactic again and again.
  return fc.noBias(plans);
}
