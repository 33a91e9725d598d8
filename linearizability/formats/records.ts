/**
 * Histories with a record for each event, in JSON or in EDN:
 *
 *   {"process": 0, "type": "invoke", "f": "put", "key": "x", "value": "1"}
 *   {:process 0, :type :ok}
 *
 * `f` names the operation and `key` the object; a completion may leave both out. A clock, such as
 * `time` or `index`, must not contradict the order of the file.
 */
import { ClockOrder } from "./clock-order.ts";
import { eventTypes, type HistoryError, type HistoryEvent } from "./events.ts";
import { type Form, FormError, pairsOf } from "./scanner.ts";
import { ValueReader } from "./values.ts";

/** The events that the records of `text` stand for, without those of Jepsen's nemesis. */
export function parseRecords(
  text: string,
  records: Iterable<Form>,
): readonly HistoryEvent[] | HistoryError {
  const events: HistoryEvent[] = [];
  const values = new ValueReader();
  const clocks = CLOCKS.map((field) => new ClockOrder(field, SURE_CLOCKS.includes(field)));
  let [line, end] = [1, text.indexOf("\n")];
  const lineAt = (offset: number): number => {
    for (; end !== -1 && end < offset; end = text.indexOf("\n", end + 1)) line++;
    return line;
  };
  try {
    for (const record of records) {
      const fields = fieldsOf(record);
      const event = eventOf(record, fields, lineAt(record.at), values);
      if (event === null) continue;
      for (const clock of clocks) clock.note(event, fields.get(clock.field), record);
      const last = events.at(-1);
      events.push(last?.line === event.line ? { ...event, rank: (last.rank ?? 0) + 1 } : event);
    }
  } catch (error) {
    if (!(error instanceof FormError)) throw error;
    const column = error.at - text.slice(0, error.at).lastIndexOf("\n");
    return { line: lineAt(error.at), fault: `${error.message} (column ${column})` };
  }
  return events;
}

const SURE_CLOCKS = ["time", "index"];
const CLOCKS = [...SURE_CLOCKS, "timestamp", "@timestamp", "ts", "t", "at"];
/** Without `value`, a cas or a lock counts as successful. So a `false` in these is refused. */
const OUTCOMES = ["ok", "success", "succeeded", "result", "output", "response", "val"];
/** Without `key`, all operations are on one object. */
const KEY_NAMES = ["k", "Key", "keys"];
const FIELDS = ["process", "type", "f", "key", "value", ...CLOCKS, ...OUTCOMES, ...KEY_NAMES];
const TEXTS = ["text", "keyword"];
const NAMES = [...TEXTS, "integer", "number"];

function fieldsOf(record: Form): ReadonlyMap<string, Form> {
  if (record.kind === "tagged") return fieldsOf(record.form);
  if (record.kind !== "map") {
    const expected = 'expected an object with "process", "type" and "f"';
    throw new FormError(record.at, `${expected}, found ${described(record)}`);
  }
  const fields = new Map<string, Form>();
  for (const [key, value] of pairsOf(record.items)) {
    if (!("text" in key) || !FIELDS.includes(key.text)) continue;
    if (fields.has(key.text)) throw new FormError(key.at, `"${key.text}" is given twice`);
    fields.set(key.text, value);
  }
  return fields;
}

function eventOf(
  record: Form,
  fields: ReadonlyMap<string, Form>,
  line: number,
  values: ValueReader,
): HistoryEvent | null {
  const refuse = (field: string, expected: string): never => {
    const form = fields.get(field);
    const what = `expected "${field}" to be ${expected}, found ${described(form)}`;
    throw new FormError((form ?? record).at, what);
  };
  const name = (field: string, kinds: readonly string[], expected: string): string | undefined => {
    const form = fields.get(field);
    if (form === undefined || (form.kind === "constant" && form.value === null)) return undefined;
    if (!("text" in form) || !kinds.includes(form.kind)) return refuse(field, expected);
    return kinds === TEXTS ? form.text : values.name(form, field);
  };
  const process =
    name("process", NAMES, "a number or a text") ?? refuse("process", "a number or a text");
  if (process === "nemesis") return null;
  const types = "one of invoke, ok, fail, info";
  const written = name("type", TEXTS, types);
  const type = eventTypes.find((it) => it === written) ?? refuse("type", types);
  const f = name("f", TEXTS, "a text") ?? null;
  const key = name("key", NAMES, "a text or a number");
  const form = type === "invoke" || type === "ok" ? fields.get("value") : undefined;
  if (type === "invoke" && key === undefined) refuseMisnamed(fields, "key", KEY_NAMES, () => true);
  if (type === "ok" && form === undefined) refuseMisnamed(fields, "value", OUTCOMES, isFalse);
  return { line, process, type, f, key, value: form && values.data(form) };
}

function refuseMisnamed(
  fields: ReadonlyMap<string, Form>,
  meant: string,
  names: readonly string[],
  matters: (form: Form) => boolean,
): void {
  for (const name of names) {
    const form = fields.get(name);
    if (form === undefined || !matters(form)) continue;
    throw new FormError(form.at, `"${name}" would be ignored: name it "${meant}"`);
  }
}

function isFalse(form: Form): boolean {
  return form.kind === "constant" && form.value === false;
}

function described(form: Form | undefined): string {
  if (form === undefined) return "nothing";
  if (form.kind === "constant") return String(form.value);
  if ("text" in form) return TEXTS.includes(form.kind) ? JSON.stringify(form.text) : form.text;
  return { list: "a list", set: "a set", map: "an object", tagged: "a tagged value" }[form.kind];
}
