/** A cluster for the unbounded search and for the verifier of its certificates. */
import { type Durable, lastIndex, type Message } from "../../../kernel/index.ts";
import type { Sending } from "../../protocol/protocol.ts";
import { encode } from "../../search/canonical.ts";
import type { Partitioning } from "../../unbounded/partitioning.ts";
import { type Bounds, serverNames } from "../model/bounds.ts";
import type { Environment } from "../model/environment.ts";
import type { Kernel } from "../model/kernel.ts";
import type { Process } from "../model/process.ts";
import { type ClusterProtocol, NO_KERNEL_STEP } from "./cluster-protocol.ts";

/** A server's note to itself: send `message` when the disk holds exactly `durable`. */
interface Held {
  readonly kind: "held";
  readonly message: Message;
  readonly durable: Durable;
}

/** `bounds` without those that the unbounded search lifts. A cluster without crashes keeps none. */
export function lifted(bounds: Bounds): Bounds {
  const any = Number.POSITIVE_INFINITY;
  const crashes = bounds.crashes > 0 ? any : 0;
  return { ...bounds, network: "unordered", loss: true, messages: any, duplications: any, crashes };
}

/** `protocol`, changed so that its states stay finite on a monotonic network. */
export function unboundedCluster(
  protocol: ClusterProtocol,
  kernel: Kernel,
  bounds: Bounds,
): ClusterProtocol {
  const { initial, after } = protocol.history as NonNullable<ClusterProtocol["history"]>;
  const finite: ClusterProtocol = {
    ...protocol,
    step: bounds.storage !== "synchronous" ? withHeldSends(protocol, kernel) : protocol.step,
    history: {
      initial,
      after(history, fact, name) {
        const isFree = fact.kind === "spent" && fact.item === "crashes" && bounds.crashes > 0;
        return isFree ? history : after(history, fact, name);
      },
    },
  };
  return bounds.changes.length > 0 ? withRequestPlaces(finite) : finite;
}

/**
 * Adds a history variable that no property reads: where leaders appended clients' requests. Without
 * it, runs merge in which a leader appended a command and a change in different orders, once its
 * log is overwritten. A follower would then get entries of both.
 */
function withRequestPlaces(protocol: ClusterProtocol): ClusterProtocol {
  const { initial, after } = protocol.history as NonNullable<ClusterProtocol["history"]>;
  const placeOf = (process: Process): readonly number[] =>
    process.kind === "up" ? [process.state.currentTerm, lastIndex(process.state.log)] : [];
  return {
    ...protocol,
    step(name, process, event) {
      const result = protocol.step(name, process, event);
      const item = event.kind === "input" ? event.input.spends : null;
      if (result === null || (item !== "proposals" && item !== "changes")) return result;
      const place = placeOf(result.next);
      if (encode(place) === encode(placeOf(process))) return result;
      return {
        ...result,
        seen: (result.seen ?? []).map((it) => (it.kind === "spent" ? { ...it, place } : it)),
      };
    },
    history: {
      initial,
      after(history: Environment & { readonly places?: readonly unknown[] }, fact, name) {
        const later = after(history, fact, name);
        if (later === null || !("place" in fact)) return later;
        return { ...later, places: [...(history.places ?? []), fact] };
      },
    },
  };
}

export function isHeld(message: unknown): message is Held {
  return (message as Held).kind === "held";
}

/**
 * Repeated requests would queue replies behind one write without end. So a message that waits for a
 * write leaves the queue and becomes a `Held`. Whenever the real queue would release it, the disk
 * holds what the note names: this only adds behaviour.
 */
function withHeldSends({ step }: ClusterProtocol, kernel: Kernel): ClusterProtocol["step"] {
  return (name, process, event) => {
    const arrived: unknown = event.kind === "message" ? event.message : event.input;
    if (isHeld(arrived)) {
      const { message, durable } = arrived;
      if (encode(durable) !== encode(process.durable)) return null;
      return { next: process, sent: [{ to: message.to, message }], detail: NO_KERNEL_STEP };
    }
    const result = step(name, process, event);
    if (result === null || result.next.kind === "down") return result;
    const sent: Sending<Message | Held>[] = [...(result.sent ?? [])];
    let { durable } = result.next;
    for (const effect of result.next.stream) {
      if (effect.kind === "persist") durable = kernel.durableAfter(durable, effect);
      else sent.push({ to: name, message: { kind: "held", message: effect.message, durable } });
    }
    const stream = result.next.stream.filter(({ kind }) => kind === "persist");
    return { ...result, next: { ...result.next, stream }, sent: sent as Sending<Message>[] };
  };
}

/** All that the unbounded search is told of Raft. */
export function raftPartitioning(bounds: Bounds): Partitioning<Process, Message> {
  const { storage } = bounds;
  // In a larger cluster, old votes also keep apart runs in which different followers acknowledged
  // an entry that is now overwritten. Merged, those acknowledgements would commit it.
  const forgetsVotes = serverNames(bounds).length <= 3;
  return {
    // What is on the disk or on its way there, and the reads that the server's clients wait for.
    phaseOf(process) {
      const { durable } = process;
      // With an entry of its term, a server has a longer log than any candidate of that term.
      const disk = forgetsVotes && knowsLeader(durable) ? { ...durable, votedFor: null } : durable;
      if (process.kind === "down") return [disk, [], [], false];
      // A crash can lose entries that a leader has sent. Their acknowledgements must not meet a
      // leader with the same disk that never had them.
      const sendsEarly = storage !== "synchronous" && process.state.role.kind === "leader";
      return [disk, process.stream, openReads(process), sendsEarly];
    },
    // Votes, until the candidate leaves their term or knows its leader.
    // Merged, they would elect two leaders.
    isTracked: ({ message }, { durable }) =>
      message.kind === "request-vote-response" &&
      message.voteGranted &&
      message.term >= durable.currentTerm + (knowsLeader(durable) ? 1 : 0),
    rankOf(process) {
      const { durable } = process;
      const { currentTerm, votedFor, snapshot, entries } = durable;
      const hasVoted = votedFor !== null || knowsLeader(durable);
      // Under leases, writes can queue without end. Within one rank they would starve all others.
      const queued = process.kind === "up" ? process.stream.length : 0;
      return 8 * currentTerm + (hasVoted ? 1 : 0) + snapshot.lastIndex + entries.length + queued;
    },
  };
}

/** Whether the disk holds an entry of its own term, whose election is then over. */
function knowsLeader({ currentTerm, snapshot, entries }: Durable): boolean {
  return currentTerm > 0 && (entries.at(-1)?.term ?? snapshot.lastTerm) === currentTerm;
}

function openReads({ id, state: { role } }: Extract<Process, { kind: "up" }>): readonly string[] {
  if (role.kind !== "leader") return role.kind === "follower" ? role.reads : [];
  const reads = [...(role.reads.round?.reads ?? []), ...role.reads.waiting];
  return reads.filter(({ origin }) => origin === id).map(({ read }) => read);
}
