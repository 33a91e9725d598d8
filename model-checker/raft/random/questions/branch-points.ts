/**
 * Coverage guidance. A question often needs two or three rare things at once, such as a snapshot
 * that reaches a candidate. A run that starts from nothing seldom gets them all. So most runs
 * branch off an earlier run, at a step that had a pair of features which was seldom seen. Worlds
 * are immutable, so a branch is free.
 */
import {
  baseIndex,
  configurationOf,
  isJoint,
  isMember,
  lastIndex,
  lastTerm,
  latestConfiguration,
  type ServerId,
  type State,
} from "../../../../kernel/index.ts";
import { awaitedTransfers, type KernelStep } from "../../../../spec/index.ts";
import type { Action, World, WorldStep } from "../../model/world.ts";
import type { Start } from "../../trace/prefix.ts";
import { type Draw, oneOf } from "../adversary/draw.ts";

/** The rarest of so many points is chosen. */
const CANDIDATES = 8;
/** A run with so many actions is slow to shrink. */
const LONGEST = 120;

/** A state of an earlier run, and the way to it: the first `length` of `actions`, after `start`. */
export interface BranchPoint {
  readonly start: Start | null;
  readonly world: World;
  readonly actions: readonly Action[];
  readonly length: number;
}

interface Pair {
  /** The shortest run so far to a step with both features. Short runs give short answers. */
  shortest: BranchPoint;
  /** The latest such run, whose cluster may be a better one for the question. */
  latest: BranchPoint;
  seen: number;
}

export class BranchPoints {
  readonly #byFeatures = new Map<string, Map<string, Pair>>();
  readonly #pairs: Pair[] = [];

  /** Notes the step that has led to `point`. */
  note({ steps: [step], world }: WorldStep, point: BranchPoint): void {
    if (step === undefined) return;
    const features = [
      ...eventFeatures(step),
      ...serverFeatures(step),
      ...requestFeatures(step),
      ...clusterFeatures(step, world),
    ].filter((it) => it !== false);
    for (const [at, first] of features.entries()) {
      const partners = this.#byFeatures.get(first) ?? new Map<string, Pair>();
      this.#byFeatures.set(first, partners);
      for (const second of features.slice(at + 1)) {
        const pair = partners.get(second) ?? this.#add(partners, second, point);
        if (point.length < pair.shortest.length) pair.shortest = point;
        if (point.length < LONGEST) pair.latest = point;
        pair.seen++;
      }
    }
  }

  #add(partners: Map<string, Pair>, feature: string, point: BranchPoint): Pair {
    const pair = { shortest: point, latest: point, seen: 0 };
    partners.set(feature, pair);
    this.#pairs.push(pair);
    return pair;
  }

  /** Null before the first step. */
  choose(draw: Draw): BranchPoint | null {
    if (this.#pairs.length === 0) return null;
    const drawn = Array.from({ length: CANDIDATES }, () => oneOf(draw, this.#pairs));
    const rarest = drawn.reduce((a, b) => (b.seen < a.seen ? b : a));
    rarest.seen++;
    return draw(3) === 0 ? rarest.latest : rarest.shortest;
  }
}

/** A feature of a step by its name, or false if the step lacks it. */
type Features = readonly (string | false)[];

/** What has happened to the server, and how it has reacted. */
function eventFeatures({ before, event, after, effects }: KernelStep): Features {
  return [
    event.kind === "message" ? event.message.kind : event.kind,
    effects.some(({ kind }) => kind === "install-snapshot") && "installs",
    effects.some(({ kind }) => kind === "read-ready") && "answers a read",
    before.role.kind !== after.role.kind && `was ${before.role.kind}`,
    lastIndex(after.log) < lastIndex(before.log) && "loses entries",
    lastIndex(after.log) > lastIndex(before.log) &&
      lastTerm(after.log) < after.currentTerm &&
      "stores old entries",
  ];
}

/** The part of `id` in the latest members of `state`. */
function partOf(state: State, id: ServerId): string {
  const { voters, outgoingVoters, learners } = configurationOf(state);
  if (outgoingVoters.length > 0 && voters.includes(id) !== outgoingVoters.includes(id)) {
    return voters.includes(id) ? "incoming voter" : "outgoing voter";
  }
  return voters.includes(id) ? "voter" : learners.includes(id) ? "learner" : "no member";
}

/** What the server is after the step. */
function serverFeatures({ config: { id }, before, after }: KernelStep): Features {
  const [was, is] = [partOf(before, id), partOf(after, id)];
  return [
    after.role.kind,
    is !== "voter" && is,
    was !== is && `was ${was}`,
    baseIndex(after.log) > 0 && "compacted",
  ];
}

/** The requests that are under way at the server. Several at once are a feature of their own. */
function requestFeatures({ after }: KernelStep): Features {
  const { role, commitIndex } = after;
  const { configuration, index } = latestConfiguration(after);
  const leader = role.kind === "leader" && role;
  const underWay = [
    isJoint(configuration) ? "joint" : index > commitIndex && "uncommitted members",
    leader && leader.transferTo !== null && `hands over to ${partOf(after, leader.transferTo)}`,
    leader && (leader.reads.lease ? "lease" : leader.reads.round !== null && "reads"),
    role.kind === "follower" && role.reads.length > 0 && "has forwarded a read",
    awaitedTransfers(after).length > 0 && "sends a snapshot",
  ].filter((it) => it !== false);
  return [...underWay, underWay.length > 1 && underWay.join()];
}

/** Whether `state` has committed a change of members that leaves `id` out. */
function hasRemoved(state: State, id: ServerId): boolean {
  const { configuration, index } = latestConfiguration(state);
  return index > 0 && index <= state.commitIndex && !isMember(configuration, id);
}

/** How the server stands to the others. */
function clusterFeatures({ config: { id }, after }: KernelStep, world: World): Features {
  const others = world.processes.flatMap((it) =>
    it.kind === "up" && it.id !== id ? it.state : [],
  );
  const awaits = (kind: string): boolean =>
    world.network.messages.some((it) => it.to === id && it.kind === kind);
  const diverged = others.filter(
    ({ log }) => lastTerm(log) < lastTerm(after.log) && lastIndex(log) >= lastIndex(after.log),
  );
  const leaders = others.filter(({ role }) => role.kind === "leader");
  const members = latestConfiguration(after).index;
  return [
    awaits("install-snapshot-request") && "awaits a snapshot",
    awaits("timeout-now-request") && "awaits a TimeoutNow",
    others.some((it) => it.currentTerm > after.currentTerm) && "stale",
    others.some((it) => latestConfiguration(it).index > members) && "has old members",
    others.some((it) => hasRemoved(it, id)) && isMember(configurationOf(after), id) && "removed",
    after.role.kind === "leader" && leaders.length > 0 && `${leaders.length} other leaders`,
    others.some(
      (it) => lastTerm(it.log) > lastTerm(after.log) && lastTerm(it.log) < after.currentTerm,
    ) && "lacks an earlier term",
    diverged.length > 0 && `${diverged.length} diverged logs`,
  ];
}
