/** The drills in which servers fall behind or go away, while the others must serve. */
import type { ActiveFault } from "../fault-injector.ts";
import type { Fault } from "../plan.ts";
import { changeMembers, propose, read, takeSnapshot } from "./calls.ts";
import type { Computer } from "./computer.ts";
import { type FaultContext, skip, suffer } from "./faults.ts";
import { commitNote, healthy } from "./health.ts";
import { addLearners, reach, startNew, without } from "./membership.ts";
import type { Script } from "./stage.ts";
import { failSnapshots, resetConnections } from "./sudden-incidents.ts";

/** The commands of a backlog come in batches that the least `maxArrivals` admits. */
const BACKLOG = { batches: 8, size: 7 };

/** Whether the others are a majority without `target`. */
export function isSpare({ site, target }: FaultContext): boolean {
  const { voters } = site.members;
  return voters.length >= 3 || !voters.includes(target.id);
}

/** Some faults of the plan come again. */
export function* amongFaults({ stage, site, lasts, chance }: FaultContext): Script {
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
function isolationOf({ target }: FaultContext): ActiveFault {
  return { fault: { kind: "partition", at: 0, lasts: 0, pick: 0 }, server: target.id };
}

/** Nothing can undo a change whose quorum never answers, so the leader must refuse it. */
function* proposeFatalChange({ site, target }: FaultContext): Script {
  const run = site.leader?.run;
  if (!run || site.members.voters.length < 3) return;
  yield* changeMembers(run, { voters: [run.id, target.id], learners: [] });
  yield* commitNote(site);
}

export function* outage(fault: FaultContext): Script {
  const { stage, site, target, chance } = fault;
  const { run } = target;
  if (!isSpare(fault) || !run?.server) return skip(fault);
  const how = chance.pick(["is down", "is cut off", "has a disk that hangs"]);
  stage.trace(`${target.id} ${how}, until the others have served`, "outages");
  const serve = function* (): Script {
    for (let left = chance.pick([1, 12]); left > 0; left--) yield* commitNote(site);
    if (chance.happens(0.5)) return;
    // The leader can refuse only once the target is silent, and that takes a hanging one a while.
    const isSilent = (): boolean => !target.drive.isHanging || Boolean(run.status?.trouble);
    yield* stage.expect(() => !isSilent() && `${target.id} does not say that its disk hangs`);
    yield* proposeFatalChange(fault);
  };
  if (how === "is down") return yield* target.downFor("lost", serve);
  const cut = isolationOf(fault);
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
  { stage, site, target, chance }: FaultContext,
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

export function* catchUp(fault: FaultContext): Script {
  const { stage, site, chance } = fault;
  const target = chance.pick(site.computers.filter((it) => it !== site.leader));
  if (target === undefined || !isSpare({ ...fault, target })) return skip(fault);
  for (let left = chance.pick([1, 2, 3]); left > 0; left--) {
    stage.trace(`${target.id} is cut off, until the leader has compacted its log`, "catch-ups");
    const cut = isolationOf({ ...fault, target });
    stage.injector.begin(cut);
    target.run?.process.dropConnections();
    yield* commitNote(site);
    yield* commitNote(site);
    const leader = site.leader ?? target;
    yield* takeSnapshot(leader);
    if (chance.happens(0.3)) {
      yield* needFollower({ ...fault, target }, leader, cut);
      continue;
    }
    stage.injector.end(cut);
    const trouble = chance.pick([amongFaults, resetConnections, resetConnections, failSnapshots]);
    yield* trouble({ ...fault, target: leader, lasts: fault.lasts / 2 });
    yield* healthy(site);
  }
}

export function* backlog(fault: FaultContext): Script {
  const { stage, site, chance } = fault;
  const { leader } = site;
  const followers = site.computers.filter((it) => it !== leader);
  if (!leader?.run?.server || site.members.voters.length < 3) return skip(fault);
  const slow = chance.pick(followers);
  slow.faults.applyMs = chance.pick([30, 80]);
  stage.trace(`${slow.id} needs ${slow.faults.applyMs} ms for each command`, "backlogs");
  for (let batches = BACKLOG.batches; batches > 0; batches--) {
    const run = site.leader?.run;
    for (let left = BACKLOG.size; left > 0 && run?.server; left--) propose(run, { kind: "note" });
    yield* commitNote(site);
  }
  yield chance.below(1000);
  const how = chance.pick(["stop", "stop", "kill"] as const);
  stage.trace(`${leader.id} ends by a ${how}`);
  yield* leader.downFor(how, () => commitNote(site));
  yield* amongFaults(fault);
  slow.faults.applyMs = 0;
}

/** Waits a while for a leader other than `former`, and returns it just after its election. */
function* nextLeader({ stage, site }: FaultContext, former: Computer): Script<Computer> {
  const most = 2000 + stage.injector.patienceMs;
  // There is no leader for a while if `former` steps down first.
  const latest = (): Computer => site.leader ?? former;
  for (let left = most; left > 0 && latest() === former; left--) yield* stage.suffer(1);
  return latest();
}

/** A server dies in the middle of a broadcast: its last messages may reach just one of `peers`. */
function* lastWords(fault: FaultContext, peers: readonly Computer[]): Script {
  const { stage, chance } = fault;
  if (chance.happens(0.2)) return yield chance.below(10);
  const cut = { ...isolationOf(fault), companion: chance.pick(peers).id };
  stage.trace(`${cut.server} reaches only ${cut.companion}`);
  stage.injector.begin(cut);
  yield* stage.suffer(20 + stage.injector.patienceMs);
  stage.injector.end(cut);
}

export function* loseInChanges(fault: FaultContext): Script {
  const { site, pick, chance } = fault;
  if (site.members.voters.length < 3) return skip(fault);
  for (let left = chance.pick([1, 2, 3]); left > 0 && site.members.voters.length >= 3; left--) {
    yield* loseInChange({ ...fault, target: site.target(pick) });
    yield* healthy(site);
  }
}

/** A learner is promoted, or replaces a voter. Each set of voters can spare one server. */
function* loseInChange(fault: FaultContext): Script {
  const { stage, site, target, chance } = fault;
  const { voters, learners } = site.members;
  const added = yield* startNew(site, 1, true);
  yield* addLearners(site, added);
  yield* healthy(site);
  const leader = site.leader ?? target;
  const staying = chance.happens(0.7) ? voters : without(voters, chance.pick(voters));
  const wanted = { voters: [...staying, ...added.map(({ id }) => id)], learners };
  const cut = isolationOf({ ...fault, target: leader });
  const force = chance.happens(0.5);
  if (leader.run) stage.spawn(changeMembers(leader.run, { ...wanted, force }));
  const hasBegun = (): boolean => leader.run?.status?.configuration.outgoingVoters.length !== 0;
  const span = 30 + stage.injector.patienceMs;
  if (chance.happens(0.3)) yield chance.below(span);
  else for (let left = span; left > 0 && !hasBegun(); left--) yield 1;
  let lost = chance.pick([leader, target, ...added]);
  if (chance.happens(0.75)) {
    stage.trace(`${leader.id} is cut off`);
    stage.injector.begin(cut);
    lost = yield* nextLeader(fault, leader);
    const peers = site.computers.filter((it) => it !== leader && it !== lost);
    // Its last messages mostly reach the learner, which may then be the only one to lead.
    const learner = peers.filter((it) => added.includes(it));
    yield* lastWords({ ...fault, target: lost }, [...peers, ...learner, ...learner, ...learner]);
  }
  stage.trace(`${lost.id} is lost for good`, "servers lost in a change");
  lost.holds++;
  lost.end("lost");
  yield* amongFaults(fault);
  stage.injector.end(cut);
  yield* commitNote(site);
  yield* reach(site, {
    voters: without(wanted.voters, lost.id),
    learners: without(learners, lost.id),
  });
  site.retire(lost);
}
