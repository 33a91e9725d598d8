/** A user's protocol with every function wrapped in contract checks. */

import type { AnyProtocol } from "../engine/auxiliary-state.ts";
import { type Planned, replayed } from "../engine/plan.ts";
import { deepFreeze, ProtocolError, RenameError } from "../protocol/plain-data.ts";
import type {
  ByzantineMessage,
  ProtocolBounds,
  ProtocolEvent,
  Reaction,
  Sending,
} from "../protocol/protocol.ts";
import { budgetOf, kindOf, referenceModel, symmetriesOf } from "../protocol/reference-model.ts";
import { encode } from "../search/canonical.ts";
import { CheckedProperties } from "./checked-properties.ts";
import { withOwnErrors, withTestedImages } from "./checked-rename.ts";
import { ContractChecks, type Rename, type UserFunction } from "./contract-checks.ts";
import type { AnyViolation } from "./result.ts";
import {
  BYZANTINE_MESSAGES,
  freezeInitialValues,
  REACTION,
  validateProtocol,
} from "./validate-protocol.ts";

interface Local {
  readonly name: string;
  readonly process: unknown;
}
interface Seen {
  readonly name: string;
  readonly history: unknown;
  readonly fact: unknown;
}
type Event = ProtocolEvent<unknown, unknown>;
type Result = Reaction<unknown, unknown, unknown> | null;

export interface ContractOptions {
  readonly symmetry?: boolean;
  /** Whether states count as one that differ only in the order of keys. Default: true. */
  readonly mergesStates?: boolean;
  /**
   * The search cannot give up its symmetry, because a checkpoint or a certificate depends on it.
   * A fault of `rename` is then recorded in `renameFault`, and not thrown.
   */
  readonly keepsSymmetry?: boolean;
  /** Called with the name of each function before it runs, and with null after it returns. */
  readonly onCall?: (what: string | null) => void;
}

/** Wraps the functions of a protocol, and counts the steps that they disable. */
export class CheckedProtocol {
  readonly protocol: AnyProtocol;
  readonly contracts: ContractChecks;
  readonly properties: CheckedProperties;
  /** The kinds of inputs that some process had. */
  readonly inputs = new Set<string>();
  /** By kind of input or message: how often `step` returned a reaction, and how often null. */
  readonly stepCounts = new Map<string, { steps: number; refusals: number }>();
  /** The kinds of facts for which `history.after` ruled a step out. */
  readonly ruledOut = new Set<string>();
  /** How many permutations other than the identity the search uses. */
  readonly permutationCount: number;
  /** The local state that `step` returned last. */
  latest: Local | null = null;
  /** Why the protocol's own `rename` may have merged different states, or null. */
  renameFault: string | null = null;

  private readonly given: AnyProtocol;
  private readonly bounds: ProtocolBounds;
  private readonly isFifo: boolean;

  /** @throws ProtocolError where `given` or `bounds` are invalid. */
  constructor(given: AnyProtocol, bounds: ProtocolBounds, options: ContractOptions) {
    validateProtocol(given, bounds);
    freezeInitialValues(given);
    this.bounds = bounds;
    const renaming = this.withTestedRename(given, options);
    // The first is the identity.
    const [, ...permutations] = symmetriesOf(renaming, bounds, options.symmetry ?? true);
    this.permutationCount = permutations.length;
    this.given = given;
    this.isFifo = bounds.network === "fifo";
    this.contracts = new ContractChecks(given, permutations, options.onCall, options.mergesStates);
    this.properties = new CheckedProperties(given, this.contracts);
    this.protocol = { ...renaming, ...this.functions(), ...this.properties.wrapped() };
  }

  /** Replays a counterexample of the engine in the reference model. */
  replay(path: readonly Planned[]): AnyViolation {
    try {
      const model = referenceModel(this.protocol, this.bounds, false);
      const violation = replayed(model, path);
      this.contracts.throwIfBroken(violation.property);
      return this.properties.withError(violation);
    } catch (error) {
      if (error instanceof ProtocolError) throw error;
      throw new ProtocolError(
        "a property was violated, but not in the replay of its steps. Does a function use " +
          "a clock or a variable outside of its arguments, or do two inputs differ only in the " +
          `order of their keys? If not, please report it (${error})`,
      );
    }
  }

