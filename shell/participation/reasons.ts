/**
 * Each reason why a server does not take full part: what it forbids, its messages, their codes and
 * their ways out. `docs/errors.md` has a paragraph for each code.
 */
import { ACTIVITIES, type Activity, type Reason, type Rule } from "./vocabulary.ts";

const EVERYTHING = Object.keys(ACTIVITIES) as readonly Activity[];

/** If several reasons forbid an activity, the server names the first. */
export const REASONS: Readonly<Record<Reason, Rule>> = {
  stopped: {
    forbids: EVERYTHING,
    isFinal: true,
    cases: [
      {
        fragments: [
          "free some space",
          "look at the disk",
          "make it writable",
          "make the file system writable",
          "make the directory readable",
        ],
        code: "disk-error",
        waysOut: ["mend-disk"],
      },
      {
        fragments: ["may have changed its initial state, and gave no snapshot of it"],
        code: "wrong-machine",
        waysOut: ["restart"],
      },
    ],
  },
  // Also an excluded server that has no data: it stores nothing, and stays out for this run.
  quarantined: {
    forbids: EVERYTHING,
    isFinal: true,
    cases: [
      {
        fragments: [
          "contradicts the log … committed data was lost",
          "compare its data with the other servers",
        ],
        precedence: 4,
        code: "conflicting-logs",
        waysOut: ["replace"],
      },
    ],
  },
  // Heartbeats need no disk, so such a leader would lead for ever and commit nothing.
  hanging: {
    forbids: ["send", "serve", "transfer", "forward", "health", "ready"],
    cases: [
      {
        fragments: ["the disk has not finished a write"],
        code: "disk-hangs",
        waysOut: ["wait", "mend-disk"],
      },
    ],
  },
  excluded: {
    forbids: ["receive", "send", "campaign", "serve", "transfer", "forward", "health", "ready"],
    cases: [
      {
        fragments: ["had another data directory before"],
        code: "wrong-directory",
        waysOut: ["own-directory", "replace"],
      },
      {
        fragments: ["belongs to a cluster that … has not founded"],
        code: "wrong-directory",
        waysOut: ["own-directory", "join", "replace"],
      },
      {
        fragments: ["is an old copy, which lacks"],
        code: "old-copy",
        waysOut: ["stop-copy", "own-directory", "replace"],
      },
      {
        fragments: ["has its latest data, start all other voters"],
        precedence: 1,
        code: "waiting-for-members",
        waysOut: ["start-others", "restore"],
      },
    ],
  },
  // Its log is sound, so it still votes and stores entries.
  diverged: {
    forbids: ["reveal", "serve", "forward", "health", "ready"],
    cases: [
      {
        fragments: ["its state machine has diverged"],
        precedence: 1,
        code: "wrong-machine",
        waysOut: ["right-code", "replace"],
      },
      {
        fragments: ["has succeeded here, but a later leader has recorded its failure"],
        precedence: 2,
        code: "revoked-success",
        waysOut: ["restart", "replace"],
      },
    ],
  },
  late: {
    forbids: ["forward", "health", "ready"],
    cases: [
      {
        fragments: ["is not a member of the cluster, say the others"],
        code: "not-a-member",
        waysOut: ["add-member"],
      },
    ],
  },
  // The transport refuses single peers. The server goes on with the others.
  isolated: {
    forbids: ["forward", "health", "ready"],
    cases: [
      {
        fragments: ["were started with different bootstrap members"],
        code: "settings-differ",
        waysOut: ["same-members"],
      },
      {
        fragments: ["have the data of different clusters"],
        code: "wrong-directory",
        waysOut: ["own-directory", "replace"],
      },
      {
        fragments: ["were not restored from the same backup"],
        code: "settings-differ",
        waysOut: ["same-backup"],
      },
      {
        fragments: ["runs a release that cannot apply the log"],
        code: "wrong-release",
        waysOut: ["upgrade"],
      },
      {
        fragments: ["two servers run as", "has run with copies of other members"],
        code: "refused-peer",
        waysOut: ["stop-copy"],
      },
    ],
  },
  // It goes on listening, because only a leader can show that it is a member after all.
  removed: {
    forbids: ["health", "ready"],
    cases: [
      {
        fragments: ["was removed from the cluster"],
        code: "removed",
        waysOut: ["stop-and-delete"],
      },
    ],
  },
  // It may have voted with a disk that is lost. Its kernel refuses requests: it knows no leader.
  blank: {
    forbids: ["receive", "send", "persist", "campaign", "ready"],
    cases: [
      {
        fragments: [
          "has an empty data directory",
          "is new: it takes part once",
          "a first start needs all members",
        ],
        code: "waiting-for-members",
        waysOut: ["start-others", "own-directory"],
      },
      {
        fragments: ["had another data directory before … if the cluster never held data"],
        precedence: 1,
        code: "wrong-directory",
        waysOut: ["own-directory", "empty-all", "replace"],
      },
    ],
  },
  unjoined: {
    forbids: ["ready"],
    cases: [
      {
        fragments: ["has not joined yet", "is not a member of the cluster that it knows"],
        code: "not-a-member",
        waysOut: ["add-member", "own-directory"],
      },
    ],
  },
  unconfirmed: {
    forbids: ["campaign"],
    cases: [
      {
        fragments: ["does not campaign: an earlier release may have stored voters that never were"],
        code: "waiting-for-members",
        waysOut: ["start-others", "restore"],
      },
    ],
  },
  // The last two only explain messages: no gate depends on an alarm, or exists before the start.
  alarm: {
    forbids: [],
    cases: [
      {
        fragments: ["refuses a server that runs as"],
        precedence: 2,
        code: "refused-peer",
        waysOut: ["stop-copy", "ask-peer"],
      },
      {
        fragments: ["contradicts the log … if a majority follows it"],
        precedence: 3,
        code: "conflicting-logs",
        waysOut: ["stop-copy", "replace"],
      },
      {
        fragments: ["has an election timeout of"],
        code: "settings-differ",
        waysOut: ["same-timeout"],
      },
      {
        fragments: ["its state after entry … differs from that of"],
        code: "states-differ",
        waysOut: ["right-code", "replace"],
      },
      {
        fragments: ["too little room for an image"],
        code: "low-space",
        waysOut: ["make-room"],
      },
      {
        fragments: ["the database is damaged"],
        code: "damaged-data",
        waysOut: ["replace"],
      },
      {
        fragments: ["may have succeeded before a later leader recorded its failure"],
        code: "revoked-success",
        waysOut: ["check-clients", "replace"],
      },
    ],
  },
  unopened: {
    forbids: EVERYTHING,
    isFinal: true,
    cases: [
      {
        fragments: ["do not start this server from it", "the checksum does not match"],
        code: "damaged-data",
        waysOut: ["replace"],
      },
      {
        fragments: [
          "it belongs to … give the right directory",
          "it holds … give an empty directory",
        ],
        code: "wrong-directory",
        waysOut: ["own-directory"],
      },
      {
        fragments: ["another process has it open"],
        code: "directory-in-use",
        waysOut: ["stop-copy", "own-directory"],
      },
      {
        fragments: [
          "the stored machine belongs to",
          "the stored machine has applied entry",
          "the stored machine is at entry",
        ],
        code: "wrong-directory",
        waysOut: ["own-directory", "replace"],
      },
      {
        fragments: [
          "start this server with the state machine that made it",
          "is in force, and this one has version",
        ],
        code: "wrong-machine",
        waysOut: ["right-code"],
      },
      {
        fragments: ["its format is"],
        code: "wrong-release",
        waysOut: ["upgrade"],
      },
      {
        fragments: ["check the path", "give a directory, and not a file"],
        precedence: -1,
        code: "wrong-directory",
        waysOut: [],
      },
    ],
  },
};
