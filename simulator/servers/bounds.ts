/** Checks that logs, files and queues stay within what the manual and the settings say. */
import { baseIndex, isMember } from "../../kernel/index.ts";
import type { Status } from "../../shell/index.ts";
import { propose } from "./calls.ts";
import { commitNote } from "./health.ts";
import type { ServerRun } from "./server-run.ts";
import type { Site } from "./site.ts";
import type { Script } from "./stage.ts";
import { MACHINE, SNAPSHOTS } from "./volume.ts";

const RULE = "Resources Are Bounded";
/** One at which the log begins, and one that waits for trailing entries. */
const MOST_SNAPSHOTS = 2;
/** Files and timers of a server at rest, and what it has for each peer. */
const MOST_OPEN = { own: 12, forPeer: 8 };
/** The records that servers append by themselves, and a batch of notes. */
const SLACK_ENTRIES = 12;
const NOTES_AT_ONCE = 4;
const MOST_ROUNDS = 60;
/** Time for a compaction that is due at once. */
const COMPACTION_MS = 50;

/** The bounds that hold at any time. */
export function checkRunning(run: ServerRun, status: Status): void {
  const { id, site, settings, kernel, snapshotAt } = run;
  const pending = run.server?.counters()["requests_pending"] ?? 0;
  if (pending > settings.maxRequests) {
    site.stage.find(RULE, `${id} has ${pending} requests, and maxRequests ${settings.maxRequests}`);
  }
  // Otherwise a server that is restarted often would never compact.
  const { every, trailing } = settings.snapshots;
  const base = kernel.recovered?.snapshot.lastIndex ?? 0;
  const inherited = Math.min(kernel.recovered?.entries.length ?? 0, status.appliedIndex - base);
  const isOverdue = inherited >= every + trailing && status.snapshotIndex === base;
  const isFree = status.appliedIndex === status.commitIndex && status.trouble === undefined;
  if (isOverdue && isFree && snapshotAt !== null && site.stage.now > snapshotAt + COMPACTION_MS) {
    site.stage.find(RULE, `${id} has stored a snapshot, but keeps a log that was due at its start`);
  }
}

function excessOfLog({ id, site, settings, kernel, process }: ServerRun): string | null {
  const { every, trailing, maxLogChars } = settings.snapshots;
  if (kernel.state === null) return null;
  const { log, commitIndex } = kernel.state;
  const base = baseIndex(log);
  const entries = commitIndex - base;
  let chars = 0;
  for (const [index, { text }] of site.log.calls)
    if (base < index && index <= commitIndex) chars += text.length;
  const isLong = entries > every + 2 * trailing + SLACK_ENTRIES;
  const { disk } = process.around;
  const sizes = disk.list(SNAPSHOTS).map((name) => disk.fileAt(`${SNAPSHOTS}/${name}`)?.size ?? 0);
  const isLarge = chars > 2 * Math.max(maxLogChars, ...sizes);
  return isLong || isLarge ? `${id} keeps ${entries} entries with ${chars} characters` : null;
}

function excessAtRest({ id, site, process, server }: ServerRun): string | null {
  const { disk } = process.around;
  const snapshots = disk.list(SNAPSHOTS);
  const names = [...snapshots, ...disk.list(MACHINE)];
  if (snapshots.length > MOST_SNAPSHOTS) return `${id} keeps ${snapshots.length} snapshot files`;
  if (names.some((it) => it.includes(".tmp"))) return `${id} keeps a temporary file`;
  if (server?.counters()["requests_pending"]) return `${id} leaves a request open`;
  const { size } = process.resources;
  const most = MOST_OPEN.own + MOST_OPEN.forPeer * (site.names.length - 1);
  return size > most ? `${id} keeps ${size} files, sockets and timers open` : null;
}

/**
 * Waits until the members and the servers with `long` logs have applied what is committed. A server
 * can compact only what it has applied, and a leader keeps its log for a member that lags.
 */
function* catchUp(site: Site, long: readonly ServerRun[]): Script {
  const committed = site.leader?.run?.status?.commitIndex ?? 0;
  for (const run of site.runs) {
    const isInCluster = isMember(site.members, run.id);
    if (!isInCluster && !long.includes(run)) continue;
    const index = Math.max(run.status?.commitIndex ?? 0, isInCluster ? committed : 0);
    const lags = (): boolean => run.process.isAlive && (run.status?.appliedIndex ?? 0) < index;
    yield* site.stage.expect(() => lags() && `${run.id} does not apply entry ${index}`);
  }
}

/** The bounds of a healthy cluster. A compaction may need some more entries first. */
export function* checkAtRest(site: Site): Script {
  let long = site.runs.filter(excessOfLog);
  for (let round = 0; long[0] !== undefined; round++) {
    if (round > MOST_ROUNDS) site.stage.find(RULE, `${excessOfLog(long[0])}, and never compacts`);
    const run = site.leader?.run;
    for (let left = NOTES_AT_ONCE - 1; left > 0 && run; left--) propose(run, { kind: "note" });
    yield* commitNote(site);
    yield* catchUp(site, long);
    long = long.filter((it) => it.process.isAlive && excessOfLog(it));
  }
  yield* site.stage.expect(() => site.runs.map(excessAtRest).find(Boolean), RULE);
}
