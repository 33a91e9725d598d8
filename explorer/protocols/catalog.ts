/** The protocols other than Raft: the examples, and the user's own. */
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
import { boundsText } from "../../model-checker/protocol/format-bounds.ts";
import type { Protocol, ProtocolBounds } from "../../model-checker/protocol/protocol.ts";
import {
  type ProtocolTrace,
  parseProtocolTrace,
} from "../../model-checker/protocol-check/trace-file.ts";
import { validateProtocol } from "../../model-checker/protocol-check/validate-protocol.ts";
import { OWN, SAVED_TRACE } from "./own.ts";

export interface ProtocolEntry {
  readonly title: string;
  readonly about: string;
  readonly protocol: AnyProtocol;
  readonly bounds: ProtocolBounds;
  /** One recorded run of another library: there is nothing to search. */
  readonly isRecording?: boolean;
  /** The counterexample that the page opens with. `bounds` are then the saved ones. */
  readonly saved?: ProtocolTrace;
}

/** Examples under one heading, by their names in URL fragments. */
export interface ProtocolGroup {
  readonly title: string;
  /** A short introduction to the protocol. */
  readonly how: string;
  readonly protocols: Readonly<Record<string, ProtocolEntry>>;
}

function entry<P, M, I, F, H, V>(
  title: string,
  about: string,
  protocol: Protocol<P, M, I, F, H, V>,
  bounds: ProtocolBounds,
): ProtocolEntry {
  return { title, about, protocol: protocol as unknown as AnyProtocol, bounds };
}

/** Without `restart` a process begins anew after a crash. */
function withoutDurableState<T extends { readonly restart?: unknown }>({ restart: _, ...rest }: T) {
  return rest;
}

export const protocolGroups: readonly ProtocolGroup[] = [
  {
    title: "Two-phase commit",
    how: `Participants tell the manager when they are prepared. Once all are, it tells everybody to
commit. Before that it may tell everybody to abort. A prepared participant must wait.`,
    protocols: {
      "two-phase-commit": entry(
        "Two-phase commit",
        "A manager asks three participants whether they are prepared, and commits if all are.",
        twoPhaseCommit,
        { ...twoPhaseCommitBounds, crashes: 1 },
      ),
      "two-phase-commit-forgets": entry(
        "Two-phase commit that forgets a promise",
        "A participant says that it is prepared, but does not write this down. What can happen?",
        withoutDurableState(twoPhaseCommit),
        { ...twoPhaseCommitBounds, crashes: 1 },
      ),
    },
  },
  {
    title: "Paxos",
    how: `A proposer first asks all acceptors for a promise to ignore older ballots. A majority of
promises also tells it what may be chosen already, and that it must propose again. What a majority
accepts is chosen, for ever.`,
    protocols: {
      paxos: entry(
        "Paxos",
        "One proposer wants x, the other wants y. Can both win?",
        paxos,
        paxosBounds,
      ),
      "paxos-forgets": entry(
        "Paxos that forgets a promise",
        "An acceptor forgets in a crash what it promised and accepted. Can both proposers win now?",
        withoutDurableState(paxos),
        { ...paxosBounds, crashes: 1 },
      ),
      "multi-paxos": entry(
        "Multi-Paxos",
        "The second leader must finish what the first one began.",
        multiPaxos,
        multiPaxosBounds,
      ),
    },
  },
  {
    title: "PBFT: one Byzantine replica",
    how: `The primary, r0, tells the others of a request: pre-prepare. Each tells all others what it
heard: prepare. A replica with a quorum of equal prepares sends commit. With a quorum of commits it
executes the request. After a timeout r1 is the primary, in view 1.`,
    protocols: {
      pbft: entry(
        "PBFT with four replicas",
        "r0 is Byzantine, and may equivocate. Can it make them disagree?",
        pbft(4),
        pbftBounds,
      ),
      "pbft-with-three": entry(
        "PBFT with three replicas: too few",
        "r0 is Byzantine, and may equivocate. Make them disagree.",
        pbft(3),
        pbftBounds,
      ),
      "pbft-without-commits": entry(
        "PBFT that does not wait for commits",
        "Replicas execute a request as soon as it is prepared. A new view can forget it.",
        pbft(4, { skipsCommits: true }),
        pbftBounds,
      ),
    },
  },
];

const all = new Map(protocolGroups.flatMap(({ protocols }) => Object.entries(protocols)));

/** The protocol of that name, or undefined. */
export function protocolNamed(name: string): ProtocolEntry | undefined {
  return all.get(name);
}

export function howItWorks(name: string): string | undefined {
  const { saved, bounds = {} } = all.get(name) ?? {};
  if (saved !== undefined) return `Its saved bounds apply here: ${boundsText(bounds)}.`;
  return protocolGroups.find(({ protocols }) => name in protocols)?.how;
}

/** Adds the protocol that the module at `url` exports. */
export async function loadOwn(url: string, title = OWN): Promise<void> {
  const { protocol, bounds = {}, recording, [SAVED_TRACE]: text } = await import(url);
  const saved = text === undefined ? undefined : parseProtocolTrace(text);
  const about =
    saved === undefined ? (recording ?? "Your protocol. What can go wrong?") : "Your saved run.";
  const own = entry(title, about, protocol, saved?.bounds ?? bounds);
  validateProtocol(own.protocol, own.bounds);
  all.set(OWN, { ...own, isRecording: recording !== undefined, ...(saved && { saved }) });
}
