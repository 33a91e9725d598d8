/** A counter inside each of Effect's data types has the states of a plain counter. */
import * as E from "effect";
import { expect, it } from "vitest";
import { checkProtocol } from "../../../model-checker/index.ts";

class Failed extends E.Data.TaggedError("Failed")<{ n: number }> {}

function counter<T>(wrap: (n: number) => T, unwrap: (it: T) => number) {
  return (forbidden: number) =>
    checkProtocol<{ n: T }, never, string, never, null, { n: T }>({
      processes: { a: { n: wrap(0) } },
      inputs: () => ["count"],
      step: (_name, { n }) => ({ next: { n: wrap((unwrap(n) + 1) % 4) } }),
      always: { other: { over: "process", holds: ({ n }) => unwrap(n) !== forbidden } },
    });
}

it.each(
  Object.entries({
    Option: counter(
      (n) => (n === 0 ? E.Option.none() : E.Option.some(n)),
      E.Option.getOrElse(() => 0),
    ),
    Result: counter(E.Result.succeed, E.Result.getOrThrow),
    Exit: counter(E.Exit.succeed, E.Effect.runSync),
    Duration: counter(E.Duration.millis, E.Duration.toMillis),
    DateTime: counter(
      (n) => E.DateTime.makeUnsafe(n * 1000),
      (it) => E.DateTime.toPartsUtc(it).second,
    ),
    Chunk: counter(
      (n) => E.Chunk.fromIterable(Array(n).keys()),
      (it) => [...E.Chunk.appendAll(it, it)].length / 2,
    ),
    HashMap: counter(
      (n) => E.HashMap.make(["n", n], ["m", 0]),
      (it) => E.HashMap.getUnsafe(it, "n"),
    ),
    HashSet: counter((n) => E.HashSet.fromIterable(Array(n).keys()), E.HashSet.size),
    TaggedError: counter(
      (n) => new Failed({ n }),
      ({ n }) => n,
    ),
  }),
)("%s", async (_, check) => {
  expect(await check(4)).toMatchObject({ verdict: "exhausted", distinct: 4 });
  expect((await check(3)).violation?.steps).toHaveLength(3);
});

it("Redacted is refused, because no field has its value", async () => {
  await expect(counter(E.Redacted.make, E.Redacted.value)(3)).rejects.toThrow("a.n is Redacted");
});
