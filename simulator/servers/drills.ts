/** The incidents that begin in a healthy cluster. Each ends when the operator has mended it. */

import type { DrillKind } from "../incidents.ts";
import { File } from "../world/disk.ts";
import type { Computer } from "./computer.ts";
import { type FaultContext, skip, untilBack } from "./faults.ts";
import { commitNote, healthy, untilMended } from "./health.ts";
import { bringBack } from "./membership.ts";
import { amongFaults, backlog, catchUp, isSpare, loseInChanges, outage } from "./outages.ts";
import { Site } from "./site.ts";
import type { Script } from "./stage.ts";
import { cutPower } from "./sudden-incidents.ts";
import {
  copyOfVolume,
  DATA,
  emptyVolume,
  recordStarts,
  segmentsOn,
  type Volume,
} from "./volume.ts";
import { skewState } from "./wrong-state.ts";

/** Within so many milliseconds, says the manual, all peers have stored what they saw of a write. */
const MARKS_MS = 1100;

/** Each server writes, and all others see that. */
function* leaveMarks({ site, stage }: FaultContext): Script {
  site.ambush = null;
  yield* stage.expect(() => site.unconnected);
  yield* healthy(site);
  yield MARKS_MS;
  for (const { volume } of site.computers) volume.disk.writeBack();
}

function mount(fault: FaultContext, computer: Computer, volume: Volume, isOwnLost: boolean): void {
  const { stage, site, lasts } = fault;
  computer.end("kill");
  const own = isOwnLost ? undefined : computer.volume;
  site.blame(computer, { kind: "disk", own, noticedAt: stage.now + lasts });
  computer.volume = volume;
  stage.trace(`${computer.id} starts on ${volume.flaw ?? "that disk"}`);
  computer.start();
}

function* startOn(fault: FaultContext, volume: Volume): Script {
  mount(fault, fault.target, volume, isSpare(fault) && fault.chance.happens(0.5));
  yield* amongFaults(fault);
  yield* untilMended(fault.site);
}

function* loseDisks(fault: FaultContext): Script {
  const { stage, site, target, chance } = fault;
  if (site.computers.length < 2) return skip(fault);
  yield* leaveMarks(fault);
  stage.count("disks lost");
  const survivor = chance.pick(site.computers.filter((it) => it !== target));
  for (const computer of site.computers) {
    computer.joins = chance.happens(0.5);
    if (computer === target || computer === survivor || chance.happens(0.6)) continue;
    mount(fault, computer, emptyVolume("an empty disk"), false);
  }
  yield* startOn(fault, emptyVolume("an empty disk"));
}

function* putBackOldCopy(fault: FaultContext): Script {
  const { stage, site, target, chance } = fault;
  if (site.members.voters.length < 2) return skip(fault);
  const copy = copyOfVolume(target.volume, "an old copy of its disk");
  stage.trace(`the disk of ${target.id} is copied`, "old copies");
  for (let left = chance.below(3); left > 0; left--) {
    yield* target.downFor("stop", () => undefined);
    yield* healthy(site);
  }
  yield* leaveMarks(fault);
  for (const other of site.computers)
    if (other !== target && chance.happens(0.3)) other.end("kill");
  yield* startOn(fault, copy);
}

/** One or two servers lose their disks at once, or one leaves and is added again. */
function* returnNames(fault: FaultContext): Script {
  const { stage, site, target, chance } = fault;
  const { voters } = site.members;
  if (voters.length < 3 || !site.options.replicatesAddresses) return skip(fault);
  for (let left = chance.pick([1, 2, 3]); left > 0; left--) {
    yield* leaveMarks(fault);
    const lost = new Set([chance.pick(site.computers), ...(voters.length >= 5 ? [target] : [])]);
    if (lost.size > 1) stage.count("two empty disks at once");
    for (const computer of lost) computer.joins = chance.happens(0.5);
    const leaves = lost.size === 1 && chance.happens(0.3);
    const returns = [...lost].map((it) => bringBack(site, it, chance, leaves));
    yield* stage.together([...returns, amongFaults(fault)]);
  }
}

/** All names return. Then all voters but one start on copies from before that, one by one. */
function* putBackReplacedCopies(fault: FaultContext): Script {
  const { stage, site, chance, lasts } = fault;
  const voters = site.computers.filter(({ id }) => site.members.voters.includes(id));
  if (voters.length < 3 || !site.options.replicatesAddresses) return skip(fault);
  stage.trace("all disks are copied", "copies of replaced disks");
  const flaw = "a copy of its replaced disk";
  const copies = new Map(voters.map((it) => [it, copyOfVolume(it.volume, flaw)]));
  copies.delete(chance.pick(voters));
  for (const computer of site.computers) {
    yield* leaveMarks(fault);
    yield* bringBack(site, computer, chance);
  }
  yield* leaveMarks(fault);
  for (const [computer, copy] of copies) {
    mount({ ...fault, lasts: Number.POSITIVE_INFINITY }, computer, copy, false);
    yield* stage.expect(() => !computer.run?.status?.trouble && `${computer.id} does not refuse`);
  }
  yield* amongFaults(fault);
  for (const computer of copies.keys())
    site.blame(computer, { ...computer.mistake, kind: "disk", noticedAt: stage.now + lasts });
  yield* untilMended(site);
}

