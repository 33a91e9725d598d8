/** The operator's procedures that change the members. Each goes on until it is committed. */
import type { ServerId } from "../../kernel/index.ts";
import type { Chance } from "../../lib/tables/chance.ts";
import type { MembersWanted } from "../../shell/index.ts";
import { changeMembers, takeSnapshot } from "./calls.ts";
import { membersText } from "./committed-log.ts";
import type { Computer } from "./computer.ts";
import type { Site } from "./site.ts";
import type { Script } from "./stage.ts";

const PAUSE_MS = 100;
/** A cluster grows by at most so many servers. */
const MOST_ADDED = 2;

export function* reach(site: Site, wanted: MembersWanted): Script {
  const text = membersText({ ...wanted, outgoingVoters: [] });
  const lack = (): string | false =>
    membersText(site.members) !== text && `the members do not become ${text}`;
  site.stage.spawn(site.stage.expect(lack));
  while (lack()) {
    const run = site.leader?.run;
    if (!run || !(yield* changeMembers(run, wanted))) yield PAUSE_MS;
  }
  // The other script must see these members before the next change.
  yield PAUSE_MS / 4;
}

export const without = (ids: readonly ServerId[], id: ServerId): ServerId[] =>
  ids.filter((it) => it !== id);

export function* startNew(site: Site, count: number, joins: boolean): Script<readonly Computer[]> {
  yield* site.stage.expect(() => site.log.lastIndex === 0 && "the cluster commits nothing");
  const added = Array.from({ length: count }, () => site.add());
  for (const computer of added) {
    computer.joins = joins;
    if (!joins) site.forgotJoinAt = site.stage.now;
    computer.start();
    site.stage.trace(`${computer.id} is new, and starts ${joins ? "with" : "without"} join`);
  }
  return added;
}

export function* addLearners(site: Site, added: readonly Computer[]): Script {
  const { voters, learners } = site.members;
  yield* reach(site, { voters, learners: [...learners, ...added.map(({ id }) => id)] });
}

/** A new server takes the place of `old`. */
export function* replace(site: Site, old: Computer): Script {
  const added = yield* startNew(site, 1, true);
  const { id } = added[0] as Computer;
  const { voters, learners } = site.members;
  const swapped = (ids: readonly ServerId[]): ServerId[] =>
    ids.map((it) => (it === old.id ? id : it));
  yield* addLearners(site, added);
  yield* reach(site, { voters: swapped(voters), learners: swapped(learners) });
}

export function* changeAnyMember(site: Site, target: Computer, chance: Chance): Script {
  const { voters, learners } = site.members;
  const mayGrow = site.computers.length < site.stage.plan.servers + MOST_ADDED;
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
