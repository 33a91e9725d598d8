/** `eventually` by the words of the manual. It shares no code with the checker. */
import type { Protocol, ProtocolBounds, ProtocolEvent } from "../../../model-checker/index.ts";

type Small = Protocol<number, string, string, number, number>;

/** A message is `from to text`. */
interface World {
  readonly modes: Record<string, number>;
  /** Sent, and neither arrived nor lost since. */
  readonly waiting: readonly string[];
  /** All that was ever sent, on a duplicating network. */
  readonly ever: readonly string[];
  readonly left: Record<string, number>;
}

/** `duty` names a step that fairness demands. `to` is null beyond the bound on messages. */
interface Step {
  readonly duty: string | null;
  readonly to: World | null;
}

const linkOf = (message: string) => message.split(" ", 2).join();

function withSent(world: World, sent: string[], { network, messages = 9 }: ProtocolBounds) {
  const all = [...world.waiting, ...sent];
  const set = (list: string[]) => [...new Set(list)].sort();
  if (network === "unordered-duplicating")
    return { ...world, waiting: set(all), ever: set([...world.ever, ...sent]) };
  const keyOf = network === "fifo" ? linkOf : String;
  const waiting = all.sort((a, b) => keyOf(a).localeCompare(keyOf(b)));
  return waiting.length > messages ? null : { ...world, waiting };
}

function* stepsOf(protocol: Small, bounds: ProtocolBounds, world: World): Generator<Step> {
  const { modes, waiting, ever, left } = world;
  const paid = (item: string): World => ({ ...world, left: { ...left, [item]: left[item]! - 1 } });
  const handle = (before: World, name: string, event: ProtocolEvent<string>) => {
    const { next, sent = [] } = protocol.step(name, modes[name]!, event)!;
    if (next === modes[name] && sent.length === 0) return before;
    const texts = sent.map(({ to, message }) => `${name} ${to} ${message}`);
    return withSent({ ...before, modes: { ...modes, [name]: next } }, texts, bounds);
  };
  const arrive = (before: World, text: string) => {
    const [from = "", to = "", message = ""] = text.split(" ");
    return handle(before, to, { kind: "message", from, message });
  };
  for (const [at, text] of waiting.entries()) {
    if (bounds.network === "fifo" && linkOf(waiting[at - 1] ?? "") === linkOf(text)) continue;
    const rest = { ...world, waiting: waiting.toSpliced(at, 1) };
    yield { duty: text, to: arrive(rest, text) };
    if (bounds.loss) yield { duty: null, to: rest };
    if (left["duplications"]) yield { duty: null, to: arrive(paid("duplications"), text) };
  }
  for (const text of ever) yield { duty: null, to: arrive(world, text) };
  for (const { to, message, quotes = [] } of protocol.byzantineMessages!("z")) {
    if (quotes.every((it) => ever.some((text) => text.match(`^${it.from} . ${it.message}$`))))
      yield { duty: null, to: arrive(world, `z ${to} ${message}`) };
  }
  for (const [name, mode] of Object.entries(modes)) {
    for (const input of protocol.inputs!(name, mode).filter((it) => left[it] !== 0)) {
      const to = handle(input in left ? paid(input) : world, name, { kind: "input", input });
      // An input that changes nothing and sends nothing is no step.
      if (to !== world) yield { duty: input in left ? null : `${name} ${input}`, to };
    }
    const restarted = { ...modes, [name]: protocol.restart?.(name, mode) ?? 0 };
    if (left["crashes"]) yield { duty: null, to: { ...paid("crashes"), modes: restarted } };
  }
}

type Graph = Map<string, { duty: string | null; to: string }[]>;

/** Whether a run can stay in `states` for ever, and take each step that is enabled again and again. */
function hasFairRun(graph: Graph, states: readonly string[]): boolean {
  const inside = new Set(states);
  const reach = new Map(states.map((it) => [it, new Set([it])]));
  for (const found of reach.values()) {
    for (const it of found) for (const { to } of graph.get(it)!) if (inside.has(to)) found.add(to);
  }
  for (const start of inside) {
    const cycle = [...reach.get(start)!].filter((it) => reach.get(it)!.has(start));
    for (const it of cycle) inside.delete(it);
    const steps = cycle.flatMap((it) => graph.get(it)!).filter(({ to }) => cycle.includes(to));
    const taken = new Set([null, ...steps.map(({ duty }) => duty)]);
    const fair = cycle.filter((it) => graph.get(it)!.every(({ duty }) => taken.has(duty)));
    if (fair.length === cycle.length || hasFairRun(graph, fair)) return true;
  }
  return false;
}

/** For the processes `a` and `b`, which begin with 0, and the Byzantine `z`. */
export function missesGoal(
  protocol: Small,
  bounds: ProtocolBounds,
  isGoal: (modes: World["modes"]) => boolean,
): boolean {
  const { crashes = 0, duplications = 0, inputs } = bounds;
  const left = { crashes, duplications, ...inputs };
  const sent = protocol.packets!.map(({ from, to, message }) => `${from} ${to} ${message}`);
  const first = withSent({ modes: { a: 0, b: 0 }, waiting: [], ever: [], left }, sent, bounds);
  const graph: Graph = new Map([[JSON.stringify(first), []]]);
  for (const [text, steps] of graph) {
    for (const step of stepsOf(protocol, bounds, JSON.parse(text))) {
      const to = JSON.stringify(step.to);
      steps.push({ duty: step.duty, to });
      if (step.to !== null && !graph.has(to)) graph.set(to, []);
    }
  }
  return hasFairRun(
    graph,
    [...graph.keys()].filter((it) => !isGoal(JSON.parse(it).modes)),
  );
}
