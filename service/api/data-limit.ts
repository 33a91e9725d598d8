/**
 * A limit on the size of the keys and values, so that no client can fill the heaps of all servers.
 * The leader refuses a write before it enters the log. So the limit is no part of the replicated
 * state, and an operator can change it one server at a time.
 */

import * as Effect from "effect/Effect";
import * as Exit from "effect/Exit";
import type sorted from "sorted-btree";
import diff from "sorted-btree/extended/diffAgainst.js";
import { type InnerServer, submitOf } from "../../shell/interfaces/internals.ts";
import type { RequestError } from "../../shell/interfaces/server.ts";
import { sessionOf } from "../../state-machine/session-table.ts";
import { serviceMachine } from "../machine.ts";
import type { ClusterResponse, ClusterState } from "../machines/cluster.ts";
import type { Item, KeyValueResponse, KeyValueState } from "../machines/key-value.ts";
import type { KeyValueCommand } from "../machines/key-value-command.ts";
import { Problem } from "./problem.ts";
import type { Proposal } from "./writes.ts";

type State = ClusterState<KeyValueState>;
type Response = ClusterResponse<KeyValueResponse>;
type Server = InnerServer<State, Response>;
type Tree = sorted.default<string, Item>;
export type Outcome = Exit.Exit<Response, Problem | RequestError>;

