/** Servers around the real `Seals`, as a protocol. Notes arrive late, again, or never. */
import type { Protocol, ProtocolEvent, Sending } from "../../../model-checker/index.ts";
import type { Code } from "./code.ts";
import { Host, type Letter } from "./host.ts";
import {
  type All,
  propertiesOf,
  REMEMBERS,
  RESTS,
  type Rules,
  remembers,
  type View,
} from "./properties.ts";
import type { Scope } from "./scopes.ts";

type Input =
  "send" | "lead" | "rest" | "timeout" | "write" | "apply" | "rebuild" | "save" | "crash";
type Event = ProtocolEvent<Letter, Input>;

/** `id` stands for all fields of a host. */
interface Server extends View {
  readonly id: number;
}

interface Known {
  readonly server: Server;
  readonly events: readonly Event[];
  readonly inputs: readonly Input[];
  readonly sent: readonly Sending<Letter>[];
  readonly successors: Map<string, Known>;
}

/** The inputs of a calm run. It takes a later one only if no earlier one changes anything. */
const CALM: readonly Input[] = ["apply", "rebuild", "save", "write", "rest", "timeout", "lead"];
const MOST_CALM_STEPS = 200;

/** The next term that `name` may lead; 0 if there is none. */
function nextTermOf(name: string, { term }: Host, { leaders }: Scope): number {
  return leaders.indexOf(name, term) + 1;
}

function inputsOf(name: string, host: Host, scope: Scope): Input[] {
  const { isLeader, seals, term, last, applied } = host;
  const { call } = isLeader ? host.lettersTo("")[0]!.note : {};
  const isLastLeader = isLeader && term === scope.leaders.length;
  const isEnabled: Record<Input, unknown> = {
    send: true,
    lead: nextTermOf(name, host, scope),
    rest: isLeader,
    // A leader that gave up on a live server again and again would never hear a majority.
    timeout: call && !call.verdict && (scope.down || !host.hasTimedOut),
    write: isLeader && last < (scope.commands ?? 1),
    apply: applied < last && !seals.rebuild,
    rebuild: seals.rebuild,
    save: seals.needsSnapshot && !seals.rebuild,
    crash: scope.crashes?.includes(name) && host.run === 0 && !isLastLeader,
  };
  return (Object.keys(isEnabled) as Input[]).filter((it) => isEnabled[it]);
}

function handle(name: string, host: Host, event: Event, scope: Scope): void {
  if (event.kind === "message") return host.hear(event.from, event.message);
  const { input } = event;
  if (input === "lead") host.lead(nextTermOf(name, host, scope));
  else if (input === "rest" || input === "timeout") host.wait(input);
  else if (input === "save") host.takeSnapshot();
  else if (input === "crash") host.restart();
  else if (input !== "send") host[input]();
}

function viewOf({ value, snapshot, seals, run }: Host): View {
  const { refusal } = seals;
  const hasFailedReplay = refusal?.includes("before this replay") ?? false;
  const saved = snapshot?.value ?? "";
  return { value, saved, refuses: refusal !== undefined, hasFailedReplay, hasRestarted: run > 0 };
}

/** The local states that the search has met. */
class Servers {
  readonly names: readonly string[];
  readonly #scope: Scope;
  readonly #code: Code;
  readonly #ids = new Map<string, number>();
  /** A host cannot be copied, so it is made again from the events that first led to its state. */
  readonly known: Known[] = [];

  constructor(scope: Scope, code: Code) {
    this.names = Object.keys(scope.states).filter((it) => !scope.down?.includes(it));
    this.#scope = scope;
    this.#code = code;
  }

  after(name: string, events: readonly Event[]): Known {
    const scope = this.#scope;
    const host = new Host(name, scope, this.#code);
    for (const event of events) handle(name, host, event, scope);
    const key = name + host.key;
    const id = this.#ids.get(key) ?? this.known.length;
    this.#ids.set(key, id);
    const leader = scope.leaders[host.term - 1];
    const peers = this.names.filter((it) => it !== name && (host.isLeader || it === leader));
    this.known[id] ??= {
      server: { id, ...viewOf(host) },
      events,
      inputs: inputsOf(name, host, scope),
      sent: peers.flatMap((to) => host.lettersTo(to).map((message) => ({ to, message }))),
      successors: new Map(),
    };
    return this.known[id];
  }

  next(name: string, { events, successors }: Known, event: Event): Known {
    const key = JSON.stringify(event);
    if (!successors.has(key)) successors.set(key, this.after(name, [...events, event]));
    return successors.get(key)!;
  }

  /** Where `servers` come to rest once no server crashes, and each note arrives in time. */
  calmed(servers: Readonly<Record<string, Server>>): Record<string, View> | undefined {
    const all = new Map(this.names.map((name) => [name, this.known[servers[name]!.id]!]));
    const changes = (name: string, event: Event) => {
      const before = all.get(name)!;
      return all.set(name, this.next(name, before, event)).get(name) !== before;
    };
    const delivers = (from: string) =>
      all
        .get(from)!
        .sent.some(({ to, message }) => changes(to, { kind: "message", from, message }));
    const takes = (input: Input) =>
      this.names.some(
        (it) => all.get(it)!.inputs.includes(input) && changes(it, { kind: "input", input }),
      );
    for (let steps = 0; steps < MOST_CALM_STEPS; steps++) {
      if (!this.names.some(delivers) && !CALM.some(takes))
        return Object.fromEntries([...all].map(([name, it]) => [name, it.server]));
    }
    return undefined;
  }
}

/**
 * Each goal must hold at the end of the calm run from each state that can be reached. With `isFair`
 * it must hold in every fair run too, which takes much longer to check.
 */
export function votes(scope: Scope, code: Code, isFair = false): Protocol<Server, Letter, Input> {
  const servers = new Servers(scope, code);
  const { invariants, goals, situations } = propertiesOf(scope);
  const ends = new Map<string, All | undefined>();
  const endOf = (all: Readonly<Record<string, Server>>) => {
    const key = servers.names.map((it) => all[it]!.id).join();
    if (!ends.has(key)) ends.set(key, servers.calmed(all));
    return ends.get(key);
  };
  const over = (rules: Rules, at: (all: Record<string, Server>) => All | undefined) =>
    Object.fromEntries(
      Object.entries(rules).map(([name, rule]) => {
        const holds = (all: Record<string, Server>) => !at(all) || rule(at(all)!);
        return [name, { over: "processes", holds } as const];
      }),
    );
  return {
    processes: Object.fromEntries(servers.names.map((it) => [it, servers.after(it, []).server])),
    inputs: (_, { id }) => servers.known[id]!.inputs,
    step(name, { id }, event) {
      const { server: next, sent } = servers.next(name, servers.known[id]!, event);
      const isSent = next.id !== id || (event.kind === "input" && event.input === "send");
      return isSent ? { next, sent } : { next };
    },
    always: {
      ...over(invariants, (all) => all),
      [REMEMBERS]: { over: "step", holds: ({ before, next }) => remembers(before, next) },
      [RESTS]: { over: "processes", holds: (all) => endOf(all) !== undefined },
      ...(!isFair && over(goals, endOf)),
    },
    ...(isFair && { eventually: over(goals, (all) => all) }),
    sometimes: over(situations, (all) => all),
  };
}
