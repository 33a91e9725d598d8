/** Messages of an earlier term. Thesis §3.3. TLA+: DropStaleMessage. */
import type { Message, Role } from "../../kernel/index.ts";
import { sameData } from "../statement/same-data.ts";
import { invariant, type KernelStep, type Sometimes } from "./property.ts";
import { received, sometimesStep } from "./steps.ts";
import { SERVER } from "./violation-message.ts";

/** All kinds of message. It is a record, so that the compiler notices a missing kind. */
const KINDS: Readonly<Record<Message["kind"], true>> = {
  "pre-vote-request": true,
  "pre-vote-response": true,
  "request-vote-request": true,
  "request-vote-response": true,
  "append-entries-request": true,
  "append-entries-accepted": true,
  "append-entries-rejected": true,
  "heartbeat-request": true,
  "heartbeat-response": true,
  "install-snapshot-request": true,
  "timeout-now-request": true,
  "read-index-request": true,
  "read-index-response": true,
};

export const messageKinds = Object.keys(KINDS) as readonly Message["kind"][];

const ROLES: readonly Role["kind"][] = ["follower", "pre-candidate", "candidate", "leader"];

function staleIn(step: KernelStep): Message | null {
  const message = received(step);
  return message !== null && message.term < step.before.currentTerm ? message : null;
}

export const staleMessagesChangeNothing = invariant(
  "step",
  "A Stale Message Changes Nothing",
  "A message of an earlier term changes no state, whatever its kind and the role of its " +
    "receiver. At most its sender is told the current term (thesis §3.3).",
  (fail, step) => {
    const stale = staleIn(step);
    if (stale === null) return true;
    const { before, after, effects } = step;
    const isHarmless = effects.every((effect) =>
      effect.kind === "send"
        ? effect.message.to === stale.from && effect.message.term === before.currentTerm
        : effect.kind === "ignored" || effect.kind === "removed",
    );
    return (
      (isHarmless && sameData(after, before)) ||
      fail`${SERVER} is ${before.role.kind} in term ${before.currentTerm}, and acts on
        ${stale.kind} of term ${stale.term} from ${stale.from}`
    );
  },
);

function arrivalName(kind: Message["kind"], role: Role["kind"]): string {
  return `stale ${kind} at a ${role}`;
}

/** The names of the situations in which these kinds arrive stale, in every role. */
export function staleInEveryRole(kinds: readonly Message["kind"][]): readonly string[] {
  return kinds.flatMap((kind) => ROLES.map((role) => arrivalName(kind, role)));
}

/** One situation for each kind of message and each role. */
export const staleArrivals: readonly Sometimes[] = messageKinds.flatMap((kind) =>
  ROLES.map((role) =>
    sometimesStep(
      arrivalName(kind, role),
      `A ${role} receives ${kind} of an earlier term (§3.3).`,
      {},
      (step) => step.before.role.kind === role && staleIn(step)?.kind === kind,
    ),
  ),
);
