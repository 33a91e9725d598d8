/** The first start after a restore, with members that come late and a disk that is lost. */
import type { Chance } from "../../lib/tables/chance.ts";
import type { Computer } from "./computer.ts";
import { commitNote, untilMended } from "./health.ts";
import type { Site } from "./site.ts";
import type { Script } from "./stage.ts";
import { emptyVolume } from "./volume.ts";

type Restore = (computer: Computer) => Script;

/** Enough for an election. */
const LATEST_MS = 3000;

function switchOff(computer: Computer): void {
  computer.holds++;
  computer.end("lost");
}

function switchOn(computer: Computer): void {
  computer.holds--;
  computer.site.stage.trace(`${computer.id} starts`);
  computer.start();
}

/** Each server of `site` has a restored directory, and none has run yet. */
export function* startUnevenly(site: Site, chance: Chance, restoreOn: Restore): Script {
  const { stage, computers, log } = site;
  for (const computer of computers) {
    switchOff(computer);
    computer.joins = chance.happens(0.5);
  }
  const late = minorityOf(site, chance);
  const start = function* (computer: Computer): Script {
    yield* stage.suffer(chance.below(LATEST_MS));
    if (late.includes(computer)) yield* stage.suffer(LATEST_MS);
    if (log.leaders.size > 0) {
      stage.find("Servers Run", `the restored cluster has a leader before ${computer.id} has run`);
    }
    switchOn(computer);
    if (chance.happens(0.7)) return;
    yield* stage.suffer(chance.pick([chance.below(50), chance.below(LATEST_MS)]));
    stage.trace(`${computer.id} loses its power`);
    yield* computer.downFor("lost", () => undefined);
  };
  yield* stage.together(computers.map(start));
  yield* commitNote(site);
  yield* loseDisk(site, chance, restoreOn);
}

/** As many servers as the others can spare. */
function minorityOf({ computers }: Site, chance: Chance): readonly Computer[] {
  const first = chance.below(computers.length);
  return [...computers, ...computers].slice(first, first + ((computers.length - 1) >> 1));
}

/**
 * Only a bare majority commits a command. Then the power fails, and one server of that majority
 * loses its disk, and may be restored again. It restarts together with the servers that were off
 * and so lack the command, before those that have the command come back.
 */
function* loseDisk(site: Site, chance: Chance, restoreOn: Restore): Script {
  const { stage, computers } = site;
  const unaware = minorityOf(site, chance);
  for (const computer of unaware) switchOff(computer);
  yield* commitNote(site);
  const aware = computers.filter((it) => !unaware.includes(it));
  const victim = chance.pick(aware);
  stage.trace(`the power fails, and ${victim.id} loses its disk`, "disks lost after a restore");
  for (const computer of aware) switchOff(computer);
  victim.volume = emptyVolume("an empty disk");
  if (chance.happens(0.5)) {
    stage.trace(`${victim.id} is restored again`, "second restores");
    victim.volume.flaw = "a second restore";
    yield* restoreOn(victim);
  }
  const delay = chance.pick([chance.below(50), chance.below(LATEST_MS), LATEST_MS]);
  site.blame(victim, { kind: "disk", noticedAt: stage.now + delay });
  for (const computer of [victim, ...unaware]) switchOn(computer);
  yield* stage.suffer(delay);
  for (const computer of aware) if (computer !== victim) switchOn(computer);
  yield* untilMended(site);
}
