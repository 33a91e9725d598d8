/** Each mistake of `leaseWeakenings.json` fails its condition, and breaks a lease. */
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { explore } from "../../tla-checker/exploration/explore.ts";
import { loadFile } from "../../tla-checker/load.ts";
import { obligationsOf } from "../../tla-checker/proof/conditions.ts";
import { readProof } from "../../tla-checker/proof/module-proof.ts";
import { problemOf } from "../../tla-checker/proof/problem.ts";
import { openSolver } from "../../tla-checker/proof/solver.ts";
import { Sorts } from "../../tla-checker/proof/vocabulary.ts";
import { FOLDERS } from "../tools/tla-cases.ts";

type Weakening = Readonly<Record<"about" | "find" | "replace" | "breaks", string>>;

const read = (name: string) => readFileSync(join(FOLDERS.raft, name), "utf8");
const weakenings: readonly Weakening[] = JSON.parse(read("leaseWeakenings.json"));

const solver = await openSolver("package");
const folder = mkdtempSync(join(tmpdir(), "quorate-leases-"));
const at = (name: string) => join(folder, name);
cpSync(FOLDERS.raft, folder, { recursive: true });
// Without the invariant, the search goes on to the harm itself.
writeFileSync(at("Harm.cfg"), read("MCRaftHostsLease.cfg").replace("    LeaseInv\n", ""));

afterAll(async () => {
  await solver.close();
  rmSync(folder, { recursive: true });
});

/** Whether the condition `action/goal` of a text follows from its hint, within few steps. */
async function isProved(text: string, key: string): Promise<boolean> {
  writeFileSync(at("RaftReads.tla"), text);
  const { linked, statement, hints } = await readProof(at("RaftReads.tla"));
  const isIt = (action: string, goal: string) => `${action}/${goal}` === key;
  const all = obligationsOf(linked, statement, new Sorts(), null, isIt);
  const [condition] = all.conditions;
  if (condition === undefined) throw new Error(`there is no condition ${key}`);
  const using = [condition.goal.name, ...(hints[key] ?? [])];
  return (await solver.check(problemOf(condition, all, { using }), 100_000)).verdict === "unsat";
}

it.each(weakenings)("$about", { timeout: 600_000 }, async ({ find, replace, breaks }) => {
  const text = read("RaftReads.tla");
  expect(text.split(find)).toHaveLength(2);
  expect(await isProved(text, breaks)).toBe(true);
  const weakened = text.replace(find, () => replace);
  expect(await isProved(weakened, breaks)).toBe(false);
  const { violation } = await explore(await loadFile(at("MCRaftHostsLease.tla"), at("Harm.cfg")));
  expect(violation?.name).toBe("LeasesAreExclusive");
});