  /**
   * Only the search's own calls of `rename` are tested for a loss. The contract checks also rename
   * lists of inputs, which a healthy `rename` may sort.
   */
  private withTestedRename(given: AnyProtocol, options: ContractOptions): AnyProtocol {
    const { rename, ...others } = given;
    if (rename === undefined || given.symmetry === undefined || options.symmetry === false)
      return others;
    const onFault = (why: string): void => {
      if (!options.keepsSymmetry) throw new RenameError(why);
      this.renameFault ??= why;
    };
    return { ...others, rename: withTestedImages(withOwnErrors(rename.bind(given)), onFault) };
  }

  /** The wrapped functions other than properties. */
  private functions(): Partial<AnyProtocol> {
    const { given, contracts } = this;
    const { inputs, byzantineMessages, history } = given;
    const noted = <T>(data: T): T => {
      contracts.keyOrders.note(data);
      return data;
    };
    noted([Object.values(given.processes), given.packets, history?.initial]);
    const step = this.step();
    const forged = this.byzantineMessages();
    const restart = value("restart", ({ name, process }: Local) => given.restart?.(name, process));
    const after = value(
      "history.after",
      ({ name, history, fact }: Seen) => given.history?.after(history, fact, name),
      history?.initial === null ? AMBIGUOUS_NULL : null,
    );
    return {
      step: (name, process, event) => {
        const result = contracts.invoke(step, { name, process, event });
        this.note(name, event, result);
        contracts.clonedSharing.note(
          process,
          result?.next,
          (equal) => contracts.checkSharing(step, { name, process: equal, event }, result)?.next,
        );
        return result;
      },
      ...(inputs && { inputs: this.checkedInputs() }),
      ...(given.restart && {
        restart: (name, process) => noted(contracts.invoke(restart, { name, process })),
      }),
      ...(byzantineMessages && {
        byzantineMessages: (name) => noted(contracts.invoke(forged, { name })),
      }),
      ...(history && {
        history: {
          initial: history.initial,
          after: (before, fact, name) => {
            const later = noted(contracts.invoke(after, { name, history: before, fact }));
            if (later === null) this.ruledOut.add(kindOf(fact));
            return later;
          },
        },
      }),
    };
  }

  private note(name: string, event: Event, result: Result): void {
    const kind = kindOf(event.kind === "input" ? event.input : event.message);
    const counts = this.stepCounts.get(kind) ?? { steps: 0, refusals: 0 };
    this.stepCounts.set(kind, counts);
    if (result === null) {
      counts.refusals += 1;
      return;
    }
    counts.steps += 1;
    this.latest = { name, process: result.next };
    if (!this.contracts.mergesStates) return;
    const { keyOrders } = this.contracts;
    keyOrders.note(result.next);
    keyOrders.note(result.seen);
    for (const { message } of result.sent ?? []) keyOrders.note(message);
  }

  private step(): UserFunction<Local & { readonly event: Event }, Result> {
    const { given } = this;
    const hasStepProperty = [given.always, given.sometimes, given.eventually]
      .flatMap((properties) => Object.values(properties ?? {}))
      .some(({ over }) => over === "step");
    return {
      title: "step",
      mayThrow: true,
      call: ({ name, process, event }) => given.step(name, process, event),
      validate(result) {
        if (result === null) return;
        if (result === undefined) {
          throw new ProtocolError(
            "it returns nothing: return { next }, also after a change in place",
          );
        }
        REACTION(result, "its result");
        deepFreeze(result.next, "next");
        if (result.seen) deepFreeze(result.seen, "seen");
        for (const { to, message } of result.sent ?? []) {
          if (!Object.hasOwn(given.processes, to)) {
            throw new TypeError(`a message to ${to}, which is no process`);
          }
          deepFreeze(message, `the message to ${to}`);
        }
      },
      textOf: (result, rename) => reactionText(result, rename, this.isFifo),
      visiblePartOf(result) {
        const { next, sent, seen, detail } = result ?? {};
        // A property over steps sees the order of `sent`, and asks for `detail` if there was one.
        const text = hasStepProperty ? encode([sent ?? [], detail === undefined]) : "";
        return { data: [next, sorted(sent ?? [], encode), seen], text };
      },
    };
  }

