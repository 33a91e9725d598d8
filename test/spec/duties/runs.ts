/**
 * Short runs of a cluster, in which the planted bugs show. Each lasts a bounded number of ticks, so
 * it also ends if a bug stalls the cluster.
 */
import type { Configuration, Durable, Entry, KernelConfig } from "../../../kernel/index.ts";
import { targetOf } from "../../../spec/contract/terms.ts";
import { Cluster, type Kernel, TIMEOUT } from "../../prover/stalls/cluster.ts";

const THREE: Configuration = { voters: ["a", "b", "c"], outgoingVoters: [], learners: [] };
const WITH_LEARNER: Configuration = { ...THREE, learners: ["d"] };
const FIVE: Configuration = { ...THREE, voters: ["a", "b", "c", "d", "e"] };
const NO_DEFENCES = { preVote: false, checkQuorum: false };

/** A cluster in which "a" is the first to time out. */
function started(kernel: Kernel, settings: Partial<KernelConfig> = {}, members = THREE): Cluster {
  const ids = [...members.voters, ...members.learners];
  const disks = Object.fromEntries(ids.map((id) => [id, kernel.initialDurable(members)]));
  const cluster = new Cluster(kernel, disks, settings);
  cluster.give("a", { kind: "election-timeout" });
  return cluster;
}

/** A cluster in which "a" leads, and has committed its first entry. */
function led(...args: Parameters<typeof started>): Cluster {
  const cluster = started(...args);
  cluster.run(7);
  return cluster;
}

/** A cluster in which "c" is cut off, and lacks a committed command. */
function withLaggard(...args: Parameters<typeof started>): Cluster {
  const cluster = led(...args);
  cluster.isolated.add("c");
  cluster.give("a", { kind: "propose", command: "x" });
  cluster.run(2);
  return cluster;
}

function runUntil(cluster: Cluster, condition: () => boolean): void {
  for (let tick = 0; tick < TIMEOUT && !condition(); tick++) cluster.run(1);
}

function read(cluster: Cluster, id: string, ...names: readonly string[]): void {
  for (const name of names) cluster.give(id, { kind: "read", read: name });
}

/**
 * As the leader of term 1, "a" began to make the learner "d" a voter, and told nobody. Then "b" led
 * term 2, and its entry reached "c", and "d" too if `isAhead`. Now "a" asks "d" for a pre-vote.
 */
function withAskedLearner(kernel: Kernel, isAhead: boolean): Cluster {
  const configuration = { voters: ["a", "b", "d"], outgoingVoters: THREE.voters, learners: [] };
  const change: Entry = { index: 2, term: 1, payload: { kind: "configuration", configuration } };
  const noOp = (term: number): Entry => ({ index: term, term, payload: { kind: "no-op" } });
  const disk = (...entries: readonly Entry[]): Durable => ({
    ...kernel.initialDurable(WITH_LEARNER),
    currentTerm: 2,
    entries: [noOp(1), ...entries],
  });
  const voter = { ...disk(noOp(2)), votedFor: "b" };
  const learner = isAhead ? disk(noOp(2)) : disk();
  const cluster = new Cluster(kernel, { a: disk(change), b: voter, c: voter, d: learner });
  cluster.give("a", { kind: "election-timeout" });
  cluster.run(2);
  return cluster;
}

