/**
 * A replicated SQLite database. Three servers run in this process; in production each has its own.
 * A command is one statement with its parameters, and a read is a query on any server.
 */
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { MachineFailed, sqliteMachine, startServer } from "quorate/shell";

const folder = mkdtempSync(join(tmpdir(), "replicated-sql-"));
const ids = ["n1", "n2", "n3"];

// This example asks the system for three free ports. In production, each server has a fixed one.
const probes = ids.map(() => createServer().listen(0, "127.0.0.1"));
await Promise.all(probes.map((probe) => once(probe, "listening")));
const ports = probes.map((probe) => (probe.address() as AddressInfo).port);
await Promise.all(probes.map((probe) => once(probe.close(), "close")));
const members = Object.fromEntries(ids.map((id, at) => [id, `127.0.0.1:${ports[at]}`]));

function start(id: string, create = false) {
  return startServer({
    id,
    cluster: "bank",
    members,
    create,
    dataDir: join(folder, id),
    machine: sqliteMachine({
      file: join(folder, `${id}.sqlite`),
      schema: "CREATE TABLE accounts (name TEXT PRIMARY KEY, cents INTEGER CHECK (cents >= 0))",
      apply(db, command) {
        const [sql, ...parameters] = JSON.parse(command) as [string, ...(string | number)[]];
        return Number(db.prepare(sql).run(...parameters).changes);
      },
    }),
  });
}

/** Without a signal, `ready` would wait for a majority for ever. */
const ready = (server: Awaited<ReturnType<typeof start>>): Promise<void> =>
  server.ready({ signal: AbortSignal.timeout(60_000) });

const servers = await Promise.all(ids.map((id) => start(id, true)));
await Promise.all(servers.map(ready));

/** Runs a statement on the cluster, and returns how many rows it has changed. */
async function run(...statement: [string, ...(string | number)[]]): Promise<number> {
  for (;;) {
    const leader = servers.find((server) => server.status().role === "leader");
    if (leader !== undefined) return leader.propose(JSON.stringify(statement));
    await Promise.any(servers.map(ready));
  }
}

await run("INSERT INTO accounts VALUES (?, ?), (?, ?)", "ann", 500, "bob", 100);
console.log(`${await run("UPDATE accounts SET cents = cents + ?", 10)} rows changed`);

// A statement that fails changes nothing, on any server.
await run("UPDATE accounts SET cents = cents - ?", 200).catch((error) => {
  if (!(error instanceof MachineFailed)) throw error;
  console.log("overdrawn");
});

// After a restart, a server goes on from its own database.
const follower = servers.findIndex((server) => server.status().role !== "leader");
await servers[follower]?.crash();
await run("DELETE FROM accounts WHERE name = ?", "bob");
const back = await start(ids[follower] as string);
servers[follower] = back;
await ready(back);

const accounts = await back.read((db) => db.prepare("SELECT * FROM accounts").all());
console.log(JSON.stringify(accounts));

await Promise.all(servers.map((server) => server.crash()));
rmSync(folder, { recursive: true });

/* It prints:
2 rows changed
overdrawn
[{"name":"ann","cents":510}]
*/
