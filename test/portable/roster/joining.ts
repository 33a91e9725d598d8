/**
 * The real roster when a learner becomes a voter, as a protocol. The learner d may lose its store
 * and get it back, while leaders change. Raft is cut down to the one entry that promotes d: a leads
 * the terms 1 and 3, b leads term 2, and one more voter of the three makes a quorum.
 */
import type { Protocol, ProtocolBounds } from "../../../model-checker/index.ts";
import * as real from "../../../portable/roster.ts";
import type { Rules } from "./founding.ts";

interface Disk {
  readonly roster: real.Roster;
  readonly term: number;
  /** The term of the log's last entry. */
  readonly last: number;
  readonly hasPromotion: boolean;
}

interface Server {
  readonly disk: Disk;
  /** It reaches the disk only with the next write of the kernel. */
  readonly roster: real.Roster;
  readonly role: "follower" | "candidate" | "leader" | "leader that d has answered";
  readonly aside: Disk | null;
}

interface Letter extends Omit<Disk, "roster"> {
  /** A `probe` has the leader's bindings, but its entries do not fit the follower's log. */
  readonly kind: "ask" | "vote" | "append" | "probe" | "accept";
  readonly stamp: real.Stamp;
}

type Input = "campaign" | "append" | "probe" | "promote" | "wipe" | "return";
/** A leader of `term` has committed the promotion, and knows d by `store`. */
type Commit = { readonly term: number; readonly store: string | undefined };

const VOTERS = ["a", "b", "c"];
const NEXT_TERM: Record<string, number> = { a: 3, b: 2 };
const founded = { origin: "origin", stores: { a: "a1", b: "b1", c: "c1" } };

function diskOf(roster: real.Roster): Disk {
  return { roster, term: 0, last: 0, hasPromotion: false };
}

function startedOn(disk: Disk, aside: Disk | null = null): Server {
  return { disk, roster: disk.roster, role: "follower", aside };
}

function written(server: Server, changes: Partial<Disk>): Server {
  const disk = { ...server.disk, ...changes };
  const { term, last, hasPromotion } = server.disk;
  const isSame = disk.term === term && disk.last === last && disk.hasPromotion === hasPromotion;
  return isSame ? server : { ...server, disk: { ...disk, roster: server.roster } };
}

function letterTo(to: string, kind: Letter["kind"], name: string, { disk, roster }: Server) {
  const { term, last, hasPromotion } = disk;
  const stores = kind === "append" || kind === "probe" ? roster.stores : undefined;
  const stamp = { ...real.stampFor({ name, roster }, to), stores };
  return { to, message: { kind, term, last, hasPromotion, stamp } };
}

function onLetter(name: string, before: Server, from: string, letter: Letter, rules: Rules) {
  const { kind, term, last, hasPromotion, stamp } = letter;
  const own = { name, roster: before.roster };
  const leads = (kind === "append" || kind === "probe") && term >= before.disk.term;
  if (rules.objectionTo(own, from, stamp, leads) !== null) return { next: before };
  let next: Server = { ...before, roster: rules.afterLetter(own, from, stamp, leads).roster };
  const { disk, role, roster } = next;
  if (term < disk.term || roster.origin === undefined) return { next };
  if (term > disk.term) next = written({ ...next, role: "follower" }, { term });
  const answer = (it: Letter["kind"]) => ({ next, sent: [letterTo(from, it, name, next)] });
  if (kind === "ask") {
    const lacks = last < disk.last || (last === disk.last && disk.hasPromotion && !hasPromotion);
    return lacks ? { next } : answer("vote");
  }
  if (kind === "append") {
    const keeps = disk.last === last && disk.hasPromotion;
    next = written(next, { last, hasPromotion: hasPromotion || keeps });
    return answer("accept");
  }
  if (kind === "vote" && role === "candidate")
    return { next: written({ ...next, role: "leader" }, { last: term }) };
  if (kind !== "accept" || !role.startsWith("leader")) return { next };
  if (from === "d") return { next: { ...next, role: "leader that d has answered" } as Server };
  return { next, seen: hasPromotion ? [{ term, store: real.storeOf(roster.stores, "d") }] : [] };
}

export function joining(
  rules: Rules = real,
): Protocol<Server, Letter, Input, Commit, readonly Commit[]> {
  const voter = startedOn({ ...diskOf(founded), term: 1, last: 1 });
  const learner = startedOn(diskOf({ stores: { d: "d1" } }));
  return {
    processes: { a: { ...voter, role: "leader" }, b: voter, c: voter, d: learner },
    inputs(name, { disk, role, aside }) {
      if (name === "d") return [aside ? "return" : "wipe"];
      const inputs: Input[] = disk.term < (NEXT_TERM[name] ?? 0) ? ["campaign"] : [];
      if (role.startsWith("leader")) inputs.push("append", "probe");
      if (role === "leader that d has answered" && !disk.hasPromotion) inputs.push("promote");
      return inputs;
    },
    step(name, server, event) {
      if (event.kind === "message") return onLetter(name, server, event.from, event.message, rules);
      const { input } = event;
      if (input === "wipe" || input === "return")
        return { next: startedOn(server.aside ?? diskOf({ stores: { d: "d2" } }), server.disk) };
      if (input === "promote") return { next: written(server, { hasPromotion: true }) };
      const others = VOTERS.filter((it) => it !== name);
      if (input === "campaign") {
        const next = written({ ...server, role: "candidate" }, { term: NEXT_TERM[name] as number });
        return { next, sent: others.map((to) => letterTo(to, "ask", name, next)) };
      }
      // The bindings of c count only together with its log, because it never leads.
      const receivers = input === "append" ? [...others, "d"] : others.filter((it) => it !== "c");
      return { next: server, sent: receivers.map((to) => letterTo(to, input, name, server)) };
    },
    restart: (_name, { disk, aside }) => startedOn(disk, aside),
    history: {
      initial: [],
      after: (all, commit) => (all.some((it) => it.term === commit.term) ? all : [...all, commit]),
    },
    always: {
      "whoever has the committed promotion knows d by the same store": {
        over: "process-history",
        holds: ({ disk, roster }, commits) =>
          commits.every(
            ({ term, store }) =>
              !disk.hasPromotion || disk.last < term || real.storeOf(roster.stores, "d") === store,
          ),
      },
    },
    sometimes: {
      "the second store becomes a voter": {
        over: "history",
        holds: (commits) => commits.some((it) => it.store === "d2"),
      },
    },
  };
}

export const protocol = joining();
export const bounds: ProtocolBounds = { network: "unordered-duplicating" };
