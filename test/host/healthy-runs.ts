/** Requests to a cluster that has a live quorum. Each run returns whether its request finished. */
import { initialDurable, noConfiguration } from "../../kernel/index.ts";
import { Cluster, type Input, MEMBERS, type Setup } from "./cluster.ts";

function propose(...tickets: readonly string[]): Input {
  return { kind: "propose", proposals: tickets.map((ticket) => ({ ticket, command: "x" })) };
}

const PROMOTE: Input = {
  kind: "propose-configuration",
  ticket: "it",
  voters: ["a", "b", "c", "d"],
  learners: [],
};

/** Whether the ticket "it" gets such an answer within 50 election timeouts. */
function ends(cluster: Cluster, kind: string, everyMs = 50, act?: () => void): boolean {
  for (let ms = 0; ms < 20_000; ms += everyMs) {
    act?.();
    cluster.pass(everyMs);
    if (cluster.answers.get("it")?.kind === kind) return true;
  }
  return false;
}

function appliesACommand(cluster: Cluster): boolean {
  return ends(cluster, "applied", 200, () => {
    for (const id of ["a", "b", "c"]) cluster.give(id, propose("it"));
  });
}

function readsAtD(cluster: Cluster): boolean {
  return ends(cluster, "readable", 500, () => cluster.give("d", { kind: "read", tickets: ["it"] }));
}

function isolate({ cut }: Cluster, id: string): void {
  for (const other of ["a", "b", "c", "d"]) cut.add(id + other).add(other + id);
}

/** Server d starts without members, and is then added as a learner. */
function withNewcomer(setup: Partial<Setup>): Cluster {
  const founders = { ...MEMBERS, learners: [] };
  const cluster = new Cluster({
    ...setup,
    firstDisk: (id) => initialDurable(id === "d" ? noConfiguration : founders),
  });
  const { voters, learners } = MEMBERS;
  for (const id of voters)
    cluster.give(id, { kind: "propose-configuration", ticket: "add", voters, learners });
  cluster.pass(1000);
  return cluster;
}

export function batch(): boolean {
  const cluster = new Cluster();
  return ends(cluster, "applied", 200, () => {
    for (const id of ["a", "b", "c"]) cluster.give(id, propose("first", "second", "it"));
  });
}

export function redirectedCommand(): boolean {
  const cluster = new Cluster();
  return ends(cluster, "applied", 200, () => {
    const answer = cluster.answers.get("it");
    const leader = answer?.kind === "rejected" ? answer.rejection.leaderId : null;
    cluster.give(leader ?? "b", propose("it"));
  });
}

/** b and c are the live quorum. The old leader reaches only b, and hears only c. */
export function commandAfterOneWayCuts(): boolean {
  const cluster = new Cluster();
  cluster.cut.add("ba").add("ac");
  return appliesACommand(cluster);
}

export function change(): boolean {
  const cluster = new Cluster();
  return ends(cluster, "done", 500, () => cluster.give("a", PROMOTE));
}

export function changeDuringWrites(): boolean {
  const cluster = new Cluster();
  let writes = 0;
  return ends(cluster, "done", 40, () => {
    cluster.give("a", propose(`${++writes}`));
    if (writes % 10 === 0) cluster.give("a", PROMOTE);
  });
}

export function transfer(): boolean {
  const cluster = new Cluster();
  cluster.give("a", { kind: "transfer-leadership", ticket: "it", to: "b" });
  return ends(cluster, "done");
}

export function transferToADeadServer(): boolean {
  const cluster = new Cluster();
  isolate(cluster, "b");
  cluster.give("a", { kind: "transfer-leadership", ticket: "it", to: "b" });
  return ends(cluster, "unknown");
}

export function readThatIsNotOverdue(): boolean {
  const cluster = new Cluster();
  return ends(cluster, "readable", 200, () => {
    cluster.give("a", { kind: "read", tickets: ["it"] });
    cluster.give("a", { kind: "abandon-reads", count: 0 });
  });
}

export function overlappingReads(): boolean {
  const cluster = new Cluster();
  for (const ticket of ["it", "next"]) cluster.give("a", { kind: "read", tickets: [ticket] });
  return ends(cluster, "readable");
}

export function readAtALearner(): boolean {
  return readsAtD(new Cluster());
}

export function readAtANewcomer(): boolean {
  const timeouts = { a: 1200, b: 1200, c: 1200, d: 190 };
  return readsAtD(withNewcomer({ options: { preVote: false }, timeouts }));
}

export function lostReadAtANewcomer(): boolean {
  const cluster = withNewcomer({ sleeps: true });
  isolate(cluster, "d");
  cluster.give("d", { kind: "read", tickets: ["lost"] });
  cluster.cut.clear();
  return readsAtD(cluster);
}

/** b and c are the live quorum. c has the shorter timeout, and lacks an entry. */
export function commandBesideAHastyVoter(): boolean {
  const timeouts = { a: 800, b: 800, c: 190, d: 800 };
  const cluster = new Cluster({ options: { preVote: false }, timeouts });
  cluster.cut.add("ac");
  cluster.give("a", propose("missed"));
  isolate(cluster, "a");
  return appliesACommand(cluster);
}

export function changeAtADeposedLeader(): boolean {
  const cluster = new Cluster();
  isolate(cluster, "a");
  cluster.give("a", propose("first", "second"));
  cluster.give("a", PROMOTE);
  cluster.pass(2000);
  cluster.cut.clear();
  return ends(cluster, "displaced");
}

export function commandOnNegativeClocks(): boolean {
  return appliesACommand(new Cluster({ startTime: -1e12 }));
}

export function commandWithoutALimit(): boolean {
  return appliesACommand(new Cluster({ options: { maxInFlight: Number.POSITIVE_INFINITY } }));
}

export function commandWithAnUndefinedSetting(): boolean {
  return appliesACommand(new Cluster({ options: { maxInFlight: undefined as never } }));
}

export function commandAfterRestarts(): boolean {
  const cluster = new Cluster();
  cluster.give("a", PROMOTE);
  cluster.pass(1000);
  cluster.startAll();
  return appliesACommand(cluster);
}
