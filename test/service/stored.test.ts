/**
 * Data directories and backups in earlier formats open with all that they hold. Those in `stored/`
 * were written by `quorate serve` and `quorate backup`; the server was killed, not stopped.
 */
import { cpSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterEach, expect, it } from "vitest";
import { inspectStorage, restoreBackup } from "../../shell/index.ts";
import { cleanUp, clientOf, freeAddress, newFolder, run } from "./in-process.ts";

const STORED = fileURLToPath(new URL("stored", import.meta.url));

afterEach(cleanUp);

const KEYS = [
  { key: "a", value: "changed", revision: 5 },
  { key: "c", value: "third", revision: 6 },
  { key: "d", value: "last", revision: 7 },
  { key: "schlüssel 🦀", value: 'quotes " and\na line', revision: 3 },
];

it("a server starts from a data directory of format 1 with all its data", async () => {
  const dataDir = join(newFolder(), "n1");
  cpSync(join(STORED, "format-1"), dataDir, { recursive: true });
  const inspected = await inspectStorage(dataDir);
  expect(inspected).toMatchObject({ cluster: "orders", currentTerm: 2, votedFor: "n1" });
  expect(inspected).toMatchObject({ firstIndex: 13, lastIndex: 23, faults: [] });
  const service = await run("n1", { n1: await freeAddress() }, { dataDir, cluster: "orders" });
  const client = clientOf([service], 50_000);
  expect((await client.list()).items).toEqual(KEYS);
  // n2 was added before the snapshot and removed after it, when n3 was added.
  expect(await client.members.list()).toMatchObject({ voters: ["n1"], learners: ["n3"] });
  // A client that repeats its command is given the first answer: its session was kept.
  const repeated = await fetch(`${service.api.url}/v1/kv/a`, {
    method: "PUT",
    headers: { "content-type": "application/json", "idempotency-key": "1.1" },
    body: JSON.stringify({ value: "first" }),
  });
  expect(await repeated.json()).toEqual({ revision: 1, previous: 0 });
  expect(await client.put("e", "new")).toEqual({ revision: 8, previous: 0 });
});

it("a new cluster starts from a backup of format 1 with all its keys", async () => {
  const [dataDir, cluster] = [join(newFolder(), "n1"), "copy"];
  const bootstrap = { voters: ["n1"], outgoingVoters: [], learners: [] };
  const file = join(STORED, "format-1.backup");
  await restoreBackup(file, { directory: dataDir, cluster, server: "n1", founding: bootstrap });
  const service = await run("n1", { n1: await freeAddress() }, { dataDir, cluster });
  expect((await clientOf([service], 50_000).list()).items).toEqual(KEYS);
});
