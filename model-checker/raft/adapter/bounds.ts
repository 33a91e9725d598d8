/** The bounds of a check through an adapter, and the inputs that they allow. */
import type { Bounds } from "../model/bounds.ts";
import type { Input } from "./actions.ts";
import { lastIndexOf, snapshotIndexOf } from "./views.ts";
import type { Feature, Greeting, LocalEvent, Start, View } from "./wire.ts";

export const ADAPTER_BOUNDS = [
  "servers",
  "joining",
  "terms",
  "log",
  "proposals",
  "messages",
  "crashes",
  "snapshots",
  "changes",
  "reads",
  "disconnections",
  "duplications",
  "loss",
  "heartbeats",
  "network",
  "preVote",
] as const;

export type AdapterBounds = Pick<Bounds, (typeof ADAPTER_BOUNDS)[number]>;

/** What decides the meaning of a run. A trace stores it. */
export interface Setup extends Pick<Bounds, "servers" | "joining" | "network" | "preVote"> {
  /** Whether links can break, or the members change. */
  readonly hasResets: boolean;
  readonly hasChanges: boolean;
  /** Whether warnings count as violations. */
  readonly isStrict: boolean;
  readonly supports: readonly Feature[];
}

export function setupOf(bounds: AdapterBounds, { supports }: Greeting, isStrict: boolean): Setup {
  const { servers, joining, network, preVote, disconnections, changes } = bounds;
  const hasResets = network === "fifo" && disconnections > 0;
  const hasChanges = changes.length > 0;
  return { servers, joining, network, preVote, hasResets, hasChanges, isStrict, supports };
}

export function namesOf({ servers, joining }: Pick<Setup, "servers" | "joining">): string[] {
  const names: string[] = [];
  while (names.length < servers + joining) names.push(`n${names.length + 1}`);
  return names;
}

/** A joining server starts without a configuration. */
export function startOf(setup: Setup, server: string): Start {
  const voters = namesOf(setup).slice(0, setup.servers);
  return { voters: voters.includes(server) ? voters : [], preVote: setup.preVote };
}

/** `given`, with defaults for the rest. Random runs use all that the adapter supports. */
export function boundsFor(
  { supports, network: usual }: Greeting,
  given: Partial<AdapterBounds>,
  isRandom: boolean,
): AdapterBounds {
  const network = given.network ?? usual;
  const withFeature = (feature: Feature, count: number): number =>
    supports.includes(feature) ? count : 0;
  const servers = given.servers ?? 3;
  const small: AdapterBounds = {
    servers,
    joining: 0,
    terms: 2,
    log: 3,
    proposals: 1,
    // Room for the requests of two candidates.
    messages: Math.max(1, 2 * (servers - 1)),
    crashes: 0,
    snapshots: 0,
    changes: [],
    reads: 0,
    disconnections: 0,
    duplications: 0,
    loss: network !== "fifo",
    heartbeats: false,
    network,
    preVote: false,
  };
  if (!isRandom) return { ...small, ...given };
  const unlimited = Number.POSITIVE_INFINITY;
  return {
    ...small,
    ...{ terms: unlimited, log: unlimited, messages: unlimited, proposals: 30 },
    crashes: withFeature("crash", 8),
    snapshots: withFeature("snapshot", 8),
    reads: withFeature("read", 20),
    disconnections: network === "fifo" ? 4 : withFeature("disconnect", 4),
    heartbeats: supports.includes("heartbeat"),
    ...given,
  };
}

/** Why the adapter cannot be checked within `bounds`, or null. */
export function validateAdapterBounds(
  bounds: AdapterBounds,
  { supports }: Greeting,
): string | null {
  const needs: readonly (readonly [boolean, string, Feature])[] = [
    [bounds.crashes > 0, "--crashes", "crash"],
    [bounds.snapshots > 0, "--snapshots", "snapshot"],
    [bounds.reads > 0, "--reads", "read"],
    [bounds.changes.length > 0, "--changes", "configure"],
    [bounds.joining > 0, "--joining", "configure"],
    [bounds.heartbeats, "--heartbeats", "heartbeat"],
    [bounds.preVote, "--pre-vote", "pre-vote"],
    [bounds.disconnections > 0 && bounds.network !== "fifo", "--disconnections", "disconnect"],
  ];
  const lacking = needs.find(([isUsed, , feature]) => isUsed && !supports.includes(feature));
  if (lacking !== undefined) return `${lacking[1]} needs an adapter that supports "${lacking[2]}"`;
  const names = namesOf(bounds);
  if (bounds.servers < 1 || names.length > 9) return "a cluster has 1 to 9 servers";
  if (bounds.proposals + bounds.reads > 1000) return "at most 1000 proposals and reads in all";
  for (const change of bounds.changes) {
    const { voters, learners } = changeOf(change);
    const members = [...voters, ...learners];
    const isValid = members.every((it, i) => names.includes(it) && members.indexOf(it) === i);
    if (!isValid || voters.length === 0) {
      return `the change "${change}" needs a voter, and distinct names among ${names.join(", ")}`;
    }
  }
  return null;
}

function changeOf(text: string): Extract<LocalEvent, { kind: "configure" }> {
  const [voters = [], learners = []] = text
    .replace(/!$/, "")
    .split("+")
    .map((list) => list.split(",").filter((name) => name !== ""));
  return { kind: "configure", voters, learners };
}

/** The requests of clients and operators, by kind. Each is made once, in this order. */
export function requestsOf(bounds: AdapterBounds): ReadonlyMap<string, readonly Input[]> {
  const numbers = (length: number): number[] => Array.from({ length }, (_, i) => i + 1);
  return new Map<string, readonly Input[]>([
    ["propose", numbers(bounds.proposals).map((i) => ({ kind: "propose", command: `c${i}` }))],
    ["read", numbers(bounds.reads).map((i) => ({ kind: "read", read: `r${i}` }))],
    ["configure", bounds.changes.map(changeOf)],
  ]);
}

/** How often the other inputs may happen, by kind. Timeouts are unlimited. */
export function budgetsOf(bounds: AdapterBounds): Readonly<Record<string, number>> {
  return {
    crash: bounds.crashes,
    snapshot: bounds.snapshots,
    disconnect: bounds.disconnections,
    break: bounds.network === "fifo" ? bounds.disconnections : 0,
    heartbeat: bounds.heartbeats ? Number.POSITIVE_INFINITY : 0,
  };
}

/** The inputs other than requests, whatever the budgets are. */
export function timersAndFaults(setup: Setup, server: string): readonly Input[] {
  const peers = namesOf(setup).filter((name) => name !== server);
  const points = (["before-write", "after-write"] as const).filter((at) =>
    setup.supports.includes(`crash-${at}`),
  );
  return [
    { kind: "timeout" },
    { kind: "heartbeat" },
    { kind: "snapshot" },
    ...(["now", ...points] as const).map((at) => ({ kind: "crash", at }) as const),
    ...peers.map((peer) => ({ kind: "disconnect", peer }) as const),
    ...peers.map((peer) => ({ kind: "break", peer }) as const),
  ];
}

/** Whether a server in this state can get `input`. */
export function isEnabled({ kind }: Input, view: View): boolean {
  if (kind === "timeout") return view.role !== "leader";
  if (kind === "snapshot") return view.commit > snapshotIndexOf(view);
  return view.role === "leader" || !["heartbeat", "propose", "configure"].includes(kind);
}

export function isWithin({ terms, log }: AdapterBounds, view: View): boolean {
  return view.term <= terms && lastIndexOf(view) <= log;
}
