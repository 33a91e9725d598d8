/** Proposals without a fiber, which would cost about as much as the rest of a proposal. */
import * as Effect from "effect/Effect";
import * as Exit from "effect/Exit";
import type { RequestError, Server } from "./server.ts";

type Propose<R> = Server<unknown, R>["propose"];

/** Proposes `command`, and calls `answer` once. `answer` must not throw. */
export type Submit<R> = (
  command: string,
  answer: (outcome: Exit.Exit<R, RequestError>) => void,
) => void;

type Enqueue<R> = (
  command: string,
  answer: (outcome: Effect.Effect<R, RequestError>) => void,
) => void;

/** By the function and not by its server, so that whoever wraps `propose` is not bypassed. */
const known = new WeakMap<object, Enqueue<unknown>>();

/** The `propose` of a server that takes its proposals by `enqueue`. */
export function proposeBy<R>(enqueue: Enqueue<R>): Propose<R> {
  const propose: Propose<R> = (command) => Effect.callback((resume) => enqueue(command, resume));
  known.set(propose, enqueue);
  return propose;
}

/** The same as `propose`, with a callback. Only a foreign `propose` needs a fiber. */
export function submitOf<R>(propose: Propose<R>): Submit<R> {
  const enqueue = known.get(propose) as Enqueue<R> | undefined;
  if (enqueue === undefined) return (command, answer) => settle(propose(command), answer);
  return (command, answer) => enqueue(command, (outcome) => settle(outcome, answer));
}

function settle<A, E>(effect: Effect.Effect<A, E>, onExit: (exit: Exit.Exit<A, E>) => void): void {
  if (Exit.isExit(effect)) onExit(effect as Exit.Exit<A, E>);
  else Effect.runCallback(effect, { onExit });
}
