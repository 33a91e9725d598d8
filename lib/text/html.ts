/** Makes text that may come from a user safe to put into HTML or SVG. */

const ENTITIES: Readonly<Record<string, string>> = {
  "&": "amp",
  "<": "lt",
  ">": "gt",
  '"': "quot",
};

/** Escapes text for an element, or for an attribute in double quotes. */
export function escaped(text: string): string {
  return text.replace(/[&<>"]/g, (it) => `&${ENTITIES[it]};`);
}
