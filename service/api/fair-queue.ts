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
  /** Null until a task runs in this turn of the event loop. */
  #sliceEnd: number | null = null;

  /** Runs `task` at once if nobody waits and the slice lasts, and otherwise later. */
  run(client: string, task: Task): void {
    if (this.#waiting.size === 0 && this.#hasTime()) return task();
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
    this.#sliceEnd = performance.now() + SLICE_MS;
    setImmediate(() => void this.#nextSlice());
    return true;
  }

  async #nextSlice(): Promise<void> {
    this.#sliceEnd = null;
    for (const [client, tasks] of this.#waiting) {
      if (!this.#hasTime()) return;
      const task = tasks.shift() as Task;
      this.#waiting.delete(client);
      if (tasks.length > 0) this.#waiting.set(client, tasks);
      task();
      // A request's body arrives in the following ticks, whose work counts too.
      await new Promise((resolve) => process.nextTick(resolve));
    }
  }
}
