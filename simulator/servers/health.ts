/** Waits until a cluster serves. */
import { isMember } from "../../kernel/index.ts";
import type { Settled } from "../world/guest.ts";
import { propose, read } from "./calls.ts";
import type { Computer } from "./computer.ts";
import type { ServerRun } from "./server-run.ts";
import type { Site } from "./site.ts";
import type { Script } from "./stage.ts";

export type Attempt = (run: ServerRun, done: (outcome: Settled<unknown>) => void) => void;

/** A caller waits so many milliseconds before it tries again. */
const PATIENCE_MS = 100;

/** Repeats a call until it has succeeded at each of `computers`. */
export function* succeed(
  site: Site,
  what: string,
  computers: () => readonly (Computer | undefined)[],
  attempt: Attempt,
): Script {
  const served = new Set<Computer | undefined>();
  const pending = new Set<ServerRun>();
  const errors = new Map<Computer, string>();
  const begin = (computer: Computer, run: ServerRun): void => {
    pending.add(run);
    attempt(run, (outcome) => {
      site.stage.events.after(PATIENCE_MS, () => pending.delete(run));
      if ("value" in outcome) served.add(computer);
      else errors.set(computer, `: ${outcome.error.message}`);
    });
  };
  yield* site.stage.expect(() => {
    const left = computers().filter((it) => !served.has(it));
    for (const it of left) if (it?.run?.server && !pending.has(it.run)) begin(it, it.run);
    const [first] = left;
    if (first === undefined) return left.length > 0 && "no server leads";
    return `${first.id} serves no ${what}${errors.get(first) ?? ""}`;
  });
}

const note: Attempt = (run, done) => propose(run, { kind: "note" }, done);

export function* commitNote(site: Site): Script {
  yield* succeed(site, "write", () => [site.leader], note);
}

/** Waits until each server that forwards proposals has had one answered. */
export function* forwarding(site: Site): Script {
  const forwards = (it?: Computer): boolean => it?.settings.forwardProposals === true;
  const all = (): readonly Computer[] =>
    forwards(site.leader) ? site.computers.filter(forwards) : [];
  yield* succeed(site, "forwarded write", all, note);
}

/** Waits until the cluster takes a write, and each member shows it and has no trouble. */
export function* healthy(site: Site): Script {
  const members = (): readonly Computer[] =>
    site.computers.filter(({ id }) => isMember(site.members, id));
  yield* commitNote(site);
  yield* succeed(site, "read", members, read);
  yield* site.stage.expect(() => {
    // Half way back it serves reads, but its vote still belongs to the lost disk.
    const returning = members().find(({ isReturning }) => isReturning);
    if (returning) return `${returning.id} does not return`;
    const troubled = members().find(({ run }) => run?.status?.trouble);
    return troubled && `${troubled.id} says: ${troubled.run?.status?.trouble}`;
  });
  for (const computer of site.computers) {
    if (!members().includes(computer)) site.retire(computer);
  }
}

/** Waits until the operator has mended all mistakes. */
export function* untilMended(site: Site): Script {
  yield* site.stage.expect(() => {
    const wrong = site.computers.find(({ mistake }) => mistake !== null);
    return wrong && `${wrong.id} does not say what is wrong with its ${wrong.mistake?.kind}`;
  });
}
