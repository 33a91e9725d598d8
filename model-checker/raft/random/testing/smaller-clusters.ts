/** Moves a run to a cluster with fewer servers, or with fewer entries stored at first. */
import type { ServerId } from "../../../../kernel/index.ts";
import { type Bounds, serverNames, targetOf } from "../../model/bounds.ts";
import type { Action } from "../../model/world.ts";

/** Fewer servers have no majority that differs from another. */
const FEWEST = 3;
/** So many sets of servers of each size are tried: those that keep the most actions. */
const SETS = 10;

/** A cluster and the actions for it. Their messages need not be exactly those that it sends. */
export interface Candidate {
  readonly bounds: Bounds;
  readonly actions: readonly Action[];
}

type Renaming = (id: ServerId) => ServerId | undefined;

/** The run on some of its servers, the smallest clusters first. */
export function* withFewerServers({ bounds, actions }: Candidate): Iterable<Candidate> {
  const names = serverNames(bounds);
  const sets = Array.from({ length: 2 ** names.length }, (_, bits) =>
    names.filter((_, at) => (bits >> at) & 1),
  );
  const keptBy = (set: readonly ServerId[]): number =>
    actions.filter((action) => serversIn(action).every((id) => set.includes(id))).length;
  for (let size = FEWEST; size < names.length; size++) {
    const best = sets.filter((set) => set.length === size).sort((a, b) => keptBy(b) - keptBy(a));
    // A server that stays may have to do the part of those that go, such as to vote.
    for (const heir of [undefined, ...names.slice(0, size)]) {
      for (const set of best.slice(0, SETS)) yield* keeping(set, heir, { bounds, actions });
    }
  }
}

/** The run on `kept`: in their roles, and with all of them as voters. */
function* keeping(
  kept: readonly ServerId[],
  heir: ServerId | undefined,
  { bounds, actions }: Candidate,
): Iterable<Candidate> {
  const names = serverNames(bounds);
  const own: Renaming = (id) => names[kept.indexOf(id)];
  const among = (from: number, to: number): number =>
    names.slice(from, to).filter((id) => kept.includes(id)).length;
  const members = bounds.servers + bounds.learners;
  const [servers, learners] = [among(0, bounds.servers), among(bounds.servers, members)];
  const changes = bounds.changes.map((text) => renamedTarget(text, own));
  const moved = actions.flatMap((action) => renamed(action, own, (id) => own(id) ?? heir) ?? []);
  const all = { ...bounds, changes, servers: kept.length, learners: 0, joining: 0 };
  yield { bounds: all, actions: moved };
  if (servers === 0 || servers === kept.length) return;
  const joining = kept.length - servers - learners;
  yield { bounds: { ...all, servers, learners, joining }, actions: moved };
}

function renamedTarget(text: string, rename: Renaming): string {
  const { voters, learners, force } = targetOf(text);
  const list = (ids: readonly ServerId[]): string => ids.flatMap((id) => rename(id) ?? []).join();
  const end = force ? "!" : "";
  // A configuration needs a voter.
  if (list(voters) === "") return `n1${end}`;
  return `${list(voters)}${list(learners) === "" ? "" : `+${list(learners)}`}${end}`;
}

/** `own` renames the members of groups, and `actor` those who act. Null if one of these is gone. */
function renamed(action: Action, own: Renaming, actor: Renaming): Action | null {
  if ("groups" in action) {
    const groups = action.groups.map((group) => group.flatMap((id) => own(id) ?? []));
    const left = groups.filter((group) => group.length > 0);
    return left.length < 2 ? { kind: "heal" } : { ...action, groups: left };
  }
  const ids = serversIn(action).map(actor);
  if (ids.includes(undefined) || new Set(ids).size < ids.length) return null;
  const [first = "", second = ""] = ids;
  if ("message" in action) {
    return { ...action, message: { ...action.message, from: first, to: second } };
  }
  if ("peer" in action) return { ...action, server: first, peer: second };
  if ("target" in action) {
    return { ...action, server: first, target: renamedTarget(action.target, own) };
  }
  return "server" in action ? { ...action, server: first } : action;
}

/** The run with fewer entries stored at first. Its indexes, and without any its terms, go down. */
export function* withLowerStart({ bounds, actions }: Candidate): Iterable<Candidate> {
  for (let stored = 0; stored < bounds.stored; stored = Math.max(1, 2 * stored)) {
    const lower = (name: string, value: unknown): unknown => {
      if (typeof value !== "number") return value;
      if (/index|commit/i.test(name)) return Math.max(0, value - bounds.stored + stored);
      return /term/i.test(name) && stored === 0 ? Math.max(0, value - 1) : value;
    };
    yield { bounds: { ...bounds, stored }, actions: JSON.parse(JSON.stringify(actions, lower)) };
  }
}

export function serversIn(action: Action): readonly ServerId[] {
  if ("message" in action) return [action.message.from, action.message.to];
  if ("groups" in action) return action.groups.flat();
  return [
    ...("server" in action ? [action.server] : []),
    ...("peer" in action ? [action.peer] : []),
  ];
}
