/**
 * Refuses views that no Raft shows, not even one with a bug. They are mistakes of the adapter, and
 * a property would blame the library for them.
 */

import { indexedEntries, lastIndexOf } from "./views.ts";
import { type Adapter, AdapterError, excerpt, type Request, type View } from "./wire.ts";

const SERVER_NAME = /^n[1-9]$/;

export const COUNT_FROM_ONE =
  "Entries count from 1: subtract a placeholder from every index, and leave it out of the log";

/** `adapter`, which throws an AdapterError in place of a reply with such a view. */
export function refusingImpossibleViews(adapter: Adapter): Adapter {
  const proposed = new Set<string>();
  const latest = new Map<string, View>();
  return {
    greeting: adapter.greeting,
    ask(request) {
      const { server, start, events } = request;
      for (const event of events) if (event.kind === "propose") proposed.add(event.command);
      const reply = adapter.ask(request);
      if ("panic" in reply) return reply;
      const { view } = reply;
      const before = start === undefined ? latest.get(server) : undefined;
      const why =
        (start !== undefined && events.length === 0 ? ofNewServer(view, start.voters) : null) ??
        ofNames(view) ??
        ofCommands(view, proposed) ??
        ofCompaction(request, before, view);
      if (why !== null) throw impossibleView(server, why, view);
      latest.set(server, view);
      return reply;
    },
  };
}

export function impossibleView(server: string, why: string, view: View): AdapterError {
  return new AdapterError(`${server} shows ${why}.\n  ${excerpt(JSON.stringify(view))}`);
}

function ofNewServer(view: View, voters: readonly string[]): string | null {
  if (view.commit > lastIndexOf(view)) {
    return `a commit index beyond its log when it starts. ${COUNT_FROM_ONE}`;
  }
  if (view.applied.length > 0) return "applied commands when it starts with an empty disk";
  return view.role === "leader" && voters.length > 1 ? "the role leader before any vote" : null;
}

function ofNames({ vote, voters = [] }: View): string | null {
  if (vote !== null && !SERVER_NAME.test(vote)) {
    return `a vote for "${vote}", which is no server. A vote is a name such as "n1", or null`;
  }
  const stranger = voters.find((name) => !SERVER_NAME.test(name));
  return stranger === undefined ? null : `the voter "${stranger}", which is no server`;
}

function ofCommands({ log, applied }: View, proposed: ReadonlySet<string>): string | null {
  const logged = log.find(({ command }) => command !== null && !proposed.has(command));
  if (logged !== undefined) {
    return (
      `the command "${logged.command}" in its log, which nobody proposed. A command is the ` +
      "string of a proposal, and null in the library's own entries"
    );
  }
  const invented = applied.find((command) => !proposed.has(command));
  if (invented === undefined) return null;
  return (
    `the applied command "${invented}", which nobody proposed. "applied" lists the strings of ` +
    "proposals, and none of the library's own entries"
  );
}

function ofCompaction({ events }: Request, before: View | undefined, after: View): string | null {
  if (before === undefined || events.length !== 1 || events[0]?.kind !== "snapshot") return null;
  const indexes = new Map(indexedEntries(before).map(([index, it]) => [it.command, index]));
  const moved = indexedEntries(after).find(([index, { command }]) => {
    return command !== null && index > (indexes.get(command) ?? index);
  });
  if (moved === undefined) return null;
  return (
    `${moved[1].command} at a higher index after a snapshot. "log" begins after the last ` +
    `compacted entry. ${COUNT_FROM_ONE}`
  );
}
