/**
 * One running server: it takes inputs in batches, gives them to the core of `host/`, and carries
 * out its actions. It is synchronous and has no clock. `Host` does the I/O, and reports the outcome
 * as an input. The kernel makes every decision of the protocol.
 */

import * as Effect from "effect/Effect";
import type { Action, KernelStep } from "../../host/index.ts";
import { isRejected } from "../../host/requests.ts";
import {
  type Configuration,
  configurationOf,
  type Durable,
  type Entry,
  type Event,
  isMember,
  type LogIndex,
  latestConfiguration,
  type Message,
  type PersistEffect,
  type ServerId,
  type Snapshot,
  type State,
  transferOf,
} from "../../kernel/index.ts";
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
import type { Journal } from "../interfaces/services.ts";
import { Announcements } from "./announcements.ts";
import { Applier, type ApplierHost } from "./applier.ts";
import { AwakeClock } from "./awake-clock.ts";
import { Health } from "./health.ts";
import type { Boot, DriverOptions, Host, Input } from "./host.ts";
import { Judge } from "./judge.ts";
import { LastHeard } from "./last-heard.ts";
import { successorOf } from "./leadership-transfer.ts";
import { Members } from "./members.ts";
import { nonMemberReason } from "./non-member-filter.ts";
import { QuorumProbe } from "./quorum-probe.ts";
import { RequestBatcher } from "./request-batcher.ts";
import { RequestTimeouts } from "./request-timeouts.ts";
import type { ServerRequest } from "./requests.ts";
import { Stepper, type StepperHost } from "./stepper.ts";
import { validateRequest } from "./validate-request.ts";

