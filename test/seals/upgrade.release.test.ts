/** Each program's cluster begins on the latest release, and is upgraded one server at a time. */
import { beforeAll, it } from "vitest";
import { exportRelease } from "../compatibility/clone.ts";
import { LATEST_RELEASE } from "../compatibility/releases.ts";
import { suiteFolder } from "../tools/folders.ts";
import { PROGRAMS } from "./corpus/index.ts";
import { buildOf, type Release, releaseIn } from "./lives/build.ts";
import { lifeOfDeploy } from "./lives/lives.ts";
import { ONE_ON_DISK, PORTABLE, settingsFor, THREE_ON_DISK } from "./lives/suite.ts";
import { TRAP_PROGRAMS } from "./traps/programs.ts";

const SETTINGS = { ...ONE_ON_DISK, ...THREE_ON_DISK, ...PORTABLE };

const root = suiteFolder();
let latest: Release;
beforeAll(async () => {
  await exportRelease(LATEST_RELEASE, root);
  latest = await releaseIn(root);
});

for (const [name, program] of Object.entries({ ...PROGRAMS, ...TRAP_PROGRAMS })) {
  for (const [where, setting] of settingsFor(SETTINGS, program)) {
    it(`the program ${name} goes on through an upgrade, on ${where}`, () =>
      lifeOfDeploy({ before: buildOf(program, latest), after: buildOf(program) }, setting));
  }
}
