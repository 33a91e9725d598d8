/** When the certificates of a server expire: a cluster whose certificates have expired is down. */
import { chainExpiry } from "../shell/transport/certificates.ts";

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
