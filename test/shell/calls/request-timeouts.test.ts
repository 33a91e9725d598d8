/** Every request ends, and none that makes progress ends early. Real drivers, in virtual time. */
import { describe, expect, it } from "vitest";
import type { KernelConfig, Message } from "../../../kernel/index.ts";
import type { RequestError } from "../../../shell/base/errors.ts";
import type { Result } from "../../../shell/base/task.ts";
import type { ServerRequest } from "../../../shell/calls/requests.ts";
import type { InFlight } from "../../../simulator/drivers/cluster.ts";
import { Cluster, type Register } from "../driver/cluster.ts";

type Server = Cluster["servers"][number];
type Request = ServerRequest<Register, number>;
type Unanswered<A> = A extends unknown ? Omit<A, "answer"> : never;

const WRITE = { kind: "propose", command: "a" } as const;
const STEP_MS = 80;

/** Three servers with a leader that has committed its first entry. */
function elected(kernel: Partial<KernelConfig> = {}) {
  const cluster = new Cluster({ servers: 3, seed: 1, kernel });
  cluster.stabilize(() => cluster.servers.every(({ driver }) => driver?.status.appliedIndex === 1));
  const leader = cluster.leader() as Server;
  const followers = cluster.servers.filter((it) => it !== leader) as [Server, Server];
  /** Lets time pass. Messages for which `isHeld` stay on their way, and are returned. */
  const run = (ms: number, isHeld: (it: Message) => boolean = () => false): InFlight[] => {
    const held: InFlight[] = [];
    for (let passed = 0; passed < ms; passed += STEP_MS) {
      do {
        held.push(...cluster.network.filter(({ message }) => isHeld(message)));
        cluster.network = cluster.network.filter(({ message }) => !isHeld(message));
        cluster.round();
      } while (cluster.network.length > 0);
      cluster.pass(STEP_MS);
    }
    return held;
  };
  const ask = (server: Server, request: Unanswered<Request>): (() => string) => {
    let outcome = "open";
    const answer = (given: Result<unknown>): void => {
      expect(outcome).toBe("open");
      const onFailure = (it: RequestError): string => ("reason" in it ? it.reason : it._tag);
      outcome = "error" in given ? onFailure(given.error) : "done";
    };
    cluster.input(server, { kind: "request", request: { ...request, answer } });
    return () => outcome;
  };
  return { cluster, leader, followers, run, ask };
}

const hasEntries = ({ kind }: Message): boolean => kind === "append-entries-request";

describe("healthy use", () => {
  it("a proposal that takes 50 s under a stable leader succeeds", () => {
    const { leader, run, ask } = elected();
    const outcome = ask(leader, WRITE);
    run(50_000, hasEntries);
    expect(outcome()).toBe("open");
    run(1_000);
    expect(outcome()).toBe("done");
  });

  it("a proposal waits for minutes while the entries before it commit", () => {
    const { cluster, leader, run, ask } = elected({ maxEntriesPerMessage: 1, maxInFlight: 1 });
    const outcomes = [1, 2, 3].map(() => ask(leader, WRITE));
    for (const outcome of outcomes) {
      const held = run(40_000, hasEntries);
      expect(outcome()).toBe("open");
      for (const flight of held) cluster.deliver(flight);
    }
    run(1_000);
    expect(outcomes.map((it) => it())).toEqual(["done", "done", "done"]);
  });

  it("a proposal waits for minutes while its quorum receives a snapshot", () => {
    const { cluster, leader, followers, run, ask } = elected();
    cluster.crash(followers[0]);
    for (let i = 0; i < 12; i++) {
      ask(leader, WRITE);
      run(STEP_MS);
    }
    cluster.start(followers[0]);
    cluster.crash(followers[1]);
    const outcome = ask(leader, WRITE);
    const held = run(120_000, ({ kind }) => kind === "install-snapshot-request");
    expect([held.length, outcome()]).toEqual([1, "open"]);
    cluster.network.push(...held);
    run(1_000);
    expect(outcome()).toBe("done");
  });

  it("a pause of the process, during a write, fails no proposal", () => {
    const cluster = new Cluster({ servers: 1, seed: 1 });
    const [server] = cluster.servers as [Server];
    cluster.stabilize(() => server.driver?.status.appliedIndex === 1);
    cluster.ask(server, "write");
    cluster.pass(3_600_000);
    expect(server.driver?.status.trouble).toBeUndefined();
    cluster.round();
    expect(cluster.outcomes).toMatchObject({ success: 1, unknown: 0 });
  });

  it("a proposal survives an election that keeps its entry", () => {
    const { cluster, leader, run, ask } = elected();
    const outcome = ask(leader, WRITE);
    cluster.round();
    cluster.isolated = leader.id;
    run(3_000);
    cluster.isolated = null;
    run(1_000);
    expect([cluster.leader() === leader, outcome()]).toEqual([false, "done"]);
  });
});

