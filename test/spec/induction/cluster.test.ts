/**
 * A statement that forbids too much is easy to prove, and says too little. So a hostile host keeps
 * its own books here, and the statement must allow exactly what the manual allows that host.
 */
import { expect, it } from "vitest";
import {
  durableAfter,
  type Event,
  initialDurable,
  kernelConfig,
  type Message,
  noConfiguration,
  recover,
  type State,
  step,
} from "../../../kernel/index.ts";
import { randomNumbers } from "../../../lib/tables/random-numbers.ts";
import * as shapes from "../../../prover/raft/shapes.ts";
import { isFounded, properties, type Turn } from "../../../spec/statement/cluster.ts";
import * as numbers from "../../../spec/statement/numbers.ts";
import { sameData } from "../../../spec/statement/same-data.ts";
import { MILESTONES, votersNamed, Walk } from "./walk.ts";

const NAMES = ["a", "b", "__proto__", "d é", "e", "f"];

/**
 * The formulas on small numbers would say nothing if real inputs had no bound, or only a huge one.
 */
function staysSmall(state: State, event: Event, turn: Turn): boolean {
  let most = state.currentTerm;
  while (most < 1000 && !(numbers.isSmallState(most, state) && numbers.isSmallEvent(most, event)))
    most += 1;
  const after = numbers.mostAfter(most, event);
  return (
    most < 1000 &&
    numbers.isSmallState(after, turn.state) &&
    numbers.areSmallEffects(after, turn.effects)
  );
}

