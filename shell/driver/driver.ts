/**
 * One running server: it takes inputs in batches, gives them to the core of `host/`, and carries
 * out its actions. It is synchronous and has no clock. `Host` does the I/O, and reports the outcome
 * as an input. The kernel makes every decision of the protocol.
 */

import * as Effect from "effect/Effect";
import { assert } from "../../host/assert.ts";
import type { Action, KernelStep } from "../../host/index.ts";
import {
  type Configuration,
  type Durable,
  type Entry,
  type LogIndex,
  type Message,
  type PersistEffect,
  type ServerId,
  type Snapshot,
  transferOf,
} from "../../kernel/index.ts";
import { messageOf } from "../interfaces/error-message.ts";
import type { Route } from "../interfaces/internals.ts";
import { type Counters, type Status, Stopped } from "../interfaces/server.ts";
import type { Journal } from "../interfaces/services.ts";
import type { Boot, DriverOptions, Host, Input } from "./host.ts";
import { nonMemberReason } from "./non-member-filter.ts";
import type { Permissions } from "./participant.ts";
import { Parts } from "./parts.ts";
import { currentRoute, fullStatus } from "./status.ts";

export class Driver<S, R> {
  readonly #parts: Parts<S, R>;
  readonly #journal: typeof Journal.Service | null;
  /** While the kernel is provisional: the durable state from which the real one will start. */
  #provisional: Durable | null = null;
  /** The snapshot at which the write in flight lets the log begin. */
  #writingBase: Snapshot | null = null;

