/**
 * Snapshots in parts. Making one can take long, and must not block the server meanwhile. With
 * immutable states, commands go on too (thesis §5.1.1).
 */
import { defaultSnapshot, jsonSnapshot, jsonSnapshotParts, restoreJson } from "./json-snapshot.ts";
import type { StateMachine } from "./state-machine.ts";

/** The snapshot of `state` in parts, or in one part if the machine has only its own `snapshot`. */
export function snapshotParts<S>(machine: StateMachine<S, unknown>, state: S): Iterable<string> {
  const own = machine.snapshotParts?.(state);
  if (own !== undefined && own !== null) return own;
  // The default parts are chosen here, and are not a member of a typed machine. Such a member would
  // be copied into `{ ...typed, snapshot }`, and be used instead of that new `snapshot`.
  if (machine.snapshot === defaultSnapshot) return jsonSnapshotParts(state, true, machine);
  if (machine.snapshot !== jsonSnapshot) return [machine.snapshot(state)];
  return jsonSnapshotParts(state, machine.restore === restoreJson, machine);
}

/** The first position where `text` differs from the joined `parts`, or -1 if they are equal. */
export function differsAt(text: string, parts: Iterable<string>): number {
  let at = 0;
  for (const part of parts) {
    // Ten times faster than `startsWith` in V8.
    if (text.slice(at, at + part.length) !== part) {
      let i = 0;
      while (part[i] === text[at + i]) i++;
      return at + i;
    }
    at += part.length;
  }
  return at === text.length ? -1 : at;
}

/** `end`, or one less if that would split a surrogate pair. */
export function endOfCharacter(text: string, end: number): number {
  const last = text.charCodeAt(end - 1);
  return last >= 0xd800 && last <= 0xdbff ? end - 1 : end;
}
