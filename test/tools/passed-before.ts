/** A nightly file can take hours. When it is resumed, it leaves out the tests that have passed. */
import type {} from "vitest";

declare module "vitest" {
  interface ProvidedContext {
    /** The ids of those tests. */
    passedBefore?: readonly string[];
  }
}

/** The note by which such a test differs from one that lacks a program. */
export const PASSED_BEFORE = "passed before";
