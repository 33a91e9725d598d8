/** Validates a history at run time: not every user runs `tsc`. */
import type { History, Model } from "./model.ts";
import { casRegister, keyValue, lock, queue, register } from "./models.ts";

/** By `kind`: the fields that an input needs. */
type Inputs = Readonly<Record<string, readonly string[]>>;

const OF_REGISTER: Inputs = { read: [], write: ["value"] };

/** A built-in `step` would take an unknown kind for another. */
const INPUTS = new Map<unknown, Inputs>([
  [register.step, OF_REGISTER],
  [casRegister.step, { ...OF_REGISTER, cas: ["from", "to"] }],
  [keyValue.step, { get: [], put: ["value"], append: ["value"] }],
  [queue.step, { enqueue: ["value"], dequeue: [] }],
  [lock.step, { acquire: ["owner"], release: ["owner"] }],
]);

/**
 * @throws RangeError for an operation that ends before it starts, or has no times.
 * @throws TypeError for one that the model would misread.
 */
export function validateHistory<State, Input, Output>(
  model: Model<State, Input, Output>,
  history: History<Input, Output>,
): void {
  const inputs = INPUTS.get(model.step);
  for (const [at, { process, input, invoked, response }] of history.entries()) {
    const where = (): string => `operation ${at} of the history, by process ${process}`;
    const end = response === null ? invoked : response?.at;
    if (!(Number.isFinite(invoked) && Number.isFinite(end) && invoked <= end))
      throw new RangeError(`${where()}: not an interval: ${invoked} to ${end}`);
    const stray = Object.keys(response ?? {}).find((it) => it !== "at");
    if (response !== null && !("output" in response) && stray !== undefined)
      throw new TypeError(`${where()}: its response has ${stray}, but no output`);
    const fault = inputs && faultOf(Object(input), inputs);
    if (fault) throw new TypeError(`${where()}: ${fault}`);
  }
}

function faultOf(input: Readonly<Record<string, unknown>>, inputs: Inputs): string | null {
  const kind = String(input["kind"]);
  if (!Object.hasOwn(inputs, kind))
    return `expected the kind to be one of ${Object.keys(inputs).join(", ")}, found ${kind}`;
  const missing = inputs[kind]?.find((it) => !(it in input));
  return missing === undefined ? null : `the input of a ${kind} needs \`${missing}\``;
}