export class Driver<S, R> {
  readonly #options: DriverOptions<S, R>;
  readonly #host: Host;
  readonly #journal: typeof Journal.Service | null;
  readonly #stepper: Stepper<S, R>;
  readonly #batcher: RequestBatcher<S, R>;
  readonly #applier: Applier<S, R>;
  readonly #judge: Judge<S, R>;
  readonly #identityProposer: IdentityProposer | null;
  readonly #members: Members;
  readonly #log: LogFunction;
  readonly #announcements: Announcements;
  readonly #health: Health;
  readonly #lastHeard: LastHeard;
  readonly #awake: AwakeClock;
  readonly #timeouts: RequestTimeouts;
  readonly #counters: Record<string, number> = {};
  /** While the kernel is provisional: the durable state from which the real one will start. */
  #provisional: Durable | null = null;
  #now: number;
  /** The snapshot at which the write in flight lets the log begin. */
  #writingBase: Snapshot | null = null;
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
    boot: Boot<S>,
  ) {
    const { durable, now } = boot;
    this.#options = options;
    this.#host = host;
    this.#journal = journal;
    this.#stepper = this.#newStepper(boot);
    this.#members = new Members(options.peerRegistry);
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
    this.#batcher = this.#newBatcher();
    this.#identityProposer = options.admission ? new IdentityProposer(options.admission) : null;
    this.#applier = this.#newApplier(boot);
    this.#judge = this.#newJudge();
    this.#now = now;
    this.#startKernel(durable);
  }

  /**
   * A blank server does not know yet whether its voters will be the founders. Until it does, a
   * provisional kernel refuses its requests. That one hears nobody, and is not in the journal.
   */
  #startKernel(stored: Durable): void {
    const { admission } = this.#options;
    const durable = admission?.starting(stored) ?? stored;
    const { configuration } = durable.snapshot;
    const isProvisional = admission?.isOpen === false && configuration.voters.length > 0;
    this.#provisional = isProvisional ? stored : null;
    this.#stepper.start(durable, isProvisional ? null : this.#journal);
    this.#identityProposer?.stepped(this.#state);
    if (!isProvisional && !admission?.hasUnconfirmedSnapshot) this.#members.commit(configuration);
  }

  get #state(): State {
    return this.#stepper.state;
  }

  #newStepper(boot: Boot<S>): Stepper<S, R> {
    const host: StepperHost = {
      now: () => this.#now,
      mayStep: () => !this.#health.isQuarantined,
      stepped: (step) => this.#stepped(step),
      perform: (action) => this.#perform(action),
    };
    return new Stepper(this.#options, host, boot);
  }

  #newBatcher(): RequestBatcher<S, R> {
    const { maxRequests, machine, config, timing } = this.#options;
    const { maxCommandChars = Number.POSITIVE_INFINITY } = this.#options;
    return new RequestBatcher(
      {
        maxRequests,
        maxCommandChars,
        oversizeReason: (command) => this.#oversizeReason(command),
        quorumProbe: new QuorumProbe(config, timing.electionTimeout, () => this.#now),
        state: () => this.#state,
        now: () => this.#awake.now,
        validate: (request) =>
          validateRequest(request, machine) ??
          this.#members.validate(request, configurationOf(this.#state)),
        takeSnapshot: (answer) => this.#applier.snapshots.request(answer),
        beforeProposing: () => this.#identityProposer?.register(this.#state, this.#proposeRecord),
        beforeTransfer: () => this.#judge.record("periodic"),
        admit: (proposals) => this.#judge.admit(proposals, this.#now),
        count: (name, by) => this.#count(name, by),
      },
      this.#stepper,
    );
  }

  #newApplier(boot: Boot<S>): Applier<S, R> {
    const host: ApplierHost<S, R> = {
      stepper: this.#stepper,
      log: this.#log,
      state: () => this.#state,
      saveSnapshot: (...given) => this.#host.saveSnapshot(...given),
      snapshotFiles: this.#host.snapshotFiles,
      compact: (lastIndex) => void this.#step({ kind: "snapshot-taken", lastIndex }),
      readSnapshot: (snapshot) => this.#host.readSnapshot?.(snapshot),
      pacing: this.#host.pacing,
      now: () => this.#now,
      canJudge: () => this.#judge.recorder.canJudge,
      hears: this.#hears,
      count: (name) => this.#count(name),
      onApplied: (state) => this.#notifyApplied(state),
    };
    return new Applier(this.#options, host, boot);
  }

  #newJudge(): Judge<S, R> {
    const { config, admission, reporting } = this.#options;
    const noId = admission && reporting?.mayMeetEarlierReleases ? null : undefined;
    return new Judge(this.#options, this.#applier, {
      propose: this.#proposeRecord,
      log: this.#log,
      state: () => this.#state,
      canCarry: (text) => text.length <= config.maxCommandChars && !this.#oversizeReason(text),
      clusterId: () => this.#identityProposer?.clusterIdIn(this.#state.currentTerm) ?? noId,
    });
  }

  readonly #proposeRecord = (command: string): boolean => {
    const step = this.#step({ kind: "propose", command });
    return step !== undefined && !isRejected(step);
  };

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
      if (this.#provisional !== null && this.#options.admission?.isOpen) {
        this.#startKernel(this.#provisional);
      }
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
    const mayCampaign = this.#options.admission?.mayCampaign !== false;
    this.#stepper.take({ kind: "tick", mayCampaign });
    this.#carryOut();
    this.#monitorReplica(now);
    if (this.#options.admission?.takeSnapshotRequest(this.#applier.replica.at.index)) {
      this.#applier.snapshots.request(() => {});
    }
    if (this.#batcher.hasWaitingProposals) this.#batcher.propose();
    if (this.#stepper.hasReady) this.#carryOut();
    this.#judge.finishBatch(this.#batcher.pending);
    this.#noticeRemoval();
    this.#expireRequests();
    this.#stepper.performRest();
    if (this.#unavailableReason === null) this.#announcements.at(this.#state);
  }

  #expireRequests(): void {
    if (this.#batcher.pending === 0 || !this.#timeouts.isDue(this.#awake.now)) return;
    const seen = {
      state: this.#state,
      appliedIndex: this.#applier.replica.at.index,
      hears: this.#hears,
    };
    this.#timeouts.observe(seen, this.#awake.now);
    this.#batcher.expire(this.#timeouts);
  }

  /** When `handle` is due even without input. */
  nextDeadline(now: number): number {
    return this.#stepper.nextTick(now);
  }

  get machineState(): S {
    return this.#applier.machineState;
  }

  /** Keeps lazy `parts` of the machine's state as they are now. */
  pin(parts: Iterable<string>): Iterable<string> {
    return this.#applier.pin(parts);
  }

  get status(): Status {
    const progress = { appliedIndex: this.#applier.replica.at.index, removedAt: this.#removedAt };
    const plain = statusOf(this.#options.config.id, this.#state, progress);
    const peers = this.#lastHeard.annotate(plain.peers, this.#now);
    const [identity, { version }] = [
      this.#options.admission?.status,
      this.#applier.replica.at.ledger,
    ];
    const alarms = [...(identity?.alarms ?? []), ...this.#applier.monitor.alarms];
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
    this.#applier.abandon(reason);
    this.#batcher.abandon(reason);
  }

  refuseAll(inputs: readonly Input<S, R>[]): void {
    const message = this.#stopped ?? this.#unavailableReason ?? "";
    const failure = Effect.fail(new Stopped({ message }));
    for (const input of inputs) {
      if (input.kind === "request") input.request.answer(failure);
      if (input.kind === "stopping") input.done();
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
    const isTransfer = event.message.kind === "timeout-now-request";
    if (isTransfer && this.#options.admission?.mayCampaign === false) return false;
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

  /** Keeps the file of a peer's snapshot until `snapshot-received` or `snapshot-dropped`. */
  expectSnapshot(snapshot: Snapshot): void {
    this.#applier.snapshots.arriving(snapshot);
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
        const step = this.#step({ kind: "message", message: input.message });
        const isTaken = step?.effects.some(({ kind }) => kind === "install-snapshot");
        if (isTaken && input.restored !== null) this.#applier.expect(input.restored);
        return this.#applier.snapshots.arrived(input.message.snapshot, input.bytes ?? 0);
      }
      case "written":
        return this.#written();
      case "excluded":
        return this.#withdraw(input.why);
      case "stopping":
        this.#batcher.propose();
        return this.#judge.stop(input.done);
      case "wake":
        return;
      default:
        return this.#applier.take(input, this.#now);
    }
  }

  #step(event: Event): KernelStep | undefined {
    if (event.kind === "transfer-leadership") this.#judge.record("periodic");
    return this.#stepper.step(event);
  }

  #stepped({ event, state, effects }: KernelStep): void {
    this.#identityProposer?.stepped(state);
    this.#count("kernel_steps");
    for (const effect of effects) {
      if (effect.kind === "ignored" && effect.reason === "conflicts-with-committed") {
        if (event.kind === "message") this.#quarantine(event.message, effect.detail);
      }
    }
    this.#judge.stepped(state);
    // Only a message from a leader shows that the server was added again.
    if (state.role.kind === "leader" || state.leaderId !== null) this.#removedAt = null;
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
    const { monitor } = this.#applier;
    if (monitor.settle(this.#state, now)) this.#judge.recorder.tick(now);
    this.#judge.recordSuccesses(now);
    const why = this.#health.diverges(monitor.divergence);
    if (why !== undefined) {
      this.#options.subscriptions?.suspend(why === null ? null : new Stopped({ message: why }));
      if (why !== null) this.#abandon(why);
      // A restart would forget that the machine's files have a command that has failed.
      const { contradiction } = this.#applier.replica.state;
      if (contradiction !== null && this.#options.disk) this.#host.quarantine?.(contradiction);
    }
    if (monitor.divergence === null && monitor.takeSealing())
      this.#applier.snapshots.request(() => {});
    if (monitor.divergence === null || now < this.#nextTransferAt) return;
    const { status } = this;
    const peers = status.peers.filter(({ id }) => monitor.recent(id, now)?.health === "sound");
    const to = successorOf({ ...status, peers });
    if (to === null) return;
    this.#nextTransferAt = now + this.#options.timing.electionTimeout;
    this.#step({ kind: "transfer-leadership", to });
  }

  #written(): void {
    const slow = this.#health.writeEnds(this.#now, this.#awake.now);
    if (slow?.cause === "disk") this.#announcements.slowWrite(slow.ms, this.#now);
    if (slow?.cause === "event-loop") this.#announcements.blockedWrite(slow.ms, this.#now);
    this.#stepper.take({ kind: "written" });
    if (this.#writingBase !== null) this.#applier.snapshots.written(this.#writingBase);
  }

  #write(write: PersistEffect): void {
    this.#writingBase = write.snapshot;
    this.#health.writeBegins(this.#now, this.#awake.now);
    this.#count("writes");
    this.#count("entries_written", write.entries.length);
    this.#host.write(write);
  }

  #carryOut(): void {
    this.#stepper.performReady();
    this.#applier.serve(this.#judge.leadership);
    if (this.#applier.replica.isPaused) this.#judge.record("paused");
    if (this.#stepper.hasReady) this.#carryOut();
  }

  readonly #hears = (peer: ServerId): boolean =>
    this.#lastHeard.silentMs(peer, this.#now) <= 2 * this.#options.timing.electionTimeout;

  /** Each server of a cluster may throw at the same entry, so none stops for it. */
  #notifyApplied(state: S): void {
    const isGood = this.#announcements.callBack("onApplied", () => this.#options.onApplied(state));
    if (!isGood) this.#count("callbacks_failed");
  }

  #perform(effect: Action): void {
    switch (effect.kind) {
      case "persist":
        return this.#write(effect);
      case "send":
        return this.#health.unavailableReason === null
          ? this.#host.send(effect.message)
          : undefined;
      case "send-snapshot":
        if (this.#applier.monitor.divergence === null)
          return this.#host.sendSnapshot(effect.message);
        return void this.#step({ kind: "snapshot-failed", ...transferOf(effect.message) });
      case "apply":
        for (const entry of effect.entries) this.#apply(entry);
        return;
      case "install-snapshot":
        this.#configured(effect.snapshot.lastIndex, effect.snapshot.configuration);
        return this.#applier.install(effect.snapshot, this.#judge.leadership);
      case "reject":
        // Its commands are proposed again, one by one.
        if (effect.request === "propose-batch") return;
        return this.#count(`rejected_${effect.reason}`);
      case "removed":
        return this.#removed(effect.index);
      case "ignored":
        return this.#count(`ignored_${effect.reason}`);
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

  #configured(index: LogIndex, configuration: Configuration): void {
    this.#members.commit(configuration);
    this.#options.admission?.knowsConfigurationAt(index);
  }

  #apply(entry: Entry): void {
    if (entry.payload.kind === "configuration")
      this.#configured(entry.index, entry.payload.configuration);
    this.#identityProposer?.applied(entry);
    this.#applier.apply(entry);
  }
}
