/**
 * A limit on the size of the keys and values, so that no client can fill the heaps of all servers.
 * The leader refuses a write before it enters the log. So the limit is no part of the replicated
 * state, and an operator can change it one server at a time.
 */

import * as Effect from "effect/Effect";
import { effectOf } from "../../shell/api/effect-server.ts";
import { NotLeader, type RequestError } from "../../shell/base/errors.ts";
import { type LogFunction, throttled } from "../../shell/base/log.ts";
import { nameOf } from "../../shell/base/names.ts";
import { MAX_SNAPSHOT_BYTES } from "../../shell/base/snapshot-source.ts";
import type { Result } from "../../shell/base/task.ts";
import { heapLimit, roomForData } from "../../shell/memory/heap-rule.ts";
import type { PlainServer } from "../../shell/server/plain-server.ts";
import { sessionOf } from "../../state-machine/session-table.ts";
import type { ClusterResponse, ClusterState } from "../machines/cluster.ts";
import { mostSizeOf, sizeOf } from "../machines/data-size.ts";
import type { KeyValueResponse, KeyValueState } from "../machines/key-value.ts";
import type { KeyValueCommand } from "../machines/key-value-command.ts";
import { Problem } from "./problem.ts";
import type { Proposal } from "./writes.ts";

type State = ClusterState<KeyValueState>;
type Response = ClusterResponse<KeyValueResponse>;
type Server = Pick<PlainServer<State, Response>, "route" | "read" | "stale" | "propose" | "whyNot">;
export type Outcome = Result<Response, Problem | RequestError>;

/** The size of the key of `command` if that succeeds. An increment counts as a new counter. */
function sizeAfter(command: KeyValueCommand, measure: typeof sizeOf): number {
  if (command.op === "get" || command.op === "delete") return 0;
  return measure(command.key, command.op === "increment" ? String(command.by) : command.value);
}

function presentSize({ sessions }: State, key: string): number {
  return sessions.machine.items.infoOf(key)?.bytes ?? 0;
}

export function bytesIn({ sessions }: State): number {
  return sessions.machine.items.bytes;
}

function hasRun({ sessions }: State, { session }: Proposal): boolean {
  if (session === undefined) return false;
  return (sessionOf(sessions.table, session.client)?.sequence ?? 0) >= session.sequence;
}

const idempotencyKeyOf = ({ session }: Proposal): string | undefined =>
  session && `${session.client}.${session.sequence}`;

/** A write under way. Far from the limit, nobody needs the exact size that it gives to its key. */
class Write {
  readonly proposal: Proposal;
  readonly mostSize: number;
  /** Its position among the writes under way. */
  at = -1;
  #size: number | undefined;

  constructor(proposal: Proposal) {
    this.proposal = proposal;
    this.mostSize = sizeAfter(proposal.command, mostSizeOf);
  }

  get size(): number {
    this.#size ??= sizeAfter(this.proposal.command, sizeOf);
    return this.#size;
  }
}

/**
 * The largest size that the data of a state can reach, whichever of the writes under way take
 * effect. So a delete frees no room while a put of its key is still to come.
 */
class Forecast {
  readonly state: State;
  bytes: number;
  readonly #largest = new Map<string, number>();
  readonly #idempotencyKeys = new Set<string | undefined>();

  constructor(state: State, writes: Iterable<Write>) {
    this.state = state;
    this.bytes = bytesIn(state);
    for (const write of writes) this.add(write);
  }

  add({ proposal, size }: Write): void {
    const { key } = proposal.command;
    const room = this.#roomOf(key);
    this.#largest.set(key, Math.max(room, size));
    this.bytes += Math.max(0, size - room);
    this.#idempotencyKeys.add(idempotencyKeyOf(proposal));
  }

  /** A counter that exists can gain only a few digits, so it may always count on. */
  growthBy({ proposal: { command }, size }: Write): number {
    const room = this.#roomOf(command.key);
    return command.op === "increment" && room > 0 ? 0 : Math.max(0, size - room);
  }

  isRetry(proposal: Proposal): boolean {
    if (proposal.session === undefined) return false;
    return this.#idempotencyKeys.has(idempotencyKeyOf(proposal)) || hasRun(this.state, proposal);
  }

  #roomOf(key: string): number {
    return this.#largest.get(key) ?? presentSize(this.state, key);
  }
}

/**
 * Only a leader knows the data. Another server must not even queue a write, because it may lead by
 * the time that the write has its turn.
 */
function refusalByRole(server: Server): NotLeader | null {
  const { role, leaderId } = server.route();
  if (role === "leader") return null;
  // Such a server refuses each write itself, with a message that says why it does not serve.
  if (role === "stopped" || server.whyNot("serve") !== null) return null;
  return new NotLeader({ leaderId: nameOf(leaderId) });
}

/** The size of the data that a server has applied, and its limit. */
export interface DataUsage {
  readonly bytes: number;
  readonly maxBytes: number;
}

/** The rest of a snapshot is for the sessions, and for the escapes of the writes under way. */
const MAX_KEYS_IN_SNAPSHOT = MAX_SNAPSHOT_BYTES - 2 ** 24;

