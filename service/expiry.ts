/** When the certificates of a server expire: a cluster whose certificates have expired is down. */
import * as Effect from "effect/Effect";
import * as Schedule from "effect/Schedule";
import type { LogFunction } from "../shell/interfaces/log.ts";
import { chainExpiry } from "../shell/transport/certificates.ts";

const DAY = 86_400_000;
/** A server warns this many days before the expiry. */
const SOON = 30;

/** The certificates of a server, as PEM. */
export interface Certificates {
  readonly peer: { readonly cert: string; readonly ca?: string } | null;
  readonly client: { readonly cert: string } | null;
}

/** When the first of them or of their authorities expires, in milliseconds; null without any. */
export function expiryOf({ peer, client }: Certificates): number | null {
  const own = [peer, client].flatMap((it) => it?.cert ?? []);
  if (own.length === 0) return null;
  return Math.min(...own.map((pem) => chainExpiry(pem, peer?.ca)));
}

/** The warning for a certificate that expires at `at`; null if it is too early. */
export function expiryWarning(at: number | null, now: number): string | null {
  if (at === null || at - now > SOON * DAY) return null;
  const date = new Date(at).toISOString().slice(0, 16).replace("T", " ");
  const when = at <= now ? `has expired at ${date}` : `expires at ${date}`;
  const whose = "its own or its authority's";
  return `has a certificate, ${whose}, that ${when} UTC: make a new one, and send SIGHUP`;
}

/** Warns every day, once a certificate expires soon. */
export function watchExpiry(expiry: () => number | null, log: LogFunction): Effect.Effect<void> {
  const check = Effect.sync(() => {
    const warning = expiryWarning(expiry(), Date.now());
    if (warning !== null) log("warn", "certificate-expires", warning, { at: expiry() });
  });
  return check.pipe(Effect.repeat(Schedule.spaced(DAY)), Effect.asVoid);
}
