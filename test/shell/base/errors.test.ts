import { inspect } from "node:util";
import { expect, it } from "vitest";
import { NotLeader, Refused, Stopped } from "../../../shell/index.ts";

it.each([
  new NotLeader({ leaderId: "n2" }),
  new Refused({ reason: "overloaded", leaderId: null }),
  new Stopped({ message: "the disk is full" }),
])("the console shows the kind and the message of $_tag", (error) => {
  expect(inspect(error)).toContain(`_tag: '${error._tag}'`);
  expect(inspect(error)).toContain(`message: '${error.message}'`);
});
