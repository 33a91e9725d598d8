/**
 * Passes events to the statement of progress, and evaluates all its clauses after each. It notes
 * the first clause that is false, each excuse since the first mark, and the longest waits.
 */
import {
  type Configuration,
  type Event,
  type KernelConfig,
  type Message,
  noConfiguration,
  type ServerId,
  type State,
} from "../../../kernel/index.ts";
import type { Turn } from "../../../spec/statement/cluster.ts";
import { type Clauses, last, leads } from "../../../spec/statement/log-words.ts";
import { storedBy } from "../../../spec/statement/progress/catch-up.ts";
import * as real from "../../../spec/statement/progress/index.ts";
import { type Step, starts, stateOf, stepOf } from "../../../spec/statement/progress/rounds.ts";
import { isVoter, latest } from "../../../spec/statement/quorum-words.ts";
import { votersNamed } from "../induction/walk.ts";
import { excusesOfCrash, excusesOfRound, excusesOfStep } from "./excuses.ts";
import { Tables } from "./tables.ts";
import { metByStep, openWaits, type Waits } from "./waits.ts";

/** The statement, or a copy of it that calls another kernel. */
export type Statement = typeof real;

/** The servers that the claims are about, as in `Rounds`. */
export interface Roles {
  readonly server: ServerId;
  readonly other: ServerId;
  readonly up: readonly ServerId[];
}

/** A witness that excuses nothing, because nobody sends it. */
const NEVER_SENT: Message = { kind: "timeout-now-request", from: "", to: "", term: 0 };

/** The statement reads the state of a server that has not started, and then does not use it. */
const NO_TURN = {
  state: { role: { kind: "follower" }, configurations: [], log: { entries: {} } },
} as unknown as Turn;

export class Observer {
  run: real.Run;
  falseClause: string | null = null;
  readonly excuses = new Set<string>();
  readonly longest: Waits = {};
  /** Unlike `run.round`, this does not begin again at a mark. */
  now = 0;
  markedAt: number | null = null;
  /**
   * A mark begins all claims anew, so one run cannot wait for all of them. This names the claim for
   * which the observer sets further marks by itself. With `office`, it also watches entries.
   */
  focus: "office" | "catchUp" | null = null;
  readonly #statement: Statement;
  readonly #tables: Tables;
  /** When each timer last started, if that was after the first mark. */
  readonly #timers = new Map<string, number>();
  #appended = 0;

  constructor(
    founders: Configuration,
    members: (id: ServerId) => Configuration,
    { server, other, up }: Roles,
    statement: Statement = real,
  ) {
    const founding = { founders, members, noTurn: NO_TURN };
    this.#statement = statement;
    this.run = statement.firstRun(founding, server, other, votersNamed(...up));
    this.#tables = new Tables(this.run.cluster);
  }

  stateOf(id: ServerId): State {
    return stateOf(this.run.cluster, id);
  }

  mark(): void {
    this.run = this.#tables.afterNotes(this.#statement.EVENTS.mark(this.run));
    this.markedAt = this.now;
    this.#look();
  }

  /** Watches the entry that the leader has just appended, with as few laps as the claim allows. */
  watchEntry(): void {
    const { server, up } = this.run;
    const own = this.stateOf(server);
    const stored = up.voters.filter((id) => id !== server).map((id) => storedBy(id, own));
    this.run = this.#statement.EVENTS.watchEntry(this.run, Math.min(last(own) - 1, ...stored));
    this.#appended = this.run.round;
    this.#look();
  }

  nextRound(): void {
    const before = this.run;
    this.run = this.#tables.afterNotes(this.#statement.EVENTS.nextRound(before));
    this.now += 1;
    this.#note(excusesOfRound(before, this.run, this.#tables.late));
    this.#look();
  }

