/** A host that calls the kernel itself, and notes what it does as `EVENTS` of `cluster.ts`. */
import {
  type Configuration,
  type Durable,
  type Effect,
  type Event,
  type KernelConfig,
  type State,
  type StepResult,
  transferOf,
} from "../../../kernel/index.ts";
import { Machine, type Packet } from "./machine.ts";
import { Harm } from "./users.ts";
import { type Host, LEASE_MS, type World } from "./world.ts";

export class KernelHost implements Host {
  readonly id: string;
  readonly #world: World;
  #config!: KernelConfig;
  #state!: State;
  #disk: Durable;
  /** The effects of each turn. Those before `#durable` are done. */
  readonly #turns: (readonly Effect[])[] = [];
  #durable = 0;
  readonly #machine: Machine;
  #reads: { read: string; index: number }[] = [];
  #heldUntil: Record<string, number> = {};
  #leaseEnd = Infinity;
  #lastSent: Event | null = null;

  constructor(world: World, id: string, members: Configuration) {
    this.#world = world;
    this.id = id;
    this.#machine = new Machine(id, world.users);
    this.#disk = world.kernel.initialDurable(members);
  }

  get leads(): boolean {
    return this.#state.role.kind === "leader";
  }

  get isWriting(): boolean {
    return this.#durable < this.#turns.length;
  }

  restart(config: KernelConfig): void {
    this.#world.noted.push(["crash", this.id]);
    let first: StepResult<State>;
    try {
      first = this.#world.kernel.recover(config, this.#disk);
    } catch (error) {
      throw new Harm("failed restart", `${this.id}: ${error}`);
    }
    this.#world.noted.push(["start", this.id, config]);
    this.#config = config;
    this.#turns.length = this.#durable;
    this.#machine.clear();
    [this.#reads, this.#heldUntil, this.#leaseEnd] = [[], {}, Infinity];
    this.#take(first.state, first.effects);
  }

  /** Passes an event to the kernel, unless it is a timeout that the kernel has held back. */
  pass(event: Event, reported = 0): readonly Effect[] {
    if (this.#world.now < (this.#heldUntil[event.kind] ?? 0)) return [];
    this.#world.noted.push(["step", this.id, event, reported]);
    const { state, effects } = this.#world.kernel.step(this.#config, this.#state, event);
    this.#take(state, effects);
    return effects;
  }

  propose(commands: readonly string[]): void {
    const { users } = this.#world;
    for (const it of commands) users.propose(it);
    const event: Event =
      commands.length === 1
        ? { kind: "propose", command: commands[0]! }
        : { kind: "propose-batch", commands };
    if (this.pass(event).some((it) => it.kind === "reject" && it.request === event.kind))
      for (const it of commands) users.hearRefusal(it);
  }

  read(read: string): void {
    this.#world.users.askRead(read);
    this.pass({ kind: "read", read });
  }

  receive(packet: Packet): void {
    this.#machine.keep(packet);
    this.pass({ kind: "message", message: packet.message });
  }

  takeSnapshot(): () => void {
    const lastIndex = this.#machine.save();
    return () => this.pass({ kind: "snapshot-taken", lastIndex });
  }

  endTransfer(): void {
    const event = this.#lastSent;
    this.#lastSent = null;
    if (event !== null) this.pass(event);
  }

  expireLease(): void {
    if (this.#world.now < this.#leaseEnd) return;
    this.#leaseEnd = Infinity;
    this.pass({ kind: "lease-timeout" });
  }

  endWrite(): void {
    const number = this.#durable;
    const write = this.#turns[number]?.[0];
    if (write?.kind !== "persist") return;
    this.#disk = this.#world.kernel.durableAfter(this.#disk, write);
    this.#endTurn();
    this.#endTurnsWithoutWrite();
    const { currentTerm, lastIndex, lastTerm } = write;
    this.pass({ kind: "persisted", currentTerm, lastIndex, lastTerm }, number);
  }

  #take(state: State, effects: readonly Effect[]): void {
    this.#state = state;
    const number = this.#turns.push(effects) - 1;
    for (const [position, effect] of effects.entries()) {
      if (effect.kind === "reset-timer") this.#startTimer(effect.timer, effect.atLeast ?? 0);
      if (effect.kind === "read-ready") this.#reads.push(effect);
      if (effect.kind === "send" && effect.early) this.#send(number, position, effect);
      if (effect.kind !== "send-snapshot") continue;
      const { message } = effect;
      this.#send(number, position, {
        message,
        bytes: this.#machine.bytesAt(message.snapshot.lastIndex),
      });
      this.#lastSent = { kind: "snapshot-sent", ...transferOf(message) };
    }
    this.#endTurnsWithoutWrite();
  }

  #startTimer(timer: string, atLeast: number): void {
    const [{ now }, timeout] = [this.#world, `${timer}-timeout`];
    if (timer === "lease") this.#leaseEnd = now + LEASE_MS;
    else this.#heldUntil[timeout] = Math.max(this.#heldUntil[timeout] ?? 0, now + atLeast);
  }

  #endTurnsWithoutWrite(): void {
    while (this.isWriting && this.#turns[this.#durable]![0]?.kind !== "persist") this.#endTurn();
    const { index, commands } = this.#machine;
    for (const it of this.#reads)
      if (it.index <= index) this.#world.users.hearRead(it.read, commands);
    this.#reads = this.#reads.filter((it) => it.index > index);
  }

  #endTurn(): void {
    const number = this.#durable++;
    this.#world.noted.push(["write", this.id]);
    for (const [position, effect] of this.#turns[number]!.entries()) {
      if (effect.kind === "send" && !effect.early) this.#send(number, position, effect);
      if (effect.kind === "removed") this.#world.users.hearRemoval(this.id, effect.index);
      if (effect.kind === "apply" || effect.kind === "install-snapshot") this.#machine.feed(effect);
    }
  }

  #send(number: number, position: number, packet: Packet): void {
    this.#world.noted.push(["send", this.id, number, position]);
    this.#world.network.push(packet);
  }
}
