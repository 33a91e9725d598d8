/** Two hosts for `simulateHost`: one into which mistakes can be planted, and our own driver. */

import * as kernel from "../../../kernel/index.ts";
import type { Result } from "../../../shell/base/task.ts";
import { defaultTiming } from "../../../shell/base/timers.ts";
import { Driver } from "../../../shell/driver/driver.ts";
import type { DriverIo, Input } from "../../../shell/driver/driver-io.ts";
import { isReserved } from "../../../shell/identity/record.ts";
import { restored as restoredFrom } from "../../../shell/snapshots/snapshot-contents.ts";
import type { HostEnvironment, HostOutcome, HostUnderTest } from "../../../simulator/index.ts";
import type { StateMachine } from "../../../state-machine/index.ts";
import { standIns } from "../../shell/driver/stand-ins.ts";

type Answer = (commands: readonly string[]) => void;
type Reply = (outcome: HostOutcome) => void;

function load({ disk, bootstrap }: HostEnvironment): kernel.Durable {
  return JSON.parse(disk.read("state") ?? "null") ?? kernel.initialDurable(bootstrap);
}

/** An asynchronous disk, snapshots and reads. Correct unless `mistake` names one. */
export class PlantedHost implements HostUnderTest {
  readonly #env: HostEnvironment;
  readonly #mistake: string;
  readonly #queue: kernel.Effect[] = [];
  readonly #timers = new Map<string, () => void>();
  readonly #proposals = new Map<number, { term: number; reply: Reply }>();
  readonly #reads = new Map<string, { index: number; answer: Answer }>();
  #state: kernel.State;
  #isWriting = false;
  #list: string[] = [];
  #applied = 0;
  #snapshotAt = 0;
  #readCount = 0;

  constructor(env: HostEnvironment, mistake = "") {
    this.#env = env;
    this.#mistake = mistake;
    const result = env.recover(kernel.kernelConfig(env.id), load(env));
    this.#state = result.state;
    this.#enqueue(result.effects);
  }

  commands(): readonly string[] {
    return this.#list;
  }

  receive(message: kernel.Message, snapshot = ""): void {
    const deliver = () => this.#handle({ kind: "message", message });
    if (message.kind !== "install-snapshot-request") deliver();
    else this.#env.disk.write(this.#fileOf(message.snapshot.lastIndex), snapshot, deliver);
  }

  propose(command: string, acknowledge: () => void): void {
    this.submit(command, ({ kind }) => kind === "ok" && acknowledge());
  }

