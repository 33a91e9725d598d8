/**
 * A client of a cluster. It finds the leader, retries when that is safe, and tells failures from
 * unknown outcomes. Writes belong to sessions, so each takes effect once even if it is sent several
 * times (thesis §6.3).
 */
import * as Effect from "effect/Effect";
import * as Schema from "effect/Schema";
import type * as Scope from "effect/Scope";
import { type AnswerTo, type Operation, operations, type Parameters } from "../api/operations.ts";
import { inBatches } from "./batches.ts";
import { call } from "./call.ts";
import { Endpoints } from "./endpoints.ts";
import { Failover } from "./failover.ts";
import { Failed, type Repeat, Unknown } from "./outcome.ts";
import { EXPECTED_OF_TOKEN, isHeaderValue, makeSend, type Outgoing, type Send } from "./send.ts";
import { makeSessionPool } from "./session-pool.ts";

/** The options of a client. */
export interface ClientOptions {
  /** URLs of servers, without a path. One is enough while it runs. */
  readonly endpoints: readonly string[];
  /** The client sends it only over https, or to a loopback address. */
  readonly token?: string;
  /** Sends the token over plain HTTP to any address, because a proxy encrypts the traffic. */
  readonly proxyEncrypts?: boolean;
  /** The authority that must have signed the servers' certificates, as PEM. */
  readonly ca?: string;
  /** Milliseconds for a call; 10,000. The wait of a write for a free session does not count. */
  readonly deadline?: number;
  /**
   * Milliseconds after which a request may be lost, so that the client sends a copy; 3,000. The
   * first request stays open. Admin calls and writes without a session have no copies.
   */
  readonly attemptTimeout?: number;
  /** If false, each call makes a single attempt, which has the whole deadline. True by default. */
  readonly retry?: boolean;
  /** If false, a write that may have been sent is not retried. True by default. */
  readonly sessions?: boolean;
  /**
   * How many sessions to use, and so how many writes at the same time. By default 32, and up to
   * 256 while all clients together have fewer than about 1,000 writes under way.
   */
  readonly maxSessions?: number;
  /** If false, each write has a request of its own. By default, concurrent writes share one. */
  readonly batches?: boolean;
}

const { keys, cluster } = operations;
type Keys = typeof keys;
type Cluster = typeof cluster;

/** The answer of a call, or its failure. */
export type Outcome<A> = Effect.Effect<A, Failed | Unknown>;

/** Which keys to list: those that begin with `prefix` and follow `after`, at most `limit` (100). */
export type ListQuery = Keys["list"]["query"]["Type"];

/** How a read is answered: see the API. */
export type Consistency = NonNullable<ListQuery["consistency"]>;

type Member = Cluster["addMember"]["body"]["Type"];

/** How the members change. */
export interface ChangeOptions {
  /**
   * Do not ask whether the servers that must agree have answered recently. If they never answer
   * again, the cluster is blocked for ever.
   */
  readonly force?: boolean;
}

/** What `compareAndSet` expects of a key. `expected` null and revision 0 mean that it is absent. */
export type Expectation =
  { readonly expected: string | null } | { readonly expectedRevision: number };

/**
 * A client. Every call fails with `Failed`, which is definite, or with `Unknown`. Throws
 * RangeError for a key or server that has a lone surrogate.
 */
export interface Client {
  /** Null if the key is absent. */
  readonly get: (
    key: string,
    options?: { readonly consistency?: Consistency },
  ) => Outcome<AnswerTo<Keys["get"]> | null>;
  readonly put: (key: string, value: string) => Outcome<AnswerTo<Keys["put"]>>;
  readonly delete: (key: string) => Outcome<AnswerTo<Keys["put"]>>;
  /** Fails with the code `conflict` if the key is not as expected. */
  readonly compareAndSet: (
    key: string,
    value: string,
    expectation: Expectation,
  ) => Outcome<AnswerTo<Keys["put"]>>;
  readonly increment: (key: string, by?: number) => Outcome<AnswerTo<Keys["increment"]>>;
  readonly list: (query?: ListQuery) => Outcome<AnswerTo<Keys["list"]>>;
  /** The status of the server that answers. */
  readonly status: () => Outcome<AnswerTo<Cluster["status"]>>;
  readonly members: {
    /** From an endpoint that serves. If none does, the answer has `isStale`. */
    readonly list: () => Outcome<AnswerTo<Cluster["members"]>>;
    /** Adds a learner. */
    readonly add: (member: Member, options?: ChangeOptions) => Outcome<void>;
    /** Waits for the learner until the deadline, as `replace` does. */
    readonly promote: (id: string, options?: ChangeOptions) => Outcome<void>;
    readonly remove: (id: string, options?: ChangeOptions) => Outcome<void>;
    readonly replace: (id: string, member: Member, options?: ChangeOptions) => Outcome<void>;
  };
  /** Transfers leadership, by default to the most up-to-date voter. Returns the new leader. */
  readonly transfer: (to?: string) => Outcome<string>;
  readonly snapshot: () => Outcome<AnswerTo<Cluster["snapshot"]>>;
  readonly backup: () => Outcome<string>;
}

