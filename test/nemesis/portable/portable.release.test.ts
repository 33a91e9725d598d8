/** The nemesis on the portable server, and a loss that it must find. */
import { rmSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { Chance } from "../../../lib/tables/chance.ts";
import { randomNumbers } from "../../../lib/tables/random-numbers.ts";
import { SEED } from "../../tools/seed.ts";
import { Cluster } from "./cluster.ts";
import { attack, cutLog, harming } from "./faults.ts";

it("portable servers lose nothing in many rounds of faults, also under their new names", async () => {
  await attack(await Cluster.found(), new Chance(randomNumbers(SEED)), 6);
});

it("a loss is found if a log is cut short and its mark is deleted", async () => {
  const fault = harming((victim) => {
    // With these numbers, the cut keeps the first writes whole.
    cutLog(victim, new Chance(() => 0.6));
    rmSync(join(victim.settings.directory, "log.mark"), { force: true });
  });
  const faulting = fault(await Cluster.found(), new Chance(randomNumbers(SEED)));
  await expect(faulting).rejects.toThrow("acknowledged commands are lost");
});
