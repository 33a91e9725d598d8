/** A deterministic workload that needs nothing but ES2022: five kernels under random faults. */
import {
  type Durable,
  durableAfter,
  type Event,
  initialDurable,
  kernelConfig,
  type Message,
  recover,
  type State,
  type StepResult,
  step,
  transferOf,
} from "../../../kernel/index.ts";
import { randomNumbers } from "../../../lib/tables/random-numbers.ts";

const NAMES = ["n1", "n2", "n3", "n4", "n5"];
const STEPS = 50_000;

/** An FNV-1a digest of every state and effect, and the kinds of effects and entries seen. */
export function workload(seed: number): { digest: number; seen: string[] } {
  const random = randomNumbers(seed);
  const below = (count: number) => Math.floor(random() * count);
  const pick = <T>(items: readonly T[]) => items[below(items.length)] as T;
  const bootstrap = initialDurable({ voters: NAMES, outgoingVoters: [], learners: [] });
  const disks = new Map(NAMES.map((id) => [id, bootstrap]));
  const states = new Map<string, State>();
  const network: Message[] = [];
  const seen = new Set<string>();
  let digest = 0x811c9dc5;

  function execute(id: string, result: StepResult<State>): void {
    const text = JSON.stringify(result);
    for (let i = 0; i < text.length; i++) digest = Math.imul(digest ^ text.charCodeAt(i), 16777619);
    states.set(id, result.state);
    const reports: Event[] = [];
    for (const effect of result.effects) {
      seen.add(effect.kind);
      if (effect.kind === "apply") for (const { payload } of effect.entries) seen.add(payload.kind);
      if (effect.kind === "send" || effect.kind === "send-snapshot") network.push(effect.message);
      if (effect.kind === "send-snapshot") {
        reports.push({ kind: "snapshot-sent", ...transferOf(effect.message) });
      }
      if (effect.kind === "persist") {
        disks.set(id, durableAfter(disks.get(id) as Durable, effect));
        reports.push({ ...effect, kind: "persisted" });
      }
    }
    for (const report of reports) handle(id, report);
  }
  const handle = (id: string, event: Event) =>
    execute(id, step(kernelConfig(id), states.get(id) as State, event));
  const restart = (id: string) => execute(id, recover(kernelConfig(id), disks.get(id) as Durable));

  function localEvent(id: string, at: number): Event {
    if (random() < 0.1) return { kind: "election-timeout" };
    const left = pick(NAMES);
    return pick<Event>([
      { kind: "heartbeat-timeout" },
      { kind: "minimum-election-timeout" },
      { kind: "propose", command: `\u00e9\u{1f600} ${at}` },
      { kind: "read", read: `r${at}` },
      { kind: "snapshot-taken", lastIndex: (states.get(id) as State).commitIndex },
      {
        kind: "propose-configuration",
        voters: NAMES.filter((it) => it !== left),
        learners: [left],
      },
    ]);
  }

  for (const id of NAMES) restart(id);
  for (let at = 0; at < STEPS; at++) {
    const id = pick(NAMES);
    if (random() < 0.002) restart(id);
    else if (network.length === 0 || random() < 0.2) handle(id, localEvent(id, at));
    else {
      const [message] = network.splice(below(network.length), 1) as [Message];
      if (random() < 0.9) handle(message.to, { kind: "message", message });
    }
  }
  return { digest: digest >>> 0, seen: [...seen].sort() };
}
