import { describe, expect, it } from "vitest";
import { VOTES_FOR_SUCCESSOR } from "../../../../model-checker/raft/adapter/situations.ts";
import { lastIndexOf, termAt } from "../../../../model-checker/raft/adapter/views.ts";
import type { Adapter, Outcome } from "../../../../model-checker/raft/adapter/wire.ts";
import { changed, exhaust, ignoring, kernelAdapter, sample } from "./in-process.ts";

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

/** A follower with an entry of its term is deaf to requests for votes. The view tells all. */
function onStoppedClock(): Adapter {
  const { greeting, ask } = kernelAdapter();
  return {
    greeting,
    ask(request) {
      let reply = ask({ ...request, events: [] }) as Outcome;
      for (const event of request.events) {
        const { role, log, term } = reply.view;
        const asksVote = event.kind === "message" && event.message.kind === "request-vote-request";
        const isDeaf = asksVote && role === "follower" && log.at(-1)?.term === term;
        const { server, digest } = request;
        reply = ask({ server, events: isDeaf ? [] : [event], digest }) as Outcome;
      }
      return reply;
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

  it("sticks to a leader for ever, even if the search is exhaustive", async () => {
    const { unreached } = await exhaust(onStoppedClock(), { log: 2, messages: 2 });
    expect(unreached).toContain(VOTES_FOR_SUCCESSOR);
  });

  it("shows no entries", async () => {
    const { unreached } = await sample(withoutLog, {}, { runs: 10, hasEnding: false });
    expect(unreached).toContain("a command is replicated");
  });
});
