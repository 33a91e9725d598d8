/**
 * Two-phase commit in this engine, in Spin, and in TLC, if they are installed: all must visit as
 * many states. For Spin: `apt-get install spin gcc`. For TLC: TLA2TOOLS, as in `tla.ts`.
 */
import { execFileSync } from "node:child_process";
import { copyFileSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { checkProtocol, type Protocol, toAll } from "../model-checker/index.ts";
import { timedRun } from "./measure.ts";

export interface ToolFigures {
  readonly tool: string;
  readonly distinct: number;
  readonly seconds: number;
  /** Read this one on a busy machine. */
  readonly processorSeconds: number;
}

interface Process {
  readonly state: "working" | "prepared" | "committed" | "aborted";
  readonly votes?: Readonly<Record<string, true>>;
}
type Message = "prepared" | "committed" | "aborted";

/** `examples/protocols/two-phase-commit.ts` with any number of participants. */
function twoPhaseCommit(count: number): Protocol<Process, Message> {
  const names = Array.from({ length: count }, (_, i) => `p${i + 1}`);
  const start = { state: "working" } as const;
  return {
    processes: {
      manager: { ...start, votes: {} },
      ...Object.fromEntries(names.map((name) => [name, start])),
    },
    inputs(name, { state, votes = {} }) {
      if (state !== "working") return [];
      if (name !== "manager") return ["prepared", "aborted"];
      return Object.keys(votes).length === count ? ["committed", "aborted"] : ["aborted"];
    },
    step(name, process, event) {
      if (event.kind === "input") {
        const state = event.input as Message;
        const told = state === "prepared" ? ["manager"] : name === "manager" ? names : [];
        return { next: { ...process, state }, sent: toAll(told, state) };
      }
      if (event.message !== "prepared") return { next: { state: event.message } };
      if (process.state !== "working") return { next: process };
      return { next: { ...process, votes: { ...process.votes, [event.from]: true } } };
    },
    always: {
      "all decide alike": {
        over: "pair",
        holds: (one, other) =>
          !["committed aborted", "aborted committed"].includes(`${one.state} ${other.state}`),
      },
    },
  };
}

/** The engine, then each tool that is there. */
export async function toolFigures(participants: number): Promise<readonly ToolFigures[]> {
  const options = { reduce: false, symmetry: false, threads: 1 };
  const before = process.cpuUsage();
  const found = await checkProtocol(
    twoPhaseCommit(participants),
    { network: "unordered-duplicating" },
    options,
  );
  const { user, system } = process.cpuUsage(before);
  const { distinct, seconds } = found;
  const own = { tool: "quorate", distinct, seconds, processorSeconds: (user + system) / 1e6 };
  const scratch = mkdtempSync(join(tmpdir(), "quorate-bench-"));
  try {
    const others = [spin(participants, scratch), tlc(participants, scratch)];
    const figures = [own, ...others].filter((it) => it !== null);
    for (const it of figures) {
      if (it.distinct === distinct) continue;
      throw new Error(`${it.tool} finds ${it.distinct} states, not ${distinct}`);
    }
    return figures;
  } finally {
    rmSync(scratch, { recursive: true, force: true });
  }
}

/** Without partial order reduction, which would leave states out. */
function spin(participants: number, cwd: string): ToolFigures | null {
  const model = fileURLToPath(new URL("two-phase-commit.pml", import.meta.url));
  try {
    execFileSync("spin", ["-V"]);
  } catch {
    return null;
  }
  execFileSync("spin", [`-DN=${participants}`, "-a", model], { cwd });
  execFileSync("gcc", ["-O2", "-DSAFETY", "-DNOREDUCE", "-o", "pan", "pan.c"], { cwd });
  return timed("Spin", /(\d+) states, stored/g, cwd, ["./pan", "-m100000"]);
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
