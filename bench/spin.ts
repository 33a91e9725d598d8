/**
 * Two-phase commit in this engine, in Spin, and in TLC, if they are installed: all must visit as
 * many states. For Spin: `apt-get install spin gcc`. For TLC: TLA2TOOLS, as in `tla.ts`.
 */
import { execFileSync } from "node:child_process";
import { copyFileSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { checkProtocol } from "../model-checker/index.ts";
import { timedRun } from "./measure.ts";
import { EVERY_STATE, NETWORK, twoPhaseCommit } from "./two-phase-commit.ts";

export interface ToolFigures {
  readonly tool: string;
  readonly distinct: number;
  readonly seconds: number;
  /** Read this one on a busy machine. */
  readonly processorSeconds: number;
}

/** The engine, then each tool that is there. */
export async function toolFigures(participants: number): Promise<readonly ToolFigures[]> {
  const before = process.cpuUsage();
  const found = await checkProtocol(twoPhaseCommit(participants), NETWORK, EVERY_STATE);
  const { user, system } = process.cpuUsage(before);
  const { distinct, seconds } = found;
  const own = { tool: "quorate", distinct, seconds, processorSeconds: (user + system) / 1e6 };
  const others = [spinFigures(participants), inScratch((cwd) => tlc(participants, cwd))];
  const figures = [own, ...others].filter((it) => it !== null);
  for (const it of figures) {
    if (it.distinct === distinct) continue;
    throw new Error(`${it.tool} finds ${it.distinct} states, not ${distinct}`);
  }
  return figures;
}

/** Null if Spin is not installed. The time of its compiler does not count. */
export function spinFigures(participants: number): ToolFigures | null {
  return inScratch((cwd) => spin(participants, cwd));
}

function inScratch<T>(work: (cwd: string) => T): T {
  const scratch = mkdtempSync(join(tmpdir(), "quorate-bench-"));
  try {
    return work(scratch);
  } finally {
    rmSync(scratch, { recursive: true, force: true });
  }
}

/**
 * Without partial-order reduction, which would leave states out. The other flags are the fastest
 * that we know: no checks of bounds, no fairness, no masking of states, and the faster hash.
 */
const SPIN_FLAGS = ["SAFETY", "NOREDUCE", "NOBOUNDCHECK", "NOFAIR", "NOCOMP", "SFH"];

function spin(participants: number, cwd: string): ToolFigures | null {
  const model = fileURLToPath(new URL("two-phase-commit.pml", import.meta.url));
  try {
    execFileSync("spin", ["-V"]);
  } catch {
    return null;
  }
  execFileSync("spin", [`-DN=${participants}`, "-a", model], { cwd });
  execFileSync("gcc", ["-O2", "-w", ...SPIN_FLAGS.map((it) => `-D${it}`), "-o", "pan", "pan.c"], {
    cwd,
  });
  // A stack and a hash table that fit the model.
  return timed("Spin", /(\d+) states, stored/g, cwd, ["./pan", "-m100", "-w22"]);
}

function tlc(participants: number, cwd: string): ToolFigures | null {
  const jar = process.env["TLA2TOOLS"];
  if (jar === undefined) return null;
  const module = "TwoPhaseCommit.tla";
  const source = new URL(`../examples/protocols/${module}`, import.meta.url);
  copyFileSync(source, join(cwd, module));
  const names = Array.from({ length: participants }, (_, i) => `p${i + 1}`).join(", ");
  const config = `SPECIFICATION Spec\nCONSTANT Participants = {${names}}\nINVARIANT AllDecideAlike\n`;
  writeFileSync(join(cwd, "TwoPhaseCommit.cfg"), config);
  const java = ["java", "-XX:+UseParallelGC", "-cp", jar, "tlc2.TLC", "-workers", "1"];
  return timed("TLC", /(\d+) distinct states found/g, cwd, [...java, "-deadlock", module]);
}

/** The whole run of a tool in `cwd`, and the states that it says it visited last. */
function timed(tool: string, states: RegExp, cwd: string, command: readonly string[]): ToolFigures {
  const { stdout, seconds, processorSeconds } = timedRun(tool, cwd, command);
  const counts = [...stdout.matchAll(states)].map(([, count]) => Number(count));
  return { tool, distinct: counts.at(-1) ?? 0, seconds, processorSeconds };
}
