/**
 * The state machine of one server, under the rule in `outcome-rule.ts`. It does no I/O. Its host
 * passes each entry to `committed` as soon as it is committed, runs the entries in order with
 * `mayTry` and `try`, and reveals only the results that `release` returns.
 */

import type { Entry, LogIndex, Term } from "../../kernel/index.ts";
import type { StateMachine } from "../../state-machine/index.ts";
import { withResponseRule } from "../../state-machine/json.ts";
import { countOfNewCommands } from "../../state-machine/session-failures.ts";
import type { ErrorCode } from "../base/codes.ts";
import type { Notice } from "../interfaces/replica-report.ts";
import {
  applyEntry,
  commandOf,
  copyOfResponse,
  failedStep,
  type Halt,
  inSession,
  type Outcome,
  type Restored,
  type Step,
} from "./apply-entry.ts";
import {
  forgetBefore,
  type RecordedFailure,
  rangeOf,
  readEntry,
  readNotice,
} from "./known-outcomes.ts";
import { judgeIn, ledgerRecordOf, type OutcomeRecord, outcomeRecordOf } from "./ledger.ts";
import {
  afterRehearsedFailure,
  responseRuleOfFailure,
  responseRuleUnder,
  strictnessUnder,
} from "./older-openings.ts";
import {
  isJudge,
  isPrompt,
  type Leadership,
  rulingOn,
  type Standing,
  standingOf,
} from "./outcome-rule.ts";
import {
  type ReplicaSettings,
  type ReplicaState,
  replicaStateAt,
  type Tried,
} from "./replica-state.ts";
import { rerun } from "./reruns.ts";
import {
  checkEntry,
  declaredIn,
  type SessionCheck,
  sessionCheckAt,
  sessionHalt,
} from "./session-check.ts";
import { withStrictness } from "./strictness.ts";
import { withUsedNumber } from "./used-numbers.ts";

/**
 * The advice for a replica that halts again with the right code. No code helps if its snapshot has
 * another state than the leader had.
 */
const OTHER_STATE =
  "if it stops again, replace it; " +
  "if all do, restore a backup that `backupDirectory` makes with `skipThrowing`";

/**
 * Why a judge appends outcome records. `paused`: it cannot go on without them. `periodic`: also to
 * record the successes that have none yet. `last`: it is stopping.
 */
export type Occasion = "paused" | "periodic" | "last";

export class Replica<S, R> {
  /** The error code that goes with `halt`, while there is one. */
  haltCode: ErrorCode = "wrong-machine";
  readonly #machine: StateMachine<S, R>;
  #sessions: SessionCheck;
  readonly settings: ReplicaSettings;
  state: ReplicaState<S, R>;

  constructor(
    machine: StateMachine<S, R>,
    settings: ReplicaSettings,
    at: Restored<S>,
    log?: readonly Entry[],
  ) {
    this.#machine = machine;
    this.settings = settings;
    this.#sessions = sessionCheckAt(at, settings, log);
    this.state = replicaStateAt(at);
  }

  /** The state after the last entry whose outcome is final. */
  get at(): Restored<S> {
    return this.state.at;
  }

  /**
   * The state after the last command that has succeeded here and still waits for its outcome
   * record. If there is no such command, this is `at`.
   */
  get reached(): Restored<S> {
    const { at, held } = this.state;
    const last = held.findLast(({ step }) => step.outcome?.failure === null);
    return last === undefined ? at : { ...last.step.at, openAfter: at.index };
  }

  /** Why it applies no more entries; null if it does. */
  get halt(): string | null {
    return this.state.contradiction ?? this.state.halt;
  }

  /**
   * Whether the machine's state may contain the effects of entries after `at`. Nobody may read it
   * then, because those effects may yet be undone.
   */
  get isPaused(): boolean {
    return this.state.held.length > 0 || this.state.needsRebuild;
  }

  /** The index of the entry to try next. */
  get next(): LogIndex {
    return this.state.at.index + this.state.held.length + 1;
  }

  /** The range of commands whose outcomes this replica has from a judge, to tell its peers. */
  get notice(): Notice {
    const { at, judgedAfter, outcomes } = this.state;
    const after = rangeOf(outcomes, judgedAfter)?.after ?? judgedAfter;
    return { after, upTo: at.index, needs: outcomes.lastNeeded };
  }

