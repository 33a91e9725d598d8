/** Draws what a cluster begins with: its names, the settings of each server, and their disks. */
import {
  type Configuration,
  type Durable,
  type Entry,
  type KernelConfig,
  kernelConfig,
  noConfiguration,
  type ServerId,
} from "../../../../kernel/index.ts";
import type { EverySetting } from "../../model/bounds.ts";
import type { Kernel } from "../../model/kernel.ts";
import type { Draw } from "./draw.ts";

/** Any text but the empty one names a server. These are alike in ways that no rule may heed. */
export const NAMES: readonly ServerId[] = [
  ...["n1", "n10", "n2", "N1", "n1 ", "n1,n2"],
  ...["0", "00", "null", "__proto__", "\u00e9", "\u{1f600}"],
];

export const MOST_SERVERS = 9;

const UNLIMITED = Number.POSITIVE_INFINITY;

/** Milliseconds, with every number of digits that a deployment may have. */
export const DURATIONS: readonly number[] = [1, 9, 150, 1000, 30_000, 600_000, 2 ** 31];

/** Settings for one start of a server. A quarter of the starts have the defaults of all limits. */
export function settingsOf(id: ServerId, draw: Draw): KernelConfig {
  const drawn: EverySetting = {
    preVote: draw.oneIn(2),
    checkQuorum: !draw.oneIn(3),
    leaseReads: draw.oneIn(2),
    pairReads: draw.oneIn(2),
    minimumElectionTimeout: draw.of(DURATIONS),
    maxEntriesPerMessage: draw.of([1, 2, 3, 64, 512, 1000, UNLIMITED]),
    maxCharsPerMessage: draw.of([0, 5, 100, 1 << 20, UNLIMITED]),
    maxInFlight: draw.of([1, 2, 3, 16, 64, UNLIMITED]),
    maxCharsInFlight: draw.of([0, 5, 100, 1 << 23, UNLIMITED]),
    maxCommandChars: draw.of([0, 8, 300, 300, UNLIMITED, UNLIMITED]),
    maxUncommittedChars: draw.of([0, 12, 1000, 1 << 26, UNLIMITED]),
    maxPendingReads: draw.of([1, 1, 2, 2, 16, 16, UNLIMITED]),
  };
  const { preVote, checkQuorum, leaseReads, pairReads, minimumElectionTimeout, ...limits } = drawn;
  // A host may build its settings without the optional ones.
  const switches = {
    ...{ preVote, checkQuorum, leaseReads },
    ...((pairReads || draw.oneIn(2)) && { pairReads }),
    ...(!draw.oneIn(5) && { minimumElectionTimeout }),
  };
  if (draw.oneIn(4)) return kernelConfig(id, switches);
  const { maxPendingReads, ...others } = kernelConfig(id, { ...switches, ...limits });
  return (draw.oneIn(8) ? others : { ...others, maxPendingReads }) as KernelConfig;
}

/** Where an index or a term gains a digit, a byte, or a level of the log's tree. */
const EDGES = [10, 32, 100, 256, 1024, 1056, 32_800, 65_536, 2 ** 20 + 32, 2 ** 25 + 32];
/** Beyond the integers of TLA+. */
const FAR_EDGES = [2 ** 31, 2 ** 32, 2 ** 35 + 32, 2 ** 50];

function belowAnEdge(draw: Draw): number {
  return draw.of(draw.oneIn(8) ? FAR_EDGES : EDGES) - 1 - draw.below(8);
}

/** The servers of a cluster with what each has stored, after a past that is not played. */
export function disksOf(kernel: Kernel, draw: Draw): ReadonlyMap<ServerId, Durable> {
  const names = draw.shuffled(NAMES).slice(0, draw.of([1, 2, 3, 3, 4, 4, 5, 5, 6, 7, 8, 9]));
  const voters = names.slice(0, Math.max(1, names.length - draw.of([0, 0, 1, 2, 3])));
  const learners = names.slice(voters.length).filter(() => draw.oneIn(2));
  const founding: Configuration = { voters, outgoingVoters: [], learners };
  const past = pastOf(kernel.initialDurable(founding), draw);
  const diskOf = (id: ServerId, position: number): Durable => {
    const isMember = voters.includes(id) || learners.includes(id);
    // A snapshot stands for committed entries, so a majority must have it.
    const isNew = !isMember || (position * 2 > voters.length && draw.oneIn(3));
    if (isNew) return kernel.initialDurable(isMember ? founding : noConfiguration);
    const { length } = past.entries;
    return { ...past, entries: past.entries.slice(0, draw.near([length], 0, length)) };
  };
  return new Map(names.map((id, position) => [id, diskOf(id, position)]));
}

/** The longest log of a cluster: perhaps a snapshot, and up to thousands of entries. */
function pastOf(initial: Durable, draw: Draw): Durable {
  const lastIndex = draw.oneIn(2) ? belowAnEdge(draw) : 0;
  let term = draw.oneIn(2) ? belowAnEdge(draw) : 1;
  const snapshot = { ...initial.snapshot, lastIndex, lastTerm: lastIndex > 0 ? term : 0 };
  const length = draw.of([0, 0, 0, 0, 3, 3, 9, 9, 30, 30, 62, 100, 1050, 2100]);
  const entries = Array.from({ length }, (_, at): Entry => {
    if (draw.oneIn(Math.ceil(length / 4))) term += 1;
    return { index: lastIndex + 1 + at, term, payload: { kind: "command", command: `c${at % 7}` } };
  });
  const isEmpty = lastIndex + length === 0;
  return isEmpty ? initial : { ...initial, currentTerm: term, snapshot, entries };
}
