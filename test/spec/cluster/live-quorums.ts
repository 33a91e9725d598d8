/** `spec/progress/live-quorum.ts` on a real run, for each set of the servers that are up. */

import type { Configuration, ServerId, State } from "../../../kernel/index.ts";
import { type Clauses, last, latest } from "../../../spec/contract/terms.ts";
import { campaigns, isUpToDate, isVoter } from "../../../spec/progress/electable.ts";
import * as claims from "../../../spec/progress/live-quorum.ts";
import { lastTerm } from "../../../spec/proof/cluster/link.ts";
import { changesAreSerial } from "../../../spec/proof/cluster/members.ts";
import type { Core, History } from "../../../spec/proof/model/core.ts";
import { all } from "../../../spec/statement/logic.ts";
import { keepsItsVoters } from "../../../spec/statement/notices.ts";

type States = ReadonlyMap<ServerId, State>;

export class LiveQuorums {
  readonly #founders: Configuration;
  readonly #claim: (clauses: Clauses) => void;
  readonly #reached: Set<string>;
  #checked: States = new Map();

  constructor(founders: Configuration, claim: (clauses: Clauses) => void, reached: Set<string>) {
    [this.#founders, this.#claim, this.#reached] = [founders, claim, reached];
  }

  checkLog(g: Core, term: number): void {
    const isSerial = (j: number) => all(0, j, (i) => changesAreSerial(g, term, i, j));
    this.#claim({ changesAreSerial: all(1, g.last(term) + 1, isSerial) });
  }

  check(g: Core & History, states: States): void {
    if ([...states].every(([id, s]) => this.#isChecked(id, s))) return;
    this.#checked = states;
    const committed = this.#committedIn(g);
    for (const [id, s] of states) {
      this.#claim({
        joinedAsNewcomer: claims.joinedAsNewcomer(g, id, s),
        keepsItsVoters: keepsItsVoters(latest(s).configuration, id),
      });
    }
    const stateOf = (id: ServerId) => states.get(id) as State;
    for (let bits = 1; bits < 2 ** states.size; bits++) {
      const names = [...states.keys()].filter((_, k) => (bits >> k) & 1);
      const live = { names, stateOf, committed };
      if (names.every((w) => claims.isLiveQuorum(g, live, w))) this.#checkQuorum(live);
    }
  }

  #isChecked(id: ServerId, s: State): boolean {
    const before = this.#checked.get(id);
    const keys = ["log", "commitIndex", "blocksCandidate"] as const;
    return keys.every((key) => before?.[key] === s[key]);
  }

  #committedIn(g: History): Configuration {
    for (let i = g.lastCommitted; i >= 1; i--) {
      const { value } = g.committed(i);
      if (value.kind === "configuration") return value.configuration;
    }
    return this.#founders;
  }

  #checkQuorum(live: claims.Live): void {
    const { names, stateOf } = live;
    this.#reached.add("a live quorum");
    for (const w of names) {
      for (const v of names) this.#claim(claims.electable(live, w, v));
      const s = stateOf(w);
      const better = names.filter((v) => !isUpToDate(stateOf(v), last(s), lastTerm(s)));
      if (!campaigns(w, s) || better.some((v) => campaigns(v, stateOf(v)))) continue;
      const votes = (id: ServerId) => isVoter(latest(s).configuration, id);
      if (better.some(votes)) this.#reached.add("a voter must join in");
      if (votes(w)) continue;
      this.#reached.add(`the best candidate ${s.blocksCandidate ? "has joined in" : "is leaving"}`);
    }
  }
}
