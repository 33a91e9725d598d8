/** The backup of a stopped server replays its log, and that replay must give its stored seal. */
import type { Durable } from "../../kernel/index.ts";
import type { StateMachine } from "../../state-machine/index.ts";
import { findingText } from "../../state-machine/seals/advice.ts";
import { recordAtStart } from "../../state-machine/seals/record.ts";
import { ReplayCheck } from "../../state-machine/seals/replay-check.ts";
import { type Digest, sealerOf } from "../../state-machine/seals/sealer.ts";
import type { Diagnosis } from "../base/codes.ts";
import { unlessThrows } from "../base/error-message.ts";
import { advise } from "../storage/errors.ts";
import { readIdentityFile } from "../storage/peer-registry.ts";

export interface SealOptions<S> {
  readonly digest?: Digest<S> | false;
  readonly rewriteHistory?: number;
}

/** Undefined if the server itself would check nothing. */
export function sealCheckOf<S, R>(
  directory: string,
  machine: StateMachine<S, R>,
  { digest, rewriteHistory }: SealOptions<S>,
  { snapshot }: Durable,
): ReplayCheck<S> | undefined {
  const stored = unlessThrows(() => readIdentityFile(directory)?.seal);
  const { trust, seal, fault } = recordAtStart(stored, true, rewriteHistory);
  if (digest === false || trust === "old" || seal === undefined) return undefined;
  if (seal.at <= snapshot.lastIndex && fault === undefined) return undefined;
  const check = new ReplayCheck(sealerOf(machine, digest), seal);
  // An outvoted server's state is wrong, unless the replay shows otherwise.
  if (fault !== undefined) check.likeness = { kind: "differs", what: fault.what };
  return check;
}

/** How the replay differs from the stored seal; undefined if it does not. */
export function differenceIn<S>(
  check: ReplayCheck<S> | undefined,
): { readonly what: string; readonly wayOut: Diagnosis } | undefined {
  if (check?.likeness.kind !== "differs") return undefined;
  const { at } = check.seal;
  const wayOut =
    "give the code that this server ran, or back up another server. " +
    `To accept this state, pass \`rewriteHistory: ${at}\``;
  const what = findingText({ at, what: check.likeness.what, from: "stored" });
  return { what, wayOut: advise("wrong-machine", wayOut) };
}
