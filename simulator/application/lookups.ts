/**
 * A lookup that never finds anything returns only undefined, as a check of assertions does. No run
 * can tell the two apart, so the end of a check's text decides. That can only make a check wait.
 */

/** The expression that a function returns last, in a text without parentheses. */
const RETURNED = /(?:=>|\breturn\b)\s*([^;{}]+?)[;\s}]*$/;
const CALL = "\0";
const SEARCHES = "get|find|findLast|at|pop|shift|has|includes|some|every|startsWith|endsWith";
/** A variable, a field, an item, or a call of a method that searches. */
const LOOKUP = new RegExp(`(?:[\\w$\\]]|\\.(?:${SEARCHES})${CALL})$`);

export function endsInLookup(source: string): boolean {
  const flatter = source.replace(/\([^()]*\)/g, CALL);
  if (flatter !== source) return endsInLookup(flatter);
  const returned = RETURNED.exec(source)?.[1] ?? "";
  return LOOKUP.test(returned) && !/\b(?:void|undefined)\b/.test(returned);
}
