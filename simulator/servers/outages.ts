/** The drills in which servers are away for long, and keep their data. */
import type { ActiveFault } from "../fault-injector.ts";
import type { Fault } from "../plan.ts";
import { changeMembers, propose, read, takeSnapshot } from "./calls.ts";
import type { Computer } from "./computer.ts";
import { type Blow, skip, suffer } from "./faults.ts";
import { commitNote, healthy } from "./health.ts";
import type { Script } from "./stage.ts";
import { failSnapshots, resetConnections } from "./sudden-incidents.ts";

/** Whether the others are a majority without `target`. */
export function isSpare({ site, target }: Blow): boolean {
  const { voters } = site.members;
  return voters.length >= 3 || !voters.includes(target.id);
}

/** Some faults of the plan come again. */
export function* amongFaults({ stage, site, lasts, chance }: Blow): Script {
  const faults = stage.plan.faults.filter(({ kind }) => kind !== "member-change");
  const again = function* (fault: Fault): Script {
    yield chance.pick([0, chance.below(lasts)]);
    yield* suffer(site, fault);
  };
  const count = faults.length === 0 ? 0 : chance.below(4);
  const scripts = Array.from({ length: count }, () => again(chance.pick(faults)));
  yield* stage.together([stage.suffer(lasts), ...scripts]);
}

/** A partition around the target alone. */
function isolationOf({ target }: Blow): ActiveFault {
  return { fault: { kind: "partition", at: 0, lasts: 0, pick: 0 }, server: target.id };
}

/** Nothing can undo a change whose quorum never answers, so the leader must refuse it. */
function* proposeFatalChange({ site, target }: Blow): Script {
  const run = site.leader?.run;
  if (!run || site.members.voters.length < 3) return;
  yield* changeMembers(run, { voters: [run.id, target.id], learners: [] });
  yield* commitNote(site);
}

export function* outage(blow: Blow): Script {
  const { stage, site, target, chance } = blow;
  const { run } = target;
  if (!isSpare(blow) || !run?.server) return skip(blow);
  const how = chance.pick(["is down", "is cut off", "has a disk that hangs"]);
  stage.trace(`${target.id} ${how}, until the others have served`, "outages");
  const serve = function* (): Script {
    for (let left = chance.pick([1, 12]); left > 0; left--) yield* commitNote(site);
    if (how !== "has a disk that hangs" && chance.happens(0.5)) yield* proposeFatalChange(blow);
  };
  if (how === "is down") return yield* target.downFor("lost", serve);
  const cut = isolationOf(blow);
  propose(run, { kind: "note" });
  yield chance.below(7);
  if (how === "is cut off") stage.injector.begin(cut);
  else target.drive.isHanging = true;
  propose(run, { kind: "note" });
  read(run);
  const calls = [...run.open];
  yield* serve();
  yield* stage.expect(() => {
    const call = calls.find((it) => run.open.has(it));
    return call && run.process.isAlive && `a call of ${call.name} at ${target.id} does not end`;
  });
  stage.injector.end(cut);
  target.drive.isHanging = false;
}

/** The voters that the leader can spare go away, so the quorum needs the target. */
function* needFollower(
  { stage, site, target, chance }: Blow,
  leader: Computer,
  cut: ActiveFault,
): Script {
  const { voters } = site.members;
  const others = site.computers.filter((it) => it !== leader && it !== target);
  const away = others.slice(0, (voters.length - 1) >> 1);
  yield* commitNote(site);
  if (leader.run?.server) propose(leader.run, { kind: "throw" });
  yield chance.below(12);
  const restarts = chance.happens(0.5);
  stage.trace(`only a bare majority runs${restarts ? `, and ${leader.id} restarts` : ""}`);
  if (restarts) leader.end("kill");
  stage.injector.end(cut);
  yield* stage.together(away.map((it) => it.downFor("kill", () => commitNote(site))));
  yield* healthy(site);
}

export function* catchUp(blow: Blow): Script {
  const { stage, site, chance } = blow;
  const target = chance.pick(site.computers.filter((it) => it !== site.leader));
  if (target === undefined || !isSpare({ ...blow, target })) return skip(blow);
  for (let left = chance.pick([1, 2, 3]); left > 0; left--) {
    stage.trace(`${target.id} is cut off, until the leader has compacted its log`, "catch-ups");
    const cut = isolationOf({ ...blow, target });
    stage.injector.begin(cut);
    target.run?.process.dropConnections();
    yield* commitNote(site);
    yield* commitNote(site);
    const leader = site.leader ?? target;
    yield* takeSnapshot(leader);
    if (chance.happens(0.3)) {
      yield* needFollower({ ...blow, target }, leader, cut);
      continue;
    }
    stage.injector.end(cut);
    const trouble = chance.pick([amongFaults, resetConnections, resetConnections, failSnapshots]);
    yield* trouble({ ...blow, target: leader, lasts: blow.lasts / 2 });
    yield* healthy(site);
  }
}
