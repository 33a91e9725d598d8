/** The local transition relation, memoised: equal arguments call the protocol once. */
import type { Int32List } from "../../lib/tables/growable.ts";
import { messageOf } from "../../lib/text/error-message.ts";
import type {
  ByzantineMessage,
  ProtocolAction,
  ProtocolBounds,
  ProtocolEvent,
  Sending,
} from "../protocol/protocol.ts";
import { budgetOf, crashStep, mergesEqual, THROWN } from "../protocol/reference-model.ts";
import { type Permutation, renamed } from "../protocol/symmetry.ts";
import { isEqual } from "../search/canonical.ts";
import { InternTable, type Rename } from "../search/intern-table.ts";
import { type AnyProtocol, AuxiliaryStates, CRASHES } from "./auxiliary-state.ts";
import { EMPTY_SET, NO_CHANGE, NO_MOVE, UNKNOWN } from "./layout.ts";
import { type Move, Moves } from "./moves.ts";
import { Network } from "./network.ts";
import { PropertyEvaluator } from "./property-evaluator.ts";

/** A local state. Equal states of different processes are distinct. */
export interface NamedProcess {
  readonly name: string;
  readonly process: unknown;
}

/** The action of a local move: an input, a crash, or a Byzantine message. */
type OwnAction = ProtocolAction<unknown, unknown>;

/** A local move that may be possible, before `step` or `restart` is called for it. */
export interface OwnMove {
  readonly action: OwnAction;
  /** The budget that it uses, if the bounds have one of that name. */
  readonly budget: string | null;
  /** Calls the protocol, and returns the slot of a new move, or `NO_MOVE`. */
  readonly compute: () => number;
}

/** The moves of all processes, computed on demand. */
export class LocalTransitions {
  readonly processes: InternTable<NamedProcess>;
  readonly network: Network;
  readonly auxiliary: AuxiliaryStates;
  readonly evaluator: PropertyEvaluator;
  readonly moves: Moves;
  /** By slot: its action; null for a delivery. */
  readonly actions: (OwnAction | null)[] = [];
  /** Calls of the protocol's `step` and `restart`. */
  calls = 0;

  readonly rename: Rename;

  private readonly protocol: AnyProtocol;
  private readonly bounds: ProtocolBounds;
  private readonly names: readonly string[];
  private readonly isFifo: boolean;
  private readonly isSet: boolean;
  private readonly byzantineMessages: readonly (ByzantineMessage<unknown> & {
    readonly from: string;
  })[];
  /** The signatures that each Byzantine message quotes; the first list is empty. */
  readonly quotes: (readonly number[])[] = [[]];

  constructor(
    protocol: AnyProtocol,
    bounds: ProtocolBounds,
    names: readonly string[],
    group: readonly Permutation[],
  ) {
    this.protocol = protocol;
    this.bounds = bounds;
    this.names = names;
    this.isFifo = bounds.network === "fifo";
    this.isSet = mergesEqual(bounds);
    const rename = protocol.rename?.bind(protocol) ?? renamed;
    this.rename = rename;
    this.auxiliary = new AuxiliaryStates(protocol, bounds, group, rename);
    this.evaluator = new PropertyEvaluator(
      protocol,
      names,
      this.auxiliary,
      (id) => this.processes.valueOf(id).process,
    );
    this.processes = new InternTable<NamedProcess>("process", group, rename, ({ name, process }) =>
      this.evaluator.addProcess(name, process),
    );
    this.byzantineMessages = (bounds.byzantine ?? []).flatMap((from) =>
      (protocol.byzantineMessages?.(from) ?? []).map((forgery) => ({ ...forgery, from })),
    );
    this.network = new Network(names, group, rename, this.byzantineMessages);
    this.moves = new Moves(this.processes, this.network.components, group.length);
  }

  /** By process: the id of all that properties see of it. */
  get projections(): Int32List {
    return this.evaluator.projections;
  }

  get isPairwise(): boolean {
    return this.evaluator.isPairwise;
  }

  get hasByzantineMessages(): boolean {
    return this.byzantineMessages.length > 0;
  }

  initial(): readonly number[] {
    return this.names.map((name) => {
      return this.processes.intern({ name, process: this.protocol.processes[name] });
    });
  }

  initialPackets(): readonly number[] {
    const { packets = [] } = this.protocol;
    const inFlight = packets.flatMap(({ from, ...sending }) => this.packetsOf(from, [sending]));
    if (!this.isFifo) return this.isSet ? [...new Set(inFlight)] : inFlight;
    const { links } = this.network;
    return inFlight.map((packet, i) => {
      const ahead = inFlight.slice(0, i).filter((it) => links.data[it] === links.data[packet]);
      return this.network.atRank(packet, ahead.length);
    });
  }

