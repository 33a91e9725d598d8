/** The model leaves out only what the kernel under test is seen to ignore. */
import { describe, expect, it } from "vitest";
import { type Event, type State, step } from "../../../../kernel/index.ts";
import {
  type CheckRequest,
  check,
  checkUnbounded,
  type Kernel,
  realKernel,
  replay,
  scopeNamed,
  scopeOptions,
  traceOf,
  verifyCertificate,
} from "../../../../model-checker/index.ts";
import { basic, N1_LEADS } from "../../../../model-checker/raft/catalog/scopes/scope.ts";
import { KernelContract } from "../../../../model-checker/raft/check/kernel-contract.ts";
import type { Up } from "../../../../model-checker/raft/model/process.ts";
import { prunedWorld } from "../../../../model-checker/raft/model/pruning.ts";
import {
  type Prefix,
  parsePrefix,
  type Start,
  startAfter,
} from "../../../../model-checker/raft/trace/prefix.ts";

const withStep = (changed: Kernel["step"]): Kernel => ({ ...realKernel, step: changed });
const peersOf = ({ role }: State) => (role.kind === "leader" ? role.peers : []);
const bounds = { ...basic, servers: 2, terms: 1, log: 2, proposals: 0 };

describe("how long a peer was silent", () => {
  it("is pruned for the real kernel, which saves states", async () => {
    const [pruned, all] = [await check({ bounds }), await check({ bounds, prune: false })];
    expect(pruned).not.toHaveProperty("unpruned");
    expect([pruned.verdict, all.verdict]).toEqual(["exhausted", "exhausted"]);
    expect(pruned.distinct).toBeLessThan(all.distinct);
  });

  it("is kept for a kernel that answers reads if it heard a quorum lately", async () => {
    const kernel = withStep((config, state, event) => {
      const heard = peersOf(state).filter(({ silentFor }) => silentFor === 0);
      if (event.kind !== "read" || heard.length < 2) return step(config, state, event);
      return {
        state,
        effects: [{ kind: "read-ready", read: event.read, index: state.commitIndex }],
      };
    });
    const options = { ...scopeOptions(scopeNamed("reads-five")!), conform: false, kernel };
    const request = { ...options, properties: "end-to-end" } as const;
    for (const { trace } of [await check(request), await checkUnbounded(request)]) {
      expect(trace?.property).toBe("Reads Are Linearizable");
      expect(replay(traceOf(trace!), kernel).ok).toBe(true);
    }
  });

  it.each([false, true])(
    "is kept if it matters after a timeout, CheckQuorum %s",
    async (checkQuorum) => {
      const kernel = withStep((config, state, event) => {
        if (peersOf(state).some(({ silentFor }) => silentFor === 1)) throw new Error("one timeout");
        return step(config, state, event);
      });
      const request = { bounds: { ...bounds, checkQuorum }, kernel };
      expect((await check(request)).trace?.property).toBe("Kernel Invariants");
      expect((await checkUnbounded(request)).trace?.property).toBe("Kernel Invariants");
      const { certificate } = await checkUnbounded({ ...request, kernel: realKernel });
      expect((await verifyCertificate(request, certificate!)).verdict).toBe("rejected");
    },
  );

  it.each([
    [0, 0],
    [0, 1],
    [1, 0],
    [1, 1],
  ])("is kept if the second count is read only where the first is %i, and is %i", async (a, b) => {
    const kernel = withStep((config, state, event) => {
      const [first, second] = peersOf(state);
      const isHit = event.kind === "propose" && first?.silentFor === a && second?.silentFor === b;
      return isHit ? { state, effects: [] } : step(config, state, event);
    });
    const { world } = startAfter(
      parsePrefix(N1_LEADS.join("\n")) as Prefix,
      basic,
      kernel,
      null,
    ) as Start;
    const contract = new KernelContract(prunedWorld(world), false);
    const { configs, processes } = contract.world;
    const propose = { kind: "propose", command: "a" } as const;
    contract.world.kernel.step(configs[0]!, (processes[0] as Up).state, propose);
    expect((await contract.test({})).breach?.message).toContain("how long a peer was silent");
  });

  it("costs a kernel that reads it without harm only states, and the result says so", async () => {
    const kernel = withStep((config, state, event) => {
      const result = step(config, state, event);
      const isHeard = peersOf(state).some(({ silentFor }) => silentFor === 0);
      const resets = result.effects.filter(({ kind }) => isHeard && kind === "reset-timer");
      return { ...result, effects: [...result.effects, ...resets] };
    });
    const { distinct } = await check({ bounds, prune: false });
    const unpruned = expect.stringContaining("depends on how long a peer was silent");
    expect(await check({ bounds, kernel })).toMatchObject({
      verdict: "exhausted",
      distinct,
      unpruned,
    });
    const { certificate, ...result } = await checkUnbounded({ bounds, kernel });
    expect(result).toMatchObject({ verdict: "verified", unpruned });
    expect((await verifyCertificate({ bounds, kernel }, certificate!)).verdict).toBe("accepted");
  });
});

