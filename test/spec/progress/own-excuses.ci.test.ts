/** A faulty kernel must not be able to cause the very event that would excuse its stall. */
import { expect, it } from "vitest";
import { faultyKernel } from "../judge/bugs.ts";
import { falseClauseIn } from "./bugs.ts";

it.each([
  {
    name: "a write has the previous term, so no host can report the candidate's vote in time",
    find: '    kind: "persist",\n    currentTerm,',
    replace: '    kind: "persist",\n    currentTerm: before.currentTerm,',
    run: "three of five elect",
    clause: "candidateWins",
  },
  {
    name: "a server asks for votes although it is no candidate",
    find: '      kind: "pre-vote-request",\n      from: config.id,\n      to,\n      term: t.state.currentTerm + 1,',
    replace:
      '      kind: "request-vote-request",\n      leadershipTransfer: false,\n      ...envelope(t, to),',
    run: "three of five elect",
    clause: "noExcuseIsInvented",
  },
  {
    name: "a refused pre-vote counts, and begins an election",
    find: "export function handlePreVoteResponse(t: Transition, message: PreVoteResponse): void {",
    replace: `export function handlePreVoteResponse(t, message) {
      if (t.state.role.kind === "pre-candidate") return startElection(t);`,
    run: "an outsider campaigns",
    clause: "noExcuseIsInvented",
  },
])("$name", async ({ run, clause, ...bug }) => {
  expect(falseClauseIn(await faultyKernel(bug), run)).toBe(clause);
});
