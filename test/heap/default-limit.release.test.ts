/** With default settings, neither server aborts at a full heap, nor refuses a healthy program. */
import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import { describe, expect, it } from "vitest";
import { startNodeServer } from "../../portable/node/index.ts";
import { newFolder } from "../tools/folders.ts";
import { freePort } from "../tools/free-port.ts";

async function site(kind: string) {
  const [directory, port] = [join(newFolder(), "a"), await freePort()];
  return async (heap: number, load: string, megabytes: number, ballast = 0) => {
    const program = [join(import.meta.dirname, "program.ts"), kind, directory, port];
    const words = [`--max-old-space-size=${heap}`, ...program, load, megabytes].map(String);
    const env = { ...process.env, BALLAST_MIB: String(ballast) };
    return JSON.parse((await promisify(execFile)(process.execPath, words, { env })).stdout);
  };
}

describe.each(["full", "portable"])("the %s server", (kind) => {
  it("refuses nothing while its program uses four fifths of the heap", async () => {
    const run = await site(kind);
    expect(await run(512, "overwrites", 200, 410)).toMatchObject({ after: 3, refusals: [] });
  });

  it.each([
    [128, "documents"],
    [128, "rows"],
    [128, "blanks"],
    [512, "blanks"],
    [512, "documents"],
    [512, "rows"],
  ])("in %i MiB survives ten times the %s that it can hold", async (heap, load) => {
    const run = await site(kind);
    const first = await run(heap, load, heap);
    expect(first.refusals).toEqual([expect.stringContaining("the server is full")]);
    expect(first.after).toBe(first.acknowledged);
    expect(await run(heap, load, 1)).toMatchObject({ before: first.after, acknowledged: 0 });
    expect(await run(2 * heap, load, 1)).toMatchObject({ before: first.after, refusals: [] });
  });
});

it("a snapshot that no record of the portable store can hold only raises an alarm", async () => {
  const document = JSON.stringify(JSON.stringify(Array(90_000).fill({ a: "b" })));
  const machine = {
    initial: 0,
    apply: (count: number, add: string) => ({ state: count + Number(add), response: null }),
    snapshot: (count: number) => `${count} [${`${document},`.repeat(count)}null]`,
    restore: (text: string) => Number.parseInt(text.slice(0, 10), 10),
  };
  const [directory, address] = [join(newFolder(), "a"), `127.0.0.1:${await freePort()}`];
  const options = { id: "a", cluster: "c", machine, directory, addressOf: () => address };
  const more = { secret: "0123456789abcdef".repeat(4), timing: { electionTimeout: 30_000 } };
  const alarms: string[] = [];
  const onAlarm = (it: string) => void alarms.push(it);
  const zeros = "0".repeat(600_000);
  for (const commands of [["280", zeros, zeros, "0"], ["0"]]) {
    const create = commands.length > 1 ? ["a"] : undefined;
    const server = await startNodeServer({ ...options, ...more, onAlarm, create });
    server.campaign();
    await server.ready();
    for (const command of commands) await server.propose(command);
    expect(await server.read()).toBe(280);
    await server.stop();
  }
  expect(alarms).toContainEqual(expect.stringContaining("as a JSON string, it has more than"));
});
