/** Replicas of one log, in virtual time, whose reports arrive at once or not at all. */
import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { initialDurable, kernelConfig, recover } from "../../../kernel/index.ts";
import { defaultTiming } from "../../../shell/interfaces/timers.ts";
import { ConfirmedReplica } from "../../../shell/replica/confirmed-replica.ts";
import { Replica } from "../../../shell/replica/replica.ts";
import type { StateMachine } from "../../../state-machine/index.ts";

const machineOf = (tenfold: (n: number) => number): StateMachine<number, number> => ({
  initial: 0,
  apply: (n, command) => {
    if (command === "bad") throw new Error("bad");
    const state = command === "add" ? n + 1 : tenfold(n);
    return { state, response: state };
  },
  snapshot: String,
  restore: Number,
});
const newer = machineOf((n) => n * 10);
const ignoring = machineOf((n) => n);
const older = machineOf(() => {
  throw new Error("unknown command");
});

/** n1 leads, and its clients get what it confirms. */
function replicas(...machines: readonly StateMachine<number, number>[]) {
  const voters = machines.map((_, at) => `n${at + 1}`);
  const durable = initialDurable({ voters, outgoingVoters: [], learners: [] });
  const log: string[] = [];
  const down = new Set<string>();
  const told: (number | "failed")[] = [];
  const network: (() => void)[] = [];
  let [now, runs] = [0, 0];
  /** Pairs such as "n2 n3", between which no report arrives. */
  const cut = new Set<string>();
  const make = (id: string, machine: StateMachine<number, number>) => {
    const digests: number[] = [];
    const replica: ConfirmedReplica<number, number> = new ConfirmedReplica(
      new Replica(machine, null),
      {
        ...{ id, run: `${id} ${runs++}`, timing: defaultTiming, log: () => {} },
        reporting: {
          send: (to, report) => {
            if (down.has(to) || cut.has([id, to].sort().join(" "))) return;
            network.push(() => all[to]?.replica.reported(id, report, now));
          },
          digest: ({ index, state }) => {
            digests.push(index);
            network.push(() => replica.digested({ index, digest: `${state}`, chars: 1 }, now));
          },
        },
        confirm: (_, outcome) => {
          if (id === "n1" && outcome) told.push(outcome.failure ? "failed" : outcome.response);
          return id === "n1";
        },
      },
      now,
    );
    const state = {
      ...recover(kernelConfig(id), durable).state,
      leaderId: id === "n1" ? null : "n1",
    };
    return { replica, state, digests, applied: 0 };
  };
  const all = Object.fromEntries(voters.map((id, at) => [id, make(id, machines[at]!)]));
  /** Everything happens that needs no time. */
  const settle = (): void => {
    do {
      for (const arrive of network.splice(0)) arrive();
      for (const [id, it] of Object.entries(all)) {
        if (down.has(id)) continue;
        for (; it.applied < log.length; it.applied++) {
          const payload = { kind: "command", command: log[it.applied]! } as const;
          it.replica.apply({ index: it.applied + 1, term: 1, payload }, now);
        }
        it.replica.settle(it.state, now);
      }
    } while (network.length > 0);
  };
  settle();
  return {
    all,
    down,
    cut,
    told,
    commit: (...commands: string[]) => {
      log.push(...commands);
      settle();
    },
    pass: (ms: number) => {
      for (const end = now + ms; now < end; settle()) now += Math.min(20, ms);
    },
    restart: (id: string, machine: StateMachine<number, number>) => {
      all[id] = make(id, machine);
      settle();
    },
    /** What each would answer to a linearizable read. */
    reads: () =>
      Object.values(all).map(({ replica: { divergence, at } }) =>
        divergence !== null ? "refused" : at.index < log.length ? "waits" : at.state,
      ),
  };
}