export const RUNS: Readonly<Record<string, (kernel: Kernel) => void>> = {
  "commands at the leader and at a follower"(kernel) {
    const cluster = led(kernel, { maxEntriesPerMessage: 1 });
    cluster.give("a", { kind: "propose-batch", commands: ["x", "y"] });
    cluster.give("b", { kind: "propose", command: "z" });
    cluster.run(3);
  },
  "a batch has more characters than a message"(kernel) {
    const cluster = led(kernel, { maxCharsPerMessage: 3 });
    cluster.give("a", { kind: "propose-batch", commands: ["xx", "yy"] });
    cluster.run(3);
  },
  "a laggard gets a snapshot"(kernel) {
    const cluster = withLaggard(kernel);
    cluster.give("a", { kind: "snapshot-taken", lastIndex: 2 });
    cluster.isolated.clear();
    cluster.run(TIMEOUT);
  },
  "a laggard campaigns"(kernel) {
    const cluster = withLaggard(kernel, NO_DEFENCES);
    cluster.isolated.clear();
    cluster.give("c", { kind: "election-timeout" });
    cluster.run(2);
  },
  "a leader is cut off with a read"(kernel) {
    const cluster = led(kernel, {}, WITH_LEARNER);
    cluster.isolated.add("a");
    read(cluster, "a", "first", "second");
    read(cluster, "b", "forwarded");
    cluster.give("a", { kind: "election-timeout" });
    cluster.give("a", { kind: "election-timeout" });
    cluster.give("b", { kind: "heartbeat-timeout" });
    for (const id of ["b", "d"]) {
      cluster.give(id, { kind: "minimum-election-timeout" });
      cluster.give(id, { kind: "election-timeout" });
    }
  },
  "a deposed leader returns"(kernel) {
    const cluster = led(kernel, NO_DEFENCES);
    cluster.isolated.add("a");
    cluster.give("b", { kind: "election-timeout" });
    cluster.run(4);
    cluster.stop("b");
    cluster.isolated.clear();
    cluster.run(6);
  },
  "a transfer to a laggard times out"(kernel) {
    const cluster = withLaggard(kernel);
    cluster.give("a", { kind: "transfer-leadership", to: "c" });
    cluster.give("a", { kind: "propose", command: "y" });
    cluster.give("a", { kind: "peer-unreachable", peer: "c" });
    cluster.give("a", { kind: "election-timeout" });
  },
  "the first TimeoutNow is lost"(kernel) {
    const cluster = led(kernel);
    cluster.isolated.add("b");
    cluster.give("a", { kind: "transfer-leadership", to: "b" });
    cluster.run(1);
    cluster.isolated.clear();
    cluster.run(10);
  },
  "a learner joins, and the leader leaves"(kernel) {
    const cluster = led(kernel);
    cluster.give("a", { kind: "propose-configuration", voters: THREE.voters, learners: ["d"] });
    cluster.run(2);
    cluster.give("a", { kind: "propose-configuration", voters: ["b", "c"], learners: [] });
    runUntil(cluster, () => targetOf(cluster.state("a")) !== null);
    cluster.give("a", { kind: "election-timeout" });
  },
  "a blocker wins"(kernel) {
    const cluster = withAskedLearner(kernel, true);
    cluster.give("d", { kind: "election-timeout" });
    cluster.run(4);
  },
  "a blocker hears a leader"(kernel) {
    const cluster = withAskedLearner(kernel, true);
    cluster.give("b", { kind: "election-timeout" });
    cluster.run(5);
  },
  "a learner that lags is asked for a pre-vote"(kernel) {
    withAskedLearner(kernel, false);
  },
  "a read comes before the first commit"(kernel) {
    const cluster = started(kernel);
    runUntil(cluster, () => cluster.leader() === "a");
    read(cluster, "a", "early");
    cluster.run(4);
  },
  "reads are repeated, forwarded and too many"(kernel) {
    const cluster = led(kernel, { maxPendingReads: 3 });
    read(cluster, "a", "first");
    cluster.give("a", { kind: "propose", command: "x" });
    read(cluster, "b", "one", "two", "two");
    cluster.run(6);
    read(cluster, "a", "second", "third", "fourth", "fifth");
    cluster.run(4);
  },
  "a round of reads lacks a quorum"(kernel) {
    const cluster = led(kernel, {}, FIVE);
    for (const id of ["c", "d", "e"]) cluster.stop(id);
    read(cluster, "a", "first");
    cluster.run(6);
  },
  "a read gives a lease"(kernel) {
    const cluster = started(kernel, { leaseReads: true, minimumElectionTimeout: TIMEOUT });
    for (const id of ["b", "c"]) cluster.give(id, { kind: "minimum-election-timeout" });
    cluster.run(7);
    read(cluster, "a", "first");
    cluster.run(3);
    cluster.give("a", { kind: "lease-timeout" });
  },
};