/** A client, until the scope closes. Throws RangeError for bad endpoints, or a bad token. */
export function makeClient(options: ClientOptions): Effect.Effect<Client, never, Scope.Scope> {
  return Effect.map(makeSend(options), (send) =>
    clientOver(options.batches === false ? send : inBatches(send), options),
  );
}

function forceOf({ force = false }: ChangeOptions = {}): { readonly force?: "true" } {
  return force ? { force: "true" } : {};
}

/** The parameters, query and body of a request. */
type Given<O extends Operation> = {
  readonly query?: O["query"] extends { readonly Type: infer Q } ? Q : never;
  readonly body?: O["body"] extends { readonly Type: infer B } ? B : never;
} & (keyof Parameters<O> extends never ? { readonly params?: never } : { params: Parameters<O> });

/** A client that sends by `send`. */
export function clientOver(send: Send, options: ClientOptions): Client {
  const { deadline = 10_000, attemptTimeout = 3000, maxSessions, retry = true } = options;
  if (!isHeaderValue(options.token ?? "")) throw new RangeError(`token: ${EXPECTED_OF_TOKEN}`);
  const endpoints = new Endpoints(options.endpoints, options);
  const failover = retry ? new Failover(send, endpoints, attemptTimeout, deadline) : null;
  /** Asks for an operation; `more` goes with the request. */
  const ask = <O extends Operation>(
    operation: O,
    given: Given<O>,
    repeat: Repeat = "harmless",
    more: { idempotencyKey?: string } = {},
  ): Outcome<AnswerTo<O>> => {
    const request = { ...outgoingOf(operation, given), ...more };
    const isAdmin = operation.role === "admin";
    const needsQuorum = operation !== (cluster.snapshot as Operation);
    const isResumable = RESUMABLE.has(operation);
    const how = { send, endpoints, deadline, failover, isAdmin, needsQuorum, isResumable };
    return Effect.flatMap(call(how, request, repeat), (body) => answerIn(operation, body));
  };
  const openSession = Effect.suspend(() => ask(keys.openSession, {})).pipe(
    Effect.map(({ client }) => client),
    // If the session was opened all the same, nobody uses it.
    Effect.mapError((error) =>
      error instanceof Failed ? error : new Failed({ code: "no-session", message: error.message }),
    ),
  );
  const size = { least: maxSessions ?? 32, most: maxSessions ?? 256 };
  const withSession = makeSessionPool<Failed | Unknown>(openSession, size, isExpired);
  /** Asks for a command: in a session, unless the client does without. */
  const write: Write = (operation, given) =>
    options.sessions === false
      ? ask(operation, given, "harmful")
      : withSession((client, sequence) =>
          ask(operation, given, "once", { idempotencyKey: `${client}.${sequence}` }),
        );
  const change = <O extends Operation>(operation: O, given: Given<O>): Outcome<void> =>
    Effect.asVoid(ask(operation, given, "harmful"));
  const members: Client["members"] = {
    list: () => Effect.flatMap(ask(cluster.members, {}), (it) => currentMembers(it, send, options)),
    add: (body, how) => change(cluster.addMember, { body, query: forceOf(how) }),
    promote: (id, how) => change(cluster.promoteMember, { params: { id }, query: forceOf(how) }),
    remove: (id, how) => change(cluster.removeMember, { params: { id }, query: forceOf(how) }),
    replace: (id, body, how) =>
      change(cluster.replaceMember, { params: { id }, body, query: forceOf(how) }),
  };
  return {
    get: (key, { consistency = "linearizable" } = {}) =>
      ask(keys.get, { params: { key }, query: { consistency } }).pipe(
        Effect.catchIf(
          (error) => error instanceof Failed && error.code === "not-found",
          () => Effect.succeed(null),
        ),
      ),
    ...writesOver(write),
    list: (query = {}) => ask(keys.list, { query }),
    status: () => ask(cluster.status, {}),
    members,
    transfer: (to) =>
      ask(cluster.transfer, { body: to === undefined ? {} : { to } }, "harmful").pipe(
        Effect.map(({ leader }) => leader),
      ),
    snapshot: () => ask(cluster.snapshot, {}),
    backup: () => Effect.map(ask(cluster.backup, {}), (it) => it as string),
  };
}

