/** `spec/cluster/requests.ts` and its invariants on a real run, for all places and seats. */
import type { Effect, ServerId, State } from "../../../kernel/index.ts";
import * as history from "../../../spec/cluster/history.ts";
import * as requests from "../../../spec/cluster/requests.ts";
import { type Clauses, inLog, last, rejectedAfter } from "../../../spec/contract/terms.ts";
import type { Core, History } from "../../../spec/proof/model/core.ts";
import { all } from "../../../spec/statement/logic.ts";
import type { HostEvent } from "./host-events.ts";
import type { Universe } from "./instance.ts";

type Step = Extract<HostEvent, { kind: "step" }>;

export class Requests {
  readonly #universe: Universe;
  readonly #claim: (clauses: Clauses) => void;
  readonly #appended = new Set<string>();

  constructor(universe: Universe, claim: (clauses: Clauses) => void) {
    this.#universe = universe;
    this.#claim = claim;
  }

  #place(index: number, term: number): history.Place {
    return { index, term, isAppended: this.#appended.has(`${index} ${term}`) };
  }

  /** Seats at other indexes are always vacant. */
  #seats(g: History): readonly history.Seat[] {
    const { servers, founders } = this.#universe;
    const indexes = [0];
    for (let i = 1; i <= g.lastCommitted; i++)
      if (g.committed(i).value.kind === "configuration") indexes.push(i);
    return servers.flatMap((id) =>
      indexes.map((index) => ({ id, index, isFoundingVoter: founders.voters.includes(id) })),
    );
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
      hearsRightly: this.#seats(g).every((seat) => history.hearsRightly(g, seat, event)),
      compactsAtASnapshot: requests.compactsAtASnapshot(s, event, n),
      appendsWhatWasAsked: requests.appendsWhatWasAsked(s, event, n),
      appendsWhatIsNew: requests.appendsWhatIsNew(g, s, n),
      appendsOnce: earlier.every((it) => requests.appendsOnce(it, s, n)),
    });
    for (let index = last(s) + 1; index <= last(n); index++) {
      const { isAppended, term } = history.placeAfter(this.#place(index, n.currentTerm), s, n);
      if (isAppended) this.#appended.add(`${index} ${term}`);
    }
  }

  afterCall(g: History, id: ServerId, s: State, n: State, effects: readonly Effect[]): void {
    const seats = this.#seats(g);
    for (const effect of effects) {
      this.#claim({
        givesCommitted: requests.givesCommitted(g, effect),
        namesALeader: requests.namesALeader(g, s, n, effect),
        sendsRightly: seats.every((seat) => history.sendsRightly(g, seat, effect)),
        removing: seats.every((seat) => requests.removing(g, seat, id, s, effect)),
      });
    }
  }

  checkState(g: History, s: State): void {
    for (const seat of this.#seats(g)) this.#claim(history.isInformed(g, seat, s));
    this.#claim({
      knowsALeader: requests.knowsALeader(g, s),
      isCommittedAsItIs: inLog(s, (index) => requests.isCommittedAsItIs(g, s, index)),
    });
  }

  checkLog(g: Core, term: number): void {
    this.#claim({
      isPlaceRight: all(1, g.last(term) + 1, (i) => history.isPlaceRight(g, this.#place(i, term))),
    });
  }

  checkCommitted(g: History): void {
    this.#claim({
      committedTerms: requests.committedTerms(g),
      committedWasAppended: all(1, g.lastCommitted + 1, (i) =>
        requests.committedWasAppended(g, this.#place(i, g.committed(i).term)),
      ),
    });
  }
}
