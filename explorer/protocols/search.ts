/** Model-checks a protocol. This runs in a worker. */
import { checkProtocol } from "../../model-checker/protocol-check/check-protocol.ts";
import { type ProtocolTrace, traceOf } from "../../model-checker/protocol-check/trace-file.ts";
import { type Unfinished, withinLimits } from "../model/search-limits.ts";
import { loadOwn } from "./catalog.ts";
import { initialRun } from "./run.ts";

/** The protocol's name, and the URL of the user's own. */
export interface ProtocolSearchRequest {
  readonly name: string;
  readonly own: string | undefined;
}

export type ProtocolReport =
  | Unfinished
  | ({ readonly kind: "found" } & ProtocolTrace)
  | {
      readonly kind: "none";
      readonly distinct: number;
      readonly isAll: boolean;
      /** If the verdict is only "Tested": the notes, which say how to get "Verified". */
      readonly untried: readonly string[] | null;
      /** Caveats, such as unreached `sometimes` properties. */
      readonly caveats: readonly string[];
    };

export function searchProtocol(
  { name, own }: ProtocolSearchRequest,
  send: (report: ProtocolReport) => void,
): Promise<void> {
  return withinLimits<ProtocolReport>(send, async (limits) => {
    if (own !== undefined) await loadOwn(own);
    const run = initialRun(name);
    if (run === undefined) throw new RangeError(`there is no protocol ${name}`);
    const { protocol, bounds } = run.entry;
    const result = await checkProtocol(protocol, bounds, limits);
    const { violation, distinct, verdict, unreached, gaps } = result;
    if (violation === null) {
      const caveats = [...gaps, ...unreached.map((name) => `unreached witness: ${name}`)];
      const untried = result.strength === "tested" ? result.notes : null;
      return { kind: "none", distinct, isAll: verdict === "exhausted", untried, caveats };
    }
    return { kind: "found", ...traceOf(bounds, violation) };
  });
}