function randomRun(seed: number): ReadonlySet<string> {
  const random = randomNumbers(seed);
  const below = (end: number) => Math.floor(random() * end);
  const pick = <T>(list: readonly T[]) => list[below(list.length)]!;
  const ids = NAMES.slice(0, 2 + (seed % 5));
  const founders = votersNamed(...ids.slice(0, -1));
  const members = (id: string) => (id === ids.at(-1) ? noConfiguration : founders);
  const walk = new Walk(founders, members);
  const servers = ids.map((id) => {
    return { id, isUp: false, turns: [] as Turn[], durable: -1, disk: initialDurable(members(id)) };
  });
  type Server = (typeof servers)[number];
  let hadLeases = false;
  let committed = 0;
  const sent: Message[] = [];
  const inFlight: Message[] = [];
  const agree = (isAllowed: boolean, ...event: unknown[]) => {
    if (Reflect.apply(walk.attempt, walk, event) !== isAllowed)
      expect.fail(`seed ${seed}: ${JSON.stringify(event)}`);
    return isAllowed;
  };

  const send = ({ id, turns, durable }: Server, turn: number) => {
    for (const [position, effect] of turns[turn]?.effects.entries() ?? []) {
      if (!("message" in effect)) continue;
      const { message } = effect;
      const passes =
        effect.kind !== "send" || effect.early || message.kind === "heartbeat-response";
      if (!agree(passes || turn <= durable, "send", id, turn, position)) continue;
      if (!sent.includes(message)) inFlight.push(message);
      sent.push(message);
    }
  };
  const take = (server: Server, event: Event, isAllowed = true, reported = 0) => {
    if (!agree(server.isUp && isAllowed, "step", server.id, event, reported)) return;
    const { config, state } = server.turns.at(-1)!;
    server.turns.push({ config, ...step(config, state, event) });
    if (!staysSmall(state, event, server.turns.at(-1)!)) expect.fail(`seed ${seed}: a jump`);
    if (event.kind === "read")
      expect(walk.cluster.requests.committedBefore(server.id, event.read)).toBe(committed);
    committed = Math.max(committed, server.turns.at(-1)!.state.commitIndex);
    walk.reached.add(event.kind).add(event.kind === "message" ? event.message.kind : "");
    send(server, server.turns.length - 1);
  };
  const report = (server: Server, turn: number) => {
    const effect = server.turns[turn]?.effects[0];
    if (effect?.kind !== "persist") return;
    const { currentTerm, lastIndex, lastTerm } = effect;
    const event = { kind: "persisted", currentTerm, lastIndex, lastTerm } as const;
    take(server, { ...event, [pick(["currentTerm", "lastIndex", "lastTerm"])]: -1 }, false, turn);
    take(server, event, turn <= server.durable, turn);
  };
  const write = (server: Server) => {
    if (!agree(server.durable + 1 < server.turns.length, "write", server.id)) return false;
    const [effect] = server.turns[++server.durable]!.effects;
    if (effect?.kind === "persist") server.disk = durableAfter(server.disk, effect);
    send(server, server.durable);
    report(server, server.durable);
    return true;
  };
  const start = (server: Server) => {
    const leaseReads = seed % 4 === 0 && random() < 0.5;
    const config = kernelConfig(server.id, {
      ...{ preVote: random() < 0.5, pairReads: random() < 0.5, maxEntriesPerMessage: 1 + below(9) },
      ...{ leaseReads, checkQuorum: leaseReads || random() < 0.5, minimumElectionTimeout: 400 },
    });
    agree(false, "start", server.id, { ...config, id: "another" });
    if (!agree(!server.isUp, "start", server.id, config)) return;
    server.isUp = true;
    hadLeases ||= leaseReads;
    server.turns.splice(server.durable + 1, Infinity, { config, ...recover(config, server.disk) });
  };
  const anyInput = ({ commitIndex: lastIndex, currentTerm: term }: State, name: string) =>
    pick<Event>([
      { kind: pick(["election-timeout", "campaign", "minimum-election-timeout", "lease-timeout"]) },
      { kind: "heartbeat-timeout" },
      { kind: "propose", command: pick(["", name]) },
      { kind: "propose-batch", commands: [name, "y", "y"] },
      { kind: "propose-configuration", voters: ids.slice(below(2)), learners: [], force: true },
      { kind: "read", read: name },
      { kind: "snapshot-taken", lastIndex },
      pick<Event>([
        { kind: "transfer-leadership", to: pick(ids) },
        { kind: "peer-unreachable", peer: pick(ids) },
        { kind: pick(["snapshot-sent", "snapshot-failed"]), peer: pick(ids), term, lastIndex },
      ]),
    ]);

  for (let move = 0; move < 700; move++) {
    const server = pick(servers);
    const { id, turns } = server;
    const roll = below(100);
    // No clock forbids any of the events below.
    if (move % 7 === 0) agree(true, "tick", id, move * 10);
    if (roll < 8 || turns.length === 0) start(server);
    else if (roll < 9) server.isUp = !agree(true, "crash", id);
    else if (roll < 11) pick([send, report])(server, below(turns.length));
    else if (roll < 14 && sent.length > 0) {
      take(server, { kind: "message", message: structuredClone(pick(sent)) });
      take(server, { kind: "message", message: { ...pick(sent), from: "a forger" } }, false);
    } else if (roll < 40) while (write(server) && random() < 0.9);
    else if (roll < 85 && inFlight.length > 0) {
      const message = inFlight.splice(below(inFlight.length), 1)[0]!;
      take(servers[ids.indexOf(message.to)]!, { kind: "message", message });
    } else take(server, anyInput(turns.at(-1)!.state, `${move}`));
    if (server.isUp && move % 3 === 0) {
      while (walk.attempt("feed", id));
      expect(walk.cluster.machine(id).applied).toBe(turns.at(-1)!.state.commitIndex);
    }
    expect(walk.cluster.requests).toMatchObject({ hadLeases, areNamesUnique: true });
    if (server.isUp && move % 10 === 0) walk.judge(id);
    for (const { id, turns, disk } of servers.filter((it) => it.turns.length > 0)) {
      if (!sameData([walk.lastOf(id), walk.cluster.disk(id)], [turns.at(-1), disk]))
        expect.fail(`seed ${seed}: the statement has another memory or disk for ${id}`);
    }
  }
  const { wasProposed, wasAsked } = walk.cluster.requests;
  expect([wasProposed("never"), wasAsked("a", "never")]).toEqual([false, false]);
  return walk.reached;
}

it("allows exactly what a host may do, in runs with every kind of event and message", () => {
  const reached = new Set(Array.from({ length: 20 }, (_, seed) => [...randomRun(seed)]).flat());
  const wanted = [...MILESTONES, ...Object.keys({ ...shapes.events, ...shapes.messages })];
  expect(wanted.filter((it) => !reached.has(it))).toEqual([]);
});

