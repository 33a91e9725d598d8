/** Lets a model's `step` change its state in place. The search returns to old states. */
import { interchangeable } from "./data.ts";
import { isOpaque } from "./instances.ts";
import type { Model } from "./model.ts";
import { casRegister, keyValue, lock, queue, register } from "./models.ts";

/** `model` with a `step` that leaves its state as it is. */
export function onCopies<S, I, O>(model: Model<S, I, O>): Model<S, I, O> {
  const builtIn = [register, casRegister, keyValue, queue, lock];
  if (builtIn.some((it) => Object.is(it.step, model.step))) return model;
  const step: Model<S, I, O>["step"] = (state, input, output) => {
    if (typeof state !== "object" || state === null) return model.step(state, input, output);
    const copy = new Copier(model.equal !== undefined).copy(state, `${model.name}: state`) as S;
    const states = model.step(copy, input, output);
    if (!interchangeable(copy, state)) return states;
    // A pure step gets the state itself, because it may compare objects with ===.
    const own = model.step(state, input, output);
    if (interchangeable(copy, state)) return own;
    throw new TypeError(`${model.name} changes its state, so it must not compare objects with ===`);
  };
  return Object.setPrototypeOf({ ...model, step }, model);
}

/** Copies one value. An object that is in two places stays one object. */
class Copier {
  readonly #copies = new Map<object, object>();
  /** A model with its own `equal` answers for the objects that only it can read. */
  readonly #keepsOpaque: boolean;

  constructor(keepsOpaque: boolean) {
    this.#keepsOpaque = keepsOpaque;
  }

  copy(value: unknown, where: string): unknown {
    if (value === null || (typeof value !== "object" && typeof value !== "function")) return value;
    if (isOpaque(value)) {
      if (this.#keepsOpaque) return value;
      throw new TypeError(
        `${where} is a ${value.constructor.name}, which cannot be copied: use ordinary fields, ` +
          "or never change it and give the model an `equal`",
      );
    }
    const known = this.#copies.get(value);
    if (known !== undefined) return known;
    const copy = Object.setPrototypeOf(this.#shellOf(value, where), Object.getPrototypeOf(value));
    this.#copies.set(value, copy);
    if (Array.isArray(value) || ArrayBuffer.isView(value)) return copy;
    for (const key of Reflect.ownKeys(value)) {
      const field = Object.getOwnPropertyDescriptor(value, key) as PropertyDescriptor;
      if ("value" in field) field.value = this.copy(field.value, `${where}.${String(key)}`);
      Object.defineProperty(copy, key, field);
    }
    return copy;
  }

  /** A copy without the fields. */
  #shellOf(value: object, where: string): object {
    const item = (it: unknown): unknown => this.copy(it, `${where}[]`);
    if (Array.isArray(value)) return value.map(item);
    if (value instanceof Set) return new Set([...value].map(item));
    if (value instanceof Map) return new Map([...value].map(([key, it]) => [item(key), item(it)]));
    if (ArrayBuffer.isView(value)) return Uint8Array.prototype.slice.call(value);
    return value instanceof Date || value instanceof ArrayBuffer ? structuredClone(value) : {};
  }
}
