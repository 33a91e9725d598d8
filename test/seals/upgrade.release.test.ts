/** Each program's cluster begins on the latest release, and is upgraded one server at a time. */
import { beforeAll, expect, it } from "vitest";
import { exportRelease } from "../compatibility/clone.ts";
import { LATEST_RELEASE } from "../compatibility/releases.ts";
import { suiteFolder } from "../tools/folders.ts";
import { PROGRAMS } from "./corpus/index.ts";
import { buildOf, type Release, releaseIn } from "./lives/build.ts";
import { lifeOfDeploy } from "./lives/lives.ts";
import { ONE_ON_DISK, PORTABLE, settingsFor, THREE_ON_DISK } from "./lives/suite.ts";
import { TRAP_PROGRAMS } from "./traps/programs.ts";

const SETTINGS = { ...ONE_ON_DISK, ...THREE_ON_DISK, ...PORTABLE };

/** The changelog says so: their states share objects, or a command throws in `withSessions`. */
const isOneWayAlone = (name: string, where: string) =>
  ["todos", "frozen-immutable"].includes(name) || (name === "tickets" && where.includes("full"));

const root = suiteFolder();
let latest: Release;
beforeAll(async () => {
  await exportRelease(LATEST_RELEASE, root);
  latest = await releaseIn(root);
});

for (const [name, program] of Object.entries({ ...PROGRAMS, ...TRAP_PROGRAMS })) {
  for (const [where, setting] of settingsFor(SETTINGS, program)) {
    it(`the program ${name} goes on through an upgrade, on ${where}`, async () => {
      const change = { before: buildOf(program, latest), after: buildOf(program) };
      const isOneWay = setting.size === 1 && isOneWayAlone(name, where);
      await lifeOfDeploy({ ...change, isOneWay }, setting);
      if (isOneWay) await expect(lifeOfDeploy(change, setting)).rejects.toThrow("later release");
    });
  }
}
