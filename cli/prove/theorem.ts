/** The theorem of `spec/cluster/` and `spec/clients/` in plain words, with all that it assumes. */

import { wrapped } from "../../lib/text/format.ts";
import {
  ASSUMPTIONS,
  ASSUMPTIONS_OF_PROGRESS,
  ASSUMPTIONS_WITH_HOST,
  NOT_PROVED_OF_CODE,
} from "../../spec/assumptions.ts";

export const THEOREM = {
  about:
    "Every cluster of this kernel has these properties. That is so for any number of servers, " +
    "terms and entries, with slow writes, crashes, snapshots and changes of members, and however " +
    "messages are lost, delayed, repeated or misdelivered.",
  properties: {
    "Election Safety": "A term has at most one leader.",
    "Leader Append-Only": "A leader only appends to its log, or compacts it.",
    "Log Matching": "Two logs with the same term at an index agree up to there.",
    "Leader Completeness": "A leader has every entry that was committed in an earlier term.",
    "State Machine Safety": "No two servers ever apply different entries at one index.",
    "Once and in order": "Since its last start, a server has applied each entry once, in order.",
    "Linearizable reads": "A read's index covers all that was committed when it was asked.",
  },
  clients: {
    about:
      "If its servers run on host/, and sessions are those of withSessions, it also has these.",
    properties: {
      Validity:
        "Each applied command and configuration was proposed, but for the kernel's own entries.",
      "Answers are true":
        '"Done" is committed, with the response of its index. "Did not happen" is never applied. ' +
        "No request has two answers.",
      "At most once":
        "A command of a session takes effect at most once, and a retry gets its first response " +
        "or a refusal.",
      Linearizability:
        "The order of the log explains all answers to commands and reads, and respects real time.",
    },
  },
  progress: {
    about:
      "From any reachable state, once a quorum of the configurations stays up and connected: " +
      "that is, of the last committed one, and of each later one in the logs of those servers.",
    properties: {
      "A leader can be elected":
        "One of these servers is electable, once those that block a candidate were asked. It " +
        "wins within two undisturbed election timeouts.",
      "Followers catch up":
        "Under a leader that stays, every connected member gets every entry, through probes, " +
        "rejections, windows and snapshots.",
      "Requests finish":
        "A valid proposal is accepted unless a named limit is reached. Each entry is committed " +
        "and applied, each read is answered, and a joint configuration is left.",
      "Timers run":
        "The timers that these need are always started, and host/ fires them. It holds back a " +
        "campaign only for a bounded time.",
    },
  },
  notProved:
    "For progress it is proved that no step raises a rank, and that certain steps lower it. That " +
    "those steps then come, so that the goal is reached in the end, is an argument on paper.",
} as const;

const NAME_COLUMN = 27;

function rowsOf(properties: Readonly<Record<string, string>>): readonly string[] {
  return Object.entries(properties).flatMap(([name, says]) => {
    const [first = "", ...rest] = wrapped(says, NAME_COLUMN, 100);
    return [`  ${name}`.padEnd(NAME_COLUMN) + first.trimStart(), ...rest];
  });
}

export function theoremLines(): readonly string[] {
  const { about, properties, clients, progress, notProved } = THEOREM;
  const paragraphs = [
    wrapped(`Theorem. ${about}`, 0, 96),
    rowsOf(properties),
    [clients.about],
    rowsOf(clients.properties),
    wrapped(progress.about, 0, 96),
    rowsOf(progress.properties),
  ];
  return [...paragraphs.flatMap((it) => [...it, ""]), ...wrapped(notProved, 0, 96)];
}

/** Of any host of the kernel. */
export const ASSUMED: readonly string[] = Object.values(ASSUMPTIONS);
export const ASSUMED_WITH_HOST: readonly string[] = Object.values(ASSUMPTIONS_WITH_HOST);
export const ASSUMED_FOR_PROGRESS: readonly string[] = Object.values(ASSUMPTIONS_OF_PROGRESS);
export const ASSUMED_WITHOUT_HOST: readonly string[] = ASSUMED.filter(
  (it) => !ASSUMED_WITH_HOST.includes(it),
);

export const NOT_PROVED: readonly string[] = Object.values(NOT_PROVED_OF_CODE);

export const TRUSTED: readonly string[] = [
  "The code in spec/cluster/, spec/clients/, spec/liveness/ and spec/rankings/ states the same " +
    "theorem as its English text.",
  "Three arguments are on paper, in the READMEs of the first three folders: the inductions that " +
    "join the conditions, the step to linearizability, and the step from ranks to progress.",
  "The provers' models of JavaScript and TLA+ are right, and so are Z3 and Node.",
  "kernel/vector.ts behaves as a sequence. It is modelled and tested, not proved.",
  "The tables of sessions, in memory and on disk, and the text form of their commands and " +
    "snapshots are also modelled and tested, not proved.",
  "Arguments have their declared types, numbers are integers, and no array has a hole.",
  "Timeouts are whole milliseconds. It is tested, not proved, that hostSettings rounds them.",
  "It is tested, not proved, that step and recover refuse all other events, settings and disks.",
  "Terms and indexes stay below 2^53.",
  "Every call ends, within Node's stack and memory. That is not proved.",
];