type Write = <O extends Operation>(operation: O, given: Given<O>) => Outcome<AnswerTo<O>>;

/** The writes of keys. Each refuses a condition that it would drop: not every caller has types. */
function writesOver(write: Write): Pick<Client, "put" | "delete" | "increment" | "compareAndSet"> {
  const refuse = (message: string) => Effect.fail(new Failed({ code: "malformed", message }));
  const refusalOf = (more?: unknown) =>
    more === undefined ? null : refuse("only compareAndSet takes a condition");
  return {
    put: (key, value, ...more) =>
      refusalOf(...more) ?? write(keys.put, { params: { key }, body: { value } }),
    // `keys.map(client.delete)` passes an index and a list.
    delete: (key, ...more: unknown[]) =>
      (Array.isArray(more[1]) ? null : refusalOf(...more)) ??
      write(keys.delete, { params: { key } }),
    increment: (key, by = 1, ...more) =>
      refusalOf(...more) ?? write(keys.increment, { params: { key }, body: { by } }),
    compareAndSet: (key, value, expectation) =>
      hasCondition(expectation)
        ? write(keys.put, { params: { key }, body: { ...expectation, value } })
        : refuse("compareAndSet needs expected or expectedRevision; for an absent key, null or 0"),
  };
}

/** JSON leaves out what it cannot write, and a put without a condition always succeeds. */
function hasCondition(given: unknown): boolean {
  const { expected, expectedRevision } = { ...(given as object) } as Record<string, unknown>;
  return [expected, expectedRevision].some((it) => JSON.stringify(it) !== undefined);
}

const RESUMABLE = new Set<Operation>([
  cluster.addMember,
  cluster.promoteMember,
  cluster.replaceMember,
]);

type Members = AnswerTo<Cluster["members"]>;

/**
 * Returns the answer `first` if it is current. It is not if its server has marked it as stale, or
 * lists no voters, as a server with an empty directory does. Then the client asks all endpoints for
 * a current answer. If none has one, it returns `first`, marked as stale.
 */
function currentMembers(first: Members, send: Send, options: ClientOptions): Outcome<Members> {
  if (!first.isStale && first.voters.length > 0) return Effect.succeed(first);
  const stale = { ...first, isStale: true };
  const { endpoints, retry = true, deadline = 10_000, attemptTimeout = 3000 } = options;
  if (!retry) return Effect.succeed(stale);
  const once = { retry: false, deadline: Math.min(attemptTimeout, deadline / 2) };
  const answers = endpoints.map((url) => {
    const { members } = clientOver(send, { ...once, endpoints: [url] });
    return Effect.filterOrFail(members.list(), (it) => !it.isStale);
  });
  return Effect.orElseSucceed(Effect.raceAll(answers), () => stale);
}

/** Decodes `body` as the answer to `operation`. */
function answerIn<O extends Operation>({ answer }: O, body: unknown): Outcome<AnswerTo<O>> {
  const schema = typeof answer === "string" ? Schema.String : answer;
  const read = Schema.decodeUnknownResult(schema)(body);
  if (read._tag === "Success") return Effect.succeed(read.success as AnswerTo<O>);
  return Effect.fail(new Unknown({ message: `answer: ${read.failure.message}` }));
}

/** The writes that a batch can carry, with their names there. */
const BATCHED = new Map<Operation, string>([
  [keys.put, "put"],
  [keys.delete, "delete"],
  [keys.increment, "increment"],
]);

/** The request for an operation. Throws RangeError for a name that no path can carry. */
function outgoingOf<O extends Operation>(operation: O, given: Given<O>): Outgoing {
  const { method, path } = operation;
  const { params = {}, query = {}, body } = given;
  const filled = path.replace(/:(\w+)/g, (_, name: string) => {
    const text = (params as Readonly<Record<string, string>>)[name] as string;
    if (!text.isWellFormed()) throw new RangeError(`${name}: has a lone surrogate`);
    return encodeURIComponent(text);
  });
  const search = Object.entries(query as object).filter(([, value]) => value !== undefined);
  const target = search.length === 0 ? filled : `${filled}?${new URLSearchParams(search)}`;
  const op = BATCHED.get(operation);
  const command = op === undefined ? {} : { command: { ...(body as object), op, ...params } };
  return { method, path: target, ...(body === undefined ? {} : { body }), ...command };
}

function isExpired(error: Failed | Unknown): boolean {
  return error instanceof Failed && /^(session-expired|unknown-session)$/.test(error.code);
}
