/** The faults of the portable server's stores. Each comes when it can do the most harm. */
import { readFileSync, renameSync, truncateSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import type { Chance } from "../../../lib/tables/chance.ts";
import { type Cluster, kill } from "./cluster.ts";
import type { Host } from "./host.ts";

type Fault = (cluster: Cluster, chance: Chance) => Promise<void>;

/**
 * Two servers commit commands that the third lacks. Then `harm` hits the store of one of the two,
 * which restarts beside the third. If they elect a leader, those commands are gone.
 */
export function harming(harm: (victim: Host, chance: Chance) => void): Fault {
  return async (cluster, chance) => {
    const [victim, witness, lagger] = chance.shuffled(cluster.hosts) as [Host, Host, Host];
    await lagger.kill();
    await cluster.works([victim, witness]);
    await kill([victim, witness]);
    harm(victim, chance);
    for (const host of [victim, lagger]) host.start();
    const why = await cluster.refusalOf(victim);
    // A cut may take only a write that was never durable.
    if (why === null) await cluster.works([victim, lagger]);
    witness.start();
    if (why !== null) await cluster.replace(victim, why);
  };
}

/** Keeps whole writes, after which the log looks sound, or cuts in the middle of one. */
export function cutLog({ settings }: Host, chance: Chance): void {
  const path = join(settings.directory, "log");
  const bytes = readFileSync(path);
  const at = chance.below(bytes.length);
  truncateSync(path, chance.happens(0.5) ? at : bytes.lastIndexOf("\n", at) + 1);
}

async function swap(one: Host, other: Host): Promise<void> {
  const [first, second] = [one.settings.directory, other.settings.directory];
  await kill([one, other]);
  renameSync(first, `${first} parked`);
  renameSync(second, first);
  renameSync(`${first} parked`, second);
  for (const host of [one, other]) host.start();
}

export const FAULTS: Readonly<Record<string, Fault>> = {
  async kill(cluster, chance) {
    const killed = chance.shuffled(cluster.hosts).slice(chance.below(3));
    await kill(killed);
    for (const host of killed) host.start();
  },
  wipe: harming((victim) => victim.wipe()),
  cut: harming(cutLog),
  async swap(cluster, chance) {
    const [one, other] = chance.shuffled(cluster.hosts) as [Host, Host];
    await swap(one, other);
    expect(await cluster.refusalOf(one)).toContain(`this is the store of ${other.settings.id} `);
    expect(await cluster.refusalOf(other)).toContain(`this is the store of ${one.settings.id} `);
    await swap(one, other);
  },
};

/** Each fault comes once in each round. At the end, the whole history must be linearizable. */
export async function attack(cluster: Cluster, chance: Chance, rounds: number): Promise<void> {
  for (let left = rounds; left > 0; left--) {
    for (const fault of chance.shuffled(Object.values(FAULTS))) {
      await fault(cluster, chance);
      await cluster.works();
    }
  }
  await cluster.clients.check();
}
