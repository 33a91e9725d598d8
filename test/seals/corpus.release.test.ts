/** No server refuses in the lives of the blind corpus, and every read is right. */
import { DEPLOYS, PROGRAMS } from "./corpus/index.ts";
import { IN_MEMORY, PORTABLE, testDeploys, testPrograms } from "./lives/suite.ts";

testPrograms(PROGRAMS, { ...IN_MEMORY, ...PORTABLE });
testDeploys(DEPLOYS, { ...IN_MEMORY, ...PORTABLE });
