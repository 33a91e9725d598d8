/** The incidents that happen among the other faults. */
import type { DrillKind, IncidentKind } from "../incidents.ts";
import { type Backup, backUp } from "./backups.ts";
import { takeSnapshot } from "./calls.ts";
import { crash, type FaultContext, skip, untilBack } from "./faults.ts";
import { commitNote } from "./health.ts";
import type { Load } from "./load.ts";
import { addWithoutJoin } from "./membership.ts";
import { deploy } from "./operator.ts";
import type { Script } from "./stage.ts";
import { DATA, emptyVolume } from "./volume.ts";

export interface SuddenContext extends FaultContext {
  readonly load: Load;
  readonly backups: Backup[];
}

type SuddenKind = Exclude<IncidentKind, DrillKind>;

/** These begin before the first server starts. */
export const FOUNDING: readonly IncidentKind[] = ["other-members", "wiped-founder", "ambush"];

/** Returns a third of the shortest election timeout, or less. */
function lagOf({ site, chance }: FaultContext): number {
  const timeout = Math.min(...site.computers.map((it) => it.settings.timing.electionTimeout));
  return Math.ceil(timeout / chance.pick([3, 3, 6, 15]));
}

function* slowLinks(fault: FaultContext): Script {
  const { stage } = fault;
  stage.injector.roundTripMs = lagOf(fault);
  stage.trace(`round trips take up to ${stage.injector.roundTripMs} ms more`, "runs on slow links");
  yield 0;
}

function* slowFsyncs(fault: FaultContext): Script {
  const { stage } = fault;
  stage.injector.fsyncMs = lagOf(fault);
  stage.trace(`fsyncs take up to ${stage.injector.fsyncMs} ms more`, "runs with slow fsyncs");
  yield 0;
}

function* fillDisk({ stage, target, lasts }: FaultContext): Script {
  stage.trace(`the disk of ${target.id} is full for ${lasts} ms`, "disks full");
  target.drive.fullness++;
  yield* stage.suffer(lasts);
  target.drive.fullness--;
}

function* failDisk({ stage, target, lasts, chance }: FaultContext): Script {
  const act = (): "EIO" => {
    stage.trace(`a call on the disk of ${target.id} fails`, "disk errors");
    return "EIO";
  };
  const failAfterCalls = { calls: chance.below(40), act };
  target.drive.failAfterCalls = failAfterCalls;
  yield* stage.suffer(lasts);
  if (target.drive.failAfterCalls === failAfterCalls) target.drive.failAfterCalls = null;
}

export function* cutPower({ stage, site, lasts, chance }: FaultContext): Script {
  stage.trace("all servers lose their power", "power cuts");
  const outages = site.computers.map((it) =>
    it.downFor(chance.pick(["lost", "torn"]), () => stage.suffer(chance.below(lasts))),
  );
  yield* stage.together(outages);
}

export function* resetConnections({ stage, site, lasts, chance }: FaultContext): Script {
  stage.trace(`connections break for ${lasts} ms`, "times of broken connections");
  site.network.resetChance = chance.pick([0, 0.02, 0.1, 0.3]);
  site.network.lastResetChance = 0.6;
  if (chance.happens(0.15)) {
    stage.trace("all open connections fall silent", "times of silent connections");
    site.network.silentBefore = stage.now;
  }
  yield* stage.suffer(lasts);
  site.network.resetChance = 0;
  site.network.lastResetChance = 0;
}

function* pause({ stage, target, lasts }: FaultContext): Script {
  stage.trace(`the event loop of ${target.id} is blocked for ${2 * lasts} ms`, "pauses");
  target.run?.process.spend(2 * lasts);
  yield* stage.suffer(2 * lasts);
}

/** Waits until the target has written, and its peers may have heard of that; a second at most. */
function* untilWritten({ stage, site, target }: FaultContext): Script {
  site.sendLoad();
  for (let left = 20; left > 0 && !target.run?.kernel.writes; left--) yield* stage.suffer(50);
  yield* stage.suffer(target.settings.timing.heartbeatInterval);
}

function* restartOften(fault: FaultContext): Script {
  const { stage, target, chance } = fault;
  const count = chance.pick([2, 3, 12, 12]);
  const isPatient = chance.happens(0.5);
  for (let left = count; left > 0; left--) {
    const how = chance.pick(["stop", "kill"]);
    stage.trace(`${target.id} is restarted by a ${how}`, "restarts");
    yield* target.downFor(how, () => undefined);
    if (isPatient) {
      yield* untilWritten(fault);
      continue;
    }
    const lasts = chance.below((2 * fault.lasts) / count);
    if (chance.happens(0.7)) yield* stage.suffer(lasts);
    else yield* crash({ ...fault, lasts }, chance.pick(["kill", "lost", "torn"]));
  }
}

function* snapshot({ stage, target, chance }: FaultContext): Script {
  stage.trace(`${target.id} is asked for a snapshot`, "snapshots asked for");
  yield* takeSnapshot(target);
  if (chance.happens(0.5)) return;
  stage.trace(`${target.id} is restarted`, "restarts");
  yield* target.downFor(chance.pick(["stop", "lost"]), () => undefined);
}

