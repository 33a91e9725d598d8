/** `quorate inspect DIR`: checks the data directory of a stopped server. */
import * as Command from "effect/cli/Command";
import { type Inspection, inspectStorage } from "../../shell/storage/inspect.ts";
import { EXIT } from "../common/exit-codes.ts";
import { positional, switchFlag } from "../common/flags.ts";
import { work } from "../common/handler.ts";
import { jsonText } from "../common/json.ts";
import { asUsageError } from "../common/storage-error.ts";
import { printLines } from "../common/terminal.ts";

const parameters = {
  directory: positional("dir", "The server's data directory"),
  json: switchFlag("json", "Print the result as JSON"),
};

function linesOf(it: Inspection): readonly string[] {
  const { snapshot } = it;
  const { voters, outgoingVoters, learners } = snapshot.configuration;
  const format = it.format === undefined ? "" : `; format ${it.format}`;
  return [
    `server ${it.server} of cluster ${it.cluster}${it.clusterId ? `, id ${it.clusterId}` : ""}`,
    `  term ${it.currentTerm}, voted for ${it.votedFor ?? "nobody"}`,
    `  log ${it.firstIndex}-${it.lastIndex}, the last of term ${it.lastTerm}, ${it.logBytes} bytes`,
    `  begins after entry ${snapshot.lastIndex} of term ${snapshot.lastTerm}`,
    `    voters there: ${voters.join(", ") || "none"}; learners: ${learners.join(", ") || "none"}`,
    ...(outgoingVoters.length > 0 ? [`    outgoing voters: ${outgoingVoters.join(", ")}`] : []),
    ...it.snapshots.map(
      ({ path, bytes, fault: error }) => `  ${path}: ${bytes} bytes, ${error ?? "good"}`,
    ),
    `  ${it.writes} writes; ${it.records} records checked${format}`,
    ...it.faults.map((error) => `  ERROR ${error}`),
    it.faults.length === 0 ? "good" : "this server cannot start",
  ];
}

export const command = Command.make("inspect", parameters, ({ directory, json }) =>
  work(async () => {
    const inspection = await inspectStorage(directory).catch(asUsageError);
    printLines(json ? [jsonText(inspection)] : linesOf(inspection));
    return inspection.faults.length > 0 ? EXIT.violated : EXIT.ok;
  }),
).pipe(
  Command.withDescription(
    "Check the data of a stopped server, and print what it holds; exit code 1 if it is damaged",
  ),
);
