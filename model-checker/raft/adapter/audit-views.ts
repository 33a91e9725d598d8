/**
 * Checks the views that a running system recorded. They are samples, and only those of one server
 * are ordered. So the history is built from all of them first, and each view is compared with that.
 * Durability and reads need the order of events across servers, and are not checked.
 */
import * as Schema from "effect/Schema";
import { emptyHistory, factsOf, record } from "./history.ts";
import {
  LEADER_APPEND_ONLY,
  LINEARIZABLE_READS,
  LOG_MATCHING,
  leaderAppendOnly,
  OF_HISTORY,
  OF_SERVER,
  type Violation,
} from "./properties.ts";
import { COMMITS_OLD_TERM, warningsIn } from "./situations.ts";
import { BLANK, indexedEntries, lastIndexOf, ledTerm, termAt } from "./views.ts";
import { decoderOf, numberedLines, parseObject, View } from "./wire.ts";

const decodeHeader = decoderOf(
  Schema.Struct({ format: Schema.Literal("quorate-views"), version: Schema.Literal(1) }),
);
const Line = Schema.Struct({
  server: Schema.NonEmptyString,
  view: View,
  restarted: Schema.optionalKey(Schema.Boolean),
});
const decodeLine = decoderOf(Line);

export type RecordedView = typeof Line.Type & { readonly place: string };

export interface ViewAudit {
  readonly views: number;
  readonly servers: readonly string[];
  readonly properties: readonly string[];
  readonly violation: (Violation & { readonly place: string }) | null;
  /** The first of each kind. */
  readonly warnings: readonly { readonly warning: string; readonly place: string }[];
  /** What the views must show for the properties to mean something, and do not. */
  readonly gaps: readonly string[];
  readonly termsWithLeader: number;
  readonly committedEntries: number;
  readonly appliedCommands: number;
}

/** @throws AdapterError with the place in `file`. */
export function parseViews(text: string, file: string): readonly RecordedView[] {
  const [[place, line] = [file, ""], ...rest] = numberedLines(text, file);
  decodeHeader(parseObject(line, place), `${place}, the header,`);
  return rest.map(([place, line]) => ({ ...decodeLine(parseObject(line, place), place), place }));
}

export function auditViews(all: readonly RecordedView[]): ViewAudit {
  const history = emptyHistory();
  const warnings = new Map<string, string>();
  const latest = new Map<string, View>();
  const entries: Entries = new Map();
  let violation: ViewAudit["violation"] = null;
  const note = (property: string, why: string | null, place: string, subject = ""): void => {
    if (why !== null) violation ??= { property, explanation: `${subject} ${why}`.trim(), place };
  };
  for (const recorded of all) {
    const { server, view, place, restarted = false } = recorded;
    const before = latest.get(server) ?? view;
    // A state machine on disk outlives the commit index, which no sample may have shown.
    if (restarted) history.restored = Math.max(history.restored, view.applied.length);
    latest.set(server, view);
    for (const fact of factsOf(BLANK, view)) record(history, fact, server);
    for (const [name, check] of Object.entries(OF_HISTORY)) note(name, check(history), place);
    if (!restarted) note(LEADER_APPEND_ONLY, leaderAppendOnly(before, view), place, server);
    note(LOG_MATCHING, mismatchIn(entries, recorded), place, server);
    const step = { before, after: view, hasRestarted: restarted, cause: "", senderTerm: null };
    for (const warning of warningsIn({ ...step, answersRead: false, sends: false })) {
      // Between two samples, a new leader may have learned the commit index as a follower.
      if (warning === COMMITS_OLD_TERM && ledTerm(before) !== view.term) continue;
      if (!warnings.has(warning)) warnings.set(warning, place);
    }
  }
  for (const { server, view, place } of all) {
    for (const [name, check] of Object.entries(OF_SERVER)) {
      note(name, check(view, history), place, server);
    }
  }
  const withLog = new Set(all.filter(({ view }) => lastIndexOf(view) > 0).map((it) => it.server));
  const termsWithLeader = Object.keys(history.leaders).length;
  const committedEntries = Object.keys(history.committed).length;
  return {
    views: all.length,
    servers: [...latest.keys()],
    properties: [
      ...Object.keys(OF_HISTORY).filter((name) => name !== LINEARIZABLE_READS),
      ...[LEADER_APPEND_ONLY, LOG_MATCHING, ...Object.keys(OF_SERVER)],
    ],
    violation,
    warnings: [...warnings].map(([warning, place]) => ({ warning, place })),
    gaps: [
      ...(latest.size < 2 ? ["they are of fewer than two servers"] : []),
      ...(latest.size > 1 && withLog.size < 2 ? ["fewer than two servers show a log"] : []),
      ...(termsWithLeader === 0 ? ["none shows a leader"] : []),
      ...(committedEntries === 0 ? ["none shows a committed entry"] : []),
    ],
    ...{ termsWithLeader, committedEntries, appliedCommands: history.applied.length },
  };
}

/** By index and term: the entry's command, and the term before it, each where it first showed. */
type Entries = Map<string, { readonly value: unknown; readonly place: string }>;

/** By induction, logs match if index and term determine the command and the previous term. */
function mismatchIn(entries: Entries, { view, place }: RecordedView): string | null {
  for (const [index, { term, command }] of indexedEntries(view)) {
    const previous = index === 1 ? 0 : termAt(view, index - 1);
    const parts = { "another command": command, "another term before it": previous };
    for (const [what, value] of Object.entries(parts)) {
      const key = `${index} ${term} ${what}`;
      const first = entries.get(key) ?? { value, place };
      entries.set(key, first);
      if (first.value === value) continue;
      return `has an entry of term ${term} at index ${index}, which has ${what} at ${first.place}`;
    }
  }
  return null;
}
