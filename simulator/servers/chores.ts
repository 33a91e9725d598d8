/** The operator's calls may fail among faults. In a healthy cluster, each must succeed. */
import { backUp } from "./backups.ts";
import { takeSnapshot, transfer } from "./calls.ts";
import type { Computer } from "./computer.ts";
import type { Site } from "./site.ts";
import type { Script } from "./stage.ts";

/** Even a healthy cluster has an election now and then. */
const ATTEMPTS = 10;
const PAUSE_MS = 500;

function* insist({ stage }: Site, what: string, attempt: () => Script<boolean>): Script {
  for (let left = ATTEMPTS; left > 0; left--) {
    if (yield* attempt()) return;
    yield PAUSE_MS;
  }
  stage.find("Progress", `${what} fails ${ATTEMPTS} times in a healthy cluster`);
}

function* handOver(site: Site): Script<boolean> {
  const run = site.leader?.run;
  if (!run) return false;
  const others = site.members.voters.filter((id) => id !== run.id);
  return yield* transfer(run, site.stage.chance("successor").pick(others));
}

export function* doChores(site: Site, computer: Computer): Script {
  yield* insist(site, `backupServer of ${computer.id}`, () => backUp(computer, []));
  yield* insist(site, `takeSnapshot of ${computer.id}`, () => takeSnapshot(computer));
  if (site.members.voters.length > 1) yield* insist(site, "transfer", () => handOver(site));
}
