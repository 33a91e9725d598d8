/** Applies a function to each of the user's values in the checker's own structures. */
import type { ProtocolState } from "../evaluate-properties.ts";
import type { Property, ProtocolEvent, Reaction, TakenStep } from "../protocol.ts";
import { type Fields, setPlainField } from "./packed.ts";

type AnyEvent = ProtocolEvent<unknown, unknown>;
type AnyReaction = Reaction<unknown, unknown, unknown>;

export type Convert = (value: unknown) => unknown;
export type AnyState = ProtocolState<unknown, unknown, unknown>;

export function mapRecord<A, B>(
  record: Readonly<Record<string, A>>,
  convert: (value: A, name: string) => B,
): Readonly<Record<string, B>> {
  const converted = {};
  for (const name of Object.keys(record))
    setPlainField(converted, name, convert(record[name] as A, name));
  return converted;
}

/** An event, an action or a packet, with its message or its input converted. */
export function mapPayload<T extends object>(carrier: T, convert: Convert): T {
  if ("message" in carrier) return { ...carrier, message: convert(carrier.message) };
  return "input" in carrier ? { ...carrier, input: convert(carrier.input) } : carrier;
}

export function mapState(state: AnyState, convert: Convert): AnyState {
  return {
    ...state,
    processes: mapRecord(state.processes, (it) => convert(it)),
    packets: state.packets.map((it) => mapPayload(it, convert)),
    history: convert(state.history),
  };
}

export function mapSteps<Step extends { readonly action: object; readonly state: AnyState }>(
  steps: readonly Step[],
  convert: Convert,
): readonly Step[] {
  return steps.map((step) => ({
    ...step,
    action: mapPayload(step.action, convert),
    state: mapState(step.state, convert),
  }));
}

/** The first argument of a property's `holds`. */
export function mapSubject(
  over: Property<never, never>["over"],
  subject: unknown,
  convert: Convert,
  convertEvent = (event: AnyEvent): AnyEvent => mapPayload(event, convert),
): unknown {
  if (over === "all" || over === "processes") return mapRecord(subject as Fields, convert);
  if (over !== "step") return convert(subject);
  const step = subject as TakenStep<unknown, unknown, unknown, unknown>;
  const event = convertEvent(step.event);
  return { ...mapReaction(step, convert), before: convert(step.before), event };
}

/** Malformed parts stay as they are, for the contract checks to report. */
export function mapReaction(
  reaction: AnyReaction,
  convert: (value: unknown, where: string) => unknown,
): AnyReaction {
  const next = convert(reaction.next, "next");
  const sent = mapList(reaction.sent, (it) =>
    it?.message === undefined
      ? it
      : { ...it, message: convert(it.message, `the message to ${it.to}`) },
  );
  const seen = mapList(reaction.seen, (fact) => convert(fact, "seen"));
  return { ...reaction, next, ...(sent && { sent }), ...(seen && { seen }) };
}

export function mapList<T>(list: readonly T[] | undefined, convert: (item: T) => T): readonly T[] {
  return Array.isArray(list) ? list.map((it) => convert(it)) : (list as readonly T[]);
}
