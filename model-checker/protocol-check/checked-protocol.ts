/** A protocol whose functions are watched while the search asks them. */

import type { AnyProtocol } from "../engine/auxiliary-state.ts";
import { deepFreeze } from "../protocol/plain-data.ts";
import type {
  ByzantineMessage,
  ProtocolBounds,
  ProtocolEvent,
  Reaction,
  Sending,
} from "../protocol/protocol.ts";
import { kindOf, symmetriesOf } from "../protocol/reference-model.ts";
import { exchangedGroups } from "../protocol/symmetry.ts";
import { encode } from "../search/canonical.ts";
import { CheckedProperties } from "./checked-properties.ts";
import { type Asked, ContractChecks, type Rename } from "./contract-checks.ts";
import { LIES, REACTION, validateProtocol } from "./validate-protocol.ts";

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
type Answer = Reaction<unknown, unknown, unknown> | null;

/** How to watch. */
export interface ContractOptions {
  readonly symmetry?: boolean;
  /** Called with the name of each function before it is asked, and null after it answered. */
  readonly onCall?: (what: string | null) => void;
}

/** Wraps the functions of a protocol, and counts what they leave out. */
export class CheckedProtocol {
  readonly protocol: AnyProtocol;
  readonly watch: ContractChecks;
  readonly rules: CheckedProperties;
  /** The kinds of inputs that some process had. */
  readonly inputs = new Set<string>();
  /** By kind of input or message: how often `step` let it happen, and how often not. */
  readonly answered = new Map<string, { steps: number; refusals: number }>();
  /** The kinds of facts for which `history.after` ruled a step out. */
  readonly ruledOut = new Set<string>();
  /** Whether the search uses a part of the symmetry only. */
  readonly isSymmetrySplit: boolean;
  /** The last state of a process that was new. */
  latest: Local | null = null;

  private readonly given: AnyProtocol;
  private readonly isFifo: boolean;

  /** @throws ProtocolError where `given` or `bounds` are not what they must be. */
  constructor(given: AnyProtocol, bounds: ProtocolBounds, options: ContractOptions) {
    validateProtocol(given, bounds);
    // The first leaves all names as they are.
    const [, ...exchanges] = symmetriesOf(given, bounds, options.symmetry ?? true);
    this.isSymmetrySplit =
      options.symmetry !== false && exchangedGroups(given.alike ?? [], bounds.liars).isSplit;
    this.given = given;
    this.isFifo = bounds.network === "fifo";
    this.watch = new ContractChecks(given, exchanges, options.onCall);
    this.rules = new CheckedProperties(given, this.watch);
    this.protocol = { ...given, ...this.functions(), ...this.rules.properties() };
  }

  /** Those that are not rules. */
  private functions(): Partial<AnyProtocol> {
    const { given, watch } = this;
    const { inputs, lies, history } = given;
    const noted = (data: unknown): unknown => {
      watch.keyOrders.note(data);
      return data;
    };
    noted([Object.values(given.processes), given.packets, history?.initial]);
    const step = this.step();
    const told = this.lies();
    const restart = value("restart", ({ name, process }: Local) => given.restart?.(name, process));
    const after = value(
      "history.after",
      ({ name, history, fact }: Seen) => given.history?.after(history, fact, name),
      history?.initial === null ? AMBIGUOUS_NULL : null,
    );
    return {
      step: (name, process, event) => {
        const answer = watch.ask(step, { name, process, event });
        this.note(name, event, answer);
        return answer;
      },
      ...(inputs && { inputs: this.watchedInputs() }),
      ...(given.restart && {
        restart: (name, process) => noted(watch.ask(restart, { name, process })),
      }),
      ...(lies && { lies: (name) => watch.ask(told, { name }) }),
      ...(history && {
        history: {
          initial: history.initial,
          after: (before, fact, name) => {
            const later = noted(watch.ask(after, { name, history: before, fact }));
            if (later === null) this.ruledOut.add(kindOf(fact));
            return later;
          },
        },
      }),
    };
  }

