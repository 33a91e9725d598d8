/** The common part of the subcommands that talk to a running cluster. */

import * as Command from "effect/cli/Command";
import { printableMessage } from "../../lib/text/printable.ts";
import {
  type ClientOptions,
  Failed,
  makePromiseClient,
  type PromiseClient,
  Unknown,
} from "../../service/client/index.ts";
import { EXPECTED_OF_TOKEN, isHeaderValue } from "../../service/client/send.ts";
import { validateAuthority } from "../../shell/transport/certificates.ts";
import { EXIT, UsageError } from "../common/exit-codes.ts";
import { limitFlag, switchFlag, textFlag } from "../common/flags.ts";
import { work } from "../common/handler.ts";
import { LOCAL_PORT, LOCAL_SERVERS, localUrls } from "../common/local-cluster.ts";
import { paint, printLines } from "../common/terminal.ts";
import { readSecretFile } from "../common/user-files.ts";

const clientFlags = {
  endpoints: textFlag(
    "endpoints",
    "URLS",
    "URLs of servers, separated by commas (QUORATE_ENDPOINTS; default: a local cluster)",
  ),
  tokenFile: textFlag(
    "token-file",
    "FILE",
    "The file with the bearer token (or give the token in QUORATE_TOKEN)",
  ),
  ca: textFlag("ca", "FILE", "The authority that signed the servers' certificates (QUORATE_CA)"),
  proxyEncrypts: switchFlag(
    "proxy-encrypts",
    "Send the token over plain HTTP beyond loopback, because a proxy encrypts the traffic " +
      "(QUORATE_PROXY_ENCRYPTS=true)",
  ),
  deadline: limitFlag("deadline", "SECONDS", "Give up after this time (default: 10)"),
  json: switchFlag("json", "Print the result as JSON"),
};

type ClientInput = Command.Command.Config.Infer<typeof clientFlags>;

/** The result of a command, for people and for programs. */
export interface Output {
  readonly text: string;
  readonly json: unknown;
  /** The exit code; 0 unless given. */
  readonly code?: number;
  /** A remark for people, on stderr. */
  readonly note?: string;
}

export interface ClientContext {
  readonly client: PromiseClient;
  /** The servers that were given. */
  readonly endpoints: readonly string[];
  /** Makes a client of a single server, which is asked once. */
  readonly clientOf: (url: string) => PromiseClient;
  readonly emphasise: ReturnType<typeof paint>;
}

/** The endpoints that were given; null if none were. */
function endpointsOf(input: ClientInput): string | null {
  return input.endpoints ?? process.env["QUORATE_ENDPOINTS"] ?? null;
}

function optionsOf(input: ClientInput): ClientOptions {
  const endpoints = endpointsOf(input);
  const { tokenFile: file } = input;
  const token =
    file === undefined ? process.env["QUORATE_TOKEN"] : readSecretFile(file, "--token-file").trim();
  if (token !== undefined && !isHeaderValue(token)) {
    throw new UsageError(`${file ?? "QUORATE_TOKEN"}: ${EXPECTED_OF_TOKEN}`);
  }
  const ca = input.ca ?? process.env["QUORATE_CA"];
  return {
    endpoints:
      endpoints === null
        ? localUrls(LOCAL_SERVERS, LOCAL_PORT)
        : endpoints.split(",").map((url) => url.trim()),
    deadline: Math.ceil((input.deadline ?? 10) * 1000),
    proxyEncrypts: input.proxyEncrypts || process.env["QUORATE_PROXY_ENCRYPTS"] === "true",
    ...(token === undefined ? {} : { token }),
    ...(ca === undefined ? {} : { ca: authorityIn(ca, input.ca ? "--ca" : "QUORATE_CA") }),
  };
}

/** Reads an authority's certificate. Node would accept any file, and then trust nobody. */
function authorityIn(file: string, namedBy: string): string {
  const ca = readSecretFile(file, namedBy);
  const error = validateAuthority(ca);
  if (error !== null) throw new UsageError(`${namedBy}: ${file}: ${error}`);
  return ca;
}

