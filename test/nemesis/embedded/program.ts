/**
 * A program that embeds a server, and takes its calls from the nemesis. Its machine lists the
 * deposits, and answers each with its position. It throws at each one that is to bounce.
 */
import { readFileSync } from "node:fs";
import { setTimeout } from "node:timers/promises";
import { pathToFileURL } from "node:url";
import type * as Shell from "../../../shell/index.ts";
import { eventLogger } from "../events.ts";

export interface Settings {
  /** The file of `quorate/shell` in the release that it runs. */
  readonly entry: string;
  readonly isStored: boolean;
  /** It takes a plain `propose` that it repeats for a session. */
  readonly repeatsBlindly: boolean;
  readonly tlsFiles: readonly string[];
  readonly options: Pick<Shell.SimpleOptions<never>, "id" | "cluster" | "members" | "dataDir"> & {
    readonly create?: boolean;
    readonly join: boolean;
  };
}

const { entry, isStored, repeatsBlindly, tlsFiles, options }: Settings = JSON.parse(
  process.argv[2]!,
);
const shell: typeof Shell = await import(pathToFileURL(entry).href);

function numberOf(command: string) {
  if (command.endsWith(" bounces")) throw new Error("it has bounced");
  return Number.parseInt(command, 10);
}

const inMemory = {
  initial: [] as number[],
  apply: (state: number[], command: string) => ({ state, response: state.push(numberOf(command)) }),
  snapshot: (state: number[]) => JSON.stringify(state),
  restore: (text: string): number[] => JSON.parse(text),
};

const onDisk = () =>
  shell.sqliteMachine({
    file: `${options.dataDir}.sqlite`,
    schema: "CREATE TABLE deposits (position INTEGER PRIMARY KEY, number INTEGER)",
    apply(db, command) {
      const insert = db.prepare("INSERT INTO deposits (number) VALUES (?)");
      return Number(insert.run(numberOf(command)).lastInsertRowid);
    },
  });

const files = (name: string) =>
  readFileSync(tlsFiles[tlsFiles.indexOf(`--peer-${name}`) + 1]!, "utf8");
const common = {
  ...options,
  tls: { ca: files("ca"), cert: files("cert"), key: files("key") },
  snapshots: { every: 300, trailing: 30, expansion: 0 },
  forwardProposals: true,
  logger: eventLogger((event) => console.log(JSON.stringify(event))),
};
const server = isStored
  ? await shell.startServer({ ...common, machine: onDisk() })
  : await shell.startServer({ ...common, machine: inMemory });

/** Once an outcome is unknown it tries until a leader answers, as a session would. */
async function repeated(command: string, unknown?: Error): Promise<number> {
  return server.propose(command).catch(async (error) => {
    if (error instanceof shell.OutcomeUnknown) return repeated(command, error);
    // The refusal of a retry says nothing about the first try.
    if (unknown === undefined || !(error instanceof shell.NotLeader)) throw unknown ?? error;
    await setTimeout(50);
    return repeated(command, unknown);
  });
}

const calls: Record<string, (...given: never[]) => unknown> = {
  ...(server as object),
  deposit: (command: string) =>
    repeatsBlindly ? repeated(command) : server.session().propose(command),
  async deposits() {
    const state = await server.read();
    if (Array.isArray(state)) return [...state];
    const rows = state.prepare("SELECT number FROM deposits ORDER BY position").all();
    return rows.map((row) => row["number"]);
  },
};

process.on("message", async ([serial, name, given]: [number, string, never[]]) => {
  try {
    process.send!({ serial, value: await calls[name]!(...given) });
  } catch (error) {
    process.send!({ serial, error: String(error), reason: Object(error).reason });
  }
});
process.once("SIGTERM", () => server.stop());
process.once("disconnect", () => process.exit(1));
process.send!("serves");
// Only a failure has a code.
const { code } = await server.failed;
process.exit(code === undefined ? 0 : 4);
