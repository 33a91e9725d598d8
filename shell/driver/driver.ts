/**
 * One running server: it takes inputs in batches, steps the kernel, and carries out its effects in
 * order. It is synchronous and has no clock. `Host` does what takes time, and reports the outcome
 * as an input. The kernel makes every decision of the protocol.
 */
import * as Effect from "effect/Effect";
import {
  type Entry,
  type Event,
  isMember,
  type Effect as KernelEffect,
  type LogIndex,
  latestConfiguration,
  type Message,
  type PersistEffect,
  recover,
  type ServerId,
  type Snapshot,
  type State,
  step,
  transferOf,
} from "../../kernel/index.ts";
import { snapshotParts } from "../../state-machine/index.ts";
import { Verifier } from "../divergence/verifier.ts";
import { Registrar } from "../identity/registrar.ts";
import { Announcements } from "./announcements.ts";
import { type Action, EffectStream, overtakes } from "./effect-stream.ts";
import { Health } from "./health.ts";
import type { Boot, DriverOptions, Host, Input, KernelCode } from "./host.ts";
import { Intake, isRejected } from "./intake.ts";
import { LastHeard } from "./last-heard.ts";
import { successorOf } from "./leadership-transfer.ts";
import type { LogFunction } from "./log.ts";
import { Members } from "./members.ts";
import { nonMemberReason } from "./non-member-filter.ts";
import { type Outcome, Replica, type Restored } from "./replica.ts";
import { type Ask, failureOf, Requests } from "./requests.ts";
import { RollCall } from "./roll-call.ts";
import { type Counters, removalText, type Status, Stopped, statusOf } from "./server.ts";
import type { Journal } from "./services.ts";
import { Snapshots } from "./snapshots.ts";
import { saidBy } from "./thrown.ts";
import { Timers } from "./timers.ts";
import { validateRequest } from "./validate-request.ts";

/** An effect, and the request that caused it. */
interface Item<S, R> {
  readonly effect: Action;
  readonly ask: Ask<S, R> | null;
}

export class Driver<S, R> {
  readonly #options: DriverOptions<S, R>;
  readonly #host: Host;
  readonly #code: KernelCode;
  readonly #journal: typeof Journal.Service | null;
  readonly #timers: Timers;
  readonly #stream = new EffectStream<Item<S, R>>();
  readonly #requests = new Requests<S, R>();
  readonly #snapshots: Snapshots;
  readonly #intake: Intake<S, R>;
  readonly #verifier: Verifier<S, R>;
  readonly #registrar: Registrar | null;
  readonly #members: Members;
  readonly #tell: LogFunction;
  readonly #announcements: Announcements;
  readonly #fitness: Health;
  readonly #lastHeard: LastHeard;
  readonly #counters: Record<string, number> = {};
  #state: State;
  #now: number;
  /** What is done at the end of the batch. */
  #ready: Item<S, R>[] = [];
  /** Received snapshots that the kernel will install, in that order. */
  readonly #received: Restored<S>[] = [];
  /** When a leader that has diverged may next try to hand over. */
  #nextHandOver = 0;
  #stopped: string | null = null;
  /** Since which entry this server is no member, as others say or its own log. */
  #removedAt: LogIndex | null = null;

