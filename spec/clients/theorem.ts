/**
 * What a client is told, about the answers of `host/` and the log that the cluster commits.
 * `quorate prove` proves this very text.
 */
import type { Event, LogIndex, State } from "../../kernel/index.ts";
import { type Clauses, entry, last, sameEntry, sameLog } from "../contract/terms.ts";
import { at } from "../statement/logic.ts";
import { type AnyAnswer, isResponseAt, ofWatched } from "./answer-rules.ts";
import type { Answers, Input } from "./books.ts";
import { isCommitted, type Life } from "./life.ts";

/** The one step of a kernel, from `s` to `n`, that decided a command or a change of members. */
export interface Proposed {
  readonly s: State;
  readonly event: Event;
  readonly n: State;
  readonly isRejected: boolean;
  /** Its position among the commands of a batch. Else 0. */
  readonly offset: number;
  /** How many entries were committed anywhere before that step. */
  readonly committed: LogIndex;
}

/** Whether the committed entry at `index` is the one that this request has made. */
function isItsEntry({ log }: Life, { event, n, offset }: Proposed, index: LogIndex): boolean {
  if (!isCommitted(log, index, n.currentTerm)) return false;
  const { term, value } = at(log, index - 1);
  const isCommand = (command: string): boolean =>
    value.kind === "command" && value.command === command;
  if (event.kind === "propose") return isCommand(event.command);
  if (event.kind === "propose-batch") return isCommand(at(event.commands, offset));
  return (
    value.kind === "configuration" && sameEntry({ index, term, payload: value }, entry(n, index))
  );
}

/**
 * What the answer to a command or a membership change means for the committed log. This holds of
 * the `answers` of any call of `stepHost` after the deciding step. `input` is that call's input.
 */
export function toldOfProposal(
  life: Life,
  proposed: Proposed,
  input: Input,
  answers: Answers,
): Clauses {
  const { s, n, offset, committed } = proposed;
  const index = last(s) + 1 + offset;
  const isInLog = !proposed.isRejected && isCommitted(life.log, index, n.currentTerm);
  const ofAll = (holds: (it: AnyAnswer) => boolean): boolean => ofWatched(life, answers, holds);
  return {
    doneIsCommitted: ofAll(({ kind }) => (kind !== "applied" && kind !== "done") || isInLog),
    entryIsItsOwn: !isInLog || isItsEntry(life, proposed, index),
    responseIsOfItsIndex: ofAll(
      (it) => it.kind !== "applied" || isResponseAt(input, index, it.response),
    ),
    rejectedIsInNoLog: ofAll(({ kind }) => kind !== "rejected" || sameLog(s, n)),
    displacedIsNeverApplied: ofAll(({ kind }) => kind !== "displaced" || !isInLog),
    followsAllThatWasCommitted: !isInLog || index > committed,
  };
}

/**
 * What the answers of any later call of `stepHost` say of a read. `committed` is the number of
 * entries that were committed anywhere, at some moment after the read came.
 */
export function toldOfRead(
  life: Life,
  committed: LogIndex,
  input: Input,
  answers: Answers,
): Clauses {
  const isFresh = input.kind === "serve-reads" && input.appliedIndex >= committed;
  return {
    seesAllThatWasCommitted: ofWatched(life, answers, ({ kind }) =>
      kind === "readable" ? isFresh : kind === "rejected" || kind === "unknown",
    ),
  };
}
