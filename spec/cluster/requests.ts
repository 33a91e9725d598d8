/** The theorem, about requests and what hosts are told. `quorate prove` proves each export. */
import type {
  Configuration,
  Effect,
  Event,
  LogIndex,
  Payload,
  State,
  Term,
} from "../../kernel/index.ts";
import {
  base,
  type Clauses,
  entry,
  has,
  isBaseOf,
  isProposal,
  isSameSet,
  keeps,
  last,
  latest,
  leads,
  messageOf,
  rejects,
  sameBase,
  sameLog,
  targetOf,
} from "../contract/terms.ts";
import { isEntry } from "../proof/cluster/link.ts";
import type { Committed } from "../proof/model/core.ts";
import { all, at, sameNames } from "../statement/logic.ts";

export type { Committed };

export const isCommittedAt = (g: Committed, index: LogIndex, term: Term): boolean =>
  index >= 1 && index <= g.lastCommitted && g.committed(index).term === term;

/** At any time: terms never fall along the committed log. */
export function committedTerms(g: Committed): boolean {
  return all(1, g.lastCommitted + 1, (j) =>
    all(1, j, (i) => g.committed(i).term <= g.committed(j).term),
  );
}

/**
 * Holds of each effect of a step or of `recover`, then and ever after: the state machine gets only
 * committed entries and snapshots.
 */
export function givesCommitted(g: Committed, effect: Effect): boolean {
  if (effect.kind === "install-snapshot")
    return isCommittedAt(g, effect.snapshot.lastIndex, effect.snapshot.lastTerm);
  if (effect.kind !== "apply") return true;
  const { entries } = effect;
  const isRight = (k: number): boolean => {
    const index = at(entries, 0).index + k;
    return (
      index >= 1 && index <= g.lastCommitted && isEntry(g.committed(index), index, at(entries, k))
    );
  };
  return entries.length > 0 && all(0, entries.length, isRight);
}

/**
 * Holds for good of each state `n` that a server was in: if the committed entry at `index` has the
 * term of the entry that `n` has there, the two are the same entry.
 */
export function isCommittedAsItIs(g: Committed, n: State, index: LogIndex): boolean {
  if (index <= base(n) || index > last(n)) return true;
  const own = entry(n, index);
  return !isCommittedAt(g, index, own.term) || isEntry(g.committed(index), index, own);
}

/** Whether `holds` of each index at which the step from `s` to `n` appends as a leader. */
function ofAppended(s: State, n: State, holds: (index: LogIndex) => boolean): boolean {
  return !leads(n) || all(last(s) + 1, last(n) + 1, holds);
}

/**
 * Holds of each step: no entry that it appends as a leader was committed before. `g` is the
 * committed log before the step, so a new entry can commit only at an index above all of `g`.
 */
export function appendsWhatIsNew(g: Committed, s: State, n: State): boolean {
  return ofAppended(s, n, (i) => !isCommittedAt(g, i, n.currentTerm));
}

/** For each step, and any state of any server before: no two steps append at one index and term. */
export function appendsOnce(earlier: State, s: State, n: State): boolean {
  return ofAppended(s, n, (i) => !has(earlier, i, n.currentTerm));
}

/** For each step, a leader appends what was proposed, or its own entries. */
export function appendsWhatWasAsked(s: State, event: Event, n: State): boolean {
  return ofAppended(s, n, (i) => {
    const { payload } = entry(n, i);
    if (isProposal(event)) return isProposed(s, event, i - last(s) - 1, payload);
    if (payload.kind !== "configuration") return payload.kind === "no-op";
    return leavesTheJoint(latest(s).configuration, payload.configuration);
  });
}

function leavesTheJoint(before: Configuration, next: Configuration): boolean {
  return (
    before.outgoingVoters.length > 0 &&
    next.outgoingVoters.length === 0 &&
    sameNames(next.voters, before.voters) &&
    sameNames(next.learners, before.learners)
  );
}

const sizeOf = (proposal: Event): number =>
  proposal.kind === "propose-batch" ? proposal.commands.length : 1;

