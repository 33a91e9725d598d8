/**
 * In two places the checker itself compares values, so an order can matter although no function
 * reads it. With `mergeEqual`, only one of two equal messages arrives. And for fairness, an input
 * that leaves an equal state is no step.
 */
import type { AnyProtocol } from "../engine/auxiliary-state.ts";
import { OrderError } from "../protocol/plain-data.ts";
import type { Packet, ProtocolBounds } from "../protocol/protocol.ts";
import { encode, isEqual, isIdentical } from "../search/canonical.ts";

/** The protocol's `step`, which throws an `OrderError` where such a comparison would be wrong. */
export function guardedStep(given: AnyProtocol, bounds: ProtocolBounds): AnyProtocol["step"] {
  const hasGoals = Object.keys(given.eventually ?? {}).length > 0;
  const dropsEqual = bounds.mergeEqual === true && bounds.network !== "unordered-duplicating";
  const firstOrders = new Map<string, unknown>();
  const send = (packet: Packet<unknown>): void => {
    const text = encode(packet);
    if (!firstOrders.has(text)) firstOrders.set(text, packet.message);
    if (isIdentical(firstOrders.get(text), packet.message)) return;
    throw new OrderError("bounds.mergeEqual would merge two messages that differ in an order");
  };
  if (dropsEqual) given.packets?.forEach(send);
  return (name, process, event) => {
    const reaction = given.step(name, process, event);
    if (reaction === null) return null;
    const { next, sent = [] } = reaction;
    if (dropsEqual) for (const sending of sent) send({ ...sending, from: name });
    const mayBeIdle = hasGoals && event.kind === "input" && sent.length === 0;
    if (mayBeIdle && isEqual(next, process) && !isIdentical(next, process)) {
      throw new OrderError("it changes only an order, and fairness must count that as a step");
    }
    return reaction;
  };
}
