/**
 * A distributed protocol as a few pure functions over plain data. What surrounds its processes is
 * not written here: `ProtocolBounds` choose the network, the crashes and the liars.
 */

/** What happens to a process: an input of its own, such as a timer or a client, or a message. */
export type ProtocolEvent<Message, Input = string> =
  | { readonly kind: "input"; readonly input: Input }
  | { readonly kind: "message"; readonly message: Message; readonly from: string };

/** A message and who is to get it. */
export interface Sending<Message> {
  readonly to: string;
  readonly message: Message;
}

/** `message` to each of `names`. */
export function toAll<M>(names: readonly string[], message: M): readonly Sending<M>[] {
  return names.map((to) => ({ to, message }));
}

/** What a liar may send. */
export interface ByzantineMessage<Message> extends Sending<Message> {
  /**
   * What others must have sent before, to anybody: a liar can show their signatures and cannot
   * forge them. It needs the network `again`, which forgets nothing.
   */
  readonly quotes?: readonly { readonly from: string; readonly message: Message }[];
}

/** What a process makes of an event. */
export interface Reaction<Process, Message, Fact = never> {
  readonly next: Process;
  readonly sent?: readonly Sending<Message>[];
  /** What others can see of this step, for the history. */
  readonly seen?: readonly Fact[];
  /** For properties over steps alone: it is part of no state. */
  readonly detail?: unknown;
}

/** A step with what led to it. */
export interface TakenStep<Process, Message, Input = string, Fact = never>
  extends Reaction<Process, Message, Fact> {
  readonly name: string;
  readonly before: Process;
  readonly event: ProtocolEvent<Message, Input>;
  /** A crash with its restart. Its `event` is the input `"crash"`, and it has no `detail`. */
  readonly isCrash?: true;
}

/**
 * Something to ask of a state or a step. Say what it is over as narrowly as you can: the engine
 * asks once for each different view, and merges processes that no property can tell apart.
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
  /** Asked of every two processes, in both orders. */
  | { readonly over: "pair"; holds(one: View, other: View): boolean }
  | { readonly over: "history"; holds(history: History): boolean }
  | { readonly over: "process-history"; holds(process: View, history: History): boolean }
  /** Whether those of whom `holds` is true are enough. */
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
 * A protocol. All values are plain data: objects, lists, texts, numbers, booleans, null. Every
 * function is pure: its answer depends on its arguments alone.
 */
export interface Protocol<
  Process,
  Message,
  Input = string,
  Fact = never,
  History = null,
  View = Process,
> {
  /** Every process by its name, as it is at the beginning. */
  readonly processes: Readonly<Record<string, Process>>;

  /** What is in flight at the beginning. Nothing unless given. */
  readonly packets?: readonly Packet<Message>[];

  /** What `process` may do by itself now. */
  inputs?(name: string, process: Process): readonly Input[];

  /** What `process` makes of `event`. Null: it is beyond the search, so it does not happen. */
  step(
    name: string,
    process: Process,
    event: ProtocolEvent<Message, Input>,
  ): Reaction<Process, Message, Fact> | null;

  /** What is left of `process` after a crash and a restart. Left out: it begins anew. */
  restart?(name: string, process: Process): Process;

  /** All that `name` may send if it is a liar. It signs with its own name. */
  lies?(name: string): readonly ByzantineMessage<Message>[];

  /** What everybody together has seen. `after` says null where `fact` cannot happen now. */
  readonly history?: {
    readonly initial: History;
    after(history: History, fact: Fact, name: string): History | null;
  };

  /** What must be true in every state, of every process, pair and step. */
  readonly always: Properties<Process, Message, Input, Fact, History, View>;

  /**
   * What must be true somewhere, of one process, pair or step: where it never is, the bounds hide
   * what is to be checked.
   */
  readonly sometimes?: Properties<Process, Message, Input, Fact, History, View>;

  /**
   * What every fair run must come to, from each state on. A run is fair if what can happen again
   * and again does: so a message that is sent again and again arrives. Faults, lies and limited
   * inputs need not happen. A goal over processes or pairs is one for each of them. The check
   * visits all states for this, so keep the bounds small.
   */
  readonly eventually?: Properties<Process, Message, Input, Fact, History, View>;

  /** All that properties over more than one process see of it. Left out: everything. */
  view?(name: string, process: Process): View;

  /**
   * Groups of processes that may change places, as far as that leaves the beginning as it is:
   * states that differ by that alone count as one.
   */
  readonly alike?: readonly (readonly string[])[];

  /**
   * `value` with names replaced. Left out: wherever a text is a name, also as a key, and lists keep
   * their order. Give it where equal things would come out unequal, such as a sorted list of names.
   * Two renamings in turn must give the same as one that does both.
   */
  rename?<T>(value: T, names: ReadonlyMap<string, string>): T;
}

/** What surrounds the processes, and how far they may go. */
export interface ProtocolBounds {
  /**
   * - `once`, the default: a message arrives at most once, in any order. Two equal messages are
   *   two messages.
   * - `again`: a message may arrive many times, or never.
   * - `fifo`: between two processes, messages arrive in the order of sending.
   */
  readonly network?: "again" | "once" | "fifo";
  /**
   * Whether equal messages in flight count as one, on the network `once`: a set instead of a
   * multiset. It keeps retries finite, and hides each run in which both copies arrive.
   */
  readonly mergeEqual?: boolean;
  /** Whether messages may be lost. By default they may, but on `fifo` links they are not. */
  readonly loss?: boolean;
  /** Messages in flight at most: a step that would exceed them does not happen. */
  readonly messages?: number;
  /** How often a message may arrive and stay in flight, in all. None unless given. */
  readonly duplications?: number;
  /** Crashes in all, each with its restart. None unless given. */
  readonly crashes?: number;
  /** How often an input may happen in all, by its text or its `kind`. Others: without limit. */
  readonly inputs?: Readonly<Record<string, number>>;
  /** Names of processes that lie: any of their `lies` may arrive at any time. */
  readonly liars?: readonly string[];
}

/** A message on its way. */
export interface Packet<Message> extends Sending<Message> {
  readonly from: string;
}

/** One thing that can happen. */
export type ProtocolAction<Message, Input = string> =
  | { readonly kind: "input"; readonly name: string; readonly input: Input }
  | { readonly kind: "crash"; readonly name: string }
  | ({ readonly kind: "deliver" | "duplicate" | "lose" | "lie" } & Packet<Message>);
