/** Random runs of a cluster: requests and faults, each followed by some writes and deliveries. */
import { kernelConfig, noConfiguration } from "../../../kernel/index.ts";
import { randomNumbers } from "../../../lib/tables/random-numbers.ts";
import type { Kernel } from "../../../model-checker/raft/model/kernel.ts";
import { votersNamed } from "../induction/walk.ts";
import { KernelHost } from "./kernel-host.ts";
import type { Packet } from "./machine.ts";
import { Harm, Users } from "./users.ts";
import { ELECTION_MS, type Host, type NewHost, type Noted, type World } from "./world.ts";

const ROUNDS = 60;

export interface Run {
  readonly founders: readonly string[];
  readonly noted: readonly Noted[];
  /** Null if nobody was harmed until the run ended, or until a call threw. */
  readonly harm: Harm | null;
  readonly hasThrown: boolean;
}

class Schedule {
  readonly founders: readonly string[];
  readonly world: World;
  readonly #random: () => number;
  readonly #hosts: readonly Host[];
  readonly #options: object;
  /** The servers on the smaller side of a partition, and the one whose disk hangs. */
  #apart: readonly string[] = [];
  #slow: Host | null = null;
  readonly #old: Packet[] = [];
  #reportSnapshot = () => {};
  #names = 0;

  constructor(kernel: Kernel, seed: number, newHost: NewHost) {
    this.#random = randomNumbers(seed);
    const ids = ["a", "b", "c", "d", "e"].slice(0, this.#pick([2, 3, 3, 3, 4, 5]));
    this.founders = ids.slice(0, this.#pick([1, 3, 3, 5, 5]));
    this.world = { kernel, users: new Users(this.founders), network: [], noted: [], now: 0 };
    const members = (id: string) =>
      this.founders.includes(id) ? votersNamed(...this.founders) : noConfiguration;
    this.#hosts = ids.map((id) => newHost(this.world, id, members(id)));
    const leaseReads = this.#chance(0.3);
    this.#options = {
      ...{ leaseReads, checkQuorum: leaseReads || this.#chance(0.2), preVote: this.#chance(0.3) },
      ...{ pairReads: this.#chance(0.5), maxEntriesPerMessage: this.#pick([1, 1, 2, 64]) },
      minimumElectionTimeout: ELECTION_MS,
      maxCommandChars: 8,
      maxUncommittedChars: this.#pick([4, 1000, 1000, 1000]),
    };
  }

  run(): void {
    for (const host of this.#hosts) this.#restart(host);
    // Each run has its own mix of moves, so that some runs repeat a rare move often.
    const moves = this.#moves().flatMap((it) => Array(this.#pick([0, 1, 1, 4])).fill(it));
    moves.push(...this.#moves().slice(0, 3));
    for (let round = 0; round < ROUNDS; round++) {
      const leaders = this.#hosts.filter((it) => it.leads);
      const any = this.#pick(this.#hosts);
      if (leaders.length === 0 && this.#chance(0.7)) this.#timeOut(any);
      else this.#pick(moves)(any, leaders.length > 0 ? this.#pick(leaders) : any);
      for (let left = this.#pick([0, 1, 3, 6, 12, 60, 60]); left > 0 && this.#advance(); left--);
    }
  }

  /** Each gets any server, and a leader if there is one. The first three are in each run. */
  #moves(): ((any: Host, leader: Host) => unknown)[] {
    const name = () => `${this.#names++}`;
    const some = (share: number) =>
      this.#hosts.flatMap(({ id }) => (this.#chance(share) ? id : []));
    return [
      (any) => this.#timeOut(any),
      (_, leader) => leader.propose(this.#chance(0.7) ? [name()] : [name(), name()]),
      (_, leader) => (this.#apart = this.#pick([[], [leader.id], some(0.4)])),
      (_, leader) => leader.pass({ kind: "heartbeat-timeout" }),
      (any, leader) => this.#pick([any, leader, leader]).read(name()),
      (any) => any.propose([name(), ...this.#pick([[], [`${name()} is too long`]])]),
      (any) => this.#restart(any),
      (any) => (this.#slow = this.#pick([any, null])),
      (any, leader) => {
        this.#reportSnapshot = this.#pick([any, leader]).takeSnapshot();
        if (this.#chance(0.7)) this.#reportSnapshot();
      },
      (_, leader) => this.#pick([this.#reportSnapshot, () => leader.endTransfer()])(),
      (_, leader) => {
        const voters = some(0.6);
        const learners = some(0.3).filter((it) => !voters.includes(it));
        leader.pass({ kind: "propose-configuration", voters, learners, force: true });
      },
      (any, leader) => leader.pass({ kind: "transfer-leadership", to: any.id }),
      (any) => {
        if (this.#old.length === 0) return;
        const packet = this.#pick(this.#old.slice(-this.#pick([10, 40, 1000])));
        (this.#chance(0.2) ? any : this.#hostOf(packet)).receive(packet);
      },
      () => this.#passTime(this.#pick([100, 250, ELECTION_MS])),
    ];
  }

  #timeOut(host: Host): void {
    if (this.#chance(0.5)) this.#passTime(ELECTION_MS);
    for (const it of this.#hosts) it.pass({ kind: "minimum-election-timeout" });
    host.pass({ kind: "election-timeout" });
  }

  #passTime(duration: number): void {
    this.world.now += duration;
    for (const { id } of this.#hosts) this.world.noted.push(["tick", id, this.world.now]);
    for (const host of this.#hosts) host.expireLease();
  }

  #restart(host: Host): void {
    host.restart(kernelConfig(host.id, this.#options));
  }

  /** Ends a write, or delivers or loses a message. False if nothing is left to do. */
  #advance(): boolean {
    const { network } = this.world;
    const writing = this.#hosts.filter((it) => it.isWriting && it !== this.#slow);
    if (writing.length > 0 && (network.length === 0 || this.#chance(0.5))) {
      this.#pick(writing).endWrite();
      return true;
    }
    const [packet] = network.splice(this.#chance(0.7) ? 0 : this.#below(network.length), 1);
    if (packet === undefined) return false;
    this.#old.push(packet);
    const { from, to } = packet.message;
    if (this.#apart.includes(from) === this.#apart.includes(to))
      this.#hostOf(packet).receive(packet);
    return true;
  }

  #hostOf({ message }: Packet): Host {
    return this.#hosts.find(({ id }) => id === message.to) ?? this.#hosts[0]!;
  }

  #chance(share: number): boolean {
    return this.#random() < share;
  }

  #below(end: number): number {
    return Math.floor(this.#random() * end);
  }

  #pick<T>(list: readonly T[]): T {
    return list[this.#below(list.length)]!;
  }
}

const kernelHosts: NewHost = (...args) => new KernelHost(...args);

export function randomRun(kernel: Kernel, seed: number, newHost = kernelHosts): Run {
  const schedule = new Schedule(kernel, seed, newHost);
  const run = { founders: schedule.founders, noted: schedule.world.noted };
  try {
    schedule.run();
    return { ...run, harm: null, hasThrown: false };
  } catch (error) {
    const harm = error instanceof Harm ? error : null;
    return { ...run, harm, hasThrown: harm === null };
  }
}
