/** Makes the parts of one server, and connects them. `driver.ts` says when each has its turn. */
import type { KernelStep } from "../../host/index.ts";
import { rejectionOf } from "../../host/requests.ts";
import { configurationOf, type Event, type ServerId, type State } from "../../kernel/index.ts";
import { IdentityProposer } from "../identity/identity-proposer.ts";
import type { LogFunction } from "../interfaces/log.ts";
import { Announcements } from "./announcements.ts";
import { Applier, type ApplierHost } from "./applier.ts";
import { AwakeClock } from "./awake-clock.ts";
import { DiskHandover } from "./disk-handover.ts";
import { DiskWatch } from "./disk-watch.ts";
import type { Boot, DriverOptions, Host } from "./host.ts";
import { Judge } from "./judge.ts";
import { LastHeard } from "./last-heard.ts";
import { Members } from "./members.ts";
import { MembershipWatch } from "./membership-watch.ts";
import { Participant } from "./participant.ts";
import { QuorumProbe } from "./quorum-probe.ts";
import { ReplicaWatch } from "./replica-watch.ts";
import { RequestBatcher } from "./request-batcher.ts";
import { RequestTimeouts } from "./request-timeouts.ts";
import { Stepper, type StepperHost } from "./stepper.ts";
import { validateRequest } from "./validate-request.ts";

export class Parts<S, R> {
  readonly options: DriverOptions<S, R>;
  readonly io: Host;
  readonly log: LogFunction;
  readonly participant: Participant<S, R>;
  readonly stepper: Stepper<S, R>;
  readonly batcher: RequestBatcher<S, R>;
  readonly applier: Applier<S, R>;
  readonly judge: Judge<S, R>;
  readonly identityProposer: IdentityProposer | null;
  readonly members: Members;
  readonly announcements: Announcements;
  readonly diskWatch: DiskWatch;
  readonly diskHandover: DiskHandover<S, R>;
  readonly membershipWatch: MembershipWatch<S, R>;
  readonly replicaWatch: ReplicaWatch<S, R>;
  readonly lastHeard: LastHeard;
  readonly awake: AwakeClock;
  readonly timeouts: RequestTimeouts;
  readonly counters: Record<string, number> = {};
  /** The time of the current batch. */
  now: number;

  constructor(
    options: DriverOptions<S, R>,
    io: Host,
    boot: Boot<S>,
    driver: Pick<StepperHost, "stepped" | "perform">,
  ) {
    const { config, timing, admission } = options;
    this.options = options;
    this.io = io;
    this.log = io.log ?? (() => {});
    this.now = boot.now;
    this.participant = new Participant(this);
    const stepperHost: StepperHost = {
      ...driver,
      now: () => this.now,
      mayStep: () => this.participant.may("run"),
    };
    this.stepper = new Stepper(options, stepperHost, boot);
    this.members = new Members(options.peerRegistry);
    this.announcements = new Announcements(config.id, this.log, options.onLeader ?? (() => {}));
    this.lastHeard = new LastHeard(timing, boot.now);
    this.awake = new AwakeClock(timing, boot.now);
    this.timeouts = new RequestTimeouts(config.id, timing);
    this.batcher = this.#newBatcher();
    this.identityProposer = admission ? new IdentityProposer(admission) : null;
    this.applier = this.#newApplier(boot);
    this.judge = this.#newJudge();
    this.diskWatch = new DiskWatch(timing.electionTimeout);
    this.diskHandover = new DiskHandover(this);
    this.membershipWatch = new MembershipWatch(this);
    this.replicaWatch = new ReplicaWatch(this);
  }

  get state(): State {
    return this.stepper.state;
  }

  readonly step = (event: Event): KernelStep | undefined => {
    if (event.kind === "transfer-leadership") this.judge.record("periodic");
    return this.stepper.step(event);
  };

  /** Fails all pending requests, because the server may never be able to answer them. */
  readonly abandon = (reason: string): void => {
    this.announcements.withdrawn();
    this.applier.abandon(reason);
    this.batcher.abandon(reason);
  };

  readonly count = (name: string, by = 1): void => {
    this.counters[name] = (this.counters[name] ?? 0) + by;
  };

  readonly hears = (peer: ServerId): boolean =>
    this.lastHeard.silentMs(peer, this.now) <= 2 * this.options.timing.electionTimeout;

  #newBatcher(): RequestBatcher<S, R> {
    const { maxRequests, machine, config, timing } = this.options;
    const { maxCommandChars = Number.POSITIVE_INFINITY } = this.options;
    return new RequestBatcher(
      {
        maxRequests,
        maxCommandChars,
        maxWaitingChars: config.maxUncommittedChars,
        oversizeReason: (command) => this.#oversizeReason(command),
        quorumProbe: new QuorumProbe(config, timing.electionTimeout, () => this.now),
        state: () => this.state,
        now: () => this.awake.now,
        validate: (request) =>
          validateRequest(request, machine) ??
          this.members.validate(request, configurationOf(this.state)),
        takeSnapshot: (answer) => this.applier.snapshots.request(answer),
        beforeProposing: () => this.identityProposer?.register(this.state, this.#proposeRecord),
        beforeTransfer: () => this.judge.record("periodic"),
        admit: (proposals) => this.judge.admit(proposals, this.now),
        count: (name, by) => this.count(name, by),
      },
      this.stepper,
    );
  }

  #newApplier(boot: Boot<S>): Applier<S, R> {
    const host: ApplierHost<S, R> = {
      stepper: this.stepper,
      participant: this.participant,
      log: this.log,
      state: () => this.state,
      saveSnapshot: (...given) => this.io.saveSnapshot(...given),
      snapshotFiles: this.io.snapshotFiles,
      compact: (lastIndex) => void this.step({ kind: "snapshot-taken", lastIndex }),
      readSnapshot: (snapshot) => this.io.readSnapshot?.(snapshot),
      pacing: this.io.pacing,
      now: () => this.now,
      canJudge: () => this.judge.recorder.canJudge,
      hears: this.hears,
      count: (name) => this.count(name),
      onApplied: (state) => this.#notifyApplied(state),
    };
    return new Applier(this.options, host, boot);
  }

  #newJudge(): Judge<S, R> {
    const { config, admission, reporting } = this.options;
    const noId = admission && reporting?.mayMeetEarlierReleases ? null : undefined;
    return new Judge(this.options, this.applier, {
      propose: this.#proposeRecord,
      log: this.log,
      state: () => this.state,
      canCarry: (text) => text.length <= config.maxCommandChars && !this.#oversizeReason(text),
      clusterId: () => this.identityProposer?.clusterIdIn(this.state.currentTerm) ?? noId,
    });
  }

  readonly #proposeRecord = (command: string): boolean => {
    const step = this.step({ kind: "propose", command });
    return step !== undefined && rejectionOf(step) === undefined;
  };

  /** A server that leads alone sends no entry, so every command fits. */
  #oversizeReason(command: string): string | null {
    const { config, oversizeReason } = this.options;
    const reason = oversizeReason?.(command) ?? null;
    if (reason === null || this.state.role.kind !== "leader") return reason;
    return this.state.role.peers.some(({ id }) => id !== config.id) ? reason : null;
  }

  /** Each server of a cluster may throw at the same entry, so none stops for it. */
  #notifyApplied(state: S): void {
    const isGood = this.announcements.callBack("onApplied", () => this.options.onApplied(state));
    if (!isGood) this.count("callbacks_failed");
  }
}
