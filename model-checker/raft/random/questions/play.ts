/** Continues a run with a mix of the adversary's tactics and single actions. */
import {
  configurationOf,
  isJoint,
  latestConfiguration,
  type ServerId,
} from "../../../../kernel/index.ts";
import { batchAt, commandAt, readNamed, serverNames } from "../../model/bounds.ts";
import type { Process } from "../../model/process.ts";
import { type Action, serverActionOf, type World } from "../../model/world.ts";
import { CHOICE_RANGE, playChoices, tacticNames } from "../adversary/adversary.ts";
import { type Draw, oneOf } from "../adversary/draw.ts";
import { overlap } from "../adversary/overlap.ts";
import { act, type Simulation } from "../adversary/simulate.ts";
import { stabilize } from "../adversary/stabilize.ts";
import {
  allBut,
  burst,
  campaigns,
  crashAndRestart,
  elect,
  isReplicating,
  LONG,
  leaders,
  stateOf,
} from "../adversary/tactics.ts";

/** The adversary's single actions come first. For those it lists all actions, which is slow. */
const FIRST_TACTIC = tacticNames.indexOf("elect");
/** Most choices in one go: in some states, few of them are possible. */
const MOST_CHOICES = 100;
const MOST_COMMANDS = 4;
/** A whole change of members takes about so many actions. It would clutter a shorter run. */
const CHANGE_LENGTH = 20;

/** Takes about `length` more actions, or fewer if a property fails. */
export function play(run: Simulation, draw: Draw, given: readonly number[], length: number): void {
  const weights = given.map((it, at) => (at < FIRST_TACTIC ? 0 : it));
  const plan = { bounds: run.world.bounds, weights, core: 0 };
  const singlesInTen = oneOf(draw, [0, 3, 7, 9, 10]);
  const overlaps = draw(3) === 0;
  const end = run.actions.length + length;
  for (let i = 0; i < MOST_CHOICES && run.actions.length < end && run.violation === null; i++) {
    if (overlaps && leaders(run).length > 0 && draw(2) === 0) overlap(run, draw);
    else if (draw(10) < singlesInTen) act(run, anyAction(run.world, lastActor(run), draw));
    else if (draw(5) === 0) takeOver(run, oneOf(draw, serverNames(plan.bounds)));
    else if (draw(12) === 0) duel(run, draw);
    else if (length >= CHANGE_LENGTH && draw(4) === 0) changeAndDisturb(run, draw);
    else playChoices(run, { ...plan, choices: [[draw(CHOICE_RANGE), draw(CHOICE_RANGE)]] });
  }
}

/**
 * `candidate` campaigns until it leads, even if it is a stale leader or some terms behind, and
 * replicates nothing. Leaders that follow each other like this leave logs that diverge.
 */
function takeOver(run: Simulation, candidate: ServerId): void {
  if (leaders(run).includes(candidate)) crashAndRestart(candidate)(run);
  for (let tries = 0; tries < 2 && !leaders(run).includes(candidate); tries++) {
    elect({ candidate, voters: allBut(run, candidate) }, true)(run);
  }
}

/**
 * Figure 8 (§3.6.2): two servers lead in turn. The first gets only the entries of its earlier term
 * to the others, and then the second returns.
 */
function duel(run: Simulation, draw: Draw): void {
  const candidates = [...new Set([...leaders(run), ...campaigns(run).map((it) => it.candidate)])];
  if (candidates.length < 2) return;
  const first = oneOf(draw, candidates);
  const second = oneOf(
    draw,
    candidates.filter((id) => id !== first),
  );
  takeOver(run, first);
  // These fill an AppendEntries, so that the no-op of the next term needs another.
  burst(first, Math.min(run.world.bounds.batch, MOST_COMMANDS))(run);
  for (const id of [second, first]) takeOver(run, id);
  for (const other of allBut(run, second).filter((id) => id !== first)) {
    const log = stateOf(run, other)?.log;
    for (let i = 0; i < LONG && stateOf(run, other)?.log === log; i++) {
      if (stabilize(run, [first, other], isReplicating, 1) === 0) break;
    }
  }
  takeOver(run, second);
}

/**
 * A leader takes a change of members up to some stage, which one server may miss. Then a server
 * restarts or times out. Single actions seldom finish a change, because it takes two commits.
 */