/** Whether `payload` is what `event` proposes at the position `k`. */
function isProposed(s: State, event: Event, k: number, payload: Payload): boolean {
  if (k >= sizeOf(event)) return false;
  if (payload.kind === "command") {
    if (event.kind === "propose") return payload.command === event.command;
    return event.kind === "propose-batch" && payload.command === at(event.commands, k);
  }
  if (payload.kind !== "configuration" || event.kind !== "propose-configuration") return false;
  const { voters, outgoingVoters, learners } = payload.configuration;
  const before = latest(s).configuration;
  return (
    isSameSet(voters, event.voters) &&
    isSameSet(learners, event.learners) &&
    before.outgoingVoters.length === 0 &&
    (outgoingVoters.length === 0 || sameNames(outgoingVoters, before.voters))
  );
}

/**
 * Holds of each step: a proposal is either rejected and leaves the log alone, or is appended whole
 * by a leader. An empty batch is always rejected. `isRejected` says whether an effect of the step
 * `rejects` the event.
 */
export function requesting(s: State, event: Event, n: State, isRejected: boolean): Clauses {
  const isTaken = isProposal(event) && !isRejected;
  const isOwn = (i: LogIndex): boolean =>
    entry(n, i).index === i && entry(n, i).term === n.currentTerm;
  return {
    rejectedLeavesTheLog: !isProposal(event) || !isRejected || sameLog(s, n),
    takenByALeader: !isTaken || (leads(s) && leads(n) && n.currentTerm === s.currentTerm),
    takenWhole: !isTaken || (sizeOf(event) > 0 && last(n) === last(s) + sizeOf(event)),
    takenAtTheEnd: !isTaken || (sameBase(s, n) && keeps(s, n, last(s))),
    takenInItsTerm: !isTaken || ofAppended(s, n, isOwn),
    takenAsProposed: !isTaken || appendsWhatWasAsked(s, event, n),
  };
}

/**
 * Holds of each step: a requested transfer or campaign begins, unless it is rejected. After a
 * rejection, the term, the role and the target of a transfer are as they were.
 */
export function operating(s: State, event: Event, n: State, isRejected: boolean): Clauses {
  const { kind } = n.role;
  const stays =
    n.currentTerm === s.currentTerm && kind === s.role.kind && targetOf(n) === targetOf(s);
  return {
    transferIsAsTold:
      event.kind !== "transfer-leadership" || (isRejected ? stays : targetOf(n) === event.to),
    campaignIsAsTold:
      event.kind !== "campaign" ||
      (isRejected ? stays : kind === "pre-candidate" || kind === "candidate"),
  };
}

/** For each step: a log begins only after a snapshot whose bytes the host has. */
export function compactsAtASnapshot(s: State, event: Event, n: State): boolean {
  const m = messageOf(event);
  return (
    base(n) === base(s) ||
    (event.kind === "snapshot-taken" && base(n) === event.lastIndex && base(n) <= s.commitIndex) ||
    (m?.kind === "install-snapshot-request" && isBaseOf(n, m.snapshot))
  );
}

/**
 * Holds of each effect of a step: a `reject` names a read, or refuses the step's own event once, or
 * reports that a transfer has timed out. `wasRejected`: an earlier effect `rejects` the event.
 */
export function refusing(
  s: State,
  event: Event,
  n: State,
  wasRejected: boolean,
  effect: Effect,
): boolean {
  if (effect.kind !== "reject") return true;
  if (effect.request === "read") return effect.read !== null;
  if (effect.read !== null) return false;
  if (effect.reason !== "timed-out") return rejects(event, effect) && !wasRejected;
  const endsTransfer = targetOf(s) !== null && targetOf(n) === null;
  return effect.request === "transfer-leadership" && !rejects(event, effect) && endsTransfer;
}

/**
 * Holds of each effect of a step to `n`: a snapshot is never sent as a plain message, without its
 * bytes, and a TimeoutNow goes only to the target of the transfer.
 */
export function sending(n: State, effect: Effect): Clauses {
  const out = effect.kind === "send" ? effect.message : null;
  return {
    snapshotsTravelWhole: out?.kind !== "install-snapshot-request",
    onlyTheTargetTakesOver:
      out?.kind !== "timeout-now-request" || (out.to === targetOf(n) && out.term === n.currentTerm),
  };
}
