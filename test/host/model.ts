/**
 * The core once more, with lists that it searches. It sees the inputs and the kernel's steps, and
 * says which actions, answers and events must come.
 */
import { deepStrictEqual, ok } from "node:assert";
import {
  type Action,
  type Answer,
  type Clock,
  type HostInput,
  type HostResult,
  type KernelStep,
  defaultTiming as timing,
  type UnknownReason,
} from "../../host/index.ts";
import {
  type Durable,
  durableAfter,
  type Effect,
  type Entry,
  lastIndex,
  type PersistEffect,
  type RejectEffect,
  type Timer,
} from "../../kernel/index.ts";
import { onlyAppends, passesAppends } from "../../spec/contract/host/overtaking.ts";

export type Input = HostInput<number, string>;

interface Request {
  readonly ticket: number;
  readonly kind: "propose" | "read" | "propose-configuration" | "transfer-leadership";
  readonly term: number;
  index: number;
  to?: string;
  round?: string;
}

interface Pending {
  readonly effect: Effect;
  /** How many writes must be durable first. */
  readonly needs: number;
  readonly isNew: boolean;
}

export class Model {
  readonly #id: string;
  readonly #start: Durable;
  readonly #writes: PersistEffect[] = [];
  readonly #deadlines = new Map<string, number>();
  readonly #promises = new Map<Timer, number>();
  readonly #names = new Set<string>();
  #open: Request[] = [];
  #answers: Answer<number, string>[] = [];
  #held: Pending[] = [];
  #hasNews = false;
  #mayBeatEarly = false;
  #hintedAt = -Infinity;
  /** When the leader had been silent for the minimum timeout, unless it was heard since. */
  #silentAt = -Infinity;
  #begun = 0;
  #begunAt = 0;
  /** The effects that can end no further change or transfer. */
  readonly #passed = new WeakSet<Effect>();
  #durable = 0;
  #round: string | null = null;

  constructor(id: string, start: Durable, effects: readonly Effect[], clock: Clock) {
    this.#id = id;
    this.#start = start;
    for (const it of effects) if (it.kind === "reset-timer") this.#arm(it.timer, clock, it.atLeast);
  }

  get needsFlush(): boolean {
    const canWrite = this.#begun === this.#durable && this.#begun < this.#writes.length;
    return this.#hasNews || canWrite;
  }

