/** Delta encoding of text, so that a bug's patch of a module takes a few bytes. */

/** The changed text, part by part. A part is new text, or a range of the old one. */
export interface Splice {
  readonly path: string;
  readonly parts: readonly (string | readonly [start: number, end: number])[];
}

/** Fewer characters than these are not worth a range. */
const SHORTEST = 40;

export function spliceOf(path: string, before: string, after: string): Splice {
  const parts: Splice["parts"][number][] = [];
  let text = "";
  for (let at = 0; at < after.length;) {
    const start = before.indexOf(after.slice(at, at + SHORTEST));
    if (start === -1) {
      text += after[at++];
      continue;
    }
    let end = start;
    for (; at < after.length && before[end] === after[at]; at++) end++;
    parts.push(text, [start, end]);
    text = "";
  }
  return { path, parts: [...parts, text].filter((part) => part !== "") };
}

export function spliced(before: string, { parts }: Splice): string {
  return parts.map((part) => (typeof part === "string" ? part : before.slice(...part))).join("");
}
