/** A counterexample keeps the steps that it needs, and no others. */
import { describe, expect, it } from "vitest";
import { defaultBounds } from "../../../../model-checker/raft/model/bounds.ts";
import { type Kernel, realKernel } from "../../../../model-checker/raft/model/kernel.ts";
import type { Action } from "../../../../model-checker/raft/model/world.ts";
import { shrink } from "../../../../model-checker/raft/random/shrink.ts";
import { replay } from "../../../../model-checker/raft/trace/replay.ts";
import { traceOf } from "../../../../model-checker/raft/trace/trace.ts";
import { minimised } from "../../../../model-checker/search/delta-debugging.ts";

/** A kernel that takes any answer to a request for votes as a vote for it. */
const buggy: Kernel = {
  ...realKernel,
  step: (config, state, event) => {
    const isRefusal =
      event.kind === "message" &&
      event.message.kind === "request-vote-response" &&
      event.message.term === state.currentTerm;
    if (!isRefusal) return realKernel.step(config, state, event);
    const message = { ...event.message, voteGranted: true };
    return realKernel.step(config, state, { kind: "message", message });
  },
};

const bounds = { ...defaultBounds, preVote: false, checkQuorum: false, messages: 9 };
const property = "A Majority Of Each Half Elects";

describe("shrinking a counterexample", () => {
  const long = {
    bounds,
    property,
    schedule: [
      "timeout n1",
      "timeout n2",
      "deliver n1 n3 request-vote#1",
      "deliver n2 n1 request-vote#1",
      "deliver n3 n1 request-vote-response#1",
      "deliver n1 n3 append-entries#1",
      "deliver n1 n2 request-vote-response#1",
    ],
  };

  it("keeps its violation, and the steps that lead there", () => {
    const short = shrink(long, buggy);
    expect(short).toEqual({
      bounds,
      property,
      schedule: [
        "timeout n1",
        "timeout n2",
        "deliver n2 n1 request-vote#1",
        "deliver n1 n2 request-vote-response#1",
      ],
    });
    for (const trace of [long, short]) {
      expect(replay(traceOf(trace), buggy)).toMatchObject({ ok: true });
    }
  });

  it("allows the messages that are left in flight", () => {
    const narrow = { ...long, bounds: { ...bounds, messages: 4 } };
    expect(shrink(narrow, buggy).bounds.messages).toBe(5);
  });
});

describe("delta debugging shrinks a schedule", () => {
  const timeouts: readonly Action[] = ["n1", "n2", "n3", "n4", "n5", "n6", "n7"].map((server) => {
    return { kind: "timeout", server };
  });
  /** Whether what matters is left: the first and the sixth. */
  const rerun = (actions: readonly Action[]): readonly Action[] | null => {
    const servers = actions.map((action) => "server" in action && action.server);
    return servers.includes("n1") && servers.includes("n6") ? actions : null;
  };

  it("to the actions that matter", () => {
    expect(minimised(timeouts, rerun)).toEqual([timeouts[0], timeouts[5]]);
  });

  it("as far as time allows", () => {
    expect(minimised(timeouts, rerun, () => true)).toEqual(timeouts);
  });
});
