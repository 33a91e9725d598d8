/**
 * Violation messages. A rule is a boolean expression, and describes the violation where it fails:
 *
 *     commitIndex <= end || fail`${SERVER} commits up to ${commitIndex}, its log ends at ${end}`
 *
 * `fail` is always false. A checker that only wants the verdict passes one that drops the message.
 */
import type { LogIndex, ServerId, Term } from "../../kernel/index.ts";

/** The server that a property looks at. Its view need not hold its name. */
export const SERVER = { subject: 0 } as const;
/** The second server, where a property compares two. */
export const OTHER = { subject: 1 } as const;
/** One of the servers that a property looks at. */
export type Subject = typeof SERVER | typeof OTHER;

/** An earlier action of a server. The message cites the step of the run that performed it. */
export type PastAction =
  | { readonly did: "commit"; readonly index: LogIndex }
  | { readonly did: "win" | "vote"; readonly server: ServerId | Subject; readonly term: Term }
  | { readonly did: "ask" | "answer"; readonly read: string };

/** A part of a message: text, a number, a list of names, a server, or an earlier action. */
export type Part = string | number | readonly string[] | Subject | PastAction;

/** A sentence, without its full stop. */
export type Reason = readonly Part[];

/** A template tag that records a violation message and returns false. */
export type Fail = (text: TemplateStringsArray, ...parts: readonly Part[]) => false;

/** Drops the message. */
export const silent: Fail = () => false;

/** The message of `predicate` if it is false; null if it is true. */
export function reasonOf(predicate: (fail: Fail) => boolean): Reason | null {
  let reason: Reason = [SERVER, " breaks this rule"];
  const holds = predicate((text, ...parts) => {
    // A long sentence has line breaks in the source.
    const words = text.map((piece) => piece.replace(/\s+/g, " "));
    reason = words.flatMap((piece, i) => (i === 0 ? [piece] : [parts[i - 1] as Part, piece]));
    return false;
  });
  return holds ? null : reason;
}

/** When the entry at `index` was first committed, and by whom. */
export function committed(index: LogIndex): PastAction {
  return { did: "commit", index };
}

/** When `server` was elected leader of `term`. */
export function elected(server: ServerId | Subject, term: Term): PastAction {
  return { did: "win", server, term };
}

/** When `server` gave its vote of `term`. */
export function voted(server: ServerId | Subject, term: Term): PastAction {
  return { did: "vote", server, term };
}

/** When a client asked for `read`. */
export function asked(read: string): PastAction {
  return { did: "ask", read };
}

/** When `read` was answered first, and by whom. */
export function answered(read: string): PastAction {
  return { did: "answer", read };
}
