/** Starts a portable server on `fileStore` and `tlsLink`, and closes both when it has stopped. */
import type { TextMachineOptions } from "../../state-machine/state-machine.ts";
import { startServer } from "../server.ts";
import type { RunningServer, ServerOptions } from "../types.ts";
import { fileStore } from "./file-store.ts";
import { oldSpaceLimit } from "./heap.ts";
import { type Link, type LinkOptions, MAX_TEXT_BYTES, tlsLink } from "./tls-link.ts";

/**
 * The bytes of heap for each character of a snapshot, which may take two bytes. The state, the log,
 * two snapshots and the record that is written each have their copy.
 */
const HEAP_PER_CHARACTER = 16;

/** The options of `startServer`, with a directory and addresses in place of `store` and `send`. */
export interface NodeServerOptions<S, R>
  extends Omit<ServerOptions<S, R, TextMachineOptions<S, R>>, "store" | "send" | "maxTextBytes">,
    Pick<LinkOptions, "secret" | "addressOf" | "listen"> {
  /** Where the server keeps its files. It is created if its parent exists. */
  readonly directory: string;
  /**
   * Called with each text that appears in `status().alarms`, and when the link to another server
   * fails. By default the server writes these texts to the console.
   */
  readonly onAlarm?: ((alarm: string) => void) | undefined;
}

/**
 * Starts one server. Once `stop` or `failed` has resolved, its port and its directory are free.
 * @example
 * ```ts
 * import { startNodeServer } from "quorate/portable/node";
 *
 * const apply = (sum: number, add: string) => ({ state: sum + Number(add), response: null });
 * const server = await startNodeServer({
 *   id: "a",
 *   cluster: "sum",
 *   create: process.argv.includes("--create") ? ["a", "b", "c"] : undefined,
 *   machine: { initial: 0, apply },
 *   directory: "/var/lib/sum",
 *   addressOf: (id) => `${id}.sum.internal:7000`,
 *   secret: process.env["SUM_SECRET"]!, // the same on each server: `openssl rand -hex 32`
 * });
 * await server.ready();
 * ```
 */
export async function startNodeServer<S, R>(
  options: NodeServerOptions<S, R>,
): Promise<RunningServer<S, R>> {
  const { directory, secret, addressOf, listen, ...rest } = options;
  const { id, cluster, onAlarm = (it) => console.error(`${id} of ${cluster}: ${it}`) } = options;
  const misplaced = ["store", "send", "maxTextBytes"].find((name) => name in options);
  if (misplaced) throw new RangeError(`${misplaced}: there is no such option here`);
  const store = await fileStore(directory);
  let link: Link | undefined;
  let server: RunningServer<S, R> | undefined;
  const close = () => Promise.allSettled([link?.close(), store.close()]);
  try {
    const receive = (text: string): void => server?.receive(text);
    link = await tlsLink({ id, cluster, secret, listen, addressOf, receive, onAlarm });
    const { send } = link;
    const { maxStateBytes = oldSpaceLimit() / HEAP_PER_CHARACTER } = options;
    const sizes = { maxStateBytes, maxTextBytes: MAX_TEXT_BYTES };
    server = await startServer({ ...rest, ...sizes, onAlarm, store, send });
  } catch (error) {
    await close();
    throw error;
  }
  const { stop } = server;
  const failed = server.failed.finally(close);
  return {
    ...server,
    failed,
    async stop() {
      await stop();
      await failed;
    },
  };
}
