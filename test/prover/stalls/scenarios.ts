/**
 * For each mistake, a situation in which it stalls a cluster. Each scenario ends with a quorum that
 * is up and connected, and returns whether the cluster then reaches its goal.
 */
import type { Configuration, Durable, Entry, KernelConfig } from "../../../kernel/index.ts";
import type { Mistake } from "../stalling-edits.ts";
import { Cluster, type Kernel, TIMEOUT } from "./cluster.ts";

function members(voters: string[], others: Partial<Configuration> = {}): Configuration {
  return { voters, outgoingVoters: [], learners: [], ...others };
}

const THREE = members(["a", "b", "c"]);

type Stored = Omit<Entry, "index">;

function noOp(term: number): Stored {
  return { term, payload: { kind: "no-op" } };
}

function change(term: number, configuration: Configuration): Stored {
  return { term, payload: { kind: "configuration", configuration } };
}

/** The disk of a server in `currentTerm`, in a cluster that began with `configuration`. */
function disk(configuration: Configuration, currentTerm = 0, log: Stored[] = []): Durable {
  return {
    currentTerm,
    votedFor: null,
    snapshot: { lastIndex: 0, lastTerm: 0, configuration },
    entries: log.map((entry, i) => ({ ...entry, index: i + 1 })),
  };
}

/** Three new servers, of which `a` leads. */
function ledByA(kernel: Kernel, settings?: Partial<KernelConfig>): Cluster {
  const disks = { a: disk(THREE), b: disk(THREE), c: disk(THREE) };
  const cluster = new Cluster(kernel, disks, settings);
  cluster.give("a", { kind: "campaign" });
  cluster.runUntil(() => cluster.leader() === "a");
  cluster.run(TIMEOUT);
  return cluster;
}

function electsLeader(cluster: Cluster): boolean {
  return cluster.reaches(() => cluster.leader() !== undefined);
}

/** Whether a client that keeps asking the leader gets a command committed. */
function commitsCommand(cluster: Cluster): boolean {
  return cluster.reaches(() => {
    const leader = cluster.leader();
    if (leader === undefined) return false;
    cluster.give(leader, { kind: "propose", command: "again" });
    return cluster.hasCommitted(leader, "again");
  });
}

/** Whether some leader stays in office for ten election timeouts. */
function keepsLeader(cluster: Cluster): boolean {
  let ticksInOffice = 0;
  return cluster.reaches(() => {
    ticksInOffice = cluster.leader() === undefined ? 0 : ticksInOffice + 1;
    return ticksInOffice > 10 * TIMEOUT;
  });
}

