/** Real drivers under schedules that fast-check draws. */
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { runDetailsOf } from "../../tools/run-details.ts";
import { Cluster, type ClusterOptions } from "./cluster.ts";

type Move = readonly [kind: number, index: number];

/** The random actions, with their weights. */
const MOVES: readonly [weight: number, name: string, run: (c: Cluster, i: number) => void][] = [
  [30, "deliver", (c, i) => take(c, i, (flight) => c.deliver(flight))],
  [2, "drop", (c, i) => take(c, i, (flight) => c.lose(flight))],
  [2, "repeat", (c, i) => c.network.length > 0 && c.deliver(pick(c.network, i))],
  [12, "write completes", (c, i) => c.completeWrite(pick(c.servers, i))],
  [4, "snapshot completes", (c, i) => c.completeSnapshot(pick(c.servers, i))],
  [6, "time passes", (c, i) => c.pass(1 + (i % 150))],
  [4, "a calm moment", (c) => c.round()],
  [1, "isolate the leader", (c) => isolate(c, c.leader()?.id ?? null)],
  [1, "isolate", (c, i) => isolate(c, pick(c.servers, i).id)],
  [1, "reunite", (c) => isolate(c, null)],
  [1, "crash", (c, i) => c.crash(pick(c.servers, i))],
  [3, "restart", (c, i) => restart(c, i)],
  [
    9,
    "write",
    (c, i) => c.ask(i % 4 ? (c.leader() ?? pick(c.servers, i)) : pick(c.servers, i), "write"),
  ],
  [6, "read", (c, i) => c.ask(pick(c.servers, i), "read")],
  [6, "read of one that leads, or thinks so", (c, i) => readOfLeader(c, i)],
  [1, "transfer", (c, i) => request(c, i, "transfer")],
  [1, "snapshot", (c, i) => request(c, i, "snapshot")],
  [1, "members", (c, i) => request(c, i, "members")],
];

/** Moves, each as often as it is wanted. */
type Mix = readonly (typeof MOVES)[number][2][];

const EVERYTHING: Mix = MOVES.flatMap(([weight, , run]) => Array(weight).fill(run));

/** Leaders that are cut off for long while they are asked to read, and others are elected. */
const CUT_OFF: Mix = Object.entries({
  deliver: 12,
  "write completes": 6,
  "a calm moment": 20,
  "time passes": 12,
  "isolate the leader": 1,
  reunite: 1,
  write: 6,
  "read of one that leads, or thinks so": 12,
}).flatMap(([name, weight]) => {
  const [, , run] = MOVES.find((move) => move[1] === name) as (typeof MOVES)[number];
  return Array(weight).fill(run);
});

function pick<T>(of: readonly T[], index: number): T {
  return of[index % of.length] as T;
}

function take(c: Cluster, index: number, use: (flight: Cluster["network"][number]) => void): void {
  if (c.network.length > 0) use(c.network.splice(index % c.network.length, 1)[0] as never);
}

function isolate(c: Cluster, id: string | null): void {
  c.isolated = id;
}

function readOfLeader(c: Cluster, index: number): void {
  const leading = c.servers.filter(({ driver }) => driver?.status.role === "leader");
  if (leading.length > 0) c.ask(pick(leading, index), "read");
}

function restart(c: Cluster, index: number): void {
  const down = c.servers.filter(({ driver }) => driver === null);
  if (down.length > 0) c.start(pick(down, index));
}

function request(c: Cluster, index: number, kind: "transfer" | "snapshot" | "members"): void {
  const server = c.leader() ?? pick(c.servers, index);
  const answer = (): void => {};
  const ids = c.servers.map(({ id }) => id);
  const to = pick(ids, index);
  const voters = ids.filter((_, at) => (index >> at) % 2 === 1);
  if (kind === "transfer")
    c.input(server, { kind: "request", request: { kind: "transfer-leadership", to, answer } });
  else if (kind === "snapshot")
    c.input(server, { kind: "request", request: { kind: "take-snapshot", answer } });
  else
    c.input(server, {
      kind: "request",
      request: { kind: "propose-configuration", voters, learners: [], force: true, answer },
    });
}

