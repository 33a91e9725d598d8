/** Connects to a peer: TCP, TLS if it is used, and the hello that the peer must welcome. */

import dns from "node:dns";
import { connect as connectTcp, type LookupFunction, type Socket } from "node:net";
import { connect as connectTls } from "node:tls";
import * as Effect from "effect/Effect";
import * as Result from "effect/Result";
import type * as Scope from "effect/Scope";
import type { ServerId } from "../../kernel/index.ts";
import { isCode } from "../base/codes.ts";
import { TransportError } from "../base/errors.ts";
import { validateIdentity } from "./certificates.ts";
import { decoderOf, encode } from "./codec.ts";
import { FRAME, FrameReader, frame, PREAMBLE, readFrames } from "./frames.ts";
import { parseAddress, whyNotDial } from "./options.ts";
import type { PeerCheck } from "./peer-check.ts";
import { pingIntervalMs } from "./pings.ts";
import {
  type Greeting,
  GreetingSchema,
  type Hello,
  type Purpose,
  RefusalSchema,
} from "./schema.ts";
import { type OwnSettings, type Settings, senderOf } from "./settings.ts";

/** The maximum size of a hello or a refusal. */
export const MAX_HANDSHAKE_BYTES = 4_096;
const KEEP_ALIVE_MS = 15_000;
const readRefusal = decoderOf(RefusalSchema);
const readWelcome = decoderOf(GreetingSchema);

type Fail = (
  kind: string,
  why: string,
  codes?: Pick<TransportError, "code" | "systemCode">,
) => TransportError;

export function refusalReason(body: Uint8Array): string {
  const read = readRefusal(body);
  return Result.isSuccess(read) ? read.success.reason : "it gave no readable reason";
}

/** Disables Nagle's algorithm, and enables TCP keep-alive. */
export function prepare(socket: Socket): void {
  socket.setNoDelay(true);
  socket.setKeepAlive(true, KEEP_ALIVE_MS);
  // The event "close" follows, and is handled.
  socket.on("error", () => {});
}

/**
 * A connection that `peer` has welcomed, open until the scope closes. Fails with the reason, and
 * counts it, if there is none within the time for a handshake. `onWelcome` gets the peer's
 * greeting.
 */
export function dial(
  settings: Settings,
  peer: ServerId,
  address: string,
  purpose: Purpose,
  onWelcome: (welcome: Greeting) => void = () => {},
): Effect.Effect<Socket, TransportError, Scope.Scope> {
  const { counts, limits, cluster } = settings;
  const fail: Fail = (kind, why, codes) => {
    counts.add(`handshake_failures_${kind}`);
    return new TransportError({ message: `${peer} at ${address}: ${why}`, ...codes });
  };
  const target = parseAddress(address);
  const refusal = whyNotDial(settings, address);
  if (target === null || refusal !== null) {
    const why = refusal ?? "the address is not host:port";
    return Effect.suspend(() => Effect.fail(fail("address", why)));
  }
  return Effect.acquireRelease(
    Effect.sync(() => open(settings, peer, target)),
    (socket) => Effect.sync(() => socket.destroy()),
  ).pipe(
    Effect.tap((socket) => {
      const ownAddress = settings.address === null ? {} : { address: settings.address };
      // A snapshot's transfer has time limits of its own.
      const pings = purpose === "snapshots" ? {} : { pingMs: pingIntervalMs(settings) };
      const hello: Hello = {
        cluster,
        from: senderOf(settings),
        to: peer,
        purpose,
        electionTimeout: settings.timeouts.own,
        ...ownAddress,
        ...pings,
        ...settings.peerCheck.greeting(peer),
      };
      const connected = settings.tls === null ? "connect" : "secureConnect";
      return Effect.map(greet(socket, connected, hello, fail, settings.peerCheck), onWelcome);
    }),
    Effect.timeoutOrElse({
      duration: limits.handshakeMs,
      orElse: () => Effect.fail(fail("timeout", `no answer within ${limits.handshakeMs} ms`)),
    }),
    Effect.tap(() => Effect.sync(() => counts.add("connects"))),
  );
}

function open(
  settings: Settings,
  peer: ServerId,
  target: { readonly host: string; readonly port: number },
): Socket {
  const { tls, cluster } = settings;
  const socket =
    tls === null
      ? connectTcp({ ...target, lookup })
      : connectTls({
          ...target,
          lookup,
          secureContext: tls.secureContext,
          rejectUnauthorized: true,
          // The certificate names the server, and not its host.
          checkServerIdentity: (_host, { subjectaltname }) => {
            const cause = validateIdentity(subjectaltname, cluster, peer);
            return cause === null ? undefined : new Error(cause);
          },
        });
  prepare(socket);
  return socket;
}

