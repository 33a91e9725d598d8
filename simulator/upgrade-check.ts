/**
 * Compares two releases of a machine without a cluster, which names a mistake more plainly than
 * two replicas that differ. Under the versions of the earlier release, both must do the same with
 * each command, and must read each other's snapshots.
 */

import { ContractError, withContractChecks } from "../state-machine/contract.ts";
import type { StateMachine } from "../state-machine/index.ts";
import { byValue } from "../state-machine/snapshot-value.ts";
import { textOf } from "../state-machine/text-of.ts";
import { versionOf, versionsUpTo } from "../state-machine/version.ts";
import type { Finding } from "./agreement.ts";
import { catching, THROWS } from "./failing-machine.ts";
import { diffExcerpts, quoted } from "./format.ts";
import { onCopies } from "./in-place.ts";
import type { ClientOperation } from "./plan.ts";

type Machine = StateMachine<unknown, unknown>;

class Mistake extends Error {
  readonly details: readonly string[];

  constructor(what: string, details: readonly string[]) {
    super(what);
    this.details = details;
  }
}

const TWICE = "The commands were applied twice over: as the old code logs them, then as the new";
const OLD_SHAPE =
  "This run has commands as the old schema wrote them. The new schema never sees those, " +
  "so `apply` must supply the default of a new field itself";

/** The first mistake that `commands` show, or the old shapes of `orders`; null if there is none. */
export function checkUpgrade(
  earlier: Machine,
  later: Machine,
  commands: readonly string[],
  orders: readonly ClientOperation[],
): Finding | null {
  const finding = firstMistake(earlier, later, commands);
  if (finding !== null || orders.every(({ oldShape }) => oldShape === undefined)) return finding;
  const logged = orders.flatMap(({ command, oldShape = command }) =>
    oldShape !== null && (earlier.check?.(oldShape) ?? null) === null ? [oldShape] : [],
  );
  const found = firstMistake(earlier, later, [...logged, ...commands]);
  // Only the token of an earlier release has old shapes that equal the new ones.
  const hasChanged = orders.some(({ command, oldShape = command }) => oldShape !== command);
  return (
    found && { ...found, details: [...found.details, TWICE, ...(hasChanged ? [OLD_SHAPE] : [])] }
  );
}

function firstMistake(
  earlier: Machine,
  later: Machine,
  commands: readonly string[],
): Finding | null {
  const releases = new Releases(earlier, later);
  try {
    for (const version of versionsUpTo(versionOf(earlier))) releases.compare(commands, version);
    return null;
  } catch (error) {
    if (!(error instanceof Mistake)) throw error;
    return { rule: "Your Upgrade", what: error.message, details: error.details };
  }
}

class Releases {
  readonly #old: Machine;
  readonly #new: Machine;

  constructor(earlier: Machine, later: Machine) {
    this.#old = withContractChecks(catching(onCopies(earlier), () => true));
    this.#new = withContractChecks(catching(onCopies(later), () => true));
  }

  compare(commands: readonly string[], version: number): void {
    let [old, now] = [this.#old.initial, this.#new.initial];
    const reading = "the new `restore` makes another state of the old initial one than `initial`";
    assertSame(reading, this.#upgraded(old), this.#new.snapshot(now));
    this.#checkRollback(now);
    for (const [at, command] of commands.entries()) {
      const step = (machine: Machine, state: unknown, code: string) =>
        attempt(`${code} code, at ${quoted(command)}`, [], () =>
          machine.apply(state, command, at + 1, version),
        );
      const [a, b] = [step(this.#old, old, "the old"), step(this.#new, now, "the new")];
      const differs = (what: string): string =>
        this.#differs(`${what} ${quoted(command)}`, version);
      assertSame(differs("answers otherwise to"), responseOf(a), responseOf(b));
      [old, now] = [a.state, b.state];
      const text = this.#new.snapshot(now);
      assertSame(differs("has another state after"), this.#upgraded(old), text);
      this.#checkRollback(now);
    }
  }

  #differs(what: string, version: number): string {
    const [from, to] = [versionOf(this.#old), versionOf(this.#new)];
    const kept = "keep the old behaviour while the fourth argument of `apply` is below";
    if (to > from) {
      const claim = `the new code declares version ${to}, but under version ${version} it ${what}`;
      return `${claim}: ${kept} ${to}`;
    }
    const advice = `declare \`version: ${from + 1}\`, and ${kept} it`;
    return `without a new version, the new code ${what}: ${advice}`;
  }

  /** The snapshot of a server that had the state `old`, and is upgraded. */
  #upgraded(old: unknown): string {
    const text = attempt("the old code", [], () => this.#old.snapshot(old));
    const what = "the new code cannot restore a snapshot of the old code";
    return attempt(what, [`snapshot: ${text}`], () => this.#new.snapshot(this.#new.restore(text)));
  }

  #checkRollback(state: unknown): void {
    const text = this.#new.snapshot(state);
    const when = "a snapshot that the new code writes before a new version is in force";
    const advice = "Write the old format until `apply` has been given a higher version";
    const details = [`snapshot: ${text}`, advice];
    const old = attempt(`the old code cannot restore ${when}`, details, () =>
      this.#old.restore(text),
    );
    let again: string | null = null;
    try {
      again = this.#upgraded(old);
    } catch (error) {
      if (!(error instanceof Mistake)) throw error;
    }
    if (again === null || byValue(again) !== byValue(text))
      throw new Mistake(`the old code misreads ${when}`, details);
  }
}

function responseOf({ response }: { readonly response: unknown }): string {
  return response === THROWS ? "throws" : textOf(response);
}

function attempt<T>(what: string, details: readonly string[], act: () => T): T {
  try {
    return act();
  } catch (error) {
    if (!(error instanceof ContractError)) throw error;
    throw new Mistake(`${what}: ${error.message}`, details);
  }
}

function assertSame(what: string, old: string, now: string): void {
  if (byValue(old) === byValue(now)) return;
  const [one, other] = diffExcerpts(old, now);
  throw new Mistake(what, [`old: ${one}`, `new: ${other}`]);
}
