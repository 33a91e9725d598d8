/** What the replays of real servers must show, and a table of their waits and excuses. */
import { expect } from "vitest";
import { ROUNDS_TO_WIN } from "../../../spec/statement/progress/campaign.ts";
import { roundsToGain } from "../../../spec/statement/progress/catch-up.ts";
import { ROUNDS_TO_LEARN_A_COMMIT, roundsOfALap } from "../../../spec/statement/progress/commit.ts";
import { ROUNDS_TO_FOLLOW } from "../../../spec/statement/progress/office.ts";
import {
  ROUNDS_TO_JOIN_IN,
  ROUNDS_TO_LEARN_A_TERM,
} from "../../../spec/statement/progress/refusals.ts";
import { LONGEST_TIMEOUT } from "../../../spec/statement/progress/rounds.ts";
import type { Observer } from "./observer.ts";
import type { RealRun } from "./real-runs.ts";
import { replays } from "./replay.ts";

/** In rounds. Where a bound depends on how far a follower lags, this is its least value. */
const BOUNDS = {
  contactEnds: LONGEST_TIMEOUT,
  serverCampaigns: LONGEST_TIMEOUT,
  refusalTeachesTerm: ROUNDS_TO_LEARN_A_TERM,
  blockerJoinsIn: ROUNDS_TO_JOIN_IN,
  candidateWins: ROUNDS_TO_WIN,
  winnerTakesOffice: "at once",
  followersJoin: ROUNDS_TO_FOLLOW,
  leaderStays: "for ever",
  followersStay: "for ever",
  noLaterTerm: "for ever",
  commandIsAccepted: "at once",
  quorumCommits: "at once",
  entryIsCommitted: roundsOfALap(1),
  commitIsLearned: roundsOfALap(1) + ROUNDS_TO_LEARN_A_COMMIT,
  followerGains: roundsToGain(1),
  noExcuseIsInvented: "at once",
};

/** The excuses that a real server may have. No timer or write is late, and no timer is early. */
const KNOWN_EXCUSES = [
  // Its campaign began before the mark, or while `mayWin` was false or with a disturbance.
  "a win that no claim awaited",
  // Another server has campaigned first.
  "serverCampaigns ends: request-vote-request",
  // The statement counts a running timer from the mark, so one that is on time can seem early. The
  // replay then marks again, when the leader's election timer starts.
  "office ends: election-timeout of a timer from before the mark",
  "office ends: minimum-election-timeout of a timer from before the mark",
];

/** The full server may report a transfer as failed. The statement still awaits its message. */
const FAILED_TRANSFER = "late: install-snapshot-request";

function hasFailedTransfer({ calls, calm }: RealRun): boolean {
  return calls.some(
    (it) => it.at >= calm.from && "event" in it && it.event.kind === "snapshot-failed",
  );
}

/**
 * Replays the run of each seed. With an odd seed, the leader is dead when the faults end. Prints
 * the table, which `--silent=false` shows, and returns the clauses whose premise no run has met.
 */
export async function expectOnTime(
  runOf: (seed: number, killsLeader: boolean) => RealRun | Promise<RealRun>,
  seeds: readonly number[],
): Promise<string[]> {
  const runs: Observer[][] = [];
  for (const seed of seeds) {
    const run = await runOf(seed, seed % 2 === 1);
    const known = [...KNOWN_EXCUSES, ...(hasFailedTransfer(run) ? [FAILED_TRANSFER] : [])];
    const observers = replays(run);
    for (const { falseClause, excuses } of observers) {
      const unknown = [...excuses].filter((it) => !known.includes(it));
      expect({ falseClause, unknown }, `seed ${seed}`).toEqual({ falseClause: null, unknown: [] });
    }
    runs.push(observers);
  }
  console.log(tableOf(runs));
  return Object.keys(BOUNDS).filter((clause) => !runs.flat().some((it) => clause in it.longest));
}

function tableOf(runs: readonly (readonly Observer[])[]): string {
  const count = (has: (it: Observer) => boolean): number =>
    runs.filter((it) => it.some(has)).length;
  const waits = Object.entries(BOUNDS).map(([clause, bound]) => {
    const met = count((it) => clause in it.longest);
    const longest = Math.max(...runs.flat().map((it) => it.longest[clause] ?? 0));
    return `| ${clause} | ${met} | ${met > 0 ? longest : "-"} | ${bound} |`;
  });
  const excuses = [...KNOWN_EXCUSES, FAILED_TRANSFER].map(
    (excuse) => `| ${excuse} | ${count((it) => it.excuses.has(excuse))} |`,
  );
  return [
    `| Clause | Runs of ${runs.length} that meet its premise | Most rounds | Bound |`,
    "| --- | --- | --- | --- |",
    ...waits,
    "",
    "| Excuse | Runs |",
    "| --- | --- |",
    ...excuses,
    "",
  ].join("\n");
}
