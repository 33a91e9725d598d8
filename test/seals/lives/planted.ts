/** A life in which one follower applies a wrong command. */
import type { Loose, Program } from "../corpus/program.ts";
import { buildOf } from "./build.ts";
import { inCluster } from "./lives.ts";
import type { SiteMaker } from "./sites.ts";

/** So many right commands come before the one that is replaced. */
export const PLACE = 12;
/** Each round takes 1.5 s of the servers' time. */
const ROUNDS = 10;

interface Plant {
  isArmed: boolean;
  /** That of the first command after arming. A replay goes wrong at the same place. */
  index?: number;
}

/** All servers get this wrapper, so that their `apply` has the same source text. */
function planted(program: Program, plant: Plant): Program {
  const wrap = (parts: Loose) => ({
    ...parts,
    apply(state: Loose, command: Loose, index: number, version: number) {
      if (plant.isArmed) plant.index ??= index;
      return parts.apply(state, index === plant.index ? program.wrong : command, index, version);
    },
  });
  const { sqlite, machine } = program;
  if (sqlite) return { ...program, sqlite: () => wrap(sqlite()) };
  return { ...program, machine: (library) => wrap(machine!(library)) };
}

export type Outcome = "stopped" | "alarmed" | "missed";

/** What that follower does within 15 s. Rejects if another server suffers. */
export function outcomeOf(program: Program, site: SiteMaker): Promise<Outcome> {
  return inCluster({ site, size: 3 }, async (cluster) => {
    const plants = new Map<string, Plant>();
    const right = buildOf(program);
    await cluster.step("the first commands", async () => {
      for (const id of cluster.site.founders) {
        plants.set(id, { isArmed: false });
        await cluster.launch(id, buildOf(planted(program, plants.get(id)!)));
      }
      await cluster.start(right, []);
      await cluster.send(right, PLACE);
    });
    await cluster.check();
    const leaderId = (await cluster.leader()).server.status().id;
    const victim = cluster.site.founders.find((id) => id !== leaderId)!;
    cluster.suspect = victim;
    plants.get(victim)!.isArmed = true;
    let isRefusing = false;
    for (let round = 0; round < ROUNDS && !isRefusing; round++) {
      await cluster.step("the wrong command", () => cluster.send(right, 2));
      isRefusing = cluster.troubleOf(victim) !== undefined;
    }
    if (plants.get(victim)!.index === undefined) throw new Error("the fault was never planted");
    await cluster.check(cluster.site.founders.filter((id) => id !== victim));
    if (isRefusing) return "stopped";
    const { alarms = [] } = cluster.members.get(victim)!.server.status();
    return alarms.join().includes("differs from the leader's") ? "alarmed" : "missed";
  });
}