  committed(entry: Entry): void {
    const { outcomes, at, judgedAfter, held } = this.state;
    const { doubtAt } = this.#sessions;
    checkEntry(this.#sessions, this.settings, entry);
    if (held[0]?.entry.index === doubtAt && held[0].step.halt && this.#sessions.doubtAt > doubtAt) {
      this.state.held = [];
      this.state.halt = null;
    }
    const record = readEntry(outcomes, entry);
    if (record === undefined) return;
    forgetBefore(outcomes, judgedAfter, at.term);
    if (record.failure && record.upTo <= at.index) this.#failedEarlier(record.upTo, entry.term);
  }

  /**
   * The first of `entries`, which are all those after `at`, at which `session-check.ts` will halt
   * this replica; 0 if there is none.
   */
  foreseenHalt(entries: readonly Entry[]): LogIndex {
    const check = { ...this.#sessions, declared: declaredIn(this.at.ledger) };
    for (const entry of entries) checkEntry(check, this.settings, entry);
    const index = Math.min(check.conflictAt, check.doubtAt);
    return index === Infinity ? 0 : index;
  }

  noticed(notice: Notice): void {
    readNotice(this.state.outcomes, notice);
  }

  /** Whether the entry `next` may run now. */
  mayTry(entry: Entry, leadership: Leadership): boolean {
    const { state } = this;
    if (state.needsRebuild || state.contradiction !== null) return false;
    const standing = this.#standing(entry, leadership);
    if (standing === "open" && !isJudge(state, leadership)) return false;
    if (state.held.length === 0) return true;
    if (!this.#joinsHeld(entry, standing, leadership)) return false;
    return sessionHalt(this.#sessions, this.settings, entry.index) === null;
  }

  /** Whether the host must let the entry `next` run within `withStackMargin`. */
  needsMargin(entry: Entry): boolean {
    if (!judgeIn(this.#tip.ledger, entry.term)?.hasStackMargin) return false;
    return commandOf(entry) !== null && !this.state.reruns.wholeStack.includes(entry.index);
  }

  /** Runs the entry `next`, after `mayTry`. Throws at an error that is local to this server. */
  try(entry: Entry, leadership: Leadership): void {
    const { state } = this;
    const before = this.#tip;
    const isFirstJudge = leadership.isOwn && leadership.term === entry.term;
    const halt = sessionHalt(this.#sessions, this.settings, entry.index);
    if (halt !== null && !isFirstJudge) {
      return void state.held.push({ entry, step: { at: before, halt }, isKnownFailure: false });
    }
    if (state.held.length > 0) this.#detachLastHeld();
    const standing = this.#standing(entry, leadership);
    const isKnownFailure = standing === "failed";
    const judge = judgeIn(before.ledger, entry.term);
    const rule = responseRuleUnder(judge, standing);
    const apply = (): Step<S, R> => withResponseRule(rule, () => this.#apply(before, entry));
    const newCommands = countOfNewCommands();
    let step = isKnownFailure
      ? this.#repeatFailure(before, entry)
      : withStrictness(strictnessUnder(judge, standing), apply);
    if (step.outcome?.failure) {
      const isNew = judge?.usesUpNumbers === true && countOfNewCommands() > newCommands;
      step = this.#usingNumber(step, standing, isNew);
    }
    if (step.isExhausted && !isFirstJudge && this.needsMargin(entry)) {
      state.reruns.wholeStack = [...state.reruns.wholeStack, entry.index];
      if (this.settings.kind === "in-place") this.#undo();
    } else if (!state.needsRebuild) state.held.push({ entry, step, isKnownFailure });
  }

  /** The next entry whose outcome is final; null if there is none yet. */
  release(leadership: Leadership): Tried<S, R> | null {
    const { state } = this;
    const first = state.held[0];
    if (first === undefined || state.contradiction !== null) return null;
    const { entry, step } = first;
    state.halt = null;
    if (step.halt !== undefined) return this.#halt(step.halt, step);
    const command = commandOf(entry);
    if (command === null) return this.#pass(first);
    const standing = standingOf(state, leadership, step.at);
    const ruling = rulingOn(state, leadership, step);
    if (ruling === "wait" || ruling === "record") return null;
    if (ruling === "overruled") return this.#undo();
    if (ruling !== "stands") return this.#halt(ruling, step);
    if (standing === "failed") return this.#passFailure(first, command);
    return standing === "unjudged" ? this.#passUnjudged(first) : this.#pass(first);
  }

  /**
   * `outcome` with a copy of its response, which a later command could otherwise change in place.
   * Call this before the next `try`.
   */
  detached(outcome: Outcome<R>): Outcome<R> {
    if (outcome.failure !== null || this.settings.kind === "immutable") return outcome;
    const response = copyOfResponse(outcome.response);
    return response === outcome.response ? outcome : { failure: null, response };
  }

  /**
   * Accepts as a failure the throw at which this replica waits or has halted, without an outcome
   * record. Only the making of a backup may do that: a running server would diverge from the
   * others.
   */
  releaseFailure(): Tried<S, R> | null {
    const first = this.state.held[0];
    if (!first?.step.outcome?.failure) return null;
    this.state.halt = null;
    return this.#passUnjudged(first);
  }

  /** The outcome records that this server must append now, in this order. */
  dueRecords(leadership: Leadership, occasion: Occasion): readonly OutcomeRecord[] {
    const { state } = this;
    if (!isJudge(state, leadership) || state.contradiction !== null) return [];
    const { recorded, outcomes, failedAlone } = state;
    if (occasion === "last" && outcomes.endedTerms.includes(leadership.term)) return [];
    const isOfTerm = recorded.term === leadership.term;
    const covered = Math.max(outcomes.closedUpTo, isOfTerm ? recorded.upTo : 0);
    const hasKept = this.settings.storesOnlySuccesses && failedAlone <= covered;
    return this.#recordsAfter(covered, leadership, occasion).map((it) =>
      hasKept && it.after > covered ? { ...it, hasKept } : it,
    );
  }

  #recordsAfter(covered: LogIndex, leadership: Leadership, occasion: Occasion): OutcomeRecord[] {
    const { at, held, lastCommand, halt, resumed, judgedAfter, succeededAfter } = this.state;
    // This server may have led an earlier term until it restarted. The successes of that term,
    // which its disk has kept, may still lack an outcome record.
    const hasOwn = judgedAfter === resumed?.upTo && Math.max(covered, succeededAfter) < judgedAfter;
    const after = hasOwn ? succeededAfter : this.notice.after;
    if (occasion === "last") return [{ after, upTo: at.index, isLast: true }];
    // Record those successes apart from the inherited commands. A replica that halts at one of them
    // then names the code of the earlier term, which is the code that it needs.
    if (hasOwn) return [{ after, upTo: at.index }];
    const needsRecord = ({ step }: Tried<S, R>): boolean =>
      step.outcome !== undefined && rulingOn(this.state, leadership, step) === "record";
    const open = covered <= at.index && halt === null ? held.filter(needsRecord) : [];
    if (open.length === 0) {
      return occasion === "periodic" && lastCommand > covered ? [{ after, upTo: at.index }] : [];
    }
    const isInherited = held[0]?.entry.term !== leadership.term || undefined;
    // An outcome record covers the successes before its entry, but only one failure.
    return open.flatMap(({ step }, position) => {
      const { outcome, isExhausted = false, isStrict, usesNumber } = step;
      const record = { after, upTo: step.at.index, isInherited };
      if (!outcome?.failure) return position === open.length - 1 ? record : [];
      const { message } = outcome.failure;
      return { ...record, failure: { message, isExhausted, isStrict, usesNumber } };
    });
  }

  /** This server has appended this record as the leader of `term`. */
  appended({ upTo, isLast }: OutcomeRecord, term: Term): void {
    const { recorded, outcomes } = this.state;
    this.state.recorded = {
      term,
      upTo: Math.max(upTo, recorded.term === term ? recorded.upTo : 0),
    };
    if (isLast) outcomes.endedTerms = [...outcomes.endedTerms, term];
  }

  /** Continues from an installed snapshot. That also ends a halt. */
  install(at: Restored<S>): void {
    this.state = replicaStateAt(at, this.state.reruns);
    this.#sessions = sessionCheckAt(at, this.settings);
  }

  /** Has the state rebuilt, because something other than a command may have changed it in place. */
  distrustState(): void {
    if (this.settings.kind === "in-place") this.#undo();
  }

  /** Has the state of any machine in memory rebuilt, because its seal is wrong. */
  rejectState(): void {
    this.state.needsRebuild = true;
  }

  /** Ends a rebuild with the state at `at`, or with the reason why the rebuild has failed. */
  rebuilt(result: { readonly state: S } | string): void {
    this.state.needsRebuild = false;
    if (typeof result === "string") {
      this.state.contradiction = result;
      this.haltCode = "wrong-machine";
    } else this.state.at = { ...this.state.at, state: result.state };
  }

  /** The state after the last entry that was tried. */
  get #tip(): Restored<S> {
    return this.state.held.at(-1)?.step.at ?? this.state.at;
  }

  /**
   * Copies the response of the last held command, before the next command can change it in place.
   * It does so even if nobody waits for that response, because a subscriber may yet come.
   */
  #detachLastHeld(): void {
    const { held } = this.state;
    const last = held.at(-1);
    if (last?.step.outcome === undefined) return;
    const step = { ...last.step, outcome: this.detached(last.step.outcome) };
    held[held.length - 1] = { ...last, step };
  }

  /** What is known of the outcome of the entry's command. Null if the entry has no command. */
  #standing(entry: Entry, leadership: Leadership): Standing | null {
    if (commandOf(entry) === null) return null;
    const { index, term } = entry;
    return standingOf(this.state, leadership, { index, term, ledger: this.#tip.ledger });
  }

  /**
   * Whether `entry` may run while earlier entries are still held. A judge runs ahead like this so
   * that the outcome records on many commands share one commit.
   */
  #joinsHeld(entry: Entry, standing: Standing | null, leadership: Leadership): boolean {
    const { held, recorded, at, halt } = this.state;
    const { outcome, isExhausted } = (held.at(-1) as Tried<S, R>).step;
    const { kind } = this.settings;
    // Run nothing after a failure if a disk could not take back the later successes, or if an
    // exhausted stack has left a state that must be rebuilt.
    const mustPause = kind === "stored" || (kind === "in-place" && isExhausted);
    if (halt !== null || (outcome?.failure && mustPause)) return false;
    if (recorded.term === leadership.term && recorded.upTo > at.index) return false;
    if (standing !== null) return standing === "open";
    return ledgerRecordOf(entry) === null || outcomeRecordOf(entry) !== undefined;
  }

  #apply(before: Restored<S>, entry: Entry): Step<S, R> {
    const step = applyEntry(this.#machine, before, entry);
    if (!step.outcome?.failure || this.settings.kind !== "in-place") return step;
    const need = afterRehearsedFailure(this.state.reruns, step.at.ledger, entry);
    if (need === "rerun") return { ...step, at: this.#rerun(step.at, step.outcome.command) };
    if (need === "rebuild") this.state.needsRebuild = true;
    return step;
  }

  /**
   * A failed `step` after its session has used up its number, if the outcome record says so. A
   * judge does that for a command that `isNew` to its session, and at once, because a retry may
   * come next. But a disk could not take it back, and so waits for the outcome record.
   */
  #usingNumber(step: Step<S, R>, standing: Standing | null, isNew: boolean): Step<S, R> {
    const { outcomes, needsRebuild } = this.state;
    const isRecorded = standing === "failed" && outcomes.failures[step.at.index]?.usesNumber;
    const isJudged = standing === "open" && isNew;
    if (needsRebuild || !(isRecorded || isJudged)) return step;
    if (isJudged && this.settings.kind === "stored") return { ...step, usesNumber: true };
    return withUsedNumber(this.#machine, step);
  }

  #repeatFailure(before: Restored<S>, entry: Entry): Step<S, R> {
    const { state } = this;
    // The log has this command as a failure, so its session has not skipped it.
    const at = inSession({ ...before, index: entry.index, term: entry.term }, entry) as Restored<S>;
    const command = commandOf(entry) as string;
    const { message, isExhausted, term } = state.outcomes.failures[at.index] as RecordedFailure;
    if (this.settings.kind !== "in-place" || isExhausted) return failedStep(at, command, message);
    const rule = responseRuleOfFailure(judgeIn(at.ledger, at.term), message);
    const after = withResponseRule(rule, () => this.#rerun(at, command));
    const mayBeRevoked = term > at.term && isPrompt(state, at);
    const hasItsText = at.ledger.judge?.source === this.settings.source;
    if (state.needsRebuild && mayBeRevoked && hasItsText) this.#doubt(at.index);
    return failedStep(after, command, message);
  }

  #rerun(at: Restored<S>, command: string): Restored<S> {
    const after = rerun(this.state.reruns, this.#machine, at, command, this.settings.isLossless);
    this.state.needsRebuild = after === null;
    return after ?? at;
  }

  #pass(tried: Tried<S, R>): Tried<S, R> {
    this.state.held.shift();
    this.state.at = tried.step.at;
    if (tried.step.outcome !== undefined) this.state.lastCommand = tried.entry.index;
    return tried;
  }

  #passFailure(tried: Tried<S, R>, command: string): Tried<S, R> | null {
    const { entry, step, isKnownFailure } = tried;
    const { failures } = this.state.outcomes;
    const { message, isExhausted, usesNumber } = failures[entry.index] as RecordedFailure;
    const isUnrepeatable = !isKnownFailure && (isExhausted || step.isExhausted);
    if (isUnrepeatable && this.settings.kind === "in-place") return this.#undo();
    if (!isKnownFailure && (usesNumber || step.usesNumber)) {
      // The entry is tried again, unless the session has stored just what the outcome record says.
      if (this.settings.kind === "stored" && step.outcome?.failure) return this.#dropHeld();
      const isSame = usesNumber && step.usesNumber && step.outcome?.failure?.message === message;
      if (!isSame) return this.#undo();
    }
    delete failures[entry.index];
    if (step.outcome?.failure?.message === message) return this.#pass(tried);
    return this.#pass({ ...tried, step: failedStep(step.at, command, message) });
  }

  #passUnjudged(tried: Tried<S, R>): Tried<S, R> {
    const { entry, step } = tried;
    this.state.judgedAfter = entry.index;
    if (!step.outcome?.failure) return this.#pass(tried);
    this.state.succeededAfter = entry.index;
    this.state.failedAlone = entry.index;
    return this.#pass({ ...tried, step: { ...step, mark: "unrecorded" } });
  }

  /**
   * Takes back the held entries. An in-place machine must then be rebuilt. A machine on disk cannot
   * take anything back, so its replica stops.
   */
  #undo(): null {
    const { kind } = this.settings;
    if (kind === "stored") return this.#contradict(this.state.at.index + 1);
    this.state.needsRebuild = kind === "in-place";
    return this.#dropHeld();
  }

  #dropHeld(): null {
    this.state.held = [];
    return null;
  }

