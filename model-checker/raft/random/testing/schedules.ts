/** Arbitraries of fast-check that draw random schedules as flat data. */
import * as fc from "fast-check";
import { type Bounds, serverSettings } from "../../model/bounds.ts";
import { CHOICE_RANGE, type Plan, tacticNames } from "../adversary/adversary.ts";
import {
  CHANGES,
  changesOf,
  type Edit,
  FOCUSES,
  PARTS,
  UNBOUNDED,
  weightsOf,
} from "../adversary/plans.ts";
import { refuseUnknown, requireCount } from "./options.ts";

/** The size of random schedules. */
export interface ScheduleOptions {
  /** Numbers of voters to draw from, each from 1 to 7. Default: `[3, 3, 5, 7]`. */
  readonly servers?: readonly number[];
  /** Most actions or tactics in one run, before faults stop. Default: 150. */
  readonly tactics?: number;
}

const part = fc.constantFrom(...PARTS);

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
  const asByDefault = { ...serverSettings, leaseReads: false, reads: UNBOUNDED };
  const preset = fc.constantFrom<Partial<Bounds>>({}, {}, {}, asByDefault, serverSettings, {});
  return fc.tuple(drawn, preset).map(([{ changes, ...rest }, settings]) => (chosen) => {
    // Leases rest on servers that refuse votes while they hear a leader.
    const checkQuorum = rest.checkQuorum || rest.leaseReads;
    const bounds: Bounds = { ...rest, checkQuorum, changes: [], ...settings, ...chosen };
    return { ...bounds, changes: changesOf(bounds, changes) };
  });
}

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
      const weights = weightsOf(focus, factors);
      return { ...rest, bounds: bounds(focus?.bounds), weights };
    });
  // A bias towards small numbers would draw the first tactic again and again.
  return fc.noBias(plans);
}
