/** Checks a replay that runs beside a server's own: a rebuild, or the making of a backup. */
import type { LogIndex } from "../../kernel/index.ts";
import { Meter, type Steps } from "./fingerprint.ts";
import { Responses } from "./responses.ts";
import { type Likeness, likenessOf, type Print, type Seal } from "./seal.ts";
import type { Held, Sealer } from "./sealer.ts";

export class ReplayCheck<S> {
  readonly seal: Seal;
  readonly responses: Responses = new Responses();
  /** `unknown` until `compare` has ended. */
  likeness: Likeness = { kind: "unknown" };
  readonly #sealer: Sealer<S>;

  constructor(sealer: Sealer<S>, seal: Seal) {
    this.#sealer = sealer;
    this.seal = seal;
  }

  /** Call this with the state after the entry `seal.at`. */
  *compare(held: Held<S>): Steps<void> {
    try {
      const print = yield* this.#sealer.print(withFieldsOf(this.seal, held), new Meter(), "");
      this.likeness = likenessOf(sealOf(this.seal.at, print, this.responses.byIndex), this.seal);
    } catch {
      // A state without a print proves nothing.
    }
  }
}

export function sealOf(at: LogIndex, print: Print, responses: Print["responses"]): Seal {
  return print.way === "snapshot" ? { ...print, at, responses } : { ...print, at };
}

/** `held`, which then also has a sum for each field that `seal` names. */
export function withFieldsOf<S>(seal: Seal | undefined, { state, fields = [] }: Held<S>): Held<S> {
  return { state, fields: [...new Set([...fields, ...Object.keys(seal?.fields ?? {})])] };
}
