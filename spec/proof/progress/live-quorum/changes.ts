/**
 * A leader appends a change of members only after it has committed an entry of its term. So no
 * change, and no entry before one, has a later term than the last committed entry.
 */
import type { LogIndex, Term } from "../../../../kernel/index.ts";
import { leads } from "../../../contract/terms.ts";
import { growsAt, knowState, lastTermOf, recallServer } from "../../cluster/monotonicity.ts";
import {
  after,
  isCurrentState,
  isValid,
  LogsFollowLeader,
  logsFollow,
  ModelGrows,
  matchesModel,
  mayStep,
  NO_TERM,
  OtherLogsUnchanged,
  StateIsRecorded,
} from "../../cluster/predicates.ts";
import { knowContract } from "../../cluster/steps.ts";
import {
  committedTermsNeverFallHolds,
  logsBeginWithFoundingEntryHolds,
} from "../../model/fact-lemmas.ts";
import { fold, lemma, type Model, predicate, unfold } from "../../tactics.ts";

export const lastCommittedTerm = (model: Model): Term => model.committed(model.lastCommitted).term;

/** Whether the log of the leader of `term` has a configuration entry at `index`. */
export const hasChangeAt = (model: Model, term: Term, index: LogIndex): boolean =>
  index >= 1 &&
  index <= model.last(term) &&
  model.entry(term, index).value.kind === "configuration";

/** No configuration entry in a leader's log has a later term than the last committed entry. */
export const NoChangeIsAhead = predicate({
  takes: "Model",
  all: "Int Int",
  body: (model, term, index) =>
    term < 0 ||
    !hasChangeAt(model, term, index) ||
    model.entry(term, index).term <= lastCommittedTerm(model),
});

export const grows = (model: Model, newModel: Model): boolean =>
  isValid(model) && isValid(newModel) && ModelGrows(model, newModel);

/** The term of the last committed entry never falls. */
export const committedTermGrows = lemma({
  takes: "Model Model",
  given: grows,
  shows: (model, newModel) => lastCommittedTerm(model) <= lastCommittedTerm(newModel),
  proof(model, newModel) {
    growsAt(model, newModel, 0);
    logsBeginWithFoundingEntryHolds(model, 0);
    committedTermsNeverFallHolds(newModel);
  },
});

/** No change gets ahead while no leader's log grows. */
export const sameLogsPutNoChangeAhead = lemma({
  takes: "Model Model",
  given: (model, newModel) =>
    NoChangeIsAhead(model) &&
    grows(model, newModel) &&
    OtherLogsUnchanged(model, newModel, NO_TERM),
  shows: (_model, newModel) => NoChangeIsAhead(newModel),
  proof(model, newModel) {
    committedTermGrows(model, newModel);
    fold(NoChangeIsAhead, newModel, (term, index) => {
      unfold(NoChangeIsAhead, model, term, index);
      unfold(OtherLogsUnchanged, model, newModel, NO_TERM, term);
      growsAt(model, newModel, term);
    });
  },
});

/**
 * A step puts no change ahead. A new leader takes over a log in which none is, and the contract
 * lets a leader append one only if it has committed an entry of its term by the end of the step.
 */
export const stepPutsNoChangeAhead = lemma({
  takes: "Model Model Config State Event",
  given: (model, newModel, config, state, event) =>
    NoChangeIsAhead(model) &&
    isCurrentState(model, config, state) &&
    mayStep(model, config, state, event) &&
    grows(model, newModel) &&
    logsFollow(model, newModel, state, after(config, state, event)) &&
    matchesModel(newModel, config, after(config, state, event)) &&
    StateIsRecorded(newModel, config.id, after(config, state, event)),
  shows: (_model, newModel) => NoChangeIsAhead(newModel),
  proof(model, newModel, config, state, event) {
    const next = after(config, state, event);
    if (!leads(next)) return sameLogsPutNoChangeAhead(model, newModel);
    knowContract(model, config, state, event, 0, "invariant rules");
    knowState(model, config, state);
    recallServer(model, config, state, state.currentTerm);
    unfold(StateIsRecorded, newModel, config.id, next);
    committedTermGrows(model, newModel);
    committedTermsNeverFallHolds(newModel);
    return fold(NoChangeIsAhead, newModel, (term, index) => {
      unfold(NoChangeIsAhead, model, term, index);
      unfold(NoChangeIsAhead, model, lastTermOf(state), index);
      unfold(LogsFollowLeader, model, newModel, state, next, term, index);
    });
  },
});
