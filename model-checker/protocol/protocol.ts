/**
 * A distributed protocol as deterministic functions. The network, crashes and Byzantine
 * processes are not part of it: `ProtocolBounds` chooses them.
 */

/** An event of a process: a local input, such as a timer or a client request, or a message. */
export type ProtocolEvent<Message, Input = string> =
  | { readonly kind: "input"; readonly input: Input }
  | { readonly kind: "message"; readonly message: Message; readonly from: string };

/** A message with its receiver. */
export interface Sending<Message> {
  readonly to: string;
  readonly message: Message;
}

/** `message` to each of `names`. */
export function toAll<M>(names: readonly string[], message: M): readonly Sending<M>[] {
  return names.map((to) => ({ to, message }));
}

/** A message that a Byzantine process may send. */
export interface ByzantineMessage<Message> extends Sending<Message> {
  /**
   * Messages that others must have sent before, to anybody. A Byzantine process can relay
   * signatures, and cannot forge them. Needs the network `unordered-duplicating`, which forgets no
   * message.
   */
  readonly quotes?: readonly { readonly from: string; readonly message: Message }[];
}

/** The result of a step. */
export interface Reaction<Process, Message, Fact = never> {
  readonly next: Process;
  readonly sent?: readonly Sending<Message>[];
  /** Facts for the history variable. */
  readonly seen?: readonly Fact[];
  /** For properties over steps alone: it is part of no state. */
  readonly detail?: unknown;
}

/** A step with its process, previous state and event. */
export interface TakenStep<Process, Message, Input = string, Fact = never>
  extends Reaction<Process, Message, Fact> {
  readonly name: string;
  readonly before: Process;
  readonly event: ProtocolEvent<Message, Input>;
  /** A crash with its restart. Its `event` is the input `"crash"`, and it has no `detail`. */
  readonly isCrash?: true;
}

/**
 * A predicate on states or steps. Choose the narrowest `over`: the engine evaluates it once for
 * each distinct argument, and merges local states that no property distinguishes. A failed
 * assertion in `holds` counts as false.
 */
export type Property<
  Process,
  Message,
  Input = string,
  Fact = never,
  History = null,
  View = Process,
> =
  | { readonly over: "process"; holds(process: Process, name: string): boolean }
  /** Evaluated on every pair of processes, in both orders. */
  | { readonly over: "pair"; holds(one: View, other: View): boolean }
  | { readonly over: "history"; holds(history: History): boolean }
  | { readonly over: "process-history"; holds(process: View, history: History): boolean }
  /** True if the processes that satisfy `holds` are `enough`. */
  | {
      readonly over: "quorum";
      holds(process: View, history: History): boolean;
      enough(names: readonly string[], history: History): boolean;
    }
  | {
      readonly over: "all";
      holds(processes: Readonly<Record<string, View>>, history: History): boolean;
    }
  /** It sees all processes whole, so the engine can merge none. */
  | { readonly over: "processes"; holds(processes: Readonly<Record<string, Process>>): boolean }
  | { readonly over: "step"; holds(step: TakenStep<Process, Message, Input, Fact>): boolean };

/** Properties by their names. */
export type Properties<Process, Message, Input, Fact, History, View> = Readonly<
  Record<string, Property<Process, Message, Input, Fact, History, View>>
>;

/**
 * A protocol. Values may hold plain data, Sets, Maps, class instances, bigints, Dates and bytes.
 * A function may change its arguments, but its result must depend on them alone.
 */
export interface Protocol<
  Process,
  Message,
  Input = string,
  Fact = never,
  History = null,
  View = Process,
