/**
 * The induction of the cluster's proof, on a real run. Each event of a host is mapped to steps of
 * `tla/RaftHosts.tla`, which must be enabled. After each, the cluster's invariant must hold.
 *
 * | The host | The modules |
 * | --- | --- |
 * | starts for the first time | its view in `HostInit` |
 * | calls `step` | as in `moves.ts` |
 * | ends a write, or reaches the effects of a step without one | an `End…` for each view |
 * | calls `recover` after a crash | `Crash`, then `Step` to `plainView` |
 */
import type { Durable, KernelConfig, Message, ServerId, State } from "../../../kernel/index.ts";
import { brokenClauses, falseIn, unmetAssumptions } from "../../../spec/contract/evaluate.ts";
import { invariant } from "../../../spec/contract/invariant.ts";
import { bootstrapped, holds, recovered } from "../../../spec/contract/storage.ts";
import { appliedAfter, type Clauses, last, leads } from "../../../spec/contract/terms.ts";
import { isSoundDisk } from "../../../spec/contract/well-formed.ts";
import { fitsItsLeader, fitsItsReceiver } from "../../../spec/progress/arrivals.ts";
import * as link from "../../../spec/proof/cluster/link.ts";
import { latestIsInForce, votersFollowChanges } from "../../../spec/proof/cluster/members.ts";
import { isTrue, mayHappen } from "../../../spec/proof/cluster/messages.ts";
import * as moves from "../../../spec/proof/cluster/moves.ts";
import type { Core, History, View } from "../../../spec/proof/model/core.ts";
import { all } from "../../../spec/statement/logic.ts";
import { application, safety, stepSafety } from "../../../spec/statement/safety.ts";
import type { TlaState } from "../../../tla-checker/evaluator/machine.ts";
import type { Plain } from "../../../tla-checker/values/plain.ts";
import type { Call, HostEvent } from "./host-events.ts";
import { Instance, type Universe } from "./instance.ts";
import { LiveQuorums } from "./live-quorums.ts";
import { Requests } from "./requests.ts";
import { Starts } from "./starts.ts";
import { universeOf } from "./universe.ts";

export interface Options {
  /** The invariants of the modules are evaluated after every so many events, and after the last. */
  readonly every: number;
}

export interface Outcome {
  /** Each clause that was false, with the first event after which it was. */
  readonly failures: ReadonlyMap<string, number>;
  /** The actions that were taken, and the situations that occurred. */
  readonly reached: ReadonlySet<string>;
  /** The actions of `HostNext`. */
  readonly actions: readonly string[];
}

export function shadow(events: readonly HostEvent[], { every }: Options): Outcome {
  const it = new Shadow(universeOf(events));
  try {
    for (const [k, event] of events.entries())
      it.follow(event, k, (events.length - 1 - k) % every === 0);
  } catch (error) {
    // After a failure the run may leave the modules, and clauses need not be defined.
    if (it.failures.size === 0) throw error;
  }
  return { failures: it.failures, reached: it.reached, actions: it.modules.partsOf("HostNext") };
}

type Of<Kind> = Extract<HostEvent, { kind: Kind }>;

/** A state that a server has been in. */
interface Held {
  readonly id: ServerId;
  readonly config: KernelConfig;
  readonly state: State;
}

interface Host {
  memory: Held | null;
  /** The steps whose views have not ended. The first has a write. */
  queue: (Held & { readonly views: number; readonly writes: boolean })[];
  /** The last step whose views have ended, and what the real disk holds. */
  ended: Held;
  disk: Durable;
  applied: number;
}

const OF_LEADERS = ["append-entries-request", "heartbeat-request", "install-snapshot-request"];
const END = ["EndNothing", "EndTerm", "EndAsk", "EndGrant", "EndTake"];

class Shadow {
  readonly failures = new Map<string, number>();
  readonly reached = new Set<string>();
  readonly modules: Instance;
  readonly #universe: Universe;
  readonly #requests: Requests;
  readonly #starts = new Starts();
  readonly #liveQuorums: LiveQuorums;
  readonly #hosts = new Map<ServerId, Host>();
  /** Some states that no server holds any more: its last one in each role and term. */
  readonly #earlier = new Map<string, Held>();
  #core: Core & History;
  #hasCoreChanged = true;
  /** The state of the modules when their invariants were last evaluated. */
  #checked: TlaState | null = null;
  #position = 0;
  #isThorough = false;
  /** The actions of the leader's present step. */
  #taken: string[] = [];
  /** The last state of each server that `safety` was evaluated for. */
  readonly #safe = new Map<ServerId, State>();
  /** The length of each leader's log when it was last evaluated. By `HostSteps` it only grows. */
  readonly #lengths = new Map<number, number>();