/** Runs the servers of `elsewhere` until they have written, and stops them. */
function* rehearse(elsewhere: Site): Script {
  for (const computer of elsewhere.computers) computer.start();
  yield* healthy(elsewhere);
  yield MARKS_MS;
  for (const computer of elsewhere.computers) computer.end("kill");
}

function* runStrayCopy(fault: FaultContext): Script {
  const { stage, site, target } = fault;
  if (site.members.voters.length < 2) return skip(fault);
  stage.trace("all disks are copied, and the copies run elsewhere", "stray copies");
  const elsewhere = site.fork();
  yield* stage.together([rehearse(elsewhere), leaveMarks(fault)]);
  const stray = elsewhere.named(target.id) as Computer;
  stage.trace(`the copy of ${target.id} dials the real servers`);
  site.mistakes.set("stray", Number.POSITIVE_INFINITY);
  elsewhere.network = site.network;
  stray.listen = "127.0.0.1:9000";
  stray.volume.flaw = "a stray copy of its disk";
  stray.start();
  yield* amongFaults(fault);
  yield* commitNote(site);
  stage.trace(`the copy of ${target.id} is stopped`);
  stray.end("kill");
  site.mistakes.set("stray", stage.now);
}

function* mountForeignDisk(fault: FaultContext): Script {
  const { stage, site, target, chance } = fault;
  if (site.members.voters.length < 2) return skip(fault);
  stage.count("foreign disks");
  if (chance.happens(0.3)) {
    const other = chance.pick(site.computers.filter((it) => it !== target));
    mount(fault, target, copyOfVolume(other.volume, `a copy of the disk of ${other.id}`), false);
    return yield* untilMended(site);
  }
  stage.trace("another cluster with the same names runs elsewhere");
  const elsewhere = new Site({ ...site.options, founders: site.ids, hasUpgrade: false });
  yield* rehearse(elsewhere);
  const { volume } = elsewhere.named(target.id) as Computer;
  yield* startOn(fault, copyOfVolume(volume, "the disk of another cluster"));
}

function* damageFile(fault: FaultContext): Script {
  const { stage, target, chance } = fault;
  if (!isSpare(fault)) return skip(fault);
  yield* leaveMarks(fault);
  const volume = copyOfVolume(target.volume, null);
  const { disk } = volume;
  const path = chance.pick(
    [...disk.names.keys()].filter((it) => it.startsWith(DATA) && disk.fileAt(it)),
  );
  const bytes = Buffer.from(disk.fileAt(path)?.bytes ?? "");
  const at = chance.below(bytes.length);
  const how = chance.pick(["changed", "cut short"]);
  if (how === "changed" && at < bytes.length) bytes.writeUInt8(bytes.readUInt8(at) ^ 1, at);
  disk.link(path, new File(how === "changed" ? bytes : bytes.subarray(0, at)));
  stage.trace(`${path} of ${target.id} is ${how} at byte ${at}`, "files damaged");
  mount(fault, target, volume, true);
  // Nothing may read that byte.
  yield* untilBack(fault);
}

function* swapDisks(fault: FaultContext): Script {
  const { stage, site, target, chance } = fault;
  if (site.computers.length < 2) return skip(fault);
  const other = chance.pick(site.computers.filter((it) => it !== target));
  stage.count("disks swapped");
  for (const computer of [target, other]) {
    computer.end("kill");
    computer.volume.flaw = `the disk of ${computer.id}`;
  }
  const own = target.volume;
  mount(fault, target, other.volume, false);
  mount(fault, other, own, false);
  yield* amongFaults(fault);
  yield* untilMended(site);
}

/** A cut between two records leaves a log that is sound in itself. */
function* cutLog(fault: FaultContext): Script {
  const { stage, target, chance } = fault;
  if (!isSpare(fault)) return skip(fault);
  yield* leaveMarks(fault);
  const volume = copyOfVolume(target.volume, null);
  const path = segmentsOn(volume.disk).at(-1);
  const bytes = path && volume.disk.fileAt(path)?.bytes;
  if (!bytes) return skip(fault);
  const at = chance.pick(recordStarts(bytes)) + chance.pick([0, 0, chance.below(40)]);
  const how = chance.pick(["cut short", "zeroed"]);
  const rest = how === "zeroed" ? Buffer.from(bytes).fill(0, at) : bytes.subarray(0, at);
  volume.disk.link(path, new File(rest));
  stage.trace(`the log of ${target.id} is ${how} from byte ${at} of ${path}`, "logs cut");
  mount(fault, target, volume, true);
  // The last record may be one that the server has not yet reported as durable.
  yield* untilBack(fault);
}

export const DRILLS: Readonly<
  Record<Exclude<DrillKind, "lost-majority" | "late-restore">, (it: FaultContext) => Script>
> = {
  "lost-disk": loseDisks,
  "returning-name": returnNames,
  "old-copy": putBackOldCopy,
  "replaced-copies": putBackReplacedCopies,
  "stray-copy": runStrayCopy,
  "foreign-disk": mountForeignDisk,
  "swapped-disks": swapDisks,
  "cut-log": cutLog,
  "damaged-file": damageFile,
  "wrong-state": skewState,
  outage,
  "catch-up": catchUp,
  backlog,
  "lost-in-change": loseInChanges,
  "cold-start": (fault) => cutPower({ ...fault, lasts: 0 }),
};
