/** A lemma in small steps: the configurations that a server lists are those of the core. */
import type { LogIndex, State, Term } from "../../../kernel/index.ts";
import { base, each, inLog, last, latest } from "../../contract/terms.ts";
import { all, at, some } from "../../statement/logic.ts";
import { votersOf } from "../../statement/voters.ts";
import type { Core } from "../model/core.ts";
import { areVoters, lastTerm } from "./link.ts";

function isChangeAt(model: Core, term: Term, index: LogIndex): boolean {
  return model.entry(term, index).value.kind === "configuration";
}

/** The voters at `index` are those at `laterIndex`, or a change lies between. */
export function staysOrChanges(
  model: Core,
  term: Term,
  index: LogIndex,
  laterIndex: LogIndex,
): boolean {
  return (
    index < 0 ||
    laterIndex <= index ||
    laterIndex > model.last(term) ||
    model.entry(term, index).config === model.entry(term, laterIndex).config ||
    some(index + 1, laterIndex + 1, (between) => isChangeAt(model, term, between))
  );
}

export function changesNameTheirVoters(model: Core, term: Term): boolean {
  return all(1, model.last(term) + 1, (index) => {
    const { value, config } = model.entry(term, index);
    return value.kind !== "configuration" || votersOf(value.configuration) === config;
  });
}

const indexAt = (state: State, position: number): LogIndex =>
  at(state.configurations, position).index;
const isListed = (state: State, position: number): boolean =>
  position >= 0 && position < state.configurations.length;

/** Whether a configuration after that at `position` is in force by `index`. */
function isReplaced(state: State, position: number, index: LogIndex): boolean {
  return some(position + 1, state.configurations.length, (later) => indexAt(state, later) <= index);
}

export function areInRange(state: State): boolean {
  return each(state.configurations, ({ index }) => index >= base(state) && index <= last(state));
}

export function changesAreListed(model: Core, state: State): boolean {
  return inLog(
    state,
    (index) =>
      !isChangeAt(model, lastTerm(state), index) ||
      some(1, state.configurations.length, (position) => indexAt(state, position) === index),
  );
}

export function beginsRight(model: Core, state: State, position: number): boolean {
  if (!isListed(state, position)) return true;
  const { index, configuration } = at(state.configurations, position);
  return areVoters(model.entry(lastTerm(state), index), configuration);
}

export function noChangeBetween(
  model: Core,
  state: State,
  position: number,
  index: LogIndex,
): boolean {
  if (!isListed(state, position) || index > last(state) || isReplaced(state, position, index))
    return true;
  return all(
    indexAt(state, position) + 1,
    index + 1,
    (between) => !isChangeAt(model, lastTerm(state), between),
  );
}

/**
 * Whether the server's `position`th configuration, if in force at `index`, has the core's voters
 * there.
 */
export function isInForce(model: Core, state: State, position: number, index: LogIndex): boolean {
  if (!isListed(state, position) || index < indexAt(state, position) || index > last(state))
    return true;
  return (
    isReplaced(state, position, index) ||
    areVoters(model.entry(lastTerm(state), index), at(state.configurations, position).configuration)
  );
}

export function latestIsInForce(model: Core, state: State): boolean {
  const { index, configuration } = latest(state);
  return (
    index >= base(state) &&
    index <= last(state) &&
    all(index, last(state) + 1, (later) =>
      areVoters(model.entry(lastTerm(state), later), configuration),
    )
  );
}

/** In the log of `term`, a configuration at `later` has voters, and one before it is committed. */
export function changesAreSerial(
  model: Core,
  term: Term,
  earlier: LogIndex,
  later: LogIndex,
): boolean {
  if (later < 1 || later > model.last(term)) return true;
  const { value } = model.entry(term, later);
  if (value.kind !== "configuration") return true;
  const isEarlier = earlier >= 1 && earlier < later && isChangeAt(model, term, earlier);
  return value.configuration.voters.length > 0 && (!isEarlier || model.isCommitted(term, earlier));
}
