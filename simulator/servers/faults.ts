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
export interface FaultContext {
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

export function contextOf(
  site: Site,
  { kind, lasts, pick }: Omit<Fault, "kind"> & { kind: string },
): FaultContext {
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

/** The fault does not fit the cluster as it is now. */
export function skip({ stage, kind }: FaultContext): void {
  stage.trace(`${kind} does not fit the cluster, and is skipped`, `skipped: ${kind}`);
}

/** For a mistake that may do no harm: the target takes part, or the operator has mended it. */
export function* untilBack({ stage, target }: FaultContext): Script {
  const isOut = (): boolean => target.mistake !== null && !target.run?.kernel.hasHeard;
  yield* stage.expect(() => isOut() && `${target.id} neither takes part nor says why`);
  target.mistake = null;
}

/** Ends the target now, or between two of its next calls on files, until the fault is over. */
export function* crash({ stage, target, lasts, chance }: FaultContext, how: Ending): Script {
  let isDown = false;
  const act = (): null => {
    isDown = true;
    target.holds++;
    target.end(how);
    stage.trace(`${target.id} ${ENDINGS[how].text}`, ENDINGS[how].counter);
    return null;
  };
  const failAfterCalls = { calls: chance.below(chance.pick([4, MOST_CALLS])), act };
  if (chance.happens(0.3)) act();
  else target.drive.failAfterCalls = failAfterCalls;
  yield* stage.suffer(lasts);
  if (target.drive.failAfterCalls === failAfterCalls) target.drive.failAfterCalls = null;
  if (!isDown) return;
  target.holds--;
  target.start();
  if (target.run !== null) stage.trace(`${target.id} starts again`);
}

function* drift({ stage, target, lasts, pick }: FaultContext): Script {
  const rate = (pick >> 4) % 2 === 0 ? 1 - DRIFT : 1 + DRIFT;
  const text = `the clock of ${target.id} runs at ${rate} times its speed for ${lasts} ms`;
  stage.trace(text, "clocks drifting");
  target.clock.setRate(stage.now, rate);
  yield* stage.suffer(lasts);
  target.clock.setRate(stage.now, 1);
}

function* suspend({ stage, target, lasts }: FaultContext): Script {
  if (target.clock.isSuspended) return;
  stage.trace(`the machine of ${target.id} sleeps for ${lasts} ms`, "suspends");
  target.clock.suspend(stage.now);
  yield* stage.suffer(lasts);
  target.clock.resume(stage.now, stage.bugs.ignoresWallClock ? 0 : lasts);
}

function* changeSettings({ stage, site, target, lasts }: FaultContext): Script {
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

function* changeLeader({ site, pick }: FaultContext): Script {
  const run = site.leader?.run;
  const others = site.members.voters.filter((id) => id !== run?.id);
  const to = others[pick % others.length];
  if (run && to !== undefined) yield* transfer(run, to);
}

/** A fault that the injector carries out. */
function* inject({ stage, lasts }: FaultContext, active: ActiveFault, text: string): Script {
  stage.trace(`${text} for ${lasts} ms`);
  stage.injector.begin(active);
  yield* stage.suffer(lasts);
  stage.injector.end(active);
}

function partition(fault: FaultContext, active: ActiveFault): Script {
  const side = fault.site.ids.filter((id) => fault.stage.injector.sideOf(active, id));
  fault.stage.count("partitions");
  return inject(fault, active, `the network cuts off ${side.join(" and ") || "new servers"}`);
}

const SCRIPTS: Readonly<Record<FaultKind, (fault: FaultContext, active: ActiveFault) => Script>> = {
  crash: (fault) => crash(fault, "kill"),
  "lost-write": (fault) => crash(fault, "lost"),
  "torn-write": (fault) => crash(fault, "torn"),
  "slow-disk": (fault, active) => inject(fault, active, `the disk of ${active.server} is slow`),
  partition,
  "message-loss": (fault, active) => inject(fault, active, "messages are lost"),
  "message-delay": (fault, active) => inject(fault, active, "messages overtake each other"),
  "message-repeat": (fault, active) => inject(fault, active, "messages arrive twice"),
  "clock-drift": drift,
  "member-change": ({ site, target, chance }) =>
    site.exclusively(changeAnyMember(site, target, chance)),
  "leader-change": changeLeader,
  "settings-change": changeSettings,
  suspend,
  // Whole servers have the drill `wrong-state` for that.
  *divergence() {},
};

export function* suffer(site: Site, planned: Fault): Script {
  const fault = contextOf(site, planned);
  if (CUTTING.includes(planned.kind) && fault.chance.happens(0.5)) {
    site.sendLoad();
    yield fault.chance.below(10);
  }
  yield* SCRIPTS[planned.kind](fault, { fault: planned, server: fault.target.id });
}
