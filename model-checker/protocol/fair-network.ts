/**
 * The network as `eventually` sees it. A fault may happen, and never has to: so no fault may leave
 * a step enabled that fairness would then demand.
 */
import type { Packet, Protocol, ProtocolAction, ProtocolBounds, Sending } from "./protocol.ts";
import { signed } from "./reference-model.ts";

type Any = Protocol<unknown, unknown, unknown, unknown, unknown, unknown>;

/**
 * For invariants, a duplicating network just keeps every message. Fairness would deliver it again
 * and again, and so retry for the protocol. Here a delivery takes its message away, and one that
 * leaves it is a fault without a limit.
 */
export function withOptionalDuplicates(
  protocol: Any,
  given: ProtocolBounds,
): [Any, ProtocolBounds] {
  if (given.network !== "unordered-duplicating") return [protocol, given];
  const bounds: ProtocolBounds = {
    ...given,
    network: "unordered-non-duplicating",
    mergeEqual: true,
    duplications: Number.POSITIVE_INFINITY,
  };
  const { byzantine = [], messages } = given;
  const forged = byzantine.flatMap((name) => protocol.byzantineMessages?.(name) ?? []);
  const quotable = new Set(forged.flatMap(({ quotes = [] }) => quotes.map(signed)));
  if (quotable.size === 0) return [protocol, bounds];
  // A message can be quoted for ever, so a Byzantine process gets a copy, which never arrives.
  const withCopy = <T extends Sending<unknown>>(from: string, it: T): T[] =>
    quotable.has(signed({ ...it, from })) ? [it, { ...it, to: byzantine[0] }] : [it];
  const remembering: Any = {
    ...protocol,
    packets: (protocol.packets ?? []).flatMap((it: Packet<unknown>) => withCopy(it.from, it)),
    step(name, process, event) {
      const result = protocol.step(name, process, event);
      return result && { ...result, sent: (result.sent ?? []).flatMap((it) => withCopy(name, it)) };
    },
  };
  return [
    remembering,
    messages === undefined ? bounds : { ...bounds, messages: messages + quotable.size },
  ];
}

/**
 * Whether a step that leads back to its state has still done something: it has received a message,
 * or sent one that was in flight already. Fairness must count it, as it would on another network.
 */
export function usesNetwork(
  protocol: Any,
  action: ProtocolAction<unknown, unknown>,
  processOf: (name: string) => unknown,
): boolean {
  if (action.kind !== "input") return action.kind === "deliver";
  const { name, input } = action;
  try {
    return Boolean(protocol.step(name, processOf(name), { kind: "input", input })?.sent?.length);
  } catch {
    // The search for invariants reports a step that throws.
    return false;
  }
}
