/**
 * Requests that overlap. The other tactics mostly finish one request before they begin the next.
 * This one knows no sequence: it begins a few requests of any kind, and holds some messages back,
 * so that the earlier requests are still under way when the later ones begin.
 */
import { configurationOf, type Message, type ServerId } from "../../../../kernel/index.ts";
import { commandAt, readNamed, serverNames } from "../../model/bounds.ts";
import { serverActionOf } from "../../model/world.ts";
import { type Draw, oneOf } from "./draw.ts";
import { act, type Simulation } from "./simulate.ts";
import { stabilize } from "./stabilize.ts";
import {
  allBut,
  campaigns,
  crashAndRestart,
  elect,
  isReplicating,
  LONG,
  leaders,
  stateOf,
} from "./tactics.ts";

/** Requests get in each other's way if they concern the same server, which is the `subject`. */
interface Scene {
  readonly run: Simulation;
  readonly draw: Draw;
  readonly leader: ServerId;
  readonly subject: ServerId;
}

type Request = (scene: Scene) => void;

/** The subject becomes a voter, a learner or no member, whichever it is not. */
const changeMembers: Request = ({ run, draw, leader, subject }) => {
  const state = stateOf(run, leader);
  if (state === null) return;
  const { voters, learners } = configurationOf(state);
  const now = [voters, learners].find((ids) => ids.includes(subject)) ?? null;
  const next = oneOf(
    draw,
    [voters, learners, null].filter((it) => it !== now),
  );
  const edited = (ids: readonly ServerId[]): readonly ServerId[] =>
    ids === next ? [...ids, subject].sort() : ids.filter((id) => id !== subject);
  const members = { voters: edited(voters), learners: edited(learners), force: draw(4) > 0 };
  if (members.voters.length === 0) return;
  act(run, serverActionOf({ kind: "propose-configuration", ...members }, leader));
};

const transfer: Request = ({ run, draw, leader, subject }) => {
  const peer = subject === leader ? oneOf(draw, allBut(run, leader)) : subject;
  if (peer !== undefined) act(run, { kind: "transfer", server: leader, peer });
};

const read: Request = ({ run, draw, leader, subject }) => {
  const name = readNamed(run.world.environment.budget.reads);
  act(run, { kind: "read", server: oneOf(draw, [leader, subject]), read: name });
};

const propose: Request = ({ run, leader }) => {
  const command = commandAt(run.world.bounds, run.world.environment.budget.proposals);
  act(run, { kind: "propose", server: leader, command });
};

const snapshot: Request = ({ run, draw, leader, subject }) => {
  act(run, { kind: "snapshot", server: oneOf(draw, [leader, leader, subject]) });
};

/** Something that ends requests before their time. */
const disturb: Request = ({ run, draw, leader, subject }) => {
  const server = oneOf(draw, [leader, subject, subject]);
  if (draw(3) === 0) crashAndRestart(server)(run);
  else act(run, { kind: oneOf(draw, ["timeout", "timeout", "campaign"] as const), server });
};

/** Another server is elected. The old leader does not notice, so its requests stay under way. */
const takeOver: Request = ({ run, draw, leader, subject }) => {
  const voters = allBut(run, leader);
  const candidate = subject === leader ? oneOf(draw, voters) : subject;
  if (candidate === undefined) return;
  elect({ candidate, voters }, true)(run);
  stabilize(run, voters, isReplicating, oneOf(draw, [0, LONG]));
};

/** The leader learns what its followers lack, and sends it. */
const catchUp: Request = ({ run, draw, leader, subject }) => {
  if (subject !== leader && draw(2) === 0) {
    act(run, { kind: "disconnect", server: leader, peer: subject });
  }
  act(run, { kind: "heartbeat", server: leader });
};

/** One that is listed twice is drawn twice as often. */
const REQUESTS: readonly Request[] = [
  ...[changeMembers, changeMembers, changeMembers, transfer, transfer, read, read, read],
  ...[propose, snapshot, snapshot, catchUp, disturb, takeOver],
];

/** The messages that stay in flight for now: none, those of one server, or those of one kind. */
function heldBack({ run, draw, subject }: Scene): (message: Message) => boolean {
  const kind = oneOf(draw, run.world.network.messages)?.kind;
  return oneOf<(message: Message) => boolean>(draw, [
    () => false,
    ({ to }) => to === subject,
    ({ to }) => to === subject,
    ({ from }) => from === subject,
    (it) => it.kind === kind,
    (it) => it.kind === kind && (it.to === subject || it.from === subject),
  ]);
}

/** Begins a few requests, and delivers some messages after each. It needs a leader. */
export function overlap(run: Simulation, draw: Draw): void {
  const names = serverNames(run.world.bounds);
  const subject = oneOf(draw, names);
  const first = oneOf(draw, leaders(run));
  if (first === undefined) return;
  const { commitIndex = 0 } = stateOf(run, first) ?? {};
  // A leader changes no members and answers no read before it has committed an entry of its term.
  if (commitIndex === 0 || draw(3) === 0) {
    const group = draw(3) === 0 && subject !== first ? allBut(run, subject) : names;
    stabilize(run, group, isReplicating, LONG);
  }
  for (let left = 2 + draw(4); left > 0; left--) {
    const leader = oneOf(draw, leaders(run)) ?? first;
    const scene = { run, draw, leader, subject: draw(5) === 0 ? oneOf(draw, names) : subject };
    oneOf(draw, REQUESTS)(scene);
    deliverSome({ ...scene, subject }, oneOf(draw, [0, 0, 0, 1, 2, 4, 8, 16]));
  }
  for (const limit of [8, 16]) deliverSome({ run, draw, leader: first, subject }, draw(limit + 1));
}

/** Ends the faults and the requests so far, under which a leader would refuse most new requests. */
export function settle(run: Simulation, draw: Draw): void {
  const names = serverNames(run.world.bounds);
  if (run.world.network.partition !== null) act(run, { kind: "heal" });
  for (const server of names) act(run, { kind: "restart", server });
  for (const server of leaders(run)) {
    const role = stateOf(run, server)?.role;
    const isHandingOver = role?.kind === "leader" && role.transferTo !== null;
    act(run, { kind: isHandingOver ? "timeout" : "heartbeat", server });
  }
  stabilize(run, names, isReplicating, LONG);
  for (let tries = 0; tries < 3 && leaders(run).length === 0; tries++) {
    const campaign = oneOf(draw, campaigns(run));
    if (campaign !== undefined) elect(campaign, true)(run);
  }
}

function deliverSome(scene: Scene, limit: number): void {
  const isHeld = heldBack(scene);
  stabilize(scene.run, serverNames(scene.run.world.bounds), (it) => !isHeld(it), limit);
}
