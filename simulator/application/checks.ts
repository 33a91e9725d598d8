/**
 * `eventually`. Both `() => assert(isSent)` and `() => mails.get(id)` may return undefined, which
 * is a pass for the first and not for the second. So a check that has ever returned a value is a
 * condition, in all runs.
 */

import { getCallSites } from "node:util";
import { sourceLocationOf } from "../../state-machine/source-location.ts";
import { shown } from "../format.ts";
import { fieldOf, isFailure, outcomeText } from "./answers.ts";
import { currentContext } from "./calls.ts";
import { endsInLookup } from "./lookups.ts";
import type { Recorder } from "./recorder.ts";
import { contexts } from "./scheduler.ts";
import { sleep } from "./timers.ts";

/** The longest wait between two attempts, in milliseconds. */
export const MAX_POLL_INTERVAL = 500;
/** Three of ours, the caller, and its caller: a helper may serve both kinds of checks. */
const FRAMES = 5;

type Check = () => unknown;

/** Stands for a `true` that has come before the answers to the check's own calls. */
const TOO_EARLY = Symbol();

/** What is wrong with a check that returns `value`, and the cure. Null if nothing is. */
function misuseOf(value: unknown): readonly [what: string, cure: string] | null {
  if (value === TOO_EARLY) {
    const cure = "Await them. `every` and `some` take the promise of an async function for true";
    return ["returns true before its calls are answered", cure];
  }
  const isList = typeof value === "object" && Symbol.iterator in Object(value);
  if (!isList && typeof value !== "function") return null;
  const cure = "Return a condition, as with `some` or `every`, or assert and return nothing";
  return [`returns ${shown(value)}, and all such values are truthy`, cure];
}

/** A `Response` or a result that reports a failure is truthy too. */
function isMet(value: unknown): boolean {
  const saysNo = ["ok", "success"].some((name) => fieldOf(value, name) === false);
  return Boolean(value) && !saysNo && !isFailure({ value });
}

export class Checks {
  /** How many calls of `eventually` are open. */
  open = 0;
  /** The checks that have passed by returning undefined, by their keys. */
  readonly silent: Map<string, Check[]> = new Map();
  readonly #conditions: Set<string>;
  readonly #recorder: Recorder;

  constructor(conditions: Set<string>, recorder: Recorder) {
    this.#conditions = conditions;
    this.#recorder = recorder;
  }

  /** Repeats `check` until it passes, for at most so many milliseconds. */
  async eventually(check: Check, milliseconds: number): Promise<void> {
    const { process } = currentContext();
    const giveUpAt = process.scheduler.now + milliseconds;
    const places = getCallSites(FRAMES).map((it) => `${it.scriptName}:${it.lineNumber}`);
    const key = `${places} ${check}`;
    // Made here, so that its stack has the caller's line.
    const unmet = new Error("eventually: the check has not passed");
    this.open++;
    try {
      for (let wait = 10; ; wait = Math.min(2 * wait, MAX_POLL_INTERVAL)) {
        try {
          const value = await this.#attempt(key, check);
          const misuse = misuseOf(value);
          if (misuse !== null) return this.#refuse(misuse, unmet);
          if (value === undefined ? this.#passesSilently(key, check) : isMet(value)) return;
          const text = value === undefined ? value : outcomeText({ value });
          unmet.message = `eventually: the check still returns ${text}`;
        } catch (error) {
          if (process.scheduler.now >= giveUpAt) throw error;
        }
        if (process.scheduler.now >= giveUpAt) throw unmet;
        await sleep(process, wait);
      }
    } finally {
      this.open--;
    }
  }

  /** Asks the silent checks again. What a lookup has not found at once may have arrived by now. */
  askAgain(): void {
    for (const [key, checks] of this.silent) {
      for (const check of checks) this.#attempt(key, check).catch(() => {});
    }
  }

  async #attempt(key: string, check: Check): Promise<unknown> {
    const context = { ...currentContext(), mistakes: [] };
    const { waits } = context.process;
    const begun = waits.size;
    const returned = contexts.run(context, check);
    if (returned === true && waits.size > begun) return TOO_EARLY;
    const value = await returned;
    // Its own `catch` has taken the assertion.
    if (value === undefined && context.mistakes.length > 0) throw context.mistakes[0];
    if (value !== undefined) this.#conditions.add(key);
    return value;
  }

  #passesSilently(key: string, check: Check): boolean {
    if (this.#conditions.has(key) || endsInLookup(String(check))) return false;
    const alike = this.silent.get(key) ?? [];
    alike.push(check);
    this.silent.set(key, alike);
    return true;
  }

  /** The stack of `cause` has the check's line. */
  #refuse([what, cure]: readonly [string, string], cause: Error): void {
    const details = [sourceLocationOf(cause).trim(), cure];
    this.#recorder.find({
      rule: "Your Test",
      what: `a check of eventually ${what}`,
      details,
      cause,
    });
  }
}
