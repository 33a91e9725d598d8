/** The shell commands of the adapters that tests run. */
import { fileURLToPath } from "node:url";
import { quoted } from "../../../cli/common/shell-quote.ts";
import { quorate, quorateJson, reportOf } from "../run.ts";

export function pathOf(path: string): string {
  return fileURLToPath(new URL(`../../../${path}`, import.meta.url));
}

const NODE = `${quoted(process.execPath)} --conditions=quorate-source`;

export const KERNEL = `${NODE} ${quoted(pathOf("examples/adapters/kernel.ts"))}`;

export function kernelWithBug(bug: string): string {
  return `${NODE} ${quoted(pathOf("test/model-checker/raft/adapter/seeded-adapter.ts"))} ${bug}`;
}

/** What `check --json` prints, with its exit code. */
export function checkAsJson(adapter: string, flags: string) {
  const words = flags.split(" ").filter((it) => it !== "");
  return quorateJson(["check", "--adapter", adapter, ...words]);
}

/** `reportOf` a check. The last paragraph gets a line for each sentence: a time moves its breaks. */
export function adapterReportOf(adapter: string, flags: readonly string[]): Promise<string> {
  return reportOf(["check", "--adapter", adapter, ...flags], async (args) => {
    const ran = await quorate(args);
    const paragraphs = ran.stdout.replaceAll(quoted(adapter), "ADAPTER").split("\n\n");
    const last = paragraphs
      .pop()!
      .replaceAll(/(?<!\.|ADAPTER)\n(?!$)/g, " ")
      .replaceAll(". ", ".\n");
    return { ...ran, stdout: [...paragraphs, last].join("\n\n") };
  });
}
