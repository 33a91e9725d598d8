/** The faults of `outages.ts`, each with its load and its figure. */
import { setTimeout as sleep } from "node:timers/promises";
import { pathToFileURL } from "node:url";
import { until, VALUE } from "../shell/system.ts";
import type { Cluster, Figure } from "./cluster.ts";
import { overload } from "./overload.ts";
import { type Call, KEY, KEYS, type Place, T } from "./products.ts";

export interface Row {
  readonly title: string;
  readonly aim: string;
  /** Its figures are counts, which are added: a median would hide rare failures. */
  readonly isCount?: true;
  readonly isRelayed?: true;
  /** The products that it does not apply to. */
  readonly without?: readonly string[];
  readonly measure: (cluster: Cluster, leader: Place, call: Call) => Promise<Figure>;
}

type Caller = () => Promise<boolean>;

/** Stays with a server until a call fails there, or takes T/4. */
function plainLoop(cluster: Cluster, places: readonly Place[], call: Call): Caller {
  let at = 0;
  return async () => {
    const isDone = await cluster.call(places[at % places.length] as Place, call, T / 4);
    if (!isDone) at++;
    return isDone;
  };
}

/** Runs each caller again and again, from before `fault` until ten later calls have succeeded. */
async function during(
  fault: () => unknown,
  callers: readonly Caller[],
  pauseMs: number,
): Promise<{ readonly gap: number; readonly failed: number }> {
  let lastAt = performance.now();
  let gap = 0;
  let failed = 0;
  let faultAt = Infinity;
  let later = 0;
  const loops = callers.map(async (caller) => {
    for (; later < 10; await sleep(pauseMs)) {
      const beganAt = performance.now();
      if (await caller()) {
        gap = Math.max(gap, performance.now() - lastAt);
        lastAt = performance.now();
        if (beganAt > faultAt) later++;
      } else failed++;
    }
  });
  // The fault comes at any moment between two heartbeats.
  await sleep(T * (0.5 + Math.random() / 10));
  gap = 0;
  failed = 0;
  await fault();
  faultAt = performance.now();
  await until("calls after the fault", 10, async () => later >= 10 || null);
  await Promise.all(loops);
  return { gap, failed };
}

async function longestGap(caller: Caller, fault: () => unknown): Promise<Figure> {
  return { value: (await during(fault, [caller], 10)).gap / T };
}

async function frozenUnderClient(cluster: Cluster, leader: Place, call: Call): Promise<Figure> {
  const freeze = (): void => cluster.signal(leader, "SIGSTOP");
  const file = cluster.product.client;
  if (file === undefined) {
    return longestGap(plainLoop(cluster, [leader, ...cluster.others(leader)], call), freeze);
  }
  const { makePromiseClient }: typeof import("../../service/client/index.ts") = await import(
    pathToFileURL(file).href
  );
  const client = makePromiseClient({ endpoints: cluster.places.map(({ url }) => url) });
  const calls: Record<Call, () => Promise<unknown>> = {
    write: () => client.put(KEY, VALUE),
    batch: () => Promise.all(KEYS.map((key) => client.put(key, VALUE))),
    read: () => client.get(KEY),
  };
  const caller: Caller = () =>
    calls[call]().then(
      () => true,
      () => false,
    );
  await caller();
  const { gap, failed } = await during(freeze, [caller], 10).finally(client.close);
  return failed === 0 ? { value: gap / T } : { value: gap / T, note: "calls failed" };
}

export const ROWS: Readonly<Record<string, Row>> = {
  killed: {
    title: "leader killed",
    aim: "0.2",
    measure: (cluster, leader, call) =>
      longestGap(plainLoop(cluster, cluster.others(leader), call), () =>
        cluster.stop([leader], "SIGKILL"),
      ),
  },
  frozen: { title: "leader frozen under its client", aim: "1.5", measure: frozenUnderClient },
  stopped: {
    title: "SIGTERM of the leader: failed calls",
    aim: "0",
    isCount: true,
    async measure(cluster, leader, call) {
      const others = cluster.others(leader);
      const reasons = new Set<string>();
      const callers = Array.from({ length: 8 }, (_, at): Caller => {
        return async () => {
          const failures = await cluster.failuresOf(
            others[at % others.length] as Place,
            call,
            3 * T,
          );
          for (const it of failures) reasons.add(it);
          return failures.length === 0;
        };
      });
      const { failed } = await during(() => cluster.stop([leader], "SIGTERM"), callers, 0);
      return failed === 0 ? { value: 0 } : { value: failed, note: [...reasons].join(", ") };
    },
  },
  restarted: {
    title: "all restarted, with the start of the processes",
    aim: "1",
    measure: (cluster, _, call) =>
      longestGap(plainLoop(cluster, cluster.places, call), async () => {
        await cluster.stop(cluster.places, "SIGKILL");
        cluster.startAll();
      }),
  },
  silent: {
    title: "silent connections",
    aim: "3",
    isRelayed: true,
    measure: (cluster, _, call) =>
      longestGap(plainLoop(cluster, cluster.places, call), () => {
        for (const relay of cluster.relays) relay.silence();
      }),
  },
  overload: {
    title: "fourfold overload: share of the best rate",
    aim: "0.8 or more",
    // It would measure the HTTP server of this benchmark.
    without: ["embedded", "bundled"],
    measure: overload,
  },
};
