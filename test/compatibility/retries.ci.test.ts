/** A write under an `Idempotency-Key`, from the latest release to this tree and back. */
import { join } from "node:path";
import { expect, it } from "vitest";
import { newFolder } from "../tools/folders.ts";
import { ROOT } from "../tools/root.ts";
import { checkoutAt, freePort, memberAt, serve, urlOf } from "./checkout.ts";
import { exportRelease } from "./clone.ts";
import { LATEST_RELEASE } from "./releases.ts";
import { until } from "./service-cluster.ts";

it("each release answers a retry of the other's write, from the log and from a snapshot", async () => {
  const [earlier, port] = [newFolder(), await freePort()];
  exportRelease(LATEST_RELEASE, earlier);
  const flags = ["--data-dir", join(newFolder(), "n1"), "--members", memberAt("n1", port)];
  const ask = async (method: string, path: string, body?: string, more = {}) => {
    const headers = { "content-type": "application/json", connection: "close", ...more };
    const answer = await fetch(urlOf(port) + path, { method, headers, body: body ?? null });
    return { status: answer.status, ...((await answer.json()) as object) };
  };
  const put = (client: number, body: string) =>
    ask("PUT", `/v1/kv/${client}`, body, { "idempotency-key": `${client}.1` });
  const answers: object[] = [];
  const write = async (): Promise<void> => {
    await ask("POST", "/v1/sessions");
    answers.push(await put(answers.length + 1, '{"value":"1","expected":null}'));
    expect(answers.at(-1)).toMatchObject({ status: 200 });
  };
  /** Retries all writes, tries another under each key of `checked`, and makes two new ones. */
  const run = async (root: string, checked: readonly number[] = []): Promise<void> => {
    await using _server = await serve(checkoutAt(root), "n1", port, flags);
    await until(async () => (await ask("GET", "/ready")).status === 200);
    for (const [at, answer] of answers.entries())
      expect(await put(at + 1, '{"expected":null,"value":"1"}')).toEqual(answer);
    for (const client of checked)
      expect(await put(client, '{"value":"2"}')).toMatchObject({ status: 422 });
    await write();
    expect(await ask("POST", "/v1/snapshot")).toMatchObject({ status: 200 });
    await write();
  };
  await run(earlier);
  // The first write is in a snapshot without checksums.
  await run(ROOT, [2]);
  await run(ROOT, [2, 3, 4]);
  await run(earlier);
  await run(ROOT, [8]);
});
