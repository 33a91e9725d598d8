/**
 * Node replays code that is not proved, and a loop of that code may never end. So a replay runs a
 * copy whose loops count their rounds. Unlike a timeout, that does not depend on the machine.
 */
import { Unsupported } from "../symbolic/values.ts";
import { nodesOf, parseModule, type Sources } from "./syntax.ts";

/** The lists of a replay have at most seven elements. */
const MOST_ROUNDS = 1000;

type Insertion = readonly [position: number, text: string];

/** The interpreter refuses each other kind of loop, unless it runs over a list that stays. */
function insertionsFor(path: string, text: string): readonly Insertion[] {
  return nodesOf(parseModule(path, text)).flatMap((it): readonly Insertion[] => {
    if (it.type !== "WhileStatement" && it.type !== "ForStatement") return [];
    const place = `${path}:${it.loc?.start.line}`;
    const error = `the loop at ${place} was stopped after ${MOST_ROUNDS} rounds`;
    const check = `if (++$rounds > ${MOST_ROUNDS}) throw new RangeError(${JSON.stringify(error)});`;
    return [
      [it.start, "{ let $rounds = 0; "],
      [it.body.start, `{ ${check} `],
      [it.end, " } }"],
    ];
  });
}

function limited(path: string, text: string): string {
  try {
    return insertionsFor(path, text)
      .toSorted(([a], [b]) => a - b)
      .reduceRight((rest, [at, it]) => rest.slice(0, at) + it + rest.slice(at), text);
  } catch (error) {
    // A case that imports a module which does not parse is refused before any replay.
    if (error instanceof Unsupported) return text;
    throw error;
  }
}

/** `sources`, in which a loop of the proved code throws after too many rounds. Lines stay. */
export function withRoundLimit(sources: Sources): Sources {
  return new Map(
    [...sources].map(([path, text]) => [
      path,
      path.startsWith("spec/") ? text : limited(path, text),
    ]),
  );
}
