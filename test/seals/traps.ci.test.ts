/** No server refuses in the lives of the known traps, and every read is right. */
import { IN_MEMORY, PORTABLE, testDeploys, testPrograms } from "./lives/suite.ts";
import { TRAP_DEPLOYS } from "./traps/deploys.ts";
import { TRAP_PROGRAMS } from "./traps/programs.ts";

testPrograms(TRAP_PROGRAMS, { ...IN_MEMORY, ...PORTABLE });
testDeploys(TRAP_DEPLOYS, { ...IN_MEMORY, ...PORTABLE });
