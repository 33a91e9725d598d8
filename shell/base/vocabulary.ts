/** The terms of the tables in `reasons.ts` and `codes.ts`. */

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

/** What an operator does, to the server that gives the message unless the name says otherwise. */
export type WayOut =
  | "wait"
  | "restart"
  | "start-others"
  | "add-member"
  /** Empty its directory, and start it with `join`: only if it never took part. */
  | "join"
  /** Empty the directories of the servers that differ, and give all the same `members`. */
  | "same-members"
  | "same-backup"
  | "same-timeout"
  /** Start all servers on new directories, if the cluster never held data. */
  | "empty-all"
  /** Start it with its own, latest data. */
  | "own-directory"
  /** An empty directory, under any name. Without a majority, it means `restore`. */
  | "replace"
  | "restore"
  /** Stop the stray copy, or the other process. */
  | "stop-copy"
  /** Follow the message of the peer that this one names. */
  | "ask-peer"
  | "right-code"
  /** Once the cause of the failed snapshot is gone. */
  | "take-snapshot"
  /** Run the later release, on the server that lacks it. */
  | "upgrade"
  /** Then start the server again. */
  | "mend-disk"
  /** The server goes on by itself then. */
  | "make-room"
  | "check-clients"
  | "stop-and-delete";

export interface Rule {
  readonly forbids: readonly Activity[];
  /** It holds, with its first message, until the process ends. */
  readonly isFinal?: boolean;
}
