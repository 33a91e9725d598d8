/**
 * Lets the replica compare and report, and acts if it has diverged, can give no image, or waits
 * long for its disk.
 */
import { baseIndex, configurationOf, type Event, type ServerId } from "../../kernel/index.ts";
import { Stopped } from "../interfaces/server.ts";
import type { AwakeClock } from "./awake-clock.ts";
import type { Judge } from "./judge.ts";
import { successorOf } from "./leadership-transfer.ts";
import type { ParticipantHost } from "./participant.ts";
import { fullStatus, type StatusSources } from "./status.ts";

export interface ReplicaWatchHost<S, R> extends ParticipantHost<S, R>, StatusSources<S, R> {
  readonly awake: AwakeClock;
  readonly hears: (peer: string) => boolean;
  readonly judge: Judge<S, R>;
  readonly step: (event: Event) => unknown;
}

/** In election timeouts. */
const LONGEST_PAUSE = 256;
const PATIENCE_WITH_DISK = 5;

/** One wait of the replica for its disk. The times are those of the `AwakeClock`. */
interface DiskWait {
  readonly since: number;
  nextTransferAt: number;
  transfers: number;
}

export class ReplicaWatch<S, R> {
  readonly #host: ReplicaWatchHost<S, R>;
  #isAnnounced = false;
  /** When a leader that has diverged may next try a leadership transfer. */
  #nextTransferAt = 0;
  #transfersForImages = 0;
  #isMakingRoom = false;
  #diskWait: DiskWait | null = null;

  constructor(host: ReplicaWatchHost<S, R>) {
    this.#host = host;
  }

  finishBatch(): void {
    const { applier, judge, participant, now } = this.#host;
    const { monitor } = applier;
    if (monitor.settle(this.#host.state, now)) judge.recorder.tick(now);
    judge.recordSuccesses(now);
    const why = monitor.divergence;
    participant.note("diverged", why);
    if (this.#isAnnounced !== (why !== null)) this.#announce(why);
    if (why !== null) this.#handOver();
    else if (monitor.takeSealing()) applier.snapshots.request(() => {});
    const images = this.#host.options.disk?.images;
    if (images?.look()) this.#makeRoom();
    if (images?.isBroken) this.#handOverForImage();
    if (applier.awaitsDisk) this.#handOverForDisk();
    else this.#diskWait = null;
  }

  /** A snapshot without an image replaces the one that has it. */
  #makeRoom(): void {
    if (this.#isMakingRoom) return;
    this.#isMakingRoom = true;
    this.#host.applier.snapshots.request(() => {
      this.#isMakingRoom = false;
    });
  }

  /** The others may give no image either. So it tries them in turn, and ever more rarely. */
  #handOverForImage(): void {
    const { state, options, now, step, hears } = this.#host;
    if (state.role.kind !== "leader" || now < this.#nextTransferAt) return;
    const peers = state.role.peers.filter(({ id }) => id !== options.config.id && hears(id));
    const base = baseIndex(state.log);
    if (!peers.some((it) => it.mode === "snapshot" || it.nextIndex <= base)) return;
    const to = this.#successorInTurn(this.#transfersForImages);
    if (to === undefined) return;
    const timeouts = Math.min(2 ** ++this.#transfersForImages, LONGEST_PAUSE);
    this.#nextTransferAt = now + timeouts * options.timing.electionTimeout;
    step({ kind: "transfer-leadership", to });
  }

  /**
   * Such a leader serves nobody, though its log may work. It does not withdraw, as for a write that
   * hangs: the disk may only be slow, and a quorum may need this server's log.
   */
  #handOverForDisk(): void {
    const { options, awake, step, log } = this.#host;
    const { electionTimeout } = options.timing;
    const patience = PATIENCE_WITH_DISK * electionTimeout;
    this.#diskWait ??= { since: awake.now, nextTransferAt: awake.now + patience, transfers: 0 };
    const wait = this.#diskWait;
    if (awake.now < wait.nextTransferAt) return;
    const to = this.#successorInTurn(wait.transfers);
    if (to === undefined) return;
    const timeouts = Math.min(2 ** ++wait.transfers, LONGEST_PAUSE);
    wait.nextTransferAt = awake.now + timeouts * electionTimeout;
    const why = `it has waited ${Math.floor(awake.now - wait.since)} ms for a snapshot on its disk`;
    log("warn", "disk", `transfers leadership to ${to}: ${why}`);
    step({ kind: "transfer-leadership", to });
  }

  /** One of the voters that answer and need no snapshot. None if this server does not lead. */
  #successorInTurn(turn: number): ServerId | undefined {
    const { state, options, hears } = this.#host;
    if (state.role.kind !== "leader") return undefined;
    const { voters } = configurationOf(state);
    const able = state.role.peers
      .filter(({ id }) => id !== options.config.id && voters.includes(id) && hears(id))
      .filter(({ matchIndex }) => matchIndex >= baseIndex(state.log));
    return able[turn % able.length]?.id;
  }

  #announce(why: string | null): void {
    const { options, log, abandon, applier, io } = this.#host;
    this.#isAnnounced = why !== null;
    if (why === null) {
      log("info", "diverged", "serves again: it has the state of the others");
      options.subscriptions?.suspend(null);
      return;
    }
    log("error", "diverged", `serves nobody: ${why}`);
    options.subscriptions?.suspend(new Stopped({ message: why }));
    abandon(why);
    // A restart would forget that the machine's files have a command that has failed.
    const { contradiction } = applier.replica.state;
    if (contradiction !== null && options.disk) io.quarantine?.(contradiction);
  }

  #handOver(): void {
    const { applier, options, now, step } = this.#host;
    if (now < this.#nextTransferAt) return;
    const status = fullStatus(this.#host);
    const peers = status.peers.filter(
      ({ id }) => applier.monitor.recent(id, now)?.health === "sound",
    );
    const to = successorOf({ ...status, peers });
    if (to === null) return;
    this.#nextTransferAt = now + options.timing.electionTimeout;
    step({ kind: "transfer-leadership", to });
  }
}