  submit(command: string, reply: Reply): void {
    const before = kernel.lastIndex(this.#state.log);
    this.#handle({ kind: "propose", command });
    const { log, currentTerm: term } = this.#state;
    if (kernel.lastIndex(log) === before) return reply({ kind: "refused" });
    this.#proposals.set(before + 1, { term, reply });
    if (this.#mistake !== "refuses-after-30-seconds") return;
    this.#env.after(30_000, () => this.#proposals.has(before + 1) && reply({ kind: "refused" }));
  }

  #refuseAllIf(mistake: string): void {
    if (this.#mistake !== mistake) return;
    for (const { reply } of this.#proposals.values()) reply({ kind: "refused" });
    this.#proposals.clear();
  }

  read(answer: Answer): void {
    const run = this.#mistake === "read-names-restart" ? "" : this.#env.run;
    const read = `${run}.${this.#readCount++}`;
    this.#reads.set(read, { index: Number.POSITIVE_INFINITY, answer });
    this.#handle({ kind: "read", read });
  }

  #fileOf(index: number): string {
    return this.#mistake === "one-snapshot-file" ? "snapshot" : `snapshot-${index}`;
  }

  #handle(event: kernel.Event): void {
    const result = this.#env.step(kernel.kernelConfig(this.#env.id), this.#state, event);
    this.#state = result.state;
    if (result.state.role.kind !== "leader") this.#refuseAllIf("refuses-when-deposed");
    this.#enqueue(result.effects);
  }

  #enqueue(effects: readonly kernel.Effect[]): void {
    const writes = effects.some(({ kind }) => kind === "persist");
    const skipsBarrier =
      this.#mistake === "send-before-write" || (this.#mistake === "barrier-per-step" && !writes);
    for (const it of effects) {
      const isEarly = it.kind === "send" && (it.early || skipsBarrier);
      if (isEarly || it.kind === "reset-timer" || this.#overtakes(it, writes)) this.#perform(it);
      else this.#queue.push(it);
    }
    this.#drain();
  }

  #overtakes({ kind }: kernel.Effect, stepWrites: boolean): boolean {
    // The state machine keeps its order, so only the barrier is broken.
    if (this.#queue.some((it) => it.kind === "apply" || it.kind === "install-snapshot"))
      return false;
    if (this.#mistake === "apply-barrier-per-step") return kind === "apply" && !stepWrites;
    if (this.#mistake === "leader-applies-at-once")
      return kind === "apply" && this.#state.role.kind === "leader";
    return this.#mistake === `${kind}-at-once`;
  }

  #drain(): void {
    while (!this.#isWriting && this.#queue.length > 0) {
      this.#perform(this.#queue.shift() as kernel.Effect);
    }
    for (const [name, { index, answer }] of this.#reads) {
      if (index <= this.#applied && this.#reads.delete(name)) answer(this.#list);
    }
  }

  #perform(effect: kernel.Effect): void {
    const env = this.#env;
    if (effect.kind === "persist") this.#persist(effect);
    if (effect.kind === "apply") this.#apply(effect.entries);
    if (effect.kind === "send") {
      const { message } = effect;
      env.send(this.#mistake === "message-changed" ? { ...message, term: 7 } : message);
    }
    if (effect.kind === "send-snapshot") {
      const { message } = effect;
      env.send(message, env.disk.read(this.#fileOf(message.snapshot.lastIndex)));
      if (this.#mistake === "no-snapshot-report") return;
      env.after(30, () => this.#handle({ kind: "snapshot-sent", ...kernel.transferOf(message) }));
    }
    if (effect.kind === "reject") this.#refuseAllIf("reject-refuses-all");
    if (effect.kind === "install-snapshot") {
      this.#refuseAllIf("refuses-at-snapshot");
      this.#applied = this.#snapshotAt = effect.snapshot.lastIndex;
      this.#list = JSON.parse(env.disk.read(this.#fileOf(this.#applied)) ?? "");
    }
    if (effect.kind === "read-ready") {
      const read = this.#reads.get(effect.read);
      if (read) read.index = this.#mistake === "read-at-once" ? 0 : effect.index;
    }
    if (effect.kind === "reset-timer" && this.#mistake !== "no-timers") {
      const { timer } = effect;
      const time =
        timer === "heartbeat" ? 50 : timer === "election" ? 150 * (1 + env.random()) : 150;
      this.#timers.get(timer)?.();
      this.#timers.set(
        timer,
        env.after(time, () => this.#handle({ kind: `${timer}-timeout` })),
      );
    }
  }

  #persist(effect: kernel.PersistEffect): void {
    const write = {
      ...effect,
      ...(this.#mistake === "vote-not-stored" && { votedFor: null }),
      ...(this.#mistake === "no-truncation" && { replaceFrom: Number.MAX_SAFE_INTEGER }),
    };
    const report = () => this.#handle({ ...effect, kind: "persisted" });
    const isEarly = this.#mistake === "persisted-early";
    if (isEarly) this.#env.after(0, report);
    this.#isWriting = true;
    const text = JSON.stringify(kernel.durableAfter(load(this.#env), write));
    this.#env.disk.write("state", text, () => {
      this.#isWriting = false;
      if (isEarly) this.#drain();
      else report();
    });
  }

  #response(firstOfBatch: number): number {
    if (this.#mistake === "one-response-a-batch") return firstOfBatch;
    // Right until a second leader adds its no-op.
    if (this.#mistake === "response-from-index") return this.#applied - 2;
    if (this.#mistake === "no-response") return undefined as never;
    return this.#list.length - 1;
  }

  #apply(entries: readonly kernel.Entry[]): void {
    const first = this.#list.length;
    for (const { index, term, payload } of entries) {
      if (payload.kind === "command") this.#list.push(payload.command);
      this.#applied = index;
      const waiting = this.#proposals.get(index);
      this.#proposals.delete(index);
      const isOwn = waiting?.term === term || this.#mistake === "answer-by-index";
      waiting?.reply(isOwn ? { kind: "ok", value: this.#response(first) } : { kind: "refused" });
    }
    if (this.#applied < this.#snapshotAt + 4) return;
    this.#snapshotAt = this.#applied;
    const isAtCommit = this.#mistake === "snapshot-at-commit";
    const lastIndex = isAtCommit ? this.#state.commitIndex : this.#applied;
    this.#env.disk.write(this.#fileOf(lastIndex), JSON.stringify(this.#list), () =>
      this.#handle({ kind: "snapshot-taken", lastIndex }),
    );
  }
}

/** Commands, each with its index. */
type List = readonly (readonly [number, string])[];

const LIST: StateMachine<List, null> = {
  initial: [],
  apply: (list, command, index) => ({ state: [...list, [index, command]], response: null }),
  snapshot: (list) => JSON.stringify(list),
  restore: (text) => JSON.parse(text),
};

/** The driver of `quorate/shell` on the environment of the kit. */
export function driverHost(
  env: HostEnvironment,
  shown: "served" | "stale" = "served",
): HostUnderTest {
  const fileOf = ({ lastIndex }: kernel.Snapshot) => `snapshot-${lastIndex}`;
  // The kit takes the ledger's records for commands, although no machine sees them.
  const records = new Map<number, string>();
  const step: typeof env.step = (...args) => {
    const result = env.step(...args);
    const entries = result.effects.flatMap((it) => (it.kind === "apply" ? it.entries : []));
    for (const { index, payload } of entries)
      if (payload.kind === "command" && isReserved(payload.command))
        records.set(index, payload.command);
    return result;
  };
  const withRecords = (list: List, appliedIndex: number): string[] => {
    const upTo = Math.max(list.at(-1)?.[0] ?? 0, appliedIndex);
    const all = [...list, ...[...records].filter(([index]) => index <= upTo)];
    return all.sort(([a], [b]) => a - b).map(([, command]) => command);
  };
  const restoredOf = (it: kernel.Snapshot) => {
    const file = JSON.parse(env.disk.read(fileOf(it)) ?? "");
    for (const [index, record] of file.records) records.set(index, record);
    return restoredFrom(LIST, it, Buffer.from(file.contents, "base64"));
  };
  let cancel = () => {};
  const handle = (input: Input<List, null>): void => {
    driver.handle([input], env.now());
    cancel();
    cancel = env.after(driver.nextDeadline(env.now()) - env.now(), () => handle({ kind: "wake" }));
  };
  const io: DriverIo = {
    ...standIns(env.id, []).io,
    pacing: { stopwatch: () => 0, nextSlice: () => env.after(0, () => handle({ kind: "slice" })) },
    send: (message) => env.send(message),
    sendSnapshot: (message) => {
      env.send(message, env.disk.read(fileOf(message.snapshot)));
      const event = { kind: "snapshot-sent", ...kernel.transferOf(message) } as const;
      env.after(30, () => handle({ kind: "event", event }));
    },
    write: (write) => {
      const text = JSON.stringify(kernel.durableAfter(load(env), write));
      env.disk.write("state", text, () => handle({ kind: "written" }));
    },
    saveSnapshot: (snapshot, parts, preamble) => {
      const contents = Buffer.concat([preamble, Buffer.from([...parts].join(""))]);
      const text = JSON.stringify({ records: [...records], contents: contents.toString("base64") });
      const saved = { kind: "snapshot-saved", snapshot, bytes: text.length } as const;
      env.disk.write(fileOf(snapshot), text, () => handle(saved));
    },
  };
  const durable = load(env);
  const restored = durable.snapshot.lastIndex === 0 ? null : restoredOf(durable.snapshot);
  /** The state that reads and `onApplied` get. `stale()` gets `machineState`. */
  let served = restored?.state ?? [];
  let servedIndex = restored?.index ?? 0;
  const driver: Driver<List, null> = new Driver<List, null>(
    {
      ...standIns<List, null>(env.id, served, restored?.index).options,
      config: kernel.kernelConfig(env.id),
      machine: LIST,
      timing: defaultTiming,
      snapshots: { every: 4, trailing: 1, expansion: 0.1, maxLogChars: 1 << 26 },
      maxRequests: 100,
      onApplied: (state) => {
        served = state;
        servedIndex = driver.status.appliedIndex;
      },
      code: { ...env, step },
    },
    io,
    null,
    { durable, restored, run: env.run, now: env.now(), random: env.random },
  );
  env.after(0, () => handle({ kind: "wake" }));
  const onSuccess =
    <A>(callback: (value: A) => void) =>
    (result: Result<A>) => {
      if ("value" in result) callback(result.value);
    };
  return {
    commands: () => withRecords(shown === "stale" ? driver.machineState : served, servedIndex),
    receive: (message, snapshot = "") => {
      if (message.kind !== "install-snapshot-request") {
        return handle({ kind: "event", event: { kind: "message", message } });
      }
      env.disk.write(fileOf(message.snapshot), snapshot, () =>
        handle({
          kind: "snapshot-received",
          message,
          restoring: { restore: () => restoredOf(message.snapshot), done: () => {} },
        }),
      );
    },
    propose: (command, acknowledge) =>
      handle({
        kind: "request",
        request: { kind: "propose", command, answer: onSuccess(acknowledge) },
      }),
    read: (answer) => {
      const give = onSuccess((list: List) => answer(withRecords(list, driver.status.appliedIndex)));
      handle({ kind: "request", request: { kind: "read", answer: give } });
    },
  };
}
