/**
 * The reference semantics of `Protocol` and `ProtocolBounds`: explicit states, no caches and no
 * reductions. It is the oracle that the engine must agree with.
 */

import { messageOf } from "../../lib/text/error-message.ts";
import { encode, textOf } from "../search/canonical.ts";
import type { Model } from "../search/reference-search.ts";
import { evaluateProperties, type ProtocolState, type Visit } from "./evaluate-properties.ts";
import { ProtocolError } from "./plain-data.ts";
import type {
  Packet,
  Protocol,
  ProtocolAction,
  ProtocolBounds,
  ProtocolEvent,
  Sending,
  TakenStep,
} from "./protocol.ts";
import { type NamePermutation, namePermutations, textAfter } from "./symmetry.ts";
import { classNameOf, contentOf, isObject } from "./values/packed.ts";

/** The prefix of the violation for a `step` that throws. The error's message follows. */
export const THROWN = "a step throws: ";

/** What an input, a message or a fact is called: by its discriminant, its class, or its text. */
export function kindOf(value: unknown): string {
  const kind = isObject(value)
    ? (value["kind"] ?? value["type"] ?? value["_tag"] ?? classNameOf(value) ?? value)
    : value;
  return typeof kind === "string" ? kind : encode(kind);
}

/** The key that `bounds.inputs` knows an input by. One without a `kind` may be named in full. */
export function budgetOf({ inputs }: ProtocolBounds, input: unknown): string {
  if (!isObject(input) || "kind" in input) return kindOf(input);
  if (inputs === undefined) return encode(input);
  const content = contentOf(input);
  const [text, kind] = [encode(content), kindOf(content)];
  return countOf(inputs, text) === undefined && countOf(inputs, kind) !== undefined ? kind : text;
}

/** A crash and its restart, as properties over steps see it. */
export function crashStep<P, M, I, F>(name: string, before: P, next: P): TakenStep<P, M, I, F> {
  const event = { kind: "input", input: "crash" as I } as const;
  return { name, before, event, next, sent: [], seen: [], isCrash: true };
}

/**
 * All behaviours of a protocol over plain data; with `symmetry`, up to permutations within its
 * symmetry sets. For `isForLiveness`, see `hasLossSteps`.
 */
export function referenceModel<P, M, I, F, H, V>(
  protocol: Protocol<P, M, I, F, H, V>,
  bounds: ProtocolBounds,
  symmetry = true,
  isForLiveness = false,
): Model<Visit<P, M, H>, ProtocolAction<M, I>> {
  const { byzantine = [], network = "unordered-non-duplicating" } = bounds;
  const honest = Object.keys(protocol.processes).filter((name) => !byzantine.includes(name));
  const texts = symmetriesOf(protocol, bounds, symmetry).map((names) =>
    textAfter(names, protocol.rename?.bind(protocol)),
  );
  const context = {
    protocol,
    bounds,
    network,
    honest,
    mayLose: hasLossSteps(bounds, isForLiveness),
    ...byzantineMessagesOf(protocol, bounds, honest),
  };
  // For liveness, `withOptionalDuplicates` keeps what may be quoted.
  if (context.quotable.size > 0 && network !== "unordered-duplicating" && !isForLiveness) {
    throw new ProtocolError(
      `Byzantine messages with quotes need the network "unordered-duplicating", not "${network}"`,
    );
  }
  const beginning = initialStateOf(protocol, bounds);
  const initial = { ...beginning, packets: beginning.packets.filter(isRelevant(context)) };
  return {
    initial: [evaluateProperties(protocol, honest, initial, null)],
    *steps({ state }) {
      for (const move of [networkSteps, byzantineSends, processSteps]) {
        for (const [action, visit] of move(context, state)) {
          if (visit !== null) yield [action, visit];
        }
      }
    },
    violation: ({ violated }) => violated,
    sometimes: Object.fromEntries(
      Object.keys(protocol.sometimes ?? {}).map((name) => [
        name,
        ({ reached }) => reached.includes(name),
      ]),
    ),
    encode: ({ state }) => texts.map((it) => textOfState(state, network, it)).sort()[0] ?? "",
  };
}

