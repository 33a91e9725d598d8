/**
 * Looks at each server, and does what its message says, by the manual's table. A message without a
 * cause in this run is a finding, and so is one whose ways out do not fit its cause.
 */
import { isMember, type LogIndex } from "../../kernel/index.ts";
import type { WayOut } from "../../shell/base/codes.ts";
import { type ErrorCode, tagOfMessage, WAYS_OUT } from "../../shell/base/codes.ts";
import { withNames } from "../../shell/base/names.ts";
import { checkRunning } from "./bounds.ts";
import { takeSnapshot } from "./calls.ts";
import type { Computer } from "./computer.ts";
import { bringBack, replace } from "./membership.ts";
import { NO_SNAPSHOT } from "./outer-machine.ts";
import type { Site } from "./site.ts";
import type { Script } from "./stage.ts";
import { emptyVolume } from "./volume.ts";

const ROUND_MS = 100;
/** An alarm outlasts its cause by ten seconds, of a clock that may drift or sleep. */
const AFTERMATH_MS = 15_000;

const ABOUT_PEERS: readonly ErrorCode[] = ["refused-peer", "settings-differ", "states-differ"];
const ACCUSATIONS: readonly ErrorCode[] = ["wrong-directory", "old-copy", "conflicting-logs"];
const OF_FOUNDERS: readonly ErrorCode[] = ["refused-peer", "settings-differ", "wrong-directory"];
const OF_RETURNS: readonly ErrorCode[] = ["wrong-directory", "not-a-member"];

/** Returns false if this way out does not fit what has happened to the server. */
type Remedy = (computer: Computer, message: string) => boolean;

export function* deploy(computer: Computer, isEarlier: boolean, how: "stop" | "kill"): Script {
  if (computer.isEarlier === isEarlier) return;
  const { stage } = computer.site;
  computer.isEarlier = isEarlier;
  if (isEarlier) stage.trace(`${computer.id} is rolled back`, "rollbacks");
  else stage.trace(`${computer.id} is upgraded`, "upgrades");
  yield* computer.downFor(how, () => undefined);
}

export class Operator {
  readonly #site: Site;

  constructor(site: Site) {
    this.#site = site;
  }

  *rounds(): Script {
    for (;;) {
      for (const computer of this.#site.computers) this.#look(computer);
      yield ROUND_MS;
    }
  }

  #look(computer: Computer): void {
    const { stage, mistakes } = this.#site;
    if (computer.mistake !== null) mistakes.set(computer.mistake.kind, stage.now);
    if (computer.isReturning) mistakes.set("disk", stage.now);
    computer.start();
    const { run } = computer;
    if (run === null || run.isStopping || run.process.isStalled) return;
    if (run.failure !== null) return this.#attend(computer, run.failure);
    const { status } = run;
    if (status === undefined || status.role === "stopped") return;
    checkRunning(run, status);
    run.listeners.check(status);
    const alarm = status.alarms?.find((it) => !this.#mayWait(computer, it));
    const message = status.trouble ?? run.complaint ?? alarm;
    if (message !== undefined) return this.#attend(computer, message);
    if (status.removedAt !== null && status.lastIndex > 0 && !computer.isReturning)
      this.#removed(computer, status.removedAt);
    if (!this.#site.deploysEarlier) stage.spawn(deploy(computer, false, "stop"));
  }

  #removed(computer: Computer, index: LogIndex): void {
    const { log, stage } = this.#site;
    const has = (at: LogIndex): boolean => isMember(withNames(log.membersAt(at)), computer.id);
    if (has(index) && has(log.lastIndex)) {
      return stage.find("Servers Run", `${computer.id} is a member, but says that it was removed`);
    }
    if (has(log.lastIndex) || !log.configurations.some((it) => has(it.index))) return;
    stage.trace(`${computer.id} says that it was removed, and is stopped`);
    this.#site.retire(computer);
  }

  #attend(computer: Computer, message: string): void {
    const { stage } = this.#site;
    if (this.#mayWait(computer, message)) return;
    const code = tagOfMessage(message);
    const ways: readonly WayOut[] = code ? WAYS_OUT[code] : [];
    if (ways.some((way) => this.#remedies[way]?.(computer, message))) return;
    const why =
      ways.length > 0 ? "has no cause for this, or its way out does not fit" : "names no way out";
    stage.find("Servers Run", `${computer.id} ${why}: ${message}`);
  }

  #mayWait({ mistake, run, isReturning }: Computer, message: string): boolean {
    const { mistakes, stage, forgotJoinAt } = this.#site;
    const code = tagOfMessage(message);
    if (code === undefined || WAYS_OUT[code].length === 0) return false;
    if (isReturning && OF_RETURNS.includes(code)) return true;
    if (mistake !== null) return stage.now < mistake.noticedAt;
    // A healthy server complains of its peer, or is left without a quorum by it.
    const isAccused = ACCUSATIONS.includes(code) && run?.failure === null && !run.wasExcluded;
    if (!ABOUT_PEERS.includes(code) && !isAccused) return false;
    // Servers without `join` take each other for founders, until the cluster reaches them.
    if (OF_FOUNDERS.includes(code) && stage.now < forgotJoinAt + AFTERMATH_MS) return true;
    const isOfState = code === "states-differ";
    const recent = [...mistakes].filter(([, at]) => stage.now < at + AFTERMATH_MS);
    return recent.some(([kind]) => (kind === "state") === isOfState);
  }

  readonly #remedies: Partial<Record<WayOut, Remedy>> = {
    wait: ({ drive }) => drive.wasSlow,
    "add-member": ({ id }) => !this.#site.options.founders.includes(id),
    join: (computer) => this.#join(computer),
    "ask-peer": ({ mistake }) => mistake !== null,
    restart: (computer) => this.#restart(computer),
    "mend-disk": (computer) => this.#mendDisk(computer),
    "own-directory": (computer) => this.#mountOwn(computer),
    "same-members": ({ mistake }) => mistake?.kind === "members" && this.#emptyAll(),
    "empty-all": ({ mistake }) => mistake !== null && this.#emptyAll(),
    "right-code": (computer) => this.#runRightCode(computer),
    "take-snapshot": (computer, message) => this.#takeSnapshot(computer, message),
    replace: (computer) => this.#replace(computer),
  };

  #join(computer: Computer): boolean {
    const { options, stage } = this.#site;
    if (computer.joins || computer.mistake || options.founders.includes(computer.id)) return false;
    stage.trace(`${computer.id} refuses, and is started with join`);
    computer.end("kill");
    computer.volume = emptyVolume();
    computer.joins = true;
    this.#site.forgotJoinAt = stage.now;
    return true;
  }

