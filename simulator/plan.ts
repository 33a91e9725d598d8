/**
 * A plan holds all that a run depends on besides the machine: the client operations and the faults.
 * It is plain data, so that it can be shrunk, and serialised as a replay token.
 */
import { deflateRawSync, inflateRawSync } from "node:zlib";
import { randomNumbers } from "../lib/tables/random-numbers.ts";
import { callPure } from "../state-machine/purity.ts";
import { allIncidents, drawIncidents, type Incident, type IncidentKind } from "./incidents.ts";

/** The kinds of faults, with their descriptions. */
export const faultKinds = {
  crash: "the process of a server ends, and starts again later",
  "lost-write": "the power of a server fails: a write that is not durable yet is gone",
  "torn-write": "the power fails in the middle of a write: half of it is on the disk",
  "slow-disk": "the writes of a server take 50 to 400 ms",
  partition: "some servers cannot reach the others",
  "message-loss": "three of ten messages are lost, also those of clients",
  "message-delay": "messages take up to 300 ms, so later ones overtake them",
  "message-repeat": "three of ten messages arrive twice",
  "clock-drift": "the clock of a server runs 20 % too fast or too slow",
  "member-change": "servers leave the cluster, or join it",
  "leader-change": "the leader is asked to hand leadership over",
  "settings-change": "servers restart without leases and CheckQuorum, and with shorter timeouts",
  suspend: "the machine of a server sleeps, and its monotonic clock stands still",
  divergence: "one server gets another state, through other code, a reader or a made-up value",
} as const;

export type FaultKind = keyof typeof faultKinds;

export const allFaults = Object.keys(faultKinds) as readonly FaultKind[];

/** One fault, which begins and ends. `K` adds the kinds of another simulation. */
export interface Fault<K extends string = never> {
  readonly kind: FaultKind | K;
  /** When it begins, in milliseconds from the start. */
  readonly at: number;
  /** For how many milliseconds. */
  readonly lasts: number;
  /** Decides which servers it hits. */
  readonly pick: number;
}

/** One request of a client. It starts once the client's earlier operations are done. */
export interface ClientOperation {
  readonly at: number;
  readonly client: number;
  /** A command of the machine, or null for a read of its state. */
  readonly command: string | null;
  /** The command as the schema of `upgradeFrom` writes it into a log. */
  readonly oldShape?: string;
}

type Texts = Pick<ClientOperation, "command" | "oldShape">;

/** An operation of a draft, whose command may depend on the state. See `drafts.ts`. */
export interface DraftOperation extends ClientOperation {
  /** Makes the command of a state. Until then `command` is null. */
  readonly draw?: (state: unknown) => Texts;
  /** The command of the cluster's present state, which the client sends in place of `command`. */
  readonly commandNow?: () => string | null;
}

/** A command in the shapes of two releases. A user's own object cannot pass for one. */
export class TwoShapes {
  readonly command: string;
  readonly oldShape: string;

  constructor(command: string, oldShape: string) {
    this.command = command;
    this.oldShape = oldShape;
  }
}

/** The restart of one server with the other release of the machine. */
export interface Deployment {
  readonly at: number;
  /** The position of the server, from 0. */
  readonly server: number;
  readonly kind: "upgrade" | "rollback";
}

export interface Plan<K extends string = never> {
  /** Decides how long messages and writes take, and which messages are lost. */
  readonly seed: number;
  /** How many servers are voters at first. One more can join. */
  readonly servers: number;
  /** Leaders answer reads under a lease (thesis §6.4.1). */
  readonly leases: boolean;
  /** The workload: client operations, sorted by time. */
  readonly orders: readonly ClientOperation[];
  readonly faults: readonly Fault<K>[];
  /** Only with `upgradeFrom`. After the last, the remaining servers are upgraded. */
  readonly deployments?: readonly Deployment[];
  /** A plan with this list runs on whole servers, and any other on bare drivers. */
  readonly incidents?: readonly Incident[];
}

/**
 * Commands to choose from, or a function that makes one. `random` gives numbers from 0 up to 1, and
 * `now` is the client's time in milliseconds.
 */
export type Commands = readonly string[] | ((random: () => number, now: number) => string);

/** Commands of type `C`. A function gets a recent state as its third argument. */
export type CommandsOf<C, S> =
  readonly C[] | ((random: () => number, now: number, state: NoInfer<S>) => C);

/** A jump of the clients' clock, so that timeouts of minutes and days expire. */
export interface ClockJump {
  readonly at: number;
  readonly by: number;
}

