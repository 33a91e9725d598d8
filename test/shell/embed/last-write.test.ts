/** A write to the log has no fiber, whose interruption would wait for it. */
import { setImmediate } from "node:timers/promises";
import * as Deferred from "effect/Deferred";
import * as Effect from "effect/Effect";
import * as Exit from "effect/Exit";
import * as Scope from "effect/Scope";
import { expect, it } from "vitest";
import type { Driver } from "../../../shell/driver/driver.ts";
import { StorageError } from "../../../shell/interfaces/services.ts";
import { makeRuntime } from "../../../shell/runtime/runtime.ts";

function writing() {
  const scope = Effect.runSync(Scope.make());
  const driver = { stop: () => {}, refuseAll: () => {} } as unknown as Driver<0, 0>;
  const runtime = Effect.runSync(
    Scope.provide(
      makeRuntime(
        () => driver,
        () => {},
        1,
      ),
      scope,
    ),
  );
  const write = Promise.withResolvers<void>();
  runtime.whenSettled(write.promise, () => ({ kind: "written" }));
  return { scope, runtime, write };
}

it.each(["succeeded", "failed"])("a server ends only when its last write has %s", async (end) => {
  const { scope, write } = writing();
  const order: string[] = [];
  const closed = Effect.runPromise(Scope.close(scope, Exit.void)).then(() => order.push("closed"));
  await setImmediate();
  order.push("written");
  if (end === "succeeded") write.resolve();
  else write.reject(new StorageError({ message: "no room" }));
  await closed;
  expect(order).toEqual(["written", "closed"]);
});

it("a write that fails stops the server", async () => {
  const { runtime, write } = writing();
  write.reject(new StorageError({ message: "no room" }));
  const { message } = await Effect.runPromise(Deferred.await(runtime.failed));
  expect(message).toContain("no room");
  await Effect.runPromise(runtime.shutDown);
});
