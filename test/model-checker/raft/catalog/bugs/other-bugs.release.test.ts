/** The seeded bugs that CI leaves to the release check. */
import { describe } from "vitest";
import { OTHER_BUGS, testBugs } from "./caught.ts";

describe("the check of a bug", () => testBugs(OTHER_BUGS));