  constructor(universe: Universe) {
    this.#universe = universe;
    this.modules = new Instance(universe);
    this.#requests = new Requests((clauses) => this.#claim("requests", clauses));
    const ofQuorums = (clauses: Clauses): void => this.#claim("live quorum", clauses);
    this.#liveQuorums = new LiveQuorums(universe.founders, ofQuorums, this.reached);
    this.#core = this.modules.core();
  }

  /** `isThorough`: the invariants and step properties of the modules are evaluated too. */
  follow(event: HostEvent, position: number, isThorough: boolean): void {
    [this.#position, this.#isThorough] = [position, isThorough];
    if (event.kind === "sent") this.#sent(event);
    else this.#act(event);
    if (isThorough) this.#checkModules();
  }

  #act(event: Exclude<HostEvent, { kind: "sent" }>): void {
    if (event.kind === "recover") this.#recover(event);
    else if (event.kind === "step") this.#step(event);
    else if (event.kind === "stored") this.#stored(event);
    else this.#crash(event.id);
    this.#checkHost(event.id);
    if (this.#hasCoreChanged) this.#checkCluster();
    this.#hasCoreChanged = false;
    const up = [...this.#hosts.values()].flatMap(({ memory }) => memory ?? []);
    this.#liveQuorums.check(this.#core, new Map(up.map(({ id, state }) => [id, state])));
  }

  #checkModules(): void {
    const { modules } = this;
    if (modules.state === this.#checked) return;
    this.#checked = modules.state;
    const parts = ["Inv", "HostInv"].flatMap((it) => modules.partsOf(it));
    for (const name of ["TypeOK", ...parts]) this.#claim(name, modules.holds(name));
  }

  #claim(name: string, clauses: boolean | Clauses | readonly string[]): void {
    if (clauses === true) return;
    const parts =
      clauses === false ? [""] : Array.isArray(clauses) ? clauses : falseIn(clauses as Clauses);
    for (const part of parts) {
      const label = `${name} ${part}`.trim();
      if (!this.failures.has(label)) this.failures.set(label, this.#position);
    }
  }

  #host(id: ServerId): Host {
    return this.#hosts.get(id) as Host;
  }

  /** Takes the first of `actions` that is enabled. */
  #take(actions: string | readonly string[], ...given: readonly Plain[]): void {
    const { modules } = this;
    const before = modules.state;
    const taken = [actions].flat().find((action) => modules.take(action, ...given));
    this.#claim(`${typeof actions === "string" ? actions : "End"} is enabled`, taken !== undefined);
    if (taken === undefined) throw new Error("the run is no behaviour of the modules");
    this.reached.add(taken);
    this.#taken.push(taken);
    if (modules.holds("CoreStays", before)) return;
    if (this.#isThorough) this.#claim("HostSteps", modules.holds("HostSteps", before));
    [this.#core, this.#hasCoreChanged] = [modules.core(), true];
  }

  /** Takes an action that adds a view to the queue of `id`. */
  #push(action: string, id: ServerId, ...given: readonly Plain[]): void {
    this.modules.makeRoom(id);
    this.#take(action, id, ...given);
  }

  #stepTo(id: ServerId, b: View, n: State): void {
    // To the prover every name is a server. `vote` means nothing without `hasVoted`.
    this.#push("Step", id, { ...b, vote: b.hasVoted ? b.vote : id }, link.roleOf(n));
  }

  #recover(event: Of<"recover">): void {
    const { id, config, disk, state, effects } = event;
    const [held, before] = [{ id, config, state }, this.#hosts.get(id)];
    this.#claim("recovered", recovered(disk, state, effects));
    this.#hosts.set(id, { memory: held, queue: [], ended: held, disk, applied: 0 });
    if (before === undefined) {
      const members = disk.snapshot.configuration;
      this.#starts.noteFirst(id, members);
      this.#claim("bootstrapped", bootstrapped(members, disk));
      this.#claim("areVoters", link.areVoters(this.#core.entry(0, 0), members));
      const { voters } = this.#universe.founders;
      if (members.voters.length > 0 && `${members.voters}` !== `${voters}`)
        this.reached.add("founders in another order");
    } else {
      this.#claim("a restart has the disk of the last write", holds(disk, before.ended.state));
      this.#take("Crash", id);
      this.#stepTo(id, moves.plainView(state), state);
      this.#take(END, id);
    }
    this.#perform(id, state, event);
  }

