/** The seeded bugs that CI checks. */
import { describe } from "vitest";
import { FIRST_BUGS, testBugs } from "./caught.ts";

describe("the check of a bug", () => testBugs(FIRST_BUGS));
