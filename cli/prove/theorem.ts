/** The theorem of `spec/cluster/theorem.ts` in plain words, with all that it assumes. */
import { ASSUMPTIONS } from "../../spec/assumptions.ts";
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
  notProved: "Leases and liveness are not proved. They are model-checked, within bounds.",
} as const;

export function theoremLines(): readonly string[] {
  const { about, properties, notProved } = THEOREM;
  const rows = Object.entries(properties).map(([name, says]) => `  ${name.padEnd(22)}${says}`);
  return [...wrapped(`Theorem. ${about}`, 0, 96), "", ...rows, "", notProved];
}

export const ASSUMED: readonly string[] = Object.values(ASSUMPTIONS);

export const TRUSTED: readonly string[] = [
  "spec/cluster/ says what these words say, of the theorem and of hosts.",
  "The induction that joins the conditions is argued, and tested: spec/cluster/README.md.",
  "The provers' models of JavaScript and TLA+ are right, and so are Z3 and Node.",
  "kernel/vector.ts behaves as a sequence. It is modelled and tested, not proved.",
  "Arguments have their declared types, numbers are integers, and no list has a hole.",
  "That step and recover refuse other events, settings and disks is tested, not proved.",
  "Terms and indexes stay below 2^53.",
  "Every call ends, within Node's stack and memory. That is not proved.",
];
