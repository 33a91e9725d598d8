/** Draws the settings of a cluster, and those of each server apart. */
import type { KernelConfig } from "../../kernel/index.ts";
import type { Chance } from "../../lib/tables/chance.ts";
import { CHUNK } from "../../shell/base/snapshot-source.ts";
import type { SnapshotPolicy, Timing, TransportLimits } from "../../shell/index.ts";
import { MAX_SESSIONS } from "../../shell/machine/sessions.ts";
import type { Stage } from "./stage.ts";

/** What all servers have in common, because they run one program. */
export interface Program {
  readonly form: "immutable" | "in-place" | "stored";
  /** One that may change in place does so only before a throw, and otherwise gives new states. */
  readonly isMostlyPure: boolean;
  readonly digest: "snapshot" | "function";
  /** Characters that make each snapshot longer than one chunk. */
  readonly ballast: number;
  /** Its later release declares a version, even if the machine under test has none. */
  readonly raisesVersion: boolean;
  /** How many sessions of `server.session()` the servers remember. A few let sessions expire. */
  readonly maxSessions: number;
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

export function drawProgram({ plan }: Stage, chance: Chance, fixed?: Program["form"]): Program {
  const hasBackup = plan.incidents?.some(({ kind }) => kind === "backup");
  const drawn = chance.pick(["immutable", "in-place", "stored"]);
  const form = fixed ?? drawn;
  const digest = chance.pick(["snapshot", "function"]);
  return {
    form,
    isMostlyPure: chance.happens(0.4),
    digest: form === "stored" && digest === "function" ? "snapshot" : digest,
    ballast:
      chance.happens(hasBackup && form === "in-place" ? 0.5 : 0.04) && form !== "stored"
        ? CHUNK
        : 0,
    raisesVersion: chance.happens(0.5),
    maxSessions: chance.pick([1, 3, MAX_SESSIONS]),
  };
}

export function timingFor(electionTimeout: number): Timing {
  const leaseDuration = electionTimeout * LEASE_SHARE;
  return { electionTimeout, heartbeatInterval: electionTimeout / 4, leaseDuration };
}

export function drawSettings({ plan, bugs }: Stage, program: Program, chance: Chance): Settings {
  const timing = timingFor(plan.leases ? LEASED_TIMEOUT : chance.pick([300, 400, 400, 500]));
  const isLarge = program.ballast > 0 || program.form === "stored";
  return {
    kernel: {
      leaseReads: plan.leases,
      preVote: chance.happens(0.85),
      checkQuorum: plan.leases || chance.happens(0.85),
      maxInFlight: chance.pick([1, 2, 64]),
      maxEntriesPerMessage: chance.pick([2, 8, 512]),
    },
    timing: { ...timing, ...bugs.timing },
    snapshots: {
      every: chance.pick([3, 10, 25, 50_000]),
      trailing: chance.pick([0, 2, 20]),
      expansion: 0,
      maxLogChars: chance.pick([20_000, 1 << 26, 1 << 26]),
    },
    limits: {
      snapshotChunkBytes: chance.pick([isLarge ? 4096 : 100, 1 << 16]),
      ...chance.pick([{ stallMs: 1500 }, {}]),
      handshakeMs: chance.pick([1000, 5000]),
      ...chance.pick([{}, { maxBackoffMs: 2000 }]),
    },
    maxRequests: chance.pick([16, 10_000, 10_000]),
    maxArrivals: chance.pick([8, 10_000, 10_000]),
    forwardProposals: chance.happens(0.6),
    hasJournal: chance.happens(0.05),
  };
}
