/** Edits that break the theorem's words, although the cluster's conditions would still hold. */
import { afterAll, expect, it } from "vitest";
import { findWitness } from "../../prover/inputs.ts";
import { kernelOf } from "../../prover/raft/sources.ts";
import { FALSE, TRUE } from "../../prover/smt/terms.ts";
import { Execution } from "../../prover/symbolic/execution.ts";
import { caseNamed, close, edited, prover, z3 } from "./chain.ts";
import { expectNoProof } from "./host-edits.ts";

afterAll(close);

function decide(title: string, file: string, find: string, replace: string) {
  const sources = edited(file, find, replace);
  return caseNamed(title).decide({ ...prover, sources, load: () => kernelOf(sources, replace) });
}

it.each(["minimumElectionTimeout", "leaseReads", "maxInFlight"])(
  "a kernelConfig that drops %s is refuted",
  async (name) => {
    const drops = `(given.filter(([name]) => name !== "${name}"))`;
    const { refutation } = await decide("kernelConfig", "kernel/settings.ts", "(given)", drops);
    expect(refutation?.broken).toContain("keepsEachSetting");
  },
);

it.each([
  ["restoresItsMachine", "the restore of a backup", "machine, floor, index)", "machine, floor)"],
  [
    "opensItsSession",
    "any command",
    "client, table }",
    "client, table: state.table.size === 0 && state.opened > (state.skipped ?? 0) ? state.table : table }",
  ],
])("sessions that break %s in %s are refuted", async (clause, title, find, replace) => {
  const result = await decide(`sessions: ${title}`, "state-machine/sessions.ts", find, replace);
  expect(result.refutation?.broken).toEqual([clause]);
});

it("a host that campaigns early in spite of mayCampaign: false gets no proof", () =>
  expectNoProof([
    "",
    "takes tick",
    "campaignsOnlyIfAllowed",
    "kernel-steps",
    "!mayCampaign || ",
    "",
  ]));

it("a witness is searched again after a failure, and never made up", () => {
  const [run, options] = [new Execution(), { ...prover, size: 1 }];
  let models = 0;
  // One search offers at most three models.
  const read = () => (++models > 3 ? "a witness" : null);
  expect(findWitness(z3, run, { term: TRUE, facts: 0 }, options, read)).toBe("a witness");
  expect(findWitness(z3, run, { term: FALSE, facts: 0 }, options, read)).toBeNull();
});