function changeAndDisturb(run: Simulation, draw: Draw): void {
  const names = serverNames(run.world.bounds);
  if (leaders(run).length === 0) takeOver(run, oneOf(draw, names));
  const leader = leaders(run).at(-1);
  const before = leader === undefined ? null : stateOf(run, leader);
  if (leader === undefined || before === null) return;
  // A leader changes no members before it has committed an entry of its term.
  stabilize(run, names, isReplicating, LONG);
  const { voters, learners } = configurationOf(before);
  const chosen = oneOf(draw, [...voters, ...learners]);
  const isOther = (id: ServerId): boolean => id !== chosen;
  const removal = [voters, learners].map((ids) => ids.filter(isOther).join());
  const target =
    voters.some(isOther) && draw(2) === 0
      ? `${removal.filter((it) => it !== "").join("+")}!`
      : oneOf(draw, run.world.bounds.changes);
  act(run, { kind: "configure", server: leader, target });
  const group = draw(2) === 0 ? names : names.filter((id) => isOther(id) || id === leader);
  const stage = oneOf(draw, ["joint", "final", "committed", "committed"] as const);
  const isOver = (): boolean => {
    const state = stateOf(run, leader);
    if (state === null) return true;
    const { configuration, index } = latestConfiguration(state);
    return !isJoint(configuration) && (stage !== "committed" || index <= state.commitIndex);
  };
  let steps = stage === "joint" ? draw(2 * names.length) : 2 * LONG;
  while (steps-- > 0 && !isOver() && stabilize(run, group, isReplicating, 1) > 0);
  const server = oneOf(draw, [chosen, chosen, oneOf(draw, names)]);
  if (draw(3) === 0) crashAndRestart(server)(run);
  if (draw(2) === 0) takeOver(run, server);
  else act(run, { kind: oneOf(draw, ["timeout", "campaign"] as const), server });
}

function lastActor({ actions }: Simulation): ServerId | undefined {
  const last = actions.at(-1);
  return last && ("message" in last ? last.message.to : "server" in last ? last.server : undefined);
}

/**
 * Any action, also one that the kernel refuses or ignores: a question may be about that. Half of
 * them happen to `actor`, the server that may just have got into a rare state.
 */
function anyAction(world: World, actor: ServerId | undefined, draw: Draw): Action {
  const chosen = draw(2) === 0 ? world.processes.find(({ id }) => id === actor) : undefined;
  const messages = world.network.messages.filter(({ to }) => to === (chosen?.id ?? to));
  if (messages.length === 0 || draw(2) === 0) {
    return localAction(world, chosen ?? oneOf(draw, world.processes), draw);
  }
  // Rare kinds of message get the same chance as the frequent ones.
  const kind = oneOf(draw, [...new Set(messages.map((it) => it.kind))]);
  const message = oneOf(
    draw,
    messages.filter((it) => it.kind === kind),
  );
  return {
    kind: oneOf(draw, ["deliver", "deliver", "deliver", "duplicate", "drop"] as const),
    message,
  };
}

function localAction({ bounds, environment }: World, process: Process, draw: Draw): Action {
  const server = process.id;
  if (process.kind === "down")
    return { kind: oneOf(draw, ["restart", "restart-other"] as const), server };
  const { proposals, reads } = environment.budget;
  const { timers = [], transfers = [] } = process.outstanding ?? {};
  const peer = oneOf(draw, serverNames(bounds));
  const report = oneOf(draw, ["snapshot-sent", "snapshot-failed"] as const);
  return oneOf<Action>(draw, [
    ...timers.map((timer) => serverActionOf({ kind: `${timer}-timeout` }, server)),
    ...transfers.map((transfer) => ({ kind: report, server, ...transfer })),
    ...process.stream.slice(0, 3).map(() => ({ kind: "flush", server }) as const),
    { kind: "crash", server },
    { kind: "campaign", server },
    { kind: "propose", server, command: commandAt(bounds, proposals) },
    { kind: "propose-batch", server, commands: batchAt(bounds, proposals, 2 + draw(2)) },
    { kind: "read", server, read: readNamed(reads) },
    { kind: "configure", server, target: oneOf(draw, bounds.changes) },
    { kind: "transfer", server, peer },
    ...(peer === server ? [] : [{ kind: "disconnect", server, peer } as const]),
    { kind: "snapshot", server, lastIndex: process.state.commitIndex - oneOf(draw, [0, 0, 1, 2]) },
  ]);
}
