/** No check trusts a kernel to be symmetric or pure, not even the one of this package. */
import { afterEach, describe, expect, it, vi } from "vitest";
import { checkScope, countTwice } from "../../../../cli/verify/scope-checks.ts";
import { initialDurable, recover, step } from "../../../../kernel/index.ts";
import { basic } from "../../../../model-checker/raft/catalog/scopes/scope.ts";
import { check } from "../../../../model-checker/raft/check/check.ts";
import { checkUnbounded } from "../../../../model-checker/raft/check/check-unbounded.ts";
import {
  KernelContract,
  type PassedCalls,
} from "../../../../model-checker/raft/check/kernel-contract.ts";
import { verifyCertificate } from "../../../../model-checker/raft/check/verify-cluster-certificate.ts";
import { kernelConfigOf } from "../../../../model-checker/raft/model/bounds.ts";
import { type Kernel, realKernel } from "../../../../model-checker/raft/model/kernel.ts";
import type { Up } from "../../../../model-checker/raft/model/process.ts";
import { initialWorld } from "../../../../model-checker/raft/model/world.ts";

afterEach(() => void vi.restoreAllMocks());

/** As an edit of `kernel/` would. */
const edit = (changed: Kernel["step"]) => vi.spyOn(realKernel, "step").mockImplementation(changed);

const bounds = { ...basic, servers: 2, terms: 1, log: 1, proposals: 0, crashes: 0, messages: 2 };
const scope = { name: "narrow", about: "", bounds };

/** Safe, but not symmetric: the server `id` resets each timer twice. */
const resetsTwice =
  (id: string): Kernel["step"] =>
  (config, state, event) => {
    const result = step(config, state, event);
    const resets = result.effects.filter(({ kind }) => kind === "reset-timer");
    return config.id === id ? { ...result, effects: [...result.effects, ...resets] } : result;
  };

const failsAsLeader =
  (id: string): Kernel["step"] =>
  (config, state, event) => {
    const result = step(config, state, event);
    if (config.id === id && result.state.role.kind === "leader") throw new Error("not this one");
    return result;
  };

describe("the kernel of this package", () => {
  it("keeps the symmetry reduction as it is", async () => {
    for (const result of [await check({ bounds }), await checkUnbounded({ bounds })]) {
      expect(result.symmetry).toBe(true);
      expect(result).not.toHaveProperty("asymmetry");
    }
  });

  it.each(["n1", "n2"])("passes no check if it fails only as %s", async (id) => {
    const { certificate } = await checkUnbounded({ bounds });
    edit(failsAsLeader(id));
    expect((await check({ bounds })).verdict).toBe("violated");
    expect((await checkUnbounded({ bounds })).verdict).toBe("violated");
    expect((await verifyCertificate({ bounds }, certificate!)).verdict).toBe("rejected");
  });

  it("is searched and counted without symmetry if it safely tells servers apart", async () => {
    edit(resetsTwice("n2"));
    const { distinct } = await check({ bounds, symmetry: false });
    const asymmetry = expect.stringContaining("n1 and n2 exchange their names");
    expect(await check({ bounds })).toMatchObject({ verdict: "exhausted", distinct, asymmetry });
    expect(await checkUnbounded({ bounds })).toMatchObject({ verdict: "verified", asymmetry });
    expect((await countTwice(scope, null)).figures).toEqual({ engine: distinct, second: distinct });
    expect((await checkScope(scope, null)).findings["Searched without symmetry"]).toHaveLength(1);
  });

  it("is refused if it counts its calls", async () => {
    let calls = 0;
    edit((config, state, event) => {
      const result = step(config, state, event);
      const reset = { kind: "reset-timer", timer: "election" } as const;
      return ++calls === 3 ? { ...result, effects: [...result.effects, reset] } : result;
    });
    await expect(check({ bounds, symmetry: false })).rejects.toThrow("not deterministic");
  });
});

/** Its `recover` has one more effect, from this stored term on. */
const withEffectAtStart = (kind: string, term: number): Kernel => ({
  ...realKernel,
  recover(config, durable) {
    const { state, effects } = recover(config, durable);
    return {
      state,
      effects: durable.currentTerm < term ? effects : [...effects, { kind } as never],
    };
  },
});

