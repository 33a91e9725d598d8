/**
 * The log divergence report. The first pass keeps no entries, so a second one finds which server
 * has which entry, and blames the server that disagrees with the most others.
 */
import type { Entry, ServerId } from "../../../kernel/index.ts";
import { payloadText } from "../../../spec/index.ts";
import { ClusterFacts } from "./cluster-facts.ts";
import type { JournalFile } from "./files.ts";
import { LogFacts } from "./log-facts.ts";
import { ServerReplay } from "./replay.ts";
import {
  AuditFailure,
  type AuditViolation,
  type EntryName,
  type JournalPosition,
} from "./report.ts";

/** The entry as one server stored it first. */
interface StoredEntry {
  readonly place: JournalPosition;
  readonly text: string;
  readonly previousTerm: number;
}

/** Remembers one entry of all that a server stores. */
class EntryRecorder extends LogFacts {
  readonly #entry: EntryName;
  stored: StoredEntry | null = null;

  constructor(entry: EntryName) {
    super();
    this.#entry = entry;
  }

  override hold(
    entries: readonly Entry[],
    previousTerm: number | null,
    place: JournalPosition,
  ): void {
    let before = previousTerm;
    for (const entry of entries) {
      const isIt = entry.index === this.#entry.index && entry.term === this.#entry.term;
      if (isIt && before !== null) {
        this.stored ??= { place, text: payloadText(entry), previousTerm: before };
      }
      before = entry.term;
    }
  }
}

/** Adds each server's version of `entry` to a violation. Yields the step count after each line. */
export function* reportLogDivergence(
  violation: AuditViolation,
  entry: EntryName,
  cluster: string,
  servers: ReadonlyMap<ServerId, readonly JournalFile[]>,
): Generator<number, AuditViolation> {
  const sides = new Map<string, StoredEntry[]>();
  for (const [server, files] of servers) {
    const recorder = new EntryRecorder(entry);
    const replay = new ServerReplay(server, cluster, new ClusterFacts([server], recorder));
    try {
      for (const steps of replay.replay(files)) {
        if (recorder.stored !== null) break;
        yield steps;
      }
    } catch (error) {
      // Only the first violation is reported.
      if (!(error instanceof AuditFailure)) throw error;
    }
    const { stored } = recorder;
    if (stored === null) continue;
    const key = `${stored.previousTerm} ${stored.text}`;
    sides.set(key, [...(sides.get(key) ?? []), stored]);
  }
  const [least, next, ...more] = [...sides.values()].sort((a, b) => a.length - b.length);
  // A server may also contradict itself.
  if (least === undefined || next === undefined) return violation;
  const what = `entry ${entry.index} of term ${entry.term} is not the same in all logs`;
  const versions = sidesText([least, next, ...more]);
  const place = least.length < next.length ? (least[0]?.place ?? violation.place) : violation.place;
  return { ...violation, what: `${what}:\n${versions}`, place };
}

function sidesText(sides: readonly (readonly StoredEntry[])[]): string {
  const texts = sides.map(([first]) => first?.text ?? "");
  const isSameText = new Set(texts).size === 1;
  const from = differenceOf(texts);
  return sides
    .map((side) => {
      const who = side.map(({ place }) => `${place.server} (${place.file}:${place.line})`);
      const [{ text, previousTerm } = { text: "", previousTerm: 0 }] = side;
      const after = isSameText ? ` after an entry of term ${previousTerm}` : "";
      return `  ${excerpt(text, from)}${after}: ${who.join(", ")}`;
    })
    .join("\n");
}

/** Where texts begin to differ. */
function differenceOf([first = "", ...others]: readonly string[]): number {
  const at = [...first].findIndex((_, i) => others.some((it) => it[i] !== first[i]));
  return at === -1 ? first.length : at;
}

/** Characters that are shown of an entry before the difference, and in all. */
const [BEFORE, MOST] = [80, 160];

function excerpt(text: string, difference: number): string {
  const from = Math.max(0, difference - BEFORE);
  const end = from + MOST;
  return `${from > 0 ? "..." : ""}${text.slice(from, end)}${end < text.length ? "..." : ""}`;
}
