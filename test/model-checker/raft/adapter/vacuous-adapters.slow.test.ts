import { describe, expect, it } from "vitest";
import { lastIndexOf, termAt } from "../../../../model-checker/raft/adapter/views.ts";
import type { Adapter } from "../../../../model-checker/raft/adapter/wire.ts";
import { changed, ignoring, kernelAdapter, sample } from "./in-process.ts";

/** Only n1 stands for election, and only once. */
function withOneElection(): Adapter {
  const { greeting, ask } = kernelAdapter();
  return {
    greeting,
    ask(request) {
      if (request.events[0]?.kind !== "timeout") return ask(request);
      const idle = ask({ ...request, events: [] });
      return request.server === "n1" && "view" in idle && idle.view.term === 0
        ? ask(request)
        : idle;
    },
  };
}

const withoutLog = changed(({ view, ...rest }) => {
  const index = Math.min(view.commit, lastIndexOf(view));
  const snapshot = { index, term: termAt(view, index) ?? 0 };
  return { ...rest, view: { ...view, snapshot, log: [] } };
});

describe("a check is incomplete if the adapter", () => {
  it.each<[string, Adapter, string]>([
    ["ignores crashes", ignoring((it) => it.kind === "crash"), "a restart changes a server's view"],
    [
      "ignores the crashes at writes that it claims",
      ignoring((it) => it.kind === "crash" && it.at !== "now"),
      "a server crashes at a write",
    ],
    ["ignores heartbeats", ignoring((it) => it.kind === "heartbeat"), "a leader sends heartbeats"],
    ["never elects a second leader", withOneElection(), "a new leader inherits a command"],
  ])("%s", async (_, adapter, witness) => {
    const { verdict, unreached } = await sample(adapter, {}, { runs: 10, hasEnding: false });
    expect([verdict, ...unreached]).toEqual(expect.arrayContaining(["sampled", witness]));
  });

  it("shows no entries", async () => {
    const { unreached } = await sample(withoutLog, {}, { runs: 10, hasEnding: false });
    expect(unreached).toContain("a command is replicated");
  });
});
