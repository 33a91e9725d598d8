/** Leaders in the rare situations in which a seeded bug shows. */
import type { Event } from "../../../kernel/index.ts";
import { leads } from "../../../spec/statement/log-words.ts";
import { isPreVote } from "../../../spec/statement/progress/messages.ts";
import { LONGEST_TIMEOUT } from "../../../spec/statement/progress/rounds.ts";
import { catchUp, commitACommand, elect, type Scenario, serve, TIMEOUT, win } from "./scenario.ts";
import type { SlowHost } from "./slow-host.ts";

const THREE = { voters: "abc", up: "ab" };
const DISCONNECTION: Event = { kind: "peer-unreachable", peer: "b" };

/** `b` misses these commands, and `a` then compacts its log. */
function leaveBehind(host: SlowHost, ...commands: string[]): void {
  elect(host, "a");
  host.cutOff("b");
  host.propose("a", ...commands);
  host.rounds(3);
  host.compact("a");
}

/** The snapshot for `b` is lost. Its report is still to come. */
function loseTheSnapshot(host: SlowHost): void {
  leaveBehind(host, "x", "y");
  host.cutOff("");
  host.until(() => host.sent.some(({ kind }) => kind === "install-snapshot-request"));
  host.loseAllInFlight();
}

/** `b` stores and commits entries, but `a` never hears that, and then loses the connection. */
function loseAcknowledgements(host: SlowHost): void {
  elect(host, "a");
  host.loses = ({ from }) => from === "b";
  host.propose("a", "x", "y");
  host.rounds(3);
  host.propose("a", "z");
  host.rounds(3);
  host.give("a", DISCONNECTION);
}

/** In each round `a` is told that its connection to `b` broke, but each message arrives in time. */
function catchUpAmidBreaks(host: SlowHost): void {
  host.focus = "catchUp";
  host.timeout = () => LONGEST_TIMEOUT;
  host.rounds(50, () => host.give("a", DISCONNECTION));
}

