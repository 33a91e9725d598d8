/** The options of an application's runs, and the faults and operations that are drawn from them. */
import { randomIntegers } from "../../lib/tables/random-numbers.ts";
import type { ServerOptions } from "../../shell/server/server-options.ts";
import { assertKnownOptions } from "../../state-machine/known-options.ts";
import { assertInteger } from "../options.ts";
import {
  type ClientOperation,
  type Deployment,
  drawDeployments,
  type Fault,
  type Plan,
} from "../plan.ts";

/** The faults of `applicationProperty`, with their descriptions. */
export const applicationFaultKinds = {
  crash: "a server and its code end, and start again later",
  outage: "all servers crash at once",
  pause: "a server and its code freeze, while the clocks go on",
  "client-pause": "a client freezes, while the clocks go on",
  partition: "one server or all cannot reach their peers, in one direction or in both",
  "leader-change": "the leader is asked to hand leadership over",
  "broken-connection": "half of the clients' calls lose their request or their answer",
  "message-loss": "three of ten messages between servers are lost",
  "message-delay": "messages and calls take up to 300 ms, so later ones overtake them",
  "clock-skew": "the clocks of servers and clients differ, for the whole run",
  "clock-jump": "the clock of a server or a client jumps ahead or back, and is corrected later",
  rollback: "a server returns to the old release during a deployment",
} as const;

export type ApplicationFaultKind = keyof typeof applicationFaultKinds;
export type ApplicationPlan = Plan<ApplicationFaultKind>;
export type ApplicationFault = Fault<ApplicationFaultKind>;

/** All times are milliseconds of virtual time. */
export interface ApplicationOptions<S = unknown> {
  /** How many servers there are: 3. */
  readonly servers?: number;
  /** How many clients work at the same time: 3. */
  readonly clients?: number;
  /** How many operations the clients begin in a run, at most: 60. */
  readonly length?: number;
  /** The faults to inject: names of `applicationFaultKinds`. Default: all. */
  readonly faults?: readonly ApplicationFaultKind[];
  /** The time in which faults begin: 3,000. */
  readonly duration?: number;
  /** How long a fault may last: 20,000. Make it at least four times your longest lease. */
  readonly longestFault?: number;
  /** How long anything may take once the faults have ended: 60,000. */
  readonly timeToRecover?: number;
  /** By how much two clocks differ at most: 500. With 0, they agree. */
  readonly clockSkew?: number;
  /** How far a clock jumps at most: 1,000. With 0, none does. */
  readonly clockJump?: number;
  /**
   * The release of the machine that runs today, or a function that makes it. The servers begin with
   * it, and get the new one while the clients work. Its state may be of another type.
   */
  readonly upgradeFrom?: object | undefined;
  /** Options of `startServer`, for all servers. */
  readonly serverOptions?: Omit<
    ServerOptions<S, unknown>,
    "id" | "peers" | "stateMachine" | "logger" | "onLeader" | "onApplied"
  >;
  /** The token that a failure printed: only that run is made, exactly as it was. */
  readonly replay?: string | undefined;
}

export type Settings = Required<Omit<ApplicationOptions, "replay" | "upgradeFrom">>;

export const allApplicationFaults = Object.keys(
  applicationFaultKinds,
) as readonly ApplicationFaultKind[];

const DEFAULTS: Settings = {
  servers: 3,
  clients: 3,
  length: 60,
  faults: allApplicationFaults,
  duration: 3000,
  longestFault: 20_000,
  timeToRecover: 60_000,
  clockSkew: 500,
  clockJump: 1000,
  serverOptions: {},
};

/** The options with their defaults. Throws RangeError for what makes no sense. */
export function applicationSettingsOf(options: ApplicationOptions<never>): Settings {
  assertKnownOptions("applicationProperty", options, {
    ...DEFAULTS,
    replay: true,
    upgradeFrom: true,
  });
  const given = Object.entries(options).filter(([, value]) => value !== undefined);
  const settings: Settings = { ...DEFAULTS, ...Object.fromEntries(given) };
  for (const [name, value] of Object.entries(DEFAULTS)) {
    const least = name.startsWith("clock") ? 0 : 1;
    if (typeof value === "number") assertInteger(name, Reflect.get(settings, name), least);
  }
  const { faults } = settings;
  if (!Array.isArray(faults)) throw new RangeError('faults: expected a list, such as ["crash"]');
  const unknown = faults.find((it) => !allApplicationFaults.includes(it));
  if (unknown !== undefined)
    throw new RangeError(`faults: there is no ${unknown}; there are ${DEFAULTS.faults.join(", ")}`);
  if (faults.length > 0 && settings.duration < 10 && settings.longestFault < 100)
    throw new RangeError(
      "duration and longestFault: these are milliseconds, and too few for a fault",
    );
  const sizes: Partial<Record<ApplicationFaultKind, number>> = {
    "clock-skew": settings.clockSkew,
    "clock-jump": settings.clockJump,
  };
  return { ...settings, faults: settings.faults.filter((it) => sizes[it] !== 0) };
}

