/** A proof that has become vacuous would accept these. An experiment takes all bugs. */
import { bugs, testRefutations } from "./seeded-bugs.ts";

testRefutations(bugs.filter(({ harms }) => harms === "safety").filter((_, at) => at % 4 === 0));
