/**
 * An embedded server that counts commands: `LIBRARY PORT OPTIONS`. Its few routes have the names
 * of the service's, so that both take the same load.
 */
import { existsSync } from "node:fs";
import type { IncomingMessage } from "node:http";
import { join } from "node:path";
import { json, text } from "node:stream/consumers";
import { pathToFileURL } from "node:url";

const [library = "", port, options = ""] = process.argv.slice(2);
const { startServer }: typeof import("../../shell/index.ts") = await import(
  pathToFileURL(library).href
);
const place: { id: string; cluster: string; dataDir: string; members: Record<string, string> } =
  JSON.parse(options);
const server = await startServer({
  ...place,
  create: !existsSync(join(place.dataDir, "mark")),
  forwardProposals: true,
  machine: {
    initial: 0,
    apply: (count: number, _: string) => ({ state: count + 1, response: count + 1 }),
    snapshot: String,
    restore: Number,
  },
});

async function answerTo(request: IncomingMessage): Promise<unknown> {
  if (request.url === "/v1/status") return server.status();
  if (request.method === "GET") return server.read();
  if (request.method === "PUT") return server.propose(await text(request));
  const { commands } = (await json(request)) as { commands: { value: string }[] };
  return Promise.all(commands.map(({ value }) => server.propose(value)));
}

const { createServer } = process.getBuiltinModule("node:http");
createServer((request, response) => {
  answerTo(request).then(
    (answer) => response.end(JSON.stringify(answer)),
    (error) => response.writeHead(503).end(JSON.stringify({ code: error.reason ?? error._tag })),
  );
}).listen(Number(port), "127.0.0.1");
process.once("SIGTERM", () => void server.stop().then(() => process.exit()));