it("a deposed leader refuses its lost entries once it follows, in an idle cluster", () => {
  const { cluster, leader, run, ask } = elected();
  cluster.isolated = leader.id;
  const outcomes = Array.from({ length: 5 }, () => ask(leader, WRITE));
  const voters = [leader.id];
  outcomes.push(ask(leader, { kind: "propose-configuration", voters, learners: [], force: true }));
  run(3_000);
  expect(new Set(outcomes.map((it) => it()))).toEqual(new Set(["open"]));
  cluster.isolated = null;
  run(1_000);
  expect(new Set(outcomes.map((it) => it()))).toEqual(new Set(["NotLeader"]));
  expect(cluster.leader()?.driver?.machineState.taken).toBe(0);
});

it.each([true, false])("requests without a quorum end, with checkQuorum %s", (checkQuorum) => {
  const { cluster, leader, followers, run, ask } = elected({ checkQuorum });
  for (const follower of followers) cluster.crash(follower);
  const outcomes = [
    ask(leader, WRITE),
    ask(leader, { kind: "propose-configuration", voters: [leader.id], learners: [], force: true }),
    ask(leader, { kind: "read" }),
  ];
  run(7_000);
  expect(outcomes.map((it) => it())).toEqual(["OutcomeUnknown", "OutcomeUnknown", "leader-lost"]);
  expect(leader.driver?.counters["requests_pending"]).toBe(0);
});

it("a transfer ends if no next leader is ever known", () => {
  const { cluster, leader, followers, run, ask } = elected();
  const outcome = ask(leader, { kind: "transfer-leadership", to: followers[0].id });
  run(STEP_MS, ({ kind }) => kind === "request-vote-response");
  for (const follower of followers) cluster.crash(follower);
  expect(outcome()).toBe("open");
  run(7_000);
  expect(outcome()).toBe("OutcomeUnknown");
});

it("a proposal whose entry never arrives is unknown after a minute, and may still commit", () => {
  const { leader, run, ask } = elected();
  const outcome = ask(leader, WRITE);
  run(61_000, hasEntries);
  expect(outcome()).toBe("OutcomeUnknown");
  run(1_000);
  expect(leader.driver?.machineState.taken).toBe(1);
});

it("a read ends at a follower that hears its leader but never catches up", () => {
  const { leader, followers, run, ask } = elected();
  const isHeld = (it: Message): boolean => hasEntries(it) && it.to === followers[0].id;
  ask(leader, WRITE);
  run(STEP_MS, isHeld);
  const outcome = ask(followers[0], { kind: "read" });
  run(61_000, isHeld);
  expect(outcome()).toBe("timed-out");
});

it("a snapshot that the storage never finishes is unknown after ten minutes", () => {
  const cluster = new Cluster({ servers: 1, seed: 1 });
  const [server] = cluster.servers as [Server];
  cluster.stabilize(() => server.driver?.status.appliedIndex === 1);
  const answers: unknown[] = [];
  const answer = (it: Result<unknown>): void =>
    void answers.push([Math.round(cluster.now / 60_000), Object(it).error._tag]);
  cluster.input(server, { kind: "request", request: { kind: "take-snapshot", answer } });
  while (cluster.now < 610_000) cluster.pass(STEP_MS);
  expect(answers).toEqual([[10, "OutcomeUnknown"]]);
});
