/**
 * `workload.ts CHECKOUT NAME [SECONDS]`: one check. With SECONDS: unreduced, for at most so long.
 */
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import * as multiPaxos from "../../examples/protocols/multi-paxos.ts";
import * as outbox from "../../examples/protocols/outbox.ts";
import * as paxos from "../../examples/protocols/paxos.ts";
import * as pbft from "../../examples/protocols/pbft.ts";
import type { AnyProtocol } from "../../model-checker/engine/auxiliary-state.ts";
import type * as Checker from "../../model-checker/index.ts";
import { NETWORK, PARTICIPANTS, twoPhaseCommit } from "../two-phase-commit.ts";
import { abd } from "./abd.ts";
import { lease } from "./lease.ts";
import { OR_SET_BOUNDS, orSet } from "./or-set.ts";
import { VIEWSTAMPED_BOUNDS, viewstamped } from "./viewstamped.ts";

const WORKLOADS = {
  ABD: { protocol: abd(3), bounds: {} },
  // On this network no losses are left to skip, so the default can only lose time.
  Viewstamped: {
    protocol: viewstamped,
    bounds: { ...VIEWSTAMPED_BOUNDS, network: "unordered-duplicating" },
  },
  lease: { protocol: lease(3, true), bounds: { inputs: { acquire: 4 } } },
  "OR-set": { protocol: orSet(true), bounds: OR_SET_BOUNDS },
  outbox,
  Paxos: paxos,
  "Multi-Paxos": multiPaxos,
  "Multi-Paxos, no duplicates": { protocol: multiPaxos.protocol, bounds: {} },
  PBFT: pbft,
  "a record with all its keys": { protocol: twoPhaseCommit(PARTICIPANTS), bounds: NETWORK },
  "a sorted Set": { protocol: twoPhaseCommit(PARTICIPANTS, "sorted Set"), bounds: NETWORK },
  "a sorted Set, without symmetry": {
    protocol: { ...twoPhaseCommit(PARTICIPANTS, "sorted Set"), symmetry: [] },
    bounds: NETWORK,
  },
  "a record in any order": { protocol: twoPhaseCommit(PARTICIPANTS, "record"), bounds: NETWORK },
  "a Set in any order": { protocol: twoPhaseCommit(PARTICIPANTS, "Set"), bounds: NETWORK },
} as const;

export type Workload = keyof typeof WORKLOADS;

const [root = "", name, limit] = process.argv.slice(2);
const entry = pathToFileURL(join(root, "model-checker/protocol-check/index.ts"));
const { checkProtocol }: typeof Checker = await import(entry.href);
const { protocol, bounds } = WORKLOADS[name as Workload];
const start = process.cpuUsage();
const controller = new AbortController();

function seconds(): number {
  const { user, system } = process.cpuUsage(start);
  return (user + system) / 1e6;
}

const { verdict, strength } = await checkProtocol(protocol as AnyProtocol, bounds, {
  threads: 1,
  reduce: limit === undefined,
  signal: controller.signal,
  onProgress: () => seconds() > Number(limit ?? Number.POSITIVE_INFINITY) && controller.abort(),
});
const megabytes = process.resourceUsage().maxRSS / 1024;
console.log(JSON.stringify({ verdict, strength, seconds: seconds(), megabytes }));
