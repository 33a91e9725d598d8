/** A server's part in the rounds of its leader, or in its own: which call it answers, and how. */
import type { LogIndex, Term } from "../../kernel/index.ts";
import { type Answer, type Call, isSameRound } from "./notes.ts";
import type { Seal } from "./seal.ts";
import type { Verdict } from "./votes.ts";

export type Own = Pick<Answer, "status" | "seal" | "next">;

const WAITING: Own = { status: "waiting" };

export interface Judgement {
  readonly own: Seal;
  readonly verdict: Verdict;
  readonly isOld: boolean;
}

export class Attendance {
  call: Call | undefined;
  own: Own = WAITING;
  /** When `own` was made. */
  answeredAt = 0;
  /** A slow server first finishes a call that has a verdict, or it would never do so. */
  #later: Call | undefined;
  #isJudged = false;
  #isMaking = false;

  heard(call: Call): void {
    const last = this.#later ?? this.call;
    if (call.term === last?.term && call.number < last.number) return;
    if (isSameRound(call, last) && !call.verdict) return;
    if (isSameRound(call, this.call)) this.call = call;
    else if (this.call?.term === call.term && this.call.verdict && this.own === WAITING)
      this.#later = call;
    else this.#turnTo(call);
  }

  /** Drops a call of an earlier term. Its verdict could stop the server whose state now stands. */
  enter(term: Term): void {
    if (this.call !== undefined && this.call.term < term) this.#turnTo(undefined);
  }

  isDueBy(index: LogIndex): boolean {
    if (this.call === undefined || this.call.at > index) return false;
    return this.own === WAITING && !this.#isMaking;
  }

  /** Returns the function that takes the seal for the present call. */
  begin(now: () => number): (own: Own) => void {
    const call = this.call as Call;
    this.#isMaking = true;
    return (own) => {
      if (!isSameRound(call, this.call)) return;
      this.own = own;
      this.answeredAt = now();
    };
  }

  /** The state was replaced, or its seal was not finished. The call is due again. */
  reset(): void {
    this.own = WAITING;
    this.#isMaking = this.#isJudged = false;
  }

  get awaitsVerdict(): boolean {
    return this.own.seal !== undefined && !this.call?.verdict;
  }

  /** Its seal and the verdict, once for each call. */
  takeJudgement(): Judgement | undefined {
    const { call, own } = this;
    if (!call?.verdict || own === WAITING || this.#isJudged) return undefined;
    this.#isJudged = true;
    if (this.#later !== undefined) this.#turnTo(this.#later);
    return own.seal && { own: own.seal, verdict: call.verdict, isOld: call.isOld };
  }

  #turnTo(call: Call | undefined): void {
    this.call = call;
    this.#later = undefined;
    this.reset();
  }
}
