/**
 * The allow-list for the Host header. It stops DNS rebinding, in which a web page points its own
 * name at this server, so that the browser takes both for one origin.
 */
import { isLoopback } from "../../shell/transport/options.ts";

/** Whether a request with this Host header may be served. */
export type IsAllowedHost = (host: string | undefined) => boolean;

/** The host of `host:port`, `[host]:port` or `host`, in lower case. */
function nameOf(host: string): string {
  const [, bracketed, plain = ""] = /^(?:\[([^\]]*)\]|([^:]*))(?::\d*)?$/.exec(host) ?? [];
  return (bracketed ?? plain).toLowerCase().replace(/\.$/, "");
}

/**
 * Allows names of this machine, those of `always`, and the hosts of the URLs that `advertised`
 * gives now.
 */
export function makeIsAllowedHost(
  always: readonly string[],
  advertised: () => Iterable<string>,
): IsAllowedHost {
  const names = new Set(always.map(nameOf));
  // Nearly every request has the same header. Advertised names change, so they are not kept.
  let lastAllowed: string | null = null;
  return (host) => {
    if (host === undefined) return false;
    if (host === lastAllowed) return true;
    const name = nameOf(host);
    if (isLoopback(name) || names.has(name)) {
      lastAllowed = host;
      return true;
    }
    for (const url of advertised()) {
      if (nameOf(url.replace(/^https?:\/\/|\/$/g, "")) === name) return name !== "";
    }
    return false;
  };
}