  start(config: KernelConfig): void {
    const next = allowed(this.#statement.EVENTS.start(this.run, config.id, config), "a start");
    this.run = this.#tables.afterTurn(next, config.id);
    this.#look();
  }

  crash(id: ServerId): void {
    const before = this.run;
    this.run = allowed(this.#statement.EVENTS.crash(before, id), "a crash");
    this.#note(excusesOfCrash(before, this.run));
    this.#look();
  }

  step(id: ServerId, event: Event, reported: number): void {
    const before = this.run;
    const next = allowed(this.#statement.EVENTS.step(before, id, event, reported), event.kind);
    const step = stepOf(before.cluster, id, event, next.cluster);
    this.run = this.#tables.afterTurn(next, id);
    const isOld = this.#isOldTimeout(step);
    this.#note(excusesOfStep(before, next, step, isOld), metByStep(before, step));
    for (const it of step.effects)
      if (it.kind === "reset-timer" && this.markedAt !== null)
        this.#timers.set(`${id} ${it.timer}-timeout`, this.now);
    this.#look();
    if (id !== next.server || !leads(step.next)) return;
    if (this.#wantsAMark(step)) this.mark();
    if (this.focus === "office" && next.commit.isFresh && this.#awaitsNoEntry()) this.watchEntry();
  }

  /** No claim reads what `write` and `send` change. */
  write(id: ServerId): void {
    const next = allowed(this.#statement.EVENTS.write(this.run, id), "a write");
    this.run = this.#tables.afterWrite(next);
  }

  /** Sends the messages of a turn that the statement allows by now, and returns them. */
  send(id: ServerId, turn: number): Message[] {
    return this.run.cluster.turn(id, turn).effects.flatMap((effect, position) => {
      if (!("message" in effect)) return [];
      const next = this.#statement.EVENTS.send(this.run, id, turn, position);
      if (next === null) return [];
      this.run = this.#tables.afterSend(next, effect.message);
      return [effect.message];
    });
  }

  #isOldTimeout({ id, event }: Step): boolean {
    const startedAt = this.#timers.get(`${id} ${event.kind}`) ?? -1;
    return event.kind.endsWith("election-timeout") && startedAt < (this.markedAt ?? 0);
  }

  #awaitsNoEntry(): boolean {
    const { office, commit, up } = this.run;
    const knows = (id: ServerId): boolean => this.stateOf(id).commitIndex >= commit.index;
    return office.isOn && (!commit.isOn || up.voters.every(knows));
  }

  /** `office.ts` asks for a mark in a round in which the leader's election timer starts. */
  #wantsAMark({ effects }: Step): boolean {
    const { focus, run } = this;
    if (focus === null || run[focus].isOn) return false;
    if (focus === "office" && !starts(effects, "election")) return false;
    return this.#statement.EVENTS.mark(run)[focus].isOn;
  }

  #note(excuses: readonly string[], waits: Waits = {}): void {
    if (this.markedAt === null) return;
    for (const excuse of excuses) this.excuses.add(excuse);
    for (const [clause, rounds] of Object.entries(waits))
      this.longest[clause] = Math.max(rounds, this.longest[clause] ?? 0);
  }

  #look(): void {
    if (this.markedAt !== null) this.#note([], openWaits(this.run, this.#appended));
    const { CLAIMS } = this.#statement;
    const { run } = this;
    this.#judge((late) => [CLAIMS.vacancy(run, late)]);
    this.#judge((late) => [CLAIMS.campaign(run, late)]);
    this.#judge((late) => run.up.voters.map((id) => CLAIMS.office(run, late, id)));
    const quorums = storingVoters(run.server, this.stateOf(run.server));
    this.#judge((late) => quorums.map(([index, it]) => CLAIMS.leader(run, late, it, index)));
  }

  /** A claim is false only if no witness makes all its clauses true. */
  #judge(claim: (late: Message) => readonly Clauses[]): void {
    const falseWith = (late: Message): string | undefined => {
      for (const clauses of claim(late))
        for (const name in clauses) if (!clauses[name]) return name;
      return undefined;
    };
    const clause = falseWith(NEVER_SENT);
    if (clause !== undefined && this.#tables.late.every(falseWith)) this.falseClause ??= clause;
  }
}

function allowed(run: real.Run | null, what: string): real.Run {
  if (run === null) throw new Error(`the statement forbids ${what}`);
  return run;
}

/**
 * Each uncommitted index of a leader, with all voters that it knows to have stored it. If
 * `quorumCommits` is false of any arguments, it is false of these. The list is never empty.
 */
function storingVoters(server: ServerId, state: State): (readonly [number, Configuration])[] {
  const pairs: (readonly [number, Configuration])[] = [[0, noConfiguration]];
  const { role } = state;
  if (role.kind !== "leader") return pairs;
  const stored = [{ id: server, matchIndex: role.durableIndex }, ...role.peers];
  const voters = stored.filter(({ id }) => isVoter(latest(state).configuration, id));
  for (let index = state.commitIndex + 1; index <= last(state); index++) {
    const ids = voters.filter((it) => it.matchIndex >= index).map(({ id }) => id);
    pairs.push([index, votersNamed(...ids)]);
  }
  return pairs;
}
