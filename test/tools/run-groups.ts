/** `npm run test:changed` and `npm run test:release`: see CONTRIBUTING.md. */
import { execFileSync } from "node:child_process";
import { availableParallelism } from "node:os";
import { parseArgs } from "node:util";
import { GROUPS, groupsTouchedBy } from "./groups.ts";
import { ROOT, summaryOf } from "./outcome.ts";
import { releasePieces, slowPieces } from "./pieces.ts";
import { type Piece, piecesDue, RESULTS, runPieces } from "./run-pieces.ts";
import { chooseSeed } from "./seed.ts";
import { changedSince } from "./working-tree.ts";

const NAMES = ["quick", ...GROUPS.map(({ name }) => name)];

const HOW = `npm run test:changed -- COMMIT   the slow tests of the groups that differ from COMMIT
npm run test:release             all that a release needs: hours

Neither repeats what has passed with the same inputs. To forget that, delete ${RESULTS}/.

After --:
  --group G  only this group (repeatable): ${NAMES.join(", ")}
  --list     print what is left to run
  --seed N   the seed of random inputs; 1 unless given
  --jobs N   how many pieces run at once; one a core unless given
`;

function piecesFor([command, ...words]: readonly string[]): readonly Piece[] {
  if (command === "release") {
    if (words.length > 0) throw new Error(`test:release takes only flags, not ${words[0]}`);
    return releasePieces();
  }
  const [commit] = words;
  if (commit === undefined || words.length > 1) throw new Error("name one commit, such as main");
  const names = groupsTouchedBy(changedSince(commit, ROOT)).map(({ name }) => name);
  console.log(`Groups that differ from ${commit}: ${names.join(", ") || "none"}`);
  return slowPieces().filter(({ group }) => names.includes(group));
}

/** A variable such as `QUORATE_RUNS` can make a test easier, so its result must not be reused. */
function settings(): string {
  const own = Object.entries(process.env).filter(([name]) => /^QUORATE_(?!BUILT$)/.test(name));
  return JSON.stringify([process.version, process.platform, process.arch, own.sort()]);
}

/**
 * Once, because a test that built `dist/` would disturb those that run it. Also if `QUORATE_BUILT`
 * is set: a pass of an old build would be recorded for today's sources.
 */
function build(): void {
  console.log("Building the package");
  execFileSync("npm", ["run", "--silent", "build"], { cwd: ROOT, stdio: "inherit" });
  process.env["QUORATE_BUILT"] = "1";
}

async function main(): Promise<number> {
  const flags = {
    group: { type: "string", multiple: true },
    list: { type: "boolean" },
    seed: { type: "string" },
    jobs: { type: "string" },
    help: { type: "boolean" },
  } as const;
  const { values, positionals } = parseArgs({ options: flags, allowPositionals: true });
  if (values.help) console.log(HOW);
  if (values.help) return 0;
  const { group: groups = NAMES } = values;
  const unknown = groups.find((name) => !NAMES.includes(name));
  if (unknown !== undefined) throw new Error(`there is no group ${unknown}`);
  const jobs = Number(values.jobs ?? availableParallelism());
  if (!Number.isInteger(jobs) || jobs < 1) throw new Error("--jobs must be a whole number above 0");
  chooseSeed(values.seed);
  const pieces = piecesFor(positionals).filter(({ group }) => groups.includes(group));
  const options = { root: ROOT, jobs, settings: settings(), prepare: build, print: console.log };
  if (values.list)
    for (const { group, name } of piecesDue(pieces, options)) console.log(`${group}: ${name}`);
  if (values.list || pieces.length === 0) return 0;
  const { outcomes, table } = await runPieces(pieces, options);
  const { lines, failed, skipped } = summaryOf(outcomes);
  console.log([...lines, "", ...table].join("\n"));
  return failed + skipped > 0 ? 1 : 0;
}

try {
  process.exitCode = await main();
} catch (error) {
  console.error(`${error instanceof Error ? error.message : error}\n${HOW}`);
  process.exitCode = 2;
}
