/** What a membership call does after each attempt at the leader, as one pure function. */
import { isVoter } from "../../kernel/index.ts";
import { afterAttempt } from "../../state-machine/retry-rule.ts";
import { tagged } from "../base/codes.ts";
import type { RequestError } from "../base/errors.ts";
import { OutcomeUnknown, Refused } from "../base/errors.ts";
import { nameOf, withNames } from "../base/names.ts";
import type { Status } from "../base/status.ts";
import { removalText } from "../base/status.ts";
import { endingOf } from "../calls/endings.ts";
import type { Change } from "./member-rules.ts";

/** A leader's answer: why a server does not serve as a voter yet, and how far it is. */
export interface Lag extends Pick<Refused, "reason" | "detail"> {
  readonly matchIndex: number;
  readonly lastIndex: number;
  readonly takesSnapshot: boolean;
  readonly appliedIndex: number;
  readonly hasDiverged: boolean;
  /** Neither this call nor an unfinished return has made it a learner. */
  readonly isUnchanged?: boolean;
}

export interface MemberCall {
  readonly change: Change;
  readonly electionTimeout: number;
  /** When the caller's own wait ends. Without it, the call goes on while it makes progress. */
  readonly deadline: number | undefined;
}

/**
 * What the call has done to the cluster. It only moves down this list.
 * - `unchanged`: nothing, so an error is definite.
 * - `in-doubt`: an attempt has got no answer.
 * - `added`: the server has become a learner. Later attempts do not add it again.
 */
type Stage = "unchanged" | "in-doubt" | "added";

/**
 * What counts as progress of the learner.
 * - `catching-up`: each entry that it stores or applies.
 * - `unfit`: it had `stored` entries and could not serve, so only those that it applies.
 */
type Learner =
  { readonly mode: "catching-up" } | { readonly mode: "unfit"; readonly stored: number };

export interface CallState {
  readonly stage: Stage;
  readonly learner: Learner;
  /** The learner's best count of such entries, and when it last got further. */
  readonly progress: { readonly count: number; readonly at: number };
  /** When a leader last reported a lag. */
  readonly answeredAt: number;
  /** When a leader first refused the change as `silent`. */
  readonly silentAt: number | null;
}

export type Attempt =
  | { readonly kind: "done" }
  | { readonly kind: "lagging"; readonly lag: Lag }
  | { readonly kind: "failed"; readonly error: RequestError };

/** What the server that is called knows of itself. */
export type Own = Pick<Status, "id" | "leaderId" | "configuration" | "removedAt" | "lastIndex">;

export type Decision =
  | { readonly kind: "retry"; readonly state: CallState }
  | { readonly kind: "succeed" }
  | { readonly kind: "fail"; readonly error: RequestError };

export function callStateAt(now: number): CallState {
  return {
    stage: "unchanged",
    learner: { mode: "catching-up" },
    progress: { count: 0, at: now },
    answeredAt: now,
    silentAt: null,
  };
}

export function decide(
  call: MemberCall,
  state: CallState,
  attempt: Attempt,
  own: Own,
  now: number,
): Decision {
  switch (attempt.kind) {
    case "done":
      return { kind: "succeed" };
    case "lagging":
      return afterLag(call, withLag(call, state, attempt.lag, now), attempt.lag, own, now);
    case "failed":
      if (isOwnRemoval(call.change, own)) return { kind: "succeed" };
      return afterError(call, state, attempt.error, own, now);
  }
}

/** How long a call waits for a leader. It waits three times as long for a learner's progress. */
function patienceOf({ electionTimeout }: MemberCall): number {
  return Math.max(10_000, 20 * electionTimeout);
}

function withLag({ change }: MemberCall, state: CallState, lag: Lag, now: number): CallState {
  const progressTo = (count: number): CallState["progress"] =>
    count > state.progress.count || lag.takesSnapshot
      ? { count: Math.max(count, state.progress.count), at: now }
      : state.progress;
  if (lag.isUnchanged) return { ...state, progress: progressTo(0), answeredAt: now };
  const { learner } = state;
  const stored =
    learner.mode === "unfit" ? Math.min(learner.stored, lag.matchIndex) : lag.matchIndex;
  return {
    ...state,
    stage: change.kind === "promote" ? state.stage : "added",
    learner: flawIn(lag) ? { mode: "unfit", stored } : learner,
    progress: progressTo(stored + lag.appliedIndex),
    answeredAt: now,
  };
}

