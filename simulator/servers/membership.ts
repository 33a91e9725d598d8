/** The operator's procedures that change the members. Each goes on until it is committed. */
import { isMember, type ServerId } from "../../kernel/index.ts";
import type { Chance } from "../../lib/tables/chance.ts";
import { idsOf, memberIds, nameOf } from "../../shell/base/names.ts";
import type { CallOptions, MembersWanted } from "../../shell/index.ts";
import { changeMembers, takeSnapshot } from "./calls.ts";
import { membersText } from "./committed-log.ts";
import { Computer } from "./computer.ts";
import type { Server } from "./outer-machine.ts";
import { type CallName, tagOf } from "./rejections.ts";
import type { Site } from "./site.ts";
import type { Script } from "./stage.ts";
import { DATA, emptyVolume, type Volume } from "./volume.ts";

const PAUSE_MS = 100;
/** A cluster grows by at most so many servers. */
const MOST_ADDED = 2;

export function* reach(site: Site, wanted: MembersWanted): Script {
  const text = membersText({ ...wanted, outgoingVoters: [] });
  const pendingCondition = (): string | false =>
    membersText(site.members) !== text && `the members do not become ${text}`;
  site.stage.spawn(site.stage.expect(pendingCondition));
  while (pendingCondition()) {
    const run = site.leader?.run;
    if (!run || !(yield* changeMembers(run, wanted))) yield PAUSE_MS;
  }
  // The other script must see these members before the next change.
  yield PAUSE_MS / 4;
}

/**
 * Makes a membership call at any member, aborts some attempts, and repeats it until it succeeds.
 * `isDone` must hold then. Nothing may have changed for `id` while all attempts were refused.
 */
function* call(
  site: Site,
  name: CallName,
  id: ServerId,
  work: (server: Server, options: CallOptions) => Promise<void>,
  isDone: () => boolean,
): Script {
  const { stage, log } = site;
  const chance = stage.chance(`${name} of ${id}`);
  const state = (): string =>
    `${site.members.voters.includes(id)} ${isMember(site.members, id)} ${log.addresses.get(id)}`;
  const before = state();
  let [isOver, isInDoubt] = [false, false];
  stage.trace(`the operator calls ${name} for ${id}`, `calls of ${name}`);
  stage.spawn(stage.expect(() => !isOver && `${name} does not succeed for ${id}`));
  for (; !isOver; yield PAUSE_MS) {
    const runs = site.runs.filter((it) => isMember(site.members, it.id));
    if (runs.length === 0) continue;
    const run = chance.pick(runs);
    const patience = chance.pick([chance.below(50), chance.below(500), 3000, 3000]);
    let error: Error | undefined;
    const attempt = (server: Server): Promise<void> => {
      const abort = new AbortController();
      run.process.after(patience, () => abort.abort());
      return work(server, { signal: abort.signal });
    };
    const check = (): void => {
      if (isDone()) return;
      stage.find("Answers Are True", `${run.id} has done ${name} for ${id}, but the log has not`);
    };
    isOver = yield* run.ask(name, attempt, check, (it) => {
      error = it;
    });
    isInDoubt ||= error === undefined || tagOf(error) === "OutcomeUnknown";
    if (isInDoubt || state() === before) continue;
    stage.find("Answers Are True", `${name} has changed ${id}, but ${run.id} said ${error}`);
  }
}

function add(site: Site, id: ServerId, learner: boolean): Script {
  const isDone = (): boolean => site.members[learner ? "learners" : "voters"].includes(id);
  const address = site.addressOf(id);
  const work = (it: Server, options: CallOptions) =>
    it.addMember(id, address, { ...options, learner });
  return call(site, "addMember", id, work, isDone);
}

/** Which member has not stored the replicated address of another; undefined if all have. */
export function lackingAddress({ computers, members, log }: Site): string | undefined {
  for (const { id, volume } of computers.filter((it) => isMember(members, it.id))) {
    const stored = nameOf(String(volume.disk.fileAt(`${DATA}/peers.json`)?.bytes));
    for (const [peer, address] of log.addresses) {
      if (!isMember(members, peer) || stored.includes(`"${peer}","address":"${address}"`)) continue;
      return `${id} has not stored that ${peer} is at ${address}`;
    }
  }
  return undefined;
}

