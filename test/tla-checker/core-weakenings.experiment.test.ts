/** The proof notices every listed bug in the core. */
import { describe, expect, it } from "vitest";
import { refutedAction, weakenings } from "./core-weakenings.ts";

describe("the proof fails, with a step that shows why, if", () => {
  it.each(weakenings)("$name", async (weakening) => {
    expect(await refutedAction(weakening)).toBe(weakening.action);
  });
});
