/** The directories of a release's `fileStore` open whole in the working tree. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { startNodeServer } from "quorate/portable/node";
import * as machines from "quorate/state-machine";
import { expect, it, onTestFinished } from "vitest";
import { secret } from "../portable/node/links.ts";
import { newFolder } from "../tools/folders.ts";
import { freePort } from "../tools/free-port.ts";
import { until } from "../tools/until.ts";
import { FOUNDERS } from "./file-store-fixtures.ts";
import { unpack } from "./fixtures.ts";
import { PORTABLE_NOTES, portableOptions } from "./portable-fixtures.ts";
import { archiveOf, releasesWith } from "./releases.ts";

it.each(releasesWith("file-store"))(
  "the stores of %s have a snapshot and a log, and a retry counts once",
  async (release) => {
    const [folder, port] = [newFolder(), await freePort()];
    unpack(archiveOf(release, "file-store"), folder);
    const { command, response } = JSON.parse(readFileSync(join(folder, "retry.json"), "utf8"));
    const { cluster, machine } = portableOptions(machines);
    const addressOf = (id: string) => `127.0.0.1:${port + FOUNDERS.indexOf(id)}`;
    const common = { cluster, machine, secret, addressOf, onAlarm() {} };
    const start = async (id: string) => {
      const server = await startNodeServer({ ...common, id, directory: join(folder, id) });
      onTestFinished(() => server.stop());
      expect(server.status().snapshotIndex).toBeGreaterThan(0);
      expect(server.status().lastIndex).toBeGreaterThan(server.status().snapshotIndex + 2);
      return server;
    };
    const servers = await Promise.all(FOUNDERS.map(start));
    // The leader may change, and a session allows any number of retries.
    let answer: unknown;
    await until(async () => {
      answer = await Promise.any(servers.map((it) => it.propose(command))).catch(() => undefined);
      return answer !== undefined;
    });
    expect(answer).toEqual(response);
    for (const server of servers) {
      await server.ready();
      expect((await server.read()).machine).toEqual(PORTABLE_NOTES);
    }
  },
);
