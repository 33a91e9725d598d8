/** An observed-remove set. Without tombstones it needs causal delivery, which FIFO links lack. */
import type { Protocol, ProtocolBounds } from "../../model-checker/index.ts";

type Operation = { kind: string; tags: Set<string> };

class OrSet {
  count = 0;
  tags = new Set<string>();
  dead = new Set<string>();

  apply({ kind, tags }: Operation, hasTombstones: boolean): void {
    for (const tag of tags) {
      if (kind === "add" && !this.dead.has(tag)) this.tags.add(tag);
      if (kind === "remove") this.tags.delete(tag);
      if (kind === "remove" && hasTombstones) this.dead.add(tag);
    }
  }
}

const NAMES = ["a", "b", "c"];

export function orSet(hasTombstones: boolean): Protocol<OrSet, Operation> {
  return {
    processes: Object.fromEntries(NAMES.map((name) => [name, new OrSet()])),
    inputs: (_name, { tags }) => (tags.size > 0 ? ["add", "remove"] : ["add"]),
    step(name, next, event) {
      if (event.kind === "message") {
        next.apply(event.message, hasTombstones);
        return { next };
      }
      const tags = new Set(event.input === "add" ? [`${name}:${++next.count}`] : next.tags);
      const message = { kind: event.input, tags };
      next.apply(message, hasTombstones);
      return { next, sent: NAMES.filter((to) => to !== name).map((to) => ({ to, message })) };
    },
    always: {},
    eventually: {
      "replicas converge": {
        over: "pair",
        holds: (one, other) => [...one.tags].every((it) => other.tags.has(it)),
      },
    },
  };
}

export const OR_SET_BOUNDS: ProtocolBounds = { network: "fifo", inputs: { add: 2, remove: 2 } };
