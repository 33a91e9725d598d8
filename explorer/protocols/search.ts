/** Checks every order of events of a protocol. This runs in a worker. */
import { checkProtocol } from "../../model-checker/protocol-check/check-protocol.ts";
import { loadOwn } from "./catalog.ts";
import { type Action, begin } from "./game.ts";

/** What to check, and where the visitor's own protocol is. */
export interface ProtocolSearchRequest {
  readonly name: string;
  readonly own: string | undefined;
}

/** What a check tells of itself. */
export type ProtocolReport =
  | { readonly kind: "progress"; readonly distinct: number; readonly seconds: number }
  | { readonly kind: "found"; readonly property: string; readonly actions: readonly Action[] }
  | {
      readonly kind: "none";
      readonly distinct: number;
      readonly isAll: boolean;
      /** Why the check may say less than it seems. */
      readonly but: readonly string[];
    }
  | { readonly kind: "failed"; readonly why: string };

/** A browser gives a page no more memory than some millions of states need. */
const MAX_STATES = 8_000_000;
const MAX_SECONDS = 60;

/** Checks the protocol, and says what it finds. Never rejects. */
export async function searchProtocol(
  { name, own }: ProtocolSearchRequest,
  tell: (report: ProtocolReport) => void,
): Promise<void> {
  try {
    if (own !== undefined) await loadOwn(own);
    const game = begin(name);
    if (game === undefined) throw new RangeError(`there is no protocol ${name}`);
    const { protocol, bounds } = game.guest;
    const result = await checkProtocol(protocol, bounds, {
      maxStates: MAX_STATES,
      maxSeconds: MAX_SECONDS,
      onProgress: ({ distinct, seconds }) => tell({ kind: "progress", distinct, seconds }),
    });
    const { violation, distinct, verdict, unreached, gaps } = result;
    if (violation === null) {
      const but = [...gaps, ...unreached.map((name) => `this never happened: ${name}`)];
      return tell({ kind: "none", distinct, isAll: verdict === "exhausted", but });
    }
    const actions = violation.steps.map(({ action }) => action);
    tell({ kind: "found", property: violation.property, actions });
  } catch (error) {
    tell({ kind: "failed", why: error instanceof Error ? error.message : String(error) });
  }
}
