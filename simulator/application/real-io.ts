/** Watches for what simulated code begins in the real world, past the replaced globals. */
import { createHook } from "node:async_hooks";
import { getCallSites } from "node:util";
import { sourceLocationOf } from "../../state-machine/source-location.ts";
import { contexts, type Process, type Scheduler } from "./scheduler.ts";
import { Timer } from "./timers.ts";

/** Taken at the import, before a test can fake it. */
const realClearTimeout = clearTimeout;

/** What the types of Node's asynchronous resources stand for. */
const RESOURCES: readonly (readonly [RegExp, string])[] = [
  [/^(?:FSREQ|FILEHANDLE)/, "a file"],
  [/^(?:TCP|UDP|PIPECONNECT|GETADDR|QUERY|HTTPCLIENT)/, "the network"],
  [/^(?:PROCESSWRAP|WORKER$)/, "another process or thread"],
  [/^(?!RANDOMBYTES)(?:ZLIB|\w+REQUEST)$/, "a job of Node's thread pool"],
  [/^(?:Timeout|Immediate)$/, "a real timer"],
];
/** Enough to find the user's line below those of libraries. */
const MAX_FRAMES = 40;
const LONGEST_TIMEOUT = 2 ** 31 - 1;

/** The frames between the caller of a timer's function and our hook. */
const OF_TIMERS = /^node:(?:internal\/)?(?:timers|async_hooks|util)|^$/;
/** Node and a test runner have timers of their own, which outlive a run. */
const KEEPS_REAL_TIME = /^node:|node_modules[/\\](?:@?vitest|@?jest)/;

/** The fields of real timers. Node has no public way to read them. */
interface RealTimeout extends NodeJS.Timeout {
  _idleTimeout: number;
  readonly _timerArgs?: readonly unknown[];
  readonly _repeat: number | null;
  readonly _destroyed: boolean;
}

interface RealImmediate {
  _onImmediate: ((...given: unknown[]) => void) | null;
  readonly _argv?: readonly unknown[];
}

/** The file that has started the timer for which our hook is called. */
function starterOfTimer(): string {
  const files = getCallSites(MAX_FRAMES).map(({ scriptName }) => scriptName);
  const belowHook = files.slice(files.findIndex((it) => it.startsWith("node:")));
  return belowHook.find((it) => !OF_TIMERS.test(it)) ?? "";
}

export class RealIoWatch {
  /** The first real I/O, with its line. */
  found: string | null = null;
  readonly #timeouts = new Set<RealTimeout>();
  readonly #hook: ReturnType<typeof createHook>;

  constructor(scheduler: Scheduler) {
    const init = (_id: number, type: string, _trigger: number, resource: object): void => {
      if (type === "PROMISE" || type === Timer.TYPE) return;
      const process = contexts.getStore()?.process;
      if (process?.scheduler !== scheduler || process === scheduler.root) return;
      const starter = type === "Timeout" || type === "Immediate" ? starterOfTimer() : null;
      // That timer only renews the header `Date`.
      if (starter === "node:internal/http") return;
      if (starter === null || KEEPS_REAL_TIME.test(starter)) this.found ??= describe(type, init);
      else if (type === "Timeout") this.#adopt(resource as RealTimeout, process);
      else adoptImmediate(resource as RealImmediate, process);
    };
    // Releases of Node without `trackPromises` call the hook for each promise, which is slower.
    const callbacks = { init, trackPromises: false };
    this.#hook = createHook(callbacks).enable();
  }

  close(): void {
    this.#hook.disable();
    for (const timeout of this.#timeouts) realClearTimeout(timeout);
  }

  /**
   * Moves a timer into virtual time. A module may have saved the real function at its import, as
   * `promisify(setTimeout)` does, and under Jest every import of `node:timers/promises` does. That
   * module's `setInterval` and `scheduler` always come this way.
   */
  #adopt(timeout: RealTimeout, process: Process): void {
    const { _idleTimeout: milliseconds, _timerArgs: given = [] } = timeout;
    const repeats = timeout._repeat !== null;
    const fire = (): void => {
      if (timeout._destroyed) return void timer.close();
      if (!timeout.hasRef()) timer.unref();
      timeout._onTimeout(...given);
    };
    const timer = new Timer(process, Math.trunc(milliseconds), fire, repeats);
    // Node has not queued the timer yet.
    timeout._idleTimeout = LONGEST_TIMEOUT;
    timeout.refresh = () => timer.refresh() && timeout;
    this.#timeouts.add(timeout);
  }
}

function adoptImmediate(immediate: RealImmediate, process: Process): void {
  const { _onImmediate: act, _argv: given = [] } = immediate;
  let hasRun = false;
  // Node calls this in real time. Its `clearImmediate` removes it.
  immediate._onImmediate = () => {
    hasRun = true;
  };
  new Timer(process, 0, () => {
    if (hasRun || immediate._onImmediate) act?.apply(immediate, given as unknown[]);
  });
}

/** Null for a resource that does no I/O. The line is that of the caller of `hook`. */
function describe(type: string, hook: (...given: never) => void): string | null {
  const what = RESOURCES.find(([pattern]) => pattern.test(type))?.[1];
  if (what === undefined) return null;
  const [here, { stackTraceLimit }] = [{}, Error];
  Error.stackTraceLimit = MAX_FRAMES;
  Error.captureStackTrace(here, hook);
  Error.stackTraceLimit = stackTraceLimit;
  return `${what}${sourceLocationOf(here)}`;
}
