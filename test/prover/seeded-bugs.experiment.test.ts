import { bugs, testRefutations } from "./seeded-bugs.ts";

testRefutations(bugs);
