/**
 * The sessions of a client (thesis §6.3). A session refuses numbers below its latest one, so it can
 * only have one command in flight. For more commands at the same time a client has more sessions.
 */
import * as Cause from "effect/Cause";
import * as Effect from "effect/Effect";
import * as Exit from "effect/Exit";
import * as Option from "effect/Option";
import { FifoSemaphore } from "./fifo-semaphore.ts";

interface Session {
  readonly client: number;
  /** The number of its latest command. */
  sequence: number;
}

/** Runs a command in a free session. It takes the room of `weight` commands, by default one. */
export type WithSession<E> = <A>(
  use: (client: number, sequence: number) => Effect.Effect<A, E>,
  weight?: number,
) => Effect.Effect<A, E>;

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
  const attempt: WithSession<E> = (use) =>
    Effect.flatMap(acquire, (session) => {
      session.sequence++;
      return use(session.client, session.sequence).pipe(
        // Also after an unknown outcome: a late copy of this command is then refused as stale.
        Effect.onExit((exit) =>
          Effect.sync(() => {
            const error = Exit.isFailure(exit) ? Cause.findErrorOption(exit.cause) : Option.none();
            if (!Option.exists(error, isExpired)) idle.push(session);
          }),
        ),
      );
    });
  return (use, weight = 1) =>
    permits.use(weight, attempt(use).pipe(Effect.retry({ while: isExpired, times: max })));
}