function afterLag(call: MemberCall, state: CallState, lag: Lag, own: Own, now: number): Decision {
  const { change, deadline = state.progress.at + 3 * patienceOf(call) } = call;
  if (!lag.hasDiverged && now < deadline) return { kind: "retry", state };
  if (state.stage === "added" && !lag.isUnchanged)
    return { kind: "fail", error: new OutcomeUnknown({ message: lagText(change, lag, own) }) };
  return failure(change, state.stage, refusal(own, lag));
}

function afterError(
  call: MemberCall,
  state: CallState,
  given: RequestError,
  own: Own,
  now: number,
): Decision {
  const { change, electionTimeout, deadline = state.answeredAt + patienceOf(call) } = call;
  const isRemoved = own.removedAt !== null;
  const error =
    given._tag === "NotLeader" && isRemoved
      ? refusal(own, { reason: "malformed", detail: `${own.id} ${removalText(own)}` })
      : given;
  const isSilent = error._tag === "Refused" && error.reason === "silent";
  const silentAt = state.silentAt ?? (isSilent ? now : null);
  // A new leader may not have heard all its peers yet.
  const isNewSilence = isSilent && now < (silentAt ?? now) + electionTimeout;
  const { action, isInDoubt } = afterAttempt(
    {
      isInDoubt: state.stage !== "unchanged",
      isIdempotent: true,
      hasTime: now < deadline,
      isRemoved,
    },
    isNewSilence ? "passing" : endingOf(error),
  );
  const stage = state.stage === "unchanged" && isInDoubt ? "in-doubt" : state.stage;
  if (action === "retry") return { kind: "retry", state: { ...state, stage, silentAt } };
  return failure(change, stage, error);
}

function refusal(own: Own, { reason, detail }: Pick<Lag, "reason" | "detail">): Refused {
  const leaderId = nameOf(own.leaderId);
  return new Refused({ reason, leaderId, ...(detail && { detail: nameOf(detail) }) });
}

function failure({ id }: Change, stage: Stage, error: RequestError): Decision {
  if (stage === "unchanged") return { kind: "fail", error };
  const what = stage === "added" ? `${id} was added as a learner` : "the change may have begun";
  const advice = "see the members in the status, and repeat the call at one of them";
  const message = `${what}, then: ${error.message}; ${advice}`;
  const code = "code" in error ? error.code : undefined;
  return { kind: "fail", error: new OutcomeUnknown(tagged({ message, code })) };
}

/** No leader answers a server that it has removed. */
function isOwnRemoval({ id, old, learner }: Change, own: Own): boolean {
  if (old !== nameOf(own.id) || id === old || own.removedAt === null || own.lastIndex === 0)
    return false;
  return (
    id === undefined || withNames(own.configuration)[learner ? "learners" : "voters"].includes(id)
  );
}

function flawIn({ reason, detail }: Lag): string | undefined {
  return reason === "not-caught-up" ? detail : undefined;
}

function lagText({ id = "", address, old }: Change, lag: Lag, own: Own): string {
  const has = `has ${lag.matchIndex} of ${lag.lastIndex} entries so far`;
  const unfit = flawIn(lag);
  const voter = old && old !== id ? `, and ${old} a voter` : "";
  const stays = `it stays a learner, which is sent the log${voter}`;
  const look = `see that ${id} runs, is reached at ${address} and reaches the others`;
  // To remove a returning name would also take the vote of its earlier directory.
  const hasVote = old === id || isVoter(withNames(own.configuration), id);
  const next = hasVote ? "ask again" : "ask again or remove it";
  const advice = `${unfit ? `see the status of ${id}` : look}, then ${next}`;
  const why = unfit ?? `it ${has} and did not catch up in time`;
  return `${id} was added as a learner, then: ${why}: ${stays}; ${advice}`;
}
