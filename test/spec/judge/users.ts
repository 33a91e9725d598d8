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
  | "refused command ran"
  | "wrong response"
  | "second answer"
  | "invented change"
  | "refused change ran"
  | "unfinished change"
  | "false transfer";

/** It ends the run. */
export class Harm extends Error {
  readonly kind: HarmKind;

  constructor(kind: HarmKind, detail: string) {
    super(`${kind}: ${detail}`);
    this.kind = kind;
  }
}

type Members = Readonly<Record<"voters" | "learners", readonly string[]>>;

const nameOf = ({ voters, learners }: Members): string =>
  `voters ${voters.toSorted()}, learners ${learners.toSorted()}`;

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
  readonly #answered = new Set<number>();
  /** How far each change of members has come, by its name. */
  readonly #changes = new Map<string, "asked" | "joint" | "ended">();
  readonly #leaders = new Set<string>();

  constructor(founders: readonly string[]) {
    this.#members = [founders];
  }

  propose(command: string): void {
    this.#proposed.add(command);
  }

  /** A command or a change of members will never take effect. */
  hearRefusal(request: string): void {
    this.#refused.add(request);
    if (this.#longest.includes(request)) throw new Harm("refused command ran", request);
    if ((this.#changes.get(request) ?? "asked") !== "asked")
      throw new Harm("refused change ran", request);
  }

  hearAnswer(request: number): void {
    if (this.#answered.has(request)) throw new Harm("second answer", `to request ${request}`);
    this.#answered.add(request);
  }

  /** The response to a command is its position in the list. */
  hearResponse(command: string, position: number): void {
    if (this.#longest[position] !== command)
      throw new Harm("wrong response", `${command} is not at ${position} of ${this.#longest}`);
  }

  /** Returns the name of the change. No two changes may ask for the same members. */
  askChange(voters: readonly string[], learners: readonly string[]): string {
    this.#changes.set(nameOf({ voters, learners }), "asked");
    return nameOf({ voters, learners });
  }

  /** A server has applied a change of members, or its joint phase. */
  seeChange(members: Members & { readonly outgoingVoters: readonly string[] }): void {
    const name = nameOf(members);
    if (!this.#changes.has(name)) throw new Harm("invented change", name);
    if (this.#refused.has(name)) throw new Harm("refused change ran", name);
    if (this.#changes.get(name) !== "ended")
      this.#changes.set(name, members.outgoingVoters.length > 0 ? "joint" : "ended");
  }

  hearChangeIsDone(name: string): void {
    if (this.#changes.get(name) !== "ended") throw new Harm("unfinished change", name);
  }

  seeLeader(id: string): void {
    this.#leaders.add(id);
  }

  hearTransfer(to: string): void {
    if (!this.#leaders.has(to)) throw new Harm("false transfer", `${to} has never led`);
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
