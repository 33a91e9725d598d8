/** A portable server in a process of its own, which takes its calls from the nemesis. */
import type { MembersWanted } from "../../../portable/index.ts";
import { startNodeServer } from "../../../portable/node/index.ts";

export interface Settings {
  readonly id: string;
  readonly create: readonly string[];
  readonly directory: string;
  readonly secret: string;
  /** The port of each host. A name such as `a.2` begins with its host. */
  readonly ports: Readonly<Record<string, number>>;
}

export type Call =
  | { readonly name: "propose"; readonly given: string }
  | { readonly name: "changeMembers"; readonly given: MembersWanted }
  | { readonly name: "read" | "status"; readonly given?: undefined };

/** The answer to call `number`, or why the server has refused to start or has stopped. */
export type Report =
  { readonly number: number; readonly reply: unknown } | { readonly why: string };

const report = (it: Report): void => void process.send?.(it);
const end = (error: Error): void =>
  void process.send?.({ why: error.message }, () => process.exit());

async function serve({ ports, ...settings }: Settings): Promise<Error> {
  const server = await startNodeServer({
    ...settings,
    cluster: "nemesis",
    machine: {
      initial: [] as readonly string[],
      apply: (list, command) => ({ state: [...list, command], response: list.length }),
    },
    addressOf: (id) => `127.0.0.1:${ports[id.charAt(0)]}`,
    timing: { electionTimeout: 200 },
    snapshots: { every: 150 },
    onAlarm() {},
  });
  process.on("message", async ({ number, name, given }: Call & { number: number }) => {
    try {
      report({ number, reply: (await server[name](given as never)) ?? null });
    } catch (error) {
      report({ number, reply: { name: (error as Error).name } });
    }
  });
  report({ number: 0, reply: null });
  return await server.failed;
}

process.on("disconnect", () => process.exit());
serve(JSON.parse(process.argv[2] as string)).then(end, end);
