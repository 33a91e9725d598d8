/** Parts of a history that the check cannot judge, although it judges the rest. */
import { interchangeable } from "./data.ts";
import { type History, type Model, type Operation, unknown } from "./model.ts";

/** One object of a history: its operations, and an order that explains them. */
export interface Explained<Input, Output> {
  readonly partition: string | undefined;
  readonly history: History<Input, Output>;
  readonly order: History<Input, Output>;
}

/** An operation of an order, with the state before it. */
interface Applied<State, Input, Output> {
  readonly before: State;
  readonly operation: Operation<Input, Output>;
}

const refuse = (): never => {
  throw new TypeError("the model looks into an output");
};
/** A model may forbid only some answers, such as a negative balance. To look for one throws. */
const UNREADABLE = new Proxy({}, { get: refuse, has: refuse, ownKeys: refuse });

/** No output is all of these. */
export const OTHER_OUTPUTS: readonly unknown[] = [
  "an output that no operation has",
  true,
  false,
  UNREADABLE,
];

const UTF8 = new TextDecoder();
const KIND_FIELDS = ["kind", "type", "op", "f"];
const OTHER_KIND = "a kind that no operation has";

function outputOf<Output>({ response }: Operation<unknown, Output>): Output | typeof unknown {
  return response === null ? unknown : response.output;
}

export function mayChange<State, Input, Output>(
  model: Model<State, Input, Output>,
  operation: Operation<Input, Output>,
): boolean {
  return model.isReadOnly?.(operation.input, outputOf(operation)) !== true;
}

/** The cause and the cure; or null. */
export function blindSpotOf<State, Input, Output>(
  model: Model<State, Input, Output>,
  objects: readonly Explained<Input, Output>[],
): string | null {
  return (
    unacknowledgedWrites(model, objects) ??
    ignoredKind(model, objects) ??
    twoSpellings(model, objects)
  );
}

/** Follows the first state that each step allows, and stops if that turns out to be wrong. */
function* replay<State, Input, Output>(
  model: Model<State, Input, Output>,
  objects: readonly Explained<Input, Output>[],
): Generator<Applied<State, Input, Output>> {
  for (const { order } of objects) {
    let before = model.initial;
    for (const operation of order) {
      yield { before, operation };
      const states = model.step(before, operation.input, outputOf(operation));
      if (states.length === 0) break;
      before = states[0] as State;
    }
  }
}

/** Whether the model accepts the output, and leaves the state as it is. */
function ignores<State, Input, Output>(
  model: Model<State, Input, Output>,
  state: State,
  input: unknown,
  output: unknown,
): boolean {
  const { equal = interchangeable } = model;
  try {
    const states = model.step(state, input as Input, output as Output);
    return states.length === 1 && equal(states[0] as State, state);
  } catch {
    return false;
  }
}

/** A write without an answer may take effect at any time or never, so no read of it is stale. */
function unacknowledgedWrites<State, Input, Output>(
  model: Model<State, Input, Output>,
  objects: readonly Explained<Input, Output>[],
): string | null {
  const changes = objects.flatMap(({ history }) => history.filter((it) => mayChange(model, it)));
  const open = changes.filter(({ response }) => response === null);
  if (open.length < 2) return null;
  if (model.isReadOnly !== undefined) {
    if (open.length < changes.length) return null;
  } else {
    const writes = open.filter(({ input }) => !ignores(model, model.initial, input, unknown));
    if (writes.length < 2) return null;
    for (const { before, operation } of replay(model, objects)) {
      const { input, response } = operation;
      if (response !== null && !ignores(model, before, input, response.output)) return null;
    }
  }
  return "no write is acknowledged, so none could be lost: see why the writes get no answer";
}

/** A kind with answers that the model treats as it would any unknown kind: it ignores them. */
function ignoredKind<State, Input, Output>(
  model: Model<State, Input, Output>,
  objects: readonly Explained<Input, Output>[],
): string | null {
  const [answered, heeded] = [new Set<string>(), new Set<string>()];
  for (const { before, operation } of replay(model, objects)) {
    const [input, output] = [Object(operation.input), outputOf(operation)];
    const field = KIND_FIELDS.find((it) => typeof input[it] === "string");
    const kind = field === undefined ? operation.input : input[field];
    if (typeof kind !== "string" || !/^[\w-]+$/.test(kind) || heeded.has(kind)) continue;
    const other = field === undefined ? OTHER_KIND : { ...input, [field]: OTHER_KIND };
    const isIgnored =
      [output, ...OTHER_OUTPUTS].every((it) => ignores(model, before, operation.input, it)) &&
      ignores(model, before, other, output);
    if (!isIgnored) heeded.add(kind);
    if (output !== unknown && output !== null && output !== undefined) answered.add(kind);
  }
  const kind = [...answered].find((it) => !heeded.has(it));
  if (kind === undefined) return null;
  return (
    `the model ${model.name} ignores "${kind}" and its answers, as it does any unknown kind: ` +
    "give it a case in `step`, and throw for an unknown kind"
  );
}

/** A key that is only written, beside one that is only read and differs from it only in form. */
function twoSpellings<State, Input, Output>(
  model: Model<State, Input, Output>,
  objects: readonly Explained<Input, Output>[],
): string | null {
  const keysWith = (isChange: boolean): readonly unknown[] =>
    objects
      .filter(({ history }) => history.every((it) => mayChange(model, it) === isChange))
      .map(({ partition }) => partition);
  const changed = objects.filter(({ history }) => history.some((it) => mayChange(model, it)));
  const texts = new Set(changed.map(({ partition }) => String(partition)));
  // Whoever writes both "aB" and "Ab" tells keys apart by case, as with short random names.
  const heedsCase = new Set([...texts].map((it) => it.toLowerCase())).size < texts.size;
  const formOf = (key: unknown): string =>
    heedsCase ? plainKey(key) : plainKey(key).toLowerCase();
  const written = new Map(keysWith(true).map((key) => [formOf(key), key]));
  for (const key of keysWith(false)) {
    if (!written.has(formOf(key))) continue;
    const [a, b] = [written.get(formOf(key)), key].map((it) => JSON.stringify(it));
    const cure = `spell both alike, or read ${a} too`;
    return `the key ${a} is only written, and ${b} is only read: ${cure}`;
  }
  return null;
}

/** Without the escapes of URLs, and spaces, slashes, colons or quotes around it. */
function plainKey(key: unknown): string {
  const bytes = (escapes: string): Uint8Array =>
    Uint8Array.from(escapes.split("%").slice(1), (it) => Number.parseInt(it, 16));
  const decoded = String(key).replace(/(%[\da-f]{2})+/gi, (it) => UTF8.decode(bytes(it)));
  // Without the lookbehind, many such signs within a key would take quadratic time.
  return decoded.normalize().replace(/^[\s/:"]+|(?<![\s/:"])[\s/:"]+$/g, "");
}
