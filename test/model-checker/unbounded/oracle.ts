/** The reference search on a monotonic network with any number of crashes. */

import type { ProtocolBounds } from "../../../model-checker/protocol/protocol.ts";
import { referenceModel } from "../../../model-checker/protocol/reference-model.ts";
import { explore } from "../../../model-checker/search/reference-search.ts";
import type { RandomProtocol } from "../protocol-check/random-protocol.ts";

export function exploreUnbounded(protocol: RandomProtocol, given: ProtocolBounds, most: number) {
  const { inputs = {}, byzantine = [] } = given;
  const crashes = given.crashes ? Number.POSITIVE_INFINITY : 0;
  const bounds = { network: "unordered-duplicating", inputs, byzantine, crashes } as const;
  const model = referenceModel(protocol, bounds, false);
  const encode: typeof model.encode = (visit) => {
    const spent = { ...visit.state.spent, crashes: 0 };
    return model.encode!({ ...visit, state: { ...visit.state, spent } });
  };
  return explore({ ...model, encode }, most);
}