describe("an input that a correct kernel ignores or rejects", () => {
  const is = (role: string) => (state: State) => state.role.kind === role;
  const wide = { ...bounds, proposals: 1, snapshots: 2, reads: 1, transfers: 2, campaigns: 1 };
  const request = {
    bounds: { ...wide, disconnections: 1, changes: ["n1!"], messages: 1 },
    prefix: [...N1_LEADS, "snapshot n1", "heartbeat n1", "stabilize", "snapshot n2"],
    maxStates: 5000,
  } as CheckRequest;
  const inputs: [Event["kind"], string, (state: State, event: never) => boolean][] = [
    ["election-timeout", "a leader without CheckQuorum", is("leader")],
    ["propose", "a follower", is("follower")],
    ["propose-configuration", "a follower", is("follower")],
    ["campaign", "a leader", is("leader")],
    ["transfer-leadership", "a follower", is("follower")],
    ["transfer-leadership", "its target", (state, { to }) => to === state.leaderId],
    ["peer-unreachable", "a follower", is("follower")],
    ["snapshot-failed", "a follower", is("follower")],
    [
      "snapshot-taken",
      "a log that begins there",
      (it, { lastIndex }) => lastIndex === it.log.entries.start,
    ],
  ];

  it.each(inputs)("is made for a kernel that reacts to it: %s at %s", async (kind, _, isAt) => {
    const kernel = withStep((config, state, event) => {
      const isInSearch = state.log.entries.start > 0;
      const isHit = isInSearch && event.kind === kind && isAt(state, event as never);
      return isHit
        ? { state: { ...state, currentTerm: 0 }, effects: [] }
        : step(config, state, event);
    });
    expect((await check({ ...request, kernel })).verdict).toBe("violated");
  });
});

it("a snapshot may end behind the commit index", async () => {
  const kernel = withStep((config, before, event) => {
    const result = step(config, before, event);
    if (event.kind !== "snapshot-taken") return result;
    const { commitIndex, configurations } = result.state;
    const kept = configurations.filter(({ index }, at) => at === 0 || index > commitIndex);
    return { ...result, state: { ...result.state, configurations: kept } };
  });
  const options = { ...scopeOptions(scopeNamed("snapshot-members")!), conform: false, kernel };
  const { trace } = await check(options);
  expect(trace?.property).toBe("Latest Configuration In Force");
  expect(trace?.schedule.at(-1)).toMatch(/^snapshot n1 \d$/);
});

it("a result names the features that were off", async () => {
  for (const search of [check, checkUnbounded]) {
    const { featuresOff } = await search({ bounds: { ...bounds, log: 1, snapshots: 1 } });
    expect(featuresOff).toEqual(expect.arrayContaining(["reads", "membership changes", "crashes"]));
    expect(featuresOff).not.toContain("snapshots");
  }
});
