/**
 * Draws the plans that seek answers to a user's questions. Unlike `testing/schedules.ts`, this
 * needs no fast-check, which is an optional dependency. Every run may use every kind of request and
 * fault.
 */
import { type Bounds, serverSettings } from "../../model/bounds.ts";
import { type Plan, type TacticName, tacticNames } from "../adversary/adversary.ts";
import { type Draw, oneOf } from "../adversary/draw.ts";
import {
  CHANGES,
  changesOf,
  type Edit,
  FOCUSES,
  type Focus,
  PARTS,
  UNBOUNDED,
  weightsOf,
} from "../adversary/plans.ts";

const MOST_SERVERS = 9;

/** The bounds that limit a run, and that a random run does without. */
export const NO_LIMITS = {
  terms: UNBOUNDED,
  log: UNBOUNDED,
  proposals: UNBOUNDED,
  messages: UNBOUNDED,
  crashes: UNBOUNDED,
  snapshots: UNBOUNDED,
  transfers: UNBOUNDED,
  reads: UNBOUNDED,
  campaigns: UNBOUNDED,
  disconnections: UNBOUNDED,
  duplications: UNBOUNDED,
  loss: true,
  heartbeats: true,
  commands: 3,
} as const satisfies Partial<Bounds>;

type Setting = Exclude<keyof Bounds, keyof typeof NO_LIMITS | "changes">;

/** The values of all other bounds. A value that is listed twice is drawn twice as often. */
const SETTINGS: { readonly [Name in Setting]: readonly Required<Bounds>[Name][] } = {
  servers: [3, 3, 3, 3, 3, 3, 3, 5, 5, 5, 1, 2, 2, 4, 7],
  learners: [0, 0, 0, 1, 1, 2],
  joining: [0, 0, 1, 1, 1, 3],
  // No leader has appended such entries, so they would answer a question about logs wrongly.
  stored: [0],
  sessions: [false, false, false, true],
  network: ["unordered", "unordered", "unordered", "fifo"],
  storage: ["synchronous", "synchronous", "asynchronous", "overtaking"],
  preVote: [false, true],
  checkQuorum: [false, true],
  leaseReads: [false, false, true],
  // With free clocks, leases are not safe even in a correct kernel.
  clocks: ["bounded"],
  uncommitted: [UNBOUNDED, UNBOUNDED, UNBOUNDED, 3],
  chars: [UNBOUNDED, UNBOUNDED, UNBOUNDED, 2],
  pending: [UNBOUNDED, UNBOUNDED, UNBOUNDED, 1],
  window: [1, 2, 4],
  batch: [1, 2, 4],
  pairReads: [false, true],
  settings: ["same", "same", "same", "mixed"],
};

/**
 * A question often combines features that no focus does, such as a transfer during a change of
 * members. So this focus has a few tactics of any kind, and those that give them a leader.
 */
function anyFocus(draw: Draw): Focus {
  const some = Array.from({ length: 4 + draw(8) }, () => oneOf(draw, tacticNames));
  const basic: readonly TacticName[] = ["elect", "sync", "heal"];
  return { tactics: [...basic, ...some], bounds: {} };
}

function drawBounds(draw: Draw, focus: Focus | null, fixed: Partial<Bounds>): Bounds {
  const settings = Object.entries(SETTINGS).map(([name, all]) => [name, oneOf<unknown>(draw, all)]);
  const preset = draw(5) === 0 ? serverSettings : {};
  const drawn = { ...NO_LIMITS, ...Object.fromEntries(settings), ...preset, ...focus?.bounds };
  const chosen: Bounds = { ...drawn, ...fixed };
  // Leases rest on servers that refuse votes while they hear a leader.
  const leaseReads = chosen.leaseReads && fixed.checkQuorum !== false;
  const checkQuorum = chosen.checkQuorum || leaseReads;
  const room = MOST_SERVERS - (fixed.learners ?? 0) - (fixed.joining ?? 0);
  const servers = Math.min(chosen.servers, room);
  const learners = Math.min(chosen.learners, room - servers);
  const joining = Math.min(
    chosen.joining,
    room - servers - (fixed.learners === undefined ? learners : 0),
  );
  const bounds = { ...chosen, leaseReads, checkQuorum, servers, learners, joining, ...fixed };
  const edit = (): Edit =>
    draw(2) === 0
      ? draw(MOST_SERVERS)
      : Array.from({ length: MOST_SERVERS }, () => oneOf(draw, PARTS));
  return { ...bounds, changes: changesOf(bounds, Array.from({ length: CHANGES }, edit)) };
}

/** The bounds of a run, which agree with `fixed`, and the weights of its tactics. */
export function drawPlan(draw: Draw, fixed: Partial<Bounds>): Pick<Plan, "bounds" | "weights"> {
  const focus = oneOf(draw, [null, oneOf(draw, FOCUSES), anyFocus(draw)]);
  const factors = tacticNames.map(() => oneOf(draw, [1, 0, 1, 4]));
  return { bounds: drawBounds(draw, focus, fixed), weights: weightsOf(focus, factors) };
}
