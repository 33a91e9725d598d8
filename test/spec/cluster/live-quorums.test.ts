/** The statement about live quorums, in the runs in which no voter can win. */
import { expect, it } from "vitest";
import * as kernel from "../../../kernel/index.ts";
import type { HostEvent } from "./host-events.ts";
import { failuresOf } from "./runs.ts";
import { shadow } from "./shadow.ts";

/** Hosts whose writes end at once. */
class Script {
  readonly events: HostEvent[] = [];
  readonly #hosts = new Map<string, { state: kernel.State; disk: kernel.Durable }>();

  constructor(members: Readonly<Record<string, kernel.Configuration>>) {
    for (const [id, first] of Object.entries(members)) {
      const [config, disk] = [configOf(id), kernel.initialDurable(first)];
      const result = kernel.recover(config, disk);
      this.events.push({ kind: "recover", id, config, disk, ...result });
      this.#hosts.set(id, { state: result.state, disk });
    }
  }

  /** Runs an event, and all that follows from it. Messages that do not `arrive` are lost. */
  run(id: string, event: kernel.Event, arrive = (_: kernel.Message) => true): this {
    const queue: [string, kernel.Event][] = [[id, event]];
    for (const [to, next] of queue) {
      for (const effect of this.#step(to, next)) {
        if (effect.kind === "persist") queue.push([to, { ...effect, kind: "persisted" }]);
        if (effect.kind === "send" && arrive(effect.message))
          queue.push([effect.message.to, { kind: "message", message: effect.message }]);
      }
    }
    return this;
  }

  #step(id: string, event: kernel.Event): readonly kernel.Effect[] {
    const host = this.#hosts.get(id) ?? expect.fail(`${id} is no server`);
    const config = configOf(id);
    const { state, effects } = kernel.step(config, host.state, event);
    this.events.push({ kind: "step", id, config, before: host.state, event, state, effects });
    host.state = state;
    if (effects[0]?.kind === "persist") {
      host.disk = kernel.durableAfter(host.disk, effects[0]);
      this.events.push({ kind: "stored", id, disk: host.disk, writes: 1 });
    }
    return effects;
  }
}

const configOf = (id: string) => kernel.kernelConfig(id, { preVote: false, checkQuorum: false });
const TIMEOUT = { kind: "election-timeout" } as const;
const changeTo = (...voters: string[]) =>
  ({ kind: "propose-configuration", voters, learners: [], force: true }) as const;

/** Only a has the change that makes d a voter, and only d has an entry of the next leader. */
function strandedPromotion(startsWithFounders: boolean) {
  const founders = { voters: ["a", "b", "c"], outgoingVoters: [], learners: ["d"] };
  const d = startsWithFounders ? founders : kernel.noConfiguration;
  const { events } = new Script({ a: founders, b: founders, c: founders, d })
    .run("a", TIMEOUT)
    .run("a", changeTo("a", "d"), () => false)
    .run("b", TIMEOUT, ({ kind, to }) => to === "d" || (kind.includes("vote") && to !== "a"))
    .run("c", TIMEOUT, ({ to }) => to === "a")
    .run("a", TIMEOUT, ({ to }) => to === "d");
  return shadow(events, { every: 10 });
}

it("a learner that blocks the best candidate joins in, and is then the best", () => {
  const outcome = strandedPromotion(true);
  expect(failuresOf([outcome])).toEqual([]);
  expect([...outcome.reached]).toEqual(
    expect.arrayContaining(["a voter must join in", "the best candidate has joined in"]),
  );
});

it("a founding learner that starts without voters breaks assumption and statement", () => {
  expect([...strandedPromotion(false).failures.keys()]).toEqual([
    "live quorum joinedAsNewcomer",
    "live quorum voterGrantsOrJoinsIn",
  ]);
});

it("a leader that alone has its own removal is the best candidate", () => {
  const founders = { voters: ["a", "b"], outgoingVoters: [], learners: [] };
  const lacksTheRemoval = (m: kernel.Message) =>
    m.kind !== "append-entries-request" || m.entries.every(({ index }) => index < 3);
  const { events } = new Script({ a: founders, b: founders })
    .run("a", TIMEOUT)
    .run("a", changeTo("b"), lacksTheRemoval);
  const outcome = shadow(events, { every: 10 });
  expect(failuresOf([outcome])).toEqual([]);
  expect([...outcome.reached]).toContain("the best candidate is leaving");
});