const [SECOND, MINUTE, DAY] = [1000, 60_000, 86_400_000];
/** The sizes of clock jumps, in milliseconds. */
export const CLOCK_JUMPS = [SECOND, 10 * SECOND, MINUTE, 10 * MINUTE, 60 * MINUTE, DAY, 30 * DAY];

/** The time of clients, `at` milliseconds after the start. */
export function clientTime(jumps: readonly ClockJump[], at: number): number {
  return jumps.reduce((time, jump) => time + (jump.at <= at ? jump.by : 0), at);
}

export interface PlanSettings {
  readonly servers: number;
  readonly clients: number;
  readonly commands: CommandsOf<string, unknown>;
  /** How many commands and reads there are. */
  readonly length: number;
  readonly faults: readonly FaultKind[];
  readonly hasUpgrade?: boolean;
  /** Given for a plan of whole servers. */
  readonly incidents?: readonly IncidentKind[] | undefined;
}

/** Milliseconds between two operations, on average. Each run has one of these. */
const PACES = [10, 30, 60];
/** Milliseconds until there is a leader, about. */
const START = 600;
/** The longest fault, in milliseconds. */
export const LONGEST_FAULT = 1500;
/**
 * Faults that do more harm together. Half of the runs have one of these scenarios: a leader is cut
 * off and does not know of the next one, or the members change meanwhile.
 */
const SCENARIOS: readonly (readonly FaultKind[])[] = [
  ["partition"],
  ["partition", "leader-change"],
  ["partition", "clock-drift"],
  ["partition", "member-change"],
  ["partition", "member-change", "message-delay"],
  ["crash", "member-change", "slow-disk"],
];
/** The longest command that a kernel accepts, less what a session adds. */
const MAX_COMMAND_CHARS = 1_000_000;
/** One in this many operations is a read. */
const OPERATIONS_PER_READ = { always: 3, leased: 2 };
/**
 * Milliseconds around the burst, in which half of all operations and faults begin. Clients are busy
 * before the faults, because a leader only holds a lease if it was read recently.
 */
const BURST = { operations: [-300, 1200], faults: [0, 150] } as const;

/** Half of the runs have clock jumps. A separate PRNG leaves the other draws unchanged. */
function drawClockJumps(seed: number, span: number): readonly ClockJump[] {
  const random = randomNumbers(~seed);
  const below = (end: number): number => Math.floor(random() * end);
  const count = random() < 0.5 ? 0 : 1 + below(3);
  return Array.from({ length: count }, () => {
    return { at: below(span), by: CLOCK_JUMPS[below(CLOCK_JUMPS.length)] as number };
  });
}

/** The faults that threaten leases most. */
const LEASE_FAULTS: readonly FaultKind[] = ["settings-change", "suspend"];

/** One of them hits half of the runs at the time `at`. It also has a separate PRNG. */
function drawLeaseFault(seed: number, at: number, faults: readonly FaultKind[]): readonly Fault[] {
  const random = randomNumbers(seed ^ 0x5bd1e995);
  const below = (end: number): number => Math.floor(random() * end);
  const kinds = LEASE_FAULTS.filter((kind) => faults.includes(kind));
  const kind = kinds[below(2 * kinds.length)];
  if (kind === undefined) return [];
  // An even number chooses the leader.
  return [{ kind, at: at + below(40), lasts: LONGEST_FAULT - below(500), pick: 2 * below(500) }];
}

/** It makes a run longer, so only this share of the runs has one. */
const DIVERGENCE_CHANCE = 0.125;

/** It also has a separate PRNG. */
function drawDivergence(
  seed: number,
  span: number,
  faults: readonly FaultKind[],
): readonly Fault[] {
  const random = randomNumbers(seed ^ 0x2545f491);
  const below = (end: number): number => Math.floor(random() * end);
  if (!faults.includes("divergence") || random() >= DIVERGENCE_CHANCE) return [];
  return [{ kind: "divergence", at: below(span), lasts: 1, pick: below(1000) }];
}

/**
 * Some upgrades and rollbacks, then a rolling upgrade, and some rollbacks that may come too late.
 * It also has a separate PRNG.
 */
