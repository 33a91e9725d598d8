/** Makes the snapshots of equal states comparable, for tests that have only their texts. */
import { defaultSnapshot, LAST_LINE_V2, restoreJson } from "./json-snapshot.ts";
import { inForm } from "./snapshot-form.ts";

/** Escaping leaves this as it is, so it also shows a snapshot inside a JSON string. */
const MARK = LAST_LINE_V2.trim();
const JSON_STRING = /"[^"\\]*(?:\\.[^"\\]*)*"/g;

/** `text`, with each default snapshot in it in the form `values`. Any other text stays. */
export function byValue(text: string): string {
  if (!text.includes(MARK)) return text;
  try {
    const outer = text.replace(JSON_STRING, (it) =>
      it.includes(MARK) ? JSON.stringify(byValue(JSON.parse(it))) : it,
    );
    if (!outer.includes(LAST_LINE_V2)) return outer;
    const start = outer.search(/[[{]/);
    const state = restoreJson(outer.slice(start));
    return outer.slice(0, start) + inForm("values", () => defaultSnapshot(state));
  } catch {
    return text;
  }
}
