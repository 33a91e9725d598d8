/**
 * What follows a failed attempt: in `server.session()`, a forwarded request or a membership call.
 * `quorate prove` reads this file, and the server calls it.
 */

/**
 * How an attempt failed. `passing`: it had no effect, and the cause may soon be gone. `final`: it
 * had no effect, and a retry would not help. `unknown`: it may have taken effect.
 */
export type Ending = "passing" | "final" | "unknown";

export interface Call {
  /** An earlier attempt may have taken effect. */
  readonly isInDoubt: boolean;
  /** Two attempts have no more effect than one. */
  readonly isIdempotent: boolean;
  readonly hasTime: boolean;
  /** The cluster has removed this server. No leader will answer it, so a retry cannot help. */
  readonly isRemoved: boolean;
}

export interface Next {
  /**
   * `deny`: give up, and tell the caller that nothing happened. `doubt`: give up, and tell the
   * caller that the outcome is unknown, because some attempt may have taken effect.
   */
  readonly action: "retry" | "deny" | "doubt";
  readonly isInDoubt: boolean;
}

export function afterAttempt(call: Call, ending: Ending): Next {
  const isInDoubt = call.isInDoubt || ending === "unknown";
  const mayHelp = ending !== "final" && call.hasTime && !call.isRemoved;
  if (mayHelp && (call.isIdempotent || !isInDoubt)) return { action: "retry", isInDoubt };
  return { action: isInDoubt ? "doubt" : "deny", isInDoubt };
}
