/**
 * Name lookups that a failing name server cannot hold up. Node runs two lookups at a time and
 * cannot cancel one, so repeated lookups of a dead name would fill its queue for all other names.
 */
import dns from "node:dns";
import type { LookupFunction } from "node:net";

type Callback = Parameters<LookupFunction>[2];

/** After this time, a name that has been resolved before gets its last answer. */
const PATIENCE_MS = 250;

/** Both are shared by all servers of the process, as Node's queue is. */
const waiting = new Map<string, Set<Callback>>();
const lastAnswers = new Map<string, Parameters<Callback>>();

/**
 * Has at most one lookup of `host` in flight. If that fails or is slow, the last answer serves. An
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
