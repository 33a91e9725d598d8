/**
 * The rule of outcomes, for machines in memory and on disk. It keeps a command from succeeding on
 * one server and failing on another. Machines get only committed commands.
 *
 * 1. The leader is the *judge*. It applies a command first, and reveals a success at once.
 * 2. If a command throws, the judge reveals nothing more until an outcome record with that failure
 *    is committed. A machine in memory runs the later commands meanwhile, so that their failures
 *    share that commit.
 * 3. Any other replica waits until a notice or an outcome record has settled the command. It stops
 *    if its machine throws at a command that is settled as a success.
 * 4. A new leader decides the commands that are still open. If it throws where its predecessor did
 *    not, it may revoke a success that a client has seen. So while the members differ in the text
 *    of `apply`, a success waits for its outcome record. That text is only a hint, and stops no
 *    server.
 * 5. A machine on disk keeps a success through a crash. A judge that finds open commands on its
 *    disk says so in an outcome record, so that no replica fails them.
 *
 * `test/shell/machine/model.ts` model-checks the rule.
 */
import type { LogIndex, Term } from "../../kernel/index.ts";
import type { Halt, Restored, Step } from "./apply-entry.ts";
import { type KnownOutcomes, rangeOf } from "./known-outcomes.ts";
import { isRehearsedIn, judgeIn, type Ledger } from "./ledger.ts";

/** What a server knows of the leader of its current `term`. */
export interface Leadership {
  readonly term: Term;
  readonly isOwn: boolean;
  /** The last entry that a peer is known to have applied. */
  readonly appliedByPeers: LogIndex;
}

/** What the rule reads of a replica. */
export interface Knowledge {
  readonly outcomes: KnownOutcomes;
  /**
   * The term of the snapshot from which the replica began, if that snapshot may have lost the
   * term's judge. A ledger without a judge then does not show that the term has none.
   */
  readonly unknownTerm: Term | null;
}

/** A command's entry, and the ledger there. */
export type Place = Omit<Restored<unknown>, "state">;

/**
 * What is known of a command's outcome. `open`: a judge is still to decide it. `unjudged`: no judge
 * has decided it or will, so each replica keeps its own result.
 */
export type Standing = "succeeded" | "failed" | "open" | "unjudged";

/** What becomes of a command that the machine has tried. */
export type Ruling =
  /** Its outcome is final, and may be revealed. */
  | "stands"
  /** This server must commit an outcome record on it. */
  | "record"
  | "wait"
  /** It has succeeded here, but its failure is committed. */
  | "overruled"
  | Halt;

/**
 * Whether this server may decide outcomes now. It must lead, and have read a committed entry of its
 * own term: only then does it know all outcome records of its predecessors, and cannot contradict
 * one.
 */
export function isJudge({ outcomes }: Knowledge, leadership: Leadership): boolean {
  return leadership.isOwn && outcomes.term === leadership.term;
}

export function standingOf(own: Knowledge, leadership: Leadership, place: Place): Standing {
  const { index, term, ledger } = place;
  const { outcomes } = own;
  if (isRehearsedIn(ledger, term)) return "succeeded";
  if (outcomes.failures[index] !== undefined) return "failed";
  if (rangeOf(outcomes, index) !== undefined) return "succeeded";
  if (index <= outcomes.closedUpTo) return "unjudged";
  if (judgeIn(ledger, term) !== undefined) return "open";
  if (term !== own.unknownTerm) return "unjudged";
  return isJudge(own, leadership) && index <= leadership.appliedByPeers ? "unjudged" : "open";
}

export function rulingOn(
  own: Knowledge,
  leadership: Leadership,
  step: Step<unknown, unknown>,
): Ruling {
  const { at, outcome } = step;
  const standing = standingOf(own, leadership, at);
  const undecided = isJudge(own, leadership) ? "record" : "wait";
  if (!outcome?.failure) {
    if (standing === "failed") return "overruled";
    if (standing !== "open") return "stands";
    const isOwn = undecided === "record" && at.term === leadership.term;
    return isOwn && isPrompt(own, at) ? "stands" : undecided;
  }
  if (standing === "failed") return "stands";
  if (standing === "succeeded") return haltAt(own, step, "the log has that command as a success");
  if (standing === "open") return undecided;
  if (!step.isExhausted) return "stands";
  // The command has exhausted the stack or memory here, which it need not do elsewhere. So halt if
  // another server is past it. A follower that expects an outcome record does not go by its peers'
  // progress: they may have had an outcome record with this failure that is still on its way here.
  const passed = undecided === "wait" ? 0 : leadership.appliedByPeers;
  const isPassed = at.index <= Math.max(own.outcomes.closedUpTo, passed);
  return isPassed ? haltAt(own, step, "another server has applied that command") : undecided;
}

/** Whether the command's own leader reveals its success without an outcome record. */
export function isPrompt({ outcomes }: Knowledge, { term, ledger }: Place): boolean {
  return judgeIn(ledger, term)?.isPrompt === true && !outcomes.endedTerms.includes(term);
}

function haltAt({ outcomes }: Knowledge, step: Step<unknown, unknown>, but: string): Halt {
  const { at, outcome, isExhausted } = step;
  const what = `${outcome?.failure?.message}, but ${but}`;
  const code = decidingCode(outcomes, at);
  return { what, needs: isExhausted ? `more memory or \`node --stack-size\`, and ${code}` : code };
}

function decidingCode({ inherited }: KnownOutcomes, at: Place): string {
  const heir = inherited.find(({ after, upTo }) => after < at.index && at.index <= upTo);
  if (!heir?.isKept) return codeOf(at.ledger, heir?.term ?? at.term);
  // A disk does not say which of the leaders before has tried a command.
  if (heir.term <= at.term + 1) return codeOf(at.ledger, at.term);
  return `the other code that a leader ran in one of the terms ${at.term} to ${heir.term - 1}`;
}

function codeOf(ledger: Ledger, term: Term): string {
  if (ledger.term !== term) return `the code that the leader ran in term ${term}`;
  const declared = ledger.code === 0 ? "" : ` (version ${ledger.code} of the machine)`;
  return `the code that ${ledger.by} ran in term ${term}${declared}`;
}
