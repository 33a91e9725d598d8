/** A stream for programs that use promises. */
import * as Effect from "effect/Effect";
import * as Exit from "effect/Exit";
import * as Pull from "effect/Pull";
import * as Scope from "effect/Scope";
import * as Stream from "effect/Stream";

/** Values for `for await`. To leave the loop ends them, as do `return` and `await using`. */
export interface AsyncEvents<A> extends AsyncIterableIterator<A, undefined>, AsyncDisposable {
  return(): Promise<IteratorResult<A, undefined>>;
}

/**
 * Runs `stream` now. `Stream.toAsyncIterable` would wait for the first `next`, and miss what
 * happens until then.
 */
export function eagerIterable<A, E>(stream: Stream.Stream<A, E>): AsyncEvents<A> {
  const scope = Scope.makeUnsafe();
  const single = Stream.toPull(Stream.rechunk(stream, 1));
  const pull = Effect.runSync(Scope.provide(single, scope));
  const done = { done: true, value: undefined } as const;
  let isOver = false;
  const end = Effect.suspend(() => {
    isOver = true;
    return Effect.as(Scope.close(scope, Exit.void), done);
  });
  const next = pull.pipe(
    Effect.map(([value]) => ({ done: false, value }) as const),
    Pull.catchDone(() => end),
    Effect.tapCause(() => end),
  );
  return {
    next: async () => (isOver ? done : Effect.runPromise(next)),
    return: () => Effect.runPromise(end),
    [Symbol.asyncDispose]: () => Effect.runPromise(Effect.asVoid(end)),
    [Symbol.asyncIterator]() {
      return this;
    },
  };
}
