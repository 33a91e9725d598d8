/** Sessions, the membership calls and metrics, for a program that uses Effect. */
import * as Context from "effect/Context";
import * as Effect from "effect/Effect";
import * as Fiber from "effect/Fiber";
import * as Layer from "effect/Layer";
import { expect, it } from "vitest";
import {
  LocalNetwork,
  memoryStorage,
  type RunningServer,
  Storage,
  serverLayer,
} from "../../../shell/index.ts";
import { sum } from "./servers.ts";

class Sum extends Context.Service<Sum, RunningServer<number, number>>()("Sum") {}

it("a cluster of layers grows, counts each command once, and outlasts interruptions", async () => {
  const network = new LocalNetwork();
  const start = (id: string) => {
    const storage = memoryStorage({
      voters: id === "n1" ? [id] : [],
      outgoingVoters: [],
      learners: [],
    });
    const services = Layer.merge(Layer.succeed(Storage, storage), network.transport(id));
    // With so few places, the session would refuse all if interrupted calls kept theirs.
    const options = { id, stateMachine: sum, peers: new Map([["n1", "here"]]), maxRequests: 4 };
    const layer = Layer.provide(serverLayer(Sum, options), services);
    return Effect.map(Layer.build(layer), Context.get(Sum));
  };
  const program = Effect.gen(function* () {
    const n1 = yield* start("n1");
    expect(yield* n1.session().propose("1")).toBe(1);

    const adding = yield* Effect.forkChild(n1.addMember("n2", "here"));
    const hasLearner = Effect.map(n1.status, (it) => it.configuration.learners.length > 0);
    while (!(yield* hasLearner)) yield* Effect.sleep(5);
    yield* Fiber.interrupt(adding);
    const n2 = yield* start("n2");
    const now = { startImmediately: true };
    // Nobody can take these yet.
    network.isolate("n2");
    const stuck = Array.from({ length: 8 }, () => n2.session().propose("100"));
    yield* Fiber.interruptAll(yield* Effect.all(stuck.map((it) => Effect.forkChild(it, now))));
    network.reconnect("n2");
    yield* n1.addMember("n2", "here");

    // Each run of one effect is a command of its own.
    const deposit = n2.session().propose("1");
    const deposits = Effect.all(Array(50).fill(deposit) as (typeof deposit)[], { concurrency: 3 });
    const [totals] = yield* Effect.all([deposits, n2.removeMember("n1")], { concurrency: 2 });
    expect(totals.toSorted((a, b) => a - b)).toEqual(totals.map((_, at) => at + 2));
    expect((yield* Effect.flip(n2.session().propose("x")))._tag).toBe("MachineFailed");
    expect(yield* n2.read).toBe(51);
    expect((yield* n2.status).configuration.voters).toEqual(["n2"]);
    expect(yield* n2.metrics).toContain('quorate_role{role="leader"} 1');
  });
  await Effect.runPromise(Effect.scoped(program));
});