function initialStateOf<P, M, I, F, H, V>(
  { processes, packets = [], history }: Protocol<P, M, I, F, H, V>,
  bounds: ProtocolBounds,
): ProtocolState<P, M, H> {
  const { byzantine = [] } = bounds;
  const honest = Object.entries(processes).filter(([name]) => !byzantine.includes(name));
  return {
    processes: Object.fromEntries(honest),
    packets: inNetwork(packets, bounds),
    history: (history?.initial ?? null) as H,
    spent: {},
  };
}

function textOfState<P, M, H>(
  { processes, packets, history, spent }: ProtocolState<P, M, H>,
  network: ProtocolBounds["network"],
  textOf: (value: unknown) => string,
): string {
  const named = Object.entries(processes).map(([name, it]) => textOf(name) + textOf(it));
  const inFlight =
    network === "fifo" ? byLink(packets, textOf).map(textOf) : packets.map(textOf).sort();
  return [...named.sort(), textOf(history), textOf(spent), ...inFlight].join();
}

/** The permutations within the symmetry sets that fix the initial state and the budgets. */
export function symmetriesOf<P, M, I, F, H, V>(
  protocol: Protocol<P, M, I, F, H, V>,
  bounds: ProtocolBounds,
  symmetry: boolean,
): readonly NamePermutation[] {
  const beginning = initialStateOf(protocol, bounds);
  const textAs = (names: NamePermutation): string =>
    textOfState(beginning, bounds.network, textAfter(names, protocol.rename?.bind(protocol)));
  const all = namePermutations(symmetry ? (protocol.symmetry ?? []) : [], bounds.byzantine);
  const text = textAs(new Map());
  // Under a faulty `rename`, even the identity may change the state. But no group may be empty.
  if (textAs(all[0] as NamePermutation) !== text) return [new Map()];
  // A budget for an input that is, or holds, a name sets that process apart.
  const budgets = Object.keys(bounds.inputs ?? {});
  const isLimited = (name: string): boolean =>
    budgets.some((kind) => kind === name || kind.includes(encode(name)));
  const keepsBudgets = (names: NamePermutation): boolean =>
    [...names].every(([from, to]) => from === to || !isLimited(from));
  return all.filter((names) => keepsBudgets(names) && textAs(names) === text);
}

/** Whether messages may be lost. */
export function losesMessages({ network, loss }: ProtocolBounds): boolean {
  return network === "fifo" ? loss === true : loss !== false;
}

/**
 * Whether a loss is a step. A duplicating network keeps every message, and to an invariant a lost
 * one just never arrives. But a run that misses a goal shows its losses.
 */
export function hasLossSteps(bounds: ProtocolBounds, isForLiveness: boolean): boolean {
  return losesMessages(bounds) && (isForLiveness || bounds.network !== "unordered-duplicating");
}

/** Whether equal messages in flight count as one. A duplicating network cannot distinguish them. */
export function mergesEqual({ network, mergeEqual = false }: ProtocolBounds): boolean {
  return network === "unordered-duplicating" || (network !== "fifo" && mergeEqual);
}

/** The number for `item`, which may be a name that every object inherits, such as `toString`. */
export function countOf(
  counts: Readonly<Record<string, number>> | undefined,
  item: string,
): number | undefined {
  return counts !== undefined && Object.hasOwn(counts, item) ? counts[item] : undefined;
}

/** Everything that does not change during a search. */
interface Context<P, M, I, F, H, V> {
  readonly protocol: Protocol<P, M, I, F, H, V>;
  readonly bounds: ProtocolBounds;
  readonly network: NonNullable<ProtocolBounds["network"]>;
  readonly honest: readonly string[];
  readonly mayLose: boolean;
  readonly byzantineMessages: readonly {
    readonly packet: Packet<M>;
    readonly quotes: readonly string[];
  }[];
  /** A quotable message stays in the network, even if only Byzantine processes receive it. */
  readonly quotable: ReadonlySet<string>;
}

