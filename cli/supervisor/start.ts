/** Decides in which process a command runs, and loads only what that process needs. */
import { CHECKERS } from "./checkers.ts";

/** Runs `quorate ARGS`. */
export async function start(args: readonly string[]): Promise<void> {
  if (CHECKERS.includes(args[0] ?? "") && canSupervise(args)) {
    const { attachToSupervisor } = await import("./supervised.ts");
    if (!attachToSupervisor()) return (await import("./supervise.ts")).supervise(args);
  }
  if (args[0] === "audit" || (args[0] === "tla" && args[1] === "check"))
    (await import("../common/short-run.ts")).leaveWebAssemblyUnoptimized();
  return (await import("../run.ts")).main(args);
}

/** Windows cannot pass a signal on, a debugger wants the checker, and permissions may forbid it. */
function canSupervise(args: readonly string[]): boolean {
  // The supervisor reads the checker's errors from a socket, which has no such name.
  if (args.some((it) => /\/(?:dev\/stderr|fd\/2)$/.test(it))) return false;
  const flags = [process.env["NODE_OPTIONS"], ...process.execArgv].join(" ");
  return process.platform !== "win32" && !/--inspect|--permission/.test(flags);
}
