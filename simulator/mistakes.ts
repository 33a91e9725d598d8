/** Which errors show a mistake in the code, which no further attempt corrects. */

/** How JavaScript begins or ends its own TypeErrors. A program may throw others for bad input. */
const OF_JAVASCRIPT = new RegExp(
  [
    "is not (?:a function|a constructor|(?:async )?iterable|an entry object)",
    "^Cannot (?:read|set|add|create|define|redefine|delete|destructure|write) (?:prop|private|')",
    "^Cannot (?:assign to read only|mix BigInt|use 'in')",
    "^Cannot convert (?:undefined or null|object|a BigInt|a Symbol)",
    "^(?:Class c|C)onstructor .*'new'$",
    "called on (?:incompatible|null|non-object)",
    "^(?:Assignment to constant|Illegal invocation)",
    "^(?:Invalid value used|Receiver must be|Reduce of empty|Right-hand side|Spread syntax)",
    "^The comparison function must",
  ].join("|"),
);

/** Whether `error` is that of `node:assert`, Chai, Vitest or Jest. */
export function isAssertion(error: unknown): boolean {
  const { name, matcherResult } = Object(error) as { name?: unknown; matcherResult?: unknown };
  return String(name).endsWith("AssertionError") || matcherResult !== undefined;
}

/** A failed assertion, or a line that JavaScript or Node has refused. */
export function isMistake(error: unknown): boolean {
  const { name, message, code } = Object(error);
  if (isAssertion(error) || name === "ReferenceError") return true;
  if (name === "RangeError") return message === "Maximum call stack size exceeded";
  return name === "TypeError" && (code === "ERR_INVALID_ARG_TYPE" || OF_JAVASCRIPT.test(message));
}
