/** An entry of the leader is committed, or the leader knows of a server of `up` that lacks it. */

import { type Peer, type ServerId, type State, step } from "../../../../kernel/index.ts";
import { each, last, leads, termAt } from "../../../contract/terms.ts";
import { durableIn, peersOf } from "../../../progress/terms.ts";
import { type Turn, writeOf } from "../../../statement/cluster.ts";
import { at, first } from "../../../statement/logic.ts";
import { covers } from "../../../statement/progress/commit.ts";
import { after, isCurrentState, mayStep } from "../../cluster/predicates.ts";
import { any, fold, have, lemma, predicate, unfold, value } from "../../tactics.ts";
import { knowPremises } from "../common.ts";
import { byDuties, byFlow } from "../tactics.ts";
import { IsBacked } from "./steps.ts";

const lags = (up: readonly ServerId[], index: number, { id, matchIndex }: Peer): boolean =>
  up.includes(id) && matchIndex < index;

/** The entry is committed, or the leader knows of a server in `up` that lacks it. */
export const Awaits = predicate({
  takes: "State Members Int",
  body: (state, { voters }, index) =>
    index <= state.commitIndex ||
    (index <= last(state) &&
      termAt(state, index) === state.currentTerm &&
      (durableIn(state) < index || !each(peersOf(state), (it) => !lags(voters, index, it)))),
});

/** The first peer of `up` that lacks the entry, other than `known`. Else `known`. */
export const laggardOf = (state: State, up: readonly ServerId[], index: number, known: ServerId) =>
  value(() => {
    const peers = peersOf(state);
    const isIt = (it: Peer): boolean => it.id !== known && lags(up, index, it);
    const position = first(0, peers.length, (it) => isIt(at(peers, it)));
    return position < peers.length ? at(peers, position).id : known;
  });

/** The step in which the last server of `up` gets the entry commits it. */
export const lastServerCommits = lemma({
  takes: "Model Config State Event Members Int",
  given: (model, config, state, event, up, index) =>
    isCurrentState(model, config, state) &&
    mayStep(model, config, state, event) &&
    leads(state) &&
    leads(after(config, state, event)) &&
    IsBacked(config.id, state, up) &&
    IsBacked(config.id, after(config, state, event), up) &&
    index <= last(state) &&
    Awaits(state, up, index),
  shows: (_model, config, state, event, up, index) =>
    Awaits(after(config, state, event), up, index),
  proof(model, config, state, event, up, index) {
    const next = after(config, state, event);
    const watch = (peer: ServerId, names: string): void => {
      byDuties(model, config, state, event, peer, index, up, -1, names);
      byFlow(config, state, peer, up);
      byFlow(config, next, peer, up);
    };
    knowPremises(model, config, state, event);
    unfold(IsBacked, config.id, state, up);
    unfold(IsBacked, config.id, next, up);
    byDuties(model, config, state, event, "", index, up, -1, "invariant rules leaderDuties");
    fold(Awaits, next, up, index, () => {
      if (index <= next.commitIndex) return;
      unfold(Awaits, state, up, index);
      have(() => termAt(next, index) === state.currentTerm);
      const latecomer = laggardOf(state, up.voters, index, config.id);
      watch(latecomer, "peerDuties leaderDuties");
      watch(laggardOf(state, up.voters, index, latecomer), "peerDuties");
    });
  },
});

/** The leader has asked for the write of its last entry, and has no report of it yet. */
export function isUnwritten(turn: Pick<Turn, "state" | "effects">): boolean {
  const [{ state }, write] = [turn, writeOf(turn)];
  return (
    durableIn(state) < last(state) &&
    write !== null &&
    covers(write, state.currentTerm, last(state))
  );
}

/** A leader that appends an entry, as each winner does, asks for its write. */
export const newEntryIsWritten = lemma({
  takes: "Model Config State Event",
  given(model, config, state, event) {
    const next = after(config, state, event);
    const isFresh = leads(next) && (!leads(state) || last(next) > last(state));
    return mayStep(model, config, state, event) && isFresh;
  },
  shows: (_model, config, state, event) => isUnwritten(step(config, state, event)),
  proof(model, config, state, event) {
    knowPremises(model, config, state, event);
    const names = "invariant rules writeRules leaderDuties winnerDuties";
    byDuties(model, config, state, event, "", 0, any("Members"), -1, names);
  },
});

/** A leader notes the report of its write. */
export const leaderStoresItsEntry = lemma({
  takes: "Model Config State Event Int",
  given: (model, config, state, event) =>
    mayStep(model, config, state, event) && leads(state) && leads(after(config, state, event)),
  shows(_model, config, state, event, index) {
    const next = after(config, state, event);
    const isReported = event.kind === "persisted" && covers(event, state.currentTerm, index);
    return {
      onlyGrows: last(next) >= last(state),
      notes: !(isReported || durableIn(state) >= index) || durableIn(next) >= index,
    };
  },
  proof(model, config, state, event, index) {
    knowPremises(model, config, state, event);
    const names = "invariant rules leaderDuties";
    byDuties(model, config, state, event, "", index, any("Members"), -1, names);
  },
});