export const without = (ids: readonly ServerId[], id: ServerId): ServerId[] =>
  ids.filter((it) => it !== id);

export function* startNew(site: Site, count: number, joins: boolean): Script<readonly Computer[]> {
  yield* site.stage.expect(() => site.log.lastIndex === 0 && "the cluster commits nothing");
  const added = Array.from({ length: count }, () => site.add());
  for (const computer of added) {
    computer.joins = joins;
    if (site.options.replicatesAddresses)
      computer.firstPeers = site.addresses(joins ? [] : site.ids);
    if (!joins) site.forgotJoinAt = site.stage.now;
    computer.start();
    site.stage.trace(`${computer.id} is new, and starts ${joins ? "with" : "without"} join`);
  }
  return added;
}

export function* addLearners(site: Site, added: readonly Computer[]): Script {
  if (site.options.replicatesAddresses) {
    for (const { id } of added) yield* add(site, id, true);
    return;
  }
  const { voters, learners } = site.members;
  yield* reach(site, { voters, learners: [...learners, ...added.map(({ id }) => id)] });
}

/** A new server takes the place of `old`. */
export function* replace(site: Site, old: Computer): Script {
  const added = yield* startNew(site, 1, true);
  const { id } = added[0] as Computer;
  const { voters, learners } = site.members;
  if (site.options.replicatesAddresses && isMember(site.members, old.id)) {
    const learner = learners.includes(old.id);
    const work = (it: Server, options: CallOptions) =>
      it.replaceMember(old.id, id, site.addressOf(id), { ...options, learner });
    const isDone = (): boolean =>
      site.members[learner ? "learners" : "voters"].includes(id) && !isMember(site.members, old.id);
    return yield* call(site, "replaceMember", id, work, isDone);
  }
  const swapped = (ids: readonly ServerId[]): ServerId[] =>
    ids.map((it) => (it === old.id ? id : it));
  yield* addLearners(site, added);
  yield* reach(site, { voters: swapped(voters), learners: swapped(learners) });
}

/** A second process runs under the name of `computer`, and dials the others, while `work` lasts. */
function* beside(site: Site, computer: Computer, volume: Volume, work: Script): Script {
  const twin = new Computer(site, computer.id);
  Object.assign(twin, { volume, joins: true, listen: site.addressOf(twin.id, -1) });
  site.stage.trace(`a second process runs as ${twin.id}`, "second processes of a name");
  twin.start();
  yield* work;
  twin.end("kill");
}

/** A member gets an empty disk, and keeps its name. With `leaves`, it is removed first. */
export function* bringBack(site: Site, computer: Computer, chance: Chance, leaves = false): Script {
  const { stage, log } = site;
  const { id, volume: old } = computer;
  const learner = site.members.learners.includes(id);
  const before = memberIds(log.membersAt(log.lastIndex));
  computer.isReturning = true;
  site.blame(computer, { kind: computer.mistake?.kind ?? "disk", noticedAt: stage.now });
  site.mistakes.set("disk", stage.now);
  const isGone = (): boolean => !isMember(site.members, id);
  if (leaves) yield* call(site, "removeMember", id, (it, how) => it.removeMember(id, how), isGone);
  stage.trace(`${id} gets an empty disk, and keeps its name`, "names that return");
  computer.end("kill");
  computer.volume = emptyVolume();
  computer.faults.skews = null;
  computer.start();
  const work = (it: Server, options: CallOptions) =>
    leaves
      ? it.addMember(id, site.addressOf(id), { ...options, learner })
      : it.replaceMember(id, id, site.addressOf(id), options);
  const isDone = (): boolean => {
    const ids = idsOf(id, memberIds(log.membersAt(log.lastIndex)));
    const hasItsRole = site.members.learners.includes(id) === learner;
    return hasItsRole && ids.length === 1 && !before.includes(ids[0] as ServerId);
  };
  const crash = function* (): Script {
    yield chance.below(1000);
    stage.trace(`a server crashes while ${id} returns`, "crashes in a return");
    yield* chance.pick([computer, site.leader ?? computer]).downFor("lost", () => undefined);
  };
  const calling = call(site, leaves ? "addMember" : "replaceMember", id, work, isDone);
  const scripts = [chance.happens(0.3) ? beside(site, computer, emptyVolume(), calling) : calling];
  yield* stage.together(chance.happens(0.5) ? [...scripts, crash()] : scripts);
  if (chance.happens(0.4)) {
    stage.trace(`the old disk of ${id} turns up`, "replaced disks that return");
    yield* beside(site, computer, old, stage.suffer(chance.below(2000)));
  }
  computer.isReturning = false;
  computer.mistake = null;
}

