/** The store must not close while a write to it is under way. */
import { setImmediate } from "node:timers/promises";
import { expect, it } from "vitest";
import { systemClock } from "../../../shell/base/clock.ts";
import { StorageError } from "../../../shell/base/errors.ts";
import type { Driver } from "../../../shell/driver/driver.ts";
import { Runtime } from "../../../shell/server/runtime.ts";

function writing() {
  const driver = { stop: () => {}, refuseAll: () => {} } as unknown as Driver<0, 0>;
  const nothing = async () => {};
  const runtime = new Runtime(() => driver, systemClock, nothing, nothing);
  const write = Promise.withResolvers<void>();
  runtime.whenWritten(write.promise, () => ({ kind: "written" }));
  return { runtime, write };
}

it.each(["succeeded", "failed"])("a server ends only when its last write has %s", async (end) => {
  const { runtime, write } = writing();
  const order: string[] = [];
  const closed = runtime.shutDown().then(() => order.push("closed"));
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
  expect((await runtime.failed).message).toContain("no room");
  await runtime.shutDown();
});
