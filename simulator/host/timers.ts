/** Measures a host's timers by the calls of its kernel, to explain elections that do not settle. */
import type { Effect, Event, Timer } from "../../kernel/index.ts";

/** Milliseconds after which a timer that was reset is overdue. */
const OVERDUE = 10_000;
/** So many election timeouts in a row show a pattern. */
const SAMPLES = 20;
/** Milliseconds that an election takes without faults, about: two round trips and two writes. */
const ELECTION = 25;

type Suspect = readonly [timer: Timer, why: string];

export class TimerLog {
  /** The election timeouts of a server that did not lead, since it last applied an entry. */
  campaigns = 0;
  /** When each timer was last reset, unless it has fired since. */
  readonly #running = new Map<Timer, number>();
  /** The milliseconds from reset to timeout, of the last timeouts. */
  readonly #lengths = new Map<Timer, readonly number[]>();

  observe(effect: Effect, now: number): void {
    if (effect.kind === "reset-timer") this.#running.set(effect.timer, now);
    if (effect.kind === "apply") this.campaigns = 0;
  }

  takes({ kind }: Event, now: number, isLeader: boolean): void {
    if (kind === "election-timeout" && !isLeader) this.campaigns++;
    for (const [timer, last] of this.#running) {
      if (kind !== `${timer}-timeout`) continue;
      this.#running.delete(timer);
      this.#lengths.set(timer, [...(this.#lengths.get(timer) ?? []), now - last].slice(-SAMPLES));
    }
  }

  /** The milliseconds since the kernel last reset `timer`, if it runs. */
  age(timer: Timer, now: number): number | null {
    const last = this.#running.get(timer);
    return last === undefined ? null : now - last;
  }

  /** The timers that look wrong, each as a sentence. */
  suspects(id: string, now: number): readonly string[] {
    const stuck = [...this.#running]
      .filter(([, last]) => now - last > OVERDUE)
      .map(([timer, last]): Suspect => [timer, `it was reset at ${last} ms, and has not fired`]);
    const all = this.campaigns < SAMPLES ? stuck : [...stuck, this.#restless()];
    return all.map(([timer, why]) => `Look at the ${timer} timer of ${id}: ${why}.`);
  }

  /** Why election timeouts follow each other. */
  #restless(): Suspect {
    const lengths = this.#lengths.get("election") ?? [];
    if (lengths.length === 0) return ["election", "it fires without a reset-timer"];
    const [least, most] = [Math.min(...lengths), Math.max(...lengths)];
    const range = least === most ? `always ${most}` : `${least} to ${most}`;
    const fires = `it fires ${range} ms after its reset-timer`;
    const cause = least === most ? "" : ". Each reset-timer must cancel the running timer";
    if (most < ELECTION) return ["election", `${fires}, too soon for an election${cause}`];
    if (most - least < ELECTION) return ["election", `${fires}. Draw each timeout at random`];
    for (const timer of ["heartbeat", "minimum-election"] as const) {
      const length = this.#lengths.get(timer)?.at(-1) ?? 0;
      if (length > most) return [timer, `it takes ${length} ms, the election timer ${range} ms`];
    }
    const other = "If that is right, look at whether messages leave and writes are reported";
    return ["election", `${fires}, ${this.campaigns} times without a commit. ${other}`];
  }
}