export class DataLimit {
  readonly #given: number | undefined;
  readonly #inHeap: number;
  readonly #logRarely: ReturnType<typeof throttled>;
  /**
   * These count too. Otherwise many clients could all take the last room. The outgrown tables of a
   * `Set` would keep ended writes alive until a full collection.
   */
  readonly #underWay: Write[] = [];
  /** At least what they add to the data. */
  #bytesUnderWay = 0;
  /** Made only near the limit, and kept until the state changes or a write ends. */
  #forecast: Forecast | null = null;
  /** The last term in which this server has led, and has applied the writes of earlier leaders. */
  #currentIn = 0;

  /** Without `maxBytes`, the limit follows from the `heap`. Throws RangeError for a bad limit. */
  constructor(maxBytes: number | undefined, log: LogFunction, heap: number = heapLimit()) {
    if (maxBytes !== undefined && !(maxBytes > 0))
      throw new RangeError("maxDataBytes: expected a number above 0");
    this.#given = maxBytes;
    this.#inHeap = roomForData(heap);
    this.#logRarely = throttled(log);
  }

  usageIn(state: State): DataUsage {
    return { bytes: bytesIn(state), maxBytes: this.#maxBytesAt(state) };
  }

  /** `submit` for a single write, once the server is ready. */
  propose(server: Server, proposal: Proposal): Effect.Effect<Response, Problem | RequestError> {
    const submitted = effectOf<Response, Problem | RequestError>(
      (answer) => void this.submit(server, proposal, answer),
    );
    return this.whenReady(server, submitted);
  }

  /**
   * Runs `submits`, an effect that calls `submit`. A new leader first waits until it has applied
   * its log, because only then does it know its data.
   */
  whenReady<A, E>(server: Server, submits: Effect.Effect<A, E>): Effect.Effect<A, E | Problem> {
    return Effect.suspend((): Effect.Effect<A, E | Problem> => {
      const { role, term } = server.route();
      if (role !== "leader" || term === this.#currentIn) return submits;
      return Effect.matchEffect(effectOf(server.read), {
        onSuccess: () => {
          this.#currentIn = term;
          return submits;
        },
        onFailure: ({ message }) =>
          Effect.fail(new Problem({ code: "not-leader", detail: message })),
      });
    });
  }

  /** Proposes or refuses a write. It keeps its room until it ends, even if its client leaves. */
  submit(server: Server, proposal: Proposal, answer: (outcome: Outcome) => void): void {
    const write = new Write(proposal);
    const refusal = refusalByRole(server) ?? this.#refusalOf(server, write);
    if (refusal !== null) return answer({ error: refusal });
    write.at = this.#underWay.push(write) - 1;
    this.#bytesUnderWay += write.mostSize;
    this.#forecast?.add(write);
    server.propose(proposal.text)((outcome) => {
      this.#forget(write);
      answer(outcome);
    });
  }

  #forget(write: Write): void {
    const last = this.#underWay.pop() as Write;
    if (last !== write) this.#underWay[write.at] = last;
    last.at = write.at;
    this.#bytesUnderWay -= write.mostSize;
    this.#forecast = null;
  }

  /** However large its heap is, a server whose snapshots fail would fill it with its log. */
  #maxBytesAt({ sessions }: State): number {
    const { bytes, snapshotBytes } = sessions.machine.items;
    return this.#given ?? Math.min(this.#inHeap, bytes + MAX_KEYS_IN_SNAPSHOT - snapshotBytes);
  }

  /** Why there is no room for `write`; null if there is. */
  #refusalOf(server: Server, write: Write): Problem | null {
    const state = server.stale();
    const maxBytes = this.#maxBytesAt(state);
    if (bytesIn(state) + this.#bytesUnderWay + write.mostSize <= maxBytes) return null;
    if (write.size <= presentSize(state, write.proposal.command.key)) return null;
    if (this.#forecast?.state !== state) this.#forecast = new Forecast(state, this.#underWay);
    const { bytes } = this.#forecast;
    const growth = this.#forecast.growthBy(write);
    if (growth === 0 || bytes + growth <= maxBytes) return null;
    // A retry must get the answer of its first attempt, which may have taken the last room.
    if (this.#forecast.isRetry(write.proposal)) return null;
    // Any other server that gets here does not serve, and will refuse the write for that reason.
    if (server.route().role !== "leader") return null;
    const what = `would add ${growth} bytes to ${bytes} bytes of data`;
    const why = `${what}, and the limit is ${maxBytes}${this.#adviceAt(maxBytes)}`;
    const facts = { bytes, maxBytes };
    this.#logRarely("full", "warn", "data-limit", `refuses a write that ${why}`, facts);
    return new Problem({ code: "data-limit", detail: `this write ${why}` });
  }

  #adviceAt(maxBytes: number): string {
    if (this.#given !== undefined)
      return ": delete keys, or give each server more memory and a higher --max-data-bytes";
    if (maxBytes < this.#inHeap)
      return `, because a snapshot has at most ${MAX_SNAPSHOT_BYTES} bytes: delete keys`;
    return ", which follows from the leader's heap: delete keys, or give each server more memory";
  }
}
