/** The host in the manual of release 9b76834. Users have copied it, so it stays as it is. */

import type { PersistEffect, State, Timer } from "quorate/kernel";
import {
  durableAfter,
  type Effect,
  type Event,
  initialDurable,
  kernelConfig,
  type Message,
} from "quorate/kernel";
import type { HostEnvironment } from "quorate/simulator";

const milliseconds = { election: 150, "minimum-election": 150, heartbeat: 50, lease: 100 };

export class Host {
  readonly #env: HostEnvironment;
  readonly #applied: string[] = [];
  readonly #timers = new Map<Timer, () => void>();
  readonly #waiting = new Map<string, () => void>();
  #state: State;

  constructor(env: HostEnvironment) {
    this.#env = env;
    const lines = env.disk.read("log")?.trim().split("\n") ?? [];
    const writes = lines.map((line): PersistEffect => JSON.parse(line));
    // Each call copies the log. For a long one, update an array in place.
    const durable = writes.reduce(durableAfter, initialDurable(env.bootstrap));
    const { state, effects } = env.recover(kernelConfig(env.id), durable);
    this.#state = state;
    for (const effect of effects) this.#execute(effect);
  }

  commands(): Iterable<string> {
    return this.#applied;
  }

  receive(message: Message): void {
    this.#handle({ kind: "message", message });
  }

  propose(command: string, acknowledge: () => void): void {
    this.#waiting.set(command, acknowledge);
    this.#handle({ kind: "propose", command });
  }

  #handle(event: Event): void {
    const { state, effects } = this.#env.step(kernelConfig(this.#env.id), this.#state, event);
    this.#state = state;
    for (const effect of effects) this.#execute(effect);
  }

  #execute(effect: Effect): void {
    const env = this.#env;
    if (effect.kind === "persist") {
      // Returns after the fsync, so every later effect waits for it.
      env.disk.append("log", `${JSON.stringify(effect)}\n`);
      env.after(0, () => this.#handle({ ...effect, kind: "persisted" }));
    }
    if (effect.kind === "send") env.send(effect.message);
    if (effect.kind === "reset-timer") {
      const { timer } = effect;
      const delay = milliseconds[timer] * (timer === "election" ? 1 + env.random() : 1);
      this.#timers.get(timer)?.();
      this.#timers.set(
        timer,
        env.after(delay, () => this.#handle({ kind: `${timer}-timeout` })),
      );
    }
    if (effect.kind === "apply") {
      for (const { payload } of effect.entries) {
        if (payload.kind !== "command") continue;
        this.#applied.push(payload.command);
        this.#waiting.get(payload.command)?.();
        this.#waiting.delete(payload.command);
      }
    }
  }
}
