/**
 * Exact identity of global states, without fingerprints: the processes with the auxiliary state are
 * one interned tuple, the packets another. Two states are equal exactly when both ids are. It rules
 * out hash collisions, at several times the cost.
 */

import { Tuples } from "../../lib/tables/tuples.ts";

/** The part of `InternTable` that is needed here: the image of `id` under permutation `r`. */
export interface Images {
  image(id: number, r: number): number;
}

function compare(a: readonly number[], b: readonly number[]): number {
  if (a.length !== b.length) return a.length - b.length;
  const at = a.findIndex((part, i) => part !== b[i]);
  return at === -1 ? 0 : (a[at] as number) - (b[at] as number);
}

/** The exact identity of a state, up to symmetry. */
export class ExactIdentity {
  private readonly clusters = new Tuples();
  private readonly networks = new Tuples();
  private readonly group: readonly { readonly to: readonly number[] }[];
  private readonly processes: Images;
  private readonly auxiliary: Images;
  private readonly packets: Images;

  constructor(
    group: readonly { readonly to: readonly number[] }[],
    processes: Images,
    auxiliary: Images,
    packets: Images,
  ) {
    this.group = group;
    this.processes = processes;
    this.auxiliary = auxiliary;
    this.packets = packets;
  }

  /** (cluster, network) of the least of the state's images among `candidates`. */
  identify(
    record: ArrayLike<number>,
    processCount: number,
    candidates: readonly number[],
  ): readonly [cluster: number, network: number] {
    let least: readonly [readonly number[], readonly number[]] | null = null;
    for (const r of candidates) {
      const cluster = this.clusterUnder(record, processCount, r);
      const network = this.networkUnder(record, processCount, r);
      const order = least === null ? -1 : compare(cluster, least[0]) || compare(network, least[1]);
      if (order < 0) least = [cluster, network];
    }
    const [cluster, network] = least ?? [[], []];
    return [this.clusters.intern(cluster), this.networks.intern(network)];
  }

  private clusterUnder(
    record: ArrayLike<number>,
    processCount: number,
    r: number,
  ): readonly number[] {
    const to = this.group[r]?.to ?? [];
    const cluster = [this.auxiliary.image(record[0] as number, r)];
    for (let i = 0; i < processCount; i++) {
      cluster[1 + (to[i] as number)] = this.processes.image(record[1 + i] as number, r);
    }
    return cluster;
  }

  private networkUnder(
    record: ArrayLike<number>,
    processCount: number,
    r: number,
  ): readonly number[] {
    const network: number[] = [];
    const count = record[processCount + 1] as number;
    for (let i = 0; i < count; i++) {
      network.push(this.packets.image(record[processCount + 2 + i] as number, r));
    }
    return network.sort((a, b) => a - b);
  }
}