export function drawDeployments(
  seed: number,
  all: number,
  span: number,
  longestPause = 150,
): readonly Deployment[] {
  const random = randomNumbers(seed ^ 0x27d4eb2f);
  const below = (end: number): number => Math.floor(random() * end);
  const [roll, pause] = [START + below((span - START) / 2), below(longestPause)];
  const trials = Array.from({ length: below(4) }, (): readonly Deployment[] => {
    const [at, server] = [below(roll), below(all)];
    return [
      { at, server, kind: "upgrade" },
      { at: at + 1 + below(roll - at), server, kind: "rollback" },
    ];
  });
  const first = below(all);
  const rolling = Array.from({ length: all }, (_, turn): Deployment => {
    return { at: roll + turn * pause, server: (first + turn) % all, kind: "upgrade" };
  });
  const late = Array.from({ length: below(3) }, (): Deployment => {
    return {
      at: roll + (all - 1) * pause + below(LONGEST_FAULT),
      server: below(all),
      kind: "rollback",
    };
  });
  return [...trials.flat(), ...rolling, ...late].sort((a, b) => a.at - b.at);
}

function generateCommand(generate: () => string): string {
  return callPure(generate, (used) => {
    const instead = "Use its arguments, `random` and `now`: then the same seed gives the same run";
    return new RangeError(`commands: the function uses ${used}. ${instead}`);
  });
}

/** `random < 0.5` is always false, so the user's `random` refuses to be taken for a value. */
function randomForUser(seed: number): () => number {
  const refuse = (): never => {
    const order = "The arguments are (random, now, state)";
    throw new RangeError(`commands: \`random\` is used as a value. Call it: random(). ${order}`);
  };
  return Object.assign(randomNumbers(seed), { [Symbol.toPrimitive]: refuse, toJSON: refuse });
}

export function drawPlan(settings: PlanSettings, seed: number): Plan {
  const { servers, clients, commands, length, faults } = settings;
  const random = randomNumbers(seed);
  const below = (end: number): number => Math.floor(random() * end);
  const one = <T>(of: readonly T[]): T => of[below(of.length)] as T;
  const span = START + length * one(PACES);
  const leases = random() < 0.5;
  // Many bugs show only if several faults meet, and clients are busy then.
  const burst = START + below(span - START);
  const moment = ([first, last]: readonly [number, number]): number =>
    random() < 0.5 ? burst + first + below(last - first) : below(span);
  const jumps = drawClockJumps(seed, span);
  const times = Array.from({ length }, () => moment(BURST.operations)).sort((a, b) => a - b);
  const operations = times.map((at): DraftOperation => {
    const client = below(clients);
    if (below(OPERATIONS_PER_READ[leases ? "leased" : "always"]) === 0) {
      return { at, client, command: null };
    }
    if (typeof commands !== "function") return { at, client, ...textsOf(one(commands)) };
    const ownSeed = below(2 ** 31);
    const draw = (state: unknown): Texts =>
      textsOf(
        generateCommand(() => commands(randomForUser(ownSeed), clientTime(jumps, at), state)),
      );
    return { at, client, command: null, draw };
  });
  // Swarm testing: each run omits some kinds, so that the others also occur alone.
  const common = faults.filter((kind) => !LEASE_FAULTS.includes(kind) && kind !== "divergence");
  const kinds = common.filter(() => random() < 0.5);
  const count = kinds.length === 0 ? 0 : below(Math.ceil(span / 200) + 2);
  const drawn = Array.from({ length: count }, (): Fault => {
    const lasts = 20 + below(LONGEST_FAULT);
    return { kind: one(kinds), at: moment(BURST.faults), lasts, pick: below(1000) };
  });
  const scenarios = SCENARIOS.filter((scenario) => scenario.every((kind) => faults.includes(kind)));
  const scenario = scenarios.length === 0 || random() < 0.5 ? [] : one(scenarios);
  const together = scenario.map((kind): Fault => {
    const lasts = LONGEST_FAULT - below(500);
    // An even number chooses the leader.
    return { kind, at: burst + below(40), lasts, pick: 2 * below(500) };
  });
  const apart = [...drawLeaseFault(seed, burst, faults), ...drawDivergence(seed, span, faults)];
  const all = [...drawn, ...together, ...apart].sort((a, b) => a.at - b.at);
  const upgrade = settings.hasUpgrade && { deployments: drawDeployments(seed, servers + 1, span) };
  const plan = { seed, servers, leases, orders: operations, faults: all, ...upgrade };
  if (settings.incidents === undefined) return plan;
  return { ...plan, incidents: drawIncidents(settings.incidents, span, seed) };
}

export function textsOf(drawn: string | TwoShapes): Texts {
  if (!(drawn instanceof TwoShapes)) return { command: checked(drawn) };
  return { command: checked(drawn.command), oldShape: drawn.oldShape };
}

