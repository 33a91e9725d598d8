/**
 * What the servers of one cluster share: their program, their network, and the history that they
 * must agree on. A run has more than one for a restore, or for copies of disks.
 */

import type { Configuration, LogIndex, ServerId } from "../../kernel/index.ts";
import { checksumOf } from "../../shell/base/checksum.ts";
import { withNames } from "../../shell/base/names.ts";
import { byValue } from "../../state-machine/snapshot-value.ts";
import { versionOf } from "../../state-machine/version.ts";
import type { Machine, MachineChecker } from "../machine-checker.ts";
import { Network } from "../world/network.ts";
import { CommittedLog } from "./committed-log.ts";
import { type Expected, MachineWatch } from "./machine-watch.ts";
import type { Release } from "./outer-machine.ts";
import type { Program } from "./settings.ts";
import type { Stage } from "./stage.ts";

export interface ClusterOptions {
  readonly stage: Stage;
  readonly checker: MachineChecker<unknown, unknown>;
  readonly hasEarlierMachine: boolean;
  readonly program: Program;
  readonly name: string;
  readonly founders: readonly ServerId[];
  /** Its servers begin with the earlier release of their program. */
  readonly hasUpgrade: boolean;
  /** Its operator calls `addMember` and the like, never `setPeers`, and never renews `members`. */
  readonly replicatesAddresses?: boolean;
  /** The entry after which a restored cluster begins, and its state there. */
  readonly origin?: { readonly index: LogIndex; readonly state: Expected };
}

const FIRST_PORT = 9100;

export abstract class Cluster {
  readonly options: ClusterOptions;
  readonly stage: Stage;
  readonly program: Program;
  readonly name: string;
  readonly hasEarlierMachine: boolean;
  readonly latest: Machine<unknown>;
  /** That of the program's later release. */
  readonly version: number;
  readonly log: CommittedLog;
  readonly machines: MachineWatch;
  network: Network;
  /** The names of all servers that it ever had. */
  readonly names: ServerId[];
  /** How often each server has moved to another port. */
  readonly moves: Map<ServerId, number> = new Map();
  deploysEarlier: boolean;
  /** Counts the changes of the program's text that keep its behaviour. */
  build = 0;
  /** Something begins that commands could disturb, so now is the time for some. */
  sendLoad: () => void = () => {};
  /** Is told of a server that has stored a cut of its log, or installed a snapshot. */
  ambush: ((id: ServerId) => void) | null = null;
  /** Draws whether a call of a client or of the load goes through `server.session()`. */
  readonly usesSession: () => boolean;
  /** The checksums by which the log names the builds of the later release. */
  readonly #laterSources = new Set<string>();
  readonly #onDisk = new Set<LogIndex>();
  readonly #exempt = new Set<LogIndex>();

  constructor(options: ClusterOptions) {
    const { stage, program, founders, origin } = options;
    this.options = options;
    this.stage = stage;
    this.program = program;
    this.name = options.name;
    this.hasEarlierMachine = options.hasEarlierMachine;
    this.deploysEarlier = options.hasUpgrade;
    this.latest = options.checker.machineForServer();
    this.version = versionOf(this.latest) + Number(program.raisesVersion);
    this.network = new Network(stage.injector);
    this.log = new CommittedLog(stage, founders, origin?.index ?? 0, program.maxSessions);
    const { initial } = this.latest;
    const view = { state: initial, text: byValue(this.latest.snapshot(initial)) };
    const first = origin?.state ?? { last: 0, scratches: 0, view };
    this.machines = new MachineWatch(stage, this.log, program, first);
    this.names = [...founders];
    const chance = stage.chance("sessions");
    const share = chance.pick([0, 0, 0.3, 0.9]);
    this.usesSession = () => chance.happens(share);
  }

  /** The servers that the operator has not retired. */
  abstract get ids(): readonly ServerId[];

  /** As last committed, by name. */
  get members(): Configuration {
    return withNames(this.log.membersAt(this.log.lastIndex));
  }

  addresses(ids: readonly ServerId[]): Map<ServerId, string> {
    return new Map(ids.map((id) => [id, this.addressOf(id)]));
  }

  addressOf(id: ServerId, moves = this.moves.get(id) ?? 0): string {
    return `127.0.0.1:${FIRST_PORT + 100 * moves + Number(id.slice(1))}`;
  }

  releaseFor(
    { isEarlier, faults }: Pick<Release, "isEarlier" | "faults">,
    onAttempt: Release["onAttempt"],
  ): Release {
    const { checker } = this.options;
    const isOther = isEarlier && this.hasEarlierMachine;
    const inner = isOther ? checker.earlierMachineForServer() : checker.machineForServer();
    const version = isEarlier ? versionOf(inner) : this.version;
    const source = `build ${this.build} of the ${isEarlier ? "earlier" : "later"} release`;
    if (!isEarlier) this.#laterSources.add(checksumOf(source));
    return {
      source,
      throwsAt: (index) => this.#throwsAt(index, isEarlier),
      program: this.program,
      inner,
      originalOf: (response) => checker.originalOf(response),
      isEarlier,
      hasTwoMachines: this.hasEarlierMachine,
      version,
      faults,
      onAttempt,
      onCapture: () => this.sendLoad(),
    };
  }

  /**
   * The manual's limit: without a new `version`, a successor that throws at an open command revokes
   * a success. So the earlier release does not throw at a command that is left without an outcome
   * record, if the later one may have answered it or has it on a disk.
   */
  #throwsAt(index: LogIndex, isEarlier: boolean): boolean {
    if (!isEarlier) {
      if (this.program.form === "stored") this.#onDisk.add(index);
      return false;
    }
    const judge = this.log.judgeOfAbandoned(index);
    const mayBeAnswered = judge?.isPrompt && this.#laterSources.has(judge.source);
    if (mayBeAnswered || (judge && this.#onDisk.has(index))) this.#exempt.add(index);
    return !this.#exempt.has(index);
  }
}