export const SCENARIOS: Record<Mistake, (kernel: Kernel) => boolean> = {
  "a vote needs a log that is both as new and as long"(kernel) {
    const longer = disk(THREE, 2, [noOp(1), noOp(1), noOp(1)]);
    const newer = disk(THREE, 2, [noOp(1), noOp(2)]);
    return electsLeader(new Cluster(kernel, { a: longer, b: newer }));
  },

  "the votes of outgoing voters are not counted"(kernel) {
    const first = members(["a", "b"], { learners: ["c", "d"] });
    const joint = members(["c", "d"], { outgoingVoters: ["a", "b"] });
    const stored = disk(first, 1, [noOp(1), change(1, joint)]);
    return electsLeader(new Cluster(kernel, { a: stored, b: stored, c: stored, d: stored }));
  },

  "a refused pre-vote does not teach its term"(kernel) {
    const betterLog = disk(THREE, 1, [noOp(1), noOp(1)]);
    const laterTerm = disk(THREE, 5, [noOp(1)]);
    return electsLeader(new Cluster(kernel, { a: betterLog, b: laterTerm }));
  },

  "a pre-vote does not wake the learner that blocks it"(kernel) {
    // Only `a` has the change that promotes `b`. Then `c` led, reached only `b`, and went down.
    const first = members(["a", "c", "d"], { learners: ["b"] });
    const joint = members(["a", "b"], { outgoingVoters: ["a", "c", "d"] });
    const a = disk(first, 1, [noOp(1), change(1, joint)]);
    const b = disk(first, 2, [noOp(1), noOp(2)]);
    const d = disk(first, 2, [noOp(1)]);
    return electsLeader(new Cluster(kernel, { a, b, d }));
  },

  "a leader that steps down starts no election timer"(kernel) {
    const cluster = ledByA(kernel);
    cluster.stop("c");
    cluster.isolated.add("a");
    cluster.give("a", { kind: "propose", command: "only a has this" });
    cluster.runUntil(() => cluster.leader() === undefined);
    cluster.isolated.clear();
    return electsLeader(cluster);
  },

  "a restart starts the minimum election timer only for a stored promise"(kernel) {
    // `a` needs the vote of `b`, which still takes itself for a learner and so never campaigns.
    const first = members(["a"], { learners: ["b"] });
    const joint = members(["a", "b"], { outgoingVoters: ["a"] });
    const a = disk(first, 1, [noOp(1), change(1, joint)]);
    const b = disk(first, 1, [noOp(1)]);
    return electsLeader(new Cluster(kernel, { a, b }, { leaseReads: true }));
  },

  "CheckQuorum does not count the leader"(kernel) {
    return keepsLeader(new Cluster(kernel, { a: disk(THREE), b: disk(THREE) }));
  },

  "a transfer is given up only if its target has answered"(kernel) {
    const cluster = ledByA(kernel);
    cluster.stop("c");
    cluster.run(4 * TIMEOUT);
    cluster.give("a", { kind: "transfer-leadership", to: "c" });
    return commitsCommand(cluster);
  },

  "a rejection just after matchIndex counts as stale"(kernel) {
    const disks = { a: disk(THREE, 1, [noOp(1)]), b: disk(THREE, 1) };
    const cluster = new Cluster(kernel, disks);
    return cluster.reaches(() => cluster.state("b").commitIndex > 0);
  },

  "the leader retries only if it has entries that it never sent"(kernel) {
    const cluster = ledByA(kernel);
    cluster.isolated.add("a");
    cluster.give("a", { kind: "propose", command: "lost once" });
    cluster.run(1);
    cluster.isolated.clear();
    return cluster.reaches(() => cluster.hasCommitted("a", "lost once"));
  },

  "a heartbeat does not commit the last entry of the log"(kernel) {
    const cluster = ledByA(kernel);
    cluster.give("a", { kind: "propose", command: "last" });
    return cluster.reaches(() => cluster.hasCommitted("b", "last"));
  },

  "an empty window can be full"(kernel) {
    const cluster = ledByA(kernel, { maxCharsInFlight: 0 });
    cluster.give("a", { kind: "propose", command: "first" });
    return cluster.reaches(() => cluster.hasCommitted("a", "first"));
  },

  "a new leader counts committed commands as uncommitted"(kernel) {
    const cluster = ledByA(kernel, { maxUncommittedChars: 8 });
    cluster.give("a", { kind: "propose", command: "12345678" });
    cluster.run(TIMEOUT);
    cluster.stop("a");
    return commitsCommand(cluster);
  },

  "the report of a transfer must name the latest snapshot"(kernel) {
    const cluster = ledByA(kernel);
    const commitAndCompact = (command: string): void => {
      cluster.give("a", { kind: "propose", command });
      cluster.runUntil(() => cluster.hasCommitted("a", command));
      cluster.give("a", { kind: "snapshot-taken", lastIndex: cluster.state("a").commitIndex });
    };
    cluster.isolated.add("c");
    commitAndCompact("first");
    cluster.isolated.clear();
    cluster.runUntil(() => {
      const { role } = cluster.state("a");
      return role.kind === "leader" && role.peers.some(({ mode }) => mode === "snapshot");
    });
    // The leader takes another snapshot during the transfer, which then fails.
    cluster.isolated.add("c");
    commitAndCompact("second");
    cluster.run(TIMEOUT);
    cluster.isolated.clear();
    return cluster.reaches(() => cluster.state("c").commitIndex === cluster.state("a").commitIndex);
  },

  "a server stops campaigning before its removal is committed"(kernel) {
    // `b` still needs the vote of `a`, whose log is longer.
    const first = members(["a", "b"]);
    const shared = [noOp(1), change(1, members(["b"], { outgoingVoters: ["a", "b"] }))];
    const a = disk(first, 1, [...shared, change(1, members(["b"]))]);
    return electsLeader(new Cluster(kernel, { a, b: disk(first, 1, shared) }));
  },
};
