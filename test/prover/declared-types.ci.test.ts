/** Code that offers its callers more than a case tries is refused, whichever case calls it. */
import { expect, it } from "vitest";
import { HOST_LEMMAS } from "../../prover/lemmas/host-cases.ts";
import { LemmaRun } from "../../prover/lemmas/lemma.ts";
import { SESSION_LEMMAS } from "../../prover/lemmas/session-cases.ts";
import { CASES } from "../../prover/raft/cases.ts";
import { explore } from "../../prover/raft/prove-case.ts";
import { sourcesOf } from "../../prover/raft/sources.ts";
import { Execution } from "../../prover/symbolic/execution.ts";

const real = sourcesOf();

/** Runs a case on the edited source, without the solver. */
function run(title: string, file: string, find: string, replace: string): void {
  const text = real.get(`${file}.ts`) as string;
  expect(text).toContain(find);
  const sources = new Map(real).set(`${file}.ts`, text.replace(find, replace));
  const lemma = [...HOST_LEMMAS, ...SESSION_LEMMAS].find((it) => it.title === title);
  if (lemma !== undefined) new LemmaRun(sources, lemma, new Execution());
  else explore(sources, CASES.find((it) => it.title === title)!, new Execution());
}

const STEP = "campaign to leader";
const HOST = "takes abandon-reads";
const COMMAND = "any command";
const SESSIONS = "state-machine/sessions";
const CLOCK = "  clock: Clock,\n): HostResult<T, R>";

it.each([
  ["Event", STEP, "kernel/events", '"campaign" }', '"campaign" | "force-leader" }'],
  ["Event", STEP, "kernel/events", "force?: boolean", 'force?: boolean | "at once"'],
  ["Event", STEP, "kernel/step", "import ", "type /* wider */ Event = unknown;\nimport "],
  ["Envelope", STEP, "kernel/messages", "to: ServerId;", "to: ServerId; urgent?: true;"],
  ["Snapshot", STEP, "kernel/types", "interface Snapshot {", "interface Snapshot { sure?: true;"],
  ["KernelConfig", HOST, "kernel/types", "leaseReads: boolean", 'leaseReads: boolean | "always"'],
  ["HostInput", HOST, "host/inputs", "appliedIndex: LogIndex", "appliedIndex?: LogIndex"],
  ["AppliedEntry", HOST, "host/inputs", "term: Term;\n  readonly r", "term?: Term;\n  readonly r"],
  ["Proposal", HOST, "host/inputs", "command: string", "command: string | null"],
  ["Timing", HOST, "host/settings", "leaseDuration: number", "leaseDuration?: number"],
  ["Clock", "starts", "host/timers", "wall: number", "wall?: number"],
  ["Clock", HOST, "host/step", "type Clock,", "type Timers as Clock,"],
  ["stepHost", HOST, "host/step", CLOCK, CLOCK.replace("Clock", "Clock | null")],
  ["SessionOptions", COMMAND, SESSIONS, "maxSessions: number", "maxSessions?: number"],
  ["Applied", COMMAND, "state-machine/state-machine", "readonly state: S", "readonly state?: S"],
])("refuses another declaration of %s", (name, title, file, find, replace) => {
  expect(() => run(title, file, find, replace)).toThrow(`a declaration of ${name} other than`);
});

it.each([
  ["a further parameter of step", STEP, "kernel/step", "Event): Step", "Event, x = 0): Step"],
  ["a further parameter of stepHost", HOST, "host/step", CLOCK, CLOCK.replace(",", ", x = 0")],
  ["a further parameter of stepHost", HOST, "host/step", CLOCK, "...[clock, x]: Clock[])"],
  ["an optional parameter of stepHost", HOST, "host/step", CLOCK, CLOCK.replace(":", "?:")],
  ["an optional parameter of stepHost", HOST, "host/step", CLOCK, CLOCK.replace(",", " = host")],
  ["a further parameter of nextTick", "is asked what is due", "host/state", "number)", "0, x = 0)"],
  ["a further parameter of a function", COMMAND, SESSIONS, "version) =>", "version, x) =>"],
  ["an optional parameter of a function", COMMAND, SESSIONS, "text, index,", "text, index = 0,"],
  ["a further argument", COMMAND, SESSIONS, "version);\n  // Once", "version, client);\n//"],
  ["a further argument", "takes read", "host/kernel-steps", "kernel, event)", "kernel, event, 1)"],
  ["the field skips", "takes read", "host/kernel-steps", "effects } =", "effects, skips } ="],
])("refuses %s", (reason, title, file, find, replace) => {
  expect(() => run(title, file, find, replace)).toThrow(reason);
});

it("accepts other comments, layout, outputs and names of parameters", () => {
  run(STEP, "kernel/step", "export function step", "const WHERE = `kernel/*.ts`;\n$&");
  run(STEP, "kernel/events", "type Event =", "type /* of a step */ Event // all kinds\n =");
  run(STEP, "kernel/events", '"campaign" }', "'campaign'; // }; \n }");
  run(STEP, "kernel/events", '| "no-lease"', '| "no-lease" | "new"');
  run(HOST, "host/inputs", '| "skipped"', '| "skipped" | "new"');
  run(HOST, "host/step", `${CLOCK} {`, "time: Clock): HostResult<T, R> { const clock = time;");
  const rest = "Clock): HostResult<T, R> { const clock = { now, wall, jitterMs };";
  run(HOST, "host/step", `${CLOCK} {`, `{ now, wall, jitterMs }: ${rest}`);
});
