/**
 * The end-to-end properties of `spec/properties/end-to-end.ts`, on the views of any Raft
 * implementation. Each function returns null if its property holds, and else says what is wrong.
 */
import { counted } from "../../../lib/text/format.ts";
import type { History } from "./history.ts";
import {
  committedIndexOf,
  entryAt,
  entryText,
  firstLostIndex,
  hasEntry,
  hasTermAt,
  indexedEntries,
  isSameEntry,
  ledTerm,
  termAt,
} from "./views.ts";
import type { View } from "./wire.ts";

export interface Violation {
  readonly property: string;
  readonly explanation: string;
}

export const LEADER_APPEND_ONLY = "Leader Append-Only";
export const LOG_MATCHING = "Log Matching";
export const DURABILITY = "Durability";
export const LINEARIZABLE_READS = "Reads Are Linearizable";
export const NO_PANIC = "No Panic";

export const OF_HISTORY: Readonly<Record<string, (history: History) => string | null>> = {
  "Election Safety": ({ leaders }) => {
    const found = Object.entries(leaders).find(([, names]) => Object.keys(names).length > 1);
    if (found === undefined) return null;
    return `${Object.keys(found[1]).join(" and ")} were both leaders of term ${found[0]}`;
  },
  [LINEARIZABLE_READS]: ({ staleRead, floors }) =>
    staleRead &&
    `read ${staleRead.read} saw ${counted(staleRead.saw, "command")}, but a server had applied ` +
      `${floors[staleRead.read]} before the client asked`,
};

/** The explanations of these follow the name of the server. */
export const OF_SERVER: Readonly<Record<string, (view: View, history: History) => string | null>> =
  {
    "Leader Completeness": leaderCompleteness,
    "State Machine Safety": (view, history) =>
      commitsWhatOthersDid(view, history) ?? appliesWhatIsCommitted(view, history),
  };

function leaderCompleteness(view: View, { committed, compacted }: History): string | null {
  if (view.role !== "leader") return null;
  for (const [index, entry] of Object.entries(committed)) {
    if (entry.inTerm >= view.term || hasEntry(view, Number(index), entry)) continue;
    return (
      `leads term ${view.term} without entry ${index} (${entryText(entry)}), ` +
      `which was committed by term ${entry.inTerm}`
    );
  }
  for (const [index, { term, inTerm }] of Object.entries(compacted)) {
    if (inTerm >= view.term || hasTermAt(view, Number(index), term)) continue;
    return `leads term ${view.term} without entry ${index}, which a snapshot had by term ${inTerm}`;
  }
  return null;
}

function commitsWhatOthersDid(view: View, { committed, compacted }: History): string | null {
  for (const [key, { term }] of Object.entries(compacted)) {
    const index = Number(key);
    if (index > committedIndexOf(view) || hasTermAt(view, index, term)) continue;
    return (
      `commits an entry of term ${termAt(view, index)} at index ${index}, ` +
      `where a snapshot ended with term ${term}`
    );
  }
  const { snapshot } = view;
  const last = snapshot && committed[snapshot.index];
  if (snapshot !== undefined && last !== undefined && last.term !== snapshot.term) {
    return (
      `has a snapshot that ends with term ${snapshot.term} at index ${snapshot.index}, ` +
      `where ${entryText(last)} was committed`
    );
  }
  for (const [index, entry] of indexedEntries(view)) {
    if (index > committedIndexOf(view)) break;
    const first = committed[index];
    if (first === undefined || isSameEntry(entry, first)) continue;
    return `commits ${entryText(entry)} at index ${index}, where ${entryText(first)} was committed`;
  }
  return null;
}

function appliesWhatIsCommitted({ applied }: View, history: History): string | null {
  const commands: string[] = [];
  let index = 1;
  for (; history.committed[index] !== undefined; index++) {
    const command = history.committed[index]?.command;
    if (typeof command === "string") commands.push(command);
  }
  const hasGap = index <= history.commit;
  for (const [i, command] of applied.entries()) {
    // Beyond a gap, only the other state machines tell what is committed.
    const due = commands[i] ?? (hasGap || i < history.restored ? history.applied[i] : undefined);
    if (command === due) continue;
    return `has applied ${command} as command ${i + 1}, where ${due ?? "nothing"} was committed`;
  }
  return null;
}

export function leaderAppendOnly(before: View, after: View): string | null {
  if (ledTerm(before) === null || ledTerm(before) !== ledTerm(after)) return null;
  const index = firstLostIndex(before, after);
  if (index === undefined) return null;
  const [was, is] = [before, after].map((view) => entryText(entryAt(view, index)));
  return `leads term ${after.term} and changes its entry ${index} from ${was} to ${is}`;
}

/** The explanation follows the names of both servers. */
export function logMatching(one: View, other: View): string | null {
  const entries = indexedEntries(one);
  const shared = entries.findLast(([index, { term }]) => termAt(other, index) === term);
  if (shared === undefined) return null;
  const differing = entries.find(
    ([index, it]) => index <= shared[0] && !hasEntry(other, index, it),
  );
  if (differing === undefined) return null;
  return (
    `both have an entry of term ${shared[1].term} at index ${shared[0]}, ` +
    `but differ at index ${differing[0]}`
  );
}

/** Durability demands this of a majority. */
export function hasAllCommitted(view: View, { committed, compacted }: History): boolean {
  return (
    Object.entries(committed).every(([index, entry]) => hasEntry(view, Number(index), entry)) &&
    Object.entries(compacted).every(([index, { term }]) => hasTermAt(view, Number(index), term))
  );
}

/**
 * The first violation in a state of the cluster. Durability needs a fixed set of `voters`.
 * `changed`: what differs from the state before, which had none.
 */
export function violationIn(
  views: ReadonlyMap<string, View>,
  history: History,
  voters: number | null,
  changed: { readonly servers: readonly string[]; readonly history: boolean },
): Violation | null {
  for (const [property, check] of Object.entries(OF_HISTORY)) {
    const explanation = check(history);
    if (explanation !== null) return { property, explanation };
  }
  for (const [name, view] of views) {
    const isNew = changed.servers.includes(name);
    for (const [property, check] of Object.entries(OF_SERVER)) {
      const why = isNew || changed.history ? check(view, history) : null;
      if (why !== null) return { property, explanation: `${name} ${why}` };
    }
    for (const [peer, other] of views) {
      const isDue = peer !== name && (isNew || changed.servers.includes(peer));
      const why = isDue ? logMatching(view, other) : null;
      if (why !== null)
        return { property: LOG_MATCHING, explanation: `${name} and ${peer} ${why}` };
    }
  }
  if (voters === null || (changed.servers.length === 0 && !changed.history)) return null;
  const holders = [...views].filter(([, view]) => hasAllCommitted(view, history));
  if (2 * holders.length > voters) return null;
  const names = holders.map(([name]) => name).join(", ") || "no server";
  const explanation = `the committed entries are in the log of ${names}, which is no majority`;
  return { property: DURABILITY, explanation };
}
