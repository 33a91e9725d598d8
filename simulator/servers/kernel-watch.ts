/** Stands between one run of a shell and its kernel, and checks the theorem's assumptions. */
import {
  configurationOf,
  type Durable,
  durableAfter,
  type Effect,
  type Event,
  isVoter,
  type KernelConfig,
  type LogIndex,
  type PersistEffect,
  recover,
  type Snapshot,
  type State,
  type StepResult,
  step,
} from "../../kernel/index.ts";
import { FRAME, FRAME_OVERHEAD } from "../../shell/transport/frames.ts";
import { awaitedWrites } from "../awaited-writes.ts";
import type { KernelCode } from "../system-under-test.ts";
import { framesOf } from "../world/network.ts";
import { currentProcess } from "../world/process.ts";
import { type CommittedLog, membersText, textOf } from "./committed-log.ts";
import type { Stage } from "./stage.ts";
import type { TimerWatch } from "./timer-watch.ts";
import { isLogDurable, type Volume } from "./volume.ts";

/** The effects that wait for one write. */
interface Barrier {
  readonly write: PersistEffect;
  readonly messages: string[];
  readonly isCut: boolean;
  applies: LogIndex;
}

function summaryOf({ currentTerm, votedFor, leasePromise, snapshot, entries }: Durable): string {
  const promise = leasePromise === undefined ? "" : `, a promise of ${leasePromise} ms`;
  const log = `${entries.length} entries after ${snapshot.lastIndex}`;
  return `term ${currentTerm}, a vote for ${votedFor ?? "nobody"}${promise}, ${log}`;
}

function contentOf(durable: Durable): string {
  const entries = durable.entries.map(({ term, payload }) => `${term} ${textOf(payload)}`);
  return [summaryOf(durable), durable.snapshot.lastTerm, ...entries].join("\n");
}

function keyOf(message: object): string {
  return JSON.stringify(message, Object.keys(message).sort());
}

export class KernelWatch implements KernelCode {
  state: State | null = null;
  /** What it has started from. */
  recovered: Durable | null = null;
  /** The last entry whose `apply` waits for no write. */
  mayApply: LogIndex = 0;
  hasHeard = false;
  /** How many of its writes are durable. */
  writes = 0;
  /** A write has replaced entries. */
  onCut: () => void = () => {};
  readonly #stage: Stage;
  readonly #log: CommittedLog;
  readonly #volume: Volume;
  readonly #timers: TimerWatch;
  readonly #code: KernelCode;
  readonly #barriers: Barrier[] = [];
  /** The messages that may leave. */
  readonly #free = new Set<string>();
  #id = "";
  #beforeChange: { readonly state: State; readonly barriers: number } | null = null;

  constructor(stage: Stage, log: CommittedLog, volume: Volume, timers: TimerWatch) {
    this.#stage = stage;
    this.#log = log;
    this.#volume = volume;
    this.#timers = timers;
    this.#code = stage.bugs.kernel ?? { step, recover };
  }

  /** Whether the server runs on a disk that must not take part. */
  get hasWrongDisk(): boolean {
    return this.#volume.flaw !== null;
  }