function greet(
  socket: Socket,
  connected: "connect" | "secureConnect",
  hello: Hello,
  fail: Fail,
  peerCheck: PeerCheck,
): Effect.Effect<Greeting, TransportError> {
  return Effect.callback<Greeting, TransportError>((resume) => {
    let error = "it closed the connection";
    let systemCode = "ECONNRESET";
    let isConnected = false;
    const finish = (result: Effect.Effect<Greeting, TransportError>): false => {
      socket.off(connected, onConnected).off("close", onClose);
      endReading();
      resume(result);
      return false;
    };
    const reader = new FrameReader(MAX_HANDSHAKE_BYTES, false, (type, body) => {
      if (type === FRAME.welcome) {
        const welcome = body.length === 0 ? Result.succeed<Greeting>({}) : readWelcome(body);
        if (Result.isFailure(welcome))
          return finish(Effect.fail(fail("malformed", welcome.failure)));
        const error = errorOfWelcome(hello, welcome.success, peerCheck, fail);
        return finish(error === null ? Effect.succeed(welcome.success) : Effect.fail(error));
      }
      const why = type === FRAME.refusal ? refusalReason(body) : `a frame of type ${type}`;
      const refusal = type === FRAME.refusal ? readRefusal(body) : null;
      if (refusal !== null && Result.isSuccess(refusal)) {
        // Its credentials may show that this server must not participate.
        const hasCredentials = refusal.success.identity !== undefined;
        if (hasCredentials && peerCheck.checkRelease(hello.to, refusal.success) === null)
          peerCheck.meet(hello.to, refusal.success, false);
        const { code } = refusal.success;
        if (isCode(code)) return finish(Effect.fail(fail("refused", why, { code })));
      }
      return finish(Effect.fail(fail("refused", why)));
    });
    const onConnected = (): void => {
      isConnected = true;
      socket.write(Buffer.concat([PREAMBLE, frame(FRAME.hello, encode(hello))]));
    };
    const endReading = readFrames(socket, reader, ({ message }) =>
      finish(Effect.fail(fail("malformed", message))),
    );
    const onClose = (): void => {
      finish(Effect.fail(fail(isConnected ? "closed" : "connect", error, { systemCode })));
    };
    socket.on(connected, onConnected).on("close", onClose);
    socket.on("error", (cause) => {
      const { code = "" } = cause as NodeJS.ErrnoException;
      const isForeign = /SELF_SIGNED|UNABLE_TO_(?:GET_ISSUER|VERIFY)/.test(code);
      const advice = "; its certificate is of an authority that this server does not trust";
      // If a name has several addresses, Node gives their errors together, without a message.
      const causes: NodeJS.ErrnoException[] =
        cause instanceof AggregateError ? cause.errors : [cause];
      const message = causes.map((it) => it.message).join(", ");
      systemCode = causes.some((it) => it.code === "ECONNREFUSED") ? "ECONNREFUSED" : code;
      error = isForeign ? `${message.split(";", 1)[0]}${advice}` : message;
    });
  });
}

function errorOfWelcome(
  { to: peer, purpose }: Hello,
  welcome: Greeting,
  peerCheck: PeerCheck,
  fail: Fail,
): TransportError | null {
  const tooOld = peerCheck.checkRelease(peer, welcome);
  if (tooOld !== null) return fail("release", tooOld.reason, { code: tooOld.code });
  if (!peerCheck.releases.mayConnect(peer, welcome, purpose))
    return fail("release", "it has not shown its release yet");
  const refusal = peerCheck.meet(peer, welcome, false);
  return refusal && fail("data", refusal.reason, { code: refusal.code });
}

/** Closes a connection that makes no progress although it has unsent bytes. */
export function endIfStalled(socket: Socket, { limits, counts }: OwnSettings): void {
  socket.setTimeout(limits.stallMs);
  socket.on("timeout", () => {
    if (socket.writableLength === 0) return;
    counts.add("stalled");
    socket.destroy();
  });
}

type Callback = Parameters<LookupFunction>[2];

/** After this time, a name that has been resolved before gets its last answer. */
const PATIENCE_MS = 250;

/** Both are shared by all servers of the process, as Node's queue is. */
const waiting = new Map<string, Set<Callback>>();
const lastAnswers = new Map<string, Parameters<Callback>>();

/**
 * Has at most one lookup of `host` in flight: Node runs two at a time and cannot cancel one, so a
 * dead name would hold up all others. If the lookup fails or is slow, the last answer serves. An
 * outdated address is harmless: the handshake says who listens there.
 */
export const lookup: LookupFunction = (host, options, callback) => {
  const key = JSON.stringify([host, options]);
  const isInFlight = waiting.has(key);
  const callbacks = waiting.get(key) ?? new Set();
  waiting.set(key, callbacks.add(callback));
  const last = lastAnswers.get(key);
  if (last !== undefined) {
    setTimeout(() => callbacks.delete(callback) && callback(...last), PATIENCE_MS).unref();
  }
  if (isInFlight) return;
  dns.lookup(host, options, (...answer: Parameters<Callback>) => {
    const [error] = answer;
    if (!error) lastAnswers.set(key, answer);
    waiting.delete(key);
    for (const each of callbacks) each(...(lastAnswers.get(key) ?? answer));
    callbacks.clear();
  });
};
