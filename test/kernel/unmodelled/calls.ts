/** A valid call of each function of `quorate/kernel`, and what it may do with a variant. */
import { isDeepStrictEqual } from "node:util";
import * as kernel from "quorate/kernel";
import { arrival, command, deepFreeze, type Result } from "../build.ts";
import {
  config,
  configuration,
  durable,
  EVENTS,
  entries,
  MESSAGES,
  STATES,
  snapshot,
} from "./samples.ts";

export interface Call {
  readonly title: string;
  readonly exported: unknown;
  /** The arguments that a host makes. Only the kernel makes states and logs. */
  readonly args: readonly unknown[];
  readonly run: (args: readonly unknown[]) => unknown;
  readonly mayThrow: (args: readonly unknown[]) => boolean;
  /** Whether a result other than that of the valid call does no harm. */
  readonly isHarmless: (result: unknown, args: readonly unknown[]) => boolean;
}

function call<A extends unknown[], R>(
  exported: (...args: A) => R,
  args: NoInfer<A>,
  isHarmless: (result: R, args: A) => boolean = () => false,
): Call {
  return {
    title: exported.name,
    exported,
    args: deepFreeze(args),
    run: (given) => exported(...(given as A)),
    mayThrow: () => true,
    isHarmless: (result, given) => isHarmless(result as R, given as A),
  };
}

/** A call whose first argument the kernel has made. */
function callOn<Own, A extends unknown[], R>(
  exported: (own: Own, ...args: A) => R,
  own: NoInfer<Own>,
  args: NoInfer<A>,
  isHarmless?: (result: R, args: A) => boolean,
): Call {
  const bound = (...given: A): R => exported(deepFreeze(own), ...given);
  return { ...call(bound, args, isHarmless), title: exported.name, exported };
}

function validation(validate: (value: unknown) => string | null, value: unknown): Call {
  const run = ([given]: readonly unknown[]): unknown =>
    validate(given) === null ? given : "refused";
  return {
    ...call(validate, [value]),
    run,
    mayThrow: () => false,
    isHarmless: (it) => it === "refused",
  };
}

export function isRefusal(before: kernel.State, { state, effects }: Result): boolean {
  const saysWhy = effects.length === 1 && ["ignored", "reject"].includes(effects[0]!.kind);
  return saysWhy && isDeepStrictEqual(state, before);
}

export const ALL_EVENTS = [...Object.values(EVENTS), ...Object.values(MESSAGES).map(arrival)];

const steps: Call[] = Object.entries(STATES).flatMap(([name, state]) =>
  ALL_EVENTS.map((event) => ({
    ...call(
      (it: kernel.Event) => kernel.step(config, deepFreeze(state), it),
      [event],
      (it) => isRefusal(state, it),
    ),
    title: `${event.kind === "message" ? event.message.kind : event.kind} to a ${name}`,
    exported: kernel.step,
    mayThrow: ([it]) => (it as Partial<kernel.Event>).kind === undefined,
  })),
);

/** `step` gets the settings of `recover`. An accepted limit must act as `Infinity`. */
function actsAsModelled(settings: kernel.KernelConfig): boolean {
  const isHuge = (name: string, value: unknown) =>
    name.startsWith("max") && Number(value) >= 2 ** 53;
  const modelled: Record<string, unknown> = { ...settings };
  for (const [name, value] of Object.entries(settings)) {
    if (isHuge(name, value)) modelled[name] = Infinity;
    else if (typeof value === "number" && !Number.isSafeInteger(value)) return false;
  }
  const results = (it: kernel.KernelConfig) =>
    ALL_EVENTS.map((event) => kernel.step(it, STATES["leader that writes"]!, event));
  return isDeepStrictEqual(results(settings), results(kernel.kernelConfig("n1", modelled)));
}

/** Returns the settings that `recover` has accepted. */
function recoverWith(settings: kernel.KernelConfig): kernel.KernelConfig {
  kernel.recover(settings, durable);
  return settings;
}