> {
  /** The initial state of every process, by name. */
  readonly processes: Readonly<Record<string, Process>>;

  /** The messages in flight initially. Default: none. */
  readonly packets?: readonly Packet<Message>[];

  /** The inputs that are enabled in this local state. */
  inputs?(name: string, process: Process): readonly Input[];

  /** The local transition function. Null disables the step, like a state constraint in TLC. */
  step(
    name: string,
    process: Process,
    event: ProtocolEvent<Message, Input>,
  ): Reaction<Process, Message, Fact> | null;

  /** The local state after a crash and a restart. Default: the initial state. */
  restart?(name: string, process: Process): Process;

  /** Every message that `name` may send if it is Byzantine. It cannot forge the sender. */
  byzantineMessages?(name: string): readonly ByzantineMessage<Message>[];

  /** A history variable, folded over the facts in `seen`. A null from `after` disables the step. */
  readonly history?: {
    readonly initial: History;
    after(history: History, fact: Fact, name: string): History | null;
  };

  /** Invariants: true in every state, for every process, pair and step. */
  readonly always: Properties<Process, Message, Input, Fact, History, View>;

  /**
   * Reachability properties: true for some process, pair or step in some state. They guard against
   * bounds that make the check vacuous.
   */
  readonly sometimes?: Properties<Process, Message, Input, Fact, History, View>;

  /**
   * Liveness properties, `[]<>P` under strong fairness: a step that is enabled infinitely often is
   * taken, so a message that is resent for ever arrives. Faults, Byzantine messages and limited
   * inputs need not happen, and a duplicate is a fault. A goal over processes or pairs is one goal
   * for each. The check keeps the whole state graph, so use small bounds.
   */
  readonly eventually?: Properties<Process, Message, Input, Fact, History, View>;

  /** The projection that properties over several processes see. Default: the whole state. */
  view?(name: string, process: Process): View;

  /**
   * Symmetry sets: groups of interchangeable processes. States that differ only by a permutation
   * within them count as one. Only permutations that fix the initial state are used.
   */
  readonly symmetry?: readonly (readonly string[])[];

  /**
   * Applies a permutation of names to `value`. Default: replaces every string and key that is a
   * name, and keeps the order of arrays. Override it if that breaks a canonical form, such as a
   * sorted array of names. Applying two permutations in turn must equal applying their composition.
   * If it loses or reorders a part of a state, the search uses no symmetry. A search with a
   * checkpoint keeps the symmetry, and reports that in its `gaps`.
   */
  rename?<T>(value: T, names: ReadonlyMap<string, string>): T;
}

/** The network, the faults, and the bounds of the search. */
export interface ProtocolBounds {
  /**
   * - `unordered-non-duplicating`, the default: a message arrives at most once, in any order. Two
   *   equal messages are two messages.
   * - `unordered-duplicating`: a message may arrive many times, or never.
   * - `fifo`: between two processes, messages arrive in the order of sending.
   */
  readonly network?: "unordered-non-duplicating" | "unordered-duplicating" | "fifo";
  /**
   * Whether equal messages in flight count as one, on `unordered-non-duplicating`: a set instead of
   * a multiset. It keeps retries finite, and hides each run in which both copies arrive.
   */
  readonly mergeEqual?: boolean;
  /**
   * Whether messages may be lost. By default they may, but on `fifo` links they are not. If false,
   * `eventually` assumes that every message arrives.
   */
  readonly loss?: boolean;
  /** Messages in flight at most: a step that would exceed them does not happen. */
  readonly messages?: number;
  /** How often a message may arrive and stay in flight, in all. None unless given. */
  readonly duplications?: number;
  /** Crashes in all, each with its restart. None unless given. */
  readonly crashes?: number;
  /**
   * How often an input may happen in all, by its text, or else by its `kind`, `type`, `_tag` or
   * class. Others: without limit.
   */
  readonly inputs?: Readonly<Record<string, number>>;
  /** The Byzantine processes: any of their `byzantineMessages` may arrive at any time. */
  readonly byzantine?: readonly string[];
}

/** A message on its way. */
export interface Packet<Message> extends Sending<Message> {
  readonly from: string;
}

/** The label of a transition. `lie` is the delivery of a Byzantine message. */
export type ProtocolAction<Message, Input = string> =
  | { readonly kind: "input"; readonly name: string; readonly input: Input }
  | { readonly kind: "crash"; readonly name: string }
  | ({ readonly kind: "deliver" | "duplicate" | "lose" | "lie" } & Packet<Message>);
