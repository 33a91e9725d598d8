/** Workers of `node:cluster` share the ports on which they listen, unless they ask not to. */
import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { newFolder } from "../../tools/folders.ts";
import { freePort } from "../../tools/free-port.ts";

/** Starts a worker for each port, one after the other. Each says whether its server works. */
function answersOfWorkers(ports: readonly number[], create = true): readonly string[] {
  const cwd = newFolder();
  const program = `
    import cluster from "node:cluster";
    import { once } from "node:events";
    import { startServer } from "${new URL("../../../shell/index.ts", import.meta.url)}";
    if (cluster.isPrimary) {
      for (const port of [${ports}]) console.log(...(await once(cluster.fork({ port }), "message")).slice(0, 1));
      process.exit();
    } else {
      process.on("disconnect", () => process.exit());
      const machine = { initial: 0, apply: (n) => ({ state: n + 1, response: "works" }), snapshot: String, restore: Number };
      const members = { n1: "127.0.0.1:" + process.env.port };
      const started = startServer({ id: "n1", cluster: "c", members, dataDir: "data" + cluster.worker.id, machine, create: ${create} });
      process.send(await started.then((it) => it.session().propose("up"), (error) => error.message));
    }`;
  writeFileSync(join(cwd, "main.mjs"), program);
  return execFileSync(process.execPath, ["main.mjs"], { cwd, encoding: "utf8" }).trim().split("\n");
}

it("workers with ports of their own each run a server", async () => {
  expect(answersOfWorkers([await freePort(), await freePort()])).toEqual(["works", "works"]);
});

it("workers on port 0 do not each found a cluster by themselves", () => {
  const refusal = expect.stringMatching(/it has no data; this process is a worker of node:cluster/);
  expect(answersOfWorkers([0, 0], false)).toEqual([refusal, refusal]);
});

it("a second worker cannot start the same server in another directory", async () => {
  const port = await freePort();
  expect(answersOfWorkers([port, port])).toEqual(["works", expect.stringContaining("EADDRINUSE")]);
});

it("workers that run members of the key-value service can share its port for clients", async () => {
  const [cwd, ports] = [newFolder(), [await freePort(), await freePort(), await freePort()]];
  const program = `
    import cluster from "node:cluster";
    import { once } from "node:events";
    import * as Effect from "${import.meta.resolve("effect/Effect")}";
    import { runService } from "${new URL("../../../service/index.ts", import.meta.url)}";
    if (cluster.isPrimary) {
      for (const _ of [1, 2]) console.log((await once(cluster.fork(), "message"))[0]);
      process.exit();
    }
    process.on("disconnect", () => process.exit());
    const [host, ports, own] = ["127.0.0.1", [${ports}], cluster.worker.id];
    const client = "http://" + host + ":" + ports[0];
    const started = runService({
      id: "n" + own, cluster: "c", dataDir: "data" + own, create: true, join: false,
      members: new Map([1, 2].map((n) => ["n" + n, { peer: host + ":" + ports[n], client }])),
      peerListen: { host, port: ports[own] }, api: { listen: { host, port: ports[0] } },
      peerTls: null, insecure: "loopback", leaseReads: false, journalDir: null,
    });
    const served = Effect.flatMap(started, ({ failed }) => (process.send("listens"), failed));
    await Effect.runPromise(Effect.scoped(served)).catch((error) => process.send(error.message));`;
  writeFileSync(join(cwd, "main.mjs"), program);
  const said = execFileSync(process.execPath, ["main.mjs"], { cwd, encoding: "utf8" });
  expect(said).toBe("listens\nlistens\n");
});
