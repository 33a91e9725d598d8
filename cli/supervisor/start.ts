/** Decides in which process a command runs, and loads only what that process needs. */
import { CHECKERS } from "./checkers.ts";

/** Runs `quorate ARGS`. */
export async function start(args: readonly string[]): Promise<void> {
  if (CHECKERS.includes(args[0] ?? "") && canSupervise()) {
    const { attachToSupervisor } = await import("./supervised.ts");
    if (!attachToSupervisor()) return (await import("./supervise.ts")).supervise(args);
  }
  if (args[0] === "audit" || (args[0] === "tla" && args[1] === "check"))
    (await import("../common/v8-flags.ts")).leaveWebAssemblyUnoptimized();
  return (await import("../run.ts")).main(args);
}

/** Windows cannot pass a signal on, a debugger wants the checker, and permissions may forbid it. */
function canSupervise(): boolean {
  if (process.platform === "win32") return false;
  const flags = [process.env["NODE_OPTIONS"], ...process.execArgv].join(" ");
  const [flag] = /--(?:inspect(?:-brk|-wait)?|permission)(?![\w-])/.exec(flags) ?? [];
  if (flag !== undefined)
    process.stderr.write(`quorate: under ${flag}, a full heap aborts a check without a report\n`);
  return flag === undefined;
}
