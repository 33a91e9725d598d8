/** Elections in the rare situations in which a seeded bug shows. */
import type { Message } from "../../../kernel/index.ts";
import { SHORTEST_TIMEOUT } from "../../../spec/statement/progress/rounds.ts";
import {
  awaitTimeout,
  campaign,
  END_OF_CONTACT,
  elect,
  type Scenario,
  TIMEOUT,
} from "./scenario.ts";
import type { SlowHost } from "./slow-host.ts";

/** These servers restart, so that none leads, and all that was on its way is lost. */
function restart(host: SlowHost, ids: string): void {
  for (const id of ids) host.restart(id);
  host.loseAllInFlight();
}

/** `a` leads, and restarts with a change of members that nobody else has. */
function restartInAChange(host: SlowHost, voters: string): void {
  elect(host, "a");
  host.changeMembers("a", voters);
  restart(host, "ab");
}

const lastSent = (host: SlowHost, to: string): Message => host.sent.findLast((it) => it.to === to)!;

export const RARE_ELECTIONS = {
  "a voter has voted in an earlier term": {
    voters: "abc",
    up: "ab",
    trouble(host) {
      elect(host, "b");
      host.crash("c");
      restart(host, "ab");
    },
    calm: campaign,
  },

  "a voter has a longer log of an earlier term": {
    voters: "abc",
    up: "ab",
    trouble(host) {
      elect(host, "b");
      host.cutOff("b");
      host.propose("b", "x", "y", "z");
      elect(host, "c", "a");
      host.crash("c");
      restart(host, "ab");
    },
    calm: campaign,
  },

  "a voter is in a later term, without PreVote": {
    voters: "abc",
    up: "ab",
    settings: () => ({ preVote: false }),
    trouble(host) {
      for (let times = 0; times < 3; times++) host.give("b", TIMEOUT);
      host.crash("c");
      host.loseAllInFlight();
    },
    calm: campaign,
  },

  "a voter asks for pre-votes in the candidate's term": {
    voters: "abc",
    up: "ab",
    settings: (id) => ({ preVote: id === "b" }),
    trouble(host) {
      host.cutOff("b");
      elect(host, "c");
      restart(host, "ac");
      host.give("c", TIMEOUT);
      host.give("b", TIMEOUT);
      host.give("c", { kind: "message", message: lastSent(host, "c") });
      host.crash("c");
      host.loseAllInFlight();
    },
    calm(host) {
      const refusal = lastSent(host, "b");
      host.give("a", TIMEOUT);
      host.give("b", { kind: "message", message: refusal });
      host.give("b", TIMEOUT);
      host.rounds(6);
    },
  },

  "a voter takes itself for a learner": {
    voters: "a",
    learners: "b",
    up: "ab",
    trouble: (host) => restartInAChange(host, "ab"),
    calm: campaign,
  },

  "a candidate needs an outgoing voter": {
    voters: "ab",
    up: "ab",
    trouble: (host) => restartInAChange(host, "a"),
    calm: campaign,
  },

  "a voter has not heard of the candidate": {
    voters: "bcd",
    newcomers: "a",
    up: "abd",
    trouble(host) {
      elect(host, "c");
      host.cutOff("b");
      host.changeMembers("c", "abcd");
      host.rounds(16);
      host.crash("c");
      restart(host, "abd");
    },
    calm: campaign,
  },

  "the removal of a server is not committed": {
    voters: "ab",
    up: "ab",
    trouble(host) {
      elect(host, "a");
      host.changeMembers("a", "b");
      host.until(() => host.stateOf("a").configurations.length === 3);
      restart(host, "ab");
    },
    calm: awaitTimeout,
  },

  "a leader has stepped down for lack of a quorum": {
    voters: "abc",
    up: "ab",
    trouble(host) {
      elect(host, "c");
      host.crash("c");
      host.loseAllInFlight();
      elect(host, "a", "b");
      host.cutOff("a");
      host.timeout = (id) => (id === "a" ? SHORTEST_TIMEOUT : Number.POSITIVE_INFINITY);
      host.until(() => host.stateOf("a").role.kind !== "leader");
      host.give("b", END_OF_CONTACT);
    },
    calm: awaitTimeout,
  },

  "a learner starts with leases": {
    voters: "bc",
    learners: "a",
    up: "ab",
    settings: () => ({ leaseReads: true, minimumElectionTimeout: 400 }),
    trouble() {},
    calm: awaitTimeout,
  },
} satisfies Record<string, Scenario>;
