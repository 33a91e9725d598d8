/**
 * One run of `simulateStored`. Raft is a given: there is one log. Two replicas follow it with the
 * server's own code for restarts and snapshots. A third machine, without faults, is the model.
 */

import { join } from "node:path";
import { type Entry, type LogIndex, noConfiguration, type Snapshot } from "../../kernel/index.ts";
import { messageOf } from "../../shell/base/error-message.ts";
import { collected, sourceOfBytes } from "../../shell/base/snapshot-source.ts";
import { emptyLedger } from "../../shell/machine/ledger.ts";
import { isLocal } from "../../shell/machine/shared-failure.ts";
import { makeDirectory } from "../../shell/storage/files.ts";
import { type OpenedImage, StoredReplica } from "../../shell/stored-machine/stored-replica.ts";
import type { StoredMachine } from "../../state-machine/index.ts";
import { textOf } from "../../state-machine/text-of.ts";
import { versionOf } from "../../state-machine/version.ts";
import { diffExcerpts, quoted } from "../format.ts";
import { crashDuring } from "./crash-image.ts";
import type { Deadline } from "./deadline.ts";

/** What a stored machine must keep. */
export type StoredRule =
  "Commands Are Atomic" | "Captures Are Consistent" | "Installs Are Atomic" | "Replicas Agree";

export class Broken extends Error {
  readonly rule: StoredRule;
  constructor(rule: StoredRule, what: string) {
    super(what);
    this.rule = rule;
  }
}

export interface Subject<M> {
  readonly machineIn: (folder: string) => M;
  readonly stateOf: (machine: M) => unknown;
  readonly deadline: Deadline;
}

interface Server<M> {
  readonly id: string;
  machine: M;
  replica: StoredReplica<unknown, unknown>;
  index: LogIndex;
  /** The snapshot at which its log begins. It is durable. */
  base: { readonly index: LogIndex; readonly bytes: Uint8Array } | null;
}

const FAILURE = "a failure";

const snapshotAt = (lastIndex: LogIndex): Snapshot => ({
  lastIndex,
  lastTerm: 1,
  configuration: noConfiguration,
});

export class StoredRun<M extends StoredMachine<unknown, unknown>> {
  readonly lines: string[] = [];
  readonly #subject: Subject<M>;
  readonly #folder: string;
  readonly #random: () => number;
  readonly #count: (name: string) => void;
  readonly #log: readonly Entry[];
  /** For each index: the outcome of its entry, and the state after it. */
  readonly #right: { readonly outcome: string; readonly state: string }[] = [];
  readonly #open = new Set<M>();

  constructor(
    subject: Subject<M>,
    folder: string,
    log: readonly Entry[],
    random: () => number,
    count: (name: string) => void,
  ) {
    this.#subject = subject;
    this.#folder = folder;
    this.#log = log;
    this.#random = random;
    this.#count = count;
  }

  /** Whether some command has changed what `stateOf` gives. */
  get hasChanged(): boolean {
    return this.#right.some(({ state }) => state !== this.#right[0]?.state);
  }