  private checkedInputs(): NonNullable<AnyProtocol["inputs"]> {
    const { given, contracts, bounds } = this;
    const fn: UserFunction<Local, readonly unknown[]> = {
      title: "inputs",
      call: ({ name, process }) => given.inputs?.(name, process) ?? (undefined as never),
      validate(result) {
        if (!Array.isArray(result)) throw new TypeError("expected a list of inputs");
        deepFreeze(result, "its result");
        const taken = result
          .map((it) => budgetOf(bounds, it))
          .find((kind) => RESERVED.includes(kind));
        if (taken !== undefined) throw new TypeError(`${taken} is a bound: use another name`);
      },
      textOf: (result, rename) => encode(sorted(rename(result), encode)),
      visiblePartOf: (result) => ({ data: sorted(result, encode), text: "" }),
    };
    return (name, process) => {
      const inputs = contracts.invoke(fn, { name, process });
      for (const input of inputs) this.inputs.add(budgetOf(bounds, input));
      return inputs;
    };
  }

  private byzantineMessages(): UserFunction<
    { readonly name: string },
    readonly ByzantineMessage<unknown>[]
  > {
    const { given } = this;
    return {
      title: "byzantineMessages",
      call: ({ name }) => given.byzantineMessages?.(name) ?? (undefined as never),
      validate(result) {
        BYZANTINE_MESSAGES(result, "its result");
        deepFreeze(result, "its result");
        const names = result.flatMap(({ to, quotes = [] }) => [to, ...quotes.map((it) => it.from)]);
        const lost = names.find((name) => !Object.hasOwn(given.processes, name));
        if (lost !== undefined) throw new TypeError(`there is no process ${lost}`);
      },
      textOf: (result, rename) => {
        const byzantineMessages = rename(result).map(({ quotes = [], ...forgery }) => ({
          ...forgery,
          quotes: sorted(quotes, encode),
        }));
        return encode(sorted(byzantineMessages, encode));
      },
    };
  }
}

/** A canonical text of a result of `step`. The order of sends matters only on `fifo` links. */
export function reactionText(result: Result, rename: Rename, isFifo: boolean): string {
  if (result === null) return "null";
  const { next, sent = [], seen = [] } = result;
  const keyOf = (it: Sending<unknown>): string => (isFifo ? it.to : encode(it));
  return encode({ next: rename(next), sent: sorted(rename(sent), keyOf), seen: rename(seen) });
}

const AMBIGUOUS_NULL =
  "its result is null, which rules the step out, but null is also history.initial. Begin with " +
  "another value, such as { first: null }";

/** Budgets that share a namespace with the kinds of inputs. */
const RESERVED = ["crashes", "duplications"];

/** A function that returns plain data. */
function value<Q extends object>(
  title: string,
  call: (args: Q) => unknown,
  whyNotNull: string | null = "its result is null",
): UserFunction<Q, unknown> {
  return {
    title,
    call,
    validate(result) {
      deepFreeze(result, "its result");
      if (result === null && whyNotNull !== null) throw new TypeError(whyNotNull);
    },
    textOf: (result, rename: Rename) => encode(rename(result)),
  };
}

function sorted<T>(items: readonly T[], keyOf: (item: T) => string): readonly T[] {
  return items
    .map((item) => [keyOf(item), item] as const)
    .sort(([one], [other]) => (one < other ? -1 : one > other ? 1 : 0))
    .map(([, item]) => item);
}
