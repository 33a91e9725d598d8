/**
 * What a run explores: the cluster, its network and storage, and how far it may go. A result
 * without its bounds is not a result, so they are plain data and printed with every verdict.
 */
import {
  type Configuration,
  type Durable,
  type Entry,
  initialDurable,
  isMember,
  type KernelConfig,
  kernelConfig,
  noConfiguration,
  type ServerId,
  validateConfiguration,
} from "../../../kernel/index.ts";
import type { KindOfChange, Needs } from "../../../spec/index.ts";
import { openSession, sessionCommand } from "../../../state-machine/index.ts";

/** Everything that decides the state space; `Infinity` only where nothing is exhausted. */
export interface Bounds {
  /** Voters, named n1, n2, ... */
  readonly servers: number;
  /** Learners, named after the voters. */
  readonly learners: number;
  /** Servers that no configuration names at first, named after the learners. */
  readonly joining: number;
  /** No campaign beyond this term. */
  readonly terms: number;
  /** No log longer than this. */
  readonly log: number;
  /** Entries of term 1 that every member has stored at first. */
  readonly stored: number;
  /** Client proposals in all. */
  readonly proposals: number;
  /** Whether clients propose session commands, with retries. */
  readonly sessions: boolean;
  /** Messages in flight at once. */
  readonly messages: number;
  /** Crashes in all. */
  readonly crashes: number;
  /** Snapshots taken in all. */
  readonly snapshots: number;
  /**
   * Membership changes, in the order in which they are asked for, each as `VOTERS+LEARNERS` with
   * commas between names: `n1,n2,n4` or `n1,n2,n3+n4`. With `!` at its end, a change is forced:
   * then the leader does not ask who has answered recently. So a search of forced changes sees
   * more.
   */
  readonly changes: readonly string[];
  /** Leadership transfers asked for in all. */
  readonly transfers: number;
  /** Reads asked for in all. */
  readonly reads: number;
  /** Campaigns on request in all. */
  readonly campaigns: number;
  /** Broken connections that are reported to a leader, in all. */
  readonly disconnections: number;
  /** Messages delivered twice, in all. */
  readonly duplications: number;
  /** Whether losing a message is an action; a message never delivered is lost in any case. */
  readonly loss: boolean;
  /** Whether leaders send heartbeats. */
  readonly heartbeats: boolean;
  /** `fifo`: each link delivers in the order of sending. */
  readonly network: "unordered" | "fifo";
  /**
   * `asynchronous`: a write completes later, and a crash loses what was not yet written.
   * `overtaking`: heartbeat responses also pass writes that only append, as in `quorate/host`.
   */
  readonly storage: "synchronous" | "asynchronous" | "overtaking";
  readonly preVote: boolean;
  readonly checkQuorum: boolean;
  /** Leaders answer reads under a lease (`leaseReads` of the kernel). */
  readonly leaseReads: boolean;
  /**
   * `bounded`: clock drift is bounded, so a follower's promise outlives the lease that rests on it.
   * `free`: it is not.
   */
  readonly clocks: "bounded" | "free";
  /** Characters of commands that a leader holds uncommitted (`maxUncommittedChars`). */
  readonly uncommitted: number;
  /**
   * Characters of commands in one AppendEntries, and in flight to one follower
   * (`maxCharsPerMessage` and `maxCharsInFlight`).
   */
  readonly chars: number;
  /** Reads of one server that may be pending (`maxPendingReads`). */
  readonly pending: number;
  /** AppendEntries in flight to one follower (`maxInFlight` of the kernel). */
  readonly window: number;
  /** Entries in one AppendEntries (`maxEntriesPerMessage` of the kernel). */
  readonly batch: number;
  /** Most commands in one proposal: more than one are a `propose-batch`. Absent: 1. */
  readonly commands?: number;
  /** A leader and one follower confirm that follower's read (`pairReads`). Absent: false. */
  readonly pairReads?: boolean;
  /**
   * `mixed`: a server may also restart with other settings: without leases and CheckQuorum, and
   * with election timeouts that are shorter than a lease. Absent: `same`.
   */
  readonly settings?: "same" | "mixed";
}

