/** Node runs both statements about sessions on the real table, and reaches each of their outcomes. */

import { expect, it } from "vitest";
import { randomNumbers } from "../../../lib/tables/random-numbers.ts";
import { falseIn } from "../../../spec/contract/evaluate.ts";
import * as server from "../../../spec/statement/server-sessions.ts";
import * as client from "../../../spec/statement/sessions.ts";
import { openSession, sessionCommand, withSessions } from "../../../state-machine/index.ts";
import { keptFailure } from "../../../state-machine/session-failures.ts";
import { sessionOf } from "../../../state-machine/session-table.ts";
import { SEED } from "../../tools/seed.ts";

const random = randomNumbers(SEED);
const pick = <T>(list: readonly T[]): T => list[Math.floor(random() * list.length)]!;
const upTo = (last: number) => Array.from({ length: last }, (_, at) => at + 1);

/** A random event of `server.session()`, and the name of what came of it. */
function serverEvent(world: server.World): [server.World | null, string] {
  const { EVENTS } = server;
  const sender = pick([1, 2, 3]);
  const kind = pick(["begin", "send", "send", "fail", "fail", "commit", "commit", "rare"]);
  if (kind === "begin") return [EVENTS.begin(world, sender), kind];
  if (kind === "send") {
    const next = EVENTS.send(world, sender, world.committed - pick([0, 1]), random() < 0.1);
    return [next, next?.sender(sender).phase === "ended" ? "denial between attempts" : kind];
  }
  if (kind === "fail") {
    const failure = pick(["passing", "final", "unknown", "unknown", "applied", "expired"] as const);
    const next = EVENTS.fail(world, sender, failure, random() < 0.9, false);
    const { phase, command } = (next ?? world).sender(sender);
    const end = next?.wasDenied(sender, command.header.sequence) ? "denial" : "doubt";
    return [next, phase === "ready" ? "retry" : phase === "looking" ? "look" : end];
  }
  if (kind === "commit") {
    const number = world.sent - pick([1, 1, 2, 3, 5]);
    const { client, sequence } = world.attempt(number);
    const next = EVENTS.commit(world, number);
    if (next?.attempt(number).fate === "ran") return [next, "run"];
    const reason = sessionOf(world.sessions.table, client) ? "repeated" : "expired";
    return [next, `${reason} after ${world.runs(client, sequence)} runs`];
  }
  return pick<[server.World | null, string]>([
    [EVENTS.commitOther(world), "other entry"],
    [EVENTS.expire(world, 0), "expiry"],
    [EVENTS.expire(world, 1), "expiry"],
  ]);
}

it("server.session() keeps its properties through retries, denials and expiries", () => {
  const reached = new Set<string>();
  for (const _run of upTo(150)) {
    let world = server.firstWorld();
    for (const _step of upTo(150)) {
      const [next, outcome] = serverEvent(world);
      if (next !== null) reached.add(outcome);
      world = next ?? world;
    }
    // No event undoes a run or a denial, so a violation of either lasts to the end.
    const broken = [1, 2, 3].flatMap((sender) =>
      upTo(world.sender(sender).command.header.sequence).flatMap((sequence) =>
        falseIn(server.properties(world, sender, sequence)),
      ),
    );
    expect(broken).toEqual([]);
  }
  expect([...reached].sort()).toEqual([
    ...["begin", "denial", "denial between attempts", "doubt"],
    ...["expired after 0 runs", "expired after 1 runs", "expiry", "look", "other entry"],
    ...["repeated after 0 runs", "repeated after 1 runs", "retry", "run", "send"],
  ]);
});

const RESULTS = {
  "plain JSON": () => ({ state: 1, response: { list: [random()] } }),
  null: () => ({ state: 2, response: null }),
  "no JSON": () => ({ state: 3, response: pick([new Date(0), 1n, undefined]) }),
  "no state": () => pick([{ response: 1 }, undefined]),
};

/** A random event of `withSessions`, and the name of what came of it. */
function clientEvent(world: client.World): [client.World | null, string] {
  const { EVENTS } = client;
  const { opened } = world.sessions;
  const [session, sequence] = [Math.max(1, opened - pick([-1, 0, 0, 0, 1, 2])), pick([1, 2, 3])];
  if (random() < 0.03) return [EVENTS.restore(world, opened + 2, undefined, 4), "restore"];
  if (random() < 0.03) return [EVENTS.expire(world, session), "expiry on disk"];
  const command = sessionCommand(session, sequence, "");
  const text = random() < 0.8 ? command : pick([openSession, openSession, "nonsense"]);
  if (random() < 0.1) {
    const failure = keptFailure(String(random()));
    return [EVENTS.fail(world, text, 1, undefined, RESULTS.null(), failure), "throw"];
  }
  const [result, make] = pick(Object.entries(RESULTS));
  const next = EVENTS.apply(world, text, 1, undefined, make() as never)!;
  const { answer } = next.latest!;
  const said = answer.kind === "refused" ? answer.reason : answer.kind;
  if (text !== command) return [next, said];
  const runs = world.runs(session, sequence);
  return [
    next,
    next.runs(session, sequence) > runs ? `${result}: ${said}` : `${said} after ${runs}`,
  ];
}

it.each([false, true])(
  "withSessions keeps its properties for any result; stored: %s",
  (isStored) => {
    const reached = new Set<string>();
    const broken: string[] = [];
    const machine = { initial: 0, apply: () => ({ state: 0, response: null }) };
    const { snapshot, restore } = withSessions<unknown, null>(machine, { maxSessions: 2 });
    for (const _run of upTo(60)) {
      const [isImmutable, hasAfterRestore] = [random() < 0.5, random() < 0.5];
      const setup = { maxSessions: 2, initial: 0, isImmutable, hasAfterRestore, isStored };
      let world = client.firstWorld(setup);
      for (const _step of upTo(40)) {
        const [next, outcome] = clientEvent(world);
        if (next !== null) reached.add(outcome);
        world = next ?? world;
        for (const session of upTo(world.sessions.opened + 1))
          broken.push(...upTo(3).flatMap((it) => falseIn(client.properties(world, session, it))));
      }
      if (!isStored) expect(restore(snapshot(world.sessions)).opened).toBe(world.sessions.opened);
    }
    expect(broken).toEqual([]);
    expect([...reached].sort()).toEqual([
      ...["answered after 1", "expired after 0", "expired after 1"],
      ...(isStored ? ["expiry on disk"] : []),
      "failed after 1",
      ...["malformed", "no JSON: answered", "no state: stale", "null: answered", "opened"],
      ...["plain JSON: answered", "restore", "stale after 0", "stale after 1"],
      ...["throw", "unknown-session after 0"],
    ]);
  },
);

it("a promise as the result, which the statement rules out, makes the sessions throw", () => {
  const setup = { maxSessions: 1, initial: 0, isImmutable: false, hasAfterRestore: false };
  const first = client.firstWorld({ ...setup, isStored: false });
  const world = client.EVENTS.apply(first, openSession, 1, undefined, RESULTS.null())!;
  const promise = Promise.resolve() as never;
  expect(() => client.EVENTS.apply(world, sessionCommand(1, 1, ""), 2, undefined, promise)).toThrow(
    "`apply` is async",
  );
});
