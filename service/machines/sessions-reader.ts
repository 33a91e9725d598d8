/**
 * Reads a snapshot of `withSessions` in parts. Its last field is the snapshot of the machine
 * inside, as a JSON string. That is nearly all of the text, so it is unescaped piece by piece.
 */
import { parsedJson } from "../../shell/base/error-message.ts";
import { endOfCharacter, type Sessions, SnapshotError } from "../../state-machine/index.ts";
import { readSessions } from "../../state-machine/session-snapshot.ts";
import { type Cursor, isEscaped } from "./cursor.ts";

const END = '"}';
/** The longest escape, as in `\u0001`. */
const ESCAPE_CHARS = 6;

/** Reads all of `text`, if `restore` reads all of its parts. Throws `SnapshotError`. */
export function readSessionsInParts<S>(
  text: Cursor,
  maxSessions: number,
  restore: (parts: Iterable<string>) => S,
): Sessions<S> {
  const head = text.upTo('"sessions":') + text.list() + text.upTo('"machine":"');
  return readSessions(head + END, maxSessions, () => restore(unescaped(text.rest())));
}

function* unescaped(parts: Iterable<string>): Generator<string> {
  let rest = "";
  for (const part of parts) {
    rest += part;
    const end = endOfPiece(rest);
    yield contentOf(rest.slice(0, end));
    rest = rest.slice(end);
  }
  if (!rest.endsWith(END)) fail("it ends early");
  yield contentOf(rest.slice(0, -END.length));
}

/** Leaves out what may be the end of the snapshot, or half of an escape or of a character. */
function endOfPiece(text: string): number {
  const end = text.length - END.length;
  for (let at = end - 1; at >= 0 && at > end - ESCAPE_CHARS; at--) {
    if (text[at] === "\\") return isEscaped(text, at) ? at + 1 : at;
  }
  return endOfCharacter(text, Math.max(0, end));
}

function contentOf(piece: string): string {
  const quoted = `"${piece}"`;
  const content = parsedJson(quoted);
  if (typeof content === "string" && JSON.stringify(content) === quoted) return content;
  return fail("not the canonical text of a string");
}

function fail(error: string): never {
  throw new SnapshotError(`snapshot of sessions: machine: ${error}`);
}
