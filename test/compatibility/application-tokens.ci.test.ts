/** The replay tokens that `applicationProperty` of 0.10.0 has printed. */
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { applicationProperty } from "../../simulator/fast-check.ts";
import { jobQueue, lockService, outbox } from "../simulator/application/applications.ts";
import tokens from "./releases/5a7e926/application-tokens.json" with { type: "json" };

const applications = { jobQueue, lockService, outbox };

it.each(tokens)("a token gives the same trace of $bug", async (it) => {
  const { machine, test } = applications[it.application as keyof typeof applications];
  const property = applicationProperty(machine as never, test(it.bug) as never, {
    replay: it.replay,
  });
  const error = await fc.assert(property, { numRuns: 1 }).catch((thrown) => thrown.cause);
  expect(error?.report.match(/.* ms {2}.*/g)).toEqual(it.trace);
});