  recover(config: KernelConfig, durable: Durable): StepResult<State> {
    if (!currentProcess().isAlive) return this.#code.recover(config, durable);
    this.#id = config.id;
    const { candidates, disk } = this.#volume;
    if (!isLogDurable(disk)) this.#breaks("starts from state that is not durable");
    if (candidates[0] && !candidates.map(contentOf).includes(contentOf(durable))) {
      const stored = `stored: ${summaryOf(candidates[0])}`;
      this.#breaks(
        "starts with other state than it stored",
        stored,
        `found: ${summaryOf(durable)}`,
      );
    }
    this.#volume.candidates = [durable];
    this.recovered = durable;
    return this.#note(this.#code.recover(config, durable));
  }

  step(config: KernelConfig, state: State, event: Event): StepResult<State> {
    if (!currentProcess().isAlive) return this.#code.step(config, state, event);
    if (state !== this.state) this.#takeBack(state);
    const isChange = event.kind === "propose-configuration";
    this.#beforeChange = isChange ? { state, barriers: this.#barriers.length } : null;
    const mistimed = this.#timers.fault(event, config, state);
    if (mistimed !== null) this.#breaks(mistimed);
    if (event.kind === "persisted") this.#persisted(event);
    if (event.kind === "message") this.#takesPart();
    const result = this.#code.step(config, state, event);
    this.#stage.hash.update(`${this.#stage.now} ${config.id} ${event.kind}`);
    return this.#note(result);
  }

  /** The process writes `bytes` to a socket. */
  sends(bytes: Buffer): void {
    if (!this.#barriers.some(({ messages }) => messages.length > 0)) return;
    for (const frame of framesOf(bytes)) {
      if (frame.type !== FRAME.message) continue;
      const key = keyOf(JSON.parse(frame.bytes.toString("utf8", FRAME_OVERHEAD)));
      if (this.#free.has(key) || !this.#barriers.some((it) => it.messages.includes(key))) continue;
      this.#breaks("sends a message before its write is durable", key);
    }
  }

  /** A shell may try a change of members, and drop the result. */
  #takeBack(state: State): void {
    const before = this.#beforeChange;
    if (before?.state !== state) return this.#breaks("steps another state than its kernel's last");
    this.#barriers.length = before.barriers;
    this.#volume.candidates.length = before.barriers + 1;
  }

  #note(result: StepResult<State>): StepResult<State> {
    const { role, currentTerm } = result.state;
    this.state = result.state;
    if (currentTerm > 0) this.#log.hasTerm = true;
    if (currentTerm > 0) this.#checkVolume(result.state);
    if (role.kind === "leader") {
      this.#takesPart();
      this.#log.leads(this.#id, currentTerm);
    }
    for (const effect of result.effects) this.#expect(effect);
    return result;
  }

  #expect(effect: Effect): void {
    if (effect.kind === "reset-timer") this.#timers.reset(effect.timer, effect.atLeast);
    if (effect.kind === "persist") {
      const { candidates } = this.#volume;
      const before = candidates.at(-1) as Durable;
      const isCut = effect.replaceFrom <= (before.entries.at(-1)?.index ?? 0);
      candidates.push(durableAfter(before, effect));
      this.#barriers.push({ write: effect, messages: [], isCut, applies: 0 });
      if (effect.snapshot !== null) this.#checkSnapshot(effect.snapshot);
    }
    if (effect.kind === "send" && !effect.early) {
      const barrier = this.#barrierOf(effect);
      if (barrier) barrier.messages.push(keyOf(effect.message));
      else this.#free.add(keyOf(effect.message));
    }
    if (effect.kind !== "apply") return;
    const barrier = this.#barrierOf(effect);
    for (const entry of effect.entries) {
      this.#log.commit(this.#id, entry);
      if (barrier) barrier.applies = entry.index;
      else this.mayApply = entry.index;
    }
  }

  #barrierOf(effect: Effect): Barrier | undefined {
    const disk = this.#volume.candidates[0] as Durable;
    const writes = this.#barriers.map(({ write }) => write);
    return this.#barriers[awaitedWrites(disk, writes, effect) - 1];
  }

  #persisted({ currentTerm, lastIndex }: Extract<Event, { kind: "persisted" }>): void {
    const barrier = this.#barriers.shift();
    if (barrier === undefined) return this.#breaks("reports a write that nobody asked for");
    const { candidates, disk } = this.#volume;
    candidates.shift();
    const stored = candidates[0] as Durable;
    const end = stored.snapshot.lastIndex + stored.entries.length;
    const isNext = stored.currentTerm === currentTerm && end === lastIndex;
    if (!isNext && !this.#stage.bugs.kernel) this.#breaks("reports its writes out of order");
    if (!isLogDurable(disk)) this.#breaks("reports a write that is not durable");
    for (const key of barrier.messages) this.#free.add(key);
    this.mayApply = Math.max(this.mayApply, barrier.applies);
    this.writes++;
    if (barrier.isCut) this.onCut();
  }

  /** The theorem rests on this. */
  #checkVolume(state: State): void {
    // A foreign disk has votes of its own cluster. `#takesPart` sees that it stays out of this one.
    if (
      this.hasWrongDisk ||
      (state.votedFor === null && !isVoter(configurationOf(state), this.#id))
    )
      return;
    const { origin } = this.#volume;
    const first = this.#log.volumes.get(this.#id) ?? origin;
    this.#log.volumes.set(this.#id, first);
    if (first !== origin) this.#breaks("votes from a second disk");
  }

  #takesPart(): void {
    if (this.hasHeard) return;
    this.hasHeard = true;
    const { flaw } = this.#volume;
    if (flaw !== null) this.#breaks(`takes part on ${flaw}`);
    const { snapshot } = this.recovered as Durable;
    const isJoiner = snapshot.lastIndex === 0 && snapshot.configuration.voters.length === 0;
    if (!isJoiner) this.#checkSnapshot(snapshot);
  }

  #checkSnapshot({ lastIndex, configuration }: Snapshot): void {
    const own = membersText(configuration);
    const real = membersText(this.#log.membersAt(lastIndex));
    if (own === real) return;
    this.#breaks(`has other members at entry ${lastIndex} than its cluster`, own, real);
  }

  #breaks(what: string, ...details: readonly string[]): void {
    this.#stage.find("Assumptions Hold", `${this.#id} ${what}`, ...details);
  }
}
