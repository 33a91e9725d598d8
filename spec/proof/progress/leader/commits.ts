/** A leader appends a command at once, and commits it once the last server of a quorum has it. */

import type { Peer, ServerId } from "../../../../kernel/index.ts";
import { last, latest, leads, sameMembers, termAt } from "../../../contract/terms.ts";
import { peersOf } from "../../../progress/terms.ts";
import { at, first } from "../../../statement/logic.ts";
import { acceptsWhatFits, commitsInTime } from "../../../statement/progress/commands.ts";
import { after, isCurrentState, mayStep } from "../../cluster/predicates.ts";
import {
  memoryAgreesWithHistoryHolds,
  storedIsWithinLeadersLogHolds,
} from "../../model/fact-lemmas.ts";
import { any, fold, have, lemma, predicate, unfold, value } from "../../tactics.ts";
import { knowPremises } from "../common.ts";
import { byDuties, byFlow } from "../tactics.ts";

/** A leader has committed the entry if it knows that `up` has stored it. */
export const CommitsInTime = predicate({
  takes: "Name State Members Int",
  body: (id, state, up, index) => commitsInTime(id, state, up.voters, index),
});

/** Each step keeps `CommitsInTime`. */
export const stepCommitsInTime = lemma({
  takes: "Model Config State Event Members Int",
  given: (model, config, state, event, up, index) =>
    isCurrentState(model, config, state) &&
    mayStep(model, config, state, event) &&
    CommitsInTime(config.id, state, up, index),
  shows: (_model, config, state, event, up, index) =>
    CommitsInTime(config.id, after(config, state, event), up, index),
  proof(model, config, state, event, up, index) {
    const next = after(config, state, event);
    const watch = (peer: ServerId, names: string): void => {
      byDuties(model, config, state, event, peer, index, up, -1, names);
      byFlow(config, state, peer, up);
      byFlow(config, next, peer, up);
    };
    /** The first peer of `up` that lacked the entry, other than `known`. Else the leader. */
    const laggard = (known: ServerId): ServerId =>
      value(() => {
        const peers = peersOf(state);
        const lags = ({ id, matchIndex }: Peer): boolean =>
          id !== known && up.voters.includes(id) && matchIndex < index;
        const position = first(0, peers.length, (it) => lags(at(peers, it)));
        return position < peers.length ? at(peers, position).id : config.id;
      });
    knowPremises(model, config, state, event);
    byDuties(model, config, state, event, "", index, up, -1, "invariant rules officeDuties");
    fold(CommitsInTime, config.id, next, up, index, () => {
      if (value(() => commitsInTime(config.id, next, up.voters, index))) return;
      if (!leads(state) || index > last(state)) {
        // Nobody has stored a new entry.
        const member = value(() => at(up.voters, 0));
        watch(member, "winnerDuties");
        memoryAgreesWithHistoryHolds(model, config.id, state.currentTerm);
        storedIsWithinLeadersLogHolds(model, member, state.currentTerm);
        return;
      }
      have(() => termAt(state, index) === state.currentTerm && latest(state).index <= index);
      const [was, is] = value(() => [latest(state), latest(next)] as const);
      have(() => sameMembers(was.configuration, is.configuration));
      unfold(CommitsInTime, config.id, state, up, index);
      const latecomer = laggard(config.id);
      watch(latecomer, "peerDuties leaderDuties");
      watch(laggard(latecomer), "peerDuties");
    });
  },
});

/** A leader in office appends the commands that are within its limits. */
export const leaderAcceptsWhatFits = lemma({
  takes: "Model Config State Event",
  given: (model, config, state, event) => mayStep(model, config, state, event),
  shows: (_model, config, state, event) =>
    acceptsWhatFits({ config, state, event, next: after(config, state, event) }),
  proof(model, config, state, event) {
    knowPremises(model, config, state, event);
    byDuties(model, config, state, event, "", 0, any("Members"), -1, "invariant rules acceptance");
  },
});