  private note(name: string, event: Event, answer: Answer): void {
    const kind = kindOf(event.kind === "input" ? event.input : event.message);
    const counts = this.answered.get(kind) ?? { steps: 0, refusals: 0 };
    this.answered.set(kind, counts);
    if (answer === null) {
      counts.refusals += 1;
      return;
    }
    counts.steps += 1;
    this.watch.keyOrders.note([answer.next, answer.seen, answer.sent?.map((it) => it.message)]);
    this.latest = { name, process: answer.next };
  }

  private step(): Asked<Local & { readonly event: Event }, Answer> {
    const { given } = this;
    return {
      title: "step",
      mayThrow: true,
      call: ({ name, process, event }) => given.step(name, process, event),
      demand(answer) {
        if (answer === null) return;
        REACTION(answer, "its answer");
        deepFreeze(answer.next, "next");
        deepFreeze(answer.seen ?? [], "seen");
        for (const { to, message } of answer.sent ?? []) {
          if (!Object.hasOwn(given.processes, to)) {
            throw new TypeError(`a message to ${to}, which is no process`);
          }
          deepFreeze(message, `the message to ${to}`);
        }
      },
      textOf: (answer, rename) => reactionText(answer, rename, this.isFifo),
    };
  }

  private watchedInputs(): NonNullable<AnyProtocol["inputs"]> {
    const { given, watch } = this;
    const asked: Asked<Local, readonly unknown[]> = {
      title: "inputs",
      call: ({ name, process }) => given.inputs?.(name, process) ?? (undefined as never),
      demand(answer) {
        if (!Array.isArray(answer)) throw new TypeError("expected a list of inputs");
        deepFreeze(answer, "its answer");
        const taken = answer.map(kindOf).find((kind) => RESERVED.includes(kind));
        if (taken !== undefined) throw new TypeError(`${taken} is a bound: use another name`);
      },
      textOf: (answer, rename) => encode(sorted(rename(answer), encode)),
    };
    return (name, process) => {
      const inputs = watch.ask(asked, { name, process });
      for (const input of inputs) this.inputs.add(kindOf(input));
      return inputs;
    };
  }

  private lies(): Asked<{ readonly name: string }, readonly ByzantineMessage<unknown>[]> {
    const { given } = this;
    return {
      title: "lies",
      call: ({ name }) => given.lies?.(name) ?? (undefined as never),
      demand(answer) {
        LIES(answer, "its answer");
        deepFreeze(answer, "its answer");
        const names = answer.flatMap(({ to, quotes = [] }) => [to, ...quotes.map((it) => it.from)]);
        const lost = names.find((name) => !Object.hasOwn(given.processes, name));
        if (lost !== undefined) throw new TypeError(`there is no process ${lost}`);
      },
      textOf: (answer, rename) => {
        const lies = rename(answer).map(({ quotes = [], ...lie }) => ({
          ...lie,
          quotes: sorted(quotes, encode),
        }));
        return encode(sorted(lies, encode));
      },
    };
  }
}

/** Equal for answers of `step` that mean the same: only `fifo` links show what is sent first. */
export function reactionText(answer: Answer, rename: Rename, isFifo: boolean): string {
  if (answer === null) return "null";
  const { next, sent = [], seen = [] } = answer;
  const keyOf = (it: Sending<unknown>): string => (isFifo ? it.to : encode(it));
  return encode({ next: rename(next), sent: sorted(rename(sent), keyOf), seen: rename(seen) });
}

const AMBIGUOUS_NULL =
  "its answer is null, which rules the step out, but null is also history.initial. Begin with " +
  "another value, such as { first: null }";

/** Counted beside the inputs. */
const RESERVED = ["crashes", "duplications"];

/** A function that answers with plain data. */
function value<Q extends object>(
  title: string,
  call: (question: Q) => unknown,
  whyNotNull: string | null = "its answer is null",
): Asked<Q, unknown> {
  return {
    title,
    call,
    demand(answer) {
      deepFreeze(answer, "its answer");
      if (answer === null && whyNotNull !== null) throw new TypeError(whyNotNull);
    },
    textOf: (answer, rename: Rename) => encode(rename(answer)),
  };
}

function sorted<T>(items: readonly T[], keyOf: (item: T) => string): readonly T[] {
  return items
    .map((item) => [keyOf(item), item] as const)
    .sort(([one], [other]) => (one < other ? -1 : one > other ? 1 : 0))
    .map(([, item]) => item);
}
