/**
 * Finds connections that have fallen silent. TCP does not, if a proxy acknowledges the bytes, and
 * needs minutes if a firewall drops them. The dialler sends pings. The other end answers any bytes
 * with a pong, so a large frame on a slow link keeps its connection.
 */
import type { Socket } from "node:net";
import type { ServerId } from "../../kernel/index.ts";
import { FRAME, frame } from "./frames.ts";
import { type Settings, silenceMs } from "./settings.ts";

/** A connection is silent after so many pings in a row without a byte in return. */
const PINGS = 5;
/** On a slow link, it may be silent for so many times as long as its handshake took. */
const HANDSHAKES = 2;
const LONGEST_TIMER_MS = 2 ** 31 - 1;

const [PING, PONG] = [frame(FRAME.ping), frame(FRAME.pong)];

export function pingIntervalMs(settings: Settings): number {
  return Math.min(Math.ceil(silenceMs(settings) / PINGS), LONGEST_TIMER_MS);
}

/**
 * Pings `peer`, and closes the connection if it does not answer. `heardAt` is
 * for one that awaits answers: it says when the peer last answered on another. A peer that is
 * silent on all may only be busy, and gets `stallMs`.
 */
export function endIfSilent(
  socket: Socket,
  settings: Settings,
  peer: ServerId,
  dialledAt: number,
  heardAt?: () => number,
): void {
  if (socket.destroyed) return;
  const intervalMs = pingIntervalMs(settings);
  const handshakeMs = performance.now() - dialledAt;
  const pings = Math.max(PINGS, Math.ceil((HANDSHAKES * handshakeMs) / intervalMs));
  // A count and not a time: while this event loop is blocked, the answers wait unread.
  let unanswered = 0;
  const timer = setInterval(() => {
    const silentMs = unanswered * intervalMs;
    const mayBeBusy = heardAt !== undefined && performance.now() - heardAt() > silentMs / 2;
    if (unanswered++ < pings || (mayBeBusy && silentMs < settings.limits.stallMs)) {
      // Bytes that wait do the work of a ping.
      if (socket.writableLength === 0) socket.write(PING);
      return;
    }
    settings.counts.add("silent");
    const text = `closes a connection on which ${peer} was silent for ${silentMs} ms`;
    settings.log("warn", "peer-silent", text, { peer });
    socket.destroy();
  }, intervalMs);
  socket.on("data", () => {
    unanswered = 0;
  });
  socket.once("close", () => clearInterval(timer));
}

/** Answers the bytes that arrive with pongs: at most two in each of the dialler's intervals. */
export function answerPings(socket: Socket, intervalMs: number): void {
  let answeredAt = performance.now();
  socket.on("data", () => {
    const now = performance.now();
    if (now - answeredAt < intervalMs / 2 || !socket.writable || socket.writableLength > 0) return;
    answeredAt = now;
    socket.write(PONG);
  });
}
