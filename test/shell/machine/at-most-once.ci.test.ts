/** Once `apply` has returned for a numbered command, that command never runs again. */
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import * as Effect from "effect/Effect";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { effectOf } from "../../../shell/api/effect-server.ts";
import {
  type EmbeddedServer,
  OutcomeUnknown,
  sqliteMachine,
  startServer,
} from "../../../shell/index.ts";
import {
  openSession,
  type SessionResponse,
  sessionCommand,
  withSessions,
} from "../../../state-machine/index.ts";
import { Cluster } from "../../portable/cluster.ts";
import { anyResponse, tally } from "../../state-machine/odd-responses.ts";
import { newFolder } from "../../tools/folders.ts";
import { owned } from "../api/servers.ts";
import { withLink } from "../parts.ts";
import { taskOf } from "../scripts.ts";
import { cluster } from "./cluster.ts";

type Send = (text: string) => Promise<SessionResponse<unknown>>;

const sessions = { maxSessions: 2 };

/** Whether `answer` is `given`, except for what JSON drops: the sign of 0, and undefined fields. */
function isFaithful(answer: unknown, given: unknown): boolean {
  const isPlain = (it: unknown) => Array.isArray(it) || Object(it).constructor === Object;
  const parts = [[answer, given]];
  const seen = new Set();
  for (const [ours, theirs] of parts) {
    if (ours === theirs || seen.has(theirs)) continue;
    if (typeof theirs !== "object" || theirs === null || !isPlain(theirs)) {
      if (!isDeepStrictEqual(ours, theirs)) return false;
      continue;
    }
    seen.add(theirs);
    if (Array.isArray(ours) !== Array.isArray(theirs)) return false;
    for (const key of new Set([...Object.keys(Object(ours)), ...Object.keys(theirs)])) {
      const [a, b] = [ours, theirs].map((it) => Object.getOwnPropertyDescriptor(it, key)?.value);
      // A proxy cannot be compared, and a getter has no value.
      if (key !== "draft") parts.push([a, b]);
    }
  }
  return true;
}

/** Sends each command three times. `interrupt` may restart servers before the last attempt. */
async function sendThrice(
  responses: readonly (() => unknown)[],
  send: Send,
  interrupt: (at: number) => Promise<unknown>,
) {
  await send(openSession);
  for (const [at, make] of responses.entries()) {
    const text = sessionCommand(1, at + 1, String(at));
    const [first, second] = [await send(text), await send(text)];
    await interrupt(at);
    const third = await send(text);
    expect(first.kind).toBe("answered");
    expect(third.kind).toBe(second.kind);
    for (const answer of [first, second, third]) {
      if (answer.kind === "answered") expect(isFaithful(answer.response, make())).toBe(true);
      else expect(answer).toMatchObject({ reason: "stale", detail: /has run/ });
    }
  }
}

const once = (responses: readonly unknown[]) => responses.map(() => 1);

const forAnyResponses = async (check: (responses: (() => unknown)[]) => Promise<void>) =>
  await fc.assert(
    fc.property(fc.array(anyResponse, { minLength: 1, maxLength: 20, size: "max" }), check),
    {
      numRuns: 2,
    },
  );

describe("a command that is sent several times runs once, whatever its response is", () => {
  it("with withSessions on the full server", () =>
    forAnyResponses(async (responses) => {
      const machine = () => withSessions(tally(responses), sessions);
      const { all, start, errors } = await cluster([machine(), machine()]);
      await sendThrice(
        responses,
        (text) => all.n1.propose(text),
        async (at) => {
          if (at % 16 === 0) await all.n1.takeSnapshot();
          if (at % 8 !== 0) return;
          await all.n1.crash();
          await start("n2", machine());
          await (await start("n1", machine())).ready();
        },
      );
      for (const it of [all.n1, all.n2]) expect((await it.read()).machine).toEqual(once(responses));
      expect(errors).toEqual([]);
    }));

  it("with withSessions on the portable server", () =>
    forAnyResponses(async (responses) => {
      const machine = withSessions(tally(responses), sessions);
      const servers = new Cluster(machine, { snapshots: { every: 5 } });
      await servers.found();
      await sendThrice(
        responses,
        async (text) => servers.wait((await servers.leader()).propose(text)),
        async (at) => at % 8 === 0 && servers.restart((await servers.leader()).status().id),
      );
      for (const it of servers.servers.values())
        expect((await servers.wait(it.read())).machine).toEqual(once(responses));
    }));

  it("with the sessions of sqliteMachine", () =>
    forAnyResponses(async (responses) => {
      const dataDir = newFolder();
      const calls = responses.map(() => 0);
      const start = async () => {
        const machine = sqliteMachine({
          ...{ file: join(dataDir, "machine", "db"), schema: "CREATE TABLE runs (at)", sessions },
          apply(db, command) {
            calls[Number(command)]!++;
            db.prepare("INSERT INTO runs VALUES (?)").run(command);
            return responses[Number(command)]!() as null;
          },
        });
        const alone = { id: "n1", cluster: "c", members: { n1: "127.0.0.1:0" } };
        const server = await startServer({ ...alone, dataDir: join(dataDir, "log"), machine });
        await owned(server).ready();
        return server;
      };
      let server = await start();
      await sendThrice(
        responses,
        (text) => server.propose(text),
        async (at) => {
          if (at > 0) return;
          await server.stop();
          server = await start();
        },
      );
      const rows = (await server.read()).prepare("SELECT count(*) AS n FROM runs").get();
      expect([calls, rows?.["n"]]).toEqual([once(responses), responses.length]);
    }));

  it("with server.session(), whose requests reach the leader twice", () =>
    forAnyResponses(async (responses) => {
      const { all, start, network } = await cluster([tally(responses), tally(responses)]);
      let asked = 0;
      const lost = Effect.fail(new OutcomeUnknown({ message: "the answer was lost" }));
      const transport = withLink(network.transport("n2"), (real) => ({
        ask(to, request) {
          const asking = effectOf(real.ask(to, request));
          const twice = Effect.andThen(asking, asking);
          return taskOf(++asked % 2 === 0 ? twice : Effect.andThen(twice, lost));
        },
      }));
      const follower = await start("n2", tally(responses), { transport } as object);
      const sender = follower as EmbeddedServer<number[], null>;
      await sender.ready();
      const answers = await Promise.all(
        responses.map(async (_, at) => [await sender.session().propose(String(at))]),
      );
      expect(answers.filter(([it], at) => !isFaithful(it, responses[at]!()))).toEqual([]);
      expect(asked).toBeGreaterThan(0);
      for (const it of [all.n1, all.n2]) expect(await it.read()).toEqual(once(responses));
    }));
});
