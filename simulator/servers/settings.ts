/** Draws the settings of a cluster, and those of each server apart. */
import type { KernelConfig } from "../../kernel/index.ts";
import type { SnapshotPolicy, Timing, TransportLimits } from "../../shell/index.ts";
import { CHUNK } from "../../shell/interfaces/snapshot-chunks.ts";
import { hasSqliteMachine } from "../world/node-sqlite.ts";
import type { Dice } from "./dice.ts";
import type { Stage } from "./stage.ts";

/** What all servers have in common, because they run one program. */
export interface Program {
  readonly form: "immutable" | "in-place" | "stored";
  /** One that may change in place does so only before a throw, and otherwise gives new states. */
  readonly isMostlyPure: boolean;
  readonly digest: "snapshot" | "function" | "none";
  /** Characters that make each snapshot longer than one chunk. */
  readonly ballast: number;
  /** Its later release declares a version, even if the machine under test has none. */
  readonly raisesVersion: boolean;
  readonly ignoresUnknownCommands: boolean;
}

export interface Settings {
  readonly kernel: Partial<KernelConfig>;
  readonly timing: Timing;
  readonly snapshots: SnapshotPolicy;
  readonly limits: Partial<TransportLimits>;
  readonly maxRequests: number;
  readonly maxArrivals: number;
  readonly forwardProposals: boolean;
  readonly hasJournal: boolean;
}

/** With clocks that drift, a slow leader's lease still ends before others vote. */
const LEASE_SHARE = 0.625;
const LEASED_TIMEOUT = 400;

export function drawProgram({ plan }: Stage, dice: Dice): Program {
  const hasBackup = plan.incidents?.some(({ kind }) => kind === "backup");
  const drawn = dice.one(["immutable", "in-place", "stored"]);
  const form = drawn === "stored" && !hasSqliteMachine() ? "in-place" : drawn;
  const digest = dice.one(["snapshot", "function", "function", "none"]);
  return {
    form,
    isMostlyPure: dice.chance(0.4),
    digest: form === "stored" ? "none" : digest,
    ballast:
      dice.chance(hasBackup && form === "in-place" ? 0.5 : 0.04) && form !== "stored" ? CHUNK : 0,
    raisesVersion: dice.chance(0.5),
    ignoresUnknownCommands: dice.chance(0.2),
  };
}

export function timingFor(electionTimeout: number): Timing {
  const leaseDuration = electionTimeout * LEASE_SHARE;
  return { electionTimeout, heartbeatInterval: electionTimeout / 4, leaseDuration };
}

export function drawSettings({ plan, bugs }: Stage, program: Program, dice: Dice): Settings {
  const timing = timingFor(plan.leases ? LEASED_TIMEOUT : dice.one([300, 400, 400, 500]));
  const isLarge = program.ballast > 0 || program.form === "stored";
  return {
    kernel: {
      leaseReads: plan.leases,
      preVote: dice.chance(0.85),
      checkQuorum: plan.leases || dice.chance(0.85),
      maxInFlight: dice.one([1, 2, 4]),
      maxEntriesPerMessage: dice.one([2, 8, 512]),
    },
    timing: { ...timing, ...bugs.timing },
    snapshots: {
      every: dice.one([3, 10, 25, 50_000]),
      trailing: dice.one([0, 2, 20]),
      expansion: 0,
      maxLogChars: dice.one([20_000, 1 << 26, 1 << 26]),
    },
    limits: {
      snapshotChunkBytes: dice.one([isLarge ? 4096 : 100, 1 << 16]),
      stallMs: dice.one([1500, 10_000]),
      handshakeMs: dice.one([1000, 5000]),
      maxBackoffMs: dice.one([300, 2000]),
    },
    maxRequests: dice.one([16, 10_000, 10_000]),
    maxArrivals: dice.one([8, 10_000, 10_000]),
    forwardProposals: dice.chance(0.6),
    hasJournal: dice.chance(0.05),
  };
}
