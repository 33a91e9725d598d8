/** A program written against a release keeps working: the quick part. */
import { readdirSync, readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { VERSION } from "../../shell/version.ts";
import { lostFacts, RELEASES, RELEASES_FOLDER, versionConflict } from "./releases.ts";
import { commandFacts, exportFacts, nameFacts } from "./surface.ts";
import { expectSuperset, today } from "./today.ts";

describe("of the latest release, the working tree keeps", () => {
  it("the exported values", async () => {
    expectSuperset("exports", await exportFacts(today));
  });

  it("the commands, arguments and flags", async () => {
    expectSuperset("commands", await commandFacts(today));
  });

  it("the names of scopes and bugs, and the value of defaultBounds", async () => {
    expectSuperset("names", await nameFacts(today));
  });
});

describe("a version", () => {
  it("is the same in shell/version.ts and in package.json", () => {
    const manifest = readFileSync(new URL("../../package.json", import.meta.url), "utf8");
    expect(VERSION).toBe(JSON.parse(manifest).version);
  });

  it("of the working tree belongs to no release", () => {
    expect(versionConflict("the working tree", VERSION)).toBeNull();
  });

  it("that a release used is refused for any other commit", () => {
    expect(versionConflict("c3b730c", "0.1.0")).toContain("beb1454, 1d4cac2, ba2e03a");
    expect(versionConflict("ba2e03a", "0.1.0")).toBeNull();
  });
});

describe("the comparison with a release", () => {
  it("covers every pinned folder", () => {
    const found = readdirSync(RELEASES_FOLDER).filter((name) => !name.includes("."));
    expect(found.sort()).toEqual(RELEASES.toSorted());
  });

  it("accepts new names and new details", () => {
    expect(lostFacts(["a", "a.b"], ["a", "a.b: optional", "c"])).toEqual([]);
  });

  it("reports a changed detail", () => {
    expect(lostFacts(["a: number"], ["a: string"])).toEqual(["a: number"]);
  });

  it("reports a lost name without its members", () => {
    expect(lostFacts(["a: object", "a.b", "a(1)", "ab"], [])).toEqual(["a", "ab"]);
  });
});
