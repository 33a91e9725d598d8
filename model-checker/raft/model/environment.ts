/**
 * The auxiliary state of a cluster: the used budgets, and the history that properties read. It is a
 * pure fold of the servers' observations, so it is small, and equal for equal observations.
 */
import type { Configuration, Entry, LogIndex, ServerId, Term } from "../../../kernel/index.ts";
import type { CommittedEntry, History, ReadRecord } from "../../../spec/index.ts";
import { sameConfiguration } from "../../../spec/properties/logs.ts";
import { type Bounds, bootstrapConfiguration } from "./bounds.ts";
import { type ClockObservation, leasesAfter, type RunningLease } from "./clocks.ts";

/** An observable effect of a step. */
export type Observation =
  | { readonly kind: "elected"; readonly id: ServerId; readonly term: Term }
  /** A server in `term` newly knows these entries to be committed. */
  | { readonly kind: "committed"; readonly term: Term; readonly entries: readonly Entry[] }
  /** A client asks for a read, is told from which index on it is answered, or is refused. */
  | { readonly kind: "read-asked"; readonly read: string }
  | { readonly kind: "read-ready"; readonly read: string; readonly index: LogIndex }
  | { readonly kind: "read-rejected"; readonly read: string }
  | ClockObservation;

/** The observations that the history records: all but those of clocks. */
export type HistoryObservation = Exclude<Observation, ClockObservation>;

/** The used part of each budget. */
export interface Budget {
  readonly crashes: number;
  readonly proposals: number;
  readonly duplications: number;
  readonly snapshots: number;
  readonly changes: number;
  readonly transfers: number;
  readonly reads: number;
  readonly campaigns: number;
  readonly disconnections: number;
}

/** Budgets, history and clocks. */
export interface Environment {
  readonly budget: Budget;
  readonly history: History;
  /** The lease timers that run, by leader; none where leases are off. */
  readonly leases: readonly RunningLease[];
}

const NOTHING_USED: Budget = {
  crashes: 0,
  proposals: 0,
  duplications: 0,
  snapshots: 0,
  changes: 0,
  transfers: 0,
  reads: 0,
  campaigns: 0,
  disconnections: 0,
};

/** If a kernel has `stored` the first members in another order, the history has that order too. */
export function initialEnvironment(bounds: Bounds, stored?: Configuration): Environment {
  const given = bootstrapConfiguration(bounds);
  const isGiven = stored !== undefined && sameConfiguration(sorted(stored), sorted(given));
  const bootstrap = isGiven ? stored : given;
  const history = { founding: bootstrap, leaders: [], committed: [], reads: [] };
  return { budget: NOTHING_USED, history, leases: [] };
}

function sorted({ voters, outgoingVoters, learners }: Configuration): Configuration {
  return {
    voters: voters.toSorted(),
    outgoingVoters: outgoingVoters.toSorted(),
    learners: learners.toSorted(),
  };
}

/** How much of `item` the bounds allow. */
export function limitOf(bounds: Bounds, item: keyof Budget): number {
  return item === "changes" ? bounds.changes.length : bounds[item];
}

/** The environment after one more of `item` was used, or null where `bounds` allow no more. */
export function spend(
  environment: Environment,
  item: keyof Budget,
  bounds: Bounds,
): Environment | null {
  const used = environment.budget[item];
  if (used >= limitOf(bounds, item)) return null;
  return { ...environment, budget: { ...environment.budget, [item]: used + 1 } };
}

/** The environment after `observations`, in order. */
export function record(
  environment: Environment,
  observations: readonly Observation[],
): Environment {
  return observations.reduce(recordOne, environment);
}

function recordOne(environment: Environment, observation: Observation): Environment {
  switch (observation.kind) {
    case "lease-started":
    case "lease-over":
    case "minimum-election-started":
    case "timers-shortened":
      return { ...environment, leases: leasesAfter(environment.leases, observation) };
    default:
      return { ...environment, history: historyAfter(environment.history, observation) };
  }
}

/** The history after one observation. */
export function historyAfter(history: History, observation: HistoryObservation): History {
  switch (observation.kind) {
    case "elected":
      return { ...history, leaders: withLeader(history.leaders, observation.term, observation.id) };
    case "committed":
      // Followers learn of a commit later, and a replay checks only a history that is new.
      if ((observation.entries.at(-1)?.index ?? 0) <= history.committed.length) return history;
      return { ...history, committed: withCommitted(history.committed, observation) };
    default:
      return { ...history, reads: withRead(history, observation) };
  }
}

/** The first commit at an index defines the entry there. A server that differs violates safety. */
function withCommitted(
  before: readonly CommittedEntry[],
  { entries, term }: Extract<Observation, { kind: "committed" }>,
): readonly CommittedEntry[] {
  const committed = [...before];
  for (const entry of entries) {
    if (entry.index === committed.length + 1) committed.push({ entry, committedInTerm: term });
  }
  return committed;
}

function withLeader(leaders: History["leaders"], term: Term, id: ServerId): History["leaders"] {
  const result = [...leaders];
  while (result.length < term) result.push([]);
  const elected = new Set(result[term - 1]).add(id);
  result[term - 1] = [...elected].sort();
  return result;
}

type ReadObservation = Extract<
  Observation,
  { kind: "read-asked" | "read-ready" | "read-rejected" }
>;

/** Records the commit index at which a read was asked for, and then its outcome. */
function withRead({ reads, committed }: History, observation: ReadObservation): History["reads"] {
  const { read } = observation;
  if (observation.kind === "read-asked") {
    return [...reads, { read, floor: committed.length, outcome: "pending" }];
  }
  return reads.map((record) => (record.read === read ? ended(record, observation) : record));
}

function ended(record: ReadRecord, observation: ReadObservation): ReadRecord {
  const { read, floor, outcome } = record;
  if (outcome !== "pending") return { ...record, outcome: "answered twice" };
  if (observation.kind !== "read-ready") return { read, floor: 0, outcome: "rejected" };
  if (observation.index < floor) return { read, floor, outcome: "stale", index: observation.index };
  return { read, floor: 0, outcome: "answered" };
}
