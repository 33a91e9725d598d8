/**
 * Lives with real directories and sockets. These are slow, so each has one size: a program is also
 * restored to three servers, and a deploy meets a server that has only its own disk to go by.
 */
import { DEPLOYS, PROGRAMS } from "./corpus/index.ts";
import { ONE_ON_DISK, THREE_ON_DISK, testDeploys, testPrograms } from "./lives/suite.ts";
import { TRAP_DEPLOYS } from "./traps/deploys.ts";
import { TRAP_PROGRAMS } from "./traps/programs.ts";

testPrograms({ ...PROGRAMS, ...TRAP_PROGRAMS }, THREE_ON_DISK);
testDeploys({ ...DEPLOYS, ...TRAP_DEPLOYS }, ONE_ON_DISK);