  #crash(id: ServerId): void {
    const host = this.#host(id);
    if (host.queue.length > 0) this.reached.add("a crash loses a write");
    if (host.queue.some(({ state }) => leads(state)))
      this.reached.add("a crash loses a leader's write");
    [host.memory, host.queue] = [null, []];
  }

  #stored({ id, disk, writes }: Of<"stored">): void {
    if (writes > 1) this.reached.add("several writes end at once");
    this.#host(id).disk = disk;
    this.#end(id, writes);
  }

  /** Ends the views of so many steps with a write, and of those without one that follow. */
  #end(id: ServerId, writes: number): void {
    const host = this.#host(id);
    let left = writes;
    for (let step = host.queue[0]; step && (left > 0 || !step.writes); step = host.queue[0]) {
      for (let k = 0; k < step.views; k++) this.#take(END, id);
      if (step.writes) left--;
      host.ended = step;
      host.queue.shift();
    }
    this.#claim("each write was asked for", left === 0);
  }

  #sent({ message }: Of<"sent">): void {
    this.#claim(`isTrue ${message.kind}`, isTrue(this.#core, message));
  }

  #step(step: Of<"step">): void {
    const { id, config, before: s, event, state: n, effects } = step;
    const [host, g] = [this.#host(id), this.#core];
    const given = { config, s, event, past: link.pastOf(g, id) };
    this.#claim("step gets the last state", host.memory?.state === s);
    this.#claim(`mayHappen ${event.kind}`, mayHappen(g, id, event));
    if (event.kind === "message") this.#arrives(id, s, event.message);
    this.#claim("given", unmetAssumptions(given));
    this.#claim("contract", brokenClauses({ ...given, n }, effects));
    this.#claim("theorem", stepSafety(s, n));
    const earlier = [...this.#earlier.values()].map((it) => it.state);
    this.#requests.beforeStep(g, step, earlier);
    const pending = this.modules.pending(id);
    if (leads(n)) this.#lead(id, s, n);
    else this.#stepTo(id, moves.nextView(s, event, n), n);
    host.memory = { id, config, state: n };
    const views = this.modules.pending(id) - pending;
    host.queue.push({ ...host.memory, views, writes: effects[0]?.kind === "persist" });
    this.#perform(id, s, step);
    this.#end(id, 0);
  }

  #arrives(id: ServerId, s: State, m: Message): void {
    this.#claim("fitsItsLeader", fitsItsLeader(s, m));
    if (!OF_LEADERS.includes(m.kind) || m.to !== id || m.term < s.currentTerm) return;
    this.#claim("fitsItsReceiver", fitsItsReceiver(s, m, this.#core.stored(id, m.term)));
  }

  #lead(id: ServerId, s: State, n: State): void {
    const [g, term, { servers }] = [this.#core, s.currentTerm, this.#universe];
    const before = moves.commitBefore(g, s, n);
    const commit = (from: number, to: number): void => {
      if (to <= from) return;
      this.#push("Commit", id, to + 1, new Set(servers.filter((p) => g.stored(p, term) >= to)));
      if (g.stored(id, term) < to) this.reached.add("a commit before the own write");
    };
    this.#taken = [];
    commit(s.commitIndex, before);
    for (let index = last(s) + 1; index <= last(n); index++) {
      const [value, config] = this.modules.argumentsOf(moves.appendedAt(g, s, n, index));
      if (!leads(s) && index === last(s) + 1)
        this.#push("Elect", id, new Set(servers.filter((p) => g.voted(p, term, id))), value);
      else if (moves.changesVoters(g, s, n)) this.#push("Change", id, value, config);
      else this.#push("Submit", id, value);
    }
    commit(before, n.commitIndex);
    if (this.#taken.includes("Change")) this.reached.add(this.#taken.join("-"));
    if (this.#core === g) return;
    const expected = moves.coreAt(g, s, n, { last: last(n), commit: n.commitIndex });
    this.#claim("coreAt", sameCore(this.#core, expected, this.#universe));
  }

  /** The theorem's clauses about effects. */
  #perform(id: ServerId, _before: State, { state, effects }: Call): void {
    this.#requests.afterCall(this.#core, effects);
    for (const it of this.#starts.claims(this.#core, id, state, effects)) this.#claim("starts", it);
    const host = this.#host(id);
    for (const effect of effects) {
      this.#claim("theorem", application(state, host.applied, effect));
      host.applied = appliedAfter(host.applied, effect);
      if (effect.kind === "install-snapshot") this.reached.add("a snapshot is installed");
    }
    this.#claim("all that is committed is applied", host.applied === state.commitIndex);
  }

  /** What an event of `id` can change while the core stays. */
  #checkHost(id: ServerId): void {
    const { modules } = this;
    const { memory, ended, disk } = this.#host(id);
    const isViewOf = (where: "Memory" | "Disk", { state }: Held): boolean =>
      link.sameView(modules.view(where, id), moves.plainView(state));
    this.#claim("Disk is the view of the last write", isViewOf("Disk", ended));
    this.#claim("isSoundDisk", isSoundDisk(disk));
    this.#claim("the disk holds the last write", holds(disk, ended.state));
    if (memory === null) return;
    this.#claim("Memory is the view of the state", isViewOf("Memory", memory));
    this.#claim("role", modules.roleOf(id) === link.roleOf(memory.state));
    const { role, currentTerm, configurations } = memory.state;
    if (leads(memory.state) && !this.#universe.founders.voters.includes(id))
      this.reached.add("a server that joined leads");
    if (configurations.length > 1 && configurations[0]?.configuration.voters.length === 0)
      this.reached.add("a server without founders gets a change");
    this.#earlier.set(`${id} ${role.kind} ${currentTerm}`, memory);
    this.#checkState(memory);
    this.#checkSafety(memory);
  }

  #checkState({ id, config, state }: Held): void {
    const g = this.#core;
    this.#claim("invariant", invariant(config, state, link.pastOf(g, id)));
    this.#claim("isLinked", link.isLinked(g, state));
    this.#claim("wasReached", link.wasReached(g, id, state));
    this.#claim("latestIsInForce", latestIsInForce(g, state));
    this.#requests.checkState(g, state);
  }

  #checkSafety(present: Held): void {
    const [a, b] = [this.#safe.get(present.id), present.state];
    const isSame = a?.log === b.log && a.commitIndex === b.commitIndex;
    if (isSame && a.currentTerm === b.currentTerm && leads(a) === leads(b)) return;
    this.#safe.set(present.id, b);
    for (const it of this.#earlier.values()) this.#claim("theorem", safety(it, present));
    for (const { memory } of this.#hosts.values())
      if (memory !== null) this.#claim("theorem", safety(present, memory));
  }

  #checkCluster(): void {
    this.#requests.checkCommitted(this.#core);
    for (const { queue, ended } of this.#hosts.values())
      for (const it of [ended, ...queue]) this.#checkState(it);
    for (let term = 0; term <= this.#universe.maxTerm; term++) {
      const length = this.#core.last(term);
      if (this.#lengths.get(term) === length) continue;
      this.#lengths.set(term, length);
      this.#liveQuorums.checkLog(this.#core, term);
      this.#claim("votersFollowChanges", votersFollowChanges(this.#core, term));
    }
  }
}

/** The parts that `coreAt` computes. The others stay, since a leader's action keeps promises. */
function sameCore(g: Core, h: Core, { servers, maxTerm, maxIndex }: Universe): boolean {
  const isSameAt = (term: number): boolean =>
    g.last(term) === h.last(term) &&
    g.hasLeader(term) === h.hasLeader(term) &&
    servers.every((id) => g.stored(id, term) === h.stored(id, term)) &&
    all(0, maxIndex + 1, (i) => g.isCommitted(term, i) === h.isCommitted(term, i)) &&
    all(0, g.last(term) + 1, (i) => {
      const [a, b] = [g.entry(term, i), h.entry(term, i)];
      return (
        a.config === b.config && link.isEntry(a, i, { index: i, term: b.term, payload: b.value })
      );
    });
  return all(0, maxTerm + 1, isSameAt);
}
