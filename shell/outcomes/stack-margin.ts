/**
 * Replicas run a command with half of their stack. How deep a recursion gets depends on what the
 * compiler has optimised, so one that has succeeded on the leader may not fit on another replica.
 * That one then tries again with its whole stack. The first try is the same on all, because `apply`
 * may catch an overflow.
 */

type Caller = () => void;

/** Nearly half of Node's default stack, in arguments. Unlike calls, they take a fixed room. */
const MOST_ARGUMENTS = 56_000;

const nothing = (): void => {};
let pending = nothing;
let caller: Caller | undefined;

export function withStackMargin(work: () => void): void {
  caller ??= callerThatFits();
  pending = work;
  caller();
}

/** Bound arguments are pushed twice as fast as those of `apply`. */
function callerThatFits(): Caller {
  const callPending = (): void => {
    const work = pending;
    pending = nothing;
    work();
  };
  for (let length = MOST_ARGUMENTS; length > 0; length >>= 1) {
    try {
      const ballast = Array.from({ length }, () => 0) as [];
      const bound = callPending.bind(undefined, ...ballast);
      // It must fit twice.
      pending = bound;
      bound();
      // The compiler would drop the arguments if it saw the function.
      return new Proxy(bound, {});
    } catch {
      // The process has a smaller stack.
    }
  }
  return callPending;
}
