/** The reference model as users get it: it also takes Sets, classes and changes in place. */
import type { AnyProtocol } from "../engine/auxiliary-state.ts";
import type { Visit } from "../protocol/evaluate-properties.ts";
import { isCausedBy, NotPlainError } from "../protocol/plain-data.ts";
import type { Protocol, ProtocolAction, ProtocolBounds } from "../protocol/protocol.ts";
import { referenceModel as plainModel } from "../protocol/reference-model.ts";
import { withCaughtAssertions } from "../protocol/throwing-properties.ts";
import { mapPayload, mapState } from "../protocol/values/map-values.ts";
import { PackedProtocol } from "../protocol/values/packed-protocol.ts";
import { explore, type Model } from "../search/reference-search.ts";
import { CheckedProtocol } from "./checked-protocol.ts";
import { validateProtocol } from "./validate-protocol.ts";

/** `explore` throws if only later states show that a protocol needs copies. */
const SAMPLED_STATES = 200;

/**
 * All behaviours of `protocol`; with `symmetry`, up to permutations within its symmetry sets.
 * @throws ProtocolError if the protocol or its bounds are invalid.
 */
export function referenceModel<P, M, I, F, H, V>(
  protocol: Protocol<P, M, I, F, H, V>,
  bounds: ProtocolBounds,
  symmetry = true,
): Model<Visit<P, M, H>, ProtocolAction<M, I>> {
  const given = protocol as unknown as AnyProtocol;
  validateProtocol(given, bounds);
  if (!needsCopies(given, bounds)) return plainModel(protocol, bounds, symmetry);
  const { protocol: inner, pack, unpack } = new PackedProtocol(given);
  const model = plainModel(withCaughtAssertions(inner), bounds, symmetry);
  type AnyVisit = (typeof model.initial)[number];
  const packed = (visit: AnyVisit): AnyVisit => ({ ...visit, state: mapState(visit.state, pack) });
  const unpacked = (visit: AnyVisit) =>
    ({ ...visit, state: mapState(visit.state, unpack) }) as Visit<P, M, H>;
  return {
    ...model,
    initial: model.initial.map(unpacked),
    *steps(visit) {
      for (const [action, next] of model.steps(packed(visit))) {
        yield [mapPayload(action, unpack) as ProtocolAction<M, I>, unpacked(next)];
      }
    },
    encode: (visit) => model.encode?.(packed(visit)) as string,
  };
}

function needsCopies(protocol: AnyProtocol, bounds: ProtocolBounds): boolean {
  try {
    const checked = new CheckedProtocol(protocol, bounds, {});
    const { violation } = explore(plainModel(checked.protocol, bounds, false), SAMPLED_STATES);
    checked.contracts.throwIfBroken(violation?.property ?? null);
    return false;
  } catch (error) {
    return isCausedBy(error, NotPlainError);
  }
}
