/** Sessions between 0.4.0, whose leader keeps responses for retries, and this tree, over TCP. */
import { join } from "node:path";
import * as Context from "effect/Context";
import * as Effect from "effect/Effect";
import * as Layer from "effect/Layer";
import { beforeAll, expect, it, vi } from "vitest";
import type * as Options from "../../shell/embed/options.ts";
import type * as Shell from "../../shell/index.ts";
import { owned, sum } from "../shell/embed/servers.ts";
import { newFolder, suiteFolder } from "../tools/folders.ts";
import { freePort } from "../tools/free-port.ts";
import { exportSources, REPOSITORY } from "./clone.ts";

type Server = Shell.EmbeddedServer<number, number>;

const roots = { earlier: suiteFolder(), today: REPOSITORY };
beforeAll(() => exportSources("59d6afcb", roots.earlier));

/** Of three requests to its leader, one loses its answer, and one is answered only as a repeat. */
async function start(root: string, id: string, members: Record<string, string>): Promise<Server> {
  const shell: typeof Shell = await import(join(root, "shell/index.ts"));
  const { generalOptions }: typeof Options = await import(join(root, "shell/embed/options.ts"));
  const options = generalOptions({ id, cluster: "c", members, dataDir: newFolder(), machine: sum });
  const lost = Effect.fail(new shell.OutcomeUnknown({ message: "the answer was lost" }));
  let count = 0;
  const lossy = Effect.map(Layer.build(options.transport), (context) => {
    const peers = Context.getUnsafe(context, shell.PeerRequests);
    const ask: typeof peers.ask = (to, request) => {
      const asked = peers.ask(to, request);
      if (++count % 3 === 0) return asked;
      if (count % 3 === 1) return Effect.andThen(asked, lost);
      // A refusal of the repeat would deny the first request too.
      const repeat = Effect.filterOrFail(asked, (it) => !JSON.stringify(it).includes('"failure"'));
      return Effect.andThen(
        asked,
        Effect.catch(repeat, () => lost),
      );
    };
    return Context.add(context, shell.PeerRequests, { ...peers, ask });
  });
  return owned(await shell.startServer({ ...options, transport: Layer.effectContext(lossy) }));
}

it.each(["earlier", "today"] as const)(
  "each call gets its own response through transfers, and the crash of a leader of %s",
  async (release) => {
    const members: Record<string, string> = {};
    for (const id of ["n1", "n2", "n3"]) members[id] = `127.0.0.1:${await freePort()}`;
    const doomed = await start(roots[release], "n1", members);
    const earlier = await start(roots.earlier, "n2", members);
    const today = await start(roots.today, "n3", members);
    const totals: number[] = [];
    let isOver = false;
    const client = async (server: Server): Promise<void> => {
      while (!isOver) totals.push(await server.session().propose("1"));
    };
    const serve = async (): Promise<void> => {
      for (const { session } of [earlier, today]) {
        for (let left = 6; left > 0; left--) totals.push(await session().propose("1"));
        await expect(session().propose("x")).rejects.toMatchObject({ _tag: "MachineFailed" });
      }
    };
    const operate = async (): Promise<void> => {
      for (const next of [earlier, today, earlier, doomed]) {
        await vi.waitUntil(async () => {
          await Promise.allSettled([doomed, earlier, today].map((it) => it.transfer(next.id)));
          return next.status().role === "leader";
        }, 60_000);
        await serve();
      }
      await doomed.crash();
      await serve();
      isOver = true;
    };
    const clients = Array.from({ length: 16 }, (_, at) => client(at % 2 ? earlier : today));
    await Promise.all([operate(), ...clients]);
    expect(totals.toSorted((a, b) => a - b)).toEqual(totals.map((_, at) => at + 1));
    for (const server of [earlier, today]) expect(await server.read()).toBe(totals.length);
  },
);
