/** A server starts on a log that no string can hold. Its format allows such a store. */
import { constants } from "node:buffer";
import { expect, it, onTestFinished } from "vitest";
import { initialDurable, noConfiguration } from "../../kernel/index.ts";
import { startServer } from "../../portable/index.ts";
import { fileStore } from "../../portable/node/index.ts";
import { settingsOf } from "../../portable/settings.ts";
import { StoredLog } from "../../portable/stored-log.ts";
import { newFolder } from "../tools/folders.ts";

it("a log beyond the longest string opens twice from a file", async () => {
  const apply = (sum: number, command: string) => ({ state: sum + command.length, response: 0 });
  const machine = { initial: 0, apply, snapshot: String, restore: Number };
  const store = await fileStore(newFolder());
  onTestFinished(store.close);
  const options = { id: "a", cluster: "test", machine, store, send() {} };
  const log = new StoredLog(settingsOf(options), options.store);
  await log.rewrite(initialDurable({ ...noConfiguration, voters: ["a"] }), null);
  const payload = { kind: "command", command: "x".repeat(1_000_000) } as const;
  const count = Math.ceil(constants.MAX_STRING_LENGTH / payload.command.length);
  const vote = { kind: "persist", currentTerm: 1, votedFor: "a", snapshot: null } as const;
  for (let index = 1; index <= count; index++) {
    const entries = [{ index, term: 1, payload }];
    await log.persist(
      { ...vote, replaceFrom: index, entries, lastIndex: index, lastTerm: 1 },
      null,
    );
  }

  await (await startServer(options)).stop();
  const server = await startServer(options);
  await server.ready();
  expect(server.stale()).toBe(count * payload.command.length);
  await server.stop();
}, 600_000);
