/** How this process starts `quorate` again, even if it is a user's script that called `main`. */
import { fileURLToPath } from "node:url";

/** The bundle has all its files in one folder. */
const MAIN = new URL(import.meta.url.endsWith(".js") ? "./main.js" : "../main.ts", import.meta.url);

/** With these flags, Node would run the caller's text in place of the command. */
const EVALUATES = /^(-e|-p|-pe|--eval|--print|--input-type)$/;

/** The arguments of Node for `quorate ARGS`. */
export function ownCommand(args: readonly string[]): string[] {
  const flags = process.execArgv.filter(
    (it, at, all) => !EVALUATES.test(it.replace(/=.*/s, "")) && !EVALUATES.test(all[at - 1] ?? ""),
  );
  return [...flags, fileURLToPath(MAIN), ...args];
}
