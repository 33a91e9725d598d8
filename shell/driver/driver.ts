/**
 * One running server: it takes inputs in batches, steps the kernel, and carries out its effects in
 * order. It is synchronous and has no clock. `Host` does the I/O, and reports the outcome
 * as an input. The kernel makes every decision of the protocol.
 */

import * as Effect from "effect/Effect";
import {
  baseIndex,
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
import { versionOf } from "../../state-machine/version.ts";
import { IdentityProposer } from "../identity/identity-proposer.ts";
import { replaceAdvice } from "../interfaces/advice.ts";
import { messageOf } from "../interfaces/error-message.ts";
import type { LogFunction } from "../interfaces/log.ts";
import {
  type Counters,
  removalText,
  type Status,
  Stopped,
  statusOf,
} from "../interfaces/server.ts";
import { type Journal, StorageError } from "../interfaces/services.ts";
import { Timers } from "../interfaces/timers.ts";
import type { Restored } from "../replica/apply-entry.ts";
import { Monitor } from "../replica/monitor.ts";
import { Recorder } from "../replica/recorder.ts";
import { Replica } from "../replica/replica.ts";
import { preambleOf } from "../replica/snapshot-contents.ts";
import { Announcements } from "./announcements.ts";
import { ApplyQueue } from "./apply-queue.ts";
import { AwakeClock } from "./awake-clock.ts";
import { type Action, EffectStream, overtakes } from "./effect-stream.ts";
import { Health } from "./health.ts";
import type { Boot, DriverOptions, Host, Input, KernelCode, Reporting } from "./host.ts";
import { LastHeard } from "./last-heard.ts";
import { successorOf } from "./leadership-transfer.ts";
import { Members } from "./members.ts";
import { nonMemberReason } from "./non-member-filter.ts";
import { QuorumProbe } from "./quorum-probe.ts";
import { isRejected, RequestBatcher } from "./request-batcher.ts";
import { RequestTimeouts } from "./request-timeouts.ts";
import { failureOf, Requests, type ServerRequest } from "./requests.ts";
import { Snapshots } from "./snapshots.ts";
import { validateRequest } from "./validate-request.ts";

/** An effect, and the request that caused it. */
interface Item<S, R> {
  readonly effect: Action;
  readonly request: ServerRequest<S, R> | null;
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
  readonly #batcher: RequestBatcher<S, R>;
  readonly #replica: Replica<S, R>;
  readonly #monitor: Monitor<S, R>;
  readonly #recorder: Recorder<S, R> | null;
  /** Null if the machine is in memory: it takes entries and snapshots at once. */
  readonly #queue: ApplyQueue | null;
  readonly #identityProposer: IdentityProposer | null;
  readonly #members: Members;
  readonly #log: LogFunction;
  readonly #announcements: Announcements;
  readonly #health: Health;
  readonly #lastHeard: LastHeard;
  readonly #awake: AwakeClock;
  readonly #timeouts: RequestTimeouts;
  readonly #counters: Record<string, number> = {};
  #state: State;
  #now: number;
  /** The effects to perform at the end of the batch. */
  #ready: Item<S, R>[] = [];
  /** Received snapshots that the kernel will install, in that order. */
  readonly #received: Restored<S>[] = [];
  /** When a leader that has diverged may next try a leadership transfer. */
  #nextTransferAt = 0;
  #stopped: string | null = null;
  /** Since which entry this server is no member, according to its peers or its own log. */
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
      save: (snapshot, isForPeer) => this.#saveSnapshot(snapshot, isForPeer),
      compact: (lastIndex) => {
        // A diverged replica needs the entries to recover.
        if (this.#monitor.divergence === null) this.#step({ kind: "snapshot-taken", lastIndex });
      },
    });
    const isAdded = (): boolean => options.admission?.isAdded ?? false;
    this.#members = new Members(durable.snapshot, options.peerRegistry, isAdded);
    this.#log = host.log ?? (() => {});
    this.#health = new Health(options.timing.electionTimeout, this.#log);
    this.#announcements = new Announcements(
      options.config.id,
      this.#log,
      options.onLeader ?? (() => {}),
    );
    this.#lastHeard = new LastHeard(options.timing, now);
    this.#awake = new AwakeClock(options.timing, now);
    this.#timeouts = new RequestTimeouts(options.config.id, options.timing);
    this.#batcher = this.#newBatcher(run);
    this.#identityProposer = options.admission ? new IdentityProposer(options.admission) : null;
    const { config, machine, timing, reporting } = options;
    this.#replica = new Replica(reporting?.machine ?? machine, restored, reporting);
    this.#monitor = new Monitor(this.#replica, {
      ...{ id: config.id, run, version: versionOf(machine), timing, log: this.#log },
      send: reporting?.send ?? (() => {}),
      digesting: reporting?.digesting ?? null,
    });
    this.#queue = options.disk ? new ApplyQueue(options.disk) : null;
    this.#recorder = reporting ? this.#newRecorder(reporting) : null;
    this.#now = now;
    this.#code = options.code ?? { step, recover };
    const { state, effects } = this.#code.recover(options.config, durable);
    this.#state = state;
    this.#identityProposer?.stepped(state);
    journal?.started(options.config, durable, state);
    for (const effect of effects) {
      // The snapshot is restored already, and a start asks for nothing else.
      if (effect.kind === "reset-timer") this.#timers.reset(effect.timer, now, effect.atLeast);
    }
  }

  #newBatcher(run: string): RequestBatcher<S, R> {
    const { maxRequests, machine, config, timing } = this.#options;
    const { maxCommandChars = Number.POSITIVE_INFINITY } = this.#options;
    return new RequestBatcher(
      {
        maxRequests,
        maxCommandChars,
        oversizeReason: (command) => this.#oversizeReason(command),
        run,
        quorumProbe: new QuorumProbe(config, timing.electionTimeout, () => this.#now),
        state: () => this.#state,
        now: () => this.#awake.now,
        step: (event, request) => this.#step(event, request),
        validate: (request) => validateRequest(request, machine) ?? this.#members.validate(request),
        takeSnapshot: (answer) => this.#snapshots.asked(answer, this.#state, this.#replica.at),
        beforeProposing: () => this.#identityProposer?.register(this.#state, this.#proposeRecord),
        textsFor: (proposals) =>
          this.#recorder?.textsFor(proposals, this.#now) ?? proposals.map((it) => it.command),
        count: (name, by) => this.#count(name, by),
      },
      this.#requests,
    );
  }

  #newRecorder(reporting: Reporting<S, R>): Recorder<S, R> {
    const { config, machine, admission } = this.#options;
    const noId = admission && reporting.mayMeetEarlierReleases ? null : undefined;
    return new Recorder(this.#replica, this.#monitor, {
      ...{ ...reporting, config, version: versionOf(machine), propose: this.#proposeRecord },
      state: () => this.#state,
      canCarry: (text) => text.length <= config.maxCommandChars && !this.#oversizeReason(text),
      clusterId: () => this.#identityProposer?.clusterIdIn(this.#state.currentTerm) ?? noId,
    });
  }

  readonly #proposeRecord = (command: string): boolean =>
    !isRejected(this.#step({ kind: "propose", command }), "propose");

  /** A server that leads alone sends no entry, so every command fits. */
  #oversizeReason(command: string): string | null {
    const { config, oversizeReason } = this.#options;
    const reason = oversizeReason?.(command) ?? null;
    if (reason === null || this.#state.role.kind !== "leader") return reason;
    return this.#state.role.peers.some(({ id }) => id !== config.id) ? reason : null;
  }

  /** Handles `inputs` in order at the time `now` (ms). Throws if an invariant is broken. */
  handle(inputs: readonly Input<S, R>[], now: number): void {
    if (this.#health.isQuarantined) return this.refuseAll(inputs);
    let taken = 0;
    try {
      this.#now = now;
      this.#awake.advance(now);
      // A lease ends before anything that came after its end.
      if (this.#timers.takeLease(now)) this.#step({ kind: "lease-timeout" });
      for (const input of inputs) {
        taken++;
        this.#take(input);
      }
      this.#finish(now);
    } catch (error) {
      this.stop(messageOf(error));
      this.refuseAll(inputs.slice(taken));
      throw error;
    }
  }

  #finish(now: number): void {
    const hanging = this.#health.beginsToHang(this.#awake.now);
    if (hanging !== null) this.#abandon(hanging);
    this.#batcher.propose();
    this.#batcher.change();
    this.#batcher.read();
    // Messages are handled before timers, so that no timeout fires spuriously.
    for (let due = this.#timers.takeDue(now); due !== null; due = this.#timers.takeDue(now)) {
      const isHeld =
        due.kind === "election-timeout" &&
        this.#options.admission?.mayCampaign(this.#state) === false;
      if (isHeld) this.#timers.reset("election", now);
      else this.#step(due);
    }
    this.#carryOut();
    this.#monitorReplica(now);
    if (this.#batcher.hasWaitingProposals) this.#batcher.propose();
    // Reads that came while the last one was open have waited for this.
    if (this.#batcher.read() || this.#ready.length > 0) this.#carryOut();
    this.#noticeRemoval();
    this.#expireRequests();
    const write = this.#stream.takeWrite();
    if (write !== null) this.#write(write);
    if (this.#unavailableReason === null) this.#announcements.at(this.#state);
  }

  #expireRequests(): void {
    if (this.#batcher.pending === 0 || !this.#timeouts.isDue(this.#awake.now)) return;
    const hears = (peer: ServerId): boolean => this.#hears(peer);
    const seen = { state: this.#state, appliedIndex: this.#replica.at.index, hears };
    this.#timeouts.observe(seen, this.#awake.now);
    this.#batcher.expire(this.#timeouts);
  }

  /** When `handle` is due even without input. */
  nextDeadline(now: number): number {
    return this.#timers.nextDeadline(now);
  }

  get machineState(): S {
    const { disk } = this.#options;
    return disk ? disk.view() : this.#replica.at.state;
  }

  get status(): Status {
    const progress = { appliedIndex: this.#replica.at.index, removedAt: this.#removedAt };
    const plain = statusOf(this.#options.config.id, this.#state, progress);
    const peers = this.#lastHeard.annotate(plain.peers, this.#now);
    const [identity, { version }] = [this.#options.admission?.status, this.#replica.at.ledger];
    const alarms = [...(identity?.alarms ?? []), this.#monitor.alarm ?? []].flat();
    const status = {
      ...{ ...plain, peers, ...identity },
      ...(alarms.length > 0 && { alarms }),
      ...(version > 0 && { machineVersion: version }),
    };
    if (this.#stopped !== null) return { ...status, role: "stopped", leaderId: null, peers: [] };
    const unavailableReason = this.#unavailableReason;
    return unavailableReason === null ? status : { ...status, trouble: unavailableReason };
  }

  /** Why this server refuses requests although it runs; null if it takes them. */
  get #unavailableReason(): string | null {
    const exclusion = this.#options.admission?.exclusion ?? null;
    return this.#health.unavailableReason ?? exclusion ?? this.#health.divergence;
  }

  get counters(): Counters {
    return { ...this.#counters, requests_pending: this.#batcher.pending };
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

  /** Fails all pending requests, because the server may never be able to answer them. */
  #abandon(reason: string): void {
    this.#announcements.withdrawn();
    this.#snapshots.stop(reason);
    this.#batcher.abandon(reason);
  }

  refuseAll(inputs: readonly Input<S, R>[]): void {
    const message = this.#stopped ?? this.#unavailableReason ?? "";
    const failure = Effect.fail(new Stopped({ message }));
    for (const input of inputs) {
      if (input.kind === "request") input.request.answer(failure);
    }
  }

  /**
   * Quarantines the server: a leader contradicts an entry that is committed here, so committed data
   * was lost or a message was forged. The process and its data stay for diagnosis.
   */
  #quarantine({ from, term }: Message, detail: string): void {
    const what = `${from}, as leader of term ${term}, contradicts the log: ${detail}`;
    if (this.#options.admission?.refusesLeader(from, what)) return;
    const why = `${what}; committed data was lost somewhere, or a message was forged`;
    this.#host.quarantine?.(why);
    this.#withdraw(`${why}: ${replaceAdvice(this.#options.config.id)}`);
  }

  /** Withdraws from the cluster permanently. The process keeps running. */
  #withdraw(why: string): void {
    this.#options.subscriptions?.stop(new Stopped({ message: why }));
    if (this.#health.quarantine(why)) this.#abandon(why);
  }

  /** Whether the event passes the non-member filter. */
  #admits(event: Event): boolean {
    if (event.kind !== "message") return true;
    const reason = this.nonMemberReason(event.message);
    if (reason !== null) this.#count(reason);
    else this.#lastHeard.heard(event.message.from, this.#now);
    if (reason === null) this.#batcher.heard(event.message);
    return reason === null;
  }

  /** Why the message of a server that is no member is dropped; null if it is not. */
  nonMemberReason(message: Message): string | null {
    const { config, peerRegistry } = this.#options;
    const isRemoved = (id: ServerId): boolean => peerRegistry?.isRemoved(id) ?? false;
    return nonMemberReason(config, this.#state, message, isRemoved);
  }

  #count(name: string, by = 1): void {
    this.#counters[name] = (this.#counters[name] ?? 0) + by;
  }

  #take(input: Input<S, R>): void {
    switch (input.kind) {
      case "event":
        this.#timeouts.noteTransfer(input.event);
        if (this.#admits(input.event)) this.#step(input.event);
        return;
      case "request":
        return this.#request(input.request);
      case "snapshot-received": {
        const effects = this.#step({ kind: "message", message: input.message });
        const isTaken = effects.some(({ kind }) => kind === "install-snapshot");
        if (isTaken && input.restored !== null) this.#received.push(input.restored);
        return;
      }
      case "installed":
        if (!this.#queue?.installEnded()) return;
        if (input.result instanceof StorageError) throw input.result;
        this.#installed(input.snapshot, input.result);
        return this.#serve(-1);
      case "image-needed":
        return this.#captureFor(input.peer, input.after);
      case "written":
        return this.#written();
      case "snapshot-saved":
        this.#logSnapshot("stored", input.snapshot, { bytes: input.bytes });
        // The log need not grow in proportion to an image that was made only for a peer.
        return this.#snapshots.saved(
          input.snapshot,
          this.#options.disk?.canSkipImage ? 0 : input.bytes,
        );
      case "snapshot-impossible":
        this.#count(input.failure._tag === "Refused" ? "snapshots_too_large" : "snapshots_failed");
        this.#log("error", "snapshot", `cannot store a snapshot: ${input.failure.message}`);
        return this.#snapshots.impossible(input.failure);
      case "report":
        return this.#monitor.reported(input.from, input.report, this.#now);
      case "digested":
        this.#count("digests");
        return this.#monitor.digested(input.digested, this.#now);
      case "excluded":
        return this.#withdraw(input.why);
      case "wake":
        return;
    }
  }

  /** Steps the kernel, and sorts its effects: now, at the end of the batch, or after a write. */
  #step(event: Event, request: ServerRequest<S, R> | null = null): readonly KernelEffect[] {
    if (this.#health.isQuarantined) return [];
    const { state, effects } = this.#code.step(this.#options.config, this.#state, event);
    this.#state = state;
    this.#identityProposer?.stepped(state);
    this.#journal?.stepped(event, state, effects);
    this.#count("kernel_steps");
    for (const effect of effects) {
      if (effect.kind === "ignored" && effect.reason === "conflicts-with-committed") {
        if (event.kind === "message") this.#quarantine(event.message, effect.detail);
      }
      if (effect.kind === "persist") this.#stream.pushWrite(effect);
      else if (effect.kind === "reset-timer")
        this.#timers.reset(effect.timer, this.#now, effect.atLeast);
      else {
        const item = { effect, request };
        if (overtakes(effect) || this.#stream.mayPass(item)) this.#ready.push(item);
      }
    }
    const leads = state.role.kind === "leader" ? this.#options.config.id : state.leaderId;
    // Only a message from a leader shows that the server was added again.
    if (leads !== null) this.#removedAt = null;
    this.#requests.follows(leads, state.currentTerm);
    return effects;
  }

  #request(request: ServerRequest<S, R>): void {
    // A replica that has diverged still votes and stores entries, and may transfer leadership.
    const isExempt =
      request.kind === "transfer-leadership" && this.#health.unavailableReason === null;
    if (this.#unavailableReason === null || isExempt) this.#batcher.take(request);
    else this.refuseAll([{ kind: "request", request }]);
  }

  /** Whether a change to these voters must wait until the log has bound their incarnations. */
  awaitsIdentityOf(voters: readonly ServerId[]): boolean {
    return this.#identityProposer?.mustWait(this.#state, voters) ?? false;
  }

  /** Lets the replica compare and report, and acts if it has diverged. */
  #monitorReplica(now: number): void {
    if (this.#monitor.settle(this.#state, now)) this.#recorder?.tick(now);
    const why = this.#health.diverges(this.#monitor.divergence);
    if (why !== undefined) {
      this.#options.subscriptions?.suspend(why === null ? null : new Stopped({ message: why }));
      if (why !== null) this.#abandon(why);
    }
    if (this.#monitor.divergence === null && this.#monitor.takeSealing()) {
      this.#snapshots.asked(() => {}, this.#state, this.#replica.at);
    }
    if (this.#monitor.divergence === null || now < this.#nextTransferAt) return;
    const { status } = this;
    const peers = status.peers.filter(
      ({ id }) => this.#monitor.recent(id, now)?.health === "sound",
    );
    const to = successorOf({ ...status, peers });
    if (to === null) return;
    this.#nextTransferAt = now + this.#options.timing.electionTimeout;
    this.#step({ kind: "transfer-leadership", to });
  }

  #written(): void {
    const slow = this.#health.writeEnds(this.#now, this.#awake.now);
    if (slow?.cause === "disk") this.#announcements.slowWrite(slow.ms, this.#now);
    if (slow?.cause === "event-loop") this.#announcements.blockedWrite(slow.ms, this.#now);
    this.#stream.written(({ currentTerm, lastIndex, lastTerm }, released) => {
      for (const item of released) this.#ready.push(item);
      this.#step({ kind: "persisted", currentTerm, lastIndex, lastTerm });
    });
  }

  #write(write: PersistEffect): void {
    // The journal must contain every step that a restart can find on the disk.
    this.#journal?.flush();
    this.#health.writeBegins(this.#now, this.#awake.now);
    this.#count("writes");
    this.#count("entries_written", write.entries.length);
    this.#host.write(write);
  }

  /** Performs the ready effects in order. The journal is flushed before they become visible. */
  #carryOut(): void {
    this.#journal?.flush();
    const applied = this.#replica.at.index;
    while (this.#ready.length > 0) {
      const items = this.#ready;
      this.#ready = [];
      for (const { effect, request } of items) this.#perform(effect, request);
    }
    this.#queue?.drain((entry) => this.#applyToMachine(entry));
    this.#serve(applied);
  }

  /** Serves reads and snapshots. `applied` is the replica's previous index. */
  #serve(applied: LogIndex): void {
    if (this.#monitor.divergence !== null || this.#queue?.isInstalling) return;
    const { index, state } = this.#replica.at;
    this.#requests.serveReads(index, state);
    if (index === applied) return;
    this.#notifyApplied(state);
    if (!this.#sendsImage) this.#snapshots.consider(this.#state, this.#replica.at);
  }

  /** An image takes long. If the log were compacted meanwhile, the peer would need another. */
  get #sendsImage(): boolean {
    const { role } = this.#state;
    if (this.#queue === null || role.kind !== "leader") return false;
    return role.peers.some(({ id, mode }) => mode === "snapshot" && this.#hears(id));
  }

  #hears(peer: ServerId): boolean {
    return this.#lastHeard.silentMs(peer, this.#now) <= 2 * this.#options.timing.electionTimeout;
  }

  #captureFor(peer: ServerId, after: LogIndex): void {
    const isWanted = this.#hears(peer) && after === baseIndex(this.#state.log);
    if (!isWanted || this.#monitor.divergence !== null || this.#queue?.isInstalling) return;
    this.#snapshots.forPeer(this.#state, this.#replica.at);
  }

  /** Each server of a cluster may throw at the same entry, so none stops for it. */
  #notifyApplied(state: S): void {
    const isGood = this.#announcements.callBack("onApplied", () => this.#options.onApplied(state));
    if (!isGood) this.#count("callbacks_failed");
  }

  #logSnapshot(verb: string, { lastIndex, lastTerm }: Snapshot, facts: object = {}): void {
    const text = `${verb} a snapshot up to entry ${lastIndex}`;
    this.#log("info", "snapshot", text, { lastIndex, lastTerm, ...facts });
  }

  #perform(effect: Action, request: ServerRequest<S, R> | null): void {
    switch (effect.kind) {
      case "send":
        return this.#health.unavailableReason === null
          ? this.#host.send(effect.message)
          : undefined;
      case "send-snapshot":
        if (this.#monitor.divergence === null) return this.#host.sendSnapshot(effect.message);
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
        if (request?.kind === effect.request) return request.answer(Effect.fail(failureOf(effect)));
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
    const isGone = this.#options.peerRegistry?.isRemoved(id) && !isMember(configuration, id);
    const told = this.#options.admission?.removedAt ?? -1;
    if (isGone || told >= index) this.#removed(Math.max(index, told));
  }

  #removed(index: LogIndex): void {
    if (this.#removedAt === null) {
      this.#log("warn", "removed", removalText(this.status), { removedAt: index });
    }
    this.#removedAt = index;
    this.#batcher.giveUp("this server was removed meanwhile");
  }

  #apply(entry: Entry): void {
    if (entry.payload.kind === "configuration") this.#members.commit(entry.payload.configuration);
    this.#identityProposer?.applied(entry);
    if (this.#queue === null) this.#applyToMachine(entry);
    // After a restart, a machine on disk has some entries already.
    else if (entry.index > this.#replica.at.index) this.#queue.push(entry);
  }

  #applyToMachine(entry: Entry): void {
    const step = this.#replica.apply(entry);
    if (step === null) return;
    const { at, outcome } = step;
    this.#monitor.applied(step);
    if (outcome?.failure) this.#count("commands_failed");
    this.#options.subscriptions?.applied(entry, outcome, at);
    this.#snapshots.applied(entry);
    this.#count("entries_applied");
    this.#requests.applied(entry, outcome);
  }

  #install(snapshot: Snapshot): void {
    const { lastIndex, lastTerm, configuration } = snapshot;
    this.#members.commit(configuration);
    if (this.#queue !== null) return this.#queue.install(snapshot);
    const restored = this.#received.shift();
    if (restored?.index !== lastIndex || restored.term !== lastTerm) {
      throw new Error(`snapshot ${lastIndex} of term ${lastTerm} is not the one that arrived`);
    }
    this.#installed(snapshot, restored);
  }

  #installed(snapshot: Snapshot, restored: Restored<S>): void {
    this.#replica.install(restored);
    this.#monitor.installed();
    this.#options.subscriptions?.installed(restored);
    this.#requests.installed(restored.index, restored.term);
    this.#count("snapshots_installed");
    this.#logSnapshot("received", snapshot);
  }

  #saveSnapshot(snapshot: Snapshot, isForPeer: boolean): void {
    const [{ machine, disk }, { state, ledger }] = [this.#options, this.#replica.at];
    // A generator, so that even the first part is made lazily.
    const parts = function* (): Generator<string> {
      yield* snapshotParts(machine, state);
    };
    if (disk) disk.save(snapshot, ledger, isForPeer || !disk.canSkipImage);
    else this.#host.saveSnapshot(snapshot, parts(), preambleOf(ledger));
    this.#count("snapshots_taken");
  }
}
