/** A network of three servers and their clients, whose links between servers can be broken. */

/** The servers. Server `n1` is the first. */
export const IDS: readonly string[] = ["n1", "n2", "n3"];
/** The cluster's name. */
export const CLUSTER = "partitions";

/**
 * The state of a one-way link: it delivers; is throttled, so that packets queue and overflow; drops
 * silently; or is down, which the sender notices.
 */
export type Link = "open" | "slow" | "silent" | "down";

/** A network that servers run in. */
export interface Network {
  /** The bootstrap members, as `--members` has them. */
  readonly members: string;
  /** Where clients reach each server, in order. */
  readonly urls: readonly string[];
  /** The command prefix that runs a server on its host. */
  readonly prefix: (id: string) => readonly string[];
  /** The flags of one server that are about where it listens and how peers speak. */
  readonly flags: (id: string, directory: string) => Promise<readonly string[]>;
  /** Sets the state of the link from `from` to `to`. */
  readonly set: (from: string, to: string, link: Link) => void;
  /** How many packets a slow or silent link has lost since it is that; null: nobody knows. */
  readonly lost: (from: string, to: string) => number | null;
}
