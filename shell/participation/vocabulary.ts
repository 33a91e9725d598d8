/** The terms of the table in `reasons.ts`. */

/** What a gate may ask about, with its meaning in the README. */
export const ACTIVITIES = {
  run: "step its kernel, or do any of the following",
  receive: "take messages and snapshots",
  send: "send messages and snapshots",
  persist: "write to its log",
  campaign: "start an election",
  reveal: "give its machine's state to a waiting read, `onApplied`, a snapshot or a peer",
  serve: "take requests",
  transfer: "take a request to transfer leadership",
  forward: "forward requests, or answer stale reads over HTTP; `trouble` in its status says why",
  health: "pass `/health`",
  ready: "pass `/ready`",
} as const;

export type Activity = keyof typeof ACTIVITIES;

export type Reason =
  | "stopped"
  | "quarantined"
  | "hanging"
  | "excluded"
  | "diverged"
  | "late"
  | "isolated"
  | "removed"
  | "blank"
  | "unjoined"
  | "unconfirmed";

export interface Rule {
  readonly forbids: readonly Activity[];
  /** It holds, with its first message, until the process ends. */
  readonly isFinal?: boolean;
}
