/** Carries the notes on seals between servers, and keeps a wrong server from leading. */

import {
  configurationOf,
  isVoter,
  latestConfiguration,
  type ServerId,
  type State,
} from "../kernel/index.ts";
import type { Note } from "../state-machine/seals/notes.ts";
import type { Seals } from "../state-machine/seals/seals.ts";
import { Refused } from "./errors.ts";
import type { Settings } from "./settings.ts";

export class Sealing<S> {
  readonly #settings: Settings;
  readonly #seals: Seals<S>;
  /** By peer: the last note that it was sent. */
  readonly #sent = new Map<ServerId, { news: number; term: number; at: number }>();
  #transferAt: number | undefined;

  constructor(settings: Settings, seals: Seals<S>) {
    this.#settings = settings;
    this.#seals = seals;
  }

  /** A note travels with a message if it is new, and otherwise twice in an election timeout. */
  noteFor(to: ServerId, state: State): Note | undefined {
    if (state.leaderId === null) return undefined;
    const { runtime, electionTimeout } = this.#settings;
    const sent = { news: this.#seals.news, term: state.currentTerm, at: runtime.now() };
    const last = this.#sent.get(to);
    const isKnown = last?.news === sent.news && last.term === sent.term;
    if (isKnown && sent.at - last.at < electionTimeout / 2) return undefined;
    this.#sent.set(to, sent);
    return this.#seals.noteFor(to, state);
  }

  /** To whom a leader that refuses should hand over now. It first hears how the others are. */
  successor(state: State): ServerId | undefined {
    const { id, runtime, electionTimeout } = this.#settings;
    const { role } = state;
    if (role.kind !== "leader" || this.#seals.refusal === undefined) {
      this.#transferAt = undefined;
      return undefined;
    }
    this.#transferAt ??= runtime.now() + electionTimeout;
    if (runtime.now() < this.#transferAt) return undefined;
    this.#transferAt = runtime.now() + electionTimeout;
    const others = role.peers.filter((it) => it.id !== id && it.silentFor < 2);
    return others.find(
      (it) => isVoter(configurationOf(state), it.id) && !this.#seals.isUnsound(it.id),
    )?.id;
  }

  /**
   * Resolves once each learner among `voters` has shown the leader's state. Undefined if there is
   * nothing to wait for. A silent learner is left to the kernel, which refuses it.
   */
  comparison(voters: readonly ServerId[], stateOf: () => State): Promise<void> | undefined {
    const { runtime, timeout, electionTimeout } = this.#settings;
    const deadline = runtime.now() + timeout;
    const { index } = latestConfiguration(stateOf());
    const look = (): Promise<void> | undefined => {
      const id = this.#awaitedAmong(voters, stateOf(), index);
      if (id === undefined) return undefined;
      if (runtime.now() >= deadline)
        throw new Refused("not-caught-up", `the state of ${id} has yet to be compared`);
      return new Promise<void>((done) => runtime.after(electionTimeout / 10, done)).then(look);
    };
    return look();
  }

  #awaitedAmong(voters: readonly ServerId[], state: State, upTo: number): ServerId | undefined {
    const peers = state.role.kind === "leader" ? state.role.peers : [];
    for (const { id, silentFor } of peers) {
      if (!voters.includes(id) || isVoter(configurationOf(state), id)) continue;
      const evidence = this.#seals.evidenceOn(id, upTo);
      if (evidence === "differs" || this.#seals.isUnsound(id)) {
        const why = `the state of ${id} differs from the leader's, so one runs the wrong code`;
        throw new Refused("not-caught-up", why);
      }
      if (evidence !== "missing" || silentFor === 2) continue;
      this.#seals.hurryFor(id);
      return id;
    }
    return undefined;
  }
}
