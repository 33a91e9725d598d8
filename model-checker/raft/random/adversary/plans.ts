/** What the plans of random runs are made of, whoever draws them. */
import {
  type Bounds,
  bootstrapConfiguration,
  serverNames,
  serverSettings,
} from "../../model/bounds.ts";
import { type TacticName, tacticNames } from "./adversary.ts";

export const UNBOUNDED = Number.POSITIVE_INFINITY;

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
  overlap: 8,
};

/** Most membership changes in one run. */
export const CHANGES = 12;

/** A server's role after a membership change. "next": a stranger learns, and a member votes. */
export const PARTS = ["same", "next", "next", "voter", "voter", "learner", "absent"] as const;
type Part = (typeof PARTS)[number];

/** A part for each server. A number replaces that voter by the first server that does not vote. */
export type Edit = readonly Part[] | number;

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
export function changesOf(bounds: Bounds, edits: readonly Edit[]): readonly string[] {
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

/** A group of related tactics, and the settings under which they matter. */
export interface Focus {
  readonly tactics: readonly TacticName[];
  readonly bounds: Partial<Bounds>;
}

/** Half of the runs have one focus, so that long sequences of related tactics occur. */
export const FOCUSES: readonly Focus[] = [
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
  // Requests begin while others are under way.
  {
    tactics: ["overlap"],
    bounds: {
      reads: UNBOUNDED,
      snapshots: UNBOUNDED,
      transfers: UNBOUNDED,
      disconnections: UNBOUNDED,
    },
  },
];

/** The weights of a plan: those of its focus, or else the usual ones times `factors`. */
export function weightsOf(focus: Focus | null, factors: readonly number[]): readonly number[] {
  const factorOf = (kind: TacticName, i: number): number =>
    focus === null ? (factors[i] ?? 1) : Number(focus.tactics.includes(kind));
  return tacticNames.map((kind, i) => WEIGHTS[kind] * factorOf(kind, i));
}
