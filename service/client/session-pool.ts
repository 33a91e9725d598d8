/**
 * The sessions of a client (thesis §6.3). A session refuses numbers below its latest one, so it can
 * only have one command in flight. For more commands at the same time a client has more sessions.
 *
 * All clients share one table, which evicts the least recently used session. So a client uses more
 * than its least number only while the cluster takes few writes between two uses of a session.
 */
import * as Effect from "effect/Effect";
import { FifoSemaphore } from "../../shell/base/fifo-semaphore.ts";
import { withPermits } from "../api/permits.ts";

/** So many writes between two uses of a session may have used a tenth of the table. */
const CROWDED = 1000;
/** For each answer. A short burst must not leave many idle sessions behind. */
const GROWTH = 0.5;

export interface PoolSize {
  readonly least: number;
  readonly most: number;
}

interface Session {
  readonly client: number;
  /** The number of its latest command. */
  sequence: number;
  /** Of its latest success. */
  revision?: number;
}

type Use<A, E> = (client: number, sequence: number) => Effect.Effect<A, E>;

/** Runs a command in a free session. */
export type WithSession<E> = <A>(use: Use<A, E>) => Effect.Effect<A, E>;

/**
 * Opens each session when it is first needed. If a session has expired,
 * the command had no effect, and is sent again in another session.
 */
export function makeSessionPool<E>(
  open: Effect.Effect<number, E>,
  { least, most }: PoolSize,
  isExpired: (error: E) => boolean,
): WithSession<E> {
  let idle: Session[] = [];
  const permits = new FifoSemaphore(least);
  const acquire = Effect.suspend(() => {
    const session = idle.pop();
    if (session !== undefined) return Effect.succeed(session);
    return Effect.map(open, (client): Session => ({ client, sequence: 0 }));
  });
  const answered = (session: Session, answer: unknown): void => {
    // It counts the writes of all clients. The answer to a delete does not tell it.
    const { revision = 0 } = answer as { readonly revision?: number };
    if (revision === 0) return;
    const before = session.revision;
    session.revision = revision;
    if (before === undefined) return;
    if (revision - before >= CROWDED) permits.max = Math.max(least, permits.max - 1);
    else if (permits.hasWaiters) permits.max = Math.min(most, permits.max + GROWTH);
  };
  const attempt = <A>(use: Use<A, E>, retries: number): Effect.Effect<A, E> =>
    Effect.flatMap(acquire, (session) => {
      let hasExpired = false;
      const sent = Effect.map(use(session.client, ++session.sequence), (answer) => {
        answered(session, answer);
        return answer;
      });
      const used = Effect.catchIf(sent, isExpired, (error) => {
        hasExpired = true;
        permits.max = least;
        // The older ones have expired too, and each would cost a round trip.
        idle = idle.filter(({ revision = 0 }) => revision > (session.revision ?? -1));
        return retries > 0 ? attempt(use, retries - 1) : Effect.fail(error);
      });
      // Also after an unknown outcome: a late copy of this command is then refused as stale.
      const release = Effect.sync(() => hasExpired || idle.push(session));
      return Effect.ensuring(used, release);
    });
  return (use) => withPermits(permits, 1, attempt(use, most));
}
