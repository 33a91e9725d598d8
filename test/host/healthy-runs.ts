/** Requests to a cluster that has a live quorum. Each run returns whether its request finished. */
import { Cluster, type Input } from "./cluster.ts";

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
  return ends(cluster, "applied", 200, () => {
    for (const id of ["a", "b", "c"]) cluster.give(id, propose("it"));
  });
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
  for (const id of ["a", "c", "d"]) cluster.cut.add(`${id}b`).add(`b${id}`);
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
