/** What a command says when its deadline passes. */
import { once } from "node:events";
import { createServer, type RequestListener } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { hostOwn } from "../service/api/host.ts";
import { freePort } from "../tools/free-port.ts";
import { quorate } from "./run.ts";

async function serve(listener: RequestListener): Promise<string> {
  const server = createServer(listener);
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => server.close().closeAllConnections());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/** Doubles the deadline until the command gets as far as `reached`, which a busy machine delays. */
async function late(words: readonly string[], url: string, reached: RegExp) {
  for (let seconds = 0.05; ; seconds *= 2) {
    const result = await quorate([...words, "--endpoints", url, "--deadline", String(seconds)]);
    if (reached.test(result.stderr) || seconds > 3) return result;
  }
}

it.each([
  ["backup", [join(tmpdir(), "never-written.backup")]],
  ["list", []],
  ["get", ["a"]],
  ["put", ["a", "b"]],
  ["snapshot", []],
  ["status", []],
  ["members", []],
  ["transfer", []],
])("%s does not blame a server that is still sending", async (name, words) => {
  const url = await serve((_, response) => response.write("12345"));
  const { code, stderr } = await late([name, ...words], url, /5 bytes/);
  expect(code).not.toBe(0);
  expect(stderr).toContain(`${url} is still sending its answer, of which 5 bytes have arrived`);
  expect(stderr).toContain("--deadline");
  expect(stderr).not.toMatch(/no server|run this command again/);
});

it("a server that still works on a request may need a longer deadline", async () => {
  const url = await serve(() => {});
  const { stderr } = await late(["snapshot"], url, /not done/);
  expect(stderr).toMatch(/not done within .* no answer yet \(deadline\)\n.*--deadline/);
});

it("a longer deadline is not advised if no server can be reached", async () => {
  const { stderr } = await late(["snapshot"], `http://127.0.0.1:${await freePort()}`, /REFUSED/);
  expect(stderr).toMatch(/no server of \S+ answered/);
  expect(stderr).not.toContain("--deadline");
});

it("a change of the members says how to finish it, but only if it is unfinished", async () => {
  const { api, close } = await hostOwn();
  onTestFinished(close);
  const advice = /run this command again.*--deadline/;
  const learner = "n2=127.0.0.1:1@http://127.0.0.1:1";
  expect((await quorate(["members", "add", learner, "--endpoints", api.url])).code).toBe(0);
  const replace = ["members", "replace", "n1", learner];
  expect((await late(replace, api.url, advice)).stderr).toMatch(advice);
  // With this deadline, the server gives up first.
  const flags = ["--endpoints", api.url, "--deadline", "2"];
  expect((await quorate(["members", "promote", "n2", ...flags])).stderr).toMatch(advice);
  const { stderr } = await quorate(["members", "promote", "n3", "--endpoints", api.url]);
  // On a busy machine, the command may first say what it waits for.
  expect(stderr.replace(/^.*: waits until .*\n/, "")).toBe(
    "quorate members: n3 is not a learner (not-found)\n",
  );
});
