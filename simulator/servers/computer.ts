/** The computer of one server: its disk, clock and settings, and the process that runs on it. */
import { recover, type ServerId, step } from "../../kernel/index.ts";
import type { KernelCode } from "../system-under-test.ts";
import { Clock } from "../world/clock.ts";
import type { Settled } from "../world/guest.ts";
import { Process } from "../world/process.ts";
import { type Shell, sandbox } from "../world/sandbox.ts";
import type { Cluster } from "./cluster.ts";
import { FaultyDrive } from "./drive.ts";
import type { MachineFaults } from "./outer-machine.ts";
import { ServerRun } from "./server-run.ts";
import { drawSettings, type Settings } from "./settings.ts";
import type { Script } from "./stage.ts";
import { DATA, MACHINE, segmentsOn, type Volume, volumeWith } from "./volume.ts";

/** `kill` leaves all that the process wrote. The others cut the power. */
export type Ending = "kill" | "lost" | "torn";

/** Something is wrong with a server that only its operator can mend. */
export interface Mistake {
  readonly kind: "disk" | "members" | "state";
  /** Its own disk, if that still exists. */
  readonly own?: Volume | undefined;
  /** The operator does not look before this time. */
  readonly noticedAt: number;
}

/** Wall clocks differ by up to so many milliseconds. */
const CLOCK_ERROR = 60_000;

export class Computer {
  readonly id: ServerId;
  readonly site: Cluster;
  readonly clock: Clock;
  readonly drive: FaultyDrive;
  readonly faults: MachineFaults = { givesNoSnapshot: false, skews: null, applyMs: 0 };
  volume: Volume;
  settings: Settings;
  /** Its option `members`, if that is not the list of all servers. */
  members: readonly ServerId[] | null = null;
  /** The addresses with which it was first started, if its operator never renews them. */
  firstPeers: ReadonlyMap<ServerId, string> | null = null;
  /** Its option `listen`. */
  listen: string | null = null;
  joins = false;
  /** The operator is bringing its name back with an empty disk. */
  isReturning = false;
  isEarlier: boolean;
  mistake: Mistake | null = null;
  /** How many faults and procedures keep it from starting. */
  holds = 0;
  run: ServerRun | null = null;

  constructor(site: Cluster, id: ServerId) {
    const chance = site.stage.chance(`settings of ${id}`);
    this.id = id;
    this.site = site;
    this.clock = new Clock(chance.below(CLOCK_ERROR));
    this.drive = new FaultyDrive(site.stage, id);
    this.settings = drawSettings(site.stage, site.program, chance);
    this.isEarlier = site.deploysEarlier;
    this.volume = volumeWith([DATA, MACHINE].filter(() => chance.happens(0.25)));
  }

  /** Starts its server, unless that runs or is held. */
  start(): void {
    if (this.run !== null || this.holds > 0) return;
    this.site.network.dark.delete(this.id);
    this.drive.hasFailed = false;
    this.drive.wasSlow = false;
    this.run = new ServerRun(this);
  }

  /** Ends its process at once. A task that is under way goes on with a disk that nobody reads. */
  end(how: Ending): void {
    const { stage, network } = this.site;
    const { volume } = this;
    const chance = stage.chance(`power of ${this.id}`);
    const share = (): number => (how === "lost" ? 0 : chance.pick([0, 1, chance.next()]));
    volume.disk = how === "kill" ? volume.disk.copy() : volume.disk.afterPowerCut(share);
    const lost = how === "torn" && stage.bugs.writesInPlace && segmentsOn(volume.disk).at(-1);
    if (lost) volume.disk.link(lost, null);
    if (how !== "kill") network.dark.add(this.id);
    this.run?.process.end(how !== "kill");
    this.run = null;
  }

  /** Keeps it down while `work` runs, and then starts it. */
  *downFor(how: Ending | "stop", work: () => Script | undefined): Script {
    this.holds++;
    if (how === "stop" && this.run !== null) yield* this.run.stop();
    this.end(how === "stop" ? "kill" : how);
    yield* work() ?? [];
    this.holds--;
    this.start();
  }

  newProcess(kernel: KernelCode, onSend: (bytes: Buffer) => void, drive = this.drive): Process {
    const { stage, network } = this.site;
    const process = new Process({
      name: this.id,
      events: stage.events,
      clock: this.clock,
      disk: this.volume.disk,
      drive,
      network,
      kernel,
      random: stage.chance(`process of ${this.id}`).next,
      scratchFile: () => stage.scratchFile(),
      runMicrotasks: sandbox().runMicrotasks,
      onUncaught: (error) => stage.find("Servers Run", `${this.id} dies of ${error}`),
      onSend,
    });
    stage.processes.push(process);
    return process;
  }

  /** Runs a command of the operator in a process of its own, which no fault hits. It must work. */
  *tool<A>(name: string, work: (shell: Shell) => Promise<A> | A): Script<A> {
    const { stage } = this.site;
    const { shell } = sandbox();
    const process = this.newProcess({ step, recover }, () => {}, new FaultyDrive(stage, name));
    const outcomes: Settled<A>[] = [];
    const done = (it: Settled<A>): void => {
      if ("error" in it) stage.find("Servers Run", `${name} fails on ${this.id}: ${it.error}`);
      outcomes.push(it);
    };
    process.after(0, () => shell.settle(() => work(shell), done));
    yield* stage.expect(() => outcomes.length === 0 && `${name} does not end on ${this.id}`);
    process.end(false);
    return (outcomes[0] as { readonly value: A }).value;
  }
}
