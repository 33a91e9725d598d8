/**
 * Generates random schedules. A plan is flat data that is resolved against the enabled actions, so
 * any data is a valid schedule, and shrinking the data shrinks the schedule. Beside single actions
 * it draws tactics: sequences that reach in a few choices what single actions rarely do.
 */

import type { ServerId } from "../../../../kernel/index.ts";
import { randomIntegers } from "../../../../lib/tables/random-numbers.ts";
import { type Bounds, serverNames } from "../../model/bounds.ts";
import { realKernel } from "../../model/kernel.ts";
import type { PropertySelection } from "../../model/property-selection.ts";
import { type Action, enabledActions } from "../../model/world.ts";
import { dividedCore } from "./live-quorum.ts";
import { checkLiveness } from "./liveness.ts";
import { overlap, settle } from "./overlap.ts";
import { forwardRead, overtakeWrite, readAtNewLeader, readPreludes } from "./server-tactics.ts";
import { act, type Simulation, startSimulation } from "./simulate.ts";
import {
  knownPlaces,
  snapshotOfInherited,
  snapshotOfKnown,
  snapshotOverStale,
} from "./snapshot-tactics.ts";
import { stabilize } from "./stabilize.ts";
import {
  alternateLeaders,
  burst,
  campaigns,
  change,
  crashAndRestart,
  delayResponses,
  deliverTimeoutNow,
  deposeLeader,
  divergeAndRepair,
  elect,
  electAndReplicate,
  installTwice,
  interruptElection,
  leaderFaults,
  leaders,
  leaveBehind,
  loseWrite,
  missChange,
  overtakeAnswers,
  partialElection,
  partition,
  readTwice,
  receiversOf,
  repairs,
  requestDuringTransfer,
  sync,
  type Tactic,
  takeovers,
  transferLeadership,
} from "./tactics.ts";

/** The kinds of choices: single actions, then tactics. */
export const tacticNames = [
  "deliver",
  "duplicate",
  "drop",
  "timeout",
  "minimum-timeout",
  "heartbeat",
  "propose",
  "flush",
  "crash",
  "restart",
  "snapshot",
  "snapshot-sent",
  "snapshot-failed",
  "configure",
  "transfer",
  "read",
  "lease-timeout",
  "campaign",
  "disconnect",
  "elect",
  "partial-election",
  "elect-and-replicate",
  "sync",
  "sync-twice",
  "burst",
  "crash-restart",
  "partition",
  "heal",
  "stabilize",
  "write",
  "change",
  "leave-behind",
  "install",
  "transfer-and-fault",
  "timeout-now",
  "delay-responses",
  "read-twice",
  "depose",
  "propose-batch",
  "restart-other",
  "alternate-leaders",
  "lose-write",
  "overtake-answers",
  "install-twice",
  "diverge-and-repair",
  "request-during-transfer",
  "interrupt-election",
  "snapshot-of-known",
  "snapshot-of-inherited",
  "snapshot-over-stale",
  "miss-change",
  "forward-read",
  "overtake-write",
  "overlap",
] as const;
export type TacticName = (typeof tacticNames)[number];

/** Numbers in a choice lie below this. */
export const CHOICE_RANGE = 1 << 16;

/** One adversarial run as flat data. */
export interface Plan {
  /** Terms, logs, proposals and messages should be unlimited: recovery needs them. */
  readonly bounds: Bounds;
  /** How often each of `tacticNames` is drawn; a kind of weight 0 never is. */
  readonly weights: readonly number[];
  /** Each a number for the kind and one for which of that kind, below `CHOICE_RANGE`. */
  readonly choices: readonly (readonly [kind: number, which: number])[];
  /** The offset for `coreOf`: which voters are left out of the first liveness check. */
  readonly core: number;
}

/** Most permanent losses that one run tries before its end. */
const MAX_LOSSES = 3;

/**
 * Plays `plan` with `kernel`, then ends all faults and checks liveness. A membership change seldom
 * lasts until then. So while one divides the servers, a copy of the run loses all but a core.
 */