/** A small cluster with everything on: the starting point of every scope. */
export const defaultBounds: Required<Bounds> = {
  servers: 3,
  learners: 0,
  joining: 0,
  terms: 2,
  log: 3,
  stored: 0,
  proposals: 1,
  sessions: false,
  messages: 4,
  crashes: 1,
  snapshots: 0,
  changes: [],
  transfers: 0,
  reads: 0,
  campaigns: 0,
  disconnections: 0,
  duplications: 0,
  loss: false,
  heartbeats: true,
  network: "unordered",
  storage: "synchronous",
  preVote: true,
  checkQuorum: true,
  leaseReads: false,
  clocks: "bounded",
  uncommitted: Number.POSITIVE_INFINITY,
  chars: Number.POSITIVE_INFINITY,
  pending: Number.POSITIVE_INFINITY,
  window: 1,
  batch: 2,
  commands: 1,
  pairReads: false,
  settings: "same",
};

/**
 * How `quorate/shell` and `quorate/portable` run the kernel. A test compares these with the
 * settings of both servers. The batch is that of the shell, which is the larger one.
 */
export const serverSettings = {
  preVote: true,
  checkQuorum: true,
  pairReads: true,
  storage: "overtaking",
  window: 64,
  batch: 512,
} as const satisfies Partial<Bounds>;

/** Bounds that are one of a few words. */
export const boundChoices = {
  network: ["unordered", "fifo"],
  storage: ["synchronous", "asynchronous", "overtaking"],
  clocks: ["bounded", "free"],
  settings: ["same", "mixed"],
} as const satisfies { readonly [K in keyof Bounds]?: readonly Bounds[K][] };

/** Bounds that must be at least 1. */
const POSITIVE = ["servers", "terms", "log", "messages", "window", "batch", "pending", "commands"];

/** What is wrong with `bounds`, or null: one sentence naming the bound and its range. */
export function validateBounds(bounds: Bounds): string | null {
  for (const [name, value] of Object.entries(bounds)) {
    if (!Object.hasOwn(defaultBounds, name)) {
      return `there is no bound "${name}"; there are ${Object.keys(defaultBounds).join(", ")}`;
    }
    const range = expectedRange(name as keyof Bounds, value);
    if (range !== null) return `${name} must be ${range}, not ${value}`;
  }
  if (bounds.commands === Number.POSITIVE_INFINITY) return "commands must be a whole number";
  if (serverNames(bounds).length > 9) return "at most 9 servers, learners and joining together";
  for (const text of bounds.changes) {
    const error = validateChange(bounds, text);
    if (error !== null) return `changes: "${text}" ${error}`;
  }
  return null;
}

/** The expected range of the bound `name` if `value` is outside it; else null. */
function expectedRange(name: keyof Bounds, value: unknown): string | null {
  const usual = defaultBounds[name];
  if (typeof usual === "number") {
    const minimum = POSITIVE.includes(name) ? 1 : 0;
    const isWhole = value === Number.POSITIVE_INFINITY || Number.isInteger(value);
    const isRight = isWhole && Number(value) >= minimum;
    return isRight ? null : `a whole number of at least ${minimum}`;
  }
  if (typeof usual === "boolean") return typeof value === "boolean" ? null : "true or false";
  if (typeof usual === "object") return Array.isArray(value) ? null : 'a list like ["n1,n2"]';
  const choices: readonly unknown[] = boundChoices[name as keyof typeof boundChoices];
  return choices.includes(value) ? null : choices.join(" or ");
}

/** Why `text` is no valid membership change, as the rest of a sentence; or null. */
export function validateChange(bounds: Bounds, text: string): string | null {
  const { voters, learners } = targetOf(text);
  const missing = [...voters, ...learners].find((id) => !serverNames(bounds).includes(id));
  if (missing !== undefined) return `names "${missing}", which is no server`;
  return validateConfiguration({ voters, outgoingVoters: [], learners });
}

