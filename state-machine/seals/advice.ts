/** What a server says when its seal is wrong: the finding, the possible causes, and the way out. */
import type { LogIndex, ServerId } from "../../kernel/index.ts";

/** The steps that differ between kinds of servers. */
export interface Remedies {
  /** How to change `apply` without changing old results. */
  readonly change: string;
  /** How to get the leader's state into a snapshot. */
  readonly save: string;
  /** How to replace a server by an empty one. */
  readonly replace: string;
}

/** Where a state differs, such as "`state.total`". */
export interface Finding {
  readonly at: LogIndex;
  readonly what: string;
}

export interface Fault extends Finding {
  /** What it differs from: its own stored seal, that of a majority, or only the leader's. */
  readonly from: "stored" | "majority" | "leader";
  /** It has acknowledged results that the others lack. */
  readonly hasLed?: boolean;
}

const STORED = "is not what it was before this replay of the log";
const HAS_LED =
  ". Keep its old data: it has led, so clients may hold results that only this server has";
const CAUSES =
  "The cause may be other code in `apply` or another `initial` or schema; a clock, chance or a " +
  "local setting in `apply`; or a reader that has changed the state";

export function findingText({ at, what, from }: Fault): string {
  const other = {
    stored: STORED,
    majority: "differs from that of a majority",
    leader: "differs from the leader's, and no majority agrees",
  }[from];
  return `after entry ${at}, ${what} ${other}. ${CAUSES}`;
}

export function refusalText(fault: Fault, { change, save, replace }: Remedies): string {
  const accept = `start with \`rewriteHistory: ${fault.at}\``;
  const wayOut = {
    stored:
      `To keep the old results, start the earlier code again, and ${change}. ` +
      `To accept the new results, ${accept}. In a cluster, servers with other snapshots may then ` +
      "differ, and must be replaced",
    majority: `Restart this server with the code of the others. If it differs again, ${replace}`,
    leader:
      `Fix the code, ${save}, and restart the leader. Then take each other server, ${replace}. ` +
      `If the leader is lost, ${accept} on the one server whose state shall stand`,
  }[fault.from];
  return `${findingText(fault)}. ${wayOut}${fault.hasLed ? HAS_LED : ""}`;
}

/** For a server that goes on, because its difference may be older than seals. */
export function oldDifferenceText(fault: Fault, { save, replace }: Remedies): string {
  const steps =
    ` Fix that, let the server whose state is right lead, and ${save}. ` +
    `Then take each server that differs, ${replace}.`;
  const rest = "It goes on serving, because it has not agreed once yet";
  return `${findingText(fault)}.${fault.from === "stored" ? "" : steps} ${rest}`;
}

const IF_HARMLESS = "If equal states can have different texts, pass the option `digest`";

export function otherTextAlarm(at: LogIndex): string {
  const what = "the text of its snapshot differs from the leader's, though no recent response does";
  return `after entry ${at}, ${what}. ${IF_HARMLESS}. Otherwise replace the wrong server`;
}

export function replayedTextAlarm(at: LogIndex): string {
  const what = `the text of its snapshot ${STORED}, though the recent responses are`;
  const otherwise = "Otherwise old commands have new results: start the earlier code again";
  return `after entry ${at}, ${what}. ${IF_HARMLESS}. ${otherwise}`;
}

export const REBUILT = "It has rebuilt its state from its log";
export const NOT_REBUILT = "Its log gives yet another state, so it keeps this one";
const ONLY_APPLY = "Let only `apply` write to the state, even to sort it or to fill a cache";

export function readerAlarm({ at, what }: Finding, result: string): string {
  const finding = `after entry ${at}, ${what} has changed outside \`apply\`, probably in a reader`;
  return `${finding}. ${result}. ${ONLY_APPLY}`;
}

export function mendedAlarm({ at, what }: Finding): string {
  const finding = `after entry ${at}, ${what} differed from that of a majority`;
  return `${finding}, probably through a reader. ${REBUILT}. ${ONLY_APPLY}`;
}

export function peersAlarm(peers: readonly ServerId[]): string {
  return `its state differs from that of ${peers.join(", ")}. Their status has the way out`;
}

export const IS_OLD =
  "its data comes from a release without seals, so it only raises alarms until it has agreed once";
