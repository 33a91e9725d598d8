/** The statement about live quorums, in random runs and in those in which no voter can win. */
import { expect, it } from "vitest";
import * as host from "../../host/index.ts";
import * as kernel from "../../kernel/index.ts";
import { falseIn } from "../../spec/contract/evaluate.ts";
import { isQuorum, last, latest } from "../../spec/contract/terms.ts";
import { electable, type Live } from "../../spec/progress/live-quorum.ts";
import { lastTerm } from "../../spec/proof/cluster/link.ts";
import { campaigns, isUpToDate, isVoter } from "../../spec/statement/progress/contenders.ts";
import { randomRun } from "../host/random-run.ts";

/** Evaluates `electable` for each set of servers that meets the premise of the printed theorem. */
class LiveQuorums {
  readonly broken = new Set<string>();
  readonly reached = new Set<string>();
  readonly #states = new Map<string, kernel.State>();
  #committed: kernel.Configuration = kernel.noConfiguration;
  #committedIndex = -1;

  see(id: string, state: kernel.State): void {
    const before = this.#states.get(id);
    this.#states.set(id, state);
    const keys = ["log", "commitIndex", "blocksCandidate"] as const;
    if (keys.every((key) => before?.[key] === state[key])) return;
    const { configuration } = state.configurations.findLast((it) => it.index <= state.commitIndex)!;
    if (state.commitIndex > this.#committedIndex && configuration.voters.length > 0)
      [this.#committed, this.#committedIndex] = [configuration, state.commitIndex];
    const stateOf = (name: string) => this.#states.get(name)!;
    for (let bits = 1; bits < 2 ** this.#states.size; bits++) {
      const names = [...this.#states.keys()].filter((_, at) => (bits >> at) & 1);
      const later = names
        .map((name) => latest(stateOf(name)))
        .filter(({ index }) => index > this.#committedIndex);
      const needed = [this.#committed, ...later.map((it) => it.configuration)];
      if (needed.every((it) => isQuorum(it, (name) => names.includes(name))))
        this.#check({ names, stateOf, committed: this.#committed });
    }
  }

  #check(live: Live): void {
    const { names, stateOf } = live;
    this.reached.add(`a live quorum of ${names.length}`);
    for (const best of names) {
      for (const voter of names)
        for (const clause of falseIn(electable(live, best, voter))) this.broken.add(clause);
      const state = stateOf(best);
      const better = names.filter((it) => !isUpToDate(stateOf(it), last(state), lastTerm(state)));
      if (!campaigns(best, state) || better.some((it) => campaigns(it, stateOf(it)))) continue;
      const votes = (id: string) => isVoter(latest(state).configuration, id);
      if (better.some(votes)) this.reached.add("a voter must join in");
      if (votes(best)) continue;
      const how = state.blocksCandidate ? "has joined in" : "is leaving";
      this.reached.add(`the best candidate ${how}`);
    }
  }
}

it("in random runs with crashes and changes of members, each live quorum has a candidate", () => {
  const reached = new Set<string>();
  for (let seed = 0; seed < 20; seed++) {
    const quorums = new LiveQuorums();
    const startHost: typeof host.startHost = (settings, disk, clock) => {
      quorums.see(settings.config.id, kernel.recover(settings.config, disk).state);
      return host.startHost(settings, disk, clock);
    };
    const stepHost: typeof host.stepHost = (settings, state, input, clock) => {
      const result = host.stepHost(settings, state, input, clock);
      for (const step of result.steps) quorums.see(settings.config.id, step.state);
      return result;
    };
    randomRun({ ...host, startHost, stepHost }, seed, 400);
    expect([...quorums.broken], `seed ${seed}`).toEqual([]);
    for (const it of quorums.reached) reached.add(it);
  }
  expect([...reached]).toContain("a live quorum of 2");
});

/** Hosts whose writes end at once. */
class Script {
  readonly quorums = new LiveQuorums();
  readonly #states = new Map<string, kernel.State>();

  constructor(members: Readonly<Record<string, kernel.Configuration>>) {
    for (const [id, first] of Object.entries(members)) {
      const { state } = kernel.recover(configOf(id), kernel.initialDurable(first));
      this.#states.set(id, state);
      this.quorums.see(id, state);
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
    const { state, effects } = kernel.step(configOf(id), this.#states.get(id)!, event);
    this.#states.set(id, state);
    this.quorums.see(id, state);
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
  return new Script({ a: founders, b: founders, c: founders, d })
    .run("a", TIMEOUT)
    .run("a", changeTo("a", "d"), () => false)
    .run("b", TIMEOUT, ({ kind, to }) => to === "d" || (kind.includes("vote") && to !== "a"))
    .run("c", TIMEOUT, ({ to }) => to === "a")
    .run("a", TIMEOUT, ({ to }) => to === "d").quorums;
}

it("a learner that blocks the best candidate joins in, and is then the best", () => {
  const outcome = strandedPromotion(true);
  expect([...outcome.broken]).toEqual([]);
  expect([...outcome.reached]).toEqual(
    expect.arrayContaining(["a voter must join in", "the best candidate has joined in"]),
  );
});

it("a founding learner that starts without voters breaks assumption and statement", () => {
  expect([...strandedPromotion(false).broken]).toEqual(["voterGrantsOrJoinsIn"]);
});

it("a leader that alone has its own removal is the best candidate", () => {
  const founders = { voters: ["a", "b"], outgoingVoters: [], learners: [] };
  const lacksTheRemoval = (m: kernel.Message) =>
    m.kind !== "append-entries-request" || m.entries.every(({ index }) => index < 3);
  const outcome = new Script({ a: founders, b: founders })
    .run("a", TIMEOUT)
    .run("a", changeTo("b"), lacksTheRemoval).quorums;
  expect([...outcome.broken]).toEqual([]);
  expect([...outcome.reached]).toContain("the best candidate is leaving");
});
