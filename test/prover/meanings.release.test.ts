/** Kernels that tell a client something false, or take inputs that ours does not. */
import { afterAll, expect, it } from "vitest";
import { CASES, type Case } from "../../prover/raft/cases.ts";
import { explore } from "../../prover/raft/prove-case.ts";
import { kernelOf } from "../../prover/raft/sources.ts";
import { TooLarge, withTermLimit } from "../../prover/smt/terms.ts";
import { Execution } from "../../prover/symbolic/execution.ts";
import { caseNamed, close, edited, prover } from "./chain.ts";

afterAll(close);

function decide(title: string, file: string, find: string, replace: string) {
  const sources = edited(`kernel/${file}.ts`, find, replace);
  return caseNamed(title).decide({ ...prover, sources, load: () => kernelOf(sources, replace) });
}

const CAMPAIGN = '    case "campaign":';
const OTHER = "any other kind of event to a server";

it.each([
  [
    "rejectedChangesNothing",
    "propose to leader",
    "proposal",
    'return reject(t, request, "overloaded")',
    'reject(t, request, "overloaded")',
  ],
  [
    "leaderWasElected",
    OTHER,
    "step",
    CAMPAIGN,
    `case "lead":
    if (t.state.role.kind === "leader") t.state = { ...t.state, currentTerm: t.state.currentTerm + 1 };
    return; ${CAMPAIGN}`,
  ],
  [
    "removalIsCommitted",
    "pre-vote-request to follower",
    "removal",
    "configurationAt(configurations, commitIndex)",
    "latestConfiguration({ configurations })",
  ],
])("the prover refutes a kernel that breaks %s", async (clause, title, file, find, replace) => {
  expect((await decide(title, file, find, replace)).refutation?.broken).toContain(clause);
});

it.each([
  [
    "the export begin",
    "noConfiguration",
    "index",
    "export { step }",
    'export * from "./transition.ts"; export { step }',
  ],
  [
    "a further parameter of step",
    OTHER,
    "step",
    "event: Event): Step",
    "event: Event, force = false): Step",
  ],
  ["the field index", OTHER, "step", CAMPAIGN, `case "commit": return event.index; ${CAMPAIGN}`],
  [
    "the field urgent",
    "request-vote-request to follower",
    "election",
    "(votedFor === null ||",
    '(votedFor === null || "urgent" in { ...message } ||',
  ],
  [
    "the field applied",
    "recover",
    "recover",
    "commitIndex: snapshot",
    "commitIndex: snapshot.applied ?? snapshot",
  ],
  [
    "the field term",
    "initialDurable",
    "recover",
    "currentTerm: 0",
    "currentTerm: bootstrap.term ?? 0",
  ],
  [
    "this loop over keys",
    "any other kind of message to a server",
    "validate-message",
    '"timeout-now-request": {},',
    '"timeout-now-request": {}, coup: {},',
  ],
])("it refuses %s", async (reason, title, file, find, replace) => {
  expect((await decide(title, file, find, replace)).refusal?.reason).toContain(reason);
});

it("a new role is not proved", async () => {
  const { verdict, open } = await decide(
    "campaign to follower",
    "pre-vote",
    'kind: "pre-candidate"',
    'kind: "witness"',
  );
  expect(verdict).not.toBe("proved");
  expect(open).toContain("the next state has its type");
});

it("unrolling the largest case ends at the limit of terms", () => {
  const largest = CASES.find(({ title }) => title.endsWith("accepted to leader (joint)")) as Case;
  const unroll = () => explore(prover.sources, largest, new Execution(3));
  expect(() => withTermLimit(200_000, unroll)).toThrow(TooLarge);
});