const { state } = kernel.recover(config, durable);
const { log } = state;
const heartbeat = MESSAGES["heartbeat-request"];
const install = { ...MESSAGES["install-snapshot-request"], to: "n3", snapshot };
const write: kernel.PersistEffect = {
  ...durable,
  kind: "persist",
  snapshot: null,
  replaceFrom: 6,
  entries: [],
  lastIndex: 5,
  lastTerm: 2,
};

const saysNo = (answer: unknown): boolean => answer === false || answer === null;
const cannotStart = (stored: kernel.Durable): boolean => kernel.validateDurable(stored) !== null;
/** A log does not read payloads, and no state gets the log that a host has made. */
const hasSameTerms = (it: kernel.Log): boolean =>
  kernel.lastIndex(it) === 6 && kernel.lastTerm(it) === 2;
/** Such a query has no time to validate. It invents no name, and no state gets its argument. */
const namesMembers = (names: readonly string[], [given]: [kernel.Configuration, string]): boolean =>
  kernel.validateConfiguration(given) !== null &&
  names.every((id) => id === undefined || kernel.isMember(configuration, id));

function isReportRefused(transfer: kernel.SnapshotTransfer): boolean {
  const sending = STATES["leader that sends a snapshot"]!;
  return isRefusal(sending, kernel.step(config, sending, { kind: "snapshot-sent", ...transfer }));
}

export const CALLS: readonly Call[] = [
  ...steps,
  callOn(kernel.recover, config, [durable]),
  callOn(kernel.recover, config, [kernel.initialDurable({ ...configuration, voters: [] })]),
  { ...call(recoverWith, [config], actsAsModelled), exported: kernel.recover },
  call(kernel.kernelConfig, ["n1", config], actsAsModelled),
  validation(kernel.validateConfiguration, configuration),
  validation(kernel.validateDurable, durable),
  ...Object.values(MESSAGES).map((it) => validation(kernel.validateMessage, it)),

  // These pass a value on, to a function that refuses it.
  call(kernel.initialDurable, [configuration], cannotStart),
  call(kernel.durableAfter, [durable, write], cannotStart),
  call(
    kernel.durableAfter,
    [durable, { ...write, snapshot, replaceFrom: 3, entries }],
    cannotStart,
  ),
  call(kernel.promiseOf, [{ leasePromise: 9 }], (it) => cannotStart({ ...durable, ...it })),
  call(kernel.transferOf, [install], isReportRefused),
  call(
    kernel.roundOf,
    ["n2", heartbeat.context],
    (context) => kernel.validateMessage({ ...heartbeat, context }) !== null,
  ),

  call(kernel.logAfter, [2, 1]),
  callOn(kernel.appendEntries, log, [[command(6, 2)]], hasSameTerms),
  callOn(kernel.compactTo, log, [4]),
  callOn(kernel.truncateAfter, log, [4]),
  callOn(kernel.entriesBetween, log, [3, 4], (it, [from, to]) => from > to && it.length === 0),
  callOn(kernel.termAt, log, [4]),
  callOn(kernel.hasEntry, log, [4, 2], saysNo),

  // These only compare a number, so its neighbour among the integers has the same answer.
  callOn(kernel.isLogUpToDate, log, [4, 2], (_, [index, term]) => index >= 5 || term > 2),
  callOn(
    kernel.configurationAt,
    state.configurations,
    [4],
    (it, [index]) => it.index === 2 && index < 4,
  ),

  // No gap makes a quorum, a voter or a lease.
  call(kernel.isQuorum, [configuration, ["n1", "n3"]]),
  call(kernel.isVoter, [configuration, "n4"]),
  call(kernel.isMember, [configuration, "n5"]),
  call(kernel.isJoint, [configuration]),
  call(kernel.leaseRequestOf, [heartbeat], saysNo),
  call(kernel.otherMembers, [configuration, "n1"], namesMembers),
  call(kernel.otherVoters, [configuration, "n1"], namesMembers),
];

/** These take only a state or a log, and at most a name. */
export const WITHOUT_PLACES: readonly unknown[] = [
  kernel.baseIndex,
  kernel.lastIndex,
  kernel.lastTerm,
  kernel.configurationOf,
  kernel.latestConfiguration,
  kernel.mayCampaign,
];
