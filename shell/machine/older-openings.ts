/**
 * The rules for a term that has no opening, or one that lacks a field of today's. Its commands must
 * replay to the state that they first gave, so these rules must not change. The README lists them.
 */
import type { Entry, Term } from "../../kernel/index.ts";
import { REFUSED_RESPONSE, type ResponseRule } from "../../state-machine/json.ts";
import { commandOf } from "./apply-entry.ts";
import { isRehearsedIn, type Judge, type Ledger } from "./ledger.ts";
import type { Place, Standing } from "./outcome-rule.ts";
import type { Reruns } from "./reruns.ts";
import type { Strictness } from "./strictness.ts";

/** Without `isStrict`, SQL meets only the rules that hold for every command. */
export function strictnessUnder(judge: Judge | undefined, standing: Standing | null): Strictness {
  if (!judge?.isStrict) return "lax";
  if (standing === "open") return "judging";
  return standing === "succeeded" ? "settled" : "lax";
}

/**
 * Without `anyResponse`, a session fails a command whose response is not plain JSON. That also
 * holds without a judge. But a command that is open or settled has one, whom a snapshot has lost.
 */
export function responseRuleUnder(
  judge: Judge | undefined,
  standing: Standing | null,
): ResponseRule {
  if (judge !== undefined) return judge.anyResponse ? "any" : "json";
  return standing === "open" || standing === "succeeded" ? "any" : "json";
}

/**
 * A command that has failed for its response must fail again when it is rerun. Otherwise the
 * rebuild would undo a change that the other replicas have kept.
 */
export function responseRuleOfFailure(judge: Judge | undefined, message: string): ResponseRule {
  return message.includes(REFUSED_RESPONSE) ? "exact-json" : responseRuleUnder(judge, "failed");
}

/** See `Knowledge`. Snapshot contents 1 have no ledger, and contents 2 may lack its judge. */
export function unknownTermAt({ index, term, ledger }: Place): Term | null {
  return index > 0 && (ledger.term === term || ledger.index === 0) ? term : null;
}

/**
 * What an in-place machine needs after `entry` has failed, if its term is rehearsed. The leader may
 * have changed its state by the command in a `failure` record, which its followers never ran. So
 * those commands are run only once a success of that leader cannot be reproduced without them.
 */
export function afterRehearsedFailure(
  { rehearsers }: Reruns,
  ledger: Ledger,
  entry: Entry,
): "rerun" | "rebuild" | null {
  if (!isRehearsedIn(ledger, entry.term)) return null;
  if (commandOf(entry) === null) {
    rehearsers[ledger.by] ??= "skipped";
    return rehearsers[ledger.by] === "rerun" ? "rerun" : null;
  }
  if (rehearsers[ledger.by] !== "skipped") return null;
  rehearsers[ledger.by] = "rerun";
  return "rebuild";
}
