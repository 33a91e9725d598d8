/**
 * The judge of the statement: the users of a cluster. They know what they asked for, what they were
 * told, and what the state machines hold. They see no term, log or message, and use nothing of
 * `spec/`. So any host can report to them.
 */

export type HarmKind =
  | "invented command"
  | "repeated command"
  | "diverging machines"
  | "lost snapshot"
  | "stale read"
  | "failed restart"
  | "false removal"
  | "refused command ran";

/** It ends the run. */
export class Harm extends Error {
  readonly kind: HarmKind;

  constructor(kind: HarmKind, detail: string) {
    super(`${kind}: ${detail}`);
    this.kind = kind;
  }
}

export class Users {
  readonly #proposed = new Set<string>();
  readonly #refused = new Set<string>();
  /** The longest list of commands that a state machine has held. Each counts as acknowledged. */
  #longest: readonly string[] = [];
  /** For each read, how many commands were acknowledged when it was asked. */
  readonly #reads = new Map<string, number>();
  /** The members after each applied index. */
  readonly #members: (readonly string[])[];
  readonly #removals: { id: string; index: number }[] = [];

  constructor(founders: readonly string[]) {
    this.#members = [founders];
  }

  propose(command: string): void {
    this.#proposed.add(command);
  }

  hearRefusal(command: string): void {
    this.#refused.add(command);
  }

  /** A state machine holds the list of all commands that it has run. */
  seeMachine(id: string, commands: readonly string[]): void {
    const detail = () => `${id} holds ${commands}, after another held ${this.#longest}`;
    const differs = commands.some((it, at) => it !== (this.#longest[at] ?? it));
    if (differs) throw new Harm("diverging machines", detail());
    for (const it of commands.slice(this.#longest.length)) {
      if (!this.#proposed.has(it)) throw new Harm("invented command", detail());
      if (this.#refused.has(it)) throw new Harm("refused command ran", detail());
      if (this.#longest.includes(it)) throw new Harm("repeated command", detail());
      this.#longest = [...this.#longest, it];
    }
  }

  askRead(name: string): void {
    this.#reads.set(name, this.#longest.length);
  }

  hearRead(name: string, commands: readonly string[]): void {
    if (commands.length < (this.#reads.get(name) ?? 0))
      throw new Harm("stale read", `${name} sees only ${commands} of ${this.#longest}`);
  }

  /** A server has applied the entry at `index`, which names new `members` if it is a change. */
  seeMembers(index: number, members: readonly string[] | null): void {
    if (index === this.#members.length) this.#members.push(members ?? this.#members.at(-1)!);
    this.#checkRemovals();
  }

  hearRemoval(id: string, index: number): void {
    this.#removals.push({ id, index });
    this.#checkRemovals();
  }

  #checkRemovals(): void {
    for (const { id, index } of this.#removals)
      if (this.#members[index]?.includes(id)) throw new Harm("false removal", `${id} at ${index}`);
  }
}