  /** The slot of `packet` at `process`; `NO_MOVE` where it cannot arrive. */
  onPacket(process: number, packet: number): number {
    const known = this.moves.onPacket(process, packet);
    if (known !== UNKNOWN) return known;
    const { from, message } = this.network.components.valueOf(packet);
    const slot = this.step(process, { kind: "message", message, from }, packet, null, null);
    this.moves.setOnPacket(process, packet, slot);
    return slot;
  }

  /** The slots of the local moves of `process`: all but deliveries. */
  own(process: number): readonly number[] {
    this.moves.own[process] ??= this.ownMovesOf(process)
      .map(({ compute }) => compute())
      .filter((slot) => slot !== NO_MOVE);
    return this.moves.own[process];
  }

  /** The Byzantine messages, the inputs and the crash of the local state `id`, in this order. */
  ownMovesOf(id: number): readonly OwnMove[] {
    const { name, process } = this.processes.valueOf(id);
    const forgeries = this.byzantineMessages.filter(({ to }) => to === name);
    const forged = forgeries.map((forgery): OwnMove => {
      const { from, to, message } = forgery;
      const action = { kind: "lie", from, to, message } as const;
      const compute = (): number => {
        const quotes = this.network.quotesOf(forgery);
        const place = quotes.length === 0 ? 0 : this.quotes.push(quotes) - 1;
        return this.step(id, { kind: "message", message, from }, NO_MOVE, null, action, place);
      };
      return { action, budget: null, compute };
    });
    const inputs = (this.protocol.inputs?.(name, process) ?? []).map((input): OwnMove => {
      const action = { kind: "input", name, input } as const;
      const budget = budgetOf(this.bounds, input);
      const compute = (): number =>
        this.step(id, { kind: "input", input }, NO_MOVE, budget, action);
      return { action, budget, compute };
    });
    if ((this.bounds.crashes ?? 0) === 0) return [...forged, ...inputs];
    const compute = (): number => this.crash(id);
    return [...forged, ...inputs, { action: { kind: "crash", name }, budget: CRASHES, compute }];
  }

  private crash(from: number): number {
    const { name, process } = this.processes.valueOf(from);
    this.calls += 1;
    const next = this.protocol.restart?.(name, process) ?? this.protocol.processes[name];
    const to = this.processes.intern({ name, process: next });
    const change = this.auxiliary.changeOf(CRASHES, name, []);
    return this.add(
      { kind: "crash", name },
      {
        actor: this.names.indexOf(name),
        from,
        to,
        arrives: NO_MOVE,
        sent: [],
        change,
        triggered: this.evaluator.ofStep(crashStep(name, process, next)),
        quotes: 0,
      },
    );
  }

  private step(
    from: number,
    event: ProtocolEvent<unknown, unknown>,
    arrives: number,
    budget: string | null,
    action: OwnAction | null,
    quotes = 0,
  ): number {
    const { name, process: before } = this.processes.valueOf(from);
    const actor = this.names.indexOf(name);
    const { auxiliary, evaluator } = this;
    this.calls += 1;
    let step: ReturnType<AnyProtocol["step"]>;
    try {
      step = this.protocol.step(name, before, event);
    } catch (error) {
      const why = messageOf(error);
      const change = auxiliary.changeOf(budget, name, []);
      const triggered = evaluator.ofThrown(THROWN + why);
      return this.add(action, {
        actor,
        from,
        to: from,
        arrives,
        sent: [],
        change,
        triggered,
        quotes,
      });
    }
    if (step === null) return NO_MOVE;
    // Most deliveries change nothing, and a comparison is cheaper than an encoding.
    const to = isEqual(step.next, before)
      ? from
      : this.processes.intern({ name, process: step.next });
    const change = auxiliary.changeOf(budget, name, step.seen ?? []);
    const triggered = evaluator.seesSteps
      ? evaluator.ofStep({ ...step, name, before, event })
      : EMPTY_SET;
    const sent = this.packetsOf(name, step.sent ?? []);
    return this.add(action, { actor, from, to, arrives, sent, change, triggered, quotes });
  }

  /** Adds a move and returns its slot. `action` is null for a delivery. */
  add(action: OwnAction | null, move: Omit<Move, "changeAgain">): number {
    const mayRepeat = move.arrives !== NO_MOVE && (this.bounds.duplications ?? 0) > 0;
    const changeAgain = mayRepeat ? this.auxiliary.duplicated(move.change) : NO_CHANGE;
    this.actions.push(action);
    return this.moves.add(Object.assign(move, { changeAgain }));
  }

  private packetsOf(from: string, sent: readonly Sending<unknown>[]): readonly number[] {
    const packets = sent
      .map((sending) => ({ from, ...sending }))
      .filter((packet) => this.names.includes(packet.to) || this.network.isQuotable(packet))
      .map((packet) => this.network.intern(packet));
    return this.isSet ? [...new Set(packets)] : packets;
  }
}
