import { describe, expect, it } from "vitest";
import * as twoPhaseCommit from "../../../examples/protocols/two-phase-commit.ts";
import {
  checkProtocolUnbounded,
  type Protocol,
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