  /** Throws `Broken`. */
  async run(): Promise<void> {
    try {
      const model = await this.#started("model", null, "Replicas Agree");
      this.#right.push({ outcome: "", state: this.#stateOf(model.machine) });
      for (const entry of this.#log) this.#learn(model, entry);
      const servers = [
        await this.#started("n1", null, "Replicas Agree"),
        await this.#started("n2", null, "Replicas Agree"),
      ];
      while (servers.some(({ index }) => index < this.#log.length)) {
        const [self, other] = (this.#random() < 0.7 ? servers : servers.toReversed()) as [
          Server<M>,
          Server<M>,
        ];
        const choice = this.#random();
        if (choice < 0.3 && self.index > other.index) await this.#transfer(self, other);
        else if (choice < 0.45) await this.#compact(self);
        else
          await this.#mayCrash(self, "Commands Are Atomic", "its commands", async () =>
            this.#apply(self, 3),
          );
      }
    } finally {
      for (const machine of this.#open) await this.#close(machine);
      this.#subject.deadline.assertKept();
    }
  }

  /** Records what the model makes of `entry`. */
  #learn(model: Server<M>, entry: Entry): void {
    const before = this.#right[entry.index - 1]?.state ?? "";
    const [outcome, state] = [this.#outcomeOf(model, entry), this.#stateOf(model.machine)];
    this.#right.push({ outcome, state });
    if (outcome !== FAILURE || state === before || entry.payload.kind !== "command") return;
    const [after, earlier] = diffExcerpts(state, before);
    const what = `entry ${entry.index}, ${quoted(entry.payload.command)}, throws`;
    const hint = "Only the index may change: leave it out of `stateOf`";
    throw new Broken(
      "Commands Are Atomic",
      `${what}, but changes the state\n  before: ${earlier}\n  after: ${after}\n${hint}`,
    );
  }

  /** Opens the machine of `id`, and checks it both as it is found and once it has resumed. */
  async #started(id: string, base: Server<M>["base"], rule: StoredRule): Promise<Server<M>> {
    const folder = join(this.#folder, id);
    makeDirectory(folder);
    const machine = this.#subject.machineIn(folder);
    this.#open.add(machine);
    const { deadline } = this.#subject;
    const open: M["open"] = async (owner) => {
      const found = await deadline.within("open", machine.open(owner));
      const index = typeof found === "object" ? found.index : found;
      this.#compare({ id, machine, index }, rule, "opens at");
      return found;
    };
    const replica = new StoredReplica(withCalls(machine, { ...deadline.callsOf(machine), open }));
    const durable = {
      snapshot: snapshotAt(base?.index ?? 0),
      entries: this.#log.slice(base?.index),
    };
    const { index } = await this.#guarded(rule, `${id} cannot start`, async () =>
      replica.resume(
        id,
        durable,
        base && (await replica.opened(sourceOfBytes(base.bytes).read(0))),
      ),
    );
    const server = { id, machine, replica, index, base };
    this.#compare(server, rule, "resumes at");
    return server;
  }

  /** Does `work`. Half of the time, the server then turns out to have been killed during it. */
  async #mayCrash(
    server: Server<M>,
    rule: StoredRule,
    what: string,
    work: () => Promise<void>,
  ): Promise<void> {
    if (this.#random() < 0.5) return work();
    const { when, putBack } = await crashDuring(join(this.#folder, server.id), this.#random, work);
    this.#count(`crashes during ${what}`);
    this.lines.push(`${server.id} is killed during ${what}, ${when}`);
    await this.#restart(server, rule, putBack);
  }

  async #restart(server: Server<M>, rule: StoredRule, meanwhile?: () => void): Promise<void> {
    this.#open.delete(server.machine);
    await this.#close(server.machine);
    meanwhile?.();
    Object.assign(server, await this.#started(server.id, server.base, rule));
  }

  /** A server ignores an error of `close`, too. Here it would hide why `open` has failed. */
  async #close(machine: M): Promise<void> {
    try {
      await this.#subject.deadline.within("close", machine.close?.());
    } catch {}
  }

  #apply(server: Server<M>, most: number): void {
    const entries = this.#log.slice(
      server.index,
      server.index + 1 + Math.floor(this.#random() * most),
    );
    for (const entry of entries) {
      const [outcome, right] = [this.#outcomeOf(server, entry), this.#right[entry.index]?.outcome];
      if (entry.payload.kind !== "command") continue;
      const what = `${server.id} applies entry ${entry.index}, ${quoted(entry.payload.command)}`;
      this.#count("commands");
      this.lines.push(`${what} -> ${outcome}`);
      if (outcome !== right)
        throw new Broken(
          "Replicas Agree",
          `${what}, with ${outcome}, but a machine without faults with ${right}`,
        );
    }
    this.#compare(server, "Replicas Agree", "is at");
  }

  #outcomeOf(server: Server<M>, { index, payload }: Entry): string {
    server.index = index;
    if (payload.kind !== "command") return "";
    try {
      const version = versionOf(server.machine);
      return textOf(server.replica.machine.apply(null, payload.command, index, version).response);
    } catch (cause) {
      if (!isLocal(cause)) return FAILURE;
      // No verdict: the fault may be that of this computer's disk.
      const what = `entry ${index}, ${quoted(payload.command)}, would stop every server`;
      throw new Error(`${what} at which it throws this: ${messageOf(cause)}`, { cause });
    }
  }

  /** The snapshot of this moment. Commands go on while it is read. */
  #capture(server: Server<M>): Promise<NonNullable<Server<M>["base"]>> {
    const { id, index } = server;
    this.#count("captures");
    this.lines.push(`${id} begins a capture after entry ${index}`);
    const goOn = (): void => void (this.#random() < 0.5 && this.#apply(server, 1));
    const interleaved = async function* (): AsyncGenerator<Uint8Array> {
      for await (const chunk of server.replica.capture(emptyLedger)) {
        yield chunk;
        goOn();
      }
    };
    return this.#guarded("Captures Are Consistent", `${id} gives no image`, async () => ({
      index,
      bytes: await collected(interleaved()),
    }));
  }

  /** A crash comes before the server has stored the snapshot, or after. */
  async #compact(server: Server<M>): Promise<void> {
    if (server.index === 0) return;
    let base = server.base;
    const { machine } = server;
    await this.#mayCrash(server, "Commands Are Atomic", "a compaction", async () => {
      const { index, replica } = server;
      base = machine.sync
        ? { index, bytes: await replica.synced(emptyLedger) }
        : await this.#capture(server);
    });
    if (server.machine !== machine) return;
    server.base = base;
    this.lines.push(`${server.id} compacts its log up to entry ${base?.index}`);
  }

  async #transfer(from: Server<M>, to: Server<M>): Promise<void> {
    const base = await this.#capture(from);
    to.base = base;
    this.#count("installs");
    this.lines.push(`${to.id} installs that image`);
    try {
      await this.#install(to, base);
    } catch (error) {
      // The crash is to blame only if the image is right on a machine that has had none.
      const isBlamed = error instanceof Broken && error.rule === "Installs Are Atomic";
      if (isBlamed) await this.#started("a new machine", base, "Captures Are Consistent");
      throw error;
    }
  }

  async #install(to: Server<M>, base: NonNullable<Server<M>["base"]>): Promise<void> {
    const image = await to.replica.opened(chunksOf(base.bytes));
    if (this.#random() < 0.2) return this.#breakOff(to, base.index, image);
    await this.#mayCrash(to, "Installs Are Atomic", "an install", async () => {
      await this.#guarded("Captures Are Consistent", `${to.id} cannot install it`, () =>
        to.replica.install(snapshotAt(base.index), image),
      );
      to.index = base.index;
      this.#compare(to, "Captures Are Consistent", "has installed the image of");
    });
  }

  /** A server that stops during an install makes its bytes throw. */
  async #breakOff(server: Server<M>, index: LogIndex, image: OpenedImage): Promise<void> {
    const bytes = await collected(image.rest);
    const length = Math.floor(this.#random() * bytes.length);
    const rest = async function* (): AsyncGenerator<Uint8Array> {
      yield* chunksOf(bytes.subarray(0, length));
      throw new Error("the server stops");
    };
    this.#count("errors of an install's bytes");
    this.lines.push(
      `${server.id} stops: \`bytes\` throws after ${length} of ${bytes.length} bytes`,
    );
    await server.replica.install(snapshotAt(index), { ...image, rest: rest() }).catch(() => {});
    await this.#restart(server, "Installs Are Atomic");
  }

  #compare(
    { id, machine, index }: Pick<Server<M>, "id" | "machine" | "index">,
    rule: StoredRule,
    verb: string,
  ): void {
    const right = this.#right[index]?.state;
    const found = right === undefined ? right : this.#stateOf(machine);
    if (found === right) return;
    const [own, other] = diffExcerpts(found ?? "", right ?? "");
    const what = `${id} ${verb} entry ${index}, but differs from a machine without faults`;
    throw new Broken(rule, `${what}\n  ${id}: ${own}\n  right: ${other}`);
  }

  #stateOf(machine: M): string {
    try {
      const state = this.#subject.stateOf(machine);
      if (state === undefined || state instanceof Promise)
        throw new TypeError("expected the state, at once");
      return textOf(state);
    } catch (error) {
      if (this.#right.length === 0) throw new TypeError(`stateOf: ${(error as Error).message}`);
      return `stateOf throws: ${(error as Error).message}`;
    }
  }

  async #guarded<A>(rule: StoredRule, what: string, work: () => Promise<A>): Promise<A> {
    try {
      return await work();
    } catch (error) {
      const isOurs = error instanceof Broken || this.#right.length === 0;
      throw isOurs ? error : new Broken(rule, `${what}: ${(error as Error).message}`);
    }
  }
}

/** In several chunks, however few the bytes are. */
async function* chunksOf(bytes: Uint8Array): AsyncGenerator<Uint8Array> {
  const size = Math.ceil(bytes.length / 8);
  for (let at = 0; at < bytes.length; at += size) yield bytes.subarray(at, at + size);
}

/** `machine` with other `calls`. Its methods keep their own `this`. */
function withCalls<M extends object>(machine: M, calls: object): M {
  return new Proxy({} as M, {
    get: (_, name) => {
      const value: unknown = Reflect.get(Object.hasOwn(calls, name) ? calls : machine, name);
      return typeof value === "function" ? value.bind(machine) : value;
    },
  });
}
