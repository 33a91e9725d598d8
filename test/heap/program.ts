/**
 * One server with default settings, in a process whose heap the test has sized. It prints a line of
 * JSON at its end. Arguments: `full` or `portable`, a directory, a port, a load, and megabytes.
 */
import { existsSync } from "node:fs";
import { startNodeServer } from "../../portable/node/index.ts";
import { startServer } from "../../shell/index.ts";

const [kind, directory = "", port, load = "", megabytes] = process.argv.slice(2);
const document = (at: number) => `${at} €`.padEnd(100_000, "x");
const BLANK_CHARS = 20_000;

/** The rows of command number `at`. */
const LOADS: Record<string, (at: number) => [string, unknown][]> = {
  documents: (at) => [[`document ${at}`, document(at)]],
  rows: (at) =>
    Array.from({ length: 500 }, (_, row) => [`o${at}-${row}`, { item: `tea ${row}`, cents: at }]),
  // The command is short, and `apply` makes a text of that many characters.
  blanks: (at) => [[`blank ${at}`, BLANK_CHARS]],
  overwrites: (at) => [[`document ${at % 3}`, document(at)]],
};

function apply(rows: Map<string, unknown>, command: string) {
  for (const [name, value] of JSON.parse(command))
    rows.set(name, value === BLANK_CHARS ? Buffer.alloc(value, name).toString() : value);
  return { state: rows, response: null };
}

// Arrays of fractions, with eight bytes each.
const ballast = Array.from({ length: Number(process.env["BALLAST_MIB"] ?? 0) }, () =>
  new Array(1 << 17).fill(0.5),
);
const address = `127.0.0.1:${port}`;
const isNew = !existsSync(directory);
const common = {
  ...{ id: "a", cluster: "heap", machine: { initial: new Map<string, unknown>(), apply } },
  timing: { electionTimeout: 3000 },
};
const server = await (kind === "full"
  ? startServer({ ...common, members: { a: address }, dataDir: directory, create: isNew })
  : startNodeServer({
      ...{ ...common, directory, create: isNew ? ["a"] : undefined, addressOf: () => address },
      secret: "0123456789abcdef".repeat(4),
    }));
await server.ready();
const before = await server.read((it) => it.size);

const refusals = new Set<string>();
let [sent, offered, acknowledged] = [isNew ? 0 : 1e6, 0, 0];
async function client() {
  while (offered < Number(megabytes) * 1e6) {
    const rows = LOADS[load]!(sent++);
    const command = JSON.stringify(rows);
    offered += load === "blanks" ? BLANK_CHARS : command.length;
    await server.propose(command).then(
      () => (acknowledged += rows.length),
      (error) => refusals.add(error.message.replace(/[\d.]+ MB/g, "N")),
    );
  }
}
await Promise.all(Array.from({ length: 16 }, client));
const after = await server.read((it) => it.size);
await server.stop();
const result = { before, acknowledged, after, refusals: [...refusals], ballast: ballast.length };
console.log(JSON.stringify(result));
