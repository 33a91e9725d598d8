/** What a server knows of its own soundness, and keeps across a restart. */
import type { LogIndex } from "../../kernel/index.ts";
import type { Fault } from "./advice.ts";
import { isSeal, type Seal } from "./seal.ts";

const FORMAT = 1;

export interface SealRecord {
  readonly format: number;
  /**
   * `old`: its data was made without seals. Differences of that time are in its snapshots, where no
   * refusal repairs them, so it only raises alarms. `new`: it has had seals from its first entry.
   * `agreed`: its state has once been equal to that of a majority, or to its own replay.
   */
  readonly trust: "old" | "new" | "agreed";
  /** What a replay must reproduce: its own last seal, or with `fault` the one that stood. */
  readonly seal?: Seal | undefined;
  /** It has led while servers differed, so it may hold the only copy of a result. */
  readonly hasOwnResults?: true | undefined;
  /** How it was outvoted. */
  readonly fault?: Fault | undefined;
}

export const NEW_RECORD: SealRecord = { format: FORMAT, trust: "new" };

/** The record with which a server starts. `stored` is undefined if it has none. */
export function recordAtStart(
  stored: unknown,
  hasData: boolean,
  rewriteHistory: LogIndex = 0,
): SealRecord {
  const record = Object(stored) as SealRecord;
  // A later release's record is left alone after a rollback, as a release without seals leaves it.
  if (record.format !== FORMAT || (record.seal !== undefined && !isSeal(record.seal)))
    return hasData ? { format: FORMAT, trust: "old" } : NEW_RECORD;
  const isAccepted = (record.seal?.at ?? 0) <= rewriteHistory;
  return isAccepted ? { format: FORMAT, trust: record.trust } : record;
}

export function assertRewriteHistory(index: unknown): void {
  if (index !== undefined && !(Number.isSafeInteger(index) && (index as number) >= 0))
    throw new TypeError("rewriteHistory: expected the entry that the server's refusal names");
}
