import { afterAll, expect, it } from "vitest";
import { loadZ3 } from "../../lib/z3.ts";
import { CASES } from "../../prover/raft/cases.ts";
import { expectAgreement } from "./agreement.ts";

const z3 = await loadZ3();
afterAll(z3.close);

/** A case of each role, and of each other function. A longer test takes all. */
const SAMPLE =
  /^(append-entries-request to follower|request-vote-response to candidate|election-timeout to pre-candidate|heartbeat-response to leader|propose to leader|recover|durableAfter)$/;

it.each(CASES.filter(({ title }) => SAMPLE.test(title)).map((it) => [it.title, it] as const))(
  "Node and the prover agree on %s",
  async (_, it) => expect(await expectAgreement(z3, it, 0)).toBeGreaterThan(0),
);