  check(input: Input, clock: Clock, result: HostResult<number, string>): void {
    this.#answers = [];
    const steps = [...result.steps];
    if (steps[0]?.event.kind === "lease-timeout") this.#step(steps.shift()!, input, clock);
    ok(steps.length === 0 || !(this.#deadlines.get("lease-timeout")! <= clock.now), "late lease");
    if (input.kind === "flush") this.#flush(result.actions, clock);
    else deepStrictEqual(result.actions, []);
    this.#take(input, clock);
    for (const step of steps) this.#step(step, input, clock);
    if (input.kind === "written") deepStrictEqual(this.#durable, this.#begun);
    if (input.kind === "tick") ok(Math.min(...this.#deadlines.values()) > clock.now, "late timer");
    ok(this.#round !== null || this.#all("read").every((it) => it.round), "a read is not asked");
    const byTicket = (a: { ticket: number }, b: { ticket: number }) => a.ticket - b.ticket;
    deepStrictEqual(result.answers.toSorted(byTicket), this.#answers.toSorted(byTicket));
  }

  #all(kind: Request["kind"]): Request[] {
    return this.#open.filter((it) => it.kind === kind);
  }

  #end(answer: Answer<number, string>): void {
    this.#open = this.#open.filter((it) => it.ticket !== answer.ticket);
    this.#answers.push(answer);
  }

  #unknown(requests: readonly Request[], reason: UnknownReason): void {
    for (const { ticket } of requests) this.#end({ kind: "unknown", ticket, reason });
  }

  #displace(kind: Request["kind"], entry: { index: number; term: number }): void {
    for (const { ticket, index, term } of this.#all(kind)) {
      const isTaken = index === entry.index && term !== entry.term;
      const isOutdated = index > entry.index && term < entry.term;
      if (isTaken || isOutdated) this.#end({ kind: "displaced", ticket, index, term });
    }
  }

  #skip(kind: Request["kind"], last: { lastIndex: number; lastTerm: number }): void {
    const skipped = this.#all(kind).filter(({ index }) => index <= last.lastIndex);
    this.#unknown(skipped, "skipped");
    this.#displace(kind, { index: last.lastIndex, term: last.lastTerm });
  }

  #take(input: Input, clock: Clock): void {
    if (input.kind === "hint") {
      this.#hintedAt = clock.now;
      this.#mayBeatEarly ||= input.isUp;
    } else if (input.kind === "read") {
      for (const ticket of input.tickets)
        this.#open.push({ kind: "read", ticket, index: Infinity, term: 0 });
    } else if (input.kind === "applied") {
      for (const { index, term, response } of input.entries) {
        this.#displace("propose", { index, term });
        const own = this.#all("propose").find((it) => it.index === index);
        if (own) this.#end({ kind: "applied", ticket: own.ticket, response });
      }
    } else if (input.kind === "serve-reads") {
      const served = this.#all("read").filter(({ index }) => index <= input.appliedIndex);
      for (const { ticket, index } of served) this.#end({ kind: "readable", ticket, index });
    } else if (input.kind === "installed") this.#skip("propose", input);
    else if (input.kind === "abandon") {
      const others = this.#open.filter(({ kind }) => kind !== "read");
      this.#unknown(others, "abandoned");
    } else if (input.kind === "abandon-reads") {
      this.#unknown(this.#all("read").slice(0, input.count), "abandoned");
    } else if (input.kind === "tick" && input.mayCampaign === false) {
      if (this.#deadlines.get("election-timeout")! <= clock.now) this.#arm("election", clock);
    }
  }

  #arm(timer: Timer, { now, jitterMs }: Clock, atLeast = 0): void {
    // A promise gets a millisecond more, for the rounding of clocks.
    if (atLeast > 0) this.#promises.set(timer, now + atLeast + 1);
    const minimum = Math.max(now + timing.electionTimeout, this.#promises.get(timer) ?? now);
    const deadlines = {
      lease: now + timing.leaseDuration,
      heartbeat: now + timing.heartbeatInterval,
      "minimum-election": minimum,
      election: minimum + jitterMs,
    };
    if (timer === "minimum-election") this.#silentAt = -Infinity;
    this.#deadlines.set(`${timer}-timeout`, deadlines[timer]);
  }

  #step(step: KernelStep, input: Input, clock: Clock): void {
    const { event, state, effects } = step;
    this.#event(step, input, clock);
    const refusal = effects.find((it) => it.kind === "reject" && it.request === event.kind);
    if (refusal === undefined) this.#accepted(step, input);
    // In these tests, a command is the text of its ticket.
    let ticket = "ticket" in input ? input.ticket : undefined;
    if (event.kind === "propose") ticket = Number(event.command);
    if (refusal !== undefined && ticket !== undefined)
      this.#end({ kind: "rejected", ticket, rejection: refusal as RejectEffect });
    for (const effect of effects) {
      this.#hasNews = true;
      const isEarly = effect.kind === "send-snapshot" || (effect.kind === "send" && effect.early);
      if (effect.kind === "persist") this.#writes.push(effect);
      else if (effect.kind === "reset-timer") this.#arm(effect.timer, clock, effect.atLeast);
      else this.#held.push({ effect, needs: isEarly ? 0 : this.#writes.length, isNew: true });
    }
    const leader = state.role.kind === "leader" ? this.#id : state.leaderId;
    const [transfer] = this.#all("transfer-leadership");
    if (!transfer || leader === null || transfer.term === state.currentTerm) return;
    if (leader === transfer.to) this.#end({ kind: "done", ticket: transfer.ticket });
    else this.#unknown([transfer], "other-leader");
  }

  #event({ event, state }: KernelStep, input: Input, { now }: Clock): void {
    const isAcknowledgement =
      event.kind === "message" && event.message.kind === "append-entries-accepted";
    if (isAcknowledgement || event.kind === "persisted") this.#mayBeatEarly = true;
    if (event.kind === "campaign") ok(this.#mayCampaign(now), "neither a hint nor silence");
    if (event.kind === "minimum-election-timeout" && state.leaderId !== null) this.#silentAt = now;
    if (event.kind.endsWith("-timeout")) {
      let mayBeEarly = input.kind === "hint" && !input.isUp && input.peer === state.leaderId;
      if (event.kind === "heartbeat-timeout") {
        mayBeEarly = this.#mayBeatEarly;
        this.#mayBeatEarly = false;
      }
      ok(mayBeEarly || this.#deadlines.get(event.kind)! <= now, "early timer");
      this.#deadlines.delete(event.kind);
    } else if (event.kind === "persisted") {
      ok(this.#durable < this.#begun, "an unwritten write is reported");
      const { currentTerm, lastIndex, lastTerm } = this.#writes[this.#durable++]!;
      deepStrictEqual(event, { kind: "persisted", currentTerm, lastIndex, lastTerm });
      this.#hasNews = true;
    } else if (event.kind === "read") {
      ok(this.#round === null && !this.#names.has(event.read), "a round is repeated");
      this.#names.add(event.read);
      this.#round = event.read;
      for (const read of this.#all("read")) read.round ??= event.read;
    }
  }

  #mayCampaign(now: number): boolean {
    const starts = [this.#hintedAt, this.#silentAt + timing.electionTimeout / 5];
    return starts.some((start) => start <= now && now < start + 3 * timing.electionTimeout);
  }

  #accepted({ event, state, effects }: KernelStep, input: Input): void {
    if (event.kind === "propose" || event.kind === "propose-batch") {
      for (const { index, term, payload } of (effects[0] as PersistEffect).entries) {
        ok(payload.kind === "command");
        this.#open.push({ kind: "propose", ticket: Number(payload.command), index, term });
      }
    } else if ("ticket" in input && input.kind === event.kind) {
      this.#unknown(this.#all(input.kind), "superseded");
      this.#open.push({ ...input, index: lastIndex(state.log), term: state.currentTerm });
    }
  }

  #flush(actions: readonly Action[], { now }: Clock): void {
    if (!this.#hasNews && this.needsFlush) {
      const [write] = actions;
      ok(actions.length === 1 && write?.kind === "persist");
      const stored = this.#writes.slice(0, this.#durable).reduce(durableAfter, this.#start);
      const inTurn = this.#writes.slice(this.#durable).reduce(durableAfter, stored);
      deepStrictEqual(durableAfter(stored, write), inTurn);
      this.#begun = this.#writes.length;
      this.#begunAt = now;
      return;
    }
    const held = this.#held;
    const hangs = this.#begun > this.#durable && now - this.#begunAt > timing.electionTimeout;
    const ready = held.filter(({ needs }) => needs <= this.#durable);
    const waiting = held.filter(({ needs }) => needs > this.#durable);
    const end = waiting.findIndex((it) => hangs || !this.#isIndependent(it));
    const passed = end === -1 ? waiting : waiting.slice(0, end);
    const leaving = [...ready, ...passed.filter(({ effect }) => passesAppends(effect))];
    this.#held = held.filter((it) => !leaving.includes(it)).map((it) => ({ ...it, isNew: false }));
    this.#hasNews = false;
    const expected = leaving.map((it) => it.effect).filter(({ kind }) => kind !== "read-ready");
    deepStrictEqual(actions, expected);
    for (const { effect } of held.filter(({ isNew }) => isNew)) {
      if (effect.kind === "reject") this.#rejected(effect);
      if (effect.kind === "read-ready") for (const it of this.#endRound()) it.index = effect.index;
    }
    for (const { effect } of [...ready, ...passed]) this.#pass(effect);
  }

  /** Whether the writes before it leave all that the disk has, which is all that it needs. */
  #isIndependent({ effect, needs }: Pending): boolean {
    const stored = this.#writes[this.#durable - 1];
    if (stored === undefined || effect.kind === "install-snapshot") return false;
    if (effect.kind === "apply" && effect.entries.at(-1)!.index > stored.lastIndex) return false;
    const pending = this.#writes.slice(this.#durable, needs);
    return pending.every((write, k) => onlyAppends(pending[k - 1] ?? stored, write));
  }

  #pass(effect: Effect): void {
    if (this.#passed.has(effect)) return;
    this.#passed.add(effect);
    if (effect.kind === "reject" && effect.reason === "timed-out")
      this.#unknown(this.#all("transfer-leadership"), "timed-out");
    if (effect.kind === "apply") for (const entry of effect.entries) this.#committed(entry);
    if (effect.kind === "install-snapshot") this.#skip("propose-configuration", effect.snapshot);
  }

  #endRound(): readonly Request[] {
    const reads = this.#all("read").filter(({ round }) => round === this.#round);
    this.#round = null;
    return reads;
  }

  #rejected(rejection: RejectEffect): void {
    if (rejection.request !== "read") return;
    for (const it of this.#endRound())
      this.#end({ kind: "rejected", ticket: it.ticket, rejection });
  }

  #committed(entry: Entry): void {
    this.#displace("propose-configuration", entry);
    const [change] = this.#all("propose-configuration");
    if (!change || entry.index < change.index || entry.payload.kind !== "configuration") return;
    if (entry.payload.configuration.outgoingVoters.length > 0) return;
    this.#end({ kind: "done", ticket: change.ticket });
  }
}
