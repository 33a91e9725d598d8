/** A breadth-first search that merges no order and no name. It shares no code with the checker. */
import type { AnyProtocol } from "../../../model-checker/engine/auxiliary-state.ts";
import type { ProtocolBounds, ProtocolEvent } from "../../../model-checker/index.ts";

interface World {
  processes: Record<string, unknown>;
  packets: { from: string; to: string; message: unknown }[];
  history: unknown;
  crashes: number;
  isStepBad?: boolean;
}

const textOf = (value: unknown) =>
  JSON.stringify(value, (_, it) => (it instanceof Set || it instanceof Map ? [...it] : it));

function isBad({ always, view = (_, it) => it }: AnyProtocol, { processes, history }: World) {
  const names = Object.keys(processes);
  const views = Object.fromEntries(names.map((name) => [name, view(name, processes[name])]));
  return !Object.values(always).every((it) => {
    switch (it.over) {
      case "process":
        return names.every((name) => it.holds(processes[name], name));
      case "pair":
        return names.every((a) => names.every((b) => a === b || it.holds(views[a], views[b])));
      case "history":
        return it.holds(history);
      case "process-history":
        return names.every((name) => it.holds(views[name], history));
      case "quorum":
        return it.enough(
          names.filter((name) => it.holds(views[name], history)),
          history,
        );
      case "all":
        return it.holds(views, history);
      case "processes":
        return it.holds(processes);
      default:
        return true;
    }
  });
}

function* successors(protocol: AnyProtocol, { network }: ProtocolBounds, world: World) {
  const take = (
    name: string,
    event: ProtocolEvent<unknown, unknown>,
    left = world.packets,
  ): World => {
    const before = world.processes[name];
    const step = protocol.step(name, before, event)!;
    const all = [...left, ...(step.sent ?? []).map((it) => ({ from: name, ...it }))];
    const keyOf = (it: (typeof all)[number]) => (network === "fifo" ? it.from + it.to : textOf(it));
    all.sort((a, b) => (keyOf(a) < keyOf(b) ? -1 : keyOf(a) > keyOf(b) ? 1 : 0));
    const isSet = network === "unordered-duplicating";
    return {
      processes: { ...world.processes, [name]: step.next },
      packets: isSet ? [...new Map(all.map((it) => [textOf(it), it])).values()] : all,
      history: (step.seen ?? []).reduce(
        (past, fact) => protocol.history!.after(past, fact, name),
        world.history,
      ),
      crashes: world.crashes,
      isStepBad: Object.values(protocol.always).some(
        (it) => it.over === "step" && !it.holds({ ...step, name, before, event }),
      ),
    };
  };
  for (const [at, { from, to, message }] of world.packets.entries()) {
    const ahead = world.packets[at - 1];
    if (network === "fifo" && ahead?.from === from && ahead.to === to) continue;
    const left =
      network === "unordered-duplicating" ? world.packets : world.packets.toSpliced(at, 1);
    yield take(to, { kind: "message", message, from }, left);
  }
  for (const [name, state] of Object.entries(world.processes)) {
    for (const input of protocol.inputs!(name, state)) yield take(name, { kind: "input", input });
    if (world.crashes === 0) continue;
    const processes = { ...world.processes, [name]: protocol.restart!(name, state) };
    yield { ...world, processes, crashes: world.crashes - 1 };
  }
}

/**
 * The length of a shortest counterexample, or null. The protocol must change nothing in place, and
 * its properties over steps must hold of crashes. A lost message is one that never arrives.
 */
export function shortestViolation(protocol: AnyProtocol, bounds: ProtocolBounds): number | null {
  const { processes, packets = [], history } = protocol;
  const crashes = bounds.crashes ?? 0;
  const met = new Set<string>();
  let level: World[] = [{ processes, packets: [...packets], history: history?.initial, crashes }];
  for (let depth = 0; level.length > 0; depth++) {
    if (level.some((it) => it.isStepBad || isBad(protocol, it))) return depth;
    level = level
      .flatMap((world) => [...successors(protocol, bounds, world)])
      .filter((world) => met.size < met.add(textOf(world)).size);
  }
  return null;
}
