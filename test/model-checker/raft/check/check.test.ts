/** The library function `check`. */
import { describe, expect, it } from "vitest";
import { check } from "../../../../model-checker/raft/check/check.ts";
import type { CheckRequest } from "../../../../model-checker/raft/check/result.ts";
import { defaultBounds } from "../../../../model-checker/raft/model/bounds.ts";
import { type Kernel, realKernel } from "../../../../model-checker/raft/model/kernel.ts";
import { replay } from "../../../../model-checker/raft/trace/replay.ts";
import { formatTrace, parseTrace, traceOf } from "../../../../model-checker/raft/trace/trace.ts";

const small = {
  terms: 1,
  log: 1,
  proposals: 0,
  crashes: 0,
  preVote: false,
  messages: 4,
  heartbeats: false,
};

/** A kernel that forgets its vote. */
const forgetful: Kernel = {
  ...realKernel,
  step(config, state, event) {
    const isAsked = event.kind === "message" && event.message.kind === "request-vote-request";
    return realKernel.step(config, isAsked ? { ...state, votedFor: null } : state, event);
  },
};

describe("check in a program", () => {
  it("gives bounds that are left out their defaults", async () => {
    const result = await check({ bounds: small });
    expect(result).toMatchObject({ verdict: "exhausted", bounds: { ...defaultBounds, ...small } });
  });

  it("names what never happened within bounds that are too small", async () => {
    const { unreached } = await check({ bounds: { ...small, messages: 1 } });
    expect(unreached).toContain("leader elected");
  });

  it("finds traces that are written and replayed as they are", async () => {
    const { trace } = await check({ bounds: small, kernel: forgetful });
    if (trace === null) throw new Error("a kernel that forgets its vote breaks something");
    expect(parseTrace(formatTrace(trace))).toEqual(traceOf(trace));
    expect(replay(trace, forgetful)).toMatchObject({ ok: true, violation: trace.property });
  });

  it.each([
    [defaultBounds, "check needs bounds: check({ bounds: { servers: 3, terms: 2 } })"],
    [undefined, "check needs bounds: check({ bounds: { servers: 3, terms: 2 } })"],
    [{ bounds: { server: 3 } }, 'there is no bound "server"; there are servers, '],
    [{ bounds: { terms: "2" } }, "terms must be a whole number of at least 1, not 2"],
    [{ bounds: { network: "lifo" } }, "network must be unordered or fifo, not lifo"],
    [{ bounds: { changes: "n1" } }, 'changes must be a list like ["n1,n2"], not n1'],
    [{ bounds: { loss: 1 } }, "loss must be true or false, not 1"],
  ])("refuses %j, and says what to do", async (request, fault) => {
    const call = check(request as unknown as CheckRequest);
    await expect(call).rejects.toThrow(RangeError);
    await expect(call).rejects.toThrow(fault);
  });
});
