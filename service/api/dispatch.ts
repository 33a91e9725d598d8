/** The request pipeline: limits, authorization, body, handler, timeout. */
import type { IncomingMessage, ServerResponse } from "node:http";
import { pipeline } from "node:stream";
import * as Effect from "effect/Effect";
import * as Exit from "effect/Exit";
import { chunksOfText, dropParts } from "../../shell/base/snapshot-source.ts";
import type { IsAllowedHost } from "./allowed-hosts.ts";
import { type Authorize, tokenHash } from "./auth.ts";
import { limited } from "./batch.ts";
import { bodyBytes, hasBody, isSending, readBody } from "./body.ts";
import type { ClientQuota } from "./client-quota.ts";
import { PAGE_POLICY } from "./cluster-page.ts";
import { type Connections, endIfUnread, type Turn } from "./connections.ts";
import { checkFields, checkHeaders, type Fields } from "./fields.ts";
import { type ApiContext, type ApiRequest, explained } from "./handler.ts";
import type { LargeWrites } from "./large-writes.ts";
import { LEADER_HEADER, LONGEST_WAIT_MS, type Operation, operations } from "./operations.ts";
import { PROBLEMS, Problem, problemDetails, problemIn } from "./problem.ts";
import type { TakeToken } from "./rate-limit.ts";
import { find, type Match } from "./router.ts";

/** After this share of its timeout an operation reports, so that the answer arrives in time. */
const PROGRESS_SHARE = 0.9;

/** The timeout of admin operations, which may wait for a learner or a large file. */
const ADMIN_TIMEOUT = LONGEST_WAIT_MS / PROGRESS_SHARE;

const PAGE_HEADERS = {
  "content-security-policy": PAGE_POLICY,
  "referrer-policy": "no-referrer",
  "x-content-type-options": "nosniff",
};

/** Milliseconds beyond `Prefer: wait`, in which an operation reports its progress. */
const GRACE = 1000;

export interface DispatchOptions {
  readonly context: ApiContext;
  readonly connections: Connections;
  readonly authorize: Authorize;
  /** The names that this server may be called by; null for any. */
  readonly isAllowedHost: IsAllowedHost | null;
  /** The rate limit; null for none. */
  readonly takeToken: TakeToken | null;
  readonly maxBodyBytes: number;
  /** The requests on keys that may wait for an answer. */
  readonly waiting: ClientQuota;
  /** Bytes of bodies and answers that may be in flight. */
  readonly bytes: ClientQuota;
  readonly largeWrites: LargeWrites;
  /** Milliseconds. */
  readonly timeout: number;
}

export type Dispatch = (request: IncomingMessage, response: ServerResponse) => void;

export function makeDispatch(options: DispatchOptions): Dispatch {
  return (request, response) =>
    options.connections.inTurn(request, response, (turn) => {
      const status = protocolError(request);
      if (status === null) return handle(options, turn, request, response);
      if (status === 400) response.shouldKeepAlive = false;
      response.writeHead(status).end();
      endIfUnread(response, options.timeout);
    });
}

/** The status for a request that HTTP/1.1 refuses. Node would answer it past all limits. */
function protocolError({ httpVersion, headers }: IncomingMessage): 400 | 417 | null {
  if (httpVersion !== "1.1") return null;
  if (headers.host === undefined) return 400;
  return headers.expect === undefined || /\b100-continue\b/i.test(headers.expect) ? null : 417;
}

function handle(
  options: DispatchOptions,
  turn: Turn,
  request: IncomingMessage,
  response: ServerResponse,
): void {
  const { http: metrics } = options.context;
  const startedAt = performance.now();
  const [path, search] = pathOf(request.url ?? "/");
  const match = find(request.method ?? "", path);
  metrics.inFlight++;
  turn.atEnd.push(() => {
    metrics.inFlight--;
    const route = match instanceof Problem ? "none" : match.label;
    const seconds = (performance.now() - startedAt) / 1000;
    // 499: the client left before the answer was complete.
    metrics.answered(route, response.writableFinished ? response.statusCode : 499, seconds);
  });
  const { maxBodyBytes } = options;
  const refusal =
    checkAdmission(options, request, match) ??
    (match instanceof Problem ? match : checkConcurrencyLimit(options, turn, match)) ??
    checkMemoryLimit(options, turn, Math.min(bodyBytes(request), maxBodyBytes));
  if (refusal !== null || match instanceof Problem) {
    return refuse(options, response, refusal ?? (match as Problem));
  }
  readBody(request, response, maxBodyBytes, turn.schedule, (body = {}, bytes = 0) => {
    if (body instanceof Problem) return refuse(options, response, body);
    const fields: Fields = {
      query: new URLSearchParams(search),
      body: body as Fields["body"],
      idempotencyKey: request.headers["idempotency-key"]?.toString(),
    };
    const unread = checkHeaders(match.operation, request) ?? checkFields(match.operation, fields);
    if (unread !== null) return refuse(options, response, unread);
    const paced = bytes > SMALL ? asLarge(options, turn, match, bytes) : match;
    const served = match.operation === BATCH ? asBatch(options, turn, request, paced) : paced;
    serve(options, turn, served, fields, response);
  });
}

