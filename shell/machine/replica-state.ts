/** The data of a replica, and what it knows when it begins. */
import type { Entry, LogIndex, ServerId, Term } from "../../kernel/index.ts";
import type { StateMachine } from "../../state-machine/index.ts";
import { seemsLossless } from "../../state-machine/snapshot-check.ts";
import { innermostApply, sourceOf } from "../../state-machine/source.ts";
import { checksumOf } from "../base/checksum.ts";
import type { Restored, Step } from "./apply-entry.ts";
import { noOutcomes } from "./known-outcomes.ts";
import { judgeIn, outcomeRecordOf } from "./ledger.ts";
import { unknownTermAt } from "./older-openings.ts";
import type { Knowledge } from "./outcome-rule.ts";
import { noReruns, type Reruns } from "./reruns.ts";
import type { SessionSettings } from "./session-check.ts";

/**
 * What trying a command does to the previous state. `immutable`: nothing. `in-place`: it may change
 * that state, which only a rebuild undoes. `stored`: it changes a disk, which cannot be undone.
 */
export type MachineKind = "immutable" | "in-place" | "stored";

export interface ReplicaSettings extends SessionSettings {
  readonly kind: MachineKind;
  /** A hash of the text of `apply`. */
  readonly source: string;
  /** A machine on disk promises that a command that throws leaves its stored index unchanged. */
  readonly storesOnlySuccesses?: boolean | undefined;
  /**
   * Whether a snapshot of `state` seems to have all its data. If absent, every snapshot is trusted.
   */
  readonly isLossless?: (state: unknown) => boolean;
}

export function kindOf<S, R>(machine: StateMachine<S, R>, isStored: boolean): MachineKind {
  if (isStored) return "stored";
  return machine.isImmutable === true ? "immutable" : "in-place";
}

export function settingsOf<S, R>(
  machine: StateMachine<S, R>,
  isStored: boolean,
  checksSnapshots = true,
): ReplicaSettings {
  const hasSessions = machine.hasSessions === null ? undefined : machine.hasSessions === true;
  const refusesPlain = hasSessions === true && innermostApply(machine) !== machine.apply;
  return {
    kind: kindOf(machine, isStored),
    source: checksumOf(sourceOf(machine)),
    hasSessions,
    refusesPlain,
    ...(checksSnapshots && { isLossless: (state) => seemsLossless(machine, state as S) }),
  };
}

export interface Tried<S, R> {
  readonly entry: Entry;
  readonly step: Step<S, R>;
  /** Its failure was committed before it was tried. */
  readonly isKnownFailure: boolean;
}

export interface ReplicaState<S, R> extends Knowledge {
  /** The state after the last entry whose outcome is final. */
  at: Restored<S>;
  /** The entries after `at` that the machine has run. Nobody may see their results yet. */
  held: Tried<S, R>[];
  /** The commands after this entry, up to `at`, have the outcomes that a judge gave them. */
  judgedAfter: LogIndex;
  /**
   * The commands after this entry, up to `at`, have succeeded here unless an outcome record said
   * no.
   */
  succeededAfter: LogIndex;
  /**
   * The last command that has failed here without an outcome record, since this replica began; else
   * 0.
   */
  failedAlone: LogIndex;
  /** The last entry up to `at` that may be a command. */
  lastCommand: LogIndex;
  /** The last outcome record that this server has appended. */
  recorded: { readonly term: Term; readonly upTo: LogIndex };
  /** What a machine on disk had applied at the start. */
  resumed: Resumed | null;
  readonly reruns: Reruns;
  /**
   * The machine's state has changes that must be undone, such as those of a command that has
   * succeeded here but failed on the leader. It must be rebuilt up to `at`.
   */
  needsRebuild: boolean;
  /**
   * Why the replica applies no more entries; null if it does. A later outcome record may end this
   * halt.
   */
  halt: string | null;
  /** Like `halt`, but only a restart or an installed snapshot ends it. */
  contradiction: string | null;
  alarm: string | null;
}

interface Resumed {
  readonly after: LogIndex;
  readonly upTo: LogIndex;
  readonly term: Term;
  /** The commands in that range whose failures were in the log. */
  readonly failed: readonly LogIndex[];
}

export function replicaStateAt<S, R>(
  at: Restored<S>,
  reruns: Reruns = noReruns(),
): ReplicaState<S, R> {
  const { index, term, ledger } = at;
  return {
    outcomes: noOutcomes(index, term, judgeIn(ledger, term)),
    unknownTerm: unknownTermAt(at),
    at,
    held: [],
    judgedAfter: index,
    succeededAfter: at.openAfter ?? index,
    failedAlone: 0,
    lastCommand: index,
    recorded: { term: 0, upTo: 0 },
    resumed: null,
    reruns,
    needsRebuild: false,
    halt: null,
    contradiction: null,
    alarm: null,
  };
}

/**
 * Sets up `state` at the start of a machine on disk that stores only the indexes of successes. Such
 * a disk keeps the commands that server `id` had applied before their outcome record, and so is
 * evidence that they succeeded. `log` is the log that the server has stored.
 */
export function resumeStored<S, R>(
  state: ReplicaState<S, R>,
  id: ServerId,
  log: readonly Entry[],
): void {
  const { index, term, ledger } = state.at;
  const judge = judgeIn(ledger, term);
  if (judge === undefined || log[0] === undefined) return;
  const after = log[0].index - 1;
  const failed: LogIndex[] = [];
  let isPrompt = judge.isPrompt;
  for (const entry of log) {
    const record = outcomeRecordOf(entry);
    if (record?.isLast && entry.term === term) isPrompt = false;
    if (!record?.failure || record.upTo > index) continue;
    failed.push(record.upTo);
    state.outcomes.lastNeeded = Math.max(index, entry.index);
  }
  state.resumed = { after, upTo: index, term, failed };
  // Only a server that led the last term of its log knows that it has judged these commands itself.
  // Any other may have applied them in a term without a judge, and decided for itself.
  if (ledger.by !== id || log.at(-1)?.term !== term) return;
  state.succeededAfter = Math.max(after, ledger.index);
  if (isPrompt) state.judgedAfter = state.succeededAfter;
}