describe("a command that throws", () => {
  it("on all replicas stops nobody, and needs no time", () => {
    const it = replicas(newer, newer, newer);
    it.commit("add", ...Array(3000).fill("bad"), "add");
    expect(it.reads()).toEqual([2, 2, 2]);
    expect(it.told.filter((outcome) => outcome === "failed")).toHaveLength(3000);
  });

  it("on all that run waits once for a replica that has died", () => {
    const it = replicas(newer, newer, newer);
    it.down.add("n3");
    it.commit("bad");
    expect(it.told).toEqual([]);
    it.pass(400);
    it.commit("bad", "add");
    expect(it.told).toEqual(["failed", "failed", 1]);
  });

  it("is not confirmed without a quorum", () => {
    const it = replicas(newer, newer, newer);
    it.down.add("n2").add("n3");
    it.commit("bad");
    it.pass(3900);
    expect([it.told, it.reads()[0]]).toEqual([[], "waits"]);
    it.pass(200);
    expect(it.all["n1"]!.replica.divergence).toContain("too few servers say whether theirs did");
    it.down.clear();
    it.pass(200);
    expect([it.told, it.reads()]).toEqual([["failed"], [0, 0, 0]]);
  });

  it("is confirmed by the leader for a replica that reaches nobody else", () => {
    const it = replicas(newer, newer, newer, newer, newer);
    for (const id of ["n2", "n3", "n4"]) it.cut.add(`${id} n5`);
    it.commit("bad", "add");
    it.pass(500);
    expect(it.reads()).toEqual([1, 1, 1, 1, 1]);
  });

  it("is compared again with a replica that replays it with other code", () => {
    const it = replicas(older, older, older);
    it.commit("add", "tenfold");
    it.restart("n3", newer);
    it.pass(100);
    expect(it.all["n3"]!.replica.divergence).toContain("entry 2 succeeded here");
  });

  it("needs no vote of an earlier release", () => {
    const it = replicas(newer, newer, newer);
    for (const id of ["n2", "n3"]) {
      it.down.add(id);
      it.all["n1"]!.replica.reported(id, null, 0);
    }
    it.commit("bad");
    expect(it.told).toEqual(["failed"]);
  });

  it.each([
    ["one follower", [newer, newer, older], [10, 10, "refused"], [1, 10]],
    ["all but the leader", [newer, older, older], [10, "refused", "refused"], [1, 10]],
    ["the leader alone", [older, newer, newer], ["refused", 10, 10], [1]],
    ["the leader and a quorum", [older, older, newer], [1, 1, "refused"], [1, "failed"]],
    ["one of two", [older, newer], ["refused", 10], [1]],
  ])("on %s leaves one answer, and heals with the upgrade", (_, machines, reads, told) => {
    const it = replicas(...machines);
    it.commit("add", "tenfold");
    expect([it.reads(), it.told]).toEqual([reads, told]);
    it.pass(5000);
    expect(it.reads()).toEqual(reads);
    for (const [at, machine] of machines.entries()) {
      if (machine === older) it.restart(`n${at + 1}`, newer);
    }
    it.pass(2000);
    expect(it.reads()).toEqual(machines.map(() => 10));
  });

  it("is refuted later by a leader that had acknowledged it", () => {
    const it = replicas(newer, older, older);
    it.down.add("n2").add("n3");
    it.commit("add", "tenfold");
    it.down.clear();
    it.down.add("n1");
    it.pass(1000);
    it.down.clear();
    it.pass(1000);
    expect(it.reads()).toEqual([10, "refused", "refused"]);
  });
});

describe("digests", () => {
  it("find a replica that ignores a command, in an idle cluster", () => {
    const it = replicas(newer, ignoring, newer);
    it.commit("add", "tenfold");
    it.pass(600);
    expect(it.reads()).toEqual([10, "refused", 10]);
    expect(it.all["n2"]!.replica.divergence).toContain(
      "its state after entry 2 differs from that of n1, n3",
    );
  });

  it("find it under a load that never rests, and are few", () => {
    const it = replicas(newer, ignoring, newer);
    it.commit("add", "tenfold");
    for (let turn = 0; turn < 2000; turn++) {
      it.commit("add", "add", "add");
      it.pass(2);
    }
    expect(it.reads()).toEqual([6010, "refused", 6010]);
    expect(it.all["n1"]!.digests.length).toBeLessThanOrEqual(11);
  });

  it("stop both of two that differ, until a third decides", () => {
    const it = replicas(newer, ignoring, newer);
    it.down.add("n3");
    it.commit("add", "tenfold");
    it.pass(1200);
    expect(it.reads()).toEqual(["refused", "refused", "waits"]);
    it.down.clear();
    it.pass(1200);
    expect(it.reads()).toEqual([10, "refused", 10]);
  });

  it("never accuse equal machines, whoever is down or restarts", () => {
    const id = fc.constantFrom("n1", "n2", "n3");
    const action = fc.oneof(
      fc.tuple(fc.constant("commit"), fc.constantFrom("add", "tenfold", "bad")),
      fc.tuple(fc.constantFrom("down", "up", "restart"), id),
      fc.tuple(fc.constant("pass"), fc.constantFrom("20", "200", "600")),
    );
    fc.assert(
      fc.property(fc.array(action, { maxLength: 40, size: "max" }), (actions) => {
        const it = replicas(newer, newer, newer);
        for (const [kind, what] of actions) {
          if (kind === "commit") it.commit(what);
          else if (kind === "pass") it.pass(Number(what));
          else if (kind === "restart") it.restart(what, newer);
          else it.down[kind === "down" ? "add" : "delete"](what);
          for (const { replica } of Object.values(it.all)) {
            expect(replica.divergence ?? "").not.toContain("diverged");
          }
        }
        it.down.clear();
        it.pass(1000);
        expect(it.reads()).toEqual(Array(3).fill(it.all["n1"]!.replica.at.state));
      }),
    );
  });
});
