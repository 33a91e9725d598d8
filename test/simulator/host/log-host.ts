/** A host of another design: a write-ahead log with group commit, and one tick for all timers. */
import * as kernel from "../../../kernel/index.ts";
import type { HostEnvironment, HostUnderTest } from "../../../simulator/index.ts";

const TICK = 10;
const linesOf = (values: readonly unknown[]) =>
  values.map((it) => `${JSON.stringify(it)}\n`).join("");

/** Correct unless `mistake` names one. */
export class LogHost implements HostUnderTest {
  readonly #env: HostEnvironment;
  readonly #mistake: string;
  readonly #deadlines = new Map<kernel.Timer, number>();
  readonly #waiting = new Map<string, () => void>();
  #queue: kernel.Effect[] = [];
  #isWriting = false;
  #state: kernel.State;
  #list: string[] = [];

  constructor(env: HostEnvironment, mistake = "") {
    this.#env = env;
    this.#mistake = mistake;
    if (mistake === "open-truncates") env.disk.write("log", "");
    const lines = (env.disk.read("log") ?? "").split("\n").filter((line) => line !== "");
    const writes = lines.map((line): kernel.PersistEffect => JSON.parse(line));
    if (mistake === "rewrite-at-start") {
      env.disk.write("log", "");
      env.disk.append("log", linesOf(writes));
    }
    const durable = writes.reduce(kernel.durableAfter, kernel.initialDurable(env.bootstrap));
    const { state, effects } = env.recover(kernel.kernelConfig(env.id), durable);
    this.#state = state;
    this.#take(effects);
    this.#tick();
  }

  commands(): readonly string[] {
    return this.#list;
  }

  receive(message: kernel.Message, snapshot = ""): void {
    if (message.kind === "install-snapshot-request") {
      this.#env.disk.write(`snapshot-${message.snapshot.lastIndex}`, snapshot);
    }
    const before = this.#state;
    this.#handle({ kind: "message", message });
    const isUnchanged = kernel.lastIndex(before.log) === kernel.lastIndex(this.#state.log);
    const isAnswer = message.kind === "append-entries-accepted";
    if (this.#mistake === "state-not-kept" && isAnswer && isUnchanged) this.#state = before;
  }

  propose(command: string, acknowledge: () => void): void {
    this.#waiting.set(command, acknowledge);
    this.#handle({ kind: "propose", command });
  }

  #tick(): void {
    for (const [timer, deadline] of [...this.#deadlines]) {
      if (deadline > this.#env.now() || this.#deadlines.get(timer) !== deadline) continue;
      this.#deadlines.delete(timer);
      if (this.#mistake !== `no-${timer}-timer`) this.#handle({ kind: `${timer}-timeout` });
    }
    this.#env.after(TICK, () => this.#tick());
    if (this.#mistake === "ticks-multiply") this.#env.after(TICK, () => this.#tick());
  }

  #handle(event: kernel.Event): void {
    const result = this.#env.step(kernel.kernelConfig(this.#env.id), this.#state, event);
    this.#state = result.state;
    this.#take(result.effects);
  }

  #take(effects: readonly kernel.Effect[]): void {
    for (const it of effects) {
      if (it.kind !== "reset-timer") this.#queue.push(it);
      else if (this.#mistake !== "timer-not-restarted" || !this.#deadlines.has(it.timer)) {
        const election = it.timer === "election" ? 200 * (1 + this.#env.random()) : 200;
        this.#deadlines.set(it.timer, this.#env.now() + (it.timer === "heartbeat" ? 50 : election));
      }
    }
    this.#commitGroup();
  }

  /** One append for all queued writes. The other effects wait for it. */
  #commitGroup(): void {
    if (this.#isWriting || this.#queue.length === 0) return;
    const group = this.#queue.splice(0);
    const writes = group.filter((it) => it.kind === "persist");
    const done = (): void => {
      if (this.#mistake === "group-grows") group.push(...this.#sendsQueued());
      for (const it of group) this.#perform(it);
      this.#isWriting = false;
      this.#commitGroup();
    };
    this.#isWriting = true;
    const stored = this.#mistake === "last-write-only" ? writes.slice(-1) : writes;
    if (writes.length === 0) done();
    else this.#env.disk.append("log", linesOf(stored), done);
  }

  #sendsQueued(): readonly kernel.Effect[] {
    const sends = this.#queue.filter(({ kind }) => kind === "send");
    this.#queue = this.#queue.filter(({ kind }) => kind !== "send");
    return sends;
  }

  #perform(effect: kernel.Effect): void {
    const { disk, send } = this.#env;
    if (effect.kind === "persist") this.#handle({ ...effect, kind: "persisted" });
    if (effect.kind === "send") send(effect.message);
    if (effect.kind === "send-snapshot") {
      send(effect.message, disk.read(`snapshot-${effect.message.snapshot.lastIndex}`));
      const event = { kind: "snapshot-sent", ...kernel.transferOf(effect.message) } as const;
      this.#env.after(50, () => this.#handle(event));
    }
    if (effect.kind === "install-snapshot") {
      const list = JSON.parse(disk.read(`snapshot-${effect.snapshot.lastIndex}`) ?? "");
      this.#list = this.#mistake === "snapshot-appended" ? [...this.#list, ...list] : list;
    }
    if (effect.kind === "apply") for (const entry of effect.entries) this.#apply(entry);
  }

  #apply({ index, payload }: kernel.Entry): void {
    if (payload.kind === "command") {
      this.#list.push(payload.command);
      this.#waiting.get(payload.command)?.();
    }
    if (index % 5 !== 0) return;
    const taken = () => this.#handle({ kind: "snapshot-taken", lastIndex: index });
    const store = () => this.#env.disk.write(`snapshot-${index}`, text, () => {});
    const text = JSON.stringify(this.#list);
    if (this.#mistake === "snapshot-after-compaction") {
      taken();
      this.#env.after(TICK, store);
    } else this.#env.disk.write(`snapshot-${index}`, text, taken);
  }
}
