/**
 * A leader sends entries only to members, which `spec/proof/progress/live-quorum/newcomers.ts`
 * relies on. The clauses must hold for every server `id`.
 */
import type { Effect, ServerId, State } from "../../kernel/index.ts";
import type { Step } from "./rules.ts";
import { type Clauses, each, excludes, latest, messageOf, sameLog } from "./terms.ts";

/**
 * A leader tracks no server outside its latest configuration. `recover` establishes this, and
 * `step` keeps it.
 */
export function peerInvariant(s: State, id: ServerId): Clauses {
  const { role } = s;
  return {
    // §4.1
    onlyMembersAreTracked:
      role.kind !== "leader" ||
      !excludes(latest(s).configuration, id) ||
      each(role.peers, (it) => it.id !== id),
  };
}

/** The rule for each effect of a step that ends in the state `n`. */
export function senderRules(n: State, id: ServerId, effect: Effect): Clauses {
  const out = effect.kind === "send" ? effect.message : null;
  return {
    // §4.1
    entriesGoToMembers:
      out?.kind !== "append-entries-request" ||
      out.to !== id ||
      !excludes(latest(n).configuration, id),
  };
}

export function receiverRules({ config, s, event, n }: Step): Clauses {
  const m = messageOf(event);
  return {
    // §3.5
    takesOnlyItsEntries:
      m?.kind !== "append-entries-request" || m.to === config.id || sameLog(s, n),
  };
}