/** Parses a change: `n1,n2+n3` is the voters n1 and n2 and the learner n3. */
export function targetOf(
  text: string,
): Pick<Configuration, "voters" | "learners"> & { readonly force?: true } {
  const isForced = text.endsWith("!");
  const [voters = "", learners = "", ...rest] = (isForced ? text.slice(0, -1) : text).split("+");
  const names = (list: string): readonly ServerId[] => list.split(",").filter(Boolean);
  const members = { voters: names(voters), learners: [...names(learners), ...rest] };
  return isForced ? { ...members, force: true } : members;
}

/** Whether a leader is asked for a change that it may refuse because servers are silent. */
export function asksWhoAnswered({ changes }: Pick<Bounds, "changes">): boolean {
  return changes.some((text) => !targetOf(text).force);
}

/** The names of all servers: voters, learners, then those that are to join. */
export function serverNames({ servers, learners, joining }: Bounds): readonly ServerId[] {
  const count = servers + learners + joining;
  return Array.from({ length: count }, (_, position) => `n${position + 1}`);
}

/** The configuration with which the cluster is bootstrapped. */
export function bootstrapConfiguration(bounds: Bounds): Configuration {
  const names = serverNames(bounds);
  return {
    voters: names.slice(0, bounds.servers),
    outgoingVoters: [],
    learners: names.slice(bounds.servers, bounds.servers + bounds.learners),
  };
}

/** The initial durable state of a server. `initial` is the `initialDurable` of its kernel. */
export function bootstrapDurable(
  bounds: Bounds,
  id: ServerId,
  initial: typeof initialDurable = initialDurable,
): Durable {
  const bootstrap = bootstrapConfiguration(bounds);
  if (!isMember(bootstrap, id)) return initial(noConfiguration);
  if (bounds.stored === 0) return initial(bootstrap);
  const entries = Array.from({ length: bounds.stored }, (_, i): Entry => {
    return { index: i + 1, term: 1, payload: { kind: "no-op" } };
  });
  return { ...initial(bootstrap), currentTerm: 1, entries };
}

/**
 * A value for every setting of the kernel, also for the optional ones. A check that builds its
 * settings from this type stops compiling when the kernel gets a setting that the check lacks.
 */
export type EverySetting = Omit<Required<KernelConfig>, "id">;

/** The kernel configuration of one server. */
export function kernelConfigOf(bounds: Bounds, id: ServerId): KernelConfig {
  // The commands of this model have a few characters. Random steps try the limit on their length.
  const settings: Omit<EverySetting, "maxCommandChars"> = {
    preVote: bounds.preVote,
    checkQuorum: bounds.checkQuorum,
    leaseReads: bounds.leaseReads,
    maxEntriesPerMessage: bounds.batch,
    maxInFlight: bounds.window,
    maxUncommittedChars: bounds.uncommitted,
    maxCharsPerMessage: bounds.chars,
    maxCharsInFlight: bounds.chars,
    maxPendingReads: bounds.pending,
    pairReads: bounds.pairReads ?? false,
    minimumElectionTimeout: LONG_TIMEOUT,
  };
  const { pairReads, minimumElectionTimeout, ...required } = settings;
  return kernelConfig(id, {
    ...required,
    ...(pairReads && { pairReads }),
    ...(bounds.settings === "mixed" && { minimumElectionTimeout }),
  });
}

/** A minimum election timeout that outlasts a lease, and one that does not. */
export const [LONG_TIMEOUT, SHORT_TIMEOUT] = [2, 1];

/** A server's settings after `restart-other`. */
export function otherSettings(config: KernelConfig): KernelConfig {
  return {
    ...config,
    leaseReads: false,
    checkQuorum: false,
    minimumElectionTimeout: SHORT_TIMEOUT,
  };
}