/** `command`, if a server would take it. Throws RangeError if not. */
function checked(command: string): string {
  const refuse = (why: string): never => {
    throw new RangeError(`commands: ${JSON.stringify(command)?.slice(0, 40)} ${why}`);
  };
  if ((command as unknown) instanceof Promise) return refuse("is a promise: it must not be async");
  if (typeof command === "object") return refuse("is no text: use JSON.stringify");
  if (typeof command !== "string") return refuse("is no text");
  if (!command.isWellFormed()) return refuse("has half of a surrogate pair");
  if (command.length > MAX_COMMAND_CHARS) return refuse(`is longer than ${MAX_COMMAND_CHARS}`);
  return command;
}

/** The first character of a token is its format. Only that of `servers` has incidents. */
const FORMATS = { drivers: "3", servers: "4" };
/** These hold the same plans. But their servers had no seals, and so other logs and messages. */
const EARLIER_FORMATS = { drivers: "1", servers: "2" };

const NOT_REPEATED =
  "this token is from quorate 0.10.0 or earlier. Its requests and faults now meet other timing";

function isEarlier(token: string | undefined): boolean {
  return Object.values(EARLIER_FORMATS).includes(token?.charAt(0) ?? "");
}

/** What the report of a failure must say of the token that was replayed, if there is one. */
export function notesOnToken(token: string | undefined): readonly string[] {
  return isEarlier(token) ? [`This run may not be the one that failed: ${NOT_REPEATED}.`] : [];
}

/** Throws RangeError if a pass of this token's run says nothing of its failure. */
export function assertRepeated(token: string | undefined): void {
  if (!isEarlier(token)) return;
  const advice = "So its pass does not show that the failure is gone. Run without `replay`";
  throw new RangeError(`replay: ${NOT_REPEATED}. ${advice}`);
}

export function tokenOf(plan: Plan<string>): string {
  const { seed, servers, leases, orders: operations, faults, deployments, incidents } = plan;
  const rowOf = ({ kind, at, lasts, pick }: Fault<string>): unknown => [kind, at, lasts, pick];
  const data: unknown[] = [
    seed,
    servers,
    leases ? 1 : 0,
    operations.map(({ at, client, command, oldShape }) =>
      [at, client, command].concat(oldShape ?? []),
    ),
    faults.map(rowOf),
  ];
  const deployed = deployments?.map(({ kind, at, server }) => [kind, at, server]);
  if (incidents) data.push(deployed ?? null, incidents.map(rowOf));
  else if (deployed) data.push(deployed);
  const format = incidents ? FORMATS.servers : FORMATS.drivers;
  return format + deflateRawSync(JSON.stringify(data)).toString("base64url");
}

/** Throws if a row of a token is no fault of these kinds. */
function faultsOf<K>(rows: never[][], kinds: readonly K[]): (Omit<Fault, "kind"> & { kind: K })[] {
  return rows.map((row) => {
    const [kind, at, lasts, pick] = row as unknown as [K, number, number, number];
    const isKnown = kinds.includes(kind) && [at, lasts, pick].every(Number.isFinite);
    if (!isKnown) throw new RangeError("an unknown fault");
    return { kind, at, lasts, pick };
  });
}

/** The plan of a token. Throws RangeError if it is none. */
export function planOf<K extends string = never>(
  token: string,
  moreKinds: readonly K[] = [],
): Plan<K> {
  const wrong = (why: string): RangeError => {
    return new RangeError(`replay: ${why}; copy the whole token that a failure printed`);
  };
  const formats = [FORMATS, EARLIER_FORMATS];
  if (typeof token !== "string" || !formats.flatMap(Object.values).includes(token.charAt(0)))
    throw wrong("this is no token of this version of quorate");
  try {
    const text = inflateRawSync(Buffer.from(token.slice(1), "base64url")).toString();
    const [seed, servers, leases, operations, faults, deployments, incidents] = JSON.parse(text);
    const plan: Plan<K> = {
      seed,
      servers,
      leases: leases === 1,
      orders: operations.map(([at, client, command, oldShape]: never[]) => ({
        at,
        client,
        command,
        ...(oldShape === undefined ? {} : { oldShape }),
      })),
      faults: faultsOf(faults, [...allFaults, ...moreKinds]),
      ...(deployments && {
        deployments: deployments.map(([kind, at, server]: never[]) => ({ kind, at, server })),
      }),
    };
    if (formats.some(({ drivers }) => token.startsWith(drivers))) return plan;
    return { ...plan, incidents: faultsOf(incidents, allIncidents) };
  } catch {
    throw wrong("the token is damaged");
  }
}
