/** Lets the replica compare and report, and acts if it has diverged or can give no image. */
import { baseIndex, type Event } from "../../kernel/index.ts";
import { Stopped } from "../interfaces/server.ts";
import type { Judge } from "./judge.ts";
import { ableSuccessors, successorOf, TransferBackoff } from "./leadership-transfer.ts";
import type { ParticipantHost } from "./participant.ts";
import { fullStatus, type StatusSources } from "./status.ts";

export interface ReplicaWatchHost<S, R> extends ParticipantHost<S, R>, StatusSources<S, R> {
  readonly hears: (peer: string) => boolean;
  readonly judge: Judge<S, R>;
  readonly step: (event: Event) => unknown;
}

export class ReplicaWatch<S, R> {
  readonly #host: ReplicaWatchHost<S, R>;
  #isAnnounced = false;
  /** When a leader that has diverged may next try a leadership transfer. */
  #nextTransferAt = 0;
  readonly #imageBackoff = new TransferBackoff();
  #isMakingRoom = false;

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
  }

  /** A snapshot without an image replaces the one that has it. */
  #makeRoom(): void {
    if (this.#isMakingRoom) return;
    this.#isMakingRoom = true;
    this.#host.applier.snapshots.request(() => {
      this.#isMakingRoom = false;
    });
  }

  #handOverForImage(): void {
    const { state, options, now, step, hears } = this.#host;
    if (state.role.kind !== "leader" || now < this.#nextTransferAt) return;
    const peers = state.role.peers.filter(({ id }) => id !== options.config.id && hears(id));
    const base = baseIndex(state.log);
    if (!peers.some((it) => it.mode === "snapshot" || it.nextIndex <= base)) return;
    const attempt = this.#imageBackoff.next(ableSuccessors(options.config.id, state, hears));
    if (attempt === null) return;
    const { to, timeouts } = attempt;
    this.#nextTransferAt = now + timeouts * options.timing.electionTimeout;
    step({ kind: "transfer-leadership", to });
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