/** The sizing rule adds 100 bytes. A backup has about 12 for quotes, brackets and the revision. */
const BYTES_PER_KEY = 112;
/** A quote, a backslash or a control character. */
const NEEDS_ESCAPE = /[^ !#-[\]-\uffff]/;

/** The bytes of `text` as a JSON string, without its quotes. */
function bytesOf(text: string): number {
  if (!NEEDS_ESCAPE.test(text)) return Buffer.byteLength(text);
  return Buffer.byteLength(JSON.stringify(text)) - 2;
}

function sizeOf(key: string, { value }: Pick<Item, "value">): number {
  return BYTES_PER_KEY + bytesOf(key) + bytesOf(value);
}

/** The size of the key of `command` if that succeeds. An increment counts as a new counter. */
function sizeAfter(command: KeyValueCommand): number {
  if (command.op === "get" || command.op === "delete") return 0;
  return sizeOf(command.key, command.op === "increment" ? { value: String(command.by) } : command);
}

/** The writes of one key that are under way. */
interface Claim {
  /** For each size that they give to the key, the number of such writes. */
  readonly sizes: Map<number, number>;
  /** By how much the largest of these sizes exceeds the key's present size. */
  reserved: number;
}

export class DataLimit {
  readonly maxBytes: number;
  /** The size of the data that this server has applied. */
  bytes = 0;
  #state: State = serviceMachine().initial;
  /** What the writes under way may add. Without it, many clients could all take the last room. */
  #reserved = 0;
  readonly #claims = new Map<string, Claim>();
  /** The idempotency keys of the writes under way. */
  readonly #underWay = new Set<string>();
  /** The last term in which this server has led, and has applied the writes of earlier leaders. */
  #currentIn = 0;

  /** Throws RangeError for a bad limit. */
  constructor(maxBytes: number) {
    if (!(maxBytes > 0)) throw new RangeError("maxDataBytes: expected a number above 0");
    this.maxBytes = maxBytes;
  }

  /** Successive trees share their unchanged nodes, so this costs only as much as has changed. */
  applied(state: State): void {
    const [before, after] = [this.#state.sessions.machine.items, state.sessions.machine.items];
    this.#state = state;
    if (before === after) return;
    const add = (key: string, bytes: number): void => {
      this.bytes += bytes;
      // A delete frees no room if a put of its key is still to come.
      this.#reserve(key);
    };
    diff.default(
      before as Tree,
      after as Tree,
      (key, deleted) => add(key, -sizeOf(key, deleted)),
      (key, added) => add(key, sizeOf(key, added)),
      (key, old, item) =>
        add(key, old.value === item.value ? 0 : bytesOf(item.value) - bytesOf(old.value)),
    );
  }

  /** `ready` and `submit` for a single write. */
  propose(server: Server, proposal: Proposal): Effect.Effect<Response, Problem | RequestError> {
    const submitted = Effect.callback<Response, Problem | RequestError>((resume) =>
      this.submit(server, proposal, resume),
    );
    return Effect.andThen(this.ready(server), submitted);
  }

  /** Call this before `submit`. A new leader knows its data only once it has applied its log. */
  ready(server: Server): Effect.Effect<void, Problem> {
    return Effect.flatMap(server.inner.route, ({ role, term }) => {
      if (role !== "leader" || term === this.#currentIn) return Effect.void;
      return Effect.mapBoth(server.read, {
        onSuccess: () => {
          this.#currentIn = term;
        },
        onFailure: ({ message }) => new Problem({ code: "not-leader", detail: message }),
      });
    });
  }

  /** Proposes or refuses a write. It keeps its room until it ends, even if its client leaves. */
  submit(server: Server, proposal: Proposal, answer: (outcome: Outcome) => void): void {
    const { text, command, session } = proposal;
    // A write is answered, and frees its reserved room, a moment before `onApplied` is called.
    this.applied(Effect.runSync(server.stale));
    const size = sizeAfter(command);
    const growth = this.#growthBy(command, size);
    const key = session && `${session.client}.${session.sequence}`;
    // A retry must get the answer of its first attempt, which may have taken the last room.
    const isRetry = key !== undefined && (this.#underWay.has(key) || this.#hasRun(proposal));
    const fits = growth === 0 || this.bytes + this.#reserved + growth <= this.maxBytes;
    // The data of another server may be old, and that server refuses each write anyway.
    if (!fits && !isRetry && Effect.runSync(server.inner.route).role === "leader")
      return answer(Exit.fail(this.#refusal(growth)));
    this.#claim(command.key, size, 1);
    if (key !== undefined && !isRetry) this.#underWay.add(key);
    submitOf(server.propose)(text, (outcome) => {
      this.#claim(command.key, size, -1);
      if (key !== undefined && !isRetry) this.#underWay.delete(key);
      answer(outcome);
    });
  }

  #hasRun({ session }: Proposal): boolean {
    if (session === undefined) return false;
    const latest = sessionOf(this.#state.sessions.table, session.client)?.sequence ?? 0;
    return latest >= session.sequence;
  }

  /** A counter that exists can gain only a few digits, so it may always count on. */
  #growthBy({ op, key }: KeyValueCommand, size: number): number {
    const room = this.#presentSize(key) + (this.#claims.get(key)?.reserved ?? 0);
    return op === "increment" && room > 0 ? 0 : Math.max(0, size - room);
  }

  #presentSize(key: string): number {
    const item = this.#state.sessions.machine.items.get(key);
    return item ? sizeOf(key, item) : 0;
  }

  /** Notes that a write which gives `size` to `key` has begun (1) or ended (-1). */
  #claim(key: string, size: number, change: 1 | -1): void {
    const claim: Claim = this.#claims.get(key) ?? { sizes: new Map(), reserved: 0 };
    const count = (claim.sizes.get(size) ?? 0) + change;
    if (count > 0) claim.sizes.set(size, count);
    else claim.sizes.delete(size);
    this.#claims.set(key, claim);
    this.#reserve(key);
    if (claim.sizes.size === 0) this.#claims.delete(key);
  }

  #reserve(key: string): void {
    const claim = this.#claims.get(key);
    if (claim === undefined) return;
    const largest = Math.max(0, ...claim.sizes.keys());
    const needed = largest === 0 ? 0 : Math.max(0, largest - this.#presentSize(key));
    this.#reserved += needed - claim.reserved;
    claim.reserved = needed;
  }

  #refusal(growth: number): Problem {
    const detail =
      `this write would add ${growth} bytes to ${this.bytes + this.#reserved} bytes of data, ` +
      `and the limit is ${this.maxBytes}: delete keys, ` +
      "or give each server more memory and a higher --max-data-bytes";
    return new Problem({ code: "data-limit", detail });
  }
}
