/** An optional field that is `undefined` does no harm in a command, a response or a state. */
import { join } from "node:path";
import { inspect } from "node:util";
import { runInNewContext } from "node:vm";
import * as fc from "fast-check";
import * as v from "valibot";
import { describe, expect, it } from "vitest";
import { z } from "zod";
import { backupServer, restoreDirectory, startServer } from "../../shell/index.ts";
import {
  openSession,
  SnapshotError,
  sessionCommand,
  typedMachine,
  withSessions,
} from "../../state-machine/index.ts";
import { owned } from "../shell/api/servers.ts";
import { newFolder } from "../tools/folders.ts";

type Job = { note?: string | undefined; key: string };

describe.each([
  ["Zod", z.object({ key: z.string(), note: z.string().optional(), any: z.unknown() })],
  ["Valibot", v.object({ key: v.string(), note: v.optional(v.string()), any: v.unknown() })],
])("with %s", (_, command) => {
  const machine = {
    command,
    initial: [] as Job[],
    apply: (jobs: Job[], { note, key }: Job) => ({
      state: [...jobs, { note, key }],
      response: { note, key },
    }),
  };
  const job = { key: "a", note: undefined, any: runInNewContext("({ list: [{}] })") };

  it("an undefined field passes through a command, the state and a backup", async () => {
    const folder = newFolder();
    const optionsOf = (cluster: string) => {
      const members = { n1: "127.0.0.1:0" };
      return { id: "n1", cluster, members, dataDir: join(folder, cluster), machine };
    };
    const server = owned(await startServer(optionsOf("old")));
    await server.session().propose(job);
    await backupServer(join(folder, "backup"), server, optionsOf("old"));
    await restoreDirectory(join(folder, "backup"), optionsOf("new"));
    const restored = owned(await startServer(optionsOf("new")));
    await restored.ready();
    expect(await restored.read()).toStrictEqual([{ note: undefined, key: "a" }]);
  });

  it.each([false, true])("a retry gets the first response (immutable: %s)", (isImmutable) => {
    const typed = typedMachine({ ...machine, isImmutable });
    const outer = withSessions(typed, { maxSessions: 1 });
    const text = sessionCommand(1, 1, typed.encode(job));
    const first = outer.apply(outer.apply(outer.initial, openSession, 1).state, text, 2);
    expect(first.response).toStrictEqual({ kind: "answered", response: { key: "a" } });
    const retry = outer.apply(outer.restore(outer.snapshot(first.state)), text, 3);
    expect(retry.response).toStrictEqual(first.response);
    expect(retry.state.machine).toStrictEqual(first.state.machine);
  });

  it("a value that JSON would change is refused, with its place", () => {
    for (const any of [new Date(), runInNewContext("new Map()"), [undefined], Number.NaN])
      expect(() => typedMachine(machine).encode({ key: "a", any })).toThrow("JSON: at .any");
  });
});

describe("the snapshot of a machine without its own", () => {
  const { snapshot, restore } = typedMachine({
    command: z.unknown(),
    initial: 0 as unknown,
    apply: (state) => ({ state, response: null }),
  });

  it("keeps undefined parts and the order of keys, and is still JSON", async () => {
    const key = fc.constantFrom("a", "b", "", "0", "7", "__proto__", "ä😀\ud800\n");
    const { object } = fc.letrec((tie) => ({
      object: fc.array(fc.tuple(key, tie("part")), { maxLength: 5 }).map(Object.fromEntries),
      part: fc.oneof(
        { maxDepth: 3 },
        fc.constantFrom(undefined, null, "\r\t\r\t"),
        fc.array(tie("part"), { maxLength: 3 }),
        tie("object"),
      ),
    }));
    const property = fc.property(object, (state) => {
      const text = snapshot(state);
      expect(inspect(restore(text), { depth: null })).toBe(inspect(state, { depth: null }));
      expect(JSON.stringify(JSON.parse(text))).toBe(JSON.stringify(state));
    });
    await fc.assert(property, { numRuns: 300 });
  });

  it("is only JSON if nothing is undefined, also for an object of another realm", () => {
    expect(snapshot(runInNewContext("({ a: [{ b: null }] })"))).toBe('{"a":[{"b":null}]}');
  });

  it("is refused if its list of undefined fields is cut short", () => {
    expect(() => restore(snapshot({ a: undefined }).slice(0, -4))).toThrow(SnapshotError);
  });
});
