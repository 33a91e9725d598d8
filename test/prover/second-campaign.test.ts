/** The theorem's sentence on elections excludes all that the real kernel needs it to exclude. */
import { expect, test } from "vitest";
import { THEOREM } from "../../cli/prove/theorem.ts";
import { type Event, initialDurable, kernelConfig, recover, step } from "../../kernel/index.ts";

/** n1 and n2 are live, and n2 is in term 3. `between` reaches n2 between two campaigns of n1. */
function roleAfterTwoCampaigns(...between: Event[]) {
  const disk = initialDurable({ voters: ["n1", "n2", "n3"], outgoingVoters: [], learners: [] });
  const servers = new Map(
    Object.entries({ n1: 0, n2: 3 }).map(([id, currentTerm]) => {
      const config = kernelConfig(id, { preVote: false, checkQuorum: false });
      return [id, { config, state: recover(config, { ...disk, currentTerm }).state }];
    }),
  );
  const give = (id: string, event: Event) => {
    const server = servers.get(id);
    if (server === undefined) return;
    const { state, effects } = step(server.config, server.state, event);
    server.state = state;
    for (const it of effects) {
      if (it.kind === "persist") give(id, { ...it, kind: "persisted" });
      if (it.kind === "send") give(it.message.to, { kind: "message", message: it.message });
    }
  };
  give("n1", { kind: "election-timeout" });
  for (const event of between) give("n2", event);
  give("n1", { kind: "election-timeout" });
  return servers.get("n1")?.state.role.kind;
}

test("an undisturbed server wins its second campaign", () => {
  expect(roleAfterTwoCampaigns()).toBe("leader");
});

test("a late request of a dead server defeats it, so the theorem counts that as a disturbance", () => {
  const request = { from: "n3", to: "n2", term: 9, lastLogIndex: 0, lastLogTerm: 0 };
  const message = { ...request, kind: "request-vote-request", leadershipTransfer: false } as const;
  expect(roleAfterTwoCampaigns({ kind: "message", message })).toBe("follower");
  expect(THEOREM.progress.properties["A candidate wins"]).toContain("or of a later term");
});
