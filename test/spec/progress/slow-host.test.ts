/**
 * A statement that excused too much would be easy to prove. So the slowest host that is still in
 * time must never be excused. `Observer` evaluates each clause after each step, and notes each
 * excuse. It records a wait only while the claim is on and its premise is met.
 */
import { describe, expect, it } from "vitest";
import { Chance } from "../../../lib/tables/chance.ts";
import { randomNumbers } from "../../../lib/tables/random-numbers.ts";
import { last, leads } from "../../../spec/statement/log-words.ts";
import { storedBy } from "../../../spec/statement/progress/catch-up.ts";
import { campaigns } from "../../../spec/statement/progress/contenders.ts";
import { LONGEST_TIMEOUT, SHORTEST_TIMEOUT } from "../../../spec/statement/progress/rounds.ts";
import { elect, play, TIMEOUT } from "./scenario.ts";
import { SCENARIOS } from "./scenarios.ts";
import { SlowHost } from "./slow-host.ts";
import type { Waits } from "./waits.ts";

type Name = keyof typeof SCENARIOS;

const played = (name: Name): SlowHost => play(new SlowHost(SCENARIOS[name]), SCENARIOS[name]);

function expectNoExcuse({ falseClause, excuses }: SlowHost): void {
  expect({ falseClause, excuses: [...excuses] }).toEqual({ falseClause: null, excuses: [] });
}

describe("the slowest punctual host is never excused", () => {
  it.each<[Name, Waits]>([
    ["the leader dies", { contactEnds: 8, serverCampaigns: 8 }],
    ["a server restarts with a promise for a lease", { contactEnds: 8, serverCampaigns: 8 }],
    ["a voter is in a later term", { refusalTeachesTerm: 2 }],
    ["three of five elect", { candidateWins: 4, winnerTakesOffice: 0 }],
    ["a candidate has no PreVote", { candidateWins: 2, winnerTakesOffice: 0 }],
    ["a lone voter elects itself", { candidateWins: 1, winnerTakesOffice: 0 }],
    ["a winner takes office", { followersJoin: 1, leaderStays: 12, followersStay: 12 }],
    ["the first messages of a winner are lost", { followersJoin: 2, noLaterTerm: 12 }],
  ])("%s", (name, waits) => {
    const host = played(name);
    expectNoExcuse(host);
    expect(host.longest).toMatchObject(waits);
  });

  it("a learner has the best log", () => {
    const host = played("a learner has the best log");
    expectNoExcuse(host);
    expect(host.longest).toMatchObject({ blockerJoinsIn: 1 });
    expect(campaigns("b", host.stateOf("b"))).toBe(true);
  });

  it("a command is committed", () => {
    const host = played("a command is committed");
    expectNoExcuse(host);
    const atOnce = { commandIsAccepted: 0, quorumCommits: 0, noExcuseIsInvented: 0 };
    expect(host.longest).toMatchObject({ ...atOnce, entryIsCommitted: 2, commitIsLearned: 4 });
    // The one lap is over, and so are the rounds in which the followers may not know of the commit.
    expect(host.run).toMatchObject({ round: 38, commit: { isOn: true, stored: 2, since: 33 } });
  });

  it.each<Name>([
    "a follower has lost entries",
    "a follower needs a snapshot",
    "a follower has entries of an earlier leader",
  ])("%s", (name) => {
    const host = played(name);
    expectNoExcuse(host);
    expect(host.longest).toMatchObject({ followerGains: 6 });
    expect(storedBy("b", host.stateOf("a"))).toBe(last(host.stateOf("a")));
  });

  it.each([1, 2, 3, 4])("other servers crash, campaign and are removed, by seed %i", (seed) => {
    const chance = new Chance(randomNumbers(seed));
    const host = new SlowHost({ voters: "abcde", up: "abc" });
    elect(host, "a");
    host.cutOff("b");
    host.propose("a", "x");
    host.rounds(3);
    if (seed > 2) host.compact("a");
    host.mark();
    host.timeout = () => SHORTEST_TIMEOUT;
    host.loses = ({ from, to }) => /[de]/.test(from + to) && chance.happens(0.5);
    host.propose("a", "y");
    host.watchEntry();
    host.rounds(20, () => {
      for (const id of "de") if (chance.happens(0.5)) host.give(id, TIMEOUT);
      for (const id of "de") if (chance.happens(0.1)) host.restart(id);
      if (chance.happens(0.2)) host.give("b", { kind: "campaign" });
      if (host.run.round === 10) host.changeMembers("a", seed % 2 ? "abc" : "abcd");
    });
    expectNoExcuse(host);
    expect(host.longest).toMatchObject({ leaderStays: 20, followersStay: 20, noLaterTerm: 20 });
    expect(host.stateOf("b").commitIndex).toBeGreaterThan(host.run.commit.index);
    expect([..."abcde"].map((id) => host.stateOf(id).currentTerm)).toEqual([1, 1, 1, 1, 1]);
  });

  it("a removed server without PreVote raises its term", () => {
    const settings = (id: string) => ({ preVote: id !== "c" });
    const host = new SlowHost({ voters: "abc", up: "ab", settings });
    elect(host, "a");
    host.mark();
    host.timeout = (id) => (id === "c" ? Number.POSITIVE_INFINITY : SHORTEST_TIMEOUT);
    host.cutOff("c");
    host.changeMembers("a", "ab");
    host.rounds(6);
    host.cutOff("");
    host.rounds(8, () => host.give("c", TIMEOUT));
    expectNoExcuse(host);
    expect([host.stateOf("c").currentTerm, host.longest["leaderStays"]]).toEqual([9, 14]);
  });
});

it("the claims meet, from the death of a leader to the commit of a command", () => {
  // Without PreVote, `b` moves on to term 3 while it is cut off. So its log is too short to win.
  const settings = (id: string) => ({ preVote: id !== "b" });
  const host = new SlowHost({ voters: "abc", up: "ab", settings });
  host.cutOff("b");
  elect(host, "c");
  for (let times = 0; times < 3; times++) host.give("b", TIMEOUT);
  host.crash("c");
  host.rounds(1);
  host.cutOff("");
  host.mark();
  host.focus = "office";

  host.timeout = (id) => (id === "a" ? LONGEST_TIMEOUT : Number.POSITIVE_INFINITY);
  host.until(() => leads(host.stateOf("a")));
  expect(host.run).toMatchObject({ round: 0, office: { isOn: true, term: 4 } });
  const untilTheWin = { contactEnds: 8, serverCampaigns: 8, refusalTeachesTerm: 2 };
  expect(host.longest).toMatchObject({ ...untilTheWin, candidateWins: 4, winnerTakesOffice: 0 });

  host.focus = null;
  host.timeout = () => SHORTEST_TIMEOUT;
  host.until(() => storedBy("b", host.stateOf("a")) === last(host.stateOf("a")));
  const proposedIn = host.run.round;
  host.propose("a", "x");
  host.watchEntry();
  host.rounds(37);
  expectNoExcuse(host);
  expect(host.run.commit).toMatchObject({
    isOn: true,
    index: 3,
    stored: 3,
    since: proposedIn + 33,
  });
  // The slowest commit is that of the winner's first entry, because the log of `b` was behind.
  expect(host.longest).toMatchObject({ followersJoin: 1, entryIsCommitted: 4, commitIsLearned: 4 });
  expect(host.longest["leaderStays"]).toBe(proposedIn + 37);
});
