/** Starts another host on a copy of the durable files, to see what a crash would leave. */
import { type Durable, otherMembers, recover, step } from "../../kernel/index.ts";
import { EventQueue } from "../event-queue.ts";
import { commandsIn, type HostContext } from "./context.ts";
import type { SimulatedDisk } from "./disk.ts";
import type { Stepped } from "./jobs.ts";
import { HostProcess } from "./process.ts";
import { durableText, summary } from "./rules.ts";

/** Milliseconds of the probe's own time, in which its host must start. */
const TIME_TO_START = 30_000;
/** Milliseconds after that, in which it may load its snapshot. */
const TIME_TO_LOAD = 100;

/** Gives `recovers` the state that the host recovers from `disk`, and checks its state machine. */
export function* probe(
  id: string,
  context: HostContext,
  disk: SimulatedDisk,
  recovers: (durable: Durable) => void,
): Stepped {
  const events = new EventQueue();
  const process = new HostProcess(context, events, disk, {
    stops: `${id} could not restart after a crash now`,
    has: `after a crash now, ${id} would have`,
  });
  const ignore = (): void => {};
  /** A server that is alone in its cluster goes on to commit entries of its own. */
  let hasMovedOn = false;
  let recovered: Durable | undefined;
  process.start({
    id,
    bootstrap: context.bootstrap,
    run: "probe",
    recover: (config, durable) => {
      recovers(durable);
      recovered = { ...durable, entries: [...durable.entries] };
      const result = recover(config, durable);
      process.recovered();
      for (const effect of result.effects) process.observe(effect);
      return result;
    },
    step: (config, state, event) => {
      const result = step(config, state, event);
      hasMovedOn ||= result.effects.some(({ kind }) => kind === "apply");
      return result;
    },
    ...disk.open({
      begin: (complete) => process.after(1, complete),
      failure: () => null,
      changed: ignore,
      cached: ignore,
    }),
    send: ignore,
    sendSnapshot: ignore,
    sendText: ignore,
    stop: (reason) => process.stop(reason),
    after: process.after,
    now: () => context.events.now + events.now,
    random: () => 0,
  });
  yield* runUntil(events, TIME_TO_START, () => process.host !== null);
  process.checkStarted();
  yield* runUntil(events, events.now + TIME_TO_LOAD, () => {
    if (!hasMovedOn) process.checkMachine();
    return hasMovedOn || !process.isLoading;
  });
  // A host that has looked for its snapshot in vain will not find it later.
  if (!hasMovedOn && process.isLoading && disk.missing?.isWritten) process.checkMachine(false);
  if (recovered !== undefined) yield* checkSkips(id, context, { process, events, recovered });
}

interface Restart {
  readonly process: HostProcess;
  readonly events: EventQueue;
  readonly recovered: Durable;
}

/**
 * A state machine on disk restarts ahead of its kernel, and so does one whose snapshot contains too
 * much. A heartbeat that commits the log tells them apart: only the second applies commands twice.
 */
function* checkSkips(id: string, context: HostContext, restart: Restart): Stepped {
  const { process, events, recovered } = restart;
  const { ahead, host } = process;
  if (ahead === null || host === null) return;
  const { currentTerm, snapshot, entries } = recovered;
  const log = [...context.committed.slice(0, snapshot.lastIndex), ...entries];
  const from = otherMembers(snapshot.configuration, id)[0] ?? "leader";
  const heartbeat = { from, to: id, term: currentTerm, leaderCommit: log.length, context: [] };
  process.run(() => host.receive({ kind: "heartbeat-request", ...heartbeat }));
  yield* runUntil(events, events.now + TIME_TO_LOAD, () => false);
  const commands = commandsIn(log);
  process.run(() => {
    if ([...host.commands()].every((command, at) => command === commands[at])) return;
    context.report("Applies What Is Committed", ahead.what, ahead.details);
  });
}

/** Restarts a host that was killed during a write, and cuts the power as it calls `recover`. */
export function* probeKill(id: string, context: HostContext, disk: SimulatedDisk): Stepped {
  let powerFailure: Stepped | undefined;
  context.count("restarts from the page cache");
  yield* probe(id, context, disk, (durable) => {
    if (disk.unsyncedFiles.length === 0) return;
    const files = disk.unsyncedFiles.join(", ");
    const trusted = structuredClone(durable);
    powerFailure = probe(id, context, disk.copy(), (left) => {
      if (durableText(left) === durableText(trusted)) return;
      const what = `after a kill now, ${id} would recover a state that is not durable`;
      context.report("Sync Before Recover", what, [
        `recovered:             ${summary(trusted)}`,
        `after a power failure: ${summary(left)}`,
        `not synced: ${files}`,
      ]);
    });
  });
  if (powerFailure !== undefined) yield* powerFailure;
}

function* runUntil(events: EventQueue, end: number, isDone: () => boolean): Stepped {
  yield;
  while (!isDone() && events.next <= end) {
    events.now = events.next;
    events.take()();
    yield;
  }
}
