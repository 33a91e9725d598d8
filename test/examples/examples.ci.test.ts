/** The examples that end in seconds. */
import { describe } from "vitest";
import { OTHERS, testExample } from "./printed.ts";

describe.concurrent.each(OTHERS)("%s", testExample);
