/** `spec/cluster/requests.ts` on a real run. */
import type { Effect, State } from "../../../kernel/index.ts";
import * as requests from "../../../spec/cluster/requests.ts";
import { type Clauses, inLog, rejectedAfter } from "../../../spec/contract/terms.ts";
import type { History } from "../../../spec/proof/model/core.ts";
import { knowsTrueLeader } from "../../../spec/statement/notices.ts";
import type { HostEvent } from "./host-events.ts";

type Step = Extract<HostEvent, { kind: "step" }>;

export class Requests {
  readonly #claim: (clauses: Clauses) => void;

  constructor(claim: (clauses: Clauses) => void) {
    this.#claim = claim;
  }

  /** `g` is the core before the step. */
  beforeStep(g: History, step: Step, earlier: readonly State[]): void {
    const { before: s, event, state: n, effects } = step;
    let isRejected = false;
    for (const effect of effects) {
      this.#claim({ refusing: requests.refusing(s, event, n, isRejected, effect) });
      this.#claim(requests.sending(n, effect));
      isRejected = rejectedAfter(event, isRejected, effect);
    }
    this.#claim(requests.requesting(s, event, n, isRejected));
    this.#claim(requests.operating(s, event, n, isRejected));
    this.#claim({
      compactsAtASnapshot: requests.compactsAtASnapshot(s, event, n),
      appendsWhatWasAsked: requests.appendsWhatWasAsked(s, event, n),
      appendsWhatIsNew: requests.appendsWhatIsNew(g, s, n),
      appendsOnce: earlier.every((it) => requests.appendsOnce(it, s, n)),
    });
  }

  afterCall(g: History, effects: readonly Effect[]): void {
    this.#claim({ givesCommitted: effects.every((it) => requests.givesCommitted(g, it)) });
  }

  checkState(g: History, s: State): void {
    this.#claim({
      knowsTrueLeader: knowsTrueLeader(g, s),
      isCommittedAsItIs: inLog(s, (index) => requests.isCommittedAsItIs(g, s, index)),
    });
  }

  checkCommitted(g: History): void {
    this.#claim({ committedTerms: requests.committedTerms(g) });
  }
}