/** The kinds of the membership changes, if each follows the one before it. */
function kindsOfChanges(bounds: Bounds): readonly KindOfChange[] {
  const targets = [bootstrapConfiguration(bounds), ...bounds.changes.map(targetOf)];
  return targets.slice(1).flatMap(({ voters, learners }, i): readonly KindOfChange[] => {
    const before = targets[i] ?? bootstrapConfiguration(bounds);
    const added = voters.filter((id) => !before.voters.includes(id));
    const gone = before.voters.filter((id) => !voters.includes(id));
    const isLearner = (id: ServerId): boolean => before.learners.includes(id);
    return [
      ...(added.length + gone.length > 0 ? ["changes voters" as const] : []),
      ...(added.some((id) => !isLearner(id)) ? ["adds" as const] : []),
      ...(added.some(isLearner) ? ["promotes" as const] : []),
      ...(gone.some((id) => !learners.includes(id)) ? ["removes" as const] : []),
      ...(gone.some((id) => learners.includes(id)) ? ["demotes" as const] : []),
    ];
  });
}

/** Whether `bounds` allow what a "sometimes" property needs. */
export function meets(bounds: Bounds, needs: Needs): boolean {
  return (
    bounds.servers >= (needs.servers ?? 3) &&
    bounds.terms >= (needs.terms ?? 1) &&
    bounds.proposals >= (needs.proposals ?? 0) &&
    (bounds.commands ?? 1) >= (needs.commands ?? 1) &&
    bounds.crashes >= (needs.crashes ?? 0) &&
    bounds.messages >= (needs.messages ?? 1) &&
    bounds.log >= (needs.log ?? 1) &&
    bounds.snapshots >= (needs.snapshots ?? 0) &&
    bounds.changes.length >= (needs.changes ?? 0) &&
    (needs.changeThat === undefined || kindsOfChanges(bounds).includes(needs.changeThat)) &&
    (asksWhoAnswered(bounds) || !needs.unforced) &&
    bounds.transfers >= (needs.transfers ?? 0) &&
    bounds.reads >= (needs.reads ?? 0) &&
    bounds.campaigns >= (needs.campaigns ?? 0) &&
    bounds.learners >= (needs.learners ?? 0) &&
    bounds.disconnections >= (needs.disconnections ?? 0) &&
    bounds.window >= (needs.window ?? 1) &&
    (bounds.uncommitted < bounds.proposals || !needs.overload) &&
    (bounds.leaseReads || !needs.leaseReads) &&
    (bounds.sessions || !needs.sessions) &&
    (bounds.heartbeats || !needs.heartbeats) &&
    (bounds.preVote || !needs.preVote) &&
    (bounds.checkQuorum || !needs.checkQuorum) &&
    (bounds.storage !== "synchronous" || !needs.asynchronousStorage)
  );
}

/** The name of the n-th read, from 0: r1, r2, ... */
export function readNamed(n: number): string {
  return `r${n + 1}`;
}

/** The n-th command that is proposed, from 0: a, b, c, ..., or one of a session. */
export function commandAt(bounds: Bounds, n: number): string {
  if (bounds.sessions) return SESSION_COMMANDS[n % SESSION_COMMANDS.length] ?? openSession;
  return n < 26 ? String.fromCharCode(97 + n) : `c${n}`;
}

/** The n-th proposal as a batch of `size` commands: a, a2, a3, ... With sessions: retries. */
export function batchAt(bounds: Bounds, n: number, size: number): readonly string[] {
  const first = commandAt(bounds, n);
  return Array.from({ length: size }, (_, i) =>
    i === 0 || bounds.sessions ? first : first + (i + 1),
  );
}

/**
 * Clients that get no response and retry: the latest command, then an older one; and, with at most
 * two sessions, one whose session has expired.
 */
const SESSION_COMMANDS: readonly string[] = [
  openSession,
  sessionCommand(1, 1, "a"),
  sessionCommand(1, 1, "a"),
  sessionCommand(1, 2, "b"),
  sessionCommand(1, 1, "a"),
  openSession,
  sessionCommand(2, 1, "c"),
  sessionCommand(1, 3, "d"),
  openSession,
  sessionCommand(2, 1, "c"),
  sessionCommand(1, 3, "d"),
];
