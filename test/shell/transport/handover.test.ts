/** Which failures of a read are a handover. */
import * as Effect from "effect/Effect";
import { expect, it } from "vitest";
import { Expired } from "../../../shell/base/errors.ts";
import { promiseOf } from "../../../shell/base/task.ts";
import { readAcrossHandover } from "../../../shell/calls/handover.ts";
import { Refused } from "../../../shell/index.ts";
import { committing, plainOf, stub } from "../../service/api/host.ts";

it.each([
  { cause: "a change of role", Failure: Refused, attempts: 2 },
  { cause: "its time limit", Failure: Expired, attempts: 1 },
])("a read that ends by $cause has $attempts attempts", async ({ Failure, attempts }) => {
  const error = new Failure({ reason: "leader-lost", leaderId: "n1" });
  let made = 0;
  const read = Effect.suspend(() => {
    made++;
    return Effect.fail(error);
  });
  const server = plainOf(stub({ read, status: committing().server.status }));
  expect(await promiseOf(readAcrossHandover(server, 10, server.read)).catch((it) => it)).toBe(
    error,
  );
  expect(made).toBe(attempts);
});
