/** One or two scenarios for each clause. Each lasts beyond the bound of its clause. */
import {
  awaitTimeout,
  campaign,
  catchUp,
  commitACommand,
  crashing,
  END_OF_CONTACT,
  elect,
  type Scenario,
  serve,
  TIMEOUT,
  win,
} from "./scenario.ts";
import type { SlowHost } from "./slow-host.ts";

/** `b` has moved on to term 2 by elections that nobody heard of. It runs without PreVote. */
function raiseTermOfB(host: SlowHost): void {
  host.cutOff("b");
  for (let times = 0; times < 2; times++) host.give("b", TIMEOUT);
  host.rounds(1);
}

export const SCENARIOS = {
  "the leader dies": {
    voters: "abc",
    up: "ab",
    trouble(host) {
      elect(host, "c");
      host.crash("c");
      host.rounds(1);
    },
    calm: awaitTimeout,
  },

  "a server restarts with a promise for a lease": {
    voters: "abc",
    up: "ab",
    settings: () => ({ leaseReads: true, minimumElectionTimeout: 400 }),
    trouble(host) {
      elect(host, "c");
      host.crash("c");
      host.rounds(1);
      host.restart("a");
    },
    calm: awaitTimeout,
  },

  "a voter is in a later term": {
    voters: "abc",
    up: "ab",
    settings: (id) => ({ preVote: id !== "b" }),
    trouble: raiseTermOfB,
    calm: campaign,
  },

  "a learner has the best log": {
    // Only `a` gets the change that promotes `b`. Then `d` leads, and reaches only `b`.
    voters: "acdef",
    learners: "b",
    up: "abef",
    trouble(host) {
      elect(host, "c");
      host.cutOff("bdef");
      host.changeMembers("c", "abcdef");
      host.rounds(2);
      host.crash("c");
      host.rounds(1);
      host.cutOff("a");
      win(host, "d", "ef");
      host.cutOff("aef");
      host.rounds(2);
      host.crash("d");
      host.rounds(1);
      host.give("b", END_OF_CONTACT);
    },
    calm: campaign,
  },

  "three of five elect": { voters: "abcde", up: "abc", trouble: crashing("de"), calm: campaign },

  "a candidate has no PreVote": {
    voters: "abc",
    up: "ab",
    settings: () => ({ preVote: false }),
    trouble: crashing("c"),
    calm: campaign,
  },

  "a lone voter elects itself": { voters: "a", up: "a", trouble() {}, calm: campaign },

  "a winner takes office": {
    voters: "abc",
    up: "abc",
    trouble: (host) => win(host, "a"),
    calm: (host) => serve(host, 12),
  },

  "the first messages of a winner are lost": {
    voters: "abc",
    up: "abc",
    trouble(host) {
      win(host, "a");
      host.loseAllInFlight();
    },
    calm: (host) => serve(host, 12),
  },

  "a command is committed": {
    voters: "abc",
    up: "ab",
    trouble(host) {
      host.crash("c");
      elect(host, "a");
    },
    calm: commitACommand,
  },

  "a follower has lost entries": {
    voters: "abc",
    up: "ab",
    settings: () => ({ maxEntriesPerMessage: 1, maxInFlight: 2 }),
    trouble(host) {
      elect(host, "a");
      host.cutOff("b");
      host.propose("a", "x", "y", "z");
      host.rounds(2);
    },
    calm: catchUp,
  },

  "a follower needs a snapshot": {
    voters: "abc",
    up: "ab",
    trouble(host) {
      elect(host, "a");
      host.cutOff("b");
      host.propose("a", "x", "y");
      host.rounds(3);
      host.compact("a");
    },
    calm: catchUp,
  },

  "a follower has entries of an earlier leader": {
    voters: "abc",
    up: "ab",
    trouble(host) {
      elect(host, "b");
      host.cutOff("b");
      host.propose("b", "x", "y", "z");
      elect(host, "c", "a");
      host.propose("c", "w");
      host.rounds(4);
      host.restart("c");
      host.rounds(1);
      elect(host, "a", "c");
    },
    calm: catchUp,
  },
} satisfies Record<string, Scenario>;
