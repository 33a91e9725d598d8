import { it } from "vitest";
import { expectNoProof } from "./host-edits.ts";
import { WRONG_PASSES } from "./wrong-passes.ts";

it.each(WRONG_PASSES)(
  "no proof if an effect passes the write of %s",
  (name, clause, find, replace) =>
    expectNoProof([name, "takes flush", clause, "passing", find, replace]),
);
