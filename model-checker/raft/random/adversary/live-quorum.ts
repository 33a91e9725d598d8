/**
 * The core: a minimal set of servers that must make progress once faults have ended, as if all
 * others were lost for good. During a membership change it is open which configuration will win.
 * So the core has a majority of each half of the last committed configuration, and of each later
 * one that its own servers hold (thesis §4.3). Nothing is assumed about their logs or roles.
 */
import {
  type Configuration,
  isMember,
  isVoter,
  lastIndex,
  lastTerm,
  type ServerId,
} from "../../../../kernel/index.ts";
import { committedConfiguration } from "../../../../spec/index.ts";
import { sameConfiguration } from "../../../../spec/properties/logs.ts";
import { type Bounds, serverNames } from "../../model/bounds.ts";
import type { Process } from "../../model/process.ts";
import type { World } from "../../model/world.ts";

interface Placed {
  readonly index: number;
  readonly configuration: Configuration;
}

/** The configuration last committed, and all that may still come after it within `group`. */
function possibleConfigurations(
  world: World,
  group: readonly ServerId[],
): readonly Configuration[] {
  const { history } = world.environment;
  const { committed } = history;
  const last = committed.findLast(({ entry }) => entry.payload.kind === "configuration");
  const inLogs = world.processes.filter(({ id }) => group.includes(id)).flatMap(configurationsIn);
  const inFlight = world.network.messages.flatMap((message) =>
    message.kind === "append-entries-request" && group.includes(message.from)
      ? configurationsAmong(message.entries)
      : [],
  );
  const open = [...inLogs, ...inFlight].filter(({ index }) => index > (last?.entry.index ?? 0));
  return [
    committedConfiguration(history, committed.length),
    ...open.map(({ configuration }) => configuration),
  ];
}

function configurationsIn(process: Process): readonly Placed[] {
  return process.kind === "up"
    ? process.state.configurations
    : configurationsAmong(process.durable.entries);
}

function configurationsAmong(entries: Process["durable"]["entries"]): readonly Placed[] {
  return entries.flatMap(({ index, payload }) =>
    payload.kind === "configuration" ? [{ index, configuration: payload.configuration }] : [],
  );
}

/** Whether `members` hold a majority of each half, computed independently of the kernel. */
function hasQuorum(
  { voters, outgoingVoters }: Configuration,
  members: readonly ServerId[],
): boolean {
  return [voters, outgoingVoters]
    .filter((half) => half.length > 0)
    .every((half) => half.filter((id) => members.includes(id)).length * 2 > half.length);
}

/** Whether the settings keep removed servers from disrupting the others (thesis §4.2.3). */
export function resistsDisruption({ preVote, checkQuorum }: Bounds): boolean {
  return preVote || checkQuorum;
}

/** The members of any possible configuration, and the other servers if they cannot disrupt. */
export function participants(world: World): readonly ServerId[] {
  const possible = possibleConfigurations(world, serverNames(world.bounds));
  return serverNames(world.bounds).filter(
    (id) => resistsDisruption(world.bounds) || possible.some((it) => isMember(it, id)),
  );
}

/**
 * The participants less as many voters as can be spared, counted from `offset`. The servers that do
 * not vote may disturb the core or help it, so they stay in one core and are lost in the other.
 * `offset` also says which comes first.
 */
function coresFrom(world: World, offset: number): readonly (readonly ServerId[])[] {
  const everybody = participants(world);
  const possible = possibleConfigurations(world, everybody);
  const voters = everybody.filter((id) => possible.some((it) => isVoter(it, id)));
  const core = voters
    .map((_, i) => voters[(i + offset) % voters.length] as ServerId)
    .reduce<readonly ServerId[]>((kept, id) => {
      const rest = kept.filter((other) => other !== id);
      return possibleConfigurations(world, rest).every((it) => hasQuorum(it, rest)) ? rest : kept;
    }, everybody);
  const bare = core.filter((id) => voters.includes(id));
  return offset % 3 === 0 ? [core, bare] : [bare, core];
}

/** The core that must make progress: a divided one if there is one. */
export function coreOf(world: World, offset: number): readonly ServerId[] {
  return dividedCore(world, offset) ?? coresFrom(world, offset)[0] ?? [];
}

/**
 * A core whose servers disagree so much about the members that no voter can win by the votes of
 * those who know it. The adversary prefers such a core, because any other has an ordinary election.
 */
export function dividedCore(world: World, offset: number): readonly ServerId[] | undefined {
  const servers = world.processes.map(standingOf);
  const known = servers.map((it) => it.configuration).filter(({ voters }) => voters.length > 0);
  if (known.every((it) => sameConfiguration(it, known[0] as Configuration))) return undefined;
  const isDivided = (core: readonly ServerId[]): boolean => {
    const live = servers.filter(({ id }) => core.includes(id));
    return !live.some(({ id, index, term, configuration }) => {
      const granting = live
        .filter((it) => isMember(it.configuration, id))
        .filter((it) => it.term < term || (it.term === term && it.index <= index))
        .map((it) => it.id);
      return isVoter(configuration, id) && hasQuorum(configuration, granting);
    });
  };
  return servers.flatMap((_, at) => coresFrom(world, offset + at)).find(isDivided);
}

/** Where the log of a server ends, and its configuration. A wrong kernel may fail to restart. */
function standingOf(process: Process) {
  const { snapshot, entries } = process.durable;
  const { configuration } = configurationsIn(process).at(-1) ?? snapshot;
  const { index, term } =
    process.kind === "up"
      ? { index: lastIndex(process.state.log), term: lastTerm(process.state.log) }
      : (entries.at(-1) ?? { index: snapshot.lastIndex, term: snapshot.lastTerm });
  return { id: process.id, index, term, configuration };
}
