/** The prover refutes each mistake of `stalling-edits.ts`, and proves each of its refactorings. */
import { afterAll, expect, it } from "vitest";
import { CASES } from "../../../prover/raft/cases.ts";
import { kernelOf } from "../../../prover/raft/sources.ts";
import { caseNamed, close, edited, prover } from "../chain.ts";
import { type KernelEdit, MISTAKES, type Mistake, REFACTORINGS } from "../stalling-edits.ts";

afterAll(close);

type Refactoring = keyof typeof REFACTORINGS;

/** A case that fails, and a clause that is broken in it. */
const REFUTATIONS: Record<Mistake, readonly [title: string, clause: string]> = {
  "a vote needs a log that is both as new and as long": [
    "pre-vote-request to follower (newer term)",
    "bestLogGetsVote",
  ],
  "the votes of outgoing voters are not counted": [
    "request-vote-response to candidate",
    "voteIsCounted",
  ],
  "a refused pre-vote does not teach its term": [
    "pre-vote-response to pre-candidate (newer term)",
    "refusalTeachesTerm",
  ],
  "a pre-vote does not wake the learner that blocks it": [
    "pre-vote-request to follower",
    "blockerJoinsIn",
  ],
  "a leader that steps down starts no election timer": [
    "election-timeout to leader",
    "electionTimerRuns",
  ],
  "a restart starts the minimum election timer only for a stored promise": [
    "recover",
    "minimumTimerStarts",
  ],
  "CheckQuorum does not count the leader": ["election-timeout to leader", "quorumKeepsLeader"],
  "a transfer is given up only if its target has answered": [
    "election-timeout to leader",
    "transferEnds",
  ],
  "a rejection just after matchIndex counts as stale": [
    "append-entries-rejected to leader",
    "newsLowersRank",
  ],
  "the leader retries only if it has entries that it never sent": [
    "heartbeat-response to leader",
    "laggardIsAsked",
  ],
  "a heartbeat does not commit the last entry of the log": [
    "heartbeat-request to follower",
    "commitIsLearned",
  ],
  "an empty window can be full": ["heartbeat-response to leader", "laggardIsAsked"],
  "a new leader counts committed commands as uncommitted": [
    "persisted to candidate",
    "charsAreCounted",
  ],
  "the report of a transfer must name the latest snapshot": [
    "snapshot-failed to leader",
    "reportEndsTheWait",
  ],
  "a server stops campaigning before its removal is committed": [
    "election-timeout to follower",
    "timeoutBeginsCampaign",
  ],
};

/** The titles of the cases that run the edited code. */
const REACHED_BY: Record<Refactoring, RegExp> = {
  "a vote is decided in named steps": /^request-vote-request to/,
  "a pre-vote's leader is defended with an early return": /^pre-vote-request to/,
  "CheckQuorum ages the peers in one pass": /^election-timeout to leader/,
  "a rejection bounds its hint with conditions": /^append-entries-rejected to leader/,
  "the report of a transfer is checked the other way round": /^snapshot-(sent|failed) to/,
};

function decide(title: string, name: string, { file, from, to }: KernelEdit) {
  const sources = edited(`kernel/${file}`, from, to);
  return caseNamed(title).decide({ ...prover, sources, load: () => kernelOf(sources, name) });
}

it.each(Object.keys(MISTAKES) as Mistake[])("refuted: %s", async (name) => {
  const [title, clause] = REFUTATIONS[name];
  const { refutation } = await decide(title, name, MISTAKES[name]);
  expect(refutation?.broken).toContain(clause);
});

it.each(Object.keys(REFACTORINGS) as Refactoring[])("proved: %s", async (name) => {
  const cases = CASES.filter(({ title }) => REACHED_BY[name].test(title));
  expect(cases).not.toEqual([]);
  for (const { title } of cases) {
    const result = await decide(title, name, REFACTORINGS[name]);
    expect(result, title).toMatchObject({ verdict: "proved", open: [] });
  }
});
