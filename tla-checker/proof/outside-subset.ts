/** How the prover refuses what it cannot translate exactly. */

import { type Span, TlaError } from "../syntax/tree.ts";

/** An expression that the prover cannot translate. `located` adds the source location. */
export class OutsideSubset extends Error {
  override readonly name = "OutsideSubset";
}

/** Runs `translate`. @throws TlaError at `at` for what is outside the subset. */
export function located<T>(at: Span, translate: () => T): T {
  try {
    return translate();
  } catch (error) {
    if (!(error instanceof OutsideSubset)) throw error;
    throw new TlaError(`the prover does not take ${error.message}`, at);
  }
}