  #halt({ what, needs, code }: Halt, step: Step<S, R>): null {
    this.haltCode = code ?? "wrong-machine";
    const otherwise = step.outcome ? `; ${OTHER_STATE}` : "";
    this.state.halt = `${what}; restart this server with ${needs}${otherwise}`;
    return null;
  }

  /** The leader of `term` has recorded the failure of a command that this replica is past. */
  #failedEarlier(index: LogIndex, term: Term): void {
    const { outcomes, resumed, succeededAfter } = this.state;
    delete outcomes.failures[index];
    if (resumed?.failed.includes(index)) return;
    if (index > succeededAfter) return void this.#contradict(index);
    if (resumed === null || term <= resumed.term) return;
    if (resumed.after < index && index <= resumed.upTo) this.#doubt(index);
  }

  #contradict(index: LogIndex): null {
    const what = `entry ${index} has succeeded here, but a later leader has recorded its failure`;
    const wayOut = this.settings.kind === "stored" ? "replace this server" : "restart this server";
    const advice = `see whether a client relies on that command; then ${wayOut}`;
    if (this.state.contradiction === null) this.haltCode = "revoked-success";
    this.state.contradiction ??= `${what}: ${advice}`;
    return null;
  }

  #doubt(index: LogIndex): void {
    const what = `entry ${index} may have succeeded before a later leader recorded its failure`;
    const stored = "replace this server if its machine has that command";
    const advice = this.settings.kind === "stored" ? stored : "see whether a client relies on it";
    this.state.alarm ??= `${what}: ${advice}`;
  }
}
