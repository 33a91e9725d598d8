/**
 * Exact identity of global states, without fingerprints: the servers with their environment as
 * one interned tuple, the packets in flight as another. Two states are equal exactly when both
 * ids are. It certifies what the fingerprints claim, at several times the cost.
 */

import { Tuples } from "../../tables/tuples.ts";

/** What of `Components` matters here: the id that stands for `id` under renaming `r`. */
export interface Images {
  image(id: number, r: number): number;
}

function compare(a: readonly number[], b: readonly number[]): number {
  if (a.length !== b.length) return a.length - b.length;
  const at = a.findIndex((part, i) => part !== b[i]);
  return at === -1 ? 0 : (a[at] as number) - (b[at] as number);
}

/** The exact identity of a state, up to renaming. */
export class ExactIdentity {
  private readonly clusters = new Tuples();
  private readonly networks = new Tuples();
  private readonly group: readonly { readonly to: readonly number[] }[];
  private readonly processes: Images;
  private readonly environments: Images;
  private readonly packets: Images;

  constructor(
    group: readonly { readonly to: readonly number[] }[],
    processes: Images,
    environments: Images,
    packets: Images,
  ) {
    this.group = group;
    this.processes = processes;
    this.environments = environments;
    this.packets = packets;
  }

  /** (cluster, network) of the least of the state's renamings among `candidates`. */
  identify(
    record: ArrayLike<number>,
    servers: number,
    candidates: readonly number[],
  ): readonly [cluster: number, network: number] {
    let least: readonly [readonly number[], readonly number[]] | null = null;
    for (const r of candidates) {
      const cluster = this.clusterUnder(record, servers, r);
      const network = this.networkUnder(record, servers, r);
      const order = least === null ? -1 : compare(cluster, least[0]) || compare(network, least[1]);
      if (order < 0) least = [cluster, network];
    }
    const [cluster, network] = least ?? [[], []];
    return [this.clusters.intern(cluster), this.networks.intern(network)];
  }

  private clusterUnder(record: ArrayLike<number>, servers: number, r: number): readonly number[] {
    const to = this.group[r]?.to ?? [];
    const cluster = [this.environments.image(record[0] as number, r)];
    for (let i = 0; i < servers; i++) {
      cluster[1 + (to[i] as number)] = this.processes.image(record[1 + i] as number, r);
    }
    return cluster;
  }

  private networkUnder(record: ArrayLike<number>, servers: number, r: number): readonly number[] {
    const network: number[] = [];
    const count = record[servers + 1] as number;
    for (let i = 0; i < count; i++) {
      network.push(this.packets.image(record[servers + 2 + i] as number, r));
    }
    return network.sort((a, b) => a - b);
  }
}
