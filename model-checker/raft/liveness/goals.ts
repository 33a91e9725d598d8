/** The goals of Progress as bit masks, memoised by process and by pair of processes. */
import { configurationOf, isMember } from "../../../kernel/index.ts";
import { PairTable } from "../../../lib/tables/pair-table.ts";
import { type Goal, goals, quiescence, type RunningServer } from "../../../spec/index.ts";
import { HEAD, NONE, UNKNOWN } from "../../engine/layout.ts";
import { type Bounds, kernelConfigOf, serverNames } from "../model/bounds.ts";
import type { Up } from "../model/process.ts";
import { viewOf } from "../model/step-process.ts";

const ALL = bitsOf(() => true);
const QUIESCENT = bitsOf((goal) => quiescence.includes(goal));
const OF_LEADER = bitsOf((goal) => goal.over === "server-leader");

function bitsOf(isChosen: (goal: Goal) => boolean): number {
  return goals.reduce((bits, goal, bit) => (isChosen(goal) ? bits | (1 << bit) : bits), 0);
}

interface Summary {
  readonly view: RunningServer;
  readonly term: number;
  readonly isLeader: boolean;
  /** By position: whether that server is a member of this server's configuration. */
  readonly members: readonly boolean[];
  /** The goals that this server does not refute by itself. */
  readonly reached: number;
}

/** Evaluates the goals on the engine's state records. */
export class Goals {
  private readonly summaries: (Summary | undefined)[] = [];
  private readonly ofPair = new PairTable();
  private readonly bounds: Bounds;
  private readonly servers: number;
  private readonly processOf: (id: number) => Up;

  constructor(bounds: Bounds, processOf: (id: number) => Up) {
    this.bounds = bounds;
    this.servers = serverNames(bounds).length;
    this.processOf = processOf;
  }

  private summaryOf(id: number): Summary {
    const known = this.summaries[id];
    if (known !== undefined) return known;
    const process = this.processOf(id);
    const { state } = process;
    const view = { ...viewOf(kernelConfigOf(this.bounds, process.id), process), state };
    this.summaries[id] = {
      view,
      term: state.currentTerm,
      isLeader: state.role.kind === "leader",
      members: serverNames(this.bounds).map((name) => isMember(configurationOf(state), name)),
      reached: bitsOf((goal) => goal.over === "server" && goal.holds(view)) | OF_LEADER,
    };
    return this.summaries[id];
  }

  private summaryAt(record: Int32Array, position: number): Summary {
    return this.summaryOf(record[HEAD + position] as number);
  }

  isLeader(process: number): boolean {
    return this.summaryOf(process).isLeader;
  }

  /** Whether the server at `position` is a member of the configuration of process `leader`. */
  private isMember(position: number, leader: number): boolean {
    return this.summaryOf(leader).members[position] === true;
  }

  /**
   * The position of the leader of the highest term, or `NONE`. Only the terms of its members count:
   * a removed server may have any term.
   */
  leaderOf(record: Int32Array): number {
    let [leader, highest] = [NONE, 0];
    for (let position = 0; position < this.servers; position++) {
      const { isLeader, term, members } = this.summaryAt(record, position);
      if (!isLeader || term <= highest) continue;
      if (members.some((isIn, i) => isIn && this.summaryAt(record, i).term > term)) continue;
      [leader, highest] = [position, term];
    }
    return leader;
  }

  /** The goals that hold in a state. */
  reachedIn(record: Int32Array): number {
    const position = this.leaderOf(record);
    const leader = position === NONE ? NONE : (record[HEAD + position] as number);
    let reached = leader === NONE ? ALL & ~OF_LEADER : ALL;
    for (let i = 0; i < this.servers && reached !== 0; i++) {
      reached &= this.summaryAt(record, i).reached;
      if (leader === NONE || (i !== position && !this.isMember(i, leader))) continue;
      reached &= this.reachedByPair(record[HEAD + i] as number, leader);
    }
    return reached;
  }

  isComplete(reached: number): boolean {
    return reached === ALL;
  }

  /** Whether `reached` includes every goal of a cluster without open work. */
  isQuiescent(reached: number): boolean {
    return (reached & QUIESCENT) === QUIESCENT;
  }

  /** The names of the goals that are not among `reached`. */
  missingFrom(reached: number): readonly string[] {
    return goals.filter((_, bit) => ((reached >> bit) & 1) === 0).map(({ name }) => name);
  }

  private reachedByPair(process: number, leader: number): number {
    const known = this.ofPair.get(process, leader, UNKNOWN);
    if (known !== UNKNOWN) return known;
    const [server, other] = [this.summaryOf(process).view, this.summaryOf(leader).view];
    const reached = bitsOf((goal) => goal.over !== "server-leader" || goal.holds(server, other));
    this.ofPair.add(process, leader, reached);
    return reached;
  }
}
