/** One follower of three applies a wrong command, which must not go unnoticed. */
import { describe, expect, it } from "vitest";
import { PROGRAMS } from "./corpus/index.ts";
import type { Loose, Program } from "./corpus/program.ts";
import { buildOf, partsOf, runsOnPortable } from "./lives/build.ts";
import { outcomeOf, PLACE } from "./lives/planted.ts";
import { SingleCopy } from "./lives/single-copy.ts";
import { inMemory, portable } from "./lives/sites.ts";

const ALL = Object.entries(PROGRAMS);

it.each(ALL)("the wrong command of %s changes its state for good", (_name, program) => {
  const view = (state: unknown) => [program.view(state), program.sqlite ? null : state];
  const right = new SingleCopy(buildOf({ ...program, view }));
  const wrong = new SingleCopy(buildOf({ ...program, view }));
  const version = partsOf(buildOf(program)).version ?? 0;
  const log = Array.from({ length: 40 }, (_, i) => ({
    command: program.command(i),
    index: i + 1,
    version,
  }));
  const planted = log.with(PLACE, { ...log[PLACE]!, command: program.wrong });
  for (let count = PLACE + 1; count <= log.length; count++) {
    const expected = right.viewAfter(log.slice(0, count));
    expect(wrong.viewAfter(planted.slice(0, count))).not.toEqual(expected);
  }
});

/** Servers can see all of its state, so no difference may escape them. */
const isTransparent = (program: Program) =>
  Boolean(program.sqlite ?? program.digest) || !partsOf(buildOf(program)).snapshot;

describe.each([
  { kind: "full", site: inMemory, programs: ALL },
  { kind: "portable", site: portable, programs: ALL.filter(([, it]) => runsOnPortable(it)) },
])("$kind servers find the wrong command", ({ kind, site, programs }) => {
  async function trial(isWanted: (program: Program) => boolean) {
    const wanted = programs.filter(([, program]) => isWanted(program));
    const names = { stopped: [], alarmed: [], missed: [] } as Record<string, string[]>;
    for (const [name, program] of wanted) {
      const outcome = await outcomeOf(program, site).catch((cause) => {
        throw new Error(`${name}: ${cause.message}`, { cause });
      });
      names[outcome]!.push(name);
    }
    const counts = Object.entries(names).map(([outcome, all]) => `${all.length} ${outcome}`);
    // Vitest shows what goes through `console` only if the test fails.
    process.stdout.write(`${kind}: ${counts.join(", ")} [${names["missed"]}]\n`);
    return { ...names, count: wanted.length } as Loose;
  }

  it("and stop at it in every program with the default snapshot, a digest or SQLite", async () => {
    expect(await trial(isTransparent)).toMatchObject({ alarmed: [], missed: [] });
  });

  // If no response shows the difference, the server cannot tell it from a cache in the snapshot.
  it("in two thirds of the other programs, and stop at it if a response shows it", async () => {
    const { stopped, missed, count } = await trial((program) => !isTransparent(program));
    expect(missed.length).toBeLessThanOrEqual(count / 3);
    expect(stopped).toEqual(expect.arrayContaining(["inventory", "account"]));
  });
});
