/**
 * `npm run bench -- write-path [CHECKOUT]`: how much of the source one write runs through. A lone
 * full server takes writes one at a time, and V8 counts the calls of each function. A function is
 * on the path if it runs for at least every other write. Periodic work also counts once a write
 * takes long, so run this on a quiet machine with a fast disk.
 */
import { mkdtempDisposableSync } from "node:fs";
import { Session } from "node:inspector/promises";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { pathToFileURL } from "node:url";

const [WARM_UP, WRITES] = [300, 2000];

const root = `${pathToFileURL(resolve(process.argv[2] ?? join(import.meta.dirname, "..")))}/`;
const session = new Session();
session.connect();
await session.post("Profiler.enable");
await session.post("Profiler.startPreciseCoverage", { callCount: true });

const { startServer }: typeof import("../shell/index.ts") = await import(`${root}shell/index.ts`);
using folder = mkdtempDisposableSync(join(tmpdir(), "quorate-write-path-"));
await using server = await startServer({
  id: "n1",
  cluster: "bench",
  members: { n1: "127.0.0.1:0" },
  dataDir: folder.path,
  machine: { initial: 0, apply: (count: number) => ({ state: count + 1, response: null }) },
});
await server.ready();

/** The scripts that have run since the last call. */
async function coverageOf(writes: number) {
  for (let left = writes; left > 0; left--) await server.propose("x");
  return (await session.post("Profiler.takePreciseCoverage")).result;
}

await coverageOf(WARM_UP);
const byFolder: Record<string, { files: number; calls: number }> = {};
for (const { url, functions } of await coverageOf(WRITES)) {
  const counts = functions.map(({ ranges }) => ranges[0]?.count ?? 0);
  const calls = counts.filter((it) => it >= WRITES / 2).reduce((sum, it) => sum + it, 0);
  const [name = ""] = url.slice(root.length).split("/");
  if (!url.startsWith(root) || name === "bench" || calls === 0) continue;
  byFolder[name] ??= { files: 0, calls: 0 };
  byFolder[name].files++;
  byFolder[name].calls += calls / WRITES;
}
for (const [name, { files, calls }] of Object.entries(byFolder).sort())
  console.log(`${name.padEnd(14)}${files} files, ${Math.round(calls)} calls`);
