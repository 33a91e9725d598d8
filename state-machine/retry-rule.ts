/**
 * What follows a failed attempt: in `server.session()`, a forwarded request or a membership call.
 * `quorate prove` reads this file, and the server calls it.
 */

/** `passing` and `final` had no effect, and only the cause of the first may soon be gone. */
export type Ending = "passing" | "final" | "unknown";

export interface Call {
  /** An earlier attempt may have taken effect. */
  readonly isInDoubt: boolean;
  /** Two attempts have no more effect than one. */
  readonly isIdempotent: boolean;
  readonly hasTime: boolean;
  /** No leader answers a server that the cluster has removed. */
  readonly isRemoved: boolean;
}

export interface Next {
  /** Only after `deny` may the caller hear that nothing happened. */
  readonly action: "retry" | "deny" | "doubt";
  readonly isInDoubt: boolean;
}

export function afterAttempt(call: Call, ending: Ending): Next {
  const isInDoubt = call.isInDoubt || ending === "unknown";
  const mayHelp = ending !== "final" && call.hasTime && !call.isRemoved;
  if (mayHelp && (call.isIdempotent || !isInDoubt)) return { action: "retry", isInDoubt };
  return { action: isInDoubt ? "doubt" : "deny", isInDoubt };
}
