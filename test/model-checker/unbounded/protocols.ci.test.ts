import { describe, expect, it } from "vitest";
import * as twoPhaseCommit from "../../../examples/protocols/two-phase-commit.ts";
import {
  checkProtocolUnbounded,
  type Protocol,
  ProtocolError,
  verifyProtocolCertificate,
} from "../../../model-checker/index.ts";
import { compareWithOracle } from "./differential.ts";

it("agrees with the reference search on random protocols", async () => {
  const { exhausted, violated } = await compareWithOracle(60, 150);
  expect(Math.min(exhausted, violated)).toBeGreaterThan(0);
});

/** `a` sends once. `b` counts deliveries, up to 5. */
const counter = (most: number): Protocol<number, "add"> => ({
  processes: { a: 0, b: 0 },
  inputs: (name, count) => (name === "a" && count === 0 ? ["send"] : []),
  step: (_name, count, { kind }) =>
    kind === "input"
      ? { next: 1, sent: [{ to: "b", message: "add" }] }
      : { next: Math.min(count + 1, 5) },
  always: { small: { over: "process", holds: (count) => count <= most } },
  sometimes: { three: { over: "process", holds: (count) => count === 3 } },
});

describe("checkProtocolUnbounded", () => {
  it("finds a violation that needs four duplicates, whatever the bounds say", async () => {
    const bounds = { network: "fifo", messages: 1, duplications: 0 } as const;
    const { verdict, violation } = await checkProtocolUnbounded(counter(4), bounds);
    expect([verdict, violation?.property]).toEqual(["violated", "small"]);
    expect(violation?.steps.map(({ state }) => state.processes["b"])).toEqual([0, 1, 2, 3, 4, 5]);
  });

  it("lifts the bound on crashes only if it allows one", async () => {
    const protocol = { ...counter(5), restart: (_: string, count: number) => count + 1 };
    const never = await checkProtocolUnbounded(protocol, { inputs: { send: 0 } });
    expect([never.verdict, never.unreached]).toEqual(["verified", ["three"]]);
    const { violation } = await checkProtocolUnbounded(protocol, {
      inputs: { send: 0 },
      crashes: 1,
    });
    expect(violation?.steps.map(({ action }) => action.kind)).toEqual(Array(6).fill("crash"));
  });

  /** `a` sends either `left` or `right`. With both, `b` would reach 3. */
  const either: Protocol<number, number> = {
    processes: { a: 0, b: 0 },
    inputs: (name, sent) => (name === "a" && sent === 0 ? ["1", "2"] : []),
    step: (_name, bits, event) =>
      event.kind === "input"
        ? { next: 1, sent: [{ to: "b", message: Number(event.input) }] }
        : { next: bits | event.message },
    always: { "not both": { over: "process", holds: (bits) => bits !== 3 } },
  };

  it("refines the abstraction after a false alarm", async () => {
    expect(await checkProtocolUnbounded(either)).toMatchObject({ verdict: "verified", gaps: [] });
  });

  it("does not take a state of the abstraction for a witness", async () => {
    const sometimes = { both: { over: "process", holds: (bits: number) => bits === 3 } } as const;
    const always = { any: { over: "process", holds: () => true } } as const;
    const result = await checkProtocolUnbounded({ ...either, always, sometimes });
    expect([result.verdict, result.unreached]).toEqual(["verified", ["both"]]);
  });

  it("stops at a limit in an infinite state space, also within one phase", async () => {
    const endless = { ...counter(Number.POSITIVE_INFINITY), inputs: () => ["up"] };
    const protocol = { ...endless, step: (_: string, count: number) => ({ next: count + 1 }) };
    const byBoxes = await checkProtocolUnbounded(protocol, {}, { maxStates: 100 });
    expect(byBoxes).toMatchObject({ verdict: "limit", stoppedBy: "states", certificate: null });
    const partitioning = { phaseOf: () => 0, isTracked: () => false };
    const options = { partitioning, signal: AbortSignal.abort() };
    const inPhase = await checkProtocolUnbounded(protocol, {}, options);
    expect(inPhase).toMatchObject({ verdict: "limit", stoppedBy: "interrupted" });
  });

  it("names what it did not check, and refuses what it does not know", async () => {
    const eventually = { done: { over: "process", holds: () => true } } as const;
    const { gaps, notes } = await checkProtocolUnbounded({ ...either, always: {}, eventually });
    expect(notes.join()).toContain('"done" was not checked');
    expect(gaps).toEqual(["there is no safety property"]);
    await expect(checkProtocolUnbounded(either, {}, { exact: true } as never)).rejects.toThrow(
      "exact",
    );
    await expect(checkProtocolUnbounded(either, { network: "x" } as never)).rejects.toThrow(
      "network",
    );
  });

  it("proves two-phase commit, with a certificate", async () => {
    const { protocol, bounds } = twoPhaseCommit;
    const { verdict, unreached, certificate } = await checkProtocolUnbounded(protocol, bounds);
    expect([verdict, unreached]).toEqual(["verified", []]);
    const verified = await verifyProtocolCertificate(protocol, bounds, certificate!);
    expect(verified.verdict).toBe("accepted");
  });
});