export const RARE_LEADERS = {
  "a rival has lost in the winner's term": {
    ...THREE,
    settings: () => ({ preVote: false }),
    trouble(host) {
      for (const id of "ab") host.give(id, TIMEOUT);
      host.until(() => leads(host.stateOf("a")));
    },
    calm: (host) => serve(host, 8),
  },

  "an outsider campaigns": {
    ...THREE,
    trouble: (host) => elect(host, "a"),
    calm: (host) => host.rounds(6, () => host.give("c", TIMEOUT)),
  },

  "an outsider gets a pre-vote of an earlier term": {
    ...THREE,
    trouble(host) {
      host.give("c", TIMEOUT);
      host.rounds(1);
      host.loseAllInFlight();
      elect(host, "a");
    },
    calm(host) {
      host.give("c", TIMEOUT);
      host.give("c", { kind: "message", message: host.sent.find(isPreVote)! });
      host.rounds(4);
    },
  },

  "an outsider has a vote of the winner's term": {
    voters: "abcde",
    up: "abd",
    trouble(host) {
      host.loses = ({ kind, from, to }) =>
        from === "c" ? kind === "request-vote-request" && to !== "b" : from === "a" && to === "c";
      host.give("c", TIMEOUT);
      elect(host, "a");
    },
    calm(host) {
      host.give("c", TIMEOUT);
      host.rounds(4);
    },
  },

  "the committed commands fill the limit": {
    ...THREE,
    settings: () => ({ maxUncommittedChars: 1 }),
    trouble(host) {
      elect(host, "a");
      host.propose("a", "w");
      host.rounds(4);
    },
    calm: commitACommand,
  },

  "commands keep coming": {
    ...THREE,
    trouble(host) {
      host.crash("c");
      elect(host, "a");
    },
    calm(host) {
      host.propose("a", "x");
      host.watchEntry();
      host.timeout = () => LONGEST_TIMEOUT;
      host.rounds(115, () => host.propose("a", "x"));
    },
  },

  "a winner has an uncommitted entry of an earlier leader": {
    ...THREE,
    trouble(host) {
      elect(host, "c");
      host.propose("c", "x");
      host.rounds(1);
      host.crash("c");
      host.loseAllInFlight();
      win(host, "a", "b");
    },
    calm(host) {
      host.watchEntry();
      serve(host, 40);
    },
  },

  "a follower has an empty log": {
    ...THREE,
    trouble(host) {
      host.cutOff("b");
      elect(host, "c");
      host.restart("c");
      host.loseAllInFlight();
      elect(host, "a");
    },
    calm: catchUp,
  },

  "a newcomer is added": {
    voters: "a",
    newcomers: "b",
    up: "ab",
    trouble(host) {
      elect(host, "a");
      host.changeMembers("a", "a", "b");
    },
    calm: catchUp,
  },

  "a probe is lost": {
    ...THREE,
    trouble(host) {
      elect(host, "a");
      host.give("a", DISCONNECTION);
      host.propose("a", "x");
      host.loseAllInFlight();
    },
    calm: catchUp,
  },

  "acknowledgements are lost, and the connection keeps breaking": {
    ...THREE,
    trouble: loseAcknowledgements,
    calm: catchUpAmidBreaks,
  },

  "the connection keeps breaking, and a message holds one entry": {
    ...THREE,
    settings: () => ({ maxEntriesPerMessage: 1 }),
    trouble(host) {
      elect(host, "a");
      host.give("a", DISCONNECTION);
      host.propose("a", "x");
    },
    calm: catchUpAmidBreaks,
  },

  "each entry has a term of its own": {
    ...THREE,
    trouble(host) {
      host.crash("c");
      for (let term = 1; term <= 8; term++) {
        host.restart("a");
        host.loseAllInFlight();
        win(host, "a", "b");
        if (term < 8) host.until(() => host.stateOf("a").commitIndex === term);
      }
    },
    calm: catchUp,
  },

  "acknowledgements are lost, and the follower compacts": {
    ...THREE,
    trouble(host) {
      loseAcknowledgements(host);
      host.compact("b");
    },
    calm: catchUp,
  },

  "acknowledgements are lost, and transfers seem to fail": {
    ...THREE,
    trouble(host) {
      loseAcknowledgements(host);
      host.give("a", { kind: "snapshot-taken", lastIndex: host.stateOf("b").commitIndex });
      host.report = "snapshot-failed";
    },
    calm: catchUp,
  },

  "a follower lacks only the snapshot's last entry": {
    ...THREE,
    trouble(host) {
      leaveBehind(host, "x");
      host.give("a", DISCONNECTION);
    },
    calm: catchUp,
  },

  "a snapshot is lost": { ...THREE, trouble: loseTheSnapshot, calm: catchUp },

  "a transfer fails": {
    ...THREE,
    trouble(host) {
      host.report = "snapshot-failed";
      loseTheSnapshot(host);
    },
    calm: catchUp,
  },

  "the leader compacts during a transfer": {
    ...THREE,
    trouble(host) {
      host.delay = ({ kind }) => (kind === "snapshot-sent" ? 10 : 1);
      loseTheSnapshot(host);
      host.propose("a", "z");
      host.rounds(3);
      host.compact("a");
      host.delay = () => 1;
    },
    calm: catchUp,
  },

  "a command follows a snapshot": {
    ...THREE,
    trouble(host) {
      leaveBehind(host, "x", "y");
      host.cutOff("");
      host.rounds(10);
    },
    calm: commitACommand,
  },

  "a command follows a restart from a snapshot": {
    ...THREE,
    trouble(host) {
      elect(host, "a");
      host.compact("b");
      host.rounds(1);
      host.restart("b");
    },
    calm: commitACommand,
  },
} satisfies Record<string, Scenario>;
