/**
 * The seals of one server: when it makes them, and what it compares them with. Both servers use
 * this class. It does no I/O: its host carries the notes, stores `record`, and rebuilds the state.
 */
import {
  configurationOf,
  type Entry,
  type LogIndex,
  type ServerId,
  type State,
  termAt,
} from "../../kernel/index.ts";
import { reasonOf } from "../text-of.ts";
import { type Finding, IS_OLD, peersAlarm, type Remedies } from "./advice.ts";
import { Attendance, type Own } from "./attendance.ts";
import type { Answer, Call, Note } from "./notes.ts";
import { type Clocks, type Printed, Printer } from "./printer.ts";
import type { SealRecord } from "./record.ts";
import { ReplayCheck, sealOf, withFieldsOf } from "./replay-check.ts";
import { Responses } from "./responses.ts";
import { Rounds } from "./rounds.ts";
import { likenessOf, type Print, type Seal } from "./seal.ts";
import { type Held, RangeFailure, type Sealer } from "./sealer.ts";
import { Soundness } from "./soundness.ts";
import { type Intent, Watch } from "./watch.ts";

/** A leader waits so many election timeouts for a voter's seal. */
const PATIENCE = 5;

export interface SealsOptions<S> extends Clocks {
  readonly id: ServerId;
  readonly sealer: Sealer<S>;
  readonly record: SealRecord;
  /** The entry whose state the server starts with. */
  readonly index: LogIndex;
  readonly electionTimeout: number;
  readonly remedies: Remedies;
  /** Called after each attempt at a seal. */
  readonly onMade?: () => void;
}

/** Whether a learner has the leader's state. */
export type Evidence = "equal" | "differs" | "missing";

export class Seals<S> {
  /** Present while the host must rebuild the state from its log, and then call `rebuilt`. */
  rebuild: ReplayCheck<S> | undefined;
  /** The host must take a snapshot now, even if this server refuses, and then reset this. */
  needsSnapshot = false;
  /** What the last attempt at a seal has thrown. */
  failure: string | undefined;
  /** Counts the changes of this server's notes, so that the host can send them at once. */
  news = 0;
  readonly #options: SealsOptions<S>;
  readonly #printer: Printer<S>;
  readonly #soundness: Soundness;
  readonly #attendance = new Attendance();
  readonly #watch = new Watch();
  /** The peers that make seals. */
  readonly #sealing = new Set<ServerId>();
  #responses = new Responses();
  /** Present while this server leads. */
  #rounds: Rounds | undefined;
  #index: LogIndex;
  /** The entry of the snapshot from which this state was made, and that of its last change. */
  #base: LogIndex;
  #changedAt: LogIndex;
  /** The stored seal, until the replay has been compared with it. */
  #expected: Seal | undefined;
  #isPrintingForCall = false;
  #reader: Finding | undefined;
  #hasPeers = true;
  /** A state on disk is not replayed, so a lone server has nothing to compare it with. */
  #isUseless = false;

  constructor(options: SealsOptions<S>) {
    const { sealer, record, index, remedies } = options;
    this.#options = options;
    this.#printer = new Printer(sealer, options);
    this.#soundness = new Soundness(record, sealer.kind, remedies);
    this.#index = this.#base = this.#changedAt = index;
    if (sealer.kind !== "ranges" && (record.seal?.at ?? 0) > index) this.#expected = record.seal;
  }

  /** What the host must store. It is another object after each change. */
  get record(): SealRecord {
    return this.#soundness.record;
  }

  /** Why this server must answer nobody. It still votes, stores and applies. */
  get refusal(): string | undefined {
    return this.#soundness.refusal;
  }

  /** The peers whose state differs from this sound one. */
  get disputants(): readonly ServerId[] {
    return this.#soundness.standing === "sound" ? (this.#rounds?.disputants ?? []) : [];
  }