function asLarge({ largeWrites }: DispatchOptions, turn: Turn, match: Match, bytes: number): Match {
  if (!ON_KEYS.has(match.operation)) return match;
  const handler: Match["handler"] = (context, request) =>
    largeWrites.run(turn.client, bytes, (waitedMs) => {
      const progressAfter = Math.max(0, request.progressAfter - waitedMs);
      return match.handler(context, { ...request, progressAfter });
    });
  return { ...match, handler };
}

const BATCH: Operation = operations.keys.batch;

/** Each command of a batch counts as a request, so that a batch gets around no limit. */
function asBatch(
  options: DispatchOptions,
  turn: Turn,
  request: IncomingMessage,
  match: Match,
): Match {
  const { takeToken } = options;
  const name = takeToken === null ? "" : rateName(request, true);
  const admit = (): Problem | null =>
    checkRate(takeToken, name) ?? checkConcurrencyLimit(options, turn, match);
  return { ...match, handler: limited(match.handler, admit) };
}

/** Answers a problem. A connection with an unread body cannot take another request. */
function refuse(options: DispatchOptions, response: ServerResponse, problem: Problem): void {
  const { req: request } = response;
  // A new connection for each refusal would add to the overload. Node skips the body.
  const isSkippable = isSending(request) && bodyBytes(request) <= options.maxBodyBytes;
  if (problem.code === "overloaded" && isSkippable && response.shouldKeepAlive) {
    return answerProblem(options, response, problem);
  }
  if (hasBody(request) && !request.complete) response.shouldKeepAlive = false;
  if (!isSending(request)) return answerProblem(options, response, problem);
  // If the connection closed now, a client that still sends would not see the answer.
  answerProblem(options, response, problem, false);
  const end = (): void => {
    clearTimeout(timer);
    response.end();
  };
  const timer = setTimeout(end, options.timeout);
  request.once("end", end).once("close", end).resume();
}

function pathOf(url: string): readonly [path: string, search: string] {
  const at = url.indexOf("?");
  return at < 0 ? [url, ""] : [url.slice(0, at), url.slice(at + 1)];
}

const ON_KEYS: ReadonlySet<Operation> = new Set(Object.values(operations.keys));

/**
 * Why there is no room for a request; null if there is. Only requests on keys are limited, so that
 * operators can always see and change a server.
 */
function checkConcurrencyLimit(
  { waiting }: DispatchOptions,
  { client, isLate, atEnd }: Turn,
  { operation }: Match,
): Problem | null {
  if (!ON_KEYS.has(operation)) return null;
  if (isLate || !waiting.take(client, 1)) {
    return new Problem({ code: "overloaded", detail: "too many requests wait already" });
  }
  atEnd.push(() => waiting.release(client, 1));
  return null;
}

/** Bodies up to this size are bounded by the connection limit alone. */
const SMALL = 1 << 14;

/** Reserves memory until the response is sent. Returns the problem if the quota is exceeded. */
function checkMemoryLimit(
  { bytes }: DispatchOptions,
  { client, atEnd }: Turn,
  amount: number,
): Problem | null {
  if (amount <= SMALL) return null;
  if (!bytes.take(client, amount)) {
    return new Problem({ code: "overloaded", detail: "too many large requests are under way" });
  }
  atEnd.push(() => bytes.release(client, amount));
  return null;
}

/** Why a request is refused before its body is read; null if it is not. */
function checkAdmission(
  { authorize, takeToken, isAllowedHost }: DispatchOptions,
  request: IncomingMessage,
  match: Match | Problem,
): Problem | null {
  const { authorization, origin, host } = request.headers;
  const role = match instanceof Problem ? null : match.operation.role;
  if (role === null) return null;
  // A web page of another site must not use this server through a browser.
  if (origin !== undefined && origin !== `http://${host}` && origin !== `https://${host}`) {
    return new Problem({ code: "forbidden", detail: `origin: ${origin} is not ${host}` });
  }
  if (isAllowedHost?.(host) === false) {
    const advice = "start the server with --allowed-host, or with --tokens";
    return new Problem({ code: "forbidden", detail: `host: ${host} is not allowed: ${advice}` });
  }
  const refusal = authorize(authorization, role);
  if (takeToken === null) return refusal;
  return checkRate(takeToken, rateName(request, refusal === null)) ?? refusal;
}

/** Clients without a good token are known by their address, which makes guessing slow. */
function rateName({ headers, socket }: IncomingMessage, isAuthorized: boolean): string {
  const { authorization } = headers;
  const isKnown = isAuthorized && authorization !== undefined;
  return isKnown ? tokenHash(authorization) : `${socket.remoteAddress}`;
}

function checkRate(takeToken: TakeToken | null, name: string): Problem | null {
  const seconds = takeToken?.(name, performance.now()) ?? 0;
  if (seconds === 0) return null;
  const retryAfter = Math.ceil(seconds);
  const detail = `try again in ${retryAfter} s`;
  return new Problem({ code: "rate-limited", detail, retryAfter });
}

