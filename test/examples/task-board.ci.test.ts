/** Real agents of the task board, with a frozen process and with bad clients. */
import { fork } from "node:child_process";
import { once } from "node:events";
import { connect } from "node:net";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { expect, it, onTestFinished } from "vitest";
import { ask, look } from "../../examples/task-board/client.ts";
import { newFolder } from "../tools/folders.ts";
import { freePort } from "../tools/free-port.ts";
import { ROOT } from "../tools/root.ts";
import { until } from "../tools/until.ts";

async function board(...ids: string[]) {
  const [port, disks] = [await freePort(), newFolder()];
  const ports = Object.fromEntries(ids.map((id, at) => [id, [port + 1000 + at, port + at]]));
  const agents = ids.map((id) => {
    const settings = JSON.stringify({ id, dataDir: join(disks, id), create: true, ports });
    const execArgv = ["--conditions=quorate-source"];
    const agent = fork(join(ROOT, "examples/task-board/agent.ts"), [settings], { execArgv });
    onTestFinished(async () => void (agent.kill("SIGKILL") && (await once(agent, "exit"))));
    return agent;
  });
  const addresses = ids.map((_, at) => `http://127.0.0.1:${port + at}`);
  return { port, agents, addresses };
}

it("two agents finish all tasks while the first process is frozen", async () => {
  const { agents, addresses } = await board("n1", "n2", "n3");
  for (const task of ["a", "b", "c"]) await ask(addresses, { kind: "add", task });
  await look(addresses.slice(0, 1));
  agents[0]?.kill("SIGSTOP");
  await until(async () => {
    await sleep(200);
    return (await look(addresses)).tasks.every(({ state }) => state === "finished");
  });
  expect((await look(addresses)).tasks).toHaveLength(3);
}, 240_000); // `fetch` alone would give up on the frozen process after five minutes

it("an agent outlives half a request, and refuses for good what no retry can mend", async () => {
  const { port, agents, addresses } = await board("n1");
  await look(addresses);
  const socket = connect(port, "127.0.0.1").on("error", () => {});
  socket.end('POST / HTTP/1.1\r\nHost: board\r\nContent-Length: 100\r\n\r\n{"kind"').resume();
  await once(socket, "close");
  expect((await fetch(addresses[0]!, { method: "POST", body: "{" })).status).toBe(400);
  const task = "x".repeat(1 << 21);
  await expect(ask(addresses, { kind: "add", task })).rejects.toThrow("refuses the request");
  expect(await ask(addresses, { kind: "add", task: "a" })).toMatchObject({ task: { name: "a" } });
  expect(agents[0]?.exitCode).toBe(null);
});
