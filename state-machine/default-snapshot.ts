/** Gives the default snapshot to a machine with text commands or bytes that has none of its own. */
import { isPlain } from "./json.ts";
import { jsonSnapshot, restoreJson } from "./json-snapshot.ts";
import type { StateMachine, TextMachineOptions } from "./state-machine.ts";

const SNAPSHOT_MEMBERS = ["snapshot", "snapshotParts", "restore"];
const OTHER_MEMBERS = [
  ...["initial", "apply", "check", "afterRestore"],
  ...["version", "isImmutable", "hasSessions"],
];

/**
 * Why `machine` gets no default snapshot; null if it gets one. The default sees only the state, so
 * it would lose the data that a machine keeps in its own fields.
 */
export function whyNoDefault(machine: object): string | null {
  const has = (name: string): boolean => Reflect.get(machine, name) !== undefined;
  const own = SNAPSHOT_MEMBERS.find(has);
  if (own !== undefined) return `it has its own \`${own}\``;
  if (Object.getPrototypeOf(machine) !== null && !isPlain(machine, "undefined-parts"))
    return "it is an instance of a class, which may hold data outside the state";
  const isKnown = (name: string): boolean =>
    OTHER_MEMBERS.includes(name) || (name === "command" && Reflect.get(machine, name) === "bytes");
  const other = Object.keys(machine).find((name) => !isKnown(name) && has(name));
  return other === undefined ? null : `its member \`${other}\` may hold data outside the state`;
}

/** The members to add to `machine`; null if it gets no default. */
export function defaultsFor(machine: unknown): object | null {
  if (typeof machine !== "object" || machine === null) return null;
  return whyNoDefault(machine) === null ? { snapshot: jsonSnapshot, restore: restoreJson } : null;
}

/** A machine that gets no default is returned as it is, so the caller must still validate it. */
export function withDefaultSnapshot<S, R>(machine: TextMachineOptions<S, R>): StateMachine<S, R> {
  const defaults = defaultsFor(machine);
  return (defaults === null ? machine : { ...machine, ...defaults }) as StateMachine<S, R>;
}

/** Advice for a machine that lacks `snapshot` or `restore`, and has got no default. */
export function adviceOnSnapshots(machine: object): string {
  const why = whyNoDefault(machine);
  const need = "It needs { initial, apply, snapshot, restore }";
  return why === null ? need : `${need}, and gets no default snapshot, because ${why}`;
}
