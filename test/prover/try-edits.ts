/**
 * `node test/prover/try-edits.ts PATTERN` decides the cases whose titles match, for this checkout
 * as it is. It ignores the pins, so it shows whether the conditions themselves catch an edit.
 */
import { CHAIN } from "../../prover/chain.ts";
import { close, prover } from "./chain.ts";

const pattern = new RegExp(process.argv[2] ?? "^induction");
const cases = CHAIN.filter(({ title }) => pattern.test(title));
let areProved = cases.length > 0;
for (const { title, decide } of cases) {
  const { verdict, conditions, mostSteps, open, refusal } = await decide({ ...prover, pins: {} });
  const why = refusal === null ? open.join("; ") : `${refusal.place}: ${refusal.reason}`;
  console.log(`${verdict}: ${title} (${conditions} conditions, ${mostSteps} steps) ${why}`);
  areProved &&= verdict === "proved";
}
await close();
process.exit(areProved ? 0 : 1);
