/** The error of a wrong step: the property, and all that it takes to repeat the step. */
import {
  baseIndex,
  type Durable,
  type KernelConfig,
  type State,
} from "../../../../kernel/index.ts";
import { wrapped } from "../../../../lib/text/format.ts";
import { entriesOf } from "../../../../spec/index.ts";
import type { ServerEvent } from "../../model/process.ts";
import type { ServerStep } from "../../model/step-process.ts";
import type { HostStep } from "../steps/host.ts";
import type { Finding } from "../steps/judge.ts";

const WIDTH = 100;
/** Longer lists and texts lose their middle. */
const [MOST_ITEMS, MOST_CHARS] = [9, 400];

/** A kernel takes a wrong step. `step(config, state, event)` repeats it. */
export class StepViolation extends Error {
  override readonly name = "StepViolation";
  /** The violated property, such as `One Vote Per Term`. */
  readonly property: string;
  readonly #step: Pick<ServerStep, "config" | "before" | "event">;

  /** @hidden Only the property makes one. */
  constructor(
    { property, explanation }: Finding,
    step: Pick<ServerStep, "config" | "before" | "event"> & Partial<HostStep>,
  ) {
    const { config, before, event, call } = step;
    const parts = {
      config,
      ...(before.kind === "up" ? { state: shown(before.state) } : { durable: before.durable }),
      event: call?.event ?? event,
      ...(call && { "next state": shown(call.after), effects: call.effects }),
    };
    const lines = [
      ...explanation.split("\n").map(shortened),
      "",
      ...Object.entries(parts).map(([name, value]) => `${name}: ${brief(value)}`),
    ].flatMap((line) => (line === "" ? line : wrapped(line, 2, WIDTH, 4)));
    super([`${property} is violated by one step.`, "", ...lines].join("\n"));
    this.property = property;
    this.#step = step;
  }

  get config(): KernelConfig {
    return this.#step.config;
  }

  /** The state before the step. Null if the step is `recover(config, durable)`. */
  get state(): State | null {
    const { before } = this.#step;
    return before.kind === "up" ? before.state : null;
  }

  get durable(): Durable {
    return this.#step.before.durable;
  }

  /** An event of the kernel; or `restart`. The end of a write is `persisted`. */
  get event(): ServerEvent | { readonly kind: "persisted" } {
    const { before, event } = this.#step;
    const write = event.kind === "flush" && before.kind === "up" ? before.stream[0] : undefined;
    return write === undefined ? event : { ...write, kind: "persisted" };
  }
}

function shown({ log, ...rest }: State): object {
  const base = { base: baseIndex(log), baseTerm: log.baseTerm };
  try {
    return { ...rest, log: { ...base, entries: entriesOf(log) } };
  } catch {
    return { ...rest, log: { ...base, entries: "unreadable" } };
  }
}

function shortened(text: string): string {
  if (text.length <= MOST_CHARS) return text;
  return `${text.slice(0, MOST_CHARS / 2)} ... ${text.slice(-MOST_CHARS / 2)}`;
}

function brief(value: unknown): string {
  if (typeof value === "string") {
    return value.length > 40 ? `(${value.length} characters)` : JSON.stringify(value);
  }
  if (typeof value !== "object" || value === null) return String(value);
  if (!Array.isArray(value)) {
    const fields = Object.entries(value).map(([name, part]) => `${name}: ${brief(part)}`);
    return `{ ${fields.join(", ")} }`;
  }
  if (value.length <= MOST_ITEMS) return `[${value.map(brief).join(", ")}]`;
  const [first, last] = [value.slice(0, 2), value.slice(-2)].map((it) => it.map(brief).join(", "));
  return `[${first}, (${value.length - 4} more), ${last}]`;
}
