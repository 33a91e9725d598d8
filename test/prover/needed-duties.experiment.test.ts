/** Without any one of the needed duties, a case of the proof fails. */
import { afterAll, describe, expect, it } from "vitest";
import { STEPS } from "../../cli/prove/run-prove.ts";
import type { Sources } from "../../prover/interpreter/syntax.ts";
import { NEEDED_DUTIES } from "../spec/duties/needed.ts";
import { caseNamed, close, prover, real, withoutDuty } from "./chain.ts";

afterAll(close);

/** It gets all the steps of `quorate prove`: with fewer, a case may fail that needs no duty. */
async function verdictOf(title: string, sources: Sources): Promise<string> {
  const { verdict } = await caseNamed(title).decide({ ...prover, sources, steps: STEPS, pins: {} });
  return verdict;
}

describe.each(Object.entries(NEEDED_DUTIES))("%s", { timeout: 600_000 }, (title, duties) => {
  it("is proved", async () => expect(await verdictOf(title, real)).toBe("proved"));

  // A refusal would show nothing, so it fails the test.
  it.each(duties)("leaves a condition open without %s", async (duty) => {
    expect(await verdictOf(title, withoutDuty(duty))).toBe("unknown");
  });
});
