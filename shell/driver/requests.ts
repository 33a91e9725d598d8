/**
 * The requests that a server has not answered yet. Each is answered once: with a success, with a
 * definite failure, or as unknown. No answer is a guess.
 */
import * as Effect from "effect/Effect";
import type {
  Entry,
  LogIndex,
  RejectEffect,
  ServerId,
  Snapshot,
  State,
  Term,
} from "../../kernel/index.ts";
import {
  NotLeader,
  OutcomeUnknown,
  Refused,
  type RequestError,
  Stopped,
} from "../interfaces/server.ts";
import type { Outcome } from "../replica/apply-entry.ts";

export type Answer<A> = (outcome: Effect.Effect<A, RequestError>) => void;

export type ServerRequest<S, R> =
  | { readonly kind: "propose"; readonly command: string; readonly answer: Answer<R> }
  | { readonly kind: "read"; readonly answer: Answer<S> }
  | {
      readonly kind: "propose-configuration";
      readonly voters: readonly ServerId[];
      readonly learners: readonly ServerId[];
      readonly force?: boolean;
      readonly answer: Answer<void>;
    }
  | { readonly kind: "transfer-leadership"; readonly to: ServerId; readonly answer: Answer<void> }
  | { readonly kind: "take-snapshot"; readonly answer: Answer<Snapshot> };

export function failureOf({ request, reason, leaderId, silent }: RejectEffect): RequestError {
  if (reason === "not-leader") return new NotLeader({ leaderId });
  // The other server may already campaign, so it may still be elected.
  if (reason === "timed-out" || (request === "transfer-leadership" && reason === "leader-lost")) {
    return new OutcomeUnknown({
      message: `leadership was not handed over yet (${reason}), but it still may be`,
    });
  }
  return new Refused({ reason, leaderId, ...(silent && { detail: silent.join(", ") }) });
}

/** The error for a request that never reached the kernel. */
export function refused(
  reason: Refused["reason"],
  { leaderId }: State,
  detail?: string,
): Effect.Effect<never, RequestError> {
  return Effect.fail(new Refused({ reason, leaderId, ...(detail && { detail }) }));
}

/** An entry that a request appended. It is committed if an entry of this index and term is. */
interface Appended<A> {
  readonly term: Term;
  readonly answer: Answer<A>;
}

interface Change extends Appended<void> {
  readonly index: LogIndex;
}

interface WaitingRead<S> {
  readonly index: LogIndex;
  readonly answers: readonly Answer<S>[];
}

/** The requests that the kernel has accepted and that are not answered yet. */
export class Requests<S, R> {
  /** An index has several if a later leader replaced the entry and this server led again. */
  readonly #proposals = new Map<LogIndex, readonly Appended<R>[]>();
  #change: Change | null = null;
  #appliedTerm: Term = 0;
  #transfer: (Appended<void> & { readonly to: ServerId }) | null = null;
  readonly #reads = new Map<string, readonly Answer<S>[]>();
  #waiting: WaitingRead<S>[] = [];

  proposed(index: LogIndex, term: Term, answer: Answer<R>): void {
    // An entry that was replaced here may come back, until another one is committed.
    const earlier = this.#proposals.get(index);
    this.#proposals.set(index, earlier ? [...earlier, { term, answer }] : [{ term, answer }]);
  }

  changing(index: LogIndex, term: Term, answer: Answer<void>): void {
    this.#change?.answer(unknown("another change of the members began"));
    this.#change = { index, term, answer };
  }

  transferring(to: ServerId, term: Term, answer: Answer<void>): void {
    this.#transfer?.answer(unknown("another transfer of leadership began"));
    this.#transfer = { to, term, answer };
  }

  reading(read: string, answers: readonly Answer<S>[]): void {
    this.#reads.set(read, answers);
  }

  /** `entry` is committed and applied. `outcome` is that of its command, if it has one. */
  applied(entry: Entry, outcome: Outcome<R> | undefined): void {
    const proposals = this.#proposals.get(entry.index);
    if (proposals !== undefined) {
      this.#proposals.delete(entry.index);
      for (const { term, answer } of proposals) {
        if (term !== entry.term || outcome === undefined) answer(replaced);
        else if (outcome.failure !== null) answer(Effect.fail(outcome.failure));
        else answer(Effect.succeed(outcome.response));
      }
    }
    this.outdate(entry.term);
  }

