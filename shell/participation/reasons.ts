/**
 * Each reason why a server does not take full part: what it forbids, its messages, and their ways
 * out. "When a server refuses" in `docs/operating.md` is generated from this table.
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
        cause: "the disk is full, fails or is read-only",
        waysOut: ["mend-disk"],
        advice: "mend that, and start it again",
      },
      {
        fragments: ["may have changed its initial state, and gave no snapshot of it"],
        cause: "it must rebuild a state that changes in place, and has nothing to begin with",
        waysOut: ["restart"],
        advice: "start it with a machine that is made anew",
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
        cause:
          "a quorum of leaders lacks an entry that is committed here, or a stored machine has" +
          " a command that failed",
        waysOut: ["replace"],
        advice: "keep the directory, compare it by `quorate inspect`, and replace the server",
      },
    ],
  },
  // Heartbeats need no disk, so such a leader would lead for ever and commit nothing.
  hanging: {
    forbids: ["send", "serve", "transfer", "forward", "health", "ready"],
    cases: [
      {
        fragments: ["the disk has not finished a write"],
        cause: "the disk hangs",
        waysOut: ["wait", "mend-disk"],
        advice: "wait: another server leads meanwhile",
      },
    ],
  },
  excluded: {
    forbids: ["receive", "send", "campaign", "serve", "transfer", "forward", "health", "ready"],
    cases: [
      {
        fragments: ["had another data directory before"],
        cause: "the cluster has bound its name to another directory",
        waysOut: ["own-directory", "replace"],
        advice: "start it with that one, or replace it",
      },
      {
        fragments: ["belongs to a cluster that … has not founded"],
        cause: "an empty directory under a voter's name",
        waysOut: ["own-directory", "join", "replace"],
        advice:
          "start it with its own, or replace it. If it is new, and was made a voter by force, " +
          "empty its directory and start it with `--join`",
      },
      {
        fragments: ["is an old copy, which lacks"],
        cause: "it [has started without writes](#old-copies-and-stray-copies) that a peer has seen",
        waysOut: ["stop-copy", "own-directory", "replace"],
        advice:
          "if that peer is a copy, start the real one. Otherwise start this server with its " +
          "latest data, or replace it",
      },
      {
        fragments: ["has its latest data, start all other voters"],
        precedence: 1,
        cause: "an earlier release has stored an exclusion",
        waysOut: ["start-others", "restore"],
        advice: "it ends when all other voters have met this server without objection",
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
        cause:
          "it cannot reproduce a committed success, lacks the version in force, or a quorum " +
          "has another state",
        waysOut: ["right-code", "replace"],
        advice: "[restart it with the code that it names](embedding.md#a-replica-that-has-stopped)",
      },
      {
        fragments: ["has succeeded here, but a later leader has recorded its failure"],
        precedence: 2,
        cause: "a command that succeeded here threw on a later leader",
        waysOut: ["restart", "replace"],
        advice:
          "see whether a client relies on that command. Restart the server, or replace it if " +
          "its machine is stored",
      },
    ],
  },
  late: {
    forbids: ["forward", "health", "ready"],
    cases: [
      {
        fragments: ["is not a member of the cluster, say the others"],
        cause: "it came after the bootstrap",
        waysOut: ["add-member"],
        advice: "`quorate members add`",
      },
    ],
  },
  // The transport refuses single peers. The server goes on with the others.
  isolated: {
    forbids: ["forward", "health", "ready"],
    cases: [
      {
        fragments: ["were started with different bootstrap members"],
        cause: "`--members` differ",
        waysOut: ["same-members"],
        advice: "empty their directories, and give all the same",
      },
      {
        fragments: ["have the data of different clusters"],
        cause: "the disk of another cluster",
        waysOut: ["own-directory", "replace"],
        advice: "start it with its own, or replace it",
      },
      {
        fragments: ["were not restored from the same backup"],
        cause: "two backup files",
        waysOut: ["same-backup"],
        advice: "empty the directories of the minority, and restore them from the others' file",
      },
      {
        fragments: ["runs a release that cannot apply the log"],
        cause: "[an earlier release](#limits-of-identity) after a restore or an identity record",
        waysOut: ["upgrade"],
        advice: "upgrade that server",
      },
      {
        fragments: ["two servers run as", "has run with copies of other members"],
        cause: "that peer is a stray copy",
        waysOut: ["stop-copy"],
        advice: "stop the copy, and start the real one",
      },
    ],
  },
  // It goes on listening, because only a leader can show that it is a member after all.
  removed: {
    forbids: ["health", "ready"],
    cases: [
      {
        fragments: ["was removed from the cluster"],
        cause: "a committed membership change",
        waysOut: ["stop-and-delete"],
        advice: "stop it, and delete its data",
      },
    ],
  },
  // It may have voted with a disk that is lost. Its kernel refuses requests: it knows no leader.
  blank: {
    forbids: ["receive", "send", "persist", "campaign", "ready"],
    cases: [
      {
        fragments: ["has an empty data directory", "is new: it takes part once"],
        cause: "the bootstrap needs all initial members, or its disk is not mounted",
        waysOut: ["start-others", "own-directory"],
        advice: "start the servers that it names, or mount its disk",
      },
      {
        fragments: ["had another data directory before … if the cluster never held data"],
        precedence: 1,
        cause: "several initial members have new directories",
        waysOut: ["own-directory", "empty-all", "replace"],
        advice: "mount their disks; if there was no data, empty all directories",
      },
    ],
  },
  unjoined: {
    forbids: ["ready"],
    cases: [
      {
        fragments: ["has not joined yet", "is not a member of the cluster that it knows"],
        cause: "it has `--join`, and its log does not name it yet",
        waysOut: ["add-member", "own-directory"],
        advice: "`quorate members add`, or mount its disk if it had one",
      },
    ],
  },
  unconfirmed: {
    forbids: ["campaign"],
    cases: [
      {
        fragments: ["does not campaign: an earlier release may have stored voters that never were"],
        cause:
          "a [late founder](#late-founders) was upgraded, and no peer has confirmed its voters",
        waysOut: ["start-others", "restore"],
        advice: "start the servers that it names. If they are lost, back up and restore",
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
        cause: "that peer is in a state of this table, or is a stray copy",
        waysOut: ["stop-copy", "ask-peer"],
        advice: "stop the copy, or follow that peer's message",
      },
      {
        fragments: ["contradicts the log … if a majority follows it"],
        precedence: 3,
        cause: "one leader lacks an entry that is committed here",
        waysOut: ["stop-copy", "replace"],
        advice: "replace that leader if it is a copy, and otherwise this server",
      },
      {
        fragments: ["has an election timeout of"],
        cause:
          "lease reads need the same on all servers, so it refuses that peer. Only the log " +
          "says so",
        waysOut: ["same-timeout"],
        advice: "start all with the same `--election-timeout`",
      },
      {
        fragments: ["its state after entry … differs from that of"],
        cause: "a [digest](embedding.md#state-digests) differs",
        waysOut: ["right-code", "replace"],
        advice: "restart the wrong server with the right code, or replace it",
      },
      {
        fragments: ["too little room for an image"],
        cause: "it cannot give or take an [image](stored-machines.md#room-and-damage)",
        waysOut: ["make-room"],
        advice: "free what is missing. A leader can also transfer to a server with more room",
      },
      {
        fragments: ["the database is damaged"],
        cause: "an image has failed its check",
        waysOut: ["replace"],
        advice: "replace the server that has made it",
      },
      {
        fragments: ["may have succeeded before a later leader recorded its failure"],
        cause: "a command that may have succeeded threw on a later leader",
        waysOut: ["check-clients", "replace"],
        advice:
          "see whether a client relies on that command. Replace the server if its stored " +
          "machine has it",
      },
    ],
  },
  unopened: {
    forbids: EVERYTHING,
    isFinal: true,
    cases: [
      {
        fragments: ["do not start this server from it", "the checksum does not match"],
        cause: "damaged or lost data",
        waysOut: ["replace"],
        advice: "replace it",
      },
      {
        fragments: [
          "it belongs to … give the right directory",
          "it holds … give an empty directory",
        ],
        cause: "the wrong directory",
        waysOut: ["own-directory"],
        advice: "give the right one",
      },
      {
        fragments: ["another process has it open"],
        cause: "the server runs already, or the directory is that of another",
        waysOut: ["stop-copy", "own-directory"],
        advice: "stop the other process, or give the right directory",
      },
      {
        fragments: [
          "the stored machine belongs to",
          "the stored machine has applied entry",
          "the stored machine is at entry",
        ],
        cause: "the machine's files are of another server, or do not fit the log",
        waysOut: ["own-directory", "replace"],
        advice: "give it its own, latest files and directory, or replace it",
      },
      {
        fragments: [
          "start this server with the state machine that made it",
          "is in force, and this one has version",
        ],
        cause: "its machine cannot restore its snapshot",
        waysOut: ["right-code"],
        advice: "start it with the machine that made the snapshot",
      },
      {
        fragments: ["its format is"],
        cause: "a later release has written it",
        waysOut: ["upgrade"],
        advice: "use that release",
      },
    ],
  },
};
