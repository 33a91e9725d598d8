/**
 * Logs of many lengths, truncated, extended and compacted at every leaf and level boundary of their
 * persistent vector. A search would need too many steps to get there.
 */
import {
  appendEntries,
  baseIndex,
  type Durable,
  type Entry,
  type Event,
  entriesBetween,
  initialDurable,
  kernelConfig,
  type Log,
  type LogIndex,
  lastIndex,
  logAfter,
  type State,
} from "../../kernel/index.ts";
import type { Kernel } from "../../model-checker/raft/model/kernel.ts";
import { isSame } from "./same.ts";

/** Elements of a leaf, and of a tree of two levels. */
const [LEAF, TREE] = [32, 1024];
const EDGES = [0, LEAF, 2 * LEAF, 3 * LEAF, TREE, TREE + LEAF, TREE + 2 * LEAF];
const members = { voters: ["n1", "n2"], outgoingVoters: [], learners: [] };
const config = kernelConfig("n1");

/** Whether a log is the same data as one that was made at once. Otherwise states multiply. */
export function isPlain(log: Log): boolean {
  const start = logAfter(baseIndex(log), log.baseTerm);
  return isSame(log, appendEntries(start, entriesBetween(log, baseIndex(log) + 1, lastIndex(log))));
}

function entriesAfter(index: LogIndex, count: number, term: number): readonly Entry[] {
  const payload = { kind: "no-op" } as const;
  return Array.from({ length: count }, (_, i) => ({ index: index + i + 1, term, payload }));
}

/** The durable state of a server whose log goes from `base` to `end`. */
function stored(base: LogIndex, end: LogIndex): Durable {
  const bootstrap = { ...initialDurable(members), currentTerm: 1 };
  const snapshot = { lastIndex: base, lastTerm: 1, configuration: members };
  return {
    ...bootstrap,
    ...(base > 0 && { snapshot }),
    entries: entriesAfter(base, end - base, 1),
  };
}

/** A new leader keeps the log up to `index`, and sends `count` entries of its own. */
function replacing(index: LogIndex, count: number): Event {
  const entries = entriesAfter(index, count, 2);
  const previous = { prevLogIndex: index, prevLogTerm: Math.min(index, 1) };
  const kind = "append-entries-request";
  return {
    kind: "message",
    message: { kind, from: "n2", to: "n1", term: 2, ...previous, entries, leaderCommit: index },
  };
}

/** The first error of `kernel` on long logs, or null. */
export function checkLongLogs(kernel: Kernel): string | null {
  const ends = EDGES.flatMap((edge) => [edge - 1, edge, edge + 1]).filter((end) => end >= 0);
  const after = (state: State, event: Event): State | null => {
    const next = kernel.step(config, state, event).state;
    return isPlain(next.log) ? next : null;
  };
  for (const base of ends) {
    for (const end of ends.filter((it) => it >= base && (base <= 1 || it <= base + 3 * LEAF))) {
      const { state } = kernel.recover(config, stored(base, end));
      for (const kept of ends.filter((it) => it >= base && it <= end)) {
        const cut = after(state, replacing(kept, 1));
        const isRight = (count: number): boolean => {
          const grown = cut && after(cut, replacing(kept, count));
          const compacted = grown && after(grown, { kind: "snapshot-taken", lastIndex: kept });
          return compacted !== null && lastIndex(compacted.log) === kept + count;
        };
        // Only with the second count do whole leaves stay behind the one that is compacted.
        if (![LEAF + 1, 3 * LEAF].every(isRight)) return "Equal Logs Are Equal Data";
      }
    }
  }
  return null;
}
