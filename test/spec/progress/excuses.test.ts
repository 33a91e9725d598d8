/** Each excuse of the statement applies where it says, and the runs here show that it is needed. */
import { describe, expect, it } from "vitest";
import { leads } from "../../../spec/statement/log-words.ts";
import { isPreVote } from "../../../spec/statement/progress/messages.ts";
import { isHeartbeat } from "../../../spec/statement/progress/office.ts";
import { LONGEST_TIMEOUT, SHORTEST_TIMEOUT } from "../../../spec/statement/progress/rounds.ts";
import { nameOf } from "./excuses.ts";
import { END_OF_CONTACT, elect, TIMEOUT } from "./scenario.ts";
import { SCENARIOS } from "./scenarios.ts";
import { SlowHost } from "./slow-host.ts";

/** The scenario up to its mark. */
function marked(name: keyof typeof SCENARIOS): SlowHost {
  const host = new SlowHost(SCENARIOS[name]);
  SCENARIOS[name].trouble(host);
  host.cutOff("");
  host.mark();
  return host;
}

/** From here on, the election timers of the live servers fire as early as they may. */
function markInOffice(host: SlowHost): void {
  host.mark();
  host.timeout = (id) =>
    host.run.up.voters.includes(id) ? SHORTEST_TIMEOUT : Number.POSITIVE_INFINITY;
  expect(host.run.office.isOn).toBe(true);
}

describe("a host that is one round too slow is late", () => {
  it.each([
    ["three of five elect", "pre-vote-request", "late: pre-vote-request"],
    ["three of five elect", "request-vote-response", "late: request-vote-response"],
    ["three of five elect", "persisted", "late: write of the own vote"],
    ["a command is committed", "heartbeat-timeout", "late: heartbeat timer"],
    ["a command is committed", "heartbeat-response", "late: heartbeat-response"],
    ["a command is committed", "persisted", "late: write of the entry"],
    ["a follower needs a snapshot", "install-snapshot-request", "late: install-snapshot-request"],
    ["a follower needs a snapshot", "snapshot-sent", "late: report on a snapshot"],
  ] as const)("%s, with a slow %s", (name, kind, excuse) => {
    const host = marked(name);
    // A copy of a message counts as that message, and heartbeats are all alike.
    host.loseAllInFlight();
    host.delay = (event) => (nameOf(event) === kind ? 2 : 1);
    SCENARIOS[name].calm(host);
    expect([...host.excuses].filter((it) => it.startsWith("late"))).toEqual([excuse]);
    expect(host.falseClause).toBeNull();
  });

  it("with its election timers", () => {
    const host = marked("the leader dies");
    host.timeout = () => LONGEST_TIMEOUT + 1;
    host.rounds(LONGEST_TIMEOUT + 1);
    expect([...host.excuses]).toEqual([
      "late: election timer",
      "late: minimum-election timer",
      "vacancy ends: the host is late",
    ]);
  });
});

it("an election timer that is one round too quick is early", () => {
  const host = marked("a command is committed");
  host.timeout = () => SHORTEST_TIMEOUT - 1;
  host.rounds(SHORTEST_TIMEOUT - 1);
  expect([...host.excuses]).toEqual([expect.stringMatching(/^office ends: election-timeout/)]);
});

it("lost entries do not excuse a leader from staying", () => {
  const host = marked("a command is committed");
  host.loses = (it) => !isHeartbeat(it);
  SCENARIOS["a command is committed"].calm(host);
  expect([...host.excuses]).toEqual(["late: append-entries-request"]);
  expect(host.sent.filter(host.run.wasLate).some(isHeartbeat)).toBe(false);
  expect([host.falseClause, host.longest["leaderStays"]]).toEqual([null, 38]);
  expect(host.stateOf("a").commitIndex).toBeLessThan(host.run.commit.index);
});

describe("a punctual leader is deposed", () => {
  function expectDeposed(host: SlowHost, excuse: string): void {
    expect([leads(host.stateOf("a")), host.falseClause]).toEqual([false, null]);
    expect([...host.excuses].filter((it) => /^(late|office)/.test(it))).toEqual([excuse]);
  }

  it("by a forced change, if a new voter has no time to answer", () => {
    const host = new SlowHost({ voters: "a", newcomers: "b", up: "a" });
    elect(host, "a");
    markInOffice(host);
    host.rounds(SHORTEST_TIMEOUT - 1);
    host.changeMembers("a", "ab");
    host.rounds(1);
    expectDeposed(host, "office ends: propose-configuration");
  });

  it("by a pre-vote from before the mark", () => {
    const host = new SlowHost({ voters: "abc", up: "ab" });
    elect(host, "a");
    for (const id of "bc") host.give(id, END_OF_CONTACT);
    host.give("c", TIMEOUT);
    host.give("b", { kind: "message", message: host.sent.at(-1)! });
    const preVote = host.sent.at(-1)!;
    host.cutOff("c");
    host.rounds(1);
    markInOffice(host);
    host.rounds(10, () => host.give("c", TIMEOUT));
    expect([...host.excuses]).toEqual([]);
    host.give("c", { kind: "message", message: preVote });
    host.cutOff("");
    host.rounds(3);
    expectDeposed(host, "office ends: heartbeat-response");
  });

  it("by an outdated pre-vote, although no live server gives one", () => {
    // The members change from a, b, c to a, c, d, e, f. The disk of c stalls before the change.
    const host = new SlowHost({ voters: "abc", newcomers: "def", up: "ade" });
    elect(host, "a");
    host.stalled.add("c");
    host.loses = ({ to }) => to === "c" && host.stateOf("c").configurations.length > 1;
    host.changeMembers("a", "acdef");
    host.rounds(16);
    markInOffice(host);
    host.give("b", END_OF_CONTACT);
    host.give("c", TIMEOUT);
    host.rounds(1);
    const preVote = host.sent.findLast((it) => it.from === "b" && it.to === "c")!;
    // It restarts with the first members, for which it needs only that pre-vote of b.
    host.restart("c");
    host.give("c", TIMEOUT);
    host.give("c", { kind: "message", message: preVote });
    expect([...host.excuses]).toEqual([]);
    expect(host.sent.filter((it) => isPreVote(it) && it.term > 1)).toEqual([preVote]);
    host.rounds(3);
    expectDeposed(host, "office ends: heartbeat-response");
  });
});