function* ambush({ stage, site, chance }: FaultContext): Script {
  let left = 3;
  const restart = (id: string): void => {
    const computer = site.named(id);
    if (!computer?.run || computer.mistake !== null || site.ambush === null || left-- <= 0) return;
    stage.trace(`${id} is restarted at once`, "ambushes");
    computer.end(chance.pick(["kill", "lost"]));
    computer.start();
  };
  site.ambush = (id) => stage.events.after(chance.below(5), () => restart(id));
  yield 0;
}

export function* failSnapshots({ stage, target, lasts }: FaultContext): Script {
  const text = `the machine of ${target.id} gives no snapshot for ${lasts} ms`;
  stage.trace(text, "times without snapshots");
  target.faults.givesNoSnapshot = true;
  yield* stage.suffer(lasts);
  target.faults.givesNoSnapshot = false;
}

function* burst({ stage, target, load }: SuddenContext): Script {
  stage.trace(`${target.id} gets a burst of requests`, "bursts");
  load.burst(target.run);
  yield 0;
}

function* failingBurst({ stage, target, load }: SuddenContext): Script {
  stage.trace(`${target.id} gets a burst of commands that fail`, "failing bursts");
  load.failures(target.run);
  yield 0;
}

function* giveOtherMembers(fault: FaultContext): Script {
  const { stage, site, target, lasts } = fault;
  // A server reads its voters from `members` only until it has a log.
  const isNew = target.run === null && target.volume.candidates.length === 0;
  if (site.computers.length < 2 || !isNew || site.mistakes.size > 0) return skip(fault);
  stage.trace(`${target.id} has one name too many in its members`, "other members");
  target.members = [...site.ids, "n0"];
  site.blame(target, { kind: "members", noticedAt: stage.now + lasts / 4 });
  yield* stage.expect(() => target.mistake && `${target.id} does not say that its members differ`);
}

function* wipeFounder(fault: FaultContext): Script {
  const { stage, site, target, lasts, chance } = fault;
  yield chance.below(chance.pick([30, 300]));
  if (site.computers.length < 3 || site.log.hasTerm || site.mistakes.size > 0) return skip(fault);
  stage.trace(`${target.id} loses its disk, and starts again`, "founders wiped");
  target.end("kill");
  target.volume = emptyVolume();
  site.blame(target, { kind: "disk", noticedAt: stage.now + lasts });
  target.start();
  yield* untilBack(fault);
}

function* upgrade({ stage, site, lasts, chance }: FaultContext): Script {
  for (let left = 2 * site.computers.length; left > 0; left--) {
    yield* deploy(chance.pick(site.computers), chance.happens(0.25), chance.pick(["stop", "kill"]));
    yield* stage.suffer(chance.below(lasts / 2));
  }
}

function* redeploy({ stage, site, load, lasts, chance }: SuddenContext): Script {
  // A deploy before the first write leaves no command open.
  yield* commitNote(site);
  if (chance.happens(0.5)) load.failures(site.leader?.run ?? null);
  else site.sendLoad();
  yield chance.below(20);
  const how = chance.pick(["stop", "kill"] as const);
  stage.trace(`all servers end by a ${how}, and get another text of apply`, "redeploys");
  site.build++;
  const away = (): Script => stage.suffer(chance.below(lasts));
  yield* stage.together(site.computers.map((it) => it.downFor(how, away)));
}

function* migrate(fault: FaultContext): Script {
  const { stage, target, chance } = fault;
  const work = function* (): Script {
    if (target.volume.candidates.length === 0 || target.mistake !== null) return skip(fault);
    const { faults } = yield* target.tool("inspect", (it) => it.inspectStorage(DATA));
    for (const it of faults) stage.find("Servers Run", `${target.id} is healthy, but: ${it}`);
    stage.trace(`the log of ${target.id} is opened by \`migrate\``, "migrations");
    yield* target.tool("migrate", (it) => it.migrateStorage(DATA));
  };
  yield* target.downFor(chance.pick(["stop", "kill"]), work);
}

function* backUpTarget({ stage, target, backups }: SuddenContext): Script {
  if (!(yield* backUp(target, backups))) stage.count("backups failed");
}

export const SUDDEN: Readonly<Record<SuddenKind, (fault: SuddenContext) => Script>> = {
  "slow-links": slowLinks,
  "slow-fsyncs": slowFsyncs,
  "full-disk": fillDisk,
  "disk-error": failDisk,
  "power-cut": cutPower,
  "connection-reset": resetConnections,
  pause,
  restarts: restartOften,
  snapshot,
  "failed-snapshot": failSnapshots,
  burst,
  "failing-burst": failingBurst,
  ambush,
  "forgotten-join": ({ site, chance }) => site.exclusively(addWithoutJoin(site, chance)),
  "other-members": (fault) => fault.site.exclusively(giveOtherMembers(fault)),
  "wiped-founder": (fault) => fault.site.exclusively(wipeFounder(fault)),
  upgrade,
  redeploy,
  migration: (fault) => fault.site.exclusively(migrate(fault)),
  backup: backUpTarget,
};