  #restart(computer: Computer): boolean {
    if (!computer.run?.lacksInitial || computer.run.failure === null) return false;
    this.#site.stage.trace(`${computer.id} cannot rebuild its state, and is restarted`);
    computer.end("kill");
    return true;
  }

  #mendDisk(computer: Computer): boolean {
    if (!computer.drive.hasFailed) return false;
    if (computer.drive.fullness > 0) return true;
    const { stage } = this.#site;
    stage.trace(`${computer.id} has stopped for its disk, which is mended`, "disks mended");
    stage.spawn(computer.downFor("stop", () => undefined));
    return true;
  }

  #takeSnapshot(computer: Computer, message: string): boolean {
    if (!message.includes(NO_SNAPSHOT) && !computer.drive.hasFailed) return false;
    if (!computer.faults.givesNoSnapshot) this.#site.stage.spawn(takeSnapshot(computer));
    return true;
  }

  #mountOwn(computer: Computer): boolean {
    const own = computer.mistake?.own;
    if (own === undefined) return false;
    this.#site.stage.trace(`${computer.id} refuses, and gets its own disk back`, "disks put back");
    computer.end("kill");
    computer.volume = own;
    computer.mistake = null;
    own.flaw = null;
    // After a swap, another server has that disk.
    const other = this.#site.computers.find((it) => it !== computer && it.volume === own);
    return other === undefined || this.#mountOwn(other);
  }

  #emptyAll(): boolean {
    const { stage, log, computers } = this.#site;
    if (log.hasTerm) return false;
    stage.trace("all servers get empty directories and the same members", "foundings repeated");
    for (const computer of computers) {
      computer.end("kill");
      computer.volume = emptyVolume();
      computer.members = null;
      computer.mistake = null;
    }
    return true;
  }

  #runRightCode(computer: Computer): boolean {
    const { stage, options, version, log } = this.#site;
    const { run, isEarlier } = computer;
    if (!options.hasUpgrade || !isEarlier || run === null || run.differs) return false;
    const own = run.release.version;
    const lacksVersion = own < version && log.mayHaveVersionAbove(own);
    if (!lacksVersion && !run.hasMetMended) return false;
    stage.count("rollbacks refused");
    stage.spawn(deploy(computer, false, "stop"));
    return true;
  }

  #replace(computer: Computer): boolean {
    const site = this.#site;
    if (computer.mistake === null || computer.isReturning) return false;
    const chance = site.stage.chance("returns");
    if (site.options.replicatesAddresses && chance.happens(0.7)) {
      computer.isReturning = true;
      site.stage.spawn(bringBack(site, computer, chance));
      return true;
    }
    site.stage.trace(`${computer.id} refuses, and is replaced`, "servers replaced");
    computer.holds++;
    computer.end("kill");
    const procedure = function* (): Script {
      yield* replace(site, computer);
      site.retire(computer);
      computer.mistake = null;
    };
    site.stage.spawn(procedure());
    return true;
  }
}