  /** Throws `InvariantError` if no kernel can have left this durable state. */
  constructor(
    options: DriverOptions<S, R>,
    host: Host,
    journal: typeof Journal.Service | null,
    { durable, restored, run, now, random, wallClock }: Boot<S>,
  ) {
    this.#options = options;
    this.#host = host;
    this.#journal = journal;
    this.#timers = new Timers(options.timing, random, wallClock);
    this.#snapshots = new Snapshots(options.snapshots, {
      save: (snapshot) => this.#saveSnapshot(snapshot),
      compact: (lastIndex) => {
        // The entries are what heals a replica that has diverged.
        if (this.#verifier.divergence === null) this.#step({ kind: "snapshot-taken", lastIndex });
      },
    });
    this.#members = new Members(
      durable.snapshot,
      options.acquaintances,
      () => options.gate?.isAdded ?? false,
    );
    this.#tell = host.tell ?? (() => {});
    this.#fitness = new Health(options.timing.electionTimeout, this.#tell);
    this.#announcements = new Announcements(
      options.config.id,
      this.#tell,
      options.onLeader ?? (() => {}),
    );
    this.#lastHeard = new LastHeard(options.timing, now);
    this.#intake = this.#newIntake(run);
    this.#registrar = options.gate ? new Registrar(options.gate) : null;
    this.#verifier = new Verifier(
      new Replica(options.machine, restored),
      {
        id: options.config.id,
        run,
        timing: options.timing,
        tell: this.#tell,
        reporting: options.reporting ?? null,
        confirm: (entry, outcome) => this.#confirm(entry, outcome),
      },
      now,
    );
    this.#now = now;
    this.#code = options.code ?? { step, recover };
    const { state, effects } = this.#code.recover(options.config, durable);
    this.#state = state;
    this.#registrar?.stepped(state);
    journal?.started(options.config, durable, state);
    for (const effect of effects) {
      // The snapshot is restored already, and a start asks for nothing else.
      if (effect.kind === "reset-timer") this.#timers.reset(effect.timer, now, effect.atLeast);
    }
  }

  #newIntake(run: string): Intake<S, R> {
    const { maxRequests, machine, config, timing } = this.#options;
    const { maxCommandChars = Number.POSITIVE_INFINITY } = this.#options;
    const proposeRecord = (command: string): boolean =>
      !isRejected(this.#step({ kind: "propose", command }), "propose");
    return new Intake(
      {
        maxRequests,
        maxCommandChars,
        run,
        rollCall: new RollCall(config, timing.electionTimeout, () => this.#now),
        state: () => this.#state,
        step: (event, ask) => this.#step(event, ask),
        fault: (ask) => validateRequest(ask, machine) ?? this.#members.fault(ask),
        takeSnapshot: (answer) =>
          this.#verifier.whenCompared(this.#now, () => {
            if (this.#verifier.divergence !== null) return;
            this.#snapshots.asked(answer, this.#state, this.#verifier.at);
          }),
        beforeProposing: () => this.#registrar?.register(this.#state, proposeRecord),
        count: (name, by) => this.#count(name, by),
      },
      this.#requests,
    );
  }

  /** Handles `inputs` in order at the time `now` (ms). Throws if an invariant is broken. */
  handle(inputs: readonly Input<S, R>[], now: number): void {
    if (this.#fitness.isCondemned) return this.refuseAll(inputs);
    let taken = 0;
    try {
      this.#now = now;
      // A lease ends before anything that came after its end.
      if (this.#timers.takeLease(now)) this.#step({ kind: "lease-timeout" });
      for (const input of inputs) {
        taken++;
        this.#take(input);
      }
      this.#finish(now);
    } catch (error) {
      this.stop(saidBy(error));
      this.refuseAll(inputs.slice(taken));
      throw error;
    }
  }

  #finish(now: number): void {
    const hanging = this.#fitness.beginsToHang(now);
    if (hanging !== null) this.#abandon(hanging);
    this.#intake.propose();
    this.#intake.change();
    this.#intake.read();
    // Messages that arrived come first: a timeout would say that they did not.
    for (let due = this.#timers.takeDue(now); due !== null; due = this.#timers.takeDue(now)) {
      const isHeld =
        due.kind === "election-timeout" && this.#options.gate?.mayCampaign(this.#state) === false;
      if (isHeld) this.#timers.reset("election", now);
      else this.#step(due);
    }
    this.#carryOut();
    this.#verify(now);
    // Reads that came while the last one was open have waited for this.
    if (this.#intake.read() || this.#ready.length > 0) this.#carryOut();
    this.#noticeRemoval();
    const write = this.#stream.takeWrite();
    if (write !== null) this.#write(write);
    if (this.#trouble === null) this.#announcements.at(this.#state);
  }

  /** When `handle` is due even without input. */
  nextLook(now: number): number {
    return this.#timers.nextLook(now);
  }

  get machineState(): S {
    return this.#verifier.at.state;
  }

  get status(): Status {
    const told = { appliedIndex: this.#verifier.at.index, removedAt: this.#removedAt };
    const plain = statusOf(this.#options.config.id, this.#state, told);
    const peers = this.#lastHeard.annotate(plain.peers, this.#now);
    const status = { ...plain, peers, ...this.#options.gate?.status };
    if (this.#stopped !== null) return { ...status, role: "stopped", leaderId: null, peers: [] };
    const trouble = this.#trouble;
    return trouble === null ? status : { ...status, trouble };
  }

  /** Why this server refuses requests although it runs; null if it takes them. */
  get #trouble(): string | null {
    return this.#fitness.trouble ?? this.#fitness.divergence;
  }

  get counters(): Counters {
    return { ...this.#counters, requests_pending: this.#intake.pending };
  }

  get hasStopped(): boolean {
    return this.#stopped !== null;
  }

  /** Answers every request that was taken. Later ones are for `refuseAll`. */
  stop(reason: string): void {
    if (this.#stopped !== null) return;
    this.#stopped = reason;
    this.#options.subscriptions?.stop(new Stopped({ message: reason }));
    this.#abandon(reason);
  }

  /** Answers all requests, because nobody knows when this server could. */
  #abandon(reason: string): void {
    this.#announcements.apart();
    this.#snapshots.stop(reason);
    this.#intake.abandon(reason);
  }

  /** Answers requests that came after the server stopped. */
  refuseAll(inputs: readonly Input<S, R>[]): void {
    const message = this.#stopped ?? this.#trouble ?? "";
    const failure = Effect.fail(new Stopped({ message }));
    for (const input of inputs) {
      if (input.kind === "ask") input.ask.answer(failure);
    }
  }

  /**
   * Takes no part any more, because a leader contradicts an entry that is committed here. Committed
   * data was lost somewhere, or a message was forged. The process and its data stay for whoever has
   * to find out.
   */
  #condemn({ from, term }: Message, detail: string): void {
    const what = `${from}, as leader of term ${term}, contradicts the log: ${detail}`;
    const why = `${what}; committed data was lost somewhere, or a message was forged`;
    this.#host.condemn?.(why);
    this.#leave(why);
  }

  /** Takes no part any more, although the process goes on. */
  #leave(why: string): void {
    this.#options.subscriptions?.stop(new Stopped({ message: why }));
    if (this.#fitness.condemn(why)) this.#abandon(why);
  }

  /** Whether the kernel may know of this event. */
  #heeds(event: Event): boolean {
    if (event.kind !== "message") return true;
    const fault = this.nonMemberReason(event.message);
    if (fault !== null) this.#count(fault);
    else this.#lastHeard.heard(event.message.from, this.#now);
    if (fault === null) this.#intake.heard(event.message);
    return fault === null;
  }

  /** Why the message of a server that is no member is dropped; null if it is not. */
  nonMemberReason(message: Message): string | null {
    const { config, acquaintances } = this.#options;
    const isRemoved = (id: ServerId): boolean => acquaintances?.isRemoved(id) ?? false;
    return nonMemberReason(config, this.#state, message, isRemoved);
  }

  #count(name: string, by = 1): void {
    this.#counters[name] = (this.#counters[name] ?? 0) + by;
  }

  #take(input: Input<S, R>): void {
    switch (input.kind) {
      case "event":
        if (this.#heeds(input.event)) this.#step(input.event);
        return;
      case "ask":
        return this.#ask(input.ask);
      case "snapshot-received": {
        const effects = this.#step({ kind: "message", message: input.message });
        const isTaken = effects.some(({ kind }) => kind === "install-snapshot");
        if (isTaken) this.#received.push(input.restored);
        return;
      }
      case "written":
        return this.#written();
      case "snapshot-saved":
        this.#tellSnapshot("stored", input.snapshot, { bytes: input.bytes });
        return this.#snapshots.saved(input.snapshot, input.bytes);
      case "snapshot-impossible":
        this.#count(input.failure._tag === "Refused" ? "snapshots_too_large" : "snapshots_failed");
        this.#tell("error", "snapshot", `cannot store a snapshot: ${input.failure.message}`);
        return this.#snapshots.impossible(input.failure);
      case "report":
        return this.#verifier.reported(input.from, input.report, this.#now);
      case "digested":
        this.#count("digests");
        return this.#verifier.digested(input.digested, this.#now);
      case "outcast":
        return this.#leave(input.why);
      case "wake":
        return;
    }
  }

  /** Steps the kernel, and sorts its effects: now, at the end of the batch, or after a write. */
  #step(event: Event, ask: Ask<S, R> | null = null): readonly KernelEffect[] {
    if (this.#fitness.isCondemned) return [];
    const { state, effects } = this.#code.step(this.#options.config, this.#state, event);
    this.#state = state;
    this.#registrar?.stepped(state);
    this.#journal?.stepped(event, state, effects);
    this.#count("kernel_steps");
    for (const effect of effects) {
      if (effect.kind === "ignored" && effect.reason === "conflicts-with-committed") {
        if (event.kind === "message") this.#condemn(event.message, effect.detail);
      }
      if (effect.kind === "persist") this.#stream.pushWrite(effect);
      else if (effect.kind === "reset-timer")
        this.#timers.reset(effect.timer, this.#now, effect.atLeast);
      else {
        const item = { effect, ask };
        if (overtakes(effect) || this.#stream.mayPass(item)) this.#ready.push(item);
      }
    }
    const leads = state.role.kind === "leader" ? this.#options.config.id : state.leaderId;
    // Only a leader's word shows that it was added again.
    if (leads !== null) this.#removedAt = null;
    this.#requests.follows(leads, state.currentTerm);
    return effects;
  }

  #ask(ask: Ask<S, R>): void {
    // A replica that has diverged still votes and stores entries, and may hand leadership over.
    const isExempt = ask.kind === "transfer-leadership" && this.#fitness.trouble === null;
    if (this.#trouble === null || isExempt) this.#intake.take(ask);
    else this.refuseAll([{ kind: "ask", ask }]);
  }

  /** Whether a change to these voters must wait until the log has bound their incarnations. */
  awaitsIdentityOf(voters: readonly ServerId[]): boolean {
    return this.#registrar?.mustWait(this.#state, voters) ?? false;
  }

  /** Lets the verifier decide and report, and acts if this replica has diverged. */
  #verify(now: number): void {
    const { index } = this.#verifier.at;
    this.#verifier.settle(this.#state, now);
    const why = this.#fitness.diverges(this.#verifier.divergence);
    if (why !== undefined) {
      this.#options.subscriptions?.suspend(why === null ? null : new Stopped({ message: why }));
      if (why !== null) this.#abandon(why);
    }
    this.#serve(index);
    if (this.#verifier.divergence === null || now < this.#nextHandOver) return;
    const { status } = this;
    const peers = status.peers.filter(({ id }) => this.#verifier.isSound(id, now));
    const to = successorOf({ ...status, peers });
    if (to === null) return;
    this.#nextHandOver = now + this.#options.timing.electionTimeout;
    this.#step({ kind: "transfer-leadership", to });
  }

  #written(): void {
    const tooLong = this.#fitness.writeEnds(this.#now);
    if (tooLong !== null) this.#announcements.slowWrite(tooLong, this.#now);
    this.#stream.written(({ currentTerm, lastIndex, lastTerm }, released) => {
      for (const item of released) this.#ready.push(item);
      this.#step({ kind: "persisted", currentTerm, lastIndex, lastTerm });
    });
  }

  #write(write: PersistEffect): void {
    // The journal must know of everything that a restart can find on the disk.
    this.#journal?.flush();
    this.#fitness.writeBegins(this.#now);
    this.#count("writes");
    this.#count("entries_written", write.entries.length);
    this.#host.write(write);
  }

  /** Carries out effects in order. What others see of them is in the journal before. */
  #carryOut(): void {
    this.#journal?.flush();
    const applied = this.#verifier.at.index;
    while (this.#ready.length > 0) {
      const items = this.#ready;
      this.#ready = [];
      for (const { effect, ask } of items) this.#perform(effect, ask);
    }
    this.#serve(applied);
  }

  /** Lets clients and snapshots see what is confirmed. Before, that was entry `applied`. */
  #serve(applied: LogIndex): void {
    if (this.#verifier.divergence !== null) return;
    const { index, state } = this.#verifier.at;
    this.#requests.serveReads(index, state);
    if (index === applied) return;
    this.#tellApplied(state);
    this.#snapshots.consider(this.#state, this.#verifier.at);
  }

  /** Each server of a cluster may throw at the same entry, so none stops for it. */
  #tellApplied(state: S): void {
    const isGood = this.#announcements.callBack("onApplied", () => this.#options.onApplied(state));
    if (!isGood) this.#count("callbacks_failed");
  }

  #tellSnapshot(verb: string, { lastIndex, lastTerm }: Snapshot, facts: object = {}): void {
    const text = `${verb} a snapshot up to entry ${lastIndex}`;
    this.#tell("info", "snapshot", text, { lastIndex, lastTerm, ...facts });
  }

  #perform(effect: Action, ask: Ask<S, R> | null): void {
    switch (effect.kind) {
      case "send":
        return this.#fitness.trouble === null ? this.#host.send(effect.message) : undefined;
      case "send-snapshot":
        if (this.#verifier.divergence === null) return this.#host.sendSnapshot(effect.message);
        return void this.#step({ kind: "snapshot-failed", ...transferOf(effect.message) });
      case "apply":
        for (const entry of effect.entries) this.#apply(entry);
        return;
      case "install-snapshot":
        return this.#install(effect.snapshot);
      case "read-ready":
        return this.#requests.readReady(effect.read, effect.index);
      case "reject":
        // Its commands are proposed again, one by one.
        if (effect.request === "propose-batch") return;
        this.#count(`rejected_${effect.reason}`);
        if (ask?.kind === effect.request) return ask.answer(Effect.fail(failureOf(effect)));
        return this.#requests.rejected(effect);
      case "removed":
        return this.#removed(effect.index);
      case "ignored":
        return this.#count(`ignored_${effect.reason}`);
      case "reset-timer":
        return;
    }
  }

  /** A leader that removed itself asks nobody for votes, so nobody tells it. */
  #noticeRemoval(): void {
    const { role, leaderId } = this.#state;
    if (this.#removedAt !== null || leaderId !== null || role.kind === "leader") return;
    const { index, configuration } = latestConfiguration(this.#state);
    const { id } = this.#options.config;
    const isGone = this.#options.acquaintances?.isRemoved(id) && !isMember(configuration, id);
    if (isGone) this.#removed(index);
  }

  #removed(index: LogIndex): void {
    if (this.#removedAt === null) {
      this.#tell("warn", "removed", removalText(this.status), { removedAt: index });
    }
    this.#removedAt = index;
    this.#intake.giveUp("this server was removed meanwhile");
  }

  #apply(entry: Entry): void {
    if (entry.payload.kind === "configuration") this.#members.commit(entry.payload.configuration);
    this.#registrar?.applied(entry);
    this.#verifier.apply(entry, this.#now);
  }

  /** The outcome of `entry` counts. Returns whether a client has waited for it. */
  #confirm(entry: Entry, outcome: Outcome<R> | undefined): boolean {
    if (outcome && outcome.failure !== null) this.#count("commands_failed");
    this.#options.subscriptions?.applied(entry, outcome, this.#verifier.at);
    this.#snapshots.applied(entry);
    this.#count("entries_applied");
    return this.#requests.applied(entry, outcome);
  }

  #install(snapshot: Snapshot): void {
    const { lastIndex, lastTerm, configuration } = snapshot;
    const restored = this.#received.shift();
    if (restored?.index !== lastIndex || restored.term !== lastTerm) {
      throw new Error(`snapshot ${lastIndex} of term ${lastTerm} is not the one that arrived`);
    }
    this.#members.commit(configuration);
    if (!this.#verifier.install(restored)) return;
    this.#options.subscriptions?.installed(restored);
    this.#requests.installed(lastIndex);
    this.#count("snapshots_installed");
    this.#tellSnapshot("received", snapshot);
  }

  #saveSnapshot(snapshot: Snapshot): void {
    const [{ machine }, { state }] = [this.#options, this.#verifier.at];
    // Each part is made when it is asked for, also the first.
    const parts = function* (): Generator<string> {
      yield* snapshotParts(machine, state);
    };
    this.#host.saveSnapshot(snapshot, parts());
    this.#count("snapshots_taken");
  }
}
