/** A host written with async and await, from its start to its clients. */
import * as kernel from "../../../kernel/index.ts";
import type { AsyncHostEnvironment, HostUnderTest } from "../../../simulator/index.ts";

type List = readonly string[];

/** Correct unless `traits` names a mistake. The other traits are styles. */
export class AsyncHost implements HostUnderTest {
  readonly #env: AsyncHostEnvironment;
  readonly #traits: readonly string[];
  readonly #timers = new Map<string, () => void>();
  readonly #proposals = new Map<string, () => void>();
  readonly #reads = new Map<string, { index: number; resolve: (list: List) => void }>();
  #batch: Promise<List> | null = null;
  #queue: Promise<void> = Promise.resolve();
  #durable: kernel.Durable;
  #state: kernel.State;
  #list: string[] = [];
  #applied = 0;
  #snapshotAt = 0;
  #readCount = 0;

  static with(...traits: string[]): (env: AsyncHostEnvironment) => Promise<AsyncHost> {
    return async (env) => {
      const text = await env.files.read("state");
      const durable = text === undefined ? kernel.initialDurable(env.bootstrap) : JSON.parse(text);
      if (traits.includes("slow-start")) {
        await env.files.write("state", JSON.stringify(durable));
        await new Promise<void>((resolve) => env.after(400, resolve));
      }
      const host = new AsyncHost(env, durable, traits);
      if (traits.includes("slow-start")) await host.#queue;
      return host;
    };
  }

  constructor(env: AsyncHostEnvironment, durable: kernel.Durable, traits: readonly string[]) {
    this.#env = env;
    this.#traits = traits;
    this.#durable = durable;
    const { state, effects } = env.recover(kernel.kernelConfig(env.id), durable);
    this.#state = state;
    this.#enqueue(effects);
  }

  commands(): List {
    return this.#list;
  }