export function simulate(
  plan: Plan,
  reached?: Set<string>,
  kernel = realKernel,
  properties: PropertySelection = "all",
): Simulation {
  const run = startSimulation(plan.bounds, reached, kernel, properties);
  if (properties === "own") {
    playChoices(run, plan);
    return run;
  }
  let losses = 0;
  for (const choice of plan.choices) {
    playChoices(run, { ...plan, choices: [choice] });
    if (run.violation !== null) return run;
    if (losses === MAX_LOSSES || dividedCore(run.world, plan.core) === undefined) continue;
    losses += 1;
    const branch = { ...run, actions: [...run.actions], timersReset: new Set(run.timersReset) };
    checkLiveness(branch, plan.core);
    if (branch.violation !== null) return branch;
  }
  checkLiveness(run, plan.core);
  return run;
}

/** Continues `run` with the choices of `plan`, up to the first violation. */
export function playChoices(run: Simulation, { choices, weights }: Plan): void {
  for (const [kind, which] of choices) {
    if (run.violation !== null) return;
    const name = kindFor(weights, kind);
    // Overlaps are too many to list, so the number is a seed.
    if (name === "overlap") {
      const draw = randomIntegers(which);
      settle(run, draw);
      overlap(run, draw);
    } else {
      const tactics = tacticsFor(run, name);
      tactics[which % tactics.length]?.(run);
    }
  }
}

/** The kind that `number`, below `CHOICE_RANGE`, stands for: each has a share by its weight. */
function kindFor(weights: readonly number[], number: number): TacticName {
  const total = weights.reduce((sum, weight) => sum + weight, 0);
  let rest = (number / CHOICE_RANGE) * total;
  const position = weights.findIndex((weight) => {
    rest -= weight;
    return rest < 0;
  });
  return tacticNames[position] ?? "deliver";
}

/** All tactics of one kind that make sense now, in a fixed order. */
function tacticsFor(run: Simulation, kind: TacticName): readonly Tactic[] {
  const { bounds, network, processes } = run.world;
  const names = serverNames(bounds);
  switch (kind) {
    case "elect":
      return campaigns(run).flatMap((campaign) =>
        (bounds.leaseReads ? [true, false] : [true]).map((waits) => elect(campaign, waits)),
      );
    case "partial-election":
      return campaigns(run).flatMap((it) => [false, true].map((b) => partialElection(it, b)));
    case "elect-and-replicate":
      return campaigns(run).flatMap((it) =>
        receiversOf(run, it).flatMap((to) => [0, 2, 4, 6].map((n) => electAndReplicate(it, to, n))),
      );
    case "sync":
    case "sync-twice":
      return pairs(run).flatMap(([leader, other]) =>
        [1, 2, 3, 4, 6, 40].map((limit) => sync(leader, other, limit, kind === "sync-twice")),
      );
    case "burst":
      return leaders(run).flatMap((leader) => [2, 3, 5].map((count) => burst(leader, count)));
    case "crash-restart":
      return bounds.crashes === 0 ? [] : names.map((id) => crashAndRestart(id));
    case "restart-other":
      return bounds.settings === "mixed" ? names.map((id) => crashAndRestart(id, kind)) : [];
    case "partition":
      return partitions(names);
    case "heal":
      return network.partition === null ? [] : [(now) => act(now, { kind: "heal" })];
    case "stabilize":
      return [8, 40, 200].map((limit) => (now) => stabilize(now, names, () => true, limit));
    case "write":
      return names.map((server) => (now) => stabilize(now, [server], () => false, 8));
    case "change":
      return leaders(run).flatMap((leader) =>
        [0, 3, 8, 40, null].flatMap((limit) => leaderFaults.map((it) => change(leader, limit, it))),
      );
    case "leave-behind":
      return pairs(run).flatMap(([leader, other]) =>
        [0, 3, 4, 40].flatMap((limit) =>
          [false, true].map((isLate) => leaveBehind(leader, other, limit, isLate)),
        ),
      );
    case "install":
      return single(run, (it) => "message" in it && it.message.kind === "install-snapshot-request");
    case "delay-responses":
      return leaders(run).map(delayResponses);
    case "timeout-now":
      return network.messages
        .filter((message) => message.kind === "timeout-now-request")
        .flatMap((timeoutNow) => [0, 8, 40].map((limit) => deliverTimeoutNow(timeoutNow, limit)));
    case "transfer-and-fault":
      return pairs(run).flatMap(([leader, other]) =>
        [0, 3, 40].flatMap((limit) =>
          leaderFaults.map((fault) => transferLeadership(leader, other, limit, fault)),
        ),
      );
    case "depose":
      return pairs(run).flatMap(([leader, other]) =>
        takeovers.map((takeover) => deposeLeader(leader, other, takeover)),
      );
    case "read-twice":
      return processes
        .filter((it) => it.kind === "up")
        .flatMap(({ id }) => [0, 4, 40].map((limit) => readTwice(id, limit)));
    default:
      return otherTacticsFor(run, kind);
  }
}