  /**
   * An entry of `term` is committed before all that still wait. Terms never fall along a log, so no
   * entry of an earlier term can follow it, however long the cluster stays idle.
   */
  outdate(term: Term): void {
    if (term <= this.#appliedTerm) return;
    this.#appliedTerm = term;
    for (const [index, proposals] of this.#proposals) {
      const left = proposals.filter((it) => it.term >= term);
      if (left.length > 0) this.#proposals.set(index, left);
      else this.#proposals.delete(index);
      for (const it of proposals) if (it.term < term) it.answer(replaced);
    }
  }

  /** A change is complete when a configuration that is not joint is committed. */
  committed(entry: Entry): void {
    if (this.#change === null) return;
    const { index, term, answer } = this.#change;
    const isReplaced =
      entry.index === index ? entry.term !== term : entry.index < index && entry.term > term;
    if (isReplaced) {
      this.#change = null;
      return answer(replaced);
    }
    if (entry.index < index || entry.payload.kind !== "configuration") return;
    if (entry.payload.configuration.outgoingVoters.length > 0) return;
    this.#change = null;
    answer(Effect.void);
  }

  /** A snapshot replaced the state up to `index`, so the responses to its entries are unknown. */
  installed(index: LogIndex, term: Term): void {
    const answer = unknown("this server was given a snapshot instead of the entries");
    for (const [at, proposals] of this.#proposals) {
      if (at > index) continue;
      this.#proposals.delete(at);
      for (const proposal of proposals) proposal.answer(answer);
    }
    this.outdate(term);
    if (this.#change === null) return;
    if (this.#change.index <= index) this.#change.answer(answer);
    else if (this.#change.term < term) this.#change.answer(replaced);
    else return;
    this.#change = null;
  }

  /** Whether a ReadIndex round is in progress. */
  get isReading(): boolean {
    return this.#reads.size > 0;
  }

  /** A read may be answered once entry `index` is applied. */
  readReady(read: string, index: LogIndex): void {
    const answers = this.#reads.get(read);
    this.#reads.delete(read);
    if (answers !== undefined) this.#waiting.push({ index, answers });
  }

  /** Gives `state` to the reads that waited for entries up to `index`. True if there were any. */
  serveReads(index: LogIndex, state: S): boolean {
    if (this.#waiting.length === 0) return false;
    const ready = this.#waiting.filter((read) => read.index <= index);
    this.#waiting = this.#waiting.filter((read) => read.index > index);
    for (const { answers } of ready) {
      for (const answer of answers) answer(Effect.succeed(state));
    }
    return ready.length > 0;
  }

  /** Frees the waiting reads that are all `answered`: this server may never catch up. */
  forgetReads(answered: ReadonlySet<unknown>): void {
    // The last read of a round is the youngest.
    this.#waiting = this.#waiting.filter(({ answers }) => !answered.has(answers.at(-1)));
  }

  /** The kernel refuses a request that it had accepted. */
  rejected(effect: RejectEffect): void {
    const failure = Effect.fail(failureOf(effect));
    if (effect.request === "transfer-leadership") {
      this.#transfer?.answer(failure);
      this.#transfer = null;
    }
    if (effect.read === null) return;
    for (const answer of this.#reads.get(effect.read) ?? []) answer(failure);
    this.#reads.delete(effect.read);
  }

  /** This server knows now who leads `term`. A transfer ends when the next leader is known. */
  follows(leaderId: ServerId | null, term: Term): void {
    if (this.#transfer === null || leaderId === null || term === this.#transfer.term) return;
    const { to, answer } = this.#transfer;
    this.#transfer = null;
    if (leaderId === to) return answer(Effect.void);
    answer(unknown(`${leaderId} was elected, not ${to}`));
  }

  /** Fails the pending entries as unknown: this server will not learn their outcome. */
  abandon(why: string): void {
    const lost = unknown(why);
    for (const { answer } of [...this.#proposals.values()].flat()) answer(lost);
    this.#change?.answer(lost);
    this.#transfer?.answer(lost);
    this.#proposals.clear();
    this.#change = null;
    this.#transfer = null;
  }

  /** The server has stopped. Others may still commit what it appended. */
  stop(reason: string): void {
    this.abandon(`the server stopped meanwhile: ${reason}`);
    const stopped = Effect.fail(new Stopped({ message: reason }));
    const reads = [...this.#reads.values(), ...this.#waiting.map(({ answers }) => answers)];
    for (const answer of reads.flat()) answer(stopped);
    this.#reads.clear();
    this.#waiting = [];
  }
}

/** Another entry is committed at this index, so the request's never will be (§3.6, L1). */
const replaced: Effect.Effect<never, RequestError> = Effect.fail(new NotLeader({ leaderId: null }));

function unknown(message: string): Effect.Effect<never, RequestError> {
  return Effect.fail(new OutcomeUnknown({ message }));
}
