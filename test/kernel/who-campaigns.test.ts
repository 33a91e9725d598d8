/** Which servers may campaign during a membership change (§4.2.1, §4.2.2). */
import { describe, expect, it } from "vitest";
import { mayCampaign, noConfiguration } from "../../kernel/index.ts";
import {
  after,
  allPersisted,
  arrival,
  cluster,
  configurationEntry,
  electionTimeout,
  happens,
  ignoredFor,
  joint,
  message,
  sent,
  server,
} from "./build.ts";

const bootstrap = cluster(3);
const others = { voters: ["n2", "n3"], outgoingVoters: [], learners: [] };
const leaving = joint(["n1", "n2", "n3"], ["n2", "n3"]);
const during = server({ bootstrap, log: [1, configurationEntry(2, 1, leaving)] });
const last = server({
  bootstrap,
  log: [1, configurationEntry(2, 1, leaving), configurationEntry(3, 1, others)],
});

describe("who starts an election", () => {
  it.each([
    ["a voter does", server({ bootstrap }), true],
    ["an outgoing voter does", during, true],
    ["a removed server does while it does not know that its removal is committed", last, true],
    ["a removed server does not once it knows that", { ...last, commitIndex: 3 }, false],
    ["a learner does not", server({ bootstrap: { ...others, learners: ["n1"] } }), false],
    ["a server that is no member does not", server({ bootstrap: noConfiguration }), false],
  ])("an election timeout starts an election: %s", (_, state, expected) => {
    expect(mayCampaign(state, "n1")).toBe(expected);
    const { state: next } = happens(state, electionTimeout);
    expect(next.role.kind).toBe(expected ? "pre-candidate" : "follower");
  });

  it("a server that may not start an election rejects a request for one", () => {
    expect(happens(last, { kind: "campaign" }).state.role.kind).toBe("pre-candidate");
    const [effect] = happens({ ...last, commitIndex: 3 }, { kind: "campaign" }).effects;
    expect(effect).toMatchObject({ kind: "reject", reason: "not-a-voter" });
  });
});

describe("a server that its latest configuration removes (§4.2.2)", () => {
  const options = { preVote: false };
  const candidate = happens(last, electionTimeout, options);
  const { currentTerm: term } = candidate.state;
  const yes = (from: string) => arrival(message("request-vote-response", { from, term }));

  it("a removed server asks the voters of the new configuration", () => {
    expect(sent(candidate).map(({ to }) => to)).toEqual(["n2", "n3"]);
  });

  it("a removed server does not count its own vote", () => {
    const one = after(candidate.state, [allPersisted(candidate.state), yes("n2")], options);
    expect(one.role.kind).toBe("candidate");
    expect(after(one, [yes("n3")], options).role.kind).toBe("leader");
  });

  it("a removed server that wins leads until its removal is committed", () => {
    const leader = after(candidate.state, [yes("n2"), yes("n3")], options);
    const accepted = (from: string) =>
      arrival(message("append-entries-accepted", { from, term, matchIndex: 4 }));
    const half = after(leader, [accepted("n2")], options);
    expect(half.role.kind).toBe("leader");
    const done = after(half, [accepted("n3")], options);
    expect(done).toMatchObject({ commitIndex: 4, role: { transferTo: "n3" } });
  });
});

describe("a server that joins", () => {
  it("a joining server takes no snapshot where it does not know the configuration", () => {
    const state = server({ bootstrap: noConfiguration, log: [1, 1], commitIndex: 2 });
    const result = happens(state, { kind: "snapshot-taken", lastIndex: 1 });
    expect(result.state).toEqual(state);
    expect(ignoredFor(result)).toEqual(["impossible-snapshot"]);
  });

  it("a joining server takes snapshots from its first configuration on", () => {
    const log = [1, configurationEntry(2, 1, cluster(4)), 1];
    const state = server({ bootstrap: noConfiguration, log, commitIndex: 3 });
    const { state: next } = happens(state, { kind: "snapshot-taken", lastIndex: 2 });
    expect(next.configurations).toEqual([{ index: 2, configuration: cluster(4) }]);
  });
});
