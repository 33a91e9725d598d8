/** How much of its stack a command gets, in a process of any Node with any flags. */
import { execFileSync } from "node:child_process";
import { buildSync } from "esbuild";

const PROBE = `
  import { withStackMargin } from "../../../shell/machine/stack-margin.ts";
  function room() {
    let [fits, overflows] = [0, 1 << 18];
    while (overflows - fits > 64) {
      const count = (fits + overflows) >> 1;
      try { Reflect.apply(() => {}, null, Array(count)); fits = count; } catch { overflows = count; }
    }
    return fits;
  }
  const shares = [];
  const whole = room();
  for (let round = 0; round <= 2000; round++) {
    withStackMargin(() => { if (round % 1000 === 0) shares.push(room() / whole); });
  }
  console.log(JSON.stringify(shares));`;

/** V8's usual tiers, each of its compilers of WebAssembly alone, no WebAssembly, a small stack. */
const FLAGS = ["--liftoff", "--liftoff-only", "--no-liftoff", "--jitless", "--stack-size=300"];

/** The flags with which a command gets less than half of the stack, or much more. */
export function wrongMargins(node: string): readonly string[] {
  const stdin = { contents: PROBE, resolveDir: import.meta.dirname };
  const input = buildSync({ stdin, bundle: true, write: false }).outputFiles[0]?.text;
  return FLAGS.flatMap((flag) => {
    const printed = `${execFileSync(node, [flag], { input, stdio: "pipe" })}`;
    const shares: number[] = JSON.parse(printed);
    return shares.every((it) => it > 0.5 && it < 0.65) ? [] : `${flag}: ${printed}`;
  });
}
