/** A short run of the nemesis on the portable server. The release check has a longer one. */
import { it } from "vitest";
import { Chance } from "../../../lib/tables/chance.ts";
import { randomNumbers } from "../../../lib/tables/random-numbers.ts";
import { SEED } from "../../tools/seed.ts";
import { Cluster } from "./cluster.ts";
import { attack } from "./faults.ts";

it("portable servers that are killed, wiped, swapped and cut short lose nothing", async () => {
  await attack(await Cluster.found(), new Chance(randomNumbers(SEED)), 1);
});
