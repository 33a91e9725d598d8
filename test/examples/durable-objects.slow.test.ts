/** The example of Durable Objects in workerd, by the commands of its page. */
import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { freePort } from "../tools/free-port.ts";
import { installedProgram } from "../tools/other-node.ts";
import { until } from "../tools/until.ts";
import { ESBUILD, NAMES, projectOf, type Reply, startClients, wordsAfter } from "./list-clients.ts";

/** The example as it is, and a query that ends one object as the platform would. */
const WITH_ABORT = `
  import * as example from "./example.ts";
  export default example.default;
  export class Member extends example.Member {
    constructor(context, env) { super(context, env); this.context = context; }
    fetch(request) { return request.url.endsWith("?abort") ? this.context.abort() : super.fetch(request); }
  }`;

it("its history is linearizable when leaders are reset, and workerd gets kill -9", async () => {
  const workerd = installedProgram("workerd", "1.20261217.1");
  const cwd = projectOf("durable-objects");
  renameSync(join(cwd, "worker.ts"), join(cwd, "example.ts"));
  writeFileSync(join(cwd, "worker.ts"), WITH_ABORT);
  execFileSync(ESBUILD, wordsAfter("npx esbuild worker.ts"), { cwd, stdio: "pipe" });
  mkdirSync(join(cwd, "data"));
  const address = `127.0.0.1:${await freePort()}`;
  const ask = (path: string, body: string | null = null) =>
    fetch(`http://${address}/${path}`, { method: body === null ? "GET" : "POST", body });

  let child: ChildProcess;
  async function start(): Promise<void> {
    const words = [...wordsAfter("npx workerd"), `--socket-addr=http=${address}`];
    child = spawn(workerd, words, { cwd, stdio: "ignore" });
    await until(() =>
      ask("")
        .catch(() => expect(child.exitCode).toBe(null))
        .then((it) => it instanceof Response),
    );
  }
  async function kill(): Promise<void> {
    if (child.kill("SIGKILL")) await once(child, "exit");
    await expect(ask("")).rejects.toThrow();
  }
  onTestFinished(kill);

  await start();
  expect(await (await ask("a/read")).text()).toContain("the store of a is empty");
  expect((await ask("a/receive", "")).status).toBe(404);
  for (const id of ["a", "b"]) expect((await ask(`${id}/create`, "")).status).toBe(200);
  const clients = startClients(async (id, command) => {
    const response = await ask(`${id}/${command === null ? "read" : "propose"}`, command);
    return response.json() as Promise<Reply>;
  });
  await clients.progress(["a", "b"]);
  await ask("c/create", "");
  await clients.progress(NAMES);
  for (let round = 0; round < 2; round++) {
    expect((await ask(`${clients.leader()}/status?abort`)).status).toBe(500);
    await clients.progress();
    await kill();
    await start();
    await clients.progress();
  }
  await clients.check();
});
