/**
 * Shares the event loop. Clients get a slice of each of its turns, so that timers and peers have
 * the rest. Work that does not fit waits, and the addresses of its clients take turns.
 */

/** Far below a heartbeat interval, yet enough for some hundred writes that share an fsync. */
const SLICE_MS = 10;
const OVERRUN_MS = 3 * SLICE_MS;

type Task = () => void;

export class FairQueue {
  /** The next client is the first. No list is empty. */
  readonly #waiting = new Map<string, Task[]>();
  /** Null until a task runs or a connection is accepted in this turn of the event loop. */
  #sliceEnd: number | null = null;
  /** Whether this turn has brought a new connection. */
  #hasAccepted = false;
  /** While tasks wait for further connections: the time at which they run in any case. */
  #acceptsUntil: number | null = null;
  /**
   * How many tasks must run before any waits for connections again. Otherwise the server would
   * accept more requests than it can begin, and then refuse patient clients as late.
   */
  #overdue = 0;
  readonly #hasRoom: () => boolean;

  /** Tasks wait for further connections only while `hasRoom` says that there is room for those. */
  constructor(hasRoom: () => boolean = () => true) {
    this.#hasRoom = hasRoom;
  }

  /**
   * Node accepts one connection in each turn, and the writes of one turn share a proposal. If tasks
   * ran at once, each write on a new connection would be proposed alone. So tasks wait until a turn
   * brings no connection, or for one slice. A lone request does not wait, because Node reads it in
   * the turn after the one that has accepted its connection.
   */
  accepted(): void {
    if (!this.#hasRoom()) return;
    this.#hasAccepted = true;
    this.#beginSlice();
  }

  /** Runs `task` at once if nobody waits and the slice lasts, and otherwise later. */
  run(client: string, task: Task): void {
    if (this.#waiting.size === 0 && !this.#hasAccepted && this.#hasTime()) return task();
    const tasks = this.#waiting.get(client);
    if (tasks === undefined) this.#waiting.set(client, [task]);
    else tasks.push(task);
  }

  /** Whether this turn of the event loop has gone on far beyond its slice. */
  get isOverrun(): boolean {
    return this.#sliceEnd !== null && performance.now() > this.#sliceEnd + OVERRUN_MS;
  }

  #hasTime(): boolean {
    if (this.#sliceEnd !== null) return performance.now() < this.#sliceEnd;
    this.#beginSlice();
    return true;
  }

  #beginSlice(): void {
    if (this.#sliceEnd !== null) return;
    this.#sliceEnd = performance.now() + SLICE_MS;
    setImmediate(() => void this.#nextSlice());
  }

  #waitsForConnections(): boolean {
    if (!this.#hasAccepted || this.#waiting.size === 0 || this.#overdue > 0) return false;
    this.#acceptsUntil ??= performance.now() + SLICE_MS;
    return performance.now() < this.#acceptsUntil;
  }

  async #nextSlice(): Promise<void> {
    const waits = this.#waitsForConnections();
    this.#sliceEnd = null;
    this.#hasAccepted = false;
    if (waits) return this.#beginSlice();
    if (this.#acceptsUntil !== null) {
      for (const tasks of this.#waiting.values()) this.#overdue += tasks.length;
      this.#acceptsUntil = null;
    }
    for (const [client, tasks] of this.#waiting) {
      if (!this.#hasTime()) return;
      const task = tasks.shift() as Task;
      this.#waiting.delete(client);
      if (tasks.length > 0) this.#waiting.set(client, tasks);
      if (this.#overdue > 0) this.#overdue--;
      task();
      // A request's body arrives in the following ticks, whose work counts too.
      await new Promise((resolve) => process.nextTick(resolve));
    }
  }
}