  async receive(message: kernel.Message, snapshot = ""): Promise<void> {
    if (message.kind === "install-snapshot-request") {
      const saved = this.#env.files.write(`snapshot-${message.snapshot.lastIndex}`, snapshot);
      if (!this.#is("received-snapshot-not-awaited")) await saved;
    }
    this.#handle({ kind: "message", message });
  }

  async propose(command: string, acknowledge: () => void): Promise<void> {
    if (this.#state.role.kind !== "leader") throw new Error("not the leader");
    this.#handle({ kind: "propose", command });
    await new Promise<void>((resolve) => this.#proposals.set(command, resolve));
    acknowledge();
  }

  async read(answer: (commands: List) => void): Promise<void> {
    if (this.#is("leader-reads") && this.#state.role.kind !== "leader") throw new Error("follower");
    if (this.#is("local-reads") && this.#state.role.kind === "leader") return answer(this.#list);
    if (!this.#is("batched-reads")) return answer(await this.#read());
    this.#batch ??= this.#sleep(20).then(() => {
      this.#batch = null;
      return this.#read();
    });
    answer(await this.#batch);
  }

  #is(trait: string): boolean {
    return this.#traits.includes(trait);
  }

  #sleep(milliseconds: number): Promise<void> {
    return new Promise((resolve) => this.#env.after(milliseconds, resolve));
  }

  #read(): Promise<List> {
    const read = `${this.#env.run}.${this.#readCount++}`;
    if (this.#is("impatient")) this.#env.after(250, () => this.#reads.delete(read));
    if (this.#is("one-read-at-a-time")) this.#reads.clear();
    return new Promise((resolve) => {
      this.#reads.set(read, { index: Number.POSITIVE_INFINITY, resolve });
      this.#handle({ kind: "read", read });
    });
  }

  #handle(event: kernel.Event): void {
    const { state, effects } = this.#env.step(
      kernel.kernelConfig(this.#env.id),
      this.#state,
      event,
    );
    if (this.#is("impatient") && state.role.kind !== this.#state.role.kind) this.#reads.clear();
    this.#state = state;
    this.#enqueue(effects);
  }

  #enqueue(effects: readonly kernel.Effect[]): void {
    for (const effect of effects) {
      if (effect.kind === "reset-timer") this.#reset(effect.timer);
      else this.#queue = this.#queue.then(() => this.#perform(effect));
    }
  }

  #reset(timer: kernel.Timer): void {
    if (this.#is(`no-${timer}-timer`)) return;
    const election = this.#is("short-timeout") ? 3 : 150 + 150 * this.#env.random();
    const time = { election, "minimum-election": 150, heartbeat: 50, lease: 100 }[timer];
    const factor = this.#is("slow-timers") ? 20 : 1;
    this.#timers.get(timer)?.();
    const fire = () => this.#handle({ kind: `${timer}-timeout` });
    this.#timers.set(timer, this.#env.after(factor * time, fire));
  }

  async #perform(effect: kernel.Effect): Promise<void> {
    const { files, send } = this.#env;
    if (this.#is("throws-in-a-microtask") && effect.kind === "apply")
      queueMicrotask(() => JSON.parse("{"));
    if (this.#is("real-timer")) await new Promise((resolve) => setTimeout(resolve, 1e6).unref());
    if (this.#is("yields"))
      await new Promise(setImmediate).then(() => new Promise(process.nextTick));
    if (effect.kind === "persist") await this.#persist(effect);
    if (effect.kind === "send") send(effect.message);
    if (effect.kind === "send-snapshot") {
      send(effect.message, await files.read(`snapshot-${effect.message.snapshot.lastIndex}`));
      this.#handle({ kind: "snapshot-sent", ...kernel.transferOf(effect.message) });
    }
    if (effect.kind === "install-snapshot") {
      const text = await files.read(`snapshot-${effect.snapshot.lastIndex}`);
      if (this.#is("slow-storage")) await this.#sleep(150);
      this.#list = JSON.parse(text ?? (this.#is("missing-is-empty") ? "[]" : ""));
      this.#applied = this.#snapshotAt = effect.snapshot.lastIndex;
    }
    if (effect.kind === "read-ready") {
      const read = this.#reads.get(effect.read);
      const isDropped = this.#is("follower-drops-reads") && this.#state.role.kind !== "leader";
      if (read !== undefined && !isDropped) read.index = effect.index;
    }
    if (effect.kind === "apply") this.#apply(effect.entries);
    if (this.#is("reads-not-revisited") && effect.kind !== "read-ready") return;
    for (const [name, { index, resolve }] of this.#reads) {
      if (this.#is("reads-not-revisited") && "read" in effect && name !== effect.read) continue;
      if (index <= this.#applied && this.#reads.delete(name)) resolve([...this.#list]);
    }
  }

  async #persist(effect: kernel.PersistEffect): Promise<void> {
    this.#durable = kernel.durableAfter(this.#durable, effect);
    const text = JSON.stringify(this.#durable);
    if (this.#is("blocking-writes")) this.#env.disk.write("state", text);
    else if (this.#is("write-not-awaited")) void this.#env.files.write("state", text);
    else await this.#env.files.write("state", text);
    if (this.#is("slow-storage")) await this.#sleep(30);
    this.#handle({ ...effect, kind: "persisted" });
  }

  #apply(entries: readonly kernel.Entry[]): void {
    for (const { index, payload } of entries) {
      if (payload.kind === "command" || !this.#is("skips-no-ops")) this.#applied = index;
      if (payload.kind !== "command") continue;
      if (this.#is("throws-in-a-job")) throw new Error("no such command");
      this.#list.push(payload.command);
      this.#proposals.get(payload.command)?.();
    }
    if (this.#applied >= this.#snapshotAt + 4) void this.#takeSnapshot(this.#applied);
  }

  async #takeSnapshot(lastIndex: number): Promise<void> {
    this.#snapshotAt = lastIndex;
    if (this.#is("snapshot-serialized-late")) await this.#sleep(5);
    const saved = this.#env.files.write(`snapshot-${lastIndex}`, JSON.stringify(this.#list));
    await (this.#is("snapshot-not-awaited") ? null : saved);
    this.#handle({ kind: "snapshot-taken", lastIndex });
  }
}
