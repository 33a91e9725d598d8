/** The theorem of `spec/cluster/` and `spec/clients/` in plain words, with all that it assumes. */
import { ASSUMPTIONS, ASSUMPTIONS_WITH_HOST } from "../../spec/assumptions.ts";
import { wrapped } from "../../text/format.ts";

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
  notProved: "Liveness is not proved. It is model-checked, within bounds.",
} as const;

const NAME_COLUMN = 24;

function rowsOf(properties: Readonly<Record<string, string>>): readonly string[] {
  return Object.entries(properties).flatMap(([name, says]) => {
    const [first = "", ...rest] = wrapped(says, NAME_COLUMN, 100);
    return [`  ${name}`.padEnd(NAME_COLUMN) + first.trimStart(), ...rest];
  });
}

export function theoremLines(): readonly string[] {
  const { about, properties, clients, notProved } = THEOREM;
  const paragraphs = [
    wrapped(`Theorem. ${about}`, 0, 96),
    rowsOf(properties),
    [clients.about],
    rowsOf(clients.properties),
  ];
  return [...paragraphs.flatMap((it) => [...it, ""]), notProved];
}

/** Of any host of the kernel. */
export const ASSUMED: readonly string[] = Object.values(ASSUMPTIONS);
export const ASSUMED_WITH_HOST: readonly string[] = Object.values(ASSUMPTIONS_WITH_HOST);
export const ASSUMED_WITHOUT_HOST: readonly string[] = ASSUMED.filter(
  (it) => !ASSUMED_WITH_HOST.includes(it),
);

export const TRUSTED: readonly string[] = [
  "spec/cluster/ and spec/clients/ say what these words say, of the theorem and of hosts.",
  "The inductions that join the conditions, and the step to linearizability, are on paper: " +
    "spec/cluster/README.md and spec/clients/README.md.",
  "The provers' models of JavaScript and TLA+ are right, and so are Z3 and Node.",
  "kernel/vector.ts behaves as a sequence. It is modelled and tested, not proved.",
  "So are the tables of sessions, in memory and on disk, and their commands and snapshots as text.",
  "Arguments have their declared types, numbers are integers, and no list has a hole.",
  "A timing is taken for integers. That hostSettings rounds it is tested, not proved.",
  "That step and recover refuse other events, settings and disks is tested, not proved.",
  "Terms and indexes stay below 2^53.",
  "Every call ends, within Node's stack and memory. That is not proved.",
];