/** Runs a command. The exit code tells a definite failure from an unknown outcome. */
async function runWithClient(
  input: ClientInput,
  canColor: boolean,
  name: string,
  run: (context: ClientContext) => Promise<Output>,
  advise: Advise,
): Promise<number> {
  const options = optionsOf(input);
  const clients: PromiseClient[] = [];
  const make = (more: Partial<ClientOptions>): PromiseClient => {
    try {
      const client = makePromiseClient({ ...options, ...more });
      clients.push(client);
      return client;
    } catch (error) {
      throw error instanceof RangeError ? new UsageError(error.message) : error;
    }
  };
  const emphasise = paint(canColor);
  const ask = async (): Promise<Output> => {
    const { endpoints } = options;
    const clientOf = (url: string): PromiseClient => make({ endpoints: [url], retry: false });
    return run({ client: make({}), endpoints, clientOf, emphasise });
  };
  // Before anything is printed: a closed pipe must find the command done.
  const close = () => Promise.all(clients.map((client) => client.close()));
  try {
    const { text, json, code, note } = await ask().finally(close);
    if (input.json) process.stdout.write(`${JSON.stringify(json, null, 2)}\n`);
    else if (text !== "" && process.stdout.isTTY) printLines([text]);
    else if (text !== "") process.stdout.write(`${text}\n`);
    if (note !== undefined && !input.json)
      process.stderr.write(`quorate ${name}: ${printableMessage(note)}\n`);
    return code ?? EXIT.ok;
  } catch (error) {
    return reportFailure(error, name, input, advise);
  }
}

/** What to do about a failure, by its code. */
const ADVICE: Readonly<Record<string, string>> = {
  untrusted: "name the authority that signed the servers' certificates with --ca",
  unauthorized: "give the token with --token-file, or in QUORATE_TOKEN",
};

/** A command's own advice after a failure; null if it has none. */
export type Advise = (error: Failed | Unknown) => string | null;

function adviceOn(error: Failed | Unknown, input: ClientInput): string | null {
  if (error.isLate) return "if the server needs more time, give it more with --deadline SECONDS";
  if (!(error instanceof Failed)) return null;
  if (error.code === "deadline" && endpointsOf(input) === null) {
    return "start a local cluster with quorate cluster, or name servers with --endpoints";
  }
  return ADVICE[error.code] ?? null;
}

function reportFailure(error: unknown, name: string, input: ClientInput, advise: Advise): number {
  const isDefinite = error instanceof Failed;
  if (error instanceof RangeError) throw new UsageError(error.message);
  if (!isDefinite && !(error instanceof Unknown)) throw error;
  const code = isDefinite ? error.code : "outcome-unknown";
  const { message } = error;
  if (input.json)
    process.stdout.write(`${JSON.stringify({ error: { code, message } }, null, 2)}\n`);
  const what = isDefinite ? `${message} (${code})` : `the outcome is unknown: ${message}`;
  process.stderr.write(`quorate ${name}: ${printableMessage(what)}\n`);
  const advice = advise(error) ?? adviceOn(error, input);
  if (advice !== null) process.stderr.write(`(${advice})\n`);
  return isDefinite ? EXIT.failed : EXIT.unknown;
}

/** Makes a subcommand that talks to a cluster. */
export function clientCommand<const C extends Command.Command.Config>(
  name: string,
  about: string,
  parameters: C,
  run: (context: ClientContext, input: Command.Command.Config.Infer<C>) => Promise<Output>,
  adviseOf: (input: Command.Command.Config.Infer<C>) => Advise = () => () => null,
  /** The default of `--deadline`, if this command needs another than the usual one. */
  deadlineOf: (input: Command.Command.Config.Infer<C>) => number | undefined = () => undefined,
): Command.Command.Any {
  return Command.make(name, { client: clientFlags, input: parameters }, (all) =>
    work((canColor) => {
      const { client, input } = all as unknown as {
        client: ClientInput;
        input: Command.Command.Config.Infer<C>;
      };
      return runWithClient(
        { ...client, deadline: client.deadline ?? deadlineOf(input) },
        canColor,
        name,
        (context) => run(context, input),
        adviseOf(input),
      );
    }),
  ).pipe(Command.withDescription(about));
}