it("a founding may give any name the founders in any order, or no voters, and nothing else", () => {
  const founders = votersNamed("a", "b");
  const allows = (members: typeof founders) =>
    ["", ...NAMES].map((id) => isFounded({ founders, members: () => members } as never, id));
  for (const it of [votersNamed("b", "a"), noConfiguration, { ...founders, learners: ["c"] }])
    expect(allows(it)).not.toContain(false);
  expect(allows(votersNamed("a"))).not.toContain(true);
});

/** A cluster of one server, which has committed `command`. */
function alone(id: string, command: string): Walk {
  const walk = new Walk(votersNamed(id), () => votersNamed(id));
  walk.demand("start", id, kernelConfig(id));
  for (const event of [{ kind: "campaign" }, { kind: "propose", command }] as const) {
    walk.demand("step", id, event, 0);
    while (walk.attempt("write", id)) {
      const turn = walk.cluster.lastDurable(id);
      const [write] = walk.cluster.turn(id, turn).effects;
      if (write?.kind === "persist") walk.demand("step", id, { ...write, kind: "persisted" }, turn);
    }
  }
  return walk;
}

const falseIn = (clauses: object) => Object.entries(clauses).flatMap(([it, is]) => (is ? [] : it));

it("each of the five properties is false of a split brain", () => {
  const { cluster } = alone("a", "x");
  const other = alone("b", "y").lastOf("b");
  const turn = (id: string, it: number) =>
    it === cluster.lastTurn(id) - 1 ? other : cluster.turn(id, it);
  const split = { ...cluster, turn, wasIn: () => true };
  expect(falseIn(properties(split, "a", other.config, other.state))).toEqual([
    "electionSafety",
    "logMatching",
    "leaderCompleteness",
    "stateMachineSafety",
    "leaderAppendOnly",
  ]);
});

it("the other properties are false of a repeated entry, an invented command and a stale read", () => {
  const walk = alone("a", "x");
  const applying = walk.cluster.lastTurn("a");
  const position = walk.lastOf("a").effects.findIndex(({ kind }) => kind === "apply");
  walk.demand("step", "a", { kind: "read", read: "r" }, 0);
  const { cluster } = walk;
  const { config, state } = walk.lastOf("a");
  const falseWith = (fields: object) =>
    falseIn(properties({ ...cluster, ...fields }, "a", config, state));
  const asking = (fields: object) => falseWith({ requests: { ...cluster.requests, ...fields } });
  const feeding = (applied: number) =>
    falseWith({ machine: () => ({ turn: applying, position, applied }) });
  expect([0, 1, 2].map(feeding)).toEqual([["entriesAreNext"], [], ["entriesAreNext"]]);
  expect(asking({ wasProposed: (it: string) => it !== "x" })).toEqual(["onlyProposedCommands"]);
  expect(asking({ committedBefore: () => state.commitIndex + 1 })).toEqual(["linearizableReads"]);
  expect(asking({ wasAsked: () => false })).toEqual(["linearizableReads"]);
  walk.demand("step", "a", { kind: "read", read: "r" }, 0);
  expect(walk.cluster.requests.areNamesUnique).toBe(false);
});

it("a server can start again, unless its first members or its settings are invalid", () => {
  const { cluster } = alone("a", "x");
  const { state } = cluster.turn("a", 0);
  const damaged = {
    ...cluster,
    isUp: () => false,
    disk: () => ({ ...cluster.disk("a"), currentTerm: 0 }),
  };
  const falseWith = (config: object, history: object) =>
    falseIn(
      properties(
        { ...damaged, history: { ...cluster.history, ...history } },
        "a",
        { ...kernelConfig("a"), ...config },
        state,
      ),
    );
  expect(falseWith({}, {})).toEqual(["canStartAgain"]);
  expect(falseWith({ maxInFlight: 0 }, {})).toEqual([]);
  expect(falseWith({}, { firstMembers: () => votersNamed("a", "a") })).toEqual([]);
});

it("the property of reads is false of a refusal that names a read which nobody asked", () => {
  const walk = new Walk(votersNamed("a"), () => noConfiguration);
  walk.demand("start", "b", kernelConfig("b"));
  walk.demand("step", "b", { kind: "read", read: "r" }, 0);
  walk.judge("b");
  walk.cluster = { ...walk.cluster, requests: { ...walk.cluster.requests, wasAsked: () => false } };
  expect(() => walk.judge("b")).toThrow("linearizableReads is false");
});
