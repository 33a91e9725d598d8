/** Lets a test script the answers of a server or of its peers in Effect. */
import * as Cause from "effect/Cause";
import * as Effect from "effect/Effect";
import * as Exit from "effect/Exit";
import { effectOf } from "../../shell/api/effect-server.ts";
import type { OutcomeUnknown, TransportError } from "../../shell/base/errors.ts";
import type { Task } from "../../shell/base/task.ts";
import type { AnswerPeer, PeerRequest } from "../../shell/interfaces/link.ts";

/** Throws if `effect` dies at once, as a bug in a task would. */
export function taskOf<A, E>(effect: Effect.Effect<A, E>): Task<A, E> {
  return (answer) => {
    const fiber = Effect.runFork(effect);
    const onExit = (exit: Exit.Exit<A, E>) => {
      if (Exit.isSuccess(exit)) answer({ value: exit.value });
      else if (Cause.hasDies(exit.cause)) throw Cause.squash(exit.cause);
      else if (Cause.hasFails(exit.cause)) answer({ error: Cause.squash(exit.cause) as E });
    };
    fiber.addObserver(onExit);
    return () => fiber.interruptUnsafe();
  };
}

export type Asked = Effect.Effect<unknown, TransportError | OutcomeUnknown>;
export type ScriptedAsk = (peer: string, request: unknown) => Asked;
export type ScriptedAnswer = (peer: string, request: unknown) => Effect.Effect<unknown>;

export const askOf =
  (ask: ScriptedAsk) =>
  (peer: string, request: unknown): PeerRequest =>
    taskOf(Effect.suspend(() => ask(peer, request)));

/** `real`, after `change` has had its way with it. */
export const changedRequest = (real: PeerRequest, change: (asked: Asked) => Asked): PeerRequest =>
  taskOf(Effect.suspend(() => change(effectOf(real))));

/** What a server has given to `serve`, for a test to call. */
export const scriptedAnswer =
  (answer: AnswerPeer): ScriptedAnswer =>
  (peer, request) =>
    Effect.callback((resume) => answer(peer, request, (it) => resume(Effect.succeed(it))));

/** What a test gives to `serve`. */
export const answerOf =
  (answer: ScriptedAnswer): AnswerPeer =>
  (peer, request, reply) =>
    void Effect.runFork(Effect.map(answer(peer, request), reply));
