/** Runs `spec/statement/progress/live-quorum.ts` in Node, and checks that it is not vacuous. */
import { expect, it } from "vitest";
import {
  type Configuration,
  type Event,
  kernelConfig,
  type Message,
  noConfiguration,
} from "../../kernel/index.ts";
import { randomNumbers } from "../../lib/tables/random-numbers.ts";
import { falseIn } from "../../spec/contract/evaluate.ts";
import { type Founding, type Turn, writeOf } from "../../spec/statement/cluster.ts";
import { last } from "../../spec/statement/log-words.ts";
import { isNoBetter, knowsVoters } from "../../spec/statement/progress/contenders.ts";
import {
  committedPosition,
  EVENTS,
  firstRun,
  properties,
  type Run,
  startsApart,
} from "../../spec/statement/progress/live-quorum.ts";
import { stateOf } from "../../spec/statement/progress/rounds.ts";
import { isVoter, latest } from "../../spec/statement/quorum-words.ts";

const TIMEOUT: Event = { kind: "election-timeout" };
/** With one entry in each message, a newcomer can have a part of its leader's log. */
const configOf = (id: string) =>
  kernelConfig(id, { preVote: false, checkQuorum: false, maxEntriesPerMessage: 1 });
const changeTo = (...voters: string[]): Event => ({
  kind: "propose-configuration",
  voters,
  learners: [],
  force: true,
});

/** Hosts whose writes end at once. After each step, each set of servers is tried as `live`. */
class Script {
  /** The false clauses, for sets that start apart and for those that do not. */
  readonly broken = new Set<string>();
  readonly brokenWithoutAssumption = new Set<string>();
  /** How often each situation has met the premises. */
  readonly reached: Record<string, number> = {};
  readonly #ids: readonly string[];
  readonly #founding: Founding;
  #run: Run;
  #informed: Turn;

  /** The servers `newcomers` start without voters, and all other `ids` with the `founders`. */
  constructor(ids: readonly string[], founders: Configuration, newcomers: readonly string[] = []) {
    const members = (id: string) => (newcomers.includes(id) ? noConfiguration : founders);
    this.#ids = ids;
    this.#founding = { founders, members, noTurn: {} as Turn };
    this.#run = firstRun(this.#founding, []);
    for (const id of ids) this.#run = EVENTS.start(this.#run, id, configOf(id))!;
    for (const id of ids) this.#run = EVENTS.write(this.#run, id)!;
    this.#informed = this.#run.cluster.turn(founders.voters[0]!, 0);
    this.#check();
  }

  stateOf = (id: string) => stateOf(this.#run.cluster, id);

  /** Runs an event, and all that follows from it. Messages that do not `arrive` are lost. */
  run(id: string, event: Event, arrives = (_: Message) => true): this {
    const queue: [string, Event, number][] = [[id, event, 0]];
    for (const [to, next, reported] of queue) {
      const turn = this.#step(to, next, reported);
      const number = this.#run.cluster.lastTurn(to);
      const write = writeOf(turn);
      if (write !== null) queue.push([to, { ...write, kind: "persisted" }, number]);
      turn.effects.forEach((effect, position) => {
        if (!("message" in effect) || !arrives(effect.message)) return;
        this.#run = EVENTS.send(this.#run, to, number, position)!;
        queue.push([effect.message.to, { kind: "message", message: effect.message }, 0]);
      });
    }
    return this;
  }

  restart(id: string): void {
    const down = EVENTS.crash(this.#run, id)!;
    this.#run = EVENTS.write(EVENTS.start(down, id, configOf(id))!, id)!;
    this.#check();
  }

  #step(id: string, event: Event, reported: number): Turn {
    const before = this.stateOf(id);
    this.#run = EVENTS.write(EVENTS.step(this.#run, id, event, reported)!, id)!;
    const turn = this.#run.cluster.turn(id, this.#run.cluster.lastTurn(id));
    if (turn.state.commitIndex > this.#informed.state.commitIndex) this.#informed = turn;
    const keys = ["log", "commitIndex", "blocksCandidate"] as const;
    if (keys.some((key) => before[key] !== turn.state[key])) this.#check();
    return turn;
  }

  #check(): void {
    const { config, state } = this.#informed;
    const committed = state.configurations[committedPosition(state)]!.configuration;
    const cluster = this.#remembered();
    for (let bits = 1; bits < 2 ** this.#ids.length; bits++) {
      const live = this.#ids.filter((_, position) => (bits >> position) & 1);
      const isAssumed = this.#ids.every((id) => startsApart(this.#founding, live, id));
      const broken = isAssumed ? this.broken : this.brokenWithoutAssumption;
      for (const best of live) {
        for (const voter of live) {
          const clauses = properties({ cluster, live }, config, state, committed, best, voter);
          for (const name of falseIn(clauses)) broken.add(name);
          if (isAssumed && "voterGrantsOrJoinsIn" in clauses) this.#count(cluster, best, voter);
        }
      }
    }
  }

  /** The present cluster with its answers looked up once, because each walks the whole run. */
  #remembered(): Run["cluster"] {
    const { cluster } = this.#run;
    const wasIn = cluster.wasIn(this.#informed.config, this.#informed.state);
    const servers = new Map(
      this.#ids.map((id) => {
        const lastTurn = cluster.lastTurn(id);
        return [id, { isUp: cluster.isUp(id), lastTurn, turn: cluster.turn(id, lastTurn) }];
      }),
    );
    return {
      ...cluster,
      wasIn: () => wasIn,
      isUp: (id) => servers.get(id)!.isUp,
      lastTurn: (id) => servers.get(id)!.lastTurn,
      turn: (id) => servers.get(id)!.turn,
    };
  }

  #count(cluster: Run["cluster"], best: string, voter: string): void {
    const [own, asked] = [stateOf(cluster, best), stateOf(cluster, voter)];
    const { index, configuration } = latest(own);
    const isNeeded = isVoter(configuration, voter);
    const situations = {
      "a voter is asked": isNeeded,
      "the candidate's change is committed": index > 0 && index <= cluster.requests.committed,
      "a voter knows no voters": isNeeded && !knowsVoters(asked),
      "a voter knows no voters, but has entries":
        isNeeded && !knowsVoters(asked) && last(asked) > 0,
      "a voter must join in": isNeeded && !isNoBetter(asked, own),
      "the candidate is a newcomer": this.#founding.members(best).voters.length === 0,
      "the candidate has joined in": !isVoter(configuration, best) && own.blocksCandidate === true,
      "the candidate is leaving": !isVoter(configuration, best) && own.blocksCandidate !== true,
    };
    for (const [name, holds] of Object.entries(situations))
      if (holds) this.reached[name] = (this.reached[name] ?? 0) + 1;
  }
}