function serve(
  options: DispatchOptions,
  turn: Turn,
  { operation, handler, params }: Match,
  { query, body, idempotencyKey }: Fields,
  response: ServerResponse,
): void {
  const { context, timeout } = options;
  const { req: request } = response;
  const limit = operation.role === "admin" ? ADMIN_TIMEOUT : timeout;
  const wait = waitOf(request) ?? Infinity;
  // Programs poll this route, so it waits only if they ask for that.
  const isPoll = wait === Infinity && operation === operations.cluster.promoteMember;
  const progressAfter = isPoll ? 0 : Math.min(PROGRESS_SHARE * limit, wait);
  const milliseconds = Math.min(limit, wait + GRACE);
  const asked: ApiRequest = {
    params,
    query,
    body,
    idempotencyKey,
    progressAfter,
    timeout: milliseconds,
    // Lets the client send its next request straight to the leader.
    atLeader: (url) => {
      if (url) response.setHeader(LEADER_HEADER, url);
      else if (response.hasHeader(LEADER_HEADER)) response.removeHeader(LEADER_HEADER);
    },
  };
  let timer: NodeJS.Timeout | undefined;
  const cancel = Effect.runCallback(handler(context, asked), {
    onExit: (exit) => {
      clearTimeout(timer);
      if (response.headersSent || response.destroyed) return;
      if (Exit.isFailure(exit)) {
        return answerProblem(options, response, problemIn(exit.cause, operation));
      }
      const send = (): void => answer(options, turn, response, operation, exit.value);
      // One round of ReadIndex ends a thousand reads at once, and their answers may be long.
      if (timer !== undefined && operation.method === "GET") turn.schedule(send);
      else send();
    },
  });
  // An operation that does not wait has answered already.
  if (response.headersSent) return;
  timer = setTimeout(() => {
    const detail = `not answered within ${milliseconds} ms`;
    const code = operation.method === "GET" ? "timed-out" : "outcome-unknown";
    answerProblem(options, response, new Problem({ code, detail }));
    cancel();
  }, milliseconds);
  turn.atEnd.push(() => {
    clearTimeout(timer);
    if (!response.writableFinished) cancel();
  });
}

/** The milliseconds that the client wants to wait (RFC 7240, §4.3); null if it does not say. */
function waitOf({ headers }: IncomingMessage): number | null {
  const { prefer } = headers;
  if (prefer === undefined) return null;
  const seconds = /(?:^|[,;])\s*wait\s*=\s*(\d{1,6})/i.exec(`${prefer}`)?.[1];
  return seconds === undefined ? null : Number(seconds) * 1000;
}

function answer(
  options: DispatchOptions,
  turn: Turn,
  response: ServerResponse,
  operation: Operation,
  value: unknown,
): void {
  const { answer: type } = operation;
  const isText = typeof type === "string";
  const body = isText ? (value as string | Iterable<string>) : JSON.stringify(value);
  const length = typeof body === "string" ? Buffer.byteLength(body) : null;
  if (typeof body !== "string") response.once("close", () => dropParts(body));
  // A refusal would deny writes that have happened. The limit on commands bounds their answers.
  const refusal = operation === BATCH ? null : checkMemoryLimit(options, turn, length ?? 0);
  if (refusal !== null) return answerProblem(options, response, refusal);
  const headers: Record<string, string | number> = {
    "content-type": isText ? type : "application/json",
    "cache-control": "no-store",
  };
  if (length !== null) headers["content-length"] = length;
  if (isText && type.startsWith("text/html")) Object.assign(headers, PAGE_HEADERS);
  response.writeHead(200, headers);
  if (response.req.method === "HEAD") response.end();
  else if (typeof body === "string") response.end(body);
  // If this fails, the connection breaks, so the client sees that the answer is incomplete.
  else pipeline(chunksOfText(body), response, () => {});
  endIfUnread(response, options.timeout);
}

/** Answers a problem. Without `isWhole`, the caller ends the response later. */
function answerProblem(
  { context, timeout }: DispatchOptions,
  response: ServerResponse,
  found: Problem,
  isWhole = true,
): void {
  if (response.headersSent || response.destroyed) return;
  const [problem, leader] = explained(context, found);
  const body = JSON.stringify(problemDetails(problem, leader));
  const kind: { readonly status: number; readonly retryAfter?: number } = PROBLEMS[problem.code];
  const retryAfter = problem.retryAfter ?? kind.retryAfter;
  if (retryAfter !== undefined) response.setHeader("retry-after", retryAfter);
  if (problem.allow !== undefined) response.setHeader("allow", problem.allow);
  if (kind.status === 401) response.setHeader("www-authenticate", "Bearer");
  response.writeHead(kind.status, {
    "content-type": "application/problem+json",
    "content-length": Buffer.byteLength(body),
    "cache-control": "no-store",
  });
  if (isWhole) response.end(body);
  else response.write(body);
  endIfUnread(response, timeout);
}
