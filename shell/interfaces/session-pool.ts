/**
 * The sessions of a client (thesis §6.3). A session refuses numbers below its latest one, so it can
 * only have one command in flight. For more commands at the same time a client has more sessions.
 */
import * as Effect from "effect/Effect";
import { FifoSemaphore } from "./fifo-semaphore.ts";

interface Session {
  readonly client: number;
  /** The number of its latest command. */
  sequence: number;
}

type Use<A, E> = (client: number, sequence: number) => Effect.Effect<A, E>;

/** Runs a command in a free session. */
export type WithSession<E> = <A>(use: Use<A, E>) => Effect.Effect<A, E>;

/**
 * Makes at most `max` sessions, and opens each when it is first needed. If a session has expired,
 * the command had no effect, and is sent again in another session.
 */
export function makeSessionPool<E>(
  open: Effect.Effect<number, E>,
  max: number,
  isExpired: (error: E) => boolean,
): WithSession<E> {
  const idle: Session[] = [];
  const permits = new FifoSemaphore(max);
  const acquire = Effect.suspend(() => {
    const session = idle.pop();
    if (session !== undefined) return Effect.succeed(session);
    return Effect.map(open, (client): Session => ({ client, sequence: 0 }));
  });
  const attempt = <A>(use: Use<A, E>, retries: number): Effect.Effect<A, E> =>
    Effect.flatMap(acquire, (session) => {
      let hasExpired = false;
      const used = Effect.catchIf(use(session.client, ++session.sequence), isExpired, (error) => {
        hasExpired = true;
        return retries > 0 ? attempt(use, retries - 1) : Effect.fail(error);
      });
      // Also after an unknown outcome: a late copy of this command is then refused as stale.
      const release = Effect.sync(() => hasExpired || idle.push(session));
      return Effect.ensuring(used, release);
    });
  return (use) => permits.use(1, attempt(use, max));
}
