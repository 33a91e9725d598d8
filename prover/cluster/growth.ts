/** The core at a later time. */
import { builtIn, named } from "../argument/argument.ts";
import { BY_EVENTS } from "../argument/grounds.ts";
import { le, max, or, type Term } from "../smt/terms.ts";
import { type Callable, merge, type Rec, rec, type Value } from "../symbolic/values.ts";
import type { Link } from "./link.ts";
import { anyCore } from "./states.ts";
import { fieldAt, partOf, termOf } from "./values.ts";

/** The least core that has all of `g`, and all else of `h`. If `g` has grown to `h`, it is `h`. */
function grown(g: Rec, h: Rec): Rec {
  const both = (key: string, join: (a: Term, b: Term) => Term): [string, Callable] => [
    key,
    (...args) => join(partOf(g, key, ...args), partOf(h, key, ...args)),
  ];
  const before = partOf(g, "lastCommitted");
  const entryOf = (key: string, isOld: Term, ...args: Value[]): Value =>
    merge(isOld, fieldAt(g, key, ...args), fieldAt(h, key, ...args));
  return rec({
    ...Object.fromEntries([
      ...["last", "stored", "termOnDisk"].map((key) => both(key, max)),
      ...["hasLeader", "isCommitted", "requested", "voted", "hasLed"].map((key) => both(key, or)),
    ]),
    entry: (t, i) => entryOf("entry", le(termOf(i), partOf(g, "last", t)), t, i),
    committed: (i) => entryOf("committed", le(termOf(i), before), i),
    lastCommitted: max(before, partOf(h, "lastCommitted")),
  });
}

/** The core at any time after it was `g`. */
export function anyLaterCore(link: Link, g: Rec): Rec {
  link.given(builtIn("the core only grows"), BY_EVENTS);
  return named("later", grown(g, anyCore("h")));
}
