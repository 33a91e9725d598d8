/** Protocols other than Raft that the page can play: the examples, and one of the visitor's own. */
import {
  protocol as multiPaxos,
  bounds as multiPaxosBounds,
} from "../../examples/protocols/multi-paxos.ts";
import { protocol as paxos, bounds as paxosBounds } from "../../examples/protocols/paxos.ts";
import { pbft, bounds as pbftBounds } from "../../examples/protocols/pbft.ts";
import {
  protocol as twoPhaseCommit,
  bounds as twoPhaseCommitBounds,
} from "../../examples/protocols/two-phase-commit.ts";
import type { AnyProtocol } from "../../model-checker/engine/auxiliary-state.ts";
import type { Protocol, ProtocolBounds } from "../../model-checker/protocol/protocol.ts";
import { OWN } from "./own.ts";

/** A protocol with its bounds, and what to say of it. */
export interface ProtocolEntry {
  readonly title: string;
  readonly about: string;
  readonly protocol: AnyProtocol;
  readonly bounds: ProtocolBounds;
}

/** Examples under one heading, by the names that addresses have for them. */
export interface ProtocolGroup {
  readonly title: string;
  /** How the protocol works, for those who do not know it. */
  readonly how: string;
  readonly guests: Readonly<Record<string, ProtocolEntry>>;
}

function guest<P, M, I, F, H, V>(
  title: string,
  about: string,
  protocol: Protocol<P, M, I, F, H, V>,
  bounds: ProtocolBounds,
): ProtocolEntry {
  return { title, about, protocol: protocol as unknown as AnyProtocol, bounds };
}

/** Without `restart` a process begins anew after a crash. */
function forgetful<T extends { readonly restart?: unknown }>({ restart: _, ...rest }: T) {
  return rest;
}

export const protocolGroups: readonly ProtocolGroup[] = [
  {
    title: "Two-phase commit",
    how: `Participants tell the manager when they are prepared. Once all are, it tells everybody to
commit. Before that it may tell everybody to abort. Who is prepared must wait for its word.`,
    guests: {
      "two-phase-commit": guest(
        "Two-phase commit",
        "A manager asks three participants whether they are prepared, and commits if all are.",
        twoPhaseCommit,
        { ...twoPhaseCommitBounds, crashes: 1 },
      ),
      "two-phase-commit-forgets": guest(
        "Two-phase commit that forgets a promise",
        "A participant says that it is prepared, but does not write this down. What can happen?",
        forgetful(twoPhaseCommit),
        { ...twoPhaseCommitBounds, crashes: 1 },
      ),
    },
  },
  {
    title: "Paxos",
    how: `A proposer first asks all acceptors for a promise to ignore older ballots. A majority of
promises also tells it what may be chosen already, and that it must propose again. What a majority
accepts is chosen, for ever.`,
    guests: {
      paxos: guest(
        "Paxos",
        "One proposer wants x, the other wants y. Can both win?",
        paxos,
        paxosBounds,
      ),
      "paxos-forgets": guest(
        "Paxos that forgets a promise",
        "An acceptor forgets in a crash what it promised and accepted. Can both proposers win now?",
        forgetful(paxos),
        { ...paxosBounds, crashes: 1 },
      ),
      "multi-paxos": guest(
        "Multi-Paxos",
        "The second leader must finish what the first one began.",
        multiPaxos,
        multiPaxosBounds,
      ),
    },
  },
  {
    title: "PBFT: one replica lies",
    how: `The primary, r0, tells the others of a request: pre-prepare. Each tells all others what it
heard: prepare. Who hears the same from enough of them says so: commit. Who hears enough commits
executes the request. After a timeout r1 is the primary, in view 1.`,
    guests: {
      pbft: guest(
        "PBFT with four replicas",
        "r0 lies: it may tell each of the others something else. Can it make them disagree?",
        pbft(4),
        pbftBounds,
      ),
      "pbft-with-three": guest(
        "PBFT with three replicas: too few",
        "r0 lies: it may tell each of the others something else. Make them disagree.",
        pbft(3),
        pbftBounds,
      ),
      "pbft-without-commits": guest(
        "PBFT that does not wait for commits",
        "Replicas execute a request as soon as it is prepared. A new view can forget it.",
        pbft(4, { skipsCommits: true }),
        pbftBounds,
      ),
    },
  },
];

const all = new Map(protocolGroups.flatMap(({ guests }) => Object.entries(guests)));

/** The protocol of that name, or undefined. */
export function protocolNamed(name: string): ProtocolEntry | undefined {
  return all.get(name);
}

/** How the protocol of that name works; undefined: nobody says. */
export function howItWorks(name: string): string | undefined {
  return protocolGroups.find(({ guests }) => name in guests)?.how;
}

/** Adds the protocol in a file that the command serves at `url`. */
export async function loadOwn(url: string): Promise<void> {
  const { protocol, bounds = {} } = await import(url);
  const title = url.slice(url.lastIndexOf("/") + 1);
  all.set(OWN, guest(title, "Your protocol. What can go wrong?", protocol, bounds));
}