/** Three founders and a newcomer, with lost messages, changes, snapshots and restarts. */
function randomScript(seed: number): Script {
  const random = randomNumbers(seed);
  const oneOf = <T>(values: readonly T[]): T => values[Math.floor(random() * values.length)]!;
  const ids = ["a", "b", "c", "d"];
  const founders = { voters: ["a", "b", "c"], outgoingVoters: [], learners: [] };
  const script = new Script(ids, founders, ["d"]);
  for (let move = 0; move < 16; move++) {
    const id = oneOf(ids);
    const leader = ids.find((it) => script.stateOf(it).role.kind === "leader");
    const share = oneOf([1, 0.8, 0.5]);
    const arrives = () => random() < share;
    const choice = random();
    if (leader === undefined || choice < 0.15) script.run(id, TIMEOUT, arrives);
    else if (choice < 0.25) script.restart(id);
    else if (choice < 0.35)
      script.run(id, { kind: "snapshot-taken", lastIndex: script.stateOf(id).commitIndex });
    else if (choice < 0.6) script.run(leader, { kind: "heartbeat-timeout" }, arrives);
    else script.run(leader, changeTo(...ids.filter(() => random() < 0.7)), arrives);
  }
  return script;
}

it("holds in random runs, which often meet its premises, also with a newcomer", () => {
  const reached: Record<string, number> = {};
  for (let seed = 0; seed < 20; seed++) {
    const script = randomScript(seed);
    expect([...script.broken], `seed ${seed}`).toEqual([]);
    for (const [name, times] of Object.entries(script.reached))
      reached[name] = (reached[name] ?? 0) + times;
  }
  const often = Object.keys(reached).filter((name) => reached[name]! >= 100);
  expect(often).toEqual(
    expect.arrayContaining([
      "a voter is asked",
      "the candidate's change is committed",
      "a voter knows no voters",
      "a voter knows no voters, but has entries",
      "the candidate is a newcomer",
    ]),
  );
});

/** Only a has the change that makes d a voter, and only d has an entry of the next leader. */
function strandedPromotion(newcomers: readonly string[]): Script {
  const founders = { voters: ["a", "b", "c"], outgoingVoters: [], learners: ["d"] };
  return new Script(["a", "b", "c", "d"], founders, newcomers)
    .run("a", TIMEOUT)
    .run("a", changeTo("a", "d"), () => false)
    .run("b", TIMEOUT, ({ kind, to }) => to === "d" || (kind.includes("vote") && to !== "a"))
    .run("c", TIMEOUT, ({ to }) => to === "a")
    .run("a", TIMEOUT, ({ to }) => to === "d");
}

it("a learner that blocks the best candidate joins in, and is then the best", () => {
  const script = strandedPromotion([]);
  expect([...script.broken]).toEqual([]);
  expect(Object.keys(script.reached)).toEqual(
    expect.arrayContaining(["a voter must join in", "the candidate has joined in"]),
  );
});

it("a founding learner that starts without voters breaks assumption and statement", () => {
  const script = strandedPromotion(["d"]);
  expect([...script.broken]).toEqual([]);
  expect([...script.brokenWithoutAssumption]).toEqual(["voterGrantsOrJoinsIn"]);
});

it("a newcomer that has the entries before its change, but not the change, blocks nobody", () => {
  const founders = { voters: ["a"], outgoingVoters: [], learners: [] };
  const script = new Script(["a", "d"], founders, ["d"]);
  // A message with the change arrives only while d must reject it.
  const keepsTheChangeOut = (m: Message) =>
    m.kind !== "append-entries-request" ||
    m.prevLogIndex > last(script.stateOf("d")) ||
    m.entries.every(({ index }) => index < 2);
  script.run("a", TIMEOUT).run("a", changeTo("a", "d"), keepsTheChangeOut);
  expect([...script.broken]).toEqual([]);
  expect(script.reached).toHaveProperty("a voter knows no voters, but has entries");
});

it("a leader that alone has its own removal is the best candidate", () => {
  const founders = { voters: ["a", "b"], outgoingVoters: [], learners: [] };
  const lacksTheRemoval = (m: Message) =>
    m.kind !== "append-entries-request" || m.entries.every(({ index }) => index < 3);
  const script = new Script(["a", "b"], founders)
    .run("a", TIMEOUT)
    .run("a", changeTo("b"), lacksTheRemoval);
  expect([...script.broken]).toEqual([]);
  expect(script.reached).toHaveProperty("the candidate is leaving");
});