describe.each([
  ["check", check],
  ["checkUnbounded", checkUnbounded],
] as const)("the first start of a user's kernel in %s", (_, search) => {
  const withVoters = (change: (voters: readonly string[]) => readonly string[]): Kernel => ({
    ...realKernel,
    initialDurable: (it) => initialDurable({ ...it, voters: change(it.voters) }),
  });

  it("is from its own initialDurable", async () => {
    const forgetful = withVoters((voters) => voters.slice(0, 1));
    expect((await search({ bounds, kernel: forgetful })).verdict).toBe("violated");
    expect(
      (await search({ bounds: { ...bounds, stored: 1, log: 2, terms: 2 }, kernel: forgetful }))
        .verdict,
    ).toBe("violated");
  });

  it("must have the learners of the bounds", async () => {
    const kernel: Kernel = {
      ...realKernel,
      initialDurable: (it) => initialDurable({ ...it, learners: [] }),
    };
    const result = search({ bounds: { ...bounds, servers: 2, learners: 1 }, kernel });
    await expect(result).rejects.toThrow("it has the learners [], and the bounds have [n3]");
  });

  it("may list the voters in any order, which snapshots then keep", async () => {
    const kernel = withVoters((voters) => voters.toReversed());
    const given = { bounds: { ...bounds, snapshots: 1 } };
    expect(await search({ ...given, kernel })).toMatchObject({
      verdict: (await search(given)).verdict,
      asymmetry: expect.stringContaining("not sorted"),
    });
  });

  it.each(["send", "persist"])(
    "is refused if recover has the effect %s, which would be dropped",
    async (kind) => {
      await expect(search({ bounds, kernel: withEffectAtStart(kind, 0) })).rejects.toThrow(
        `recover returns the effect ${kind}`,
      );
    },
  );

  it("and so is a restart, which has a run to show", async () => {
    const kernel = withEffectAtStart("send", 1);
    const { trace } = await search({ bounds: { ...bounds, crashes: 1 }, kernel });
    expect(trace?.schedule.at(-1)).toMatch(/^restart/);
  });

  it.each(["initialDurable", "recover"])(
    "is refused if %s throws or returns nothing",
    async (name) => {
      const throws = () => {
        throw new Error("boom");
      };
      for (const wrong of [throws, () => {}]) {
        await expect(
          search({ bounds, kernel: { ...realKernel, [name]: wrong } }),
        ).rejects.toMatchObject({
          name: "ProtocolError",
          message: expect.stringContaining("do not start a new server n1"),
        });
      }
    },
  );
});

describe("the contract", () => {
  const five = { ...bounds, servers: 5 };

  /** The breach that shows after n1 alone has recovered, and got these proposals. */
  async function breachOf(changes: Partial<Kernel>, commands: readonly string[] = ["a"]) {
    const contract = new KernelContract(initialWorld(five, { ...realKernel, ...changes }), true);
    const { kernel, processes } = contract.world;
    const [config, { state, durable }] = [kernelConfigOf(five, "n1"), processes[0] as Up];
    kernel.recover(config, durable);
    for (const command of commands) kernel.step(config, state, { kind: "propose", command });
    return (await contract.test({})).breach?.message ?? null;
  }

  it("holds for the real kernel", async () => {
    expect(await breachOf({})).toBeNull();
  });

  it("is tested on every call, under every name", async () => {
    const commands = Array.from({ length: 50 }, (_, i) => `${i}`);
    const once: Kernel["step"] = (config, state, event) =>
      config.id === "n4" && event.kind === "propose" && event.command === "37"
        ? { state, effects: [] }
        : step(config, state, event);
    expect(await breachOf({ step: once }, commands)).toContain('"command":"37"');
  });

  it("is broken by a choice of the first of equal peers", async () => {
    const first: Kernel["step"] = (config, state) => {
      const votedFor = ["n1", "n2"].find((id) => id !== config.id) ?? null;
      return { state: { ...state, votedFor }, effects: [] };
    };
    expect(await breachOf({ step: first })).toContain("exchange their names");
  });

  it("is broken by a recovery that depends on the name", async () => {
    const named: Kernel["recover"] = (config, durable) =>
      recover(config, config.id === "n5" ? { ...durable, currentTerm: 1 } : durable);
    expect(await breachOf({ recover: named })).toContain("the kernel's recover of n1");
  });

  it("is broken by a step that changes its state", async () => {
    const writes: Kernel["step"] = (_, state) => {
      return { state: Object.assign(state, { currentTerm: 1 }), effects: [] };
    };
    expect(await breachOf({ step: writes })).toContain("it changes what it is given");
  });

  it("repeats under other names only the calls that no earlier check has passed", async () => {
    const passed: PassedCalls = new Map();
    const spy = vi.fn<Kernel["step"]>((config, state, event) =>
      config.id === "n4" && "command" in event && event.command === "bad"
        ? { state, effects: [] }
        : step(config, state, event),
    );
    const test = async (command: string, symmetry = true) => {
      const world = initialWorld(five, { ...realKernel, step: spy });
      const contract = new KernelContract(world, symmetry, true, passed);
      const { state } = world.processes[0] as Up;
      contract.world.kernel.step(kernelConfigOf(five, "n1"), state, { kind: "propose", command });
      spy.mockClear();
      const { breach } = await contract.test({});
      return breach === null ? spy.mock.calls.length : "breach";
    };
    expect([await test("a"), await test("a"), await test("b")]).toEqual([120, 1, 120]);
    expect(await test("bad", false)).toBe(1);
    expect([await test("bad"), await test("bad")]).toEqual(["breach", "breach"]);
  });

  it("says that it was interrupted, and not that it holds", async () => {
    const contract = new KernelContract(initialWorld(five), true);
    const [config, { durable }] = [kernelConfigOf(five, "n1"), contract.world.processes[0] as Up];
    contract.world.kernel.recover(config, durable);
    // A run looks at its limits only now and then.
    vi.spyOn(performance, "now").mockReturnValueOnce(0).mockReturnValue(1000);
    expect((await contract.test({ signal: AbortSignal.abort() })).stoppedBy).toBe("interrupted");
  });
});
