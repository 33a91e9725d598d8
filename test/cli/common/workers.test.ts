/** A worker thread: results, progress, errors, an abort, and its death. */
import { pathToFileURL } from "node:url";
import { expect, it, onTestFinished } from "vitest";
import { UsageError } from "../../../cli/common/exit-codes.ts";
import { Worker, WorkerExited } from "../../../cli/common/workers.ts";
import { file } from "../run.ts";

const common = new URL("../../../cli/common/", import.meta.url).href;
const source = `import { answerRequests } from "${common}workers.ts";
import { UsageError } from "${common}exit-codes.ts";
answerRequests(async (request, signal, send) => {
  send("began");
  if (request === "refuse") throw new UsageError("bad input");
  if (request === "throw") throw new TypeError("a bug");
  if (request === "exit") process.exit(7);
  if (request === "wait") await new Promise((done) => signal.addEventListener("abort", done));
  return signal.aborted ? "aborted" : request;
});`;
const base = pathToFileURL(file("echo.mjs", source)).href;

function start(): Worker<string, string, string> {
  const worker = Worker.thread<string, string, string>("echo", base);
  onTestFinished(() => worker.end());
  return worker;
}

it("reports progress, ends an aborted call, and answers the next one", async () => {
  const worker = start();
  const controller = new AbortController();
  const onProgress = (progress: string): void => controller.abort(progress);

  expect(await worker.call("wait", { signal: controller.signal, onProgress })).toBe("aborted");

  expect(controller.signal.reason).toBe("began");
  expect(await worker.call("echo")).toBe("echo");
});

it("tells bad input from an internal error, which keeps its stack", async () => {
  const worker = start();
  await expect(worker.call("refuse")).rejects.toStrictEqual(new UsageError("bad input"));
  await expect(worker.call("throw")).rejects.toThrow(/TypeError: a bug\n.*echo\.mjs/);
});

it("fails the current call and later ones if the worker dies", async () => {
  const worker = start();
  await expect(worker.call("exit")).rejects.toThrow("a worker ended with code 7");
  await expect(worker.call("echo")).rejects.toThrow(WorkerExited);
});