/** The same for the remaining tactics, and for single actions. */
function otherTacticsFor(run: Simulation, kind: TacticName): readonly Tactic[] {
  const { bounds } = run.world;
  const names = serverNames(bounds);
  switch (kind) {
    case "alternate-leaders":
      return names.flatMap((a) => names.filter((b) => b !== a).map((b) => alternateLeaders(a, b)));
    case "miss-change":
      return pairs(run).flatMap(([a, b]) => [missChange(a, b), missChange(b, a)]);
    case "lose-write":
      if (bounds.crashes === 0 || bounds.storage === "synchronous") return [];
      return names.flatMap((id) => [loseWrite(id, "snapshot"), loseWrite(id, "timeout")]);
    case "overtake-answers":
      return pairs(run).map(([leader, other]) => overtakeAnswers(leader, other));
    case "install-twice":
      return pairs(run).map(([leader, other]) => installTwice(leader, other));
    case "diverge-and-repair":
      return pairs(run).flatMap(([leader, other]) =>
        repairs.flatMap((repair) =>
          [false, true].map((restarts) => divergeAndRepair(leader, other, repair, restarts)),
        ),
      );
    case "request-during-transfer":
      if (bounds.transfers === 0) return [];
      return pairs(run).map(([leader, other]) => requestDuringTransfer(leader, other));
    case "interrupt-election":
      if (!bounds.preVote) return [];
      return pairs(run).map(([leader, other]) => interruptElection(leader, other));
    case "snapshot-of-known":
      return pairs(run).flatMap(([leader, other]) =>
        knownPlaces.flatMap((place) =>
          [false, true].map((isRepeated) => snapshotOfKnown(leader, other, place, isRepeated)),
        ),
      );
    case "snapshot-of-inherited":
      return pairs(run).flatMap(([leader, other]) =>
        names
          .filter((id) => id !== leader && id !== other)
          .map((heir) => snapshotOfInherited(leader, other, heir)),
      );
    case "snapshot-over-stale":
      return pairs(run).flatMap(([leader, heir]) =>
        [0, 0, 1, 2].map((commands) => snapshotOverStale(leader, heir, commands)),
      );
    case "forward-read":
      if (bounds.reads === 0) return [];
      return pairs(run).flatMap(([leader, other]) => [
        ...readPreludes.map((prelude) => forwardRead(leader, other, prelude)),
        readAtNewLeader(leader, other),
      ]);
    case "overtake-write":
      if (bounds.storage === "synchronous") return [];
      return pairs(run).flatMap(([leader, other]) =>
        [false, true].map((crashes) => overtakeWrite(leader, other, crashes)),
      );
    default:
      return single(run, (action) => action.kind === kind);
  }
}

/** Each enabled action that passes `filter`, as a tactic. */
function single(run: Simulation, filter: (action: Action) => boolean): readonly Tactic[] {
  return enabledActions(run.world)
    .filter(filter)
    .map((action) => (now) => act(now, action));
}

/** Each leader with each other server. */
function pairs(run: Simulation): readonly (readonly [ServerId, ServerId])[] {
  const names = serverNames(run.world.bounds);
  return leaders(run).flatMap((leader) =>
    names.filter((id) => id !== leader).map((other) => [leader, other] as const),
  );
}

/** Each server alone, and each cut of the servers in two around the ring of names. */
function partitions(names: readonly ServerId[]): readonly Tactic[] {
  const half = Math.floor(names.length / 2);
  const ring = [...names, ...names];
  return [1, half].flatMap((size) =>
    names.map((_, first) => partition(ring.slice(first, first + size))),
  );
}
