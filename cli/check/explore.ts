/** `quorate explore [RUN]`: serves the explorer, at a given run or with a user's protocol. */
import { spawn } from "node:child_process";
import { existsSync, readFileSync, statSync } from "node:fs";
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { gunzipSync } from "node:zlib";
import * as Argument from "effect/cli/Argument";
import * as Command from "effect/cli/Command";
import * as Option from "effect/Option";
import { OWN } from "../../explorer/protocols/own.ts";
import { messageOf } from "../../lib/text/error-message.ts";
import { isAdapterTrace } from "../../model-checker/raft/adapter/trace-format.ts";
import { assertFreshBuild } from "../common/build-record.ts";
import { UsageError } from "../common/exit-codes.ts";
import { positional, switchFlag, textFlag } from "../common/flags.ts";
import { work } from "../common/handler.ts";
import { quoted } from "../common/shell-quote.ts";
import { printLines } from "../common/terminal.ts";
import { readUserFile, writeUserFile } from "../common/user-files.ts";
import type { ServedModules } from "./served-modules.ts";

/** A protocol that the page loads from this server, and the run that it opens with. */
type Modules = Pick<ServedModules, "url" | "textAt"> & { readonly address?: string };

interface Input {
  readonly run: Option.Option<string>;
  readonly replay?: string | undefined;
  readonly noOpen: boolean;
  readonly port?: string | undefined;
  readonly out?: string | undefined;
}

/** The package holds the page. In a checkout it is built from the sources as they are. */
async function pageText(): Promise<string> {
  if (import.meta.url.endsWith(".js")) {
    const page = readFileSync(new URL("../explorer/index.html.gz", import.meta.url));
    return gunzipSync(page).toString();
  }
  const { buildPage } = await import("../../explorer/build.ts");
  return buildPage();
}

/** An address of the explorer: a URL fragment. */
const LINK = /^[a-z0-9-]+([!@+~=&:][^\s]*)?$/;

/** The URL fragment for a file, or `run` itself if it is a fragment. */
async function linkFor(run: string): Promise<string> {
  if (!existsSync(run) && LINK.test(run)) return run;
  return (await import("./explore-trace.ts")).linkToTrace(run);
}

function portOf(text = "0"): number {
  const port = /^\d+$/.test(text) ? Number(text) : Number.NaN;
  if (port <= 65535) return port;
  throw new UsageError(`--port takes a number from 0 to 65535, not "${text}"`);
}

/** The response for `path`, or null for a 404. Throws if the user's module does not build. */
async function answerTo(
  path: string,
  page: string,
  modules: Modules | null,
): Promise<Answer | null> {
  if (path === "/") return { type: "text/html", text: page };
  const text = (await modules?.textAt(path)) ?? null;
  return text === null ? null : { type: "text/javascript", text };
}

interface Answer {
  readonly type: string;
  readonly text: string;
}

/** Serves the page to this machine alone. */
async function serve(page: string, port: number, modules: Modules | null): Promise<Server> {
  const server = createServer(async ({ url = "/" }, response) => {
    try {
      const answer = await answerTo(url, page, modules);
      response.writeHead(answer === null ? 404 : 200, {
        "content-type": `${answer?.type ?? "text/plain"}; charset=utf-8`,
        "cache-control": "no-store",
      });
      response.end(answer?.text);
    } catch (error) {
      const why = messageOf(error);
      process.stderr.write(`${why}\n`);
      response.writeHead(500, { "content-type": "text/plain; charset=utf-8" }).end(why);
    }
  });
  await new Promise<void>((resolve, reject) => {
    const fail = (error: Error): void => {
      reject(new UsageError(`cannot serve at port ${port}: ${error.message}`));
    };
    server.once("error", fail).listen(port, "127.0.0.1", resolve);
  });
  return server;
}

const OPENERS: Partial<Record<NodeJS.Platform, string>> = { darwin: "open", win32: "explorer" };

/** Where there is no browser, the printed address is enough. */
function openBrowser(address: string): void {
  const command = OPENERS[process.platform] ?? "xdg-open";
  spawn(command, [address], { stdio: "ignore", detached: true })
    .on("error", () => {})
    .unref();
}

/** The user's protocol, if `run` names a program or an adapter's trace. */
async function modulesOf(run: string | undefined, replay?: string): Promise<Modules | null> {
  if (run !== undefined && /\.[mc]?[jt]s$/.test(run)) {
    // Only this needs esbuild.
    return (await import("./explore-protocol.ts")).protocolModule(run, replay);
  }
  if (replay !== undefined) {
    throw new UsageError(
      "--replay needs the file of a protocol: " +
        `quorate explore FILE.ts --replay ${quoted(replay)}. Pass a trace of Raft without --replay`,
    );
  }
  if (run === undefined) return null;
  // A pipe can be read only once.
  const text = statSync(run, { throwIfNoEntry: false })?.isFile() ? readUserFile(run) : "";
  if (!isAdapterTrace(text)) return null;
  return (await import("./explore-adapter-trace.ts")).adapterTraceModule(text, run);
}

async function explore({ run: given, replay, noOpen, port, out }: Input): Promise<void> {
  const wanted = portOf(port);
  const run = Option.getOrUndefined(given);
  const modules = await modulesOf(run, replay);
  if (modules === null) assertFreshBuild();
  const link = modules === null ? run && (await linkFor(run)) : (modules.address ?? OWN);
  // The page opens with this run if its URL names none.
  const page = (await pageText()).replace('data-run=""', () => {
    return `data-run="${encodeURIComponent(link ?? "")}"`;
  });
  if (out !== undefined) {
    const what = modules?.address === undefined ? "a protocol of your own" : "an adapter's trace";
    if (modules !== null) throw new UsageError(`--out writes no page for ${what}`);
    writeUserFile(out, page);
    return printLines([`${out}: open it in a browser`]);
  }
  const own = modules === null ? page : page.replace('data-own=""', `data-own="${modules.url}"`);
  const server = await serve(own, wanted, modules);
  const fragment = link ? `#${link}` : "";
  const address = `http://localhost:${(server.address() as AddressInfo).port}/${fragment}`;
  for (const signal of ["SIGINT", "SIGTERM"]) {
    process.once(signal, () => server.close().closeAllConnections());
  }
  printLines([`The explorer is at ${address}`]);
  process.stderr.write("Ctrl+C ends it\n");
  if (!noOpen) openBrowser(address);
}

/** The server keeps the process alive until a signal ends it. */
export const command = Command.make(
  "explore",
  {
    run: Argument.optional(
      positional("run", "A trace, a schedule, the address that a check printed, or a protocol"),
    ),
    replay: textFlag("replay", "FILE", "Play the run of a protocol that check --trace has saved"),
    noOpen: switchFlag("no-open", "Print the address, and open no browser"),
    port: textFlag("port", "N", "Serve at this port (default: any free port)"),
    out: textFlag(
      "out",
      "FILE",
      "Write the page to FILE, without a protocol of your own: it needs no server",
    ),
  },
  (input) => work(() => explore(input)),
).pipe(
  Command.withDescription("Watch the kernel in a browser, and try to break it"),
  Command.withExamples([
    { command: "quorate explore", description: "Stories, and clusters of your own" },
    { command: "quorate explore violation.trace", description: "A counterexample" },
    { command: "quorate explore figure-8-overwritten", description: "One of the stories" },
    { command: "quorate explore my-protocol.ts", description: "A protocol of your own" },
    { command: "quorate explore my-protocol.ts --replay bug.json", description: "Its saved run" },
  ]),
);
