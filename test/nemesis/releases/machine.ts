/**
 * The service's state machine in an endless series of releases. In the nemesis's bundle of the
 * command, this module takes the place of `service/machine.ts`.
 *
 * Release r throws at a payment that needs a later release. An odd release mends such a throw and
 * declares nothing. An even one also declares the next version, under which payments are larger.
 */
import { clusterMachine } from "../../../service/machines/cluster.ts";
import { keyValueMachine } from "../../../service/machines/key-value.ts";
import type { StateMachine } from "../../../state-machine/index.ts";
import { inPlaceMachine } from "./in-place.ts";

/** The environment variable that holds the release of a server. */
export const RELEASE = "NEMESIS_RELEASE";
/** A payment is an increment by 1 of a new key: this prefix, the release it needs, and a serial. */
export const PAYMENTS = "payment.";
/** What each version adds to a payment. So a value shows its version, and whether it doubled. */
export const BONUS = 1000;

/** With this prefix, the style `change-then-throw` counts a payment before it may throw. */
export const ATTEMPTS = "attempt.";

/** How `apply` treats the state that it is given. */
export type Style = "immutable" | "in-place" | "change-then-throw";

export const versionOfRelease = (release: number): number => Math.floor(release / 2);

export function machineOf(style: Style): StateMachine<unknown, unknown> {
  const release = Number(process.env[RELEASE] ?? 0);
  const keys = style === "immutable" ? keyValueMachine() : inPlaceMachine();
  const apply: typeof keys.apply = (state, text, index, version = 0) => {
    const command = JSON.parse(text) as { readonly op: string; readonly key: string };
    if (command.op !== "increment" || !command.key.startsWith(PAYMENTS)) {
      return keys.apply(state, text, index);
    }
    if (style === "change-then-throw") {
      keys.apply(state, JSON.stringify({ ...command, key: ATTEMPTS + command.key }), index);
    }
    if (Number(command.key.split(".")[1]) > release) {
      throw new Error(`${command.key} is too new for release ${release}`);
    }
    return keys.apply(state, JSON.stringify({ ...command, by: 1 + BONUS * version }), index);
  };
  // Real releases differ in the text of `apply`, which servers compare.
  const source = `${apply} // release ${release}`;
  apply.toString = () => source;
  // The styles that change in place pad their snapshots.
  const restore = (text: string) => keys.restore(text.trimStart());
  const declared = release < 2 ? {} : { version: versionOfRelease(release) };
  return clusterMachine({ ...keys, ...declared, apply, restore }, { maxSessions: 10_000 });
}
