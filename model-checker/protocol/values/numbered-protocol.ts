/**
 * A protocol over plain data, as one over numbers. Each state, message, fact and view is the number
 * of its variant, so the engine tells apart what differs only in the order of keys, and no call
 * needs a copy. Inputs stay as they are, because the bounds know them by their content.
 */
import { deepFreeze } from "../plain-data.ts";
import type { Protocol } from "../protocol.ts";
import {
  type AnyState,
  type Convert,
  mapPayload,
  mapReaction,
  mapRecord,
  mapState,
  mapSubject,
} from "./map-values.ts";
import { isObject } from "./packed.ts";
import { ValueTable } from "./value-table.ts";

type Any = Protocol<unknown, unknown, unknown, unknown, unknown, unknown>;
type AnyProperty = Any["always"][string];

export class NumberedProtocol {
  /** It has no symmetry, no goals and no Byzantine messages. */
  readonly protocol: Any;
  private readonly given: Any;
  private readonly table = new ValueTable();
  private readonly values = new Map<unknown, unknown>();

  /** The functions of `given` must return frozen, plain data. */
  constructor(given: Any) {
    const { processes, packets = [], inputs, restart, view, history, always, sometimes } = given;
    const { numberOf, valueAt } = this;
    this.given = given;
    this.protocol = {
      processes: mapRecord(processes, numberOf),
      packets: packets.map((it) => mapPayload(it, numberOf)),
      step: this.step,
      ...(inputs && { inputs: (name, process) => inputs(name, valueAt(process)) }),
      ...(restart && { restart: (name, process) => numberOf(restart(name, valueAt(process))) }),
      ...(view && { view: (name, process) => numberOf(view(name, valueAt(process))) }),
      ...(history && {
        history: {
          initial: numberOf(history.initial),
          after: (past, fact, name) => numberOf(history.after(valueAt(past), valueAt(fact), name)),
        },
      }),
      always: mapRecord(always, (it) => this.property(it)),
      sometimes: mapRecord(sometimes ?? {}, (it) => this.property(it)),
    };
  }

  /** The steps of a run, with values in the place of their numbers. */
  withValues<Step extends { readonly action: object; readonly state: AnyState }>(
    steps: readonly Step[],
  ): readonly Step[] {
    return steps.map((step) => ({
      ...step,
      action: this.withMessage(step.action),
      state: mapState(step.state, this.valueAt),
    }));
  }

  /** Anything but a number stands for itself, such as a name or null. */
  private readonly valueAt: Convert = (id) => (typeof id === "number" ? this.values.get(id) : id);

  /** An event or an action, with its message in the place of the message's number. */
  private withMessage<T extends object>(carrier: T): T {
    return "message" in carrier ? mapPayload(carrier, this.valueAt) : carrier;
  }

  private readonly numberOf: Convert = (value) => {
    if (!isObject(value) && typeof value !== "number") return value;
    const id = this.table.variantOf(value, "plain");
    if (!this.values.has(id)) this.values.set(id, value);
    return id;
  };

  private readonly step: Any["step"] = (name, id, numbered) => {
    const [process, event] = [this.valueAt(id), this.withMessage(numbered)];
    let hasSharing = false;
    const numberOf: Convert = (value) => {
      if (Object.is(value, process)) return id;
      const number = this.numberOf(value);
      hasSharing ||= typeof number === "number" && this.table.hasSharing(number);
      return number;
    };
    const reaction = this.given.step(name, process, event);
    const result = reaction && mapReaction(reaction, numberOf);
    if (!hasSharing || event.kind === "input") return result;
    // A message may share an object with its receiver here, but never after a trip over a network.
    const message = this.table.copyOf(this.table.variantOf(event.message, "plain"));
    deepFreeze(message, "a message");
    const again = this.given.step(name, process, { ...event, message });
    return again && mapReaction(again, numberOf);
  };

  private property(property: AnyProperty): AnyProperty {
    const { valueAt } = this;
    const own = property.holds as (first: unknown, second: unknown) => boolean;
    const ofEvent = this.withMessage.bind(this);
    const holds = (first: unknown, second: unknown): boolean =>
      own(mapSubject(property.over, first, valueAt, ofEvent), valueAt(second));
    if (property.over !== "quorum") return { over: property.over, holds } as AnyProperty;
    return {
      over: "quorum",
      holds,
      enough: (names, past) => property.enough(names, valueAt(past)),
    };
  }
}
