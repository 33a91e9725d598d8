/** The faults that only a whole server has: those of its files, its program and its operator. */
import { randomNumbers } from "../lib/tables/random-numbers.ts";

/** These last for the whole run, so the cluster must recover and serve in spite of them. */
const LASTING = {
  "slow-links": "each round trip takes up to a third of the election timeout",
  "slow-fsyncs": "each fsync takes up to a third of the election timeout",
} as const;

/** These happen among the other faults. */
const SUDDEN = {
  "full-disk": "a disk has no room left",
  "disk-error": "a write or an fsync fails",
  "power-cut": "all servers lose their power at once",
  "connection-reset": "connections break, or fall silent",
  pause: "the event loop of a server is blocked",
  restarts: "a server is stopped or killed, and started again, several times in quick succession",
  snapshot: "the operator takes a snapshot, and may stop the server right after it",
  ambush: "servers restart just after they have cut their logs, or installed a snapshot",
  "failed-snapshot": "the machine gives no snapshot for a while",
  burst: "many requests come at once, and some of them are large",
  "failing-burst": "many commands come at once, and `apply` throws at each",
  "forgotten-join": "new servers are started without `join`, and are added",
  "other-members": "a founder is started with other `members`",
  "wiped-founder": "a founder loses its disk before the first term",
  upgrade: "servers get another release of their program, or are rolled back",
  redeploy: "all servers end at once, and start with another text of the same `apply`",
  migration: "a server is stopped and inspected, and `migrate` opens its log",
  backup: "a running server is backed up; in the end a new cluster is restored from that",
} as const;

/**
 * These begin in a healthy cluster, one after the other: the manual promises nothing of two at
 * once, or of a copy from the last second. Other faults come again while they last.
 */
const DRILLS = {
  "lost-disk": "servers start on empty disks; their own may be lost for good",
  "returning-name": "servers get empty disks, and are brought back under their names",
  "old-copy": "a server starts on an old copy of its disk",
  "replaced-copies": "all names return, and then a majority starts on copies of its earlier disks",
  "stray-copy": "copies of all disks run elsewhere, and then one of them dials the real servers",
  "foreign-disk": "a server starts on the disk of another server or cluster",
  "swapped-disks": "two servers start on each other's disks",
  "cut-log": "the log of a stopped server loses its end",
  "damaged-file": "a file of a stopped server is changed or cut short",
  "wrong-state": "one server gets another state, through other code, a reader or a made-up value",
  outage: "one server is down or cut off, or its disk hangs, until the others have served",
  "catch-up": "a follower falls behind the log, and needs a snapshot while faults go on",
  backlog: "a follower falls behind with `apply`, and then the leader goes away",
  "lost-in-change": "a server is lost for good while the members change",
  "cold-start": "all servers lose their power, and start from what is durable",
  "lost-majority": "a new cluster is restored from the directory of one server",
  "late-restore":
    "after a restore, members start late, and one loses its disk or is restored again",
} as const;

/** The kinds of incidents, with their descriptions. `simulate` takes them as `faults`. */
export const incidentKinds = { ...SUDDEN, ...DRILLS, ...LASTING } as const;

export type IncidentKind = keyof typeof incidentKinds;
export type DrillKind = keyof typeof DRILLS;

export const allIncidents = Object.keys(incidentKinds) as readonly IncidentKind[];

/** These need a peer that notices them, or a majority without their target. */
export const LEAST_SERVERS: Readonly<Partial<Record<IncidentKind, number>>> = {
  "other-members": 2,
  "lost-disk": 2,
  "old-copy": 2,
  "stray-copy": 2,
  "foreign-disk": 2,
  "swapped-disks": 2,
  "cut-log": 3,
  "returning-name": 3,
  "replaced-copies": 3,
  "wiped-founder": 3,
  "damaged-file": 3,
  "wrong-state": 3,
  outage: 3,
  "catch-up": 3,
  backlog: 3,
  "lost-in-change": 3,
};

export interface Incident {
  readonly kind: IncidentKind;
  /** When it begins at the earliest, in milliseconds from the start. */
  readonly at: number;
  readonly lasts: number;
  /** Decides its details. */
  readonly pick: number;
}

export function isDrill(kind: IncidentKind): kind is DrillKind {
  return kind in DRILLS;
}

const MOST_SUDDEN = 6;
const LASTING_CHANCE = 0.35;
/** The chance of a first drill, and of each further one. */
const DRILL_CHANCE = 0.55;
/** Kinds with many variants, or whose harm shows only after other faults, are drawn more often. */
const WEIGHTS: Partial<Record<IncidentKind, number>> = {
  ambush: 3,
  backup: 2,
  "catch-up": 3,
  "cold-start": 2,
  "failing-burst": 2,
  "lost-in-change": 4,
  "lost-majority": 2,
  outage: 3,
  redeploy: 2,
};

export function drawIncidents(
  kinds: readonly IncidentKind[],
  span: number,
  seed: number,
): readonly Incident[] {
  const random = randomNumbers(seed ^ 0x165667b1);
  const below = (end: number): number => Math.floor(random() * end);
  const drawn: Incident[] = [];
  const draw = (from: readonly IncidentKind[], at: number): void => {
    const kind = from[below(from.length)];
    if (kind !== undefined) drawn.push({ kind, at, lasts: 20 + below(1500), pick: below(1000) });
  };
  const weighted = kinds.flatMap((kind) => Array<IncidentKind>(WEIGHTS[kind] ?? 1).fill(kind));
  const sudden = weighted.filter((kind) => kind in SUDDEN);
  for (let left = below(MOST_SUDDEN + 1); left > 0; left--) draw(sudden, below(span));
  while (random() < DRILL_CHANCE) draw(weighted.filter(isDrill), span);
  for (const kind of kinds) if (kind in LASTING && random() < LASTING_CHANCE) draw([kind], 0);
  return drawn.sort((a, b) => a.at - b.at);
}
