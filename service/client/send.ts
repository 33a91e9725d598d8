/**
 * Sends one request over HTTP. Without an answer it tells whether the request may have been sent.
 */

import { constants } from "node:buffer";
import * as http from "node:http";
import * as https from "node:https";
import type { Socket } from "node:net";
import { TLSSocket } from "node:tls";
import * as Effect from "effect/Effect";
import type * as Scope from "effect/Scope";
import { parsedJson } from "../../shell/base/error-message.ts";
import { LEADER_HEADER } from "../api/operations.ts";
import type { Attempt } from "./outcome.ts";

export interface Outgoing {
  readonly method: "GET" | "PUT" | "POST" | "DELETE";
  /** The path and the query. */
  readonly path: string;
  /** Sent as JSON; undefined for none. */
  readonly body?: unknown;
  /** `CLIENT.SEQUENCE` of a session. */
  readonly idempotencyKey?: string;
  /** The same write as a command of a batch; undefined if it is no write of a key. */
  readonly command?: Readonly<Record<string, unknown>>;
  /** Seconds after which the server should answer even if it is not done. */
  readonly wait?: number;
}

/** How far an attempt has got: it has a connection, or so many bytes of the answer's body. */
export type Progress = "connected" | number;

/** Makes one attempt at the server `url`. Interrupting it ends the connection. */
export type Send = (
  url: string,
  request: Outgoing,
  onProgress?: (progress: Progress) => void,
) => Effect.Effect<Attempt>;

export interface SendOptions {
  readonly token?: string;
  /** The authority that must have signed the servers' certificates, as PEM. */
  readonly ca?: string;
}

export const EXPECTED_OF_TOKEN = "expected one line, of characters that an HTTP header can hold";

export function isHeaderValue(text: string): boolean {
  return !/[^\t -~\x80-\xff]/.test(text);
}

/** Makes a `Send` that keeps its connections open until the scope closes. */
export function makeSend({ token, ca }: SendOptions): Effect.Effect<Send, never, Scope.Scope> {
  const make = Effect.sync(() => ({
    plain: new http.Agent({ keepAlive: true }),
    tls: new https.Agent({ keepAlive: true, ...(ca === undefined ? {} : { ca }) }),
  }));
  const agents = Effect.acquireRelease(make, (all) =>
    Effect.sync(() => Object.values(all).forEach((it) => void it.destroy())),
  );
  return Effect.map(agents, ({ plain, tls }) => (url, request, onProgress) => {
    const { method, path, body } = request;
    const [open, agent] = url.startsWith("https:") ? [https.request, tls] : [http.request, plain];
    // The path is no part of the URL, because there Node would resolve the keys `.` and `..`.
    const options = { method, path, agent, headers: headersOf(request, token) };
    return attempt((answer) => open(url, options, answer), body, onProgress);
  });
}

function headersOf({ body, idempotencyKey, wait }: Outgoing, token: string | undefined) {
  return {
    ...(token === undefined ? {} : { authorization: `Bearer ${token}` }),
    ...(idempotencyKey === undefined ? {} : { "idempotency-key": idempotencyKey }),
    ...(wait === undefined ? {} : { prefer: `wait=${wait}` }),
    ...(body === undefined ? {} : { "content-type": "application/json" }),
  };
}

function attempt(
  open: (answer: (response: http.IncomingMessage) => void) => http.ClientRequest,
  body: unknown,
  onProgress: (progress: Progress) => void = () => {},
): Effect.Effect<Attempt> {
  return Effect.callback<Attempt>((resume) => {
    let isConnected = false;
    const fail = ({ message, code }: NodeJS.ErrnoException): void => {
      const detail = explained(message === "" ? `${code}` : message);
      if (isUntrusted(request.socket)) {
        return resume(Effect.succeed({ kind: "untrusted", detail: `its certificate: ${detail}` }));
      }
      resume(Effect.succeed({ kind: isConnected ? "broken" : "unsent", detail }));
    };
    const request = open((response) => {
      const chunks: Buffer[] = [];
      let bytes = 0;
      onProgress(bytes);
      response.on("data", (chunk: Buffer) => {
        bytes += chunk.length;
        chunks.push(chunk);
        onProgress(bytes);
        // The body must fit into one string.
        if (bytes > constants.MAX_STRING_LENGTH) {
          response.destroy(
            new Error(`the answer has more than ${constants.MAX_STRING_LENGTH} bytes`),
          );
        }
      });
      // An incomplete answer is no answer.
      response.on("error", fail);
      response.on("end", () => resume(Effect.succeed(answerOf(response, chunks))));
    });
    request.on("error", fail);
    // From the connection on, bytes may have been sent.
    request.on("socket", (socket) => {
      const connected = (): void => {
        isConnected = true;
        onProgress("connected");
      };
      if (request.reusedSocket || !socket.connecting) connected();
      else socket.once("encrypted" in socket ? "secureConnect" : "connect", connected);
    });
    request.end(body === undefined ? undefined : JSON.stringify(body));
    return Effect.sync(() => request.destroy());
  });
}

/** Node's message, without advice about Node, and with some about URLs. */
function explained(message: string): string {
  if (message === "socket hang up") {
    return "it closed the connection: if it serves https, write https:// in its URL";
  }
  if (/wrong version number|packet length too long/i.test(message)) {
    return "it does not answer in TLS: if it serves http, write http:// in its URL";
  }
  return message.replace(/; if the root CA is installed locally.*$/s, "");
}

/** Whether TLS ended because of the other side's certificate. */
function isUntrusted(socket: Socket | null): boolean {
  return socket instanceof TLSSocket && Boolean(socket.authorizationError);
}

function answerOf(response: http.IncomingMessage, chunks: readonly Buffer[]): Attempt {
  const status = response.statusCode as number;
  const text = Buffer.concat(chunks).toString();
  const leader = response.headers[LEADER_HEADER];
  const answer = { kind: "answer", status, ...(typeof leader === "string" && { leader }) } as const;
  if (!/json/.test(response.headers["content-type"] ?? "")) return { ...answer, body: text };
  const body = parsedJson(text);
  if (body !== undefined) return { ...answer, body };
  return { kind: "broken", detail: `status ${status} with a body that is not JSON` };
}