function attack(options: ClusterOptions, moves: readonly Move[], mix: Mix): Cluster {
  const cluster = new Cluster(options);
  for (const [kind, index] of moves) {
    pick(mix, kind)(cluster, index);
    if (cluster.findings.length > 0) break;
  }
  return cluster;
}

const moves = fc.array(fc.tuple(fc.nat(10_000), fc.nat(10_000)), {
  minLength: 300,
  maxLength: 900,
  size: "max",
});

function expectNoViolation({ findings }: Cluster): void {
  if (findings.length > 0) throw new Error(findings[0]?.what);
}

/** Asks the leader, once in each round, until a request that began after this call has succeeded. */
function serves(cluster: Cluster, what: "write" | "read"): boolean {
  const before = cluster.history.length;
  return cluster.stabilize(() => {
    if (cluster.history.slice(before).some(({ response }) => response !== null)) return true;
    const leader = cluster.leader();
    if (leader !== undefined) cluster.ask(leader, what);
    return false;
  });
}

function propertyOf(
  options: Omit<ClusterOptions, "seed">,
  see: (c: Cluster) => void,
  mix = EVERYTHING,
) {
  return fc.property(fc.nat(), moves, (seed, drawn) => {
    const cluster = attack({ ...options, seed }, drawn, mix);
    expectNoViolation(cluster);
    see(cluster);
    const before = cluster.agreement.steps.length;
    // Faults end: then the cluster takes commands again, on every server that is a member.
    const last = (): boolean => {
      const leader = cluster.leader();
      if (leader === undefined) return false;
      if (cluster.agreement.steps.length <= before) cluster.ask(leader, "write");
      return cluster.agreement.steps.length > before;
    };
    expect(cluster.stabilize(last)).toBe(true);
    // Without these a short history may be too poor to show a violation, and be `incomplete`.
    for (const what of ["read", "write", "read"] as const) expect(serves(cluster, what)).toBe(true);
    expectNoViolation(cluster);
    expect(cluster.verdict).toBe("linearizable");
  });
}

describe("drivers under schedules", () => {
  it.each([
    ["three servers", { servers: 3 }],
    ["three servers with leases", { servers: 3, kernel: { leaseReads: true } }],
    ["two servers and two that may join", { servers: 2, joining: 2 }],
  ] as const)("%s answer as one register would, and recover", async (_, options) => {
    const total = { success: 0, refused: 0, unknown: 0, installed: 0, compacted: 0 };
    let leased = 0;
    const property = propertyOf(options, ({ outcomes, leasedReads }) => {
      leased += leasedReads;
      for (const name of Object.keys(total) as (keyof typeof total)[])
        total[name] += outcomes[name];
    });
    await fc.assert(property, { numRuns: 300, seed: 7, endOnFailure: true });
    // All of it happened.
    for (const [name, count] of Object.entries(total)) expect(count, name).toBeGreaterThan(0);
    expect(leased > 0).toBe("kernel" in options);
  });

  it("leases of leaders that are cut off end before another is elected", async () => {
    const kernel = { leaseReads: true };
    let leased = 0;
    const see = ({ leasedReads }: Cluster): void => {
      leased += leasedReads;
    };
    const property = propertyOf({ servers: 3, kernel }, see, CUT_OFF);
    await fc.assert(property, { numRuns: 300, seed: 7, endOnFailure: true });
    expect(leased).toBeGreaterThan(300);
  });

  it("a lease that outlasts the election timeout is detected", async () => {
    const kernel = { leaseReads: true };
    // What `validateTiming` refuses: followers vote again after 400 ms.
    const timing = { leaseDuration: 5000 };
    const property = propertyOf({ servers: 3, kernel, timing }, () => {}, CUT_OFF);
    const found = await runDetailsOf(property, { numRuns: 300, seed: 7, endOnFailure: true });
    expect(String(found.errorInstance)).toContain("expected 'violated'");
  });

  it("a host that does not wait for its writes is detected", async () => {
    const property = propertyOf({ servers: 3, impatient: true }, () => {});
    const { errorInstance } = await runDetailsOf(property, { numRuns: 20, seed: 7 });
    expect(String(errorInstance)).toContain("before its write is durable");
  });
});
