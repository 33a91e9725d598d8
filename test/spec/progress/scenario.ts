/**
 * A scenario is a run in which trouble comes first, then a mark, and then only the slowest punctual
 * host. It asserts nothing, so that it can also run with a faulty kernel. Its `server` is `a`.
 */
import type { Event, ServerId } from "../../../kernel/index.ts";
import { leads } from "../../../spec/statement/log-words.ts";
import { LONGEST_TIMEOUT, SHORTEST_TIMEOUT } from "../../../spec/statement/progress/rounds.ts";
import type { Setup, SlowHost } from "./slow-host.ts";

export const TIMEOUT: Event = { kind: "election-timeout" };
export const END_OF_CONTACT: Event = { kind: "minimum-election-timeout" };

export interface Scenario extends Setup {
  /** What happens before the mark. */
  readonly trouble: (host: SlowHost) => void;
  /** What happens after it. */
  readonly calm: (host: SlowHost) => void;
}

export function play(host: SlowHost, { trouble, calm }: Scenario): SlowHost {
  trouble(host);
  host.cutOff("");
  host.mark();
  calm(host);
  return host;
}

/** `id` campaigns, and nobody else does. */
export function win(host: SlowHost, id: ServerId, voters = ""): void {
  for (const voter of voters) host.give(voter, END_OF_CONTACT);
  host.give(id, TIMEOUT);
  host.until(() => leads(host.stateOf(id)));
}

/** It also has the time to commit its first entry. */
export function elect(host: SlowHost, id: ServerId, voters = ""): void {
  win(host, id, voters);
  host.rounds(6);
}

/** The worst for a wait: timers fire as late as they may. Those of `a` begin with the mark. */
export function campaign(host: SlowHost): void {
  host.timeout = () => LONGEST_TIMEOUT;
  host.give("a", TIMEOUT);
  host.rounds(LONGEST_TIMEOUT - 1);
}

/** Only the timers of `a` fire, and as late as they may. */
export function awaitTimeout(host: SlowHost): void {
  host.timeout = (id) => (id === "a" ? LONGEST_TIMEOUT : Number.POSITIVE_INFINITY);
  host.rounds(LONGEST_TIMEOUT + 2);
}

/** The worst for a leader: timers fire as early as they may. */
export function serve(host: SlowHost, rounds: number): void {
  host.timeout = () => SHORTEST_TIMEOUT;
  host.rounds(rounds);
}

export function commitACommand(host: SlowHost): void {
  host.propose("a", "x");
  host.watchEntry();
  serve(host, 38);
}

/** Marks again after each gain, as `catch-up.ts` suggests. */
export function catchUp(host: SlowHost): void {
  host.focus = "catchUp";
  serve(host, 60);
}

export function crashing(ids: string): (host: SlowHost) => void {
  return (host) => {
    for (const id of ids) host.crash(id);
  };
}
