/** The examples that CI leaves to the release check. */
import { describe } from "vitest";
import { SIMULATED, testExample } from "./printed.ts";

describe.concurrent.each(SIMULATED)("%s", testExample);