/** Actions with their successors; null: the action is disabled. */
type Moves<P, M, I, H> = Iterable<readonly [ProtocolAction<M, I>, Visit<P, M, H> | null]>;

function byzantineMessagesOf<P, M, I, F, H, V>(
  protocol: Protocol<P, M, I, F, H, V>,
  { byzantine = [] }: ProtocolBounds,
  honest: readonly string[],
): Pick<Context<P, M, I, F, H, V>, "byzantineMessages" | "quotable"> {
  const byzantineMessages = byzantine.flatMap((from) =>
    (protocol.byzantineMessages?.(from) ?? [])
      .filter(({ to }) => honest.includes(to))
      .map(({ to, message, quotes = [] }) => ({
        packet: { from, to, message },
        quotes: quotes.map((quoted) => signed(quoted)),
      })),
  );
  const quotable = new Set(byzantineMessages.flatMap(({ quotes }) => quotes));
  return { byzantineMessages, quotable };
}

function* networkSteps<P, M, I, F, H, V>(
  context: Context<P, M, I, F, H, V>,
  state: ProtocolState<P, M, H>,
): Moves<P, M, I, H> {
  const { protocol, bounds, network, honest } = context;
  for (const packet of deliverable(state.packets, network)) {
    const { from, to, message } = packet;
    if (!honest.includes(to)) continue;
    const event = { kind: "message", message, from } as const;
    const rest = { ...state, packets: state.packets.toSpliced(state.packets.indexOf(packet), 1) };
    const left = network === "unordered-duplicating" ? state : rest;
    yield [{ kind: "deliver", ...packet }, take(context, left, to, event)];
    if (context.mayLose) {
      yield [{ kind: "lose", ...packet }, evaluateProperties(protocol, honest, rest, null)];
    }
    const { duplications = 0 } = bounds;
    const again = Number.isFinite(duplications)
      ? spend(state, "duplications", duplications)
      : state;
    if (network !== "unordered-duplicating") {
      yield [{ kind: "duplicate", ...packet }, take(context, again, to, event)];
    }
  }
}

function* byzantineSends<P, M, I, F, H, V>(
  context: Context<P, M, I, F, H, V>,
  state: ProtocolState<P, M, H>,
): Moves<P, M, I, H> {
  const sent = new Set(context.quotable.size === 0 ? [] : state.packets.map(signed));
  for (const { packet, quotes } of context.byzantineMessages) {
    const { from, to, message } = packet;
    if (!quotes.every((quoted) => sent.has(quoted))) continue;
    yield [
      { kind: "lie", ...packet },
      take(context, state, to, { kind: "message", message, from }),
    ];
  }
}

function* processSteps<P, M, I, F, H, V>(
  context: Context<P, M, I, F, H, V>,
  state: ProtocolState<P, M, H>,
): Moves<P, M, I, H> {
  const { protocol, bounds, honest } = context;
  for (const name of honest) {
    const process = state.processes[name] as P;
    for (const input of protocol.inputs?.(name, process) ?? []) {
      const budget = budgetOf(bounds, input);
      const charged = spend(state, budget, countOf(bounds.inputs, budget));
      yield [
        { kind: "input", name, input },
        take(context, charged, name, { kind: "input", input }),
      ];
    }
    const crashed = spend(state, "crashes", bounds.crashes ?? 0);
    if (crashed === null) continue;
    const next = protocol.restart?.(name, process) ?? (protocol.processes[name] as P);
    const processes = { ...state.processes, [name]: next };
    const step = crashStep<P, M, I, F>(name, process, next);
    yield [
      { kind: "crash", name },
      evaluateProperties(protocol, honest, { ...crashed, processes }, step),
    ];
  }
}

