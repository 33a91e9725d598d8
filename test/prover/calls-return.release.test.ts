/** Code that hangs, refuses good arguments, or stores what it could not start from is not proved. */
import { afterAll, expect, it } from "vitest";
import { kernelOf } from "../../prover/raft/sources.ts";
import { caseNamed, close, edited, prover } from "./chain.ts";

afterAll(close);

function decide(title: string, file: string, find: string, replace: string) {
  const sources = edited(file, find, replace);
  return caseNamed(title).decide({ ...prover, sources, load: () => kernelOf(sources, replace) });
}

const DISK = "kernel/validate-durable.ts";
const SETTINGS = "kernel/settings.ts";

it.each([
  ["an entry of its own term", "recover", DISK, "term > most", "term >= most"],
  [
    "a snapshot of its own term",
    "recover",
    DISK,
    "lastTerm > currentTerm",
    "lastTerm >= currentTerm",
  ],
  ["the disk of a new server", "recover", DISK, "lastIndex === 0 && error", "false && error"],
  ["a stored promise", "recover", DISK, "!isCount(leasePromise)", "leasePromise !== 0"],
  ["a window of one", "recover", SETTINGS, "maxInFlight: limit(1)", "maxInFlight: limit(2)"],
  ["its own defaults", "kernelConfig", SETTINGS, "maxInFlight: 16", "maxInFlight: 0"],
  [
    "two heartbeats in a timeout",
    "host: makes its settings",
    "host/settings.ts",
    "* 2 > electionTimeout",
    "* 2 >= electionTimeout",
  ],
  [
    "a single session",
    "sessions: the first state",
    "state-machine/sessions.ts",
    "maxSessions < 1",
    "maxSessions < 2",
  ],
])("refutes code that refuses %s", async (_, title, file, find, replace) => {
  const { verdict, open } = await decide(title, file, find, replace);
  expect(verdict).toBe("refuted");
  expect(open[0]).toMatch(/^(mayRefuse|areBadSettings|hasNoRoom)/);
});

it.each([
  [
    "a search",
    "append-entries-rejected to leader",
    "kernel/log.ts",
    "low = middle + 1",
    "low = middle",
  ],
  [
    "a leader",
    "append-entries-rejected to leader",
    "kernel/replication.ts",
    "if (isWindowFull(t.config, peer)) return;",
    "if (isWindowFull(t.config, peer)) continue;",
  ],
  [
    "a queue",
    "host: takes serve-reads",
    "host/queue.ts",
    "return end -",
    "while (end > 2); return end -",
  ],
])("does not prove %s that loops for ever, and comes to an end itself", async (_, ...edit) => {
  const { verdict, open } = await decide(...edit);
  expect(verdict).not.toBe("proved");
  expect(open[0]).toContain("it ends");
});

it.each([
  [
    "termRisesByOne",
    "timeout-now-request to follower",
    "kernel/election.ts",
    "currentTerm + 1",
    "currentTerm + 1000000",
  ],
  [
    "promiseWasAskedFor",
    "heartbeat-request to follower",
    "kernel/lease-promise.ts",
    "Math.max(duration,",
    "Math.max(duration, 1000000000,",
  ],
  [
    "voteHasAName",
    "heartbeat-response to follower (newer term)",
    "kernel/term.ts",
    "votedFor: null",
    'votedFor: ""',
  ],
])("refutes a step that breaks %s", async (clause, ...edit) => {
  expect((await decide(...edit)).refutation?.broken).toContain(clause);
});