/** The server is told last, so that the others know where to look for it. */
function* move(site: Site, target: Computer): Script {
  const { id } = target;
  const moves = (site.moves.get(id) ?? 0) + 1;
  const address = site.addressOf(id, moves);
  const isDone = (): boolean => site.log.addresses.get(id) === address;
  yield* call(site, "moveMember", id, (it, call) => it.moveMember(id, address, call), isDone);
  site.moves.set(id, moves);
  yield* target.downFor("kill", () => undefined);
}

function* callForMember(site: Site, target: Computer, chance: Chance, mayGrow: boolean): Script {
  const { id } = target;
  const { voters, learners } = site.members;
  const [learner] = learners;
  if (learner !== undefined && chance.happens(0.7)) {
    const work = (it: Server, options: CallOptions) => it.promoteMember(learner, options);
    const isDone = (): boolean => site.members.voters.includes(learner);
    return yield* call(site, "promoteMember", learner, work, isDone);
  }
  if (chance.happens(0.2)) return yield* move(site, target);
  if (without(voters, id).length > 0 && (!mayGrow || chance.happens(0.3))) {
    const isDone = (): boolean => !isMember(site.members, id);
    return yield* call(site, "removeMember", id, (it, call) => it.removeMember(id, call), isDone);
  }
  if (!mayGrow) return;
  if (chance.happens(0.5)) return yield* replace(site, target);
  const added = yield* startNew(site, chance.pick([1, 1, 2]), true);
  yield* site.stage.together(added.map((it) => add(site, it.id, chance.happens(0.2))));
}

export function* changeAnyMember(site: Site, target: Computer, chance: Chance): Script {
  const { voters, learners } = site.members;
  const mayGrow = site.computers.length < site.stage.plan.servers + MOST_ADDED;
  if (site.options.replicatesAddresses) {
    if (isMember(site.members, target.id)) yield* callForMember(site, target, chance, mayGrow);
    return;
  }
  const others = without(voters, target.id);
  const force = chance.happens(0.5);
  if (learners.length > 0 && chance.happens(0.7)) {
    return yield* reach(site, { voters: [...voters, ...learners], learners: [], force });
  }
  if (others.length > 0 && (!mayGrow || chance.happens(0.4))) {
    const demoted = voters.includes(target.id) && chance.happens(0.3) ? [target.id] : [];
    const rest = [...without(learners, target.id), ...demoted];
    return yield* reach(site, { voters: others, learners: rest, force });
  }
  if (!mayGrow) return;
  const added = yield* startNew(site, chance.pick([1, 1, 2]), true);
  if (!force) yield* addLearners(site, added);
  const staying = chance.happens(0.5) ? others : voters;
  yield* reach(site, { voters: [...staying, ...added.map(({ id }) => id)], learners, force });
}

export function* addWithoutJoin(site: Site, chance: Chance): Script {
  if (site.computers.length >= site.stage.plan.servers + MOST_ADDED) return;
  site.stage.count("joins forgotten");
  const added = yield* startNew(site, chance.pick([1, 2]), false);
  yield chance.below(300);
  yield* addLearners(site, added);
  if (chance.happens(0.5)) yield* takeSnapshot(chance.pick(added));
}
