/** Waits for a change of leader. A timer for each of many requests would starve the server. */
import * as Effect from "effect/Effect";
import * as Exit from "effect/Exit";
import type * as Fiber from "effect/Fiber";
import type { Route } from "../interfaces/internals.ts";

type Waiter = (route: Exit.Exit<Route>) => void;

interface Poll {
  readonly fiber: Fiber.Fiber<never>;
  readonly waiters: Set<Waiter>;
}

/** All who wait on one route share a poll, which ends with the last of them. */
export class RoutePoll {
  readonly #ms: number;
  readonly #polls = new WeakMap<object, Poll>();

  constructor(ms: number) {
    this.#ms = ms;
  }

  /** Gives `check` the route at each tick, until its result is not null. */
  until<A>(route: Effect.Effect<Route>, check: (now: Route) => A | null): Effect.Effect<A> {
    return Effect.withFiber(({ context }) =>
      Effect.callback<A>((resume) => {
        const poll = this.#polls.get(route) ?? this.#begin(route, Effect.runForkWith(context));
        const leave = (): void => {
          if (!poll.waiters.delete(waiter) || poll.waiters.size > 0) return;
          this.#polls.delete(route);
          poll.fiber.interruptUnsafe();
        };
        const waiter: Waiter = (now) => {
          const result = Exit.map(now, check);
          if (Exit.isSuccess(result) && result.value === null) return;
          leave();
          resume(result as Exit.Exit<A>);
        };
        poll.waiters.add(waiter);
        return Effect.sync(leave);
      }),
    );
  }

  #begin(route: Effect.Effect<Route>, fork: (it: Effect.Effect<never>) => Poll["fiber"]): Poll {
    const waiters = new Set<Waiter>();
    const tick = Effect.map(Effect.exit(Effect.delay(route, this.#ms)), (now) => {
      // A copy, because who is woken may wait again at once.
      for (const waiter of [...waiters]) waiter(now);
    });
    const poll = { waiters, fiber: fork(Effect.forever(tick, { disableYield: true })) };
    this.#polls.set(route, poll);
    return poll;
  }
}