/** How often a kind is drawn, if not once. These stop the user's code halfway through its work. */
const WEIGHTS: Partial<Record<ApplicationFaultKind, number>> = {
  crash: 3,
  outage: 2,
  pause: 4,
  partition: 4,
  "client-pause": 3,
  "broken-connection": 2,
  // These come on top of the others.
  "clock-skew": 0,
  "clock-jump": 0,
  rollback: 0,
};
/** The share of the faults that outlast a lease or a timeout, in percent. */
const LONG_SHARES: Partial<Record<ApplicationFaultKind, number>> = {
  crash: 15,
  pause: 70,
  partition: 70,
  "client-pause": 80,
};
/** Enough for an election. */
const SHORT_FAULT = 1500;
const FAULTS = { least: 2, most: 6 };
/** Most runs draw their faults from at most so many kinds. */
const FEW_KINDS = 3;
/** Clients are busiest from so many milliseconds before a fault begins or ends to so many after. */
const BURST = { before: 60, after: 200 };

/**
 * Swarm testing (Groce et al., 2012): most runs have only a few kinds of faults. Many bugs need one
 * kind twice, or a fault that no crash cuts short, and an even mix of all kinds seldom has that.
 */
function drawFaults(settings: Settings, below: (end: number) => number): ApplicationFault[] {
  const { duration, longestFault } = settings;
  const one = <T>(of: readonly T[]): T => of[below(of.length)] as T;
  const all = settings.faults.flatMap((it) => Array<typeof it>(WEIGHTS[it] ?? 1).fill(it));
  if (all.length === 0) return [];
  const few = below(FEW_KINDS + 1);
  const kinds = few === 0 ? all : Array.from({ length: few }, () => one(all));
  // The longest faults cost the most time, so they share a few runs, in which they overlap.
  const [least, most] = below(4) === 0 ? [0.8, 1] : [0.1, 0.4];
  const count = FAULTS.least + below(FAULTS.most - FAULTS.least + 1);
  return Array.from({ length: count }, () => {
    const kind = one(kinds);
    const lasts =
      below(100) < (LONG_SHARES[kind] ?? 0)
        ? Math.ceil(least * longestFault) + below((most - least) * longestFault)
        : 1 + below(Math.min(SHORT_FAULT, longestFault));
    return { kind, at: below(duration), lasts, pick: below(1_000_000) };
  });
}

/** Each run has skew, and half of them have a jump or two. */
function drawClockFaults({ faults, duration }: Settings, seed: number): ApplicationFault[] {
  const below = randomIntegers(~seed);
  const skew = { kind: "clock-skew", at: 0, lasts: 0, pick: below(1_000_000) } as const;
  const jumps = Array.from({ length: below(4) - 1 }, (): ApplicationFault => {
    const [at, lasts] = [below(duration), 1 + below(duration)];
    return { kind: "clock-jump", at, lasts, pick: below(1_000_000) };
  });
  return [skew, ...jumps].filter(({ kind }) => faults.some((it) => it === kind));
}

function drawRollout({ servers, duration, faults }: Settings, seed: number): readonly Deployment[] {
  const all = drawDeployments(seed, servers, duration, duration / servers);
  const isWanted = ({ kind }: Deployment): boolean => kind === "upgrade" || faults.includes(kind);
  return all.filter(isWanted);
}

/** The times of the plan count from the call of `runClients`. */
export function drawApplicationPlan(
  settings: Settings,
  seed: number,
  deploys = false,
): ApplicationPlan {
  const { servers, clients, length, duration } = settings;
  const below = randomIntegers(seed);
  const one = <T>(of: readonly T[]): T => of[below(of.length)] as T;
  const faults = [...drawFaults(settings, below), ...drawClockFaults(settings, seed)];
  const deployments = deploys ? drawRollout(settings, seed) : [];
  const events = [
    ...faults.filter(({ lasts }) => lasts > 0),
    ...deployments.map(({ at }) => ({ at, lasts: Math.ceil(duration / servers) })),
  ];
  const around = (at: number): number =>
    Math.max(0, at - BURST.before + below(BURST.before + BURST.after));
  const moment = (): number => {
    if (events.length === 0) return below(duration);
    const { at, lasts } = one(events);
    return one([around(at), around(at), at + below(lasts), around(at + lasts), below(duration)]);
  };
  // An operation's time and client choose its random numbers, so no two may have the same.
  const operations = new Map<string, ClientOperation>();
  for (let drawn = 0; drawn < length; drawn++) {
    const [at, client] = [moment(), below(clients)];
    operations.set(`${at} ${client}`, { at, client, command: null });
  }
  const byTime = (a: { at: number }, b: { at: number }): number => a.at - b.at;
  const orders = [...operations.values()].sort(byTime);
  const plan = { seed, servers, leases: false, orders, faults: faults.sort(byTime) };
  return deploys ? { ...plan, deployments } : plan;
}
