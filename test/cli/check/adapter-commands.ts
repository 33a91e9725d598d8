/** The shell commands of the adapters that tests run. */
import { fileURLToPath } from "node:url";
import { quoted } from "../../../cli/common/shell-quote.ts";
import { quorate } from "../run.ts";

export function pathOf(path: string): string {
  return fileURLToPath(new URL(`../../../${path}`, import.meta.url));
}

const NODE = `${quoted(process.execPath)} --conditions=quorate-source`;

export const KERNEL = `${NODE} ${quoted(pathOf("examples/adapters/kernel.ts"))}`;

export function kernelWithBug(bug: string): string {
  return `${NODE} ${quoted(pathOf("test/model-checker/raft/adapter/seeded-adapter.ts"))} ${bug}`;
}

/** What `check --json` prints, with its exit code. */
export async function checkAsJson(adapter: string, flags: string) {
  const words = flags.split(" ").filter((it) => it !== "");
  const { code, stdout, stderr } = await quorate([
    "check",
    "--json",
    "--adapter",
    adapter,
    ...words,
  ]);
  if (stdout === "") throw new Error(stderr);
  return { code, ...JSON.parse(stdout) };
}
