/** Runs the command, and gives what it printed and its exit code. */

import { spawn } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { Writable } from "node:stream";
import { fileURLToPath } from "node:url";
import { expect, onTestFinished } from "vitest";
import { type Concluding, conclude, type OutputSettings } from "../../cli/common/conclusion.ts";
import { main } from "../../cli/run.ts";
import { KERNEL_REVISION } from "../../kernel/index.ts";
import { fileFolder } from "../tools/folders.ts";

const ROOT = fileURLToPath(new URL("../..", import.meta.url));
const MAIN = join(ROOT, "cli/main.ts");

/** The output and the exit code of a command. */
export interface CommandResult {
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

/** How to run it: with a module loaded first, in an environment, until it says something. */
export interface RunOptions {
  readonly preload?: string;
  readonly env?: Readonly<Record<string, string>>;
  /** Sent when the first line of progress appears. */
  readonly signal?: NodeJS.Signals;
}

/** One at a time: what they print is told apart by when it comes. */
let last: Promise<unknown> = Promise.resolve();

/**
 * `quorate ARGS`, to its end. It runs in this process, because to start one and load everything
 * takes a second; with `how`, it gets one of its own.
 */
export async function quorate(
  args: readonly string[],
  how: RunOptions = {},
): Promise<CommandResult> {
  if (Object.keys(how).length > 0) return quorateProcess(args, how);
  const run = last.then(() => captured(() => main(args).then(() => Number(process.exitCode ?? 0))));
  last = run.catch(() => {});
  return run;
}

/** What `quorate ARGS --json` prints, with its exit code. */
export async function quorateJson(args: readonly string[], how: RunOptions = {}) {
  const { code, stdout, stderr } = await quorate([...args, "--json"], how);
  if (stdout === "") throw new Error(stderr);
  return { code, ...JSON.parse(stdout) };
}

/** A part of a command, as if it were the whole. */
export function concluded(
  run: Concluding,
  output: Partial<OutputSettings> = {},
): Promise<CommandResult> {
  return captured(() => conclude({ json: false, quiet: false, canColor: false, ...output }, run));
}

async function captured(run: () => Promise<number>): Promise<CommandResult> {
  const { stdout, stderr } = process;
  const [printed, errors] = [new Printed(), new Printed()];
  const show = (out: Writable, errors: Writable): void => {
    Object.defineProperty(process, "stdout", { value: out, configurable: true });
    Object.defineProperty(process, "stderr", { value: errors, configurable: true });
  };
  show(printed, errors);
  try {
    const code = await run();
    return { code, stdout: printed.text, stderr: withoutProgress(errors.text) };
  } finally {
    process.exitCode = undefined;
    show(stdout, stderr);
  }
}

/** How far a run is says nothing about its outcome, and depends on the machine. */
function withoutProgress(stderr: string): string {
  return stderr.replaceAll(/^\.\.\. .*\n/gm, "");
}

/** A stream that keeps what is written. */
class Printed extends Writable {
  text = "";

  override _write(chunk: Buffer, _encoding: string, done: () => void): void {
    this.text += chunk;
    done();
  }
}

/** `quorate ARGS` as a user runs it: a process of its own. */
export async function quorateProcess(
  args: readonly string[],
  how: RunOptions = {},
): Promise<CommandResult> {
  const { preload, env = {}, signal } = how;
  const imports = preload === undefined ? [] : ["--import", preload];
  const child = spawn(process.execPath, [...imports, MAIN, ...args], {
    // A child may run changed sources: its coverage is not the kernel's.
    env: { ...process.env, NODE_V8_COVERAGE: undefined, ...env },
    stdio: ["ignore", "pipe", "pipe"],
  });
  // A test that gives up waiting leaves no check behind that goes on for hours.
  onTestFinished(() => void child.kill("SIGKILL"));
  let stdout = "";
  let stderr = "";
  child.stdout.on("data", (chunk: Buffer) => {
    stdout += chunk;
  });
  child.stderr.on("data", (chunk: Buffer) => {
    stderr += chunk;
  });
  if (signal !== undefined) child.stderr.once("data", () => child.kill(signal));
  return new Promise((resolve, reject) => {
    child.on("error", reject);
    child.on("close", (code) => resolve({ code, stdout, stderr: withoutProgress(stderr) }));
  });
}

/** For the one snapshot of a kind of report. Other tests assert on exit codes and JSON. */
export async function reportOf(args: readonly string[], run = quorate): Promise<string> {
  return transcript(await run(args));
}

/** The same for a command that has run. */
export function transcript({ code, stdout, stderr }: CommandResult): string {
  return steady(`${stdout}${stderr}exit code ${code}`);
}

/** The message of a refusal, which has exit code 2, no report and no stack. */
export async function refusalOf(args: readonly string[]): Promise<string> {
  const { code, stdout, stderr } = await quorate(args);
  expect({ code, stdout }, args.join(" ")).toEqual({ code: 2, stdout: "" });
  expect(stderr).not.toContain("    at ");
  // A long list of choices, such as all properties, grows with the product.
  return steady(stderr).replaceAll(/((?:, [^,\n]+){2})(?:, [^,\n]+){10,}/g, "$1, ...");
}

/** For one snapshot: `command` with each row of arguments, and the message that refuses it. */
export async function refusalTable(
  command: readonly string[],
  rows: readonly (readonly string[])[],
): Promise<string> {
  let table = "";
  for (const row of rows) {
    const args = [...command, ...row];
    table += `\n$ ${steady(args.join(" "))}\n${await refusalOf(args)}`;
  }
  return table;
}

/** A module to preload, from its text. */
export function moduleOf(text: string): string {
  return `data:text/javascript,${encodeURIComponent(text)}`;
}

/** To preload: standard error as a terminal, so that progress is shown. */
export const TERMINAL = moduleOf(`
  import { Socket } from "node:net";
  import "node:tty";
  // A checker replaces process.stderr after this module has run.
  Object.defineProperty(Socket.prototype, "isTTY", { get() { return this === process.stderr; } });
`);

/** A path in the folder of the test file; with text, the file exists. */
export function file(name: string, text?: string): string {
  const path = join(fileFolder(), name);
  if (text !== undefined) writeFileSync(path, text);
  return path;
}

/** A report for a snapshot: without times, memory, this machine's paths and the kernel's revision. */
export function steady(report: string): string {
  return report
    .replaceAll(fileFolder(), "FOLDER")
    .replaceAll(ROOT, "")
    .replaceAll(`revision ${KERNEL_REVISION}`, "revision CURRENT")
    .replaceAll(/\S+ distinct states a second/g, "RATE")
    .replaceAll(/\d+\.\d s|\d+ min \d+ s/g, "TIME")
    .replaceAll(/[\d.]+ [MG]iB/g, "MEMORY");
}
