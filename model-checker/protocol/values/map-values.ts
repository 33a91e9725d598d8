/** Applies a function to each of the user's values in the checker's own structures. */
import type { ProtocolState } from "../evaluate-properties.ts";

export type Convert = (value: unknown) => unknown;
export type AnyState = ProtocolState<unknown, unknown, unknown>;

export function mapRecord<A, B>(
  record: Readonly<Record<string, A>>,
  convert: (value: A, name: string) => B,
): Readonly<Record<string, B>> {
  return Object.fromEntries(Object.entries(record).map(([name, it]) => [name, convert(it, name)]));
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
