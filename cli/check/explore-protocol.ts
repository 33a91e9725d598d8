/** A user's protocol for the explorer's page, with or without a saved counterexample. */
import { SAVED_TRACE } from "../../explorer/protocols/own.ts";
import { replayTrace } from "../../model-checker/protocol-check/replay-protocol.ts";
import { readUserFile } from "../common/user-files.ts";
import { loadProtocol, locatedIn } from "./protocol-file.ts";
import { ServedModules } from "./served-modules.ts";

/** @throws UsageError if a browser cannot run `file`, or `traceFile` is no trace of it. */
export async function protocolModule(
  file: string,
  traceFile: string | undefined,
): Promise<Pick<ServedModules, "url" | "textAt">> {
  const { protocol } = await loadProtocol(file);
  const modules = await ServedModules.of(file);
  if (traceFile === undefined) return modules;
  const trace = readUserFile(traceFile, "--replay");
  try {
    // The page says how far the steps lead. This only refuses what `check --replay` refuses.
    replayTrace(protocol, trace);
  } catch (error) {
    throw locatedIn(file, error);
  }
  const added = `\nexport const ${SAVED_TRACE} = ${JSON.stringify(trace)};\n`;
  return {
    url: modules.url,
    textAt: async (path) => (await modules.textAt(path))?.concat(added) ?? null,
  };
}
