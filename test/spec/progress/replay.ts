/**
 * Replays a run of real servers as events of the statement of progress. The mark is where the
 * faults end. From there, a round is a quarter of the election timeout, in virtual time.
 */
import {
  type Configuration,
  configurationOf,
  type Durable,
  type Event,
  isMember,
  type KernelConfig,
  noConfiguration,
  type ServerId,
  type State,
} from "../../../kernel/index.ts";
import { writeOf } from "../../../spec/statement/cluster.ts";
import { SHORTEST_TIMEOUT } from "../../../spec/statement/progress/rounds.ts";
import { sameData } from "../../../spec/statement/same-data.ts";
import { votersNamed } from "../induction/walk.ts";
import { Observer, type Roles } from "./observer.ts";
import { type Call, type RealRun, TIMING } from "./real-runs.ts";

const ROUND_MS = TIMING.electionTimeout / SHORTEST_TIMEOUT;
/** A server that runs calls its kernel at least this often, because of its election timer. */
const SILENCE_MS = 2 * TIMING.electionTimeout + ROUND_MS;
/** The last message of a server arrives within this time. */
const LATENCY_MS = 10;

/** One replay with each live member as `server`. A leader has one more for each follower. */
export function replays({ calls: all, calm }: RealRun): Observer[] {
  const calls = withoutTrials(all.filter(({ at }) => at < calm.to));
  const lastCalls = [...new Map(calls.map((it) => [it.config.id, it])).values()];
  const members = lastMembers(calls);
  const ofMembers = lastCalls.filter(({ config }) => isMember(members, config.id));
  const dead = ofMembers.filter(({ at }) => at < calm.to - SILENCE_MS);
  const up = ofMembers.filter((it) => !dead.includes(it)).map(({ config }) => config.id);
  // The simulator may put off a crash until the server next touches a file.
  const mark = Math.max(calm.from, ...dead.map(({ at }) => at + LATENCY_MS));
  const replayed = (server: ServerId, other: ServerId, focus: Observer["focus"]): Observer => {
    const replay = new Replay(calls, { server, other, up });
    for (const call of calls) if (call.at < mark) replay.call(call);
    for (const { config } of dead) replay.crash(config.id);
    replay.mark();
    replay.focus = focus;
    for (const call of calls.filter(({ at }) => at >= mark)) {
      while (call.at >= mark + (replay.now + 1) * ROUND_MS) replay.nextRound();
      replay.call(call);
    }
    return replay;
  };
  return up.flatMap((server, position) => {
    const first = replayed(server, up.at(position - 1) ?? server, "office");
    const followers = "leaderStays" in first.longest ? up.filter((id) => id !== server) : [];
    return [first, ...followers.map((other) => replayed(server, other, "catchUp"))];
  });
}

/** The members, as the server with the highest commit index knows them in the end. */
function lastMembers(calls: readonly Call[]): Configuration {
  const states = calls.flatMap((it) => ("state" in it ? [it.state] : []));
  return configurationOf(states.reduce((a, b) => (b.commitIndex >= a.commitIndex ? b : a)));
}

/** A server may try a change of members and drop the result. It then steps the same state again. */
function withoutTrials(calls: readonly Call[]): Call[] {
  return calls.filter((call, position) => {
    if (!("event" in call) || call.event.kind !== "propose-configuration") return true;
    const next = calls.slice(position + 1).find(({ config }) => config.id === call.config.id);
    return next === undefined || !("state" in next) || next.state !== call.state;
  });
}

/** A write is durable once its server reports or recovers it. A message leaves when it may. */
class Replay extends Observer {
  constructor(calls: readonly Call[], roles: Roles) {
    const starts = calls.flatMap((it) => ("disk" in it ? [it] : []));
    const members = (id: ServerId): Configuration =>
      starts.find((it) => it.config.id === id)?.disk.snapshot.configuration ?? noConfiguration;
    super(votersNamed("n1", "n2", "n3"), members, roles);
  }

  call(call: Call): void {
    const { id } = call.config;
    if ("disk" in call) this.#recover(call.config, call.disk);
    else this.#step(id, call.state, call.event);
    this.send(id, this.run.cluster.lastTurn(id));
    while (this.#awaitsNoWrite(id)) this.#write(id);
  }

  #recover(config: KernelConfig, disk: Durable): void {
    this.crash(config.id);
    while (!sameData(this.run.cluster.disk(config.id), disk)) this.#write(config.id);
    this.start(config);
  }

  #step(id: ServerId, state: State, event: Event): void {
    if (!sameData(this.stateOf(id), state)) throw new Error(`${id} steps another state`);
    if (event.kind === "persisted") this.#write(id);
    this.step(id, event, this.run.cluster.lastDurable(id));
  }

  #awaitsNoWrite(id: ServerId): boolean {
    const { lastDurable, lastTurn, turn } = this.run.cluster;
    return lastDurable(id) < lastTurn(id) && writeOf(turn(id, lastDurable(id) + 1)) === null;
  }

  #write(id: ServerId): void {
    this.write(id);
    this.send(id, this.run.cluster.lastDurable(id));
  }
}
