/** The faults of processes, disks, clocks and the network, each from its beginning to its end. */

import type { Chance } from "../../lib/tables/chance.ts";
import type { ActiveFault } from "../fault-injector.ts";
import type { Fault, FaultKind } from "../plan.ts";
import { transfer } from "./calls.ts";
import type { Computer, Ending } from "./computer.ts";
import { changeAnyMember } from "./membership.ts";
import { type Settings, timingFor } from "./settings.ts";
import type { Site } from "./site.ts";
import type { Script, Stage } from "./stage.ts";

/** A fault or an incident at its beginning. */
export interface Blow {
  readonly kind: string;
  readonly stage: Stage;
  readonly site: Site;
  readonly target: Computer;
  readonly lasts: number;
  readonly pick: number;
  readonly chance: Chance;
}

/** The relative error of a drifting clock. */
const DRIFT = 0.2;
/** A server with this timeout would elect another leader while a lease still runs. */
const SHORT_TIMEOUT = 100;
/** A crash comes before one of the next so many calls on files. */
const MOST_CALLS = 40;
/** These do most harm while entries are on their way. */
const CUTTING: readonly FaultKind[] = ["crash", "lost-write", "torn-write", "partition", "suspend"];
const ENDINGS = {
  kill: { text: "crashes", counter: "crashes" },
  lost: { text: "loses its power, and all that is not durable", counter: "writes lost" },
  torn: { text: "loses its power, and a part of what is not durable", counter: "writes torn" },
};

export function blowOf(
  site: Site,
  { kind, lasts, pick }: Omit<Fault, "kind"> & { kind: string },
): Blow {
  const { stage } = site;
  return {
    kind,
    stage,
    site,
    target: site.target(pick),
    lasts,
    pick,
    chance: stage.chance(kind + pick),
  };
}

/** The blow does not fit the cluster as it is now. */
export function skip({ stage, kind }: Blow): void {
  stage.trace(`${kind} does not fit the cluster, and is skipped`, `skipped: ${kind}`);
}

/** For a mistake that may do no harm: the target takes part, or the operator has mended it. */
export function* untilBack({ stage, target }: Blow): Script {
  const isOut = (): boolean => target.mistake !== null && !target.run?.kernel.hasHeard;
  yield* stage.expect(() => isOut() && `${target.id} neither takes part nor says why`);
  target.mistake = null;
}

/** Ends the target now, or between two of its next calls on files, until the blow is over. */
export function* crash({ stage, target, lasts, chance }: Blow, how: Ending): Script {
  let isDown = false;
  const act = (): null => {
    isDown = true;
    target.holds++;
    target.end(how);
    stage.trace(`${target.id} ${ENDINGS[how].text}`, ENDINGS[how].counter);
    return null;
  };
  const fuse = { calls: chance.below(chance.pick([4, MOST_CALLS])), act };
  if (chance.happens(0.3)) act();
  else target.drive.fuse = fuse;
  yield* stage.suffer(lasts);
  if (target.drive.fuse === fuse) target.drive.fuse = null;
  if (!isDown) return;
  target.holds--;
  target.start();
  if (target.run !== null) stage.trace(`${target.id} starts again`);
}

function* drift({ stage, target, lasts, pick }: Blow): Script {
  const rate = (pick >> 4) % 2 === 0 ? 1 - DRIFT : 1 + DRIFT;
  const text = `the clock of ${target.id} runs at ${rate} times its speed for ${lasts} ms`;
  stage.trace(text, "clocks drifting");
  target.clock.setRate(stage.now, rate);
  yield* stage.suffer(lasts);
  target.clock.setRate(stage.now, 1);
}

function* suspend({ stage, target, lasts }: Blow): Script {
  if (target.clock.isSuspended) return;
  stage.trace(`the machine of ${target.id} sleeps for ${lasts} ms`, "suspends");
  target.clock.suspend(stage.now);
  yield* stage.suffer(lasts);
  target.clock.resume(stage.now, stage.bugs.ignoresWallClock ? 0 : lasts);
}

function* changeSettings({ stage, site, target, lasts }: Blow): Script {
  const restart = (computer: Computer, settings: Settings, which: string): void => {
    computer.settings = settings;
    if (computer.run === null) return;
    stage.trace(`${computer.id} restarts with ${which} settings`, "settings changed");
    computer.end("kill");
    computer.start();
  };
  const usual = new Map<Computer, Settings>();
  for (const computer of site.computers) {
    const { settings } = computer;
    if (computer === target || settings.timing.electionTimeout === SHORT_TIMEOUT) continue;
    const kernel = { ...settings.kernel, leaseReads: false, checkQuorum: false };
    usual.set(computer, settings);
    restart(computer, { ...settings, kernel, timing: timingFor(SHORT_TIMEOUT) }, "other");
  }
  yield* stage.suffer(lasts);
  for (const [computer, settings] of usual) restart(computer, settings, "its usual");
}

function* changeLeader({ site, pick }: Blow): Script {
  const run = site.leader?.run;
  const others = site.members.voters.filter((id) => id !== run?.id);
  const to = others[pick % others.length];
  if (run && to !== undefined) yield* transfer(run, to);
}

/** A fault that the injector carries out. */
function* inject({ stage, lasts }: Blow, active: ActiveFault, text: string): Script {
  stage.trace(`${text} for ${lasts} ms`);
  stage.injector.begin(active);
  yield* stage.suffer(lasts);
  stage.injector.end(active);
}

function partition(blow: Blow, active: ActiveFault): Script {
  const side = blow.site.ids.filter((id) => blow.stage.injector.sideOf(active, id));
  blow.stage.count("partitions");
  return inject(blow, active, `the network cuts off ${side.join(" and ") || "new servers"}`);
}

const SCRIPTS: Readonly<Record<FaultKind, (blow: Blow, active: ActiveFault) => Script>> = {
  crash: (blow) => crash(blow, "kill"),
  "lost-write": (blow) => crash(blow, "lost"),
  "torn-write": (blow) => crash(blow, "torn"),
  "slow-disk": (blow, active) => inject(blow, active, `the disk of ${active.server} is slow`),
  partition,
  "message-loss": (blow, active) => inject(blow, active, "messages are lost"),
  "message-delay": (blow, active) => inject(blow, active, "messages overtake each other"),
  "message-repeat": (blow, active) => inject(blow, active, "messages arrive twice"),
  "clock-drift": drift,
  "member-change": ({ site, target, chance }) =>
    site.exclusively(changeAnyMember(site, target, chance)),
  "leader-change": changeLeader,
  "settings-change": changeSettings,
  suspend,
};

export function* suffer(site: Site, fault: Fault): Script {
  const blow = blowOf(site, fault);
  if (CUTTING.includes(fault.kind) && blow.chance.happens(0.5)) {
    site.stir();
    yield blow.chance.below(10);
  }
  yield* SCRIPTS[fault.kind](blow, { fault, server: blow.target.id });
}
