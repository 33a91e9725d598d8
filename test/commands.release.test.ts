/** The coverage of kernel and spec, and the nemesis. */
import { testCommand } from "./tools/command-test.ts";
import { COVERING, COVERING_SEED } from "./tools/covering.ts";
import { SEED } from "./tools/seed.ts";

// Cached code would change the coverage.
const env = `env -u NODE_COMPILE_CACHE QUORATE_SEED=${COVERING_SEED}`;
const c8 = `${env} c8 --check-coverage --include=kernel --include=spec`;
testCommand(
  "coverage of kernel and spec",
  `${c8} vitest run --project quick --project ci ${COVERING.join(" ")}`,
);

const nemesis = `node test/nemesis/run.ts --seed ${SEED} --earlier`;
testCommand("nemesis, with upgrades", `${nemesis} --minutes 10 --releases --in-place`);
testCommand("nemesis, on embedded servers", `${nemesis} --minutes 3 --embedded --stored`);
