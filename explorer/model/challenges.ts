/** Challenges: a seeded bug, and hints on how to provoke a violation with it. */
import { scriptBounds } from "../../model-checker/raft/trace/script.ts";
import { clusterNamed } from "./cluster.ts";
import type { Run } from "./run.ts";

export interface Challenge {
  /** The name of the bug. */
  readonly bug: string;
  readonly goal: string;
  readonly how: string;
  /** The property that is broken once the goal is reached. */
  readonly breaks: string;
  /** Shown on success. */
  readonly done: string;
}

export const challenges: readonly Challenge[] = [
  {
    bug: "vote-twice",
    goal: "Make two leaders in one term",
    how:
      "These servers vote twice. Let n1 and n2 time out: both ask for votes. " +
      "Deliver both requests to n3, and then its two answers.",
    breaks: "Election Safety",
    done: "Two servers lead the same term.",
  },
  {
    bug: "vote-for-outdated-log",
    goal: "Lose a committed entry",
    how:
      "These servers vote for a candidate that lacks entries. Make n1 the leader, and let it " +
      "store something on n2 only. Then let n3 time out until n2 votes for it.",
    breaks: "Leader Completeness",
    done: "The new leader lacks a committed entry.",
  },
];

export function challengeIn({ start, bug }: Run): Challenge | undefined {
  // Only a search result has a window, and its run does not follow a challenge's hints.
  const isOwn = clusterNamed(start)?.window === scriptBounds.window;
  return isOwn ? challenges.find((challenge) => challenge.bug === bug) : undefined;
}
