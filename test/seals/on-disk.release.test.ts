/** The lives of both corpora with real directories and sockets, and with a restore of three. */
import { DEPLOYS, PROGRAMS } from "./corpus/index.ts";
import { ON_DISK, testDeploys, testPrograms } from "./lives/suite.ts";
import { TRAP_DEPLOYS } from "./traps/deploys.ts";
import { TRAP_PROGRAMS } from "./traps/programs.ts";

testPrograms({ ...PROGRAMS, ...TRAP_PROGRAMS }, ON_DISK);
testDeploys({ ...DEPLOYS, ...TRAP_DEPLOYS }, ON_DISK);