  /** Throws `InvariantError` if no kernel can have left this durable state. */
  constructor(
    options: DriverOptions<S, R>,
    host: Host,
    journal: typeof Journal.Service | null,
    boot: Boot<S>,
  ) {
    this.#journal = journal;
    this.#parts = new Parts(options, host, boot, {
      stepped: (step) => this.#stepped(step),
      perform: (action) => this.#perform(action),
    });
    this.#startKernel(boot.durable);
  }

  /** Handles `inputs` in order at the time `now` (ms). Throws if an invariant is broken. */
  handle(inputs: readonly Input<S, R>[], now: number): void {
    const { participant, awake } = this.#parts;
    if (!participant.may("run")) return this.refuseAll(inputs);
    let taken = 0;
    try {
      this.#parts.now = now;
      awake.advance(now);
      if (this.#provisional !== null && !participant.is("blank")) {
        this.#startKernel(this.#provisional);
      }
      for (const input of inputs) {
        taken++;
        this.#take(input);
      }
      this.#finishBatch();
    } catch (error) {
      this.stop(messageOf(error));
      this.refuseAll(inputs.slice(taken));
      throw error;
    }
  }

  /** When `handle` is due even without input. Each call of `handle` may bring that forward. */
  nextDeadline(now: number): number {
    return this.#parts.stepper.nextTick(now);
  }

  /** Answers every request that was taken. Later ones are for `refuseAll`. */
  stop(reason: string): void {
    this.#parts.participant.withdraw("stopped", reason);
  }

  refuseAll(inputs: readonly Input<S, R>[]): void {
    const failure = Effect.fail(new Stopped({ message: this.permissions.whyNot("serve") ?? "" }));
    for (const input of inputs) {
      if (input.kind === "request") input.request.answer(failure);
      if (input.kind === "stopping") input.done();
    }
  }

  get permissions(): Permissions {
    return this.#parts.participant;
  }

  get hasStopped(): boolean {
    return this.permissions.is("stopped");
  }

  get status(): Status {
    return fullStatus(this.#parts);
  }

  get route(): Route {
    return currentRoute(this.#parts);
  }

  get counters(): Counters {
    return { ...this.#parts.counters, requests_pending: this.#parts.batcher.pending };
  }

  get machineState(): S {
    return this.#parts.applier.machineState;
  }

  /** Keeps lazy `parts` of the machine's state as they are now. */
  pin(parts: Iterable<string>): Iterable<string> {
    return this.#parts.applier.pin(parts);
  }

  /** Why the message of a server that is no member is dropped; null if it is not. */
  nonMemberReason(message: Message): string | null {
    const { options, state } = this.#parts;
    const isRemoved = (id: ServerId): boolean => options.peerRegistry?.isRemoved(id) ?? false;
    return nonMemberReason(options.config, state, message, isRemoved);
  }

  /** Keeps the file of a peer's snapshot until `snapshot-received` or `snapshot-dropped`. */
  expectSnapshot(snapshot: Snapshot): void {
    this.#parts.applier.snapshots.arriving(snapshot);
  }

  /** Whether a change to these voters must wait until the log has bound their incarnations. */
  awaitsIdentityOf(voters: readonly ServerId[]): boolean {
    return this.#parts.identityProposer?.mustWait(this.#parts.state, voters) ?? false;
  }

  /**
   * A blank server does not know yet whether its voters will be the founders. Until it does, a
   * provisional kernel refuses its requests. That one hears nobody, and is not in the journal.
   */
  #startKernel(stored: Durable): void {
    const { options, participant, stepper, identityProposer, membershipWatch } = this.#parts;
    const durable = options.admission?.starting(stored) ?? stored;
    const { configuration } = durable.snapshot;
    const isProvisional = participant.is("blank") && configuration.voters.length > 0;
    this.#provisional = isProvisional ? stored : null;
    stepper.start(durable, isProvisional ? null : this.#journal);
    identityProposer?.stepped(stepper.state);
    membershipWatch.stepped(stepper.state);
    if (!isProvisional && !participant.is("unconfirmed")) this.#parts.members.commit(configuration);
  }

  #take(input: Input<S, R>): void {
    const { timeouts, step, applier, participant, batcher, judge, now } = this.#parts;
    switch (input.kind) {
      case "event":
        timeouts.noteTransfer(input.event);
        if (input.event.kind !== "message" || this.#admits(input.event.message)) step(input.event);
        return;
      case "request": {
        const activity = input.request.kind === "transfer-leadership" ? "transfer" : "serve";
        return participant.may(activity) ? batcher.take(input.request) : this.refuseAll([input]);
      }
      case "snapshot-received": {
        const effects = step({ kind: "message", message: input.message })?.effects;
        const isTaken = effects?.some(({ kind }) => kind === "install-snapshot");
        if (isTaken && input.restored !== null) applier.expect(input.restored);
        return applier.snapshots.arrived(input.message.snapshot, input.bytes ?? 0);
      }
      case "hint":
        return void this.#parts.stepper.take(input);
      case "written":
        return this.#written();
      case "excluded":
        return participant.withdraw("quarantined", input.why);
      case "stopping":
        batcher.propose();
        return judge.stop(input.done);
      case "wake":
        return;
      default:
        return applier.take(input, now);
    }
  }

  #admits(message: Message): boolean {
    const { participant, count, lastHeard, batcher, now } = this.#parts;
    if (message.kind === "timeout-now-request" && !participant.may("campaign")) return false;
    const reason = this.nonMemberReason(message);
    if (reason !== null) {
      count(reason);
      return false;
    }
    lastHeard.heard(message.from, now);
    batcher.heard(message);
    return true;
  }

  #written(): void {
    const { diskWatch, announcements, stepper, applier, awake, now } = this.#parts;
    const slow = diskWatch.writeEnds(now, awake.now);
    if (slow?.cause === "disk") announcements.slowWrite(slow.ms, now);
    if (slow?.cause === "event-loop") announcements.blockedWrite(slow.ms, now);
    stepper.take({ kind: "written" });
    if (this.#writingBase !== null) applier.snapshots.written(this.#writingBase);
  }

  #stepped({ event, state, effects }: KernelStep): void {
    const { identityProposer, count, participant, judge, membershipWatch } = this.#parts;
    identityProposer?.stepped(state);
    count("kernel_steps");
    for (const effect of effects) {
      if (effect.kind === "ignored" && effect.reason === "conflicts-with-committed") {
        if (event.kind === "message") participant.contradicted(event.message, effect.detail);
      }
    }
    judge.stepped(state);
    this.#parts.lastHeard.stepped(state, this.#parts.now);
    membershipWatch.stepped(state);
  }

  #finishBatch(): void {
    const parts = this.#parts;
    const { participant, batcher, stepper, applier } = parts;
    participant.noteDisk(parts.diskWatch.hanging(parts.awake.now));
    batcher.propose();
    batcher.change();
    batcher.read();
    // Messages are handled before timers, so that no timeout fires spuriously.
    stepper.take({ kind: "tick", mayCampaign: participant.may("campaign") });
    this.#carryOut();
    parts.replicaWatch.finishBatch();
    parts.diskHandover.finishBatch();
    if (parts.options.admission?.takeSnapshotRequest(applier.replica.at.index)) {
      applier.snapshots.request(() => {});
    }
    if (batcher.hasWaitingProposals) batcher.propose();
    if (stepper.hasReady) this.#carryOut();
    parts.judge.finishBatch(batcher.pending);
    parts.membershipWatch.finishBatch();
    this.#expireRequests();
    stepper.performRest();
    if (participant.may("serve")) parts.announcements.at(parts.state);
  }

  #expireRequests(): void {
    const { batcher, timeouts, awake, state, applier, hears, io } = this.#parts;
    if (batcher.pending === 0 || !timeouts.isDue(awake.now)) return;
    const appliedIndex = applier.replica.at.index;
    timeouts.observe({ state, appliedIndex, hears, isReadingFor: io.isReadingFor }, awake.now);
    batcher.expire(timeouts);
  }

  #carryOut(): void {
    const { stepper, applier, judge } = this.#parts;
    stepper.performReady();
    applier.serve(judge.leadership);
    if (applier.replica.isPaused) judge.record("paused");
    if (stepper.hasReady) this.#carryOut();
  }

  #perform(action: Action): void {
    const { participant, io, step, applier, judge, count, membershipWatch } = this.#parts;
    // The server may have withdrawn earlier in this batch.
    if (!participant.may("run")) return;
    switch (action.kind) {
      case "persist":
        return this.#write(action);
      case "send":
        if (participant.may("send")) io.send(action.message);
        return;
      case "send-snapshot":
        if (participant.may("send") && applier.mayReveal()) io.sendSnapshot(action.message);
        else step({ kind: "snapshot-failed", ...transferOf(action.message) });
        return;
      case "apply":
        for (const entry of action.entries) this.#apply(entry);
        return;
      case "install-snapshot":
        this.#configured(action.snapshot.lastIndex, action.snapshot.configuration);
        return applier.install(action.snapshot, judge.leadership);
      case "reject":
        // Its commands are proposed again, one by one.
        if (action.request === "propose-batch") return;
        return count(`rejected_${action.reason}`);
      case "removed":
        return membershipWatch.removed(action.index);
      case "ignored":
        return count(`ignored_${action.reason}`);
    }
  }

  #write(write: PersistEffect): void {
    const { participant, diskWatch, count, io, awake, now } = this.#parts;
    // After a restart, a directory with a write would pass for that of a member.
    assert(participant.may("persist"), "a blank server never persists");
    this.#writingBase = write.snapshot;
    diskWatch.writeBegins(now, awake.now);
    count("writes");
    count("entries_written", write.entries.length);
    io.write(write);
  }

  #apply(entry: Entry): void {
    const { index, payload } = entry;
    if (payload.kind === "configuration") this.#configured(index, payload.configuration);
    this.#parts.identityProposer?.applied(entry);
    this.#parts.applier.apply(entry);
  }

  #configured(index: LogIndex, configuration: Configuration): void {
    this.#parts.members.commit(configuration);
    this.#parts.options.admission?.knowsConfigurationAt(index);
  }
}
