/** How a server that was removed while it was away learns it. Thesis §4.2.3. */
import { describe, expect, it } from "vitest";
import type { Message, State } from "../../kernel/index.ts";
import {
  cluster,
  configurationEntry,
  electionTimeout,
  happens,
  ignoredFor,
  joint,
  leaderOf,
  message,
  noOp,
  type Result,
  receive,
  sent,
  server,
} from "./build.ts";

const n12 = cluster(2);
const leaving = joint(["n1", "n2", "n3"], ["n1", "n2"]);
const log = [noOp(1, 1), configurationEntry(2, 1, leaving), configurationEntry(3, 1, n12)];

/** n1, which knows the log up to `commitIndex` to be committed, and hears n2. */
function member(commitIndex: number): State {
  return server({ log, commitIndex, currentTerm: 1, leaderId: "n2", leaderContact: true });
}

function learnt({ effects }: Result): readonly number[] {
  return effects.flatMap((effect) => (effect.kind === "removed" ? [effect.index] : []));
}

describe("a refusal says since when the candidate is no member", () => {
  const kinds = ["pre-vote-request", "request-vote-request"] as const;

  it.each(kinds)("the answer to a %s says so once the removal is committed", (kind) => {
    const request = message(kind, { from: "n3", term: 2 });
    expect(sent(receive(member(3), request))).toMatchObject([{ to: "n3", removedAt: 3 }]);
  });

  it("nothing is said of a removal that is not committed yet", () => {
    const request = message("pre-vote-request", { from: "n3", term: 2 });
    for (const commitIndex of [1, 2]) {
      const [answer] = sent(receive(member(commitIndex), request));
      expect(answer).toMatchObject({ voteGranted: false });
      expect(answer).not.toHaveProperty("removedAt");
    }
  });

  it("a server that knows only the first configuration calls nobody removed", () => {
    const joined = message("pre-vote-request", { from: "n9", term: 1 });
    expect(sent(receive(leaderOf(3), joined))[0]).not.toHaveProperty("removedAt");
  });

  it("a vote that is granted says nothing, because the candidate may know more", () => {
    const alone = { ...member(3), leaderContact: false, leaderId: null };
    const request = message("request-vote-request", {
      from: "n3",
      lastLogIndex: 4,
      lastLogTerm: 1,
    });
    const [answer] = sent(receive(alone, { ...request, term: 2 }));
    expect(answer).toMatchObject({ voteGranted: true });
    expect(answer).not.toHaveProperty("removedAt");
  });
});

describe("a removed server tells its host", () => {
  const campaigning = happens(server({ log: [noOp(1, 1)], currentTerm: 1 }), electionTimeout).state;
  const refusal = (removedAt: number, term = 1): Message =>
    message("pre-vote-response", { term, voteGranted: false, removedAt });

  it("a refusal that names a later configuration is believed", () => {
    expect(learnt(receive(campaigning, refusal(3)))).toEqual([3]);
  });

  it("the term of the refusal does not matter", () => {
    const ahead = { ...campaigning, currentTerm: 7 };
    expect(learnt(receive(ahead, refusal(3)))).toEqual([3]);
  });

  it("a server that knows a later configuration does not believe a peer that lags", () => {
    const back = server({ log: [...log, configurationEntry(4, 1, cluster(3))], currentTerm: 1 });
    const asking = happens(back, electionTimeout).state;
    expect(learnt(receive(asking, refusal(3)))).toEqual([]);
  });

  it("an index that is no index makes the message malformed", () => {
    for (const removedAt of [0, -1, 1.5, "3"]) {
      const result = receive(campaigning, refusal(removedAt as number));
      expect(ignoredFor(result)).toEqual(["malformed"]);
      expect(learnt(result)).toEqual([]);
    }
  });
});

describe("a learner that hears no leader", () => {
  const bootstrap = cluster(0, { voters: ["n2", "n3"], learners: ["n1"] });

  it("a learner asks the voters for pre-votes, only to learn whether it was removed", () => {
    const result = happens(server({ bootstrap }), electionTimeout);
    expect(sent(result).map(({ kind, to }) => `${kind} ${to}`)).toEqual([
      "pre-vote-request n2",
      "pre-vote-request n3",
    ]);
    expect(result.state.role.kind).toBe("follower");
    const granted = message("pre-vote-response", { term: 1, voteGranted: true });
    expect(receive(result.state, granted).state).toEqual(result.state);
  });

  it("without PreVote a learner asks all the same", () => {
    const result = happens(server({ bootstrap }), electionTimeout, { preVote: false });
    expect(result).toEqual(happens(server({ bootstrap }), electionTimeout));
    expect(sent(result)).not.toEqual([]);
  });
});