  get alarms(): readonly string[] {
    const [{ alarms }, peers] = [this.#soundness, this.disputants];
    return peers.length === 0 ? alarms : [...alarms, peersAlarm(peers)];
  }

  /** A quorum has had this state after that entry. Infinite if that cannot be known. */
  get sharedUpTo(): LogIndex {
    return this.failure !== undefined || this.#isUseless ? Infinity : this.#soundness.sharedUpTo;
  }

  /** Why a wrong state would not be refused; undefined if it would. */
  get whyOff(): string | undefined {
    if (this.failure !== undefined) return "hashing the state throws";
    return this.#soundness.isOld && !this.#isUseless ? IS_OLD : undefined;
  }

  /** A seal of a large state is near. Listing the keys of one huge object blocks the server. */
  get mayPause(): boolean {
    const { call, own } = this.#attendance;
    return call !== undefined && own.status === "waiting" && !this.#printer.isQuick;
  }

  /** Whether a print is under way for which commands need not wait. */
  get isPrintingAside(): boolean {
    return this.#printer.isBusy && this.#isPrintingForCall && this.#options.sealer.isImmutable;
  }

  /** Whether a replay may not give its state, so that it must take a snapshot before it stops. */
  get mayHoldOnlyCopy(): boolean {
    const { standing, record, isOld } = this.#soundness;
    return record.hasOwnResults === true && standing === "sound" && !isOld;
  }

  /** Whether reads must wait, because the state is being checked or is about to be rebuilt. */
  get isInDoubt(): boolean {
    return this.rebuild !== undefined || (this.#expected?.at ?? Infinity) <= this.#index;
  }

  /** Whether the state after the entry `index` is needed, so that no command may run ahead. */
  isDueBy(index: LogIndex): boolean {
    return this.#attendance.isDueBy(index) || (this.#expected?.at ?? Infinity) <= index;
  }

  /** Called after each entry that cannot have changed the state. */
  passed(index: LogIndex): void {
    this.#index = index;
  }

  /** Called after each other entry. `response` is undefined if it has none. */
  applied({ index, term }: Pick<Entry, "index" | "term">, response: unknown): void {
    this.#index = this.#changedAt = index;
    this.#watch.changed();
    if (this.#options.sealer.kind === "snapshot") this.#responses.add(index, response);
    if (this.#rounds?.term === term) this.#soundness.ledAt = index;
  }

  /** Call this just before the program gets the live state. */
  expose(held: Held<S>): void {
    const [printer, watch] = [this.#printer, this.#watch];
    if (this.#options.sealer.kind !== "values" || this.rebuild) return;
    if (!watch.print && !printer.isBusy && printer.hasTimeForReader) {
      this.#print(held, "", "idle", () => {});
      // The reader does not wait for a large state.
      printer.cancel();
    }
    watch.exposed(this.#options.now());
  }

  /** Stops reading the state, because `restore` may overwrite it. */
  abandon(): void {
    if (this.#printer.isBusy && this.#isPrintingForCall) this.#attendance.reset();
    this.#printer.cancel();
  }

  /** The leader's snapshot has replaced the state. */
  installed(index: LogIndex): void {
    this.abandon();
    this.#index = this.#base = this.#changedAt = index;
    this.#expected = this.rebuild = this.#reader = undefined;
    this.#responses = new Responses();
    this.#watch.changed();
    this.#attendance.reset();
    this.#soundness.clear();
  }

  /** Ends a rebuild. Returns whether to use its state. If not, the old one may be the only copy. */
  rebuilt(): boolean {
    const { likeness, responses } = this.rebuild as ReplayCheck<S>;
    const isMended = likeness.kind === "equal" || likeness.kind === "alike";
    this.#soundness.rebuilt(isMended, this.#reader);
    this.rebuild = this.#reader = undefined;
    this.#watch.changed();
    this.news++;
    // An own `restore` may have closed the old state.
    if (!isMended && this.#options.sealer.kind === "values") return false;
    this.#responses = responses;
    if (isMended) this.#attendance.reset();
    return true;
  }

  /**
   * Makes the seals that are due, while there is time. Returns whether the host may now do what it
   * intends. `held` is the state after the last entry that this class was told of.
   */
  prepare(held: Held<S>, intent: Intent, hasTime: () => boolean): boolean {
    const printer = this.#printer;
    while (this.rebuild === undefined) {
      if (!printer.isBusy) {
        if (this.#beginNext(held, intent)) continue;
        return intent !== "snapshot" || this.#allowsSnapshot;
      }
      if (intent === "command" && this.isPrintingAside && !this.isDueBy(this.#index)) return true;
      printer.slice();
      if (printer.isBusy && !hasTime()) return false;
    }
    return false;
  }

  /** Puts the seal of the present state into `record`, because the server is about to stop. */
  finish(held: Held<S>): void {
    this.abandon();
    const isNeeded = this.#changedAt > Math.max(this.#base, this.record.seal?.at ?? 0);
    if (!isNeeded || this.#expected || this.rebuild || this.#options.sealer.kind === "ranges")
      return;
    const keep = (seal: Seal | undefined): void => this.#keep(seal, this.#changedAt);
    const { print } = this.#watch;
    if (print) return keep({ ...print, at: this.#index });
    this.#print(held, "", "idle", keep);
    while (this.#printer.isBusy) this.#printer.slice();
  }

  /** Called after each batch of inputs, with the kernel's state. */
  tick(state: State): void {
    const { id, electionTimeout } = this.#options;
    const printer = this.#printer;
    const { voters, outgoingVoters, learners } = configurationOf(state);
    this.#hasPeers = voters.length > 1 || outgoingVoters.length > 0;
    this.#isUseless = this.#options.sealer.kind === "ranges" && !this.#hasPeers && !learners.length;
    if (!this.#hasPeers) this.#soundness.isAlone();
    this.#attendance.enter(state.currentTerm);
    if (state.role.kind !== "leader") this.#rounds = undefined;
    else if (this.#rounds?.term !== state.currentTerm) {
      this.#rounds = new Rounds(id, state.currentTerm);
    }
    const rounds = this.#rounds;
    if (rounds === undefined || this.#isUseless) return;
    const { call } = rounds;
    const now = this.#options.now();
    rounds.heard(id, this.#answer(state), now);
    rounds.tick(state, {
      now,
      changedAt: this.#changedAt,
      restMs: printer.restMs,
      patience: PATIENCE * electionTimeout + 4 * printer.ms,
      isOld: this.#soundness.isOld,
    });
    if (rounds.isDisputed && this.#soundness.hasLed) this.#soundness.noteOwnResults(true);
    if (rounds.call === undefined || rounds.call === call) return;
    this.news++;
    this.#attendance.heard(rounds.call);
    this.#judge();
  }

  /** What to tell `peer`. Send it often, because a note may be lost. */
  noteFor(peer: ServerId, state: State): Note {
    if (this.#rounds?.term === state.currentTerm) return { call: this.#rounds.call };
    return peer === state.leaderId ? { answer: this.#answer(state) } : {};
  }

  /** `note` is undefined if `peer` is known to make no seals. */
  heard(peer: ServerId, note: Note | undefined, state: State): void {
    if (note === undefined) return this.forget(peer);
    const { call, answer } = note;
    this.#sealing.add(peer);
    if (answer) this.#rounds?.heard(peer, answer, this.#options.now());
    if (call?.term !== state.currentTerm) return;
    // A call is about an entry of its own term. If another one is committed there, the leader has
    // lost data, and its verdict would stop the server that still has it.
    const { log, commitIndex } = state;
    if (call.at <= commitIndex && termAt(log, commitIndex) < call.term) return;
    if (call.isOld) this.#soundness.followsOldLeader();
    this.#attendance.heard(call);
    this.#judge();
  }

  /** `peer` has restarted, perhaps with other code. */
  forget(peer: ServerId): void {
    this.#sealing.delete(peer);
    this.#rounds?.forget(peer);
  }

  /**
   * At a leader: whether `peer` has had its state after the commands `upTo`. Undefined if no seal
   * could tell, or if a difference would only be an alarm.
   */
  evidenceOn(peer: ServerId, upTo: LogIndex): Evidence | undefined {
    const isLenient = this.#soundness.isOld && this.#options.sealer.kind !== "digest";
    if (!this.#rounds || !this.#sealing.has(peer) || isLenient) return undefined;
    const { at = -1, kind } = this.#rounds.compared.get(peer) ?? {};
    if (kind === "unknown") return undefined;
    if (kind === "differs") return kind;
    return at >= Math.min(upTo, this.#changedAt) ? "equal" : "missing";
  }

  /** At a leader: whether `peer` has said that it does not serve. */
  isUnsound(peer: ServerId): boolean {
    return this.#rounds?.isUnsound(peer) ?? false;
  }

  /** A promotion of `peer` waits for a round. */
  hurryFor(peer: ServerId): void {
    this.#rounds?.hurryFor(peer);
  }

  #answer({ currentTerm: term }: State): Answer {
    const { call, own } = this.#attendance;
    const { standing, disputes, hasLed } = this.#soundness;
    if (call?.term !== term)
      return { term, standing, disputes, hasLed, number: 0, status: "waiting" };
    const { status, seal, next } = own;
    return { term, standing, disputes, hasLed, number: call.number, status, seal, next };
  }

  /** No state becomes a snapshot while a comparison may still show that it is wrong. */
  get #allowsSnapshot(): boolean {
    const { now, electionTimeout } = this.#options;
    const { awaitsVerdict, answeredAt } = this.#attendance;
    if (this.#expected !== undefined) return this.#changedAt <= this.#base;
    return (
      this.needsSnapshot ||
      !(awaitsVerdict && this.#sealing.size > 0 && now() - answeredAt < electionTimeout)
    );
  }

  /** Returns false if no print is needed. */
  #beginNext(held: Held<S>, intent: Intent): boolean {
    if (this.#expected !== undefined && this.#expected.at <= this.#index)
      this.#checkReplay(held, this.#expected);
    else if (this.#attendance.isDueBy(this.#index)) this.#answerCall(held);
    else if (this.#watch.needsCheck(intent, this.#printer)) this.#print(held, "", intent, () => {});
    else return false;
    return true;
  }

  #checkReplay(held: Held<S>, stored: Seal): void {
    const isReplayed = this.#changedAt > this.#base || this.record.fault !== undefined;
    if (!isReplayed) this.#expected = undefined;
    else
      this.#print(held, "", "idle", (seal) => {
        this.#expected = undefined;
        if (seal) this.#soundness.replayed(likenessOf(seal, stored));
      });
  }

  #answerCall(held: Held<S>): void {
    const { at, from } = this.#attendance.call as Call;
    const changedAt = this.#changedAt;
    const take = this.#attendance.begin(this.#options.now);
    const answer = (own: Own): void => {
      take(own);
      this.news++;
      this.#keep(own.seal, changedAt);
      this.#judge();
    };
    const print = this.#watch.untouched;
    if (changedAt > at) return answer({ status: "missed" });
    if (print) return answer({ status: "made", seal: { ...print, at } });
    this.#print(held, from, "idle", (seal, next = seal?.next) => {
      if (this.rebuild) this.#attendance.reset();
      else answer({ status: seal ? "made" : "failed", seal: seal && { ...seal, at }, next });
    });
    this.#isPrintingForCall = true;
  }

  /** Begins a print of the present state. `done` gets no seal if it fails, or shows a reader. */
  #print(
    held: Held<S>,
    from: string,
    intent: Intent,
    done: (seal: Seal | undefined, next?: string) => void,
  ): void {
    const { sealer, now, onMade } = this.#options;
    const [at, changedAt, began] = [this.#index, this.#changedAt, now()];
    const responses = sealer.kind === "snapshot" ? this.#responses.byIndex : undefined;
    this.#isPrintingForCall = false;
    this.#printer.begin(withFieldsOf(this.record.seal, held), from, (result: Printed) => {
      onMade?.();
      this.failure = "error" in result ? reasonOf(result.error) : undefined;
      const isWatched = sealer.kind === "values" && changedAt === this.#changedAt;
      if ("error" in result) {
        this.#watch.changed();
        return done(
          undefined,
          result.error instanceof RangeFailure ? result.error.next : undefined,
        );
      }
      if (isWatched && this.#showsReader(result.print, at)) return done(undefined);
      if (isWatched) this.#watch.checked(result.print, began, intent);
      done(sealOf(at, result.print, responses));
    });
  }

  #showsReader(print: Print, at: LogIndex): boolean {
    const before = this.#watch.print;
    const likeness = before && likenessOf(before, print);
    if (before === undefined || likeness?.kind !== "differs") return false;
    const reader = { at, what: likeness.what };
    if (this.#soundness.changedOutside(reader) !== "rebuild") return false;
    this.#reader = reader;
    this.rebuild = new ReplayCheck(this.#options.sealer, { ...before, at });
    return true;
  }

  /** Only a seal of a state that some command has changed is worth a replay. */
  #keep(seal: Seal | undefined, changedAt: LogIndex): void {
    const isReplayed = this.#options.sealer.kind !== "ranges" && changedAt > this.#base;
    const isNews = changedAt > (this.record.seal?.at ?? 0);
    if (seal && isReplayed && isNews && !this.#expected) this.#soundness.made(seal);
  }

  #judge(): void {
    const judgement = this.rebuild ? undefined : this.#attendance.takeJudgement();
    if (judgement === undefined) return;
    const duty = this.#soundness.judge(judgement, this.#hasPeers);
    this.news++;
    if (duty === "snapshot") this.needsSnapshot = true;
    if (duty !== "rebuild") return;
    this.abandon();
    this.rebuild = new ReplayCheck(this.#options.sealer, judgement.verdict.seal);
  }
}
