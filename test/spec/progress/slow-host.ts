/**
 * The slowest host that is still in time. Whatever a kernel asks for in one round, this host does
 * in the next: it delivers a message, reports a write or a transfer, or fires the heartbeat timer.
 * Servers have names of one letter, so "abc" is a list of three.
 */
import {
  type Effect,
  type Event,
  type KernelConfig,
  kernelConfig,
  type Message,
  noConfiguration,
  type ServerId,
  transferOf,
} from "../../../kernel/index.ts";
import { Observer, type Statement } from "./observer.ts";

export interface Setup {
  readonly voters: string;
  readonly learners?: string;
  /** These start without members, to be added later. */
  readonly newcomers?: string;
  /** The live servers. The first is the `server` of the claims, and the second their `other`. */
  readonly up: string;
  readonly settings?: (id: ServerId) => Partial<KernelConfig>;
}

interface Task {
  readonly id: ServerId;
  readonly event: Event;
  /** For `persisted`, the turn whose write it reports. */
  readonly reported: number;
  readonly askedAt: number;
}

const isElectionTimer = ({ event }: Task): boolean => event.kind.endsWith("election-timeout");

export class SlowHost extends Observer {
  /** How many rounds the two election timers of a server last. At first they never fire. */
  timeout: (id: ServerId) => number = () => Number.POSITIVE_INFINITY;
  /** How many rounds all else takes. */
  delay: (event: Event) => number = () => 1;
  loses: (message: Message) => boolean = () => false;
  /** What the host says of each transfer of a snapshot, whether or not that has arrived. */
  report: "snapshot-sent" | "snapshot-failed" = "snapshot-sent";
  /** Servers whose disks write nothing, until they crash. */
  readonly stalled = new Set<ServerId>();
  readonly sent: Message[] = [];
  readonly #settings: Setup["settings"];
  #tasks: Task[] = [];

  constructor(setup: Setup, statement?: Statement) {
    const { voters, learners = "", newcomers = "", up } = setup;
    const founders = { voters: [...voters], outgoingVoters: [], learners: [...learners] };
    const members = (id: ServerId) => (newcomers.includes(id) ? noConfiguration : founders);
    const roles = { server: up.charAt(0), other: up.charAt(1), up: [...up] };
    super(founders, members, roles, statement);
    this.#settings = setup.settings;
    for (const id of voters + learners + newcomers) this.restart(id);
  }

  override crash(id: ServerId): void {
    super.crash(id);
    this.stalled.delete(id);
    this.#tasks = this.#tasks.filter((it) => it.id !== id || it.event.kind === "message");
  }

  restart(id: ServerId): void {
    if (this.run.cluster.isUp(id)) this.crash(id);
    this.start(kernelConfig(id, this.#settings?.(id)));
    this.#perform(id);
  }

  /** Passes an event to a server, if that is up. */
  give(id: ServerId, event: Event, reported = 0): void {
    if (!this.run.cluster.isUp(id)) return;
    this.step(id, event, reported);
    this.#perform(id);
  }

  propose(id: ServerId, ...commands: string[]): void {
    for (const command of commands) this.give(id, { kind: "propose", command });
  }

  changeMembers(id: ServerId, voters: string, learners = ""): void {
    const members = { voters: [...voters], learners: [...learners] };
    this.give(id, { kind: "propose-configuration", ...members, force: true });
  }

  compact(id: ServerId): void {
    this.give(id, { kind: "snapshot-taken", lastIndex: this.stateOf(id).commitIndex });
  }

  /** From now on, all messages from and to these servers are lost, and no others. */
  cutOff(ids: string): void {
    this.loses = ({ from, to }) => ids.includes(from) || ids.includes(to);
  }

  loseAllInFlight(): void {
    this.#tasks = this.#tasks.filter(({ event }) => event.kind !== "message");
  }

  /** Election timers fire first in a round, before a message can start them again. */
  rounds(count: number, meanwhile = (): void => {}): void {
    for (let round = 0; round < count; round++) {
      this.nextRound();
      const due = this.#tasks.filter((it) => this.#isDue(it));
      for (const task of due) if (isElectionTimer(task)) this.#finish(task);
      meanwhile();
      for (const task of due) this.#finish(task);
    }
  }

  /** Gives up after 50 rounds, because a faulty kernel may never get there. */
  until(isReached: () => boolean): void {
    for (let round = 0; round < 50 && !isReached(); round++) this.rounds(1);
  }

  /** An election timer counts from the mark, as it does in the statement. */
  #isDue(task: Task): boolean {
    if (!isElectionTimer(task)) return this.now >= task.askedAt + this.delay(task.event);
    return this.now >= Math.max(task.askedAt, this.markedAt ?? 0) + this.timeout(task.id);
  }

  #finish(task: Task): void {
    const { id, event, reported } = task;
    if (!this.#tasks.includes(task)) return;
    this.#tasks = this.#tasks.filter((it) => it !== task);
    if (event.kind !== "message" || !this.loses(event.message)) this.give(id, event, reported);
  }

  /** The write of the last turn is durable at once, so that its messages have a whole round. */
  #perform(id: ServerId): void {
    const turn = this.run.cluster.lastTurn(id);
    if (!this.stalled.has(id)) this.write(id);
    for (const effect of this.run.cluster.turn(id, turn).effects) {
      const event = answerTo(effect, this.report);
      if (event === null || (effect.kind === "persist" && this.stalled.has(id))) continue;
      if (effect.kind === "reset-timer")
        this.#tasks = this.#tasks.filter((it) => it.id !== id || it.event.kind !== event.kind);
      this.#tasks.push({ id, event, reported: turn, askedAt: this.now });
    }
    for (const message of this.send(id, turn)) {
      const event: Event = { kind: "message", message };
      this.sent.push(message);
      this.#tasks.push({ id: message.to, event, reported: 0, askedAt: this.now });
    }
  }
}

/** The event that a host owes to the kernel that has asked for `effect`. */
function answerTo(effect: Effect, report: SlowHost["report"]): Event | null {
  if (effect.kind === "reset-timer") return { kind: `${effect.timer}-timeout` };
  if (effect.kind === "send-snapshot") return { kind: report, ...transferOf(effect.message) };
  if (effect.kind !== "persist") return null;
  const { currentTerm, lastIndex, lastTerm } = effect;
  return { kind: "persisted", currentTerm, lastIndex, lastTerm };
}
