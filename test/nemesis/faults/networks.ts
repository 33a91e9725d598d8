/** Links between servers that break. */
import type { Link } from "../../e2e/partitions/network.ts";
import type { Fault, Injected } from "../fault.ts";
import type { Fleet } from "../fleet.ts";
import type { Server } from "../server.ts";

type Pair = readonly [from: string, to: string];

const wait = (ms: number): Promise<void> => new Promise((done) => setTimeout(done, ms));

function pairsOf({ servers }: Fleet): readonly Pair[] {
  const hosts = servers.map(({ host }) => host);
  return hosts.flatMap((from) => hosts.filter((to) => to !== from).map((to): Pair => [from, to]));
}

/** Breaks the links of `pairs` until it is healed. */
function broken(cluster: Fleet, what: string, pairs: readonly Pair[], link: Link): Injected {
  const set = (to: Link): void => {
    for (const pair of pairs) cluster.setLink(...pair, to);
  };
  set(link);
  return { what, heal: async () => set("open") };
}

/** A fault that cuts one server off, in the way that `isCut` says. */
function cutOff(
  name: string,
  link: Link,
  isCut: (pair: Pair, server: Server) => boolean,
): Fault<Fleet> {
  return {
    name,
    staysAvailable: true,
    inject: async (cluster, random) => {
      const server = await random.server(cluster);
      const pairs = pairsOf(cluster).filter((pair) => isCut(pair, server));
      return broken(cluster, server.id, pairs, link);
    },
  };
}

export const networkFaults: readonly Fault<Fleet>[] = [
  cutOff("partition: a server is isolated", "silent", (pair, { host }) => pair.includes(host)),
  cutOff("a server's links are down", "down", (pair, { host }) => pair.includes(host)),
  cutOff(
    "asymmetric partition: outbound packets are dropped",
    "silent",
    ([from], { host }) => from === host,
  ),
  cutOff(
    "asymmetric partition: inbound packets are dropped",
    "silent",
    ([, to], { host }) => to === host,
  ),
  {
    name: "asymmetric partition: random links drop packets",
    staysAvailable: false,
    inject: async (cluster, random) => {
      const pairs = pairsOf(cluster).filter(() => random.below(2) === 0);
      return broken(cluster, pairs.map((pair) => pair.join("->")).join(" "), pairs, "silent");
    },
  },
  {
    name: "partition: every server is isolated",
    staysAvailable: false,
    inject: async (cluster) => broken(cluster, "all links", pairsOf(cluster), "silent"),
  },
  {
    name: "low bandwidth and packet loss on all links",
    staysAvailable: true,
    inject: async (cluster) => broken(cluster, "all links", pairsOf(cluster), "slow"),
  },
  {
    name: "open connections fall silent",
    staysAvailable: true,
    inject: async ({ servers, network }) => {
      const undo = servers.flatMap(({ host }) => network.forgetConnections(host));
      if (undo.length === 0) throw new Error("no connection between servers was found");
      const heal = async (): Promise<void> => {
        for (const remember of undo) remember();
      };
      return { what: `${undo.length} connections`, heal };
    },
  },
  {
    name: "flapping links",
    staysAvailable: false,
    inject: async (cluster, random) => {
      const pairs = pairsOf(cluster);
      const links: readonly Link[] = ["silent", "down", "slow", "open", "open"];
      const times = 20 + random.below(30);
      for (let turn = 0; turn < times; turn++) {
        cluster.setLink(...random.oneOf(pairs), random.oneOf(links));
        await wait(20 + random.below(200));
      }
      return broken(cluster, `${times} times`, pairs, "open");
    },
  },
];
