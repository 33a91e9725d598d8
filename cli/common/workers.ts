/** Workers: threads or child processes that answer one request at a time, with progress. */
import { spawn } from "node:child_process";
import type { EventEmitter } from "node:events";
import { extname } from "node:path";
import { parentPort, Worker as Thread } from "node:worker_threads";
import { UsageError } from "./exit-codes.ts";
import { ownCommand } from "./own-command.ts";

type ToWorker =
  { readonly kind: "request"; readonly request: unknown } | { readonly kind: "abort" | "end" };

type FromWorker<Result, Progress> =
  | { readonly kind: "progress"; readonly progress: Progress }
  | { readonly kind: "result"; readonly result: Result }
  // An error is sent as text with a flag, because serialization loses its class.
  | { readonly kind: "error"; readonly text: string; readonly isUsage: boolean };

export interface CallOptions<Progress> {
  /** Asks the worker to return early. */
  readonly signal?: AbortSignal | undefined;
  readonly onProgress?: ((progress: Progress) => void) | undefined;
}

/** The worker exited before it answered. */
export class WorkerExited extends Error {}

export class Worker<Request, Result, Progress = never> {
  /** Ends the worker at once, even in an endless loop. */
  readonly kill: () => void;
  readonly #send: (message: ToWorker) => void;
  readonly #exited: Promise<void>;
  #call: (PromiseWithResolvers<Result> & CallOptions<Progress>) | undefined;
  #failure: unknown;

  /** A thread that runs the module `name` beside the module `base`. */
  static thread<Request, Result, Progress = never>(name: string, base: string) {
    // The extension is .ts in a checkout and .js in the package.
    const it = new Thread(new URL(`./${name}${extname(base)}`, base));
    const send = (message: ToWorker): void => it.postMessage(message);
    return new Worker<Request, Result, Progress>(it, send, () => void it.terminate());
  }

  /** A process that runs `quorate ARGS`. It is detached, so only its parent gets a Ctrl-C. */
  static process<Request, Result, Progress = never>(args: readonly string[], env = process.env) {
    const it = spawn(process.execPath, ownCommand(args), {
      detached: true,
      env,
      // JSON would lose `Infinity`.
      serialization: "advanced",
      stdio: ["ignore", "inherit", "inherit", "ipc"],
    });
    const send = (message: ToWorker): void => void it.send(message);
    return new Worker<Request, Result, Progress>(it, send, () => void it.kill("SIGKILL"));
  }

  private constructor(events: EventEmitter, send: (message: ToWorker) => void, kill: () => void) {
    this.#send = send;
    this.kill = kill;
    const fail = (error: unknown): void => {
      this.#failure ??= error;
      this.#call?.reject(error);
    };
    events.on("message", (message: FromWorker<Result, Progress>) => {
      if (message.kind === "progress") this.#call?.onProgress?.(message.progress);
      else if (message.kind === "result") this.#call?.resolve(message.result);
      else this.#call?.reject(new (message.isUsage ? UsageError : Error)(message.text));
    });
    events.on("error", fail);
    events.on("exit", (code) => fail(new WorkerExited(`a worker ended with code ${code}`)));
    this.#exited = new Promise((resolve) => events.once("exit", () => resolve()));
  }

  /** Rejects if the worker's handler throws, or if the worker dies. */
  async call(request: Request, options: CallOptions<Progress> = {}): Promise<Result> {
    if (this.#failure !== undefined) throw this.#failure;
    const abort = (): void => this.#send({ kind: "abort" });
    this.#send({ kind: "request", request });
    this.#call = { ...Promise.withResolvers<Result>(), ...options };
    if (options.signal?.aborted) abort();
    options.signal?.addEventListener("abort", abort);
    return this.#call.promise.finally(() => options.signal?.removeEventListener("abort", abort));
  }

  /** Resolves when the worker has ended, for any reason. */
  get exited(): Promise<void> {
    return this.#exited;
  }

  /** Aborts the call and lets the worker exit. To kill a thread that is ending can crash Node. */
  end(): Promise<void> {
    this.#send({ kind: "end" });
    return this.#exited;
  }
}

/** The worker's side: answers requests until the parent ends it. */
export function answerRequests<Request, Result, Progress = never>(
  handler: (request: Request, signal: AbortSignal, send: (it: Progress) => void) => Promise<Result>,
): void {
  const send = (message: FromWorker<Result, Progress>): unknown =>
    parentPort === null ? process.send?.(message) : parentPort.postMessage(message);
  let controller = new AbortController();
  const source: { on(event: "message", listener: (it: ToWorker) => void): unknown } =
    parentPort ?? process;
  source.on("message", async (message) => {
    if (message.kind === "end" && parentPort === null) process.disconnect?.();
    if (message.kind === "end") parentPort?.close();
    if (message.kind !== "request") return controller.abort();
    controller = new AbortController();
    try {
      const onProgress = (progress: Progress): unknown => send({ kind: "progress", progress });
      const result = await handler(message.request as Request, controller.signal, onProgress);
      send({ kind: "result", result });
    } catch (error) {
      const isUsage = error instanceof UsageError;
      const stack = error instanceof Error ? error.stack : undefined;
      send({ kind: "error", isUsage, text: isUsage ? error.message : (stack ?? String(error)) });
    }
  });
}