/** `state` after one more of `item`, or null where it is used up. */
function spend<S extends { readonly spent: Readonly<Record<string, number>> }>(
  state: S,
  item: string,
  limit: number | undefined,
): S | null {
  if (limit === undefined) return state;
  const used = countOf(state.spent, item) ?? 0;
  return used >= limit ? null : { ...state, spent: { ...state.spent, [item]: used + 1 } };
}

/** The successor under `event`. Null if it is disabled, or if `state` is null. */
function take<P, M, I, F, H, V>(
  context: Context<P, M, I, F, H, V>,
  state: ProtocolState<P, M, H> | null,
  name: string,
  event: ProtocolEvent<M, I>,
): Visit<P, M, H> | null {
  const { protocol, honest } = context;
  const before = state?.processes[name];
  if (state === null || before === undefined) return null;
  let step: ReturnType<typeof protocol.step>;
  try {
    step = protocol.step(name, before, event);
  } catch (error) {
    const why = messageOf(error);
    return { state, violated: THROWN + why, reached: [] };
  }
  if (step === null) return null;
  let history = state.history;
  for (const fact of step.seen ?? []) {
    if (protocol.history === undefined) break;
    const after = protocol.history.after(history, fact, name);
    if (after === null) return null;
    history = after;
  }
  const processes = { ...state.processes, [name]: step.next };
  const next = send(context, { ...state, processes, history }, name, step.sent ?? []);
  return next && evaluateProperties(protocol, honest, next, { ...step, name, before, event });
}

/** `state` with more in flight, or null where that is beyond the bounds. */
function send<P, M, I, F, H, V>(
  context: Context<P, M, I, F, H, V>,
  state: ProtocolState<P, M, H>,
  from: string,
  sent: readonly Sending<M>[],
): ProtocolState<P, M, H> | null {
  const { bounds } = context;
  const known = sent.map((sending) => ({ from, ...sending })).filter(isRelevant(context));
  const inFlight = inNetwork([...state.packets, ...known], bounds);
  return inFlight.length > (bounds.messages ?? Number.POSITIVE_INFINITY)
    ? null
    : { ...state, packets: inFlight };
}

/** Whether an honest process receives the packet, or a Byzantine one may quote it. */
function isRelevant<P, M, I, F, H, V>({ honest, quotable }: Context<P, M, I, F, H, V>) {
  return (packet: Packet<M>): boolean => {
    return honest.includes(packet.to) || quotable.has(signed(packet));
  };
}

/** A message as its sender signs it, without the receiver. */
export function signed({
  from,
  message,
}: {
  readonly from: string;
  readonly message: unknown;
}): string {
  return encode([from, contentOf(message)]);
}

/** Packets as the network holds them: a list on `fifo` links, else a sorted multiset or set. */
function inNetwork<M>(packets: readonly Packet<M>[], bounds: ProtocolBounds): readonly Packet<M>[] {
  if (bounds.network === "fifo") return packets;
  const sorted = packets.toSorted((a, b) => (textOf(a) < textOf(b) ? -1 : 1));
  return mergesEqual(bounds) ? distinct(sorted) : sorted;
}

function distinct<M>(packets: readonly Packet<M>[]): readonly Packet<M>[] {
  return [...new Map(packets.map((packet) => [textOf(packet), packet])).values()];
}

/** Packets sorted by sender and receiver: only the order on each link can be seen. */
function byLink<M>(
  packets: readonly Packet<M>[],
  textOf: (name: string) => string,
): readonly Packet<M>[] {
  const linkOf = ({ from, to }: Packet<M>): string => textOf(from) + textOf(to);
  return packets.toSorted((a, b) => (linkOf(a) < linkOf(b) ? -1 : linkOf(a) > linkOf(b) ? 1 : 0));
}

/** The packets that may arrive next: on `fifo` links, the oldest of each link. */
function deliverable<M>(
  packets: readonly Packet<M>[],
  network: ProtocolBounds["network"],
): readonly Packet<M>[] {
  if (network !== "fifo") return distinct(packets);
  return packets.filter(
    (packet, i) => packets.findIndex((it) => it.from === packet.from && it.to === packet.to) === i,
  );
}