describe("the verifier rests on nothing that it was not given", () => {
  /** Whoever goes first is recorded. The rule tells the two apart unless `loser` is null. */
  const race = (
    loser: string | null,
  ): Protocol<number, never, string, string, { first: string }> => ({
    processes: { a: 0, b: 0 },
    symmetry: [["a", "b"]],
    inputs: (_name, state) => (state === 0 ? ["go"] : []),
    step: (name) => ({ next: 1, seen: [name] }),
    history: { initial: { first: "" }, after: (it, name) => ({ first: it.first || name }) },
    always: { fair: { over: "history", holds: ({ first }) => first !== loser } },
  });

  it("uses no symmetry if that is off", async () => {
    const { certificate } = await checkProtocolUnbounded(race(null));
    for (const loser of ["a", "b"]) {
      const result = await verifyProtocolCertificate(race(loser), {}, certificate!, {
        symmetry: false,
      });
      expect(result.reason).toContain("no symmetry that this check may use");
    }
    const plain = await checkProtocolUnbounded(race(null), {}, { symmetry: false });
    const result = await verifyProtocolCertificate(race(null), {}, plain.certificate!, {
      symmetry: false,
    });
    expect(result.verdict).toBe("accepted");
  });

  it("does not let a sorting rename turn a dead state into the initial one", async () => {
    const protocol: Protocol<readonly number[], never> = {
      processes: { a: [1, 2] },
      symmetry: [["a"]],
      rename: (it) => (Array.isArray(it) ? (it.toSorted() as typeof it) : it),
      inputs: (_name, state) => (state[0] === 1 ? ["go"] : []),
      step: () => ({ next: [] }),
      always: { full: { over: "process", holds: (state) => state.length > 0 } },
    };
    const { reason } = await verifyProtocolCertificate(
      protocol,
      {},
      {
        format: "quorate-certificate",
        version: 1,
        // With a single permutation, the verifier would not call `rename` at all.
        permutations: [[], []],
        initial: [0, 0],
        boxes: [{ auxiliary: 0, states: [0], inboxes: [0, 0], successors: [] }],
        stateSets: [[0]],
        packetSets: [[]],
        auxiliaries: [{ history: null, spent: {} }],
        states: [[2, 1]],
        packets: [],
      },
    );
    expect(reason).toBe("states[0] changes when it is renamed back and forth");
  });
});

describe("states that only the abstraction reaches", () => {
  /** `a` sends 1 or 2 to `to`, never both. */
  const choice = (to: string): Protocol<number, number> => ({
    processes: { a: 0, b: 0, z: 0 },
    inputs: (name, state) => (name === "a" && state === 0 ? ["1", "2"] : []),
    step: (_name, bits, event) =>
      event.kind === "input"
        ? { next: 1, sent: [{ to, message: Number(event.input) }] }
        : { next: bits | event.message },
    always: { "not both": { over: "pair", holds: (bits) => bits !== 3 } },
  });

  it("may make a function throw, but a real state may not", async () => {
    const throwingAt = (bad: number) => ({
      ...choice("b"),
      view(_name: string, bits: number) {
        if (bits === bad) throw new Error("cannot be");
        return bits;
      },
    });
    expect((await checkProtocolUnbounded(throwingAt(3))).verdict).toBe("verified");
    await expect(checkProtocolUnbounded(throwingAt(2))).rejects.toThrow("cannot be");
  });

  it("are refined away also where a Byzantine process quotes", async () => {
    const quotes = [1, 2].map((message) => ({ from: "a", message }));
    const protocol = { ...choice("z"), byzantineMessages: () => [{ to: "b", message: 3, quotes }] };
    expect((await checkProtocolUnbounded(protocol, { byzantine: ["z"] })).verdict).toBe("verified");
  });
});

it("a breach of the contract in a step is an error, not a violation", async () => {
  const protocol: Protocol<{ count: number }, "add"> = {
    processes: { a: { count: 0 } },
    packets: [{ from: "a", to: "a", message: "add" }],
    step: (_name, state) => ({ next: { count: Math.random() + 0 * state.count } }),
    always: { any: { over: "step", holds: () => true } },
  };
  await expect(checkProtocolUnbounded(protocol)).rejects.toThrow(ProtocolError);
});

it("a violation in an infinite phase is found", async () => {
  const protocol = {
    ...counter(5),
    step: (_: string, count: number) => ({ next: count + 1 }),
    inputs: () => ["up"],
  };
  const partitioning = { phaseOf: () => 0, isTracked: () => false };
  const { violation } = await checkProtocolUnbounded(protocol, {}, { partitioning });
  expect(violation?.steps).toHaveLength(6);
});
