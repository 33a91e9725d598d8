/** A real state machine, which is a list of commands, and the real bytes of its snapshots. */
import type { Effect, Message } from "../../../kernel/index.ts";
import { Harm, type Users } from "./users.ts";

export interface Packet {
  readonly message: Message;
  readonly bytes?: string;
}

export class Machine {
  index = 0;
  commands: string[] = [];
  readonly #id: string;
  readonly #users: Users;
  /** The bytes of each stored snapshot, by its last index. They outlast a restart. */
  readonly #snapshots = new Map<number, string>();

  constructor(id: string, users: Users) {
    this.#id = id;
    this.#users = users;
  }

  clear(): void {
    [this.index, this.commands] = [0, []];
  }

  /** Returns the response to each entry: its position in the list of commands. */
  feed(effect: Effect & { kind: "apply" | "install-snapshot" }): readonly number[] {
    if (effect.kind === "install-snapshot") {
      this.index = effect.snapshot.lastIndex;
      this.commands = JSON.parse(this.bytesAt(this.index));
    }
    const responses = (effect.kind === "apply" ? effect.entries : []).map(({ index, payload }) => {
      this.index = index;
      const isChange = payload.kind === "configuration";
      this.#users.seeMembers(index, isChange ? Object.values(payload.configuration).flat() : null);
      return payload.kind === "command" ? this.commands.push(payload.command) - 1 : -1;
    });
    this.#users.seeMachine(this.#id, this.commands);
    return responses;
  }

  /** Stores a snapshot, and returns its last index. */
  save(): number {
    this.#snapshots.set(this.index, JSON.stringify(this.commands));
    return this.index;
  }

  /** Stores the snapshot that a packet brings, if any. */
  keep({ message, bytes }: Packet): void {
    if (message.kind === "install-snapshot-request" && bytes !== undefined)
      this.#snapshots.set(message.snapshot.lastIndex, bytes);
  }

  bytesAt(index: number): string {
    const bytes = this.#snapshots.get(index);
    if (bytes === undefined) throw new Harm("lost snapshot", `${this.#id} has none at ${index}`);
    return bytes;
  }
}
